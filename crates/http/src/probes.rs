//! Liveness and readiness, for supervisors and load balancers.

use std::time::Duration;

use super::AppState;

/// The liveness route. It is answered under overload too, because a restart would add to the load.
pub(crate) const LIVE: &str = "/health/live";

/// How long a probe or a scrape waits for the database.
pub(crate) const DATABASE_WAIT_MAX: Duration = Duration::from_secs(3);

pub(crate) const LOG_STOPPED: &str = "the log has stopped";
pub(crate) const DATABASE_SILENT: &str = "the database does not answer";
const SHUTTING_DOWN: &str = "the service is shutting down";

/// Why only a restart helps, if that is so. Does no I/O.
pub(crate) fn not_live(app: &AppState) -> Option<&'static str> {
    app.service.log().stopped().map(|_| LOG_STOPPED)
}

/// Why no requests should be sent here, if that is so. A full disk is no reason: reads still work.
pub(crate) async fn not_ready(app: &AppState) -> Option<&'static str> {
    if app.service.is_shutting_down() {
        return Some(SHUTTING_DOWN);
    }
    if let Some(reason) = not_live(app) {
        return Some(reason);
    }
    match tokio::time::timeout(DATABASE_WAIT_MAX, app.service.ledger().ping()).await {
        Ok(Ok(())) => return None,
        Ok(Err(error)) => tracing::error!(%error, "readiness check: the database failed"),
        Err(_) => tracing::error!("readiness check: the database did not respond in time"),
    }
    Some(DATABASE_SILENT)
}
