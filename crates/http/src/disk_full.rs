//! Names a full disk as the reason for a failure.
//!
//! Databases, files and the journal each report a full disk in their own way, some as a mere I/O error. So the disk
//! itself is asked whenever a request has failed.

use attestry_api::problem::Problem;
use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};

use super::AppState;

/// Seconds after which a caller may try again.
const RETRY_AFTER_S: u16 = 5;

pub(super) async fn explain(app: &AppState, body_bytes: u64, response: Response) -> Response {
    let problem = response.extensions().get::<Problem>();
    let has_failed = problem.is_some_and(|it| it.is("internal") || it.is("unavailable"));
    if !has_failed || !app.service.is_disk_full(body_bytes).await {
        return response;
    }
    let detail = "the service's disk is full; try again once its operator has freed space";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "disk-full", "Disk full", detail)
        .retry_after(RETRY_AFTER_S)
        .into_response()
}
