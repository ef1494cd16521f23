//! Sending a case's failed e-mails again.

use attestry_store::{
    ledger::KeyRecord,
    notifications::outbox::{MessageRecord, MessageState},
};
use uuid::Uuid;

use super::LegalService;
use crate::{ServiceError, boxed};

impl LegalService {
    /// Queues the failed e-mails of a case that are still kept, and returns its messages as they are then.
    ///
    /// # Errors
    /// As [`crate::Service::case`].
    #[boxed]
    pub async fn resend_about_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<MessageRecord>, ServiceError> {
        for message in self.messages_about_case(caller, case).await? {
            if message.state == MessageState::Failed {
                self.kernel.ledger.outbox().resend(message.id, self.kernel.now()).await?;
            }
        }
        self.messages_about_case(caller, case).await
    }
}
