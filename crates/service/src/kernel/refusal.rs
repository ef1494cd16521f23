//! Why a request was refused: by a policy, a quota or a restriction on the key.

use attestry_policy::access::Action;
use attestry_proof::hash::Hash;

/// The name under which too many requests or drafts are refused, in place of a policy's rule.
pub const RATE_RULE: &str = "quota-requests";

/// The same for too many stored bytes.
pub const STORAGE_RULE: &str = "quota-storage";

/// The name under which dual control refuses, in place of a policy's rule.
pub const DUAL_CONTROL_RULE: &str = "dual-control";

/// Introduces the rules that came closest, if none allowed a request.
pub(super) const NEAREST_RULES: &str = "no rule allows it in this case; relevant rules: ";

/// Why a request was denied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The requested action.
    pub action: Action,
    /// The digest of the policy bundle that decided.
    pub bundle: Hash,
    /// Names of the rules that decided.
    pub rules: Vec<String>,
    /// Their descriptions or, if no rule permitted the action, those of the closest rules.
    pub says: String,
}

impl Refusal {
    /// The rules' descriptions, without the introduction.
    pub(crate) fn rule_text(&self) -> &str {
        self.says.strip_prefix(NEAREST_RULES).unwrap_or(&self.says)
    }

    /// Whether a quota refused, and not a policy.
    #[doc(hidden)]
    #[must_use]
    pub fn is_over_quota(&self) -> bool {
        self.rules == [RATE_RULE] || self.rules == [STORAGE_RULE]
    }
}

impl std::fmt::Display for Refusal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.is_over_quota() || Restriction::behind(self).is_some() {
            return f.write_str(&self.says);
        }
        write!(f, "{} is not allowed ({}): {}", self.action, self.rules.join(", "), self.says)
    }
}

/// Why a valid key cannot use its roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Restriction {
    Suspended,
    SignInOverdue,
}

impl Restriction {
    /// The name of the rule in a refusal, and of its problem type.
    #[must_use]
    pub const fn rule(self) -> &'static str {
        match self {
            Self::Suspended => "key-suspended",
            Self::SignInOverdue => "sign-in-required",
        }
    }

    pub(crate) fn behind(refusal: &Refusal) -> Option<Self> {
        [Self::Suspended, Self::SignInOverdue].into_iter().find(|it| refusal.rules == [it.rule()])
    }

    /// Whether it bars an action that needs no staff role. Withdrawals, recalls and answers to legal holds are never barred.
    pub(super) const fn bars(self, action: Action) -> bool {
        match action {
            // The new key would escape a suspension, and would inherit only the remaining roles.
            Action::RotateKey => true,
            Action::Attest | Action::Upload | Action::RecordManifest | Action::DownloadRelease => {
                matches!(self, Self::Suspended)
            }
            _ => false,
        }
    }
}
