//! Turns every refusal into problem details.

use attestry_api::problem::Problem;
use axum::{
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};

/// Longest text of a refusal that the framework wrote.
const FRAMEWORK_TEXT_BYTES_MAX: usize = 4096;

/// Routes whose callers read CBOR.
pub(super) const SCRAPI_ROUTES: [&str; 2] = ["/entries", "/.well-known/scitt-keys"];

/// Whether callers of this path read CBOR.
pub(super) fn is_concise(path: &str) -> bool {
    SCRAPI_ROUTES.iter().any(|route| path.starts_with(route))
}

/// Gives every refusal the form that its route promises: CBOR on SCRAPI's routes whoever refused,
/// and problem details for what the framework refuses in plain text before a handler runs.
pub(super) async fn unify(concise: bool, response: Response) -> Response {
    if concise && let Some(problem) = response.extensions().get::<Problem>() {
        return problem.concise();
    }
    let status = response.status();
    let content_type = response.headers().get(header::CONTENT_TYPE);
    let plain = content_type.is_some_and(|value| value.as_bytes().starts_with(b"text/plain"));
    if !plain || !(status.is_client_error() || status.is_server_error()) {
        return response;
    }
    let text = axum::body::to_bytes(response.into_body(), FRAMEWORK_TEXT_BYTES_MAX).await;
    let text = text.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).unwrap_or_default();
    let problem = match status {
        StatusCode::PAYLOAD_TOO_LARGE => {
            let detail = "the body is larger than this route accepts";
            Problem::new(status, "too-large", "Too large", detail)
        }
        status if status.is_client_error() => {
            Problem::malformed(format!("the request cannot be read: {text}")).with_status(status)
        }
        status => {
            tracing::error!(%text, "the framework failed");
            let detail =
                "an internal error occurred; the operator can find the cause in the service log";
            Problem::new(status, "internal", "Internal error", detail)
        }
    };
    if concise { problem.concise() } else { problem.into_response() }
}
