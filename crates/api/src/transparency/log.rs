//! Request and response bodies: log.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A log and its keys. Do not trust keys just because the log served them: compare the fingerprint.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct About {
    /// Origin of its checkpoints, audience of its statements.
    pub origin: String,
    /// Key of its checkpoints, as a C2SP vkey.
    pub note_vkey: String,
    /// Thumbprint of the key of its receipts.
    pub receipt_key: String,
    /// Thumbprint of the key of its own statements.
    pub service_key: String,
    /// Entries acknowledged.
    pub size: u64,
    /// Root hash of those entries, hex.
    pub root: String,
    /// Whether entry bundles are public.
    pub entries_public: bool,
    /// Current clause sets.
    pub clause_sets: Vec<ClauseSetInfo>,
}

/// A current clause set.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClauseSetInfo {
    /// Identifier.
    pub set: String,
    /// Version.
    pub version: String,
    /// Language of the text.
    pub locale: String,
    /// SHA-256 of the text, hex.
    pub sha256: String,
    /// Identifiers of its clauses.
    pub clauses: Vec<String>,
}

/// A proof that one tree extends another.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct Consistency {
    /// Smaller tree size.
    pub from: u64,
    /// Larger tree size.
    pub to: u64,
    /// Hashes in hex (RFC 9162 §2.1.4.1).
    pub path: Vec<String>,
}
