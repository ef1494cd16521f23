//! Where somebody wants to be called when they have to remove something.

use axum::{Json, extract::State, http::StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{notices::time, statements::json_body};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
    },
    service::webhooks::WebhookTold,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(show, register, remove))
}

/// A webhook to register.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookRequest {
    /// A public https URL.
    pub url: String,
}

/// The caller's webhook.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct WebhookInfo {
    /// Its URL.
    pub url: String,
    /// When it was registered.
    pub registered_at: String,
    /// The secret that signs deliveries (Standard Webhooks, `whsec_…`). It is shown once, at
    /// registration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<String>,
}

impl WebhookInfo {
    fn of(told: WebhookTold, secret: Option<String>) -> Self {
        Self { url: told.url, registered_at: time(told.registered_at), secret }
    }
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
    let told = app.service.webhook(&caller.key).await?;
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
    let (told, secret) = app.service.register_webhook(&body.key, app.webhooks, &url).await?;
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
    app.service.remove_webhook(&caller.key).await?;
    Ok(StatusCode::NO_CONTENT)
}
