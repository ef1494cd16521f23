//! Checks an installation's stores and settings without opening them for use, so it is safe beside a running service.

use std::{error::Error, path::Path, sync::Arc, time::Duration};

use attestry_connectors::timestamp::Authority;
use attestry_http::server::Listener;
use attestry_log::{
    OpenError,
    guard::Guard as _,
    journal::{self, FileJournal, Journal},
};
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    disk::Disk,
    entropy::OsEntropy,
    keys::LogSigners,
};
use attestry_proof::{
    log::note::{KeyKind, VerifierKey},
    size::TreeSize,
};
use attestry_service::{
    installation::{self, Finding, Replication, Verdict},
    kernel::health::Dependency,
};
use attestry_store::{
    files::ObjectId,
    inspect::Inspector,
    keyring::WrappedSubmissionKey,
    postgres::{Address, Contents},
};
use attestry_vault::{FileKek, KeyEncryption, missing_objects};

use crate::{
    StartError,
    backends::{Backends, Kek},
    config::{Identity, Listen, Storage},
    database,
    replica::{
        self,
        archive::{Archive, Found, require_vacant, segment_name},
        setting,
    },
    restore,
};

/// With less free space, the check warns.
const FREE_BYTES_MIN: u64 = 1 << 30;

/// How long another store's check waits for the database, which has a check of its own.
const DATABASE_WAIT: Duration = Duration::from_secs(4);

/// How long the check of a bucket reads the erasure journal, which has an object for each batch of erasures.
const JOURNAL_WAIT: Duration = Duration::from_secs(4);

type Checked<T = Finding> = Result<T, Box<dyn Error>>;

/// Checks the policies and the listener's settings.
///
/// # Errors
/// What a start would report.
pub async fn check_settings(identity: &Identity, listen: &Listen) -> Result<(), StartError> {
    crate::require_public_url(listen)?;
    Listener::check(listen.address, listen.tls.as_ref(), listen.trusted_proxy).await?;
    listen.timestamp.clone().map(Authority::new).transpose().map_err(StartError::Timestamp)?;
    if identity.policies.is_some() {
        crate::load_policies(identity)?;
    }
    Ok(())
}

/// The stores that the settings name.
pub struct Stores {
    pub storage: Storage,
    pub address: Option<Address>,
    pub backends: Backends,
    /// The value of `--origin`.
    pub origin: Option<String>,
}

impl Stores {
    /// Checks one of the dependencies that `/health` reports on.
    pub async fn check(&self, dependency: Dependency) -> Finding {
        let (checked, next_step) = match dependency {
            Dependency::Disk => (
                self.disk().await,
                "Check --data, its owner and its free space, as the user who runs the service.",
            ),
            Dependency::Database => (
                self.database().await,
                "Check --data, --database and --origin; for a lost database, see docs/operations/backup-and-restore.md.",
            ),
            Dependency::Guard => (
                self.guard().await,
                "Check --guard, and its disk or the AWS_* variables. After a restore, check that --data names the restored directory; see docs/operations/backup-and-restore.md.",
            ),
            Dependency::Vault => {
                (self.vault().await, "Check --vault, and its disk or the AWS_* variables.")
            }
            Dependency::KeyService => {
                (self.root_key().await, "Check --kek, and its disk or the key service's token.")
            }
            Dependency::Replica => {
                (self.replica().await, "Check --replica, and its disk or the AWS_* variables.")
            }
            _ => {
                (Err("this version cannot check it".into()), "Ask /health of the running service.")
            }
        };
        checked.unwrap_or_else(|error| Verdict::Failed.because(error, next_step))
    }

