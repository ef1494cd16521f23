//! Request and response bodies: holds.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A legal hold.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct HoldInfo {
    /// Its ID.
    pub id: Uuid,
    /// Key of the officer who placed it.
    pub officer: String,
    /// Position of the statement that placed it.
    pub placed_index: u64,
    /// Leaf hash of that statement. An acknowledgment must refer to it.
    pub placed_leaf: String,
    /// Position of the statement that released it.
    pub released_index: Option<u64>,
    /// A description of its scope, which says if the hold only preserves.
    pub scope: Option<String>,
    /// The submissions it lists, then the submissions and drafts that matched later. A hold on a contractor lists their
    /// work only when requested by its ID, and for a custodian only what they submitted or downloaded.
    pub submissions: Vec<Uuid>,
    /// The legal matter.
    pub matter: Option<String>,
    /// Its custodians. A custodian sees only their own entry.
    pub custodians: Vec<CustodianInfo>,
}

/// What a scope contains now.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct InventoryInfo {
    /// How many submissions.
    pub count: u64,
    /// Their IDs, for a person or a release: at most 100,000.
    pub submissions: Vec<Uuid>,
    /// How many portal drafts still have their original files.
    pub drafts: u64,
}

impl InventoryInfo {
    #[doc(hidden)]
    #[must_use]
    pub const fn new(count: u64, submissions: Vec<Uuid>, drafts: u64) -> Self {
        Self { count, submissions, drafts }
    }
}

/// A custodian of a legal hold, and their notification status.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CustodianInfo {
    /// Their key.
    pub key: String,
    /// `no-address`, `no-letter`, `waiting`, `not-delivered`, `told`, `unanswered`, `acknowledged`.
    pub state: String,
    /// When a mail server accepted the first notification.
    pub told_at: Option<String>,
    /// How many reminders a mail server accepted.
    pub reminded: u32,
    /// When the next reminder is due.
    pub next_reminder: Option<String>,
    /// When the reminders ended without a response.
    pub unanswered_at: Option<String>,
    /// Position of the statement by which they acknowledged.
    pub acknowledged_index: Option<u64>,
    /// When they acknowledged.
    pub acknowledged_at: Option<String>,
}
