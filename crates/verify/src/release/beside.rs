//! What lies in the directory of a release and belongs to no part of it. Nobody looked into that, so nobody
//! shall take it for verified.

use std::fs::{self, DirEntry, File, FileType};
use std::io::{self, Read as _};
use std::path::Path;

use attestry_proof::log::checkpoint::SignedCheckpoint;
use attestry_proof::log::note::MAX_NOTE_BYTES;

use super::finding::{FileFault, ReleaseFault};
use super::handling::{GIT_ATTRIBUTES, GIT_ATTRIBUTES_TEXT, Handling, is_from_tool, is_litter};
use super::lines::SIGN1;
use super::sharing::{LOCK, LOCK_BYTES};
use super::tally::Tally;
use super::{
    ATTESTATIONS, CHECKPOINT, DOCUMENTS, MEMBERS, MEMBERSHIP, OPENINGS, STATEMENTS, SUBMISSIONS,
    TASKS,
};
use crate::input::ConsistencyPath;

const FOLDERS: [&str; 2] = [STATEMENTS, SUBMISSIONS];
const FILES: [&str; 6] = [MEMBERS, OPENINGS, ATTESTATIONS, CHECKPOINT, TASKS, super::FILE_LIST];
/// Most bytes of a proof that one checkpoint continues another.
const CONSISTENCY_BYTES_MAX: usize = 8 << 10;

/// Looks at everything but submissions.
pub(super) fn look(directory: &Path, handling: &Handling, tally: &Tally) {
    look_in(directory, "", is_part, handling, tally);
    look_in(&directory.join(STATEMENTS), "statements/", is_statement, handling, tally);
}

/// The same for a proof of single files.
pub(super) fn look_in_proof(directory: &Path, handling: &Handling, tally: &Tally) {
    let is_part = |entry: &DirEntry, kind: FileType| match entry.file_name().to_str() {
        Some(STATEMENTS) => kind.is_dir(),
        Some(CHECKPOINT | MEMBERSHIP) => kind.is_file(),
        _ => false,
    };
    look_in(directory, "", is_part, handling, tally);
    look_in(&directory.join(STATEMENTS), "statements/", is_statement, handling, tally);
}

fn look_in(
    directory: &Path,
    prefix: &str,
    belongs: fn(&DirEntry, FileType) -> bool,
    handling: &Handling,
    tally: &Tally,
) {
    let Ok(entries) = fs::read_dir(directory) else { return };
    for entry in entries.flatten() {
        let fault = match handling.kind(&entry) {
            Ok(kind) if belongs(&entry, kind) => continue,
            Ok(kind) if prefix.is_empty() && kind.is_file() && is_lock(&entry) => continue,
            _ if handling.ignore_litter(&entry) => continue,
            _ if prefix.is_empty() && is_from_tool(&entry) && handling.ignore(entry.path()) => {
                continue;
            }
            Ok(kind) if kind.is_symlink() => FileFault::SymbolicLink,
            _ => FileFault::Extra,
        };
        let path = format!("{prefix}{}", entry.file_name().to_string_lossy());
        tally.fault(ReleaseFault::File { path, fault });
    }
}

/// Whether it is a writer's lock file, or its claim to one. These come and go while the release is read.
fn is_lock(entry: &DirEntry) -> bool {
    entry.file_name().to_str().is_some_and(|name| name.starts_with(LOCK))
        && !entry.metadata().is_ok_and(|it| it.len() > LOCK_BYTES as u64)
}

fn is_part(entry: &DirEntry, kind: FileType) -> bool {
    let name = entry.file_name();
    let is_among = |parts: &[&str]| parts.iter().any(|part| name == *part);
    match kind.is_dir() {
        true => is_among(&FOLDERS),
        false if kind.is_file() && name == GIT_ATTRIBUTES => {
            let text = GIT_ATTRIBUTES_TEXT.as_bytes();
            begin(&entry.path(), text.len() + 1).is_ok_and(|found| found == text)
        }
        false => kind.is_file() && (is_among(&FILES) || is_among(&DOCUMENTS)),
    }
}

/// Whether a file is judged with the other evidence, whatever comes of that.
fn is_statement(entry: &DirEntry, kind: FileType) -> bool {
    let path = entry.path();
    match path.extension().and_then(|extension| extension.to_str()) {
        _ if is_litter(&entry.file_name()) => false,
        Some("cose") if kind.is_file() => begin(&path, 1).is_ok_and(|head| head == [SIGN1]),
        Some("checkpoint") if kind.is_file() => begin(&path, MAX_NOTE_BYTES + 1)
            .is_ok_and(|note| SignedCheckpoint::parse(&note).is_ok()),
        Some("json") if kind.is_file() => begin(&path, CONSISTENCY_BYTES_MAX)
            .is_ok_and(|proof| ConsistencyPath::parse(&proof).is_some()),
        _ => false,
    }
}

/// The first bytes of a file.
fn begin(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(limit as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}
