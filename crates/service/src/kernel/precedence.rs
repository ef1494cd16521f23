//! A member who has used up their burst of requests gives way to those who have not.

use std::{
    collections::HashMap,
    time::{Duration, Instant},
};

use super::{quotas::Holder, sync::Mutex};

/// How long a holder gives way after they last hit their rate.
const THROTTLED_FOR: Duration = Duration::from_secs(1);
/// How long a request of someone else has precedence: enough to answer it, and for its client to send the next.
const PRECEDENCE: Duration = Duration::from_millis(60);
/// The longest that one request gives way, so that steady traffic starves nobody.
const WAIT_MAX: Duration = Duration::from_millis(250);

#[derive(Default)]
struct State {
    throttled_until: HashMap<Holder, Instant>,
    precedence_until: Option<Instant>,
}

pub(super) struct Precedence(Mutex<State>);

impl Precedence {
    pub(super) fn new() -> Self {
        Self(Mutex::new(State::default()))
    }

    pub(super) fn note_throttled(&self, holder: Holder, now: Instant) {
        let throttled = &mut self.0.lock().throttled_until;
        throttled.retain(|_, until| *until > now);
        throttled.insert(holder, now + THROTTLED_FOR);
    }

    pub(super) async fn wait_for_turn(&self, holder: Holder) {
        let since = Instant::now();
        while let Some(until) = self.gives_way_until(holder, since, Instant::now()) {
            tokio::time::sleep_until(until.into()).await;
        }
    }

    /// `None` if a request that has waited `since` then goes ahead.
    fn gives_way_until(&self, holder: Holder, since: Instant, now: Instant) -> Option<Instant> {
        let mut state = self.0.lock();
        if state.throttled_until.get(&holder).is_some_and(|until| *until > since) {
            return Some(state.precedence_until?.min(since + WAIT_MAX)).filter(|it| *it > now);
        }
        state.precedence_until = Some(now + PRECEDENCE);
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_throttled_holder_gives_way_and_only_for_a_while() {
        let (precedence, start) = (Precedence::new(), Instant::now());
        let (bulk, other) = (Holder::new("key", b"bulk"), Holder::new("key", b"other"));
        let until = |holder, since, now| precedence.gives_way_until(holder, since, now);
        precedence.note_throttled(bulk, start);
        assert_eq!(until(bulk, start, start), None, "nobody else is being served");
        assert_eq!(until(other, start, start), None);
        assert_eq!(until(bulk, start, start), Some(start + PRECEDENCE));
        let late = start + WAIT_MAX;
        assert_eq!((until(other, late, late), until(bulk, start, late)), (None, None));
        let rested = start + THROTTLED_FOR;
        assert_eq!((until(other, rested, rested), until(bulk, rested, rested)), (None, None));
    }
}
