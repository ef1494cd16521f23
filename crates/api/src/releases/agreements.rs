//! Request and response bodies: agreements.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The new data use agreement.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AgreementRequest {
    /// The exact text, at most 64 KiB; `null` for none.
    pub text: Option<String>,
    /// Thumbprint of a consumer, to set an individual agreement that overrides the program's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recipient: Option<String>,
}

/// The agreement that was set.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AgreementSet {
    /// The program.
    pub program: String,
    /// Version of the agreement. It starts at 1 and increases with each new text in the program,
    /// including individual agreements.
    pub version: u32,
    /// SHA-256 of the text, hex; `null` if there is none.
    pub sha256: Option<String>,
}

/// The current agreement for the caller, or for the requested consumer.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AgreementInfo {
    /// The program.
    pub program: String,
    /// ID of the program, which is the subject of an acceptance statement.
    pub number: Uuid,
    /// Version of the agreement.
    pub version: u32,
    /// SHA-256 of the text, hex.
    pub sha256: String,
    /// The exact text.
    pub text: String,
    /// The consumer's thumbprint, if the agreement is individual.
    pub recipient: Option<String>,
    /// Position of the acceptance statement.
    pub accepted_index: Option<u64>,
    /// Whether the consumer must accept it before downloading.
    pub due: bool,
}
