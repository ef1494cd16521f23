//! Versions of amended work, and the family of a file: its source, the text extracted from it, and their versions.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, manifest::Role, payload::Payload};
use attestry_store::{
    ledger::ManifestRecord, legal::ConcernedSubmission, releases::lost::UNKNOWN_FILES,
};
use attestry_task::paths::{is_extracted, is_extracted_from};
use uuid::Uuid;

use super::{IntakeService, example::Example, texts::unless_damaged};
use crate::{ServiceError, boxed};

/// Most submissions of a case that are compared.
const SUBMISSIONS_MAX: usize = 100;
/// Most listed files of one submission whose text is compared with the others.
const COMPARED_MAX: usize = 64;
const FILES_AT_ONCE: usize = 8192;

/// A file in some version of a submission.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Listing {
    is_request: bool,
    path: String,
    sha256: Hash,
}

impl Listing {
    fn is_related_to(&self, (is_request, path): &(bool, String)) -> bool {
        let is_extract =
            |text: &str, source: &str| is_extracted(text) && is_extracted_from(text, source);
        self.is_request == *is_request
            && (self.path == *path
                || self.is_request
                    && (is_extract(&self.path, path) || is_extract(path, &self.path)))
    }
}

impl IntakeService {
    /// Stored files that these cases do not name, although they belong to the family of a named or erased file.
    #[boxed]
    pub async fn other_versions(
        &self,
        concerned: &[ConcernedSubmission],
    ) -> Result<Vec<(Uuid, Hash)>, ServiceError> {
        let mut found = Vec::new();
        let named = concerned.iter().filter_map(|it| Some((it.submission, it.files.as_deref()?)));
        for (submission, files) in named.take(SUBMISSIONS_MAX) {
            // A case forgets the hashes of the files that it has erased.
            let mut seeds = self.kernel.statements_about(submission).await?.erased_files;
            seeds.extend(files);
            found.extend(
                self.relatives(submission, &seeds).await?.into_iter().map(|it| (submission, it)),
            );
        }
        Ok(found)
    }

    /// The other stored files of a submission that are in the family of these.
    pub(crate) async fn relatives(
        &self,
        submission: Uuid,
        files: &BTreeSet<Hash>,
    ) -> Result<Vec<Hash>, ServiceError> {
        if files.is_empty() {
            return Ok(Vec::new());
        }
        let listed = self.listings(submission).await?;
        let place = |it: &Listing| (it.is_request, it.path.clone());
        let files_and_copies = self.with_edited_copies(submission, files, &listed).await?;
        let mut due: Vec<_> =
            listed.iter().filter(|it| files_and_copies.contains(&it.sha256)).map(place).collect();
        let (mut seen, mut family) = (BTreeSet::new(), BTreeSet::new());
        while let Some(next) = due.pop() {
            if seen.insert(next.clone()) {
                for related in listed.iter().filter(|it| it.is_related_to(&next)) {
                    family.insert(related.sha256);
                    due.push(place(related));
                }
            }
        }
        // Erasing an empty version would take every other empty file with it.
        family.retain(|file| !files.contains(file) && *file != Hash::of(b""));
        let mut stored = Vec::new();
        for page in Vec::from_iter(family).chunks(FILES_AT_ONCE) {
            stored.extend(self.kernel.vault.stored(submission, page).await?);
        }
        stored.sort_unstable();
        Ok(stored)
    }

    /// Adds the listed files whose text duplicates one of these, as that of a renamed or converted version does.
    async fn with_edited_copies(
        &self,
        submission: Uuid,
        files: &BTreeSet<Hash>,
        listed: &BTreeSet<Listing>,
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let mut found = files.clone();
        let named = self.sketches_in(submission, &Vec::from_iter(files.iter().copied())).await?;
        let named =
            Vec::from_iter(named.into_iter().take(COMPARED_MAX).map(|(_, it)| Example::new(it)));
        if named.is_empty() {
            return Ok(found);
        }
        let others = BTreeSet::from_iter(listed.iter().map(|it| it.sha256));
        for (file, sketch) in self
            .sketches_in(submission, &Vec::from_iter(others.into_iter().take(FILES_AT_ONCE)))
            .await?
        {
            found.extend(named.iter().any(|it| it.is_duplicate(&sketch)).then_some(file));
        }
        Ok(found)
    }

    /// Those of these files that a submission neither stores nor lists in any version. Nothing is known of an erased one.
    pub(crate) async fn never_held(
        &self,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<Vec<Hash>, ServiceError> {
        let stored = self.kernel.vault.stored(submission, files).await?;
        let mut missing: BTreeSet<Hash> =
            files.iter().filter(|it| !stored.contains(it)).copied().collect();
        if missing.is_empty()
            || self
                .kernel
                .ledger
                .submission(submission)
                .await?
                .is_none_or(|it| !it.lifecycle().has_content())
        {
            return Ok(Vec::new());
        }
        for listing in self.listings(submission).await? {
            missing.remove(&listing.sha256);
        }
        // A restore orders again the erasure of files that only a lost release has.
        let scope = self.kernel.ledger.scope();
        if !missing.is_empty()
            && scope
                .released_lists(submission)
                .await?
                .iter()
                .any(|(_, lists)| lists.contains(&UNKNOWN_FILES))
        {
            let erased = self.kernel.statements_about(submission).await?.erased_files;
            missing.retain(|file| !erased.contains(file));
        }
        Ok(Vec::from_iter(missing))
    }

    /// Whether two sets of file lists have the same files under the same paths.
    pub(crate) async fn list_same_files(
        &self,
        submission: Uuid,
        first: &[Hash],
        second: &[Hash],
    ) -> Result<bool, ServiceError> {
        let first = self.listings_in(submission, |it| first.contains(&it.commitment)).await?;
        let second = self.listings_in(submission, |it| second.contains(&it.commitment)).await?;
        Ok(!first.is_empty() && first == second)
    }

    async fn listings(&self, submission: Uuid) -> Result<BTreeSet<Listing>, ServiceError> {
        self.listings_in(submission, |_| true).await
    }

    async fn listings_in(
        &self,
        submission: Uuid,
        is_wanted: impl Fn(&ManifestRecord) -> bool,
    ) -> Result<BTreeSet<Listing>, ServiceError> {
        let mut all = BTreeSet::new();
        for stored in self.kernel.ledger.manifests_of(submission).await? {
            if !is_wanted(&stored) {
                continue;
            }
            // Counsel must reach the case even if a list cannot be read.
            let read = self.manifest_in_turn(submission, stored.openings).await;
            let Some(list) = unless_damaged(submission, read)? else { continue };
            let is_request = stored.role == Role::Request;
            let files = list.files().iter();
            all.extend(files.map(|it| Listing {
                is_request,
                path: it.path.clone(),
                sha256: it.sha256,
            }));
        }
        Ok(all)
    }

    /// A submission's manifests without those that an amendment replaced; all of them if its statements are erased.
    #[boxed]
    pub async fn current_manifests(
        &self,
        submission: Uuid,
    ) -> Result<Vec<ManifestRecord>, ServiceError> {
        let mut manifests = self.kernel.ledger.manifests_of(submission).await?;
        if manifests.len() <= 2
            || self
                .kernel
                .ledger
                .submission(submission)
                .await?
                .is_none_or(|it| !it.lifecycle().has_content())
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
