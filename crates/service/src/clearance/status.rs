//! The public word on a submission, one `status` statement for each change, without reasons.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use attestry_log::LogError;
use attestry_proof::payload::{
    Announcement,
    fields::SubmissionId,
    status::{Status, SubmissionStatus},
};
use attestry_proof::size::LeafIndex;
use attestry_store::ledger::{Effect, Precondition, SubmissionRecord};
use attestry_store::sets::in_sets;
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError,
    kernel::{
        genesis::timestamp, parallel::in_parallel_sets, setback, statements::StatementsAbout,
    },
};

/// Submissions in one question.
pub(super) const PAGE: u32 = 100;
/// Statuses that are checked in one round; most of them need nothing published.
const CHECKS_PAGE: u32 = 500;
/// How long a release waits for pending decisions, well within the time that a request has.
const PENDING_WAIT_MAX: Duration = Duration::from_secs(15);
/// Time after which the same words are another statement.
const SAME_SECOND: Duration = Duration::from_millis(250);

/// Notes what could not be done now; it is found again.
pub(crate) fn left_for_later(submission: Uuid, done: Result<(), ServiceError>) {
    if let Err(error) = done {
        setback::note(format_args!("follow-up work for submission {submission} failed"), &error);
    }
}

impl ClearanceService {
    /// Decides and publishes one page of what is due, together, so that they share commits. One that
    /// cannot be decided or published keeps no other from it. Returns whether more may be due.
    ///
    /// # Errors
    /// A failing store.
    pub(crate) async fn publish_due(self: &Arc<Self>) -> Result<bool, ServiceError> {
        let (decisions, statuses) = (&self.failed_decisions, &self.failed_statuses);
        let undecided =
            self.kernel.ledger.people().submissions_undecided(decisions.limit()).await?;
        let decide = |id| {
            let service = Arc::clone(self);
            async move { service.decide_due(id).await }
        };
        let mut is_behind = decisions.round(undecided, decide).await;
        let due = self.kernel.ledger.people().submissions_due(statuses.limit()).await?;
        let due = Vec::from_iter(due.iter().map(|record| record.id));
        let publish = |id| {
            let service = Arc::clone(self);
            async move { service.publish_status(id).await }
        };
        is_behind |= statuses.round(due, publish).await;
        is_behind |= self.check_statuses(None).await.unwrap_or_else(|error| {
            setback::note("suspensions and recalls could not be checked", &error);
            false
        });
        Ok(is_behind)
    }

    /// Publishes the statuses that are due now, and makes no decision.
    ///
    /// # Errors
    /// A failing store or log.
    pub(crate) async fn publish_all_statuses(&self) -> Result<(), ServiceError> {
        let due = self.kernel.ledger.people().submissions_due(u32::MAX).await?;
        for page in due.chunks(PAGE as usize) {
            let publish = |id| async move { left_for_later(id, self.publish_status(id).await) };
            in_sets(page.iter().map(|record| publish(record.id))).await;
        }
        Ok(())
    }

    /// Makes the decisions that are due in a program, so that a release does not omit work that only waits for one.
    ///
    /// # Errors
    /// [`ServiceError::Busy`] if that takes too long for one request.
    pub(crate) async fn decide_pending(&self, program: &str) -> Result<(), ServiceError> {
        let started = tokio::time::Instant::now();
        for page in
            self.kernel.ledger.people().submissions_undecided(u32::MAX).await?.chunks(PAGE as usize)
        {
            let mut records = self.kernel.records_of(page).await?;
            records.retain(|it| it.program == program && it.lifecycle().may_be_cleared());
            if !records.is_empty() && started.elapsed() > PENDING_WAIT_MAX {
                return Err(ServiceError::Busy);
            }
            in_sets(
                records
                    .iter()
                    .map(|it| async { left_for_later(it.id, self.decide_due(it.id).await) }),
            )
            .await;
        }
        Ok(())
    }

