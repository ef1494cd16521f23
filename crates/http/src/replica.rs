//! Holds a response back until the replica has what it may acknowledge.

use std::time::Duration;

use attestry_api::problem::Problem;
use attestry_service::kernel::health::Dependency;
use axum::response::{IntoResponse as _, Response};

use super::AppState;

/// How long a read waits for other requests' writes. Reads go on during an outage, except logged ones, which the log refuses.
const READ_WAIT_MAX: Duration = Duration::from_secs(1);

pub(super) async fn release(app: &AppState, is_read: bool, response: Response) -> Response {
    let replica = app.service.ledger().replica().filter(|_| !response.status().is_server_error());
    let Some(replica) = replica else { return response };
    if is_read {
        let _served_anyway = tokio::time::timeout(READ_WAIT_MAX, replica.flush()).await;
        return response;
    }
    replica.flush().await.map_or_else(|_| outage().into_response(), |()| response)
}

pub(super) fn outage() -> Problem {
    let problem = Problem::outage(&[Dependency::Replica]);
    let detail = format!(
        "{}. A request that was under way when the outage began may still take effect",
        problem.detail()
    );
    problem.with_detail(detail)
}
