//! Writing to a release's directory, which other processes and machines may use at the same time.
//!
//! `attestry_verify::release::sharing` describes the lock, and the readers' side of it.

pub(crate) mod identity;
pub(crate) mod lists;
pub(crate) mod lock;
pub(crate) mod saved;

use std::{
    fs::{self, File},
    io::{self, Write as _},
    path::{Path, PathBuf},
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use attestry_client::failure::Failure;
use attestry_platform::keys::file::create_private_directory;
pub(crate) use attestry_verify::release::sharing::WORK;

use self::{lock::Lock, saved::Saved};
use crate::{Error, Progress, Warning, download::publish::publish};

/// The one process that may change a release's directory. If it is dropped between [`Self::begin`] and [`Self::finish`],
/// its lock file stays to mark the directory as incomplete.
pub(crate) struct Writer {
    directory: PathBuf,
    /// `None` if the directory is read-only, or the disk is full.
    lock: Option<Lock>,
    has_begun: AtomicBool,
    saved: Mutex<Saved>,
    progress: Progress,
}

impl Writer {
    /// Waits until no other process writes to the directory, which must exist. `command` names this one to them.
    pub(crate) async fn acquire(
        directory: &Path,
        command: &str,
        progress: &Progress,
    ) -> Result<Self, Error> {
        use io::ErrorKind::{PermissionDenied, QuotaExceeded, ReadOnlyFilesystem, StorageFull};
        let acquired =
            progress.cancellable(async { Ok(Lock::acquire(directory, command, progress).await) });
        let lock = match acquired.await? {
            Ok(lock) => Some(lock),
            Err(error)
                if matches!(
                    error.kind(),
                    PermissionDenied | ReadOnlyFilesystem | StorageFull | QuotaExceeded
                ) =>
            {
                None
            }
            Err(error) => return Err(unusable(directory, &error).into()),
        };
        let saved = Saved::new(directory).map_err(|error| unusable(directory, &error))?;
        Ok(Self {
            directory: directory.to_owned(),
            lock,
            has_begun: AtomicBool::new(false),
            saved: Mutex::new(saved),
            progress: progress.clone(),
        })
    }

    pub(crate) fn directory(&self) -> &Path {
        &self.directory
    }

    pub(crate) fn unusable(&self, reason: &dyn std::fmt::Display) -> Failure {
        unusable(&self.directory, reason)
    }

    /// Whether an earlier writer left the directory incomplete.
    pub(crate) fn follows_interruption(&self) -> bool {
        self.lock.as_ref().is_some_and(Lock::follows_interruption)
    }

    /// Whether it waited for another writer, which finished its work.
    pub(crate) fn follows_completion(&self) -> bool {
        self.lock.as_ref().is_some_and(|lock| lock.has_waited() && !lock.follows_interruption())
    }

    /// Makes readers wait. Call it before any change.
    pub(crate) fn begin(&self) -> io::Result<()> {
        self.require_lock()?;
        if self.has_begun.swap(true, Ordering::SeqCst) {
            return Ok(());
        }
        self.lock.iter().for_each(|lock| lock.set_writing(true));
        publish(self)?;
        remove_all(&self.directory.join(WORK))?;
        create_private_directory(&self.directory.join(WORK))
    }

    /// Lets readers continue, while other writers still wait.
    pub(crate) fn finish(&self) -> io::Result<()> {
        self.end(false)
    }

    /// As [`Self::finish`], for changes that do not complete an earlier writer's work.
    pub(crate) fn leave_as_found(&self) -> io::Result<()> {
        self.end(self.follows_interruption())
    }

    fn end(&self, is_incomplete: bool) -> io::Result<()> {
        if self.has_begun.swap(false, Ordering::SeqCst) {
            self.require_lock()?;
            remove_all(&self.directory.join(WORK))?;
        }
        self.lock.iter().for_each(|lock| lock.set_writing(is_incomplete));
        Ok(())
    }

    /// Fails if this process stalled for so long that another one took its place.
    pub(crate) fn require_lock(&self) -> io::Result<()> {
        match &self.lock {
            Some(lock) if !lock.is_held() => Err(io::Error::other(
                "another process has taken over the directory; run the command again",
            )),
            _ => Ok(()),
        }
    }

    /// Tells waiting processes of more downloaded bytes.
    pub(crate) fn add_bytes(&self, bytes: u64) {
        self.lock.iter().for_each(|lock| lock.add_bytes(bytes));
    }

    /// A path for a file that is being written, between [`Self::begin`] and [`Self::finish`].
    pub(crate) fn temporary(&self, name: &str) -> PathBuf {
        self.directory.join(WORK).join(name)
    }

    /// Replaces a file of the release in one step, and never through a link.
    pub(crate) fn replace(&self, path: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
        let temporary = self.temporary("replacement");
        File::create(&temporary)?.write_all(bytes)?;
        fs::rename(temporary, self.directory.join(path))
    }

    /// Moves a file or folder out of the release, if it exists. The user is told when the writer ends.
    pub(crate) fn save(&self, path: impl AsRef<Path>) -> io::Result<()> {
        self.saved().take(&self.directory.join(&path), path.as_ref())
    }

    pub(crate) fn saved(&self) -> MutexGuard<'_, Saved> {
        self.saved.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Warns of the files that were saved since the last call, and returns where they are now.
    pub(crate) fn report_saved(&self) -> Vec<PathBuf> {
        let paths = self.saved().take_paths();
        if !paths.is_empty() {
            self.progress.warn(&Warning::FilesSaved(paths.clone()));
        }
        paths
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.report_saved();
    }
}

pub(crate) fn unusable(path: &Path, reason: &dyn std::fmt::Display) -> Failure {
    Failure::usage(format!("{}: {reason}", path.display()))
}

/// Whether anything is at this path, even a broken link.
pub(crate) fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// Removes a file, a link or a whole folder, if it exists.
pub(crate) fn remove_all(path: &Path) -> io::Result<()> {
    let removed = path.symlink_metadata().and_then(|found| {
        if found.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
    });
    match removed {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// Removes a folder and its subfolders, as far as they contain no file.
pub(crate) fn remove_empty_folders(path: &Path) {
    let entries = walkdir::WalkDir::new(path).follow_root_links(false).contents_first(true);
    for folder in entries.into_iter().flatten().filter(|it| it.file_type().is_dir()) {
        let _not_empty = fs::remove_dir(folder.path());
    }
}
