//! Reads a backup into a directory, and checks it there. No store of a service is touched.

use std::{fs, path::Path, sync::Arc};

use attestry_client::failure::{Failure, REFUSED, USAGE};
use attestry_log::fsck::Findings;
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::OsEntropy,
    keys::LogSigners,
};
use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::{
    files::Files,
    ledger::{Ledger as _, StoreError},
    replica::KeyPair,
    sqlite::ledger::SqliteLedger,
};
use attestry_vault::FileKek;
use bytes::Bytes;
use futures_util::{Stream, TryStreamExt as _, stream};
use object_store::path::Path as Name;

use super::replay::{Followed, Replayed, Until, follow};
use crate::{
    backends::{Backends, BucketRole},
    backup::{
        catalog::Catalog,
        copy::{describe, findings, lacks_root_key},
        manifest::{
            BACKUPS, FILES, Manifest, OBJECTS, REPLICA_KEY, SIGNING_KEYS, SMALL_BYTES_MAX,
            Unverified, in_backup,
        },
        place::Place,
        pool::{COPIES_AT_ONCE, Part, read_list},
        retention::KEPT,
    },
    config::Storage,
    origin,
    replica::{archive::Archive, objects::Objects},
};

/// In the data directory: the backup's key-encryption key, until the root key is rewrapped.
pub(super) const BACKUP_KEK: &str = "backup-kek";

/// Objects per ledger query.
const PAGE: usize = 1024;

/// A backup whose databases and keys match its signed manifest, and are in a data directory.
pub(super) struct Backup {
    source: Place,
    pub id: String,
    pub manifest: Manifest,
    /// The origin of entry 0.
    pub first_origin: String,
    pub signers: LogSigners,
    pub kek: Arc<FileKek>,
    /// The replica that was named.
    pub replica: Option<Archive>,
    /// Its chain, if that continues this backup.
    pub followed: Option<Followed>,
    /// What the replica added, if one was named.
    pub replayed: Option<Replayed>,
}

impl Backup {
    /// Copies the newest backup, or the one that `from` names, into the data directory. Then it replays the replica, if
    /// `backends` has one. A backup of an outdated copy of the data does not count as the newest.
    pub async fn fetch(
        storage: &Storage,
        backends: &Backends,
        (from, keys_from): (&str, &str),
        until: Until,
    ) -> Result<Self, Failure> {
        let (source, named) = open(from, BucketRole::Backup, backends)?;
        let mut catalog = Catalog::read(&source).await?;
        let root = (root_of(from), keys_from);
        loop {
            let id = named.or(catalog.newest()).ok_or_else(|| {
            Failure::refused(format!(
                "{source} holds no complete backup: none has a manifest. Check that --from is the --to of the backup"
            ))
        })?;
            let backup = Box::pin(Self::fetch_one(storage, backends, root, id, until)).await?;
            catalog.backups.retain(|it| it.id != backup.id);
            if named.is_some() || !backup.is_foreign() || catalog.backups.is_empty() {
                return Ok(backup);
            }
            fs::remove_dir_all(storage.data.join(BACKUP_KEK)).map_err(Failure::service)?;
        }
    }

