//! Sheds new attestations and reviews while the service is behind, so that withdrawals, holds and case steps get through.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use attestry_api::problem::Problem;
use attestry_proof::{cose::SignedStatement, payload::Payload};
use axum::http::StatusCode;

use super::limits::Limits;

/// The service is behind once so many requests are overdue. Fewer may be slow for reasons of their own.
const OVERDUE_MAX: usize = 128;
/// Requests that arrive within this time count as equally old.
const SLOT: Duration = Duration::from_millis(100);

/// The requests to register statements that are not answered yet.
pub(crate) struct Backlog {
    started: Instant,
    /// Slots after which a request is overdue.
    overdue_after: u128,
    /// Leaves room for the requests that are never shed.
    pending_max: usize,
    /// How many arrived in each slot.
    pending: Mutex<BTreeMap<u128, usize>>,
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
        }
    }

    /// Counts a request until it is answered, or refuses it.
    pub(crate) fn enter(&self, statements: &[&[u8]]) -> Result<Pending<'_>, Problem> {
        let slot = self.started.elapsed().as_millis() / SLOT.as_millis();
        if self.is_behind(slot) && statements.iter().all(|it| can_wait(it)) {
            let detail = "the service is overloaded and logged nothing of this request; send it again in a moment";
            let status = StatusCode::TOO_MANY_REQUESTS;
            return Err(Problem::new(status, "too-many-requests", "Too many requests", detail));
        }
        Ok(self.count(slot))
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

/// Whether it is an attestation or a review. Its signature is not verified: a statement that claims to be something else
/// is checked as usual.
fn can_wait(statement: &[u8]) -> bool {
    let payload = SignedStatement::parse(statement).ok().and_then(|(_, attached)| attached.payload);
    match payload.and_then(|bytes| Payload::parse(&bytes, true).ok()) {
        None | Some(Payload::Withdrawal(_) | Payload::CounterNotice(_)) => false,
        Some(Payload::Review(_)) => true,
        Some(other) => other.envelope().is_some(),
    }
}

#[cfg(test)]
mod tests {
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
}
