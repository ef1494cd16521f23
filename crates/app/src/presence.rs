//! How a running service shows that it uses its stores, so that a restore leaves them alone.
//!
//! Directories and the database are locked, and buckets answer a challenge. A Transit key cannot
//! signal use, so the guard is its proxy. A guard directory records its path, so a copy leads to
//! the original.

use std::{
    fs::{self, File, TryLockError},
    path::{Path, PathBuf},
};

use attestry_remote::Bucket;
use attestry_service::jobs::Job;
use futures_util::future::join_all;

use super::backends::Backends;

/// In the guard's directory: the path at which a service last used it.
const SERVED_AT: &str = "served-at";

/// The job that answers these buckets' challenges, if any.
pub(super) fn job(backends: &Backends) -> Option<Job> {
    let buckets: Vec<Bucket> = backends.vault.iter().chain(&backends.guard).cloned().collect();
    (!buckets.is_empty()).then(|| {
        Job::presence(Bucket::PRESENCE_INTERVAL, move || {
            let buckets = buckets.clone();
            Box::pin(async move {
                let answers = join_all(buckets.iter().map(Bucket::confirm_presence)).await;
                answers.into_iter().try_for_each(|answer| answer.map_err(|error| error.to_string()))
            })
        })
    })
}

/// Records a guard directory's path inside it. A failure, such as a full disk, does not prevent start-up.
pub(super) fn mark_guard(directory: &Path) {
    let marked = fs::canonicalize(directory).and_then(|path| {
        if served_at(directory).as_ref() == Some(&path) {
            return Ok(());
        }
        fs::write(directory.join(SERVED_AT), path.as_os_str().as_encoded_bytes())
    });
    if let Err(error) = marked {
        tracing::warn!(%error, "the guard's location could not be recorded in it");
    }
}

/// The guard that this directory is a copy of, if a service is using that now.
pub(super) fn live_original(directory: &Path) -> Option<PathBuf> {
    let original =
        served_at(directory).filter(|it| fs::canonicalize(directory).ok().as_ref() != Some(it))?;
    let lock = File::open(original.join("lock")).ok()?;
    matches!(lock.try_lock_shared(), Err(TryLockError::WouldBlock)).then_some(original)
}

fn served_at(directory: &Path) -> Option<PathBuf> {
    fs::read_to_string(directory.join(SERVED_AT)).ok().map(PathBuf::from)
}
