//! After a restore: erasures whose cases are lost are ordered again, and doubtful work is suspended by a case.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use attestry_log::journal::JournalRecord;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        case::CaseState,
        erasure::{ErasureOrdered, ErasureScope, MAX_FILES_ERASED},
        fields::{Digest, Salt, SubmissionId},
        succession::Succession,
    },
    size::LeafIndex,
};
use attestry_store::{
    identity::people::WorkFilter,
    ledger::{Effect, SubmissionRecord},
    legal::ConcernedSubmission,
};
use uuid::Uuid;

use super::suspension::derived_id;
use crate::{
    ServiceError,
    kernel::{genesis::timestamp, safeguards::check::check_case},
    legal::LegalService,
    recovery::{Doubtful, Recovered},
};

const PAGE: u32 = 1_000;
const GROUND: &str = "restore";

/// Whether a restore gave this order, in place of one that it lost.
pub(super) fn is_repeated(order: &ErasureOrdered) -> bool {
    order.case.0 == derived_id(order.approval.0, "erasures")
}

const CHANGED_NOTICE: &str = "The listed work was amended after the backup, or a reviewer took back its acceptance, and \
    that change is lost. The restored files, answers and consent may be ones that the contractor has since corrected or \
    refused. Ask the contractor and the reviewer to repeat the change. Only then reject this case and close it.";
const WITHDRAWN_NOTICE: &str = "The contractor withdrew consent for the listed work after the backup, but signed with a key \
    that the restored log lacks, so the withdrawal could not be logged again. Do not release this work. Ask the contractor \
    to withdraw it again, or uphold this case with the reason `decision-repeated` and take it through erasure.";
const KEYLESS_NOTICE: &str = "The contractor of the listed work cannot withdraw it, because the replacement of their lost \
    key was undone. Approve the replacement again, and then reject this case and close it. If the contractor's identity \
    was erased, their key cannot be replaced: take a step that lists only their work, which keeps it suspended.";

impl LegalService {
    /// The position of the latest restore that lost entries.
    pub(super) fn last_loss(&self) -> Option<LeafIndex> {
        self.kernel.last_loss()
    }

    /// Whether an entry that a restore lost may have superseded this one.
    pub fn precedes_loss(&self, entry: LeafIndex) -> bool {
        self.last_loss().is_some_and(|restored| entry < restored)
    }

    /// Writes the orders that the ledger has journaled to a journal that lacks them, as a new guard's does.
    pub(crate) async fn complete_erasure_journal(&self) -> Result<(), ServiceError> {
        let journal = self.kernel.log.journal();
        let known: HashSet<Hash> = journal.records()?.iter().map(|record| record.leaf).collect();
        let mut after = -1;
        loop {
            let page = self.kernel.ledger.legal().journalled_after(after, PAGE).await?;
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = i64::try_from(last.0).unwrap_or(i64::MAX);
            let mut records = Vec::new();
            for (ordered, leaf) in page.iter().filter(|(_, leaf)| !known.contains(leaf)) {
                records.push(self.journal_record(*ordered, *leaf).await?);
            }
            journal.append(&records)?;
        }
    }

    async fn journal_record(
        &self,
        ordered: LeafIndex,
        leaf: Hash,
    ) -> Result<JournalRecord, ServiceError> {
        // An order names the key that encrypts it, so the subject is not needed.
        let payload = self.kernel.payload_of(Uuid::nil(), ordered).await?;
        let payload = payload.map(|(bytes, sealed)| Payload::parse(&bytes, sealed)).transpose()?;
        let Some(Payload::ErasureOrdered(order)) = payload else {
            return Err(ServiceError::NotFound { what: "erasure order", id: ordered.to_string() });
        };
        let files = match &order.body().scope {
            ErasureScope::Everything => None,
            ErasureScope::Files(files) => {
                let files: Vec<Hash> = files.iter().map(|file| file.0).collect();
                Some(self.intake.file_fingerprints(&files).await?)
            }
        };
        Ok(JournalRecord { submission: order.body().subject.0, ordered, leaf, files })
    }

