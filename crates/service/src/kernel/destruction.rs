//! The one place that destroys keys. Each function names the authority for a destruction, and checks it and the
//! legal holds against the ledger instead of trusting its caller. `tests/tidy/main.rs` keeps other code from calling the
//! vault's erasing functions.

use std::collections::HashSet;

use attestry_log::journal::JournalRecord;
use attestry_proof::{cose::Subject, hash::Hash};
use attestry_store::{
    full::FullLedger,
    legal::{ConcernedSubmission, ErasureRecord, persons::Dispute},
    portal::{DraftStatus, Drafts, PortalDraft},
};
use attestry_vault::{Vault, VaultError};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::{Kernel, own_ids::is_own_id};
use crate::ServiceError;

/// Destroys keys, and with them everything that they encrypt.
#[derive(Clone, Copy)]
pub(crate) struct Destroyer<'a> {
    pub ledger: &'a FullLedger,
    pub vault: &'a Vault,
}

impl Kernel {
    pub(crate) fn destroyer(&self) -> Destroyer<'_> {
        Destroyer { ledger: &self.ledger, vault: &self.vault }
    }

    /// Runs `work` while no other legal hold is being placed on any node. Placing a hold and journaling an erasure both use
    /// this, so each hold comes either before an erasure's last check or after its point of no return.
    pub(crate) async fn apart_from_holds<T: Send>(
        &self,
        work: BoxFuture<'_, Result<T, ServiceError>>,
    ) -> Result<T, ServiceError> {
        let _alone = self.placing_hold.lock().await;
        self.exclusive("holds", work).await
    }
}