    /// Checks that the log's signing keys are where the options say, and that a key service signs with them.
    pub async fn signing_keys(&self) -> Finding {
        const ADVICE: &str = "Check --signing-keys, and the key service's token.";
        let Ok(signers) = LogSigners::read(&self.storage.log_keys()) else {
            return match self.backends.new_signing_keys(&self.storage).await {
                Err(error) => Verdict::Failed.because(error, ADVICE),
                Ok(keys) if !keys.is_empty() => {
                    Finding::ok("the key service has keys for a new log")
                }
                Ok(_) => Verdict::Off
                    .because("not checked, because there are none", "See the check `disk`."),
            };
        };
        match (self.backends.check_signers(&signers).await, &self.backends.signing_keys) {
            (Err(error), _) => Verdict::Failed.because(error, ADVICE),
            (Ok(true), _) => Verdict::Warning.because(
                "they can be exported from the key service",
                "Replace them; see docs/operations/lost-or-stolen-keys.md.",
            ),
            (Ok(false), Some(keys)) => Finding::ok(format_args!("{keys} signs with them")),
            (Ok(false), None) => Finding::ok("they are in files in the data directory"),
        }
    }

    async fn replica(&self) -> Checked {
        let (storage, backends) = (&self.storage, &self.backends);
        backends.replica.check(storage, self.address.is_none())?;
        let Some(location) = backends.replica.location() else {
            if self.address.is_some() {
                return Ok(Finding::ok("not needed: PostgreSQL has its own replication"));
            }
            return Ok(Replication::Missing.finding());
        };
        let is_recorded = setting::recorded(storage)?.is_some_and(|it| it == location);
        let is_unused = !is_recorded && !location.contains("://") && !Path::new(location).exists();
        if is_unused || !self.has_log() {
            require_vacant(location, backends).await?;
            return Ok(Replication::Unprotected.finding());
        }
        let archive =
            Archive::open(location, backends, &LogSigners::read(&storage.log_keys())?, false)?;
        let found = replica::locate(storage, &archive, is_recorded).await?;
        archive.place.path().map(require_writable).transpose()?;
        let Some((position, backup)) = found.and_then(|(it, _)| Some((it.clone(), it.backup?)))
        else {
            return Ok(Replication::Unprotected.finding());
        };
        let last = match archive.head().await? {
            Found::Sound(head) => head.segment.max(position.segment),
            Found::Missing | Found::Damaged => position.segment,
        };
        let unsound = archive.first_unsound(position.chain, backup.segment + 1..=last);
        let Ok(unsound) = tokio::time::timeout(JOURNAL_WAIT, unsound).await else {
            return Ok(Finding::ok(
                "it is in use, and too long to read here; `attestry restore --drill` reads all of it",
            ));
        };
        if let Some(number) = unsound? {
            let name = segment_name(position.chain, number);
            return Ok(Verdict::Failed.because(
                format_args!(
                    "{name} is missing or damaged, so a restore would lose the later changes"
                ),
                "Run `attestry backup` now, and check the replica's disk or bucket.",
            ));
        }
        Ok(match Replication::since(Some(backup.at), SystemClock.now().timestamp()) {
            Replication::Current if archive.place.shares_disk_with(&storage.data) => {
                Verdict::Warning.because(
                    "it is on the same disk as the data directory, and would be lost with it",
                    "Give --replica a bucket or another machine's disk, and take a backup.",
                )
            }
            state => state.finding(),
        })
    }

    pub async fn backups(&self) -> Finding {
        let last =
            match self.address.as_ref().filter(|_| self.backends.are_shared() && self.has_log()) {
                Some(address) => address.last_backup().await,
                None => Ok(Disk::of(&self.storage.data).last_backup()),
            };
        match last {
            Ok(last) => installation::backups(last, SystemClock.now().timestamp()),
            Err(error) => Verdict::Failed
                .because(error, "Repair the database, which records the time of the last backup."),
        }
    }

    /// The names of the log's programs; `None` if there is no log, or its database does not answer.
    pub async fn programs(&self) -> Option<Vec<String>> {
        let read =
            async { self.inspector(&self.storage.ledger()).await.ok()??.programs().await.ok() };
        tokio::time::timeout(DATABASE_WAIT, read).await.ok()?
    }

