//! The replica: an archive of everything that a service on SQLite writes between two backups.
//!
//! `attestry_store::replica` captures the transactions. This module ships them, and adds what is outside the databases:
//! the vault's objects, the root key and the guard's journals. See `docs/development/replication.md`.

pub(crate) mod archive;
pub mod escrow;
pub(crate) mod guard;
pub(crate) mod objects;
pub(crate) mod segment;
pub(crate) mod setting;
mod shipper;

use std::sync::Arc;

use attestry_client::failure::{Failure, REFUSED, USAGE};
use attestry_log::guard::{DirectoryLock, Guard};
use attestry_platform::{
    entropy::{OsEntropy, random_uuid},
    keys::LogSigners,
    thread::OwnThread,
};
use attestry_store::{
    fence::Fence,
    ledger::Ledger as _,
    replica::{
        Link,
        state::{self, Position},
    },
    sqlite::{keyring::SqliteKeyring, ledger::SqliteLedger},
};
use object_store::ObjectStore;
use tokio::sync::oneshot;

pub use self::setting::Setting;
use self::{
    archive::{Archive, Found},
    segment::{Head, Tail},
    shipper::{Shipper, find_tail, superseded},
};
use crate::{backends::Backends, config::Storage};

/// A replica that this process is writing. Dropping it stops the shipping.
pub struct Replica {
    shipper: Arc<Shipper>,
    thread: OwnThread,
    /// Dropped to stop that thread.
    stop: oneshot::Sender<()>,
    _lock: Option<DirectoryLock>,
}

impl Replica {
    /// Continues the databases' chain, or begins one in a place that is new to them. Returns once the replica is current.
    pub async fn start(
        storage: &Storage,
        backends: &Backends,
        location: &str,
        signers: &LogSigners,
        ledger: &Arc<SqliteLedger>,
        keyring: &SqliteKeyring,
    ) -> Result<Self, Failure> {
        let is_recorded = setting::recorded(storage)?.is_some_and(|it| it == location);
        // The known place may only be unmounted, so a supervisor should try again.
        let retried = |failure: Failure| {
            if is_recorded && failure.code() == USAGE { Failure::service(failure) } else { failure }
        };
        let archive =
            Arc::new(Archive::open(location, backends, signers, !is_recorded).map_err(retried)?);
        let found = locate(storage, &archive, is_recorded).await.map_err(retried)?;
        if !is_recorded {
            // Also if its files were copied here: the original would otherwise look complete.
            mark_ended(storage, backends, signers).await?;
        }
        let lock = archive.lock()?;
        let (position, tail) = match found {
            Some(found) => found,
            None => (begin_chain(storage, &archive).await?, Tail::EMPTY),
        };
        setting::record(storage, Some(location))?;
        if archive.place.shares_disk_with(&storage.data) {
            tracing::warn!(
                "the replica is on the same disk as the data directory, and would be lost with it"
            );
        }
        let link = Link::attach(ledger, keyring, &position).await.map_err(Failure::service)?;
        let shipper = Arc::new(Shipper::new(link, archive, position.chain, tail));
        shipper.recover().await?;
        let (running, ledger) = (Arc::clone(&shipper), Arc::clone(ledger));
        let (stop, stopped) = oneshot::channel();
        let thread = OwnThread::run("shipper", async move {
            tokio::select! {
            // Another writer has the chain, so this process would serve outdated statuses.
            _ = running.run() => ledger.fence().into_iter().for_each(Fence::report_rival),
            _ = stopped => {}
            }
        });
        Ok(Self { shipper, thread: thread.map_err(Failure::service)?, stop, _lock: lock })
    }

    /// The guard, with its journals replicated.
    pub async fn guard(
        &self,
        guard: Arc<dyn Guard>,
        ledger: &SqliteLedger,
    ) -> Result<Arc<dyn Guard>, Failure> {
        let link = Arc::clone(&self.shipper.link);
        let copied = ledger.copied_journal().await.map_err(Failure::service)?;
        Ok(Arc::new(guard::Copied::new(guard, link, &copied)?))
    }

    /// The vault's objects, replicated.
    pub fn objects(&self, vault: Arc<dyn ObjectStore>) -> Arc<dyn ObjectStore> {
        objects::Objects::of_vault(vault, &self.shipper)
    }

    /// Ships what is left. If that fails, it stays queued for the next start.
    pub async fn close(self) {
        if let Err(outage) = self.shipper.link.flush_and_mark().await {
            tracing::warn!(%outage, "the last changes will be replicated at the next start");
        }
        drop(self.stop);
        self.thread.ended().await;
    }
}

/// Where the databases' chain ends in this place; `None` if a new chain may begin there. Nothing is written.
pub(crate) async fn locate(
    storage: &Storage,
    archive: &Archive,
    is_recorded: bool,
) -> Result<Option<(Position, Tail)>, Failure> {
    if !archive.is_own().await? {
        if !is_recorded {
            return Ok(None);
        }
        return Err(Failure::usage(format!(
            "the replica {archive} is empty. Mount its disk. If it is lost, give --replica another place, and take a backup"
        )));
    }
    // First, so that it is not ahead of a running service's databases.
    let head = archive.head().await?;
    match (state::read(&storage.databases()).await.map_err(Failure::service)?, &head) {
        // An earlier replica of this data, whose chain was ended.
        (Some(_), Found::Missing | Found::Sound(Head::ENDED)) if !is_recorded => Ok(None),
        (Some(position), _) => {
            Ok(Some((position.clone(), find_tail(archive, &head, &position).await?)))
        }
        (None, Found::Sound(head)) if head.segment > 0 => Err(superseded(archive)),
        (None, _) => Ok(None),
    }
}

async fn begin_chain(storage: &Storage, archive: &Archive) -> Result<Position, Failure> {
    archive.claim().await?;
    state::leave(&storage.databases()).await.map_err(Failure::service)?;
    let position = Position::start(random_uuid(&OsEntropy));
    archive.write_head(Head { chain: position.chain, segment: 0 }).await?;
    state::write(&storage.databases(), Some(&position)).await.map_err(Failure::service)?;
    Ok(position)
}

/// Takes the data directory out of its chain.
pub(crate) async fn end(
    storage: &Storage,
    backends: &Backends,
    signers: &LogSigners,
) -> Result<(), Failure> {
    mark_ended(storage, backends, signers).await?;
    state::leave(&storage.databases()).await.map_err(Failure::service)?;
    setting::record(storage, None)
}

/// Marks the replica that the data directory has used as ended, if it can still be reached.
async fn mark_ended(
    storage: &Storage,
    backends: &Backends,
    signers: &LogSigners,
) -> Result<(), Failure> {
    let position = state::read(&storage.databases()).await.map_err(Failure::service)?;
    if let Some(location) = setting::recorded(storage)?.filter(|_| position.is_some()) {
        let end_chain = async {
            let archive = Archive::open(&location, backends, signers, false)?;
            if matches!(archive.head().await?, Found::Sound(Head::ENDED)) {
                return Ok(());
            }
            // An outdated copy of the data must neither end the chain nor go on without it.
            locate(storage, &archive, true).await?;
            let _lock = archive.lock()?;
            archive.end_chain().await
        };
        if let Err(failure) = end_chain.await {
            if failure.code() == REFUSED {
                return Err(failure);
            }
            tracing::warn!(%failure, "the replica in {location} was not marked as ended. Never restore from it; take a backup now");
        }
    }
    Ok(())
}
