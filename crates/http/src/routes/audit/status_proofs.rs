//! Signed proofs of a submission's present status.

use attestry_api::problem::Problem;
use axum::{
    extract::{Path, Request, State},
    http::header,
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use crate::{
    App, AppState,
    routes::{intake::submissions::submission_id, transparency::entries::may_read_entries},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(prove))
}

/// Get a signed, dated proof of a submission's public status and of the positions of all its entries (anyone who may read the log's
/// entries). It verifies offline.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/status-proof", operation_id = "prove_status", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission")),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/cbor-seq", description = "The status proof"),
        (status = 403, body = Problem, description = "The caller may not read the log's entries"),
        (status = 404, body = Problem, description = "Submission not found"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn prove(
    State(app): App,
    Path(id): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    may_read_entries(&app, request).await?;
    let id = submission_id(&id)?;
    Ok(status_proof_download(id, app.service.audit.status_proof(id).await?))
}

/// A status proof as a file to save.
#[must_use]
pub fn status_proof_download(submission: Uuid, proof: Vec<u8>) -> Response {
    let headers = [
        (header::CONTENT_TYPE, "application/cbor-seq".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"status-{submission}.cose\"")),
    ];
    (headers, proof).into_response()
}
