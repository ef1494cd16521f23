//! Scanning files offline for sensitive information.

#[doc(hidden)]
pub mod files;
#[doc(hidden)]
pub mod names;
#[doc(hidden)]
pub mod record;
#[doc(hidden)]
pub mod setup;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_client::failure::Failure;
use attestry_scrub::{Location, RuleSet, Scanner};

use self::{
    files::InputFile,
    names::NameModel,
    setup::{load_rules, read_deny_list, with_pictures},
};
use crate::{
    Error, Progress, Stage,
    selection::{LeftOut, Selection},
};

pub use attestry_scrub::{Report, Severity};

/// Scans files and folders with the built-in rules, and with OCR and the name model if they are installed.
/// Findings are not errors: see [`Report::blocking`].
///
/// # Errors
/// A path or deny list that cannot be used.
pub fn scan(
    paths: &[PathBuf],
    selection: &Selection,
    deny_list: Option<&Path>,
    progress: &Progress,
) -> Result<Report, Error> {
    let (files, _) = select_inputs(paths, selection, progress)?;
    let mut scanner = new_scanner(load_rules(None)?, deny_list, progress)?;
    let model = NameModel::installed(progress);
    if let Some(model) = &model {
        scanner = scanner.with_recognizer(model.clone());
    }
    let report = scan_inputs(&scanner, &files, progress)?;
    if let Some(model) = &model {
        model.warn(progress);
    }
    Ok(report)
}

/// Lists the files to scan, and those that are left out.
#[doc(hidden)]
pub fn select_inputs(
    paths: &[PathBuf],
    selection: &Selection,
    progress: &Progress,
) -> Result<(Vec<InputFile>, LeftOut), Failure> {
    let mut left_out = LeftOut::default();
    let entries = selection.walk(paths, None, &mut left_out)?;
    selection.report(&left_out, progress);
    Ok((entries.into_iter().map(InputFile::from).collect(), left_out))
}

/// A scanner with this machine's OCR engine, which stops when `progress` is cancelled.
#[doc(hidden)]
pub fn new_scanner(
    rules: RuleSet,
    deny_list: Option<&Path>,
    progress: &Progress,
) -> Result<Scanner, Failure> {
    let scanner =
        with_pictures(Scanner::new(rules)).with_stop_flag(Arc::clone(&progress.is_cancelled));
    Ok(match deny_list {
        Some(path) => scanner.with_deny_list(read_deny_list(path, progress)?),
        None => scanner,
    })
}

/// Scans files that were selected.
#[doc(hidden)]
pub fn scan_inputs(
    scanner: &Scanner,
    files: &[InputFile],
    progress: &Progress,
) -> Result<Report, Error> {
    let meter = progress.start(Stage::Scanning, Some(files.iter().map(|file| file.size).sum()));
    let report = scanner.scan_files(files.iter().map(|file| file.open(&meter)).collect());
    progress.check().map(|()| report)
}

/// Describes a location, outermost part first, without the file's name.
#[must_use]
pub fn describe_location(location: &Location) -> String {
    let mut parts: Vec<String> = location.path.iter().skip(1).cloned().collect();
    parts.extend(location.part.clone());
    let mut add = |name: &str, value: Option<String>| {
        parts.extend(value.map(|value| format!("{name} {value}")));
    };
    // Use the field names of the JSON report.
    let value = serde_json::to_value(location).unwrap_or_default();
    let said = |name: &str| match value.get(name) {
        Some(serde_json::Value::String(text)) => Some(text.clone()),
        Some(serde_json::Value::Number(number)) => Some(number.to_string()),
        _ => None,
    };
    for name in ["commit", "sheet", "cell", "slide", "page", "paragraph", "field", "line"] {
        add(name, said(name));
    }
    let channel = said("channel").unwrap_or_default();
    if channel != "visible" {
        parts.push(channel.replace('-', " "));
    }
    if parts.is_empty() { "the file".to_owned() } else { parts.join(", ") }
}
