//! Middleware of a node: a request sees everything that any node had acknowledged when it arrived.

use attestry_api::problem::Problem;
use axum::{
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse as _, Response},
};

use super::App;

/// Routes that report on this node, and must answer during an outage.
const ABOUT_THIS_NODE: [&str; 3] = ["/health", "/metrics", "/assets/"];

pub(super) async fn refresh(State(app): App, request: Request, next: Next) -> Response {
    let is_exempt = ABOUT_THIS_NODE.iter().any(|route| request.uri().path().starts_with(route));
    if !is_exempt && let Err(error) = app.service.refresh().await {
        return Problem::from(error).into_response();
    }
    next.run(request).await
}