    /// Orders again what the journal says was erased and the ledger still has. No legal hold stops these orders: the
    /// journal is the point of no return. Returns how many were given.
    ///
    /// `released_files` has, by lost order, the files that only recipients may still have. Ordering those again recalls them.
    pub(crate) async fn order_lost_erasures(
        &self,
        succession: Hash,
        released_files: &BTreeMap<Hash, Vec<Hash>>,
    ) -> Result<u64, ServiceError> {
        let case = derived_id(succession, "erasures");
        // Whole submissions first, which leaves nothing to do about their single files.
        let mut records = self.kernel.log.journal().records()?;
        records.sort_by_key(|record| record.files.is_some());
        let mut pending = self.journal_repeated(case).await?;
        let (mut due, mut named) = (Vec::new(), BTreeMap::<Uuid, Vec<Hash>>::new());
        for record in &records {
            let logged = self.kernel.ledger.entries(record.ordered, 1).await?;
            if logged.first().is_some_and(|entry| entry.leaf_hash == record.leaf) {
                continue;
            }
            for target in self.left_of(record, released_files.get(&record.leaf)).await? {
                let whole = ConcernedSubmission { submission: target.submission, files: None };
                if !pending.contains(&whole) && pending.insert(target.clone()) {
                    named
                        .entry(target.submission)
                        .or_default()
                        .extend(target.files.iter().flatten());
                    due.push((record.leaf, target));
                }
            }
        }
        let named = named
            .into_iter()
            .map(|(submission, files)| ConcernedSubmission { submission, files: Some(files) });
        self.spare_releases((case, Some(succession)), &Vec::from_iter(named)).await?;
        let orders = due.len() as u64;
        for (lost_order, target) in due {
            self.order_again(case, (lost_order, succession), target).await?;
        }
        self.journal_repeated(case).await?;
        Ok(orders)
    }

    /// Journals the pending orders of this restore, and returns what they are about.
    async fn journal_repeated(
        &self,
        case: Uuid,
    ) -> Result<BTreeSet<ConcernedSubmission>, ServiceError> {
        let (mut targets, mut after) = (BTreeSet::new(), None);
        loop {
            let page = self.kernel.ledger.legal().erasures_pending(after, PAGE).await?;
            let Some(last) = page.last() else { return Ok(targets) };
            after = Some(last.ordered);
            let (mut records, mut positions) = (Vec::new(), Vec::new());
            for order in page.into_iter().filter(|order| order.case == case) {
                if !order.journalled {
                    records.push(self.journal_record(order.ordered, order.leaf).await?);
                    positions.push(order.ordered);
                }
                targets.insert(order.target);
            }
            self.kernel.log.journal().append(&records)?;
            self.kernel.ledger.legal().note_journalled(&positions).await?;
        }
    }

    /// What is left of what a lost order erased.
    async fn left_of(
        &self,
        record: &JournalRecord,
        released: Option<&Vec<Hash>>,
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let (ledger, submission) = (&self.kernel.ledger, record.submission);
        let found = ledger.submission(submission).await?;
        let is_there = match &found {
            Some(found) => found.lifecycle().has_content(),
            None => match self.kernel.destroyer().portal_draft(submission).await? {
                Some(draft) => draft.vault_id == submission && !draft.is_erased,
                None => ledger.people().person(submission).await?.is_some(),
            },
        };
        let erased = match &record.files {
            _ if !is_there => return Ok(Vec::new()),
            Some(erased) if !found.is_some_and(|it| it.lifecycle().is_lost()) => erased,
            // Lost work has no list of files, and all of it is recalled anyway.
            _ => return Ok(vec![ConcernedSubmission { submission, files: None }]),
        };
        let (stored, _) = self.kernel.vault.content_of(submission).await?;
        let fingerprints = self.intake.file_fingerprints(&stored).await?;
        let left = stored.into_iter().zip(fingerprints).filter(|(_, it)| erased.contains(it));
        let mut left: BTreeSet<Hash> = left.map(|(file, _)| file).collect();
        if let Some(released) = released {
            let ordered = self.kernel.statements_about(submission).await?.erased_files;
            left.extend(released.iter().filter(|file| !ordered.contains(file)));
        }
        let left = Vec::from_iter(left);
        let target =
            |files: &[Hash]| ConcernedSubmission { submission, files: Some(files.to_vec()) };
        Ok(left.chunks(MAX_FILES_ERASED).map(target).collect())
    }

