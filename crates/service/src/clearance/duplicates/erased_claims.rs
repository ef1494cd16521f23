//! A claim outlives its content. If another case erases a claimed submission, as a withdrawal does, the journal keeps
//! what recognizes its files. Copies stay flagged while the claim is open, and the files are banned if it is upheld.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{case::CaseState, flags::Flag},
    size::LeafIndex,
};
use attestry_store::{
    clearance::duplicates::FlaggedFile,
    legal::{CaseRecord, ConcernedSubmission, ErasureRecord, scope::Claim},
};
use uuid::Uuid;

use super::{Contents, similar::Examined};
use crate::{
    ServiceError,
    clearance::ClearanceService,
    kernel::safeguards::{ErasedClaim, Safeguard},
};

/// Entries that are read at once.
const ENTRIES_PAGE: u32 = 1024;

/// The claims on erased content, after the upheld ones have become bans.
#[derive(Default)]
pub(super) struct ErasedClaims {
    pub open: HashMap<Claim, Arc<ErasedClaim>>,
    pub has_new_bans: bool,
    /// Whether some copies of upheld content could not be compared yet.
    pub has_bans_due: bool,
}

impl ClearanceService {
    /// Keeps what recognizes the content that `order` is about to erase, for the claim of another case. Returns the
    /// submissions that got a flag.
    pub(crate) async fn preserve_claim(
        &self,
        case: Uuid,
        order: &ErasureRecord,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let submission = order.target.submission;
        // An earlier attempt got this far.
        if self.is_destroyed(submission).await? {
            return Ok(Vec::new());
        }
        let listed = self.target_of(case, submission).await?;
        let target = listed.clone().unwrap_or(ConcernedSubmission { submission, files: None });
        let mut records = Vec::new();
        self.intake.complete_texts().await?;
        let copies = self.find_copies(&target, true, Some((case, &mut records))).await?;
        for record in &mut records {
            if let Safeguard::Banned(claim) = record {
                claim.erasure = Some(order.ordered.0);
            }
        }
        Safeguard::append_to(self.kernel.log.journal(), &records)?;
        // A notice alone flags nothing.
        if listed.is_none() || records.is_empty() {
            return Ok(Vec::new());
        }
        let flagged = |(copy, sha256)| FlaggedFile {
            submission: copy,
            sha256,
            flag: Flag::DisputedContent,
            other: Some(submission),
            since: LeafIndex(order.ordered.0 + 1),
        };
        self.intake.flag(copies.into_iter().map(flagged).collect()).await
    }

    /// Whether the decision in force in a case upholds it, in whole or in part.
    pub(crate) async fn is_upheld(&self, case: Uuid) -> Result<bool, ServiceError> {
        use CaseState as S;
        let history = self.kernel.ledger.legal().case_history(case).await?;
        let latest = history.iter().rev().find_map(|(state, _)| match state {
            S::Upheld | S::PartlyUpheld | S::Remediating | S::Propagating => Some(true),
            S::Rejected | S::Restored | S::Countered | S::Reopened => Some(false),
            _ => None,
        });
        Ok(latest.unwrap_or(false))
    }

    /// The claim and whether it is upheld; `None` if it has failed, or does not list the submission.
    async fn standing(&self, erased: &ErasedClaim) -> Result<Option<(Claim, bool)>, ServiceError> {
        let &ErasedClaim { case, submission, .. } = erased;
        let Some(CaseRecord { state, opened, concerned: Some(list), .. }) =
            self.kernel.ledger.legal().case(case).await?
        else {
            return Ok(None);
        };
        let is_upheld = self.is_upheld(case).await?;
        let has_ended =
            matches!(state, CaseState::Rejected | CaseState::Restored | CaseState::Closed);
        if (has_ended && !is_upheld) || self.target_of(case, submission).await?.is_none() {
            return Ok(None);
        }
        Ok(Some((Claim { case, list, submission, since: opened }, is_upheld)))
    }

    /// Bans the erased content of each claim that is upheld.
    pub(super) async fn follow_erased_claims(&self) -> Result<ErasedClaims, ServiceError> {
        let mut claims = ErasedClaims::default();
        let all = self.kernel.journal_facts().await?.erased_claims();
        for erased in all {
            match self.standing(&erased).await? {
                None => {}
                Some((claim, false)) => drop(claims.open.insert(claim, erased)),
                Some((_, true)) => {
                    let is_banned = self.ban_erased(&erased).await?;
                    claims.has_new_bans |= is_banned;
                    claims.has_bans_due |= !is_banned;
                }
            }
        }
        Ok(claims)
    }

