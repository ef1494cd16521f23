//! Unpacks a release archive as it streams in. Members' file names come from the manifests, never from the archive. A
//! member is complete once its line is in `openings.jsonl`.

use std::{
    collections::{BTreeSet, HashSet, VecDeque},
    fs::{self, File, OpenOptions},
    io::{self, Read, Write as _},
    path::{Path, PathBuf},
};

use attestry_platform::keys::file::{create_private_directory, sync_directory};
use attestry_proof::{
    cose::{SignedStatement, Subject, statement::MAX_STATEMENT_BYTES},
    hash::Hash,
    log::checkpoint::SignedCheckpoint,
    manifest::FileRecord,
    release::{LINE_BYTES, MAX_MEMBERS, MAX_OPENINGS_LINE_BYTES, MemberOpenings},
};
use attestry_verify::{
    digest::ContentHasher,
    release::{
        ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, OpeningsLines, STATEMENTS, SUBMISSIONS,
        Statements, is_litter, read_whole,
    },
};
use uuid::Uuid;

use super::{
    has_same_content,
    resume::{PARTIAL_OPENINGS, PartialFile, PartialMember, files},
};

/// The member list, until it is complete.
pub(super) const PARTIAL_MEMBERS: &str = "members.jsonl.part";
/// Size limit of the member list.
const LIST_BYTES_MAX: u64 = (MAX_MEMBERS * LINE_BYTES) as u64;
/// File name suffix of the release statement.
const RELEASE_SUFFIX: &str = "-release.cose";

/// Size limit of one submission's attestations.
const ATTESTATIONS_MAX: usize = 8 * MAX_STATEMENT_BYTES;
/// Bytes copied at once.
pub(super) const CHUNK_BYTES: usize = 256 << 10;

/// Returns the last complete member, and truncates both lists after it.
pub(super) fn last_complete(directory: &Path) -> io::Result<Option<Uuid>> {
    let (openings, attestations) = (directory.join(OPENINGS), directory.join(ATTESTATIONS));
    let last = if openings.exists() { truncate_openings(&openings)? } else { None };
    if attestations.exists() {
        truncate_attestations(&attestations, last)?;
    }
    Ok(last)
}

fn truncate_openings(path: &Path) -> io::Result<Option<Uuid>> {
    let (mut whole, mut last) = (0, None);
    let (mut lines, mut line) = (OpeningsLines::open(path)?, Vec::new());
    while lines.read(&mut line)? && line.ends_with(b"\n") {
        whole += line.len() as u64;
        last = line.get(15..51).and_then(|id| Uuid::try_parse_ascii(id).ok());
    }
    OpenOptions::new().write(true).open(path)?.set_len(whole)?;
    Ok(last)
}

/// Truncates the attestations after those of `last`. The rest belong to an incomplete member, or were cut short by a
/// full disk.
fn truncate_attestations(path: &Path, last: Option<Uuid>) -> io::Result<()> {
    let mut whole = 0;
    for statement in Statements::open(path)? {
        let statement = match statement {
            Err(error) if error.kind() != io::ErrorKind::InvalidData => return Err(error),
            Err(_) => break,
            Ok(statement) => statement,
        };
        let subject = SignedStatement::parse(&statement).map(|(it, _)| it.header().subject);
        match subject {
            Ok(Subject::Submission(id)) if Some(id) <= last => whole += statement.len() as u64,
            _ => break,
        }
    }
    OpenOptions::new().write(true).open(path)?.set_len(whole)
}

/// Unpacks a release into a directory.
pub(super) struct Unpacker {
    directory: PathBuf,
    openings: File,
    attestations: File,
    /// The next member's attestations.
    pending_attestations: Vec<u8>,
    /// The member whose files are arriving.
    member: Option<(Uuid, Vec<u8>)>,
    due: VecDeque<(PathBuf, FileRecord)>,
    /// The partial member to resume.
    begun: Option<PartialMember>,
    /// The partial file to append to.
    part: Option<PartialFile>,
    /// The member's folders, to sync.
    folders: BTreeSet<PathBuf>,
}

