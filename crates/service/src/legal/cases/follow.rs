//! What the service does in cases by itself: it acknowledges, opens a case for a withdrawal, orders
//! what was decided, and moves a case on when that is done.

use std::sync::Arc;

use attestry_log::LogError;
use attestry_policy::takedown::Need;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        case::{CaseChannel, CaseMoved, CaseState, MovedBecause},
        fields::{Digest, Salt, SubmissionId},
    },
};
use attestry_store::{
    ledger::{Effect, Precondition},
    legal::{CaseRecord, ConcernedSubmission},
};
use uuid::Uuid;

use super::{
    super::{
        erase::{Decision, is_stopped},
        erasure_statements::state_order,
    },
    CONCERNED_PAGE,
    submitter::Outcome,
};
use crate::{
    ServiceError, boxed,
    kernel::{genesis::timestamp, parallel::in_parallel_sets, setback},
    legal::LegalService,
};

/// Cases or submissions in one question.
const PAGE: u32 = 100;

/// What the service does in a case by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Due {
    Acknowledge,
    Order,
    Finish,
    Close,
}

impl Due {
    /// The state of the cases in which it is due.
    const fn state(self) -> CaseState {
        match self {
            Self::Acknowledge => CaseState::Received,
            Self::Order | Self::Finish => CaseState::Remediating,
            Self::Close => CaseState::Propagating,
        }
    }
}

impl LegalService {
    /// Does what is due in cases; the service calls this every second.
    ///
    /// # Errors
    /// A failing store. What cannot be done in one case keeps no other waiting.
    #[boxed]
    pub async fn follow_cases(&self) -> Result<(), ServiceError> {
        for submission in self.kernel.ledger.legal().withdrawn_without_case(PAGE).await? {
            let opened = self.open_withdrawal_case(submission).await;
            let is_outage = opened.as_ref().is_err_and(ServiceError::is_transient);
            noted(submission, opened);
            // Each attempt spends a key, and the others would fail in the same way.
            if is_outage {
                break;
            }
        }
        for record in self.kernel.ledger.parties().pending(PAGE).await? {
            noted(record.id, self.follow_party(&record).await);
        }
        for due in [Due::Acknowledge, Due::Order, Due::Finish, Due::Close] {
            if due == Due::Order || due == Due::Finish {
                // Before, so that nothing is ordered again that waits to be carried out.
                if let Err(error) = self.erase_due().await {
                    setback::note("erasure orders could not be carried out", &error);
                }
            }
            self.follow_all(due).await?;
        }
        self.write_to_recipients().await
    }

    /// Acknowledges a case that an officer has just opened, so that their next step finds it so. If that fails, the
    /// next round does it.
    pub(super) async fn acknowledge(&self, case: Uuid) {
        let acknowledged = match self.kernel.case_record(case).await {
            Ok(record) if record.state != CaseState::Received => Ok(()),
            Ok(record) => self.follow(&record, Due::Acknowledge).await,
            Err(error) => Err(error),
        };
        noted(case, acknowledged);
    }

    async fn follow_all(&self, due: Due) -> Result<(), ServiceError> {
        let mut after = None;
        loop {
            let page = self.kernel.ledger.legal().cases_at(due.state(), after, PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.opened);
            for record in &page {
                noted(record.id, self.follow(record, due).await);
            }
        }
    }

    async fn follow(&self, record: &CaseRecord, due: Due) -> Result<(), ServiceError> {
        let (to, because) = match due {
            Due::Acknowledge => (CaseState::Acknowledged, MovedBecause::AcknowledgementSent),
            Due::Order => return self.order_left(record).await,
            Due::Finish if !self.is_carried_out(record.id).await? => return Ok(()),
            Due::Finish => {
                self.publish_recalls(record.id, u32::MAX).await?;
                (CaseState::Propagating, MovedBecause::Erased)
            }
            Due::Close => {
                let are_erased = self.erase_requesters(record).await?;
                match self.closes_because(record.id).await? {
                    Some(because) if are_erased && self.are_copies_decided(record).await? => {
                        (CaseState::Closed, because)
                    }
                    Some(_) => return Ok(()),
                    None => return self.escalate_late(record).await,
                }
            }
        };
        self.move_case(record, to, because).await
    }

