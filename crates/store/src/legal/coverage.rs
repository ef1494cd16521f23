//! The submissions that a legal hold covers, including those that matched its keywords after it was placed.

use attestry_proof::size::LeafIndex;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::HoldRecord;
use crate::ledger::StoreError;

/// What the database must do so that holds by search cover later matches.
pub trait Coverage: Send + Sync {
    /// The active holds that list submissions, of every program, in no order.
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

    /// Puts a submission under a hold, and makes its clearance due again. Idempotent; does nothing if the hold
    /// is released or the submission is being erased.
    fn add_match(
        &self,
        hold: Uuid,
        submission: Uuid,
        recorded: LeafIndex,
    ) -> BoxFuture<'_, Result<(), StoreError>>;
}
