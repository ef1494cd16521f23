//! Decisions about what a submission may be used for.

pub mod flags;

use attestry_api::{
    clearance::{ClearAnswer, ClearRequest},
    problem::Problem,
};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_store::ledger::PurposeSet;
use axum::{
    Json,
    extract::{Path, State},
    http::StatusCode,
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{intake::submissions::submission_id, registration::statements::json_body};
use crate::{App, AppState, auth::SignedBody};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(clear))
}

/// Request clearance decisions for a submission (reviewers). Accepting a submission does this
/// automatically.
#[utoipa::path(
    post, path = "/api/v1/submissions/{id}/clearance", operation_id = "clear_submission", tag = "Submissions",
    request_body = ClearRequest,
    params(("id" = uuid::Uuid, Path, description = "Submission")),
    responses(
        (status = 201, body = Vec<ClearAnswer>, description = "The clearance decisions, one statement each"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a reviewer, or the caller's own work"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
        (status = 409, body = Problem, description = "The submission changed during the request; try again"),
    ),
    security(("request-token" = []))
)]
async fn clear(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<Vec<ClearAnswer>>), Problem> {
    let request: ClearRequest = json_body(&body.bytes)?;
    let id = submission_id(&id)?;
    let parse = |words: Vec<String>| -> Option<PurposeSet> {
        words.iter().map(|word| Purpose::parse(word)).collect()
    };
    let purposes = match request.purposes {
        None => None,
        Some(words) => Some(parse(words).ok_or_else(|| {
            Problem::malformed("the purpose must be one of: training, evaluation, redistribution")
        })?),
    };
    let decided = app.service.clearance.clear(&body.key, id, purposes).await?;
    Ok((StatusCode::CREATED, Json(decided.into_iter().map(ClearAnswer::from).collect())))
}
