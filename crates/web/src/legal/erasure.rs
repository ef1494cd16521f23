//! Downloads of a case's certificate and status proofs.

use attestry_api::problem::Problem;
use attestry_http::{
    App,
    open::FilesNotices,
    routes::{
        audit::status_proofs::status_proof_download, intake::submissions::submission_id,
        legal::matters::certificate_download as download,
    },
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use uuid::Uuid;

use crate::{frame::Frame, identity::session::to_sign_in};

/// `GET /notices/{secret}/erasure.pdf`.
pub(crate) async fn for_claimant(
    State(app): App,
    _: FilesNotices,
    Path(secret): Path<String>,
) -> Result<Response, Problem> {
    download(app.service.legal.checked_certificate_by_link(&secret).await?).await
}

/// `GET /cases/{id}/erasure.pdf`.
pub(crate) async fn for_officer(
    State(app): App,
    f: Frame,
    Path(case): Path<String>,
) -> Result<Response, Problem> {
    let case = case_id(&case)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    download(app.service.legal.checked_certificate_of_case(&member.caller.key, case).await?).await
}

/// `GET /submissions/{id}/cases/{case}/erasure.pdf`.
pub(crate) async fn for_contractor(
    State(app): App,
    f: Frame,
    Path((id, case)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let (id, case) = (submission_id(&id)?, case_id(&case)?);
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    download(
        app.service.legal.checked_certificate_of_submission(&member.caller.key, id, case).await?,
    )
    .await
}

fn case_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::not_found("there is no case with this ID"))
}

/// `GET /notices/{secret}/status/{id}`.
pub(crate) async fn status_for_claimant(
    State(app): App,
    _: FilesNotices,
    Path((secret, id)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    Ok(status_proof_download(id, app.service.audit.status_proof_by_link(&secret, id).await?))
}
