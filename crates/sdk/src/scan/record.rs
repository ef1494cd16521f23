//! What `scrub` did to make each copy, kept in the user's state folder under the copy's digest. `submit` takes the
//! counts of its `redaction-check` from there. A record holds no value that was removed.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io,
    path::{Path, PathBuf},
};

use attestry_client::{failure::Failure, write};
use attestry_drafting::removals::Removals;
use attestry_proof::hash::Hash;
use attestry_scrub::{
    Copied, Plan,
    anonymize::{Action, Decisions, Row},
};
use serde::{Deserialize, Serialize};

use super::files::sha256_of;

/// What was done to one copy, or to several together.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct CopyRecord {
    #[serde(flatten)]
    pub done: Removals,
    /// Values that would block a submission and that the plan keeps, with the reasons.
    pub kept: Plan,
    /// What the plan decided about the text that the copy still has; `None` unless it was anonymized.
    #[serde(default)]
    pub decisions: Option<Decisions>,
    /// The undecided items that a later run could not find by itself: forms of listed names, decisions that did not take
    /// effect, and quoted passages.
    #[serde(default)]
    pub open: Vec<Row>,
    /// Whether a second reader gave a guess at the client. The guess is not kept.
    #[serde(default)]
    pub recognized: bool,
    /// In a sum: whether `scrub` made every one of the files.
    #[serde(skip)]
    pub covers_all_files: bool,
    /// In a sum: how many items of the files are undecided.
    #[serde(skip)]
    pub undecided: usize,
}

fn folder() -> Option<PathBuf> {
    let named = std::env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|it| it.is_absolute());
    Some(
        named.or_else(|| Some(std::env::home_dir()?.join(".local/state")))?.join("attestry/copies"),
    )
}

fn file_name(size: u64, digest: Hash) -> String {
    format!("{size}-{}.json", digest.to_hex())
}

impl CopyRecord {
    /// `source` is the size and digest of the original, which may be an earlier copy and pass on its counts.
    pub fn of(copied: &Copied, plan: &Plan, source: Option<(u64, Hash)>) -> Self {
        let earlier = source.and_then(|(size, digest)| Self::load(size, digest));
        let is_unchanged = earlier.is_some()
            && copied.bytes.as_deref().map(Hash::of) == source.map(|(_, digest)| digest);
        let Self { done, decisions, open, recognized, .. } = earlier.unwrap_or_default();
        let recognized = recognized && is_unchanged;
        let mut record = Self {
            done,
            open,
            recognized,
            decisions: decisions.filter(|_| is_unchanged),
            ..Self::default()
        };
        if !is_unchanged {
            record.done.add_copy(copied, plan);
        }
        record
    }

    pub(crate) fn load(size: u64, digest: Hash) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(folder()?.join(file_name(size, digest))).ok()?).ok()
    }

    pub fn keep(&mut self, row: &Row) {
        if self.kept.rows.iter().all(|kept| kept.value != row.value) {
            // The context may show values that were removed.
            let mut kept = Row::new(row.kind, &row.value);
            (kept.action, kept.reason) = (Action::Keep, row.reason.clone());
            self.kept.rows.push(kept);
        }
    }

    /// Saves the record. Even an empty one marks the copy as made by `scrub`.
    pub fn save(mut self, size: u64, digest: Hash) -> Result<(), Failure> {
        let folder = folder().ok_or_else(|| Failure::usage("there is no home folder"))?;
        let path = folder.join(file_name(size, digest));
        let is_minor = self.done.removed.is_empty() && self.kept.rows.is_empty();
        // Another original may have given the same copy.
        let earlier = Self::load(size, digest);
        let recognized = self.recognized || earlier.as_ref().is_some_and(|it| it.recognized);
        if let Some(earlier) = earlier.filter(|_| is_minor) {
            self = match self.decisions {
                Some(decisions) => Self { decisions: Some(decisions), open: self.open, ..earlier },
                None => earlier,
            };
        }
        self.recognized = recognized;
        let bytes = serde_json::to_vec(&self).map_err(Failure::usage)?;
        if is_minor && folder.is_dir() && !path.exists() {
            // Not synced, because a repository has thousands. After a crash, `submit` sends no decisions.
            let mut options = File::options();
            #[cfg(unix)]
            std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
            let file = options.write(true).create(true).truncate(true).open(path);
            return file
                .and_then(|mut it| io::Write::write_all(&mut it, &bytes))
                .map_err(Failure::usage);
        }
        write(&path, &bytes)
    }

    /// The sum of the records of these files, each given with its size. A file that was edited since has none.
    pub fn of_files<'p>(files: impl Iterator<Item = (&'p Path, u64)>) -> Self {
        let mut sum = Self::default();
        let Some(folder) = folder() else { return sum };
        let size_of = |entry: io::Result<std::fs::DirEntry>| {
            entry.ok()?.file_name().to_str()?.split_once('-')?.0.parse::<u64>().ok()
        };
        let sizes: BTreeSet<u64> =
            folder.read_dir().into_iter().flatten().filter_map(size_of).collect();
        let files: BTreeMap<&Path, u64> = files.collect();
        sum.covers_all_files = true;
        for (path, size) in files {
            let digest = if sizes.contains(&size) { sha256_of(path).ok() } else { None };
            sum.covers_all_files &=
                digest.is_some_and(|it| folder.join(file_name(size, it)).exists());
            let Some(record) = digest.and_then(|it| Self::load(size, it)) else { continue };
            sum.done.merge(record.done);
            sum.open.extend(record.open);
            sum.recognized |= record.recognized;
            sum.undecided += record.decisions.map_or(0, |it| it.undecided_count());
            record.kept.rows.iter().for_each(|row| sum.keep(row));
        }
        sum
    }
}