impl Unpacker {
    pub(super) fn new(directory: &Path, begun: Option<PartialMember>) -> io::Result<Self> {
        let append = |name| OpenOptions::new().create(true).append(true).open(directory.join(name));
        create_private_directory(&directory.join(STATEMENTS))?;
        create_private_directory(&directory.join(SUBMISSIONS))?;
        Ok(Self {
            directory: directory.to_owned(),
            openings: append(OPENINGS)?,
            attestations: append(ATTESTATIONS)?,
            pending_attestations: Vec::new(),
            member: None,
            due: VecDeque::new(),
            begun,
            part: None,
            folders: BTreeSet::new(),
        })
    }

    /// Unpacks the archive. Returns the reinstated members that are not on disk.
    pub(super) fn unpack(mut self, archive: impl Read) -> io::Result<BTreeSet<Uuid>> {
        let (mut brought, mut has_checkpoint) = (HashSet::new(), false);
        let mut archive = tar::Archive::new(archive);
        for entry in archive.entries()? {
            let mut entry = entry?;
            let name = entry.path_bytes().into_owned();
            let name = String::from_utf8(name).map_err(io::Error::other)?;
            match name.split_once('/') {
                None if name == MEMBERS => self.write_member_list(&mut entry)?,
                None if name == CHECKPOINT => {
                    let note = read(&mut entry, MAX_STATEMENT_BYTES)?;
                    self.write_checkpoint(&note)?;
                    has_checkpoint = true;
                }
                Some((STATEMENTS, name)) if is_statement(name) => {
                    let statement = read(&mut entry, MAX_STATEMENT_BYTES)?;
                    self.require_same_release(name)?;
                    fs::write(self.directory.join(STATEMENTS).join(name), statement)?;
                    brought.insert(name.to_owned());
                }
                Some(("attestations", _)) => {
                    self.pending_attestations = read(&mut entry, ATTESTATIONS_MAX)?
                }
                Some(("openings", _)) => {
                    let line = read(&mut entry, MAX_OPENINGS_LINE_BYTES)?;
                    self.begin_member(line)?;
                }
                Some((SUBMISSIONS, _)) => self.write_file(&mut entry)?,
                _ => return Err(unexpected(&name)),
            }
            if self.due.is_empty() {
                self.end_member()?;
            }
        }
        if !has_checkpoint {
            return Err(unexpected("an archive that ends before its checkpoint"));
        }
        if let Some((path, _)) = self.due.front() {
            return Err(unexpected(&format!("an archive that ends before {}", path.display())));
        }
        // The partial member is no longer cleared, and none followed it.
        if let Some(begun) = self.begun.take() {
            remove_folder(&self.folder(begun.submission))?;
        }
        remove_file(&self.directory.join(PARTIAL_OPENINGS))?;
        super::reinstated::remove_ended_statuses(&self.directory, &brought)
    }

    fn folder(&self, submission: Uuid) -> PathBuf {
        self.directory.join(SUBMISSIONS).join(submission.to_string())
    }

    /// Writes the member list, which must match any existing one.
    fn write_member_list(&self, lines: &mut impl Read) -> io::Result<()> {
        let (arriving, listed) =
            (self.directory.join(PARTIAL_MEMBERS), self.directory.join(MEMBERS));
        io::copy(&mut lines.take(LIST_BYTES_MAX), &mut File::create(&arriving)?)?;
        if listed.exists() && !has_same_content(&listed, &arriving)? {
            fs::remove_file(&arriving)?;
            return Err(unexpected("a different release than the one in this directory"));
        }
        fs::rename(&arriving, &listed)
    }

    /// Members of two releases are never mixed.
    fn require_same_release(&self, name: &str) -> io::Result<()> {
        if !name.ends_with(RELEASE_SUFFIX) {
            return Ok(());
        }
        for entry in fs::read_dir(self.directory.join(STATEMENTS))? {
            let other = entry?.file_name();
            if other.to_string_lossy().ends_with(RELEASE_SUFFIX)
                && other != name
                && !is_litter(&other)
            {
                return Err(unexpected("a different release than the one in this directory"));
            }
        }
        Ok(())
    }

    /// Writes the checkpoint. The previous one is kept, because earlier downloads' proofs need it.
    fn write_checkpoint(&self, note: &[u8]) -> io::Result<()> {
        let path = self.directory.join(CHECKPOINT);
        if let Ok(before) = read_whole(&path, MAX_STATEMENT_BYTES)
            && before != note
            && SignedCheckpoint::parse(&before).is_ok()
        {
            let name = format!("{}.checkpoint", Hash::of(&before));
            fs::rename(&path, self.directory.join(STATEMENTS).join(name))?;
        }
        fs::write(path, note)
    }

