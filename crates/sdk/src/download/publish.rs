//! Puts a release's generated documents in place, and tells them from the user's edits by their checksums.

use std::{
    collections::{BTreeMap, HashMap},
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read as _},
    path::{Component, Path},
};

use attestry_export::card::Card;
use attestry_proof::{format::FormatVersion, hash::Hash};
use attestry_verify::release::{
    ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, STATEMENTS, SUBMISSIONS,
};
use uuid::Uuid;

use super::documents::{LISTED, SUMS, generate, hash_of};
use crate::{
    directory::{WORK, Writer, exists, remove_all},
    scan::files::sha256_of,
};

/// The writer's temporary folder for new documents. They are complete once it has [`SUMS`].
const STAGED: &str = "documents";
/// A line of [`SUMS`] has a hash and one path.
const SUMS_LINE_BYTES_MAX: u64 = 64 << 10;

/// Replaces the documents with those for the verifiers of a format version, and saves any that the user has edited.
pub(crate) fn write_for(
    format: FormatVersion,
    writer: &Writer,
    purged: &[Uuid],
) -> io::Result<Card> {
    let staged = writer.temporary(STAGED);
    fs::create_dir_all(&staged)?;
    let card = generate(format, writer.directory(), &staged, purged)?;
    publish(writer).map(|()| card)
}

/// Moves complete new documents into place. The next writer finishes this after a crash, so a document differs from the
/// old checksums only if the user has edited it.
pub(crate) fn publish(writer: &Writer) -> io::Result<()> {
    let (directory, staged) = (writer.directory(), writer.directory().join(WORK).join(STAGED));
    if !staged.join(SUMS).is_file() {
        return Ok(());
    }
    writer.require_lock()?;
    let edited = edited(directory);
    for name in LISTED.into_iter().chain([SUMS]).filter(|name| staged.join(name).exists()) {
        let (old, new) = (directory.join(name), staged.join(name));
        // An unchanged file keeps its identity, for the sake of loaders that have it open.
        if name != SUMS && hash_of(&old) == Some(sha256_of(&new)?) {
            fs::remove_file(new)?;
            continue;
        }
        if edited.contains(&name) {
            writer.save(name)?;
        }
        fs::rename(new, old)?;
    }
    Ok(())
}

/// The hash and the path in each line of the checksums. Both are empty for a malformed line.
fn checksums(directory: &Path) -> impl Iterator<Item = (String, String)> + use<> {
    let path = directory.join(SUMS);
    let mut file = path.is_file().then(|| File::open(&path).ok()).flatten().map(BufReader::new);
    std::iter::from_fn(move || {
        let mut line = Vec::new();
        file.as_mut()?
            .take(SUMS_LINE_BYTES_MAX)
            .read_until(b'\n', &mut line)
            .ok()
            .filter(|read| *read > 0)?;
        if !line.ends_with(b"\n") {
            file = None;
        }
        let text = String::from_utf8_lossy(&line);
        let (hash, name) = text.trim_end_matches(['\r', '\n']).split_once("  ").unwrap_or_default();
        Some((hash.to_owned(), name.to_owned()))
    })
}

pub(crate) fn has_checksums(directory: &Path) -> bool {
    directory.join(SUMS).is_file()
}

/// The hashes and paths that the checksums have for the `wanted` members. Nothing verifies them.
pub(crate) fn checksums_of(
    directory: &Path,
    wanted: impl Fn(Uuid) -> bool,
) -> BTreeMap<Uuid, Vec<(String, String)>> {
    let mut found = BTreeMap::<_, Vec<_>>::new();
    for (hash, name) in checksums(directory) {
        let is_plain = Path::new(&name).components().all(|it| matches!(it, Component::Normal(_)));
        let id =
            name.strip_prefix(SUBMISSIONS).and_then(|rest| rest.split('/').nth(1)?.parse().ok());
        if let Some(id) = id.filter(|id| is_plain && wanted(*id)) {
            found.entry(id).or_default().push((hash, name));
        }
    }
    found
}

/// The documents that differ from their checksums, and the checksums themselves if they list a file of the user's.
pub(super) fn edited(directory: &Path) -> Vec<&'static str> {
    let (mut recorded, mut is_foreign, path) = (HashMap::new(), false, directory.join(SUMS));
    for (hash, name) in checksums(directory) {
        if let Some(name) = LISTED.into_iter().find(|it| *it == name) {
            recorded.insert(name, Hash::from_hex(&hash));
        } else {
            let top = name.split('/').next().unwrap_or_default();
            is_foreign |= ![SUBMISSIONS, STATEMENTS, MEMBERS, OPENINGS, ATTESTATIONS, CHECKPOINT]
                .contains(&top);
        }
    }
    let differs = |name: &&str| {
        let (path, recorded) = (directory.join(name), recorded.get(name).copied().flatten());
        exists(&path) && (recorded.is_none() || hash_of(&path) != recorded)
    };
    let sums = (is_foreign || exists(&path) && !path.is_file()).then_some(SUMS);
    LISTED.into_iter().filter(differs).chain(sums).collect()
}

/// Removes the documents, so that no loader finds a task. Those that the user has edited are saved.
pub(crate) fn remove(writer: &Writer) -> io::Result<()> {
    edited(writer.directory()).into_iter().try_for_each(|name| writer.save(name))?;
    LISTED.iter().chain([&SUMS]).try_for_each(|name| remove_all(&writer.directory().join(name)))
}
