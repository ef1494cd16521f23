//! How the readers of a release directory get along with its one writer.
//!
//! A writer keeps a lock file in the directory, and rewrites it every second. Where `flock` works, it also locks that
//! file, which tells a stalled writer from a dead one on the same machine. Readers write nothing, so they work on read-only copies and cannot
//! delay a takedown: they wait for a writer, and read again if they find damage after the directory has changed.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read as _, Seek as _};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use serde::{Deserialize, Serialize};

use super::inode::Inode;
use super::tally::Progress;
use super::{ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS};

/// The lock file. Its name has the form of an editor's lock file, which earlier verifiers ignore.
pub const LOCK: &str = ".#attestry-lock";
/// The folder for files that are being written. Like the lock file, earlier verifiers ignore it.
#[doc(hidden)]
pub const WORK: &str = ".#attestry-work";
/// The folder in which a purge stages removed files, if the release is a mount point.
#[doc(hidden)]
pub const STAGING: &str = ".purge";
/// The length of the lock file. It is padded, so that one write replaces all of it.
pub const LOCK_BYTES: usize = 1024;
/// The time between two looks at the lock file.
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A writer that holds no `flock` on this machine is dead once its lock file has not changed for this long.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(10);
/// A reader skips that wait for a lock file of this age, such as one in a snapshot of the disk.
const OBVIOUSLY_STALE: Duration = Duration::from_secs(600);
/// The time between two reports of a wait.
const REPORT_INTERVAL: Duration = Duration::from_secs(10);
/// Every completed write replaces this file last.
const SUMS: &str = "SHA256SUMS";
/// Writers of earlier versions take no lock, so only these files show that one is at work.
const STAMPED: [&str; 4] = [MEMBERS, OPENINGS, ATTESTATIONS, CHECKPOINT];

/// The contents of a lock file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Holder {
    /// Unique to one acquisition of the lock.
    pub token: String,
    /// The command, process and host, for people.
    pub description: String,
    /// The [`kernel_id`] of the machine on which the file is locked with `flock`, if it is.
    pub locked_on: Option<String>,
    /// Whether the directory may be half written.
    pub is_writing: bool,
    /// Whether the writer gave up before it finished.
    pub has_ended: bool,
    /// Rises every second.
    pub heartbeat: u64,
    /// The bytes that it has downloaded.
    pub bytes: u64,
}

impl Holder {
    /// A lock file that cannot be parsed is being written, or was damaged while it was.
    fn parse(bytes: &[u8]) -> Self {
        serde_json::from_slice(bytes)
            .unwrap_or_else(|_| Self { is_writing: true, ..Self::default() })
    }
}

/// Identifies the running kernel. Some network file systems keep `flock` local to each machine, so a lock that appears
/// free proves nothing about a process on another one.
#[must_use]
pub fn kernel_id() -> Option<String> {
    fs::read_to_string("/proc/sys/kernel/random/boot_id").ok().map(|id| id.trim().to_owned())
}

/// What a lock file says.
#[derive(Debug)]
pub enum LockState {
    /// There is none.
    Free,
    /// Its writer is alive, as far as can be told yet.
    Held(Holder),
    /// Its writer was killed, or gave up.
    Abandoned(Holder),
}

/// The holder of a lock file, dead or alive.
#[must_use]
pub fn read_holder(path: &Path) -> Option<Holder> {
    match open_lock(path)? {
        Ok(file) => Some(Holder::parse(&read_lock(&file))),
        Err(_) => Some(Holder::parse(&[])),
    }
}

/// `None` unless it is a regular file: opening a named pipe would block.
fn open_lock(path: &Path) -> Option<io::Result<File>> {
    fs::symlink_metadata(path).ok().filter(fs::Metadata::is_file)?;
    match File::open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        opened => Some(opened),
    }
}

fn read_lock(mut file: &File) -> Vec<u8> {
    let mut bytes = Vec::new();
    let _parsed_as_unknown =
        file.rewind().and_then(|()| file.take(LOCK_BYTES as u64).read_to_end(&mut bytes));
    bytes
}

/// Watches a lock file. It compares no clocks of different machines.
#[derive(Debug)]
pub struct LockWatch {
    path: PathBuf,
    seen: Option<(Holder, Option<SystemTime>)>,
    unchanged_since: Instant,
    reported_at: Option<Instant>,
}

impl LockWatch {
    /// Watches the lock file at `path`.
    #[must_use]
    pub fn new(path: PathBuf) -> Self {
        Self { path, seen: None, unchanged_since: Instant::now(), reported_at: None }
    }

