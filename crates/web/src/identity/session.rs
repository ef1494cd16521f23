//! Joining, signing in and signing out. Keys are made and used by the page; the service sees
//! signatures.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App,
    open::{Enrolls, SignsIn},
    session::{no_session_cookie, signs_out},
};
use attestry_store::ledger::Role;
use axum::{
    Form, Json,
    extract::{Query, State},
    http::{HeaderMap, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::{Deserialize, Serialize};

use crate::{frame::Frame, start::own_path};

/// Where members begin; whoever hands nothing in is led on to their own work.
pub(crate) const HOME: &str = "/submissions";
/// Where the others begin.
const WORK: [(&str, &str); 5] = [
    ("reviewer", "/review"),
    ("legal", "/cases"),
    ("admin", "/program"),
    ("consumer", "/releases"),
    ("auditor", "/rules"),
];

/// Where somebody works who hands nothing in; `None` for contractors.
pub(crate) fn other_work(f: &Frame) -> Option<&'static str> {
    let own = WORK.iter().find(|(role, _)| f.is_any_of(role)).map(|(_, place)| *place);
    own.filter(|_| !f.is_any_of("contractor"))
}

#[derive(Template)]
#[template(path = "enroll.html")]
struct EnrollPage<'a> {
    f: &'a Frame,
    url: &'a str,
}

/// `GET /enroll`. The code of the invitation is in the fragment, which a browser does not send.
pub(crate) async fn enroll(State(app): App, _: Enrolls, f: Frame) -> Response {
    f.show(&EnrollPage { f: &f, url: &app.base_url })
}

/// The code of an invitation.
#[derive(Deserialize)]
pub(crate) struct Code {
    code: String,
}

/// What somebody is invited to, in their language.
#[derive(Serialize)]
struct Invited {
    by: String,
    program: String,
    roles: Vec<String>,
}

/// `POST /enroll`: what somebody is invited to, before they make a key for it. Names of members are not for
/// visitors, so it says in which capacity somebody invites.
pub(crate) async fn invitation(
    State(app): App,
    _: Enrolls,
    f: Frame,
    Form(Code { code }): Form<Code>,
) -> Result<Response, Problem> {
    let invitation = app.service.require_invitation(&code).await?;
    let by = match invitation.inviter {
        Some(key) => {
            let inviter = app.service.key(key).await?;
            let is_of_program = inviter.program == invitation.program;
            if is_of_program { "enroll-by-program" } else { "enroll-by-service" }
        }
        None if invitation.opens_the_log() => "enroll-by-operator",
        None => "enroll-by-sign-in",
    };
    let role = |role: &Role| {
        let word = role.as_str();
        format!("{}: {}", f.word("member", word), f.word("member-may", word))
    };
    let roles = invitation.roles.as_slice().iter().map(role).collect();
    let invited = Invited { by: f.say(by), program: invitation.program, roles };
    Ok(([(header::CACHE_CONTROL, "private, no-store")], Json(invited)).into_response())
}

#[derive(Template)]
#[template(path = "replace.html")]
struct ReplacePage<'a> {
    f: &'a Frame,
    url: &'a str,
}

/// `GET /replace`: a new key takes the place of a lost one, which is in the fragment.
pub(crate) async fn replace(State(app): App, _: Enrolls, f: Frame) -> Response {
    f.show(&ReplacePage { f: &f, url: &app.base_url })
}

#[derive(Template)]
#[template(path = "sign-in.html")]
struct SignInPage<'a> {
    f: &'a Frame,
    url: &'a str,
    next: &'a str,
    has_provider: bool,
}

/// Where to go once signed in.
#[derive(Deserialize)]
pub(crate) struct Next {
    next: Option<String>,
    /// Sign in as somebody else, whoever is signed in now.
    anew: Option<String>,
}

/// `GET /sign-in`.
pub(crate) async fn sign_in(
    State(app): App,
    _: SignsIn,
    f: Frame,
    Query(query): Query<Next>,
) -> Response {
    let next = own_path(query.next.as_deref().unwrap_or(HOME));
    if f.member().is_some() && query.anew.is_none() {
        return Redirect::to(next).into_response();
    }
    f.show(&SignInPage { f: &f, url: &app.base_url, next, has_provider: app.oidc.is_some() })
}

/// The page that asks somebody to sign in, and then brings them back.
pub(crate) fn to_sign_in(f: &Frame) -> Response {
    // All else that an address can have means itself in a query.
    let next = f.place().replace('%', "%25").replace('&', "%26").replace('+', "%2B");
    Redirect::to(&format!("/sign-in?next={next}")).into_response()
}

/// What the form repeats.
#[derive(Deserialize)]
pub(crate) struct Token {
    csrf_token: String,
}

/// `POST /sign-out`. A session that is over already is no fault.
pub(crate) async fn sign_out(
    State(app): App,
    _: SignsIn,
    headers: HeaderMap,
    Form(form): Form<Token>,
) -> Result<Response, Problem> {
    match signs_out(&app, &headers, &form.csrf_token).await {
        Ok(Some(caller)) => {
            if let Some(session) = &caller.session {
                app.service.end_session(&caller.key, session.id).await?;
            }
        }
        // A page elsewhere sends no cookie along, and signs nobody out.
        Ok(None) => return Ok(Redirect::to("/").into_response()),
        Err(problem) if problem.status() == axum::http::StatusCode::UNAUTHORIZED => {}
        Err(problem) => return Err(problem),
    }
    Ok(([(header::SET_COOKIE, no_session_cookie()?)], Redirect::to("/")).into_response())
}
