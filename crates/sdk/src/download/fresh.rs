//! The shortcut for an export that waited for another one: it neither salvages the lists nor generates the documents again.
//! The verification that follows catches whatever was damaged or outdated all the same.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, BufRead as _, BufReader, BufWriter, Write as _},
    path::Path,
    time::SystemTime,
};

use attestry_export::card::Card;
use attestry_verify::release::{ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, STATEMENTS};
use uuid::Uuid;

use super::{
    documents::{LISTED, SUMS, names},
    publish::edited,
    resume::PARTIAL_OPENINGS,
};
use crate::{
    directory::{Writer, exists, lists::each_opening},
    scan::files::sha256_of,
};

/// A release that another writer has just completed.
pub(super) struct Fresh {
    inputs: Inputs,
    /// Only its totals are filled in.
    card: Card,
    pub(super) last_member: Uuid,
}

/// What the documents are generated from, apart from the members' files.
#[derive(PartialEq, Eq)]
struct Inputs {
    lists: [Option<(u64, SystemTime)>; 3],
    statements: BTreeSet<String>,
}

impl Inputs {
    fn of(directory: &Path) -> Self {
        let stamp = |name| {
            let metadata = fs::metadata(directory.join(name)).ok()?;
            Some((metadata.len(), metadata.modified().ok()?))
        };
        let statements = names(&directory.join(STATEMENTS)).into_iter().flatten();
        Self {
            lists: [MEMBERS, OPENINGS, ATTESTATIONS].map(stamp),
            statements: statements.filter(|name| name.ends_with(".cose")).collect(),
        }
    }
}

impl Fresh {
    pub(super) fn of(writer: &Writer) -> Option<Self> {
        let directory = writer.directory();
        if !writer.follows_completion() || exists(&directory.join(PARTIAL_OPENINGS)) {
            return None;
        }
        let (inputs, mut card, mut last) = (Inputs::of(directory), Card::default(), None);
        let has_malformed = each_opening(&directory.join(OPENINGS), |member, _| {
            card.add_files(&member);
            last = Some(member.submission);
        });
        let is_sound = !has_malformed.ok()? && inputs.lists.iter().all(Option::is_some);
        Some(Self { inputs, card, last_member: last.filter(|_| is_sound)? })
    }

    /// Updates only the checksums of the evidence, if the documents are intact and their inputs have not changed.
    pub(super) fn keep_documents(self, writer: &Writer) -> io::Result<Option<Card>> {
        let directory = writer.directory();
        let is_complete = LISTED.iter().all(|name| directory.join(name).is_file());
        if Inputs::of(directory) != self.inputs || !is_complete || !edited(directory).is_empty() {
            return Ok(None);
        }
        let partial = writer.temporary(SUMS);
        let mut sums = BufWriter::new(File::create(&partial)?);
        for line in BufReader::new(File::open(directory.join(SUMS))?).lines() {
            let line = line?;
            let name = line.split_once("  ").unwrap_or_default().1;
            if name != CHECKPOINT && !name.starts_with(STATEMENTS) {
                writeln!(sums, "{line}")?;
            }
        }
        let statements = BTreeSet::from_iter(names(&directory.join(STATEMENTS))?);
        let statements = statements.iter().map(|name| format!("{STATEMENTS}/{name}"));
        for name in statements.chain([CHECKPOINT.to_owned()]) {
            writeln!(sums, "{}  {name}", sha256_of(&directory.join(&name))?)?;
        }
        sums.flush()?;
        writer.require_lock()?;
        fs::rename(partial, directory.join(SUMS))?;
        Ok(Some(self.card))
    }
}