    /// Publishes a page of changes between suspended and recalled; answers whether there may be more. With a `hold`, only
    /// those under it, which then do not wait behind a large erasure.
    pub(crate) async fn check_statuses(
        self: &Arc<Self>,
        hold: Option<Uuid>,
    ) -> Result<bool, ServiceError> {
        let store = self.kernel.ledger.recalls();
        let requests = match hold {
            Some(hold) => store.status_checks_under(hold, CHECKS_PAGE).await?,
            None => store.status_checks(CHECKS_PAGE).await?,
        };
        let submissions: BTreeSet<Uuid> =
            requests.iter().map(|(_, submission)| *submission).collect();
        let check = |submission| {
            let service = Arc::clone(self);
            async move {
                let published = service.publish_status(submission).await;
                let failed = published.is_err().then_some(submission);
                left_for_later(submission, published);
                failed
            }
        };
        let failed = in_parallel_sets(submissions.into_iter().map(check)).await?;
        let failed: BTreeSet<Uuid> = failed.into_iter().flatten().collect();
        let done = requests.iter().filter(|(_, submission)| !failed.contains(submission));
        let done: Vec<i64> = done.map(|(request, _)| *request).collect();
        if !done.is_empty() {
            store.note_checked(&done).await?;
        }
        Ok(done.len() == CHECKS_PAGE as usize)
    }

    /// Publishes where a submission stands, if that is not what was published last.
    ///
    /// # Errors
    /// A failing store or log.
    pub(crate) async fn publish_status(&self, submission: Uuid) -> Result<(), ServiceError> {
        self.publish_until_done(submission, false, None).await
    }

    /// The same for a caller that has read the statements about a submission after its record.
    pub(super) async fn publish_status_knowing(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<(), ServiceError> {
        self.publish_until_done(record.id, false, Some((record.said, about))).await
    }

    /// The same, but repeats a clearance that the withdrawal did not change: monitors expect a status after each one.
    pub(crate) async fn answer_withdrawal(&self, submission: Uuid) -> Result<(), ServiceError> {
        self.publish_until_done(submission, true, None).await
    }

    async fn publish_until_done(
        &self,
        submission: Uuid,
        must_answer: bool,
        known: Option<(LeafIndex, &StatementsAbout)>,
    ) -> Result<(), ServiceError> {
        let mut waits = 0;
        loop {
            let Some(record) = self.kernel.ledger.submission(submission).await? else {
                return Ok(());
            };
            let about = known.filter(|(said, _)| *said == record.said).map(|(_, about)| about);
            match self.publish(&record, must_answer && waits <= 4, about).await {
                // Somebody spoke in between: what is to be said may be another thing now.
                Err(ServiceError::Log(LogError::Stale(_))) => {}
                // The same was said within this second, and something else after it: a statement is
                // told from another by its time.
                Ok(false) => {
                    waits += 1;
                    tokio::time::sleep(SAME_SECOND).await;
                }
                Ok(true) => return Ok(()),
                Err(error) => return Err(error),
            }
        }
    }

    /// Whether nothing is left to be said.
    async fn publish(
        &self,
        record: &SubmissionRecord,
        must_answer: bool,
        about: Option<&StatementsAbout>,
    ) -> Result<bool, ServiceError> {
        let due = self.recall_due(record, about).await?;
        let repeated = record
            .published
            .filter(|word| due.differs || must_answer && word.status == SubmissionStatus::Cleared);
        let Some(word) = record.due_word().or(repeated) else {
            return Ok(true);
        };
        let now = self.kernel.clock.now();
        let body = Status {
            subject: SubmissionId(record.id),
            status: word.status,
            purposes: word.purposes.iter().collect(),
            effective_at: timestamp(now)?,
        };
        let status = Announcement::recalling(body, due.recall)?;
        let unchanged = Precondition::Standing {
            submission: record.id,
            said: record.said,
            cleared: record.cleared,
        };
        let mut effects = vec![Effect::Published { submission: record.id, word }];
        if word.status == SubmissionStatus::Cleared && (record.due_word().is_some() || !must_answer)
        {
            effects.extend(self.notifications.cleared_mail(record).await?);
        }
        let preconditions = [unchanged].into_iter().chain(due.rests_on).collect();
        self.kernel.log_status(now.timestamp(), status, (preconditions, effects)).await
    }
}
