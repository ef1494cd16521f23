//! Joins a backup to the replica's chain, and deletes from the replica what no backup needs any more.

use std::{
    collections::BTreeSet,
    path::Path,
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use attestry_platform::keys::LogSigners;
use attestry_store::replica::{KeyPair, Queued, state};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use uuid::Uuid;

use super::{
    fetch_list,
    manifest::{ChainStart, Manifest},
    place::Place,
    pool::{COPIES_AT_ONCE, Part, Pool, read_list},
};
use crate::{
    backends::Backends,
    config::Storage,
    replica::{
        archive::{Archive, Found},
        locate, setting,
    },
};

/// An idle service looks for new records every three seconds.
const SHIPPED_WITHIN: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(100);

/// A backup of data that has a replica.
pub(super) struct Joining {
    pub keys: KeyPair,
    location: String,
    /// Everything that is committed from now on comes after this segment.
    segment: u64,
    handover: Option<Queued>,
}

impl Joining {
    /// Has the service encrypt for new keys. Call it before the databases are copied.
    pub async fn begin(storage: &Storage) -> Result<Option<Self>, Failure> {
        let Some(location) = setting::recorded(storage)? else { return Ok(None) };
        let files = storage.databases();
        let Some(position) = state::read(&files).await.map_err(Failure::service)? else {
            return Ok(None);
        };
        let keys = KeyPair::generate().map_err(Failure::service)?;
        let handover = state::hand_over(&files, &keys).await.map_err(Failure::service)?;
        Ok(Some(Self { keys, location, segment: position.segment, handover }))
    }

    /// Whether the replica gets this backup's keys, which proves that its service runs on this very copy of the data.
    async fn is_shipped(&self, archive: &Archive, chain: Uuid) -> Result<bool, Failure> {
        let Some(handover) = &self.handover else { return Ok(false) };
        let (mut number, started) = (self.segment + 1, Instant::now());
        loop {
            match archive.segment(chain, number).await? {
                Found::Sound((segment, _)) if segment.sequences[0] >= handover.sequence => {
                    return Ok(segment.records.contains(handover));
                }
                Found::Sound(_) => number += 1,
                Found::Missing if started.elapsed() < SHIPPED_WITHIN => {
                    tokio::time::sleep(POLL).await
                }
                Found::Missing | Found::Damaged => return Ok(false),
            }
        }
    }

    /// Takes a copy out of the chain, so that preparing it is not recorded. Returns where the chain continues it.
    pub async fn detach(
        joining: Option<&Self>,
        copy: &Storage,
    ) -> Result<Option<ChainStart>, Failure> {
        let files = copy.databases();
        let position = state::read(&files).await.map_err(Failure::service)?;
        let start =
            joining.zip(position).filter(|(it, position)| position.is_followed_with(&it.keys));
        let start = start.map(|(it, position)| ChainStart {
            location: it.location.clone(),
            chain: position.chain,
            segment: it.segment,
            sequences: position.sequences,
        });
        // The queues stay in a copy that has joined, since the replica may not have them yet.
        let detached = if start.is_some() {
            state::write(&files, None).await
        } else {
            state::leave(&files).await
        };
        detached.map(|()| start).map_err(Failure::service)
    }
}

/// The replica's objects from before the databases were copied.
pub(super) struct Pruning {
    archive: Archive,
    parts: BTreeSet<Part>,
}

impl Pruning {
    /// Call it before the vault is listed. An object reaches the vault first, so one that the vault then lacks was deleted.
    /// The failure has the code `REFUSED` if the replica shows that the data is an outdated copy.
    pub async fn begin(
        storage: &Storage,
        backends: &Backends,
        signers: &LogSigners,
    ) -> Result<Option<Self>, Failure> {
        let Some(location) = setting::recorded(storage)? else { return Ok(None) };
        let archive = Archive::open(&location, backends, signers, false)?;
        locate(storage, &archive, true).await?;
        let parts = Pool::read(&archive.place).await?.parts().collect();
        Ok(Some(Self { archive, parts }))
    }

    /// Deletes the objects that the service has deleted, and what came before the expired backups. Those are older than
    /// any backup that is still kept, at any destination.
    pub async fn finish(
        self,
        pool: &Pool<'_>,
        data: &Place,
        expired: &[&Manifest],
        joined: Option<(&Joining, &ChainStart)>,
        scratch: &Path,
    ) -> Result<(), Failure> {
        let (needed, mut spare): (BTreeSet<Part>, BTreeSet<Part>) =
            self.parts.iter().partition(|part| pool.is_needed(**part));
        // Another copy of the data lacks objects that the service still has.
        match joined {
            Some((joining, start))
                if !spare.is_empty() && joining.is_shipped(&self.archive, start.chain).await? => {}
            _ => spare.clear(),
        }
        for manifest in expired {
            if let Some(list) = fetch_list(data, &manifest.id, scratch).await? {
                for line in read_list(&list)? {
                    spare.extend(needed.get(&line?.0));
                }
            }
            if let Some(start) = &manifest.replica {
                self.archive.delete_before(start.chain, start.segment).await?;
            }
        }
        // A backup of the current chain has expired, so every backup of an earlier chain has too.
        if let Some((_, current)) = joined
            && expired
                .iter()
                .any(|it| it.replica.as_ref().is_some_and(|it| it.chain == current.chain))
        {
            self.archive.delete_other_chains(current.chain).await?;
        }
        let delete = async |part: Part| self.archive.place.delete(&part.name()).await;
        stream::iter(spare).map(Ok).try_for_each_concurrent(COPIES_AT_ONCE, delete).await
    }
}
