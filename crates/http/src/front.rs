//! What every request passes through on its way to a handler, in two middleware functions.

use std::sync::Arc;

use attestry_api::problem::Problem;
use axum::{
    body::HttpBody as _,
    extract::{Request, State},
    http::StatusCode,
    middleware::Next,
    response::{IntoResponse as _, Response},
};

use super::{
    AppState, REQUEST_TIMEOUT,
    backlog::Backlog,
    limits::{Admission, BodyUse, Limits, Watch},
    metrics::Measurement,
    outage, problem, refresh, replica,
};

/// The state of both.
pub(super) struct Front {
    app: AppState,
    admission: Arc<Admission>,
    backlog: Arc<Backlog>,
}

impl Front {
    pub(super) fn new(app: AppState, limits: Limits) -> Self {
        let backlog = Arc::new(Backlog::new(limits));
        Self { app, admission: Arc::new(Admission::new(limits)), backlog }
    }
}

/// What a route may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RouteKind {
    /// A body in memory, and [`REQUEST_TIMEOUT`].
    Quick,
    /// A body in memory, and any time.
    Patient,
    /// A streamed body, and any time.
    Streaming,
}

/// For every request: admits and measures it, and gives a refusal its form.
pub(super) fn admit(
    State(front): State<Arc<Front>>,
    request: Request,
    next: Next,
) -> impl Future<Output = Response> {
    // A caller may choose the ID, so it is kept only if it cannot be text.
    let id = request
        .headers()
        .get("x-request-id")
        .and_then(|it| uuid::Uuid::try_parse_ascii(it.as_bytes()).ok());
    attestry_service::kernel::security::in_request(id, admit_one(front, request, next))
}

async fn admit_one(front: Arc<Front>, mut request: Request, next: Next) -> Response {
    let measurement = Measurement::begin(&request);
    let is_concise = problem::is_concise(request.uri().path());
    let body_bytes = request.body().size_hint().lower();
    request.extensions_mut().insert(Arc::clone(&front.backlog));
    let place = crate::quota::Place::default();
    request.extensions_mut().insert(place.clone());
    let is_read = request.method().is_safe();
    let response = match front.admission.admit(&request).await {
        Ok(_room) => {
            place.hold_during(replica::release(&front.app, is_read, next.run(request).await).await)
        }
        Err(refusal) => refusal.into_response(),
    };
    if response.status() == StatusCode::TOO_MANY_REQUESTS {
        front.backlog.pause_if_behind().await;
    }
    let response = outage::explain(&front.app, body_bytes, response).await;
    let cause = response.extensions().get::<Problem>().and_then(Problem::cause).cloned();
    let response = problem::unify(is_concise, response).await;
    if matches!(response.status(), StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
        front.app.service.report_refusal(
            response.status().as_u16(),
            measurement.operation(),
            cause.as_ref(),
        );
    }
    measurement.end(response.status());
    response
}

/// For a request that has a route: limits its body and its time.
pub(super) async fn serve(
    State((front, kind)): State<(Arc<Front>, RouteKind)>,
    mut request: Request,
    next: Next,
) -> Response {
    if let Err(error) = refresh::before(&front.app, request.method(), request.uri().path()).await {
        return Problem::from(error).into_response();
    }
    // Many handlers store or journal something before they log it, and would be left half done.
    if !request.method().is_safe()
        && let Err(error) = front.app.service.log().require_signer().await
    {
        return Problem::from(attestry_service::ServiceError::from(error)).into_response();
    }
    if request.method() == axum::http::Method::HEAD && logs_a_read(request.uri().path()) {
        return ([(axum::http::header::ALLOW, "GET")], super::method_not_allowed().await)
            .into_response();
    }
    let body_use = if kind == RouteKind::Streaming { BodyUse::Streamed } else { BodyUse::Whole };
    let watch = Watch::begin(&front.admission, body_use, request.body_mut());
    let response = match kind {
        RouteKind::Quick => tokio::time::timeout(REQUEST_TIMEOUT, next.run(request))
            .await
            .unwrap_or_else(|_| timed_out()),
        RouteKind::Patient | RouteKind::Streaming => next.run(request).await,
    };
    watch.and_then(Watch::refusal).map_or(response, Problem::into_response)
}

fn timed_out() -> Response {
    let detail = "the request timed out; a statement in it may still have been logged; send it \
                  again to find out (registration is idempotent)";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "timeout", "Timed out", detail).into_response()
}

/// Whether the route logs that the caller got content. A HEAD request would be logged too, although it gets none.
fn logs_a_read(path: &str) -> bool {
    let is_pack = path.starts_with("/api/v1/submissions/") && path.ends_with("/pack");
    is_pack || path.starts_with("/review/")
}
