//! Request and response bodies: timestamps.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A timestamp authority's confirmation that entries existed by a given time.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct TimeStampInfo {
    /// Size of the timestamped checkpoint. It covers the entries before this position.
    pub size: u64,
    /// The second by which they existed, RFC 3339.
    pub existed_by: String,
    /// Subject of the authority's certificate.
    pub authority: String,
}
