//! Destructions that a crash or the loss of the machine interrupted. Keys go first and records last, so records
//! without a key are then no damage.

use std::collections::HashSet;

use attestry_store::{audit::Place, ledger::StoreError};
use attestry_vault::KeysError;
use uuid::Uuid;

use super::{Check, ROWS_PER_PAGE};

const REMARK: &str = "its deletion has begun and is not complete; a running service finishes it";

/// Submissions by the progress of their erasure orders.
#[derive(Default)]
pub(super) struct Erasures {
    /// An order for all of it is in the journal, and not yet carried out.
    whole: HashSet<Uuid>,
    /// The same for single files.
    of_files: HashSet<Uuid>,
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
            for row in page.iter().filter(|row| row.journalled) {
                let set = match (&row.files, row.erased) {
                    (None, None) => &mut self.erasures.whole,
                    (Some(_), None) => &mut self.erasures.of_files,
                    (None, Some(_)) => &mut self.erasures.finished,
                    (Some(_), Some(_)) => continue,
                };
                set.extend(Uuid::from_slice(&row.submission));
            }
        }
    }

    /// Whether an order explains why this submission's key cannot be used.
    pub(super) fn is_being_erased(&mut self, submission: Uuid, error: &KeysError) -> bool {
        let is_destroyed = matches!(error, KeysError::Destroyed { .. });
        self.note_if(is_destroyed && self.erasures.whole.contains(&submission), submission)
    }

    /// Whether an order explains why a file of this submission has no key.
    pub(super) fn is_erasing_files(&mut self, subject: &[u8]) -> bool {
        Uuid::from_slice(subject)
            .is_ok_and(|id| self.note_if(self.erasures.of_files.contains(&id), id))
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
