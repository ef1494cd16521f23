//! The submissions that a legal hold covers, including those that matched its keywords after it was placed.

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::HoldRecord;
use crate::error::StoreError;

/// What the database must do so that holds by search cover later matches.
pub trait Coverage: Send + Sync {
    /// The active holds that list submissions or that follow a contractor across programs, in no order.
    fn listing_holds(&self) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>>;

    /// The submissions that a hold covers, or covered until its release: at most `limit`, in no order.
    fn covered(&self, hold: Uuid, limit: u32) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// The later matches of a hold, oldest first.
    fn later_matches(&self, hold: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// The position of the record that a submission matched a hold; `None` unless it is a later match.
    fn matched_at(
        &self,
        hold: Uuid,
        submission: Uuid,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>>;

    /// Puts a submission or a portal draft under a hold, and makes its clearance due again. Idempotent; does nothing if the hold
    /// is released, or if it is a hold by search and the submission is being erased.
    fn add_match(
        &self,
        hold: Uuid,
        submission: Uuid,
        recorded: LeafIndex,
    ) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Notes that the hold in the statement with this leaf hash, which is about to be logged, only preserves.
    /// Returns `false`, the default, if the database cannot keep such holds.
    #[doc(hidden)]
    fn intend_preservation(&self, _leaf: Hash) -> BoxFuture<'_, Result<bool, StoreError>> {
        Box::pin(async { Ok(false) })
    }

    /// Whether an active hold that this program placed covers a submission.
    #[doc(hidden)]
    fn is_held_by<'a>(
        &'a self,
        _program: &'a str,
        _submission: Uuid,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async { Ok(false) })
    }
}
