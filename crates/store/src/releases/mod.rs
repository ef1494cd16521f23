//! The port for releases: which submissions go to consumers together.
//!
//! Members are chosen and kept first, a page at a time. The statement that makes them a release is an
//! entry like any other: its transaction asks again whether they still stand as they were chosen
//! ([`super::ledger::Precondition::Releasable`]).

pub mod agreements;
#[doc(hidden)]
pub mod counts;
#[doc(hidden)]
pub mod deferrals;
#[doc(hidden)]
pub mod lost;
pub mod notices;
#[doc(hidden)]
pub mod overview;
pub mod recalls;
pub mod uses;

use attestry_proof::{
    hash::Hash, key::Thumbprint, payload::withdrawal::Purpose, release::Member, size::LeafIndex,
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use self::recalls::Recalls;
use super::error::StoreError;

/// A release that is being prepared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseDraft {
    /// Its random id.
    pub id: Uuid,
    /// Of which program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: Purpose,
    /// Unix seconds.
    pub prepared_at: i64,
}

/// A release that was stated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseRecord {
    /// Its id.
    pub id: Uuid,
    /// Of which program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: Purpose,
    /// Position of its statement.
    pub index: LeafIndex,
    /// Leaf hash of its statement.
    pub leaf: Hash,
}

/// A member, and whether it may still be handed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberRecord {
    /// As the release lists it.
    pub member: Member,
    /// Whether it is cleared for the purpose with these files, and nothing locks it.
    pub current: bool,
}

/// That the service published a word about a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WordRecord {
    /// Its position.
    pub index: LeafIndex,
    /// The submission.
    pub submission: Uuid,
    /// Whether a release of the program in question had the submission by then.
    pub is_released: bool,
}

/// What the database must do for releases.
pub trait Releases: Send + Sync {
    /// Suspensions and recalls. Without them only a full withdrawal or erasure recalls, and nobody is notified of a
    /// suspension.
    fn recalls(&self) -> Option<&dyn Recalls> {
        None
    }

    /// The stores that only the built-in ledger has. See [`crate::full`].
    #[doc(hidden)]
    fn built_in(&self) -> Option<&dyn crate::full::BuiltIn> {
        None
    }

    /// Keeps a draft without members, and drops others that were begun before `stale`.
    fn begin_release<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        stale: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Adds to a draft what is cleared for its purpose and has nothing against it, of the next `limit`
    /// submissions of its program that were opened after `after`. Answers with the last one looked at;
    /// `None` after the last page.
    fn choose_members<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Option<LeafIndex>, StoreError>>;

    /// Takes members out of a draft.
    fn leave_out<'a>(
        &'a self,
        draft: Uuid,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Drops a draft.
    fn drop_release_draft(&self, id: Uuid) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Members of a release or draft in ascending order, at most `limit` after `after`.
    fn release_members(
        &self,
        release: Uuid,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<MemberRecord>, StoreError>>;

    /// Files of a release's members, and their bytes, as far as lists of them are kept.
    fn release_size(&self, release: Uuid) -> BoxFuture<'_, Result<(u64, u64), StoreError>>;

    /// A release by program and version.
    fn release<'a>(
        &'a self,
        program: &'a str,
        version: &'a str,
    ) -> BoxFuture<'a, Result<Option<ReleaseRecord>, StoreError>>;

    /// Releases of a program, newest first, at most `limit` before position `before`.
    fn releases<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ReleaseRecord>, StoreError>>;

    /// Published words, in order, at most `limit` from one position to before another.
    fn words<'a>(
        &'a self,
        program: &'a str,
        between: (LeafIndex, LeafIndex),
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<WordRecord>, StoreError>>;

    /// The same before a position, newest first.
    fn last_words<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<WordRecord>, StoreError>>;

    /// The last entry from a position on that a download of a release may have to show: a published word about
    /// a member, or what somebody else than the service said about one.
    fn last_shown(
        &self,
        release: Uuid,
        from: LeafIndex,
        service: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>>;

    /// The newest release of a program for a purpose.
    fn last_release<'a>(
        &'a self,
        program: &'a str,
        purpose: Purpose,
    ) -> BoxFuture<'a, Result<Option<ReleaseRecord>, StoreError>>;
}