    async fn fetch_one(
        storage: &Storage,
        backends: &Backends,
        (from, keys_from): (&str, &str),
        id: &str,
        until: Until,
    ) -> Result<Self, Failure> {
        let (source, _) = open(from, BucketRole::Backup, backends)?;
        let (keys, _) = open(keys_from, BucketRole::BackupKeys, backends)?;
        let target = Place::directory(&storage.data)?;
        let (manifest, signers) = fetch_keys(storage, (&source, &keys, &target), id).await?;
        let signers = backends.connect_signers(signers)?;
        for file in FILES {
            let name = in_backup(id, file);
            let required =
                manifest.files.get(file).ok_or_else(|| source.damaged(&name, "is not listed"))?;
            source.copy_existing(&name, Some((&target, file)), Some(*required)).await?;
        }

        let kek = FileKek::open(&storage.data.join(BACKUP_KEK), Arc::new(OsEntropy));
        let kek = Arc::new(kek.map_err(Failure::refused)?);
        let replica = open_replica(backends, &signers).await?;
        let mut followed = None;
        if let Some((archive, start)) = replica.as_ref().zip(manifest.replica.as_ref()) {
            let pair = KeyPair::from_bytes(&read_key(&keys, &manifest, REPLICA_KEY).await?);
            let pair = pair.ok_or_else(|| keys.damaged(REPLICA_KEY, "cannot be read"))?;
            followed = Some(Box::pin(follow(storage, archive, start, &pair, &kek, until)).await?);
        }

        let ledger = SqliteLedger::open(&storage.ledger()).await.map_err(|error| match error {
            StoreError::Migration(_) => Failure::refused(format!(
                "the backup {id} is from a newer version of Attestry; restore it with that version ({error})"
            )),
            error => Failure::refused(error),
        })?;
        let first_origin = origin(&ledger, None).await;
        let heads = tokio::try_join!(
            ledger.batch_of(LeafIndex(manifest.size.saturating_sub(1))),
            ledger.head()
        );
        ledger.close().await;
        let first_origin = first_origin.map_err(Failure::refused)?;
        let (own, head) = heads.map_err(Failure::refused)?;
        if own.is_none_or(|it| (it.size.0, it.root) != (manifest.size, manifest.root.0)) {
            return Err(source.damaged("ledger.db", "does not have the manifest's head"));
        }
        let replayed =
            replica.as_ref().map(|_| match followed.as_ref().zip(manifest.replica.as_ref()) {
                Some((followed, start)) => Replayed {
                    entries: head.map_or(0, |it| it.size.0 - manifest.size),
                    transactions: followed.position.sequences.iter().sum::<u64>()
                        - start.sequences.iter().sum::<u64>(),
                    gap: followed.gap.clone(),
                },
                None => Replayed {
                    gap: Some("the service had no replica when this backup was taken".to_owned()),
                    ..Replayed::default()
                },
            });
        Ok(Self {
            id: id.to_owned(),
            source,
            manifest,
            first_origin,
            signers,
            kek,
            replica,
            followed,
            replayed,
        })
    }

    /// Whether it was taken from a copy of the data that the replica did not follow.
    pub fn is_foreign(&self) -> bool {
        self.followed.as_ref().is_some_and(|it| it.is_foreign)
    }

    /// Whether the databases have everything that was acknowledged.
    pub fn is_complete(&self) -> bool {
        self.replayed.as_ref().is_some_and(Replayed::is_complete)
    }

    /// A neighbor on the same chain: the next backup if there is one, and otherwise the previous.
    pub async fn neighbor(&self) -> Result<Option<Manifest>, Failure> {
        let Some(own) = &self.manifest.replica else { return Ok(None) };
        let mut others = Catalog::read(&self.source).await?.backups;
        let position = |it: &Manifest| {
            it.replica.as_ref().filter(|it| it.chain == own.chain).map(|it| it.sequences)
        };
        // A backup to another destination may have pruned what follows an expired one.
        let expired = (SystemClock.now() - KEPT).timestamp();
        others.retain(|it| {
            it.id != self.id && position(it).is_some() && it.created_at.unix_seconds() > expired
        });
        others.sort_by_key(position);
        let next = others.iter().position(|it| position(it) > Some(own.sequences));
        Ok(match next {
            Some(next) => Some(others.swap_remove(next)),
            None => others.pop(),
        })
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
        let Some(replica) = self.replica.as_ref().filter(|_| self.followed.is_some()) else {
            return listed.try_for_each_concurrent(COPIES_AT_ONCE, copy).await;
        };
        // Only what the ledger still records is copied, so that erased files do not come back.
        let ledger = SqliteLedger::open(&storage.ledger()).await.map_err(Failure::refused)?;
        let files = ledger.files();
        let copied = async {
            recorded(&files, listed).try_for_each_concurrent(COPIES_AT_ONCE, copy).await?;
            let Some(target) = target else { return Ok(()) };
            let listed = replica
                .place
                .store
                .list(Some(&Name::from("objects")))
                .map_err(|it| replica.place.failed(it));
            let listed = listed.try_filter_map(async |file| {
                Ok(Part::parse(file.location.as_ref()).map(|part| (part, ())))
            });
            // These have no checksums, so `findings` decrypts them.
            let copy = async |(part, ()): (Part, ())| {
                let name = part.name();
                if !target.has(&name).await? {
                    replica.place.copy(&name, Some((target, &name)), None).await?;
                }
                Ok(())
            };
            recorded(&files, listed).try_for_each_concurrent(COPIES_AT_ONCE, copy).await
        };
        let copied = copied.await;
        ledger.close().await;
        copied
    }

