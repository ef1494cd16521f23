//! Backs up a service while it runs.
//!
//! The ledger, keyring and vault cannot be read atomically. They are copied in dependency order,
//! `fsck` checks the copy, and the copy is retried if an erasure intervened. Persistent damage is
//! reported but does not stop the backup: one bad file must not leave everything else without a
//! copy.

pub(super) mod catalog;
mod chain;
pub(super) mod copy;
pub(super) mod manifest;
pub(super) mod place;
pub(super) mod pool;
mod repair;
pub(super) mod retention;

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use attestry_client::failure::{Failure, REFUSED};
use attestry_log::{guard::DirectoryLock, lineage};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    disk::Disk,
    entropy::{OsEntropy, random_uuid},
    keys::LogSigners,
};
use attestry_proof::{
    hash::Hash,
    payload::fields::{Digest, Timestamp},
    size::LeafIndex,
};
use attestry_service::legal::erase::KEY_BACKUPS_KEPT_DAYS;
use attestry_store::{
    ledger::{Head, Ledger as _},
    postgres::Address,
    replica::state,
    snapshot,
    sqlite::{files::SqliteFiles, ledger::SqliteLedger},
};
use attestry_vault::FileKek;
use chrono::{DateTime, TimeDelta, Utc};
use serde::Serialize;

use self::{
    catalog::Catalog,
    chain::{Joining, Pruning},
    manifest::{
        BACKUPS, ChainStart, FILES, MANIFEST, Manifest, OBJECTS, REPLICA_KEY, SCHEMA, SIGNING_KEYS,
        SMALL_BYTES_MAX, Unverified, in_backup,
    },
    place::{Checksum, Place, overlap},
    pool::{Part, Pool},
};
use super::{
    backends::{Backends, BucketRole},
    make_private, origin,
};
use crate::{config::Storage, replica::setting};

/// In the data directory: holds the lock, and the copy of the databases while a backup runs.
const WORKING: &str = "backup";
/// In each destination: records its role and its log.
const OWNER: &str = "attestry-backup.txt";
/// Backoff before each retry for a consistent copy.
const PAUSES_MS: [u64; 6] = [100, 500, 1_000, 2_000, 4_000, 8_000];

/// What a backup wrote.
#[derive(Debug, Serialize)]
pub struct Written {
    pub id: String,
    pub origin: String,
    pub entries: u64,
    pub root: Digest,
    pub objects: u64,
    pub objects_copied: u64,
    /// Deadline for deleting its keys.
    pub delete_keys_by: Timestamp,
    /// Earlier backups that were deleted.
    pub expired: Vec<String>,
    /// What `fsck` found wrong with the copy.
    pub damage: Option<String>,
    /// What the operator should change, although the backup is complete.
    pub warnings: Vec<String>,
}

/// What is backed up.
pub struct Source<'a> {
    pub storage: &'a Storage,
    pub backends: &'a Backends,
    pub address: Option<&'a Address>,
}

/// A copy that `fsck` has checked.
struct Checked {
    origin: String,
    head: Head,
    objects: u64,
    damage: Option<String>,
    replica: Option<ChainStart>,
    /// The backup's own key-encryption key. It is kept outside the data directory, away from the copied keyring.
    kek: tempfile::TempDir,
}

/// Writes a backup, with its secret keys in another place, and deletes expired ones.
pub async fn backup(source: &Source<'_>, places: (&str, &str)) -> Result<Written, Failure> {
    backup_with_replica(source, places).await.map(|(written, _)| written)
}

/// As [`backup`]. Also returns the replica that continues it, if there is one.
#[doc(hidden)]
pub async fn backup_with_replica(
    source: &Source<'_>,
    (to, keys_to): (&str, &str),
) -> Result<(Written, Option<String>), Failure> {
    let Source { storage, backends, address } = source;
    require_separate(storage, to, keys_to)?;
    if address.is_none() && !storage.ledger().is_file() {
        return Err(Failure::usage(format!(
            "there is no SQLite ledger in {}; check --data, and give --database if the service has it",
            storage.data.display()
        )));
    }
    let signers = backends.signers(storage)?;
    backends.check_signers(&signers).await?;
    backends.check(storage, true).await.map_err(Failure::usage)?;
    let working = storage.data.join(WORKING);
    make_private(&working).map_err(Failure::usage)?;
    let _lock = DirectoryLock::acquire(&working)
        .map_err(|error| Failure::usage(format!("another backup may be running: {error}")))?;
    let data = Place::open(to, BucketRole::Backup.prefix(), backends)?;
    let keys = Place::open(keys_to, BucketRole::BackupKeys.prefix(), backends)?;
    let copy = Storage::new(working.join("copy"), None);
    let written = write(source, &signers, (&data, &keys), &copy).await;
    let _gone = fs::remove_dir_all(&copy.data);
    if written.as_ref().is_ok_and(|(written, _)| written.damage.is_none()) {
        note_backup(source).await;
    }
    written
}

