//! A directory lock that ends as soon as it is dropped.

use std::{fs::File, path::Path};

use crate::guard::{GuardError, lock_directory};

/// Exclusive use of a directory.
///
/// Closing the file is not enough to release it: a child process that another thread is starting holds a copy of every
/// open file until it calls `exec`, and with it the lock.
#[derive(Debug)]
pub struct DirectoryLock(File);

impl DirectoryLock {
    /// Locks the directory, creating it if needed.
    ///
    /// # Errors
    /// As [`lock_directory`].
    pub fn acquire(directory: &Path) -> Result<Self, GuardError> {
        lock_directory(directory).map(Self)
    }
}

impl Drop for DirectoryLock {
    fn drop(&mut self) {
        let _released_on_close = self.0.unlock();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dropping_releases_the_lock_while_a_copy_of_the_file_is_open() {
        let directory = tempfile::tempdir().unwrap();
        let acquire = || DirectoryLock::acquire(directory.path());
        let lock = acquire().unwrap();
        let _inherited = lock.0.try_clone().unwrap();
        assert!(matches!(acquire(), Err(GuardError::Locked { .. })));
        drop(lock);
        assert!(acquire().is_ok());
    }
}
