//! What a restore does to the replica: it continues a complete chain, and ends any other.

use attestry_client::failure::{Failure, REFUSED};
use attestry_platform::keys::LogSigners;
use attestry_store::{
    ledger::Ledger as _,
    replica::state::{self, Position},
    sqlite::ledger::SqliteLedger,
};

use super::{guard_failure, replay::Followed, source::Backup};
use crate::{
    backends::Backends,
    config::Storage,
    replica::{
        Setting,
        archive::Archive,
        guard, locate,
        segment::{Head, Kind},
        setting,
    },
};

/// The replica of the data that is in place, once it has shown that this data is not an outdated copy. A guard that was
/// copied with the data would not show that.
pub(super) async fn require_current(
    storage: &Storage,
    backends: &Backends,
    signers: &LogSigners,
) -> Result<Option<Archive>, Failure> {
    let recorded = setting::recorded(storage)?;
    let Some(location) = recorded.as_deref().or(backends.replica.location()) else {
        return Ok(None);
    };
    let check = async {
        let archive = Archive::open(location, backends, signers, false)?;
        locate(storage, &archive, recorded.is_some()).await.map(|_| archive)
    };
    match check.await {
        Ok(archive) => Ok(Some(archive)),
        Err(outdated) if outdated.code() == REFUSED => Err(Failure::refused(format!(
            "nothing was changed: {outdated}, into an empty directory and with --from and --keys-from"
        ))),
        Err(_) if matches!(backends.replica, Setting::Off) => Ok(None),
        Err(failure) => Err(Failure::usage(format!(
            "nothing was changed, because the data could not be compared with its replica: {failure}. To go on without the replica, add --replica none"
        ))),
    }
}

/// Takes the chain over, so that the earlier service can acknowledge nothing more even if its machine comes back.
pub(super) async fn take_over(archive: &Archive, followed: &Followed) -> Result<Position, Failure> {
    let chain = followed.position.chain;
    for unfinished in (followed.tail.number + 1..=followed.last_read).rev() {
        archive.delete_segment(chain, unfinished).await?;
    }
    let takeover = followed.tail.next(chain, Kind::Takeover, Vec::new());
    if archive.append(&takeover).await?.is_none() {
        return Err(Failure::refused(format!(
            "a service is still writing to the replica {archive}; stop it"
        )));
    }
    archive.write_head(Head { chain, segment: takeover.number }).await?;
    Ok(Position { segment: takeover.number, ..followed.position.clone() })
}

/// Puts the databases back into the chain.
pub(super) async fn rejoin(
    storage: &Storage,
    archive: &Archive,
    backup: &Backup,
    position: Position,
) -> Result<(), Failure> {
    let at = backup.manifest.created_at.unix_seconds();
    let backup = backup
        .manifest
        .replica
        .as_ref()
        .map(|start| state::LastBackup { at, segment: start.segment });
    let position = Position { backup, ..position };
    state::write(&storage.databases(), Some(&position)).await.map_err(Failure::service)?;
    setting::record(storage, Some(&archive.location))
}

/// Gives the guard, which is created if it was lost, the journals and the head of the restored ledger.
pub(super) async fn rebuild_guard(
    storage: &Storage,
    backends: &Backends,
    backup: &Backup,
) -> Result<(), Failure> {
    let ledger = SqliteLedger::open(&storage.ledger()).await.map_err(Failure::service)?;
    let read = tokio::try_join!(ledger.copied_journal(), ledger.head());
    ledger.close().await;
    let (copied, head) = read.map_err(Failure::service)?;
    let head = head.ok_or_else(|| Failure::refused("the ledger has no entries"))?;
    let rebuilt = backends.guard(storage, &backup.first_origin);
    rebuilt.and_then(|it| guard::rebuild(&*it, copied, head)).map_err(guard_failure)
}

/// Ends the chain of a log that has left it, so that no later restore takes it for the log's history. `earlier` are the
/// keys that the log had. The next start begins a new chain.
pub(super) async fn end_chain(
    storage: &Storage,
    backends: &Backends,
    earlier: &LogSigners,
    is_sqlite: bool,
) -> Result<(), Failure> {
    let recorded = setting::recorded(storage)?;
    let Some(location) = recorded.as_deref().or(backends.replica.location()) else { return Ok(()) };
    let signers = LogSigners::read(&storage.log_keys()).map_err(Failure::service)?;
    let end = async {
        let archive = Archive::open(location, backends, earlier, false)?;
        if archive.is_own().await? {
            archive.end_chain().await?;
            archive.transfer(&signers).await?;
        }
        Ok::<_, Failure>(())
    };
    match end.await {
        Err(failure) if !matches!(backends.replica, Setting::Off) => {
            return Err(Failure::service(format!(
                "the restore is unfinished, because the replica could not be marked as ended: {failure}. Correct that, \
                 and run it again. If the replica is lost, add --replica none"
            )));
        }
        _ => {}
    }
    state::leave(&storage.databases()).await.map_err(Failure::service)?;
    let is_kept = is_sqlite && !matches!(backends.replica, Setting::Off);
    setting::record(storage, Some(location).filter(|_| is_kept))
}
