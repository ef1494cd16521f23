//! Proofs that one tree continues another, and what they connect.

use std::collections::BTreeMap;
use std::sync::Arc;

use attestry_proof::cose::Receipt;
use attestry_proof::hash::Hash;
use attestry_proof::log::tree::verify_consistency;
use attestry_proof::log::trust::TrustedCheckpoint;
use attestry_proof::size::TreeSize;

use crate::input::ConsistencyPath;
use crate::verifier::Verifier;

/// Most paths, and most receipts, that are tried for one tree.
const PROOFS_MAX: usize = 256;

/// All consistency proofs of the input.
#[derive(Debug, Default)]
pub(crate) struct ConsistencyProofs {
    /// By the size that they begin at: whoever takes a release along again and again has one for each time.
    paths: BTreeMap<TreeSize, Vec<ConsistencyPath>>,
    /// Each is tried for every tree.
    receipts: Vec<Receipt>,
}

impl ConsistencyProofs {
    pub(crate) fn new(paths: Vec<ConsistencyPath>, mut receipts: Vec<Receipt>) -> Self {
        let mut by_size: BTreeMap<TreeSize, Vec<ConsistencyPath>> = BTreeMap::new();
        for path in paths {
            let tried = by_size.entry(path.from).or_default();
            if tried.len() < PROOFS_MAX {
                tried.push(path);
            }
        }
        receipts.truncate(PROOFS_MAX);
        Self { paths: by_size, receipts }
    }

    /// Has checkpoints that witnesses signed vouch for those that they continue and that lack witnesses.
    pub(crate) fn vouch(&self, verifier: &Verifier) {
        for (place, root) in verifier.checkpoints.unwitnessed() {
            let newer = self.continuations(verifier, &place.0, place.1, root).into_iter().next();
            if let Some(newer) = newer {
                verifier.checkpoints.record_continued(place, root, newer);
            }
        }
    }

    /// Trusted checkpoints of `origin` that continue the tree of this size and root. The root need
    /// not be trusted: a proof that fits shows that it is the root of a prefix.
    pub(crate) fn continuations(
        &self,
        verifier: &Verifier,
        origin: &str,
        size: TreeSize,
        root: Hash,
    ) -> Vec<Arc<TrustedCheckpoint>> {
        let mut reached = Vec::new();
        for ConsistencyPath { to, path, .. } in self.paths.get(&size).into_iter().flatten() {
            let logs = verifier.lineage().admitting(origin);
            let newer = logs.flat_map(|log| verifier.checkpoints.trusted_of_size(log, *to));
            reached.extend(newer.filter(|newer| {
                verify_consistency(size, &root, *to, &newer.checkpoint().root(), path).is_ok()
            }));
        }
        for receipt in self.receipts.iter().filter(|receipt| receipt.origin() == origin) {
            let Some(key) = verifier.receipt_key(origin, &receipt.kid()) else { continue };
            let Ok(verdict) = receipt.verify_consistency(size, &root, key, origin) else {
                continue;
            };
            let Some(newer_size) = verdict.size else { continue };
            verifier.checkpoints.record_root(origin, newer_size, verdict.root);
            reached.extend(verifier.checkpoints.trusted(origin, newer_size, verdict.root));
        }
        reached
    }
}
