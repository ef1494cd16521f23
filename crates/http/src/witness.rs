//! The HTTP interface of `attestry witness` (C2SP tlog-witness). It shares nothing with the service's routes.

use std::sync::Arc;

use attestry_log::witness::{Refusal, Witness};
use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_proof::hash::Hash;
use axum::{
    Router,
    body::Body,
    extract::{Path, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::{get, post},
};

use crate::{REQUEST_TIMEOUT, auth::read_body};

/// Longest request. A checkpoint with many post-quantum cosignatures fits.
const BODY_BYTES_MAX: usize = 128 << 10;

/// Both the submission and the monitoring prefix are the root.
pub fn router(witness: Arc<Witness>) -> Router {
    Router::new()
        .route("/add-checkpoint", post(add_checkpoint))
        .route("/{origin}/checkpoint", get(checkpoint))
        .with_state(witness)
}

async fn add_checkpoint(State(witness): State<Arc<Witness>>, body: Body) -> Response {
    let body = match tokio::time::timeout(REQUEST_TIMEOUT, read_body(body, BODY_BYTES_MAX)).await {
        Ok(Ok(body)) => body,
        Ok(Err(problem)) => return problem.status().into_response(),
        Err(_) => return StatusCode::REQUEST_TIMEOUT.into_response(),
    };
    let now = u64::try_from(SystemClock.now().timestamp()).unwrap_or_default();
    respond(move || {
        Ok(witness
            .cosign(&body, now)?
            .iter()
            .flat_map(|line| format!("{line}\n").into_bytes())
            .collect())
    })
    .await
}

async fn checkpoint(State(witness): State<Arc<Witness>>, Path(origin): Path<String>) -> Response {
    respond(move || witness.checkpoint(Hash::from_hex(&origin).ok_or(Refusal::UnknownOrigin)?))
        .await
}

async fn respond(work: impl FnOnce() -> Result<Vec<u8>, Refusal> + Send + 'static) -> Response {
    let done = tokio::task::spawn_blocking(work).await;
    let refusal = match done.unwrap_or_else(|error| Err(Refusal::Failed(error.to_string()))) {
        Ok(text) => {
            return ([(header::CONTENT_TYPE, "text/plain; charset=utf-8")], text).into_response();
        }
        Err(refusal) => refusal,
    };
    let status = match refusal {
        Refusal::Malformed(_) => StatusCode::BAD_REQUEST,
        Refusal::NotSigned => StatusCode::FORBIDDEN,
        Refusal::UnknownOrigin => StatusCode::NOT_FOUND,
        Refusal::OtherOldSize(size) => {
            let kind = [(header::CONTENT_TYPE, "text/x.tlog.size")];
            return (StatusCode::CONFLICT, kind, format!("{size}\n")).into_response();
        }
        Refusal::Inconsistent => StatusCode::UNPROCESSABLE_ENTITY,
        Refusal::Failed(_) => {
            tracing::error!("{refusal}");
            StatusCode::INTERNAL_SERVER_ERROR
        }
    };
    (status, format!("{refusal}\n")).into_response()
}
