//! What the contractor decided about the items that remain in anonymized copies, and what the second reader quoted.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The decisions about some files of a submission.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct DecisionsRequest {
    pub files: Vec<FileDecisions>,
}

/// The decisions about one stored file. Each list has at most 200 texts of at most 240 bytes, which occur in the file.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct FileDecisions {
    /// The file's SHA-256, hex.
    pub sha256: String,
    /// Listed items that stay without a decision.
    pub undecided: Vec<String>,
    /// How many further items are undecided.
    pub undecided_others: usize,
    /// Listed items that the contractor chose to keep.
    pub kept: Vec<String>,
    /// The stand-ins in the file.
    pub stand_ins: Vec<String>,
    /// What the service returned when its second reader read this file, or an earlier copy of the same original.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reading: Option<String>,
}

/// The decisions about the current files of a submission.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct DecisionsInfo {
    /// Without empty files, extracted text and the history of repositories.
    pub files: Vec<FileDecisionsInfo>,
}

/// What is known of one file.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FileDecisionsInfo {
    pub path: String,
    /// How many items are undecided; `null` if the contractor's tool sent no decisions.
    pub undecided_count: Option<usize>,
    /// Those of them that can be quoted.
    pub undecided: Vec<String>,
    pub kept: Vec<String>,
    /// What the second reader read: `all`, `part`, `earlier-copy` or `nothing`.
    pub read: String,
    /// Whether it gave a guess at the client of this very file, right or wrong. The guess is not kept.
    #[serde(default)]
    pub recognized: bool,
    /// What it quoted, as far as the file has it.
    pub passages: Vec<PassageInfo>,
}

/// A passage that the second reader quoted.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct PassageInfo {
    pub quote: String,
    /// `identifies-client`, `trade-secret`, `privileged-advice` or `nonpublic-financial`.
    pub kind: String,
}

/// A program's rule for undecided items.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct DecisionsSetting {
    /// Whether work can be submitted and accepted only if nothing in it is undecided.
    pub required: bool,
}

/// A program's rule for work that the second reader recognized or did not read in full.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ApprovalSetting {
    /// Whether such work is cleared only after a legal officer's approval.
    pub required: bool,
}

/// Whether the current version of a submission needs or has that approval.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = WorkApprovalInfo)]
pub struct ApprovalInfo {
    /// The position of its redaction check in the log.
    pub version: u64,
    /// How many of its files the second reader recognized, and how many it did not read in full.
    pub recognized: u64,
    pub unread: u64,
    /// The key ID of the officer who approved it. An approval by a key that has ended does not count.
    pub approved_by: Option<String>,
    pub is_waiting: bool,
}

/// An officer's approval.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = WorkApprovalRequest)]
pub struct ApprovalRequest {
    /// The `version` that the officer looked at.
    pub version: u64,
}

/// The accepted submissions that wait for approval.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AwaitingApproval {
    pub submissions: Vec<uuid::Uuid>,
}
