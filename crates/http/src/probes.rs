//! Liveness and readiness, for supervisors and load balancers.

use std::time::Duration;

use attestry_log::Stopped;
use attestry_service::kernel::health::Dependency;

use super::AppState;

/// The liveness route. It is answered under overload too, because a restart would add to the load.
pub(crate) const LIVE: &str = "/health/live";

/// How long a probe or a scrape waits for the database.
pub(crate) const DATABASE_WAIT_MAX: Duration = Duration::from_secs(3);

const SHUTTING_DOWN: &str = "the service is shutting down";

/// Why only a restart helps, if that is so. Does no I/O.
pub(crate) fn not_live(app: &AppState) -> Option<&'static str> {
    let log = app.service.log();
    if let Some(divergence) = log.divergence() {
        return Some(divergence.summary());
    }
    log.stopped().map(|reason| match reason {
        Stopped::Guard(_) => "the log has stopped: the guard failed",
        Stopped::UnknownOutcome(_) => "the log has stopped: the database failed during a commit",
        _ => "the log has stopped",
    })
}

/// Why the service cannot do all of its work, most fundamental cause first. Anyone may ask, so the words are fixed.
pub(crate) async fn faults(app: &AppState) -> Vec<&'static str> {
    if let Some(reason) = not_live(app) {
        return vec![reason];
    }
    let failing = app.service.audit.failing_dependencies().await;
    match not_live(app) {
        Some(reason) => vec![reason],
        // Whatever else is on that disk fails with it.
        None if failing.contains(&Dependency::Disk) => vec![Dependency::Disk.failure()],
        None => failing.into_iter().map(Dependency::failure).collect(),
    }
}

/// Why no requests should be sent here, if that is so. Other dependencies than the database are no reason: they fail
/// for every node at once, and reads and withdrawals often still work.
pub(crate) async fn not_ready(app: &AppState) -> Option<&'static str> {
    if app.service.is_shutting_down() {
        return Some(SHUTTING_DOWN);
    }
    if let Some(reason) = not_live(app) {
        return Some(reason);
    }
    let checked = async {
        app.service.ledger().ping().await?;
        app.service.log().verify_ledger().await
    };
    match tokio::time::timeout(DATABASE_WAIT_MAX, checked).await {
        Ok(Ok(())) => return None,
        Ok(Err(error)) => tracing::error!(%error, "readiness check: the database failed"),
        Err(_) => tracing::error!("readiness check: the database did not respond in time"),
    }
    not_live(app).or(Some(Dependency::Database.failure()))
}