    /// Returns whether the ban is complete. The journal is written last, so that a crash repeats every step.
    async fn ban_erased(&self, erased: &ErasedClaim) -> Result<bool, ServiceError> {
        let store = self.kernel.ledger.duplicates();
        let files = Vec::from_iter(erased.files.iter().copied());
        store.ban(erased.case, &files).await?;
        store.ban_texts(&erased.texts).await?;
        let since = LeafIndex(self.kernel.log.head().size.0);
        let disputed = self.intake.flagged_for(erased.submission).await?.into_iter();
        let disputed = disputed.filter(|it| it.flag == Flag::DisputedContent);
        let banned = disputed.map(|it| FlaggedFile { flag: Flag::ErasedContent, since, ..it });
        let mut copies = self.possible_copies(erased).await?;
        copies.extend(self.intake.flag(banned.collect()).await?);
        if !self.compare_again(copies).await {
            return Ok(false);
        }
        let flagged = self.intake.flagged_for(erased.submission).await?;
        let copies = flagged.iter().map(|it| it.submission).collect();
        let about = (erased.case, erased.submission, None);
        let records = self.ban_records(about, &files, erased.texts.clone(), &copies).await?;
        Safeguard::append_to(self.kernel.log.journal(), &records)?;
        Ok(true)
    }

    /// The submissions that may have a copy without a flag. Fingerprints cannot be looked up in the search index, so
    /// these include all newer work if the claim has not been in force ever since the erasure.
    pub(super) async fn possible_copies(
        &self,
        erased: &ErasedClaim,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let size = self.kernel.log.head().size;
        let spans = self.kernel.ledger.parties().cases_until(erased.submission, size).await?;
        let was_listed = spans
            .iter()
            .any(|it| it.case == erased.case && it.from < erased.erasure && it.until.is_none());
        let history = self.kernel.ledger.legal().case_history(erased.case).await?;
        let mut copies = erased.copies.clone();
        if !was_listed || history.iter().any(|(state, _)| *state == CaseState::Reopened) {
            copies.extend(self.accepted_since(erased.erasure).await?);
        }
        Ok(copies)
    }

    /// The submissions that were both attested and accepted from this position on.
    pub(crate) async fn accepted_since(&self, since: LeafIndex) -> Result<Vec<Uuid>, ServiceError> {
        let end = self.kernel.ledger.head().await?.map_or(0, |head| head.size.0);
        let mut subjects = BTreeSet::new();
        for from in (since.0..end).step_by(ENTRIES_PAGE as usize) {
            let mut entries = self.kernel.ledger.entries(LeafIndex(from), ENTRIES_PAGE).await?;
            entries.retain(|it| self.kernel.log.service_key(Thumbprint(it.issuer)).is_none());
            subjects.extend(entries.iter().filter_map(|it| Uuid::from_slice(&it.subject).ok()));
        }
        let mut records = self.kernel.records_of(&Vec::from_iter(subjects)).await?;
        records.retain(|it| {
            it.last_attested >= Some(since)
                && it.current_review().is_some_and(|review| review.accepted)
        });
        Ok(records.iter().map(|it| it.id).collect())
    }

    /// The files of a submission that are copies of erased content whose claim stands, each with that claim.
    pub(super) async fn copies_of_erased_claims(
        &self,
        submission: Uuid,
        contents: &Contents,
        texts: &[&Examined],
    ) -> Result<BTreeMap<Hash, Claim>, ServiceError> {
        let mut disputed = BTreeMap::new();
        let mut all = self.kernel.journal_facts().await?.erased_claims();
        all.retain(|it| it.submission != submission);
        if all.is_empty() {
            return Ok(disputed);
        }
        let files = Vec::from_iter(contents.paths.keys().copied());
        let fingerprints = self.intake.file_fingerprints(&files).await?;
        let mut originals = Vec::from_iter(files.into_iter().zip(fingerprints));
        let bans = Vec::from_iter(all.iter().flat_map(|it| &it.texts));
        for Examined { file, text, .. } in texts {
            let similar = self.intake.text_bans_among(text, &bans).await?;
            originals.extend(similar.into_iter().map(|(original, _)| (*file, original)));
        }
        // A comparison with the content itself also found copies that fingerprints miss, such as small files.
        let mut flagged = self.intake.flagged(submission).await?;
        flagged.retain(|it| {
            it.flag == Flag::DisputedContent && contents.paths.contains_key(&it.sha256)
        });
        for erased in all {
            let matched = originals.iter().filter(|(_, original)| erased.files.contains(original));
            let known = flagged.iter().filter(|it| it.other == Some(erased.submission));
            let copies =
                Vec::from_iter(matched.map(|(file, _)| *file).chain(known.map(|it| it.sha256)));
            if !copies.is_empty()
                && let Some((claim, _)) = self.standing(&erased).await?
            {
                disputed.extend(copies.into_iter().map(|file| (file, claim)));
            }
        }
        Ok(disputed)
    }
}
