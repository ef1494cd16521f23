//! What the steps of a restore collect: the report for the operator, and the work to suspend.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{
    format::FormatVersion,
    key::Thumbprint,
    payload::fields::{KeyId, MatterId},
};
use uuid::Uuid;

/// What a restore applied again.
#[derive(Clone, Debug, Default, serde::Serialize)]
#[non_exhaustive]
pub struct Recovered {
    /// Withdrawals.
    pub withdrawals: u64,
    /// Legal holds placed.
    pub holds: u64,
    /// Legal holds that could not be placed again. The work that they may have covered is suspended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lost_holds: Vec<MatterId>,
    /// Legal holds released.
    pub hold_releases: u64,
    /// Keys revoked or rotated.
    pub revocations: u64,
    /// Keys enrolled. Their holders' names and addresses are lost.
    pub enrollments: u64,
    /// Lost keys whose replacement is undone. Their work is suspended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undone_replacements: Vec<KeyId>,
    /// Replacement keys that were revoked later. They cannot be enrolled again.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub revoked_replacements: Vec<KeyId>,
    /// Keys that single sign-on had suspended.
    #[serde(skip_serializing_if = "is_zero")]
    pub suspended_keys: u64,
    /// Keys that single sign-on had reinstated.
    #[serde(skip_serializing_if = "is_zero")]
    pub reinstated_keys: u64,
    /// Programs whose requirement of a recent sign-in was set, changed or removed.
    #[serde(skip_serializing_if = "is_zero")]
    pub sign_in_requirements: u64,
    /// Bans that were lifted.
    #[serde(skip_serializing_if = "is_zero")]
    pub lifted_bans: u64,
    /// Erasure orders.
    pub erasures: u64,
    /// Submissions that are suspended until a legal officer releases them.
    pub suspended: u64,
    /// The cases that suspend them.
    pub cases: Vec<MatterId>,
    /// The cases in which officers follow up the recipients of erased work, because the cases that erased it are lost.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub follow_up: Vec<MatterId>,
    /// By program, the case that a legal officer must close before releases and downloads resume.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub checks: BTreeMap<String, MatterId>,
    /// Contractors to whom an e-mail about the loss is queued.
    #[serde(skip_serializing_if = "is_zero")]
    pub notified_contractors: u64,
    /// Downloaded releases that are lost, and recalled.
    #[serde(skip_serializing_if = "is_zero")]
    pub lost_releases: u64,
    /// The submissions in them that are lost too.
    #[serde(skip_serializing_if = "is_zero")]
    pub lost_submissions: u64,
    /// The format version to which the succession raised the log, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raised_format: Option<FormatVersion>,
}

const fn is_zero(count: &u64) -> bool {
    *count == 0
}

/// Restored work that a lost statement may have restricted.
#[derive(Debug, Default)]
pub(crate) struct Doubtful {
    pub everything: bool,
    pub programs: BTreeSet<String>,
    pub submissions: BTreeSet<Uuid>,
    /// Work whose withdrawal could not be logged again.
    pub withdrawn: BTreeSet<Uuid>,
    /// Work whose contractor has no valid key, because a replacement was undone.
    pub keyless: BTreeSet<Uuid>,
    /// Work that was amended, or whose acceptance was reversed.
    pub changed: BTreeSet<Uuid>,
    /// For each key that an undone replacement enrolled, and each key that it was rotated to, the lost key.
    pub stand_ins: BTreeMap<Thumbprint, Thumbprint>,
    /// The ground of the claim, for those that one quarantined.
    pub grounds: BTreeMap<Uuid, String>,
}

impl Doubtful {
    /// The key by which the restored log knows this key's holder.
    pub(super) fn restored_key(&self, key: Thumbprint) -> Thumbprint {
        self.stand_ins.get(&key).copied().unwrap_or(key)
    }
}
