//! Request and response bodies: policies.

pub mod explained;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A current or past policy bundle.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PolicyVersionInfo {
    /// Digest of the bundle, hex.
    pub bundle_sha256: String,
    /// Counted from 1.
    pub version: u64,
    /// Position of the `policy` statement.
    pub index: u64,
    /// When it took effect.
    pub effective_at: String,
    /// The engine that evaluates it, where the statement names one.
    pub engine: Option<String>,
    /// Its files.
    pub files: Vec<PolicyFileInfo>,
}

/// A file of a bundle.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PolicyFileInfo {
    /// Path in the bundle.
    pub path: String,
    /// SHA-256 of its bytes, hex.
    pub sha256: String,
}

/// A clause text, and whether signatures under it are still valid.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClauseInfo {
    /// Clause set.
    pub set: String,
    /// Version.
    pub version: String,
    /// Language of the text.
    pub locale: String,
    /// SHA-256 of the text, hex.
    pub sha256: String,
    /// First day on which it may be used.
    pub effective: String,
    /// Whether it is the current version.
    pub newest: bool,
    /// Identifiers of its clauses.
    pub clauses: Vec<String>,
    /// Which signers must sign again. Empty if all signatures remain valid.
    pub sign_again: Vec<ResignInfo>,
}

/// A decision that some signers must sign again.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ResignInfo {
    /// Version to sign, or a later one.
    pub version: String,
    /// Clauses that changed materially.
    pub clauses: Vec<String>,
    /// Only signers who gave one of these answers. A new clause applies to everyone.
    pub answered: Vec<String>,
    /// `cleared`, `all` or `new-purposes`.
    pub applies_to: String,
    /// Day of the decision.
    pub decided: String,
    /// Why.
    pub reason: String,
}

/// What to explain.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ExplainRequest {
    /// `visitor`, or the thumbprint of a key.
    pub who: String,
    /// The action, such as `readContent`.
    pub action: String,
    /// `log`, `program:NAME`, `new-submission`, the thumbprint of a key or the ID of a submission.
    pub what: String,
    /// Thumbprint of the other officer's key, where two are needed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub second_officer: Option<String>,
}
