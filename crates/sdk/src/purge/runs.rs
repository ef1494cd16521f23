//! Removes recalled tasks from the folders of evaluation runs. Scores stay, since `use` statements commit to them.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, BufRead as _, BufReader},
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_verify::release::MEMBERS;
use uuid::{Uuid, fmt::Hyphenated};
use walkdir::{DirEntry, WalkDir};

use super::run_logs;
use crate::{Error, Progress, Warning};

const REPORT: &str = "report.html";

/// The IDs of the recalled tasks.
pub(super) struct Recalled(BTreeSet<Uuid>);

impl Recalled {
    /// Whether a text starts with one of them.
    pub(super) fn starts(&self, text: &[u8]) -> bool {
        let id = text.get(..Hyphenated::LENGTH).and_then(|id| Uuid::try_parse_ascii(id).ok());
        id.is_some_and(|id| self.0.contains(&id))
    }

    pub(super) fn occurs_in(&self, text: &[u8]) -> bool {
        text.windows(Hyphenated::LENGTH).any(|window| window[8] == b'-' && self.starts(window))
    }

    fn occurs_in_file(&self, path: &Path) -> io::Result<bool> {
        let mut lines = BufReader::new(File::open(path)?).split(b'\n');
        lines.try_fold(false, |found, line| Ok(found || self.occurs_in(&line?)))
    }
}

pub(super) fn require_folder(path: &Path) -> Result<(), Failure> {
    let unusable = |error| {
        Failure::usage(format!("the run folder {}: {error}; nothing was changed", path.display()))
    };
    fs::read_dir(path).map(drop).map_err(unusable)
}

/// Returns what it deleted or rewrote.
pub(super) fn purge(
    folders: &[PathBuf],
    recalled: &[Uuid],
    progress: &Progress,
) -> Result<Vec<PathBuf>, Error> {
    let (recalled, mut changed) = (Recalled(recalled.iter().copied().collect()), Vec::new());
    let failed = |path: &Path, error: io::Error| {
        Failure::usage(format!(
            "recalled tasks could not be removed from {}: {error}; repair or delete it, then rerun this command",
            path.display()
        ))
    };
    for folder in folders.iter().filter(|_| !recalled.0.is_empty()) {
        // A release among the runs may be for another purpose, and is purged by itself.
        let is_release =
            |entry: &DirEntry| entry.file_type().is_dir() && entry.path().join(MEMBERS).exists();
        let mut entries = WalkDir::new(folder)
            .sort_by_file_name()
            .into_iter()
            .filter_entry(|entry| !is_release(entry));
        while let Some(entry) = entries.next() {
            progress.check()?;
            let entry = entry.map_err(|error| failed(folder, error.into()))?;
            if entry.depth() > 0 && entry.path_is_symlink() {
                progress.warn(&Warning::LinkNotFollowed(entry.path().to_owned()));
            }
            if purge_entry(&entry, &recalled).map_err(|error| failed(entry.path(), error))? {
                if entry.file_type().is_dir() {
                    entries.skip_current_dir();
                }
                changed.push(entry.into_path());
            }
        }
    }
    Ok(changed)
}

fn purge_entry(entry: &DirEntry, recalled: &Recalled) -> io::Result<bool> {
    let (path, kind) = (entry.path(), entry.file_type());
    let is_report = kind.is_file() && entry.file_name() == REPORT;
    if recalled.starts(entry.file_name().as_encoded_bytes())
        || is_report && recalled.occurs_in_file(path)?
    {
        return if kind.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
            .map(|()| true);
    }
    match path.extension().and_then(|it| it.to_str()).filter(|_| kind.is_file()) {
        Some("eval") => run_logs::purge_archive(path, recalled),
        Some("json") if recalled.occurs_in_file(path)? => run_logs::purge_json(path, recalled),
        _ => Ok(false),
    }
}
