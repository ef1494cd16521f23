//! Request and response bodies: recipients.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A downloaded release, and the status of the deletion request for it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AskedInfo {
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// Its ID.
    pub release: Uuid,
    /// `due`, `sent`, `acknowledged`, `purge-confirmed`, `failed` or `escalated`.
    pub state: String,
    /// When it entered this state.
    pub since: String,
    /// Position of the deletion confirmation.
    pub confirmed_index: Option<u64>,
}

/// A recipient with a copy of content that a case takes down.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RecipientInfo {
    /// Their key.
    pub key: String,
    /// The release that they downloaded.
    #[serde(flatten)]
    pub asked: AskedInfo,
    /// Why the notification failed, or why an officer must follow up.
    pub problem: Option<String>,
    /// The copies that they report as remaining, and why.
    pub remains: Vec<String>,
    /// The latest escalation.
    pub escalation: Option<EscalationInfo>,
}

/// The escalation of a recipient who has not confirmed deletion.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct EscalationInfo {
    /// Key of the officer.
    pub officer: String,
    /// Why, and what was done.
    pub reason: String,
}

/// A deletion request to the caller.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RemovalInfo {
    /// The case that requests the deletion.
    pub case: Uuid,
    /// The release.
    #[serde(flatten)]
    pub asked: AskedInfo,
    /// The first 1,000 submissions to delete. The log has the full list.
    pub submissions: Vec<Uuid>,
}

/// The reason for an escalation.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EscalateRequest {
    /// What was done, for the other officers. It is stored encrypted.
    pub reason: String,
}
