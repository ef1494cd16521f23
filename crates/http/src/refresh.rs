//! A request sees everything that any node had acknowledged when it arrived, or it is refused.

use attestry_service::ServiceError;
use axum::http::Method;

use super::AppState;

/// Routes that report on this node, and must answer during an outage.
const ABOUT_THIS_NODE: [&str; 3] = ["/health", "/metrics", "/assets/"];
/// Routes that append. The append checks the ledger in its own transaction, so a single node can save the query.
const APPENDING: [&str; 3] = ["/api/v1/attestations", "/api/v1/statements", "/entries"];
/// A route whose answer does not change while the service runs.
const KEYS: &str = "/.well-known/scitt-keys";
/// Answered from memory, which is current as long as no other process can have written to the database.
const CHECKPOINT: &str = "/checkpoint";

pub(super) async fn before(
    app: &AppState,
    method: &Method,
    path: &str,
) -> Result<(), ServiceError> {
    if ABOUT_THIS_NODE.iter().any(|route| path.starts_with(route)) {
        return Ok(());
    }
    let can_lose_claim = app.service.ledger().fence().is_some_and(|it| it.can_lose_claim());
    let needs_no_query = method == Method::POST && APPENDING.contains(&path)
        || path == KEYS
        || path == CHECKPOINT && !can_lose_claim;
    if needs_no_query && !app.service.is_node() {
        return Ok(app.service.log().refuse_if_lost()?);
    }
    app.service.refresh().await
}
