//! Request and response bodies: notices.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A notice.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NoticeRequest {
    /// The ground, by its name in `takedown.toml`.
    pub ground: String,
    /// The fields of its form, by name.
    pub fields: BTreeMap<String, String>,
    /// SHA-256 hashes of the files that the notice is about, in hex, if you have copies.
    #[serde(default)]
    pub files: Vec<String>,
}

/// Confirmation that a notice was received.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct NoticeAnswer {
    /// The case.
    pub case: Uuid,
    /// The case link. Save it and keep it private: it cannot be recovered.
    pub link: String,
}

/// A state in the history of a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseStateInfo {
    /// The state.
    pub state: String,
    /// When.
    pub at: String,
}

/// The public view of a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PublicCaseInfo {
    /// The case.
    pub id: Uuid,
    /// Position of the statement that opened it.
    pub opened_index: u64,
    /// Class of its ground.
    pub class: String,
    /// Its current state.
    pub state: String,
    /// Its state history.
    pub history: Vec<CaseStateInfo>,
    /// Submissions, or sets of files of one, that were erased.
    pub erased: u64,
    /// Releases with content that the case quarantined or erased. At most 50, and none if the law
    /// forbids disclosure.
    pub releases: Vec<AffectedRelease>,
    /// Number of recipients with a deletion request, by state: `due`, `sent`, `acknowledged`,
    /// `purge-confirmed`, `failed`, `escalated`.
    pub recipients: BTreeMap<String, u64>,
}

/// The public identifiers of a release.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AffectedRelease {
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
}
