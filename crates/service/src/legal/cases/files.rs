//! A case about single files: which other files go with them, and which releases never had them.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, payload::erasure::MAX_FILES_ERASED};
use attestry_store::legal::ConcernedSubmission;
use uuid::Uuid;

use super::list::FileOf;
use crate::{ServiceError, legal::LegalService};

impl LegalService {
    /// Adds the sources, extracts and versions of the files that are new in a case's list, and returns them.
    pub(super) async fn add_relatives(
        &self,
        case: Uuid,
        concerned: &mut [ConcernedSubmission],
        excluded: &[FileOf],
    ) -> Result<Vec<FileOf>, ServiceError> {
        let mut added = Vec::new();
        let partial = concerned.iter().filter(|it| it.files.is_some()).map(|it| it.submission);
        let partial: std::collections::HashSet<Uuid> = partial.collect();
        if !partial.is_empty() {
            self.intake.catch_up().await?;
            self.intake.index_unless_slow(partial).await?;
        }
        let before = self.concerned_by(case).await?.into_iter();
        let before: BTreeMap<Uuid, Vec<Hash>> =
            before.filter_map(|it| Some((it.submission, it.files?))).collect();
        for target in concerned.iter_mut() {
            let (submission, Some(files)) = (target.submission, &mut target.files) else {
                continue;
            };
            // An officer has already decided about the relatives of the others.
            let is_new = |file: &&Hash| before.get(&submission).is_none_or(|it| !it.contains(file));
            let new: BTreeSet<Hash> = files.iter().filter(is_new).copied().collect();
            let mut relatives = self.intake.relatives(submission, &new).await?;
            relatives
                .retain(|file| !files.contains(file) && !excluded.contains(&(submission, *file)));
            if let Some(last) =
                relatives.last().filter(|_| files.len() + relatives.len() > MAX_FILES_ERASED)
            {
                let reason = format!(
                    "with their sources and versions, more than {MAX_FILES_ERASED} files of {submission} are \
                     affected; list the whole submission"
                );
                return Err(ServiceError::ConcernedList { sha256: *last, reason });
            }
            added.extend(relatives.iter().map(|file| (submission, *file)));
            files.extend(relatives);
            files.sort_unstable();
        }
        for (submission, file) in excluded {
            let Some(target) = concerned.iter().find(|it| it.submission == *submission) else {
                continue;
            };
            let erased = self.intake.with_extracted_text(target.clone()).await?.files;
            if erased.is_none_or(|erased| erased.contains(file)) {
                let reason = "this file cannot be excluded, because the list names it, its submission or the \
                              file that its text was extracted from";
                return Err(ServiceError::ConcernedList { sha256: *file, reason: reason.into() });
            }
        }
        Ok(added)
    }

    /// Notes the releases that have none of the named files, so that the case asks for no deletion from them. The case
    /// forgets the files once they are erased, so this comes before.
    pub(super) async fn spare_releases(
        &self,
        (case, list): (Uuid, Option<Hash>),
        targets: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        let Some(list) = list else { return Ok(()) };
        for target in targets {
            let spared = self.releases_without(target).await?;
            if !spared.is_empty() {
                self.kernel.ledger.scope().spare((case, list), target.submission, &spared).await?;
            }
        }
        Ok(())
    }

    /// The releases that have the submission, but none of the named files.
    pub(super) async fn releases_without(
        &self,
        target: &ConcernedSubmission,
    ) -> Result<Vec<Uuid>, ServiceError> {
        if target.files.is_none() {
            return Ok(Vec::new());
        }
        let submission = target.submission;
        let released = self.kernel.ledger.scope().released_lists(submission).await?;
        if released.is_empty() || self.clearance.is_destroyed(submission).await? {
            return Ok(Vec::new());
        }
        let named = self.intake.with_extracted_text(target.clone()).await?.files;
        let mut named = BTreeSet::from_iter(named.into_iter().flatten());
        // A case forgets the files that it has erased, and still asks for their deletion.
        named.extend(self.kernel.statements_about(submission).await?.erased_files);
        if named.is_empty() {
            return Ok(Vec::new());
        }
        let mut affected = BTreeSet::new();
        for commitment in released.iter().flat_map(|(_, lists)| *lists).collect::<BTreeSet<_>>() {
            if self.clearance.lists_any(submission, commitment, &named).await? {
                affected.insert(commitment);
            }
        }
        let spared =
            released.iter().filter(|(_, lists)| !lists.iter().any(|it| affected.contains(it)));
        Ok(spared.map(|(release, _)| *release).collect())
    }
}
