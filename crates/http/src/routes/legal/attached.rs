//! Files that whoever sent a notice attaches, for the officers of the case.

use std::net::SocketAddr;

use attestry_api::problem::Problem;
use attestry_service::legal::cases::{ATTACHED_BYTES_MAX, AttachedFile};
use axum::{
    Extension, Router,
    body::Body,
    extract::{ConnectInfo, Path, Query, State},
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing,
};
use serde::Deserialize;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{cases::case_id, notices::too_many, parties::unkept};
use crate::{
    App, AppState,
    auth::{Caller, read_body},
    open::FilesNotices,
    routes::transparency::log::digest,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(attached))
}

/// The route whose body may take long and is whole in memory.
pub(crate) fn patient() -> Router<AppState> {
    Router::new().route("/api/v1/notices/{secret}/files", routing::post(attach))
}

/// How a file is called.
#[derive(Deserialize)]
struct Named {
    #[serde(default)]
    name: String,
}

async fn attach(
    State(app): App,
    _: FilesNotices,
    Path(secret): Path<String>,
    Query(named): Query<Named>,
    peer: Option<Extension<ConnectInfo<SocketAddr>>>,
    body: Body,
) -> Result<Response, Problem> {
    let peer = peer.map(|Extension(ConnectInfo(address))| address.ip());
    // Who has no link takes nothing from the quota of those who have one.
    app.service.legal.require_link(&secret).await?;
    app.admit_file(peer).await.map_err(too_many)?;
    let bytes = read_body(body, ATTACHED_BYTES_MAX).await?;
    let case = app.service.legal.attach_by_link(&secret, &named.name, bytes.into()).await?;
    Ok(unkept(StatusCode::CREATED, case))
}

/// Download a file that the claimant attached (legal officers). It has not been checked: open it
/// with care.
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/files/{sha256}", operation_id = "take_attached_file", tag = "Takedown",
    params(
        ("id" = Uuid, Path, description = "Case"),
        ("sha256" = String, Path, description = "SHA-256 of the file, hex"),
    ),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/octet-stream", description = "The file"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller, or no such attachment"),
    ),
    security(("request-token" = []))
)]
async fn attached(
    State(app): App,
    Path((id, sha256)): Path<(String, String)>,
    caller: Caller,
) -> Result<Response, Problem> {
    let (id, sha256) = (case_id(&id)?, digest(&sha256)?);
    Ok(to_be_saved(app.service.legal.attached_file(&caller.key, id, sha256).await?))
}

/// A stranger's file as something that browsers save, and never show or guess about.
#[must_use]
pub fn to_be_saved(file: AttachedFile) -> Response {
    // Headers are ASCII; the name has no sign that means something in one.
    let ascii = |letter: char| if letter.is_ascii() { letter } else { '_' };
    let name: String = file.name.chars().map(ascii).collect();
    let saved = HeaderValue::from_str(&format!("attachment; filename=\"{name}\""));
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/octet-stream")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff")),
        (header::CONTENT_SECURITY_POLICY, HeaderValue::from_static("default-src 'none'; sandbox")),
        (
            header::CONTENT_DISPOSITION,
            saved.unwrap_or_else(|_| HeaderValue::from_static("attachment")),
        ),
    ];
    (headers, file.bytes).into_response()
}
