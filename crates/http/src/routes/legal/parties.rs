//! Takedown cases for those who have a part in them: whoever sent a notice, by the case link, and whoever
//! submitted the content, by their key.

use std::net::SocketAddr;

use attestry_api::{
    legal::parties::{AnswerRequest, FollowedCaseInfo, OwnCaseInfo},
    problem::Problem,
};
use attestry_proof::payload::case::AnswerSays;
use attestry_service::legal::cases::{Answer, FollowedCase};
use axum::{
    Extension, Json,
    body::Bytes,
    extract::{ConnectInfo, Path, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Redirect, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::notices::{NOTICE_BYTES_MAX, too_many};
use crate::{
    App, AppState,
    auth::Caller,
    open::FilesNotices,
    routes::{intake::submissions::submission_id, registration::statements::json_body},
    wants_page,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(follow)).routes(routes!(answer)).routes(routes!(about))
}

/// The link is a secret: nothing keeps the page, and nobody is told where it was.
pub(in crate::routes) fn unkept(status: StatusCode, case: FollowedCase) -> Response {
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
    Ok(unkept(StatusCode::OK, app.service.legal.case_by_link(&secret).await?))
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
    app.service.legal.require_link(&secret).await?;
    app.admit_answer(peer).await.map_err(too_many)?;
    if body.len() > NOTICE_BYTES_MAX {
        let detail = "an answer can be at most 64 KiB; identify files by their SHA-256 hashes";
        return Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", "Too large", detail));
    }
    let AnswerRequest { says, text, fields, files } = json_body(&body)?;
    let words = || AnswerSays::ALL.iter().map(|it| it.as_str()).collect::<Vec<_>>().join(", ");
    let says = AnswerSays::parse(&says)
        .ok_or_else(|| Problem::malformed(format!("`says` must be one of: {}", words())))?;
    let answer = Answer { says, text, fields, files };
    let case = app.service.legal.answer_by_link(&secret, &answer).await?;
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
    let cases = app.service.legal.cases_about(&caller.key, submission_id(&id)?).await?;
    Ok(Json(cases.into_iter().map(OwnCaseInfo::from).collect()))
}
