//! The port for what reviewers are told of how a file was anonymized.

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use crate::confidential::Answer;

/// An encrypted note on a file. It is deleted with the file's record.
#[derive(Clone, Debug)]
pub struct SealedNote {
    /// The name under which the vault recorded the file.
    pub file: Hash,
    /// It counts for a redaction check at this position or later.
    pub since: LeafIndex,
    pub sealed: Vec<u8>,
}

pub trait FileNotes: Send + Sync {
    /// Adds the notes whose files are stored. One replaces a note of the same file and position.
    fn add_notes<'a>(&'a self, submission: Uuid, notes: &'a [SealedNote]) -> Answer<'a, ()>;

    /// The notes of a submission, the oldest first.
    fn notes(&self, submission: Uuid) -> Answer<'_, Vec<SealedNote>>;

    /// Whether a program accepts only files without undecided items.
    fn requires_decisions<'a>(&'a self, program: &'a str) -> Answer<'a, bool>;

    /// Returns whether the program exists.
    fn set_requires_decisions<'a>(&'a self, program: &'a str, required: bool) -> Answer<'a, bool>;

    /// Whether a program clears recognized or unread work only after an officer's approval.
    fn requires_approval<'a>(&'a self, program: &'a str) -> Answer<'a, bool>;

    /// Returns whether the program exists. Ending the requirement makes a decision about the waiting work due.
    fn set_requires_approval<'a>(&'a self, program: &'a str, required: bool) -> Answer<'a, bool>;

    /// The submissions of a program that a reviewer has accepted and that have no clearance, the oldest first.
    fn accepted_and_uncleared<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<Uuid>>;
}
