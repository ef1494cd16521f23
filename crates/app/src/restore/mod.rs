//! Restores a backup, and continues a log that has lost entries or its guard under a new origin.
//!
//! A file in the data directory records a restore's progress, and keeps the service from starting.
//! The guard advances last, so an interrupted restore has published nothing that it signed.

mod assess;
mod drill;
mod fetch;
mod new_keys;
mod progress;
mod replay;
mod resume;
mod source;
mod stores;
mod succeed;

use std::sync::Arc;

use attestry_client::failure::{Failure, REFUSED};
use attestry_log::guard::{DirectoryLock, Guard, GuardError};
use attestry_proof::payload::succession::Succession;
use attestry_service::recovery::Recovered;
use attestry_store::postgres::{Address, Contents, Database};
use serde::Serialize;

use self::progress::Progress;
pub(super) use self::progress::refuse_unfinished;
pub use self::{drill::drill, stores::Store};
#[doc(hidden)]
pub use self::{
    drill::{ReplicaDrill, drill_with_replica},
    replay::Replayed,
};
use super::{
    backends::Backends,
    backup::copy::{describe, lacks_root_key},
    database,
    fsck::fsck_unguarded,
    stores::Stores,
};
use crate::{config::Storage, replica::setting};

/// The operator's options.
pub struct Request<'a> {
    pub storage: &'a Storage,
    pub address: Option<&'a Address>,
    /// Where the backup and its keys are; `None` continues with the data that is in place.
    pub source: Option<(&'a str, &'a str)>,
    pub successor: Option<&'a str>,
    pub is_confirmed: bool,
    /// Whether the successor gets new keys, even if nothing is lost.
    pub wants_new_keys: bool,
    pub accepts_damage: bool,
    /// The stores that came from a variable or the configuration file, and not from the command line.
    pub unnamed: &'a [Store],
}

/// Suffix of errors that the operator can override.
const OVERRULE: &str = "To go on with whatever is intact, add --accept-damage";

/// What a restore did.
#[derive(Debug, Serialize)]
pub struct Restored {
    pub backup: Option<String>,
    /// The origin under which the log continues.
    pub origin: String,
    pub entries: u64,
    pub succession: Option<Succession>,
    pub applied: Option<Recovered>,
    pub damage: Option<String>,
}

/// Restores, or finishes a restore that was interrupted.
pub async fn restore(request: &Request<'_>, backends: Backends) -> Result<Restored, Failure> {
    restore_with_replica(request, backends).await.map(|(restored, _)| restored)
}

/// As [`restore`]. Also returns what the replica added, if `backends` has one.
#[doc(hidden)]
pub async fn restore_with_replica(
    request: &Request<'_>,
    backends: Backends,
) -> Result<(Restored, Option<Replayed>), Failure> {
    let storage = request.storage;
    let (_lock, mut backends, mut progress) = match (request.source, Progress::read(storage)?) {
        (Some(source), found) if found.as_ref().is_none_or(|it| !it.is_copied) => {
            fetch::run(request, backends, source, found.is_some()).await?
        }
        (_, Some(found)) if !found.is_copied => {
            return Err(Failure::usage(
                "the interrupted restore had not copied its backup; run it again with --from and --keys-from",
            ));
        }
        (_, found) => in_place(request, backends, found).await?,
    };
    let signers = backends.signers(storage)?;
    let is_sqlite = backends.database().is_none();
    let stores = Stores::open(storage, backends.take_database()).await;
    let mut stores = stores.map_err(Failure::service)?;
    let restored = succeed::run(request, &backends, &mut stores, &mut progress).await;
    stores.close().await;
    let restored = restored.map_err(|failure| match setting::recorded(storage) {
Ok(Some(replica)) if progress.backup.is_none() && request.successor.is_none() && failure.code() == REFUSED => Failure::refused(format!(
"{failure}\nThis log has a replica, which may have everything. Try that first: restore into an empty directory with --from, --keys-from and --replica {replica}")),
_ => failure,
})?;
    let is_whole =
        progress.replica.as_ref().map_or(restored.backup.is_none(), Replayed::is_complete);
    if !is_whole || !is_sqlite || restored.succession.is_some() {
        resume::end_chain(storage, &backends, &signers, is_sqlite).await?;
    }
    Progress::finish(storage)?;
    Ok((restored, progress.replica))
}

