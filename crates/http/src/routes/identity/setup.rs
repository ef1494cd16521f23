//! The first administrator's set-up of a new service.

use attestry_api::{identity::keys::PersonRequest, problem::Problem};
use attestry_service::{identity::members::PersonProfile, setup::Setup};
use axum::{
    Json,
    extract::{Request, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{
    key_changes::public_key,
    keys::parse_roles,
    wrapped_keys::{PasskeySlot, WrappedKeyRequest},
};
use crate::{
    App, AppState,
    auth::{Possession, read_body},
    open::Enrolls,
    routes::registration::statements::json_body,
};

const SETUP_BYTES_MAX: usize = 8 << 10;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(set_up))
}

/// The first administrator's key and answers. The token must be signed by that key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct SetupRequest {
    /// Code of the link that the service printed at its start.
    code: String,
    /// Ed25519 public key for the program `operations`, 32 bytes in unpadded base64url.
    public_key: String,
    /// The encrypted private key. Omit it if you keep a key file.
    #[serde(default)]
    wrapped_key: Option<WrappedKeyRequest>,
    /// Your name and address.
    person: PersonRequest,
    /// Your roles in the program `main`, besides `admin`.
    #[serde(default)]
    roles: Vec<String>,
    /// The organization that runs the service.
    organization: String,
    /// Title of the program `main`.
    title: String,
    /// Whether its officers are asked to turn on dual control once its staff has enrolled.
    #[serde(default)]
    dual_control: bool,
}

/// What you need to enroll a second key, in the program `main`.
#[derive(Serialize, ToSchema)]
struct SetupAnswer {
    /// Code of your invitation.
    code: String,
    /// What to send with that key's ciphertext in order to store it under the same passkey.
    #[serde(skip_serializing_if = "Option::is_none")]
    free_slot: Option<PasskeySlot>,
}

/// Set up a new service: enroll its first administrator by name, and name the organization and the first program.
#[utoipa::path(
    post, path = "/api/v1/setup", operation_id = "set_up_service", tag = "Keys", request_body = SetupRequest,
    responses(
        (status = 201, body = SetupAnswer, description = "Set up. The same key can repeat this until another is enrolled"),
        (status = 400, body = Problem, description = "An answer is invalid; the link is not spent"),
        (status = 401, body = Problem, description = "No proof of possession of the key"),
        (status = 403, body = Problem, description = "Not the first link, or it was used or has expired"),
    ),
    security(("request-token" = []))
)]
async fn set_up(State(app): App, _: Enrolls, request: Request) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let bytes = read_body(body, SETUP_BYTES_MAX).await?;
    let asked: SetupRequest = json_body(&bytes)?;
    let key = public_key(&asked.public_key)?;
    // Spending the token is a write, so the code is checked first.
    app.service.admit_setup(&asked.code, key).await?;
    Possession::verify(&app, &parts, key, bytes).await?;
    let wrapped = asked.wrapped_key.map(WrappedKeyRequest::parse).transpose()?;
    let setup = Setup {
        administrator: PersonProfile { name: asked.person.name, email: asked.person.email },
        roles: parse_roles(asked.roles.iter().map(String::as_str))?,
        organization: asked.organization,
        title: asked.title,
        dual_control: asked.dual_control,
    };
    let done = app.service.set_up(&asked.code, key, wrapped.as_ref(), &setup).await?;
    let answer = SetupAnswer { code: done.code, free_slot: done.free_slot.map(Into::into) };
    Ok((StatusCode::CREATED, [(header::CACHE_CONTROL, "no-store")], Json(answer)).into_response())
}
