//! The guard in a directory.
//!
//! Two slots are written in turn, so that a crash in the middle of a write leaves the other one
//! whole.

use std::{
    fs::{self, File},
    io::{self, Read as _, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    sync::Mutex,
    time::{Duration, Instant},
};

use attestry_platform::disk::is_lack_of_room;
use attestry_proof::{hash::Hash, size::TreeSize};
use attestry_store::ledger::Head;

use super::{DirectoryLock, Guard, GuardError, record_by_swapping};
use crate::journal::{FileJournal, Journal};

const MAGIC: &[u8; 16] = b"attestry/guard/1";
const SLOT_BYTES: usize = 512;
/// magic ‖ sequence ‖ origin digest ‖ size ‖ root ‖ checksum
const RECORD_BYTES: usize = 16 + 8 + 32 + 8 + 32 + 32;
const CHECKSUM_AT: usize = RECORD_BYTES - 32;
/// How long a write waits for room. A slot is overwritten in place, which needs room only on copy-on-write file systems.
const ROOM_WAIT_MAX: Duration = Duration::from_secs(600);
const ROOM_PAUSE: Duration = Duration::from_millis(200);
/// What a probe writes: room for a few records of the journals.
const PROBE_BYTES: usize = 16 << 10;

/// A guard in a directory of its own, held by one process at a time.
pub struct FileGuard {
    path: PathBuf,
    origin: Hash,
    state: Mutex<State>,
    journal: FileJournal,
    /// Held for its lock alone.
    _lock: DirectoryLock,
}

struct State {
    file: Option<File>,
    sequence: u64,
    failed: bool,
}

impl FileGuard {
    /// Opens the directory, creating it if needed, and locks it against other processes.
    ///
    /// # Errors
    /// [`GuardError::Locked`] or [`GuardError::Io`].
    pub fn open(directory: &Path, origin: &str) -> Result<Self, GuardError> {
        let lock = DirectoryLock::acquire(directory)?;
        let path = directory.join("head");
        let file = match fs::OpenOptions::new().read(true).write(true).open(&path) {
            Ok(file) => Some(file),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(source) => return Err(GuardError::Io { path, source }),
        };
        let state = Mutex::new(State { file, sequence: 0, failed: false });
        let journal = FileJournal::open(directory, origin)?;
        let origin = Hash::of(origin.as_bytes());
        let guard = Self { path, origin, state, journal, _lock: lock };
        guard.read()?;
        Ok(guard)
    }

    fn state(&self) -> std::sync::MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }

    fn io(&self, source: io::Error) -> GuardError {
        GuardError::Io { path: self.path.clone(), source }
    }

    fn create(&self) -> io::Result<File> {
        let file =
            fs::OpenOptions::new().read(true).write(true).create_new(true).open(&self.path)?;
        file.set_len(2 * SLOT_BYTES as u64)?;
        file.sync_all()?;
        if let Some(parent) = self.path.parent() {
            File::open(parent)?.sync_all()?;
        }
        Ok(file)
    }

    fn load(&self, state: &mut State) -> Result<Option<Head>, GuardError> {
        let Some(file) = state.file.as_mut() else { return Ok(None) };
        require_linked(file, &self.path).map_err(|source| self.io(source))?;
        let mut bytes = Vec::with_capacity(2 * SLOT_BYTES);
        file.seek(SeekFrom::Start(0)).map_err(|source| self.io(source))?;
        file.take(2 * SLOT_BYTES as u64)
            .read_to_end(&mut bytes)
            .map_err(|source| self.io(source))?;
        let newest = bytes
            .chunks(SLOT_BYTES)
            .filter_map(Record::decode)
            .max_by_key(|record| record.sequence);
        let Some(record) = newest else {
            // Armed, and never written since.
            let untouched = bytes.len() == 2 * SLOT_BYTES && bytes.iter().all(|byte| *byte == 0);
            return if untouched {
                Ok(None)
            } else {
                Err(GuardError::Damaged { path: self.path.clone() })
            };
        };
        if record.origin != self.origin {
            return Err(GuardError::OtherLog { path: self.path.clone() });
        }
        state.sequence = record.sequence;
        Ok(Some(record.head))
    }

    fn store(&self, state: &mut State, head: Head) -> Result<(), GuardError> {
        let record = Record { sequence: state.sequence + 1, origin: self.origin, head };
        let written = once_there_is_room(|| {
            if state.file.is_none() {
                state.file = Some(self.create()?);
            }
            let Some(file) = state.file.as_mut() else { return Ok(()) };
            let slot = record.sequence % 2 * SLOT_BYTES as u64;
            file.seek(SeekFrom::Start(slot))?;
            file.write_all(&record.encode())?;
            file.sync_data()
        });
        match written {
            Ok(()) => {
                state.sequence = record.sequence;
                Ok(())
            }
            Err(source) => {
                state.failed = true;
                Err(self.io(source))
            }
        }
    }
}