/// Records the time for the administrator's checklist. The backup is complete even if this fails.
async fn note_backup(source: &Source<'_>) {
    let now = SystemClock.now().timestamp();
    if let Err(error) = Disk::of(&source.storage.data).note_backup(now) {
        tracing::warn!(%error, "the time of the backup could not be saved in the data directory");
    }
    if let Some(address) = source.address
        && let Err(error) = address.note_backup(now).await
    {
        tracing::warn!(%error, "the time of the backup could not be saved in the database");
    }
}

fn require_separate(storage: &Storage, to: &str, keys_to: &str) -> Result<(), Failure> {
    if overlap(Path::new(to), Path::new(keys_to)) {
        return Err(Failure::usage(
            "--to and --keys-to must be separate places: together they decrypt everything",
        ));
    }
    let replica = setting::recorded(storage)?.map(PathBuf::from);
    let live = Vec::from_iter([&storage.data, &storage.guard].into_iter().chain(&replica));
    match [to, keys_to].into_iter().find(|it| live.iter().any(|dir| overlap(Path::new(it), dir))) {
        Some(place) => Err(Failure::usage(format!(
            "{place} overlaps the data directory, the guard or the replica; back up to another disk or a bucket"
        ))),
        None => Ok(()),
    }
}

async fn write(
    source: &Source<'_>,
    signers: &LogSigners,
    (data, keys): (&Place, &Place),
    copy: &Storage,
) -> Result<(Written, Option<String>), Failure> {
    let now = SystemClock.now();
    let suffix = random_uuid(&OsEntropy).as_fields().0;
    let id = format!("{}-{suffix:08x}", now.format(retention::ID_TIME));
    let mut pool = Pool::read(data).await?;
    claim([(data, "data", pool.is_empty()), (keys, "keys", true)], signers).await?;

    empty(&copy.data)?;
    let earlier = Catalog::read(data).await?;
    if let Some(newest) = earlier.backups.last().filter(|it| it.sound == Some(true))
        && let Some(list) = fetch_list(data, &newest.id, &copy.data).await?
    {
        pool.learn(&list, data.modified(&in_backup(&newest.id, MANIFEST)).await?)?;
    }
    let vault = source.backends.objects(source.storage).map_err(Failure::usage)?;
    let vault = Place::of(vault, "the vault");
    let pruning = match Pruning::begin(source.storage, source.backends, signers).await {
        Err(outdated) if outdated.code() == REFUSED => {
            return Err(Failure::refused(format!("no backup was written: {outdated}")));
        }
        pruning => pruning,
    };
    // Do the slow part first, to narrow the window for a concurrent erasure.
    pool.fill(&vault).await?;
    let joining = Joining::begin(source.storage).await?;
    let mut pauses = PAUSES_MS.into_iter();
    let checked = loop {
        let attempt =
            attempt(source, signers, (&vault, data), &mut pool, copy, joining.as_ref()).await?;
        match (attempt, pauses.next()) {
            (Ok(checked), pause) if checked.damage.is_none() || pause.is_none() => break checked,
            (Err(problem), None) => {
                return Err(Failure::service(format!(
                    "no backup was written, because no copy could be decrypted: {problem}\nIf \
                     erasures are under way, run this again afterwards. Otherwise run: attestry fsck"
                )));
            }
            (_, pause) => tokio::time::sleep(Duration::from_millis(pause.unwrap_or(0))).await,
        }
    };

    // Its keys would outlast the deadline of what the current copy has erased.
    if let Some(longer) = earlier
        .backups
        .iter()
        .find(|it| it.origin == checked.origin && it.size > checked.head.size.0)
    {
        return Err(Failure::refused(format!(
            "no backup was written, because the data is an outdated copy: it has {} entries, and the backup {} has {}. Check --data and --database",
            checked.head.size, longer.id, longer.size
        )));
    }
    let (staged, mut files) = (Place::directory(&copy.data)?, BTreeMap::new());
    for file in FILES {
        let target = in_backup(&id, file);
        let checksum = staged.copy_existing(file, Some((data, target.as_str())), None).await?;
        files.insert(file.to_owned(), checksum);
    }
    let manifest = Manifest {
        schema: SCHEMA.to_owned(),
        id: id.clone(),
        created_at: timestamp(now)?,
        sequence: earlier.next_sequence(),
        sound: Some(checked.damage.is_none()),
        origin: checked.origin,
        size: checked.head.size.0,
        root: Digest(checked.head.root),
        files,
        keys: write_keys(source.storage, checked.kek.path(), joining.as_ref(), keys, &id).await?,
        replica: checked.replica,
    };
    data.write(&in_backup(&id, MANIFEST), manifest.signed(&*signers.service)?).await?;
    let plan = retention::Plan::new(&earlier, (&id, checked.damage.is_none()), now);
    if let Some(start) = manifest.replica.as_ref().filter(|_| checked.damage.is_none()) {
        let files = source.storage.databases();
        state::note_backup(
            &files,
            start.chain,
            state::LastBackup { at: now.timestamp(), segment: start.segment },
        )
        .await
        .map_err(Failure::service)?;
    }
    let is_replica_checked = matches!(pruning, Ok(Some(_)));
    let prune = async {
        let Some(pruning) = pruning? else { return Ok(()) };
        let expired =
            Vec::from_iter(earlier.backups.iter().filter(|it| plan.is_expired(&it.id, true)));
        pruning
            .finish(
                &pool,
                data,
                &expired,
                joining.as_ref().zip(manifest.replica.as_ref()),
                &copy.data,
            )
            .await
    };
    let unpruned = prune.await.err().map(|failure: Failure| {
        format!("the replica could not be checked, and its expired files stay until a later backup: {failure}")
    });
    let expired = retention::expire((data, keys), pool.spare(), &plan, &copy.data).await;
    let (expired, undeleted) = expired.map_err(|failure| {
        Failure::service(format!(
            "the backup {id} is complete, but expired backups could not be deleted: {failure}"
        ))
    })?;
    let unreplicated = source.backends.replica.location().filter(|named| manifest.replica.as_ref().is_none_or(|it| it.location != *named)).map(|location| {
format!("the service was not started with --replica {location}, so that replica does not continue this backup")
});
    let shared = data.has_credentials_of(keys).then(|| {
        let prefix = BucketRole::BackupKeys.prefix();
        format!(
            "one set of credentials opens both --to and --keys-to, and so decrypts every backup; \
             give --keys-to its own with {prefix}AWS_ACCESS_KEY_ID and {prefix}AWS_SECRET_ACCESS_KEY"
        )
    });
    let undeleted = undeleted.map(|failure| {
        format!("expired files stay in --to until a later backup can delete them; their keys are deleted. {failure}")
    });
    let same_disk = [("--to", data), ("--keys-to", keys)].map(|(option, place)| {
place.shares_disk_with(&source.storage.data).then(|| format!("{option} is on the same disk as the data directory, so the loss of that disk loses the backup too"))
});
    let repaired = listed(pool.repaired.iter().copied()).map(|parts| format!("{parts} in --to was damaged, and has been replaced from the vault; check that disk or bucket"));
    let decayed = listed(pool.damaged_in_vault()).map(|parts| format!("{parts} is damaged or missing in the service's vault. The backup has a sound copy under the same name in --to; copy it back"));
    let warnings = [repaired, decayed, plan.warning, shared, undeleted, unpruned, unreplicated]
        .into_iter()
        .chain(same_disk);
    let written = Written {
        warnings: warnings.flatten().collect(),
        id,
        origin: manifest.origin,
        entries: manifest.size,
        root: manifest.root,
        objects: checked.objects,
        objects_copied: pool.copied,
        delete_keys_by: timestamp(now + TimeDelta::days(KEY_BACKUPS_KEPT_DAYS))?,
        expired,
        damage: checked.damage,
    };
    Ok((written, manifest.replica.filter(|_| is_replica_checked).map(|it| it.location)))
}

