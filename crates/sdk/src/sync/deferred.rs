//! Recalls that a legal hold defers although the submission stays cleared. No public status can express that.

use std::collections::{BTreeMap, BTreeSet};

use attestry_client::{Client, failure::Failure};
use attestry_verify::follow::Follower;
use uuid::Uuid;

/// The cleared submissions whose recalled versions must be preserved, as far as the service tells this caller.
pub(super) async fn deferred_recalls(
    client: &Client,
    known: &Follower,
) -> Result<BTreeSet<Uuid>, Failure> {
    // A hold covers every version, so the newest recalled release decides.
    let mut by_release = BTreeMap::<u64, BTreeSet<Uuid>>::new();
    for (id, status) in known.words() {
        let recalls = known.recalls(*id).unwrap_or_default().iter();
        for recall in recalls.filter(|it| status.allows(Some(it.purpose))) {
            by_release.entry(recall.before.saturating_sub(1)).or_default().insert(*id);
        }
    }
    let mut deferred = BTreeSet::new();
    if by_release.is_empty() || client.signer().is_err() {
        return Ok(deferred);
    }
    let program = client.own_program().await?;
    let releases = match client.releases(&program).await {
        Err(failure) if failure.status().is_some_and(|status| status.is_client_error()) => {
            Vec::new()
        }
        releases => releases?,
    };
    for release in releases {
        let Some(recalled) = by_release.get(&release.index) else { continue };
        let suspended = client.suspended_members(&program, &release.version).await?;
        deferred.extend(suspended.into_iter().filter(|id| recalled.contains(id)));
    }
    Ok(deferred)
}
