//! Refusals as pages, for people who opened an address in a browser. Programs, and everything under
//! `/api/`, get problem details (RFC 9457).

use askama::Template;
use axum::{
    extract::{Request, State},
    http::{StatusCode, header},
    middleware::Next,
    response::Response,
};

use super::frame::{Frame, Kept};
use crate::http::{App, NO_ROUTE, problem::Problem, wants_page};

/// Routes of the API that a browser is sent to.
const SIGN_IN_ROUTES: &str = "/api/v1/oidc/";

#[derive(Template)]
#[template(path = "fault.html")]
struct FaultPage<'a> {
    f: &'a Frame,
    kind: &'static str,
    /// What to change in a form, as a message of the catalogues.
    message: Option<&'static str>,
    detail: &'a str,
    request_id: &'a str,
}

/// Shows a refusal as a page to whoever wants pages.
pub(super) async fn for_people(State(app): App, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    let is_for_people = !path.starts_with("/api/") || path.starts_with(SIGN_IN_ROUTES);
    if !is_for_people || !wants_page(request.headers()) {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let asked = parts.clone();
    let response = next.run(Request::from_parts(parts, body)).await;
    let Some(problem) = response.extensions().get::<Problem>() else { return response };
    let frame = Frame::of(&app, &asked).await;
    let mut page = page(&frame, problem, &response);
    for name in [header::RETRY_AFTER, header::ALLOW] {
        if let Some(value) = response.headers().get(&name) {
            page.headers_mut().insert(name, value.clone());
        }
    }
    if let Some(id) = response.headers().get("x-request-id") {
        page.headers_mut().insert("x-request-id", id.clone());
    }
    page
}

fn page(frame: &Frame, problem: &Problem, response: &Response) -> Response {
    let kind = match problem.status() {
        StatusCode::NOT_FOUND | StatusCode::GONE => "missing",
        StatusCode::UNAUTHORIZED => "unknown",
        StatusCode::FORBIDDEN if problem.is("key-needed") => "key",
        StatusCode::FORBIDDEN => "forbidden",
        StatusCode::TOO_MANY_REQUESTS => "many",
        StatusCode::SERVICE_UNAVAILABLE => "busy",
        status if status.is_server_error() => "failed",
        _ => "refused",
    };
    let id = response.headers().get("x-request-id").and_then(|value| value.to_str().ok());
    // Whoever mistyped an address looks for no route.
    let detail = Some(problem.detail()).filter(|detail| *detail != NO_ROUTE).unwrap_or_default();
    let message = problem.mend().and_then(|mend| mend.message);
    let page = FaultPage { f: frame, kind, message, detail, request_id: id.unwrap_or_default() };
    frame.show_as(problem.status(), Kept::No, &page)
}
