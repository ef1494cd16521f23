//! The name model in `attestry scrub`.

use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

use attestry_connectors::ocr;
use attestry_scrub::Scanner;
use attestry_sdk::{Progress, scan::names::NameModel};
use attestry_terminal::{set_progress_note, show_progress};

use crate::cli::output::Output;

/// A scanner that also finds names with the model, if that is installed and wanted.
pub(super) struct Naming {
    pub(super) scanner: Scanner,
    model: Option<Arc<NameModel>>,
    is_declined: bool,
}

impl Naming {
    pub(super) fn new(scanner: &Scanner, is_declined: bool, progress: &Progress) -> Self {
        let model = if is_declined { None } else { NameModel::installed(progress) };
        let mut scanner = scanner.clone();
        if let Some(names) = &model {
            scanner = scanner.with_recognizer(names.clone());
            let read = AtomicU64::new(0);
            names.model.on_progress(Box::new(move |bytes| {
                let total = read.fetch_add(bytes, Ordering::Relaxed) + bytes;
                set_progress_note(format!("names: {} KB of text", total / 1000));
            }));
        }
        Self { scanner, model, is_declined }
    }

    /// The languages that the model did not read.
    pub(super) fn skipped(&self) -> Vec<&'static str> {
        self.model.as_ref().map(|model| model.skipped_languages()).unwrap_or_default()
    }

    /// Says if names were looked for by rules alone: as a warning when copies depend on it.
    pub(super) fn finish(&self, is_anonymizing: bool, output: &Output) {
        let advice =
            if self.is_declined { "" } else { "; install it with: attestry model install" };
        let absent = format!("names may be missed without the name model{advice}");
        if is_anonymizing && ocr::engine().is_none() {
            output.caution("text in images was not checked; install tesseract");
        }
        match &self.model {
            Some(model) => model.warn(&show_progress(output)),
            None if is_anonymizing => output.caution(absent),
            None => output.line(format_args!("  {absent}")),
        }
    }
}
