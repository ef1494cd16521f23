//! What is taken back from releases: a page at a time, or as it happens.

use std::{
    collections::VecDeque,
    convert::Infallible,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_api::{problem::Problem, releases::withdrawals::WithdrawalInfo};
use attestry_proof::size::LeafIndex;
use attestry_service::{Service, releases::withdrawals::Disposed};
use attestry_store::ledger::KeyRecord;
use axum::{
    Json,
    extract::{Query, State},
    http::{HeaderMap, StatusCode},
    response::{
        IntoResponse as _, Response,
        sse::{Event, Sse},
    },
};
use futures_util::stream;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{App, AppState, auth::Caller};

/// Longest time that one answer goes on; shorter than what a service that stops waits for. Whoever comes
/// back is looked at anew, so a key that ended is told nothing more.
const OPEN_S_MAX: u64 = 15;
/// Time from one look at the log to the next.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How long to wait before coming back.
const COME_BACK_AFTER: Duration = Duration::from_secs(1);

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list)).routes(routes!(events))
}

/// A submission that is suspended in releases, or recalled from them. A status that does both is two of these.
#[derive(Serialize, ToSchema)]
struct DispositionInfo {
    #[serde(flatten)]
    withdrawal: WithdrawalInfo,
    /// `suspended`: stop using it and preserve your copies. `recalled`: delete them.
    disposition: &'static str,
}

/// Recalls and suspensions.
#[derive(Serialize, ToSchema)]
struct DispositionsInfo {
    /// In log order.
    withdrawals: Vec<DispositionInfo>,
    /// The cursor for the next page. Keep requesting until it stops advancing.
    next: u64,
}

impl From<&Disposed> for DispositionInfo {
    fn from((withdrawal, disposition): &Disposed) -> Self {
        Self { withdrawal: withdrawal.into(), disposition: disposition.as_str() }
    }
}

#[derive(Deserialize, IntoParams)]
struct Begin {
    /// Position to start at [default: 0].
    from: Option<u64>,
}

#[derive(Deserialize, IntoParams)]
struct Since {
    /// Position to start at, if there is no `Last-Event-ID` [default: the end of the log].
    from: Option<u64>,
    /// How long to keep the response open, in seconds, at most 15 [default: 15].
    wait: Option<u64>,
}

/// List recalls and suspensions in the releases of the caller's program. Only the log can prove
/// that the list is complete.
#[utoipa::path(
    get, path = "/api/v1/withdrawals", operation_id = "list_withdrawals", tag = "Releases", params(Begin),
    responses(
        (status = 200, body = DispositionsInfo, description = "In log order; `next` is the cursor for the next page"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access to the program's releases"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(page): Query<Begin>,
    caller: Caller,
) -> Result<Json<DispositionsInfo>, Problem> {
    let from = LeafIndex(page.from.unwrap_or_default());
    let (found, next) = app.service.releases.dispositions(&caller.key, from).await?;
    let withdrawals = found.iter().map(DispositionInfo::from).collect();
    Ok(Json(DispositionsInfo { withdrawals, next: next.0 }))
}

/// Stream recalls and suspensions as Server-Sent Events of the type `withdrawal`, each with the log
/// position of its status entry as ID. The response ends after a few seconds; reconnect with
/// `Last-Event-ID` to miss nothing.
#[utoipa::path(
    get, path = "/api/v1/withdrawals/events", operation_id = "follow_withdrawals", tag = "Releases",
    params(Since, ("Last-Event-ID" = Option<u64>, Header, description = "ID of the last event received")),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "An event stream; an event without data only advances the ID"),
        (status = 400, body = Problem, description = "Invalid `Last-Event-ID`"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access to the program's releases"),
    ),
    security(("request-token" = []))
)]
async fn events(
    State(app): App,
    Query(since): Query<Since>,
    headers: HeaderMap,
    caller: Caller,
) -> Result<Response, Problem> {
    let end = app.service.log().head().size.0;
    let next = match last_seen(&headers)? {
        Some(last) => last.saturating_add(1),
        None => since.from.unwrap_or(end),
    };
    // Nobody waits for what is not for them.
    let first = app.service.releases.dispositions(&caller.key, LeafIndex(next)).await?;
    let open = Duration::from_secs(since.wait.unwrap_or(OPEN_S_MAX).min(OPEN_S_MAX));
    // Whoever comes back without having had an event begins where this answer did.
    let greeting = Event::default().retry(COME_BACK_AFTER);
    let greeting = match next.checked_sub(1) {
        Some(before) => greeting.id(before.to_string()),
        None => greeting,
    };
    let mut telling = Telling {
        service: Arc::clone(&app.service),
        key: caller.key,
        next: LeafIndex(next),
        until: Instant::now() + open,
        events: VecDeque::from([greeting]),
    };
    telling.take(&first);
    Ok(Sse::new(stream::unfold(telling, Telling::tell)).into_response())
}

/// The id of the last event that a caller had; empty before the first.
fn last_seen(headers: &HeaderMap) -> Result<Option<u64>, Problem> {
    let Some(id) = headers.get("last-event-id").filter(|id| !id.is_empty()) else {
        return Ok(None);
    };
    let id = id.to_str().ok().and_then(|id| id.parse().ok());
    id.map(Some).ok_or_else(|| {
        let detail = "Last-Event-ID is not a valid event ID; omit it to start from the beginning";
        Problem::new(StatusCode::BAD_REQUEST, "malformed-request", "Malformed request", detail)
    })
}

/// An answer under way.
struct Telling {
    service: Arc<Service>,
    key: Arc<KeyRecord>,
    next: LeafIndex,
    until: Instant,
    events: VecDeque<Event>,
}

impl Telling {
    fn take(&mut self, (found, next): &(Vec<Disposed>, LeafIndex)) {
        for disposed in found {
            // Strings, numbers and lists are always JSON.
            let data = serde_json::to_string(&DispositionInfo::from(disposed)).unwrap_or_default();
            let event = Event::default().event("withdrawal").id(disposed.0.index.to_string());
            self.events.push_back(event.data(data));
        }
        // Without data it is no event, and whoever comes back begins behind what was looked at.
        if *next > self.next && next.0 > 0 {
            self.events.push_back(Event::default().id((next.0 - 1).to_string()));
        }
        self.next = self.next.max(*next);
    }

    async fn tell(mut self) -> Option<(Result<Event, Infallible>, Self)> {
        loop {
            if let Some(event) = self.events.pop_front() {
                return Some((Ok(event), self));
            }
            let is_behind = self.next.0 < self.service.log().head().size.0;
            let pause = if is_behind { Duration::ZERO } else { LOOK_EVERY };
            if Instant::now() + pause >= self.until {
                return None;
            }
            tokio::time::sleep(pause).await;
            match self.service.releases.dispositions(&self.key, self.next).await {
                Ok(page) => self.take(&page),
                Err(error) => {
                    tracing::warn!(%error, "recalls and suspensions could not be streamed");
                    return None;
                }
            }
        }
    }
}
