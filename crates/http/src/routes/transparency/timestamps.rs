//! Time stamps over checkpoints, for everybody.

use attestry_api::{problem::Problem, transparency::timestamps::TimeStampInfo};
use attestry_proof::size::TreeSize;
use attestry_service::{ServiceError, transparency::timestamps::time_bound};
use attestry_store::transparency::timestamps::TimestampRecord;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::tlog::IMMUTABLE;
use crate::{App, AppState, open::ReadsLog};

/// Time stamps in one answer.
const TIMESTAMPS_MAX: u32 = 100;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list)).routes(routes!(checkpoint)).routes(routes!(token))
}

#[derive(Deserialize, IntoParams)]
struct Before {
    /// Return only timestamps of checkpoints smaller than this size.
    before: Option<u64>,
}

/// List timestamped checkpoints, newest first.
#[utoipa::path(
    get, path = "/api/v1/timestamps", operation_id = "list_timestamps", tag = "Log", params(Before),
    responses((status = 200, body = Vec<TimeStampInfo>, description = "At most 100, newest first"))
)]
async fn list(
    State(app): App,
    _: ReadsLog,
    Query(page): Query<Before>,
) -> Result<Json<Vec<TimeStampInfo>>, Problem> {
    let before = TreeSize(page.before.unwrap_or(u64::MAX));
    let found = app.service.ledger().timestamps().before(before, TIMESTAMPS_MAX).await;
    let found = found.map_err(ServiceError::from)?;
    let bounds = found.iter().map(|record| time_bound(record).map(TimeStampInfo::from));
    Ok(Json(bounds.collect::<Result<_, _>>()?))
}

/// Get a checkpoint exactly as it was timestamped, for use with `openssl ts -verify -data`.
#[utoipa::path(
    get, path = "/api/v1/timestamps/{size}/checkpoint", operation_id = "stamped_checkpoint", tag = "Log",
    params(("size" = u64, Path, description = "Tree size of the checkpoint")),
    responses(
        (status = 200, body = String, content_type = "text/plain", description = "The signed note"),
        (status = 404, body = Problem, description = "No checkpoint of this size was timestamped"),
    )
)]
async fn checkpoint(
    State(app): App,
    _: ReadsLog,
    Path(size): Path<String>,
) -> Result<Response, Problem> {
    Ok(unchanging("text/plain; charset=utf-8", of_size(&app, &size).await?.checkpoint))
}

/// Get the RFC 3161 timestamp token for a checkpoint, in DER.
#[utoipa::path(
    get, path = "/api/v1/timestamps/{size}/token", operation_id = "timestamp_token", tag = "Log",
    params(("size" = u64, Path, description = "Tree size of the checkpoint")),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/vnd.etsi.timestamp-token", description = "The token"),
        (status = 404, body = Problem, description = "No checkpoint of this size was timestamped"),
    )
)]
async fn token(
    State(app): App,
    _: ReadsLog,
    Path(size): Path<String>,
) -> Result<Response, Problem> {
    Ok(unchanging("application/vnd.etsi.timestamp-token", of_size(&app, &size).await?.token))
}

async fn of_size(app: &AppState, size: &str) -> Result<TimestampRecord, Problem> {
    let missing = || Problem::not_found("no checkpoint of this size was timestamped");
    let size = TreeSize(size.parse().map_err(|_| missing())?);
    let found = app.service.ledger().timestamps().of_size(size).await;
    found.map_err(ServiceError::from)?.ok_or_else(missing)
}

fn unchanging(kind: &'static str, bytes: Vec<u8>) -> Response {
    let kind = (header::CONTENT_TYPE, HeaderValue::from_static(kind));
    ([kind, (header::CACHE_CONTROL, IMMUTABLE)], bytes).into_response()
}
