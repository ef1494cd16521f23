//! What a monitor reports.

use attestry_proof::key::Thumbprint;
use serde::Serialize;

/// Most findings of each severity that one run lists. The rest are counted.
const LISTED_MAX: usize = 10_000;

/// How much a finding matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// An ordinary event that a member wants to know of.
    Notice,
    /// Allowed, but it rests on someone's word.
    Warning,
    /// An honest service does not log this.
    Problem,
}

/// What a finding is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Kind {
    /// A staff role was granted.
    RoleGranted,
    /// A lost key was replaced, or the operator invited an administrator.
    Recovery,
    /// A key was rotated.
    Rotation,
    /// A key was revoked.
    Revocation,
    /// The monitoring member's key was enrolled, or was named as an inviter or approver.
    OwnKey,
    /// Dual control was turned on, an identity was erased, or a service account got a token.
    Administration,
    /// The log was restored under a new origin.
    Succession,
    /// A contractor's statement about cleared work was not followed by a status.
    StatusMissing,
    /// A signature does not verify.
    BadSignature,
    /// A public payload is missing or invalid.
    InvalidPayload,
    /// A key signed, or received, what it was not entitled to.
    NotEntitled,
    /// Dual control was not observed.
    DualControlBypassed,
    /// A public payload needs a later version of the monitor.
    UnknownFormat,
}

/// One thing that a monitor reports.
#[derive(Clone, Debug, Serialize)]
pub struct Finding {
    /// The entry.
    pub index: u64,
    /// How much it matters.
    pub severity: Severity,
    /// What it is about.
    pub kind: Kind,
    /// In plain words.
    pub text: String,
}

/// The findings of one run.
#[derive(Debug, Default)]
pub struct Findings {
    /// The monitoring member's key.
    pub(super) own: Option<Thumbprint>,
    listed: Vec<Finding>,
    /// By severity.
    counts: [usize; 3],
}

impl Findings {
    /// None yet, for the member with this key.
    #[must_use]
    pub fn new(own: Option<Thumbprint>) -> Self {
        Self { own, ..Self::default() }
    }

    /// Adds one.
    pub fn add(&mut self, severity: Severity, index: u64, kind: Kind, text: String) {
        self.counts[severity as usize] += 1;
        if self.count(severity) <= LISTED_MAX {
            self.listed.push(Finding { index, severity, kind, text });
        }
    }

    pub(super) fn problem(&mut self, index: u64, kind: Kind, text: String) {
        self.add(Severity::Problem, index, kind, text);
    }

    /// How many there are of this severity, listed or not.
    #[must_use]
    pub const fn count(&self, severity: Severity) -> usize {
        self.counts[severity as usize]
    }

    /// Those that are listed, in log order.
    #[must_use]
    pub fn listed(&self) -> Vec<&Finding> {
        let mut listed: Vec<&Finding> = self.listed.iter().collect();
        listed.sort_by_key(|finding| finding.index);
        listed
    }
}
