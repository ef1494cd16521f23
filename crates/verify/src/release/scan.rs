//! Reading a release from disk once: members and their file lists in order on one thread, files on
//! all of them.

use std::fs;
use std::hash::{BuildHasher as _, RandomState};
use std::io;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread;

use attestry_proof::manifest::{FileRecord, Manifest};
use attestry_proof::release::MemberOpenings;
use uuid::Uuid;

use super::SUBMISSIONS;
use super::attested::Judge;
use super::cache::{self, Memory};
use super::facts::Attested;
use super::files::{self, Buffer};
use super::finding::{FileFault, ReleaseFault};
use super::handling::Handling;
use super::lists::{self, Found, Listed, Lists, Unreadable};
use super::queue::Queue;
use super::stored::locate;
use super::tally::{Progress, Tally};
use super::tasks;
use super::words::Words;

/// Members that one thread takes at once, unless their file lists are long.
const MEMBERS_PER_JOB: usize = 32;
/// Bytes of file lists after which a job is full.
const JOB_BYTES: usize = 1 << 20;
/// Bytes of them from which a job is done before more is read: one list can have a gigabyte.
const LONG_JOB_BYTES: usize = 8 << 20;
/// Files of one member that one thread reads at once; more are shared out.
const FILES_PER_JOB: usize = 64;
/// Bytes of them after which others take the rest.
const FILE_BYTES_PER_JOB: u64 = 4 << 20;
/// Jobs that may wait for each thread.
const JOBS_WAITING: usize = 4;

/// What is looked at.
pub(super) struct Scan<'a> {
    pub(super) folder: &'a Path,
    pub(super) words: &'a Words,
    pub(super) tally: &'a Tally,
    pub(super) handling: &'a Handling,
    pub(super) progress: &'a Progress,
    pub(super) jobs: NonZeroUsize,
    /// How many of the members that are here to read, if not all.
    pub(super) sample: Option<u64>,
    /// Who judges what contractors stated, if that is asked for.
    pub(super) judge: Option<Judge<'a>>,
    /// What was verified before, if that is asked for.
    pub(super) memory: Option<&'a Memory>,
    /// Files of the request whose content the caller has verified.
    pub(super) verified: &'a [String],
}

enum Job {
    /// Members, and whether more than their lists is to be read.
    Members(Vec<(Found, bool)>),
    Files(Arc<MemberOpenings>, Side, Range<usize>),
}

#[derive(Clone, Copy)]
enum Side {
    Request,
    Deliverable,
}

impl Side {
    fn of(self, openings: &MemberOpenings) -> &Manifest {
        match self {
            Self::Request => &openings.request,
            Self::Deliverable => &openings.deliverable,
        }
    }
}

