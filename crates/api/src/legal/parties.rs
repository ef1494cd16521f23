//! Request and response bodies: parties.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use super::{
    cases::{ClockInfo, ExtensionInfo},
    notices::{CaseStateInfo, PublicCaseInfo},
};

/// A claimant's response, sent through the case link.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AnswerRequest {
    /// `answer` (to a request for information), `objection-withdrawn` (you withdraw the notice) or
    /// `action-filed` (you have filed a court action).
    pub says: String,
    /// Your message.
    #[serde(default)]
    pub text: String,
    /// Fields of the notice's form that were missing or have changed, by name.
    #[serde(default)]
    pub fields: BTreeMap<String, String>,
    /// SHA-256 hashes of additional files that the notice is about, in hex.
    #[serde(default)]
    pub files: Vec<String>,
}

/// A field that can be filled in.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AskedFieldInfo {
    /// Its name.
    pub name: String,
    /// Its label.
    pub title: String,
    /// The question, or the declaration to agree to.
    pub asks: String,
    /// Its input type: `line`, `text`, `email`, `date`, `file`, `choice`, `agreement` (enter
    /// `yes`).
    pub kind: String,
    /// The options and their meanings.
    pub choices: BTreeMap<String, String>,
    /// Whether the form requires it.
    pub required: bool,
}

/// An officer's statement of reasons for the parties to a case.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ReasonsInfo {
    /// The state that the decision led to.
    pub state: String,
    /// When.
    pub at: String,
    /// Code of the reason.
    pub reason: String,
    /// What the code means.
    pub means: String,
    /// What the officer wrote.
    pub statement: String,
}

/// A request for information from the claimant.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct QuestionInfo {
    /// The question.
    #[serde(flatten)]
    pub step: ReasonsInfo,
    /// Fields that can be filled in or changed.
    pub fields: Vec<AskedFieldInfo>,
}

/// A counter-notice.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CounterNoticeInfo {
    /// When it was received.
    pub at: String,
    /// Its form.
    pub form: String,
    /// The values of its fields, by name.
    pub fields: BTreeMap<String, String>,
    /// SHA-256 hashes of the supporting evidence.
    pub evidence: Vec<String>,
}

/// A claimant's response, sent through the case link.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SaidInfo {
    /// Its type.
    pub says: String,
    /// When.
    pub at: String,
}

/// A case as the claimant sees it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FollowedCaseInfo {
    /// The public view of the case.
    #[serde(flatten)]
    pub case: PublicCaseInfo,
    /// The open request for information, if any.
    pub question: Option<QuestionInfo>,
    /// Decisions, with their reasons.
    pub reasons: Vec<ReasonsInfo>,
    /// Current and past deadlines.
    pub clocks: Vec<ClockInfo>,
    /// Deadline extensions, with reasons.
    pub extensions: Vec<ExtensionInfo>,
    /// Your responses.
    pub said: Vec<SaidInfo>,
    /// The types of response that are accepted now.
    pub may_say: Vec<String>,
    /// Whether you can attach a file.
    pub may_attach: bool,
    /// Counter-notices, if the law entitles you to a copy.
    pub counter_notices: Vec<CounterNoticeInfo>,
    /// The case that this one duplicates.
    pub same_as: Option<Uuid>,
}

/// A counter-notice form.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CounterFormInfo {
    /// Its name.
    pub id: String,
    /// Its label.
    pub title: String,
    /// The law that requires its fields.
    pub source: String,
    /// Its fields.
    pub fields: Vec<AskedFieldInfo>,
}

/// A case about a submission, as the contractor sees it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct OwnCaseInfo {
    /// The case.
    pub id: Uuid,
    /// Class of its ground.
    pub class: String,
    /// The title of the ground.
    pub ground: String,
    /// The law or agreement behind the ground.
    pub source: String,
    /// Its current state.
    pub state: String,
    /// Its state history.
    pub history: Vec<CaseStateInfo>,
    /// Whether it still concerns the submission.
    pub concerned: bool,
    /// Whether it quarantines the submission.
    pub locked: bool,
    /// The officers' statements of reasons for both parties.
    pub reasons: Vec<ReasonsInfo>,
    /// Deadlines for and after your counter-notice.
    pub clocks: Vec<ClockInfo>,
    /// When you filed a counter-notice.
    pub objected: Vec<String>,
    /// The counter-notice form that you can file now, by signing a `counter-notice` statement.
    pub form: Option<CounterFormInfo>,
}
