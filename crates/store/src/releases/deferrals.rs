//! Old versions of cleared work under a hold that only preserves. No public status changes when such a hold begins or ends.

use uuid::Uuid;

use crate::{confidential::Answer, notifications::outbox::NewMessage};

/// A submission, and a release that has an old version of it.
pub type OldVersion = (Uuid, Uuid);

/// What the database must do so that recipients learn when a hold defers a deletion, and when it no longer does.
pub trait Deferrals: Send + Sync {
    /// A value that changes whenever a hold begins, ends or, if it only preserves, covers more.
    fn hold_changes(&self) -> Answer<'_, (i64, i64)>;

    /// Whether every takedown of a submission concerns only files that this release does not have.
    fn is_spared(&self, version: OldVersion) -> Answer<'_, bool>;

    /// The old versions that a hold covers now.
    fn held_versions(&self) -> Answer<'_, Vec<OldVersion>>;

    /// Those whose recipients were last told to preserve them.
    fn deferred(&self) -> Answer<'_, Vec<OldVersion>>;

    /// Queues notices, and notes in the same transaction which versions they defer and which no longer are deferred.
    fn note_deferred<'a>(
        &'a self,
        begun: &'a [OldVersion],
        ended: &'a [OldVersion],
        notices: &'a [NewMessage],
    ) -> Answer<'a, ()>;
}
