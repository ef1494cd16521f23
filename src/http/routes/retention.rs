//! How long programs keep content, and what need not be kept much longer.

use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{notices::time, statements::json_body};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
    },
    service::retention::RetentionTold,
};

/// Submissions in one answer.
const DUE_MAX: u32 = 200;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(coming, set))
}

/// A program's retention period.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RetentionRequest {
    /// Days from the contractor's last attestation, 1 to 36525; `null` for no limit.
    pub days: Option<u32>,
}

/// The retention period that was set.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RetentionSet {
    /// The program.
    pub program: String,
    /// Retention period in days; `null` if none is set.
    pub days: Option<u32>,
}

/// A program's submissions that are due for disposal soon.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RetentionInfo {
    /// The program.
    pub program: String,
    /// Retention period in days; `null` if none is set.
    pub days: Option<u32>,
    /// The list covers everything due by this time.
    pub until: String,
    /// Oldest first.
    pub due: Vec<DueInfo>,
}

/// A submission that is due for disposal soon.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct DueInfo {
    /// The submission.
    pub submission: Uuid,
    /// When its retention period expires.
    pub due: String,
    /// Whether it is on legal hold. Disposal waits until the hold is released.
    pub held: bool,
    /// An open case about it, which decides what happens to it.
    pub case: Option<Uuid>,
}

impl From<RetentionTold> for RetentionInfo {
    fn from(told: RetentionTold) -> Self {
        let due = told.due.into_iter().map(|(kept, due)| DueInfo {
            submission: kept.submission,
            due: time(due),
            held: kept.held,
            case: kept.case,
        });
        Self {
            program: told.program.name,
            days: told.program.retention_days,
            until: time(told.until),
            due: due.collect(),
        }
    }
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
    let told = app.service.coming_due(&caller.key, &name, page.after, DUE_MAX).await?;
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
    let program = app.service.set_retention(&body.key, &name, days).await?;
    Ok(Json(RetentionSet { program: program.name, days: program.retention_days }))
}
