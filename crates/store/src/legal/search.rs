//! The search port: which submissions have which words, without any word.
//!
//! Everything here is made from what is sealed elsewhere and can be made again, so it is in no backup: a
//! copy of it would outlive an erasure.

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::error::StoreError;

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
    /// The first results of [`Self::find_stated`] for several searches, each with its rarest term first.
    #[doc(hidden)]
    fn find_each_stated<'a>(
        &'a self,
        searches: &'a [Vec<Term>],
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Vec<Uuid>>, StoreError>> {
        Box::pin(async move {
            let mut found = Vec::new();
            for terms in searches {
                found.push(self.find_stated(terms, None, limit).await?);
            }
            Ok(found)
        })
    }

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

    /// As [`Self::find`], for terms that were given to [`Self::keep`] and are in no file.
    #[doc(hidden)]
    fn find_stated<'a>(
        &'a self,
        terms: &'a [Term],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.find(terms, after, limit)
    }

    /// How many submissions [`Self::find_stated`] finds.
    #[doc(hidden)]
    fn count_stated<'a>(&'a self, terms: &'a [Term]) -> BoxFuture<'a, Result<u64, StoreError>> {
        Box::pin(async move { Ok(self.find_stated(terms, None, u32::MAX).await?.len() as u64) })
    }

    /// Those of these submissions that [`Self::find_stated`] finds.
    #[doc(hidden)]
    fn stated_among<'a>(
        &'a self,
        terms: &'a [Term],
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        Box::pin(async move {
            let mut found = self.find_stated(terms, None, u32::MAX).await?;
            found.retain(|id| submissions.contains(id));
            Ok(found)
        })
    }

    /// Deletes the terms of these submissions, and overwrites them in the files of the database.
    fn forget<'a>(&'a self, submissions: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Deletes everything.
    fn begin_again(&self) -> BoxFuture<'_, Result<(), StoreError>>;

    /// The index of the text in files, if there is one. [`Self::find`] and [`Self::forget`] cover it.
    fn texts(&self) -> Option<&dyn Texts> {
        None
    }
}

/// A submission whose files are still to be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DueText {
    /// The submission.
    pub submission: Uuid,
    /// Grows with every change to its files.
    pub version: i64,
}

/// The low bits of a mark, which give its position in the text. The others are its hash.
pub const POSITION_BITS: u32 = 13;
/// How many of its first marks a sketch is found by.
pub const INDEXED_MARKS: usize = 32;

/// The similarity sketch of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileSketch {
    /// A keyed fingerprint of the file's digest.
    pub file: u64,
    /// Its marks, each with a keyed hash.
    pub marks: Vec<u64>,
}

/// What was read in the files of a submission.
#[derive(Clone, Debug, Default)]
pub struct TextTerms {
    /// Every word.
    pub words: Vec<Term>,
    /// The sketch of each file that is long enough to have one.
    pub sketches: Vec<FileSketch>,
    /// How many files could not be read in full.
    pub unread: u32,
    /// The submission's program; needed only if there are such files.
    pub program: Option<String>,
}

/// Submissions with files that could not be read in full.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UnreadTexts {
    /// How many there are.
    pub total: u64,
    /// The newest of them, each with the number of such files.
    pub newest: Vec<(Uuid, u32)>,
}

/// What the database must do so that submissions are found by the text in their files.
pub trait Texts: Send + Sync {
    /// Those of these submissions whose files are indexed and have none of these words.
    #[doc(hidden)]
    fn without_words<'a>(
        &'a self,
        _submissions: &'a [Uuid],
        _words: &'a [Term],
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    /// Whether [`Self::find_with`] returns submissions in the order of [`Search::find`].
    #[doc(hidden)]
    fn has_order_of_search(&self) -> bool {
        true
    }

    /// The record of attempts to read files, if the store keeps one.
    #[doc(hidden)]
    fn attempts(&self) -> Option<&dyn Attempts> {
        None
    }

