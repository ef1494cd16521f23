//! Erasing a portal draft. It is an erasure like that of a person, with the draft's vault ID as its subject.

use attestry_store::{ledger::KeyRecord, legal::ConcernedSubmission, portal::PortalDraft};
use uuid::Uuid;

use super::LegalService;
use crate::ServiceError;

impl LegalService {
    /// Orders the erasure and carries it out. `by` is `None` for the draft's service account.
    pub(crate) async fn erase_draft(
        &self,
        by: Option<&KeyRecord>,
        draft: &PortalDraft,
    ) -> Result<(), ServiceError> {
        let on_hold = ServiceError::OnHold { submission: draft.id };
        if draft.is_held && !draft.is_erased {
            return Err(on_hold);
        }
        let alone = self.erasing.lock().await;
        self.kernel.exclusive("erasure", self.order_draft_erasure(by, draft.vault_id)).await?;
        drop(alone);
        self.erase_due().await?;
        // A legal hold that came in between suspends the order.
        match self.is_pending(|order| order.target.submission == draft.vault_id).await? {
            true if self.kernel.destroyer().is_held(draft.vault_id).await? => Err(on_hold),
            true => Err(ServiceError::Busy),
            false => Ok(()),
        }
    }

    async fn order_draft_erasure(
        &self,
        by: Option<&KeyRecord>,
        vault_id: Uuid,
    ) -> Result<(), ServiceError> {
        if self.kernel.destroyer().portal_draft(vault_id).await?.is_none_or(|it| it.is_erased) {
            return Ok(());
        }
        let target = ConcernedSubmission { submission: vault_id, files: None };
        self.order_erasure(self.decision_without_case(by).await?, target).await
    }
}
