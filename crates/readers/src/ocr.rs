//! Where text in the pixels of a picture comes from: whoever calls brings an engine, since it is a
//! process or a library with data of its own. Its name and version stand in the report.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use sha2::{Digest as _, Sha256};
use thiserror::Error;

/// Most lines that [`cached`] remembers; an image without text counts as one.
const CACHED_LINES_MAX: usize = 200_000;

/// A picture in shades of grey, dark on light or light on dark, as it is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gray {
    /// Pixels of a row.
    pub width: u32,
    /// Rows.
    pub height: u32,
    /// One byte a pixel, 0 is black; row after row from the top.
    pub pixels: Vec<u8>,
}

/// One line of text in a picture.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Line {
    /// Its words, with spaces between.
    pub text: String,
    /// Left, top, width and height in pixels.
    pub place: [u32; 4],
    /// How sure the engine is, of 100.
    pub confidence: u8,
}

/// A line with the positions of its words.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct LineWithWords {
    /// The line.
    pub line: Line,
    /// Left, top, width and height of each space-separated word of its text; empty if unknown.
    pub words: Vec<[u32; 4]>,
}

/// Why an engine has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error, serde::Serialize, serde::Deserialize)]
pub enum OcrError {
    /// It is not there or does not start.
    #[error("the OCR engine did not start")]
    Unavailable,
    /// It took too long.
    #[error("the OCR engine timed out")]
    TooSlow,
    /// It ended without an answer.
    #[error("the OCR engine failed")]
    Failed,
}

/// An engine that reads text in pictures. The same picture gives the same lines.
pub trait Ocr: Debug + Send + Sync {
    /// Name and version, with languages where they change the answer.
    fn name_and_version(&self) -> String;

    /// The lines of a picture, in reading order.
    ///
    /// # Errors
    /// [`OcrError`], where the picture was not read; the report then says so.
    fn lines(&self, picture: &Gray) -> Result<Vec<Line>, OcrError>;

    /// The same lines with word positions. Without them, anonymizing blacks out whole lines.
    ///
    /// # Errors
    /// As [`Self::lines`].
    fn lines_with_words(&self, picture: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let lines = self.lines(picture)?.into_iter();
        Ok(lines.map(|line| LineWithWords { line, words: Vec::new() }).collect())
    }
}

/// Wraps an engine so that it reads each image once. The text stays in memory until the wrapper is dropped.
#[must_use]
pub fn cached(engine: Arc<dyn Ocr>) -> Arc<dyn Ocr> {
    cached_within(engine, CACHED_LINES_MAX)
}

/// As [`cached`], but it remembers no further image once it has so many lines.
#[doc(hidden)]
#[must_use]
pub fn cached_within(engine: Arc<dyn Ocr>, lines_max: usize) -> Arc<dyn Ocr> {
    Arc::new(Cached { engine, results: Mutex::default(), lines: AtomicUsize::new(0), lines_max })
}

/// What was read in one image. It is locked while the engine reads, so that a second caller waits for the result.
type Slot = Arc<Mutex<Option<Vec<LineWithWords>>>>;

struct Cached {
    engine: Arc<dyn Ocr>,
    /// By width and SHA-256 of the pixels.
    results: Mutex<BTreeMap<(u32, Vec<u8>), Slot>>,
    lines: AtomicUsize,
    lines_max: usize,
}

impl Debug for Cached {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Cached").field(&self.engine).finish()
    }
}

impl Ocr for Cached {
    fn name_and_version(&self) -> String {
        self.engine.name_and_version()
    }

    fn lines(&self, picture: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(picture)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, picture: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let key = (picture.width, Sha256::digest(&picture.pixels).to_vec());
        let mut results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        let slot = match self.lines.load(Ordering::Relaxed) < self.lines_max {
            true => Arc::clone(results.entry(key).or_default()),
            false => results.get(&key).cloned().unwrap_or_default(),
        };
        drop(results);
        let mut known = slot.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(lines) = &*known {
            return Ok(lines.clone());
        }
        let lines = self.engine.lines_with_words(picture)?;
        self.lines.fetch_add(lines.len().max(1), Ordering::Relaxed);
        *known = Some(lines.clone());
        Ok(lines)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::*;

    #[derive(Debug, Default)]
    struct Counting(AtomicUsize);

    impl Ocr for Counting {
        fn name_and_version(&self) -> String {
            "counting".to_owned()
        }

        fn lines(&self, _: &Gray) -> Result<Vec<Line>, OcrError> {
            let text = self.0.fetch_add(1, Ordering::Relaxed).to_string();
            Ok(vec![Line { text, place: [0; 4], confidence: 90 }])
        }
    }

    #[test]
    fn a_cached_engine_reads_each_image_once() {
        let engine = cached(Arc::new(Counting::default()));
        let read = |width: u32, shade: u8| {
            let image = Gray { width, height: 2 / width, pixels: vec![shade; 2] };
            engine.lines(&image).unwrap().remove(0).text
        };
        assert_eq!([read(1, 0), read(1, 9), read(2, 0), read(1, 0)], ["0", "1", "2", "0"]);
    }
}
