//! The text of images, which the scan and the index of a submission share.

use std::{
    num::NonZeroUsize,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_scrub::ocr::{self, Ocr};
use lru::LruCache;
use uuid::Uuid;

use crate::kernel::sync::Mutex;

/// Submissions whose OCR results are kept for the scan and the index, which may read them more than once.
const SHARED_SUBMISSIONS: NonZeroUsize = NonZeroUsize::new(512).unwrap();
/// How long they are kept.
const SHARED_FOR: Duration = Duration::from_secs(300);
/// Lines that are remembered for each of them.
const SHARED_LINES_MAX: usize = 1_000;

pub(super) struct ImageTexts {
    images: Mutex<LruCache<Uuid, Shared>>,
}

/// An engine that remembers one submission's images, and since when.
type Shared = (Arc<dyn Ocr>, Instant);

impl ImageTexts {
    pub(super) fn new() -> Self {
        Self { images: Mutex::new(LruCache::new(SHARED_SUBMISSIONS)) }
    }

    /// The engine for one submission. Later callers get what earlier ones have read.
    pub(super) fn ocr_for(&self, submission: Uuid, engine: Arc<dyn Ocr>) -> Arc<dyn Ocr> {
        let mut images = self.images.lock();
        // Peeking keeps the entries in the order of their age.
        if let Some((shared, _)) = images.peek(&submission) {
            return Arc::clone(shared);
        }
        let shared = ocr::cached_within(engine, SHARED_LINES_MAX);
        images.put(submission, (Arc::clone(&shared), Instant::now()));
        shared
    }

    /// Drops the text that has been kept for long enough.
    pub(super) fn expire(&self, now: Instant) {
        let mut images = self.images.lock();
        while images.peek_lru().is_some_and(|(_, (_, since))| now >= *since + SHARED_FOR) {
            images.pop_lru();
        }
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
    fn an_image_is_read_once_for_scan_and_index_and_kept_until_it_expires_or_is_erased() {
        let (workers, engine) = (ImageTexts::new(), Arc::new(Counting::default()));
        let image = Gray { width: 1, height: 1, pixels: vec![0] };
        let reads_after = |submission: u128| {
            workers.ocr_for(Uuid::from_u128(submission), engine.clone()).lines(&image).unwrap();
            engine.0.load(Ordering::SeqCst)
        };
        assert_eq!([1, 2, 1, 1].map(reads_after), [1, 2, 2, 2]);
        workers.forget(&[Uuid::from_u128(2)]);
        assert_eq!(reads_after(2), 3);
        workers.expire(Instant::now());
        assert_eq!([1, 2].map(reads_after), [3, 3]);
        workers.expire(Instant::now() + SHARED_FOR);
        assert_eq!([1, 2].map(reads_after), [4, 5]);
    }
}
