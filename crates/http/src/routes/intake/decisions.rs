//! The contractor's decisions about what remains in anonymized copies, and a program's rule for them.

use attestry_api::{
    intake::decisions::{DecisionsInfo, DecisionsRequest, DecisionsSetting},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, Query, State},
    http::StatusCode,
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::submissions::submission_id;
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::PurposeQuery,
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(show, record)).routes(routes!(setting, set_setting))
}

/// Show the undecided and kept items of the current files, and the second reader's passages.
///
/// The list is empty if the contractor's tool sent no decisions at all.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/decisions", operation_id = "show_decisions", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission"), PurposeQuery),
    responses(
        (status = 200, body = DecisionsInfo, description = "The decisions; viewing them is logged as an access"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not read its content"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Json<DecisionsInfo>, Problem> {
    let (id, stated) = (submission_id(&id)?, purpose.stated(&caller)?);
    Ok(Json(app.service.intake.open_decisions(&caller.key, id, &stated).await?))
}

/// Send the decisions about stored files. They count from the next redaction check on.
#[utoipa::path(
    post, path = "/api/v1/submissions/{id}/decisions", operation_id = "record_decisions", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission")), request_body = DecisionsRequest,
    responses(
        (status = 204, description = "Stored"),
        (status = 400, body = Problem, description = "A file is not stored, a list is too long, or a reading is not the service's"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not upload to it"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn record(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<StatusCode, Problem> {
    let request: DecisionsRequest = json_body(&body.bytes)?;
    app.service.intake.record_decisions(&body.key, submission_id(&id)?, request.files).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Show whether a program requires a decision about every listed item (its members).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/decisions", operation_id = "show_decisions_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = DecisionsSetting, description = "The setting"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a member of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn setting(
    State(app): App,
    Path(name): Path<String>,
    caller: Caller,
) -> Result<Json<DecisionsSetting>, Problem> {
    Ok(Json(DecisionsSetting {
        required: app.service.identity.decisions_setting(&caller.key, &name).await?,
    }))
}

/// Require a decision about every listed item, or stop requiring it (administrators).
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/decisions", operation_id = "set_decisions_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")), request_body = DecisionsSetting,
    responses(
        (status = 200, body = DecisionsSetting, description = "The new setting"),
        (status = 400, body = Problem, description = "The request is malformed"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn set_setting(
    State(app): App,
    Path(name): Path<String>,
    body: SignedBody,
) -> Result<Json<DecisionsSetting>, Problem> {
    let setting: DecisionsSetting = json_body(&body.bytes)?;
    app.service.identity.set_requires_decisions(&body.key, &name, setting.required).await?;
    Ok(Json(setting))
}
