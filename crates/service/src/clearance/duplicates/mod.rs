//! Finds submissions that have the same deliverable, and flags them for a legal officer.
//!
//! Files are compared by SHA-256 and by the sketches of their text. Common files and the files of the task request do not count.

mod bans;
mod claims;
mod damaged;
mod erased_claims;
mod excluded;
mod late;
mod similar;

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, manifest::Role, payload::flags::Flag, size::LeafIndex};
use attestry_store::{clearance::duplicates::FlaggedFile, ledger::SubmissionRecord};
use attestry_vault::{KeysError, VaultError};
use uuid::Uuid;

use self::similar::{Examined, Reach};
use super::ClearanceService;
use crate::{
    ServiceError,
    intake::{common::is_common, manifests::ListInTurn},
    kernel::statements::StatementsAbout,
};

#[doc(hidden)]
pub use self::bans::CaseDuplicate;
pub(crate) use self::bans::Consequences;
pub(super) use self::claims::Followed;

/// A smaller file is nobody's in particular, unless such files are a whole deliverable.
const DISTINCTIVE_BYTES_MIN: u64 = 1_024;
/// Other submissions that are looked at for one file, and for one submission. Each further copy is still flagged, when
/// it is reviewed itself.
const HOLDERS_PER_FILE: u32 = 8;
const COMPARED_MAX: usize = 64;

/// Even a small archive can hold a file of a distinctive size.
fn is_archive(path: &str) -> bool {
    let extension = attestry_task::paths::extension(path);
    ["zip", "gz", "tgz", "bz2", "xz", "zst", "7z"].iter().any(|it| extension == *it)
}

/// The files that a submission consists of now.
#[derive(Default)]
pub(crate) struct Contents {
    /// Every file of both sides, with one of its paths.
    pub paths: BTreeMap<Hash, String>,
    /// Sizes of the deliverable's files that are not empty, not common and not in the request.
    work: BTreeMap<Hash, u64>,
    /// Sizes of the task request's files.
    request: BTreeMap<Hash, u64>,
    /// Whether the lists could not be read, so that every stored file counts as work.
    is_damaged: bool,
}

impl Contents {
    fn add(&mut self, list: &attestry_proof::manifest::Manifest) {
        for file in list.files() {
            self.paths.insert(file.sha256, file.path.clone());
            let least = if is_archive(&file.path) { DISTINCTIVE_BYTES_MIN } else { 0 };
            if list.role() == Role::Request {
                self.request.insert(file.sha256, file.size.max(least));
            } else if file.size > 0 && !is_common(&file.path) {
                self.work.insert(file.sha256, file.size.max(least));
            }
        }
        self.work.retain(|file, _| !self.request.contains_key(file));
    }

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
    /// What these files match in the other submission.
    their_files: Vec<Hash>,
}

/// What comparing a submission with all others came to.
#[derive(Default)]
pub(crate) struct Compared {
    /// Its flagged files, each with a path.
    pub flagged: Vec<(FlaggedFile, String)>,
    /// Other submissions whose flags changed.
    pub affected: Vec<Uuid>,
    /// Whether text could not be compared, because the index is behind or the file lists are damaged.
    pub is_partial: bool,
    /// Why its file lists cannot be read.
    pub damage: Option<ServiceError>,
}

