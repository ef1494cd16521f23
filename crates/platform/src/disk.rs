//! The data directory as files on a disk: how much room its databases take, how much is left, and how its
//! last check ended. What is in the files is for the stores.

use std::{
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
    sync::Arc,
};

use serde::{Deserialize, Serialize};

/// What is noted of the last check, in the data directory.
const CHECKED: &str = "checked.json";

/// The time of the last backup, in the data directory.
const BACKED_UP: &str = "backed-up.json";
/// When the restore began that made the data directory.
const RESTORED: &str = "restored.json";

/// A disk that cannot take this much counts as full.
const PROBE_BYTES: usize = 256 << 10;

/// Where a service keeps everything.
#[derive(Clone, Debug)]
pub struct Disk {
    data: PathBuf,
    /// Held while the disk is probed: anyone may ask, and probes take room.
    probing: Arc<tokio::sync::Mutex<()>>,
}

/// Room on a disk, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Room {
    /// What the databases take.
    pub databases: u64,
    /// What the service can still write.
    pub free: u64,
    /// The whole disk.
    pub size: u64,
}

/// How a check of the whole directory ended (`attestry fsck`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastCheck {
    /// When, Unix seconds.
    pub at: i64,
    /// Entries that the log had.
    pub entries: u64,
    /// How much was wrong.
    pub findings: u64,
}

impl Disk {
    /// The disk that a data directory is on.
    #[must_use]
    pub fn of(data: &Path) -> Self {
        Self { data: data.to_owned(), probing: Arc::default() }
    }

    /// Whether the disk is full, or lacks room for `wanted` bytes. A file without a name is written to find out, since
    /// the count of free blocks shows neither a quota nor a lack of inodes.
    #[doc(hidden)]
    pub async fn is_full(&self, wanted: u64) -> bool {
        let probing = Arc::clone(&self.probing).lock_owned().await;
        let disk = self.clone();
        let probe = move || {
            let _probing = probing;
            let written = tempfile::tempfile_in(&disk.data)
                .and_then(|mut file| file.write_all(&vec![1; PROBE_BYTES]));
            written.is_err_and(|error| is_lack_of_room(&error))
                || disk.room().is_ok_and(|room| room.free < wanted)
        };
        tokio::task::spawn_blocking(probe).await.unwrap_or(false)
    }

    /// How much room there is.
    ///
    /// # Errors
    /// What the system reports.
    pub fn room(&self) -> io::Result<Room> {
        let mut databases = 0;
        for entry in fs::read_dir(&self.data)? {
            let entry = entry?;
            // With what is written ahead of each of them: `ledger.db-wal`.
            if entry.file_name().to_string_lossy().contains(".db") {
                databases += entry.metadata()?.len();
            }
        }
        let (free, size) = space(&self.data)?;
        Ok(Room { databases, free, size })
    }

    /// The last check, if there was one.
    ///
    /// # Errors
    /// What the system reports, or that the note cannot be read.
    pub fn last_check(&self) -> io::Result<Option<LastCheck>> {
        match fs::read(self.data.join(CHECKED)) {
            Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes)?)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Notes how a check ended, in place of the one before.
    ///
    /// # Errors
    /// What the system reports.
    pub fn note_check(&self, check: LastCheck) -> io::Result<()> {
        // Whole or not at all: a service may start meanwhile and read it.
        let fresh = self.data.join("checked.new");
        fs::write(&fresh, serde_json::to_vec(&check)?)?;
        fs::rename(fresh, self.data.join(CHECKED))
    }

    /// When the last undamaged backup was taken, Unix seconds; `None` if no readable note says so.
    #[doc(hidden)]
    #[must_use]
    pub fn last_backup(&self) -> Option<i64> {
        serde_json::from_slice(&fs::read(self.data.join(BACKED_UP)).ok()?).ok()
    }

    /// Notes that such a backup was taken.
    ///
    /// # Errors
    /// What the system reports.
    #[doc(hidden)]
    pub fn note_backup(&self, at: i64) -> io::Result<()> {
        fs::write(self.data.join(BACKED_UP), at.to_string())
    }

    /// When the restore began that made the data directory, if one did. Unix seconds.
    #[doc(hidden)]
    #[must_use]
    pub fn restored_at(&self) -> Option<i64> {
        serde_json::from_slice(&fs::read(self.data.join(RESTORED)).ok()?).ok()
    }

    /// Records that time.
    ///
    /// # Errors
    /// What the system reports.
    #[doc(hidden)]
    pub fn note_restore(&self, at: i64) -> io::Result<()> {
        fs::write(self.data.join(RESTORED), at.to_string())
    }
}

/// Whether a write failed because the disk or a quota is full.
#[doc(hidden)]
pub fn is_lack_of_room(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}

/// A file by its path with `/` between names, and its bytes.
pub type NamedFile = (String, Vec<u8>);

/// The files below a folder, sorted by path.
///
/// # Errors
/// Whatever the system reports, or a name that is not UTF-8.
pub fn read_folder(folder: &Path) -> io::Result<Vec<NamedFile>> {
    let mut files = Vec::new();
    for entry in walkdir::WalkDir::new(folder) {
        let entry = entry?;
        if entry.file_type().is_file() {
            files.push((relative(folder, entry.path())?, std::fs::read(entry.path())?));
        }
    }
    files.sort_by(|left, right| left.0.cmp(&right.0));
    Ok(files)
}

fn relative(folder: &Path, path: &Path) -> io::Result<String> {
    let below: PathBuf = path.strip_prefix(folder).map_err(io::Error::other)?.into();
    let names: Option<Vec<&str>> = below.iter().map(|name| name.to_str()).collect();
    names
        .map(|names| names.join("/"))
        .ok_or_else(|| io::Error::other(format!("{below:?} is not UTF-8")))
}

/// Free and total bytes of the file system that a path is on.
#[cfg(unix)]
fn space(path: &Path) -> io::Result<(u64, u64)> {
    let disk = rustix::fs::statvfs(path)?;
    let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
    Ok((bytes(disk.f_bavail), bytes(disk.f_blocks)))
}

#[cfg(not(unix))]
fn space(_: &Path) -> io::Result<(u64, u64)> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_tells_its_room_and_its_last_check() {
        let directory = tempfile::tempdir().unwrap();
        let disk = Disk::of(directory.path());
        assert_eq!(disk.last_check().unwrap(), None);
        for findings in [0, 3] {
            let check = LastCheck { at: 1_766_074_200, entries: 12, findings };
            disk.note_check(check).unwrap();
            assert_eq!(disk.last_check().unwrap(), Some(check));
        }
        let before = disk.room().unwrap();
        for (name, bytes) in [("ledger.db", 1_000), ("ledger.db-wal", 200), ("lock", 30)] {
            fs::write(directory.path().join(name), vec![0; bytes]).unwrap();
        }
        let room = disk.room().unwrap();
        assert_eq!((before.databases, room.databases), (0, 1_200));
        assert!(0 < room.size && room.free <= room.size, "{room:?}");
        fs::write(directory.path().join(CHECKED), "{").unwrap();
        assert!(disk.last_check().is_err());
        assert!(Disk::of(&directory.path().join("none")).room().is_err());
    }
}
