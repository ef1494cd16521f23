//! Pairs a data directory with its buckets and its root key, so that a forgotten or wrong option is refused.
//!
//! A file in the directory records the locations. Each prefix names the log that owns it, which also serves a further
//! node, whose directory holds only the log's keys.

use std::{
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use attestry_platform::{entropy::OsEntropy, keys::LogSigners, settings};
use attestry_remote::{Bucket, Ownership, RemoteError};
use serde::{Deserialize, Serialize};

use super::{
    StartError,
    backends::{Backends, Kek, has_key_file},
    database::DatabaseError,
};
use crate::config::Storage;

const FILE: &str = "backends.toml";
/// Marks a Transit key, not a directory, in that file.
const TRANSIT: &str = "the Transit key ";

/// Non-default store locations, without credentials.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Locations {
    pub vault: Option<String>,
    pub guard: Option<String>,
    pub kek: Option<String>,
    /// Where an unfinished migration is moving the root key.
    pub next_kek: Option<String>,
}

impl Locations {
    pub fn read(storage: &Storage) -> Result<Self, DatabaseError> {
        let file = storage.data.join(FILE);
        if !file.exists() {
            return Ok(Self::default());
        }
        settings::read(&file).map_err(|fault| DatabaseError::Mismatch(fault.to_string()))
    }

    /// Replaces the file atomically and durably.
    pub fn write(&self, storage: &Storage) -> Result<(), StartError> {
        let write = || -> io::Result<()> {
            let mut file = tempfile::NamedTempFile::new_in(&storage.data)?;
            file.write_all(toml::to_string(self).map_err(io::Error::other)?.as_bytes())?;
            file.as_file().sync_all()?;
            file.persist(storage.data.join(FILE))?;
            fs::File::open(&storage.data)?.sync_all()
        };
        write().map_err(|source| StartError::Directory { path: storage.data.clone(), source })
    }

    pub fn of(backends: &Backends, storage: &Storage) -> Self {
        let absolute = |path: &Path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let kek = match &backends.kek {
            Some(Kek::Transit(transit)) => Some(format!("{TRANSIT}{}", transit.path())),
            Some(Kek::Directory(directory)) => Some(absolute(directory))
                .filter(|it| *it != absolute(&storage.key_encryption_keys()))
                .map(|it| it.components().collect::<PathBuf>().display().to_string()),
            None => None,
        };
        let url = |bucket: &Option<Bucket>| bucket.as_ref().map(ToString::to_string);
        Self { vault: url(&backends.vault), guard: url(&backends.guard), kek, next_kek: None }
    }

    /// The directory of the key-encryption keys, unless they are in Transit.
    pub fn kek_directory(&self, storage: &Storage) -> Option<PathBuf> {
        match &self.kek {
            Some(kek) => (!kek.starts_with(TRANSIT)).then(|| kek.into()),
            None => Some(storage.key_encryption_keys()),
        }
    }
}

/// A prefix's owner marker: its role and the log's note key thumbprint.
pub(super) fn owner(role: &str, signers: &LogSigners) -> String {
    owner_with(role, &signers.note.public_key())
}

pub(super) fn owner_with(role: &str, note: &attestry_proof::key::PublicKey) -> String {
    format!("attestry {role} {}", note.thumbprint())
}

/// The owner of a prefix while a migration fills it.
pub(super) fn unfinished(owner: &str) -> String {
    format!("{owner} unfinished")
}

pub(super) fn changed(storage: &Storage, role: &str, recorded: &str) -> DatabaseError {
    DatabaseError::Mismatch(format!(
        "the {} of {} is in {recorded}; specify it with --{role}. If you moved it yourself, correct {FILE} in that directory",
        if role == "kek" { "root key" } else { role },
        storage.data.display()
    ))
}

