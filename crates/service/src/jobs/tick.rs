//! When jobs run.

use std::time::Duration;

use tokio::sync::watch;

/// The trigger for job runs: an interval, and [`Tick::fire`] for a run without waiting. Clones are the same tick.
#[derive(Clone, Debug)]
pub struct Tick {
    interval: Duration,
    fired: watch::Sender<()>,
}

impl Default for Tick {
    /// Every second.
    fn default() -> Self {
        Self::every(Duration::from_secs(1))
    }
}

impl Tick {
    /// A tick with this pause between the end of a job's run and the start of its next.
    #[must_use]
    pub fn every(interval: Duration) -> Self {
        Self { interval, fired: watch::Sender::new(()) }
    }

    /// Makes every job that waits for the tick run now. A job that is running runs once more afterwards.
    pub fn fire(&self) {
        self.fired.send_replace(());
    }

    pub(super) fn subscribe(&self) -> Subscription {
        Subscription { fired: self.fired.subscribe(), tick: self.clone() }
    }
}

/// One job's view of a tick.
pub(super) struct Subscription {
    /// Keeps the channel open.
    tick: Tick,
    fired: watch::Receiver<()>,
}

impl Subscription {
    pub(super) async fn next(&mut self) {
        let _fired_or_elapsed =
            tokio::time::timeout(self.tick.interval, self.fired.changed()).await;
    }
}