    /// Decided without the database, so that its outage fails no other check.
    fn has_log(&self) -> bool {
        LogSigners::in_use(&self.storage.log_keys()) || database::has_sqlite(&self.storage)
    }

    async fn disk(&self) -> Checked {
        let data = &self.storage.data;
        require_writable(data)?;
        restore::refuse_unfinished(&self.storage)?;
        if !self.has_log() {
            return Ok(Verdict::Warning.because(
                format_args!("{} holds no log, so `attestry serve` would create one", data.display()),
                "If you have a log already, name its directory with --data, or its settings with --config.",
            ));
        }
        if let Err(error) = LogSigners::read(&self.storage.log_keys()) {
            return Ok(Verdict::Failed.because(error, "Check the permissions, or restore these keys from a backup. A new key does not work."));
        }
        self.backends.check_locations(&self.storage, true)?;
        let disk = Disk::of(data);
        if disk.is_full(0).await {
            return Err(Dependency::Disk.failure().into());
        }
        let free = disk.room()?.free;
        let detail = format!("{} has {} MiB free", data.display(), free >> 20);
        Ok(if free < FREE_BYTES_MIN {
            Verdict::Warning.because(detail, "Free some space, or enlarge the disk.")
        } else {
            Finding::ok(detail)
        })
    }

    /// A connection to PostgreSQL, or else to this SQLite file; `None` if there is no log.
    async fn inspector(&self, file: &Path) -> Checked<Option<Inspector>> {
        database::check_engine(&self.storage, self.address.as_ref())?;
        if let Some(address) = &self.address {
            let (contents, inspector) = address.inspect().await?;
            database::check_contents(&self.storage, address, contents)?;
            return Ok((contents == Contents::Log).then_some(inspector));
        }
        require_writable(file)?;
        if !database::has_sqlite(&self.storage) {
            return Ok(None);
        }
        Ok(Some(
            Inspector::of_file(file)
                .await
                .map_err(|error| format!("{}: {error}", file.display()))?,
        ))
    }

    async fn wrapped_root(&self) -> Checked<Option<WrappedSubmissionKey>> {
        let Some(mut keyring) = self.inspector(&self.storage.keyring()).await? else {
            return Ok(None);
        };
        Ok(keyring.wrapped_root().await.map_err(|error| format!("the keyring: {error}"))?)
    }

    async fn database(&self) -> Checked {
        let name = self.address.as_ref().map_or_else(|| "SQLite".to_owned(), ToString::to_string);
        let Some(mut ledger) = self.inspector(&self.storage.ledger()).await? else {
            if self.has_log() {
                return Err(
                    format!("{name} holds no log, but the data directory belongs to one").into()
                );
            }
            if let Some(origin) = self.origin.clone() {
                use attestry_platform::keys::{Signer as _, file::generate};
                VerifierKey::new(&origin, KeyKind::Ed25519, generate(&OsEntropy)?.public_key())
                    .map_err(|reason| OpenError::Origin { origin, reason })?;
            }
            return Ok(Finding::ok(format_args!("{name}, 0 entries")));
        };
        if self.address.is_none() {
            crate::sqlite_files::check(&self.storage).await?;
        }
        self.wrapped_root().await?;
        if let Some(mut keyring) = self.inspector(&self.storage.keyring()).await? {
            crate::stores::require_keyring(ledger.has_members().await?, keyring.has_keys().await?)?;
        }
        Inspector::check_rebuildable(&self.storage.ledger()).await?;
        let current = ledger.geneses().await?.pop().ok_or(OpenError::NoGenesis)?;
        let found = current.origin.as_str().to_owned();
        if let Some(required) = self.origin.clone().filter(|it| *it != found) {
            return Err(StartError::OtherOrigin { found, required }.into());
        }
        // The check of the disk reports keys that cannot be read.
        if let Ok(signers) = LogSigners::read(&self.storage.log_keys()) {
            for (which, signer, named) in [
                (
                    "note",
                    &signers.note,
                    *VerifierKey::parse(current.note_vkey.as_str())?.public_key(),
                ),
                ("receipt", &signers.receipt, current.receipt_key.public_key.0),
                ("service", &signers.service, current.service_key.public_key.0),
            ] {
                if signer.public_key() != named {
                    return Err(OpenError::OtherKey { which }.into());
                }
            }
        }
        Ok(Finding::ok(format_args!("{name}, {} entries", ledger.log_size().await?)))
    }

