//! Request and response bodies: statements.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::problem::Problem;

/// A statement's position in the log.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Registered {
    /// Position.
    pub index: u64,
    /// COSE receipt, base64.
    pub receipt: String,
    /// Whether this request appended it; `false` if it was logged before.
    pub appended: bool,
}

/// The result for one statement of a batch.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BulkResult {
    /// It is logged.
    Registered(Registered),
    /// It was rejected; the others are not affected.
    #[schema(value_type = Problem)]
    Refused(serde_json::Value),
}
