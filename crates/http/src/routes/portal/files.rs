//! The original files of a draft. They are streamed, without a time limit.

use attestry_api::problem::Problem;
use attestry_service::portal::Actor;
use attestry_vault::{PACKED_FILE_BYTES_MAX, UploadError, UploadState};
use axum::{
    body::Body,
    extract::{Path, Query, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{Account, draft_id};
use crate::{
    App, AppState,
    auth::{Caller, read_body},
    purpose::PurposeQuery,
    routes::transparency::log::digest,
};

pub(crate) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(download, upload))
}

/// Upload a file that the draft lists (service accounts).
#[utoipa::path(
    put, path = "/api/v1/drafts/{id}/files/{sha256}", operation_id = "upload_draft_file", tag = "Portal",
    params(("id" = Uuid, Path, description = "Draft"), ("sha256" = String, Path, description = "SHA-256 of the file, hex")),
    request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses(
        (status = 204, description = "The file is stored"),
        (status = 400, body = Problem, description = "The bytes do not have the declared size or hash"),
        (status = 401, body = Problem, description = "Missing or revoked token"),
        (status = 403, body = Problem, description = "The account lacks the scope create, or the program forbids uploading originals"),
        (status = 404, body = Problem, description = "The account has no such draft, or it lists no such file"),
        (status = 410, body = Problem, description = "The draft was erased"),
    ),
    security(("service-account" = []))
)]
async fn upload(
    State(app): App,
    Path((id, sha256)): Path<(String, String)>,
    Account(account): Account,
    body: Body,
) -> Result<StatusCode, Problem> {
    let (actor, sha256, vault) = (Actor::Account(account), digest(&sha256)?, app.service.vault());
    let (subject, size) = app.service.portal.draft_upload(&actor, draft_id(&id)?, sha256).await?;
    if size <= PACKED_FILE_BYTES_MAX as u64 {
        let bytes = read_body(body, size as usize).await?;
        if (bytes.len() as u64) < size {
            return Err(
                UploadError::Incomplete { found: bytes.len() as u64, required: size }.into()
            );
        }
        vault.put_many(subject, vec![(sha256, bytes)]).await?;
        return Ok(StatusCode::NO_CONTENT);
    }
    if let Some(UploadState::Open { .. }) = vault.upload_state(subject, sha256).await? {
        vault.abandon_upload(subject, sha256).await?;
    }
    if let UploadState::Open { .. } = vault.begin_upload(subject, sha256, size).await? {
        vault.append(subject, sha256, 0, body.into_data_stream()).await?;
        vault.complete_upload(subject, sha256).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Download an original file of a draft (its contractor, legal officers).
#[utoipa::path(
    get, path = "/api/v1/drafts/{id}/files/{sha256}", operation_id = "download_draft_file", tag = "Portal",
    params(
        ("id" = Uuid, Path, description = "Draft"), ("sha256" = String, Path, description = "SHA-256 of the file, hex"),
        PurposeQuery,
    ),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/octet-stream", description = "The file"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Draft or file not found, or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn download(
    State(app): App,
    Path((id, sha256)): Path<(String, String)>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Response, Problem> {
    let (id, sha256): (Uuid, _) = (draft_id(&id)?, digest(&sha256)?);
    let file =
        app.service.portal.draft_file(&caller.key, id, sha256, &purpose.stated(&caller)?).await?;
    let headers = [
        (header::CONTENT_LENGTH, file.size.to_string()),
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
    ];
    Ok((headers, Body::from_stream(file.into_stream())).into_response())
}
