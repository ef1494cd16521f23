//! Writes cleaned or anonymized copies, and keeps account of what became of each file.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use attestry_client::write;
use attestry_proof::hash::Hash;
use attestry_scrub::{
    Copied, Copier, Effect, Plan, Removed,
    anonymize::{Action, EntityKind},
    report::Reason,
};
use attestry_sdk::{Stage, scan::record::CopyRecord};
use attestry_terminal::show_progress;
use serde::Serialize;

use super::originals::Originals;
use crate::cli::output::{Failure, Output};

/// What became of the files.
#[derive(Debug, Default, Serialize)]
pub(super) struct Copies {
    /// Hidden content that is gone.
    pub(super) removed: Vec<Removed>,
    /// Files that cannot be taken apart and were copied as they are, and links, which were left out.
    pub(super) unchanged: Vec<Unchanged>,
    pub(super) notes: Vec<Told>,
    pub(super) files: Vec<Renamed>,
    pub(super) replaced: Vec<Replaced>,
    /// Occurrences replaced or redacted, by row of the plan.
    #[serde(skip)]
    pub(super) by_row: BTreeMap<usize, u64>,
    /// The record of each copy by its name, with its size and digest.
    #[serde(skip)]
    pub(super) records: BTreeMap<String, (u64, Hash, CopyRecord)>,
    /// By the copy's name.
    #[serde(skip)]
    pub(super) sources: BTreeMap<String, Source>,
}

/// What a copy was made of.
#[derive(Debug)]
pub(super) struct Source {
    pub(super) original: String,
    /// The stand-ins that were written, and the occurrences that were replaced, by row of the plan.
    pub(super) inserted: BTreeSet<String>,
    pub(super) replaced: BTreeMap<usize, u64>,
}

#[derive(Debug, Serialize)]
pub(super) struct Unchanged {
    pub(super) path: String,
    pub(super) reason: Reason,
}

#[derive(Debug, Serialize)]
pub(super) struct Renamed {
    pub(super) from: String,
    pub(super) to: String,
}

#[derive(Debug, Serialize)]
pub(super) struct Replaced {
    kind: EntityKind,
    action: Action,
    count: u64,
}

/// A sentence about a file.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Told {
    pub(super) path: Vec<String>,
    pub(super) effect: Effect,
    code: &'static str,
    pub(super) message: String,
    /// Whether it says that a file has no copy.
    #[serde(skip)]
    pub(super) is_missing_file: bool,
}

impl Told {
    pub(super) fn new(name: &str, effect: Effect, code: &'static str, message: String) -> Self {
        Self {
            path: vec![name.to_owned()],
            effect,
            code,
            message,
            is_missing_file: effect == Effect::Refused,
        }
    }
}

/// Refuses a folder that has anything in it, so that nothing is overwritten and no link leads elsewhere.
pub(super) fn require_empty(out: &Path) -> Result<(), Failure> {
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", out.display()));
    std::fs::create_dir_all(out).map_err(|error| unusable(&error))?;
    match std::fs::read_dir(out).map_err(|error| unusable(&error))?.next() {
        Some(_) => Err(unusable(&"it is not empty; choose a new folder for the copies: --out DIR")),
        None => Ok(()),
    }
}

impl Copies {
    /// Writes a copy of each file below `out`. `plan` is the copier's, or empty.
    pub(super) fn write(
        copier: &Copier<'_>,
        plan: &Plan,
        originals: &Originals,
        out: &Path,
        output: &Output,
    ) -> Result<Self, Failure> {
        let mut copies = Self { notes: originals.told.clone(), ..Self::default() };
        let links = originals.told.iter().filter(|told| told.code == "link");
        copies
            .unchanged
            .extend(links.map(|told| Unchanged { path: told.path.concat(), reason: Reason::Link }));
        let progress = show_progress(output).start(Stage::Copying, Some(originals.bytes()));
        let sources = RefCell::new(BTreeMap::new());
        let read = |name: &str| {
            originals.read(name).inspect(|(bytes, _)| {
                let _never_cancelled = progress.add(bytes.len() as u64);
                sources.borrow_mut().insert(name.to_owned(), (bytes.len() as u64, Hash::of(bytes)));
            })
        };
        copier.copy_all(&originals.names(), read, |copied| {
            let record =
                CopyRecord::of(&copied, plan, sources.borrow_mut().remove(&copied.original));
            copies.add(copied, record, originals, out)
        })?;
        drop(progress);
        let mut counts: BTreeMap<(EntityKind, Action), u64> = BTreeMap::new();
        for (row, count) in &copies.by_row {
            *counts.entry((plan.rows[*row].kind, plan.rows[*row].action)).or_default() += count;
        }
        copies.replaced = counts
            .into_iter()
            .map(|((kind, action), count)| Replaced { kind, action, count })
            .collect();
        Ok(copies)
    }

    fn add(
        &mut self,
        copied: Copied,
        record: CopyRecord,
        originals: &Originals,
        out: &Path,
    ) -> Result<(), Failure> {
        for note in &copied.notes {
            let (path, is_missing_file) = (note.path.clone(), note.is_missing_file());
            self.notes.push(Told {
                path,
                effect: note.effect,
                code: note.code,
                message: note.message.clone(),
                is_missing_file,
            });
        }
        let Copied {
            original,
            name,
            bytes: Some(bytes),
            unchanged,
            removed,
            replaced,
            inserted,
            ..
        } = copied
        else {
            return Ok(());
        };
        let path = name.split('/').fold(out.to_path_buf(), |path, name| path.join(name));
        write(&path, &bytes)?;
        #[cfg(unix)]
        if let Some(mode) = originals.mode(&original) {
            std::fs::set_permissions(
                &path,
                std::os::unix::fs::PermissionsExt::from_mode(mode | 0o600),
            )
            .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
        }
        self.removed.extend(removed);
        self.unchanged.extend(unchanged.map(|reason| Unchanged { path: original.clone(), reason }));
        for (row, count) in &replaced {
            *self.by_row.entry(*row).or_default() += count;
        }
        if originals.has(&original) {
            self.files.push(Renamed {
                from: originals.given_name(&original).to_owned(),
                to: name.clone(),
            });
        }
        self.sources.insert(name.clone(), Source { original, inserted, replaced });
        self.records.insert(name, (bytes.len() as u64, Hash::of(&bytes), record));
        Ok(())
    }

    /// How many files have no copy.
    pub(super) fn missing(&self) -> usize {
        self.notes.iter().filter(|told| told.is_missing_file).count()
    }
}
