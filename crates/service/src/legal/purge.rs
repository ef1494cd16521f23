//! Dropping what this node keeps of content that another node erased.

use attestry_log::journal::JournalRecord;
use attestry_store::postgres::Nodes;
use uuid::Uuid;

use super::LegalService;
use crate::ServiceError;

/// Pending orders in one query.
const PAGE: u32 = 10_000;

/// Submissions that are erased whole, and those of which single files are.
#[derive(Default)]
struct Erased {
    whole: Vec<Uuid>,
    partly: Vec<Uuid>,
}

impl Erased {
    fn add(&mut self, submission: Uuid, is_whole: bool) {
        let list = if is_whole { &mut self.whole } else { &mut self.partly };
        list.push(submission);
    }
}

impl LegalService {
    /// Drops cached keys, converted documents and search terms if an erasure is waiting for that.
    pub(crate) async fn purge(&self, nodes: &Nodes) -> Result<(), ServiceError> {
        let Some(due @ (_, is_first)) = nodes.purge_due().await? else { return Ok(()) };
        self.kernel.vault.forget_keys();
        self.clearance.forget_documents();
        // Erasures did not wait for this node while it was away.
        let erased = if is_first { self.ever_erased()? } else { self.being_erased().await? };
        self.intake.forget_terms(&erased.whole).await?;
        self.intake.forget_texts(&erased.partly).await?;
        Box::pin(self.index_items(std::time::Duration::ZERO)).await?;
        Ok(nodes.note_purged(due).await?)
    }

    /// Removes erased content from a search index that is older than the erasure, such as a copy that was put back.
    pub(super) async fn purge_outdated_index(
        &self,
        journal: &[JournalRecord],
    ) -> Result<(), ServiceError> {
        let Some(progress) = self.kernel.ledger.search().progress().await? else { return Ok(()) };
        let mut erased = Erased::default();
        for record in journal.iter().filter(|record| record.ordered >= progress.next) {
            erased.add(record.submission, record.files.is_none());
        }
        if !erased.whole.is_empty() {
            self.intake.forget_terms(&erased.whole).await?;
        }
        if !erased.partly.is_empty() {
            self.intake.forget_texts(&erased.partly).await?;
        }
        Ok(())
    }

    fn ever_erased(&self) -> Result<Erased, ServiceError> {
        let mut erased = Erased::default();
        for record in self.kernel.log.journal().records()? {
            erased.add(record.submission, record.files.is_none());
        }
        Ok(erased)
    }

    async fn being_erased(&self) -> Result<Erased, ServiceError> {
        let (mut erased, mut after) = (Erased::default(), None);
        loop {
            let orders = self.kernel.ledger.legal().erasures_pending(after, PAGE).await?;
            let Some(last) = orders.last() else { return Ok(erased) };
            after = Some(last.ordered);
            for order in orders.iter().filter(|it| it.journalled) {
                erased.add(order.target.submission, order.target.files.is_none());
            }
        }
    }
}
