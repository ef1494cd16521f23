//! Making a proof for some files out of a release on disk. Nothing is judged here: the proof is verified like any other.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use attestry_proof::cose::statement::MAX_STATEMENT_BYTES;
use attestry_proof::cose::{ContentType, SignedStatement, Subject};
use attestry_proof::release::{
    LINE_BYTES, Member, MemberList, MemberOpenings, MembershipProof, ShownMember,
};
use uuid::Uuid;

use super::finding::{FileFault, ReleaseFault};
use super::lines::{Lines, read_up_to};
use super::lists::submission_of;
use super::openings::OpeningsLines;
use super::{
    CHECKPOINT, MEMBERS, MEMBERSHIP, OPENINGS, STATEMENTS, is_litter, member_at, place_in,
};

/// Files of a proof: where each goes in its directory, and its bytes.
pub type ProofFiles = Vec<(PathBuf, Vec<u8>)>;

/// Members by submission, each with its position.
type Placed = BTreeMap<Uuid, (usize, Member)>;

/// Proves the files at these paths of a release, which are written as in `tasks.jsonl`.
///
/// # Errors
/// [`FileFault::Extra`] for a path that no list has; a part of the release that is malformed or cannot be read.
pub fn prove(directory: &Path, mut paths: BTreeSet<String>) -> Result<ProofFiles, ReleaseFault> {
    let wanted: BTreeSet<Uuid> = paths.iter().filter_map(|path| member_at(path)).collect();
    let (all, placed) = members(directory, &wanted)?;
    let shown = show(directory, placed, &mut paths)?;
    if let Some(path) = paths.pop_first() {
        return Err(ReleaseFault::File { path, fault: FileFault::Extra });
    }
    let mut files = evidence(directory, &wanted)?;
    files.push((MEMBERSHIP.into(), MembershipProof::new(&all, shown)?.to_bytes()?));
    Ok(files)
}

fn members(
    directory: &Path,
    wanted: &BTreeSet<Uuid>,
) -> Result<(MemberList, Placed), ReleaseFault> {
    let unreadable = |source| ReleaseFault::Unreadable { name: MEMBERS, source };
    let mut lines = Lines::open(&directory.join(MEMBERS), LINE_BYTES).map_err(unreadable)?;
    let (mut all, mut placed) = (MemberList::default(), Placed::new());
    let (mut line, mut index) = (Vec::new(), 0);
    while lines.next(&mut line).map_err(unreadable)? {
        let member = all.push_line(&line)?;
        if wanted.contains(&member.submission) {
            placed.insert(member.submission, (index, member));
        }
        index += 1;
    }
    Ok((all, placed))
}

/// Takes what it finds out of `paths`.
fn show(
    directory: &Path,
    mut placed: Placed,
    paths: &mut BTreeSet<String>,
) -> Result<Vec<ShownMember>, ReleaseFault> {
    let unreadable = |source| ReleaseFault::Unreadable { name: OPENINGS, source };
    let mut lines = OpeningsLines::open(&directory.join(OPENINGS)).map_err(unreadable)?;
    let (mut line, mut shown) = (Vec::new(), Vec::new());
    while !placed.is_empty() && lines.read(&mut line).map_err(unreadable)? {
        let submission = submission_of(&line);
        let Some((index, member)) = submission.and_then(|id| placed.remove(&id)) else { continue };
        let openings = MemberOpenings::parse_line(&line)
            .map_err(|source| ReleaseFault::Openings { submission, source })?;
        let is_shown =
            |role, path: &str| paths.remove(&place_in(directory, member.submission, role, path));
        shown.push(ShownMember::new(index, member, &openings, is_shown)?);
    }
    Ok(shown)
}

/// What leads from the release to the log, and what was published about these members.
fn evidence(directory: &Path, members: &BTreeSet<Uuid>) -> Result<ProofFiles, ReleaseFault> {
    let note = read_up_to(&directory.join(CHECKPOINT), MAX_STATEMENT_BYTES)
        .map_err(|source| ReleaseFault::Unreadable { name: CHECKPOINT, source })?;
    let mut files = vec![(CHECKPOINT.into(), note)];
    let unreadable = |source| ReleaseFault::Unreadable { name: STATEMENTS, source };
    for entry in fs::read_dir(directory.join(STATEMENTS)).map_err(unreadable)? {
        let name = entry.map_err(unreadable)?.file_name();
        if is_litter(&name) {
            continue;
        }
        let name = Path::new(STATEMENTS).join(name);
        let bytes = read_up_to(&directory.join(&name), MAX_STATEMENT_BYTES).map_err(unreadable)?;
        if goes_along(&bytes, members) {
            files.push((name, bytes));
        }
    }
    Ok(files)
}

/// Keys and words about others would tell who else is in the release, earlier checkpoints when it was taken along.
fn goes_along(bytes: &[u8], members: &BTreeSet<Uuid>) -> bool {
    let Ok((statement, _)) = SignedStatement::parse(bytes) else {
        return false;
    };
    match (statement.header().content_type, statement.header().subject) {
        (ContentType::Genesis | ContentType::Release, _) => true,
        (ContentType::Status, Subject::Submission(id)) => members.contains(&id),
        _ => false,
    }
}
