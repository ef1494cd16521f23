//! How long programs keep content, and what need not be kept much longer.

use attestry_api::{
    legal::retention::{RetentionInfo, RetentionRequest, RetentionSet},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

/// Submissions in one answer.
const DUE_MAX: u32 = 200;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(coming, set))
}

/// Pagination.
#[derive(Deserialize, IntoParams)]
struct After {
    /// Continue after this submission.
    after: Option<Uuid>,
}

/// List the submissions that are due for disposal within 30 days.
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/retention", operation_id = "coming_due", tag = "Programs",
    params(("name" = String, Path, description = "Program"), After),
    responses(
        (status = 200, body = RetentionInfo, description = "At most 200 submissions, oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a legal officer or auditor of the program"),
    ),
    security(("request-token" = []))
)]
async fn coming(
    State(app): App,
    Path(name): Path<String>,
    Query(page): Query<After>,
    caller: Caller,
) -> Result<Json<RetentionInfo>, Problem> {
    let told = app.service.legal.coming_due(&caller.key, &name, page.after, DUE_MAX).await?;
    Ok(Json(told.into()))
}

/// Set a program's retention period. Legal officers are notified when it expires for a submission.
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/retention", operation_id = "set_retention", tag = "Programs",
    params(("name" = String, Path, description = "Program")), request_body = RetentionRequest,
    responses(
        (status = 200, body = RetentionSet, description = "The retention period takes effect immediately, also for existing content"),
        (status = 400, body = Problem, description = "The number of days is out of range"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of this program or of the operations program"),
    ),
    security(("request-token" = []))
)]
async fn set(
    State(app): App,
    Path(name): Path<String>,
    body: SignedBody,
) -> Result<Json<RetentionSet>, Problem> {
    let RetentionRequest { days } = json_body(&body.bytes)?;
    let program = app.service.identity.set_retention(&body.key, &name, days).await?;
    Ok(Json(RetentionSet { program: program.name, days: program.retention_days }))
}