/// Locks a directory for this process until the returned file is dropped.
///
/// # Errors
/// [`GuardError::Locked`] if another process has it, [`GuardError::Io`] otherwise.
pub fn lock_directory(directory: &Path) -> Result<File, GuardError> {
    let path = directory.join("lock");
    let io = |source| GuardError::Io { path: path.clone(), source };
    fs::create_dir_all(directory).map_err(io)?;
    let lock =
        fs::OpenOptions::new().write(true).create(true).truncate(false).open(&path).map_err(io)?;
    match lock.try_lock() {
        Ok(()) => Ok(lock),
        Err(fs::TryLockError::WouldBlock) => Err(GuardError::Locked { path }),
        Err(fs::TryLockError::Error(source)) => Err(GuardError::Io { path, source }),
    }
}

impl Guard for FileGuard {
    fn read(&self) -> Result<Option<Head>, GuardError> {
        self.load(&mut self.state())
    }

    fn arm(&self) -> Result<(), GuardError> {
        let mut state = self.state();
        if state.file.is_none() {
            state.file = Some(self.create().map_err(|source| self.io(source))?);
        }
        Ok(())
    }

    fn journal(&self) -> &dyn Journal {
        &self.journal
    }

    fn is_armed(&self) -> bool {
        let state = self.state();
        state.file.is_some() && state.sequence == 0
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        record_by_swapping(self, &self.path, head)
    }

    fn replace(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        let mut state = self.state();
        if state.failed {
            return Err(GuardError::Failed);
        }
        let held = self.load(&mut state)?;
        if held != from {
            return Ok(held == Some(to));
        }
        // Also if it holds that head already: the process that wrote it may have died before the sync.
        self.store(&mut state, to).map(|()| true)
    }

    fn probe(&self) -> Result<(), GuardError> {
        self.read()?;
        let file = tempfile::tempfile_in(self.path.parent().unwrap_or(&self.path));
        file.and_then(|mut file| file.write_all(&[1; PROBE_BYTES]))
            .map_err(|source| self.io(source))
    }
}

/// Refuses a file that is open but no longer has its name: the next start would not find what is written to it.
fn require_linked(file: &File, path: &Path) -> io::Result<()> {
    let named = fs::metadata(path)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt as _;
        let open = file.metadata()?;
        if (named.dev(), named.ino()) != (open.dev(), open.ino()) {
            return Err(io::Error::other("it was replaced while the service was using it"));
        }
    }
    #[cfg(not(unix))]
    let _exists = (file, named);
    Ok(())
}

/// Repeats a write while the disk is full. The batch is committed by now, and the alternative is to stop the log.
fn once_there_is_room(mut write: impl FnMut() -> io::Result<()>) -> io::Result<()> {
    let (started, mut written) = (Instant::now(), write());
    if written.as_ref().is_err_and(is_lack_of_room) {
        tracing::error!(
            "the guard's disk is full: no entries are acknowledged until space is freed"
        );
    }
    while written.as_ref().is_err_and(is_lack_of_room) && started.elapsed() < ROOM_WAIT_MAX {
        std::thread::sleep(ROOM_PAUSE);
        written = write();
    }
    written
}

