//! The custodians port: whom holds name, when they were told, and what they answered.
//!
//! What a statement changes is a [`CustodianChange`] and commits with its entry; reminders have no
//! entry and commit here.

use attestry_proof::{key::Thumbprint, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::HoldRecord;
use crate::{error::StoreError, notifications::outbox::NewMessage};

/// What commits with the entry of a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CustodianChange {
    /// A hold names somebody.
    Name(NewCustodian),
    /// Somebody says that they keep what they have.
    Acknowledge {
        /// The hold.
        hold: Uuid,
        /// Their key.
        holder: Thumbprint,
        /// Unix seconds.
        at: i64,
    },
}

/// Somebody whom a hold names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCustodian {
    /// The hold.
    pub hold: Uuid,
    /// Their key, the newest that they have.
    pub named: Thumbprint,
    /// Whether it is known where to write to.
    pub address_known: bool,
    /// When they are reminded first, Unix seconds; `None` if nobody is.
    pub next_reminder: Option<i64>,
    /// The letter to them.
    pub letter: Option<Box<NewMessage>>,
}

/// Where somebody whom a hold names stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CustodianRecord {
    /// The hold.
    pub hold: Uuid,
    /// Their key when the hold was placed.
    pub named: Thumbprint,
    /// Their key now.
    pub holder: Thumbprint,
    /// Whether it was known where to write to, when that was last looked for.
    pub address_known: bool,
    /// How often a reminder was due.
    pub reminders: u32,
    /// When something is due next, Unix seconds.
    pub next_reminder: Option<i64>,
    /// When the reminders ended without an answer, Unix seconds.
    pub unanswered_at: Option<i64>,
    /// The statement by which they acknowledged, and when, Unix seconds.
    pub acknowledged: Option<(LeafIndex, i64)>,
    /// Messages that told them, in no order.
    pub letters: Vec<Uuid>,
}

/// What was done when something was due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reminded {
    /// Whether it is known where to write to.
    pub address_known: bool,
    /// How often a reminder was due, with this one.
    pub reminders: u32,
    /// When something is due next, Unix seconds.
    pub next_reminder: Option<i64>,
    /// When the reminders ended without an answer, Unix seconds.
    pub unanswered_at: Option<i64>,
    /// The letter that is written.
    pub letter: Option<Box<NewMessage>>,
}

/// What the database must do for those whom holds name.
pub trait Custodians: Send + Sync {
    /// Those whom a hold names, by key.
    fn custodians(&self, hold: Uuid) -> BoxFuture<'_, Result<Vec<CustodianRecord>, StoreError>>;

    /// Holds that name a key, newest first, at most `limit` placed before `before`.
    fn holds_naming(
        &self,
        holder: Thumbprint,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>>;

    /// Submissions of which somebody has copies: what they handed in, and what is in releases that they took
    /// along; by id, at most `limit` after `after`.
    fn kept_by(
        &self,
        holder: Thumbprint,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Those of whom something is due at `at`, the longest waiting first, at most `limit`.
    fn reminders_due(
        &self,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CustodianRecord>, StoreError>>;

    /// Notes what was done for somebody, unless they answered, the hold ended, or it was done before.
    fn note_reminded<'a>(
        &'a self,
        of: &'a CustodianRecord,
        reminded: &'a Reminded,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Holds from before anybody was told, oldest first, at most `limit`.
    fn holds_untold(&self, limit: u32) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>>;

    /// Notes whom such a hold names.
    fn note_named<'a>(
        &'a self,
        hold: Uuid,
        named: &'a [NewCustodian],
    ) -> BoxFuture<'a, Result<(), StoreError>>;
}
