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
    if replica.flush().await.is_ok() {
        return response;
    }
    let is_signer_down = app.service.audit.is_signer_down().await;
    outage(if is_signer_down { Dependency::KeyService } else { Dependency::Replica })
        .into_response()
}

/// The failure of a dependency that is needed after a commit.
pub(super) fn outage(dependency: Dependency) -> Problem {
    let problem = Problem::outage(&[dependency]);
    let detail = format!(
        "{}. A request that was under way when the outage began may still take effect",
        problem.detail()
    );
    problem.with_detail(detail)
}
