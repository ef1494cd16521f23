//! The optional model that finds names.

use std::{
    collections::BTreeSet,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use attestry_connectors::names::{self, Model};
use attestry_scrub::recognize::{Name, Recognizer, RecognizerError};

use crate::{Progress, Warning};

/// The installed name model, with the languages that it skipped during a scan.
#[derive(Debug)]
pub struct NameModel {
    /// The model's process.
    pub model: Arc<Model>,
    skipped: Mutex<BTreeSet<&'static str>>,
    is_cancelled: Arc<AtomicBool>,
}

impl Recognizer for NameModel {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        // The report of a cancelled scan is discarded.
        if self.is_cancelled.load(Ordering::Relaxed) {
            Ok(Vec::new())
        } else {
            self.model.names(text)
        }
    }

    fn skipped(&self, language: &'static str) {
        self.skipped.lock().unwrap_or_else(PoisonError::into_inner).insert(language);
    }
}

impl NameModel {
    /// The model, if it is installed.
    pub fn installed(progress: &Progress) -> Option<Arc<Self>> {
        let is_cancelled = Arc::clone(&progress.is_cancelled);
        Some(Arc::new(Self { model: names::installed()?, skipped: Mutex::default(), is_cancelled }))
    }

    /// The languages that the model did not read.
    pub fn skipped_languages(&self) -> Vec<&'static str> {
        self.skipped.lock().unwrap_or_else(PoisonError::into_inner).iter().copied().collect()
    }

    /// Warns if names may have been missed.
    pub fn warn(&self, progress: &Progress) {
        let skipped = self.skipped_languages();
        if !skipped.is_empty() {
            progress.warn(&Warning::LanguagesSkipped(skipped));
        }
        if let Some(failure) = self.model.failure() {
            progress.warn(&Warning::NameModelFailed(failure.to_string()));
        }
    }
}
