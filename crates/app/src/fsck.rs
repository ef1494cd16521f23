//! Opens a data directory for `fsck`: takes the service's lock, reads, and never repairs.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_log::{
    fsck::{Findings, extent},
    guard::{DirectoryLock, Guard, GuardError},
    journal::{GAP, Journal},
};
use attestry_platform::{
    entropy::OsEntropy,
    keys::{Signer as _, file},
};
use attestry_proof::cose::SignedStatement;
use attestry_service::audit::fsck::{Checked, LogKeys, Progress, Subject, check};
use attestry_store::{
    audit::{KeyringAudit, LedgerAudit, Place},
    files::Files,
    keyring::Keyring as Keys,
    ledger::{Head, StoreError},
    postgres::{Contents, Database},
    sqlite::{
        audit::{AuditError, SqliteKeyringAudit, SqliteLedgerAudit},
        files::SqliteFiles,
        keyring::SqliteKeyring,
    },
};
use attestry_vault::{Vault, VaultParts, local_objects};
use object_store::{ObjectStore, memory::InMemory};

use super::backends::{Backends, Kek, has_key_file};
use crate::config::Storage;

/// Entries to try for the origin, in case the first is damaged.
const ORIGIN_ENTRIES: i64 = 16;

/// Why a directory cannot be checked at all.
#[derive(Debug, thiserror::Error)]
pub enum FsckError {
    /// There is no ledger in it.
    #[error("there is no ledger at {path}; specify the service's data directory with --data DIR")]
    NoLedger {
        /// The expected path.
        path: PathBuf,
    },
    /// The service, or another check, is using it.
    #[error(transparent)]
    Guard(#[from] GuardError),
    /// A database file cannot be opened for checking.
    #[error("{path}: {source}")]
    Database {
        /// Its path.
        path: PathBuf,
        /// Why.
        source: AuditError,
    },
}

/// What a check found.
#[derive(Debug, Default)]
pub struct Report {
    /// The log's origin, if readable.
    pub origin: Option<String>,
    /// Entries of the log.
    pub size: u64,
    /// What was checked.
    pub checked: Checked,
    /// Problems and notes.
    pub findings: Findings,
}

/// Checks a data directory and its guard.
///
/// # Errors
/// [`FsckError`] if there is nothing to check, or it is in use. Damage is in the report.
pub async fn fsck(
    storage: &Storage,
    open_files: bool,
    progress: &(dyn Fn(Progress) + Sync),
) -> Result<Report, FsckError> {
    fsck_on(storage, &Backends::default(), open_files, progress).await
}

/// As [`fsck`], on these stores.
///
/// # Errors
/// See [`fsck`].
pub async fn fsck_on(
    storage: &Storage,
    backends: &Backends,
    open_files: bool,
    progress: &(dyn Fn(Progress) + Sync),
) -> Result<Report, FsckError> {
    match backends.database() {
        Some(database) if database.contents() != Contents::Log => {
            return Err(FsckError::NoLedger { path: database.name().into() });
        }
        None if !storage.ledger().is_file() => {
            return Err(FsckError::NoLedger { path: storage.ledger() });
        }
        _ => {}
    }
    let _lock = DirectoryLock::acquire(&storage.data)?;
    Scope { storage, backends, open_files, with_guard: true, progress }.check().await
}

/// As [`fsck_on`], without the guard and its journal, for a caller that has locked the data directory.
pub(super) async fn fsck_unguarded(
    storage: &Storage,
    backends: &Backends,
    open_files: bool,
    progress: &(dyn Fn(Progress) + Sync),
) -> Result<Report, FsckError> {
    Scope { storage, backends, open_files, with_guard: false, progress }.check().await
}

/// What to check.
#[derive(Clone, Copy)]
struct Scope<'a> {
    storage: &'a Storage,
    backends: &'a Backends,
    open_files: bool,
    with_guard: bool,
    progress: &'a (dyn Fn(Progress) + Sync),
}

impl Scope<'_> {
    async fn check(self) -> Result<Report, FsckError> {
        match self.backends.database() {
            Some(database) => on_postgres(self, database).await,
            None => on_sqlite(self).await,
        }
    }
}

async fn on_sqlite(scope: Scope<'_>) -> Result<Report, FsckError> {
    let (storage, path) = (scope.storage, scope.storage.ledger());
    let mut report = Report::default();
    let ledger = match SqliteLedgerAudit::open(&path).await {
        Ok(ledger) => ledger,
        Err(AuditError::Engine(error)) if is_damage(&error) => {
            report.findings.report(Place::whole("ledger.db"), error);
            return Ok(report);
        }
        Err(source) => return Err(FsckError::Database { path, source }),
    };
    let settled = async {
        let keyring = Keyring::open(storage, &ledger, &mut report).await?;
        let files = Arc::new(SqliteFiles::new(ledger.pool().clone(), ledger.pool().clone()));
        let stores = Stores {
            ledger: &ledger,
            keyring: keyring.audit.as_ref().map(|audit| audit as _),
            keys: keyring.keys.clone().map(|keys| keys as _),
            files,
        };
        let settled = run(scope, stores, &mut report).await;
        keyring.close().await;
        settled
    };
    let settled = settled.await;
    ledger.close().await;
    settled.map(|()| report)
}

