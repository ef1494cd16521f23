//! Request and response bodies: programs.

use attestry_policy::words::ResidualRisk;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::keys::KeyInfo;

/// A program to create.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenRequest {
    /// Its name. It appears in the log, so choose one that reveals nothing confidential.
    pub name: String,
    /// The clearance policy: `standard`; `reviewed` if reviewers read every file and no scan is
    /// required; or `commissioned` if work that was not done on the job is accepted too.
    #[serde(default = "standard")]
    pub clearance_policy: String,
    /// Maximum residual risk: `none-known`, `low`, `medium`, `high`.
    #[serde(default = "low")]
    pub allowed_risk: String,
    /// Retention period in days, after which legal officers are asked to decide on disposal. None
    /// by default.
    #[serde(default)]
    pub retention_days: Option<u32>,
    /// Title, stored encrypted.
    #[serde(default)]
    pub title: Option<String>,
    /// The client for whom the work is collected, stored encrypted.
    #[serde(default)]
    pub client: Option<String>,
}

/// A program.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ProgramInfo {
    /// Its name.
    pub name: String,
    /// The clearance policy.
    pub clearance_policy: String,
    /// Maximum residual risk.
    pub allowed_risk: String,
    /// Retention period in days; `null` if none is set.
    pub retention_days: Option<u32>,
    /// Unix seconds.
    pub opened_at: i64,
    /// Title.
    pub title: Option<String>,
    /// The client for whom the work is collected.
    pub client: Option<String>,
}

/// A program's rule for original files.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct OriginalsSetting {
    /// Whether contractors and portals may upload files that are not anonymized yet.
    pub allowed: bool,
}

/// A key and its holder.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct MemberInfo {
    /// The key.
    pub key: KeyInfo,
    /// A random ID that all keys of the person share.
    pub person: Option<String>,
    /// Name; absent if unknown or erased.
    pub name: Option<String>,
    /// E-mail address; absent if unknown or erased.
    pub email: Option<String>,
}

fn standard() -> String {
    "standard".into()
}

fn low() -> String {
    ResidualRisk::Low.as_str().into()
}
