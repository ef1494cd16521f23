//! Destructions that a crash or the loss of the machine interrupted. Keys go first and records last, so records
//! without a key are then no damage.

use std::collections::HashSet;

use attestry_store::{
    audit::{Place, RawFile},
    ledger::StoreError,
};
use attestry_vault::KeysError;
use uuid::Uuid;

use super::{Check, ROWS_PER_PAGE};

const REMARK: &str = "its deletion has begun and is not complete; a running service finishes it";

/// Submissions by the progress of their erasure orders.
#[derive(Default)]
pub(super) struct Erasures {
    /// An order for all of it is in the journal, and not yet carried out.
    whole: HashSet<Uuid>,

    /// The log says that all of it is erased.
    finished: HashSet<Uuid>,
    noted: HashSet<Uuid>,
}

impl Check<'_> {
    pub(super) async fn read_erasures(&mut self) -> Result<(), StoreError> {
        let mut after = -1;
        loop {
            let page = self.subject.ledger.erasures(after, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = last.ordered;
            for row in page.iter().filter(|row| row.journalled && row.files.is_none()) {
                let Erasures { whole, finished, .. } = &mut self.erasures;
                let set = if row.erased.is_some() { finished } else { whole };
                set.extend(Uuid::from_slice(&row.submission));
            }
        }
    }

    /// Whether an order explains why this submission's key cannot be used.
    pub(super) fn is_being_erased(&mut self, submission: Uuid, error: &KeysError) -> bool {
        let is_destroyed = matches!(error, KeysError::Destroyed { .. });
        self.note_if(is_destroyed && self.erasures.whole.contains(&submission), submission)
    }

    /// Whether an order explains why this file has no key. Releases up to 0.1.3 destroyed the key before the record.
    pub(super) async fn is_ordered_file(&mut self, row: &RawFile) -> Result<bool, StoreError> {
        let (Ok(id), Some(vault)) = (Uuid::from_slice(&row.subject), self.subject.vault) else {
            return Ok(false);
        };
        let ordered = Vec::from_iter(self.erased_files(id).await?);
        let names = vault.stored_names(id, &ordered).await.unwrap_or_default();
        let is_ordered = names.iter().any(|(_, name)| name.0[..] == row.sha256[..]);
        Ok(self.note_if(is_ordered, id))
    }

    /// Whether a record of a file or a file list is only left over, because its subject's key is destroyed. Drafts are
    /// destroyed without an order. If logged content was, the check of its entries reports that.
    pub(super) async fn is_left_over(&mut self, subject: &[u8]) -> bool {
        let (Ok(id), Some(vault)) = (Uuid::from_slice(subject), self.subject.vault) else {
            return false;
        };
        let is_destroyed = matches!(vault.existing_key(id).await, Err(KeysError::Destroyed { .. }));
        self.note_if(is_destroyed && !self.erasures.finished.contains(&id), id)
    }

    /// Notes each interrupted destruction once, and returns `is_interrupted`.
    fn note_if(&mut self, is_interrupted: bool, id: Uuid) -> bool {
        if is_interrupted && self.erasures.noted.insert(id) {
            self.findings.note(Place::row("submission_keys", id), REMARK);
        }
        is_interrupted
    }
}