async fn on_postgres(scope: Scope<'_>, database: &Database) -> Result<Report, FsckError> {
    let (audit, mut report) = (database.audit(), Report::default());
    let stores = Stores {
        ledger: &*audit.ledger,
        keyring: Some(&*audit.keyring),
        keys: Some(Arc::clone(&audit.keys)),
        files: Arc::clone(&audit.files),
    };
    let settled = run(scope, stores, &mut report).await;
    audit.close().await;
    settled.map(|()| report)
}

/// What is read from either engine. A keyring that cannot be opened is `None`.
struct Stores<'a> {
    ledger: &'a dyn LedgerAudit,
    keyring: Option<&'a dyn KeyringAudit>,
    keys: Option<Arc<dyn Keys>>,
    files: Arc<dyn Files>,
}

async fn run(scope: Scope<'_>, stores: Stores<'_>, report: &mut Report) -> Result<(), FsckError> {
    let Scope { storage, backends, open_files, with_guard, progress } = scope;
    let ledger = stores.ledger;
    report.origin = origin(ledger).await;
    // The main check reports these findings again.
    report.size = extent(ledger, &mut Findings::default()).await.map_or(0, |extent| extent.size);
    let guard = if with_guard { open_guard(storage, backends, report)? } else { None };
    let remembered = remembered(guard.as_deref(), ledger, report).await;
    let vault = vault(storage, backends, &stores, report).await;
    let journal = guard.as_ref().and_then(|guard| {
        let place = Place::whole("erasure journal");
        let records = guard.journal().records();
        records.map_err(|error| report.findings.report(place, error)).ok()
    });
    if let Some(guard) = &guard {
        check_safeguards(guard.journal(), &mut report.findings);
    }
    let subject = Subject {
        ledger,
        keyring: stores.keyring,
        vault: vault.as_ref(),
        origin: report.origin.as_deref(),
        log_keys: log_keys(storage, report.size, &mut report.findings),
        remembered,
        journal: journal.as_deref(),
        open_files,
    };
    match check(&subject, &mut report.findings, progress).await {
        Ok(checked) => report.checked = checked,
        Err(error) => report.findings.report(Place::whole("ledger.db"), error),
    }
    Ok(())
}

/// A gap is a finding until a start of the service has recorded it. From then on, a new backup is all that helps.
fn check_safeguards(journal: &dyn Journal, findings: &mut Findings) {
    let place = Place::whole("guard");
    match journal.safeguards() {
        Err(error) => findings.report(place, error),
        Ok(records) if records.last().is_some_and(|record| record == GAP) => findings.report(
            place,
            "a journal is cut off, missing or an older copy, so a restore would suspend all work. Put the current \
             journal back. If you have none, start the service and take a new backup",
        ),
        Ok(records) if records.iter().any(|record| record == GAP) => findings.note(
            place,
            "a journal once lost records, so restoring a backup from before then would suspend all work",
        ),
        Ok(_) => {}
    }
}

/// Whether SQLite reports the file as corrupt, as opposed to inaccessible.
fn is_damage(error: &sqlx::Error) -> bool {
    const ERROR: u32 = 1;
    const CORRUPT: u32 = 11;
    const NOT_A_DATABASE: u32 = 26;
    let code = error.as_database_error().and_then(|error| error.code()?.parse::<u32>().ok());
    code.is_some_and(|code| matches!(code & 0xff, ERROR | CORRUPT | NOT_A_DATABASE))
}

/// The log's origin, from the first readable entry.
async fn origin(ledger: &dyn LedgerAudit) -> Option<String> {
    let first = ledger.entries(0, ORIGIN_ENTRIES).await.ok()?;
    let mut statements =
        first.iter().filter_map(|row| SignedStatement::parse_entry(&row.entry).ok());
    statements.next().map(|statement| statement.header().audience.clone())
}

fn open_guard(
    storage: &Storage,
    backends: &Backends,
    report: &mut Report,
) -> Result<Option<Arc<dyn Guard>>, FsckError> {
    let place = Place::whole("guard");
    // Opening a guard creates its directory.
    if !backends.has_remote_guard() && !backends.has_guard(storage)? {
        if report.size > 0 {
            let problem = format!(
                "missing: there is no record of the log head at {}",
                storage.guard.display()
            );
            report.findings.report(place, problem);
        }
        return Ok(None);
    }
    let Some(origin) = &report.origin else {
        report.findings.report(place, "cannot be compared: no entry gives the log's name");
        return Ok(None);
    };
    match backends.guard(storage, origin) {
        Ok(guard) => Ok(Some(guard)),
        Err(locked @ GuardError::Locked { .. }) => Err(locked.into()),
        Err(error) => {
            report.findings.report(place, error);
            Ok(None)
        }
    }
}

