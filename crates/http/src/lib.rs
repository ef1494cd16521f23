//! The API server: authentication, limits, errors, and routes by domain.

#![forbid(unsafe_code)]

pub mod auth;
mod cluster;
mod connections;
mod disk_full;
pub mod limits;
pub mod link_rate;
pub mod metrics;
pub mod notice_rate;
pub mod oidc;
pub mod open;
mod openapi;
mod probes;
mod problem;
pub mod purpose;
pub mod routes;
pub mod server;
pub mod session;

use std::{sync::Arc, time::Duration};

use attestry_api::problem::Problem;
use attestry_connectors::webhook::Reach;
use attestry_service::Service;
use axum::{
    Router,
    extract::{DefaultBodyLimit, MatchedPath, Request, State},
    http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
};
use metrics_exporter_prometheus::PrometheusHandle;
use tower_http::{
    catch_panic::CatchPanicLayer,
    request_id::{MakeRequestUuid, PropagateRequestIdLayer, SetRequestIdLayer},
    set_header::SetResponseHeaderLayer,
};
use utoipa_axum::router::OpenApiRouter;

use self::limits::{Admission, BodyUse, Limits};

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
    let admission = Arc::new(Admission::new(limits));
    let body = |body_use| {
        middleware::from_fn_with_state((Arc::clone(&admission), body_use), limits::watch)
    };
    let (api, mut document) =
        OpenApiRouter::with_openapi(openapi::document()).merge(routes::api()).split_for_parts();
    let (draft_files, their_paths) = routes::portal::files::routes().split_for_parts();
    document.paths.merge(their_paths.paths);
    let quick = api
        .merge(routes::unlisted())
        .merge(openapi::browser(document))
        .merge(pages)
        .layer(middleware::from_fn(time_limit));
    let patient = routes::intake::files::packs()
        .merge(routes::intake::beforehand::routes())
        .merge(routes::legal::attached::patient())
        .merge(patient_pages);
    let whole = quick.merge(patient).layer(body(BodyUse::Whole));
    let files =
        routes::intake::files::streaming().merge(draft_files).layer(body(BodyUse::Streamed));
    let request_id = HeaderName::from_static("x-request-id");
    let mut routes = whole.merge(files);
    if app.service.is_node() {
        routes = routes.layer(middleware::from_fn_with_state(app.clone(), cluster::refresh));
    }
    routes
        .fallback(|| async { Problem::not_found(NO_ROUTE) })
        .method_not_allowed_fallback(method_not_allowed)
        .layer(middleware::from_fn_with_state(admission, limits::admit))
        .layer(middleware::from_fn_with_state(app.clone(), disk_full::explain))
        .layer(middleware::from_fn(problem::unify))
        .layer(middleware::from_fn_with_state(app.clone(), metrics::measure))
        .layer(CatchPanicLayer::custom(panicked))
        .layer(DefaultBodyLimit::max(auth::BODY_BYTES_MAX))
        .layer(SetResponseHeaderLayer::if_not_present(
            header::X_CONTENT_TYPE_OPTIONS,
            HeaderValue::from_static("nosniff"),
        ))
        .layer(PropagateRequestIdLayer::new(request_id.clone()))
        .layer(SetRequestIdLayer::new(request_id, MakeRequestUuid))
        .with_state(app)
}

async fn time_limit(request: Request, next: Next) -> Response {
    match tokio::time::timeout(REQUEST_TIMEOUT, next.run(request)).await {
        Ok(response) => response,
        Err(_) => Problem::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "timeout",
            "Timed out",
            "the request timed out; a statement in it may still have been logged; send it again \
             to find out (registration is idempotent)",
        )
        .into_response(),
    }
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

/// The route pattern of a request, for metrics; never the path itself, which names submissions.
fn route_of(request: &Request) -> String {
    request
        .extensions()
        .get::<MatchedPath>()
        .map_or_else(|| "none".to_owned(), |path| path.as_str().to_owned())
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
