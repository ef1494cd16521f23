//! Dropping what this node keeps of content that another node erased.

use attestry_store::postgres::Nodes;
use uuid::Uuid;

use super::LegalService;
use crate::ServiceError;

/// Pending orders in one query.
const PAGE: u32 = 10_000;

impl LegalService {
    /// Drops cached keys, converted documents and search terms if an erasure is waiting for that.
    pub(crate) async fn purge(&self, nodes: &Nodes) -> Result<(), ServiceError> {
        let Some(due @ (_, is_first)) = nodes.purge_due().await? else { return Ok(()) };
        self.kernel.vault.forget_keys();
        self.clearance.forget_documents();
        // Erasures did not wait for this node while it was away.
        let erased = if is_first { self.ever_erased()? } else { self.being_erased().await? };
        self.intake.forget_terms(&erased).await?;
        Ok(nodes.note_purged(due).await?)
    }

    fn ever_erased(&self) -> Result<Vec<Uuid>, ServiceError> {
        let records = self.kernel.log.journal().records()?.into_iter();
        Ok(records.filter(|it| it.files.is_none()).map(|it| it.submission).collect())
    }

    async fn being_erased(&self) -> Result<Vec<Uuid>, ServiceError> {
        let (mut erased, mut after) = (Vec::new(), None);
        loop {
            let orders = self.kernel.ledger.legal().erasures_pending(after, PAGE).await?;
            let Some(last) = orders.last() else { return Ok(erased) };
            after = Some(last.ordered);
            let whole = orders.iter().filter(|it| it.journalled && it.target.files.is_none());
            erased.extend(whole.map(|it| it.target.submission));
        }
    }
}