impl Scan<'_> {
    /// Reads everything; what is wrong goes to the tally.
    pub(super) fn run(&self) -> Listed {
        let queue = Queue::new(self.jobs.get() * JOBS_WAITING);
        thread::scope(|scope| {
            for _ in 0..self.jobs.get() {
                scope.spawn(|| {
                    let mut buffer = Buffer::new();
                    queue.work(|job| self.work(job, &queue, &mut buffer.0));
                });
            }
            let listed = self.read_lists(&queue);
            queue.close();
            listed
        })
    }

    fn read_lists(&self, queue: &Queue<Job>) -> Listed {
        let opened = Lists::open(self.folder, self.judge.is_some()).and_then(|mut lists| {
            lists.read_tasks(self.folder)?;
            tasks::check_front_matter(self.folder, self.tally);
            Ok(lists)
        });
        let mut lists = match opened {
            Ok(lists) => lists,
            Err(error) => {
                self.unreadable(error);
                self.look_for_others(&[]);
                return Listed::default();
            }
        };
        self.share_out(&mut lists, queue).unwrap_or_else(|error| self.unreadable(error));
        self.look_for_others(&lists.listed.here);
        lists.listed
    }

    /// Hands members to whoever is free, some at a time.
    fn share_out(&self, lists: &mut Lists, queue: &Queue<Job>) -> Result<(), Unreadable> {
        let mut sampler = match self.sample {
            Some(wanted) => Some(Sampler::new(lists::count_here(self.folder)?, wanted)),
            None => None,
        };
        let (mut job, mut job_bytes) = (Vec::new(), 0);
        let read = loop {
            if self.progress.is_cancelled() {
                break Ok(());
            }
            let found = match lists.next(self.words, self.tally, self.progress) {
                Ok(Some(found)) => found,
                Ok(None) => break Ok(()),
                Err(error) => break Err(error),
            };
            let is_read = sampler.as_mut().is_none_or(Sampler::takes_next);
            job_bytes += found.bytes();
            job.push((found, is_read));
            if job.len() == MEMBERS_PER_JOB || job_bytes >= JOB_BYTES {
                queue.put(Job::Members(std::mem::take(&mut job)));
                if std::mem::take(&mut job_bytes) >= LONG_JOB_BYTES {
                    queue.drain();
                }
            }
        };
        if !job.is_empty() {
            queue.put(Job::Members(job));
        }
        read
    }

    fn unreadable(&self, (name, source): Unreadable) {
        self.tally.fault(ReleaseFault::Unreadable { name, source });
    }

    /// Whatever lies among the submissions is one of a member.
    pub(super) fn look_for_others(&self, here: &[Uuid]) {
        let entries = match fs::read_dir(self.folder.join(SUBMISSIONS)) {
            Ok(entries) => entries,
            // Then the files of every member are missing.
            Err(error) if error.kind() == io::ErrorKind::NotFound => return,
            Err(error) => return self.unreadable((SUBMISSIONS, error)),
        };
        for entry in entries {
            match entry {
                Err(error) => return self.unreadable((SUBMISSIONS, error)),
                Ok(entry) if self.handling.ignore_litter(&entry) => {}
                Ok(entry) => {
                    let name = entry.file_name().to_string_lossy().into_owned();
                    let id = Uuid::try_parse(&name).ok().filter(|id| id.to_string() == name);
                    let is_member = id.is_some_and(|id| here.binary_search(&id).is_ok());
                    let fault = match entry.file_type() {
                        Ok(kind) if kind.is_symlink() => FileFault::SymbolicLink,
                        Ok(kind) if kind.is_dir() && is_member => continue,
                        _ => FileFault::Extra,
                    };
                    // Its status decides whether to keep it, even if its list of files is lost.
                    if let Some(status) =
                        id.filter(|_| !is_member).and_then(|id| self.words.against(id))
                    {
                        self.tally.add(status);
                        continue;
                    }
                    let path = format!("{SUBMISSIONS}/{name}");
                    self.tally.fault(ReleaseFault::File { path, fault });
                }
            }
        }
    }

    fn work(&self, job: Job, queue: &Queue<Job>, buffer: &mut [u8]) {
        match job {
            Job::Members(members) => {
                for (found, is_read) in members {
                    let statements = attested(&found);
                    let _files = match is_read {
                        true => self.member(&found, &statements, queue, buffer),
                        false => self.lists(&found, &statements, false),
                    };
                    self.progress.member();
                }
            }
            Job::Files(openings, side, range) => {
                let files: Vec<&FileRecord> = side.of(&openings).files()[range].iter().collect();
                self.read(openings.submission, side, &files, buffer);
            }
        }
    }

    /// Verifies one member on this thread; answers with its files if their lists are the released ones.
    pub(super) fn alone(
        &self,
        found: &Found,
        statements: &[Attested<'_>],
    ) -> Option<Arc<MemberOpenings>> {
        let (queue, mut buffer) = (Queue::new(1), Buffer::new());
        let openings = self.member(found, statements, &queue, &mut buffer.0);
        queue.close();
        queue.work(|job| self.work(job, &queue, &mut buffer.0));
        openings
    }

    /// Whether lists and published words allow a member; answers with its files.
    fn lists(
        &self,
        found: &Found,
        statements: &[Attested<'_>],
        are_files_read: bool,
    ) -> Option<Arc<MemberOpenings>> {
        let Found { member, openings, task, .. } = found;
        let submission = member.submission;
        let openings = MemberOpenings::parse_line(openings).and_then(|openings| {
            openings.check(member)?;
            Ok(openings)
        });
        let openings = match openings {
            Ok(openings) => Arc::new(openings),
            Err(source) => {
                let submission = Some(submission);
                self.tally.fault(ReleaseFault::Openings { submission, source });
                return None;
            }
        };
        let statements = self.judge.is_some().then_some(statements);
        let verifier = self.judge.as_ref().map(|judge| judge.verifier);
        if task.as_ref().is_some_and(|line| {
            !line.fits(&openings, statements, verifier, are_files_read, (self.words, self.tally))
        }) {
            self.tally.tasks_differ();
        }
        if let Some(finding) = self.words.against(submission) {
            self.tally.add(finding);
            return None;
        }
        Some(openings)
    }

    fn member(
        &self,
        found: &Found,
        statements: &[Attested<'_>],
        queue: &Queue<Job>,
        buffer: &mut [u8],
    ) -> Option<Arc<MemberOpenings>> {
        let member = &found.member;
        let openings = self.lists(found, statements, true)?;
        let submission = member.submission;
        self.tally.members.fetch_add(1, Ordering::Relaxed);
        if let Some(judge) = &self.judge {
            let verified = judge.judge(member, statements, self.handling.is_strict, self.tally);
            self.tally.attestations.fetch_add(verified, Ordering::Relaxed);
        }
        let folder = self.folder.join(SUBMISSIONS).join(submission.to_string());
        self.only_sides(submission, &folder);
        let is_known = self.remembers(&folder, found, &openings);
        for side in [Side::Request, Side::Deliverable] {
            self.side(&openings, side, is_known, queue, buffer);
        }
        Some(openings)
    }

    /// Whether the files were read before, and look as they did then.
    fn remembers(&self, folder: &Path, found: &Found, openings: &MemberOpenings) -> bool {
        let Some(memory) = self.memory else { return false };
        let Some(seen) = cache::look(folder, &found.member, openings) else { return false };
        let is_known = memory.knows(openings.submission, seen);
        if !is_known {
            memory.note(openings.submission, seen);
        }
        is_known
    }

    fn side(
        &self,
        openings: &Arc<MemberOpenings>,
        side: Side,
        is_known: bool,
        queue: &Queue<Job>,
        buffer: &mut [u8],
    ) {
        let (submission, manifest) = (openings.submission, side.of(openings));
        let role = manifest.role().as_str();
        let folder = self.folder.join(SUBMISSIONS).join(submission.to_string()).join(role);
        let (there, wrong) = files::names(&folder, manifest, self.handling);
        let is_whole = there.len() == manifest.files().len();
        for (name, fault) in wrong {
            self.wrong(submission, role, &name, fault);
        }
        let count = there.len();
        if is_known && is_whole {
            self.tally.files.fetch_add(count as u64, Ordering::Relaxed);
            self.tally.files_remembered.fetch_add(count as u64, Ordering::Relaxed);
            self.tally.bytes.fetch_add(manifest.total_size(), Ordering::Relaxed);
        } else if !is_whole
            || (count <= FILES_PER_JOB && manifest.total_size() <= FILE_BYTES_PER_JOB)
        {
            // Few and small files, or some that cannot be counted through: read here.
            self.read(submission, side, &there, buffer);
        } else {
            let shares = shares(manifest.files()).into_iter();
            queue.split(shares.map(|range| Job::Files(Arc::clone(openings), side, range)));
        }
    }

    /// A member has two folders and nothing beside them.
    fn only_sides(&self, submission: Uuid, folder: &Path) {
        let Ok(entries) = fs::read_dir(folder) else { return };
        for entry in entries.flatten().filter(|entry| !self.handling.ignore_litter(entry)) {
            let name = entry.file_name();
            let is_side = name == "request" || name == "deliverable";
            let fault = match entry.file_type() {
                Ok(kind) if kind.is_symlink() && is_side => FileFault::SymbolicLink,
                Ok(kind) if kind.is_dir() && is_side => continue,
                _ => FileFault::Extra,
            };
            let path = format!("{SUBMISSIONS}/{submission}/{}", name.to_string_lossy());
            self.tally.fault(ReleaseFault::File { path, fault });
        }
    }

    fn read(&self, submission: Uuid, side: Side, files: &[&FileRecord], buffer: &mut [u8]) {
        let role = match side {
            Side::Request => "request",
            Side::Deliverable => "deliverable",
        };
        let folder = self.folder.join(SUBMISSIONS).join(submission.to_string()).join(role);
        let (mut count, mut bytes) = (0, 0);
        for file in files.iter().take_while(|_| !self.progress.is_cancelled()) {
            if matches!(side, Side::Request) && self.verified.contains(&file.path) {
                continue;
            }
            let name = locate(&folder, &file.path);
            let path = folder.join(&*name);
            match files::content(&path, file, self.handling.is_strict, buffer) {
                Ok(length) => {
                    (count, bytes) = (count + 1, bytes + length);
                    self.progress.file(length);
                }
                Err(_) if files::is_git_index(&path) && self.handling.ignore(path.clone()) => {
                    if let Some(memory) = self.memory {
                        memory.refuse(submission);
                    }
                }
                Err(fault) => self.wrong(submission, role, &name, fault),
            }
        }
        self.tally.files.fetch_add(count, Ordering::Relaxed);
        self.tally.bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    fn wrong(&self, submission: Uuid, role: &str, name: &str, fault: FileFault) {
        if let Some(memory) = self.memory {
            memory.refuse(submission);
        }
        let path = format!("{SUBMISSIONS}/{submission}/{role}/{name}");
        self.tally.fault(ReleaseFault::File { path, fault });
    }
}

pub(super) fn attested(found: &Found) -> Vec<Attested<'_>> {
    found.statements.iter().map(|statement| Attested::new(statement)).collect()
}

/// Files in a row that one thread reads: not many, and not much unless one alone is.
fn shares(files: &[FileRecord]) -> Vec<Range<usize>> {
    let (mut shares, mut from, mut bytes) = (Vec::new(), 0, 0);
    for (at, file) in files.iter().enumerate() {
        let is_full = at - from == FILES_PER_JOB || bytes + file.size > FILE_BYTES_PER_JOB;
        if at > from && is_full {
            shares.push(from..at);
            (from, bytes) = (at, 0);
        }
        bytes += file.size;
    }
    shares.push(from..files.len());
    shares
}

/// Picks so many of so many, each as likely as any other, and nobody knows which before.
struct Sampler {
    left: u64,
    wanted: u64,
    seed: RandomState,
}

impl Sampler {
    fn new(count: u64, wanted: u64) -> Self {
        Self { left: count, wanted, seed: RandomState::new() }
    }

    fn takes_next(&mut self) -> bool {
        let is_taken = self.left > 0 && self.seed.hash_one(self.left) % self.left < self.wanted;
        self.left = self.left.saturating_sub(1);
        self.wanted -= u64::from(is_taken);
        is_taken
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use attestry_proof::hash::Hash;

    use super::*;

    #[test]
    fn large_files_are_shared_out_and_each_is_read_once() {
        let file = |size: &u64| FileRecord {
            path: "work.txt".to_owned(),
            size: *size,
            media_type: "text/plain".to_owned(),
            sha256: Hash([0; 32]),
            salt: [0; 32],
        };
        let shared = |sizes: &[u64]| shares(&sizes.iter().map(file).collect::<Vec<_>>());
        let large = FILE_BYTES_PER_JOB + 1;
        assert_eq!(shared(&[large, large]), [0..1, 1..2]);
        assert_eq!(shared(&[1, large, 1, 2]), [0..1, 1..2, 2..4]);
        assert_eq!(shared(&[1; 2 * FILES_PER_JOB + 1]), [0..64, 64..128, 128..129]);
    }

    #[test]
    fn a_sample_has_the_size_asked_for_and_differs() {
        let sample = |count, wanted| {
            let mut sampler = Sampler::new(count, wanted);
            (0..count).filter(|_| sampler.takes_next()).collect::<HashSet<u64>>()
        };
        for (count, wanted) in [(1, 1), (10, 3), (1000, 100), (5, 9), (7, 0)] {
            assert_eq!(sample(count, wanted).len() as u64, wanted.min(count));
        }
        assert_ne!(sample(1000, 500), sample(1000, 500));
    }
}
