//! Names the dependency behind a failed request.
//!
//! Many errors do not say which it was: databases, files and the journal each report a full disk in their own way, and
//! a timeout says nothing. So the dependencies themselves are checked whenever a request has failed.

use attestry_api::problem::Problem;
use attestry_service::kernel::health::Dependency;
use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};

use super::{AppState, probes};

/// Seconds after which a caller may try again on a full disk.
const RETRY_AFTER_S: u16 = 5;

pub(super) async fn explain(app: &AppState, body_bytes: u64, response: Response) -> Response {
    let failed = response.extensions().get::<Problem>().filter(|it| it.status().is_server_error());
    let Some(problem) = failed.cloned() else { return response };
    Box::pin(diagnose(app, body_bytes, problem)).await.map_or(response, Problem::into_response)
}

async fn diagnose(app: &AppState, body_bytes: u64, problem: Problem) -> Option<Problem> {
    if let Some(divergence) = app.service.log().divergence() {
        let detail =
            format!("{}; nothing is served until the operator recovers it", divergence.summary());
        return Some(Problem::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "stopped",
            "Service stopped",
            detail,
        ));
    }
    if problem.is("stopped") {
        let detail = format!("{}; {}", probes::not_live(app)?, problem.detail());
        return Some(problem.with_detail(detail));
    }
    if !["internal", "unavailable", "timeout"].iter().any(|kind| problem.is(kind)) {
        return None;
    }
    if app.service.audit.is_signer_down().await {
        return Some(super::replica::outage(Dependency::KeyService));
    }
    // Each store reports this as its own outage.
    if app.service.ledger().replica().is_some_and(|it| it.require_available().is_err()) {
        return Some(super::replica::outage(Dependency::Replica));
    }
    app.service.suspect_dependencies();
    if !problem.is("timeout") && app.service.audit.is_disk_full(body_bytes).await {
        let detail = "the service's disk is full; try again once its operator has freed space";
        let full = Problem::new(StatusCode::SERVICE_UNAVAILABLE, "disk-full", "Disk full", detail);
        return Some(full.retry_after(RETRY_AFTER_S));
    }
    if problem.names_dependency() {
        return None;
    }
    let failing = app.service.audit.failing_dependencies().await;
    if failing.is_empty() {
        return None;
    }
    if problem.is("timeout") {
        let failures: Vec<&str> = failing.into_iter().map(Dependency::failure).collect();
        let detail = format!("{}; {}", failures.join("; "), problem.detail());
        return Some(problem.with_detail(detail));
    }
    Some(Problem::outage(&failing))
}
