//! What Unix knows of a file beyond its length and content.

use std::fs::Metadata;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Inode {
    pub(super) number: u64,
    pub(super) links: u64,
    /// Last write and last change, each in seconds and nanoseconds. The second one cannot be set back.
    pub(super) times: [i64; 4],
}

impl Inode {
    #[cfg(unix)]
    pub(super) fn of(file: &Metadata) -> Option<Self> {
        use std::os::unix::fs::MetadataExt as _;
        let times = [file.mtime(), file.mtime_nsec(), file.ctime(), file.ctime_nsec()];
        Some(Self { number: file.ino(), links: file.nlink(), times })
    }

    /// Without it, hard links go unnoticed and nothing is cached.
    #[cfg(not(unix))]
    pub(super) const fn of(_: &Metadata) -> Option<Self> {
        None
    }
}