/// Names the first few parts; `None` if there are none.
fn listed(parts: impl Iterator<Item = Part>) -> Option<String> {
    const SHOWN: usize = 20;
    let names = Vec::from_iter(parts.map(Part::name));
    let more = if names.len() > SHOWN {
        format!(" and {} more", names.len() - SHOWN)
    } else {
        String::new()
    };
    match names.as_slice() {
        [] => None,
        [name] => Some(name.clone()),
        _ => Some(format!("each of {}{more}", names[..names.len().min(SHOWN)].join(", "))),
    }
}

fn timestamp(at: DateTime<Utc>) -> Result<Timestamp, Failure> {
    Timestamp::new(at).ok_or_else(|| Failure::service("the clock is beyond the year 9999"))
}

fn empty(directory: &Path) -> Result<(), Failure> {
    if directory.exists() {
        fs::remove_dir_all(directory)
            .map_err(|error| Failure::service(format!("{}: {error}", directory.display())))?;
    }
    make_private(directory).map_err(Failure::service)
}

/// Reserves each destination for this log and one role, since old files are deleted there. Each
/// tuple is a destination, its role, and whether it has no objects.
async fn claim(places: [(&Place, &str, bool); 2], signers: &LogSigners) -> Result<(), Failure> {
    let log = signers.service.public_key().thumbprint();
    let mut unclaimed = Vec::new();
    for (place, role, is_free) in places {
        let own = format!("{role} of {log}\n").into_bytes();
        match place.read(OWNER, SMALL_BYTES_MAX).await? {
            Some(owner) if owner == own => {}
            None if is_free && place.names(BACKUPS).await?.is_empty() => {
                unclaimed.push((place, own));
            }
            _ => {
                return Err(Failure::usage(format!(
                    "{place} holds something other than backups of this log's {role}; check that \
                     --to and --keys-to are not swapped, or use an empty place"
                )));
            }
        }
    }
    for (place, own) in unclaimed {
        place.write(OWNER, own).await?;
    }
    Ok(())
}

