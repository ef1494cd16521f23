//! Read-only queries for the preview of a release and for a consumer's open tasks.

use attestry_proof::{
    key::Thumbprint, payload::withdrawal::Purpose, release::Member, size::LeafIndex,
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::ReleaseRecord;
use crate::{error::StoreError, legal::recipients::RecipientRecord};

/// A submission that is considered for a release.
#[derive(Clone, Copy, Debug)]
pub struct ReleaseCandidate {
    /// Its ID.
    pub submission: Uuid,
    /// Log index of its first statement.
    pub opened: LeafIndex,
    /// Its entry in the member list; `None` if it cannot be released.
    pub member: Option<Member>,
}

/// A release that a member has downloaded.
#[derive(Clone, Debug)]
pub struct Delivery {
    /// The release.
    pub release: ReleaseRecord,
    /// Log index of the member's latest receipt for it.
    pub receipt: Option<LeafIndex>,
}

/// The queries.
pub trait Overview: Send + Sync {
    /// The page of submissions that [`super::Releases::choose_members`] would consider.
    fn candidates<'a>(
        &'a self,
        program: &'a str,
        purpose: Purpose,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ReleaseCandidate>, StoreError>>;

    /// The releases that a member has downloaded, newest first.
    fn deliveries(
        &self,
        recipient: Thumbprint,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Delivery>, StoreError>>;

    /// The submissions of a deletion request, in ascending order: those that its recipient may have been sent.
    fn requested<'a>(
        &'a self,
        request: &'a RecipientRecord,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>>;

    /// The submissions of a deletion request that its recipient has not confirmed since it was made, in ascending order.
    fn unconfirmed<'a>(
        &'a self,
        request: &'a RecipientRecord,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>>;
}
