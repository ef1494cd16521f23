//! What an erasure means for other submissions: the erased files are banned from new ones, and those that have them
//! already are flagged. A legal officer can lift a ban.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Role},
    payload::{
        access::{AccessAct, AccessObject, AccessPurpose, SessionMethod},
        case::CaseChannel,
        flags::Flag,
        text::Line,
    },
    size::LeafIndex,
};
use uuid::Uuid;

use super::{Contents, DISTINCTIVE_BYTES_MIN, is_common};
use crate::{
    service::{
        Service, ServiceError,
        access::Stated,
        authorize::{Action, Thing},
    },
    store::{
        duplicates::{Ban, FlaggedFile},
        ledger::KeyRecord,
        legal::{ConcernedSubmission, ErasureRecord},
    },
};

/// Submissions of a case whose duplicates are listed. Erasure flags the duplicates of all of them.
const LISTED_MAX: u32 = 200;

/// A submission outside a case that has content which the case is about.
#[derive(Clone, Debug)]
pub(crate) struct CaseDuplicate {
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

impl Service {
    /// Bans what an order is about to erase and flags other submissions that have it; returns those. The order must
    /// not have been carried out: the files are read to tell which count.
    pub(in crate::service) async fn ban_and_flag(
        &self,
        order: &ErasureRecord,
        is_objection: bool,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let bannable = if is_objection { self.bannable(&order.target).await? } else { Vec::new() };
        let fingerprints = self.file_fingerprints(&bannable).await?;
        let Some(store) = self.duplicates() else {
            self.ledger.legal().refuse_files(&fingerprints).await?;
            return Ok(Vec::new());
        };
        if !fingerprints.is_empty() {
            store.ban(order.case, &fingerprints).await?;
        }
        let (other, since) = (Some(order.target.submission), LeafIndex(order.ordered.0 + 1));
        let copies = self.copies_of(&order.target, is_objection, &bannable).await?.into_iter();
        let flag = Flag::ErasedContent;
        let flagged = |(submission, sha256)| FlaggedFile { submission, sha256, flag, other, since };
        Ok(store.flag(&copies.map(flagged).collect::<Vec<_>>()).await?)
    }

    /// Whether a third party objects, rather than the contractor withdrawing or a retention period ending.
    pub(in crate::service) async fn is_objection(&self, case: Uuid) -> Result<bool, ServiceError> {
        let channel = self.ledger.legal().case(case).await?.map(|case| case.channel);
        Ok(!matches!(channel, Some(CaseChannel::Withdrawal | CaseChannel::Retention)))
    }

