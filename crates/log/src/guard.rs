//! The guard: the last acknowledged head, kept outside the database and its backups.
//!
//! A database that was restored from an old copy would sign a second root for a size that was
//! signed before. It cannot know; the guard does. So the guard is durable before any receipt
//! leaves, and the service neither starts nor continues on a database that the guard contradicts.

mod file;

use std::{
    io,
    path::{Path, PathBuf},
};

use attestry_store::ledger::Head;

#[doc(hidden)]
pub use self::file::remembered;
pub use self::file::{FileGuard, lock_directory};
use super::journal::{Journal, JournalError};
#[doc(hidden)]
pub use super::lock::DirectoryLock;

/// Why the guard cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum GuardError {
    /// The guard's files cannot be read or written.
    #[error("the guard at {path} cannot be used: {source}")]
    Io {
        /// Which file.
        path: PathBuf,
        /// What the system reported.
        source: io::Error,
    },
    /// Another process holds it.
    #[error(
        "{path} is in use by another process; stop that process first, or use a separate --data \
         and --guard"
    )]
    Locked {
        /// The lock file.
        path: PathBuf,
    },
    /// Neither slot holds a whole record.
    #[error("the guard at {path} is damaged: neither of its two records is intact")]
    Damaged {
        /// The guard file.
        path: PathBuf,
    },
    /// The guard belongs to another log.
    #[error("the guard at {path} belongs to a log with a different origin")]
    OtherLog {
        /// The guard file.
        path: PathBuf,
    },
    /// The erasure journal cannot be used.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// An earlier write failed, so what is on disk is unknown.
    #[error("an earlier write to the guard failed; restart the service to recover")]
    Failed,
}

/// Stores the last acknowledged head, which changes only by compare-and-swap: see [`Guard::advance`].
pub trait Guard: Send + Sync {
    /// The remembered head; `None` if there never was one.
    ///
    /// # Errors
    /// See [`GuardError`].
    fn read(&self) -> Result<Option<Head>, GuardError>;

    /// Makes the guard ready for a log that is about to begin, durably, before its first entry is
    /// written. A guard that is ready but remembers nothing tells a crash during genesis from a
    /// guard that was lost.
    ///
    /// # Errors
    /// See [`GuardError`].
    fn arm(&self) -> Result<(), GuardError>;

    /// Whether the guard is ready and has never remembered a head.
    fn is_armed(&self) -> bool;

    /// Returns once `head`, or a larger one, is on stable storage. The log uses [`Guard::advance`] instead.
    ///
    /// # Errors
    /// The guard holds another root for this size, or fails; nothing may be acknowledged after that.
    fn record(&self, head: Head) -> Result<(), GuardError>;

    /// Whether other nodes may write to it too. Such a guard is asked again after a failure; any other stops the log.
    fn is_shared(&self) -> bool {
        false
    }

    /// Compare-and-swap: durably stores `to` if the guard holds `from`, and returns whether it holds `to` now. It
    /// refuses a smaller head, and another root for the same size. The caller proves that `to` extends `from`.
    ///
    /// # Errors
    /// See [`GuardError`]. The head may have been stored nevertheless.
    fn advance(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        Ok(may_follow(from, to) && self.replace(from, to)?)
    }

    /// As [`Guard::advance`], to any head. Only a restore calls it, to move the guard to a logged successor. The
    /// default is atomic only for a guard with one writer.
    ///
    /// # Errors
    /// As [`Guard::advance`].
    #[doc(hidden)]
    fn replace(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        let held = self.read()?;
        if held != from || held == Some(to) {
            return Ok(held == Some(to));
        }
        self.record(to).map(|()| true)
    }

    /// Checks that the guard's store accepts writes, without changing the head or the journals.
    ///
    /// # Errors
    /// See [`GuardError`].
    #[doc(hidden)]
    fn probe(&self) -> Result<(), GuardError> {
        self.read().map(drop)
    }

    /// What must stay destroyed.
    fn journal(&self) -> &dyn Journal;
}

/// Whether `to` may follow `from`, as far as the two heads show. That the larger tree begins with the smaller one takes
/// a consistency proof, which the log checks.
fn may_follow(from: Option<Head>, to: Head) -> bool {
    from.is_none_or(|from| from.size < to.size || from == to)
}

/// [`Guard::record`] for a guard that implements [`Guard::replace`]. `path` names the guard in an error.
///
/// # Errors
/// The guard holds another root for the same size, or fails.
#[doc(hidden)]
pub fn record_by_swapping(guard: &dyn Guard, path: &Path, head: Head) -> Result<(), GuardError> {
    loop {
        let held = guard.read()?;
        if held.is_some_and(|held| held.size > head.size) {
            return Ok(());
        }
        if !may_follow(held, head) {
            let reason = "it holds a different root for this size";
            let source = io::Error::new(io::ErrorKind::InvalidData, reason);
            return Err(GuardError::Io { path: path.to_owned(), source });
        }
        if guard.replace(held, head)? {
            return Ok(());
        }
    }
}