    /// Publishes the status of at most `limit` submissions of a case, so that a recipient who is asked to delete
    /// one finds it recalled.
    pub(crate) async fn publish_recalls(&self, case: Uuid, limit: u32) -> Result<(), ServiceError> {
        let concerned = self.kernel.ledger.legal().concerned(case, None, limit).await?;
        let publish = |target: ConcernedSubmission| {
            let clearance = Arc::clone(&self.clearance);
            async move { clearance.publish_status(target.submission).await }
        };
        in_parallel_sets(concerned.into_iter().map(publish)).await?.into_iter().collect()
    }

    /// Publishes a submission's status, if it changed since it was last logged.
    pub(crate) async fn publish_status(&self, submission: Uuid) -> Result<(), ServiceError> {
        self.clearance.publish_status(submission).await
    }

    /// Opens the case of every withdrawal that has none, which is what quarantines the work.
    pub(crate) async fn open_withdrawal_cases(&self) -> Result<(), ServiceError> {
        let mut previous = Vec::new();
        loop {
            let due = self.kernel.ledger.legal().withdrawn_without_case(PAGE).await?;
            if due == previous {
                return Ok(());
            }
            for &submission in &due {
                match self.open_withdrawal_case(submission).await {
                    Err(error) if error.is_transient() => return Err(error),
                    opened => noted(submission, opened),
                }
            }
            previous = due;
        }
    }

    /// Orders what is left and not held. What earlier decisions of a case had destroyed is not counted:
    /// a case can be reopened.
    async fn order_left(&self, record: &CaseRecord) -> Result<(), ServiceError> {
        let (mut decision, mut after) = (None, None);
        loop {
            let legal = self.kernel.ledger.legal();
            let page = legal.left_in(record.id, true, after, CONCERNED_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.submission);
            Box::pin(self.spare_releases((record.id, record.concerned), &page)).await?;
            let decision = match decision {
                Some(known) => known,
                None => *decision.insert(self.decision(record).await?),
            };
            self.order_all(decision, &page).await?;
        }
    }

    async fn order_all(
        &self,
        decision: Decision,
        targets: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        let orders = targets.iter().map(|target| {
            let (kernel, intake) = (Arc::clone(&self.kernel), Arc::clone(&self.intake));
            let target = target.clone();
            async move {
                let target = Box::pin(intake.with_extracted_text(target)).await?;
                state_order(&kernel, decision, target).await
            }
        });
        for (order, it) in in_parallel_sets(orders).await?.iter().zip(targets) {
            match order {
                Err(error) if is_stopped(error) => {
                    tracing::debug!(submission = %it.submission, "erasure skipped: on legal hold or already ordered");
                }
                Err(error) => {
                    setback::note(
                        format_args!("the erasure of {} could not be ordered", it.submission),
                        &error,
                    );
                }
                Ok(()) => {}
            }
        }
        Ok(())
    }

