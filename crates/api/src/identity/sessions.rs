//! Request and response bodies: sessions.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The key that will sign in.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChallengeRequest {
    /// COSE key thumbprint, base64url.
    pub thumbprint: String,
}

/// A nonce for one sign-in.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ChallengeAnswer {
    /// Put this in the `nonce` claim of the request token.
    pub nonce: String,
    /// Unix seconds.
    pub expires_at: i64,
}

/// A session, without its secret.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SessionInfo {
    /// Its ID.
    pub id: Uuid,
    /// The key it acts for.
    pub thumbprint: String,
    /// How it began: `key` or `oidc`.
    pub method: String,
    /// Unix seconds.
    pub created_at: i64,
    /// Unix seconds, to within a minute.
    pub last_used_at: i64,
    /// Unix seconds. The session also expires after half an hour of inactivity.
    pub expires_at: i64,
}

/// The caller's session. Its secret is in the cookie.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SessionAnswer {
    /// The session.
    pub session: SessionInfo,
    /// Send this in the `X-CSRF-Token` header of every state-changing request.
    pub csrf_token: String,
}
