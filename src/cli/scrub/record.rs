//! What `scrub` did to make each copy, kept in the user's state folder under the copy's digest. `submit` takes the
//! counts of its `redaction-check` from there. A record holds no value that was removed.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
};

use attestry_client::write;
use attestry_proof::{
    hash::Hash,
    payload::redaction_check::{RedactionCategory, RedactionMethod, Removal},
};
use attestry_scrub::{
    Copied, Plan,
    anonymize::{Action, EntityKind, Row},
};
use serde::{Deserialize, Serialize};

use crate::cli::output::Failure;

/// What was done to one copy, or to several together.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) removed: Vec<Removal>,
    /// Values that would block a submission and that the plan keeps, with the reasons.
    pub(crate) kept: Plan,
}

fn folder() -> Option<PathBuf> {
    let named = std::env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|it| it.is_absolute());
    Some(
        named.or_else(|| Some(std::env::home_dir()?.join(".local/state")))?.join("attestry/copies"),
    )
}

const fn category(kind: EntityKind) -> RedactionCategory {
    match kind {
        EntityKind::Person => RedactionCategory::PersonName,
        EntityKind::Organization | EntityKind::Term | EntityKind::Domain => {
            RedactionCategory::OrganisationName
        }
        EntityKind::Address | EntityKind::Email | EntityKind::Phone | EntityKind::Place => {
            RedactionCategory::Contact
        }
        EntityKind::Secret => RedactionCategory::Credential,
        _ => RedactionCategory::Identifier,
    }
}

impl Record {
    pub(super) fn of(copied: &Copied, plan: &Plan) -> Self {
        let mut record = Self::default();
        for (row, count) in &copied.replaced {
            let Row { kind, action, .. } = &plan.rows[*row];
            let method = if *action == Action::Replace {
                RedactionMethod::Synthetic
            } else {
                RedactionMethod::Removed
            };
            record.count(category(*kind), method, *count);
        }
        let hidden = copied.removed.iter().map(|removed| removed.count).sum();
        record.count(RedactionCategory::Metadata, RedactionMethod::Removed, hidden);
        record
    }

    fn count(&mut self, category: RedactionCategory, method: RedactionMethod, places: u64) {
        let places = u32::try_from(places).unwrap_or(u32::MAX);
        match self.removed.iter_mut().find(|it| (it.category, it.method) == (category, method)) {
            Some(removal) => removal.places = removal.places.saturating_add(places),
            None if places > 0 => self.removed.push(Removal { category, method, places }),
            None => {}
        }
    }

    pub(super) fn keep(&mut self, row: &Row) {
        if self.kept.rows.iter().all(|kept| kept.value != row.value) {
            // The context may show values that were removed.
            let mut kept = Row::new(row.kind, &row.value);
            (kept.action, kept.reason) = (Action::Keep, row.reason.clone());
            self.kept.rows.push(kept);
        }
    }

    /// Saves it, unless there is nothing to say.
    pub(super) fn save(&self, size: u64, digest: Hash) -> Result<(), Failure> {
        if self.removed.is_empty() && self.kept.rows.is_empty() {
            return Ok(());
        }
        let folder = folder().ok_or_else(|| Failure::usage("there is no home folder"))?;
        write(
            &folder.join(format!("{size}-{}.json", digest.to_hex())),
            &serde_json::to_vec(self).map_err(Failure::usage)?,
        )
    }

    /// The sum of the records of these files, each given with its size. A file that was edited since has none.
    pub(crate) fn of_files<'p>(files: impl Iterator<Item = (&'p Path, u64)>) -> Self {
        let mut sum = Self::default();
        let Some(folder) = folder() else { return sum };
        let size_of = |entry: io::Result<std::fs::DirEntry>| {
            entry.ok()?.file_name().to_str()?.split_once('-')?.0.parse::<u64>().ok()
        };
        let sizes: BTreeSet<u64> =
            folder.read_dir().into_iter().flatten().filter_map(size_of).collect();
        let files: BTreeMap<&Path, u64> = files.filter(|(_, size)| sizes.contains(size)).collect();
        for (path, size) in files {
            let read = || {
                let digest = Hash::of(&std::fs::read(path).ok()?);
                let bytes =
                    std::fs::read(folder.join(format!("{size}-{}.json", digest.to_hex()))).ok()?;
                serde_json::from_slice::<Self>(&bytes).ok()
            };
            let Some(record) = read() else { continue };
            for Removal { category, method, places } in record.removed {
                sum.count(category, method, places.into());
            }
            record.kept.rows.iter().for_each(|row| sum.keep(row));
        }
        sum
    }
}
