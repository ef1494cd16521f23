//! Shows the events of a workflow as lines and progress bars.

use std::sync::{Mutex, PoisonError};

use attestry_sdk::{Event, Progress, Stage};
use indicatif::{ProgressBar, ProgressStyle};

use crate::output::Output;

/// The bar of the current stage. It is drawn only if standard error is a terminal.
static BAR: Mutex<Option<ProgressBar>> = Mutex::new(None);

/// A listener that shows every event on `output`.
#[must_use]
pub fn show_progress(output: &Output) -> Progress {
    let output = *output;
    Progress::new(move |event| show_event(event, &output))
}

/// Shows one event.
pub fn show_event(event: Event<'_>, output: &Output) {
    match event {
        Event::Warning(warning) => output.caution(warning),
        Event::Waiting(report) => output.status(report),
        _ if output.is_json() => {}
        Event::Started { stage, bytes } => {
            *BAR.lock().unwrap_or_else(PoisonError::into_inner) = Some(new_bar(stage, bytes));
        }
        Event::Advanced(bytes) => with_bar(|bar| bar.inc(bytes)),
        Event::Verifying(counters) if counters.members().1 > 0 => with_bar(|bar| {
            let (members, total) = counters.members();
            bar.set_length(total);
            bar.set_position(members);
            bar.set_prefix(format!(
                "{} files, {} MB",
                counters.files(),
                counters.bytes() / 1_000_000
            ));
        }),
        Event::Finished => with_bar(ProgressBar::finish_and_clear),
        Event::Selected(left_out) => left_out.lines().for_each(|line| output.line(line)),
        Event::DenyListRead(1) => output.line("deny list: 1 term"),
        Event::DenyListRead(terms) => output.line(format_args!("deny list: {terms} terms")),
        Event::Resumed(id) => {
            output.line(format_args!("resuming submission {id}: nothing is signed again"))
        }
        Event::Logged(logged) => {
            output.good(format_args!("{}: entry {}", logged.kind, logged.registered.index));
            if let Some(saved) = &logged.saved {
                let out = saved.out.display();
                output
                    .line(format_args!("  verified and saved with its receipt and proof in {out}"));
            }
        }
        _ => {}
    }
}

/// Shows a note after the current bar.
pub fn set_progress_note(note: String) {
    with_bar(|bar| bar.set_prefix(note));
}

fn with_bar(update: impl FnOnce(&ProgressBar)) {
    if let Some(bar) = &*BAR.lock().unwrap_or_else(PoisonError::into_inner) {
        update(bar);
    }
}

fn new_bar(stage: Stage, bytes: Option<u64>) -> ProgressBar {
    let template = match stage {
        Stage::Downloading => "{spinner} {bytes} received, {bytes_per_sec}",
        Stage::Verifying => "{wide_bar} {prefix}, {per_sec} members, {eta} left",
        _ => "{msg:>9} [{bar:32}] {bytes}/{total_bytes}  {bytes_per_sec}  {eta}  {prefix}",
    };
    let style =
        ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
    let bar = bytes.map_or_else(ProgressBar::no_length, ProgressBar::new);
    bar.with_style(style.progress_chars("=> ")).with_message(format!("{stage:?}").to_lowercase())
}