impl ClearanceService {
    /// Brings the flags on a submission's files up to date. Of two duplicates only the later one is flagged, so a copy
    /// cannot block or suspend someone else's work.
    pub(super) async fn compare_with_others(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<Compared, ServiceError> {
        self.flag_copies(record, about, false).await
    }

    /// The flags on a submission's current files as they are stored. `None` if only a comparison can tell which of them count.
    pub(super) async fn stored_flags(
        &self,
        submission: Uuid,
        about: &StatementsAbout,
    ) -> Result<Option<Compared>, ServiceError> {
        if self.is_destroyed(submission).await? {
            return Ok(None);
        }
        let read = async {
            let flags = self.intake.flagged(submission).await?;
            if flags.iter().any(|it| it.flag == Flag::Duplicate) {
                return Ok(None);
            }
            let contents = if flags.is_empty() {
                Contents::default()
            } else {
                self.contents(submission, about).await?
            };
            let with_path = |it: FlaggedFile| Some((it, contents.paths.get(&it.sha256)?.clone()));
            let flagged = flags.into_iter().filter_map(with_path).collect();
            Ok::<_, ServiceError>(Some(Compared { flagged, ..Compared::default() }))
        };
        let stored = read.await;
        attestry_store::sets::regroup().await;
        match stored {
            Err(error) if error.is_damage() => Ok(None),
            stored => stored,
        }
    }

    /// With `is_late`, earlier decisions could not see this submission's text, so being cleared protects no copy.
    async fn flag_copies(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
        is_late: bool,
    ) -> Result<Compared, ServiceError> {
        // What is being erased has no files to compare, and may have no key.
        if self.is_destroyed(record.id).await? {
            return Ok(Compared::default());
        }
        let contents = match self.contents(record.id, about).await {
            Err(error) if error.is_damage() => {
                return Box::pin(self.compare_damaged(record.id, error)).await;
            }
            contents => contents?,
        };
        let since = LeafIndex(self.kernel.log.head().size.0);
        let flagged = |submission, flag, other, sha256| FlaggedFile {
            submission,
            sha256,
            flag,
            other,
            since,
        };
        let [work, request] =
            [&contents.work, &contents.request].map(|it| Reach::REVIEW.largest(it));
        let is_partial =
            work.len() + request.len() > 0 && !self.intake.await_texts(Some(record.id)).await?;
        let (mut examined, mut request_examined) = (Vec::new(), Vec::new());
        if !is_partial {
            examined = self.examine((record.id, &contents), &work, Reach::REVIEW).await?;
            request_examined =
                self.examine((record.id, &contents), &request, Reach::REVIEW).await?;
        }
        let banned = self.banned_among(&contents).await?.into_iter();
        let mut new: Vec<_> =
            banned.map(|file| flagged(record.id, Flag::ErasedContent, None, file)).collect();
        for side in [&examined, &request_examined] {
            for (file, erased) in self.copies_of_erased(record.id, side).await? {
                new.push(flagged(record.id, Flag::ErasedContent, Some(erased), file));
            }
        }
        let is_accepted = |it: &SubmissionRecord| it.current_review().is_some_and(|it| it.accepted);
        let mut overlaps = self.overlaps(record, &contents).await?;
        overlaps.extend(self.similar_overlaps(record, &examined, Reach::REVIEW).await?);
        overlaps.retain(|it| !it.is_same_person);
        // Files of this submission that a later one copies, and those that copy an earlier one.
        let (mut copied, mut shared) = (BTreeSet::new(), BTreeSet::new());
        for overlap in &overlaps {
            let Overlap { other, files, their_files, .. } = overlap;
            let (copy, original, flagged_files) = if self.is_later(record, overlap).await? {
                shared.extend(files.iter().copied());
                (record, other, files)
            } else {
                copied.extend(files.iter().map(|file| (Some(other.id), *file)));
                (other, record, their_files)
            };
            if is_late || is_accepted(original) || (copy.id == record.id && copy.cleared.is_empty())
            {
                let duplicate =
                    |file: &Hash| flagged(copy.id, Flag::Duplicate, Some(original.id), *file);
                new.extend(flagged_files.iter().map(duplicate));
            }
        }
        let mut gone = self.intake.flagged_for(record.id).await?;
        gone.retain(|it| !contents.work.contains_key(&it.sha256));
        let gone = self.no_longer_duplicates(gone, is_partial).await?;
        let mut affected = self.intake.unflag(gone).await?;
        let mut by_bans: Vec<_> =
            new.iter().filter(|it| it.flag == Flag::ErasedContent).copied().collect();
        affected.extend(self.intake.flag(new).await?);
        let texts = examined.iter().chain(&request_examined).collect::<Vec<_>>();
        Box::pin(self.flag_disputed(record.id, &contents, &texts, is_partial)).await?;
        if !by_bans.is_empty() {
            // A ban that was lifted during this comparison could not remove the flags that were not written yet.
            let mut banned = self.banned_among(&contents).await?;
            for Examined { file, text, .. } in examined.iter().chain(&request_examined) {
                if !self.intake.text_bans_on(text).await?.is_empty() {
                    banned.insert(*file);
                }
            }
            by_bans.retain(|it| !banned.contains(&it.sha256));
            self.intake.unflag(by_bans).await?;
        }
        let mut standing = self.intake.flagged(record.id).await?;
        // Earlier releases flagged the original too.
        standing.retain(|it| {
            it.flag != Flag::Duplicate
                || shared.contains(&it.sha256)
                || !copied.contains(&(it.other, it.sha256))
        });
        affected.retain(|it| *it != record.id);
        // The other side may have been corrected since a duplicate was flagged.
        let unshared = standing.iter().filter(|it| !shared.contains(&it.sha256)).copied().collect();
        let ended = self.no_longer_duplicates(unshared, is_partial).await?;
        let with_path = |it: FlaggedFile| Some((it, contents.paths.get(&it.sha256)?.clone()));
        let flagged = standing.into_iter().filter(|it| !ended.contains(it));
        Ok(Compared {
            flagged: flagged.filter_map(with_path).collect(),
            affected,
            is_partial,
            damage: None,
        })
    }

    /// Of flags that no exact copy upholds, the duplicate flags that no similar text upholds either.
    async fn no_longer_duplicates(
        &self,
        mut flags: Vec<FlaggedFile>,
        is_partial: bool,
    ) -> Result<Vec<FlaggedFile>, ServiceError> {
        flags.retain(|it| it.flag == Flag::Duplicate && !is_partial);
        let similar = self.still_similar(&flags).await?;
        flags.retain(|it| !similar.contains(&(it.submission, it.sha256)));
        Ok(flags)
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
                let their_files = files.clone();
                overlaps.push(Overlap { other, is_same_person, files, their_files });
            }
        }
        Ok(overlaps)
    }

    /// Whether the other submission listed the shared content first. Opening a submission early, and amending a copy
    /// into it, gives no priority.
    pub(super) async fn is_later(
        &self,
        record: &SubmissionRecord,
        overlap: &Overlap,
    ) -> Result<bool, ServiceError> {
        let own = self.first_listed(record.id, &overlap.files).await?;
        Ok(self.first_listed(overlap.other.id, &overlap.their_files).await? < own)
    }

    /// The first entry in which a submission listed one of these files.
    async fn first_listed(
        &self,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<LeafIndex, ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let files: BTreeSet<&Hash> = files.iter().collect();
        for (index, commitment) in &about.listed {
            let Some(stored) = self.kernel.ledger.manifest(submission, *commitment).await? else {
                continue;
            };
            let list = match self.list_if_stored(submission, stored.openings).await {
                Err(error) if error.is_damage() => return Ok(*index),
                list => list?,
            };
            let Some(list) = list else { continue };
            if list.files().iter().any(|file| files.contains(&file.sha256)) {
                return Ok(*index);
            }
        }
        Ok(LeafIndex(u64::MAX))
    }

    async fn have_one_owner(
        &self,
        one: &SubmissionRecord,
        other: &SubmissionRecord,
    ) -> Result<bool, ServiceError> {
        let (first, second) =
            (self.kernel.key(one.owner).await?, self.kernel.key(other.owner).await?);
        self.kernel.is_same_person(&first, &second).await
    }

    /// Nothing, once the submission's key is destroyed.
    pub(super) async fn contents_of(&self, submission: Uuid) -> Result<Contents, ServiceError> {
        if self.is_destroyed(submission).await? {
            return Ok(Contents::default());
        }
        let read = async {
            self.contents(submission, &self.kernel.statements_about(submission).await?).await
        };
        match read.await {
            Err(error) if error.is_damage() => {
                Box::pin(self.contents_without_lists(submission, &error)).await
            }
            contents => contents,
        }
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
        for commitment in super::review::current_lists(about) {
            let Some(stored) = self.kernel.ledger.manifest(submission, commitment).await? else {
                continue;
            };
            let Some(list) = self.list_if_stored(submission, stored.openings).await? else {
                continue;
            };
            contents.add(&list);
        }
        Ok(contents)
    }

    /// The files of every version together; `None` unless the files were amended.
    pub(super) async fn all_versions(
        &self,
        submission: Uuid,
    ) -> Result<Option<Contents>, ServiceError> {
        let read = async {
            let lists = self.kernel.ledger.manifests_of(submission).await?;
            if lists.len() <= 2 || self.is_destroyed(submission).await? {
                return Ok(None);
            }
            let mut contents = Contents::default();
            for stored in lists {
                if let Some(list) = self.list_if_stored(submission, stored.openings).await? {
                    contents.add(&list);
                }
            }
            Ok::<_, ServiceError>(Some(contents))
        };
        match read.await {
            Err(error) if error.is_damage() => Ok(None),
            contents => contents,
        }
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
