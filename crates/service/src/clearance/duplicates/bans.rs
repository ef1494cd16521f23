//! What an erasure means for other submissions: the erased files are banned from new ones, and those that have them
//! already are flagged. A legal officer can lift a ban.

use std::collections::BTreeSet;

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Role},
    payload::{case::CaseChannel, flags::Flag},
    size::LeafIndex,
};
use attestry_store::{
    clearance::duplicates::FlaggedFile,
    legal::{ConcernedSubmission, ErasureRecord},
};
use uuid::Uuid;

use super::{Contents, DISTINCTIVE_BYTES_MIN};
use crate::{ServiceError, clearance::ClearanceService, intake::common::is_common};

/// A submission outside a case that has content which the case is about.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct CaseDuplicate {
    /// The submission in the case.
    pub of: Uuid,
    /// The one outside it.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// How many files they share.
    pub files: usize,
    /// Whether it is cleared for any purpose.
    pub is_cleared: bool,
}

impl ClearanceService {
    /// Bans what an order is about to erase and flags other submissions that have it; returns those. The order must
    /// not have been carried out: the files are read to tell which count.
    pub(crate) async fn ban_and_flag(
        &self,
        order: &ErasureRecord,
        is_objection: bool,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let bannable = if is_objection { self.bannable(&order.target).await? } else { Vec::new() };
        let fingerprints = self.intake.file_fingerprints(&bannable).await?;
        let Some(store) = self.intake.duplicates() else {
            self.kernel.ledger.legal().refuse_files(&fingerprints).await?;
            return Ok(Vec::new());
        };
        if !fingerprints.is_empty() {
            store.ban(order.case, &fingerprints).await?;
        }
        let (other, since) = (Some(order.target.submission), LeafIndex(order.ordered.0 + 1));
        let copies = self.copies_of(&order.target, is_objection, &bannable).await?.into_iter();
        let flag = Flag::ErasedContent;
        let flagged = |(submission, sha256)| FlaggedFile { submission, sha256, flag, other, since };
        let flags: Vec<FlaggedFile> = copies.map(flagged).collect();
        self.intake.flag(flags).await
    }

    /// Whether a third party objects, rather than the contractor withdrawing or a retention period ending.
    pub(crate) async fn is_objection(&self, case: Uuid) -> Result<bool, ServiceError> {
        let channel = self.kernel.ledger.legal().case(case).await?.map(|case| case.channel);
        Ok(!matches!(channel, Some(CaseChannel::Withdrawal | CaseChannel::Retention)))
    }

    /// The files that a case names; of a whole submission, all but the common ones and the task request.
    async fn bannable(&self, target: &ConcernedSubmission) -> Result<Vec<Hash>, ServiceError> {
        let submission = target.submission;
        let mut files: BTreeSet<Hash> = match &target.files {
            Some(files) => files.iter().copied().collect(),
            None if self.is_destroyed(submission).await? => BTreeSet::new(),
            None => {
                let mut files =
                    BTreeSet::from_iter(self.kernel.vault.content_of(submission).await?.0);
                for stored in self.kernel.ledger.manifests_of(submission).await? {
                    let Some(list) = self.list_if_stored(submission, stored.openings).await? else {
                        continue;
                    };
                    let is_spared =
                        |it: &&FileRecord| list.role() == Role::Request || is_common(&it.path);
                    for file in list.files().iter().filter(is_spared) {
                        files.remove(&file.sha256);
                    }
                }
                files
            }
        };
        for file in files.clone() {
            let stored = self.kernel.vault.file_record(submission, file).await?;
            if stored.is_none_or(|stored| stored.size < DISTINCTIVE_BYTES_MIN) {
                files.remove(&file);
            }
        }
        Ok(Vec::from_iter(files))
    }

    /// Other submissions that would still have what is erased, with the files. Contractors who withdraw one
    /// submission keep their others.
    async fn copies_of(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
        bannable: &[Hash],
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let id = target.submission;
        let mut copies = BTreeSet::from_iter(self.intake.holders(id, bannable, u32::MAX).await?);
        if let Some(named) = &target.files {
            copies.extend(self.intake.holders(id, named, u32::MAX).await?);
            copies.retain(|(_, file)| *file != Hash::of(b""));
            return Ok(copies);
        }
        let Some(record) = self.kernel.ledger.submission(id).await? else { return Ok(copies) };
        for overlap in self.overlaps(&record, &self.contents_of(id).await?).await? {
            if is_objection || !overlap.is_same_person {
                copies.extend(overlap.files.iter().map(|file| (overlap.other.id, *file)));
            }
        }
        let flagged = self.intake.flagged_for(id).await?;
        copies.extend(flagged.iter().map(|file| (file.submission, file.sha256)));
        Ok(copies)
    }

    pub(crate) async fn copies_to_list(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let bannable = if is_objection { self.bannable(target).await? } else { Vec::new() };
        self.copies_of(target, is_objection, &bannable).await
    }

    /// The banned files of a submission that exists.
    pub(super) async fn banned_among(
        &self,
        contents: &Contents,
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let files = contents.paths.keys().map(|file| (*file, !contents.work.contains_key(file)));
        self.intake.banned(&files.collect::<Vec<_>>()).await
    }
}
