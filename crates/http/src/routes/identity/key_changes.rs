//! How keys end, and how one takes over from another.

use attestry_api::{
    identity::{
        approvals::SignedRotateRequest,
        key_changes::{ReplaceRequest, RevokeRequest},
        keys::{EnrollAnswer, KeyInfo},
    },
    problem::Problem,
    registration::statements::Registered,
};
use attestry_platform::keys::possession_message;
use attestry_proof::{
    key::PublicKey,
    payload::{
        fields::KeyBytes,
        governance::KeySignature,
        key_event::{RevocationReason, RotationReason},
    },
};
use attestry_service::ServiceError;
use axum::{
    Json,
    body::Body,
    extract::{Path, Request, State},
    http::StatusCode,
};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::keys::parse_thumbprint;
use crate::{
    App, AppState,
    auth::{BODY_BYTES_MAX, Caller, Possession, SignedBody, read_body, require_digest},
    open::Enrolls,
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(revoke)).routes(routes!(rotate)).routes(routes!(replace))
}

/// Revoke your own key, or any key (administrators).
#[utoipa::path(
    post, path = "/api/v1/keys/{thumbprint}/revocation", tag = "Keys", request_body = RevokeRequest,
    params(("thumbprint" = String, Path, description = "COSE key thumbprint, base64url")),
    responses(
        (status = 201, body = Registered, description = "Revoked as of the next entry"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Neither the key's owner nor an administrator, or already revoked"),
        (status = 409, body = Problem, description = "The key is the only administrator key"),
    ),
    security(("request-token" = []))
)]
async fn revoke(
    State(app): App,
    Path(thumbprint): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<Registered>), Problem> {
    let request: RevokeRequest = json_body(&body.bytes)?;
    let reason = RevocationReason::parse(&request.reason).ok_or_else(|| {
        Problem::malformed(
            "the reason must be one of: compromised, lost, left-program, misuse, enrolled-in-error",
        )
    })?;
    let logged = app
        .service
        .revoke(&body.key, parse_thumbprint(&thumbprint)?, reason, request.effective_at)
        .await?;
    Ok((StatusCode::CREATED, Json(Registered::new(&logged))))
}

/// Rotate your own key. The new key takes over its roles and submissions.
#[utoipa::path(
    post, path = "/api/v1/keys/{thumbprint}/rotation", tag = "Keys", request_body = SignedRotateRequest,
    params(("thumbprint" = String, Path, description = "Thumbprint of the outgoing key, base64url")),
    responses(
        (status = 201, body = EnrollAnswer, description = "The new key replaces the old one as of the next entry"),
        (status = 401, body = Problem, description = "Not signed by the outgoing key, or no proof of possession of the new key"),
        (status = 409, body = Problem, description = "Key already enrolled"),
    ),
    security(("request-token" = []))
)]
async fn rotate(
    State(app): App,
    Path(thumbprint): Path<String>,
    caller: Caller,
    body: Body,
) -> Result<(StatusCode, Json<EnrollAnswer>), Problem> {
    let bytes = read_body(body, BODY_BYTES_MAX).await?;
    require_digest(caller.body, &bytes)?;
    let from = parse_thumbprint(&thumbprint)?;
    if caller.session.is_some() || caller.key.key.thumbprint() != from {
        let reason = "a key is replaced with a request signed by itself".to_owned();
        return Err(ServiceError::Unauthenticated { reason }.into());
    }
    let request: SignedRotateRequest = json_body(&bytes)?;
    let reason = RotationReason::parse(&request.reason).ok_or_else(|| {
        Problem::malformed(
            "the reason must be one of: scheduled, suspected-compromise, device-change",
        )
    })?;
    let key = public_key(&request.public_key)?;
    let message = possession_message(app.service.log().origin(), from, key.thumbprint());
    let checked = |key, signature, reason: &str| {
        let signed = KeySignature { public_key: KeyBytes(key), signature };
        let refused = || ServiceError::Unauthenticated { reason: reason.to_owned() };
        signed.signs(&message).then_some(signed).ok_or_else(refused)
    };
    let incoming = checked(
        key,
        request.possession,
        "possession is not the new key's signature over this rotation",
    )?;
    let consent = |signature| {
        checked(
            caller.key.key,
            signature,
            "consent is not the old key's signature over this rotation",
        )
    };
    let signatures = request.consent.map(consent).transpose()?.map(|outgoing| [outgoing, incoming]);
    let (record, logged) =
        app.service.identity.rotate_signed(&caller.key, key, reason, signatures).await?;
    let answer = EnrollAnswer { key: KeyInfo::from(&record), registered: Registered::new(&logged) };
    Ok((StatusCode::CREATED, Json(answer)))
}

/// Replace a lost key after two officers have approved. The token must be signed by the new key.
#[utoipa::path(
    post, path = "/api/v1/keys/{thumbprint}/replacement", tag = "Keys", request_body = ReplaceRequest,
    params(("thumbprint" = String, Path, description = "Thumbprint of the lost key, base64url")),
    responses(
        (status = 201, body = EnrollAnswer, description = "Enrolled; the lost key is no longer valid"),
        (status = 401, body = Problem, description = "No proof of possession of the key"),
        (status = 403, body = Problem, description = "Not approved by two different officers"),
        (status = 409, body = Problem, description = "Key already enrolled"),
    ),
    security(("request-token" = []))
)]
async fn replace(
    State(app): App,
    _: Enrolls,
    Path(thumbprint): Path<String>,
    request: Request,
) -> Result<(StatusCode, Json<EnrollAnswer>), Problem> {
    let lost = parse_thumbprint(&thumbprint)?;
    let (parts, body) = request.into_parts();
    let bytes = read_body(body, BODY_BYTES_MAX).await?;
    let asked: ReplaceRequest = json_body(&bytes)?;
    let key = public_key(&asked.public_key)?;
    // Before the token, which is written down: strangers make nobody write.
    app.service.identity.require_approved(lost, key.thumbprint()).await?;
    let proven = Possession::verify(&app, &parts, key, bytes).await?;
    let (record, logged) = app.service.identity.replace_lost(lost, proven.key).await?;
    let answer = EnrollAnswer { key: KeyInfo::from(&record), registered: Registered::new(&logged) };
    Ok((StatusCode::CREATED, Json(answer)))
}

pub(super) fn public_key(text: &str) -> Result<PublicKey, Problem> {
    let bytes = URL_SAFE_NO_PAD.decode(text);
    let bytes = bytes
        .map_err(|_| Problem::malformed("public_key must be 32 bytes in unpadded base64url"))?;
    Ok(PublicKey::from_bytes(&bytes).map_err(ServiceError::from)?)
}
