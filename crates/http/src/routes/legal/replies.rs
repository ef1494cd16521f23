//! A case's file, and the reply to its claimant.

use attestry_api::{
    legal::case_file::{CaseEdit, MatterInfo, ReplyInfo},
    problem::Problem,
};
use axum::{
    Json,
    extract::{Path, State},
    http::header,
    response::{IntoResponse as _, Response},
};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{cases::case_id, matters::failed};
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::registration::statements::json_body,
};

/// They may take long, because they work out the exposure.
pub(super) fn patient() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(edit)).routes(routes!(show)).routes(routes!(preview))
}

/// Change a case's owner, the claimant's address and deadline, the descriptions, notes and cover letter, or record a
/// message that you sent (legal officers).
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/edits", operation_id = "edit_case", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    request_body = CaseEdit,
    responses(
        (status = 200, body = MatterInfo, description = "The case's file as it is now"),
        (status = 400, body = Problem, description = "A change is invalid, so none was made"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn edit(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<MatterInfo>, Problem> {
    let edit: CaseEdit = json_body(&body.bytes)?;
    Ok(Json(app.service.legal.edit_case(&body.key, case_id(&id)?, &edit).await?.info()))
}

/// Get a case's cover letter, the service's draft of it, and the recipients that the reply may name (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/reply", operation_id = "show_reply", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = ReplyInfo, description = "The reply"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<ReplyInfo>, Problem> {
    Ok(Json(app.service.legal.reply(&caller.key, case_id(&id)?).await?))
}

/// Preview the cover letter and the response as the claimant would read them (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/reply.pdf", operation_id = "preview_reply", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/pdf", description = "The PDF that heads the claimant's package"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn preview(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Response, Problem> {
    preview_download(app.service.legal.reply_preview(&caller.key, case_id(&id)?).await?).await
}

/// A response as a PDF to save.
///
/// # Errors
/// A problem with status 500 if it cannot be typeset.
pub async fn preview_download(
    response: attestry_export::response::Response,
) -> Result<Response, Problem> {
    let name = format!("attachment; filename=\"preview-{}.pdf\"", response.case);
    let typeset = tokio::task::spawn_blocking(move || response.to_pdf()).await;
    let file = typeset.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let headers = [
        (header::CONTENT_TYPE, "application/pdf".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, file).into_response())
}
