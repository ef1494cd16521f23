//! Unpacks a release archive as it streams in. Members' file names come from the manifests, never from the archive. A
//! member is complete once its line is in `openings.jsonl`.

use std::{
    collections::{BTreeSet, HashMap, HashSet, VecDeque, hash_map::Entry},
    fs::{self, File, OpenOptions},
    io::{self, Read, Seek as _, Write as _},
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use attestry_platform::{keys::file::create_private_directory, unsynced::Unsynced};
use attestry_proof::{
    cose::statement::MAX_STATEMENT_BYTES,
    manifest::FileRecord,
    release::{LINE_BYTES, MAX_MEMBERS, MAX_OPENINGS_LINE_BYTES, MemberOpenings},
};
use attestry_verify::{
    digest::ContentHasher,
    release::{ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, STATEMENTS, SUBMISSIONS},
};
use uuid::Uuid;

use super::{
    evidence, reinstated,
    resume::{PARTIAL_OPENINGS, PartialFile, PartialMember, abandon, files},
};
use crate::{
    directory::{
        WORK, Writer, exists,
        identity::{OTHER_RELEASE, RELEASE_SUFFIX, Stated, install_members, release_statements},
        lists::Lists,
        remove_all,
        saved::is_folder,
    },
    scan::files::sha256_of,
};

/// Size limit of the member list.
const LIST_BYTES_MAX: u64 = (MAX_MEMBERS * LINE_BYTES) as u64;
/// Size limit of one submission's attestations.
const ATTESTATIONS_MAX: usize = 8 * MAX_STATEMENT_BYTES;
/// Most statements that come before the release's own: the genesis and the successions.
const INTRODUCTIONS_MAX: usize = 1000;
/// The archive's folder with newer statuses and attestations of members on disk, and the temporary file that collects the attestations.
const RESTATED: &str = "restated";
/// Bytes copied at once.
pub(super) const CHUNK_BYTES: usize = 256 << 10;

/// What a request asks the service for.
#[derive(Default)]
pub(super) struct Wanted {
    /// All members after this one.
    pub(super) after: Option<Uuid>,
    /// The part of the next member that is on disk.
    pub(super) begun: Option<PartialMember>,
    /// These members before `after`. Their records go to lists in the writer's temporary folder.
    pub(super) again: Vec<Uuid>,
    /// Only the list of members, the statements and the checkpoint.
    pub(super) is_head_only: bool,
}

/// The member whose files are arriving.
struct Arriving {
    submission: Uuid,
    line: Vec<u8>,
    mode: Mode,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// Its folder is new, or is the one that an interrupted download began.
    Create,
    /// Its folder may have intact files, edited ones and the user's own.
    Repair,
    /// A status in the directory recalls it, whatever the service sends.
    Skip,
}

/// Unpacks a release into a directory.
pub(super) struct Unpacker {
    writer: Arc<Writer>,
    directory: PathBuf,
    wanted: Wanted,
    files_received: Arc<AtomicU64>,
    /// The statements that wait until the release's own shows that this is the right directory.
    introductions: Option<Vec<(String, Vec<u8>)>>,
    has_member_list: bool,
    recalled: BTreeSet<Uuid>,
    /// The next member's attestations.
    pending_attestations: Vec<u8>,
    member: Option<Arriving>,
    due: VecDeque<(PathBuf, FileRecord)>,
    /// The partial file to append to.
    part: Option<PartialFile>,
    unsynced: Unsynced,
    /// The lists that are being appended to, by path.
    lists: HashMap<PathBuf, File>,
    /// [`PARTIAL_OPENINGS`], which each new member overwrites. It is ignored while its member is listed.
    partial_openings: Option<File>,
}

impl Unpacker {
    pub(super) fn new(writer: Arc<Writer>, wanted: Wanted, files_received: Arc<AtomicU64>) -> Self {
        Self {
            directory: writer.directory().to_owned(),
            writer,
            wanted,
            files_received,
            introductions: Some(Vec::new()),
            has_member_list: false,
            recalled: BTreeSet::new(),
            pending_attestations: Vec::new(),
            member: None,
            due: VecDeque::new(),
            part: None,
            unsynced: Unsynced::default(),
            lists: HashMap::new(),
            partial_openings: None,
        }
    }

    /// Unpacks the archive. Returns the reinstated members that are not on disk.
    pub(super) fn unpack(mut self, archive: impl Read) -> io::Result<BTreeSet<Uuid>> {
        let restated = self.writer.temporary(RESTATED);
        remove_all(&restated)?;
        let absent = self.unpack_entries(archive)?;
        if exists(&restated) {
            Lists::restate(&self.writer, restated)?;
        }
        if self.partial_openings.take().is_some() {
            remove_all(&self.directory.join(PARTIAL_OPENINGS))?;
        }
        Ok(absent)
    }

    fn unpack_entries(&mut self, archive: impl Read) -> io::Result<BTreeSet<Uuid>> {
        let (mut brought, mut restated, mut has_checkpoint) = (HashSet::new(), Vec::new(), false);
        let mut archive = tar::Archive::new(archive);
        for entry in archive.entries()? {
            let mut entry = entry?;
            let name = entry.path_bytes().into_owned();
            let name = String::from_utf8(name).map_err(io::Error::other)?;
            match name.split_once('/') {
                None if name == MEMBERS => {
                    let mut file = File::create(self.writer.temporary(MEMBERS))?;
                    io::copy(&mut entry.by_ref().take(LIST_BYTES_MAX), &mut file)?;
                    self.has_member_list = true;
                }
                Some((STATEMENTS, name)) if is_statement(name) => {
                    self.write_statement(name, read(&mut entry, MAX_STATEMENT_BYTES)?)?;
                    brought.insert(name.to_owned());
                }
                _ if self.introductions.is_some() => {
                    return Err(unexpected("no release statement"));
                }
                None if name == CHECKPOINT => {
                    evidence::write_checkpoint(
                        &self.writer,
                        &read(&mut entry, MAX_STATEMENT_BYTES)?,
                    )?;
                    if self.wanted.is_head_only {
                        return Ok(BTreeSet::new());
                    }
                    self.recalled = reinstated::finally_recalled(&self.directory)?;
                    has_checkpoint = true;
                }
                Some((RESTATED, name)) if is_statement(name) => {
                    restated.push((name.to_owned(), read(&mut entry, MAX_STATEMENT_BYTES)?));
                }
                Some((RESTATED, _)) => {
                    let (path, mut options) = (self.writer.temporary(RESTATED), OpenOptions::new());
                    let mut file = options.create(true).append(true).open(path)?;
                    file.write_all(&read(&mut entry, ATTESTATIONS_MAX)?)?;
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
        if let Some(begun) = self.wanted.begun.take() {
            abandon(&self.directory, &begun.line)?;
        }
        self.unsynced.sync(&self.directory)?;
        let mut absent = reinstated::remove_ended_statuses(&self.directory, &brought)?;
        reinstated::replace_statuses(&self.writer, &restated)?;
        absent.retain(|id| !self.recalled.contains(id));
        Ok(absent)
    }

    fn write_statement(&mut self, name: &str, bytes: Vec<u8>) -> io::Result<()> {
        let Some(introductions) = &mut self.introductions else {
            return evidence::write_statement(&self.writer, name, &bytes);
        };
        let stated = name.ends_with(RELEASE_SUFFIX).then(|| Stated::parse(&bytes)).flatten();
        introductions.push((name.to_owned(), bytes));
        let Some(Stated { release, .. }) = stated else {
            return if introductions.len() < INTRODUCTIONS_MAX {
                Ok(())
            } else {
                Err(unexpected("no release statement"))
            };
        };
        // Members of two releases are never mixed.
        let found = release_statements(&self.directory);
        let is_same = found.iter().any(|it| it.release.release == release.release);
        if !is_same && !found.is_empty() {
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, OTHER_RELEASE));
        }
        if self.has_member_list {
            install_members(&self.writer, is_same)?;
        }
        for folder in [STATEMENTS, SUBMISSIONS] {
            if !self.directory.join(folder).is_dir() {
                self.writer.save(folder)?;
                create_private_directory(&self.directory.join(folder))?;
            }
        }
        for list in [OPENINGS, ATTESTATIONS].map(|name| self.directory.join(name)) {
            if !exists(&list) {
                File::create_new(list)?;
            }
        }
        let introductions = self.introductions.take().unwrap_or_default();
        introductions
            .iter()
            .try_for_each(|(name, bytes)| evidence::write_statement(&self.writer, name, bytes))
    }

    fn begin_member(&mut self, line: Vec<u8>) -> io::Result<()> {
        let openings = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
        let submission = openings.submission;
        let submissions = self.directory.join(SUBMISSIONS);
        self.due.extend(files(&self.directory, &openings));
        // Members arrive in ID order.
        let mode = match self.wanted.begun.take_if(|begun| begun.submission <= submission) {
            Some(begun) if begun.line == line => {
                self.resume_member(begun)?;
                self.note_partial(&line)?;
                Mode::Create
            }
            begun => {
                // A partial member that was passed over is no longer cleared.
                if let Some(begun) = begun {
                    self.partial_openings = None;
                    abandon(&self.directory, &begun.line)?;
                }
                if self.recalled.contains(&submission) {
                    Mode::Skip
                } else if self.is_again(submission)
                    || exists(&submissions.join(submission.to_string()))
                {
                    Mode::Repair
                } else {
                    self.note_partial(&line)?;
                    Mode::Create
                }
            }
        };
        self.member = Some(Arriving { submission, line, mode });
        Ok(())
    }

    /// Records the member whose files are about to be written.
    fn note_partial(&mut self, line: &[u8]) -> io::Result<()> {
        let file = match &mut self.partial_openings {
            Some(file) => file,
            none => {
                // Not truncated, because it may name the member that is being resumed.
                let mut options = OpenOptions::new();
                options.write(true).create(true).truncate(false);
                none.insert(options.open(self.directory.join(PARTIAL_OPENINGS))?)
            }
        };
        file.rewind()?;
        file.write_all(line)?;
        file.set_len(line.len() as u64)
    }

    fn is_again(&self, submission: Uuid) -> bool {
        Some(submission) <= self.wanted.after
    }

    /// Keeps the downloaded part of a member; the service sends the rest.
    fn resume_member(
        &mut self,
        PartialMember { whole, part, .. }: PartialMember,
    ) -> io::Result<()> {
        self.due.drain(..whole);
        for (path, _) in self.due.iter().skip(usize::from(part.is_some())) {
            remove_all(path)?;
        }
        self.part = part;
        Ok(())
    }

    /// A listed member counts as complete. What a power cut takes from it, the next download finds by verifying, and repairs.
    fn end_member(&mut self) -> io::Result<()> {
        let Some(Arriving { submission, line, mode }) = self.member.take() else { return Ok(()) };
        let attestations = std::mem::take(&mut self.pending_attestations);
        if mode == Mode::Skip {
            return Ok(());
        }
        self.writer.require_lock()?;
        let folder = if self.is_again(submission) {
            self.directory.join(WORK)
        } else {
            self.directory.clone()
        };
        for (name, bytes) in [(ATTESTATIONS, attestations), (OPENINGS, line)] {
            let path = folder.join(name);
            let list = match self.lists.entry(path.clone()) {
                Entry::Occupied(open) => open.into_mut(),
                Entry::Vacant(new) => {
                    new.insert(OpenOptions::new().create(true).append(true).open(&path)?)
                }
            };
            list.write_all(&bytes)?;
            self.unsynced.add(path, bytes.len() as u64);
        }
        if self.unsynced.is_full() {
            self.unsynced.sync(&self.directory)?;
        }
        Ok(())
    }

    fn write_file(&mut self, content: &mut impl Read) -> io::Result<()> {
        let (Some((path, record)), Some(member)) = (self.due.pop_front(), &self.member) else {
            return Err(unexpected("a file that is not in any list"));
        };
        self.files_received.fetch_add(1, Ordering::Relaxed);
        if member.mode != Mode::Skip {
            self.unsynced.add(path.clone(), record.size);
        }
        match member.mode {
            Mode::Skip => Ok(()),
            Mode::Repair => self.repair_file(&path, &record, content),
            Mode::Create => {
                path.parent().map_or(Ok(()), fs::create_dir_all)?;
                let (file, part) = match self.part.take() {
                    Some(part) => (OpenOptions::new().append(true).open(&path)?, part),
                    None => (File::create_new(&path)?, PartialFile::default()),
                };
                copy_checked(content, file, part, &record)
            }
        }
    }

    /// Replaces a file unless it is intact, and saves whatever is in its way. Readers never see a part of it.
    fn repair_file(
        &self,
        path: &Path,
        record: &FileRecord,
        content: &mut impl Read,
    ) -> io::Result<()> {
        let name = path.strip_prefix(&self.directory).map_err(io::Error::other)?;
        let folders =
            Vec::from_iter(name.ancestors().skip(1).take_while(|it| *it != Path::new(SUBMISSIONS)));
        if let Some(obstacle) = folders.iter().rev().find(|it| !is_folder(&self.directory.join(it)))
        {
            self.writer.save(obstacle)?;
        }
        if path.is_file() && sha256_of(path).is_ok_and(|found| found == record.sha256) {
            return Ok(());
        }
        let temporary = self.writer.temporary("file");
        copy_checked(content, File::create(&temporary)?, PartialFile::default(), record)?;
        self.writer.require_lock()?;
        self.writer.save(name)?;
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::rename(temporary, path)
    }
}

/// Appends the rest of a file to the `part` that it has, and checks the whole against its record.
fn copy_checked(
    content: &mut impl Read,
    mut file: File,
    part: PartialFile,
    record: &FileRecord,
) -> io::Result<()> {
    let mut hasher: ContentHasher = part.hasher;
    let size = usize::try_from(record.size).unwrap_or(CHUNK_BYTES);
    let mut chunk = vec![0; CHUNK_BYTES.min(size.max(1))];
    let mut left = record.size.saturating_sub(part.bytes);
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
        return Err(unexpected(&format!("the wrong content for {}", record.path)));
    }
    Ok(())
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
