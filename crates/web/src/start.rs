//! Where people begin, the page that checks proofs, and the choice of a language.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App,
    open::ReadsLog,
    session::{SameSite, set_cookie},
};
use axum::{
    Form,
    extract::State,
    http::header,
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;

use super::{
    frame::Frame,
    words::{LANGUAGE_COOKIE, Language},
};

/// How long a chosen language is remembered.
const LANGUAGE_SECONDS: i64 = 365 * 24 * 3600;

#[derive(Template)]
#[template(path = "start.html")]
struct StartPage<'a> {
    f: &'a Frame,
    size: u64,
}

/// `GET /`.
pub(super) async fn start(State(app): App, _: ReadsLog, f: Frame) -> Response {
    if let Some(home) = f.home() {
        return Redirect::to(home).into_response();
    }
    f.show(&StartPage { f: &f, size: app.service.log().head().size.0 })
}

#[derive(Template)]
#[template(path = "verify.html")]
struct VerifyPage<'a> {
    f: &'a Frame,
    key: String,
}

/// `GET /verify`.
pub(super) async fn verify(State(app): App, _: ReadsLog, f: Frame) -> Response {
    f.show(&VerifyPage { f: &f, key: app.service.log().verifier_key().to_string() })
}

/// A language, and the page to go back to.
#[derive(Deserialize)]
pub(super) struct Choice {
    language: String,
    back: String,
}

/// `POST /language`.
pub(super) async fn language(_: ReadsLog, Form(choice): Form<Choice>) -> Result<Response, Problem> {
    let language = Language::parse(&choice.language)
        .ok_or_else(|| Problem::malformed("pages are not written in this language"))?;
    let cookie = set_cookie(LANGUAGE_COOKIE, language.code(), SameSite::Lax, LANGUAGE_SECONDS)?;
    Ok(([(header::SET_COOKIE, cookie)], Redirect::to(own_path(&choice.back))).into_response())
}

/// A path of this service; the start page for anything that a browser could take for another address.
pub(super) fn own_path(path: &str) -> &str {
    let is_plain = path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    let is_own = path.starts_with('/') && !path.starts_with("//");
    if is_own && is_plain { path } else { "/" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_is_sent_elsewhere() {
        for own in ["/", "/log/3", "/submissions?before=4"] {
            assert_eq!(own_path(own), own);
        }
        for other in
            ["", "//evil.example", "/\\evil.example", "https://evil.example", "/a\n/b", "log"]
        {
            assert_eq!(own_path(other), "/", "{other:?}");
        }
    }
}
