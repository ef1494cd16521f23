//! What is stored besides submissions, and the erasure requests that wait for a case.

use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::CaseRecord;
use crate::confidential::Answer;

/// A kind of stored content that is not a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ItemKind {
    /// The original files of a portal draft.
    Draft,
    /// The files that a claimant attached to a case.
    Attachments,
}

/// Stored content that is not a submission.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ItemRecord {
    /// What it is.
    pub kind: ItemKind,
    /// The draft or the case.
    pub id: Uuid,
    /// The ID under which its files are stored.
    pub vault_id: Uuid,
    /// Its program.
    pub program: String,
    /// The contractor of a draft.
    pub person: Option<Uuid>,
    /// When it was first stored, in Unix seconds.
    pub stored_at: i64,
    /// Opaque bytes that change whenever its files or their names do.
    pub revision: Vec<u8>,
}

/// What the database must do so that legal operations cover everything stored.
pub trait Inventory: Send + Sync {
    /// Every item whose content is not destroyed, in no order.
    fn items(&self) -> Answer<'_, Vec<ItemRecord>>;

    /// The stored bytes of the cases with attachments on which no officer has taken a step yet.
    fn unreviewed_attachment_bytes(&self) -> Answer<'_, u64>;

    /// How many submissions of one program, or of all, are not being erased.
    fn count_submissions<'a>(&'a self, program: Option<&'a str>) -> Answer<'a, u64>;

    /// The IDs of the drafts that a hold covers, or covered until its release.
    fn drafts_under(&self, hold: Uuid) -> Answer<'_, Vec<Uuid>>;

    /// The drafts from which a case ordered files erased: each one's ID, its vault ID and whether that is complete.
    fn draft_erasures(&self, case: Uuid) -> Answer<'_, Vec<(Uuid, Uuid, bool)>>;

    /// The cases opened by a withdrawal that list a submission now.
    fn withdrawal_cases(&self, submission: Uuid) -> Answer<'_, Vec<CaseRecord>>;

    /// Notes that a submission needs no case, unless something was stated about it after `said`. Returns whether the store
    /// keeps such notes.
    fn note_no_case_due(&self, submission: Uuid, said: LeafIndex) -> Answer<'_, bool>;
}
