//! Request and response bodies: files.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The files to check.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FilesQuestion {
    /// SHA-256 of each, hex; at most 10,000.
    pub sha256: Vec<String>,
}

/// Files that are not stored.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FilesMissing {
    /// SHA-256 of each, hex.
    pub missing: Vec<String>,
}