async fn remembered(
    guard: Option<&dyn Guard>,
    ledger: &dyn LedgerAudit,
    report: &mut Report,
) -> Option<Head> {
    let guard = guard?;
    let place = Place::whole("guard");
    match guard.read() {
        Ok(Some(head)) => return Some(head),
        Ok(None) => {}
        Err(error) => {
            report.findings.report(place, error);
            return None;
        }
    }
    // A crash during genesis leaves one unacknowledged batch.
    let batches = ledger.batches(0, 2).await.map_or(0, |batches| batches.len());
    if !(guard.is_armed() && batches <= 1) {
        report
            .findings
            .report(place, "missing: it has no record of a log head, but the log has entries");
    }
    None
}

fn log_keys(storage: &Storage, size: u64, findings: &mut Findings) -> LogKeys {
    let public_key = |path: &std::path::Path| match attestry_platform::keys::external::read(path) {
        Some(key) => Ok(key),
        None => file::read(path).map(|signer| signer.public_key()),
    };
    let mut read = |name: &'static str| match public_key(&storage.data.join(name)) {
        Ok(key) => Some(key),
        Err(error) => {
            if size > 0 {
                findings.report(Place::whole(name), error);
            }
            None
        }
    };
    LogKeys {
        note: read("keys/note.pem"),
        receipt: read("keys/receipt.pem"),
        service: read("keys/service.pem"),
    }
}

/// The keyring, once for its rows and once for its keys.
struct Keyring {
    audit: Option<SqliteKeyringAudit>,
    keys: Option<Arc<SqliteKeyring>>,
}

impl Keyring {
    async fn open(
        storage: &Storage,
        ledger: &SqliteLedgerAudit,
        report: &mut Report,
    ) -> Result<Self, FsckError> {
        let path = storage.keyring();
        let none = Self { audit: None, keys: None };
        if !path.is_file() {
            // A new log has no keyring yet.
            if anything_sealed(ledger).await.unwrap_or(true) {
                report.findings.report(
                    Place::whole("keyring.db"),
                    "is missing; encrypted content cannot be decrypted",
                );
            }
            return Ok(none);
        }
        match SqliteKeyringAudit::open(&path).await {
            Ok(audit) => match SqliteKeyring::open(audit.upgraded_copy().unwrap_or(&path)).await {
                Ok(keys) => Ok(Self { audit: Some(audit), keys: Some(Arc::new(keys)) }),
                Err(error) => {
                    report.findings.report(Place::whole("keyring.db"), error);
                    Ok(Self { audit: Some(audit), keys: None })
                }
            },
            Err(AuditError::Engine(error)) if is_damage(&error) => {
                report.findings.report(Place::whole("keyring.db"), error);
                Ok(none)
            }
            Err(source) => Err(FsckError::Database { path, source }),
        }
    }

    async fn close(self) {
        if let Some(audit) = self.audit {
            audit.close().await;
        }
        if let Some(keys) = self.keys {
            keys.close().await;
        }
    }
}

/// The vault, unless its keys are lost.
async fn vault(
    storage: &Storage,
    backends: &Backends,
    stores: &Stores<'_>,
    report: &mut Report,
) -> Option<Vault> {
    let (audit, keys) = (stores.keyring?, stores.keys.as_ref()?);
    let place = || Place::whole("kek");
    if matches!(backends.kek_or_default(storage), Kek::Directory(it) if !has_key_file(&it)) {
        // Opening a vault creates the first key-encryption key.
        if audit.submission_keys(None, 1).await.map_or(true, |keys| !keys.is_empty()) {
            report.findings.report(place(), "is missing; encrypted content cannot be decrypted");
        }
        return None;
    }
    let kek = backends.kek(storage).map_err(|error| report.findings.report(place(), error)).ok()?;
    let parts = VaultParts {
        keyring: Arc::clone(keys),
        files: Arc::clone(&stores.files),
        kek,
        objects: match &backends.vault {
            Some(bucket) => bucket.objects(),
            None => objects(&storage.vault(), &mut report.findings),
        },
        entropy: Arc::new(OsEntropy),
    };
    let vault = Vault::open(parts).await;
    vault.map_err(|error| report.findings.report(place(), error)).ok()
}

async fn anything_sealed(ledger: &SqliteLedgerAudit) -> Result<bool, StoreError> {
    Ok(!ledger.submissions(None, 1).await?.is_empty()
        || !ledger.staged(None, 1).await?.is_empty()
        || !ledger.files(None, 1).await?.is_empty())
}

/// The object store; an empty one if its directory is gone, so that every file in it is missing.
fn objects(path: &Path, findings: &mut Findings) -> Arc<dyn ObjectStore> {
    if !path.is_dir() {
        findings
            .note(Place::whole("vault"), format_args!("there is no directory {}", path.display()));
        return Arc::new(InMemory::new());
    }
    local_objects(path).unwrap_or_else(|error| {
        findings.report(Place::whole("vault"), error);
        Arc::new(InMemory::new())
    })
}
