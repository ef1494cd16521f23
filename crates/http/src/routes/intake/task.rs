//! The check of a task that a reviewer gets.

use attestry_api::{intake::task::TaskProblem, problem::Problem};
use axum::{
    Json,
    extract::{Path, Query, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::submissions::submission_id;
use crate::{App, AppState, auth::Caller, purpose::PurposeQuery};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(problems))
}

/// List the problems of a task, such as a reference file that contains the deliverable.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/task-problems", operation_id = "list_task_problems", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission"), PurposeQuery),
    responses(
        (status = 200, body = Vec<TaskProblem>, description = "The problems; viewing them is logged as an access"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not read its content"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn problems(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Json<Vec<TaskProblem>>, Problem> {
    let (id, stated) = (submission_id(&id)?, purpose.stated(&caller)?);
    let sides = app.service.clearance.listed_files(&caller.key, id, &stated).await?;
    let found = app.service.intake.check_task(id, &sides).await?.unwrap_or_default().problems;
    Ok(Json(
        found.into_iter().map(|(code, file)| TaskProblem { code: code.to_owned(), file }).collect(),
    ))
}
