//! Request and response bodies: key changes.

use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Why a key is revoked.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeRequest {
    /// `compromised`, `lost`, `left-program`, `misuse`, `enrolled-in-error`.
    pub reason: String,
    /// When the owner lost sole control of the key, RFC 3339; defaults to now. Informational only:
    /// the revocation takes effect at its position in the log.
    #[serde(default)]
    pub effective_at: Option<DateTime<Utc>>,
}

/// The new key.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RotateRequest {
    /// Ed25519 public key, 32 bytes in unpadded base64url.
    pub public_key: String,
    /// Signature by that key over `attestry/rotation/v1`, the log's origin and the thumbprints of
    /// the old and the new key, each on a line of its own; 64 bytes in unpadded base64url.
    pub possession: String,
    /// `scheduled`, `suspected-compromise`, `device-change`.
    pub reason: String,
}

/// The key that replaces a lost one.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReplaceRequest {
    /// Ed25519 public key, 32 bytes in unpadded base64url.
    pub public_key: String,
}
