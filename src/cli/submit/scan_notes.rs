//! What `submit` says about a scan: the findings that need no decision, and the warnings.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex, PoisonError},
};

use attestry_drafting::scan_rules::THRESHOLD;
use attestry_scrub::{Finding, Report, Severity};
use attestry_sdk::{
    Event, Progress,
    selection::{printable, some_of},
};
use attestry_terminal::{Output, show_event};

use crate::cli::scrub::show::{counted, outermost};

enum Note {
    Summary(String),
    Warning(String),
}

/// Holds the notes back while the statements are printed, so that they are on the screen when the contractor decides.
#[derive(Clone)]
pub(super) struct ScanNotes {
    output: Output,
    /// `None` once notes are shown as they come.
    held: Arc<Mutex<Option<Vec<Note>>>>,
}

impl ScanNotes {
    pub(super) fn new(output: &Output) -> Self {
        Self { output: *output, held: Arc::new(Mutex::new(Some(Vec::new()))) }
    }

    /// Shows a submission's progress, and takes its notes.
    pub(super) fn progress(&self) -> Progress {
        let notes = self.clone();
        Progress::new(move |event| match event {
            Event::Scanned(report) => {
                if let Some(summary) = summarize(report) {
                    notes.add(Note::Summary(summary));
                }
            }
            Event::Warning(warning) => notes.add(Note::Warning(warning.to_string())),
            event => show_event(event, &notes.output),
        })
    }

    /// Shows the notes so far, and from now on each one as it comes.
    pub(super) fn release(&self) {
        let held = self.held.lock().unwrap_or_else(PoisonError::into_inner).take();
        held.into_iter().flatten().for_each(|note| self.show(&note));
    }

    fn add(&self, note: Note) {
        match &mut *self.held.lock().unwrap_or_else(PoisonError::into_inner) {
            Some(held) => held.push(note),
            None => self.show(&note),
        }
    }

    fn show(&self, note: &Note) {
        match note {
            Note::Summary(text) => self.output.line(text),
            Note::Warning(text) => self.output.caution(text),
        }
    }
}

/// A line for each kind of `medium` finding, with its files, and one line for all `low` findings.
pub(super) fn summarize(report: &Report) -> Option<String> {
    let minor = Vec::from_iter(report.findings.iter().filter(|it| it.severity < THRESHOLD));
    if minor.is_empty() {
        return None;
    }
    let mut kinds: BTreeMap<(Reverse<Severity>, &str), Vec<&Finding>> = BTreeMap::new();
    for &finding in &minor {
        kinds.entry((Reverse(finding.severity), &finding.why)).or_default().push(finding);
    }
    let mut lines = vec![format!(
        "\nThe scan has {} below the level that blocks. Nothing is removed unless you remove it.",
        counted(minor.len() as u64, "finding")
    )];
    let mut low = Vec::new();
    for ((Reverse(severity), kind), found) in kinds {
        if severity == Severity::Low {
            low.push(format!("{kind} ({})", found.len()));
            continue;
        }
        let files = BTreeSet::from_iter(found.iter().map(|it| outermost(&it.location.path)));
        let files = some_of(&Vec::from_iter(files.into_iter().map(printable)), ", ");
        lines.push(format!("  medium  {kind} ({}) in {files}", found.len()));
    }
    if !low.is_empty() {
        lines.push(format!("  low     {}", some_of(&low, ", ")));
    }
    lines.push("  To see where they are, run `attestry scrub` on the same files.".to_owned());
    Some(lines.join("\n"))
}
