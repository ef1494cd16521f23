//! Members of a release as they arrive. Names come from the file lists, never from the archive, and
//! a member counts as there once its line in `openings.jsonl` is.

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

/// The list of members, until it is there whole.
pub(super) const PARTIAL_MEMBERS: &str = "members.jsonl.part";
/// Most bytes of that.
const LIST_BYTES_MAX: u64 = (MAX_MEMBERS * LINE_BYTES) as u64;
/// End of the name of the statement that made a release.
const RELEASE: &str = "-release.cose";

/// Most bytes of what a contractor says about one submission.
const ATTESTATIONS_MAX: usize = 8 * MAX_STATEMENT_BYTES;
/// Bytes copied at once.
pub(super) const CHUNK_BYTES: usize = 256 << 10;

/// The last member that is there whole; what came after it is cut off.
pub(super) fn last_complete(directory: &Path) -> io::Result<Option<Uuid>> {
    let (openings, attestations) = (directory.join(OPENINGS), directory.join(ATTESTATIONS));
    let last = if openings.exists() { last_line(&openings)? } else { None };
    if attestations.exists() {
        cut_attestations(&attestations, last)?;
    }
    Ok(last)
}

fn last_line(path: &Path) -> io::Result<Option<Uuid>> {
    let (mut whole, mut last) = (0, None);
    let (mut lines, mut line) = (OpeningsLines::open(path)?, Vec::new());
    while lines.read(&mut line)? && line.ends_with(b"\n") {
        whole += line.len() as u64;
        last = line.get(15..51).and_then(|id| Uuid::try_parse_ascii(id).ok());
    }
    OpenOptions::new().write(true).open(path)?.set_len(whole)?;
    Ok(last)
}

/// Leaves the statements about members up to the last one that is there whole. After them may be those
/// about one that is not, or a part of one where a disk was full.
fn cut_attestations(path: &Path, last: Option<Uuid>) -> io::Result<()> {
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

/// A release on its way into a directory.
pub(super) struct Unpacker {
    directory: PathBuf,
    openings: File,
    attestations: File,
    /// What the contractor of the next member said.
    said: Vec<u8>,
    /// The member whose files are arriving.
    member: Option<(Uuid, Vec<u8>)>,
    due: VecDeque<(PathBuf, FileRecord)>,
    /// What is there of the member that comes next.
    begun: Option<PartialMember>,
    /// What is there of the file that comes next.
    part: Option<PartialFile>,
    /// Folders that its files lie in.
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
            said: Vec::new(),
            member: None,
            due: VecDeque::new(),
            begun,
            part: None,
            folders: BTreeSet::new(),
        })
    }

    /// Writes everything that the archive has; answers with members that may be used again and are not here.
    pub(super) fn take(mut self, archive: impl Read) -> io::Result<BTreeSet<Uuid>> {
        let (mut brought, mut has_checkpoint) = (HashSet::new(), false);
        let mut archive = tar::Archive::new(archive);
        for entry in archive.entries()? {
            let mut entry = entry?;
            let name = entry.path_bytes().into_owned();
            let name = String::from_utf8(name).map_err(io::Error::other)?;
            match name.split_once('/') {
                None if name == MEMBERS => self.list(&mut entry)?,
                None if name == CHECKPOINT => {
                    let note = read(&mut entry, MAX_STATEMENT_BYTES)?;
                    self.checkpoint(&note)?;
                    has_checkpoint = true;
                }
                Some((STATEMENTS, name)) if is_statement(name) => {
                    let statement = read(&mut entry, MAX_STATEMENT_BYTES)?;
                    self.require_same_release(name)?;
                    fs::write(self.directory.join(STATEMENTS).join(name), statement)?;
                    brought.insert(name.to_owned());
                }
                Some(("attestations", _)) => self.said = read(&mut entry, ATTESTATIONS_MAX)?,
                Some(("openings", _)) => {
                    let line = read(&mut entry, MAX_OPENINGS_LINE_BYTES)?;
                    self.begin(line)?;
                }
                Some((SUBMISSIONS, _)) => self.file(&mut entry)?,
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
        // Taken back before it was whole, and nothing came after it.
        if let Some(begun) = self.begun.take() {
            remove_folder(&self.folder(begun.submission))?;
        }
        remove_file(&self.directory.join(PARTIAL_OPENINGS))?;
        super::reinstated::remove_ended_statuses(&self.directory, &brought)
    }

    fn folder(&self, submission: Uuid) -> PathBuf {
        self.directory.join(SUBMISSIONS).join(submission.to_string())
    }

    /// What is there is that of the same release, or nothing.
    fn list(&self, lines: &mut impl Read) -> io::Result<()> {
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
        if !name.ends_with(RELEASE) {
            return Ok(());
        }
        for entry in fs::read_dir(self.directory.join(STATEMENTS))? {
            let other = entry?.file_name();
            if other.to_string_lossy().ends_with(RELEASE) && other != name && !is_litter(&other) {
                return Err(unexpected("a different release than the one in this directory"));
            }
        }
        Ok(())
    }

    /// The one before stays among the statements: what came with it is proven by no other.
    fn checkpoint(&self, note: &[u8]) -> io::Result<()> {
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

    fn begin(&mut self, line: Vec<u8>) -> io::Result<()> {
        let openings = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
        let id = openings.submission;
        self.due.extend(files(&self.directory, &openings));
        let submissions = self.directory.join(SUBMISSIONS);
        for (path, _) in &self.due {
            let folders = path.ancestors().skip(1);
            let folders = folders.take_while(|folder| folder.starts_with(&submissions));
            self.folders.extend(folders.map(Path::to_owned));
        }
        // They come in the order of their ids.
        match self.begun.take_if(|begun| begun.submission <= id) {
            Some(begun) if begun.line == line => self.resume_member(begun)?,
            begun => {
                // What a broken connection left of it, or of one that was taken back since.
                for left in begun.map(|begun| begun.submission).into_iter().chain([id]) {
                    remove_folder(&self.folder(left))?;
                }
                fs::write(self.directory.join(PARTIAL_OPENINGS), &line)?;
            }
        }
        self.member = Some((id, line));
        Ok(())
    }

    /// Leaves what is there of a member: the service sends the rest.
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

    /// Nobody sends again what the list names: whatever a crash leaves of the line, the rest is on disk before
    /// it.
    fn end_member(&mut self) -> io::Result<()> {
        let Some((_, line)) = self.member.take() else { return Ok(()) };
        for folder in std::mem::take(&mut self.folders) {
            sync_directory(&folder)?;
        }
        self.attestations.write_all(&std::mem::take(&mut self.said))?;
        self.attestations.sync_all()?;
        self.openings.write_all(&line)?;
        remove_file(&self.directory.join(PARTIAL_OPENINGS))
    }

    fn file(&mut self, content: &mut impl Read) -> io::Result<()> {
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

/// Removes a file, if it is there.
fn remove_file(path: &Path) -> io::Result<()> {
    unless_gone(fs::remove_file(path))
}

/// Removes a folder with all that is in it, if it is there.
fn remove_folder(path: &Path) -> io::Result<()> {
    unless_gone(fs::remove_dir_all(path))
}

fn unless_gone(removed: io::Result<()>) -> io::Result<()> {
    match removed {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// `<position>-<kind>.cose`, or `<SHA-256>.checkpoint`.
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
