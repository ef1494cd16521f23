//! Health and metrics, for whoever runs the service.

use attestry_export::verifier;
use attestry_service::kernel::health::Dependency;
use axum::{
    Json,
    extract::State,
    http::{StatusCode, header},
    response::{IntoResponse, Response},
    routing,
};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    open::{Probes, ReadsLog},
    probes,
};

const CONTRADICTED: &str = "a witness saw something that is not in this log";

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(health))
        .routes(routes!(live))
        .routes(routes!(ready))
        .routes(routes!(metrics))
        .route("/verify.html", routing::get(verifier_page))
}

/// The page that checks packs, for whoever wants it from somewhere else than a pack.
async fn verifier_page(_: ReadsLog) -> impl IntoResponse {
    let policy = format!("{}; frame-ancestors 'none'", verifier::content_policy());
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8".to_owned()),
        (header::CONTENT_SECURITY_POLICY, policy),
        (header::REFERRER_POLICY, "no-referrer".to_owned()),
    ];
    (headers, verifier::page())
}

/// The health of the service.
#[derive(Serialize, ToSchema)]
struct Health {
    /// `ok`, or `stopped` when the log has stopped or a dependency fails.
    status: &'static str,
    /// Entries in the log.
    entries: u64,
    /// What is wrong. The service log has the details.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    /// A problem that needs the operator's attention, although entries are still accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<&'static str>,
    /// Parts that are missing or do not work: `browser-module`, `name-model`, `tesseract` or `mail`. They do not affect the
    /// status. `attestry doctor` gives the next step for each.
    gaps: Vec<&'static str>,
    /// On SQLite: `none`, `unprotected` until the replica's first backup, `stale` if its last backup is a week old, `broken` if it has lost data, `failing`
    /// or `ok`. Only `failing` affects the status.
    #[serde(skip_serializing_if = "Option::is_none")]
    replica: Option<&'static str>,
}

/// Check the log, the disk, the database, the guard, the vault, the key service and the replica.
#[utoipa::path(
    get, path = "/health", tag = "Operations",
    responses(
        (status = 200, body = Health, description = "Healthy"),
        (status = 503, body = Health, description = "Unhealthy, with the reason"),
    )
)]
async fn health(State(app): App, _: Probes) -> Response {
    let entries = app.service.log().head().size.0;
    let faults = probes::faults(&app).await;
    let ok = faults.is_empty();
    let reason = (!ok).then(|| faults.join("; "));
    // Whoever waited for a database that is silent does not wait for it again.
    let answers =
        !faults.contains(&Dependency::Database.failure()) && !app.service.log().is_history_lost();
    let warning = (answers && is_contradicted(&app).await).then_some(CONTRADICTED);
    let replication =
        if answers { app.service.audit.replication().await.ok().flatten() } else { None };
    let health = Health {
        replica: replication.map(|(state, _)| state.label()),
        status: if ok { "ok" } else { "stopped" },
        entries,
        reason,
        warning,
        gaps: app.service.installation_gaps(),
    };
    let status = if ok { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    (status, Json(health)).into_response()
}

/// The first reason why the service cannot do all of its work, if there is one.
pub async fn ailment(app: &AppState) -> Option<&'static str> {
    probes::faults(app).await.first().copied()
}

/// A database that fails has a word of its own.
async fn is_contradicted(app: &AppState) -> bool {
    app.service.transparency.is_contradicted().await.unwrap_or_else(|error| {
        tracing::warn!(%error, "could not check whether a witness contradicts the log");
        false
    })
}

/// The result of a liveness or readiness check.
#[derive(Serialize, ToSchema)]
struct ProbeResult {
    /// `ok` or `unavailable`.
    status: &'static str,
    /// What is wrong. The service log has the details.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'static str>,
}

fn probed(reason: Option<&'static str>) -> Response {
    let (code, status) = match reason {
        None => (StatusCode::OK, "ok"),
        Some(_) => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
    };
    (code, Json(ProbeResult { status, reason })).into_response()
}

/// Check whether the process needs a restart. Does not query the database.
#[utoipa::path(
    get, path = "/health/live", tag = "Operations",
    responses(
        (status = 200, body = ProbeResult, description = "Live"),
        (status = 503, body = ProbeResult, description = "The log has stopped; restart the service"),
    )
)]
async fn live(State(app): App, _: Probes) -> Response {
    probed(probes::not_live(&app))
}

/// Check whether the service should receive requests.
#[utoipa::path(
    get, path = "/health/ready", tag = "Operations",
    responses(
        (status = 200, body = ProbeResult, description = "Ready"),
        (status = 503, body = ProbeResult, description = "Not ready, with the reason"),
    )
)]
async fn ready(State(app): App, _: Probes) -> Response {
    probed(probes::not_ready(&app).await)
}

/// Get metrics in the Prometheus text format.
#[utoipa::path(
    get, path = "/metrics", tag = "Operations",
    responses(
        (status = 200, body = String, content_type = "text/plain", description = "The metrics"),
    )
)]
async fn metrics(State(app): App, _: Probes) -> Response {
    crate::metrics::page(&app).await
}
