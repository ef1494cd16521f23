//! The search port: which submissions have which words, without any word.
//!
//! Everything here is made from what is sealed elsewhere and can be made again, so it is in no backup: a
//! copy of it would outlive an erasure.

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::ledger::StoreError;

/// A keyed fingerprint of a word or of a file's digest.
pub type Term = [u8; 16];

/// How far the log was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The first entry that was not read.
    pub next: LeafIndex,
    /// Leaf hash of the one before it.
    pub last_leaf: Option<Hash>,
    /// What shows by which key the terms were made.
    pub made_with: Hash,
}

/// What the database must do so that submissions are found.
pub trait Search: Send + Sync {
    /// How far the log was read; `None` at the beginning.
    fn progress(&self) -> BoxFuture<'_, Result<Option<Progress>, StoreError>>;

    /// Keeps terms of submissions, each pair once.
    fn keep<'a>(&'a self, terms: &'a [(Term, Uuid)]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Notes how far the log was read, once the terms up to there are kept.
    fn note_progress(&self, progress: Progress) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Submissions that have every one of these terms, in an order that stays, at most `limit` after `after`; from
    /// the beginning if that is not known any more.
    fn find<'a>(
        &'a self,
        terms: &'a [Term],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>>;

    /// Every submission that has one of these terms, with that term, in no particular order.
    fn having_any<'a>(
        &'a self,
        terms: &'a [Term],
    ) -> BoxFuture<'a, Result<Vec<(Term, Uuid)>, StoreError>> {
        Box::pin(async move {
            let mut found = Vec::new();
            for term in terms {
                let submissions = self.find(std::slice::from_ref(term), None, u32::MAX).await?;
                found.extend(submissions.into_iter().map(|submission| (*term, submission)));
            }
            Ok(found)
        })
    }

    /// Deletes the terms of these submissions, and overwrites them in the files of the database.
    fn forget<'a>(&'a self, submissions: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Deletes everything.
    fn begin_again(&self) -> BoxFuture<'_, Result<(), StoreError>>;
}
