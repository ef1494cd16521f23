//! Downloads of the certificate of erasure.

use attestry_api::problem::Problem;
use attestry_export::erasure::{Certificate, Findings};
use attestry_http::{App, open::FilesNotices, routes::intake::submissions::submission_id};
use axum::{
    extract::{Path, State},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use uuid::Uuid;

use crate::{frame::Frame, identity::session::to_sign_in};

/// `GET /notices/{secret}/erasure.pdf`.
pub(crate) async fn for_claimant(
    State(app): App,
    _: FilesNotices,
    Path(secret): Path<String>,
) -> Result<Response, Problem> {
    download(app.service.checked_certificate_by_link(&secret).await?).await
}

/// `GET /cases/{id}/erasure.pdf`.
pub(crate) async fn for_officer(
    State(app): App,
    f: Frame,
    Path(case): Path<String>,
) -> Result<Response, Problem> {
    let case = case_id(&case)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    download(app.service.checked_certificate_of_case(&member.caller.key, case).await?).await
}

/// `GET /submissions/{id}/cases/{case}/erasure.pdf`.
pub(crate) async fn for_contractor(
    State(app): App,
    f: Frame,
    Path((id, case)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let (id, case) = (submission_id(&id)?, case_id(&case)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    download(app.service.checked_certificate_of_submission(&member.caller.key, id, case).await?)
        .await
}

fn case_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::not_found("there is no case with this ID"))
}

async fn download((certificate, findings): (Certificate, Findings)) -> Result<Response, Problem> {
    let name = format!("attachment; filename=\"erasure-{}.pdf\"", certificate.case);
    let typeset = tokio::task::spawn_blocking(move || certificate.to_pdf_with(&findings)).await;
    let file = typeset.map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
    let headers = [
        (header::CONTENT_TYPE, "application/pdf".to_owned()),
        (header::CACHE_CONTROL, "private, no-store".to_owned()),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, file).into_response())
}

fn failed(error: &dyn std::fmt::Display) -> Problem {
    tracing::error!(%error, "a certificate of erasure cannot be made");
    let detail = "the PDF could not be made; the operator's log says why";
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "Internal error", detail)
}
