//! Request and response bodies: uses.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The identifiers of a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseName {
    /// Its ID.
    pub id: Uuid,
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: String,
    /// Leaf hash of its statement, hex. Statements about the release refer to it.
    pub leaf: String,
}

/// The run that a statement belongs to. The scoring harness adds `/started`, `/judge`, `/expert` and numbers to a run's name.
#[doc(hidden)]
#[must_use]
pub fn run_of(name: &str) -> &str {
    let name = name
        .rsplit_once('/')
        .filter(|(_, last)| last.parse::<u32>().is_ok())
        .map_or(name, |(rest, _)| rest);
    ["/started", "/judge", "/expert"].iter().find_map(|it| name.strip_suffix(it)).unwrap_or(name)
}

/// Whether a statement names someone who grades a run, in place of a model: `judge: MODEL` in `RUN/judge`, or `expert: NAME` in `RUN/expert`.
#[doc(hidden)]
#[must_use]
pub fn names_grader(kind: &str, run: &str, model: &str) -> bool {
    let role =
        run[run_of(run).len()..].split('/').nth(1).filter(|it| ["judge", "expert"].contains(it));
    kind == "evaluation" && role.is_some() && role == model.split_once(": ").map(|(role, _)| role)
}

/// A run that used a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UseInfo {
    /// Position of the statement.
    pub index: u64,
    /// The consumer's current key. The statement may be signed by one that it replaced.
    pub key: String,
    /// Which release.
    pub release: ReleaseName,
    /// The consumer's name for the run.
    pub run: String,
    /// `evaluation` or `training`.
    pub kind: String,
    /// The model that was evaluated or trained.
    pub model: String,
    /// When the release was used.
    pub used_at: String,
    /// SHA-256 of the file with its results, hex.
    pub results: Option<String>,
    /// The members that it used; absent if it used all.
    pub only: Option<Vec<Uuid>>,
}

/// Whether a run included a submission, from the most certain to the least.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Inclusion {
    /// The lab's record says so.
    Reported,
    /// The lab may have received the submission, as after an interrupted download.
    Possible,
    /// The submission was suspended, recalled or superseded by then, and the record says that such work had been removed.
    LeftOut,
    /// The lab had not received the submission, or had confirmed its deletion.
    RuledOut,
}

/// A clause that the signer of a usage record did not affirm.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UseException {
    /// The clause's ID.
    pub clause: String,
    /// The signer's explanation.
    pub text: String,
}

/// A run that used a release, with the rest of its usage record.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UseDetails {
    #[serde(flatten)]
    pub info: UseInfo,
    /// The clauses that the record does not affirm.
    #[serde(default)]
    pub exceptions: Vec<UseException>,
    /// Whether the record says that the run included suspended, recalled or superseded submissions.
    #[serde(default)]
    pub included_recalled: bool,
    /// In a lineage, whether the run included the submission; for a case, whether it included any of its content.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inclusion: Option<Inclusion>,
}

/// A consumer's confirmation that they received and verified a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ArrivalInfo {
    /// Position of the statement.
    pub index: u64,
    /// The consumer's current key. The statement may be signed by one that it replaced.
    pub key: String,
}

/// A release that lists a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseLineage {
    /// Which release.
    pub release: ReleaseName,
    /// The consumers' receipts for it.
    pub arrivals: Vec<ArrivalInfo>,
}

/// The lineage of a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LineageInfo {
    /// The submission.
    pub submission: Uuid,
    /// Releases that list it, newest first.
    pub releases: Vec<ReleaseLineage>,
    /// Runs that used it, newest first.
    pub uses: Vec<UseInfo>,
}

/// The lineage of a submission, with the rest of each usage record.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LineageDetails {
    /// The submission.
    pub submission: Uuid,
    /// Releases that list it, newest first.
    pub releases: Vec<ReleaseLineage>,
    /// Runs of those releases that name it or name no submission, newest first.
    pub uses: Vec<UseDetails>,
}

impl From<LineageDetails> for LineageInfo {
    fn from(LineageDetails { submission, releases, uses }: LineageDetails) -> Self {
        Self { submission, releases, uses: uses.into_iter().map(|it| it.info).collect() }
    }
}

/// The run to look up. Its name goes in the body because it may be confidential and URLs are often
/// logged.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RunQuestion {
    /// The consumer's name for the run.
    pub run: String,
    /// Return only records before this position.
    pub before: Option<u64>,
}

/// A usage record that is about to be signed.
#[doc(hidden)]
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UseQuestion {
    /// The release's program.
    pub program: String,
    /// The release's version.
    pub version: String,
    /// The consumer's name for the run.
    pub run: String,
    /// When the release was used, in RFC 3339.
    pub used_at: String,
    /// The members that the run used, at most 1,000; empty if it used the whole release.
    pub only: Vec<Uuid>,
}

/// What the signer of a usage record has to know.
#[doc(hidden)]
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct UseCheck {
    /// How many of the listed members were suspended, recalled or superseded at the time of use.
    pub restricted: u64,
    /// Without a list: how many members of the release could not be used at that time, and still cannot.
    pub unavailable: u64,
    /// Whether the caller's earlier record of this run and release says that it included such members.
    pub recorded_with_recalled: bool,
}

/// The subject of a training-data summary: a model, or a release.
#[doc(hidden)]
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TotalsQuestion {
    /// A model in the caller's own usage records, in any capitals.
    pub model: Option<String>,
    /// The version of a release of the caller's program.
    pub release: Option<String>,
}

/// The totals for a training-data summary.
#[doc(hidden)]
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SignedTotals {
    /// The totals, of the schema `attestry/training-totals/v1`.
    #[schema(value_type = Object)]
    pub totals: attestry_proof::totals::Totals,
    /// The same with the service's signature, for `attestry verify`: a CBOR sequence in base64.
    pub proof: String,
}
