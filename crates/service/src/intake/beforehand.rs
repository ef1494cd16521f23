//! Searching files before anything is signed: in memory, by the rules in force. Nothing of them is
//! kept.

use std::{
    collections::BTreeSet,
    sync::{Arc, LazyLock, Mutex, PoisonError},
    time::Duration,
};

use attestry_proof::key::Thumbprint;
use attestry_scrub::recognize::Recognizer;
use attestry_worker::Lane;
use bytes::Bytes;
use tokio::sync::OwnedSemaphorePermit;

use super::{
    IntakeService,
    names::{CONTRACTOR_TIME, Names, TimeLimited},
    scan::malformed,
    scan_files::Contents,
};
use crate::kernel::quotas::Holder;
use crate::{ServiceError, boxed, kernel::limiter::Limiter};

/// Longest time to wait for a place.
const WAIT_MAX: Duration = Duration::from_secs(60);

/// The most that one request may hold.
const BODY_MIB_MAX: u32 = 64;

/// Why nothing is searched now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Busy {
    /// An earlier search for the same key goes on.
    #[error("your previous scan is still running; try again in a minute")]
    Yours,
    /// Others were first, for too long.
    #[error("the scanner is busy; try again in a minute")]
    Others,
}

/// The right to one scan. It reserves memory before the files arrive, and a scanner only once they have.
pub struct Turn {
    _memory: OwnedSemaphorePermit,
    _searching: Searching,
    scanners: Limiter,
    scanner: Option<OwnedSemaphorePermit>,
}

impl Turn {
    /// Waits in a process-wide queue. [`crate::Service::scan_turn`] uses the queue of one service instead.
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
        let searching = Searching { holder, holders: Arc::clone(&self.holders) };
        let mib = bytes.and_then(|bytes| u32::try_from(bytes.div_ceil(1 << 20)).ok());
        let mib = mib.unwrap_or(BODY_MIB_MAX).clamp(1, BODY_MIB_MAX);
        let memory = self.memory.acquire_within(mib, WAIT_MAX).await.ok_or(Busy::Others)?;
        Ok(Turn {
            _memory: memory,
            _searching: searching,
            scanners: self.scanners.clone(),
            scanner: None,
        })
    }
}

/// Notes that a person's files are scanned, until it is dropped.
struct Searching {
    holder: Holder,
    holders: Arc<Mutex<BTreeSet<Holder>>>,
}

impl Drop for Searching {
    fn drop(&mut self) {
        self.holders.lock().unwrap_or_else(PoisonError::into_inner).remove(&self.holder);
    }
}

impl IntakeService {
    /// Waits until a key may start a pre-submission scan.
    ///
    /// # Errors
    /// [`Busy`].
    #[boxed]
    pub async fn scan_turn(&self, key: Thumbprint) -> Result<Turn, Busy> {
        self.scan_turn_of(Holder::new("key", key.0.as_bytes()), None).await
    }

    /// The same for a person, with the length of their request.
    #[boxed]
    pub async fn scan_turn_of(&self, holder: Holder, bytes: Option<u64>) -> Result<Turn, Busy> {
        self.scan_queue.turn(holder, bytes).await
    }

    /// Searches files, each with its name, and answers with the exact bytes of the report: those that
    /// the service's own search gives later.
    ///
    /// # Errors
    /// Rules that cannot be used.
    #[boxed]
    pub async fn search_beforehand(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<u8>, ServiceError> {
        Ok(self.scan_in_memory(turn, files, None).await?.0)
    }

    /// As [`Self::search_beforehand`], and also returns the names that the model finds. The report is the same.
    ///
    /// # Errors
    /// Rules that cannot be used.
    #[boxed]
    pub async fn scan_with_names(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<(Vec<u8>, Names), ServiceError> {
        self.scan_in_memory(turn, files, self.name_model.get()).await
    }

    async fn scan_in_memory(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
        model: Option<Arc<dyn Recognizer>>,
    ) -> Result<(Vec<u8>, Names), ServiceError> {
        let model = TimeLimited::new(model, CONTRACTOR_TIME, turn.started().await?);
        let reader = self
            .scan_reader(Lane::BeforeSigning)
            .await?
            .with_ocr(self.pictures.get())
            .with_model(model.clone());
        let (names, files) = files.into_iter().unzip();
        let report = self.scan_files(&reader, names, Contents::InMemory(files)).await?;
        let answer = tokio::task::spawn_blocking(move || {
            (report.to_canonical_json(), model.names_in(&report))
        });
        answer.await.map_err(|error| malformed(&error))
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[tokio::test]
    async fn a_key_has_one_search_at_a_time() {
        let key = Thumbprint(Hash::of(b"one search at a time"));
        let turn = Turn::of(key).await;
        assert!(turn.is_ok());
        assert_eq!(Turn::of(key).await.err(), Some(Busy::Yours));
        drop(turn);
        assert!(Turn::of(key).await.is_ok());
    }
}
