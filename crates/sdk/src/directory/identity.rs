//! Which release a directory holds: its release statement and its list of members. Nothing here verifies a signature.

use std::{
    fs::{self, File},
    io::{self, BufReader, BufWriter, Read as _, Write as _},
    path::Path,
};

use attestry_api::releases::ReleaseInfo;
use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    cose::{SignedStatement, statement::MAX_STATEMENT_BYTES},
    hash::Hash,
    payload::{Payload, release::Release},
    release::{LINE_BYTES, Member, MemberList},
};
use attestry_verify::release::{
    ATTESTATIONS, MEMBERS, OPENINGS, STATEMENTS, SUBMISSIONS, is_litter, read_whole,
};

use super::{Writer, exists};

/// The file name suffix of a release statement.
pub(crate) const RELEASE_SUFFIX: &str = "-release.cose";
/// Where earlier versions wrote the list of members until it was complete.
pub(crate) const PARTIAL_MEMBERS: &str = "members.jsonl.part";
pub(crate) const OTHER_RELEASE: &str = "contains a different release; choose another directory";

/// A release statement, and what it says.
pub(crate) struct Stated {
    pub(crate) statement: SignedStatement,
    pub(crate) release: Release,
}

impl Stated {
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        match parse_public(bytes)? {
            (statement, Payload::Release(said)) => {
                Some(Self { statement, release: said.body().clone() })
            }
            _ => None,
        }
    }
}

/// A statement with the attached payload that it commits to.
pub(crate) fn parse_public(bytes: &[u8]) -> Option<(SignedStatement, Payload)> {
    let (statement, attachments) = SignedStatement::parse(bytes).ok()?;
    let bytes = attachments.payload.filter(|it| Hash::of(it) == statement.payload_digest())?;
    let payload = Payload::read(&bytes, false).ok()?;
    payload.check(statement.header()).ok()?;
    Some((statement, payload))
}

/// Whether a directory has any part of a release.
pub(crate) fn is_release(directory: &Path) -> bool {
    [MEMBERS, OPENINGS, ATTESTATIONS, PARTIAL_MEMBERS]
        .iter()
        .any(|name| exists(&directory.join(name)))
        || directory.join(SUBMISSIONS).is_dir() && !release_statements(directory).is_empty()
}

/// The intact release statements in a directory, without repeats.
pub(crate) fn release_statements(directory: &Path) -> Vec<Stated> {
    let entries = fs::read_dir(directory.join(STATEMENTS)).into_iter().flatten().flatten();
    let mut names = Vec::from_iter(entries.map(|it| it.file_name()).filter(|it| !is_litter(it)));
    // Every export names the kind, but the verifier does not require that.
    let is_named = |name: &std::ffi::OsString| name.to_string_lossy().ends_with(RELEASE_SUFFIX);
    if names.iter().any(is_named) {
        names.retain(is_named);
    }
    let read = |name| read_whole(&directory.join(STATEMENTS).join(name), MAX_STATEMENT_BYTES).ok();
    let mut found = Vec::from_iter(names.iter().filter_map(|name| Stated::parse(&read(name)?)));
    found.sort_by_key(|it| it.release.release.0);
    found.dedup_by_key(|it| it.release.release.0);
    found
}

/// The members in a list, and the commitment over them; `None` if it is missing or malformed.
pub(crate) fn read_members(path: &Path) -> Option<(Vec<Member>, Hash)> {
    let mut file = BufReader::new(path.is_file().then(|| File::open(path).ok())??);
    let (mut list, mut members, mut line) = (MemberList::default(), Vec::new(), Vec::new());
    while file.by_ref().take(LINE_BYTES as u64).read_to_end(&mut line).ok()? > 0 {
        members.push(list.push_line(&line).ok()?);
        line.clear();
    }
    Some((members, list.commitment().ok()?))
}

/// Downloads the list of members into a temporary file, for [`install_members`].
pub(crate) async fn fetch_members(
    client: &Client,
    release: &ReleaseInfo,
    writer: &Writer,
) -> Result<(), Failure> {
    let file = File::create(writer.temporary(MEMBERS));
    let mut file = BufWriter::new(file.map_err(|error| writer.unusable(&error))?);
    let write = |line: &[u8]| file.write_all(line).map_err(|error| writer.unusable(&error));
    client.release_members(release, write).await?;
    file.flush().map_err(|error| writer.unusable(&error))
}

/// Puts the downloaded list of members in place, and saves one that differs. `is_same_release` says that the directory has
/// this release's statement; without that, a well-formed list of other members is taken for another release.
pub(crate) fn install_members(writer: &Writer, is_same_release: bool) -> io::Result<Vec<Member>> {
    let (arrived, listed) = (writer.temporary(MEMBERS), writer.directory().join(MEMBERS));
    let (members, _) = read_members(&arrived)
        .ok_or_else(|| io::Error::other("the service sent a malformed list of members"))?;
    match read_members(&listed) {
        Some((found, _)) if found == members => return Ok(members),
        Some((found, _)) if !is_same_release && !members.starts_with(&found) => {
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, OTHER_RELEASE));
        }
        _ => writer.save(MEMBERS)?,
    }
    fs::rename(arrived, listed).map(|()| members)
}
