//! Where somebody wants to be called when they have to remove something.

use attestry_api::{
    notifications::webhooks::{WebhookInfo, WebhookRequest},
    problem::Problem,
};
use axum::{Json, extract::State, http::StatusCode};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(show, register, remove))
}

/// Get the caller's webhook, if any (consumers).
#[utoipa::path(
    get, path = "/api/v1/webhooks", operation_id = "list_webhooks", tag = "Releases",
    responses(
        (status = 200, body = Vec<WebhookInfo>, description = "The caller's webhook, if any"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer"),
    ),
    security(("request-token" = []))
)]
async fn show(State(app): App, caller: Caller) -> Result<Json<Vec<WebhookInfo>>, Problem> {
    let told = app.service.notifications.webhook(&caller.key).await?;
    Ok(Json(told.into_iter().map(|told| WebhookInfo::of(told, None)).collect()))
}

/// Register a webhook for deletion requests, replacing any existing one (consumers).
#[utoipa::path(
    post, path = "/api/v1/webhooks", operation_id = "register_webhook", tag = "Releases",
    request_body = WebhookRequest,
    responses(
        (status = 201, body = WebhookInfo, description = "The webhook, with the secret that signs its deliveries"),
        (status = 400, body = Problem, description = "The URL is not allowed"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer"),
    ),
    security(("request-token" = []))
)]
async fn register(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<WebhookInfo>), Problem> {
    let WebhookRequest { url } = json_body(&body.bytes)?;
    let (told, secret) =
        app.service.notifications.register_webhook(&body.key, app.webhooks, &url).await?;
    Ok((StatusCode::CREATED, Json(WebhookInfo::of(told, Some(secret)))))
}

/// Remove the caller's webhook (consumers).
#[utoipa::path(
    delete, path = "/api/v1/webhooks", operation_id = "remove_webhook", tag = "Releases",
    responses(
        (status = 204, description = "Removed; pending deliveries are canceled"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer"),
        (status = 404, body = Problem, description = "No webhook is registered"),
    ),
    security(("request-token" = []))
)]
async fn remove(State(app): App, caller: Caller) -> Result<StatusCode, Problem> {
    app.service.notifications.remove_webhook(&caller.key).await?;
    Ok(StatusCode::NO_CONTENT)
}
