//! The notices port: who handles each public notice, and who was told of it.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{error::StoreError, legal::CaseRecord, notifications::outbox::NewMessage};

/// Who handles a public notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoticeRoute {
    /// The case.
    pub case: Uuid,
    /// The case's step when this was worked out.
    pub step: LeafIndex,
    /// Digest of the staff and the rules at that time.
    pub staff: Hash,
    /// The program whose legal officers handle it, besides those of `operations`.
    pub program: Option<String>,
    /// Whether any legal officer can act on it.
    pub is_handled: bool,
}

/// A case, the key of the staff member who is told about it, and the occasion.
pub type Alert = (Uuid, Thumbprint, String);

/// What the database must do for public notices.
pub trait Notices: Send + Sync {
    /// Valid keys of legal officers and administrators, in order of enrolment.
    fn staff(&self) -> BoxFuture<'_, Result<Vec<Thumbprint>, StoreError>>;

    /// The program that a notice was last referred to.
    #[doc(hidden)]
    fn referral_of(&self, _case: Uuid) -> BoxFuture<'_, Result<Option<String>, StoreError>> {
        Box::pin(async { Ok(None) })
    }

    /// Programs that have submissions, at most two.
    fn programs_in_use(&self) -> BoxFuture<'_, Result<Vec<String>, StoreError>>;

    /// Open notices without a route for their step and this staff, oldest first, at most `limit` opened after `after`.
    fn unrouted(
        &self,
        staff: Hash,
        after: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CaseRecord>, StoreError>>;

    /// Keeps a route, and queues each message unless that key got one for the same case and occasion.
    fn route<'a>(
        &'a self,
        route: &'a NoticeRoute,
        alerts: &'a [(Thumbprint, NewMessage)],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// The alerts that were noted for open cases.
    fn alerts(&self) -> BoxFuture<'_, Result<Vec<Alert>, StoreError>>;

    /// Notes alerts and queues the message that carries them, atomically.
    fn note_alerts<'a>(
        &'a self,
        alerts: &'a [Alert],
        message: Option<NewMessage>,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Notices routed to a program, newest first, at most `limit` opened before `before`.
    fn routed_to<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<CaseRecord>, StoreError>>;

    /// How many open notices no one can act on: those routed to a program, or all.
    fn unhandled<'a>(&'a self, program: Option<&'a str>) -> BoxFuture<'a, Result<u32, StoreError>>;

    /// Notes fingerprints of submissions that a case may turn out to concern.
    fn add_leads<'a>(
        &'a self,
        case: Uuid,
        fingerprints: &'a [Hash],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Whether an open case has this lead.
    fn is_lead(&self, fingerprint: Hash) -> BoxFuture<'_, Result<bool, StoreError>>;
}
