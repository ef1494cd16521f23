//! An officer's approval of work that the second reader recognized or did not read, and a program's rule for it.

use attestry_api::{
    intake::decisions::{ApprovalInfo, ApprovalRequest, ApprovalSetting, AwaitingApproval},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, Query, State},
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
    OpenApiRouter::new()
        .routes(routes!(show, approve))
        .routes(routes!(setting, set_setting))
        .routes(routes!(waiting))
}

/// Show whether a submission waits for approval because the second reader recognized its client or did not read it.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/approval", operation_id = "show_work_approval", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission"), PurposeQuery),
    responses(
        (status = 200, body = ApprovalInfo, description = "The state of its current version; viewing it is logged as an access"),
        (status = 400, body = Problem, description = "The submission has no redaction check yet"),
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
) -> Result<Json<ApprovalInfo>, Problem> {
    let (id, stated) = (submission_id(&id)?, purpose.stated(&caller)?);
    Ok(Json(app.service.clearance.open_approval(&caller.key, id, &stated).await?))
}

/// Approve the current version of a submission that waits for approval (legal officers).
#[utoipa::path(
    post, path = "/api/v1/submissions/{id}/approval", operation_id = "approve_work", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission")), request_body = ApprovalRequest,
    responses(
        (status = 200, body = ApprovalInfo, description = "Approved, now or earlier"),
        (status = 400, body = Problem, description = "It does not wait for approval, or has been amended"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer of its program"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn approve(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<ApprovalInfo>, Problem> {
    let request: ApprovalRequest = json_body(&body.bytes)?;
    Ok(Json(app.service.clearance.approve(&body.key, submission_id(&id)?, request.version).await?))
}

/// List the accepted submissions that wait for approval (legal officers).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/awaiting-approval", operation_id = "list_awaiting_approval", tag = "Programs",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = AwaitingApproval, description = "The oldest 200"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer of the program"),
    ),
    security(("request-token" = []))
)]
async fn waiting(
    State(app): App,
    Path(name): Path<String>,
    caller: Caller,
) -> Result<Json<AwaitingApproval>, Problem> {
    Ok(Json(AwaitingApproval {
        submissions: app.service.clearance.awaiting_approval(&caller.key, &name).await?,
    }))
}

/// Show whether a program makes recognized or unread work wait for approval (its members).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/approval", operation_id = "show_approval_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = ApprovalSetting, description = "The setting"),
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
) -> Result<Json<ApprovalSetting>, Problem> {
    app.service.identity.originals_setting(&caller.key, &name).await?;
    Ok(Json(ApprovalSetting { required: app.service.clearance.requires_approval(&name).await? }))
}

/// Make recognized or unread work wait for approval, or stop that (administrators).
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/approval", operation_id = "set_approval_setting", tag = "Programs",
    params(("name" = String, Path, description = "Program")), request_body = ApprovalSetting,
    responses(
        (status = 200, body = ApprovalSetting, description = "The new setting"),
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
) -> Result<Json<ApprovalSetting>, Problem> {
    let setting: ApprovalSetting = json_body(&body.bytes)?;
    app.service.clearance.set_requires_approval(&body.key, &name, setting.required).await?;
    Ok(Json(setting))
}
