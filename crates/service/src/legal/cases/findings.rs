//! Looks at the outcome of an erasure before the service asserts it: in a statement, by closing a case, or in a certificate.

use std::collections::{BTreeSet, HashSet};

use attestry_export::erasure::{Erasure, Findings};
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        erasure::ErasureScope,
        flags::Flag,
    },
};
use attestry_store::legal::{CaseRecord, ConcernedSubmission};
use attestry_worker::Lane;
use tokio::time::{Duration, Instant, timeout_at};
use uuid::Uuid;

use super::exposure::Exposure;
use crate::{
    ServiceError,
    intake::{
        sketch::Sketch,
        texts::{FILE_BYTES_MAX, unless_damaged},
    },
    legal::{
        LegalService,
        inventory::{ItemKind, ItemRecord},
    },
};

/// How long portal drafts are read for one certificate.
const DRAFTS_WITHIN: Duration = Duration::from_secs(15);

/// An access to a submission, with its position in the log.
pub(super) type Opened = (u64, AccessAct, AccessObject);

fn target_of(erasure: &Erasure) -> ConcernedSubmission {
    let files = match &erasure.scope {
        ErasureScope::Everything => None,
        ErasureScope::Files(files) => Some(files.iter().map(|file| file.0).collect()),
    };
    ConcernedSubmission { submission: erasure.erased.subject.0, files }
}

/// Whether content is unreadable from its erasure order on. A draft or a single file can be exported until it is destroyed.
pub(super) fn order_ends_access(subject: Uuid, scope: &ErasureScope) -> bool {
    *scope == ErasureScope::Everything && !crate::kernel::own_ids::is_own_id(subject)
}

/// Adds the accesses to one submission that took a copy of what these erasures of it destroyed.
pub(super) fn count_copies_taken(found: &mut Findings, erasures: &[Erasure], opened: &[Opened]) {
    for (index, act, object) in opened {
        let had_content = |erasure: &Erasure| match (object, &erasure.scope) {
            _ if *index > erasure.index => false,
            (AccessObject::File(file), ErasureScope::Files(files)) => files.contains(file),
            (AccessObject::File(_), ErasureScope::Everything) => true,
            _ => *act == AccessAct::Export,
        };
        if erasures.iter().any(had_content) {
            found.downloads += usize::from(*act == AccessAct::Download);
            found.exports += usize::from(*act == AccessAct::Export);
        }
    }
}

impl LegalService {
    /// The submissions of which something that should be erased still has a key or a stored file.
    pub(in crate::legal) async fn still_readable(
        &self,
        targets: &[&ConcernedSubmission],
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let whole = targets.iter().filter(|it| it.files.is_none()).map(|it| it.submission);
        let mut left =
            HashSet::from_iter(self.kernel.vault.not_destroyed(&Vec::from_iter(whole)).await?);
        for ConcernedSubmission { submission, files } in targets {
            if let Some(files) = files
                && !self.kernel.vault.stored(*submission, files).await?.is_empty()
            {
                left.insert(*submission);
            }
        }
        Ok(left)
    }