/// Downloads an earlier backup's list of objects; `None` if that backup is damaged.
async fn fetch_list(data: &Place, id: &str, scratch: &Path) -> Result<Option<PathBuf>, Failure> {
    let fetch = async {
        let required = Unverified::read(data, id).await?.manifest.files.get(OBJECTS).copied();
        let (name, target) = (in_backup(id, OBJECTS), Place::directory(scratch)?);
        data.copy_existing(&name, Some((&target, OBJECTS)), required).await
    };
    match fetch.await {
        Ok(_) => Ok(Some(scratch.join(OBJECTS))),
        Err(failure) if failure.code() == REFUSED => Ok(None),
        Err(failure) => Err(failure),
    }
}

/// Takes a copy and checks it. The inner error says why it cannot be decrypted.
async fn attempt(
    source: &Source<'_>,
    signers: &LogSigners,
    (vault, data): (&Place, &Place),
    pool: &mut Pool<'_>,
    copy: &Storage,
    joining: Option<&Joining>,
) -> Result<Result<Checked, String>, Failure> {
    empty(&copy.data)?;
    // Before the copy, which must then contain this head.
    let acknowledged = source.backends.remembered(source.storage, None).unwrap_or_else(|error| {
        tracing::warn!(%error, "the backup cannot be compared with the guard");
        None
    });
    let (ledger, keyring) = (copy.ledger(), copy.keyring());
    match source.address {
        Some(address) => address.snapshot(&ledger, &keyring).await.map_err(Failure::service)?,
        None => {
            for (from, to) in
                [(source.storage.ledger(), &ledger), (source.storage.keyring(), &keyring)]
            {
                snapshot::copy_sqlite(&from, to).await.map_err(|error| {
                    Failure::service(format!("{} cannot be copied: {error}", from.display()))
                })?;
            }
        }
    }
    let replica = Joining::detach(joining, copy).await?;
    let kek = tempfile::tempdir().map_err(|error| {
Failure::service(format!("a backup needs a temporary directory for its key; set TMPDIR to one that you can write to: {error}"))
})?;
    let own = FileKek::open(&kek.path().join("kek"), Arc::new(OsEntropy));
    let own = Arc::new(own.map_err(Failure::service)?);
    let rewrapped = match source.backends.kek(source.storage) {
        Ok(live) => copy::rewrap(copy, &*live, &*own).await,
        Err(error) => Err(Failure::service(error)),
    };
    if let Err(failure) = rewrapped {
        return Ok(Err(failure.to_string()));
    }
    pool.fill(vault).await?;
    let lost = repair::repair(copy, Arc::clone(&own) as _, (vault, data), pool).await?;

    let ledger = SqliteLedger::open(&ledger).await.map_err(Failure::service)?;
    let read = async {
        // The chain may change sessions. A restore without it ends them.
        if replica.is_none() {
            snapshot::end_sessions(&ledger).await.map_err(Failure::service)?;
        }
        let files = SqliteFiles::new(ledger.writer().clone(), ledger.readers().clone());
        let objects = pool.write_list(&files, &copy.data.join(OBJECTS)).await?;
        let head = ledger.head().await.map_err(Failure::service)?;
        let head = head.ok_or_else(|| Failure::usage("the log has no entries; check --data"))?;
        let first = origin(&ledger, None).await.map_err(Failure::service)?;
        // A directory at the default path may be another log's guard.
        let is_own = source.backends.remembered(source.storage, Some(&first)).is_ok();
        if let Some(acknowledged) = acknowledged.filter(|_| is_own) {
            require_current(&ledger, head, acknowledged).await?;
        }
        let lineage = lineage::read(&ledger).await.map_err(Failure::service)?;
        let origin = lineage.current(&first).to_owned();
        Ok::<_, Failure>((first, origin, head, objects))
    };
    let read = read.await;
    ledger.close().await;
    let (first, origin, head, objects) = read?;
    let findings =
        copy::findings(copy, (&first, signers), own, Arc::clone(&data.store), false).await?;
    Ok(match copy::describe(&findings) {
        Some(problem) if copy::lacks_root_key(&findings) => Err(problem),
        found => {
            let lost = listed(lost.into_iter()).map(|parts| {
                format!("{parts} is damaged or missing both in the vault and in --to")
            });
            let damage =
                found.into_iter().chain(lost).reduce(|one, other| format!("{one}\n{other}"));
            Ok(Checked { origin, head, objects, damage, replica, kek })
        }
    })
}

