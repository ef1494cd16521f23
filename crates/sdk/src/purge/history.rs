//! Reads the log, and checks that it is the one that a downloaded release came from.

use std::{path::Path, time::Duration};

use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    log::{
        checkpoint::Checkpoint,
        tree::verify_consistency,
        trust::{TrustError, TrustedCheckpoint},
    },
    size::TreeSize,
};
use attestry_verify::follow::Follower;

use super::folder::ReleaseFolder;
use crate::sync::follow::{empty_state, follow_log, read_state, save_state};

/// Retries while the log's checkpoint is older than the release's.
const CHECKPOINT_RETRIES: usize = 10;
const CHECKPOINT_RETRY_DELAY: Duration = Duration::from_millis(500);

/// A restore lost the part of the log in which a release was downloaded.
#[derive(Clone, Copy)]
pub(super) struct Loss {
    /// The number of entries that the download and the log still share.
    pub(super) restored: TreeSize,
    /// Whether it also lost the release's own statement.
    pub(super) has_release: bool,
    /// Whether it may have lost legal holds.
    pub(super) has_holds: bool,
}

/// Follows the log, which must extend the release's checkpoint, so that a fork cannot cause a deletion. Only a succession
/// that the log signed excuses that.
pub(super) async fn follow(
    client: &Client,
    folder: &ReleaseFolder,
    state: Option<&Path>,
) -> Result<(Follower, Option<Loss>), Failure> {
    let before = match state {
        Some(path) => read_state(path, client)?,
        None => empty_state(client)?,
    };
    let (mut known, mut trusted) = follow_log(client, before).await?;
    let is_logged = known.lists_release(folder.release().1);
    let Some(then) = downloaded_at(client, folder, is_logged)? else {
        state.map_or(Ok(()), |path| save_state(path, &known))?;
        return Ok((known, None));
    };
    let restored = restored_size(client, then.checkpoint())?;
    // A cosigned checkpoint can still lag a download's.
    for _ in 0..CHECKPOINT_RETRIES {
        if known.size() >= restored.unwrap_or_else(|| then.checkpoint().size()) {
            break;
        }
        tokio::time::sleep(CHECKPOINT_RETRY_DELAY).await;
        (known, trusted) = follow_log(client, known).await?;
    }
    match restored {
        Some(size) if known.size() < size => return Err(shorter(folder, known.size(), size)),
        Some(_) => {}
        None => require_consistent(client, folder, then.checkpoint(), trusted.checkpoint()).await?,
    }
    if let Some(path) = state {
        save_state(path, &known)?;
    }
    let is_logged = known.lists_release(folder.release().1);
    let successions = client.pin()?.policy().lineage().successions();
    let has_holds =
        successions.iter().any(|it| Some(TreeSize(it.size)) == restored && !it.journal_complete);
    Ok((known, restored.map(|restored| Loss { restored, has_release: !is_logged, has_holds })))
}

fn inconsistent(folder: &ReleaseFolder, reason: &dyn std::fmt::Display) -> Failure {
    Failure::refused(format!(
        "the log is inconsistent with the one that {} came from, so nothing was changed: {reason}",
        folder.path().display()
    ))
}

fn shorter(folder: &ReleaseFolder, found: TreeSize, required: TreeSize) -> Failure {
    inconsistent(folder, &format_args!("it has {found} entries, but had {required}"))
}

/// The checkpoint of the newest download. A damaged one is `None` if the log `has_release`, which then stands in for it.
fn downloaded_at(
    client: &Client,
    folder: &ReleaseFolder,
    has_release: bool,
) -> Result<Option<TrustedCheckpoint>, Failure> {
    let evaluated = client.pin()?.policy().evaluate(&folder.checkpoint());
    if has_release
        && evaluated.as_ref().is_err_and(|it| !matches!(it, TrustError::QuorumNotMet { .. }))
    {
        return Ok(None);
    }
    evaluated.map(Some).map_err(|error| match error {
        TrustError::QuorumNotMet { .. } => Failure::refused(format!(
            "{} was downloaded before the witnesses cosigned, so nothing was changed: {error}; \
             export the release again, then rerun this command",
            folder.path().display()
        )),
        error => inconsistent(folder, &error),
    })
}

/// How many of a checkpoint's entries the log still has, if a restore lost some.
fn restored_size(client: &Client, then: &Checkpoint) -> Result<Option<TreeSize>, Failure> {
    let lineage = client.pin()?.policy().lineage();
    let is_lost = |index: u64| lineage.is_lost(then.origin(), index);
    // A loss begins at a succession.
    let losses = lineage
        .successions()
        .iter()
        .map(|it| it.size)
        .filter(|at| *at < then.size().0 && is_lost(*at));
    Ok(losses.min().map(TreeSize))
}

async fn require_consistent(
    client: &Client,
    folder: &ReleaseFolder,
    then: &Checkpoint,
    now: &Checkpoint,
) -> Result<(), Failure> {
    let path = match now.size().cmp(&then.size()) {
        std::cmp::Ordering::Less => return Err(shorter(folder, now.size(), then.size())),
        std::cmp::Ordering::Equal => Vec::new(),
        std::cmp::Ordering::Greater => client.consistency(then.size().0, now.size().0).await?,
    };
    verify_consistency(then.size(), &then.root(), now.size(), &now.root(), &path)
        .map_err(|error| inconsistent(folder, &error))
}