    async fn order_again(
        &self,
        case: Uuid,
        (lost_order, succession): (Hash, Hash),
        target: ConcernedSubmission,
    ) -> Result<(), ServiceError> {
        let scope = match &target.files {
            None => ErasureScope::Everything,
            Some(files) => ErasureScope::Files(files.iter().copied().map(Digest).collect()),
        };
        let body = ErasureOrdered {
            subject: SubmissionId(target.submission),
            case: SubmissionId(case),
            scope,
            decision: Digest(lost_order),
            approval: Digest(succession),
            ordered_at: timestamp(self.kernel.clock.now())?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let subject = Subject::Submission(target.submission);
        let effects = vec![Effect::OrderErasure { case, target }];
        self.kernel.state_sealed(subject, &payload, (vec![], effects)).await.map(drop)
    }

    /// Opens a case in each program about the downloaded content that this restore erased again, and returns those cases.
    pub(crate) async fn follow_up_erasures(
        &self,
        restored: LeafIndex,
        succession: Hash,
    ) -> Result<Vec<Uuid>, ServiceError> {
        const NOTICE: &str = "Opened by `attestry restore`. The listed content is erased, but the cases that erased it were lost, \
            with their deletion requests and the recipients' confirmations. To ask the recipients again, uphold this case and \
            take it through erasure. Tell the claimants yourself, because their links no longer work.";
        let (ledger, mut erased) = (&self.kernel.ledger, BTreeSet::new());
        for record in self.kernel.log.journal().records()? {
            let logged = ledger.entries(record.ordered, 1).await?;
            erased.extend(
                logged
                    .first()
                    .is_none_or(|entry| entry.leaf_hash != record.leaf)
                    .then_some(record.submission),
            );
        }
        let mut content = BTreeMap::<String, Vec<ConcernedSubmission>>::new();
        for submission in erased {
            let Some(record) = ledger.submission(submission).await? else { continue };
            if ledger.recipients().with_copies(submission, 1).await?.is_empty()
                || self.is_followed_up(submission, restored).await?
            {
                continue;
            }
            let files = match record.lifecycle().has_content() {
                false => None,
                true => Some(Vec::from_iter(
                    self.kernel
                        .statements_about(submission)
                        .await?
                        .erased_files
                        .into_iter()
                        .take(MAX_FILES_ERASED),
                )),
            };
            if files.as_ref().is_none_or(|files| !files.is_empty()) {
                content
                    .entry(record.program)
                    .or_default()
                    .push(ConcernedSubmission { submission, files });
            }
        }
        let mut cases = Vec::new();
        for (program, content) in content {
            let id = |page| derived_id(succession, &format!("follow-up {program} {page}"));
            cases.extend(self.suspend_content((&program, GROUND), NOTICE, &content, id).await?);
        }
        Ok(cases)
    }

    /// Whether a restored case about a submission is still open, or an earlier restore's case has asked its recipients.
    async fn is_followed_up(
        &self,
        submission: Uuid,
        restored: LeafIndex,
    ) -> Result<bool, ServiceError> {
        for span in self
            .kernel
            .ledger
            .parties()
            .cases_until(submission, attestry_proof::size::TreeSize(restored.0))
            .await?
        {
            let case = self.kernel.case_record(span.case).await?;
            let has_asked = case.ground == GROUND
                && !self.kernel.ledger.recipients().count_in(case.id).await?.is_empty();
            if case.state != CaseState::Closed || has_asked {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Opens the case that keeps each program's releases and downloads closed, and returns the cases by program.
    pub(crate) async fn open_checks(
        &self,
        succession: &Succession,
        notice: &str,
    ) -> Result<BTreeMap<String, SubmissionId>, ServiceError> {
        let mut cases = BTreeMap::new();
        for program in self.kernel.ledger.people().programs("", u32::MAX).await? {
            let case = check_case(succession, &program.name);
            self.open_once(case, (program.name.as_str(), GROUND), notice, &[]).await?;
            cases.insert(program.name, SubmissionId(case));
        }
        Ok(cases)
    }

    /// Quarantines doubtful work by a case in each program. Its legal officers end that as in any other case.
    pub(crate) async fn suspend(
        &self,
        (succession, leaf): (&Succession, Hash),
        doubtful: &Doubtful,
        recovered: &mut Recovered,
    ) -> Result<(), ServiceError> {
        let reason = match doubtful.everything {
            true => {
                "The journal of withdrawals, legal holds, revocations and erasures is lost or incomplete"
            }
            false => "A takedown case, withdrawal or legal hold about this work was lost",
        };
        let lost_holds = match recovered.lost_holds.is_empty() {
            true => "",
            false => {
                " At least one legal hold could not be placed again: place it before you release anything."
            }
        };
        let unknown = format!(
            "{reason}, so the listed work is suspended.{lost_holds} \
             Check it against your own records, and repeat what was lost. To release all of it, \
             reject this case and close it. To release a part, take a step with a list of what \
             stays suspended. Recipients keep their copies meanwhile, except those with erased files."
        );
        let only = |submissions: &BTreeSet<Uuid>| Doubtful {
            submissions: submissions.clone(),
            ..Doubtful::default()
        };
        // Each cause has cases of its own, so that settling one releases nothing that another still restricts.
        let causes = [
            ("suspension", doubtful, unknown.as_str()),
            ("changed", &only(&doubtful.changed), CHANGED_NOTICE),
            ("withdrawn", &only(&doubtful.withdrawn), WITHDRAWN_NOTICE),
            ("keyless", &only(&doubtful.keyless), KEYLESS_NOTICE),
        ];
        let mut suspended = BTreeSet::new();
        for (cause, doubtful, advice) in causes {
            let notice = format!("Opened by `attestry restore`: {succession}. {advice}");
            for ((program, ground), submissions) in self.doubtful_work(doubtful).await? {
                let (work, of) = (Vec::from_iter(submissions), (program.as_str(), ground));
                let id = |page| derived_id(leaf, &format!("{cause} {program} {ground} {page}"));
                let cases = self.suspend_by_cases(of, &notice, &work, id).await?;
                recovered.cases.extend(cases.into_iter().map(SubmissionId));
                suspended.extend(work);
            }
        }
        recovered.suspended += suspended.len() as u64;
        Ok(())
    }

    /// By program and ground. Work that a lost claim quarantined keeps the claim's ground, and so blocks its copies. What is
    /// withdrawn or being erased cannot be used anyway.
    async fn doubtful_work<'a>(
        &self,
        doubtful: &'a Doubtful,
    ) -> Result<BTreeMap<(String, &'a str), BTreeSet<Uuid>>, ServiceError> {
        let (ledger, mut work) = (&self.kernel.ledger, BTreeMap::<_, BTreeSet<Uuid>>::new());
        let mut add = |record: SubmissionRecord| {
            let ground = doubtful.grounds.get(&record.id).map(String::as_str);
            if !record.lifecycle().is_final() && (ground.is_some() || !record.lifecycle().is_lost())
            {
                work.entry((record.program, ground.unwrap_or(GROUND)))
                    .or_default()
                    .insert(record.id);
            }
        };
        for id in &doubtful.submissions {
            ledger.submission(*id).await?.into_iter().for_each(&mut add);
        }
        let mut programs = doubtful.programs.clone();
        if doubtful.everything {
            let all = ledger.people().programs("", u32::MAX).await?;
            programs.extend(all.into_iter().map(|program| program.name));
        }
        for program in &programs {
            let mut before = LeafIndex(self.kernel.log.head().size.0);
            loop {
                let page = ledger.people().submissions_in(program, WorkFilter::All, before, PAGE);
                let page = page.await?;
                let Some(last) = page.last() else { break };
                before = last.opened;
                page.into_iter().for_each(&mut add);
            }
        }
        Ok(work)
    }
}
