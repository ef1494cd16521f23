//! A log is created only once: a second with the same keys would fork the history.

use attestry_log::{
    OpenError,
    guard::{DirectoryLock, Guard},
};
use attestry_platform::keys::LogSigners;
use attestry_proof::size::TreeSize;

use super::{StartError, backends::Backends};
use crate::{config::Storage, error::start_error, replica::archive::require_vacant};

/// Refuses to create a log where one existed, before writing any file.
pub(super) fn refuse_second_log(
    storage: &Storage,
    backends: &Backends,
    origin: Option<&str>,
) -> Result<(), StartError> {
    let is_local = !backends.has_remote_guard();
    if let Some(head) = backends.remembered(storage, origin)? {
        if is_local {
            // Report another service's guard as locked, not ahead.
            DirectoryLock::acquire(&storage.guard)?;
        }
        return Err(OpenError::Rollback { remembered: head.size, found: TreeSize(0) }.into());
    }
    let keys = storage.log_keys();
    match LogSigners::in_use(&keys) && is_local && !storage.guard.exists() {
        true => Err(StartError::KeysInUse { keys }),
        false => Ok(()),
    }
}

/// Refuses to create a log if the replica's place is in use, as when the data of its log is lost.
pub(super) async fn refuse_used_replica(
    storage: &Storage,
    backends: &Backends,
) -> Result<(), StartError> {
    // An interrupted first start has claimed it for these keys.
    let location = backends.replica.location().filter(|_| !storage.log_keys().is_dir());
    let Some(location) = location else { return Ok(()) };
    require_vacant(location, backends).await.map_err(start_error)
}

/// Refuses to create a log if the operator has ruled that out. If the data and the guard are both on a disk that is not
/// mounted, nothing else shows that a log exists.
pub(super) fn require_allowed(storage: &Storage, backends: &Backends) -> Result<(), StartError> {
    if !backends.refuses_new_log {
        return Ok(());
    }
    let reason = "there is no log here, and --no-new-log forbids creating one. Mount the data's disk, or check --data and \
                  --database. For a new installation, start once without that option";
    Err(StartError::Directory { path: storage.data.clone(), source: std::io::Error::other(reason) })
}

/// Keys initialize only one log. An empty database beside keys that are in use is a lost database,
/// unless the guard shows that the first start was interrupted.
pub(super) fn begin(storage: &Storage, guard: &dyn Guard) -> Result<(), StartError> {
    if guard.read()?.is_some() {
        return Ok(());
    }
    let keys = storage.log_keys();
    if LogSigners::in_use(&keys) && !guard.is_armed() {
        return Err(StartError::KeysInUse { keys });
    }
    guard.arm()?;
    Ok(LogSigners::mark_in_use(&keys)?)
}
