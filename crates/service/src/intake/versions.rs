//! Finds the other versions of files that a case names by hash, since erasing one version leaves them.

use std::collections::BTreeSet;

use attestry_proof::hash::Hash;
use attestry_store::legal::ConcernedSubmission;
use uuid::Uuid;

use super::IntakeService;
use crate::ServiceError;

/// Most submissions of a case that are compared.
const SUBMISSIONS_MAX: usize = 100;

impl IntakeService {
    /// Stored files that are not named, but have the path of a named file in another version of its submission.
    pub(super) async fn other_versions(
        &self,
        concerned: &[ConcernedSubmission],
    ) -> Result<Vec<(Uuid, Hash)>, ServiceError> {
        let mut found = Vec::new();
        let named = concerned.iter().filter_map(|it| Some((it.submission, it.files.as_deref()?)));
        for (submission, files) in named.take(SUBMISSIONS_MAX) {
            let record = self.kernel.ledger.submission(submission).await?;
            let manifests = self.kernel.ledger.manifests_of(submission).await?;
            if manifests.len() <= 2 || record.is_none_or(|it| it.ordered) {
                continue;
            }
            let (mut paths, mut others) = (BTreeSet::new(), BTreeSet::new());
            // The first round collects the paths, so that only one list is in memory at a time.
            for stored in manifests.iter().chain(&manifests) {
                // Counsel must reach the case even if a list cannot be read.
                let Ok(manifest) = self.manifest_in_turn(submission, stored.openings).await else {
                    continue;
                };
                for file in manifest.files() {
                    if files.binary_search(&file.sha256).is_ok() {
                        paths.insert(file.path.clone());
                    } else if paths.contains(&file.path) {
                        others.insert(file.sha256);
                    }
                }
            }
            let stored = self.kernel.vault.stored(submission, &Vec::from_iter(others)).await?;
            found.extend(stored.into_iter().map(|file| (submission, file)));
        }
        found.sort_unstable();
        Ok(found)
    }
}
