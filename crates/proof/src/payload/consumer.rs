//! `release-received`, `purge-confirmed` and `use`: what consumers say about a release that they have.
//!
//! The release is known by its id and by the leaf hash of the statement that made it.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{
    case::Concerned,
    envelope::Tool,
    error::{FieldProblem, PayloadError},
    fields::{Date, Digest, MatterId, SubmissionId, Timestamp, count},
    kind::StatementKind,
    statement::OfficialBody,
    summary::Summary,
    text::{Line, Passage},
    words::words,
};
use crate::{cose::Subject, release::MAX_MEMBERS};

/// Most submissions that one statement names.
pub const MAX_NAMED: usize = 1_000;

/// A release arrived, and was verified where it arrived.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ReleaseReceived {
    /// The release; equals the subject of the statement's header.
    pub release: MatterId,
    /// Leaf hash of the statement that made it.
    pub stated: Digest,
    /// Members that are there and verified.
    pub members: u64,
    /// Their files.
    pub files: u64,
    /// Size of the log as of which they were verified.
    pub as_of: u64,
    /// The program that verified them.
    pub verifier: Tool,
}

/// Submissions of a release were removed where it was delivered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PurgeConfirmed {
    /// The release; equals the subject of the statement's header.
    pub release: MatterId,
    /// Leaf hash of the statement that made it.
    pub stated: Digest,
    /// The takedown case that asked for it, if it is known.
    pub case: Option<MatterId>,
    /// What was removed.
    pub removed: Removed,
    /// Other copies of the files.
    pub copies: Leftover,
    /// Backups that had them.
    pub backups: Leftover,
    /// What was made from them: indexes, features, models.
    pub derived: Leftover,
    /// When the last of it was removed.
    pub purged_at: Timestamp,
}

/// Submissions that were removed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Removed {
    /// These, in ascending order, each once, at least one.
    Submissions(Vec<SubmissionId>),
    /// Those of a list that is kept elsewhere, written as that of a case.
    List(Concerned),
}

/// What is left in one kind of place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Leftover {
    /// There never were any.
    None,
    /// They are gone.
    Gone,
    /// Some remain.
    Remains(Remains),
}

/// What remains, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Remains {
    /// Which.
    pub what: Line,
    /// Why they were not removed.
    pub why: Passage,
    /// By when they will be gone, if they will.
    pub until: Option<Date>,
}

/// A run that used a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Use {
    /// The release; equals the subject of the statement's header.
    pub release: MatterId,
    /// Leaf hash of the statement that made it.
    pub stated: Digest,
    /// What the consumer calls the run.
    pub run: Line,
    /// What kind of run it is.
    pub kind: RunKind,
    /// The model that was evaluated or trained.
    pub model: Line,
    /// When the release was used.
    pub used_at: Timestamp,
    /// SHA-256 of the file with its results, if it left one.
    pub results: Option<Digest>,
    /// What of the release it used.
    pub members: UsedMembers,
}

words! {
    /// What kind of run used a release.
    RunKind {
        /// A model was measured.
        Evaluation = "evaluation",
        /// A model was trained.
        Training = "training",
    }
}

/// What of a release a run used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum UsedMembers {
    /// Every member, or more of them than a statement can name.
    All,
    /// These and no others, in ascending order, each once, at least one.
    Only(Vec<SubmissionId>),
}

impl UsedMembers {
    /// The submissions named; none where all were used.
    #[must_use]
    pub fn named(&self) -> &[SubmissionId] {
        match self {
            Self::All => &[],
            Self::Only(named) => named,
        }
    }
}

impl PurgeConfirmed {
    /// Where something remains, and what.
    pub fn remaining(&self) -> impl Iterator<Item = (&'static str, &Remains)> {
        let places = [
            ("copies", &self.copies),
            ("backups", &self.backups),
            ("made from them", &self.derived),
        ];
        places.into_iter().filter_map(|(place, left)| match left {
            Leftover::Remains(remains) => Some((place, remains)),
            Leftover::None | Leftover::Gone => None,
        })
    }
}

impl OfficialBody for ReleaseReceived {
    const KIND: StatementKind = StatementKind::ReleaseReceived;

    fn subject(&self) -> Subject {
        Subject::Submission(self.release.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        let max = MAX_MEMBERS as u64;
        if !(1..=max).contains(&self.members) {
            let problem = FieldProblem::Range { found: self.members, min: 1, max };
            return Err(PayloadError::field("body.members", problem));
        }
        if self.files < self.members {
            return Err(PayloadError::field("body.files", FieldProblem::Contradiction));
        }
        Ok(())
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Release", self.release);
        summary.add("Created by the statement", self.stated);
        summary.add("Members verified", self.members);
        summary.add("Files verified", self.files);
        summary.add("As of log size", self.as_of);
        summary.add("Verified with", &self.verifier);
    }
}

impl OfficialBody for PurgeConfirmed {
    const KIND: StatementKind = StatementKind::PurgeConfirmed;

    fn subject(&self) -> Subject {
        Subject::Submission(self.release.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        match &self.removed {
            Removed::Submissions(named) => ascending("body.removed.submissions", named),
            Removed::List(list) => list.validate("body.removed.list"),
        }
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Release", self.release);
        summary.add("Created by the statement", self.stated);
        summary.add_some("Case", self.case.as_ref());
        match &self.removed {
            Removed::Submissions(named) => summary.add_each("Deleted submission", named),
            Removed::List(list) => summary.add("Deleted submissions", list),
        }
        summary.add("Other copies", &self.copies);
        summary.add("Backups", &self.backups);
        summary.add("Derived data", &self.derived);
        summary.add("Deleted at", self.purged_at);
    }
}

impl OfficialBody for Use {
    const KIND: StatementKind = StatementKind::Use;

    fn subject(&self) -> Subject {
        Subject::Submission(self.release.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        match &self.members {
            UsedMembers::All => Ok(()),
            UsedMembers::Only(named) => ascending("body.members.only", named),
        }
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Release", self.release);
        summary.add("Created by the statement", self.stated);
        summary.add("Run", &self.run);
        summary.add("Kind of run", self.kind);
        summary.add("Model", &self.model);
        summary.add("Used at", self.used_at);
        summary.add_some("Results SHA-256", self.results.as_ref());
        match &self.members {
            UsedMembers::All => summary.add("Members used", "all"),
            UsedMembers::Only(named) => summary.add_each("Member used", named),
        }
    }
}

fn ascending(field: &'static str, named: &[SubmissionId]) -> Result<(), PayloadError> {
    count(field, named.len(), 1, MAX_NAMED)?;
    match named.is_sorted_by(|a, b| a.0 < b.0) {
        true => Ok(()),
        false => Err(PayloadError::field(field, FieldProblem::Unsorted)),
    }
}

impl fmt::Display for Leftover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("there were none"),
            Self::Gone => f.write_str("gone"),
            Self::Remains(remains) => write!(f, "some remain: {remains}"),
        }
    }
}

impl fmt::Display for Remains {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.what)?;
        if let Some(until) = self.until {
            write!(f, ", until {until}")?;
        }
        write!(f, ". Why: {}", self.why)
    }
}
