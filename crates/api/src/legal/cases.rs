//! Request and response bodies: cases.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use super::{notices::CaseStateInfo, parties::CounterNoticeInfo, recipients::RecipientInfo};
use crate::releases::uses::UseInfo;

/// The status of a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseInfo {
    /// Its ID.
    pub id: Uuid,
    /// The program that handles it.
    pub program: String,
    /// Its ground.
    pub ground: String,
    /// How it was opened: `notice`, `withdrawal`, `officer`, `retention`.
    pub channel: String,
    /// Its current state.
    pub state: String,
    /// Leaf hash of the statement that set this state. The next step must refer to it.
    pub after: String,
    /// Position of that statement.
    pub step_index: u64,
    /// Position of the statement that opened it.
    pub opened_index: u64,
}

/// A case that an officer opens.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenCaseRequest {
    /// The ground, by its name in `takedown.toml`.
    pub ground: String,
    /// The notice as received. It is stored encrypted.
    pub received: String,
    /// How it arrived: `letter`, `e-mail`, `telephone`, `in-person` or `other`.
    pub means: Option<String>,
    /// Date of receipt, such as `2026-03-01`. The deadlines of the case run from it.
    pub arrived_on: Option<String>,
}

/// A case that was opened.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseOpenedInfo {
    /// Its ID.
    pub case: Uuid,
}

/// A list of affected content, for a step to refer to.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ListInfo {
    /// Number of lines.
    pub count: u64,
    /// Its SHA-256, hex.
    pub sha256: String,
}

/// A deadline.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClockInfo {
    /// Its name.
    pub name: String,
    /// The required action.
    pub title: String,
    /// The law or policy that sets it.
    pub source: String,
    /// The event that started it.
    pub started: String,
    /// The earliest time at which the action is allowed.
    pub due_earliest: Option<String>,
    /// When the action is due.
    pub due: String,
    /// When it would be due if an officer extended it now with a `case-extension`.
    pub due_if_extended: Option<String>,
    /// When it was met.
    pub met: Option<String>,
    /// Whether it is overdue.
    pub overdue: bool,
}

/// A deadline extension.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ExtensionInfo {
    /// When it was extended.
    pub at: String,
    /// The required action.
    pub title: String,
    /// The new deadline.
    pub due: String,
    /// The officer's reason.
    pub reason: String,
}

/// A case as legal officers see it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct CaseShown {
    #[serde(flatten)]
    pub details: CaseDetails,
    /// Submissions outside the case that contain the same files, for its first 200 submissions.
    #[serde(default)]
    pub duplicate_submissions: Vec<crate::clearance::flags::DuplicateInfo>,
    /// Affected submissions whose contractor has no known e-mail address. An officer must notify
    /// them.
    #[serde(default)]
    pub without_address: Vec<Uuid>,
    /// In a case about personal data, the known contractors whose work it concerns.
    #[serde(default)]
    pub contractors: Vec<ContractorInfo>,
    /// Sources, extracts and versions of the affected files that the case leaves, as `SUBMISSION SHA256`, for its first
    /// 100 submissions.
    #[serde(default)]
    pub related_files: Vec<String>,
    /// The names of the deadlines that do not run, because a legal hold defers every outstanding deletion.
    #[serde(default)]
    pub paused_deadlines: Vec<String>,
    /// For each next state that starts a waiting period: when that would end, if the step were taken now.
    #[serde(default)]
    pub waiting_periods: std::collections::BTreeMap<String, String>,
    /// Its owner, its file and its certificate.
    #[serde(default)]
    pub matter: super::case_file::MatterInfo,
}

/// A case's list as the service has kept it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct ListKept {
    #[serde(flatten)]
    pub list: ListInfo,
    /// The lines that the service added: sources, extracts and versions of the listed files.
    #[serde(default)]
    pub added: Vec<String>,
}

/// What a case about personal data does to a contractor's name and e-mail address.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ContractorInfo {
    /// Thumbprint of their key.
    pub key: String,
    /// `erased-with-case`: they made the request. `still-needed`: they made it, but have other work
    /// or a key in another program. `kept`: they are not known to have made it.
    pub identity: String,
}

/// A case, with everything an officer needs for the next step.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseDetails {
    /// Its status.
    pub case: CaseInfo,
    /// The list of affected content, as statements refer to it.
    pub list: Option<ListInfo>,
    /// The entries of that list: a submission, or a submission and the SHA-256 hash of a file.
    pub concerned: Vec<String>,
    /// The notice as received.
    pub notice: Option<String>,
    /// The claimant's later responses, as received.
    pub answers: Vec<AnswerInfo>,
    /// Counter-notices from contractors.
    pub counter_notices: Vec<SubmittersNoticeInfo>,
    /// Possibly related cases.
    pub alike: Vec<AlikeInfo>,
    /// The latest 200 runs that used affected content, newest first. `GET /api/v1/uses?case=` lists
    /// all.
    pub uses: Vec<UseInfo>,
    /// The case that this one was ruled a duplicate of.
    pub same_as: Option<Uuid>,
    /// Cases that were ruled duplicates of this one.
    pub repeated_by: Vec<Uuid>,
    /// Its state history.
    pub history: Vec<CaseStateInfo>,
    /// Current and past deadlines.
    pub clocks: Vec<ClockInfo>,
    /// Deadline extensions.
    pub extensions: Vec<ExtensionInfo>,
    /// The possible next states.
    pub next: Vec<String>,
    /// Approvals: each officer's key and the leaf hash of the decision.
    pub approvals: Vec<(String, String)>,
    /// Erasure orders.
    pub ordered: u64,
    /// How many of them are complete.
    pub erased: u64,
    /// Recipients who downloaded affected content, with their status. At most 1,000, unresolved
    /// first.
    pub recipients: Vec<RecipientInfo>,
    /// Number of recipients in each state.
    pub recipients_in: BTreeMap<String, u64>,
}

/// A claimant's response, sent through the case link.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AnswerInfo {
    /// Its type: `answer`, `objection-withdrawn`, `action-filed`.
    pub says: String,
    /// When.
    pub at: String,
    /// The response as stored, in JSON.
    pub received: String,
}

/// A contractor's counter-notice.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SubmittersNoticeInfo {
    /// Their submission.
    pub submission: Uuid,
    /// Position of their statement.
    pub index: u64,
    /// Its contents.
    #[serde(flatten)]
    pub notice: CounterNoticeInfo,
}

/// A possibly related case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlikeInfo {
    /// The case.
    pub case: Uuid,
    /// What the cases have in common: `notice` (the whole notice), `file`, `submission`, `text` or
    /// `address`.
    pub by: Vec<String>,
}
