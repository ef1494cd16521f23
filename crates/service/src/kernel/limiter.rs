//! Concurrency limits for work that takes much memory or processor time.

use std::{sync::Arc, time::Duration};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Longest time that a page waits for a permit.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(10);

/// A fixed number of permits. Clones share them.
#[derive(Clone, Debug)]
pub(crate) struct Limiter(Arc<Semaphore>);

impl Limiter {
    pub(crate) fn new(permits: usize) -> Self {
        Self(Arc::new(Semaphore::new(permits)))
    }

    /// One permit; `None` if others hold them all for longer than a page should wait.
    pub(crate) async fn acquire(&self) -> Option<OwnedSemaphorePermit> {
        self.acquire_within(1, WAIT_MAX).await
    }

    /// Several permits at once; `None` after `timeout`.
    pub(crate) async fn acquire_within(
        &self,
        permits: u32,
        timeout: Duration,
    ) -> Option<OwnedSemaphorePermit> {
        tokio::time::timeout(timeout, Arc::clone(&self.0).acquire_many_owned(permits))
            .await
            .ok()?
            .ok()
    }

    /// One permit, if one is free.
    pub(crate) fn try_acquire(&self) -> Option<OwnedSemaphorePermit> {
        Arc::clone(&self.0).try_acquire_owned().ok()
    }

    /// One permit, however long it takes.
    pub(crate) async fn wait(&self) -> Option<OwnedSemaphorePermit> {
        Arc::clone(&self.0).acquire_owned().await.ok()
    }
}
