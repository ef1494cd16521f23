//! Recognizing files that a takedown has banned.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::{hash::Hash, payload::flags::Flag};
use attestry_store::clearance::duplicates::Ban;
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::IntakeService;
use crate::{ServiceError, boxed, kernel::own_ids::REFUSED_FILES};

impl IntakeService {
    /// Keyed, so that nobody tests guesses without the key: of files wherever they are, or in one
    /// submission.
    pub(crate) async fn fingerprints(
        &self,
        within: Option<Uuid>,
        files: &[Hash],
    ) -> Result<Vec<Hash>, ServiceError> {
        let key = self.kernel.vault.submission_key(REFUSED_FILES).await?;
        let fingerprint = |file: &Hash| match within {
            None => key.fingerprint("attestry/refused-file/v1", &file.to_hex()),
            Some(id) => fingerprint_here(&key, id, file),
        };
        Ok(files.iter().map(fingerprint).collect())
    }

    pub(crate) async fn file_fingerprints(
        &self,
        files: &[Hash],
    ) -> Result<Vec<Hash>, ServiceError> {
        self.fingerprints(None, files).await
    }

    /// Which of these files are banned from a submission, each given with whether it is common. A file that the
    /// submission has already is flagged instead, so that its contractor can still amend.
    #[boxed]
    pub async fn banned_from(
        &self,
        submission: Uuid,
        files: &[(Hash, bool)],
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let mut banned = self.banned(files).await?;
        if !banned.is_empty() {
            for file in self.flagged(submission).await? {
                if file.flag == Flag::ErasedContent {
                    banned.remove(&file.sha256);
                }
            }
        }
        Ok(banned)
    }

    /// A ban of format version 1 does not apply to a common file: it was put on everything in a submission.
    #[boxed]
    pub async fn banned(&self, files: &[(Hash, bool)]) -> Result<BTreeSet<Hash>, ServiceError> {
        let digests: Vec<Hash> = files.iter().map(|(file, _)| *file).collect();
        let fingerprints = self.file_fingerprints(&digests).await?;
        let bans = self.bans(&fingerprints).await?.into_iter();
        let cases: HashMap<Hash, Option<Uuid>> =
            bans.map(|ban| (ban.fingerprint, ban.case)).collect();
        let banned = files.iter().zip(&fingerprints).filter(|((_, is_common), fingerprint)| {
            cases.get(fingerprint).is_some_and(|case| case.is_some() || !is_common)
        });
        Ok(banned.map(|((file, _), _)| *file).collect())
    }

    async fn bans(&self, fingerprints: &[Hash]) -> Result<Vec<Ban>, ServiceError> {
        Ok(self.kernel.ledger.duplicates().bans(fingerprints).await?)
    }
}

/// Fingerprint of a file within one submission.
pub(crate) fn fingerprint_here(key: &SubmissionKey, submission: Uuid, file: &Hash) -> Hash {
    key.fingerprint("attestry/erased-file/v1", &format!("{submission} {file}"))
}
