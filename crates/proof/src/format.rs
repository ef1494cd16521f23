//! Format versions: what a log may contain, so that the tools of earlier releases can read it.
//!
//! Every difference between the versions is listed here. Code that writes bytes asks this module, and names no version itself.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::payload::{
    Payload,
    flags::Flag,
    governance::AdminEvent,
    hold::{HeldByQuery, HoldScope},
};

/// The format version of a log or a generated file. A later service may report one above [`Self::LATEST`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FormatVersion(pub u32);

/// Something that the tools of an earlier format version reject or misread.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// Attestations of schema 2.
    OptionalAnswers,
    /// Flags as facts of a clearance decision.
    Flags,
    Waiver,
    /// The `recall` member of a status.
    Recall,
    ArrivalDate,
    Succession,
    /// A replacement key attests to a submission of the lost key.
    ReplacementAttests,
    /// `files.jsonl`, `.gitattributes` and the further columns of `tasks.jsonl` in a release.
    LoaderFiles,
    /// One audit pack for a case, a hold, a person, a release or several submissions.
    CombinedPacks,
    Inviter,
    RotationSignatures,
    Originals,
    DualControl,
    AdminRecovery,
    TokenEvent,
    EmptyKeywordHold,
    NotOnTheJob,
    NewKeys,
    /// Earlier versions of the work in an audit pack.
    EarlierVersions,
    /// Extracted text, and the load file's columns for review platforms.
    Productions,
    /// Rows of `tasks.jsonl` that move to the top.
    TaskOrder,
    RoleColumn,
}

impl Feature {
    /// The first version that has it.
    #[must_use]
    pub const fn since(self) -> FormatVersion {
        match self {
            Self::OptionalAnswers
            | Self::Flags
            | Self::Waiver
            | Self::Recall
            | Self::ArrivalDate
            | Self::Succession
            | Self::ReplacementAttests
            | Self::LoaderFiles
            | Self::CombinedPacks => FormatVersion(2),
            _ => FormatVersion(3),
        }
    }

    const fn description(self) -> &'static str {
        match self {
            Self::OptionalAnswers => "an attestation of schema 2",
            Self::Flags => "a decision about flags",
            Self::Waiver => "waiving a flag",
            Self::Recall => "a recall from single releases",
            Self::ArrivalDate => "recording the day on which a counter-notice arrived",
            Self::Succession => "continuing the log under a new name",
            Self::ReplacementAttests => "amending work that a lost key submitted",
            Self::LoaderFiles => "adding files for dataset loaders to a release",
            Self::CombinedPacks => "an audit pack of several submissions",
            Self::Inviter => "naming the inviter of a key",
            Self::RotationSignatures => "a rotation that both keys sign",
            Self::Originals => "stating whether the original files were uploaded",
            Self::DualControl => "dual control",
            Self::AdminRecovery => "recovering an administrator",
            Self::TokenEvent => "publishing the issue of a service token",
            Self::EmptyKeywordHold => "a legal hold by keywords that match no submission yet",
            Self::NotOnTheJob => "waiving the flag not-on-the-job",
            Self::NewKeys => "replacing the log's keys",
            Self::EarlierVersions => "exporting earlier versions of the work",
            Self::Productions => "exporting for a review platform",
            Self::TaskOrder => "reordering tasks.jsonl",
            Self::RoleColumn => "reading roles from a Role column",
        }
    }

    /// The latest feature that a payload uses, if any.
    fn of(payload: &Payload) -> Option<Self> {
        Self::of_version_3(payload).or_else(|| Self::of_version_2(payload))
    }

    fn of_version_2(payload: &Payload) -> Option<Self> {
        match payload {
            Payload::Clearance(decision) => decision.flags().map(|_| Self::Flags),
            Payload::Review(_) => payload.waiver().map(|_| Self::Waiver),
            Payload::Status(status) => status.recall().map(|_| Self::Recall),
            Payload::CaseStep(step) => step.arrived_on().map(|_| Self::ArrivalDate),
            Payload::Genesis(_) => payload.succession().map(|_| Self::Succession),
            _ => payload.has_schema_2().then_some(Self::OptionalAnswers),
        }
    }

    fn of_version_3(payload: &Payload) -> Option<Self> {
        let is_new_flag = |flag: &str| flag == Flag::NotOnTheJob.as_str();
        match payload {
            Payload::KeyEnrolled(entry) => entry.invitation().map(|_| Self::Inviter),
            Payload::KeyRotated(entry) => entry.signatures().map(|_| Self::RotationSignatures),
            Payload::RedactionCheck(_) => payload.originals().map(|_| Self::Originals),
            Payload::Genesis(_) => payload.succession()?.new_keys().map(|_| Self::NewKeys),
            Payload::Policy(entry) => Some(match entry.event()? {
                AdminEvent::DualControl { .. } | AdminEvent::EraseIdentity { .. } => {
                    Self::DualControl
                }
                AdminEvent::AdminRecovery { .. } => Self::AdminRecovery,
                AdminEvent::ServiceToken { .. } => Self::TokenEvent,
            }),
            Payload::Hold(hold) => match &hold.body().scope {
                HoldScope::Query(HeldByQuery { submissions, .. }) if submissions.is_empty() => {
                    Some(Self::EmptyKeywordHold)
                }
                _ => None,
            },
            // Earlier tools do not raise the flag when they replay a decision.
            Payload::Clearance(decision) => {
                let mut raised = decision.flags()?.adverse_answers.iter();
                raised.any(|flag| is_new_flag(flag.as_str())).then_some(Self::NotOnTheJob)
            }
            Payload::Review(_) => {
                let mut waived = payload.waiver()?.accepted_findings.iter();
                waived.any(|it| is_new_flag(it.finding.as_str())).then_some(Self::NotOnTheJob)
            }
            _ => None,
        }
    }
}

