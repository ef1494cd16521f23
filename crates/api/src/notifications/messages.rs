//! Request and response bodies: messages.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The delivery status of a message, without its recipient.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct MessageInfo {
    /// Its ID, from which its Message-ID is derived.
    pub id: Uuid,
    /// Why it was sent: an occasion in `letters.toml`.
    pub occasion: String,
    /// `mail` or `webhook`.
    pub channel: String,
    /// `due`, `sent` (accepted by a mail server or the recipient) or `failed`.
    pub state: String,
    /// When it was queued.
    pub queued_at: String,
    /// Number of delivery attempts.
    pub attempts: u32,
    /// Time of the next attempt, if it is due.
    pub next_try: Option<String>,
    /// The error of the last attempt.
    pub problem: Option<String>,
    /// When it was sent, or delivery was abandoned.
    pub settled_at: Option<String>,
}
