//! Withdrawing all consent opens a case, and so does every signed request for erasure. Withdrawing the last purpose does if
//! recipients have copies, since only a case asks them to confirm the deletion.

use attestry_log::LogError;
use attestry_proof::payload::case::CaseChannel;
use attestry_store::{ledger::SubmissionRecord, legal::ConcernedSubmission};
use uuid::Uuid;

use super::open::NewCase;
use crate::{ServiceError, kernel::statements::is_answered, legal::LegalService};

const GROUND: &str = "withdrawal";

impl LegalService {
    /// Opens the case that a submission's withdrawals need, or notes that they need none.
    pub(super) async fn open_withdrawal_case(&self, submission: Uuid) -> Result<(), ServiceError> {
        let Some(record) = self.kernel.ledger.submission(submission).await? else { return Ok(()) };
        if !self.needs_case(&record).await?
            && self.kernel.ledger.inventory().note_no_case_due(submission, record.said).await?
        {
            return Ok(());
        }
        let new = NewCase {
            program: record.program,
            ground: GROUND.to_owned(),
            channel: CaseChannel::Withdrawal,
            entered: None,
            notice: None,
            link: None,
            concerned: vec![ConcernedSubmission { submission, files: None }],
            marks: Vec::new(),
        };
        match self.open_case(new).await {
            // Another round was faster.
            Err(ServiceError::Log(LogError::Stale(_))) => Ok(()),
            opened => opened.map(drop),
        }
    }

    async fn needs_case(&self, record: &SubmissionRecord) -> Result<bool, ServiceError> {
        let cases = self.kernel.ledger.inventory().withdrawal_cases(record.id).await?;
        if record.lifecycle().is_withdrawn() && cases.is_empty() {
            return Ok(true);
        }
        if !record.lifecycle().has_content() {
            return Ok(false);
        }
        let about = self.kernel.statements_about(record.id).await?;
        let answers = |at| is_answered(at, &cases);
        if about.erasure_requested.is_some_and(|at| !answers(at)) {
            return Ok(true);
        }
        Ok(about.last_purpose_withdrawn().is_some_and(|at| !answers(at))
            && !self.kernel.ledger.recipients().with_copies(record.id, 1).await?.is_empty())
    }
}
