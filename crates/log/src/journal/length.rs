//! Records a journal file's length beside it, to expose an older copy: that would be a valid journal in itself.

use std::{
    fs::{self, OpenOptions},
    io::Write as _,
    path::{Path, PathBuf},
};

pub(super) struct RecordedLength {
    path: PathBuf,
}

impl RecordedLength {
    pub(super) fn of(journal: &Path) -> Self {
        Self { path: journal.with_extension("length") }
    }

    /// Zero if none is recorded. Read it before the journal, which another process may be extending.
    pub(super) fn read(&self) -> u64 {
        let bytes = fs::read(&self.path).ok().and_then(|bytes| bytes.try_into().ok());
        bytes.map_or(0, u64::from_be_bytes)
    }

    /// Call it only once that many bytes are durable. A value that is too low raises no alarm, so this needs no sync,
    /// and its failure does not fail the append.
    pub(super) fn record(&self, length: u64) {
        let file = OpenOptions::new().write(true).create(true).truncate(false).open(&self.path);
        if let Err(error) = file.and_then(|mut file| file.write_all(&length.to_be_bytes())) {
            tracing::warn!(%error, path = %self.path.display(), "the journal's length could not be recorded");
        }
    }
}
