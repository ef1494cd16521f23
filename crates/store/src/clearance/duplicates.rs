//! The port for files that several submissions have, and for bans on erased files.

use attestry_proof::{hash::Hash, payload::flags::Flag, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::ledger::StoreError;

/// A file that blocks the clearance of its submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FlaggedFile {
    /// The submission that has it.
    pub submission: Uuid,
    /// SHA-256 of the file.
    pub sha256: Hash,
    /// [`Flag::Duplicate`] or [`Flag::ErasedContent`].
    pub flag: Flag,
    /// A submission that has or had the same bytes, if one is known.
    pub other: Option<Uuid>,
    /// A waiver at this position or later covers it.
    pub since: LeafIndex,
}

/// A ban on a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ban {
    /// Keyed fingerprint of the file.
    pub fingerprint: Hash,
    /// The case; `None` for a ban of format version 1, which may be on any file of an erased submission.
    pub case: Option<Uuid>,
}

type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// What the database must do about duplicates and bans. Every change is atomic and idempotent.
pub trait Duplicates: Send + Sync {
    /// `false` if no file of the submission can be flagged: none is, no other subject has one, and nothing is banned.
    fn may_be_flagged(&self, submission: Uuid) -> Answer<'_, bool>;

    /// For each file, at most `limit` other submissions that have it and are not being erased; those of other
    /// owners first.
    fn holders<'a>(
        &'a self,
        submission: Uuid,
        files: &'a [Hash],
        limit: u32,
    ) -> Answer<'a, Vec<(Uuid, Hash)>>;

    /// Flags stored files, and makes a decision due for each submission with a new flag; returns those. A file that
    /// is flagged already is flagged again only if it was erased from another submission since.
    fn flag<'a>(&'a self, files: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>>;

    /// Removes the flags on duplicates of `other`, except those on its current files, and makes decisions due; returns
    /// the submissions concerned.
    fn unflag_duplicates<'a>(&'a self, other: Uuid, current: &'a [Hash]) -> Answer<'a, Vec<Uuid>>;

    /// The flagged files of a submission.
    fn flagged(&self, submission: Uuid) -> Answer<'_, Vec<FlaggedFile>>;

    /// Files of other submissions that are flagged because of this one.
    fn flagged_for(&self, other: Uuid) -> Answer<'_, Vec<FlaggedFile>>;

    /// Makes a decision due, if the submission is cleared or has an accepting review.
    fn decide_again(&self, submission: Uuid) -> Answer<'_, ()>;

    /// Bans files because of a case.
    fn ban<'a>(&'a self, case: Uuid, fingerprints: &'a [Hash]) -> Answer<'a, ()>;

    /// The bans on these fingerprints.
    fn bans<'a>(&'a self, fingerprints: &'a [Hash]) -> Answer<'a, Vec<Ban>>;

    /// Removes a ban and the flags that it caused, and makes decisions due; returns the submissions concerned.
    fn lift(&self, fingerprint: Hash, sha256: Hash) -> Answer<'_, Vec<Uuid>>;
}
