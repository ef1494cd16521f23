//! Signing in and signing out. The page unlocks the key; the service sees signatures.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App,
    open::SignsIn,
    session::{no_session_cookie, signs_out},
};
use axum::{
    Form,
    extract::{Query, State},
    http::{HeaderMap, header},
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;

use crate::{frame::Frame, start::own_path};

/// Where members begin; whoever hands nothing in is led on to their own work.
pub(crate) const HOME: &str = "/submissions";

#[derive(Template)]
#[template(path = "sign-in.html")]
struct SignInPage<'a> {
    f: &'a Frame,
    next: &'a str,
    has_provider: bool,
    has_mail: bool,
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
    let (has_provider, has_mail) = (app.oidc.is_some(), app.service.notifications.can_send());
    f.show(&SignInPage { f: &f, next, has_provider, has_mail })
}

/// The page that asks somebody to sign in, and then brings them back.
pub(crate) fn to_sign_in(f: &Frame) -> Response {
    let next = f.place_as_parameter();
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
                app.service.identity.end_session(&caller.key, session.id).await?;
            }
        }
        // A page elsewhere sends no cookie along, and signs nobody out.
        Ok(None) => return Ok(Redirect::to("/").into_response()),
        Err(problem) if problem.status() == axum::http::StatusCode::UNAUTHORIZED => {}
        Err(problem) => return Err(problem),
    }
    Ok(([(header::SET_COOKIE, no_session_cookie()?)], Redirect::to("/")).into_response())
}
