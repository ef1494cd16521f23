//! Request and response bodies: links.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How long a link is valid.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkRequest {
    /// Seconds, 60 to 86400. Defaults to an hour.
    #[serde(default)]
    pub seconds: Option<u32>,
}

/// A link.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct LinkInfo {
    /// Keep it secret: anyone who has it can download the release in your name.
    pub link: String,
    /// When it expires.
    pub expires_at: String,
}

/// Where links lead, below the service's address.
pub const DOWNLOADS: &str = "/api/v1/downloads/";