    async fn guard(&self) -> Checked {
        let place = if let Some(bucket) = &self.backends.guard {
            Backends::check_buckets(&[("guard", bucket)], &self.storage, self.has_log()).await?;
            bucket.to_string()
        } else {
            require_writable(&self.storage.guard)?;
            require_writable(&self.storage.guard.join("head"))?;
            self.storage.guard.display().to_string()
        };
        // The guard is read first, because a running service commits to the database first.
        let Some(head) = self.backends.remembered(&self.storage, None)? else {
            if self.has_log() {
                return Err(format!("{place} has no record of this log").into());
            }
            return Ok(Finding::ok(format_args!("{place}, not used yet")));
        };
        if !self.has_log() {
            let detail =
                format!("{place} belongs to a log, but {} holds none", self.storage.data.display());
            return Ok(
                Verdict::Failed.because(detail, "Check --data and --guard for a mistyped path.")
            );
        }
        let Ok(Ok(ledger)) =
            tokio::time::timeout(DATABASE_WAIT, self.inspector(&self.storage.ledger())).await
        else {
            return Ok(not_compared(place));
        };
        let mut ledger =
            ledger.ok_or(OpenError::Rollback { remembered: head.size, found: TreeSize(0) })?;
        let first = ledger.geneses().await?.into_iter().next().ok_or(OpenError::NoGenesis)?;
        self.backends.remembered(&self.storage, Some(first.origin.as_str()))?;
        let found = ledger.log_size().await?;
        if found < head.size {
            return Err(OpenError::Rollback { remembered: head.size, found }.into());
        }
        if ledger.root_at(head.size).await? != Some(head.root) {
            return Err(OpenError::Fork { size: head.size }.into());
        }
        // The database is read first, because a running service writes to the journal first.
        let orders = ledger.journaled_orders().await?;
        let check =
            move |it: &dyn Journal| journal::require_orders(it.path(), &it.records()?, &orders);
        match &self.backends.guard {
            Some(bucket) => {
                let guard = bucket.guard(first.origin.as_str())?;
                let (report, checked) = tokio::sync::oneshot::channel();
                // The read blocks and cannot be cancelled, so its thread is abandoned if it takes too long.
                std::thread::spawn(move || report.send(check(guard.journal())));
                let Ok(checked) = tokio::time::timeout(JOURNAL_WAIT, checked).await else {
                    return Ok(Verdict::Warning.because(
                        format_args!("{place} has the right head, but its erasure journal was not read in time"),
                        "If the journal is only long, do nothing: each start of the service checks it.",
                    ));
                };
                checked??;
            }
            None => {
                let journal = FileJournal::open(&self.storage.guard, first.origin.as_str())?;
                check(&journal)?;
                if journal.safeguards()?.last().is_some_and(|record| record == journal::GAP) {
                    return Ok(Verdict::Failed.because(
                        format_args!("a journal in {place} is missing or is an older copy, so a restore would suspend all work"),
                        "Put the current journal back. If you have none, start the service and take a new backup.",
                    ));
                }
            }
        }
        if self.backends.guard.is_none() && is_on_same_disk(&self.storage.guard, &self.storage.data)
        {
            return Ok(Verdict::Warning.because(
                format_args!("{place} is on the same disk as the data, so one failure loses both"),
                "Stop the service, move that directory to another disk, and name it with --guard.",
            ));
        }
        Ok(Finding::ok(format_args!("{place}, at {} entries", head.size)))
    }