    /// Whether everything concerned is erased: all of a submission by this case or by another, single
    /// files by this one. A file that is not there may be on its way.
    async fn is_carried_out(&self, case: Uuid) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.legal().left_in(case, false, None, 1).await?.is_empty())
    }

    /// What the orders of a case rest on: the decision that another officer agreed to, and that
    /// agreement.
    pub(super) async fn decision(&self, record: &CaseRecord) -> Result<Decision, ServiceError> {
        let approvals = self.kernel.ledger.legal().approvals_in(record.id).await?;
        let approval = approvals.last().ok_or(ServiceError::CaseStep {
            case: record.id,
            state: record.state,
            reason: "the erasure has not been approved by a second officer".into(),
        })?;
        Ok(Decision { case: record.id, decision: approval.approves, approval: approval.leaf })
    }

    /// Moves a case on in the service's own name, if the rules let it.
    async fn move_case(
        &self,
        record: &CaseRecord,
        to: CaseState,
        because: MovedBecause,
    ) -> Result<(), ServiceError> {
        let given = match because {
            MovedBecause::AcknowledgementSent => [Need::Acknowledgement].into(),
            MovedBecause::Erased => [Need::Erased].into(),
            MovedBecause::NoRecipients | MovedBecause::RecipientsConfirmed => {
                [Need::RecipientsSettled].into()
            }
            // Judged when it came: see `follow_party`.
            MovedBecause::InformationReceived | MovedBecause::CounterNotice => [].into(),
        };
        self.require_step(record, to, because, &given)?;
        self.state_moved(record, to, because).await
    }

    /// As [`Self::follow_party`], for a case by id.
    pub(crate) async fn follow_said_in(&self, case: Uuid) -> Result<(), ServiceError> {
        self.follow_party(&self.kernel.case_record(case).await?).await
    }

    /// Moves a case on because a party said something that it waited for. The rules that allowed it when
    /// it was said are those that count.
    pub(super) async fn follow_party(&self, record: &CaseRecord) -> Result<(), ServiceError> {
        if record.pending.is_none() {
            return Ok(());
        }
        let (to, because) = match record.state {
            CaseState::NeedsInfo => (CaseState::Acknowledged, MovedBecause::InformationReceived),
            _ => (CaseState::Countered, MovedBecause::CounterNotice),
        };
        self.state_moved(record, to, because).await
    }

    async fn state_moved(
        &self,
        record: &CaseRecord,
        to: CaseState,
        because: MovedBecause,
    ) -> Result<(), ServiceError> {
        let (case, now) = (record.id, self.kernel.clock.now());
        // The log must not say that an acknowledgment was sent to a claimant for whom there is no address.
        let is_unaddressed = because == MovedBecause::AcknowledgementSent
            && record.channel == CaseChannel::Officer
            && self.claimant(record).await?.is_none();
        let because = if is_unaddressed { MovedBecause::NoRecipients } else { because };
        let body = CaseMoved {
            case: SubmissionId(case),
            after: Digest(record.step_leaf),
            from: record.state,
            to,
            because,
            moved_at: timestamp(now)?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let at = record.pending.unwrap_or(record.step);
        let unchanged = vec![Precondition::Case { case, at }];
        let at = now.timestamp();
        let effect = Effect::MoveCase { case, to, concerned: None, lock: None, at };
        let about = Subject::Submission(case);
        let concerned = match to {
            CaseState::Propagating => self.concerned_by(case).await?,
            _ => Vec::new(),
        };
        let outcome = Outcome { to, statement: None, concerned: &concerned, lock: None };
        let mut effects = match to {
            CaseState::Propagating => self.letters_of(record, &outcome).await?,
            _ => self.letters(record, to, None).await?,
        };
        effects.insert(0, effect);
        match self.kernel.state_sealed(about, &payload, (unchanged, effects)).await {
            // An officer was faster; what is due now is another thing.
            Err(ServiceError::Log(LogError::Stale(_))) => Ok(()),
            stated => stated.map(drop),
        }
    }

    /// Stores something small under an id's key, like a file.
    pub(super) async fn store_small(
        &self,
        id: Uuid,
        sha256: Hash,
        bytes: Vec<u8>,
    ) -> Result<(), ServiceError> {
        self.intake.store_report(id, sha256, bytes).await
    }
}

fn noted(id: Uuid, done: Result<(), ServiceError>) {
    if let Err(error) = done {
        setback::note(format_args!("a due case action for {id} failed"), &error);
    }
}
