//! The receipt for a release. Its figures come from the verifier in the consumer's browser, never from the service.

use attestry_api::problem::Problem;
use attestry_http::App;
use attestry_proof::payload::{
    consumer::ReleaseReceived,
    fields::{Digest, SubmissionId},
};
use axum::{
    Form,
    extract::{Path, State},
    response::Response,
};

use super::used::to_be_used;
use crate::{
    frame::Frame,
    identity::session::to_sign_in,
    legal::office::official,
    registration::sign,
    typed::{Typed, mend},
};

/// `POST /releases/{version}/receipt`: the statement to sign.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Path(version): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (key, typed) = (&member.caller.key, Typed::new(pairs));
    let release = to_be_used(&app, key, &version).await?;
    let unverified = || mend("stated", "receipt-unverified");
    if !typed.is("stated", &release.record.leaf.to_hex()) {
        return Err(unverified());
    }
    let number = |name| typed.get(name).parse::<u64>().map_err(|_| unverified());
    let body = ReleaseReceived {
        release: SubmissionId(release.record.id),
        stated: Digest(release.record.leaf),
        members: number("members")?,
        files: number("files")?,
        as_of: number("as-of")?,
        verifier: sign::tool()?,
    };
    let is_outdated =
        body.members > app.service.releases.release_availability(&release).await?.usable;
    let (payload, next) = (official(&app, key, body).await?, format!("/releases/{version}"));
    let warning = is_outdated.then(|| f.say("receipt-outdated"));
    sign::ask_with_warning(&app, &f, &[payload], (&next, "/verify"), warning).await
}
