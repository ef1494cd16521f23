//! Periodic upkeep of a bucket and a Transit key.

use std::{sync::Arc, time::Duration};

use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_remote::{Bucket, Transit};
use attestry_service::jobs::Job;
use attestry_vault::Vault;
use chrono::TimeDelta;

use super::backends::Backends;

const EVERY: Duration = Duration::from_secs(600);
/// A multipart upload carries at most 64 MiB of one request, so none that is this old is still running on any node.
const ABANDONED_AFTER: TimeDelta = TimeDelta::hours(24);

/// The job for these stores, if they need one.
pub(super) fn job(backends: &Backends) -> Option<Job> {
    let (bucket, transit) = (backends.vault.clone(), backends.transit().cloned());
    (bucket.is_some() || transit.is_some()).then(|| {
        Job::fallible_upkeep(EVERY, move |vault| {
            Box::pin(run(bucket.clone(), transit.clone(), vault))
        })
    })
}

async fn run(
    bucket: Option<Bucket>,
    transit: Option<Arc<Transit>>,
    vault: Vault,
) -> Result<(), String> {
    let aborted = match bucket {
        Some(bucket) => abort_uploads(&bucket).await,
        None => Ok(()),
    };
    if let Some(transit) = transit {
        let trimmed = trim(&transit, &vault).await;
        trimmed
            .map_err(|error| format!("old versions of the root key were not destroyed: {error}"))?;
    }
    aborted
}

async fn abort_uploads(bucket: &Bucket) -> Result<(), String> {
    let uploads = bucket.abort_uploads_before(SystemClock.now() - ABANDONED_AFTER).await;
    let uploads = uploads
        .map_err(|error| format!("abandoned multipart uploads were not aborted: {error}"))?;
    if uploads > 0 {
        tracing::info!(uploads, "aborted abandoned multipart uploads");
    }
    Ok(())
}

/// The keyring, not the age of a version, says whether it is still needed.
async fn trim(transit: &Transit, vault: &Vault) -> Result<(), String> {
    match vault.oldest_epoch().await.map_err(|error| error.to_string())? {
        Some(in_use) => transit.trim_before(in_use).await.map_err(|error| error.to_string()),
        None => Ok(()),
    }
}
