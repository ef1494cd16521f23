//! Request bodies: combined audit packs.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The response header with the number of submissions in a combined pack.
pub const SUBMISSIONS_HEADER: &str = "attestry-submissions";

/// A request for one audit pack of many submissions.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CombinedPackRequest {
    /// What the pack is of.
    pub of: PackSubject,
    /// Whom it is for: `legal` or `auditor` (nothing is withheld), `contractor`, `reviewer`,
    /// `consumer` or `public`. A case can also be exported for its `claimant`.
    pub reader: String,
    /// Whether to include the submissions' files.
    #[serde(default)]
    pub natives: bool,
    /// The log size to export at. Defaults to the latest.
    #[serde(default)]
    pub at: Option<u64>,
}

/// The submissions of a combined pack.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum PackSubject {
    /// Those that this takedown case lists.
    Case(Uuid),
    /// Those that this legal hold is or was on.
    Hold(Uuid),
    /// Those of the person with this e-mail address, key ID or person ID, with their personal data.
    Person(String),
    /// The members of this version of the caller's program.
    Release(String),
    /// These.
    Submissions(Vec<Uuid>),
}
