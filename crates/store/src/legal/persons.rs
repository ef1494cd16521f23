//! A person: all their keys, whether rotated, replaced, revoked or enrolled again, and what they are a party to.

use attestry_proof::{key::Thumbprint, size::LeafIndex};
use uuid::Uuid;

use crate::confidential::Answer;

/// An active legal hold or open case that needs to know who a person is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Dispute {
    /// They placed this hold, or it names them as a custodian.
    Hold(Uuid),
    /// This case concerns their work, or they acted in it as a legal officer.
    Case(Uuid),
}

/// What the database must do so that legal operations cover a whole person.
pub trait Persons: Send + Sync {
    /// The submissions of a key's holder that are not being erased, in one program or in all: at most `limit`.
    fn work_of<'a>(
        &'a self,
        key: Thumbprint,
        program: Option<&'a str>,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>>;

    /// The disputes of a key's holder, each once.
    fn disputes_of(&self, key: Thumbprint) -> Answer<'_, Vec<Dispute>>;

    /// Revoked keys whose reason the service has not acted on, oldest first.
    fn revocations_due(&self, limit: u32) -> Answer<'_, Vec<Thumbprint>>;

    /// Notes that it has.
    fn note_revocation_handled(&self, key: Thumbprint) -> Answer<'_, ()>;

    /// The submissions of a program whose current review is an acceptance by a key that was revoked since, newest
    /// first: at most `limit` opened before `before`.
    fn accepted_by_revoked<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>>;
}
