//! Moves queued transactions to the replica, and finds out when it fails and when it works again.

use std::{convert::Infallible, sync::Arc, time::Duration};

use attestry_client::failure::{Failure, REFUSED};
use attestry_remote::Bucket;
use attestry_store::replica::{Database, Link, Protection, Queued, Sequences, state::Position};
use tokio::sync::Mutex;
use uuid::Uuid;

use super::{
    archive::{Archive, Found, segment_name},
    segment::{Head, Kind, Segment, Tail},
};

/// A backlog is shipped in segments of about this size.
const SEGMENT_BYTES: usize = 4 << 20;
/// How far the head may fall behind the segments while nobody waits for it.
const MARK_DELAY: Duration = Duration::from_millis(250);
/// Segments that each periodic check reads back. Requests to a bucket cost money.
const VERIFIED_IN_BUCKET: u64 = 8;
const VERIFIED_IN_DIRECTORY: u64 = 128;
const RETRY_AFTER: Duration = Duration::from_millis(500);

/// Its failures have the code [`REFUSED`] if another writer has the chain, which is final.
pub(super) struct Shipper {
    pub link: Arc<Link>,
    pub archive: Arc<Archive>,
    chain: Uuid,
    tail: Mutex<Tail>,
    /// Held while the head is written, so that it never moves back.
    marking: Mutex<()>,
}

/// Checks, without writing, that the replica has what databases at this position have shipped, and that its head is
/// not ahead of them. Returns the last segment that they know of.
pub(super) async fn find_tail(
    archive: &Archive,
    head: &Found<Head>,
    position: &Position,
) -> Result<Tail, Failure> {
    if let Found::Sound(head) = head {
        if head.chain != position.chain {
            return Err(superseded(archive));
        }
        let is_ahead = |tail: Tail| {
            tail.sequences.iter().zip(position.sequences).any(|(there, here)| *there > here)
                || tail.kind == Kind::Takeover && tail.number > position.segment
        };
        if is_ahead(tail_at(archive, head.chain, head.segment).await?) {
            return Err(superseded(archive));
        }
    }
    tail_at(archive, position.chain, position.segment).await
}

async fn tail_at(archive: &Archive, chain: Uuid, segment: u64) -> Result<Tail, Failure> {
    if segment == 0 {
        return Ok(Tail::EMPTY);
    }
    match archive.segment(chain, segment).await? {
        Found::Sound((_, tail)) => Ok(tail),
        _ => Err(lacks(archive, chain, segment)),
    }
}

pub(super) fn superseded(archive: &Archive) -> Failure {
    Failure::refused(format!(
        "the replica {archive} was written or ended from another copy of this log's data, so this copy is outdated, and serving it would fork the log. Use the other copy, or restore from the replica"
    ))
}

fn lacks(archive: &Archive, chain: Uuid, segment: u64) -> Failure {
    Failure::service(format!(
        "{} in {archive} is missing or damaged. Put it back, or start with an empty place as --replica and take a backup",
        segment_name(chain, segment)
    ))
}

impl Shipper {
    pub fn new(link: Arc<Link>, archive: Arc<Archive>, chain: Uuid, tail: Tail) -> Self {
        Self { link, archive, chain, tail: Mutex::new(tail), marking: Mutex::new(()) }
    }

    /// Brings the replica up to date, which also proves that it accepts writes.
    pub async fn recover(&self) -> Result<(), Failure> {
        {
            let mut tail = self.tail.lock().await;
            self.archive.require_owner().await?;
            self.archive.is_own().await?;
            if !self.archive.has_segment(self.chain, tail.number).await? {
                return Err(lacks(&self.archive, self.chain, tail.number));
            }
            while self.adopt_next(&mut tail).await? {}
        }
        self.ship().await?;
        self.mark().await
    }

    /// Runs until another writer has the chain, and returns that failure.
    pub async fn run(&self) -> Failure {
        loop {
            let mut failure = tokio::select! {
                Err(failure) = self.keep_shipping() => failure,
                Err(failure) = self.keep_marking() => failure,
                Err(failure) = self.keep_checking() => failure,
                outage = self.link.outage() => Failure::service(outage.cause()),
            };
            tracing::error!(%failure, "writes are refused until the replica works again");
            loop {
                self.link.report_outage(Some(failure.to_string()));
                if failure.code() == REFUSED {
                    return failure;
                }
                tokio::time::sleep(RETRY_AFTER).await;
                match self.recover().await {
                    Ok(()) => break,
                    Err(again) => failure = again,
                }
            }
            self.link.report_outage(None);
            tracing::info!("the replica works again");
        }
    }

    async fn keep_shipping(&self) -> Result<Infallible, Failure> {
        loop {
            self.link.changed().await;
            self.ship().await?;
        }
    }

    async fn keep_marking(&self) -> Result<Infallible, Failure> {
        loop {
            self.link.mark_due(MARK_DELAY).await;
            self.mark().await?;
        }
    }