/// Refuses data that lacks acknowledged entries: `restore` would take it, as the newest backup, instead of a better one.
async fn require_current(
    copy: &SqliteLedger,
    head: Head,
    acknowledged: Head,
) -> Result<(), Failure> {
    let last = LeafIndex(acknowledged.size.0.saturating_sub(1));
    let batch = copy.batch_of(last).await.map_err(Failure::service)?;
    if batch.is_some_and(|batch| (batch.size, batch.root) == (acknowledged.size, acknowledged.root))
    {
        return Ok(());
    }
    Err(Failure::refused(format!(
        "no backup was written, because the data lacks acknowledged entries (a rollback or fork): it has {} \
         entries, and not the guard's head of {}. Check --data, --database and --guard, or run: attestry restore",
        head.size, acknowledged.size
    )))
}

async fn write_keys(
    storage: &Storage,
    kek: &Path,
    joining: Option<&Joining>,
    keys: &Place,
    id: &str,
) -> Result<BTreeMap<String, Checksum>, Failure> {
    let mut files = Vec::from(SIGNING_KEYS.map(|name| (name.to_owned(), storage.data.join(name))));
    for entry in fs::read_dir(kek.join("kek")).map_err(Failure::service)? {
        let entry = entry.map_err(Failure::service)?;
        files.push((format!("kek/{}", entry.file_name().to_string_lossy()), entry.path()));
    }
    let mut secrets =
        Vec::from_iter(joining.map(|it| (REPLICA_KEY.to_owned(), it.keys.as_bytes().to_vec())));
    for (name, path) in files {
        let bytes = fs::read(&path)
            .map_err(|error| Failure::service(format!("{}: {error}", path.display())))?;
        secrets.push((name, bytes));
    }
    let mut checksums = BTreeMap::new();
    for (name, bytes) in secrets {
        let checksum = Checksum { size: bytes.len() as u64, sha256: Digest(Hash::of(&bytes)) };
        keys.write_secret(&in_backup(id, &name), bytes).await?;
        checksums.insert(name, checksum);
    }
    Ok(checksums)
}
