//! A service whose public URL has a path offers its API, but no pages.
//!
//! Pages need an origin of their own: they keep a signing key in the browser's storage and a session in a
//! cookie, and whatever else the host serves could use both.

use attestry_api::problem::Problem;
use attestry_http::wants_page;
use axum::{
    extract::Request,
    http::StatusCode,
    middleware::Next,
    response::{Html, IntoResponse as _, Response},
};

const NO_PAGES: &str = "This service has no web pages, because its address has a path. Use the \
    attestry command-line tool or the API, or ask the operator to give the service a host name of \
    its own, with a --public-url that has no path.";

pub(super) fn has_path(base_url: &str) -> bool {
    base_url.split_once("://").is_some_and(|(_, rest)| rest.trim_end_matches('/').contains('/'))
}

/// Answers in place of a page, without links or assets, which would lead outside the path.
pub(super) async fn refuse_page(request: Request, _: Next) -> Response {
    if !wants_page(request.headers()) {
        return Problem::not_found(NO_PAGES).into_response();
    }
    let page = format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>Attestry</title>\
         </head><body><main><h1>No web pages</h1><p>{NO_PAGES}</p></main></body></html>"
    );
    (StatusCode::NOT_FOUND, Html(page)).into_response()
}