    fn begin_member(&mut self, line: Vec<u8>) -> io::Result<()> {
        let openings = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
        let id = openings.submission;
        self.due.extend(files(&self.directory, &openings));
        let submissions = self.directory.join(SUBMISSIONS);
        for (path, _) in &self.due {
            let folders = path.ancestors().skip(1);
            let folders = folders.take_while(|folder| folder.starts_with(&submissions));
            self.folders.extend(folders.map(Path::to_owned));
        }
        // Members arrive in ID order.
        match self.begun.take_if(|begun| begun.submission <= id) {
            Some(begun) if begun.line == line => self.resume_member(begun)?,
            begun => {
                // Remove partial files of this member, or of one that is no longer cleared.
                for left in begun.map(|begun| begun.submission).into_iter().chain([id]) {
                    remove_folder(&self.folder(left))?;
                }
                fs::write(self.directory.join(PARTIAL_OPENINGS), &line)?;
            }
        }
        self.member = Some((id, line));
        Ok(())
    }

    /// Keeps the downloaded part of a member; the service sends the rest.
    fn resume_member(
        &mut self,
        PartialMember { whole, part, .. }: PartialMember,
    ) -> io::Result<()> {
        self.due.drain(..whole);
        for (path, _) in self.due.iter().skip(usize::from(part.is_some())) {
            remove_file(path)?;
        }
        self.part = part;
        Ok(())
    }

    /// A listed member is never sent again. For crash safety, everything else is synced before its openings line is
    /// written.
    fn end_member(&mut self) -> io::Result<()> {
        let Some((_, line)) = self.member.take() else { return Ok(()) };
        for folder in std::mem::take(&mut self.folders) {
            sync_directory(&folder)?;
        }
        self.attestations.write_all(&std::mem::take(&mut self.pending_attestations))?;
        self.attestations.sync_all()?;
        self.openings.write_all(&line)?;
        remove_file(&self.directory.join(PARTIAL_OPENINGS))
    }

    fn write_file(&mut self, content: &mut impl Read) -> io::Result<()> {
        let Some((path, record)) = self.due.pop_front() else {
            return Err(unexpected("a file that is not in any list"));
        };
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder)?;
        }
        let (mut file, mut hasher, there) = match self.part.take() {
            Some(PartialFile { bytes, hasher }) => {
                (OpenOptions::new().append(true).open(&path)?, hasher, bytes)
            }
            None => (File::create_new(&path)?, ContentHasher::default(), 0),
        };
        let size = usize::try_from(record.size).unwrap_or(CHUNK_BYTES);
        let mut chunk = vec![0; CHUNK_BYTES.min(size.max(1))];
        let mut left = record.size.saturating_sub(there);
        loop {
            let read = content.read(&mut chunk)?;
            if read == 0 {
                break;
            }
            left = left
                .checked_sub(read as u64)
                .ok_or_else(|| unexpected("a file that is longer than listed"))?;
            hasher.update(&chunk[..read]);
            file.write_all(&chunk[..read])?;
        }
        if left != 0 || hasher.finish() != record.sha256 {
            return Err(unexpected(&format!("the wrong content for {}", path.display())));
        }
        file.sync_all()
    }
}

/// Removes a file, if it exists.
fn remove_file(path: &Path) -> io::Result<()> {
    ignore_not_found(fs::remove_file(path))
}

/// Removes a folder recursively, if it exists.
fn remove_folder(path: &Path) -> io::Result<()> {
    ignore_not_found(fs::remove_dir_all(path))
}

fn ignore_not_found(removed: io::Result<()>) -> io::Result<()> {
    match removed {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// `<index>-<kind>.cose`, or `<SHA-256>.checkpoint`.
fn is_statement(name: &str) -> bool {
    let stem = name.strip_suffix(".cose").or_else(|| name.strip_suffix(".checkpoint"));
    stem.is_some_and(|stem| {
        stem.bytes().all(|byte| byte.is_ascii_digit() || byte.is_ascii_lowercase() || byte == b'-')
    })
}

fn read(entry: &mut impl Read, limit: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    entry.take(limit as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > limit {
        Err(unexpected("a part that exceeds its size limit"))
    } else {
        Ok(bytes)
    }
}

fn unexpected(what: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("the service sent {what}"))
}