    /// Notes that a submission has new files.
    fn note_due(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>>;

    /// As [`Self::note_due`], for many submissions.
    fn note_all_due<'a>(
        &'a self,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            for submission in submissions {
                self.note_due(*submission).await?;
            }
            Ok(())
        })
    }

    /// The newest submissions whose files are still to be read.
    fn due(&self, limit: u32) -> BoxFuture<'_, Result<Vec<DueText>, StoreError>>;

    /// How many submissions have files that are still to be read.
    fn count_due(&self) -> BoxFuture<'_, Result<u64, StoreError>>;

    /// Keeps what was read in each submission, unless files were added or erased since it was due.
    fn keep_texts<'a>(
        &'a self,
        read: &'a [(DueText, TextTerms)],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// As [`Self::keep_texts`], with the phrase filter of each submission, in the same order.
    #[doc(hidden)]
    fn keep_texts_with_phrases<'a>(
        &'a self,
        read: &'a [(DueText, TextTerms)],
        _filters: &'a [Vec<u8>],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.keep_texts(read)
    }

    /// Those of these submissions whose phrase filter passes a test. A store without filters cannot rule any out.
    #[doc(hidden)]
    fn with_phrase<'a>(
        &'a self,
        submissions: &'a [Uuid],
        _test: &'a (dyn Fn(&[u8]) -> bool + Sync),
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        Box::pin(async move { Ok(submissions.to_vec()) })
    }

    /// Deletes and overwrites what was read in these submissions, and makes them due again.
    fn reread<'a>(&'a self, submissions: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// As [`Search::find`], with the submissions of `also` in their places among the results.
    fn find_with<'a>(
        &'a self,
        terms: &'a [Term],
        also: &'a [Uuid],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>>;

    /// The sketches of these files of a submission.
    fn sketches_of<'a>(
        &'a self,
        submission: Uuid,
        files: &'a [u64],
    ) -> BoxFuture<'a, Result<Vec<FileSketch>, StoreError>>;

    /// The sketches that are found by one of these hashes, at most `limit` for each hash, with their submissions.
    fn sketches_with<'a>(
        &'a self,
        hashes: &'a [u64],
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<(Uuid, FileSketch)>, StoreError>>;

    /// What could not be read in one program or in all, with at most `limit` submissions listed.
    fn unread<'a>(
        &'a self,
        program: Option<&'a str>,
        limit: u32,
    ) -> BoxFuture<'a, Result<UnreadTexts, StoreError>>;
}

/// What is known of the attempts to read a file.
#[doc(hidden)]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    /// How many runs of the service have begun one without an end.
    pub runs: u32,
    /// Why the reader failed, if it did.
    pub failure: Option<String>,
}

/// Attempts to read files, each by the ID that it is stored under and a fingerprint.
#[doc(hidden)]
pub trait Attempts: Send + Sync {
    /// Records that this run of the service begins to read a file.
    fn begin(&self, file: (Uuid, Term), run: i64) -> BoxFuture<'_, Result<Attempt, StoreError>>;

    /// Records a failure, or without one, forgets the attempt.
    fn end(
        &self,
        file: (Uuid, Term),
        failure: Option<&'static str>,
    ) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Forgets the attempts that an orderly shutdown cuts short.
    fn abandon(&self, run: i64) -> BoxFuture<'_, Result<(), StoreError>>;

    /// The files of an ID on which the reader failed, each with the reason.
    fn failures(&self, owner: Uuid) -> BoxFuture<'_, Result<Vec<(Term, String)>, StoreError>>;

    /// Every file on which the reader failed.
    fn all_failed(&self) -> BoxFuture<'_, Result<Vec<(Uuid, Term)>, StoreError>>;

    /// Forgets all attempts on the files of these IDs.
    fn reset<'a>(&'a self, owners: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Notes that other submissions may have been cleared without being compared with this one's text.
    fn note_late(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>>;

    /// The late submissions whose text is indexed now.
    fn late(&self) -> BoxFuture<'_, Result<Vec<DueText>, StoreError>>;

    /// Notes that a late submission was compared, unless its files have changed since.
    fn note_compared(&self, late: DueText) -> BoxFuture<'_, Result<(), StoreError>>;
}
