//! A program's requirement of a recent sign-in.

use attestry_api::{
    identity::sign_in_rule::{SignInRule, SignInStatus},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, State},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(show, set))
}

/// Show how recently staff must have signed in, and which keys are suspended or overdue (administrators, legal officers).
#[utoipa::path(
    get, path = "/api/v1/programs/{name}/sign-in", operation_id = "show_sign_in_rule", tag = "Programs",
    params(("name" = String, Path, description = "Program")),
    responses(
        (status = 200, body = SignInStatus, description = "The requirement and its effect"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator or legal officer of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(name): Path<String>,
    caller: Caller,
) -> Result<Json<SignInStatus>, Problem> {
    Ok(Json(app.service.identity.sign_in_status(&caller.key, &name).await?))
}

/// Require staff to have signed in recently through the identity provider, or stop requiring it (administrators).
#[utoipa::path(
    put, path = "/api/v1/programs/{name}/sign-in", operation_id = "set_sign_in_rule", tag = "Programs",
    params(("name" = String, Path, description = "Program")), request_body = SignInRule,
    responses(
        (status = 200, body = SignInStatus, description = "The new requirement and its effect"),
        (status = 400, body = Problem, description = "It is out of range, would apply to no role, or would lock the caller out"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator of the program"),
        (status = 404, body = Problem, description = "Program not found"),
    ),
    security(("request-token" = []))
)]
async fn set(
    State(app): App,
    Path(name): Path<String>,
    body: SignedBody,
) -> Result<Json<SignInStatus>, Problem> {
    let rule: SignInRule = json_body(&body.bytes)?;
    app.service.identity.require_sign_in(&body.key, &name, rule.within_hours).await?;
    Ok(Json(app.service.identity.sign_in_status(&body.key, &name).await?))
}
