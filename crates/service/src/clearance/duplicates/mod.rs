//! Finds submissions that have the same deliverable, and flags them for a legal officer.
//!
//! Files are compared by SHA-256. Common files and the files of the task request do not count.

mod bans;

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, manifest::Role, payload::flags::Flag, size::LeafIndex};
use attestry_store::{clearance::duplicates::FlaggedFile, ledger::SubmissionRecord};
use attestry_vault::{KeysError, VaultError};
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError,
    intake::{common::is_common, manifests::ListInTurn},
    kernel::statements::StatementsAbout,
};

#[doc(hidden)]
pub use self::bans::CaseDuplicate;

/// A smaller file is nobody's in particular, unless such files are a whole deliverable.
const DISTINCTIVE_BYTES_MIN: u64 = 1_024;
/// Other submissions that are looked at for one file, and for one submission. Each further copy is still flagged, when
/// it is reviewed itself.
const HOLDERS_PER_FILE: u32 = 8;
const COMPARED_MAX: usize = 64;

/// The files that a submission consists of now.
#[derive(Default)]
pub(crate) struct Contents {
    /// Every file of both sides, with one of its paths.
    pub paths: BTreeMap<Hash, String>,
    /// Sizes of the deliverable's files that are not empty, not common and not in the request.
    work: BTreeMap<Hash, u64>,
}

impl Contents {
    /// The files that make two deliverables duplicates; empty if they are not.
    fn shared_with(&self, other: &Self) -> Vec<Hash> {
        let shared = self.work.iter().filter(|(file, _)| other.work.contains_key(file));
        let is_whole = [self, other].iter().any(|it| it.work.len() == shared.clone().count());
        let counts = shared.filter(|(_, size)| is_whole || **size >= DISTINCTIVE_BYTES_MIN);
        counts.map(|(file, _)| *file).collect()
    }
}

/// Another submission with the same deliverable, in whole or in part.
pub(super) struct Overlap {
    other: SubmissionRecord,
    is_same_person: bool,
    files: Vec<Hash>,
}

/// What comparing a submission with all others came to.
#[derive(Default)]
pub(crate) struct Compared {
    /// Its flagged files, each with a path.
    pub flagged: Vec<(FlaggedFile, String)>,
    /// Other submissions whose flags changed.
    pub affected: Vec<Uuid>,
}

