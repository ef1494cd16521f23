//! Request and response bodies: keys.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::registration::statements::Registered;

/// Whom to invite.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct InviteRequest {
    /// `admin`, `contractor`, `reviewer`, `legal`, `consumer`, `auditor`.
    pub roles: Vec<String>,
    /// Program the key is for.
    pub program: String,
    /// The invitee, stored encrypted. Without it the service does not know who holds the key, and
    /// denies actions that need two different people, such as a review.
    #[serde(default)]
    pub person: Option<PersonRequest>,
}

/// A person's name and e-mail address. The address identifies the person.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PersonRequest {
    /// Name.
    pub name: String,
    /// E-mail address.
    pub email: String,
}

/// A one-time code. It is shown once and not stored.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct InviteAnswer {
    /// Identifies the invitation without revealing the code: a SHA-256 hash of it, hex.
    pub id: String,
    /// The code to give to `attestry enroll --code`.
    pub code: String,
    /// The code as a link.
    pub link: String,
    /// Unix seconds.
    pub expires_at: i64,
}

/// An open invitation.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct InvitationInfo {
    /// A SHA-256 of its code, hex.
    pub id: String,
    /// The roles it grants.
    pub roles: Vec<String>,
    /// The program.
    pub program: String,
    /// Thumbprint of the key that created it.
    pub inviter: Option<String>,
    /// Unix seconds.
    pub expires_at: i64,
}

/// A key and its invitation code.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EnrollRequest {
    /// Code of the invitation.
    pub code: String,
    /// Ed25519 public key, 32 bytes in unpadded base64url.
    pub public_key: String,
}

/// An enrolled key.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct KeyInfo {
    /// COSE key thumbprint, base64url.
    pub thumbprint: String,
    /// Ed25519 public key, base64url.
    pub public_key: String,
    /// Its roles.
    pub roles: Vec<String>,
    /// The program.
    pub program: String,
    /// Entry that enrolled it.
    pub enrolled_index: u64,
    /// Entry that revoked it.
    pub revoked_index: Option<u64>,
}

/// The enrolled key, with the receipt of its `key-enrolled` statement.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct EnrollAnswer {
    /// The key.
    pub key: KeyInfo,
    /// Where it was logged.
    pub registered: Registered,
}
