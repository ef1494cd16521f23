//! Makes many new files durable together. One sync for each would take far longer than writing them.

use std::{
    collections::BTreeSet,
    fs::File,
    io,
    path::{Path, PathBuf},
};

/// A batch is full with this many files, or bytes.
const FILES_MAX: usize = 8192;
const BYTES_MAX: u64 = 512 << 20;

/// Files that were written, and may not be on disk yet.
#[derive(Debug, Default)]
pub struct Unsynced {
    files: BTreeSet<PathBuf>,
    bytes: u64,
}

impl Unsynced {
    /// Notes that so many bytes go into a file.
    pub fn add(&mut self, path: PathBuf, bytes: u64) {
        self.files.insert(path);
        self.bytes = self.bytes.saturating_add(bytes);
    }

    /// Whether a power cut would lose more than is quickly written again.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.files.len() >= FILES_MAX || self.bytes >= BYTES_MAX
    }

    /// Waits until the files and their names are on disk. All are below `root`, and on its file system.
    ///
    /// # Errors
    /// What the system reports.
    pub fn sync(&mut self, root: &Path) -> io::Result<()> {
        let Self { files, .. } = std::mem::take(self);
        // Syncing a whole file system also waits for what other programs have written.
        #[cfg(target_os = "linux")]
        if files.len() > 64 {
            return Ok(rustix::fs::syncfs(File::open(root)?)?);
        }
        let folders = files
            .iter()
            .flat_map(|it| it.ancestors().skip(1).take_while(|it| it.starts_with(root)));
        files.iter().try_for_each(|it| File::open(it)?.sync_all())?;
        BTreeSet::from_iter(folders).into_iter().try_for_each(crate::keys::file::sync_directory)
    }
}
