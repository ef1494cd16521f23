//! Request and response bodies: clearance.

pub mod flags;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::registration::statements::Registered;

/// The purposes to decide on.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ClearRequest {
    /// `training`, `evaluation`, `redistribution`. Defaults to all that the contractor consented
    /// to.
    #[serde(default)]
    pub purposes: Option<Vec<String>>,
}

/// A clearance decision, logged with the rules and facts behind it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClearAnswer {
    /// The purpose.
    pub purpose: String,
    /// Whether the submission is cleared for it.
    pub granted: bool,
    /// Names of the rules that decided.
    pub deciding: Vec<String>,
    /// What blocks clearance; empty if cleared.
    pub missing: Vec<String>,
    /// Where it was logged.
    pub registered: Registered,
}
