//! What was written about a case, for the officers who handle it.

use attestry_api::{notifications::messages::MessageInfo, problem::Problem};
use axum::{
    Json,
    extract::{Path, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{App, AppState, auth::Caller, routes::legal::cases::case_id};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(of_case)).routes(routes!(resend))
}

/// List the messages about a case, oldest first.
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/messages", operation_id = "list_case_messages", tag = "Takedown",
    params(("id" = Uuid, Path, description = "The case")),
    responses(
        (status = 200, body = Vec<MessageInfo>, description = "The first 1,000"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn of_case(
    State(app): App,
    caller: Caller,
    Path(id): Path<String>,
) -> Result<Json<Vec<MessageInfo>>, Problem> {
    let messages = app.service.legal.messages_about_case(&caller.key, case_id(&id)?).await?;
    Ok(Json(messages.into_iter().map(MessageInfo::from).collect()))
}

/// Send a case's failed e-mails again. They are kept for 30 days after they fail.
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/messages/resend", operation_id = "resend_case_messages", tag = "Takedown",
    params(("id" = Uuid, Path, description = "The case")),
    responses(
        (status = 200, body = Vec<MessageInfo>, description = "The case's messages; those queued again are due"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn resend(
    State(app): App,
    caller: Caller,
    Path(id): Path<String>,
) -> Result<Json<Vec<MessageInfo>>, Problem> {
    let messages = app.service.legal.resend_about_case(&caller.key, case_id(&id)?).await?;
    Ok(Json(messages.into_iter().map(MessageInfo::from).collect()))
}
