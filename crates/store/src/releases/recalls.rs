//! The port for suspensions and recalls: what they follow from, and how far consumers have been notified.

use attestry_proof::{hash::Hash, payload::withdrawal::Purpose, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{error::StoreError, notifications::outbox::NewMessage};

/// The releases for one purpose that have a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleasedFor {
    /// The purpose.
    pub purpose: Purpose,
    /// Position of the newest of them.
    pub newest: LeafIndex,
    /// Position of the newest whose files a takedown has removed since.
    pub taken_down: Option<LeafIndex>,
}

/// The version of a submission in one release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleasedVersion {
    /// What the release is for.
    pub purpose: Purpose,
    /// Position of the release.
    pub index: LeafIndex,
    /// Commitments to the files of the task request and the deliverable.
    pub manifests: [Hash; 2],
}

/// What the database must do for suspensions and recalls.
pub trait Recalls: Send + Sync {
    /// With `None`, the default, a hold that only preserves notifies no recipient.
    #[doc(hidden)]
    fn deferrals(&self) -> Option<&dyn super::deferrals::Deferrals> {
        None
    }

    /// The purposes for which a submission was released.
    fn released_for(&self, submission: Uuid)
    -> BoxFuture<'_, Result<Vec<ReleasedFor>, StoreError>>;

    /// The releases that have a submission, if its takedowns are over and did nothing but erase single files; `None`
    /// if a takedown still concerns all of it.
    fn versions_released(
        &self,
        _submission: Uuid,
    ) -> BoxFuture<'_, Result<Option<Vec<ReleasedVersion>>, StoreError>> {
        Box::pin(async { Ok(None) })
    }

    /// Payload of the newest `status` about a submission before a position.
    fn status_before(
        &self,
        submission: Uuid,
        before: LeafIndex,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>>;

    /// Submissions whose status has to be checked, each with the number of that request, oldest first.
    fn status_checks(&self, limit: u32) -> BoxFuture<'_, Result<Vec<(i64, Uuid)>, StoreError>>;

    /// The same for the submissions that a legal hold covers or covered. A store may include others.
    fn status_checks_under(
        &self,
        _hold: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(i64, Uuid)>, StoreError>> {
        self.status_checks(limit)
    }

    /// Notes that these requests are done.
    fn note_checked<'a>(&'a self, requests: &'a [i64]) -> BoxFuture<'a, Result<(), StoreError>>;

    /// The positions of up to `limit` `status` statements that consumers were not notified of, from one to before the
    /// other, and the released submissions that they are about; `None` if there are no such statements.
    fn unnotified(&self, limit: u32) -> BoxFuture<'_, Result<Option<Unnotified>, StoreError>>;

    /// Queues the messages for such a range and notes that it is done, unless it is done already.
    fn note_notified<'a>(
        &'a self,
        range: (LeafIndex, LeafIndex),
        messages: &'a [NewMessage],
    ) -> BoxFuture<'a, Result<(), StoreError>>;
}

/// A range of the log, and submissions whose status changed in it.
pub type Unnotified = ((LeafIndex, LeafIndex), Vec<Uuid>);
