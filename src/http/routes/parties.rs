//! Takedown cases for those who have a part in them: whoever sent a notice, by the case link, and whoever
//! submitted the content, by their key.

use std::{collections::BTreeMap, net::SocketAddr};

use attestry_policy::takedown::FieldText;
use attestry_proof::payload::case::AnswerSays;
use axum::{
    Extension, Json,
    body::Bytes,
    extract::{ConnectInfo, Path, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{
    cases::{ClockInfo, ExtensionInfo},
    notices::{CaseStateInfo, NOTICE_BYTES_MAX, PublicCaseInfo, time, too_many},
    statements::json_body,
    submissions::submission_id,
};
use crate::{
    http::{App, AppState, auth::Caller, open::FilesNotices, problem::Problem, wants_page},
    service::cases::{Answer, CounterForm, CounterTold, FollowedCase, OwnCase, Question, StepTold},
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(follow)).routes(routes!(answer)).routes(routes!(about))
}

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

impl From<StepTold> for ReasonsInfo {
    fn from(step: StepTold) -> Self {
        Self {
            state: step.to.as_str().to_owned(),
            at: time(step.at),
            reason: step.reason,
            means: step.means,
            statement: step.statement,
        }
    }
}

impl From<(FieldText, bool)> for AskedFieldInfo {
    fn from((text, required): (FieldText, bool)) -> Self {
        let choices = text.choices.iter().map(|(id, means)| (id.to_string(), means.to_string()));
        Self {
            name: text.field.as_str().to_owned(),
            title: text.title.to_string(),
            asks: text.asks.to_string(),
            kind: text.field.kind().as_str().to_owned(),
            choices: choices.collect(),
            required,
        }
    }
}

impl From<Question> for QuestionInfo {
    fn from(question: Question) -> Self {
        let fields = question.fields.into_iter().map(AskedFieldInfo::from).collect();
        Self { step: question.step.into(), fields }
    }
}

impl From<CounterTold> for CounterNoticeInfo {
    fn from(told: CounterTold) -> Self {
        let evidence = told.evidence.iter().map(|digest| digest.to_hex()).collect();
        Self { at: time(told.record.at), form: told.form, fields: told.fields, evidence }
    }
}

impl From<FollowedCase> for FollowedCaseInfo {
    fn from(told: FollowedCase) -> Self {
        let said = |(says, at): (AnswerSays, i64)| SaidInfo {
            says: says.as_str().to_owned(),
            at: time(at),
        };
        Self {
            case: told.case.into(),
            question: told.question.map(QuestionInfo::from),
            reasons: told.reasons.into_iter().map(ReasonsInfo::from).collect(),
            clocks: told.clocks.into_iter().map(ClockInfo::from).collect(),
            extensions: told.extensions.into_iter().map(ExtensionInfo::from).collect(),
            said: told.answers.into_iter().map(said).collect(),
            may_say: told.may_say.iter().map(|says| says.as_str().to_owned()).collect(),
            may_attach: told.may_attach,
            counter_notices: told
                .counter_notices
                .into_iter()
                .map(CounterNoticeInfo::from)
                .collect(),
            same_as: told.same_as,
        }
    }
}

impl From<CounterForm> for CounterFormInfo {
    fn from(form: CounterForm) -> Self {
        let fields = form.fields.into_iter().map(AskedFieldInfo::from).collect();
        Self { id: form.id, title: form.title, source: form.source, fields }
    }
}

impl From<OwnCase> for OwnCaseInfo {
    fn from(case: OwnCase) -> Self {
        let history = case
            .history
            .iter()
            .map(|(state, at)| CaseStateInfo { state: state.as_str().to_owned(), at: time(*at) });
        Self {
            id: case.id,
            class: case.class,
            ground: case.ground,
            source: case.source,
            state: case.state.as_str().to_owned(),
            history: history.collect(),
            concerned: case.is_concerned,
            locked: case.is_locked,
            reasons: case.reasons.into_iter().map(ReasonsInfo::from).collect(),
            clocks: case.clocks.into_iter().map(ClockInfo::from).collect(),
            objected: case.objected.into_iter().map(time).collect(),
            form: case.form.map(CounterFormInfo::from),
        }
    }
}

/// The link is a secret: nothing keeps the page, and nobody is told where it was.
pub(super) fn unkept(status: StatusCode, case: FollowedCase) -> Response {
    let headers = [(header::CACHE_CONTROL, "no-store"), (header::REFERRER_POLICY, "no-referrer")];
    (status, headers, Json(FollowedCaseInfo::from(case))).into_response()
}

/// Get the status of a case, any request for information and the decision (the claimant, by case
/// link).
#[utoipa::path(
    get, path = "/api/v1/notices/{secret}", operation_id = "follow_notice", tag = "Takedown",
    params(("secret" = String, Path, description = "The secret at the end of the case link")),
    responses(
        (status = 200, body = FollowedCaseInfo, description = "The case"),
        (status = 303, description = "Redirect to the case page, for browsers"),
        (status = 404, body = Problem, description = "No case has this link"),
    )
)]
async fn follow(
    State(app): App,
    _: FilesNotices,
    Path(secret): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    // The link is in letters, and people open it.
    if wants_page(&headers) && secret.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        let page = format!("/notices/{secret}");
        let headers =
            [(header::CACHE_CONTROL, "no-store"), (header::REFERRER_POLICY, "no-referrer")];
        return Ok((headers, Redirect::to(&page)).into_response());
    }
    Ok(unkept(StatusCode::OK, app.service.case_by_link(&secret).await?))
}

