//! Request and response bodies: searches.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use super::cases::ListInfo;

/// Search criteria. A submission must match all of them.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchRequest {
    /// The case in which to record the search.
    pub case: Option<Uuid>,
    /// The program.
    pub program: Option<String>,
    /// Keywords that must all appear in attestation answers or file names.
    pub words: Option<String>,
    /// SHA-256 hash of one of its files, in hex.
    pub file: Option<String>,
    /// Thumbprint of a key: finds everything this person submitted or downloaded in a release.
    /// Cannot be combined with `words`, `file` or `case`.
    pub kept_by: Option<String>,
    /// A passage that appears in a file; at least 12 letters or digits.
    pub excerpt: Option<String>,
    /// Its status, such as `attested`.
    pub state: Option<String>,
    /// Earliest submission date (UTC), such as `2026-03-01`.
    pub from: Option<String>,
    /// Latest submission date.
    pub until: Option<String>,
    /// The `next` cursor of an earlier response.
    pub after: Option<String>,
}

/// A submission that was found.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FoundInfo {
    /// Its ID.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// Its status.
    pub state: String,
    /// Position of its first statement.
    pub opened_index: u64,
}

/// One page of search results.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SearchAnswer {
    /// The matches, at most 20.
    pub found: Vec<FoundInfo>,
    /// How many submissions had their files read for the excerpt.
    pub read: u64,
    /// How many of those could not be read, and so may also match.
    pub unread: u64,
    /// The cursor for the next page, if there may be more.
    pub next: Option<String>,
    /// Log entries that are too recent to be in the search index.
    pub unsearched: u64,
    /// In a case: the list of matches, for a step to refer to.
    pub list: Option<ListInfo>,
}
