//! Organizations, exclusions and end clients.

use attestry_proof::record::EndClient;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// A company or other body, with its other names.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct OrganizationInfo {
    pub name: String,
    /// The program that recorded it. Those of `operations` apply in every program.
    pub program: String,
    pub aliases: Vec<String>,
    pub former_names: Vec<String>,
    pub subsidiaries: Vec<String>,
    /// Similar names that an officer has said are those of other organizations.
    #[serde(default)]
    pub unrelated: Vec<String>,
    /// Whether this record excludes it.
    pub excluded: bool,
    /// Whether it is excluded in the caller's program, be it through a parent company or by `operations`.
    pub blocked: bool,
}

/// The organizations that apply in the caller's program.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct OrganizationsInfo {
    pub organizations: Vec<OrganizationInfo>,
}

/// What a change does with the names that it gives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OrganizationEdit {
    /// Adds them to those on record.
    #[default]
    Add,
    /// Replaces those on record.
    Replace,
    /// Removes the whole organization.
    Remove,
}

/// A change to one organization, which is created if it is new.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct OrganizationChange {
    /// Its name, or an alias or former name that is on record.
    pub name: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_names: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub subsidiaries: Vec<String>,
    /// Names of the same organization. A record under such a name is merged into this one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub same: Vec<String>,
    /// Similar names of other organizations. Its exclusion does not cover them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unrelated: Vec<String>,
    /// Excludes it, or lifts its exclusion. Without a value, that stays as it is.
    pub excluded: Option<bool>,
    pub edit: OrganizationEdit,
}

/// Changes that are made together or not at all.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OrganizationsRequest {
    pub changes: Vec<OrganizationChange>,
}

/// A submission whose contractor named an excluded organization.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ExcludedWork {
    pub submission: Uuid,
    pub program: String,
    pub status: String,
    /// Whether a release has it. An exclusion does not recall it.
    pub released: bool,
}

/// The outcome of some changes.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct OrganizationsChanged {
    /// The organizations as they are now.
    pub saved: Vec<OrganizationInfo>,
    /// The names of those that were removed.
    pub removed: Vec<String>,
    /// Up to 100 submissions that were done for those of them that are excluded. Each is logged as viewed.
    pub matches: Vec<ExcludedWork>,
    pub matches_total: u64,
    /// The names in `open` that are not excluded.
    pub similar: Vec<String>,
    /// The open questions about the organizations that were saved.
    #[serde(default)]
    pub open: NameQuestions,
}

/// Whether a name is that of a recorded organization. Answer with `same` or `unrelated` in a change to the organization.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct NameQuestion {
    pub organization: String,
    /// A name that a contractor declared, or that of another record.
    pub name: String,
    /// Whether work for that name is excluded meanwhile.
    pub is_excluded: bool,
}

/// The questions that no officer has answered.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct NameQuestions {
    pub questions: Vec<NameQuestion>,
    /// How many excluded organizations were not compared, or only in part, because a request compares at most 50 names.
    pub not_compared: usize,
}

/// What a device needs to test a name against the exclusions without sending it.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct ExclusionDigests {
    pub salt: String,
    /// For each excluded name, the first 16 hex digits of the SHA-256 of the salt and the name's key.
    pub digests: Vec<String>,
    /// The legal forms that a key leaves out.
    pub legal_forms: Vec<String>,
    /// The same for those that are joined to a name without a space.
    pub unspaced_forms: Vec<String>,
    /// What stands between two names in an answer.
    pub separators: Vec<String>,
    /// The keys of words, such as a country, before which a single word is a name.
    pub qualifiers: Vec<String>,
}

/// A contractor's answer about the end client.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EndClientRequest {
    /// `"none"`, `"undisclosed"` or `{"named": NAME}`.
    #[schema(value_type = Value)]
    pub end_client: EndClient,
}

/// What a search by keywords knows about organizations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct NameHints {
    /// The aliases, former names and subsidiaries that were searched for too.
    pub also_searched: Vec<String>,
    /// Similar or related names that were not searched for, the closest first.
    pub suggestions: Vec<String>,
    /// Submissions whose contractor may not say who the end client is.
    pub undisclosed: u64,
    /// Submissions for an employer or client that came without an answer about the end client.
    pub unanswered: u64,
}

impl NameHints {
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
