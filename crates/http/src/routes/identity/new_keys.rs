//! A key that a browser created arrives together with its wrapped copy: for an invitation, for a recovery link, or in
//! place of a placeholder.

use attestry_api::{
    identity::keys::{EnrollAnswer, KeyInfo},
    problem::Problem,
    registration::statements::Registered,
};
use attestry_proof::key::PublicKey;
use attestry_service::{ServiceError, identity::wrapped_keys::NewWrappedKey};
use axum::{
    Json,
    body::Bytes,
    extract::{Request, State},
    http::{StatusCode, request::Parts},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{key_changes::public_key, wrapped_keys::WrappedKeyRequest};
use crate::{
    App, AppState,
    auth::{Possession, read_body},
    open::Enrolls,
    routes::registration::statements::json_body,
    session::{CSRF_HEADER, signs_out},
};

const NEW_KEY_BYTES_MAX: usize = 4096;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(enroll)).routes(routes!(recover)).routes(routes!(set_up))
}

/// A new key. The token must be signed by it.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewKeyRequest {
    /// Code of the invitation or recovery link. Omit it in a session.
    #[serde(default)]
    code: String,
    /// Ed25519 public key, 32 bytes in unpadded base64url.
    public_key: String,
    /// The encrypted private key. Omit it if you keep a key file.
    #[serde(default)]
    wrapped_key: Option<WrappedKeyRequest>,
}

/// A parsed request, whose token is not verified yet.
struct NewKey {
    code: String,
    key: PublicKey,
    wrapped: Option<NewWrappedKey>,
    parts: Parts,
    bytes: Bytes,
}

impl NewKey {
    async fn read(request: Request) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let bytes = read_body(body, NEW_KEY_BYTES_MAX).await?;
        let asked: NewKeyRequest = json_body(&bytes)?;
        let key = public_key(&asked.public_key)?;
        let wrapped = asked.wrapped_key.map(WrappedKeyRequest::parse).transpose()?;
        Ok(Self { code: asked.code, key, wrapped, parts, bytes })
    }

    /// Spending the token is a write, so callers check the code or the session first.
    async fn verify(&self, app: &AppState) -> Result<(), Problem> {
        Possession::verify(app, &self.parts, self.key, self.bytes.clone()).await.map(drop)
    }
}

/// Enroll a key with an invitation, and store its encrypted copy.
#[utoipa::path(
    post, path = "/api/v1/enrollments", operation_id = "enroll_wrapped_key", tag = "Keys", request_body = NewKeyRequest,
    responses(
        (status = 201, body = EnrollAnswer, description = "Enrolled"),
        (status = 401, body = Problem, description = "No proof of possession of the key"),
        (status = 403, body = Problem, description = "Invitation unknown, used or expired"),
        (status = 409, body = Problem, description = "Key already enrolled"),
    ),
    security(("request-token" = []))
)]
async fn enroll(
    State(app): App,
    _: Enrolls,
    request: Request,
) -> Result<(StatusCode, Json<EnrollAnswer>), Problem> {
    let new = NewKey::read(request).await?;
    app.service.identity.require_invitation(&new.code).await?;
    new.verify(&app).await?;
    let (record, logged) =
        app.service.identity.enroll_wrapped(&new.code, new.key, new.wrapped.as_ref()).await?;
    app.service.renew_dual_control(&record).await;
    let answer = EnrollAnswer { key: KeyInfo::from(&record), registered: Registered::new(&logged) };
    Ok((StatusCode::CREATED, Json(answer)))
}

/// A request that waits for approval.
#[derive(Serialize, ToSchema)]
struct RecoveryAnswer {
    /// Thumbprint of the lost key.
    lost: String,
    /// Thumbprint of the new key.
    replacement: String,
    /// Unix seconds.
    expires_at: i64,
}

/// Ask to replace a lost key. The service enrolls the new key once officers have approved it.
#[utoipa::path(
    post, path = "/api/v1/recoveries", operation_id = "request_recovery", tag = "Keys", request_body = NewKeyRequest,
    responses(
        (status = 202, body = RecoveryAnswer, description = "Recorded in place of any earlier request; the link is spent"),
        (status = 401, body = Problem, description = "No proof of possession of the key"),
        (status = 404, body = Problem, description = "Link unknown, used or expired"),
        (status = 409, body = Problem, description = "Key already enrolled"),
    ),
    security(("request-token" = []))
)]
async fn recover(
    State(app): App,
    _: Enrolls,
    request: Request,
) -> Result<(StatusCode, Json<RecoveryAnswer>), Problem> {
    let new = NewKey::read(request).await?;
    app.service.identity.account_link(&new.code).await?;
    new.verify(&app).await?;
    let recorded = app
        .service
        .notifications
        .request_recovery(&new.code, new.key, new.wrapped.as_ref())
        .await?;
    let answer = RecoveryAnswer {
        lost: recorded.lost.to_string(),
        replacement: recorded.replacement.thumbprint().to_string(),
        expires_at: recorded.expires_at,
    };
    Ok((StatusCode::ACCEPTED, Json(answer)))
}

/// Set up your first key after single sign-on. Requires the session, its CSRF token, and a token signed by the new key.
#[utoipa::path(
    post, path = "/api/v1/sessions/current/key", operation_id = "set_up_key", tag = "Keys", request_body = NewKeyRequest,
    responses(
        (status = 201, body = EnrollAnswer, description = "The key replaces the placeholder, and the session ends"),
        (status = 401, body = Problem, description = "No session, or no proof of possession of the key"),
        (status = 403, body = Problem, description = "CSRF token missing or wrong"),
        (status = 409, body = Problem, description = "You already have a key, or this key is already enrolled"),
    ),
    security(("request-token" = [], "session" = []))
)]
async fn set_up(
    State(app): App,
    _: Enrolls,
    request: Request,
) -> Result<(StatusCode, Json<EnrollAnswer>), Problem> {
    let new = NewKey::read(request).await?;
    let headers = &new.parts.headers;
    let csrf_token = headers.get(CSRF_HEADER).and_then(|it| it.to_str().ok()).unwrap_or_default();
    let Some(caller) = signs_out(&app, headers, csrf_token).await? else {
        let reason = "sign in through the identity provider first".to_owned();
        return Err(ServiceError::Unauthenticated { reason }.into());
    };
    new.verify(&app).await?;
    let (record, logged) = app
        .service
        .identity
        .replace_placeholder(&caller.key, new.key, new.wrapped.as_ref())
        .await?;
    let answer = EnrollAnswer { key: KeyInfo::from(&record), registered: Registered::new(&logged) };
    Ok((StatusCode::CREATED, Json(answer)))
}