pub(super) fn taken(bucket: &Bucket, role: &str) -> DatabaseError {
    DatabaseError::Mismatch(format!(
        "{bucket} belongs to another installation, or is not its {role}; check --{role}. For a \
         further node, copy keys/ from a running node into the data directory"
    ))
}

pub(super) fn kek_taken(kek: &Kek) -> DatabaseError {
    DatabaseError::Mismatch(format!(
        "{kek} has been used before, and two installations would destroy each other's keys; give \
         --kek a new Transit key or an empty directory"
    ))
}

impl Backends {
    fn buckets(&self) -> Vec<(&'static str, &Bucket)> {
        let buckets = [("vault", &self.vault), ("guard", &self.guard)];
        buckets.into_iter().filter_map(|(role, bucket)| Some((role, bucket.as_ref()?))).collect()
    }

    /// Checks that the buckets and the key service are reachable and belong to this data directory.
    /// Nothing is written.
    ///
    /// # Errors
    /// See [`DatabaseError`].
    pub async fn check(&self, storage: &Storage, has_log: bool) -> Result<(), DatabaseError> {
        self.check_locations(storage, has_log)?;
        Self::check_buckets(&self.buckets(), storage, has_log).await?;
        self.check_kek(storage, has_log).await
    }

    pub(super) async fn check_buckets(
        buckets: &[(&str, &Bucket)],
        storage: &Storage,
        has_log: bool,
    ) -> Result<(), DatabaseError> {
        let signers = LogSigners::read(&storage.log_keys());
        let signers = match signers {
            Err(error) if has_log && !buckets.is_empty() => {
                return Err(StartError::from(error).into());
            }
            signers => signers.ok(),
        };
        for &(role, bucket) in buckets {
            let ours = signers.as_ref().map(|signers| owner(role, signers));
            let reason = match bucket.ownership().await? {
                Ownership::Owned(found) if Some(&found) == ours.as_ref() => continue,
                Ownership::Owned(found)
                    if ours.as_ref().is_some_and(|it| found == unfinished(it)) =>
                {
                    format!("the migration to {bucket} is unfinished; run `attestry migrate` again")
                }
                Ownership::Owned(_) => return Err(taken(bucket, role)),
                Ownership::Vacant if !has_log => continue,
                Ownership::Vacant => format!(
                    "{bucket} is empty, but the log exists; check --{role}, or move the {role} there with `attestry migrate`"
                ),
                Ownership::Foreign => {
                    format!("{bucket} holds other data; give --{role} a prefix of its own")
                }
            };
            return Err(DatabaseError::Mismatch(reason));
        }
        Ok(())
    }

    pub(super) async fn check_kek(
        &self,
        storage: &Storage,
        has_log: bool,
    ) -> Result<(), DatabaseError> {
        let given = Locations::of(self, storage).kek;
        let Some(kek) = self.kek.as_ref().filter(|_| given.is_some()) else { return Ok(()) };
        let is_new_here = Locations::read(storage)?.kek != given;
        match (kek.is_unused().await?, has_log) {
            (false, false) if is_new_here => Err(kek_taken(kek)),
            (true, true) if is_new_here => Err(DatabaseError::Mismatch(format!(
                "{kek} is unused, but the log exists; check --kek, or move the root key there with `attestry migrate`"
            ))),
            _ => Ok(()),
        }
    }

