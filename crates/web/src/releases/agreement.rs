//! What whoever uses releases has to accept first: read whole, then signed.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::payload::{
    agreement::AgreementAccepted,
    fields::{Digest, SubmissionId},
};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
    releases::agreements::{AgreementTold, Party},
};
use attestry_store::ledger::KeyRecord;
use axum::{Form, extract::State, response::Response};

use crate::{
    frame::Frame,
    identity::session::to_sign_in,
    legal::office::{official, read},
    registration::sign,
    typed::{Typed, mend},
};

#[derive(Template)]
#[template(path = "agreement.html")]
struct AgreementPage<'a> {
    f: &'a Frame,
    agreement: &'a AgreementTold,
}

/// What has to be accepted in the program of a key; `None` if that is nothing.
pub(super) async fn told(
    app: &AppState,
    key: &KeyRecord,
) -> Result<Option<AgreementTold>, Problem> {
    match app.service.releases.agreement(key, &key.program, Party::Caller).await {
        Err(ServiceError::NotFound { .. }) => Ok(None),
        told => Ok(Some(told?)),
    }
}

/// `GET /agreement`.
pub(super) async fn show(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let agreement = app.service.releases.agreement(key, &key.program, Party::Caller).await?;
    Ok(f.show(&AgreementPage { f: &f, agreement: &agreement }))
}

/// `POST /agreement`: the statement that accepts the text that was shown, to be signed.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::StateUse, Thing::Program(&key.program))?;
    let told = app.service.releases.agreement(key, &key.program, Party::Caller).await?;
    if !Typed::new(pairs).is("shown", &told.sha256.to_hex()) {
        return Err(mend("shown", "mend-agreement"));
    }
    let body = AgreementAccepted {
        subject: SubmissionId(told.number),
        program: read("program", &key.program)?,
        version: told.version,
        text: Digest(told.sha256),
    };
    let payload = official(&app, key, body).await?;
    sign::ask(&app, &f, &[payload], ("/releases", f.path())).await
}
