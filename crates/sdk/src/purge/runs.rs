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
pub(super) const RUN: &str = "run.json";

/// What to remove from which runs. A task that was amended, or withdrawn for another purpose, stays valid in other releases.
pub(super) struct Recalls {
    pub(super) release: Uuid,
    pub(super) from_release: Recalled,
    pub(super) from_all: Recalled,
    /// Whether to change nothing, and only to report what would change.
    pub(super) is_dry_run: bool,
}

impl Recalls {
    /// For a run of this release, if it names one.
    pub(super) fn for_run(&self, release: Option<Uuid>) -> &Recalled {
        if release.is_none_or(|it| it == self.release) {
            &self.from_release
        } else {
            &self.from_all
        }
    }
}

fn release_of_run(folder: &Path) -> Option<Uuid> {
    setting_of_run(folder, "release")?.parse().ok()
}

pub(super) fn setting_of_run(folder: &Path, name: &str) -> Option<String> {
    let run: serde_json::Value =
        serde_json::from_reader(BufReader::new(File::open(folder.join(RUN)).ok()?)).ok()?;
    run["settings"][name].as_str().map(str::to_owned)
}

/// The IDs of the recalled tasks.
pub(super) struct Recalled(pub(super) BTreeSet<Uuid>);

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
    recalls: &Recalls,
    progress: &Progress,
) -> Result<Vec<PathBuf>, Error> {
    let mut changed = Vec::new();
    let failed = |path: &Path, error: io::Error| {
        Failure::usage(format!(
            "recalled tasks could not be removed from {}: {error}; repair or delete it, then rerun this command",
            path.display()
        ))
    };
    for folder in folders {
        // The release of each folder above the current entry.
        let mut releases = Vec::new();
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
            let own = entry.path().is_dir().then(|| release_of_run(entry.path())).flatten();
            if own.is_some_and(|it| it != recalls.release) {
                progress.warn(&Warning::RunOfOtherRelease(entry.path().to_owned()));
            }
            releases.truncate(entry.depth());
            let release = own.or_else(|| releases.last().copied().flatten());
            releases.push(release);
            if purge_entry(&entry, recalls, recalls.for_run(release))
                .map_err(|error| failed(entry.path(), error))?
            {
                if entry.file_type().is_dir() {
                    entries.skip_current_dir();
                }
                changed.push(entry.into_path());
            }
        }
    }
    Ok(changed)
}

fn purge_entry(entry: &DirEntry, recalls: &Recalls, recalled: &Recalled) -> io::Result<bool> {
    if recalled.0.is_empty() {
        return Ok(false);
    }
    let (path, kind) = (entry.path(), entry.file_type());
    let is_report = kind.is_file() && entry.file_name() == REPORT;
    if recalled.starts(entry.file_name().as_encoded_bytes())
        || is_report && recalled.occurs_in_file(path)?
    {
        return if recalls.is_dry_run {
            Ok(())
        } else if kind.is_dir() {
            fs::remove_dir_all(path)
        } else {
            fs::remove_file(path)
        }
        .map(|()| true);
    }
    match path.extension().and_then(|it| it.to_str()).filter(|_| kind.is_file()) {
        Some("eval") => run_logs::purge_archive(path, recalls),
        Some("json") if recalled.occurs_in_file(path)? => run_logs::purge_json(path, recalls),
        _ => Ok(false),
    }
}
