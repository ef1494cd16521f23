//! Members that were suspended, as by a legal hold, and are cleared again with the released files.
//!
//! Each download includes the status statements of all members that are not cleared, so a saved status that is not sent
//! again has ended. The exception is a status that still clears the member for the release, but for fewer other
//! purposes: it is kept until a newer one replaces it.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    fs, io,
    path::Path,
};

use attestry_proof::{
    cose::statement::MAX_STATEMENT_BYTES,
    payload::{Payload, withdrawal::Purpose},
    size::LeafIndex,
};
use attestry_verify::release::{STATEMENTS, SUBMISSIONS, read_whole, taken_along_at};
use uuid::Uuid;

use crate::directory::Writer;

/// File name suffix of a status statement.
const STATUS_SUFFIX: &str = "-status.cose";
/// See [`later_status_file_name`].
const LATER: &str = "-later";

/// File name of the status statement at a log index.
pub fn status_file_name(index: LeafIndex) -> String {
    format!("{:08}{STATUS_SUFFIX}", index.0)
}

/// File name of a clearing status that no download brought. Under its usual name, it would mark the member as superseded.
pub(crate) fn later_status_file_name(index: LeafIndex) -> String {
    format!("{:08}{LATER}{STATUS_SUFFIX}", index.0)
}

/// The members that a status in the directory shows as withdrawn or erased, which is final.
pub(super) fn finally_recalled(directory: &Path) -> io::Result<BTreeSet<Uuid>> {
    let mut recalled = BTreeSet::new();
    for entry in fs::read_dir(directory.join(STATEMENTS))? {
        let path = entry?.path();
        if path.to_string_lossy().ends_with(STATUS_SUFFIX)
            && let Some(Payload::Status(said)) =
                read_whole(&path, MAX_STATEMENT_BYTES).ok().and_then(|it| payload(&it))
            && said.body().status.is_final()
        {
            recalled.insert(said.body().subject.0);
        }
    }
    Ok(recalled)
}

/// Removes the ended statuses of members on disk, given the statements that a download `brought`. Returns the
/// reinstated members that are absent; their statuses stay, to explain why.
pub(super) fn remove_ended_statuses(
    directory: &Path,
    brought: &HashSet<String>,
) -> io::Result<BTreeSet<Uuid>> {
    let (size, mut absent) = (taken_along_at(directory), BTreeSet::new());
    let purpose = purpose_of(directory, brought)?;
    for entry in fs::read_dir(directory.join(STATEMENTS))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let index = status_index(&name);
        // The download does not cover entries after its checkpoint.
        if brought.contains(&name) || index.is_none_or(|index| index >= size.0) {
            continue;
        }
        let word = read_whole(&entry.path(), MAX_STATEMENT_BYTES).unwrap_or_default();
        let Some(submission) = temporary_status_subject(&word, purpose) else { continue };
        if directory.join(SUBMISSIONS).join(submission.to_string()).exists() {
            fs::remove_file(entry.path())?;
        } else {
            absent.insert(submission);
        }
    }
    Ok(absent)
}

fn status_index(name: &str) -> Option<u64> {
    name.strip_suffix(STATUS_SUFFIX)?.parse().ok()
}

/// Saves the newest statuses of cleared members on disk in place of their earlier ones, since the documents permit only what
/// all of a member's statuses permit. Ended statuses must be removed first: `purge` takes a member that has both for superseded.
pub(super) fn replace_statuses(writer: &Writer, statuses: &[(String, Vec<u8>)]) -> io::Result<()> {
    let (directory, mut newest) = (writer.directory(), HashMap::new());
    for (name, bytes) in statuses {
        if let Some(submission) = temporary_status_subject(bytes, None)
            && directory.join(SUBMISSIONS).join(submission.to_string()).exists()
        {
            super::evidence::write_statement(writer, name, bytes)?;
            newest.insert(submission, status_index(name));
        }
    }
    if newest.is_empty() {
        return Ok(());
    }
    for entry in fs::read_dir(directory.join(STATEMENTS))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let Some(index) = status_index(&name.replace(LATER, "")) else { continue };
        let bytes = read_whole(&entry.path(), MAX_STATEMENT_BYTES).unwrap_or_default();
        let replacement = temporary_status_subject(&bytes, None).and_then(|id| *newest.get(&id)?);
        if replacement > Some(index) || replacement == Some(index) && name.contains(LATER) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

/// The purpose in the downloaded release statement.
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
    crate::directory::identity::parse_public(statement).map(|(_, payload)| payload)
}

/// The subject of a status, unless that is final or clears it for `purpose`. As in a fresh download, the service is trusted that other statuses
/// have ended; `--status` checks this against the log.
fn temporary_status_subject(word: &[u8], purpose: Option<Purpose>) -> Option<Uuid> {
    let Payload::Status(said) = payload(word)? else { return None };
    let said = said.body();
    let is_cleared = purpose.is_some_and(|purpose| said.purposes.contains(&purpose));
    (!said.status.is_final() && !is_cleared).then_some(said.subject.0)
}