    /// The files that a case names; of a whole submission, all but the common ones and the task request.
    async fn bannable(&self, target: &ConcernedSubmission) -> Result<Vec<Hash>, ServiceError> {
        let submission = target.submission;
        let mut files: BTreeSet<Hash> = match &target.files {
            Some(files) => files.iter().copied().collect(),
            None if self.is_destroyed(submission).await? => BTreeSet::new(),
            None => {
                let mut files = BTreeSet::from_iter(self.vault.content_of(submission).await?.0);
                for stored in self.ledger.manifests_of(submission).await? {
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
            let stored = self.vault.file_record(submission, file).await?;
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
        let Some(store) = self.duplicates() else { return Ok(BTreeSet::new()) };
        let mut copies = BTreeSet::from_iter(store.holders(id, bannable, u32::MAX).await?);
        if let Some(named) = &target.files {
            copies.extend(store.holders(id, named, u32::MAX).await?);
            copies.retain(|(_, file)| *file != Hash::of(b""));
            return Ok(copies);
        }
        let Some(record) = self.ledger.submission(id).await? else { return Ok(copies) };
        if store.may_be_flagged(id).await? {
            for overlap in self.overlaps(&record, &self.contents_of(id).await?).await? {
                if is_objection || !overlap.is_same_person {
                    copies.extend(overlap.files.iter().map(|file| (overlap.other.id, *file)));
                }
            }
            let flagged = store.flagged_for(id).await?;
            copies.extend(flagged.iter().map(|file| (file.submission, file.sha256)));
        }
        Ok(copies)
    }

    /// Submissions outside a case that have content which it is about, before and after the erasure.
    pub(crate) async fn duplicates_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<CaseDuplicate>, ServiceError> {
        self.case_for(caller, case).await?;
        let Some(store) = self.duplicates() else { return Ok(Vec::new()) };
        let is_objection = self.is_objection(case).await?;
        let concerned = self.ledger.legal().concerned(case, None, LISTED_MAX).await?;
        let mut shared: BTreeMap<(Uuid, Uuid), BTreeSet<Hash>> = BTreeMap::new();
        for target in &concerned {
            let of = target.submission;
            if !store.may_be_flagged(of).await? {
                continue;
            }
            let mut copies = match self.copies_to_list(target, is_objection).await {
                // It is being erased at this moment, and its copies are flagged by now.
                Err(_) if self.is_destroyed(of).await? => BTreeSet::new(),
                copies => copies?,
            };
            copies.extend(store.flagged_for(of).await?.iter().map(|it| (it.submission, it.sha256)));
            let is_in_case =
                |id| concerned.iter().any(|it| it.submission == id && it.files.is_none());
            for (other, file) in copies.into_iter().filter(|(other, _)| !is_in_case(*other)) {
                shared.entry((of, other)).or_default().insert(file);
            }
        }
        let mut listed = Vec::new();
        for ((of, submission), files) in shared {
            let Some(record) = self.ledger.submission(submission).await? else { continue };
            let (is_cleared, program) = (!record.cleared.is_empty(), record.program);
            listed.push(CaseDuplicate { of, submission, program, files: files.len(), is_cleared });
        }
        Ok(listed)
    }

    async fn copies_to_list(
        &self,
        target: &ConcernedSubmission,
        is_objection: bool,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let bannable = if is_objection { self.bannable(target).await? } else { Vec::new() };
        self.copies_of(target, is_objection, &bannable).await
    }

    /// Which of these files are banned from a submission, each given with whether it is common. A file that the
    /// submission has already is flagged instead, so that its contractor can still amend.
    pub(crate) async fn banned_from(
        &self,
        submission: Uuid,
        files: &[(Hash, bool)],
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let mut banned = self.banned(files).await?;
        if let Some(store) = self.duplicates().filter(|_| !banned.is_empty()) {
            for file in store.flagged(submission).await? {
                if file.flag == Flag::ErasedContent {
                    banned.remove(&file.sha256);
                }
            }
        }
        Ok(banned)
    }

    /// The banned files of a submission that exists.
    pub(super) async fn banned_among(
        &self,
        contents: &Contents,
    ) -> Result<BTreeSet<Hash>, ServiceError> {
        let files = contents.paths.keys().map(|file| (*file, !contents.work.contains_key(file)));
        self.banned(&files.collect::<Vec<_>>()).await
    }

    /// A ban of format version 1 does not apply to a common file: it was put on everything in a submission.
    async fn banned(&self, files: &[(Hash, bool)]) -> Result<BTreeSet<Hash>, ServiceError> {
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
        if let Some(store) = self.duplicates() {
            return Ok(store.bans(fingerprints).await?);
        }
        let refused = self.ledger.legal().refused(fingerprints).await?;
        Ok(refused.into_iter().map(|fingerprint| Ban { fingerprint, case: None }).collect())
    }

    /// Lifts the ban on a file, for an officer of the case that imposed it; for any legal officer if that is not
    /// known. Who did it and why is logged first, as an access to the record of the case or else of the program.
    pub(crate) async fn lift_ban(
        &self,
        caller: &KeyRecord,
        sha256: Hash,
        (reason, session): (&str, SessionMethod),
    ) -> Result<(), ServiceError> {
        self.authorize(Some(caller), Action::HandleCases, Thing::Program(&caller.program))?;
        let malformed = |reason: String| ServiceError::Malformed { what: "reason", reason };
        Line::new(reason.trim()).map_err(|error| malformed(error.to_string()))?;
        let none = || ServiceError::NotFound { what: "ban on the file", id: sha256.to_hex() };
        let store = self.duplicates().ok_or_else(none)?;
        let ban = store.bans(&self.file_fingerprints(&[sha256]).await?).await?.pop();
        let ban = ban.ok_or_else(none)?;
        let record = match ban.case {
            Some(case) => self.case_for(caller, case).await?.id,
            None => self.program(&caller.program).await?.id,
        };
        let note = format!("Ban lifted {sha256}: {}", reason.trim());
        let note = Line::new(&note).map_err(|_| malformed("use at most 120 characters".into()))?;
        let stated = Stated { purpose: Some(AccessPurpose::Case), note: Some(note), session };
        self.note_access(caller, record, (AccessAct::View, AccessObject::Record), &stated).await?;
        self.decide_again(store.lift(ban.fingerprint, sha256).await?).await;
        Ok(())
    }
}
