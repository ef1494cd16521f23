//! The port for files that several submissions have, and for bans on erased files.

use attestry_proof::{hash::Hash, payload::flags::Flag, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{error::StoreError, legal::search::Term};

/// A file that blocks the clearance of its submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FlaggedFile {
    /// The submission that has it.
    pub submission: Uuid,
    /// SHA-256 of the file; in this port, the name under which the vault recorded it instead.
    pub sha256: Hash,
    /// A flag that [is about content](Flag::is_about_content).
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

/// What recognizes edited copies of a banned file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextBan {
    /// Keyed fingerprint of the file.
    pub fingerprint: Hash,
    /// The submission that it is erased from.
    pub submission: Uuid,
    /// Keyed hashes of samples of its text.
    pub marks: Vec<i64>,
}

/// One mark of a [`TextBan`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BannedMark {
    /// The mark.
    pub mark: i64,
    /// Keyed fingerprint of the file.
    pub fingerprint: Hash,
    /// The submission that it was erased from.
    pub submission: Uuid,
    /// How many marks the ban has.
    pub total: usize,
}

type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// What the database must do about duplicates and bans. Every change is atomic and idempotent.
pub trait Duplicates: Send + Sync {
    /// For the search term of each file, at most `limit` other submissions that list the file and are not being erased;
    /// those of other owners first. Only the search index compares files of different submissions: in the ledger,
    /// such an index would confirm a guess of an erased file for as long as its history is kept.
    fn holders<'a>(
        &'a self,
        submission: Uuid,
        files: &'a [Term],
        limit: u32,
    ) -> Answer<'a, Vec<(Uuid, Term)>>;

    /// Flags stored files, and makes a decision due for each submission with a new flag; returns those. A file that
    /// is flagged already is flagged again only if it was erased from another submission since.
    fn flag<'a>(&'a self, files: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>>;

    /// Removes flags and makes decisions due; returns the submissions concerned.
    fn unflag<'a>(&'a self, flags: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>>;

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

    /// Extends bans to edited copies.
    fn ban_texts<'a>(&'a self, bans: &'a [TextBan]) -> Answer<'a, ()>;

    /// Whether any text may be banned.
    #[doc(hidden)]
    fn has_text_bans(&self) -> Answer<'_, bool> {
        Box::pin(async { Ok(true) })
    }

    /// Those of these marks that a ban has.
    fn banned_marks<'a>(&'a self, marks: &'a [i64]) -> Answer<'a, Vec<BannedMark>>;

    /// The submissions that a file was erased from, if its ban extends to edited copies.
    fn erased_from(&self, fingerprint: Hash) -> Answer<'_, Vec<Uuid>>;

    /// Removes a ban and the flags that it caused, and makes decisions due; returns the submissions concerned.
    fn lift<'a>(&'a self, fingerprint: Hash, flags: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>>;
}