    /// Whether every flagged copy of a case's content has been decided about since or is not cleared, so that none is still offered unseen.
    pub(super) async fn are_copies_decided(
        &self,
        record: &CaseRecord,
    ) -> Result<bool, ServiceError> {
        let concerned = self.concerned_by(record.id).await?;
        for copy in attestry_store::sets::try_in_sets(
            concerned.iter().map(|it| self.kernel.ledger.duplicates().flagged_for(it.submission)),
        )
        .await?
        .concat()
        {
            if self.kernel.ledger.people().is_undecided(copy.submission).await?
                && self
                    .kernel
                    .ledger
                    .submission(copy.submission)
                    .await?
                    .is_some_and(|it| !it.cleared.is_empty())
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Checks the erasures of a certificate, adds what is left of their content, and returns its exposure.
    pub(super) async fn check_erasures(
        &self,
        case: Uuid,
        erasures: &[Erasure],
        found: &mut Findings,
    ) -> Result<Exposure, ServiceError> {
        let targets: Vec<ConcernedSubmission> = erasures.iter().map(target_of).collect();
        found.still_readable.extend(self.still_readable(&Vec::from_iter(&targets)).await?);

        for (erasure, ConcernedSubmission { submission, files }) in erasures.iter().zip(&targets) {
            if erasure.draft.is_some() {
                continue;
            }
            let unknown =
                self.intake.never_held(*submission, files.as_deref().unwrap_or_default()).await?;
            found.never_held.extend(unknown.into_iter().map(|file: Hash| (*submission, file)));
        }
        let mut related = BTreeSet::from_iter(self.intake.other_versions(&targets).await?);
        // An amendment may have put a copy back.
        for id in targets.iter().filter(|it| it.files.is_some()).map(|it| it.submission) {
            let mut flagged = self.intake.flagged(id).await?;
            flagged.retain(|it| {
                it.flag == Flag::ErasedContent
                    && targets.iter().any(|of| it.other == Some(of.submission))
            });
            if !flagged.is_empty() {
                let stored = self
                    .kernel
                    .vault
                    .stored(id, &Vec::from_iter(flagged.iter().map(|it| it.sha256)))
                    .await?;
                related.extend(stored.into_iter().map(|file| (id, file)));
            }
        }
        found.related_files = related.len();
        if self.clearance.is_objection(case).await? {
            Box::pin(self.add_drafts(&targets, found)).await?;
        }
        self.add_leftovers(case, &targets, found).await
    }

    /// Adds the portal drafts that have an edited copy of the erased text. A case erases only exact copies there.
    async fn add_drafts(
        &self,
        targets: &[ConcernedSubmission],
        found: &mut Findings,
    ) -> Result<(), ServiceError> {
        let until = Instant::now() + DRAFTS_WITHIN;
        let programs =
            self.programs_of(&Vec::from_iter(targets.iter().map(|it| it.submission))).await?;
        let mut drafts = self.item_records().await?;
        drafts.retain(|it| it.kind == ItemKind::Draft && programs.contains(&it.program));
        for record in drafts {
            let id = record.vault_id;
            let compared = match timeout_at(until, self.has_erased_text(record, targets)).await {
                Ok(compared) => unless_damaged(id, compared)?,
                Err(_) => None,
            };
            found.drafts_not_compared += usize::from(compared.is_none());
            found.drafts_with_copies += usize::from(
                compared == Some(true)
                    && !self.is_pending(|order| order.target.submission == id).await?,
            );
        }
        Ok(())
    }

    async fn has_erased_text(
        &self,
        draft: ItemRecord,
        targets: &[ConcernedSubmission],
    ) -> Result<bool, ServiceError> {
        // A claimant's link can ask for a certificate.
        let (id, reader) = (draft.vault_id, self.intake.text_reader(Lane::Anonymous)?);
        for file in self.open_item(draft).await?.files.iter().filter(|it| it.size <= FILE_BYTES_MAX)
        {
            let sketch = self
                .intake
                .with_transcript(id, file, &reader, |text| Sketch::of(&text.body))
                .await?;
            let bans = self.intake.text_bans_on_unindexed(&sketch).await?;
            if bans.iter().any(|(_, from)| targets.iter().any(|it| it.submission == *from)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The other submissions of the same programs that have a copy of these, whether or not these are erased yet.
    pub(super) async fn stored_copies(
        &self,
        originals: &BTreeSet<Uuid>,
    ) -> Result<Vec<attestry_store::ledger::SubmissionRecord>, ServiceError> {
        let flagged = attestry_store::sets::try_in_sets(
            originals.iter().map(|id| self.intake.flagged_for(*id)),
        )
        .await?;
        let copies = BTreeSet::from_iter(flagged.iter().flatten().map(|it| it.submission));

        let programs = self.programs_of(&Vec::from_iter(originals.iter().copied())).await?;
        let mut copies = self.kernel.records_of(&Vec::from_iter(&copies - originals)).await?;
        copies.retain(|it| it.lifecycle().has_content() && programs.contains(&it.program));
        Ok(copies)
    }

    /// Adds what lies outside these submissions: reported uses, and records that a restore may have lost.
    pub(super) async fn add_leftovers(
        &self,
        case: Uuid,
        targets: &[ConcernedSubmission],
        found: &mut Findings,
    ) -> Result<Exposure, ServiceError> {
        found.has_lost_records = self.may_have_lost_records(targets).await?;
        let ids: HashSet<Uuid> = targets.iter().map(|it| it.submission).collect();
        let mut listed = self.concerned_by(case).await?;
        listed.retain(|it| ids.contains(&it.submission));
        let exposure =
            Box::pin(self.exposure(case, &listed, super::copies::Programs::Listed)).await?;
        let (record, file) = (self.kernel.case_record(case).await?, self.case_file(case).await?);
        found.withheld_names = self.withheld_among(&record, &file, exposure.labs()).await?;
        found.descriptions = ids.iter().map(|id| (*id, file.item(*id).caption())).collect();
        exposure.add_to(found);
        Ok(exposure)
    }

    /// Whether a restore lost entries after one of these submissions was made.
    pub(super) async fn may_have_lost_records(
        &self,
        targets: &[ConcernedSubmission],
    ) -> Result<bool, ServiceError> {
        let Some(restored) = self.last_loss() else { return Ok(false) };
        let ids = Vec::from_iter(targets.iter().map(|it| it.submission));
        Ok(self.kernel.records_of(&ids).await?.iter().any(|it| it.opened < restored))
    }
}
