//! A case from its letter to its certificate, for legal officers.

use attestry_api::{
    legal::{
        cases::CaseOpenedInfo,
        matters::{
            DOCUMENT_BYTES_MAX, DocumentInfo, DocumentMatches, DocumentRole, ErasureProgress,
            ExposureRow, LetterRequest,
        },
    },
    problem::Problem,
};
use attestry_export::erasure::{Certificate, Findings};
use attestry_proof::payload::access::AccessPurpose;
use attestry_service::{kernel::access::Stated, legal::cases::Leads};
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::cases::case_id;
use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::session_method,
    routes::registration::statements::json_body,
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(open)).routes(routes!(referred))
}

/// The routes that may take long.
pub(crate) fn patient() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(attach))
        .routes(routes!(find))
        .routes(routes!(exposure))
        .routes(routes!(progress))
        .routes(routes!(certificate))
        .merge(super::replies::patient())
}

/// Open a case for a letter, which you then attach (legal officers).
#[utoipa::path(
    post, path = "/api/v1/letters", operation_id = "open_case_for_letter", tag = "Takedown",
    request_body = LetterRequest,
    responses(
        (status = 201, body = CaseOpenedInfo, description = "A case in the caller's program"),
        (status = 400, body = Problem, description = "Invalid ground, means or date, or no claimant"),
        (status = 403, body = Problem, description = "Not a legal officer"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn open(
    State(app): App,
    body: SignedBody,
) -> Result<(StatusCode, Json<CaseOpenedInfo>), Problem> {
    let request: LetterRequest = json_body(&body.bytes)?;
    let case = app
        .service
        .legal
        .open_for_letter(&body.key, &request, &format!("{}/notices/", app.base_url))
        .await?;
    Ok((StatusCode::CREATED, Json(CaseOpenedInfo { case })))
}

/// List the submissions in your program that have a copy of content which is claimed in another program, and that no case lists (legal officers).
#[utoipa::path(
    get, path = "/api/v1/referred-copies", operation_id = "list_referred_copies", tag = "Takedown",
    responses(
        (status = 200, body = Vec<Uuid>, description = "The submissions"),
        (status = 403, body = Problem, description = "Not a legal officer"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn referred(State(app): App, caller: Caller) -> Result<Json<Vec<Uuid>>, Problem> {
    Ok(Json(app.service.legal.referred_copies(&caller.key).await?))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct Document {
    /// The file's name.
    #[serde(default)]
    name: String,
    /// `letter`, `sample`, or `internal` (the default).
    #[param(value_type = Option<String>)]
    role: Option<DocumentRole>,
}

/// Attach a file of up to 32 MiB to a case (legal officers). Attaching it again changes only its role.
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/files", operation_id = "attach_document", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case"), Document),
    request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses(
        (status = 201, body = DocumentInfo, description = "The attachment"),
        (status = 400, body = Problem, description = "The file is empty, or the case has too many"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 413, body = Problem, description = "The file is too large"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn attach(
    State(app): App,
    Path(id): Path<String>,
    Query(document): Query<Document>,
    caller: Caller,
    body: Body,
) -> Result<(StatusCode, Json<DocumentInfo>), Problem> {
    let id = case_id(&id)?;
    // Only an officer of the case may send so much.
    app.service.legal.next_steps(&caller.key, id).await?;
    let body = SignedBody::read(caller, body, DOCUMENT_BYTES_MAX).await?;
    let role = document.role.unwrap_or(DocumentRole::Internal);
    Ok((
        StatusCode::CREATED,
        Json(
            app.service
                .legal
                .attach_document(&body.key, id, role, &document.name, body.bytes.into())
                .await?,
        ),
    ))
}

/// Search for the organizations that a case's notice and letters name, and for copies of its samples (legal officers). Each search
/// and each result is logged.
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/matches", operation_id = "find_case_matches", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = DocumentMatches, description = "The searches and their results"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn find(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<DocumentMatches>, Problem> {
    let stated = Stated {
        purpose: Some(AccessPurpose::Case),
        note: None,
        session: session_method(body.session.as_ref()),
    };
    let Leads { leads, unreadable, results } =
        app.service.legal.follow_leads(&body.key, case_id(&id)?, &stated).await?;
    let ids: Vec<Uuid> = results.iter().flat_map(|it| it.statuses.keys().copied()).collect();
    let titles = app.service.registration.submission_titles(&body.key, &ids).await?;
    let details = app.service.legal.match_details(&body.key, case_id(&id)?, &ids, &stated).await?;
    Ok(Json(DocumentMatches {
        leads,
        unreadable,
        titles,
        details,
        results: results.map(Into::into),
    }))
}

/// List who read, received or used the content of a case, and who has confirmed its deletion (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/exposure", operation_id = "show_exposure", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = Vec<ExposureRow>, description = "One row for each party and activity"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn exposure(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<Vec<ExposureRow>>, Problem> {
    Ok(Json(app.service.legal.case_exposure(&caller.key, case_id(&id)?).await?))
}

/// Show how far the erasure of a case has come (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/progress", operation_id = "show_erasure_progress", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = ErasureProgress, description = "Submissions at each stage"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn progress(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<ErasureProgress>, Problem> {
    Ok(Json(app.service.legal.erasure_progress(&caller.key, case_id(&id)?).await?))
}

/// Download the certificate of a case's erasure or lasting quarantine (legal officers).
#[utoipa::path(
    get, path = "/api/v1/cases/{id}/certificate", operation_id = "download_certificate", tag = "Takedown",
    params(("id" = Uuid, Path, description = "Case")),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/pdf", description = "The certificate, with its proof attached"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller, or it has neither remedy"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn certificate(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Response, Problem> {
    certificate_download(
        app.service.legal.checked_certificate_of_case(&caller.key, case_id(&id)?).await?,
    )
    .await
}

/// A certificate as a PDF to save.
///
/// # Errors
/// A problem with status 500 if it cannot be typeset.
pub async fn certificate_download(checked: (Certificate, Findings)) -> Result<Response, Problem> {
    let (certificate, findings) = checked;
    let name =
        format!("attachment; filename=\"{}-{}.pdf\"", certificate.remedy(), certificate.case);
    let typeset = tokio::task::spawn_blocking(move || certificate.to_pdf_with(&findings)).await;
    let file = typeset.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let headers = [
        (header::CONTENT_TYPE, "application/pdf".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, file).into_response())
}

pub(super) fn failed(error: &dyn std::fmt::Display) -> Problem {
    tracing::error!(%error, "a PDF cannot be made");
    let detail = "the PDF could not be made; the operator's log says why";
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Internal error", detail)
}
