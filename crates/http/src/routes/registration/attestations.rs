//! Registering a whole submission in one request.

use std::sync::Arc;

use attestry_api::{problem::Problem, registration::statements::Registered};
use attestry_policy::clearance::AttestationKind;
use attestry_proof::cose::statement::{MAX_STATEMENT_BYTES, split_statements};
use axum::{
    Extension, Json,
    body::Bytes,
    extract::{DefaultBodyLimit, State},
    http::{HeaderMap, StatusCode},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{scrapi::require_content_type, statements::COSE_SEQUENCE};
use crate::{App, AppState, backlog::Backlog};

const STATEMENTS_MAX: usize = AttestationKind::ALL.len();

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(register))
        .layer(DefaultBodyLimit::max(STATEMENTS_MAX * MAX_STATEMENT_BYTES))
}

/// Register the attestations of one submission atomically, each authenticated by its own signature.
///
/// The body is a sequence (RFC 8742) of up to seven statements by one key: the two manifests and one attestation of each
/// other kind. All are logged, in order, or none is; the problem's `statement` is the position of the one at fault.
/// Repeating the request is safe: statements that are already logged keep their positions.
#[utoipa::path(
    post, path = "/api/v1/attestations", operation_id = "register_attestations", tag = "Statements",
    request_body(content((Vec<u8> = "application/cose-seq"), (Vec<u8> = "application/octet-stream"))),
    responses(
        (status = 201, body = Vec<Registered>, description = "Registered; one result for each statement"),
        (status = 400, body = Problem, description = "Malformed, for another log, stale, or not the attestations of one submission"),
        (status = 403, body = Problem, description = "Signature invalid, key not enrolled or revoked, or not allowed"),
        (status = 409, body = Problem, description = "Submission withdrawn or quarantined, or files of a manifest not stored"),
        (status = 410, body = Problem, description = "Submission erased or abandoned"),
        (status = 422, body = Problem, description = "Invalid payload or clauses"),
        (status = 429, body = Problem, description = "Overloaded; nothing was logged"),
    )
)]
async fn register(
    State(app): App,
    Extension(backlog): Extension<Arc<Backlog>>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<(StatusCode, Json<Vec<Registered>>), Problem> {
    // Generated clients send bytes only as an octet stream.
    require_content_type(&headers, "application/octet-stream")
        .or_else(|_| require_content_type(&headers, COSE_SEQUENCE))?;
    let statements = split_statements(&body, STATEMENTS_MAX)
        .map_err(|error| Problem::malformed(error.to_string()))?;
    // Nothing that this route accepts is exempt from load shedding.
    let _pending = backlog.enter(&[]).await?;
    let logged = app.service.registration.register_attestations(&statements).await?;
    Ok((StatusCode::CREATED, Json(logged.iter().map(Registered::new).collect())))
}
