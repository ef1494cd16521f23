//! Sheds new attestations and reviews while the service is behind, so that withdrawals, holds and case steps get through.
//!
//! Refusing is not enough for that. Every task that is ready to run delays each step of every other request, so the
//! requests that can wait are also kept out of the runtime's queue: before they are judged, and before they are refused.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use attestry_api::problem::Problem;
use attestry_proof::{
    cose::SignedStatement,
    payload::{Speaker, StatementKind},
};
use axum::http::StatusCode;
use serde::Deserialize;
use tokio::sync::Semaphore;

use super::limits::Limits;

/// The service is behind once so many requests are overdue. Fewer may be slow for reasons of their own.
const OVERDUE_MAX: usize = 128;
/// Requests that arrive within this time count as equally old.
const SLOT: Duration = Duration::from_millis(100);
/// With more pending requests, those that can wait take turns.
const UNPACED_MAX: usize = 256;
/// How many of them start in one pass through the runtime's queue.
const TURNS: usize = 16;
/// How long a refusal is held back while the service is behind, which limits a connection to one refusal in this time.
const REFUSAL_PAUSE: Duration = Duration::from_secs(1);

/// The requests to register statements that are not answered yet.
pub(crate) struct Backlog {
    started: Instant,
    /// Slots after which a request is overdue.
    overdue_after: u128,
    /// Leaves room for the requests that are never shed.
    pending_max: usize,
    /// How many arrived in each slot.
    pending: Mutex<BTreeMap<u128, usize>>,
    turns: Semaphore,
}

/// A request in the backlog.
pub(crate) struct Pending<'a> {
    backlog: &'a Backlog,
    slot: u128,
}

impl Backlog {
    pub(super) fn new(limits: Limits) -> Self {
        Self {
            started: Instant::now(),
            overdue_after: limits.wait_max.as_millis() / 2 / SLOT.as_millis(),
            pending_max: limits.with_body_max / 2,
            pending: Mutex::default(),
            turns: Semaphore::new(TURNS),
        }
    }

    /// Counts a request until it is answered, or refuses it.
    pub(crate) async fn enter(&self, statements: &[&[u8]]) -> Result<Pending<'_>, Problem> {
        let slot = self.slot();
        let is_behind = self.is_behind(slot);
        let is_crowded = is_behind || self.pending().values().sum::<usize>() > UNPACED_MAX;
        if !is_crowded || !statements.iter().all(|it| can_wait(it)) {
            return Ok(self.count(slot));
        }
        if is_behind {
            let detail = "the service is overloaded and logged nothing of this request; send it again in a moment";
            let status = StatusCode::TOO_MANY_REQUESTS;
            return Err(Problem::new(status, "too-many-requests", "Too many requests", detail));
        }
        let pending = self.count(slot);
        let _turn = self.turns.acquire().await;
        tokio::task::yield_now().await;
        Ok(pending)
    }

    /// Call it before answering 429, once the request takes up no room.
    pub(super) async fn pause_if_behind(&self) {
        if self.is_behind(self.slot()) {
            tokio::time::sleep(REFUSAL_PAUSE).await;
        }
    }

    fn slot(&self) -> u128 {
        self.started.elapsed().as_millis() / SLOT.as_millis()
    }

    fn count(&self, slot: u128) -> Pending<'_> {
        *self.pending().entry(slot).or_default() += 1;
        Pending { backlog: self, slot }
    }

    fn is_behind(&self, now: u128) -> bool {
        let pending = self.pending();
        let overdue = pending.range(..now.saturating_sub(self.overdue_after));
        overdue.map(|(_, count)| count).sum::<usize>() >= OVERDUE_MAX
            || pending.values().sum::<usize>() >= self.pending_max
    }

    fn pending(&self) -> MutexGuard<'_, BTreeMap<u128, usize>> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Pending<'_> {
    fn drop(&mut self) {
        let mut pending = self.backlog.pending();
        if let Some(count) = pending.get_mut(&self.slot) {
            *count -= 1;
            if *count == 0 {
                pending.remove(&self.slot);
            }
        }
    }
}

/// Whether it claims to be an attestation or a review. Only the payload's type is read, so that a refusal costs little. A
/// statement that claims to be something else is checked as usual.
fn can_wait(statement: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Head<'a> {
        #[serde(rename = "type")]
        kind: &'a str,
    }
    let payload = SignedStatement::parse(statement).ok().and_then(|(_, attached)| attached.payload);
    let head = payload.as_deref().and_then(|bytes| serde_json::from_slice::<Head<'_>>(bytes).ok());
    match head.and_then(|head| StatementKind::parse(head.kind)) {
        None | Some(StatementKind::Withdrawal | StatementKind::CounterNotice) => false,
        Some(kind) => kind == StatementKind::Review || kind.speaker() == Speaker::Contractor,
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn it_is_behind_while_many_requests_are_overdue() {
        let backlog = Backlog::new(Limits::default());
        let mut early: Vec<_> = (0..OVERDUE_MAX).map(|_| backlog.count(3)).collect();
        let _recent = backlog.count(14);
        assert!(!backlog.is_behind(13));
        assert!(backlog.is_behind(14));
        early.pop();
        assert!(!backlog.is_behind(14));
        drop(early);
        assert_eq!(*backlog.pending(), BTreeMap::from([(14, 1)]));
    }

    #[test]
    fn half_of_the_room_stays_free() {
        let backlog = Backlog::new(Limits { with_body_max: 4, ..Limits::default() });
        let _first = backlog.count(0);
        assert!(!backlog.is_behind(0));
        let _second = backlog.count(0);
        assert!(backlog.is_behind(0));
    }

    #[tokio::test]
    async fn in_a_crowd_only_requests_that_can_wait_take_turns() {
        let backlog =
            Backlog::new(Limits { wait_max: Duration::from_secs(3600), ..Limits::default() });
        let turns = backlog.turns.acquire_many(TURNS as u32).await.unwrap();
        let _crowd: Vec<_> = (0..=UNPACED_MAX)
            .map(|_| backlog.enter(&[]).now_or_never().unwrap().unwrap())
            .collect();
        let mut waiting = Box::pin(backlog.enter(&[]));
        assert!((&mut waiting).now_or_never().is_none());
        assert!(backlog.enter(&[b"no attestation"]).now_or_never().unwrap().is_ok());
        drop(turns);
        assert!(waiting.await.is_ok());
    }

    #[tokio::test]
    async fn a_refusal_is_held_back_only_while_the_service_is_behind() {
        let backlog = Backlog::new(Limits { with_body_max: 2, ..Limits::default() });
        assert!(backlog.pause_if_behind().now_or_never().is_some());
        let _pending = backlog.count(0);
        assert!(backlog.pause_if_behind().now_or_never().is_none());
    }
}
