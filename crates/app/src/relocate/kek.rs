//! Wraps the root key under another key-encryption key, and destroys the old one.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_platform::entropy::OsEntropy;
use attestry_service::upgrade::convert;
use attestry_store::full::FullLedger;
use attestry_vault::{KekError, KeyEncryption, Vault, VaultParts, move_root};
use object_store::memory::InMemory;

use super::failed;
use crate::{
    StartError,
    backends::{Backends, Kek, has_key_file},
    config::Storage,
    database::DatabaseError,
    pairing::{self, Locations},
    stores::Stores,
};

/// A requested, unfinished move.
struct Move<'a> {
    from: PathBuf,
    to: &'a Kek,
    /// How the data directory records `to`.
    name: String,
    locations: Locations,
}

impl<'a> Move<'a> {
    fn pending(storage: &Storage, to: &'a Backends) -> Result<Option<Self>, DatabaseError> {
        let locations = Locations::read(storage)?;
        let name = Locations::of(to, storage).kek.filter(|it| locations.kek.as_ref() != Some(it));
        let (Some(to), Some(name)) = (&to.kek, name) else { return Ok(None) };
        match locations.kek_directory(storage) {
            Some(from) => Ok(Some(Self { from, to, name, locations })),
            None => Err(pairing::changed(storage, "kek", &locations.kek.unwrap_or_default())),
        }
    }

    fn has_begun(&self) -> bool {
        self.locations.next_kek.as_ref() == Some(&self.name)
    }
}

pub(super) async fn check(storage: &Storage, to: &Backends) -> Result<(), DatabaseError> {
    let Some(pending) = Move::pending(storage, to)? else { return Ok(()) };
    let Move { from, to, .. } = &pending;
    let real = |path: &Path| fs::canonicalize(path).ok();
    let is_same = matches!(to, Kek::Directory(to) if real(to).is_some() && real(to) == real(from));
    if is_same || !(to.is_unused().await? || pending.has_begun()) {
        return Err(pairing::kek_taken(to));
    }
    if !pending.has_begun() && !has_key_file(from) {
        let reason = format!("there is no root key in {}; check --data", from.display());
        return Err(DatabaseError::Mismatch(reason));
    }
    Ok(())
}

pub(super) async fn rewrap(
    storage: &Storage,
    to: &Backends,
    stores: &mut Stores,
) -> Result<Option<PathBuf>, DatabaseError> {
    let Some(pending) = Move::pending(storage, to)? else { return Ok(None) };
    if matches!(stores, Stores::Sqlite { .. }) && !storage.keyring().is_file() {
        return Err(failed("root key", "keyring.db is missing"));
    }
    let has_begun = pending.has_begun();
    let Move { from, to, name, mut locations } = pending;
    locations.next_kek = Some(name.clone());
    locations.write(storage)?;
    if let Kek::Transit(transit) = to {
        transit.claim().await?;
    }
    let open = |kek: &Kek| kek.open().map_err(StartError::from);
    let (old, new) = (open(&Kek::Directory(from.clone()))?, open(to)?);
    let parts = parts(storage, stores, &new).await?;
    let new = stores.replicated_kek(new);
    // An earlier attempt may have moved the root already, and destroyed some of the old keys.
    if !has_begun || Vault::open(parts.clone()).await.is_err() {
        upgrade(stores, VaultParts { kek: Arc::clone(&old), ..parts.clone() }).await?;
        move_root(&*parts.keyring, &*old, &*new)
            .await
            .map_err(|error| failed("root key", error))?;
    }
    Vault::open(parts).await.map_err(|error| failed("root key", error))?;
    // Erasures will not reach the old keys, which with the database's history would decrypt all current content.
    destroy(&*old, &from).await.map_err(|error| failed("root key", error))?;
    Locations { kek: Some(name), next_kek: None, ..locations }.write(storage)?;
    Ok(Some(from))
}

/// Upgrades older SQLite files to the current format, so that no plaintext digest enters PostgreSQL's history.
pub(crate) async fn upgrade_sqlite(storage: &Storage) -> Result<(), DatabaseError> {
    // A root key in Transit implies that the files are already upgraded.
    let directory = Locations::read(storage)?.kek_directory(storage);
    let Some(directory) = directory.filter(|it| has_key_file(it)) else { return Ok(()) };
    let kek = Kek::Directory(directory).open().map_err(StartError::from)?;
    let mut stores = Stores::open(storage, None).await?;
    let upgraded = match parts(storage, &mut stores, &kek).await {
        Ok(parts) => upgrade(&stores, parts).await,
        Err(error) => Err(error.into()),
    };
    stores.close().await;
    upgraded
}

async fn upgrade(stores: &Stores, parts: VaultParts) -> Result<(), DatabaseError> {
    let vault = Vault::open(parts).await.map_err(StartError::from)?;
    Ok(convert(&FullLedger::new(stores.ledger()), &vault).await.map_err(StartError::from)?)
}

/// No object is touched here.
async fn parts(
    storage: &Storage,
    stores: &mut Stores,
    kek: &Arc<dyn KeyEncryption>,
) -> Result<VaultParts, StartError> {
    Ok(VaultParts {
        keyring: stores.open_keyring(storage).await?,
        files: stores.files(),
        kek: stores.replicated_kek(Arc::clone(kek)),
        objects: Arc::new(InMemory::new()),
        entropy: Arc::new(OsEntropy),
    })
}

/// The newest epoch cannot be destroyed, so an unused one takes its place, and is deleted with the directory.
async fn destroy(kek: &dyn KeyEncryption, directory: &Path) -> Result<(), KekError> {
    let unused = kek.new_epoch().await?;
    for epoch in kek.epochs().await? {
        if epoch != unused {
            kek.destroy_epoch(epoch).await?;
        }
    }
    let io = |source| KekError::Io { path: directory.to_owned(), source };
    for entry in fs::read_dir(directory).map_err(io)? {
        let path = entry.map_err(io)?.path();
        if path.extension().is_some_and(|ending| ending == "key") {
            fs::remove_file(path).map_err(io)?;
        }
    }
    // It stays if it is a mount point or holds something else.
    let _kept = fs::remove_dir(directory);
    Ok(())
}
