//! Reads a backup into a directory, and checks it there. No store of a service is touched.

use std::{path::Path, sync::Arc};

use attestry_client::failure::{Failure, REFUSED};
use attestry_log::fsck::Findings;
use attestry_platform::{entropy::OsEntropy, keys::LogSigners};
use attestry_proof::hash::Hash;
use attestry_store::{
    ledger::{Ledger as _, StoreError},
    sqlite::ledger::SqliteLedger,
};
use attestry_vault::FileKek;
use futures_util::{TryStreamExt as _, stream};

use crate::{
    backends::{Backends, BucketRole},
    backup::{
        catalog::Catalog,
        copy::{describe, findings, lacks_root_key},
        manifest::{
            BACKUPS, FILES, Manifest, OBJECTS, SIGNING_KEYS, SMALL_BYTES_MAX, Unverified, in_backup,
        },
        place::Place,
        pool::{COPIES_AT_ONCE, Part, read_list},
    },
    config::Storage,
    origin,
};

/// In the data directory: the backup's key-encryption key, until the root key is rewrapped.
pub(super) const BACKUP_KEK: &str = "backup-kek";

/// A backup whose databases and keys match its signed manifest, and are in a data directory.
pub(super) struct Backup {
    source: Place,
    pub id: String,
    pub manifest: Manifest,
    /// The origin of entry 0.
    pub first_origin: String,
    pub signers: LogSigners,
    pub kek: Arc<FileKek>,
}

impl Backup {
    /// Copies the newest backup, or the one that `from` names, into the data directory.
    pub async fn fetch(
        storage: &Storage,
        backends: &Backends,
        (from, keys_from): (&str, &str),
    ) -> Result<Self, Failure> {
        let (source, named) = open(from, BucketRole::Backup, backends)?;
        let (keys, _) = open(keys_from, BucketRole::BackupKeys, backends)?;
        let catalog = Catalog::read(&source).await?;
        let id = named.or(catalog.newest()).ok_or_else(|| {
            Failure::refused(format!(
                "{source} holds no complete backup: none has a manifest. Check that --from is the --to of the backup"
            ))
        })?;
        let target = Place::directory(&storage.data)?;
        let (manifest, signers) = fetch_keys(storage, (&source, &keys, &target), id).await?;
        for file in FILES {
            let name = in_backup(id, file);
            let required =
                manifest.files.get(file).ok_or_else(|| source.damaged(&name, "is not listed"))?;
            source.copy_existing(&name, Some((&target, file)), Some(*required)).await?;
        }

        let ledger = SqliteLedger::open(&storage.ledger()).await.map_err(|error| match error {
            StoreError::Migration(_) => Failure::refused(format!(
                "the backup {id} is from a newer version of Attestry; restore it with that version ({error})"
            )),
            error => Failure::refused(error),
        })?;
        let (first_origin, head) = (origin(&ledger, None).await, ledger.head().await);
        ledger.close().await;
        let first_origin = first_origin.map_err(Failure::refused)?;
        let head = head.map_err(Failure::refused)?;
        if head.is_none_or(|it| (it.size.0, it.root) != (manifest.size, manifest.root.0)) {
            return Err(source.damaged("ledger.db", "does not have the manifest's head"));
        }
        let kek = FileKek::open(&storage.data.join(BACKUP_KEK), Arc::new(OsEntropy));
        let kek = Arc::new(kek.map_err(Failure::refused)?);
        Ok(Self { id: id.to_owned(), source, manifest, first_origin, signers, kek })
    }

    /// Verifies every listed object, and copies it if there is a target. A damaged one is never copied, and
    /// `on_damage` decides whether the rest is.
    pub async fn copy_objects(
        &self,
        storage: &Storage,
        target: Option<&Place>,
        on_damage: impl Fn(Failure) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let on_damage = &on_damage;
        let copy = |(part, required): (Part, _)| async move {
            let name = part.name();
            let target = target.map(|place| (place, name.as_str()));
            match self.source.copy_existing(&name, target, Some(required)).await {
                Err(failure) if failure.code() == REFUSED => on_damage(failure),
                copied => copied.map(drop),
            }
        };
        let listed = stream::iter(read_list(&storage.data.join(OBJECTS))?);
        listed.try_for_each_concurrent(COPIES_AT_ONCE, copy).await
    }

    /// Runs `fsck` on the databases, with the objects in `vault` or else in the backup itself.
    pub async fn findings(
        &self,
        storage: &Storage,
        vault: Option<&Place>,
        open_files: bool,
    ) -> Result<Findings, Failure> {
        let objects = Arc::clone(&vault.unwrap_or(&self.source).store);
        let log = (self.first_origin.as_str(), &self.signers);
        let found = findings(storage, log, Arc::clone(&self.kek) as _, objects, open_files).await?;
        match describe(&found).filter(|_| lacks_root_key(&found)) {
            Some(damage) => Err(Failure::refused(format!(
                "the backup {} cannot be decrypted. {damage}",
                self.id
            ))),
            None => Ok(found),
        }
    }
}

/// Opens a source, which may name one backup as `SRC/backups/ID`.
fn open<'a>(
    location: &'a str,
    role: BucketRole,
    backends: &Backends,
) -> Result<(Place, Option<&'a str>), Failure> {
    let folder = format!("/{BACKUPS}/");
    let named = location.trim_end_matches('/').rsplit_once(folder.as_str());
    let is_id = |id: &str| {
        id.starts_with(|it: char| it.is_ascii_digit()) && id.contains("Z-") && !id.contains('/')
    };
    let (root, id) = match named.filter(|(_, id)| is_id(id)) {
        Some((root, id)) => (root, Some(id)),
        None => (location, None),
    };
    if !root.contains("://") && !Path::new(root).is_dir() {
        return Err(Failure::usage(format!(
            "there is no directory {root}; check --from and --keys-from"
        )));
    }
    Ok((Place::open(root, role, backends)?, id))
}

/// Copies the keys, and verifies the manifest with them.
async fn fetch_keys(
    storage: &Storage,
    (source, keys, target): (&Place, &Place, &Place),
    id: &str,
) -> Result<(Manifest, LogSigners), Failure> {
    let unverified = Unverified::read(source, id).await?;
    let fetch = async |manifest: &Manifest, name: &str, to: &str| {
        let bytes = keys.read(&in_backup(id, name), SMALL_BYTES_MAX).await?;
        let required = manifest.keys.get(name).map(|it| it.sha256.0);
        match bytes.filter(|bytes| Some(Hash::of(bytes)) == required) {
            Some(bytes) => target.write_secret(to, bytes.to_vec()).await,
            None => Err(Failure::refused(format!(
                "{keys} does not have the keys of the backup {id}: {name} is missing or differs. \
                 Check that --keys-from is the --keys-to of that backup"
            ))),
        }
    };
    for name in SIGNING_KEYS {
        fetch(&unverified.manifest, name, name).await?;
    }
    let signers = LogSigners::read(&storage.log_keys()).map_err(Failure::refused)?;
    let manifest = unverified.verify(&signers.service.public_key());
    let manifest =
        manifest.ok_or_else(|| source.damaged("the manifest", "has an invalid signature"))?;
    for name in manifest.keys.keys() {
        if let Some(file) = name.strip_prefix("kek/").filter(|file| !file.contains('/')) {
            fetch(&manifest, name, &format!("{BACKUP_KEK}/{file}")).await?;
        }
    }
    Ok((manifest, signers))
}