impl ClearanceService {
    /// Brings the flags on a submission's files up to date. Cleared work is flagged only once a reviewer accepts its
    /// duplicate, so uploading a copy is not enough to suspend someone else's work.
    pub(super) async fn compare_with_others(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<Compared, ServiceError> {
        // What is being erased has no files to compare, and may have no key.
        if self.intake.duplicates().is_none() || self.is_destroyed(record.id).await? {
            return Ok(Compared::default());
        }
        let contents = self.contents(record.id, about).await?;
        let since = LeafIndex(self.kernel.log.head().size.0);
        let flagged = |submission, flag, other, sha256| FlaggedFile {
            submission,
            sha256,
            flag,
            other,
            since,
        };
        let banned = self.banned_among(&contents).await?.into_iter();
        let mut new: Vec<_> =
            banned.map(|file| flagged(record.id, Flag::ErasedContent, None, file)).collect();
        let is_accepted = |it: &SubmissionRecord| it.current_review().is_some_and(|it| it.accepted);
        let mut overlaps = self.overlaps(record, &contents).await?;
        overlaps.retain(|it| !it.is_same_person);
        for Overlap { other, files, .. } in &overlaps {
            for (this, that) in [(record, other), (other, record)] {
                if is_accepted(that) || (this.id == record.id && this.cleared.is_empty()) {
                    let duplicate =
                        |file: &Hash| flagged(this.id, Flag::Duplicate, Some(that.id), *file);
                    new.extend(files.iter().map(duplicate));
                }
            }
        }
        let mut gone = self.intake.flagged_for(record.id).await?;
        gone.retain(|it| it.flag == Flag::Duplicate && !contents.work.contains_key(&it.sha256));
        let mut affected = self.intake.unflag(gone).await?;
        affected.extend(self.intake.flag(new).await?);
        let standing = self.intake.flagged(record.id).await?;
        affected.retain(|it| *it != record.id);
        // The other side may have been corrected since a duplicate was flagged.
        let shared: BTreeSet<&Hash> = overlaps.iter().flat_map(|it| &it.files).collect();
        let stands = |it: &FlaggedFile| it.flag != Flag::Duplicate || shared.contains(&it.sha256);
        let with_path = |it: FlaggedFile| Some((it, contents.paths.get(&it.sha256)?.clone()));
        let flagged = standing.into_iter().filter(stands);
        Ok(Compared { flagged: flagged.filter_map(with_path).collect(), affected })
    }

    pub(super) async fn overlaps(
        &self,
        record: &SubmissionRecord,
        contents: &Contents,
    ) -> Result<Vec<Overlap>, ServiceError> {
        let files: Vec<Hash> = contents.work.keys().copied().collect();
        let mut bytes: BTreeMap<Uuid, u64> = BTreeMap::new();
        for (holder, file) in self.intake.holders(record.id, &files, HOLDERS_PER_FILE).await? {
            *bytes.entry(holder).or_default() += contents.work.get(&file).unwrap_or(&0);
        }
        let mut holders = Vec::from_iter(bytes);
        holders.sort_by_key(|(_, shared)| std::cmp::Reverse(*shared));
        let mut overlaps = Vec::new();
        for (id, _) in holders.into_iter().take(COMPARED_MAX) {
            let Some(other) = self.kernel.ledger.submission(id).await? else { continue };
            let files = contents.shared_with(&self.contents_of(id).await?);
            if !files.is_empty() {
                let is_same_person = self.have_one_owner(record, &other).await?;
                overlaps.push(Overlap { other, is_same_person, files });
            }
        }
        Ok(overlaps)
    }

    async fn have_one_owner(
        &self,
        one: &SubmissionRecord,
        other: &SubmissionRecord,
    ) -> Result<bool, ServiceError> {
        let (first, second) =
            (self.kernel.key(one.owner).await?, self.kernel.key(other.owner).await?);
        Ok(one.owner == other.owner || first.person.is_some() && first.person == second.person)
    }

    /// Nothing, once the submission's key is destroyed.
    pub(super) async fn contents_of(&self, submission: Uuid) -> Result<Contents, ServiceError> {
        if self.is_destroyed(submission).await? {
            return Ok(Contents::default());
        }
        self.contents(submission, &self.kernel.statements_about(submission).await?).await
    }

    pub(crate) async fn is_destroyed(&self, submission: Uuid) -> Result<bool, ServiceError> {
        match self.kernel.vault.existing_key(submission).await {
            Ok(_) => Ok(false),
            Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => Ok(true),
            Err(error) => Err(error.into()),
        }
    }

    async fn contents(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Contents, ServiceError> {
        let mut contents = Contents::default();
        let mut in_request = BTreeSet::new();
        for commitment in super::review::current_lists(about) {
            let Some(stored) = self.kernel.ledger.manifest(submission, commitment).await? else {
                continue;
            };
            let Some(list) = self.list_if_stored(submission, stored.openings).await? else {
                continue;
            };
            for file in list.files() {
                contents.paths.insert(file.sha256, file.path.clone());
                if list.role() == Role::Request {
                    in_request.insert(file.sha256);
                } else if file.size > 0 && !is_common(&file.path) {
                    contents.work.insert(file.sha256, file.size);
                }
            }
        }
        contents.work.retain(|file, _| !in_request.contains(file));
        Ok(contents)
    }

    /// `None` if the list itself was erased.
    pub(super) async fn list_if_stored(
        &self,
        submission: Uuid,
        openings: Hash,
    ) -> Result<Option<ListInTurn>, ServiceError> {
        match self.intake.manifest_in_turn(submission, openings).await {
            Err(ServiceError::Vault(
                VaultError::FileUnknown { .. } | VaultError::ObjectKeyGone { .. },
            )) => Ok(None),
            list => list.map(Some),
        }
    }
}
