//! Request and response bodies: explained.

use attestry_policy::{
    access::{Action, KeyId},
    words::{Role, State},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A decision, with the rules and facts behind it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ExplainAnswer {
    /// Digest of the policy bundle, hex.
    pub policy_sha256: String,
    /// The engine that decided.
    pub engine: String,
    /// The action.
    pub action: String,
    /// Whether it is allowed.
    pub allowed: bool,
    /// Names of the rules that decided.
    pub deciding: Vec<String>,
    /// If no rule allowed it: the rules that allow it in other situations.
    pub near: Vec<String>,
    /// Why the rules could not be evaluated.
    pub fault: Option<String>,
    /// Every rule about the action.
    pub rules: Vec<RuleInfo>,
    /// The facts. People appear as numbers, because only their identity with each other matters.
    pub request: RequestInfo,
}

/// A rule and its outcome for one request.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RuleInfo {
    /// Its name.
    pub id: String,
    /// `permit` or `forbid`.
    pub effect: String,
    /// `applies`, `does-not-apply`, `failed` or `not-asked`.
    pub outcome: String,
    /// Whether it is one of those that decided.
    pub decided: bool,
    /// A one-sentence description.
    pub says: Option<String>,
    /// File of the bundle.
    pub file: String,
    /// Line, counted from 1.
    pub line: usize,
}

/// The facts available to the rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RequestInfo {
    /// The principal; absent for an anonymous visitor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub who: Option<HolderInfo>,
    /// The action.
    #[schema(value_type = String, example = "review")]
    pub action: Action,
    /// The resource.
    pub what: TargetInfo,
    /// The other officer, where two are needed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub second_officer: Option<HolderInfo>,
}

/// A key and its holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct HolderInfo {
    /// Thumbprint.
    #[schema(value_type = String)]
    pub key: KeyId,
    /// The holder's roles.
    #[schema(value_type = Vec<String>)]
    pub roles: Vec<Role>,
    /// The program.
    pub program: String,
    /// Whether the key is revoked.
    #[serde(default)]
    pub revoked: bool,
    /// Who holds it; absent if unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<String>,
    /// The lost key that it replaces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub replaces: Option<KeyId>,
}

/// The resource of an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub enum TargetInfo {
    /// The log.
    Log {
        /// Whether entries are public.
        public_entries: bool,
    },
    /// A program.
    Program {
        /// Its name.
        name: String,
    },
    /// A key and its holder.
    Member(HolderInfo),
    /// A submission.
    Submission(WorkInfo),
}

/// A submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WorkInfo {
    /// Its ID.
    pub id: String,
    /// Key that owns it now.
    #[schema(value_type = String)]
    pub owner: KeyId,
    /// Who holds that key; absent if unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_person: Option<String>,
    /// Its program.
    pub program: String,
    /// Whether all consent was withdrawn.
    #[serde(default)]
    pub withdrawn: bool,
    /// Whether it is on legal hold.
    #[serde(default)]
    pub held: bool,
    /// Its status.
    #[schema(value_type = String, example = "attested")]
    pub state: State,
}
