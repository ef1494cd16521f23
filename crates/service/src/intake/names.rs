//! Names that the model finds, for the contractor before signing and for the reviewer on request.
//!
//! The model's answers may differ between processors, and it reads only a few pages a second. So it takes no part in
//! the logged scan, its findings are not stored, and each use has a time limit.

use std::{
    collections::BTreeSet,
    fmt,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_scrub::{
    Finding, Report,
    recognize::{Name, Recognizer, RecognizerError},
};
use attestry_worker::{Lane, Model};
use serde::Serialize;
use uuid::Uuid;

use super::{IntakeService, reader::attempted, turns::Turn};
use crate::ServiceError;

/// The model's time in a pre-submission scan.
pub(super) const CONTRACTOR_TIME: Duration = Duration::from_secs(45);
/// The model's time for a reviewer, whose page has to arrive within the request timeout.
const REVIEWER_TIME: Duration = Duration::from_secs(15);
/// Most bytes of the files that are read for a reviewer, smallest first.
const REVIEWER_BYTES: u64 = 32 << 20;

/// How much of the text the model read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Coverage {
    /// All of it.
    Complete,
    /// Not all: time ran out, the model was busy or failed, or some text is not English.
    Partial,
    /// None, because no model is installed.
    NoModel,
}

/// The names that the model found in addition to the rules.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Names {
    /// How much it read.
    pub coverage: Coverage,
    /// What it found, masked like any finding. For a reviewer, who can read the files, each excerpt is the name.
    pub findings: Vec<Finding>,
}

/// The model for one scan. Its time starts with the first text. It holds the scan's turn until the scanner is dropped.
pub(super) struct TimeLimited {
    model: Option<Arc<dyn Recognizer>>,
    time: Duration,
    started: OnceLock<Instant>,
    is_partial: AtomicBool,
    _turn: Turn,
}

impl TimeLimited {
    pub(super) fn new(model: Option<Arc<dyn Recognizer>>, time: Duration, turn: Turn) -> Arc<Self> {
        let (started, is_partial) = (OnceLock::new(), AtomicBool::new(false));
        Arc::new(Self { model, time, started, is_partial, _turn: turn })
    }

    /// How much the model has read.
    pub(super) fn coverage(&self) -> Coverage {
        match &self.model {
            None => Coverage::NoModel,
            Some(_) if self.is_partial.load(Ordering::Relaxed) => Coverage::Partial,
            Some(_) => Coverage::Complete,
        }
    }

    /// The model's part of a finished scan.
    pub(super) fn names_in(&self, report: &Report) -> Names {
        Names { coverage: self.coverage(), findings: report.model_findings().cloned().collect() }
    }
}

impl Recognizer for TimeLimited {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let has_time = self.started.get_or_init(Instant::now).elapsed() < self.time;
        let names = match &self.model {
            Some(model) if has_time => {
                model.names(text).inspect_err(|error| tracing::warn!(%error, "names may be missed"))
            }
            _ => Err(RecognizerError("its time ran out".to_owned())),
        };
        self.is_partial.fetch_or(names.is_err(), Ordering::Relaxed);
        names
    }

    fn skipped(&self, _: &'static str) {
        self.is_partial.store(true, Ordering::Relaxed);
    }
}

impl Model for TimeLimited {
    fn is_installed(&self) -> bool {
        self.model.is_some()
    }

    fn coverage_json(&self) -> serde_json::Value {
        serde_json::json!(self.coverage())
    }
}

impl fmt::Debug for TimeLimited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TimeLimited").field("model", &self.model).finish_non_exhaustive()
    }
}

impl IntakeService {
    /// Runs the model on stored files, each given as size, name and hash. Images are not read.
    pub(crate) async fn names_in_files(
        &self,
        reader: Thumbprint,
        submission: Uuid,
        files: BTreeSet<(u64, String, Hash)>,
    ) -> Result<Names, ServiceError> {
        let none = |coverage| Ok(Names { coverage, findings: Vec::new() });
        let Some(model) = self.name_model.get() else { return none(Coverage::NoModel) };
        let Ok(turn) = self.scan_turn(reader).await else { return none(Coverage::Partial) };
        let limited = TimeLimited::new(Some(model), REVIEWER_TIME, turn);
        let (mut chosen, mut bytes) = (BTreeSet::new(), 0_u64);
        for (size, name, sha256) in files {
            bytes = bytes.saturating_add(size);
            if bytes > REVIEWER_BYTES {
                limited.is_partial.store(true, Ordering::Relaxed);
                break;
            }
            chosen.insert((name, sha256));
        }
        // A listed file may have been erased.
        let hashes = Vec::from_iter(chosen.iter().map(|(_, sha256)| *sha256));
        let stored = BTreeSet::from_iter(self.kernel.vault.stored(submission, &hashes).await?);
        chosen.retain(|(_, sha256)| stored.contains(sha256));
        let reader = self.scan_reader(Lane::Request).await?.with_model(limited.clone());
        let (names, files): (Vec<_>, Vec<_>) = chosen.into_iter().unzip();
        let files = self.stored(submission, files);
        match attempted(self.workers().names(&reader.job(names, &files)).await)? {
            Ok(findings) => Ok(Names { coverage: limited.coverage(), findings }),
            Err(_) => none(Coverage::Partial),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug)]
    struct Silent;

    impl Recognizer for Silent {
        fn names(&self, _: &str) -> Result<Vec<Name>, RecognizerError> {
            Ok(Vec::new())
        }
    }

    #[tokio::test]
    async fn the_model_is_not_asked_once_its_time_is_over() {
        for (time, is_over) in [(Duration::from_secs(3600), false), (Duration::ZERO, true)] {
            let queue = super::super::turns::ScanQueue::new();
            let turn = queue
                .turn(crate::kernel::quotas::Holder::new("key", b"a key"), None)
                .await
                .unwrap();
            let limited = TimeLimited::new(Some(Arc::new(Silent)), time, turn);
            assert_eq!(limited.names("Zyx").is_err(), is_over);
            assert_eq!(limited.is_partial.load(Ordering::Relaxed), is_over);
        }
    }
}
