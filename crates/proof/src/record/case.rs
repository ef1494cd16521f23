//! What legal officers record in a case besides its signed steps.

use serde::{Deserialize, Serialize};

use crate::payload::{
    case::Means,
    fields::{Date, Digest, KeyId, SubmissionId, Timestamp},
};

/// Changes to a case's file that one officer made together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseEntry {
    pub by: KeyId,
    pub at: Timestamp,
    pub changes: Vec<CaseChange>,
}

/// One change. An empty text removes the earlier one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CaseChange {
    /// The officer who is responsible for the case.
    Owner(Option<KeyId>),
    /// Where the reply goes.
    Address(String),
    /// The last day that the claimant allows for a reply.
    Deadline(Option<Date>),
    /// What the claimant is told a submission is.
    Description { submission: SubmissionId, text: String },
    /// The claimant's exhibit that a submission corresponds to.
    Exhibit { submission: SubmissionId, text: String },
    /// A note that the claimant never gets.
    Note { submission: SubmissionId, text: String },
    /// Whether the claimant learns who a recipient is.
    RecipientName { recipient: KeyId, is_withheld: bool },
    /// `facts` is the hash of the service's own draft at the time, so that a later change of the facts is noticed.
    CoverLetter { text: String, facts: Digest },
    /// The officer downloaded a package for the claimant when the case had this many steps.
    PackageExported { sha256: Digest, steps: usize },
    /// The officer sent the claimant something outside the service.
    Sent(Dispatch),
}

/// A message to the claimant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dispatch {
    pub kind: DispatchKind,
    pub on: Date,
    pub means: Means,
    pub to: String,
    /// The SHA-256 of the package that went with it.
    pub package: Option<Digest>,
    /// How many of the case's steps it told the claimant of.
    pub steps: usize,
}

/// What a message to the claimant is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DispatchKind {
    Acknowledgment,
    /// The decision with its reasons.
    Decision,
    Reply,
}

impl DispatchKind {
    pub const ALL: [Self; 3] = [Self::Acknowledgment, Self::Decision, Self::Reply];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Acknowledgment => "acknowledgment",
            Self::Decision => "decision",
            Self::Reply => "reply",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == text)
    }
}
