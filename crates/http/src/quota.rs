//! Counts a request against its sender's quota, once the sender is known.

use std::sync::{Arc, OnceLock};

use attestry_api::problem::Problem;
use attestry_service::kernel::quotas::InFlight;
use attestry_store::{ledger::KeyRecord, portal::AccountRecord};
use axum::{
    body::{Body, HttpBody as _},
    http::{Method, request::Parts},
    response::Response,
};
use http_body_util::BodyExt as _;

use crate::AppState;

/// Keeps a request's place among its sender's concurrent requests.
#[derive(Clone, Default)]
pub(crate) struct Place(Arc<OnceLock<Option<InFlight>>>);

impl Place {
    /// Keeps the place until a streamed body has been sent.
    pub(crate) fn hold_during(self, response: Response) -> Response {
        let Some(Some(in_flight)) = self.0.get() else { return response };
        in_flight.answered();
        if response.body().size_hint().exact().is_some() {
            return response;
        }
        response.map(|body| {
            Body::new(body.map_frame(move |frame| {
                let _held = &self;
                frame
            }))
        })
    }
}

/// Whether a withdrawal or a legal hold may need this request. Those are never refused.
fn is_exempt(method: &Method, uri: &axum::http::Uri) -> bool {
    const RECEIPT_STATEMENTS_MAX: usize = 16;
    let path = uri.path();
    let segments: Vec<&str> =
        path.strip_prefix("/api/v1").unwrap_or(path).split('/').skip(1).collect();
    match segments.as_slice() {
        ["holds" | "searches" | "sessions" | "sign-in" | "sign-out" | "wrapped-keys", ..]
        | ["submissions", "withdraw"]
        | ["submissions", _, "withdraw" | "envelope"]
        | ["programs", _, "inventory" | "holds"]
        | ["keys", _, "revocation"] => true,
        ["programs" | "submissions"] | ["submissions", _] | ["entries", _, "statement"] => {
            method == Method::GET
        }
        ["transparent-statements"] => {
            uri.query().is_some_and(|it| it.split([',', '%']).count() <= RECEIPT_STATEMENTS_MAX)
        }
        _ => false,
    }
}

/// Whether a request only reads. One that waits for news is idle, and takes no turn.
fn is_read(parts: &Parts) -> bool {
    let waits =
        parts.uri.query().is_some_and(|query| query.split('&').any(|it| it.starts_with("wait=")));
    parts.method.is_safe() && !waits
}

/// The place of a request that has not been counted yet, and is to be.
fn uncounted(parts: &Parts) -> Option<&Place> {
    let place = parts.extensions.get::<Place>()?;
    (place.0.get().is_none() && !is_exempt(&parts.method, &parts.uri)).then_some(place)
}

/// Counts a member's request.
///
/// # Errors
/// A problem with status 429.
pub async fn admit_member(app: &AppState, parts: &Parts, key: &KeyRecord) -> Result<(), Problem> {
    let Some(place) = uncounted(parts) else { return Ok(()) };
    let _counted = place.0.set(app.service.identity.admit_member(key, is_read(parts)).await?);
    Ok(())
}

pub(crate) async fn admit_account(
    app: &AppState,
    parts: &Parts,
    account: &AccountRecord,
) -> Result<(), Problem> {
    let Some(place) = uncounted(parts) else { return Ok(()) };
    let _counted = place.0.set(app.service.identity.admit_account(account, is_read(parts)).await?);
    Ok(())
}
