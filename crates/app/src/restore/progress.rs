//! The record of an unfinished restore.

use std::{
    fs,
    io::{self, Write as _},
};

use attestry_client::failure::Failure;
use serde::{Deserialize, Serialize};

use crate::{StartError, config::Storage, pairing::unusable};

pub(super) const FILE: &str = "restoring.json";

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Progress {
    /// Whether the data is complete and verified. Until then, the directory is disposable.
    pub is_copied: bool,
    pub backup: Option<String>,
    /// What `fsck` found, if the operator accepted that.
    pub damage: Option<String>,
    /// The origin whose succession is being logged.
    pub successor: Option<String>,
    pub replica: Option<super::Replayed>,
}

fn failed(storage: &Storage, error: &io::Error) -> Failure {
    Failure::service(format!("{}: {error}", storage.data.join(FILE).display()))
}

impl Progress {
    pub fn read(storage: &Storage) -> Result<Option<Self>, Failure> {
        let path = storage.data.join(FILE);
        if !path.exists() {
            return Ok(None);
        }
        let read = || -> io::Result<Self> { Ok(serde_json::from_slice(&fs::read(&path)?)?) };
        read().map(Some).map_err(|error| failed(storage, &error))
    }

    /// Replaces the file atomically and durably.
    pub fn write(&self, storage: &Storage) -> Result<(), Failure> {
        let write = || -> io::Result<()> {
            let mut file = tempfile::NamedTempFile::new_in(&storage.data)?;
            file.write_all(&serde_json::to_vec(self)?)?;
            file.as_file().sync_all()?;
            file.persist(storage.data.join(FILE))?;
            fs::File::open(&storage.data)?.sync_all()
        };
        write().map_err(|error| failed(storage, &error))
    }

    pub fn finish(storage: &Storage) -> Result<(), Failure> {
        let removed = match fs::remove_file(storage.data.join(FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| fs::File::open(&storage.data)?.sync_all()),
        };
        removed.map_err(|error| failed(storage, &error))
    }
}

/// Keeps the service from starting on what an interrupted restore left.
pub(crate) fn refuse_unfinished(storage: &Storage) -> Result<(), StartError> {
    match storage.data.join(FILE).exists() {
        true => Err(unusable(storage, "a restore is unfinished; run `attestry restore` again")),
        false => Ok(()),
    }
}
