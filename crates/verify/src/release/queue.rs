//! Work for several threads: what comes in is bounded, what it falls apart into is done first.

use std::collections::VecDeque;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

/// Work that waits for a thread.
pub(super) struct Queue<T> {
    state: Mutex<State<T>>,
    /// Something to do, or the end.
    ready: Condvar,
    /// Room for more from outside.
    room: Condvar,
    waiting_max: usize,
}

struct State<T> {
    waiting: VecDeque<T>,
    /// Threads that may still find that there is more to do.
    busy: usize,
    closed: bool,
    /// Whether a thread panicked: what waits is not done any more.
    abandoned: bool,
}

/// Work at hand. However it ends, nobody waits for it afterwards.
struct Busy<'q, T>(&'q Queue<T>);

impl<T> Drop for Busy<'_, T> {
    fn drop(&mut self) {
        let mut state = self.0.state();
        state.busy -= 1;
        if thread::panicking() {
            state.abandoned = true;
            state.waiting.clear();
        }
        if state.abandoned || (state.busy == 0 && state.waiting.is_empty()) {
            self.0.room.notify_all();
        }
        if state.abandoned || (state.closed && state.busy == 0 && state.waiting.is_empty()) {
            self.0.ready.notify_all();
        }
    }
}

impl<T> Queue<T> {
    /// A queue in which so many may wait.
    pub(super) const fn new(waiting_max: usize) -> Self {
        let state = State { waiting: VecDeque::new(), busy: 0, closed: false, abandoned: false };
        Self { state: Mutex::new(state), ready: Condvar::new(), room: Condvar::new(), waiting_max }
    }

    fn state(&self) -> MutexGuard<'_, State<T>> {
        // A thread that panicked left a list behind that is whole; the panic ends the run by itself.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds work from outside, once there is room. After a panic it is dropped.
    pub(super) fn put(&self, work: T) {
        let state = self.state();
        let full =
            |state: &mut State<T>| !state.abandoned && state.waiting.len() >= self.waiting_max;
        let mut state = self.room.wait_while(state, full).unwrap_or_else(PoisonError::into_inner);
        if state.abandoned {
            return;
        }
        state.waiting.push_back(work);
        self.ready.notify_one();
    }

    /// Waits until all that was added is done.
    pub(super) fn drain(&self) {
        let is_at_work = |state: &mut State<T>| {
            !state.abandoned && (state.busy > 0 || !state.waiting.is_empty())
        };
        drop(self.room.wait_while(self.state(), is_at_work));
    }

    /// Adds parts of the work at hand, to be done before all else.
    pub(super) fn split(&self, parts: impl IntoIterator<Item = T>) {
        let mut state = self.state();
        parts.into_iter().for_each(|part| state.waiting.push_front(part));
        self.ready.notify_all();
    }

    /// Says that nothing more comes from outside.
    pub(super) fn close(&self) {
        self.state().closed = true;
        self.ready.notify_all();
    }

    /// Works until everything is done, or a thread panicked.
    pub(super) fn work(&self, mut work: impl FnMut(T)) {
        loop {
            let idle = |state: &mut State<T>| {
                state.waiting.is_empty() && !state.abandoned && !(state.closed && state.busy == 0)
            };
            let waited = self.ready.wait_while(self.state(), idle);
            let mut state = waited.unwrap_or_else(PoisonError::into_inner);
            let Some(next) = state.waiting.pop_front() else { return };
            state.busy += 1;
            drop(state);
            let _busy = Busy(self);
            self.room.notify_one();
            work(next);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    #[test]
    fn everything_is_done_once_whatever_it_falls_apart_into() {
        for threads in [1, 3] {
            let (queue, sum) = (Queue::new(2), AtomicU32::new(0));
            thread::scope(|scope| {
                for _ in 0..threads {
                    scope.spawn(|| {
                        queue.work(|number: u32| match number {
                            0 | 1 => drop(sum.fetch_add(number, Ordering::Relaxed)),
                            number => queue.split([number / 2, number - number / 2]),
                        });
                    });
                }
                (1..=50).for_each(|number| queue.put(number));
                queue.drain();
                let half_way = sum.load(Ordering::Relaxed);
                (51..=100).for_each(|number| queue.put(number));
                queue.close();
                assert_eq!(half_way, 1275);
            });
            assert_eq!(sum.into_inner(), 5050);
        }
    }

    #[test]
    fn a_panic_ends_the_run_and_keeps_nobody_waiting() {
        for threads in [1, 3] {
            let run = std::panic::catch_unwind(|| {
                let queue = Queue::new(2);
                thread::scope(|scope| {
                    for _ in 0..threads {
                        scope.spawn(|| queue.work(|number: u32| assert_ne!(number, 3)));
                    }
                    (1..=100).for_each(|number| queue.put(number));
                    queue.close();
                });
            });
            assert!(run.is_err());
        }
    }
}
