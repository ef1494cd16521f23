//! Moves a stopped service's vault and guard to S3, and its root key to a key service or another directory.
//!
//! Each move copies, verifies, and only then records the new location in the data directory. If it is interrupted at any
//! point, running it again finishes the work.

mod guard;
mod kek;
mod vault;

use std::path::PathBuf;

use attestry_log::guard::DirectoryLock;
use attestry_platform::keys::LogSigners;
use attestry_remote::{Bucket, Ownership};
use attestry_store::postgres::Address;

pub(super) use self::kek::upgrade_sqlite;
use super::{
    StartError,
    backends::Backends,
    database::{self, DatabaseError, Migrated},
    pairing::{self, Locations},
    stores::Stores,
};
use crate::config::Storage;

/// Callback: what is being copied, and the count so far.
pub type Progress<'a> = &'a (dyn Fn(&str, u64) + Sync);

/// What [`migrate`] did. A store that was not named, or was already in place, is `None`.
#[derive(Default)]
pub struct Moved {
    pub database: Option<Migrated>,
    /// The number of objects, and where the old directory is now.
    pub vault: Option<(u64, PathBuf)>,
    /// The number of records in its journals.
    pub guard: Option<u64>,
    /// The directory whose keys were destroyed.
    pub kek: Option<PathBuf>,
}

/// Moves everything that `address` and `to` name. `storage.guard` is the guard's present directory.
pub async fn migrate(
    storage: &Storage,
    address: Option<&Address>,
    to: &Backends,
    progress: Progress<'_>,
) -> Result<Moved, DatabaseError> {
    check(storage, to).await?;
    let mut moved = Moved::default();
    if let Some(address) = address {
        moved.database = Some(database::migrate(storage, address, progress).await?);
    }
    if Locations::of(to, storage) == Locations::default() {
        return Ok(moved);
    }
    let _lock = DirectoryLock::acquire(&storage.data)?;
    let mut present = Backends::from(database::claim(storage, address, false).await?);
    if !present.has_ledger(storage) {
        return Err(no_log(storage));
    }
    let mut stores = Stores::open(storage, present.take_database()).await?;
    let done = async {
        if let Some(bucket) = &to.vault {
            moved.vault = vault::copy(storage, bucket, progress).await?;
        }
        if let Some(bucket) = &to.guard {
            moved.guard = guard::copy(storage, bucket, &*stores.ledger()).await?;
        }
        moved.kek = kek::rewrap(storage, to, &mut stores).await?;
        Ok::<(), DatabaseError>(())
    };
    let done = done.await;
    stores.close().await;
    done.map(|()| moved)
}

/// Refuses a target that cannot be used, before anything is written to any.
async fn check(storage: &Storage, to: &Backends) -> Result<(), DatabaseError> {
    let (recorded, given) = (Locations::read(storage)?, Locations::of(to, storage));
    if given != Locations::default() && !storage.log_keys().is_dir() {
        return Err(no_log(storage));
    }
    for (role, recorded, bucket) in
        [("vault", &recorded.vault, &to.vault), ("guard", &recorded.guard, &to.guard)]
    {
        let Some(bucket) = bucket else { continue };
        if let Some(recorded) = recorded.as_ref().filter(|it| **it != bucket.to_string()) {
            return Err(pairing::changed(storage, role, recorded));
        }
        let owner = owner(storage, role)?;
        let reason = match bucket.ownership().await? {
            Ownership::Vacant if recorded.is_none() => continue,
            Ownership::Owned(found) if found == pairing::unfinished(&owner) => continue,
            Ownership::Owned(found) if found == owner && recorded.is_some() => continue,
            // This directory may be an old copy, which must not overwrite what has been stored since.
            Ownership::Owned(found) if found == owner => {
                format!(
                    "{bucket} already holds this log's {role}, moved from another data directory"
                )
            }
            Ownership::Owned(_) => return Err(pairing::taken(bucket, role)),
            Ownership::Vacant => {
                format!("{bucket} should hold the {role}, but is empty; check AWS_ENDPOINT_URL")
            }
            Ownership::Foreign => {
                format!("{bucket} holds other data; give --{role} a prefix of its own")
            }
        };
        return Err(DatabaseError::Mismatch(reason));
    }
    if to.vault.is_some() && recorded.vault.is_none() {
        vault::check(storage)?;
    }
    if to.guard.is_some() && recorded.guard.is_none() {
        guard::check(storage)?;
    }
    kek::check(storage, to).await?;
    Ok(to.probe(recorded.vault.is_some()).await?)
}

fn no_log(storage: &Storage) -> DatabaseError {
    DatabaseError::Mismatch(format!("there is no log in {}; check --data", storage.data.display()))
}

fn failed(what: &str, error: impl std::fmt::Display) -> DatabaseError {
    DatabaseError::Copy(format!(
        "cannot move the {what}: {error}; correct that and run `attestry migrate` again"
    ))
}

fn owner(storage: &Storage, role: &str) -> Result<String, StartError> {
    Ok(pairing::owner(role, &LogSigners::read(&storage.log_keys())?))
}

/// Marks a prefix as being filled, so that no service uses it yet.
async fn reserve(storage: &Storage, bucket: &Bucket, role: &str) -> Result<(), DatabaseError> {
    match bucket.claim(&pairing::unfinished(&owner(storage, role)?)).await? {
        true => Ok(()),
        false => Err(pairing::taken(bucket, role)),
    }
}

/// Lets services use a prefix. Called after the data directory records it, so that the copy is never repeated.
async fn release(storage: &Storage, bucket: &Bucket, role: &str) -> Result<(), DatabaseError> {
    Ok(bucket.transfer(&owner(storage, role)?).await?)
}
