//! Registering statements, one or many, with JSON answers.

use std::sync::Arc;

use attestry_api::{
    problem::Problem,
    registration::statements::{BulkResult, Registered},
};
use attestry_proof::cose::statement::split_statements;
use axum::{
    Extension, Json,
    body::Bytes,
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Response},
};
use futures_util::{StreamExt as _, stream};
use serde::de::DeserializeOwned;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::scrapi::{COSE, SCITT_STATEMENT};
use crate::{App, AppState, backlog::Backlog};

/// Most statements in one request.
pub const BULK_STATEMENTS_MAX: usize = 256;
/// Largest body of a bulk request.
pub const BULK_BYTES_MAX: usize = 16 << 20;
pub(super) const COSE_SEQUENCE: &str = "application/cose-seq";

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(register))
        .layer(axum::extract::DefaultBodyLimit::max(BULK_BYTES_MAX))
}

/// Register statements, each authenticated by its own signature.
///
/// `application/cose`, `application/scitt-statement+cose` or `application/octet-stream`: one statement; the response gives its
/// position. `application/cose-seq`: a sequence of up to 256 statements (RFC 8742); the response has
/// one result for each, in order. A rejected statement does not affect the others.
#[utoipa::path(
    post, path = "/api/v1/statements", operation_id = "register_statements", tag = "Statements",
    request_body(content(
        (Vec<u8> = "application/cose"), (Vec<u8> = "application/cose-seq"), (Vec<u8> = "application/octet-stream"),
    )),
    responses(
        (status = 201, body = Registered, description = "One statement: registered"),
        (status = 200, body = Vec<BulkResult>, description = "Many statements: one result each"),
        (status = 400, body = Problem, description = "Malformed, for another log, stale, or without payload"),
        (status = 403, body = Problem, description = "Signature invalid, key not enrolled or revoked, or not allowed"),
        (status = 409, body = Problem, description = "Submission withdrawn, or files of the manifest not stored"),
        (status = 413, body = Problem, description = "Too large"),
        (status = 422, body = Problem, description = "Invalid payload or clauses"),
        (status = 429, body = Problem, description = "Overloaded; nothing was logged"),
    )
)]
async fn register(
    State(app): App,
    Extension(backlog): Extension<Arc<Backlog>>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<Response, Problem> {
    let content_type =
        headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    match content_type.split(';').next().unwrap_or_default().trim() {
        // Generated clients send bytes only as the last of these.
        COSE | SCITT_STATEMENT | "application/octet-stream" => {
            let _pending = backlog.enter(&[&body]).await?;
            let logged = app.service.registration.register(&body).await?;
            Ok((StatusCode::CREATED, Json(Registered::new(&logged))).into_response())
        }
        COSE_SEQUENCE => {
            let statements = split_statements(&body, BULK_STATEMENTS_MAX)
                .map_err(|error| Problem::malformed(error.to_string()))?;
            let _pending = backlog.enter(&statements).await?;
            let statements = statements.into_iter().map(|it| body.slice_ref(it)).collect();
            Ok(Json(register_all(&app, statements).await).into_response())
        }
        _ => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "content-type",
            "Unsupported content type",
            format!("send Content-Type: {COSE} or {COSE_SEQUENCE}"),
        )),
    }
}

async fn register_all(app: &AppState, statements: Vec<Bytes>) -> Vec<BulkResult> {
    // Each registration is its own task, so that signatures are verified on every core.
    let mut tasks = Vec::with_capacity(statements.len());
    for statement in statements {
        let service = Arc::clone(&app.service);
        tasks.push(tokio::spawn(async move { service.registration.register(&statement).await }));
    }
    let results = stream::iter(tasks).buffered(BULK_STATEMENTS_MAX).map(|joined| match joined {
        Ok(Ok(logged)) => BulkResult::Registered(Registered::new(&logged)),
        Ok(Err(error)) => refused(error.into()),
        Err(_) => refused(Problem::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "internal",
            "Internal error",
            "an internal error occurred while registering this statement",
        )),
    });
    results.collect().await
}

fn refused(problem: Problem) -> BulkResult {
    BulkResult::Refused(serde_json::to_value(problem).unwrap_or_default())
}

/// Reads a JSON body into a request type.
pub(in crate::routes) fn json_body<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Problem> {
    serde_json::from_slice(bytes)
        .map_err(|error| Problem::malformed(format!("the body does not match the schema: {error}")))
}
