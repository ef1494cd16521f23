//! Compares the log's newest checkpoint with the saved one, and collects evidence if they conflict.

use std::path::{Path, PathBuf};

use attestry_client::Client;
use attestry_proof::{
    hash::Hash,
    log::{
        tile::{TileSet, consistency_tiles, inclusion_tiles},
        tree::verify_consistency,
    },
    payload::succession::{Lineage, Succession},
    size::{LeafIndex, TreeSize},
};
use attestry_sdk::sync::follow::{CHECKPOINT_RETRIES, CHECKPOINT_RETRY_DELAY, replace_file};
use attestry_verify::{
    follow::Follower,
    monitor::conflict::{Conflict, ConflictError, Contradiction, Shown, signed_by_log},
};

use crate::cli::output::Failure;

/// `None` if the log extends what was seen before.
pub(super) async fn contradiction(
    client: &Client,
    known: &Follower,
) -> Result<Option<(Conflict, Shown)>, Failure> {
    let (policy, Some(saved)) = (client.pin()?.policy(), known.checkpoint()) else {
        return Ok(None);
    };
    let earlier = signed_by_log(policy, saved.as_bytes()).map_err(|error| {
        // The new policy lacks the keys of a successor that a restore lost.
        let origin = saved.lines().next().unwrap_or_default();
        let mut successions = policy.lineage().successions().iter();
        match successions.rfind(|it| it.abandoned.iter().any(|name| name == origin)) {
            Some(succession) => Failure::refused(format!(
                "the state file was signed by keys that the log has lost. {} Keep the state file, and start with a new one",
                explain(succession, origin, known.size().0)
            )),
            None => Failure::usage(format!("the state file is not about this log: {error}")),
        }
    })?;
    let mut looks = 0;
    loop {
        let note = client.checkpoint().await?;
        let later = signed_by_log(policy, &note)
            .map_err(|error| Failure::refused(format!("the checkpoint: {error}")))?;
        let mut conflict = Conflict::new(saved.as_bytes(), &note, policy);
        let (old, new) = (earlier.size(), later.size());
        if old < new {
            let path = client.consistency(old.0, new.0).await;
            if path.is_ok_and(|path| {
                verify_consistency(old, &earlier.root(), new, &later.root(), &path).is_ok()
            }) {
                return Ok(None);
            }
            if let Some((root, path)) = prefix(client, old, new).await? {
                conflict = conflict.with_prefix(root, path);
            }
        }
        let shown = match conflict.check(policy) {
            Err(ConflictError::NoConflict) => return Ok(None),
            shown => shown.map_err(Failure::refused)?,
        };
        // A node's checkpoint can lag behind another's for a moment.
        if shown.conflict == Contradiction::Fork || looks == CHECKPOINT_RETRIES {
            return Ok(Some((conflict, shown)));
        }
        looks += 1;
        tokio::time::sleep(CHECKPOINT_RETRY_DELAY).await;
    }
}

/// The succession in which the log admits this rollback, if there is one.
pub(super) fn admission<'a>(lineage: &'a Lineage, shown: &Shown) -> Option<&'a Succession> {
    let admits = |it: &&Succession| {
        shown.conflict == Contradiction::Rollback
            && it.size < shown.earlier
            && it.replaced().any(|origin| origin == shown.origin)
    };
    lineage.successions().iter().rfind(admits)
}

/// What a succession means for a monitor that had verified `seen` entries of `origin`.
pub(super) fn explain(succession: &Succession, origin: &str, seen: u64) -> String {
    let last = succession.last_head.as_ref();
    let understated = if last.is_some_and(|last| last.origin == origin && last.size < seen) {
        " It admits fewer entries than this monitor has verified, so ask the operator why."
    } else {
        ""
    };
    let journal = if succession.journal_complete {
        "says that the withdrawals, legal holds, revocations and erasures among them were kept in a journal"
    } else {
        "says that withdrawals, legal holds, revocations and erasures may be lost with them"
    };
    format!(
        "The operator has declared a restore in a signed succession: {succession}. This monitor had verified {} of \
         the lost entries. The succession {journal}.{understated}",
        seen.saturating_sub(succession.size)
    )
}

/// The root that the tree of size `new` has at size `old`, and the proof of that, from the log's tiles. An outage is
/// an error; tiles that are refused or wrong give `None`.
async fn prefix(
    client: &Client,
    old: TreeSize,
    new: TreeSize,
) -> Result<Option<(Hash, Vec<Hash>)>, Failure> {
    let last = LeafIndex(old.0.saturating_sub(1));
    let (Ok(proof), Ok(edge)) = (consistency_tiles(old, new), inclusion_tiles(last, new)) else {
        return Ok(None);
    };
    let mut tiles = TileSet::new();
    for tile in proof.into_iter().chain(edge) {
        match client.get_bytes(&format!("/{}", tile.path())).await {
            Err(failure) if failure.code() == crate::cli::output::SERVICE => return Err(failure),
            Ok(bytes) if tiles.insert(tile, &bytes).is_ok() => {}
            _ => return Ok(None),
        }
    }
    Ok(tiles.prefix_root(old, new).ok().zip(tiles.consistency(old, new).ok()))
}

/// Writes the evidence beside the state file, under a name that no other evidence has.
pub(super) fn write_evidence(state: &Path, conflict: &Conflict) -> Result<PathBuf, Failure> {
    let bytes = serde_json::to_vec_pretty(conflict).map_err(Failure::usage)?;
    let mut name = state.as_os_str().to_owned();
    name.push(format!(".evidence-{}.json", &Hash::of(&bytes).to_hex()[..8]));
    let path = PathBuf::from(name);
    replace_file(&path, |mut file| std::io::Write::write_all(&mut file, &bytes))?;
    Ok(path)
}