/// Uses the existing data, and checks it unless an interrupted restore already has.
async fn in_place(
    request: &Request<'_>,
    backends: Backends,
    found: Option<Progress>,
) -> Result<(DirectoryLock, Backends, Progress), Failure> {
    let storage = request.storage;
    let nothing = || {
        Failure::usage(format!(
            "there is no log for {}; check --data and --database, or name a backup with --from and --keys-from",
            storage.data.display()
        ))
    };
    if !storage.log_keys().is_dir() {
        return Err(nothing());
    }
    let lock = DirectoryLock::acquire(&storage.data).map_err(Failure::usage)?;
    let database = match request.address.filter(|_| found.is_some()) {
        Some(address) => Some(Database::claim(address).await.map_err(Failure::usage)?),
        None => database::claim(storage, request.address, false).await.map_err(Failure::usage)?,
    };
    let is_fetched = found.as_ref().is_some_and(|it| it.backup.is_some());
    if let Some(database) =
        database.as_ref().filter(|it| is_fetched && it.contents() == Contents::Import)
    {
        database.finish_import().await.map_err(Failure::service)?;
    }
    let backends = backends.with_database(database);
    if !backends.has_ledger(storage) {
        return Err(nothing());
    }
    backends.check_locations(storage, true).map_err(Failure::usage)?;
    let signers = backends.signers(storage)?;
    // New keys may have been installed before the buckets were transferred to them.
    if found.as_ref().is_none_or(|it| it.successor.is_none()) {
        stores::require_own_buckets(&backends, &signers, Vec::new).await?;
    }
    let mut replica = None;
    if found.is_none() {
        replica = Box::pin(resume::require_current(storage, &backends, &signers)).await?;
    }
    stores::require_idle(storage, &backends, replica.as_ref()).await?;
    if let Some(progress) = found {
        return Ok((lock, backends, progress));
    }
    let report =
        fsck_unguarded(storage, &backends, false, &|_| {}).await.map_err(Failure::usage)?;
    match describe(&report.findings) {
        Some(findings) if lacks_root_key(&report.findings) => Err(Failure::refused(format!(
            "the data cannot be decrypted, and nothing was changed. {findings}\nA database that was \
             recovered to a time before an erasure lacks its root key. Recover it to a later time, \
             or restore a backup with --from and --keys-from"
        ))),
        Some(findings) if !request.accepts_damage => Err(Failure::refused(format!(
            "the data is damaged, and nothing was changed. {findings}\nA database that was recovered \
             to a time before an erasure still lists the erased files. {OVERRULE}"
        ))),
        damage => Ok((lock, backends, Progress { is_copied: true, damage, ..Progress::default() })),
    }
}

/// Opens the guard of the log with this first origin; `None` if its directory is gone.
fn find_guard(
    storage: &Storage,
    backends: &Backends,
    origin: &str,
) -> Result<Option<Arc<dyn Guard>>, Failure> {
    let is_there = backends.has_remote_guard() || storage.guard.exists();
    is_there.then(|| backends.guard(storage, origin).map_err(guard_failure)).transpose()
}

fn guard_failure(error: GuardError) -> Failure {
    match error {
        GuardError::Io { .. } => Failure::service(error),
        GuardError::Locked { .. } => Failure::usage(error),
        _ => Failure::refused(format!(
            "{error}. Check --guard. If a file of the guard is damaged and you have no current \
             copy, move that file away and run this again"
        )),
    }
}
