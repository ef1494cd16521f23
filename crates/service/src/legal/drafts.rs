//! Erasing a portal draft, or files in one. Such an order has the draft's vault ID as its subject.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, payload::Payload};
use attestry_store::{
    ledger::KeyRecord,
    legal::{ConcernedSubmission, ErasureRecord},
};
use uuid::Uuid;

use super::{
    LegalService,
    erase::Decision,
    holds::programs_of,
    inventory::{Item, ItemKind},
};
use crate::{ServiceError, intake::texts::unless_damaged, kernel::own_ids::is_own_id};

impl LegalService {
    /// Orders the erasure and carries it out. `by` is `None` for the draft's service account.
    pub(crate) async fn erase_draft(
        &self,
        by: Option<&KeyRecord>,
        id: Uuid,
    ) -> Result<(), ServiceError> {
        Box::pin(self.hold_matches_among(&[id], std::time::Duration::MAX)).await?;
        let Some(draft) = self.kernel.destroyer().portal_draft(id).await? else { return Ok(()) };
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

    /// Orders the erasure of the drafts' copies of what these orders are about to erase from submissions. Each rests on
    /// the same decision, and waits while a hold covers its draft. Idempotent.
    pub(super) async fn order_copies_in_drafts(
        &self,
        orders: &[ErasureRecord],
    ) -> Result<(), ServiceError> {
        let orders: Vec<&ErasureRecord> =
            orders.iter().filter(|it| !is_own_id(it.target.submission)).collect();
        if orders.is_empty() {
            return Ok(());
        }
        let mut drafts = Vec::new();
        for record in self.item_records().await? {
            let id = record.vault_id;
            match record.kind {
                ItemKind::Draft => drafts.extend(unless_damaged(id, self.open_item(record).await)?),
                // The case record is evidence of the notice, and the certificate says that it is kept.
                ItemKind::Attachments => {}
            }
        }
        if drafts.is_empty() {
            return Ok(());
        }
        for (order, copies) in orders.iter().zip(
            attestry_store::sets::try_in_sets(
                orders.iter().map(|it| self.copies_in_drafts(it, &drafts)),
            )
            .await?,
        ) {
            for target in copies {
                if !self.is_pending(|other| other.target == target).await? {
                    self.order_erasure(self.decision_of(order).await?, target).await?;
                }
            }
        }
        Ok(())
    }

    async fn copies_in_drafts(
        &self,
        order: &ErasureRecord,
        drafts: &[Item],
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let Some(record) = self.kernel.ledger.submission(order.target.submission).await? else {
            return Ok(Vec::new());
        };
        let is_objection = self.clearance.is_objection(order.case).await?;
        let erased: BTreeSet<Hash> = match &order.target.files {
            Some(files) => files.iter().copied().collect(),
            None if is_objection => {
                self.clearance.bannable(&order.target).await?.into_iter().collect()
            }
            // A contractor who withdraws one submission keeps their other work.
            None => return Ok(Vec::new()),
        };
        let case = self.kernel.ledger.legal().case(order.case).await?;
        let only = programs_of(case.as_ref().map_or(&record.program, |case| &case.program));
        let owner = self.kernel.key(record.owner).await?.person;
        let mut found = Vec::new();
        for Item { record: draft, files, .. } in drafts {
            // A submission's own originals go with the whole of it.
            let goes_anyway = draft.id == record.id && order.target.files.is_none();
            let is_reached = only
                .is_none_or(|only| only == draft.program || record.program == draft.program)
                && (is_objection || draft.person == owner);
            let copies = files.iter().map(|file| file.sha256).filter(|it| erased.contains(it));
            let copies = Vec::from_iter(copies.collect::<BTreeSet<Hash>>());
            if goes_anyway || !is_reached || copies.is_empty() {
                continue;
            }
            found.push(ConcernedSubmission { submission: draft.vault_id, files: Some(copies) });
        }
        Ok(found)
    }

    /// What an order rests on.
    async fn decision_of(&self, order: &ErasureRecord) -> Result<Decision, ServiceError> {
        // An order names the key that encrypts it, so the subject is not needed.
        let payload = self.kernel.payload_of(Uuid::nil(), order.ordered).await?;
        let payload = payload.map(|(bytes, sealed)| Payload::parse(&bytes, sealed)).transpose()?;
        let Some(Payload::ErasureOrdered(said)) = payload else {
            let id = order.ordered.to_string();
            return Err(ServiceError::NotFound { what: "erasure order", id });
        };
        let (decision, approval) = (said.body().decision.0, said.body().approval.0);
        Ok(Decision { case: order.case, decision, approval })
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