    /// The current state. Call it every [`POLL_INTERVAL`].
    pub fn poll(&mut self) -> LockState {
        let Some(file) = open_lock(&self.path) else { return LockState::Free };
        let file = file.ok();
        let read = || Holder::parse(&file.as_ref().map(read_lock).unwrap_or_default());
        // Another machine's lock can outlive it, as on NFSv3. On SMB, a probe would make the writer's writes fail.
        let mut holder = read();
        let is_local = cfg!(unix) && holder.locked_on == kernel_id();
        let probe = file.as_ref().filter(|_| is_local).map(File::try_lock_shared);
        if probe.is_some() {
            // A writer updates the file before it unlocks it.
            holder = read();
        }
        let modified = fs::metadata(&self.path).and_then(|it| it.modified()).ok();
        let seen = Some((holder.clone(), modified));
        if seen != self.seen {
            (self.seen, self.unchanged_since) = (seen, Instant::now());
        }
        let is_dead = match probe {
            _ if holder.has_ended => true,
            Some(Err(TryLockError::WouldBlock)) => false,
            Some(Ok(())) if holder.locked_on.is_some() && holder.locked_on == kernel_id() => true,
            _ => self.unchanged_since.elapsed() > HEARTBEAT_TIMEOUT,
        };
        if is_dead { LockState::Abandoned(holder) } else { LockState::Held(holder) }
    }

    /// A sentence about the wait for `holder`: on the first call, and then every few seconds.
    pub fn report(&mut self, holder: &Holder) -> Option<String> {
        if holder.token.is_empty()
            || self.reported_at.is_some_and(|at| at.elapsed() < REPORT_INTERVAL)
        {
            return None;
        }
        self.reported_at = Some(Instant::now());
        let directory = self.path.parent().unwrap_or(&self.path).display();
        let writer: String = holder.description.chars().filter(|it| !it.is_control()).collect();
        let received = match holder.bytes / 1_000_000 {
            0 => String::new(),
            megabytes => format!(", and has received {megabytes} MB"),
        };
        Some(format!("waiting for {writer}, which is updating {directory}{received}"))
    }

    fn is_obviously_stale(&self) -> bool {
        let modified = self.seen.as_ref().and_then(|(_, modified)| *modified);
        modified.and_then(|it| it.elapsed().ok()).is_some_and(|age| age > OBVIOUSLY_STALE)
    }
}

type FileStamp = (u64, Option<SystemTime>, Option<Inode>);

/// Identifies a state of a directory: two are equal if no writer changed it in between.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Version {
    writer: Option<Holder>,
    sums: Option<FileStamp>,
    stamps: [Option<FileStamp>; STAMPED.len()],
}

impl Version {
    /// The current version, even if it is being written.
    pub(crate) fn of(directory: &Path) -> Self {
        let writer = read_holder(&directory.join(LOCK)).filter(|it| it.is_writing);
        let stamps =
            STAMPED.map(|name| fs::metadata(directory.join(name)).ok().as_ref().map(stamp));
        Self { writer, sums: fresh_stamp(&directory.join(SUMS)), stamps }
    }

    /// The version once no live process is writing; `None` if the wait is cancelled.
    pub(crate) fn settled(directory: &Path, progress: &Progress) -> Option<Self> {
        let mut watch = LockWatch::new(directory.join(LOCK));
        while !progress.is_cancelled() {
            let abandoned = match watch.poll() {
                LockState::Held(holder) if holder.is_writing && !watch.is_obviously_stale() => {
                    watch.report(&holder).into_iter().for_each(|it| progress.report_wait(it));
                    thread::sleep(POLL_INTERVAL);
                    continue;
                }
                LockState::Held(holder) | LockState::Abandoned(holder) => Some(holder),
                LockState::Free => None,
            };
            let version = Self::of(directory);
            if version.writer == abandoned.filter(|it| it.is_writing) {
                return Some(version);
            }
        }
        None
    }

    /// For a settled version: whether its last writer did not finish.
    pub(crate) const fn is_interrupted(&self) -> bool {
        self.writer.is_some()
    }
}

fn stamp(metadata: &fs::Metadata) -> FileStamp {
    (metadata.len(), metadata.modified().ok(), Inode::of(metadata))
}

/// Opening the file makes an NFS client ask the server, instead of its cache of attributes.
fn fresh_stamp(path: &Path) -> Option<FileStamp> {
    let file = path.is_file().then(|| File::open(path).ok()).flatten()?;
    file.metadata().ok().as_ref().map(stamp)
}

/// The version of a single file that is replaced as a whole.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct FileVersion(Option<FileStamp>);

impl FileVersion {
    pub(super) fn of(path: Option<&Path>) -> Self {
        Self(path.and_then(fresh_stamp))
    }
}
