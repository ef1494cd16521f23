//! Records where a journal file ends, to expose another copy of it: that would be a valid journal in itself.

use std::{
    fs::{self, OpenOptions},
    io::Write as _,
    path::{Path, PathBuf},
};

use attestry_proof::hash::HASH_BYTES;

/// A file that holds a journal's u64 length and its last bytes, which are the checksum of its last record.
pub(super) struct EndFile {
    path: PathBuf,
}

/// Where a journal ended after its latest append.
pub(super) struct RecordedEnd(Option<(usize, [u8; HASH_BYTES])>);

impl RecordedEnd {
    /// Whether a journal with these bytes lacks that append.
    pub(super) fn is_missing_from(&self, journal: &[u8]) -> bool {
        self.0.is_some_and(|(length, checksum)| {
            !journal.get(..length).is_some_and(|written| written.ends_with(&checksum))
        })
    }
}

impl EndFile {
    /// The name does not start with the journal's, so that a wildcard for the journal does not copy it too.
    pub(super) fn of(directory: &Path, journal: &str) -> Self {
        Self { path: directory.join(format!("end-of-{journal}")) }
    }

    /// Read it before the journal, which another process may be extending.
    pub(super) fn read(&self) -> RecordedEnd {
        let parse = |bytes: Vec<u8>| {
            let (length, checksum) = bytes.split_first_chunk()?;
            let length = usize::try_from(u64::from_be_bytes(*length)).ok().filter(|it| *it > 0)?;
            Some((length, checksum.try_into().ok()?))
        };
        RecordedEnd(fs::read(&self.path).ok().and_then(parse))
    }

    /// Call it only once the journal durably ends in `appended`, at this length. An earlier end raises no alarm, so
    /// this needs no sync, and its failure does not fail the append.
    pub(super) fn record(&self, length: u64, appended: &[u8]) {
        if let Some(checksum) = appended.last_chunk() {
            self.write(length, checksum);
        }
    }

    pub(super) fn clear(&self) {
        self.write(0, &[0; HASH_BYTES]);
    }

    fn write(&self, length: u64, checksum: &[u8; HASH_BYTES]) {
        let bytes = [length.to_be_bytes().as_slice(), checksum].concat();
        let file = OpenOptions::new().write(true).create(true).truncate(false).open(&self.path);
        if let Err(error) = file.and_then(|mut file| file.write_all(&bytes)) {
            tracing::warn!(%error, path = %self.path.display(), "the journal's end could not be recorded");
        }
    }
}