    /// Runs `fsck` on the databases, with the objects in `vault` or else in the backup itself.
    pub async fn findings(
        &self,
        storage: &Storage,
        vault: Option<&Place>,
        open_files: bool,
    ) -> Result<Findings, Failure> {
        let replica = self.replica.as_ref().filter(|_| self.followed.is_some());
        let objects = match (vault, replica) {
            (None, Some(replica)) => Objects::of_backup(&self.source, &replica.place),
            _ => Arc::clone(&vault.unwrap_or(&self.source).store),
        };
        let open_files = open_files || replica.is_some();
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

/// The parts of the objects that the ledger has on record.
fn recorded<T>(
    files: &dyn Files,
    parts: impl Stream<Item = Result<(Part, T), Failure>>,
) -> impl Stream<Item = Result<(Part, T), Failure>> {
    let pages = parts.try_chunks(PAGE).map_err(|failed| failed.1);
    let pages = pages.and_then(move |mut page| async move {
        let objects = Vec::from_iter(page.iter().map(|(part, _)| part.object()));
        let unrecorded = files.unrecorded(&objects).await.map_err(Failure::service)?;
        page.retain(|(part, _)| !unrecorded.contains(&part.object()));
        Ok(stream::iter(page.into_iter().map(Ok)))
    });
    pages.try_flatten()
}

async fn open_replica(
    backends: &Backends,
    signers: &LogSigners,
) -> Result<Option<Archive>, Failure> {
    let Some(location) = backends.replica.location() else { return Ok(None) };
    let archive = Archive::open(location, backends, signers, false)?;
    let is_own = archive.is_own().await.map_err(|failure| match failure.code() {
USAGE => Failure::usage(format!("{archive} is not this backup's replica. Check --from and --replica. If the log got new keys after the backup, use a newer one, or give --replica none")),
_ => failure,
});
    if is_own? {
        return Ok(Some(archive));
    }
    Err(Failure::usage(format!(
        "{archive} holds no replica. Mount its disk, or check --replica. If the replica is lost, give --replica none"
    )))
}

/// The place of all backups, for a source that may name one.
pub(super) fn root_of(location: &str) -> &str {
    split(location).0
}

/// Splits `SRC/backups/ID`.
fn split(location: &str) -> (&str, Option<&str>) {
    let folder = format!("/{BACKUPS}/");
    let named = location.trim_end_matches('/').rsplit_once(folder.as_str());
    let is_id = |id: &str| {
        id.starts_with(|it: char| it.is_ascii_digit()) && id.contains("Z-") && !id.contains('/')
    };
    match named.filter(|(_, id)| is_id(id)) {
        Some((root, id)) => (root, Some(id)),
        None => (location, None),
    }
}

/// Opens a source, which may name one backup as `SRC/backups/ID`.
fn open<'a>(
    location: &'a str,
    role: BucketRole,
    backends: &Backends,
) -> Result<(Place, Option<&'a str>), Failure> {
    let (root, id) = split(location);
    if !root.contains("://") && !Path::new(root).is_dir() {
        return Err(Failure::usage(format!(
            "there is no directory {root}; check --from and --keys-from"
        )));
    }
    Ok((Place::open(root, role.prefix(), backends)?, id))
}

/// Copies the keys, and verifies the manifest with them.
async fn fetch_keys(
    storage: &Storage,
    (source, keys, target): (&Place, &Place, &Place),
    id: &str,
) -> Result<(Manifest, LogSigners), Failure> {
    let unverified = Unverified::read(source, id).await?;
    let fetch = async |manifest: &Manifest, name: &str, to: &str| {
        target.write_secret(to, read_key(keys, manifest, name).await?.to_vec()).await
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

async fn read_key(keys: &Place, manifest: &Manifest, name: &str) -> Result<Bytes, Failure> {
    let id = &manifest.id;
    let bytes = keys.read(&in_backup(id, name), SMALL_BYTES_MAX).await?;
    let required = manifest.keys.get(name).map(|it| it.sha256.0);
    bytes.filter(|bytes| Some(Hash::of(bytes)) == required).ok_or_else(|| {
        Failure::refused(format!(
            "{keys} does not have the keys of the backup {id}: {name} is missing or differs. \
             Check that --keys-from is the --keys-to of that backup"
        ))
    })
}