/// A feature needs a later format version than the log has.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{} needs format version {needed}, and this log is at version {found}; its operator can raise that with: \
     attestry format --raise {needed}",
    feature.description(), needed = feature.since()
)]
pub struct Unsupported {
    /// What was asked for.
    pub feature: Feature,
    /// The log's version.
    pub found: FormatVersion,
}

/// How the service logs a payload of its own.
#[doc(hidden)]
#[derive(Clone, Debug)]
pub enum Placement {
    /// As a statement.
    Statement(Payload),
    /// Inside a [`crate::record::TypedRecord`], which earlier tools pass over.
    Record(Payload),
}

impl FormatVersion {
    /// The earliest version that this release writes.
    pub const EARLIEST: Self = Self(1);
    /// The latest version that this release knows. New logs start at it.
    pub const LATEST: Self = Self(3);

    /// The first version that defines everything in a payload.
    #[must_use]
    pub fn of(payload: &Payload) -> Self {
        Feature::of(payload).map_or(Self::EARLIEST, Feature::since)
    }

    #[doc(hidden)]
    #[must_use]
    pub fn supports(self, feature: Feature) -> bool {
        self >= feature.since()
    }

    #[doc(hidden)]
    pub fn require(self, feature: Feature) -> Result<(), Unsupported> {
        if self.supports(feature) { Ok(()) } else { Err(Unsupported { feature, found: self }) }
    }

    /// Refuses a payload that this version does not define.
    #[doc(hidden)]
    pub fn admit(self, payload: &Payload) -> Result<(), Unsupported> {
        Feature::of(payload).map_or(Ok(()), |feature| self.require(feature))
    }

    /// Gives a payload the form that this version defines, where that loses only evidence or detail. Call it before signing.
    #[must_use]
    pub fn fit(self, payload: Payload) -> Payload {
        if self.admit(&payload).is_ok() {
            return payload;
        }
        let payload = match payload {
            Payload::KeyEnrolled(entry) => entry.without_evidence().into(),
            Payload::KeyRotated(entry) => entry.without_evidence().into(),
            Payload::RedactionCheck(check) => check.without_originals().into(),
            Payload::Status(status) => status.without_recall().into(),
            other => other,
        };
        match self.supports(Feature::OptionalAnswers) {
            true => payload,
            false => payload.in_schema_1().unwrap_or(payload),
        }
    }

    /// Decides how the service logs a payload of its own.
    #[doc(hidden)]
    pub fn place(self, payload: Payload) -> Result<Placement, Unsupported> {
        let payload = self.fit(payload);
        match self.admit(&payload) {
            Ok(()) => Ok(Placement::Statement(payload)),
            // No reader of the log acts on these. A decision takes effect through the status that follows it.
            Err(Unsupported {
                feature: Feature::TokenEvent | Feature::Flags | Feature::NotOnTheJob,
                ..
            }) => Ok(Placement::Record(payload)),
            Err(unsupported) => Err(unsupported),
        }
    }
}

impl fmt::Display for FormatVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Accepts the versions that this release writes.
impl FromStr for FormatVersion {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (earliest, latest) = (Self::EARLIEST, Self::LATEST);
        let version =
            text.trim().parse().ok().map(Self).filter(|it| (earliest..=latest).contains(it));
        version.ok_or_else(|| {
            format!("this release writes the format versions {earliest} to {latest}")
        })
    }
}
