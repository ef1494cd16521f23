//! Takedown cases, for the officers who handle them.

use std::collections::BTreeMap;

use attestry_proof::{
    payload::{case::Means, fields::Date},
    size::LeafIndex,
};
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use chrono::{DateTime, SecondsFormat, Utc};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{
    notices::{CaseStateInfo, counted, time},
    parties::CounterNoticeInfo,
    recipients::RecipientInfo,
    statements::json_body,
    uses::UseInfo,
};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
    },
    service::cases::{AlikeCase, CaseClock, CaseTold, CounterTold, ExtensionTold},
    store::{
        legal::{CaseRecord, ConcernedSubmission},
        parties::AnswerRecord,
    },
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(list, open))
        .routes(routes!(show))
        .routes(routes!(keep_list))
}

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

/// Pagination for a list of cases or legal holds.
#[derive(Deserialize, IntoParams)]
pub(super) struct Before {
    /// Return only those created before this position.
    before: Option<u64>,
}

impl Before {
    pub(super) fn index(&self) -> LeafIndex {
        LeafIndex(self.before.unwrap_or(u64::MAX))
    }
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
pub(crate) struct CaseShown {
    #[serde(flatten)]
    pub details: CaseDetails,
    /// Submissions outside the case that contain the same files, for its first 200 submissions.
    #[serde(default)]
    pub duplicate_submissions: Vec<super::flags::DuplicateInfo>,
    /// Affected submissions whose contractor has no known e-mail address. An officer must notify
    /// them.
    #[serde(default)]
    pub without_address: Vec<Uuid>,
    /// In a case about personal data, the known contractors whose work it concerns.
    #[serde(default)]
    pub contractors: Vec<ContractorInfo>,
}

/// What a case about personal data does to a contractor's name and e-mail address.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct ContractorInfo {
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

impl From<&CaseRecord> for CaseInfo {
    fn from(record: &CaseRecord) -> Self {
        Self {
            id: record.id,
            program: record.program.clone(),
            ground: record.ground.clone(),
            channel: record.channel.as_str().to_owned(),
            state: record.state.as_str().to_owned(),
            after: record.step_leaf.to_hex(),
            step_index: record.step.0,
            opened_index: record.opened.0,
        }
    }
}

fn instant(time: DateTime<Utc>) -> String {
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}

impl From<CaseClock> for ClockInfo {
    fn from(clock: CaseClock) -> Self {
        Self {
            name: clock.name,
            title: clock.title,
            source: clock.source,
            started: instant(clock.started),
            due_earliest: clock.due_earliest.map(instant),
            due: instant(clock.due),
            due_if_extended: clock.due_if_extended.map(instant),
            met: clock.met.map(instant),
            overdue: clock.overdue,
        }
    }
}

impl From<ExtensionTold> for ExtensionInfo {
    fn from(told: ExtensionTold) -> Self {
        let (at, due) = (time(told.at), time(told.due));
        Self { at, title: told.title, due, reason: told.reason }
    }
}

impl From<CaseTold> for CaseDetails {
    fn from(told: CaseTold) -> Self {
        let lines = told.concerned.iter().flat_map(ConcernedSubmission::lines);
        let state = |(state, at): &(attestry_proof::payload::case::CaseState, i64)| CaseStateInfo {
            state: state.as_str().to_owned(),
            at: time(*at),
        };
        Self {
            case: CaseInfo::from(&told.record),
            list: told.named.map(|it| ListInfo { count: it.count, sha256: it.sha256.0.to_hex() }),
            concerned: lines.collect(),
            notice: told.notice.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()),
            answers: told.answers.iter().map(AnswerInfo::from).collect(),
            counter_notices: told.counter_notices.into_iter().map(Into::into).collect(),
            alike: told.alike.iter().map(AlikeInfo::from).collect(),
            uses: told.uses.iter().map(UseInfo::from).collect(),
            same_as: told.duplicates.same_as,
            repeated_by: told.duplicates.repeated_by,
            history: told.history.iter().map(state).collect(),
            clocks: told.clocks.into_iter().map(ClockInfo::from).collect(),
            extensions: told.extensions.into_iter().map(ExtensionInfo::from).collect(),
            next: told.next.into_iter().map(str::to_owned).collect(),
            approvals: told
                .approvals
                .iter()
                .map(|it| (it.officer.to_string(), it.approves.to_hex()))
                .collect(),
            ordered: told.erasures.0,
            erased: told.erasures.1,
            recipients: told.recipients.0.into_iter().map(RecipientInfo::from).collect(),
            recipients_in: counted(told.recipients.1),
        }
    }
}