    async fn vault(&self) -> Checked {
        let place = if let Some(bucket) = &self.backends.vault {
            Backends::check_buckets(&[("vault", bucket)], &self.storage, self.has_log()).await?;
            bucket.to_string()
        } else {
            let folder = self.storage.vault();
            require_writable(&folder)?;
            if self.has_log() && !folder.is_dir() {
                return Err(format!("{} is missing", folder.display()).into());
            }
            folder.display().to_string()
        };
        if !self.has_log() {
            return Ok(Finding::ok(place));
        }
        let Some(sample) = self.sample_objects().await else { return Ok(not_compared(place)) };
        let mut missing = missing_objects(&*self.backends.objects(&self.storage)?, &sample).await?;
        if !missing.is_empty() {
            // A running service may have deleted them meanwhile.
            let Some(kept) = self.sample_objects().await else { return Ok(not_compared(place)) };
            missing.retain(|object| kept.contains(object));
        }
        if missing.is_empty() {
            return Ok(Finding::ok(place));
        }
        Ok(Verdict::Failed.because(
            format_args!("{place} lacks {} of {} sampled files", missing.len(), sample.len()),
            "Check that the right disk is mounted. `attestry fsck` lists every missing file; to get them back, see docs/operations/backup-and-restore.md.",
        ))
    }

    /// `None` if the database does not answer.
    async fn sample_objects(&self) -> Option<Vec<ObjectId>> {
        let read = async {
            self.inspector(&self.storage.ledger()).await.ok()??.sample_objects().await.ok()
        };
        tokio::time::timeout(DATABASE_WAIT, read).await.ok()?
    }

    async fn root_key(&self) -> Checked {
        self.backends.check_kek(&self.storage, self.has_log()).await?;
        let kek = self.backends.kek_or_default(&self.storage);
        if let Kek::Directory(folder) = &kek {
            require_writable(folder)?;
            if self.has_log() && kek.is_unused().await? {
                return Err(format!("{kek} holds no root key").into());
            }
        }
        // An erasure may replace the root key between the two reads.
        match self.unwrap_root(&kek).await {
            Ok(finding) => Ok(finding),
            Err(_) => self.unwrap_root(&kek).await,
        }
    }

    async fn unwrap_root(&self, kek: &Kek) -> Checked {
        let Ok(Ok(root)) = tokio::time::timeout(DATABASE_WAIT, self.wrapped_root()).await else {
            return Ok(not_compared(kek));
        };
        if let Some(root) = root {
            let keys: Arc<dyn KeyEncryption> = match kek {
                Kek::Directory(folder) => Arc::new(FileKek::inspect(folder, Arc::new(OsEntropy))?),
                Kek::Transit(_) => kek.open()?,
            };
            keys.unwrap_key(root.epoch, root.subject.as_bytes(), &root.wrapped).await?;
        }
        Ok(Finding::ok(kek))
    }
}

fn not_compared(store: impl std::fmt::Display) -> Finding {
    Verdict::Warning.because(
        format_args!("{store} could not be compared with the database"),
        "Repair the database, and check again.",
    )
}

/// Checks that this user can read and write the path, or create it.
#[cfg(unix)]
fn require_writable(path: &Path) -> Checked<()> {
    use rustix::{
        fs::{Access, access},
        io::Errno,
    };
    for place in std::path::absolute(path)?.ancestors() {
        match access(place, Access::READ_OK | Access::WRITE_OK) {
            Ok(()) => break,
            Err(Errno::NOENT) => {}
            Err(error) => {
                return Err(format!("cannot write to {}: {error}", place.display()).into());
            }
        }
    }
    Ok(())
}

#[cfg(not(unix))]
fn require_writable(_: &Path) -> Checked<()> {
    Err("the service needs Unix".into())
}

#[cfg(unix)]
fn is_on_same_disk(one: &Path, other: &Path) -> bool {
    let device = |path: &Path| rustix::fs::stat(path).ok().map(|it| it.st_dev);
    device(one) == device(other)
}

#[cfg(not(unix))]
fn is_on_same_disk(_: &Path, _: &Path) -> bool {
    false
}
