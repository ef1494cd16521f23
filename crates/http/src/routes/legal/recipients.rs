//! Whoever took releases along: what they have to remove, and how far each of them is.

use attestry_api::{
    legal::recipients::{EscalateRequest, RecipientInfo, RemovalInfo},
    problem::Problem,
};
use attestry_service::legal::recipients::SeenTo;
use axum::{
    Json,
    extract::{Path, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::cases::case_id;
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::{identity::keys::parse_thumbprint, registration::statements::json_body},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(removals))
        .routes(routes!(acknowledge))
        .routes(routes!(escalate))
}

/// List the caller's deletion requests for releases they downloaded.
#[utoipa::path(
    get, path = "/api/v1/removals", operation_id = "list_removals", tag = "Releases",
    responses(
        (status = 200, body = Vec<RemovalInfo>, description = "At most 1,000, unconfirmed requests first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn removals(State(app): App, caller: Caller) -> Result<Json<Vec<RemovalInfo>>, Problem> {
    let removals = app.service.legal.removals(&caller.key).await?;
    Ok(Json(removals.into_iter().map(RemovalInfo::from).collect()))
}

/// Acknowledge a deletion request. To confirm the deletion, register a `purge-confirmed` statement.
#[utoipa::path(
    post, path = "/api/v1/removals/{case}/acknowledgement", operation_id = "acknowledge_removal", tag = "Releases",
    params(("case" = Uuid, Path, description = "The case that requests the deletion")),
    responses(
        (status = 200, body = Vec<RemovalInfo>, description = "The caller's deletion requests in this case"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "The case has no deletion request for the caller"),
    ),
    security(("request-token" = []))
)]
async fn acknowledge(
    State(app): App,
    Path(case): Path<String>,
    body: SignedBody,
) -> Result<Json<Vec<RemovalInfo>>, Problem> {
    let removals = app.service.legal.acknowledge_removal(&body.key, case_id(&case)?).await?;
    Ok(Json(removals.into_iter().map(RemovalInfo::from).collect()))
}

/// Escalate a recipient who has not confirmed deletion (legal officers).
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/recipients/{key}/escalation", operation_id = "escalate_recipient", tag = "Takedown",
    params(
        ("id" = Uuid, Path, description = "Case"),
        ("key" = String, Path, description = "Thumbprint of the recipient's key"),
    ),
    request_body = EscalateRequest,
    responses(
        (status = 200, body = Vec<RecipientInfo>, description = "The recipient's releases"),
        (status = 400, body = Problem, description = "The reason is missing"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller, or this recipient has no open deletion \
             request"),
        (status = 409, body = Problem, description = "The caller is a party to the case"),
    ),
    security(("request-token" = []))
)]
async fn escalate(
    State(app): App,
    Path((case, key)): Path<(String, String)>,
    body: SignedBody,
) -> Result<Json<Vec<RecipientInfo>>, Problem> {
    let EscalateRequest { reason } = json_body(&body.bytes)?;
    let of = (case_id(&case)?, parse_thumbprint(&key)?);
    let seen_to = SeenTo { reason: &reason, ..SeenTo::default() };
    let told = app.service.legal.escalate_recipient(&body.key, of, &seen_to).await?;
    Ok(Json(told.into_iter().map(RecipientInfo::from).collect()))
}
