//! The page on which a legal officer lifts the ban on an erased file.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, purpose::session_method};
use attestry_proof::hash::Hash;
use attestry_service::kernel::authorize::{Action, Thing};
use axum::{extract::State, http::StatusCode, response::Response};

use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

#[derive(Template)]
#[template(path = "ban.html")]
struct BanPage<'a> {
    f: &'a Frame,
    typed: Typed,
    trouble: Option<Problem>,
    is_lifted: bool,
}

/// `GET /bans`.
pub(crate) async fn form(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::HandleCases, Thing::Program(&key.program))?;
    Ok(f.show(&BanPage { f: &f, typed: Typed::default(), trouble: None, is_lifted: false }))
}

/// `POST /bans`.
pub(crate) async fn lift(
    State(app): App,
    f: Frame,
    Act { key, typed }: Act,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    app.service.authorize(Some(&key), Action::HandleCases, Thing::Program(&key.program))?;
    let why = (typed.get("reason"), session_method(member.caller.session.as_ref()));
    let lifted = match Hash::from_hex(&typed.get("sha256").trim().to_lowercase()) {
        Some(sha256) => app.service.legal.lift_ban(&key, sha256, why).await.map_err(Problem::from),
        None => Err(mend("sha256", "ban-no-sha256")),
    };
    let (status, typed) = match &lifted {
        Ok(()) => (StatusCode::OK, Typed::default()),
        Err(problem) => (problem.status(), typed),
    };
    let page = BanPage { f: &f, typed, is_lifted: lifted.is_ok(), trouble: lifted.err() };
    Ok(f.show_as(status, Kept::No, &page))
}
