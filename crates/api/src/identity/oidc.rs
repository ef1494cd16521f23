//! Request and response bodies: oidc.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::sessions::SessionAnswer;

/// The result of a sign-in: a session, or an invitation to enroll a key.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SignInAnswer {
    /// The session, if the user has a key whose roles are all granted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signed_in: Option<SessionAnswer>,
    /// A one-time code for exactly the granted roles. It is shown once and not stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub invitation: Option<SignInInvitation>,
}

/// An invitation created by a sign-in.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SignInInvitation {
    /// The code to give to `attestry enroll --code`.
    pub code: String,
    /// The code as a link.
    pub link: String,
    /// The roles it grants.
    pub roles: Vec<String>,
    /// The program.
    pub program: String,
    /// Unix seconds.
    pub expires_at: i64,
}
