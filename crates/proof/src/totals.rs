//! The totals behind a training-data summary, which the service signs beside a release and never in it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{
    cose::{ContentType, SignedStatement},
    hash::Hash,
    payload::{
        fields::{SubmissionId, Timestamp},
        withdrawal::Purpose,
    },
};

/// The `schema` of totals.
pub const SCHEMA: &str = "attestry/training-totals/v1";

/// The keys of [`Dataset::counts`]. Each counts submissions.
pub mod topic {
    /// The contractor declared that personal data remains, or kept a finding of it.
    pub const PERSONAL_DATA_KEPT: &str = "personal-data-kept";
    /// The contractor declared that they removed personal data.
    pub const PERSONAL_DATA_REMOVED: &str = "personal-data-removed";
    /// The contractor declared that they removed other confidential information.
    pub const CONFIDENTIAL_REMOVED: &str = "confidential-removed";
    /// The contractor declared that they put invented values in place of real ones.
    pub const INVENTED_VALUES: &str = "invented-values";
    /// The contractor declared content that someone else made.
    pub const THIRD_PARTY_CONTENT: &str = "third-party-content";
    /// The contractor declared the use of a generative model.
    pub const AI_ASSISTANCE: &str = "ai-assistance";
    /// The contractor declared that they are not the only owner.
    pub const OWNED_BY_OTHERS: &str = "owned-by-others";
    /// The contractor declared that a program scanned the files.
    pub const SCANNED: &str = "scanned";
    /// A reviewer signed an acceptance.
    pub const REVIEWED: &str = "reviewed";
    /// The topics that a release does not reveal.
    pub const CONFIDENTIAL: [&str; 9] = [
        PERSONAL_DATA_KEPT,
        PERSONAL_DATA_REMOVED,
        CONFIDENTIAL_REMOVED,
        INVENTED_VALUES,
        THIRD_PARTY_CONTENT,
        AI_ASSISTANCE,
        OWNED_BY_OTHERS,
        SCANNED,
        REVIEWED,
    ];
    /// The contractor declared that the work was done on the job.
    pub const ON_THE_JOB: &str = "on-the-job";
    /// Followed by a kind of file: the submission has at least one.
    pub const FILE: &str = "file:";
}

/// A number that is known to lie in a range. It is exact if both ends are equal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bounds {
    /// The lower end.
    pub at_least: u64,
    /// The upper end.
    pub at_most: u64,
}

impl std::ops::AddAssign for Bounds {
    fn add_assign(&mut self, other: Self) {
        self.at_least += other.at_least;
        self.at_most += other.at_most;
    }
}

impl std::fmt::Display for Bounds {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { at_least, at_most } = self;
        if at_least == at_most {
            write!(f, "{at_least}")
        } else {
            write!(f, "{at_least} to {at_most}")
        }
    }
}

/// What the service asserts about the data of one model or one release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Totals {
    /// [`SCHEMA`].
    pub schema: String,
    /// The log.
    pub origin: String,
    /// The program whose releases are counted.
    pub program: String,
    /// The model, as its usage records name it; `None` for the totals of a release.
    pub model: Option<String>,
    /// The newest of the releases, which is the subject of the signature.
    pub subject: SubmissionId,
    /// When the totals were made.
    pub as_of: Timestamp,
    /// One for each purpose.
    pub datasets: Vec<Dataset>,
}

/// The submissions that served one purpose, each counted once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dataset {
    /// What the runs did, or what the release is for.
    pub purpose: Purpose,
    /// The versions of the releases, oldest first.
    pub releases: Vec<String>,
    /// The lab's usage records.
    pub usage_records: u64,
    /// Those of a run of another kind than its release is for.
    pub records_against_purpose: u64,
    /// Those that say that the run included suspended, recalled or superseded work.
    pub records_with_recalled: u64,
    /// The earliest date in the records that is possible.
    pub first_used: Option<Timestamp>,
    /// The latest such date.
    pub last_used: Option<Timestamp>,
    /// The submissions.
    pub submissions: u64,
    /// Further members that the lab did not have, or signed that it had removed, at the time of use.
    pub removed_before_use: u64,
    /// Submissions that may have been amended after the release that was used, or could not be read when they were to be counted.
    pub uncounted: u64,
    /// The files of the others.
    pub files: Bounds,
    /// The bytes of those files.
    pub bytes: Bounds,
    /// A period in which all of the others were submitted.
    pub collected: Option<(Timestamp, Timestamp)>,
    /// Submissions by [`topic`].
    pub counts: BTreeMap<String, Bounds>,
    /// Submissions that may no longer be used, by `suspended`, `recalled` or `superseded`.
    pub restricted: BTreeMap<String, u64>,
}

impl Totals {
    /// The totals that are attached to a statement, with their digest and the statement. Nothing is verified.
    #[must_use]
    pub fn in_statement(bytes: &[u8]) -> Option<(Self, Hash, SignedStatement)> {
        let (statement, attached) = SignedStatement::parse(bytes).ok()?;
        let payload =
            attached.payload.filter(|_| statement.header().content_type == ContentType::Pack)?;
        let totals =
            serde_json::from_slice::<Self>(&payload).ok().filter(|it| it.schema == SCHEMA)?;
        Some((totals, Hash::of(&payload), statement))
    }

    /// The model or the release, in words.
    #[must_use]
    pub fn title(&self) -> String {
        let version = self.datasets.first().and_then(|it| it.releases.first());
        match &self.model {
            Some(model) => format!("the model {model}"),
            None => format!(
                "release {} of the program {}",
                version.map_or("", String::as_str),
                self.program
            ),
        }
    }
}