impl Destroyer<'_> {
    /// The orders that may enter the erasure journal, which is the point of no return: a legal hold that was placed
    /// after an order suspends it until then.
    pub(crate) async fn not_held(
        self,
        orders: Vec<ErasureRecord>,
    ) -> Result<Vec<ErasureRecord>, ServiceError> {
        let is_free = |order: &ErasureRecord| {
            let (id, is_final) = (order.target.submission, order.journalled);
            async move { Ok::<_, ServiceError>(is_final || !self.is_held(id).await?) }
        };
        let free = attestry_store::sets::try_in_sets(orders.iter().map(is_free)).await?;
        Ok(orders
            .into_iter()
            .zip(free)
            .filter_map(|(order, is_free)| is_free.then_some(order))
            .collect())
    }

    /// Destroys what journalled erasure orders name. Returns the submissions of which an object is left.
    pub(crate) async fn ordered(
        self,
        journal: &[JournalRecord],
        targets: &[&ConcernedSubmission],
    ) -> Result<Vec<(Uuid, VaultError)>, ServiceError> {
        let ordered: HashSet<(Uuid, bool)> =
            journal.iter().map(|record| (record.submission, record.files.is_some())).collect();
        for target in targets {
            let is_ordered = ordered.contains(&(target.submission, target.files.is_some()));
            require(is_ordered, target.submission, "the erasure journal has no order for it")?;
        }
        let whole = targets.iter().filter(|target| target.files.is_none());
        let whole: Vec<Uuid> = whole.map(|target| target.submission).collect();
        let mut left = self.vault.erase_submissions(&whole).await?;
        for target in targets {
            let Some(files) = &target.files else { continue };
            if let Err(error) = self.vault.erase_files(target.submission, files).await {
                left.push((target.submission, error));
            }
        }
        Ok(left)
    }

    /// Destroys keys of erased files that a restored keyring brought back.
    pub(crate) async fn restored_keys(self, journal: &[JournalRecord]) -> Result<(), ServiceError> {
        let singly = journal.iter().filter(|record| record.files.is_some());
        let singly: HashSet<Uuid> = singly.map(|record| record.submission).collect();
        Ok(self.vault.destroy_unrecorded_keys(&Vec::from_iter(singly)).await?)
    }

    /// Destroys those of these files that an order erased from the submission while they were being uploaded. Each
    /// comes with its fingerprint within the submission. Returns the destroyed files.
    pub(crate) async fn uploaded_again(
        self,
        submission: Uuid,
        files: &[Hash],
        fingerprints: &[Hash],
    ) -> Result<Vec<Hash>, ServiceError> {
        let erased = self.ledger.legal().refused(fingerprints).await?;
        let back = files.iter().zip(fingerprints).filter(|(_, it)| erased.contains(it));
        let back: Vec<Hash> = back.map(|(file, _)| *file).collect();
        if !back.is_empty() {
            self.vault.erase_files(submission, &back).await?;
        }
        Ok(back)
    }

    /// Destroys a draft that the ledger marked as abandoned, which it does only while no legal hold covers it.
    pub(crate) async fn abandoned_draft(self, draft: Uuid) -> Result<(), ServiceError> {
        let is_abandoned = self.ledger.draft(draft).await?.is_some_and(|draft| draft.abandoned);
        require(is_abandoned && !is_own_id(draft), draft, "it is not an abandoned draft")?;
        self.require_unlogged(draft).await?;
        Ok(self.vault.erase_submission(draft).await?)
    }

    /// Destroys what was stored for a case that was never logged.
    pub(crate) async fn unopened_case(self, case: Uuid) -> Result<(), ServiceError> {
        require(is_own_id(case), case, "it is not a case ID")?;
        self.require_unlogged(case).await?;
        Ok(self.vault.erase_submission(case).await?)
    }

    /// Destroys files that were stored for a case and that none of its statements names.
    pub(crate) async fn unstated_files(
        self,
        case: Uuid,
        files: &[Hash],
    ) -> Result<(), ServiceError> {
        require(self.ledger.legal().case(case).await?.is_some(), case, "it is not a case")?;
        Ok(self.vault.erase_files(case, files).await?)
    }

    /// Destroys the original files of a portal draft that was signed or erased.
    pub(crate) async fn finished_originals(self, id: Uuid) -> Result<(), ServiceError> {
        let draft = self.unheld_draft(id).await?;
        require(draft.reported != DraftStatus::Waiting, id, "the draft is waiting")?;
        Ok(self.vault.erase_submission(draft.vault_id).await?)
    }

    /// Destroys files that a portal replaced in its draft.
    pub(crate) async fn replaced_originals(
        self,
        id: Uuid,
        files: &[Hash],
    ) -> Result<(), ServiceError> {
        if files.is_empty() {
            return Ok(());
        }
        let draft = self.unheld_draft(id).await?;
        Ok(self.vault.erase_files(draft.vault_id, files).await?)
    }

    async fn unheld_draft(self, id: Uuid) -> Result<PortalDraft, ServiceError> {
        match self.portal_draft(id).await? {
            Some(draft) if draft.is_held => Err(ServiceError::OnHold { submission: id }),
            Some(draft) => Ok(draft),
            None => Err(ServiceError::NotFound { what: "draft", id: id.to_string() }),
        }
    }

    /// The portal draft with this ID or vault ID.
    pub(crate) async fn portal_draft(self, id: Uuid) -> Result<Option<PortalDraft>, ServiceError> {
        Ok(self.ledger.portal().portal_draft(id).await?)
    }

    /// The portal drafts for a person whose original files are still stored.
    pub(crate) async fn drafts_of(self, person: Uuid) -> Result<Vec<PortalDraft>, ServiceError> {
        let mut drafts =
            self.ledger.portal().drafts(Drafts::OfPerson(person), None, u32::MAX).await?;
        drafts.retain(|draft| draft.content.is_some());
        Ok(drafts)
    }

    /// As [`Self::is_held`], for many submissions.
    pub(crate) async fn is_any_held(self, ids: &[Uuid]) -> Result<bool, ServiceError> {
        for id in ids {
            if is_own_id(*id) && self.is_held(*id).await? {
                return Ok(true);
            }
        }
        Ok(!self.ledger.legal().holds_among(ids).await?.is_empty())
    }

    /// Whether a legal hold covers a submission or a portal draft's files; for a person, whether one covers their
    /// work, names them as a custodian or was placed by them.
    pub(crate) async fn is_held(self, id: Uuid) -> Result<bool, ServiceError> {
        let legal = self.ledger.legal();
        if !is_own_id(id) {
            return Ok(legal.matters_on(id).await?.holds > 0);
        }
        if let Some(draft) = self.portal_draft(id).await? {
            return Ok(draft.is_held);
        }
        if self.drafts_of(id).await?.iter().any(|draft| draft.is_held) {
            return Ok(true);
        }
        for key in self.ledger.people().keys_of(id).await? {
            let key = key.key.thumbprint();
            let disputes = self.ledger.persons().disputes_of(key).await?;
            let is_named = disputes.iter().any(|it| matches!(it, Dispute::Hold(_)));
            if is_named || legal.is_holder_held(key).await? {
                return Ok(true);
            }
        }
        // A hold that was given the person's ID shares their key.
        Ok(legal.hold(id).await?.is_some())
    }

    /// What the log has a statement about is destroyed by an order only.
    async fn require_unlogged(self, id: Uuid) -> Result<(), ServiceError> {
        let first = attestry_proof::size::LeafIndex(0);
        let entries = self.ledger.entries_about(Subject::Submission(id), first, 1).await?;
        require(entries.is_empty(), id, "the log has statements about it")
    }
}

fn require(allowed: bool, id: Uuid, why_not: &str) -> Result<(), ServiceError> {
    if allowed {
        return Ok(());
    }
    let reason = format!("the key of {id} was not destroyed: {why_not}");
    Err(ServiceError::Malformed { what: "erasure", reason })
}