    /// The part of [`Backends::check`] that needs no network.
    pub(super) fn check_locations(
        &self,
        storage: &Storage,
        has_log: bool,
    ) -> Result<(), DatabaseError> {
        if !has_log && !LogSigners::in_use(&storage.log_keys()) {
            return Ok(());
        }
        let (recorded, given) = (Locations::read(storage)?, Locations::of(self, storage));
        if given.kek.is_some() && given.kek == recorded.next_kek {
            let reason = "the move of the root key is unfinished; run `attestry migrate` again";
            return Err(DatabaseError::Mismatch(reason.to_owned()));
        }
        let (vault, kek) = (storage.vault(), storage.key_encryption_keys());
        for (role, recorded, given, local) in [
            ("vault", recorded.vault, given.vault, vault.join("objects").is_dir().then_some(vault)),
            ("guard", recorded.guard, given.guard, None),
            ("kek", recorded.kek, given.kek, has_key_file(&kek).then_some(kek)),
        ] {
            match (recorded, given, local) {
                (Some(recorded), given, _) if given.as_ref() != Some(&recorded) => {
                    return Err(changed(storage, role, &recorded));
                }
                (None, Some(_), Some(local)) => {
                    return Err(DatabaseError::Mismatch(format!(
                        "this installation uses {}; omit --{role}, or move it with `attestry migrate`",
                        local.display()
                    )));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// For a directory that is new to its database: unspecified stores must be local.
    pub(super) fn check_further_node(&self, storage: &Storage) -> Result<(), DatabaseError> {
        let missing = [
            ("--vault", self.vault.is_none() && !storage.vault().is_dir()),
            ("--guard", self.guard.is_none() && !storage.guard.is_dir()),
            ("--kek", self.kek.is_none() && !storage.key_encryption_keys().is_dir()),
        ];
        match missing.into_iter().find(|(_, is_missing)| *is_missing) {
            Some((option, _)) => Err(DatabaseError::Mismatch(format!(
                "the database holds a log, but {option} is not specified and its default directory \
                 does not exist; specify the same {option} as on the other nodes"
            ))),
            None => Ok(()),
        }
    }

    /// Probes each bucket for the required features, using test objects. Deletion is tested only
    /// for a new log: later, a bucket that refuses it blocks only erasures.
    pub(super) async fn probe(&self, has_log: bool) -> Result<(), RemoteError> {
        if let Some(guard) = &self.guard {
            guard.check_conditions().await?;
        }
        match &self.vault {
            Some(vault) if !has_log => vault.check_deletion().await,
            _ => Ok(()),
        }
    }

    /// Claims the recorded stores for a new log. After a crash here, the next start recognizes them as its own.
    pub(super) async fn claim(&self, storage: &Storage) -> Result<(), StartError> {
        for (role, bucket) in self.buckets() {
            let owner = owner(role, &LogSigners::create(&storage.log_keys(), &OsEntropy)?);
            let reason = match bucket.claim(&owner).await {
                Ok(true) => continue,
                Ok(false) => taken(bucket, role).to_string(),
                Err(error) => error.to_string(),
            };
            return Err(unusable(storage, reason));
        }
        match self.transit() {
            Some(transit) => transit.claim().await.map_err(|error| unusable(storage, error)),
            None => Ok(()),
        }
    }

    /// Records the locations in the data directory, unless it has them.
    pub(super) fn record(&self, storage: &Storage) -> Result<(), StartError> {
        let recorded = Locations::read(storage).map_err(|error| unusable(storage, error))?;
        let next_kek = recorded.next_kek.clone();
        let given = Locations { next_kek, ..Locations::of(self, storage) };
        if given == recorded { Ok(()) } else { given.write(storage) }
    }

    /// For a restore: transfers the stores to the data directory's keys, regardless of their owner.
    ///
    /// # Errors
    /// See [`DatabaseError`].
    pub async fn adopt(&self, storage: &Storage) -> Result<(), DatabaseError> {
        let signers = LogSigners::read(&storage.log_keys()).map_err(StartError::from)?;
        self.probe(true).await?;
        for (role, bucket) in self.buckets() {
            bucket.transfer(&owner(role, &signers)).await?;
        }
        if let Some(transit) = self.transit() {
            transit.claim().await?;
        }
        Ok(self.record(storage)?)
    }
}

/// A refusal about the stores, as a [`StartError`].
pub(super) fn unusable(storage: &Storage, reason: impl ToString) -> StartError {
    let source =
        object_store::Error::Generic { store: "storage", source: reason.to_string().into() };
    StartError::Vault { path: storage.data.clone(), source }
}
