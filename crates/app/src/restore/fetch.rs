//! Verifies a backup and copies it into an empty installation. Only the data directory is written until all of it is
//! verified, so a refusal leaves nothing behind.

use std::{fs, io, path::PathBuf, sync::Arc};

use attestry_client::failure::{Failure, REFUSED};
use attestry_log::guard::{DirectoryLock, Guard};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    disk::Disk,
    keys::LogSigners,
};
use attestry_proof::size::LeafIndex;
use attestry_store::{
    full::FullLedger,
    ledger::Ledger,
    postgres::{Contents, Database},
    replica::state,
    sqlite::ledger::SqliteLedger,
};

use super::{
    OVERRULE, Request,
    assess::{later_keys, plan},
    find_guard, guard_failure,
    progress::{self, Progress},
    replay::Until,
    resume,
    source::{BACKUP_KEK, Backup},
    stores::{self, Store},
};
use crate::{
    HARMLESS,
    backends::Backends,
    backup::{
        copy::{describe, rewrap},
        manifest::OBJECTS,
        place::Place,
    },
    config::Storage,
    make_private, record,
    replica::Setting,
};

/// A verified backup, whose databases and keys are in the data directory.
struct Verified {
    backup: Backup,
    damage: Option<String>,
    /// A time by which the earlier service had stopped.
    idle_at: i64,
    /// Keeps a service out of the replica.
    _lock: Option<DirectoryLock>,
}

/// Returns with the data directory locked and complete. `is_repeated` means an interrupted restore wrote there.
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

async fn verify(
    request: &Request<'_>,
    backends: &Backends,
    source: (&str, &str),
    is_repeated: bool,
) -> Result<Verified, Failure> {
    let storage = request.storage;
    let mut backup = Backup::fetch(storage, backends, source, Until::End).await?;
    if let (Setting::Omitted, Some(start)) = (&backends.replica, &backup.manifest.replica) {
        return Err(Failure::usage(format!(
            "nothing was restored: the changes after the backup {} are in a replica, which was in {}. Name it with \
             --replica. If it is lost, give --replica none",
            backup.id, start.location
        )));
    }

    let later = || {
        let guard = find_guard(storage, backends, &backup.first_origin).ok().flatten();
        later_keys(guard.as_deref(), &backup.signers)
    };
    let has_vault = stores::require_own_buckets(backends, &backup.signers, later).await?;
    let guard = find_guard(storage, backends, &backup.first_origin)?;
    let _lock = stores::require_idle(storage, backends, backup.replica.as_ref()).await?;
    let idle_at = SystemClock.now().timestamp();
    let ledger = Arc::new(SqliteLedger::open(&storage.ledger()).await.map_err(Failure::refused)?);
    let full = FullLedger::new(ledger.clone());
    let planned = async {
        check_against_guard(&mut backup, &*ledger, guard.as_deref()).await?;
        if backup.is_complete() && !request.wants_new_keys {
            return Ok(None);
        }
        plan(request, (&full, &backup.first_origin), guard.as_deref(), &backup.signers).await
    };
    let planned = planned.await;
    ledger.close().await;
    let gap = backup.replayed.as_ref().and_then(|it| it.gap.as_ref());
    let ends_log = planned
        .map_err(|failure| match gap {
            Some(gap) if failure.code() == REFUSED => Failure::refused(format!(
                "the replica is incomplete: {gap}. Without the rest, {failure}"
            )),
            _ => failure,
        })?
        .is_some();
    let has_guard = guard.is_some_and(|guard| matches!(guard.read(), Ok(Some(_))));
    let has_keys = !backends.kek_or_default(storage).is_unused().await.map_err(Failure::service)?;
    if !is_repeated && !has_guard && !backup.is_complete() && (has_vault || has_keys) {
        // Nothing would stop a service that still uses these stores, and each would destroy the other's files and keys.
        return Err(Failure::usage(
            "without the log's guard, restore to an empty --vault and an unused --kek: a service may still be using these",
        ));
    }
    if ends_log {
        let in_use = [(Store::Guard, has_guard), (Store::Vault, has_vault), (Store::Kek, has_keys)];
        let in_use = in_use.into_iter().filter_map(|(store, is_used)| is_used.then_some(store));
        stores::require_named(request, backends, in_use)?;
    }

    let vault = (!backends.has_remote_vault()).then(|| Place::directory(&storage.vault()));
    let vault = vault.transpose()?;
    copy_objects(request, &backup, vault.as_ref()).await?;
    let found = backup.findings(storage, vault.as_ref(), false).await?;
    match describe(&found) {
        Some(damage) if !request.accepts_damage => Err(Failure::refused(format!(
            "the backup {} {}is damaged. {damage}\n{OVERRULE}",
            backup.id,
            if backup.followed.is_some() { "or the replica " } else { "" }
        ))),
        damage => Ok(Verified { backup, damage, idle_at, _lock }),
    }
}

