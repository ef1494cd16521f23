//! Administrators create and revoke service accounts.

use attestry_api::{
    portal::{ServiceAccountInfo, ServiceAccountRequest},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, State},
    http::StatusCode,
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list)).routes(routes!(put, revoke))
}

/// List the service accounts of a program (administrators).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/service-accounts", operation_id = "list_service_accounts", tag = "Portal",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = Vec<ServiceAccountInfo>, description = "The accounts, by name"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Path(program): Path<String>,
    caller: Caller,
) -> Result<Json<Vec<ServiceAccountInfo>>, Problem> {
    let accounts = app.service.portal.service_accounts(&caller.key, &program).await?;
    Ok(Json(accounts.into_iter().map(ServiceAccountInfo::from).collect()))
}

/// Create a service account, or replace its token and scopes (administrators).
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/service-accounts/{account}", operation_id = "put_service_account", tag = "Portal",
    params(("name" = String, Path, description = "Program"), ("account" = String, Path, description = "Name of the account")),
    request_body = ServiceAccountRequest,
    responses(
        (status = 200, body = ServiceAccountInfo, description = "The account with its new token; an earlier one stops working"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
    ),
    security(("request-token" = []))
)]
async fn put(
    State(app): App,
    Path((program, name)): Path<(String, String)>,
    body: SignedBody,
) -> Result<Json<ServiceAccountInfo>, Problem> {
    let ServiceAccountRequest { scopes, webhook_url } = json_body(&body.bytes)?;
    let webhook = webhook_url.as_deref().map(|url| (app.webhooks, url));
    let new = app
        .service
        .portal
        .put_service_account(&body.key, &program, &name, &scopes, webhook)
        .await?;
    let (token, webhook_secret) = (Some(new.token), new.webhook_secret);
    Ok(Json(ServiceAccountInfo { token, webhook_secret, ..new.account.into() }))
}

/// Revoke a service account's token and remove its webhook (administrators).
#[utoipa::path(
    delete, path = "/api/v1/programs/{name}/service-accounts/{account}", operation_id = "revoke_service_account", tag = "Portal",
    params(("name" = String, Path, description = "Program"), ("account" = String, Path, description = "Name of the account")),
    responses(
        (status = 204, description = "Revoked; its drafts can still be signed"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
    ),
    security(("request-token" = []))
)]
async fn revoke(
    State(app): App,
    Path((program, name)): Path<(String, String)>,
    caller: Caller,
) -> Result<StatusCode, Problem> {
    app.service.portal.revoke_service_account(&caller.key, &program, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}
