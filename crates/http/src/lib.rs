//! The API server: authentication, limits, errors, and routes by domain.

#![forbid(unsafe_code)]

pub mod auth;
mod backlog;
mod connections;
mod front;
pub mod limits;
pub mod link_rate;
pub mod metrics;
pub mod notice_rate;
pub mod oidc;
pub mod open;
mod openapi;
mod outage;
mod probes;
mod problem;
pub mod purpose;
#[doc(hidden)]
pub mod quota;
mod refresh;
mod replica;
pub mod routes;
pub mod server;
pub mod session;
mod tls;
#[doc(hidden)]
pub mod witness;

use std::{sync::Arc, time::Duration};

use attestry_api::problem::{Cause, Problem};
use attestry_connectors::webhook::Reach;
use attestry_service::Service;
use axum::{
    Router,
    extract::{DefaultBodyLimit, State},
    http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header},
    middleware,
    response::{IntoResponse as _, Response},
};
use metrics_exporter_prometheus::PrometheusHandle;
use tower_http::{
    catch_panic::CatchPanicLayer,
    request_id::{MakeRequestUuid, PropagateRequestIdLayer, SetRequestIdLayer},
    set_header::SetResponseHeaderLayer,
};
use utoipa_axum::router::OpenApiRouter;

use self::{
    front::{Front, RouteKind},
    limits::Limits,
};

/// Longest time for a request that does not carry files.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// What programs are told where there is no route.
pub const NO_ROUTE: &str = "no such route; GET /docs lists them";

/// Who may read entry bundles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum EntriesAccess {
    /// Everyone.
    Public,
    /// Enrolled keys.
    Members,
}

/// What handlers share.
#[derive(Clone)]
pub struct AppState {
    /// The use cases.
    pub service: Arc<Service>,
    /// Who may read entry bundles.
    pub entries: EntriesAccess,
    /// Address that callers use, without a slash at the end.
    pub base_url: Arc<str>,
    /// Renders the metrics page.
    pub metrics: PrometheusHandle,
    /// The identity provider, if there is one.
    pub oidc: Option<Arc<oidc::Oidc>>,
    /// Where recipients can be called.
    pub webhooks: Reach,
    /// How many takedown notices are taken.
    pub notices: Arc<notice_rate::NoticeRate>,
    /// How often releases are taken along by links.
    pub links: Arc<link_rate::LinkRate>,
}

/// The body with which a download answers `HEAD`. It has no known length, so that the response claims none.
#[doc(hidden)]
pub fn unsent_body() -> axum::body::Body {
    axum::body::Body::from_stream(futures_util::stream::empty::<std::io::Result<bytes::Bytes>>())
}

/// Every route with the usual limits.
pub fn router(app: AppState) -> Router {
    router_with(app, Limits::default())
}

/// Every route with these limits.
pub fn router_with(app: AppState, limits: Limits) -> Router {
    router_beside(app, limits, [Router::new(), Router::new()])
}

/// The same, with pages for people beside them, and those that may take longer.
pub fn router_beside(
    app: AppState,
    limits: Limits,
    [pages, patient_pages]: [Router<AppState>; 2],
) -> Router {
    app.service.set_public_url(&app.base_url);
    let front = Arc::new(Front::new(app.clone(), limits));
    let as_kind = |kind| middleware::from_fn_with_state((Arc::clone(&front), kind), front::serve);
    let (api, mut document) =
        OpenApiRouter::with_openapi(openapi::document()).merge(routes::api()).split_for_parts();
    let (draft_files, their_paths) = routes::portal::files::routes().split_for_parts();
    document.paths.merge(their_paths.paths);
    let (legal, their_document) = routes::legal::matters::patient()
        .merge(routes::legal::organizations::patient())
        .split_for_parts();
    document.merge(their_document);
    let quick = api.merge(routes::unlisted()).merge(openapi::browser(document)).merge(pages);
    let patient = routes::intake::files::packs()
        .merge(routes::intake::beforehand::routes())
        .merge(routes::legal::attached::patient())
        .merge(legal)
        .merge(patient_pages);
    let files = routes::intake::files::streaming().merge(draft_files);
    let request_id = HeaderName::from_static("x-request-id");
    let nosniff = HeaderValue::from_static("nosniff");
    // Each call of `layer` boxes every route again, and a request clones all boxes inside each one. A tuple is one box.
    quick
        .layer(as_kind(RouteKind::Quick))
        .merge(patient.layer(as_kind(RouteKind::Patient)))
        .merge(files.layer(as_kind(RouteKind::Streaming)))
        .fallback(|| async { Problem::not_found(NO_ROUTE).because(Cause::NoRoute) })
        .method_not_allowed_fallback(method_not_allowed)
        .layer((
            SetRequestIdLayer::new(request_id.clone(), MakeRequestUuid),
            PropagateRequestIdLayer::new(request_id),
            SetResponseHeaderLayer::if_not_present(header::X_CONTENT_TYPE_OPTIONS, nosniff),
            SetResponseHeaderLayer::overriding(header::DATE, current_date),
            DefaultBodyLimit::max(auth::BODY_BYTES_MAX),
            CatchPanicLayer::custom(panicked),
            middleware::from_fn_with_state(Arc::clone(&front), front::admit),
        ))
        .with_state(app)
}

/// Clients check their clock against this header. The server's own is cached until the next second, however far the clock goes back.
fn current_date<B>(_: &axum::http::Response<B>) -> Option<HeaderValue> {
    use attestry_platform::clock::{Clock as _, SystemClock};
    SystemClock.now().format("%a, %d %b %Y %H:%M:%S GMT").to_string().try_into().ok()
}

async fn method_not_allowed() -> Problem {
    Problem::new(
        StatusCode::METHOD_NOT_ALLOWED,
        "method-not-allowed",
        "Method not allowed",
        "this route does not support this method; GET /docs lists the methods",
    )
}

fn panicked(_cause: Box<dyn std::any::Any + Send + 'static>) -> Response {
    tracing::error!("a handler panicked");
    Problem::new(
        StatusCode::INTERNAL_SERVER_ERROR,
        "internal",
        "Internal error",
        "an internal error occurred; the operator can find the cause in the service log",
    )
    .into_response()
}

/// Whether somebody opened the address in a browser, who reads pages and no JSON. Browsers alone ask for
/// XHTML; some libraries ask for HTML by default.
#[must_use]
pub fn wants_page(headers: &HeaderMap) -> bool {
    let accepted = headers.get_all(header::ACCEPT).iter();
    accepted
        .filter_map(|value| value.to_str().ok())
        .any(|value| value.contains("application/xhtml+xml"))
}

/// Extractor alias for the shared state.
pub type App = State<AppState>;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_browsers_get_a_page() {
        let wants = |value: &'static str| {
            let mut headers = HeaderMap::new();
            headers.insert(header::ACCEPT, HeaderValue::from_static(value));
            wants_page(&headers)
        };
        assert!(wants("text/html,application/xhtml+xml,*/*;q=0.8"));
        assert!(!wants("application/json") && !wants("*/*"));
        assert!(!wants_page(&HeaderMap::new()));
    }
}