    /// Notices a replica that was damaged, lost or taken over, also while nothing is written.
    async fn keep_checking(&self) -> Result<Infallible, Failure> {
        let mut verified = 0;
        loop {
            tokio::time::sleep(Bucket::PRESENCE_INTERVAL).await;
            if let Some(bucket) = self.archive.place.bucket() {
                bucket.confirm_presence().await.map_err(Failure::service)?;
            }
            self.archive.require_owner().await?;
            let head = self.archive.head().await?;
            let last = self.tail.lock().await.number;
            match head {
                Found::Sound(head) if head.chain != self.chain || head.segment > last => {
                    return Err(superseded(&self.archive));
                }
                Found::Sound(_) => {}
                // A head that is signed with other keys comes with another owner.
                Found::Missing | Found::Damaged if self.archive.is_own().await? => {
                    self.mark().await?
                }
                Found::Missing | Found::Damaged => {
                    return Err(lacks(&self.archive, self.chain, last));
                }
            }
            if !self.archive.has_segment(self.chain, last).await? {
                return Err(lacks(&self.archive, self.chain, last));
            }
            // A failing database is not the replica's outage, and has a health check of its own.
            if let Ok(Protection { backup: Some(backup), is_broken, .. }) =
                self.link.protection().await
                && self.link.look_for_records().await.is_ok()
            {
                let after =
                    if verified < last { verified.max(backup.segment) } else { backup.segment };
                verified = self.verify(after, last, is_broken).await?;
            }
        }
    }

    /// Reads the next few of the segments that a restore needs. Returns the last sound one, so that damage is read again
    /// until it is repaired or a backup covers it.
    async fn verify(&self, after: u64, last: u64, was_broken: bool) -> Result<u64, Failure> {
        let count =
            if self.archive.place.is_bucket() { VERIFIED_IN_BUCKET } else { VERIFIED_IN_DIRECTORY };
        let end = last.min(after + count);
        let unsound = self.archive.first_unsound(self.chain, after + 1..=end).await?;
        if let Some(number) = unsound.filter(|_| !was_broken) {
            let segment = segment_name(self.chain, number);
            tracing::error!(segment, "the replica has lost data; take a backup now");
        }
        self.link.report_damage(unsound.unwrap_or(0));
        Ok(unsound.map_or(end, |number| number - 1))
    }

    async fn mark(&self) -> Result<(), Failure> {
        let _alone = self.marking.lock().await;
        self.link.mark(|segment| self.archive.write_head(Head { chain: self.chain, segment })).await
    }

    async fn ship(&self) -> Result<(), Failure> {
        let mut tail = self.tail.lock().await;
        let cut = self.link.cut().await.map_err(Failure::service)?;
        loop {
            let (records, kind) = self.gather(tail.sequences, cut.sequences, SEGMENT_BYTES).await?;
            if records.is_empty() && tail.kind != Kind::Partial {
                break;
            }
            match self.archive.append(&tail.next(self.chain, kind, records)).await? {
                Some(appended) => {
                    *tail = appended;
                    metrics::counter!("attestry_replica_segments_total").increment(1);
                    if kind == Kind::Cut {
                        break;
                    }
                }
                // An earlier attempt has arrived after all, unless another writer was first.
                None if self.adopt_next(&mut tail).await? => {}
                None => {
                    return Err(self
                        .archive
                        .place
                        .failed("it refuses a segment that it does not have"));
                }
            }
        }
        self.link.report_stored(tail.number, tail.sequences, cut);
        Ok(())
    }

    /// The queued records after `shipped` and up to `last`, or as many as first exceed `bytes_max`.
    async fn gather(
        &self,
        shipped: Sequences,
        last: Sequences,
        bytes_max: usize,
    ) -> Result<(Vec<Queued>, Kind), Failure> {
        let (mut records, mut bytes) = (Vec::new(), 0);
        for database in Database::BOTH {
            let (mut after, last) = (shipped[database as usize], last[database as usize]);
            while after < last {
                if bytes >= bytes_max {
                    return Ok((records, Kind::Partial));
                }
                let page =
                    self.link.queued(database, after, last).await.map_err(Failure::service)?;
                // The last commit may have failed.
                let Some((first, end)) = page.first().zip(page.last()) else { break };
                if first.sequence != after + 1 {
                    return Err(Failure::service(format!(
                        "{} lacks transactions that are no longer queued. Start with an empty place as --replica, and take a backup",
                        self.archive
                    )));
                }
                after = end.sequence;
                bytes += page.iter().map(|it| it.record.len()).sum::<usize>();
                records.extend(page);
            }
        }
        Ok((records, Kind::Cut))
    }

    /// Moves past the next segment, if there is one and it holds exactly what is queued here.
    async fn adopt_next(&self, tail: &mut Tail) -> Result<bool, Failure> {
        let (Segment { kind, previous, sequences, records, .. }, next) =
            match self.archive.segment(self.chain, tail.number + 1).await? {
                Found::Missing => return Ok(false),
                Found::Damaged => return Err(lacks(&self.archive, self.chain, tail.number + 1)),
                Found::Sound(found) => found,
            };
        if kind == Kind::Takeover
            || previous != tail.hash
            || records != self.gather(tail.sequences, sequences, usize::MAX).await?.0
        {
            return Err(superseded(&self.archive));
        }
        *tail = next;
        Ok(true)
    }
}
