//! What a worker is asked to read, and how that can fail.

use std::{io, sync::Arc};

use attestry_scrub::{Limits, ocr::Ocr, recognize::Recognizer};
use bytes::Bytes;
use futures_util::future::BoxFuture;

/// Files, and the means to read them.
#[derive(Clone)]
pub struct Job<'a> {
    pub lane: Lane,
    pub rules: Rules<'a>,
    pub limits: Limits,
    /// A phrase to report as a deny-list term.
    pub phrase: Option<&'a str>,
    pub ocr: Option<Arc<dyn Ocr>>,
    pub model: Option<Arc<dyn Model>>,
    /// The name of each file.
    pub names: Vec<String>,
    pub files: &'a dyn Files,
}

/// The name model, for one job.
pub trait Model: Recognizer {
    /// Whether there is a model to ask.
    fn is_installed(&self) -> bool;

    /// How much of the text it has read, as the submit page is told.
    fn coverage_json(&self) -> serde_json::Value;
}

/// Who waits for a job. Each lane has its own share of the workers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// The service's scans and its index.
    Background,
    /// A member who waits for a page or an answer.
    Request,
    /// A contractor's files before signing. These get a lower priority.
    BeforeSigning,
    /// Files from someone without an account. These get a lower priority, less time, and a process that reads nothing else.
    Anonymous,
}

/// Scanner rules that are known to load.
#[derive(Clone)]
pub struct Rules<'a> {
    /// Tells them from other rules, so that a worker loads them once.
    pub digest: [u8; 32],
    pub files: Vec<(&'a str, &'a [u8])>,
}

/// The contents of a job's files.
pub trait Files: Send + Sync {
    /// A file's size, and up to `most` of its bytes from an offset that is within it.
    fn piece(&self, file: usize, offset: u64, most: u64)
    -> BoxFuture<'_, io::Result<(u64, Bytes)>>;
}

/// Files that are in memory.
pub struct InMemory(pub Vec<Bytes>);

impl Files for InMemory {
    fn piece(
        &self,
        file: usize,
        offset: u64,
        most: u64,
    ) -> BoxFuture<'_, io::Result<(u64, Bytes)>> {
        let piece = self.0.get(file).map(|bytes| {
            let size = bytes.len() as u64;
            (
                size,
                bytes.slice(
                    offset.min(size) as usize..offset.saturating_add(most).min(size) as usize,
                ),
            )
        });
        Box::pin(std::future::ready(piece.ok_or_else(|| io::ErrorKind::NotFound.into())))
    }
}

/// Why a worker could not read a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    #[error("the reader crashed")]
    Crashed,
    #[error("the reader ran out of memory")]
    OutOfMemory,
    #[error("the reader ran out of time")]
    OutOfTime,
    #[error("the reader's answer was too large")]
    AnswerTooLarge,
    #[error("the reader's answer was invalid")]
    InvalidAnswer,
}

impl Failure {
    /// Its name in storage and in answers.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Crashed => "crashed",
            Self::OutOfMemory => "out-of-memory",
            Self::OutOfTime => "out-of-time",
            Self::AnswerTooLarge => "answer-too-large",
            Self::InvalidAnswer => "invalid-answer",
        }
    }

    /// The failure of this name. An unknown one counts as a crash.
    #[must_use]
    pub fn from_code(code: &str) -> Self {
        let others =
            [Self::OutOfMemory, Self::OutOfTime, Self::AnswerTooLarge, Self::InvalidAnswer];
        others.into_iter().find(|it| it.code() == code).unwrap_or(Self::Crashed)
    }
}

/// Why a job has no result.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Two workers failed on it.
    #[error(transparent)]
    Failed(#[from] Failure),
    /// The files are not at fault.
    #[error("no worker process can be started: {0}")]
    Unavailable(io::Error),
    /// [`Files`] failed.
    #[error(transparent)]
    Source(io::Error),
}