impl From<&(AnswerRecord, Vec<u8>)> for AnswerInfo {
    fn from((record, bytes): &(AnswerRecord, Vec<u8>)) -> Self {
        let (says, at) = (record.says.as_str().to_owned(), time(record.at));
        Self { says, at, received: String::from_utf8_lossy(bytes).into_owned() }
    }
}

impl From<CounterTold> for SubmittersNoticeInfo {
    fn from(told: CounterTold) -> Self {
        let (submission, index) = (told.record.submission, told.record.index.0);
        Self { submission, index, notice: told.into() }
    }
}

impl From<&AlikeCase> for AlikeInfo {
    fn from(alike: &AlikeCase) -> Self {
        let by = alike.by.iter().map(|word| (*word).to_owned()).collect();
        Self { case: alike.case, by }
    }
}

pub(super) fn case_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::malformed("a case or legal hold ID must be a UUID"))
}

/// List the cases that the caller handles, newest first (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases", operation_id = "list_cases", tag = "Takedown", params(Before),
    responses(
        (status = 200, body = Vec<CaseInfo>, description = "At most 50, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<Vec<CaseInfo>>, Problem> {
    let cases = app.service.cases(&caller.key, page.index()).await?;
    Ok(Json(cases.iter().map(CaseInfo::from).collect()))
}

/// Open a case for a notice or order that arrived by e-mail, post or other means (legal officers).
#[utoipa::path(
    post, path = "/api/v1/cases", operation_id = "open_case", tag = "Takedown",
    request_body = OpenCaseRequest,
    responses(
        (status = 201, body = CaseOpenedInfo, description = "A case in the caller's program"),
        (status = 400, body = Problem, description = "Invalid ground, channel or date, or an empty notice"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer"),
    ),
    security(("request-token" = []))
)]
async fn open(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<CaseOpenedInfo>), Problem> {
    let OpenCaseRequest { ground, received, means, arrived_on } = json_body(&body.bytes)?;
    let known = |word: String| {
        Means::parse(&word).ok_or_else(|| {
            let words: Vec<&str> = Means::ALL.iter().map(|means| means.as_str()).collect();
            Problem::malformed(format!("the means must be one of: {}", words.join(", ")))
        })
    };
    let day = |text: String| {
        text.parse::<Date>().map_err(|error| Problem::malformed(format!("arrived_on: {error}")))
    };
    let came = (means.map(known).transpose()?, arrived_on.map(day).transpose()?);
    let case = app.service.open_case_for(&body.key, &ground, &received, came).await?;
    Ok((StatusCode::CREATED, Json(CaseOpenedInfo { case })))
}

/// Get a case with its notice, affected content, history, deadlines and available steps (legal
/// officers). To take a step, register a statement: POST /api/v1/statements.
#[utoipa::path(
    get, path = "/api/v1/cases/{id}", operation_id = "show_case", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = CaseShown, description = "The case"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<CaseShown>, Problem> {
    let id = case_id(&id)?;
    let told = app.service.case(&caller.key, id).await?;
    let duplicates = app.service.duplicates_in_case(&caller.key, id).await?;
    let duplicate_submissions = duplicates.into_iter().map(Into::into).collect();
    let without_address = app.service.without_address(&told.concerned).await?;
    let contractors = app.service.contractors_in(&told.record).await?.into_iter();
    let contractors = contractors
        .map(|it| ContractorInfo { key: it.key.to_string(), identity: it.identity.as_str().into() })
        .collect();
    Ok(Json(CaseShown {
        details: told.into(),
        duplicate_submissions,
        without_address,
        contractors,
    }))
}

/// Upload the list of content that a case affects, for a step to refer to (legal officers): one
/// SUBMISSION or SUBMISSION SHA256 per line, sorted, each ending in a line feed.
#[utoipa::path(
    put, path = "/api/v1/cases/{id}/list", operation_id = "keep_case_list", tag = "Takedown",
    request_body(content = String, content_type = "text/plain"),
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 201, body = ListInfo, description = "The reference to the list, for use in a case step"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case or submission not found or not visible to the caller"),
        (status = 422, body = Problem, description = "Invalid list format"),
    ),
    security(("request-token" = []))
)]
async fn keep_list(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<ListInfo>), Problem> {
    let named = app.service.keep_list(&body.key, case_id(&id)?, body.bytes.to_vec()).await?;
    let list = ListInfo { count: named.count, sha256: named.sha256.0.to_hex() };
    Ok((StatusCode::CREATED, Json(list)))
}
