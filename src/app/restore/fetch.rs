//! Verifies a backup and copies it into an empty installation. Only the data directory is written until all of it is
//! verified, so a refusal leaves nothing behind.

use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_client::failure::{Failure, REFUSED};
use attestry_log::guard::DirectoryLock;
use attestry_platform::{entropy::OsEntropy, keys::LogSigners};
use attestry_proof::hash::Hash;
use attestry_store::{
    ledger::{Ledger as _, StoreError},
    postgres::{Contents, Database},
    sqlite::ledger::SqliteLedger,
};
use attestry_vault::FileKek;
use futures_util::{TryStreamExt as _, stream};

use super::{
    OVERRULE, Request,
    assess::plan,
    find_guard,
    progress::{self, Progress},
    require_own_buckets,
};
use crate::{
    app::{
        backends::Backends,
        backup::{
            copy::{describe, findings, lacks_root_key, rewrap},
            manifest::{
                BACKUPS, FILES, Manifest, OBJECTS, SIGNING_KEYS, SMALL_BYTES_MAX, Unverified,
                complete, in_backup,
            },
            place::Place,
            pool::{COPIES_AT_ONCE, Part, read_list},
        },
        make_private, origin, record,
    },
    config::Storage,
};

/// In the data directory, for the backup's own key-encryption key until the root key has left it.
const BACKUP_KEK: &str = "backup-kek";
/// What a directory may hold and still count as empty.
const HARMLESS: [&str; 2] = ["lock", "lost+found"];

/// A verified backup, whose databases and keys are in the data directory.
struct Verified {
    source: Place,
    id: String,
    kek: Arc<FileKek>,
    damage: Option<String>,
}

/// Returns with the data directory locked and whole. `is_repeated` says that an interrupted restore has written there.
pub(super) async fn run(
    request: &Request<'_>,
    backends: Backends,
    source: (&str, &str),
    is_repeated: bool,
) -> Result<(DirectoryLock, Backends, Progress), Failure> {
    let storage = request.storage;
    let unusable =
        |error: io::Error| Failure::usage(format!("{}: {error}", storage.data.display()));
    let existed = storage.data.exists();
    if existed && !is_repeated && !contents(storage).map_err(unusable)?.is_empty() {
        return Err(Failure::usage(format!(
            "{} is not empty; restore into an empty directory. To continue with the data that is \
             there, omit --from and --keys-from",
            storage.data.display()
        )));
    }
    let mut database = None;
    if let Some(address) = request.address {
        let claimed = Database::claim(address).await.map_err(Failure::usage)?;
        if claimed.contents() == Contents::Log {
            return Err(Failure::usage(format!(
                "{address} holds a log; restore into an empty database. To continue with that log, \
                 omit --from and --keys-from"
            )));
        }
        database = Some(claimed);
    }
    let backends = backends.with_database(database);
    make_private(&storage.data).map_err(Failure::usage)?;
    let lock = DirectoryLock::acquire(&storage.data).map_err(Failure::usage)?;
    Progress::default().write(storage)?;
    clear(storage).map_err(unusable)?;
    let verified = match verify(request, &backends, source, is_repeated).await {
        Ok(verified) => verified,
        Err(failure) => {
            if clear(storage).is_ok() && !is_repeated && Progress::finish(storage).is_ok() {
                let _harmless = fs::remove_file(storage.data.join("lock"));
                if !existed {
                    let _harmless = fs::remove_dir(&storage.data);
                }
            }
            return Err(failure);
        }
    };
    let progress = install(request, &backends, verified).await.map_err(|failure| {
        Failure::service(format!(
            "the restore is unfinished: {failure}. Correct that, and run it again"
        ))
    })?;
    Ok((lock, backends, progress))
}

fn contents(storage: &Storage) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(&storage.data)?.map(|entry| Ok(entry?.path()));
    let mut paths = paths.collect::<io::Result<Vec<PathBuf>>>()?;
    paths.retain(|path| !HARMLESS.iter().any(|name| path.ends_with(name)));
    Ok(paths)
}

/// Deletes what a restore wrote, except the record of its progress.
fn clear(storage: &Storage) -> io::Result<()> {
    let paths = contents(storage)?.into_iter().filter(|path| !path.ends_with(progress::FILE));
    for path in paths {
        if path.is_dir() { fs::remove_dir_all(path)? } else { fs::remove_file(path)? }
    }
    Ok(())
}

/// Opens a source, which may name one backup as `SRC/backups/ID`.
fn open<'a>(location: &'a str, backends: &Backends) -> Result<(Place, Option<&'a str>), Failure> {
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
    Ok((Place::open(root, backends)?, id))
}

