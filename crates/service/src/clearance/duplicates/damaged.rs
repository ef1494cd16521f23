//! Compares a submission whose file lists cannot be read. Its keys and the index still know its files.

use std::collections::BTreeMap;

use attestry_proof::{payload::flags::Flag, size::LeafIndex};
use attestry_store::clearance::duplicates::FlaggedFile;
use uuid::Uuid;

use super::{ClearanceService, Compared, Contents, Reach};
use crate::ServiceError;

impl ClearanceService {
    /// The files of every version, without their paths or sides.
    pub(super) async fn contents_without_lists(
        &self,
        submission: Uuid,
        error: &ServiceError,
    ) -> Result<Contents, ServiceError> {
        tracing::warn!(%submission, %error, "its file lists cannot be read; run attestry fsck --files");
        let mut work = BTreeMap::new();
        for (file, size) in self.kernel.vault.known_sizes(submission).await? {
            if size > 0 && !self.is_template(submission, file).await? {
                work.insert(file, size);
            }
        }
        Ok(Contents { work, is_damaged: true, ..Contents::default() })
    }

    /// Finds enough to end a clearance. It stores no flag, because a file may belong to an earlier version.
    pub(super) async fn compare_damaged(
        &self,
        submission: Uuid,
        error: ServiceError,
    ) -> Result<Compared, ServiceError> {
        let mut contents = self.contents_without_lists(submission, &error).await?;
        contents.paths = contents.work.keys().map(|file| (*file, file.to_hex())).collect();
        let largest = Reach::REVIEW.largest(&contents.work);
        let texts = self.examine((submission, &contents), &largest, Reach::REVIEW).await?;
        let mut erased = self.banned_among(&contents).await?;
        erased.extend(
            self.copies_of_erased(submission, &texts).await?.into_iter().map(|(file, _)| file),
        );
        let disputed = self.disputed_files(submission, &contents, &Vec::from_iter(&texts)).await?;
        let found = erased
            .into_iter()
            .map(|file| (file, Flag::ErasedContent))
            .chain(disputed.into_keys().map(|file| (file, Flag::DisputedContent)));

        let (mut flagged, since) =
            (self.intake.flagged(submission).await?, LeafIndex(self.kernel.log.head().size.0));
        for (sha256, flag) in found {
            if !flagged.iter().any(|it| it.sha256 == sha256 && it.flag == flag) {
                flagged.push(FlaggedFile { submission, sha256, flag, other: None, since });
            }
        }
        let flagged = flagged.into_iter().map(|it| (it, it.sha256.to_hex())).collect();
        Ok(Compared { flagged, affected: Vec::new(), is_partial: true, damage: Some(error) })
    }
}
