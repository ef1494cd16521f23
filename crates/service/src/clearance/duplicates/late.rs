//! Compares text that reached the index only after other submissions were decided without it.

use uuid::Uuid;

use crate::{
    ServiceError,
    clearance::{ClearanceService, status::left_for_later},
};

impl ClearanceService {
    /// Flags the duplicates that a slow or failed read had hidden, and decides about them again.
    pub(crate) async fn compare_late_texts(&self) -> Result<(), ServiceError> {
        let attempts = self.kernel.ledger.attempts();
        for late in attempts.late().await? {
            let compare = async {
                if self.compare_late(late.submission).await? {
                    attempts.note_compared(late).await?;
                }
                Ok(())
            };
            left_for_later(late.submission, Box::pin(compare).await);
        }
        Ok(())
    }

    /// Returns whether the comparison was complete.
    async fn compare_late(&self, submission: Uuid) -> Result<bool, ServiceError> {
        let record = self.kernel.ledger.submission(submission).await?;
        let Some(record) = record.filter(|it| it.lifecycle().has_content()) else {
            return Ok(true);
        };
        let about = self.kernel.statements_about(submission).await?;
        let mut compared = self.flag_copies(&record, &about, true).await?;
        if !record.cleared.is_empty() && !compared.flagged.is_empty() {
            compared.affected.push(submission);
        }
        self.decide_again(compared.affected).await;
        Ok(!compared.is_partial)
    }
}
