//! Spaces out writes to an object, in stores that allow one per second, such as Cloudflare R2 and Google Cloud Storage.
//!
//! Such a store answers 429 to a write that comes too soon. Only objects that got this answer are paced.

use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

const INTERVAL: Duration = Duration::from_millis(1_050);
/// How long after a 429 an object is paced. A store that was only overloaded then runs at full speed again.
const PACED_FOR: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(super) struct Pacer(Mutex<HashMap<String, Pace>>);

#[derive(Debug)]
struct Pace {
    throttled_at: Instant,
    next_write: Instant,
}

impl Pacer {
    fn paced(&self) -> MutexGuard<'_, HashMap<String, Pace>> {
        let mut paced = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        paced.retain(|_, pace| pace.throttled_at.elapsed() < PACED_FOR);
        paced
    }

    /// Waits until the object at this URL may be written.
    pub(super) async fn wait(&self, url: &str) {
        let next_write = self.paced().get(url).map(|pace| pace.next_write);
        if let Some(time) = next_write {
            tokio::time::sleep_until(time.into()).await;
        }
    }

    pub(super) fn note_written(&self, url: &str) {
        if let Some(pace) = self.paced().get_mut(url) {
            pace.next_write = Instant::now() + INTERVAL;
        }
    }

    pub(super) fn note_throttled(&self, url: String) {
        let now = Instant::now();
        self.paced().insert(url, Pace { throttled_at: now, next_write: now + INTERVAL });
    }
}
