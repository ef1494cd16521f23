//! Request and response bodies: releases.

pub mod agreements;
pub mod links;
pub mod uses;
pub mod withdrawals;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The most members that one download may ask for again.
#[doc(hidden)]
pub const AGAIN_MAX: usize = 150;

/// A release to create.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReleaseRequest {
    /// Its version, unique within the program: `a-z 0-9 . -`.
    pub version: String,
    /// What members are cleared for: `training`, `evaluation`, `redistribution`.
    pub purpose: String,
    /// Its name, visible to everyone who reads the log. Defaults to the program's name.
    #[serde(default)]
    pub name: Option<String>,
    /// Filters that a cleared submission must all match, such as `occupation:13-20 file:pdf
    /// hours:8..40 attested:2026-01-01..`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub select: Option<String>,
    /// Only these submissions, if they are cleared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub submissions: Option<BTreeSet<Uuid>>,
}

/// A release.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ReleaseInfo {
    /// Its ID.
    pub id: Uuid,
    /// The program whose submissions it lists.
    pub program: String,
    /// Its name.
    pub name: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: String,
    /// Number of members.
    pub count: u64,
    /// Commitment over the members, hex.
    pub commitment: String,
    /// The log size at which its members were evaluated.
    pub judged_at: u64,
    /// When it was created.
    pub created_at: String,
    /// Position of its statement.
    pub index: u64,
    /// Leaf hash of its statement, hex.
    pub leaf: String,
    /// Leaf hash of the previous release for this program and purpose, hex.
    pub previous: Option<String>,
}
