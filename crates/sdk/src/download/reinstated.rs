//! Members that were taken back for a while, as by a hold, and are cleared again with the released files.
//!
//! Each download brings the published words about every member that is not. So a word that lies in the directory and
//! did not come again is over, and a new directory would not have it. Only a status that leaves a member cleared for the
//! release and for fewer other purposes comes just once, and stays.

use std::{
    collections::{BTreeSet, HashSet},
    fs, io,
    path::Path,
};

use attestry_proof::{
    cose::{SignedStatement, statement::MAX_STATEMENT_BYTES},
    payload::{Payload, status::SubmissionStatus, withdrawal::Purpose},
    size::LeafIndex,
};
use attestry_verify::release::{STATEMENTS, SUBMISSIONS, read_whole, taken_along_at};
use uuid::Uuid;

/// End of the name of a published word.
const STATUS_SUFFIX: &str = "-status.cose";

/// Under which name the word at a position lies among the statements.
pub fn status_file_name(index: LeafIndex) -> String {
    format!("{:08}{STATUS_SUFFIX}", index.0)
}

/// Removes words that are over about members that are here, after a download that `brought` these statements. Answers
/// with the returned members that are not here: their words stay, and say why.
pub(super) fn remove_ended_statuses(
    directory: &Path,
    brought: &HashSet<String>,
) -> io::Result<BTreeSet<Uuid>> {
    let (size, mut absent) = (taken_along_at(directory), BTreeSet::new());
    let purpose = purpose_of(directory, brought)?;
    for entry in fs::read_dir(directory.join(STATEMENTS))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let index = name.strip_suffix(STATUS_SUFFIX).and_then(|index| index.parse::<u64>().ok());
        // Of what is newer than its checkpoint, the download could say nothing.
        if brought.contains(&name) || index.is_none_or(|index| index >= size.0) {
            continue;
        }
        let word = read_whole(&entry.path(), MAX_STATEMENT_BYTES)?;
        let Some(submission) = temporary_status_subject(&word, purpose) else { continue };
        if directory.join(SUBMISSIONS).join(submission.to_string()).exists() {
            fs::remove_file(entry.path())?;
        } else {
            absent.insert(submission);
        }
    }
    Ok(absent)
}

/// What the release is for, by its statement among those that came.
fn purpose_of(directory: &Path, brought: &HashSet<String>) -> io::Result<Option<Purpose>> {
    let Some(name) = brought.iter().find(|name| name.ends_with("-release.cose")) else {
        return Ok(None);
    };
    Ok(match payload(&read_whole(&directory.join(STATEMENTS).join(name), MAX_STATEMENT_BYTES)?) {
        Some(Payload::Release(said)) => Some(said.body().purpose),
        _ => None,
    })
}

fn payload(statement: &[u8]) -> Option<Payload> {
    Payload::parse(&SignedStatement::parse(statement).ok()?.1.payload?, false).ok()
}

/// What a word is about, unless it is final or clears it for the purpose. That any other is over is the service's word, as it would be in a new
/// directory; `--status` holds it against the log.
fn temporary_status_subject(word: &[u8], purpose: Option<Purpose>) -> Option<Uuid> {
    let Payload::Status(said) = payload(word)? else { return None };
    let said = said.body();
    let is_final = matches!(said.status, SubmissionStatus::Withdrawn | SubmissionStatus::Erased);
    let is_cleared = purpose.is_some_and(|purpose| said.purposes.contains(&purpose));
    (!is_final && !is_cleared).then_some(said.subject.0)
}
