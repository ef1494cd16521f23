//! Why the service refused a request, as data. It travels in the `cause` member of a problem, so that no page or client has
//! to read the English detail.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The cause of a refusal, with its parameters. Later releases may add causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "code", rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Cause {
    /// The access policy denies `action`. `explanation` is the text of the deciding `rules`, or of the nearest ones.
    Denied { action: String, rules: Vec<String>, explanation: String },
    /// The key was revoked by this log entry.
    KeyRevoked { entry: u64 },
    /// The statement's issue time is outside this range of Unix seconds.
    IssueTimeOutOfRange { earliest: i64, latest: i64 },
    /// The clause set has a newer version, which must be signed instead.
    TextSuperseded { set: String, newest: String },
    /// The payload does not fit its schema. The detail names its fields, which no form shows.
    InvalidPayload,
    /// The program requires an answer for this payload field.
    AnswerRequired { field: String },
    /// Something has more bytes than the limit.
    TooLarge { found: u64, limit: u64 },
    /// The submission was withdrawn.
    Withdrawn { submission: Uuid },
    /// The submission is quarantined by a takedown case.
    Quarantined { submission: Uuid },
    /// The submission is erased, or is being erased.
    Erased { submission: Uuid },
    /// The submission is on legal hold.
    OnHold { submission: Uuid },
    /// The file was erased in a takedown.
    FileBanned { sha256: String },
    /// This version of the program's data use agreement must be accepted first.
    AgreementNotAccepted { program: String, version: u32 },
    /// This log entry records the run with other details.
    RunRecorded { entry: u64 },
    /// This case has an identical notice.
    NoticeRepeated { case: Uuid },
    /// The case has moved to another state since the step was drafted.
    CaseMovedOn { case: Uuid, state: String },
    /// The case step needs these conditions of `takedown.toml`.
    UnmetConditions { needs: Vec<String> },
    /// The officer is a party to the case.
    OfficerIsParty,
    /// The case step is refused for another reason, given in English.
    StepRefused { reason: String },
    /// The date of receipt is in the future, implausibly old, or before the case began.
    InvalidReceiptDate,
    /// The search has no criteria.
    SearchEmpty,
    /// The search uses an unsupported operator.
    SearchOperator,
    /// The search's start date is after its end date.
    SearchDates,
    /// The search must name a program.
    SearchProgram,
    /// The excerpt has too few letters and digits.
    ExcerptTooShort { found: usize, required: usize },
    /// More submissions match than one legal hold can list.
    HoldTooLarge { limit: usize },
    /// No route has this path.
    NoRoute,
}
