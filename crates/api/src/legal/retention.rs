//! Request and response bodies: retention.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A program's retention period.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RetentionRequest {
    /// Days from the contractor's last attestation, 1 to 36525; `null` for no limit.
    pub days: Option<u32>,
}

/// The retention period that was set.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RetentionSet {
    /// The program.
    pub program: String,
    /// Retention period in days; `null` if none is set.
    pub days: Option<u32>,
}

/// A program's submissions that are due for disposal soon.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RetentionInfo {
    /// The program.
    pub program: String,
    /// Retention period in days; `null` if none is set.
    pub days: Option<u32>,
    /// The list covers everything due by this time.
    pub until: String,
    /// Oldest first.
    pub due: Vec<DueInfo>,
}

/// A submission that is due for disposal soon.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct DueInfo {
    /// The submission.
    pub submission: Uuid,
    /// When its retention period expires.
    pub due: String,
    /// Whether it is on legal hold. Disposal waits until the hold is released.
    pub held: bool,
    /// An open case about it, which decides what happens to it.
    pub case: Option<Uuid>,
}
