//! The signed token that authenticates one request.

use attestry_proof::hash::Hash;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};

/// `typ` of a request token.
pub const TOKEN_TYPE: &str = "attestry-auth+jwt";

/// Longest time between `iat` and `exp`.
pub const TOKEN_LIFETIME_S_MAX: i64 = 300;

/// What a request token says.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Claims {
    /// Thumbprint URI of the key.
    pub iss: String,
    /// The same.
    pub sub: String,
    /// Origin of the log.
    pub aud: String,
    /// Unix seconds.
    pub iat: i64,
    /// Unix seconds, at most [`TOKEN_LIFETIME_S_MAX`] later.
    pub exp: i64,
    /// Unique; a second use is refused.
    pub jti: String,
    /// Method of the request.
    pub htm: String,
    /// URL of the request without query.
    pub htu: String,
    /// Content-Digest of the body, `sha-256=:…:`; absent for none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub body: Option<String>,
    /// Answers a challenge, to begin a session.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub nonce: Option<String>,
}

/// `sha-256=:<base64>:` (RFC 9530 §2).
#[must_use]
pub fn content_digest(digest: &Hash) -> String {
    format!("sha-256=:{}:", STANDARD.encode(digest.as_bytes()))
}
