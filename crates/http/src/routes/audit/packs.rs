//! Audit packs.

use attestry_api::problem::Problem;
use attestry_proof::{pack::Reader, size::TreeSize};
use attestry_service::audit::export::PackRequest;
use axum::{
    body::Body,
    extract::{Path, Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState, auth::Caller, purpose::PurposeQuery, routes::intake::submissions::submission_id,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(pack))
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct PackQuery {
    /// Whether to include the submission's files.
    #[serde(default)]
    natives: bool,
    /// The audience to withhold payloads from: `legal` and `auditor` (nothing is withheld),
    /// `contractor`, `reviewer`, `consumer`, `public`.
    redact_for: Option<String>,
    /// The log size to export at. Defaults to the latest.
    at: Option<u64>,
}

impl PackQuery {
    fn request(&self) -> Result<PackRequest, Problem> {
        let reader = match &self.redact_for {
            None => Reader::Legal,
            Some(word) => Reader::parse(word).ok_or_else(|| {
                let known = Reader::ALL.map(Reader::as_str).join(", ");
                Problem::malformed(format!("the audience must be one of: {known}"))
            })?,
        };
        Ok(PackRequest { reader, natives: self.natives, at: self.at.map(TreeSize) })
    }
}

/// Export an audit pack: one archive with everything a third party needs to verify a submission. It
/// is byte-identical for the same log position unless content has been erased.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/pack", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission"), PackQuery, PurposeQuery),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/zip", description = "The audit pack"),
        (status = 400, body = Problem, description = "Purpose missing, or unknown audience"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller, or no such position"),
    ),
    security(("request-token" = []))
)]
async fn pack(
    State(app): App,
    Path(id): Path<String>,
    Query(query): Query<PackQuery>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Response, Problem> {
    let (id, request) = (submission_id(&id)?, query.request()?);
    let stated = purpose.stated(&caller)?;
    let pack = app.service.audit_pack(&caller.key, id, request, &stated).await?;
    let name = format!("attachment; filename=\"pack-{id}-{}.zip\"", pack.dossier().size());
    let name = HeaderValue::from_str(&name)
        .map_err(|_| Problem::malformed("no file name can be derived for the submission"))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/zip")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, Body::from_stream(std::sync::Arc::clone(&app.service).send_pack(pack)))
        .into_response())
}
