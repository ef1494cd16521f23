//! Versions of amended work: which is current, and what a case that names files by hash would leave of the others.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, payload::Payload};
use attestry_store::{ledger::ManifestRecord, legal::ConcernedSubmission};
use uuid::Uuid;

use super::IntakeService;
use crate::ServiceError;

/// Most submissions of a case that are compared.
const SUBMISSIONS_MAX: usize = 100;
const FILES_AT_ONCE: usize = 8192;

impl IntakeService {
    /// Stored files that are not named, but have the path of a named or erased file in another version of its submission.
    pub(super) async fn other_versions(
        &self,
        concerned: &[ConcernedSubmission],
    ) -> Result<Vec<(Uuid, Hash)>, ServiceError> {
        let mut found = BTreeSet::new();
        let named = concerned.iter().filter_map(|it| Some((it.submission, it.files.as_deref()?)));
        for (submission, files) in named.take(SUBMISSIONS_MAX) {
            let record = self.kernel.ledger.submission(submission).await?;
            let manifests = self.kernel.ledger.manifests_of(submission).await?;
            if manifests.len() <= 2 || record.is_none_or(|it| it.ordered) {
                continue;
            }
            let mut paths = BTreeSet::new();
            // The first round collects the paths, so that only one list is in memory at a time.
            for stored in manifests.iter().chain(&manifests) {
                // Counsel must reach the case even if a list cannot be read.
                let Ok(manifest) = self.manifest_in_turn(submission, stored.openings).await else {
                    continue;
                };
                for listed in manifest.files().chunks(FILES_AT_ONCE) {
                    let hashes = Vec::from_iter(listed.iter().map(|it| it.sha256));
                    let kept =
                        BTreeSet::from_iter(self.kernel.vault.stored(submission, &hashes).await?);
                    for file in listed {
                        // A case forgets the hashes of the files that it has erased.
                        if files.binary_search(&file.sha256).is_ok() || !kept.contains(&file.sha256)
                        {
                            paths.insert(file.path.clone());
                        } else if paths.contains(&file.path) {
                            found.insert((submission, file.sha256));
                        }
                    }
                }
            }
        }
        Ok(found.into_iter().collect())
    }

    /// A submission's manifests without those that an amendment replaced; all of them if its statements are erased.
    pub(super) async fn current_manifests(
        &self,
        submission: Uuid,
    ) -> Result<Vec<ManifestRecord>, ServiceError> {
        let mut manifests = self.kernel.ledger.manifests_of(submission).await?;
        if manifests.len() <= 2
            || self.kernel.ledger.submission(submission).await?.is_none_or(|it| it.ordered)
        {
            return Ok(manifests);
        }
        for (.., payload) in self.kernel.statements_about(submission).await?.newest() {
            if let Payload::Manifest(signed) = payload {
                manifests.retain(|it| {
                    it.role != signed.body().role || it.commitment == signed.body().commitment.0
                });
            }
        }
        Ok(manifests)
    }
}