/// Answer a request for information, withdraw the notice or report a court action (the claimant, by
/// case link).
#[utoipa::path(
    post, path = "/api/v1/notices/{secret}/answers", operation_id = "answer_notice", tag = "Takedown",
    params(("secret" = String, Path, description = "The secret at the end of the case link")),
    request_body = AnswerRequest,
    responses(
        (status = 201, body = FollowedCaseInfo, description = "The answer was recorded; the current status of the case"),
        (status = 400, body = Problem, description = "The answer is empty, or a field is invalid"),
        (status = 404, body = Problem, description = "No case has this link"),
        (status = 409, body = Problem, description = "This answer is not accepted at this stage, or the answer limit was reached"),
        (status = 413, body = Problem, description = "Larger than 64 KiB"),
        (status = 429, body = Problem, description = "Too many answers; see `Retry-After`"),
    )
)]
async fn answer(
    State(app): App,
    _: FilesNotices,
    Path(secret): Path<String>,
    peer: Option<Extension<ConnectInfo<SocketAddr>>>,
    body: Bytes,
) -> Result<Response, Problem> {
    let peer = peer.map(|Extension(ConnectInfo(address))| address.ip());
    // Who has no link takes nothing from the quota of those who have one.
    app.service.require_link(&secret).await?;
    app.notices.take_answer(peer).map_err(too_many)?;
    if body.len() > NOTICE_BYTES_MAX {
        let detail = "an answer can be at most 64 KiB; identify files by their SHA-256 hashes";
        return Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", "Too large", detail));
    }
    let AnswerRequest { says, text, fields, files } = json_body(&body)?;
    let words = || AnswerSays::ALL.iter().map(|it| it.as_str()).collect::<Vec<_>>().join(", ");
    let says = AnswerSays::parse(&says)
        .ok_or_else(|| Problem::malformed(format!("`says` must be one of: {}", words())))?;
    let answer = Answer { says, text, fields, files };
    let case = app.service.answer_by_link(&secret, &answer).await?;
    Ok(unkept(StatusCode::CREATED, case))
}

/// List the takedown cases about a submission, with their status, reasons and counter-notice
/// options (the contractor).
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/cases", operation_id = "list_own_cases", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Submission")),
    responses(
        (status = 200, body = Vec<OwnCaseInfo>, description = "Current and past cases about the submission, oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The submission belongs to another contractor; use the case routes instead"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn about(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<Vec<OwnCaseInfo>>, Problem> {
    let cases = app.service.cases_about(&caller.key, submission_id(&id)?).await?;
    Ok(Json(cases.into_iter().map(OwnCaseInfo::from).collect()))
}