/// A replica that was put back from an older copy looks complete, but the guard may know better.
async fn check_against_guard(
    backup: &mut Backup,
    ledger: &dyn Ledger,
    guard: Option<&dyn Guard>,
) -> Result<(), Failure> {
    let Some((replayed, guard)) = backup.replayed.as_mut().filter(|it| it.gap.is_none()).zip(guard)
    else {
        return Ok(());
    };
    let Some(last) = guard.read().map_err(guard_failure)? else { return Ok(()) };
    let batch = ledger.batch_of(LeafIndex(last.size.0.saturating_sub(1))).await;
    if batch
        .map_err(Failure::service)?
        .is_none_or(|it| (it.size, it.root) != (last.size, last.root))
    {
        replayed.gap = Some("the guard has recorded entries that it lacks".to_owned());
    }
    Ok(())
}

/// Verifies every listed object, and copies it if there is a target.
async fn copy_objects(
    request: &Request<'_>,
    backup: &Backup,
    target: Option<&Place>,
) -> Result<(), Failure> {
    backup
        .copy_objects(request.storage, target, |damage| {
            if request.accepts_damage {
                Ok(())
            } else {
                Err(Failure::refused(format!("{damage}. {OVERRULE}")))
            }
        })
        .await
}

/// Writes to the stores outside the data directory.
async fn install(
    request: &Request<'_>,
    backends: &Backends,
    verified: Verified,
) -> Result<Progress, Failure> {
    let storage = request.storage;
    let backup = &verified.backup;
    let chain =
        backup.replica.as_ref().zip(backup.followed.as_ref()).filter(|_| backup.is_complete());
    let mut resumed = None;
    if let Some((archive, followed)) = chain {
        resumed = Some((archive, resume::take_over(archive, followed).await?));
    }
    backends.adopt(storage).await.map_err(Failure::service)?;
    if backends.has_remote_vault() {
        let vault = Place::of(backends.objects(storage).map_err(Failure::service)?, "the vault");
        copy_objects(request, &verified.backup, Some(&vault)).await?;
    } else {
        // A start refuses a vault without it, and a damaged backup may have yielded no object.
        fs::create_dir_all(storage.vault().join("objects")).map_err(Failure::service)?;
    }
    let kek = backends.kek(storage).map_err(Failure::service)?;
    rewrap(storage, &*verified.backup.kek, &*kek).await?;
    LogSigners::mark_in_use(&storage.log_keys()).map_err(Failure::service)?;
    if resumed.is_some() {
        resume::rebuild_guard(storage, backends, backup).await?;
    }
    match resumed.filter(|_| backends.database().is_none()) {
        Some((archive, position)) => resume::rejoin(storage, archive, backup, position).await?,
        None => state::leave(&storage.databases()).await.map_err(Failure::service)?,
    }
    let disk = Disk::of(&storage.data);
    disk.note_restore(verified.idle_at).map_err(Failure::service)?;
    if backup.is_complete() {
        disk.note_backup(backup.manifest.created_at.unix_seconds()).map_err(Failure::service)?;
    }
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
        backup: Some(verified.backup.id),
        damage: verified.damage,
        successor: None,
        replica: verified.backup.replayed,
    };
    // Before the database counts as a log, which a repeated restore would refuse to overwrite.
    progress.write(storage)?;
    if let Some(database) = backends.database() {
        database.finish_import().await.map_err(Failure::service)?;
    }
    Ok(progress)
}
