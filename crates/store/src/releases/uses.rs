//! The port for what consumers say about releases: which runs used them, and where they arrived. What they
//! remove because a case asks is in [`crate::legal::recipients`].
//!
//! What a statement changes is a [`ConsumerChange`] and commits with its entry.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::ReleaseRecord;
use crate::error::StoreError;

/// What commits with the entry of a consumer's statement, or of what the service says of a download.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsumerChange {
    /// Somebody takes a release along.
    TookAlong {
        /// Which release.
        release: Uuid,
        /// Their key.
        holder: Thumbprint,
    },
    /// A release arrived, and was verified.
    Arrived {
        /// Which release.
        release: Uuid,
        /// The consumer's key.
        holder: Thumbprint,
    },
    /// A run used a release.
    Used {
        /// The run, and which release.
        run: RunMark,
        /// The submissions that it used; `None` for all.
        only: Option<Vec<Uuid>>,
    },
    /// A consumer says that submissions are removed from wherever they had them.
    Purged {
        /// Of which release.
        release: Uuid,
        /// The consumer's key.
        holder: Thumbprint,
        /// Which submissions.
        submissions: Vec<Uuid>,
        /// Whether nothing remains of them anywhere.
        is_all: bool,
        /// Unix seconds.
        at: i64,
    },
}

/// A run with one release, by fingerprints: what a consumer calls it stays sealed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RunMark {
    /// The release's program.
    pub program: String,
    /// The consumer's key.
    pub holder: Thumbprint,
    /// What they call the run.
    pub run: Hash,
    /// What has to be the same for each release that it used.
    pub terms: Hash,
    /// Which release.
    pub release: Uuid,
}

impl RunMark {
    /// Whether both cannot be: one run is stated once for each release, and always with the same terms.
    #[must_use]
    pub fn contradicts(&self, other: &Self) -> bool {
        (&self.program, self.holder, self.run) == (&other.program, other.holder, other.run)
            && (self.release == other.release || self.terms != other.terms)
    }
}

/// Which uses are meant.
#[derive(Clone, Copy, Debug)]
pub enum UsesOf<'a> {
    /// All of a program's releases.
    Program(&'a str),
    /// Those of one release.
    Release(Uuid),
    /// Those of a run, by program and fingerprint.
    Run(&'a str, Hash),
    /// Those that touched a submission.
    Submission(Uuid),
    /// Those that touched something that a case concerns.
    Case(Uuid),
}

/// That a statement says something about a release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsumerRecord {
    /// Position of the statement.
    pub index: LeafIndex,
    /// Which release.
    pub release: Uuid,
    /// The consumer's key now.
    pub holder: Thumbprint,
}

/// What the database must do for those who use releases.
pub trait Uses: Send + Sync {
    /// Uses, newest first, at most `limit` stated before `before`; of one consumer, or of all.
    fn uses<'a>(
        &'a self,
        of: UsesOf<'a>,
        holder: Option<Thumbprint>,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ConsumerRecord>, StoreError>>;

    /// The first statement with which this one cannot be.
    fn contradicted<'a>(
        &'a self,
        run: &'a RunMark,
    ) -> BoxFuture<'a, Result<Option<LeafIndex>, StoreError>>;

    /// Where a release arrived, in order, at most `limit`; at one consumer, or at all.
    fn arrivals(
        &self,
        release: Uuid,
        holder: Option<Thumbprint>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ConsumerRecord>, StoreError>>;

    /// A release by its id.
    fn release_with(&self, id: Uuid) -> BoxFuture<'_, Result<Option<ReleaseRecord>, StoreError>>;

    /// Releases that list a submission, newest first, at most `limit`.
    fn releases_with(
        &self,
        submission: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ReleaseRecord>, StoreError>>;

    /// Whether a release lists all of these submissions, each given once.
    fn lists<'a>(
        &'a self,
        release: Uuid,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<bool, StoreError>>;
}
