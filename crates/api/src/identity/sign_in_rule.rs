//! A program's requirement of a recent sign-in, and the keys that single sign-on restricts.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How recently a program's staff must have signed in through the identity provider.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SignInRule {
    /// From 1 to 2,160 hours, or null for no requirement.
    // Required, so that a misspelled name does not remove the requirement.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required)]
    pub within_hours: Option<u32>,
}

/// The requirement, and its effect now.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct SignInStatus {
    /// Null if there is no requirement.
    pub within_hours: Option<u32>,
    /// The staff roles to which a requirement applies: those that the provider's groups can grant in this program.
    pub roles: Vec<String>,
    /// The other staff roles.
    pub exempt_roles: Vec<String>,
    /// Thumbprints of the keys whose roles the provider did not grant at their holder's last sign-in.
    pub suspended: Vec<String>,
    /// Thumbprints of the other keys whose holders must sign in before they can act.
    pub overdue: Vec<String>,
}
