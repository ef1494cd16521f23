//! Request and response bodies: submissions.

use std::collections::BTreeMap;

use attestry_proof::custody::CustodyEvent as CustodyRecordEvent;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use crate::transparency::timestamps::TimeStampInfo;

/// A submission.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SubmissionInfo {
    /// Its ID.
    pub id: Uuid,
    /// Thumbprint of the key that created it.
    pub owner: String,
    /// Position of the first statement about it.
    pub opened_index: u64,
    /// Program it is for.
    pub program: String,
    /// `received`, `attested`, `reviewed`, `sent-back`, `cleared`, `withdrawn`, `quarantined` or `erased`. A quarantine hides
    /// a withdrawal here, and a legal hold does not show.
    pub state: String,
    /// What it is cleared for.
    pub cleared_for: Vec<String>,
    /// The statement kinds that are still required for clearance.
    pub missing: Vec<String>,
    /// Whether all consent was withdrawn.
    pub withdrawn: bool,
    /// Its manifests whose files are stored.
    pub manifests: Vec<ManifestInfo>,
}

/// A submission, with the status that people are shown.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct SubmissionShown {
    #[serde(flatten)]
    pub submission: SubmissionInfo,
    /// As `state`, but withdrawn work is always `withdrawn`, and work that a legal hold suspends can be `held`.
    #[serde(default)]
    pub status: String,
    /// `quarantined` and `held`, where they apply besides `status`.
    #[serde(default)]
    pub further_statuses: Vec<String>,
}

impl SubmissionShown {
    /// Its status, or its state if an earlier service sent no status.
    #[must_use]
    pub fn current_status(&self) -> &str {
        if self.status.is_empty() { &self.submission.state } else { &self.status }
    }
}

/// A manifest whose files are stored.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ManifestInfo {
    /// Commitment, hex.
    pub commitment: String,
    /// `request` or `deliverable`.
    pub role: String,
    /// Number of files.
    pub files: u64,
    /// Their total size.
    pub bytes: u64,
    /// SHA-256 of the openings, stored as a file, hex.
    pub openings: String,
}

/// One event of a chain of custody.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CustodyInfo {
    /// Position.
    pub index: u64,
    /// Leaf hash, hex.
    pub leaf_hash: String,
    /// Leaf hash of the event before it, about the same subject.
    pub previous: Option<String>,
    /// Thumbprint of the signer's key.
    pub issuer: String,
    /// When the signer says it was issued, RFC 3339.
    pub issued_at: String,
    /// When its batch was committed, by the service's clock, RFC 3339.
    pub logged_at: String,
    /// SHA-256 of the payload, hex.
    pub payload_sha256: String,
    /// Kind of statement; absent once the payload was erased.
    pub kind: Option<String>,
    /// Its contents, as labels and values; absent once the payload was erased.
    pub summary: Option<Vec<(String, String)>>,
    /// The event as a chain-of-custody record: actor, recipient, purpose, authority, tool, digests
    /// before and after, legal holds and disposal.
    #[schema(value_type = Object)]
    pub record: CustodyRecordEvent,
    /// The first timestamp that covers it, if any.
    pub time: Option<TimeStampInfo>,
}

/// A typed record: an entry about a submission that is not linked into its chain of custody.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct RecordInfo {
    /// Position.
    pub index: u64,
    /// When its batch was committed, by the service's clock, RFC 3339.
    pub logged_at: String,
    /// Its contents, as labels and values.
    pub summary: Vec<(String, String)>,
    /// The exact text that its entry commits to.
    pub payload: String,
}

/// Identifies the openings of a manifest.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ManifestRequest {
    /// SHA-256 hash of the openings, previously uploaded as a file, hex.
    pub openings: String,
}

/// Header of an envelope's response that lists, separated by spaces, the members that hold placeholders.
pub const UNANSWERED_HEADER: &str = "attestry-unanswered";

/// What a contractor need not be asked again. Answers are lists of values by question ID.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct ProfileInfo {
    /// The contractor's name, if it is on record.
    pub name: Option<String>,
    /// The further questions of the program, as in `questions.toml`.
    pub further_questions: Vec<String>,
    /// The contractor's latest answers about themselves.
    pub answers: BTreeMap<String, Vec<String>>,
    /// The latest answers about each employer or client, the most recent first.
    pub employers: Vec<BTreeMap<String, Vec<String>>>,
}

impl ProfileInfo {
    /// Puts the parts together.
    #[must_use]
    pub const fn new(
        name: Option<String>,
        further_questions: Vec<String>,
        answers: BTreeMap<String, Vec<String>>,
        employers: Vec<BTreeMap<String, Vec<String>>>,
    ) -> Self {
        Self { name, further_questions, answers, employers }
    }
}

/// The answer to a request to read a submission's files again.
#[doc(hidden)]
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "server", derive(utoipa::ToSchema))]
pub struct RereadInfo {
    /// Whether anything is read again.
    #[serde(rename = "queued")]
    pub is_queued: bool,
    /// The files on which the reader of this node had failed.
    pub files: Vec<FailedFileInfo>,
}

/// A file on which the reader failed.
#[doc(hidden)]
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "server", derive(utoipa::ToSchema))]
pub struct FailedFileInfo {
    /// Its SHA-256, in hex.
    pub sha256: String,
    /// Why, in English.
    pub reason: String,
}
