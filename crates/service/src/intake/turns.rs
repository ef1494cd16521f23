//! The queue in which scans of files that are not submitted yet wait for memory and a scanner.

use std::{
    collections::BTreeSet,
    sync::{Arc, LazyLock, Mutex, PoisonError},
    time::Duration,
};

use attestry_proof::key::Thumbprint;
use tokio::sync::OwnedSemaphorePermit;

use crate::{
    ServiceError,
    kernel::{limiter::Limiter, quotas::Holder},
};

/// The longest wait in the queue.
pub(super) const WAIT_MAX: Duration = Duration::from_secs(60);

/// The most memory that one request may reserve.
pub(super) const BODY_MIB_MAX: u32 = 64;

/// Why a scan cannot start now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Busy {
    /// The same person's previous scan is still running.
    #[error("your previous scan is still running; try again in a minute")]
    Yours,
    /// The wait behind other people's scans timed out.
    #[error("the scanner is busy; try again in a minute")]
    Others,
}

/// The right to one scan. It reserves memory before the files arrive, and a scanner only once they have.
pub struct Turn {
    _memory: OwnedSemaphorePermit,
    _running: Running,
    scanners: Limiter,
    scanner: Option<OwnedSemaphorePermit>,
}

impl Turn {
    /// Waits in a process-wide queue. `IntakeService::scan_turn` uses the queue of one service instead.
    ///
    /// # Errors
    /// [`Busy`].
    pub async fn of(key: Thumbprint) -> Result<Self, Busy> {
        static QUEUE: LazyLock<ScanQueue> = LazyLock::new(ScanQueue::new);
        QUEUE.turn(Holder::new("key", key.0.as_bytes()), None).await
    }

    /// Waits for a scanner.
    pub(super) async fn started(mut self) -> Result<Self, ServiceError> {
        self.scanner =
            Some(self.scanners.acquire_within(1, WAIT_MAX).await.ok_or(ServiceError::Busy)?);
        Ok(self)
    }
}

/// Admits pre-submission scans: two at once, and one for each person.
pub(crate) struct ScanQueue {
    /// Each scan uses every core.
    scanners: Limiter,
    /// In MiB, for files that arrive, wait or are scanned.
    memory: Limiter,
    holders: Arc<Mutex<BTreeSet<Holder>>>,
}

impl ScanQueue {
    pub(crate) fn new() -> Self {
        let memory = Limiter::new(3 * BODY_MIB_MAX as usize);
        Self { scanners: Limiter::new(2), memory, holders: Arc::default() }
    }

    /// `bytes` is the length of the request, if it is known.
    pub(super) async fn turn(&self, holder: Holder, bytes: Option<u64>) -> Result<Turn, Busy> {
        if !self.holders.lock().unwrap_or_else(PoisonError::into_inner).insert(holder) {
            return Err(Busy::Yours);
        }
        let running = Running { holder, holders: Arc::clone(&self.holders) };
        let mib = bytes.and_then(|bytes| u32::try_from(bytes.div_ceil(1 << 20)).ok());
        let mib = mib.unwrap_or(BODY_MIB_MAX).clamp(1, BODY_MIB_MAX);
        let memory = self.memory.acquire_within(mib, WAIT_MAX).await.ok_or(Busy::Others)?;
        Ok(Turn {
            _memory: memory,
            _running: running,
            scanners: self.scanners.clone(),
            scanner: None,
        })
    }
}

/// Marks a person's scan as running, until it is dropped.
struct Running {
    holder: Holder,
    holders: Arc<Mutex<BTreeSet<Holder>>>,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.holders.lock().unwrap_or_else(PoisonError::into_inner).remove(&self.holder);
    }
}