async fn verify(
    request: &Request<'_>,
    backends: &Backends,
    (from, keys_from): (&str, &str),
    is_repeated: bool,
) -> Result<Verified, Failure> {
    let storage = request.storage;
    let ((source, named), (keys, _)) = (open(from, backends)?, open(keys_from, backends)?);
    let names = source.names(BACKUPS).await?;
    let id = named.or(complete(&names).pop()).ok_or_else(|| {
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
    let planned = async {
        let first = origin(&ledger, None).await.map_err(Failure::refused)?;
        let head = ledger.head().await.map_err(Failure::refused)?;
        if head.is_none_or(|it| (it.size.0, it.root) != (manifest.size, manifest.root.0)) {
            return Err(source.damaged("ledger.db", "does not have the manifest's head"));
        }
        let has_vault = require_own_buckets(backends, &signers).await?;
        let guard = find_guard(storage, backends, &first)?;
        plan(request, (&ledger, &first), guard.as_deref(), &signers).await?;
        if !is_repeated && !guard.is_some_and(|guard| matches!(guard.read(), Ok(Some(_)))) {
            require_unused(storage, backends, has_vault).await?;
        }
        Ok(first)
    };
    let planned = planned.await;
    ledger.close().await;
    let first = planned?;

    let kek = FileKek::open(&storage.data.join(BACKUP_KEK), Arc::new(OsEntropy));
    let kek = Arc::new(kek.map_err(Failure::refused)?);
    let vault = (!backends.has_remote_vault()).then(|| Place::directory(&storage.vault()));
    let vault = vault.transpose()?;
    copy_objects(request, &source, vault.as_ref()).await?;
    let objects = Arc::clone(&vault.as_ref().unwrap_or(&source).store);
    let found = findings(storage, (&first, &signers), Arc::clone(&kek) as _, objects).await?;
    match describe(&found) {
        Some(damage) if lacks_root_key(&found) => {
            Err(Failure::refused(format!("the backup {id} cannot be decrypted. {damage}")))
        }
        Some(damage) if !request.accepts_damage => {
            Err(Failure::refused(format!("the backup {id} is damaged. {damage}\n{OVERRULE}")))
        }
        damage => Ok(Verified { id: id.to_owned(), source, kek, damage }),
    }
}

/// Without the log's guard, nothing would stop a service that still uses these stores, and each would destroy the
/// other's files and keys.
async fn require_unused(
    storage: &Storage,
    backends: &Backends,
    has_vault: bool,
) -> Result<(), Failure> {
    let is_unused = backends.kek_or_default(storage).is_unused().await.map_err(Failure::service)?;
    match (has_vault, is_unused) {
        (false, true) => Ok(()),
        _ => Err(Failure::usage(
            "without the log's guard, restore to an empty --vault and an unused --kek: a service may still be using these",
        )),
    }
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

/// Verifies every listed object, and copies it if there is a target. A damaged one is never copied.
async fn copy_objects(
    request: &Request<'_>,
    source: &Place,
    target: Option<&Place>,
) -> Result<(), Failure> {
    let copy = |(part, required): (Part, _)| async move {
        let name = part.name();
        let target = target.map(|place| (place, name.as_str()));
        match source.copy_existing(&name, target, Some(required)).await {
            Err(failure) if failure.code() != REFUSED => Err(failure),
            Err(failure) if !request.accepts_damage => {
                Err(Failure::refused(format!("{failure}. {OVERRULE}")))
            }
            _ => Ok(()),
        }
    };
    let listed = stream::iter(read_list(&request.storage.data.join(OBJECTS))?);
    listed.try_for_each_concurrent(COPIES_AT_ONCE, copy).await
}

/// Writes to the stores outside the data directory.
async fn install(
    request: &Request<'_>,
    backends: &Backends,
    verified: Verified,
) -> Result<Progress, Failure> {
    let storage = request.storage;
    backends.adopt(storage).await.map_err(Failure::service)?;
    if backends.has_remote_vault() {
        let vault = Place::of(backends.objects(storage).map_err(Failure::service)?, "the vault");
        copy_objects(request, &verified.source, Some(&vault)).await?;
    }
    let kek = backends.kek(storage).map_err(Failure::service)?;
    rewrap(storage, &*verified.kek, &*kek).await?;
    LogSigners::mark_in_use(&storage.log_keys()).map_err(Failure::service)?;
    let mut spent = vec![OBJECTS.to_owned()];
    if let Some(database) = backends.database() {
        let (ledger, keyring) = (storage.ledger(), storage.keyring());
        database.import(&ledger, &keyring, &|_, _| {}).await.map_err(Failure::service)?;
        record(storage, backends, Some(database.name())).map_err(Failure::service)?;
        for name in ["ledger.db", "keyring.db", "tokens.db"] {
            spent.extend(["", "-wal", "-shm"].map(|ending| format!("{name}{ending}")));
        }
    }
    fs::remove_dir_all(storage.data.join(BACKUP_KEK)).map_err(Failure::service)?;
    for path in spent.iter().map(|name| storage.data.join(name)).filter(|path| path.exists()) {
        fs::remove_file(path).map_err(Failure::service)?;
    }
    let progress = Progress {
        is_copied: true,
        backup: Some(verified.id),
        damage: verified.damage,
        successor: None,
    };
    // Before the database counts as a log, which a repeated restore would refuse to overwrite.
    progress.write(storage)?;
    if let Some(database) = backends.database() {
        database.finish_import().await.map_err(Failure::service)?;
    }
    Ok(progress)
}
