//! The parties port: what whoever objects and whoever submitted the content say in a case, which cases
//! may be about the same, and which cases concerned a submission when.
//!
//! What they write is sealed under the case's key and elsewhere; here is when it came.

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::case::AnswerSays,
    size::{LeafIndex, TreeSize},
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::CaseRecord;
use crate::error::StoreError;

/// What a keyed fingerprint is of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// A whole notice.
    Notice,
    /// A file that is objected to.
    File,
    /// The number of a submission.
    Submission,
    /// Who objects, and some of what the content says.
    Text,
    /// An address that is written to.
    Address,
}

impl MarkKind {
    const ALL: [Self; 5] = [Self::Notice, Self::File, Self::Submission, Self::Text, Self::Address];

    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Notice => "notice",
            Self::File => "file",
            Self::Submission => "submission",
            Self::Text => "text",
            Self::Address => "address",
        }
    }

    /// Reads the word back.
    #[must_use]
    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == word)
    }
}

/// A keyed fingerprint of something that a notice names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// Of what.
    pub kind: MarkKind,
    /// The fingerprint.
    pub fingerprint: Hash,
}

/// What commits with the entry that causes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PartyChange {
    /// What a notice or an answer names can be found.
    Mark {
        /// In which case.
        case: Uuid,
        /// By what.
        marks: Vec<Mark>,
        /// Unix seconds.
        at: i64,
    },
    /// Something came by the case link.
    Answer {
        /// In which case.
        case: Uuid,
        /// What it comes to.
        says: AnswerSays,
        /// SHA-256 of it.
        sha256: Hash,
        /// Whether the service moves the case on because of it.
        moves: bool,
        /// Unix seconds.
        at: i64,
    },
    /// Whoever submitted the content objects.
    Counter {
        /// In which case.
        case: Uuid,
        /// About which submission.
        submission: Uuid,
        /// Key that signed.
        owner: Thumbprint,
        /// Whether the service moves the case on because of it.
        moves: bool,
        /// Unix seconds.
        at: i64,
    },
    /// An officer made a time of a case longer.
    Extension {
        /// In which case.
        case: Uuid,
        /// Which time, by its name in the takedown rules.
        deadline: String,
        /// Unix seconds.
        at: i64,
    },
    /// A case is about the same as another one.
    Duplicate {
        /// Which case.
        case: Uuid,
        /// The other one.
        same_as: Uuid,
    },
}

/// Something that came by the case link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnswerRecord {
    /// Position of the statement that records it.
    pub index: LeafIndex,
    /// What it comes to.
    pub says: AnswerSays,
    /// SHA-256 of it, and the name of its file under the case's key.
    pub sha256: Hash,
    /// Unix seconds.
    pub at: i64,
}

/// An objection by whoever submitted the content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CounterRecord {
    /// Position of the statement.
    pub index: LeafIndex,
    /// About which submission.
    pub submission: Uuid,
    /// Key that signed.
    pub owner: Thumbprint,
    /// Unix seconds.
    pub at: i64,
}

/// That an officer made a time of a case longer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtensionRecord {
    /// Position of the statement.
    pub index: LeafIndex,
    /// Which time, by its name in the takedown rules.
    pub deadline: String,
    /// Unix seconds.
    pub at: i64,
}

/// Which cases were said to be about the same.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Duplicates {
    /// The case that this one repeats.
    pub same_as: Option<Uuid>,
    /// Cases that repeat this one.
    pub repeated_by: Vec<Uuid>,
}

/// A case that concerned a submission, as of a size of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CaseSpan {
    /// Which case.
    pub case: Uuid,
    /// Position of the first statement that named the submission.
    pub from: LeafIndex,
    /// Position of the statement that let go of the submission, if one did by then.
    pub until: Option<LeafIndex>,
}

/// What the database must do for the parties of cases.
pub trait Parties: Send + Sync {
    /// What came by the case link, in order.
    fn answers(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<AnswerRecord>, StoreError>>;

    /// Objections by those who submitted the content, in order.
    fn counters(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<CounterRecord>, StoreError>>;

    /// Times of a case that were made longer, in order.
    fn extensions(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<ExtensionRecord>, StoreError>>;

    /// Cases in which a party said something that the service has yet to follow, at most `limit`.
    fn pending(&self, limit: u32) -> BoxFuture<'_, Result<Vec<CaseRecord>, StoreError>>;

    /// Submissions that a case locks.
    fn locked_by(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Cases that had a submission in their list at some time before this size of the log.
    fn cases_until(
        &self,
        submission: Uuid,
        size: TreeSize,
    ) -> BoxFuture<'_, Result<Vec<CaseSpan>, StoreError>>;

    /// Other cases whose notices name something that this one's names too, at most `limit`.
    fn alike(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(Uuid, MarkKind)>, StoreError>>;

    /// Cases with this mark that are not closed, or came after `after` (Unix seconds), at most `limit`.
    fn marked(
        &self,
        fingerprint: Hash,
        after: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// How many cases with this mark came after `after` (Unix seconds).
    fn came_since(&self, fingerprint: Hash, after: i64) -> BoxFuture<'_, Result<u32, StoreError>>;

    /// Which cases were said to be about the same as this one.
    fn duplicates(&self, case: Uuid) -> BoxFuture<'_, Result<Duplicates, StoreError>>;

    /// Notes that a file is about to be stored for a case, before a statement names it; durable when the
    /// future resolves.
    fn note_unstated(&self, case: Uuid, sha256: Hash) -> BoxFuture<'_, Result<(), StoreError>>;

    /// What was noted and not forgotten: cases, which may not exist, and files of theirs.
    fn unstated(&self) -> BoxFuture<'_, Result<Vec<(Uuid, Hash)>, StoreError>>;

    /// Forgets what was noted: a statement names the files, or they are gone.
    fn forget_unstated<'a>(
        &'a self,
        case: Uuid,
        files: &'a [Hash],
    ) -> BoxFuture<'a, Result<(), StoreError>>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_of_marks_read_back() {
        for kind in MarkKind::ALL {
            assert_eq!(MarkKind::parse(kind.as_str()), Some(kind));
        }
        assert_eq!(MarkKind::parse("claimant"), None);
    }
}
