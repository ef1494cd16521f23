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

/// Where a case stands.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseInfo {
    /// Its id.
    pub id: Uuid,
    /// The program that handles it.
    pub program: String,
    /// Its ground.
    pub ground: String,
    /// How it came: `notice`, `withdrawal`, `officer`, `retention`.
    pub channel: String,
    /// Where it is.
    pub state: String,
    /// Leaf hash of the statement that brought it there: a step names it.
    pub after: String,
    /// Position of that statement.
    pub step_index: u64,
    /// Position of the statement that opened it.
    pub opened_index: u64,
}

/// Where a list of cases or holds goes on.
#[derive(Deserialize, IntoParams)]
pub(super) struct Before {
    /// Continue with those that came before this position.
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
    /// On which ground, by its name in `takedown.toml`.
    pub ground: String,
    /// What was received, as it came; it is sealed.
    pub received: String,
    /// How it came: `letter`, `e-mail`, `telephone`, `in-person` or `other`.
    pub means: Option<String>,
    /// The day on which it came, such as `2026-03-01`: the times of the case run from it.
    pub arrived_on: Option<String>,
}

/// A case that was opened.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseOpenedInfo {
    /// Its id.
    pub case: Uuid,
}

/// A list that a step names.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ListInfo {
    /// Its lines.
    pub count: u64,
    /// Its SHA-256, hex.
    pub sha256: String,
}

/// A time within which something has to happen.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClockInfo {
    /// Its name.
    pub name: String,
    /// What has to happen.
    pub title: String,
    /// Where it comes from.
    pub source: String,
    /// What started it.
    pub started: String,
    /// Before which it must not happen.
    pub due_earliest: Option<String>,
    /// Before which it has to happen.
    pub due: String,
    /// Before which it would have to happen if an officer made it longer now: by a `case-extension`.
    pub due_if_extended: Option<String>,
    /// When it happened.
    pub met: Option<String>,
    /// Whether it has not happened and should have.
    pub overdue: bool,
}

/// A time that was made longer.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ExtensionInfo {
    /// When it was.
    pub at: String,
    /// What has to happen.
    pub title: String,
    /// Before which.
    pub due: String,
    /// Why, in the officer's words.
    pub reason: String,
}

/// A case as it is shown to its officers.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub(crate) struct CaseShown {
    #[serde(flatten)]
    pub details: CaseDetails,
    /// Submissions outside the case with the same files, for the first 200 that it concerns.
    #[serde(default)]
    pub duplicate_submissions: Vec<super::flags::DuplicateInfo>,
    /// Concerned submissions whose contractor has no known e-mail address: an officer has to inform them.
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
    /// `erased-with-case`: the request is theirs. `still-needed`: it is theirs, but they have other work or a key in
    /// another program. `kept`: it is not known to be theirs.
    pub identity: String,
}

/// A case, with all that its officers need for the next step.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct CaseDetails {
    /// Where it stands.
    pub case: CaseInfo,
    /// The list of what it concerns, as statements name it.
    pub list: Option<ListInfo>,
    /// The same: submissions, or submission and SHA-256 of a file.
    pub concerned: Vec<String>,
    /// The notice, as it came.
    pub notice: Option<String>,
    /// What whoever sent it said since, as it came.
    pub answers: Vec<AnswerInfo>,
    /// Objections by those who submitted the content.
    pub counter_notices: Vec<SubmittersNoticeInfo>,
    /// Other cases that may be about the same.
    pub alike: Vec<AlikeInfo>,
    /// The newest 200 runs that used something which it concerns, newest first; `GET /api/v1/uses?case=` has all.
    pub uses: Vec<UseInfo>,
    /// The case that this one repeats, by a decision.
    pub same_as: Option<Uuid>,
    /// Cases that repeat this one, by decisions.
    pub repeated_by: Vec<Uuid>,
    /// The states it came to.
    pub history: Vec<CaseStateInfo>,
    /// Times that run or ran.
    pub clocks: Vec<ClockInfo>,
    /// Those that were made longer.
    pub extensions: Vec<ExtensionInfo>,
    /// States that it can go to.
    pub next: Vec<String>,
    /// Officers who agreed to a decision, by key, and the leaf hash of the decision.
    pub approvals: Vec<(String, String)>,
    /// Orders to erase.
    pub ordered: u64,
    /// How many of them are carried out.
    pub erased: u64,
    /// Who took releases along with something that the case takes down, and how far they are: at most
    /// 1,000, those first who are not settled.
    pub recipients: Vec<RecipientInfo>,
    /// How many there are in which state.
    pub recipients_in: BTreeMap<String, u64>,
}

/// Something that came by the case link.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AnswerInfo {
    /// What it comes to: `answer`, `objection-withdrawn`, `action-filed`.
    pub says: String,
    /// When.
    pub at: String,
    /// As the service keeps it, JSON.
    pub received: String,
}

/// An objection by whoever submitted the content.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct SubmittersNoticeInfo {
    /// Their submission.
    pub submission: Uuid,
    /// Position of their statement.
    pub index: u64,
    /// What they say.
    #[serde(flatten)]
    pub notice: CounterNoticeInfo,
}

/// Another case that may be about the same.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlikeInfo {
    /// The case.
    pub case: Uuid,
    /// What both name: `notice` (all of it), `file`, `submission`, `text` or `address`.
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
