//! On a node, a request sees everything that any node had acknowledged when it arrived.

use attestry_service::ServiceError;

use super::AppState;

/// Routes that report on this node, and must answer during an outage.
const ABOUT_THIS_NODE: [&str; 3] = ["/health", "/metrics", "/assets/"];

pub(super) async fn refresh(app: &AppState, path: &str) -> Result<(), ServiceError> {
    if !app.service.is_node() || ABOUT_THIS_NODE.iter().any(|route| path.starts_with(route)) {
        return Ok(());
    }
    Box::pin(app.service.refresh()).await
}
