//! Replacement log keys. They are staged in `keys/next` until their succession is logged, so a
//! crash at any step leaves keys that match the ledger, or a restore that can be finished.

use std::{fs, io, path::PathBuf};

use attestry_client::failure::Failure;
use attestry_platform::{
    entropy::OsEntropy,
    keys::{LogSigners, file::sync_directory},
};

use crate::config::Storage;

fn directory(storage: &Storage) -> PathBuf {
    storage.log_keys().join("next")
}

/// Creates them. Leftovers of a restore that logged nothing are discarded.
pub(super) fn prepare(storage: &Storage) -> Result<LogSigners, Failure> {
    discard(storage)?;
    LogSigners::create(&directory(storage), &OsEntropy).map_err(Failure::service)
}

pub(super) fn discard(storage: &Storage) -> Result<(), Failure> {
    match fs::remove_dir_all(directory(storage)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Failure::service(error)),
        _ => Ok(()),
    }
}

/// Overwrites the old keys with the staged ones, if any.
pub(super) fn install(storage: &Storage) -> io::Result<()> {
    let (next, keys) = (directory(storage), storage.log_keys());
    if !next.is_dir() {
        return Ok(());
    }
    for file in fs::read_dir(&next)? {
        let file = file?;
        fs::rename(file.path(), keys.join(file.file_name()))?;
    }
    sync_directory(&keys)?;
    fs::remove_dir(next)
}