/// The head that the guard in a directory remembers, for a log of this origin or of any; nothing is written.
///
/// # Errors
/// [`GuardError::OtherLog`]. Whatever else is wrong shows when the guard is opened.
#[doc(hidden)]
pub fn remembered(directory: &Path, origin: Option<&str>) -> Result<Option<Head>, GuardError> {
    let path = directory.join("head");
    let mut bytes = Vec::new();
    let _unreadable =
        File::open(&path).and_then(|file| file.take(2 * SLOT_BYTES as u64).read_to_end(&mut bytes));
    let newest = bytes.chunks(SLOT_BYTES).filter_map(Record::decode).max_by_key(|it| it.sequence);
    match (newest, origin) {
        (Some(record), Some(origin)) if record.origin != Hash::of(origin.as_bytes()) => {
            Err(GuardError::OtherLog { path })
        }
        (newest, _) => Ok(newest.map(|record| record.head)),
    }
}

struct Record {
    sequence: u64,
    origin: Hash,
    head: Head,
}

impl Record {
    fn encode(&self) -> [u8; SLOT_BYTES] {
        let mut slot = [0; SLOT_BYTES];
        let body = [
            MAGIC.as_slice(),
            &self.sequence.to_be_bytes(),
            self.origin.as_bytes(),
            &self.head.size.0.to_be_bytes(),
            self.head.root.as_bytes(),
        ]
        .concat();
        slot[..CHECKSUM_AT].copy_from_slice(&body);
        slot[CHECKSUM_AT..RECORD_BYTES].copy_from_slice(Hash::of(&body).as_bytes());
        slot
    }

    fn decode(slot: &[u8]) -> Option<Self> {
        let body = slot.get(..CHECKSUM_AT)?;
        let checksum = slot.get(CHECKSUM_AT..RECORD_BYTES)?;
        if &body[..16] != MAGIC || Hash::of(body).as_bytes() != checksum {
            return None;
        }
        let number = |at: usize| body[at..at + 8].try_into().ok().map(u64::from_be_bytes);
        Some(Self {
            sequence: number(16)?,
            origin: Hash::from_slice(&body[24..56])?,
            head: Head { size: TreeSize(number(56)?), root: Hash::from_slice(&body[64..96])? },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn head(size: u64) -> Head {
        Head { size: TreeSize(size), root: Hash::of(&size.to_be_bytes()) }
    }

    #[test]
    fn remembers_the_last_head_across_restarts() {
        let directory = tempfile::tempdir().unwrap();
        for size in 0..5 {
            let guard = FileGuard::open(directory.path(), "log.example").unwrap();
            assert_eq!(guard.read().unwrap(), (size > 0).then(|| head(size)));
            guard.record(head(size + 1)).unwrap();
        }
    }

    #[test]
    fn a_torn_write_leaves_the_head_before() {
        let directory = tempfile::tempdir().unwrap();
        let guard = FileGuard::open(directory.path(), "log.example").unwrap();
        guard.record(head(1)).unwrap();
        guard.record(head(2)).unwrap();
        drop(guard);
        let path = directory.path().join("head");
        let mut bytes = fs::read(&path).unwrap();
        bytes[70] ^= 1; // second record, written into slot 0
        fs::write(&path, &bytes).unwrap();
        let guard = FileGuard::open(directory.path(), "log.example").unwrap();
        assert_eq!(guard.read().unwrap(), Some(head(1)));
        drop(guard);
        bytes[SLOT_BYTES + 70] ^= 1;
        fs::write(&path, &bytes).unwrap();
        assert!(matches!(
            FileGuard::open(directory.path(), "log.example"),
            Err(GuardError::Damaged { .. })
        ));
    }

    #[test]
    fn a_guard_is_armed_only_between_creation_and_the_first_head() {
        let directory = tempfile::tempdir().unwrap();
        let open = || FileGuard::open(directory.path(), "log.example").unwrap();
        let guard = open();
        assert!(!guard.is_armed());
        guard.arm().unwrap();
        drop(guard);
        let guard = open();
        assert!(guard.is_armed());
        guard.record(head(2)).unwrap();
        assert!(!guard.is_armed());
    }

    #[test]
    fn a_second_holder_and_another_log_are_refused() {
        let directory = tempfile::tempdir().unwrap();
        let guard = FileGuard::open(directory.path(), "log.example").unwrap();
        guard.record(head(1)).unwrap();
        assert!(matches!(
            FileGuard::open(directory.path(), "log.example"),
            Err(GuardError::Locked { .. })
        ));
        drop(guard);
        assert!(matches!(
            FileGuard::open(directory.path(), "log2.example"),
            Err(GuardError::OtherLog { .. })
        ));
    }
}
