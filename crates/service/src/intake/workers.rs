//! What scans and the search index read files with: threads, and OCR that they share.

use std::{num::NonZeroUsize, sync::Arc};

use attestry_scrub::ocr::{self, Ocr};
use lru::LruCache;
use rayon::{ThreadPool, ThreadPoolBuilder};
use uuid::Uuid;

use super::scan::malformed;
use crate::{ServiceError, kernel::sync::Mutex};

/// Submissions whose images were read by the scan or by the index, and not yet by the other.
const SHARED_SUBMISSIONS: NonZeroUsize = NonZeroUsize::new(512).unwrap();
/// Lines that are remembered for each of them.
const SHARED_LINES_MAX: usize = 1_000;

/// How many submissions are scanned at once, and how many are indexed. One more than the cores, so that a long one
/// leaves room for the others.
pub(super) fn at_once() -> usize {
    (std::thread::available_parallelism().map_or(1, usize::from) + 1).clamp(3, 8)
}

/// Clones share the idle threads and the text.
#[derive(Clone)]
pub(super) struct Workers {
    idle: Arc<Mutex<Vec<ThreadPool>>>,
    images: Arc<Mutex<LruCache<Uuid, Arc<dyn Ocr>>>>,
}

impl Workers {
    pub(super) fn new() -> Self {
        let images = Arc::new(Mutex::new(LruCache::new(SHARED_SUBMISSIONS)));
        Self { idle: Arc::new(Mutex::new(Vec::new())), images }
    }

    /// Runs `work` on a thread pool that it has to itself. In a shared pool, a long scan would keep every thread.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ServiceError> {
        let idle = Arc::clone(&self.idle);
        let run = move || {
            let build = || ThreadPoolBuilder::new().thread_name(|_| "scan".to_owned()).build();
            let pool = idle.lock().pop();
            let pool = pool.map_or_else(build, Ok).map_err(|_| ServiceError::Busy)?;
            let done = pool.install(work);
            let mut idle = idle.lock();
            if idle.len() < 2 * at_once() {
                idle.push(pool);
            }
            Ok(done)
        };
        tokio::task::spawn_blocking(run).await.map_err(|error| malformed(&error))?
    }

    /// The engine for one submission. The second caller gets what the first has read, and the text is dropped with it.
    pub(super) fn ocr_for(&self, submission: Uuid, engine: Arc<dyn Ocr>) -> Arc<dyn Ocr> {
        let mut images = self.images.lock();
        images.pop(&submission).unwrap_or_else(|| {
            let shared = ocr::cached_within(engine, SHARED_LINES_MAX);
            images.put(submission, Arc::clone(&shared));
            shared
        })
    }

    /// Drops the text of these submissions' images.
    pub(super) fn forget(&self, submissions: &[Uuid]) {
        let mut images = self.images.lock();
        for submission in submissions {
            images.pop(submission);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use attestry_scrub::ocr::{Gray, Line, OcrError};

    use super::*;

    #[derive(Debug, Default)]
    struct Counting(AtomicUsize);

    impl Ocr for Counting {
        fn name_and_version(&self) -> String {
            "counting 1".to_owned()
        }

        fn lines(&self, _: &Gray) -> Result<Vec<Line>, OcrError> {
            self.0.fetch_add(1, Ordering::SeqCst);
            Ok(Vec::new())
        }
    }

    #[test]
    fn an_image_is_read_once_for_scan_and_index_and_not_kept_after_an_erasure() {
        let (workers, engine) = (Workers::new(), Arc::new(Counting::default()));
        let image = Gray { width: 1, height: 1, pixels: vec![0] };
        let reads_after = |submission: u128| {
            workers.ocr_for(Uuid::from_u128(submission), engine.clone()).lines(&image).unwrap();
            engine.0.load(Ordering::SeqCst)
        };
        assert_eq!([1, 2, 1, 1].map(reads_after), [1, 2, 2, 3]);
        workers.forget(&[Uuid::from_u128(2)]);
        assert_eq!(reads_after(2), 4);
    }
}
