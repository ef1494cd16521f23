//! Request and response bodies: entries.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The public header of an entry.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct EntryInfo {
    /// Position.
    pub index: u64,
    /// Leaf hash, hex.
    pub leaf_hash: String,
    /// Subject URI.
    pub subject: String,
    /// Thumbprint of the signer's key.
    pub issuer: String,
    /// Unix seconds, as claimed by the signer.
    pub issued_at: i64,
    /// Visible content type.
    pub content_type: String,
    /// SHA-256 of the payload, hex.
    pub payload_sha256: String,
}
