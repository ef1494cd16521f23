//! What witnesses cosigned, for everybody.

use attestry_api::{
    problem::Problem,
    transparency::cosignatures::{CosignatureInfo, CosignedCheckpoint},
};
use attestry_proof::{payload::fields::Timestamp, size::TreeSize};
use attestry_service::ServiceError;
use attestry_store::transparency::cosignatures::CosignatureRecord;
use axum::{
    Json,
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::tlog::note;
use crate::{App, AppState, open::ReadsLog};

/// Checkpoints in one answer.
const CHECKPOINTS_MAX: u32 = 100;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list)).routes(routes!(checkpoint))
}

#[derive(Deserialize, IntoParams)]
struct Before {
    /// Return only checkpoints smaller than this size.
    before: Option<u64>,
}

/// List the checkpoints that witnesses cosigned, newest first.
#[utoipa::path(
    get, path = "/api/v1/cosignatures", operation_id = "list_cosignatures", tag = "Log", params(Before),
    responses((status = 200, body = Vec<CosignedCheckpoint>, description = "At most 100 checkpoints, newest first"))
)]
async fn list(
    State(app): App,
    _: ReadsLog,
    Query(page): Query<Before>,
) -> Result<Json<Vec<CosignedCheckpoint>>, Problem> {
    let before = TreeSize(page.before.unwrap_or(u64::MAX));
    let found = app.service.ledger().cosignatures().before(before, CHECKPOINTS_MAX).await;
    let found = found.map_err(ServiceError::from)?;
    let checkpoints = found.chunk_by(|one, next| one.size == next.size).map(|of_size| {
        let size = of_size.first().map_or(0, |it| it.size.0);
        let cosignatures = of_size.iter().map(info).collect::<Result<_, _>>()?;
        Ok::<_, ServiceError>(CosignedCheckpoint { size, cosignatures })
    });
    Ok(Json(checkpoints.collect::<Result<_, _>>()?))
}

fn info(record: &CosignatureRecord) -> Result<CosignatureInfo, ServiceError> {
    let at = Timestamp::from_unix_seconds(record.cosigned_at);
    let at = at.ok_or(ServiceError::Malformed {
        what: "cosignature",
        reason: "it states a time outside the years 0 to 9999".into(),
    })?;
    Ok(CosignatureInfo { witness: record.witness.clone(), cosigned_at: at.to_string() })
}

/// Get a checkpoint with all of its cosignatures, as `/checkpoint` served it at that size.
#[utoipa::path(
    get, path = "/api/v1/cosignatures/{size}/checkpoint", operation_id = "cosigned_checkpoint", tag = "Log",
    params(("size" = u64, Path, description = "Tree size of the checkpoint")),
    responses(
        (status = 200, body = String, content_type = "text/plain", description = "The signed note"),
        (status = 404, body = Problem, description = "No witness cosigned a checkpoint of this size"),
    )
)]
async fn checkpoint(
    State(app): App,
    _: ReadsLog,
    Path(size): Path<String>,
) -> Result<Response, Problem> {
    let missing = || Problem::not_found("no witness cosigned a checkpoint of this size");
    let size = TreeSize(size.parse().map_err(|_| missing())?);
    Ok(note(app.service.transparency.cosigned_checkpoint(size).await?.ok_or_else(missing)?))
}
