//! Brings a fetched backup up to date from the replica.

use std::sync::Arc;

use attestry_client::failure::Failure;
use attestry_store::replica::{KeyPair, Replay, ReplayError, Sequences, state::Position};
use attestry_vault::FileKek;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;

use crate::{
    backup::{copy::rewrap, manifest::ChainStart},
    config::Storage,
    replica::{
        archive::{Archive, Found, segment_name},
        escrow::Escrow,
        segment::{Head, Kind, Segment, Tail},
    },
};

/// Segments that are fetched ahead from a bucket. As many are looked for beyond the first missing one.
const AHEAD: usize = 16;
/// A directory answers quickly, and each segment can take several MiB.
const AHEAD_IN_DIRECTORY: usize = 2;

/// What the replica added to a backup.
#[derive(Clone, Debug, Default, Serialize, serde::Deserialize)]
pub struct Replayed {
    /// Log entries.
    pub entries: u64,
    /// Database transactions, with or without entries.
    pub transactions: u64,
    /// Why the replica may lack something that was acknowledged; `None` if it is complete.
    pub gap: Option<String>,
}

impl Replayed {
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.gap.is_none()
    }
}

/// Where a replay stops.
#[derive(Clone, Copy)]
pub(super) enum Until {
    /// For a replica that no service is writing.
    End,
    /// At the segment that the head names, since a running service keeps adding more.
    Head,
    /// At a later backup.
    Reaching(Sequences),
}

/// A chain that was followed as far as it is sound.
pub(super) struct Followed {
    pub position: Position,
    /// The last segment that was applied.
    pub tail: Tail,
    /// The last segment that was read. Those after `tail` begin a cut that was never finished.
    pub last_read: u64,
    /// Whether the backup is of a copy of the data that the chain did not follow.
    pub is_foreign: bool,
    pub gap: Option<String>,
}

/// Replays the chain onto the databases in `storage`, whose root key is wrapped under `kek` before and after.
pub(super) async fn follow(
    storage: &Storage,
    archive: &Archive,
    start: &ChainStart,
    keys: &KeyPair,
    kek: &Arc<FileKek>,
    until: Until,
) -> Result<Followed, Failure> {
    // First, so that it is not ahead of the segments of a running service.
    let head = archive.head().await?;
    let promised = match head {
        Found::Sound(head) if head.chain == start.chain => Ok(head.segment),
        Found::Sound(Head::ENDED) => Err("it was ended, by a move, --replica none or a succession"),
        Found::Sound(_) => Err("the service began a new chain there after this backup"),
        Found::Missing => Err("its head is missing"),
        Found::Damaged => Err("its head is damaged, or is signed with other keys"),
    };
    let replay = Replay::open(&storage.databases(), start.chain, start.sequences, keys).await;
    let mut reader = Reader {
        replay: replay.map_err(Failure::service)?,
        until,
        tail: (start.segment == 0).then_some(Tail::EMPTY),
        last_read: None,
        is_foreign: false,
    };
    let last = match until {
        Until::Head => promised.map_or(u64::MAX, |promised| promised.max(start.segment)),
        Until::End | Until::Reaching(_) => u64::MAX,
    };
    let broken = reader.read(archive, start, last).await;
    let replayed = reader.replay.finish().await.map_err(Failure::service)?;
    let broken = broken?;
    let escrow = Escrow::holding(Arc::clone(kek) as _, replayed.escrowed);
    rewrap(storage, &escrow, &**kek).await?;

    let reached = reader.tail.map(|tail| tail.number);
    let missing = |number| format!("{} is missing", segment_name(start.chain, number));
    let gap = broken.or_else(|| match (until, promised, reached) {
        (Until::Reaching(target), ..) if replayed.sequences == target => None,
        (_, Err(reason), _) => Some(reason.to_owned()),
        (_, _, None) => Some(missing(start.segment)),
        (_, Ok(promised), Some(reached)) => (reached < promised)
            .then(|| missing(reader.last_read.map_or(reached, |it| it.number) + 1)),
    });
    let tail = reader.tail.unwrap_or(Tail::EMPTY);
    let position = Position {
        chain: start.chain,
        sequences: replayed.sequences,
        segment: tail.number,
        recipients: replayed.recipients,
        backup: None,
    };
    Ok(Followed {
        position,
        tail,
        last_read: reader.last_read.unwrap_or(tail).number,
        is_foreign: reader.is_foreign,
        gap,
    })
}

struct Reader {
    replay: Replay,
    until: Until,
    tail: Option<Tail>,
    last_read: Option<Tail>,
    is_foreign: bool,
}

impl Reader {
    /// Applies the segments up to `last`. Returns why the chain cannot be followed to its end, if it cannot.
    async fn read(
        &mut self,
        archive: &Archive,
        start: &ChainStart,
        last: u64,
    ) -> Result<Option<String>, Failure> {
        let fetch =
            async |number| Ok::<_, Failure>((number, archive.segment(start.chain, number).await?));
        let numbers = stream::iter(start.segment.max(1)..=last);
        let ahead = if archive.place.is_bucket() { AHEAD } else { AHEAD_IN_DIRECTORY };
        let mut segments = numbers.map(fetch).buffered(ahead);
        while let Some((number, found)) = segments.try_next().await? {
            let name = segment_name(start.chain, number);
            match found {
                Found::Sound((segment, tail)) => match self.apply(&segment, tail).await {
                    Ok(()) if self.has_arrived(tail) => break,
                    Ok(()) => {}
                    Err(ReplayError::Broken(reason)) => {
                        return Ok(Some(format!("{name} cannot be applied: {reason}")));
                    }
                    Err(error @ ReplayError::Foreign) => {
                        self.is_foreign = true;
                        return Ok(Some(format!("{error}, so use another backup")));
                    }
                    Err(error @ ReplayError::Newer) => return Err(Failure::refused(error)),
                    Err(error) => return Err(Failure::service(error)),
                },
                // The backup has everything in its own segment.
                _ if number == start.segment => {}
                Found::Damaged => return Ok(Some(format!("{name} is damaged"))),
                Found::Missing => {
                    let later: Vec<_> = segments.take(AHEAD).try_collect().await?;
                    let is_hole = later.iter().any(|(_, it)| !matches!(it, Found::Missing))
                        && !archive.has_segment(start.chain, number).await?;
                    return Ok(is_hole.then(|| format!("{name} is missing")));
                }
            }
        }
        Ok(None)
    }

    fn has_arrived(&self, tail: Tail) -> bool {
        matches!(self.until, Until::Reaching(target) if tail.sequences.iter().zip(target).all(|(at, target)| *at >= target))
    }

    async fn apply(&mut self, segment: &Segment, tail: Tail) -> Result<(), ReplayError> {
        if self.last_read.is_some_and(|before| before.hash != segment.previous) {
            return Err(ReplayError::Broken("it does not follow the segment before it".to_owned()));
        }
        for record in &segment.records {
            match self.until {
                Until::Reaching(target) if record.sequence > target[record.database as usize] => {}
                _ => self.replay.apply(record).await?,
            }
        }
        self.last_read = Some(tail);
        if segment.kind != Kind::Partial || self.has_arrived(tail) {
            self.replay.commit().await?;
            self.tail = Some(tail);
        }
        Ok(())
    }
}
