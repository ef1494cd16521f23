//! Where an installation keeps its ledger, its files, its guard and its root key.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_connectors::mail::Courier;
use attestry_log::guard::{self, FileGuard, Guard, GuardError};
use attestry_platform::entropy::OsEntropy;
use attestry_proof::format::FormatVersion;
use attestry_remote::{Bucket, RemoteError, S3Settings, Transit};
use attestry_store::{
    ledger::Head,
    postgres::{Contents, Database},
};
use attestry_vault::{FileKek, KekError, KeyEncryption, local_objects};
use object_store::ObjectStore;

use super::{StartError, make_private};
use crate::{config::Storage, replica::Setting};

/// The stores of an installation. The default is SQLite and the directories of its [`Storage`].
#[derive(Default)]
pub struct Backends {
    pub(super) database: Option<Database>,
    pub(super) vault: Option<Bucket>,
    pub(super) guard: Option<Bucket>,
    pub(super) kek: Option<Kek>,
    pub(super) signing_keys: Option<Arc<attestry_remote::SigningKeys>>,
    pub(super) replica: Setting,
    pub(super) new_log_format: Option<FormatVersion>,
    /// Whether a start must fail instead of creating a log.
    pub(super) refuses_new_log: bool,
    pub(super) workers: attestry_worker::Settings,
    /// Whether security events are written, and to which file instead of standard error.
    pub(super) security_events: Option<Option<std::path::PathBuf>>,
    /// Boxed, because every future of a start holds this struct.
    pub(super) courier: Option<Box<Courier>>,
    instance_credentials: bool,
}

/// Where the key-encryption keys are, if that was specified.
#[derive(Clone)]
pub enum Kek {
    Directory(PathBuf),
    Transit(Arc<Transit>),
}

/// What a bucket is for. Each role can have variables of its own, such as `ATTESTRY_BACKUP_AWS_ACCESS_KEY_ID`.
#[derive(Clone, Copy)]
pub enum BucketRole {
    Vault,
    Guard,
    Backup,
    BackupKeys,
}

/// The same for the replica. `BucketRole` is exhaustive and released, so it cannot get a variant.
pub(crate) const REPLICA_PREFIX: &str = "ATTESTRY_REPLICA_";

impl BucketRole {
    pub const fn prefix(self) -> &'static str {
        match self {
            Self::Vault => "ATTESTRY_VAULT_",
            Self::Guard => "ATTESTRY_GUARD_",
            Self::Backup => "ATTESTRY_BACKUP_",
            Self::BackupKeys => "ATTESTRY_BACKUP_KEYS_",
        }
    }

    /// Whether this is the name of such a variable.
    pub fn has_variable(name: &str) -> bool {
        let roles = [Self::Vault, Self::Guard, Self::Backup, Self::BackupKeys];
        let mut prefixes = roles.map(Self::prefix).into_iter().chain([REPLICA_PREFIX]);
        prefixes.any(|prefix| name.strip_prefix(prefix).is_some_and(S3Settings::is_variable))
    }
}

impl From<Option<Database>> for Backends {
    fn from(database: Option<Database>) -> Self {
        Self::default().with_database(database)
    }
}

impl Backends {
    /// Parses the URLs of the buckets. No request is sent.
    pub fn new(
        vault: Option<&str>,
        guard: Option<&str>,
        kek: Option<Kek>,
        instance_credentials: bool,
    ) -> Result<Self, RemoteError> {
        let mut backends = Self { kek, instance_credentials, ..Self::default() };
        backends.vault = vault
            .map(|url| backends.parse(BucketRole::Vault.prefix(), "--vault", url))
            .transpose()?;
        backends.guard = guard
            .map(|url| backends.parse(BucketRole::Guard.prefix(), "--guard", url))
            .transpose()?;
        if let (Some(vault), Some(guard)) = (&backends.vault, &backends.guard)
            && vault.overlaps(guard)
        {
            return Err(RemoteError::Unsuitable(format!(
                "--vault {vault} and --guard {guard} overlap; give each its own prefix, or better its own bucket"
            )));
        }
        Ok(backends)
    }

    /// Sets the format version of a log that is created in these stores. The default is the latest.
    #[must_use]
    pub fn with_new_log_format(self, version: Option<FormatVersion>) -> Self {
        Self { new_log_format: version, ..self }
    }

    /// Sets where the replica is.
    #[doc(hidden)]
    #[must_use]
    pub fn with_replica(self, replica: Setting) -> Self {
        Self { replica, ..self }
    }

    /// Makes a start fail if the stores have no log yet.
    #[must_use]
    pub fn refusing_new_log(self, refuses_new_log: bool) -> Self {
        Self { refuses_new_log, ..self }
    }

    /// Sets where documents are read. The default is on threads of this process.
    #[doc(hidden)]
    #[must_use]
    pub fn with_workers(self, workers: attestry_worker::Settings) -> Self {
        Self { workers, ..self }
    }

    /// Writes security events to a file, or else to standard error. The default is to write none.
    #[doc(hidden)]
    #[must_use]
    pub fn with_security_events(self, file: Option<std::path::PathBuf>) -> Self {
        Self { security_events: Some(file), ..self }
    }

    /// Sets what sends e-mail, if the listener has no mail settings.
    #[doc(hidden)]
    #[must_use]
    pub fn with_courier(self, courier: Option<Courier>) -> Self {
        Self { courier: courier.map(Box::new), ..self }
    }

    fn parse(&self, prefix: &str, setting: &str, url: &str) -> Result<Bucket, RemoteError> {
        let variable = |name: &str| std::env::var(name).ok();
        let settings = S3Settings::with_overrides(prefix, &variable, self.instance_credentials)?;
        Bucket::new(setting, url, &settings)
    }

    /// A backup prefix, disjoint from the vault and the guard.
    ///
    /// # Errors
    /// The URL or the `AWS_*` variables are invalid.
    pub fn bucket(&self, url: &str) -> Result<Arc<dyn ObjectStore>, RemoteError> {
        Ok(self.bucket_for(BucketRole::Backup.prefix(), url)?.objects())
    }

    pub(super) fn bucket_for(&self, prefix: &str, url: &str) -> Result<Bucket, RemoteError> {
        let bucket = self.parse(prefix, "the S3 URL", url)?;
        match self.vault.iter().chain(&self.guard).find(|used| used.overlaps(&bucket)) {
            Some(used) => Err(RemoteError::Unsuitable(format!(
                "{bucket} overlaps {used}, which the service uses; choose another prefix"
            ))),
            None => Ok(bucket),
        }
    }

    /// The same stores with this database; `None` is SQLite.
    #[must_use]
    pub fn with_database(self, database: Option<Database>) -> Self {
        Self { database, ..self }
    }

    /// The database, unless it is SQLite.
    #[must_use]
    pub const fn database(&self) -> Option<&Database> {
        self.database.as_ref()
    }

    /// Takes the database, to open it.
    pub const fn take_database(&mut self) -> Option<Database> {
        self.database.take()
    }

    /// Whether the vault is in a bucket.
    #[must_use]
    pub const fn has_remote_vault(&self) -> bool {
        self.vault.is_some()
    }

    /// Whether the guard is in a bucket.
    #[must_use]
    pub const fn has_remote_guard(&self) -> bool {
        self.guard.is_some()
    }

    /// Whether the key-encryption keys are in the data directory because nothing else was specified.
    #[must_use]
    pub const fn has_default_kek(&self) -> bool {
        self.kek.is_none()
    }

    /// Whether other machines can reach the vault, the guard and the root key.
    pub const fn are_shared(&self) -> bool {
        self.vault.is_some() && self.guard.is_some() && self.kek.is_some()
    }

    /// Whether there is a ledger, as of when the database was claimed.
    pub(super) fn has_ledger(&self, storage: &Storage) -> bool {
        match (&self.database, std::fs::metadata(storage.ledger())) {
            (Some(database), _) => database.contents() != Contents::Nothing,
            (None, Ok(file)) => file.len() > 0,
            (None, Err(error)) => error.kind() != std::io::ErrorKind::NotFound,
        }
    }

    /// The vault's objects. A missing directory is created.
    ///
    /// # Errors
    /// [`StartError::Directory`], [`StartError::Vault`].
    pub fn objects(&self, storage: &Storage) -> Result<Arc<dyn ObjectStore>, StartError> {
        if let Some(bucket) = &self.vault {
            return Ok(bucket.objects());
        }
        let path = storage.vault();
        make_private(&path)?;
        local_objects(&path).map_err(|source| StartError::Vault { path, source })
    }

    /// The guard of the log whose first origin is `origin`. A directory is created if missing, and locked.
    ///
    /// # Errors
    /// See [`GuardError`].
    pub fn guard(&self, storage: &Storage, origin: &str) -> Result<Arc<dyn Guard>, GuardError> {
        Ok(match &self.guard {
            Some(bucket) => Arc::new(bucket.guard(origin)?),
            None => Arc::new(FileGuard::open(&storage.guard, origin)?),
        })
    }

    /// The guard's recorded head, for this origin or for any. Nothing is written or locked.
    ///
    /// # Errors
    /// See [`GuardError`].
    pub fn remembered(
        &self,
        storage: &Storage,
        origin: Option<&str>,
    ) -> Result<Option<Head>, GuardError> {
        match &self.guard {
            Some(bucket) => bucket.remembered(origin),
            None => guard::remembered(&storage.guard, origin),
        }
    }

    /// Whether there is a guard to open. Nothing is written or locked.
    ///
    /// # Errors
    /// See [`GuardError`].
    pub fn has_guard(&self, storage: &Storage) -> Result<bool, GuardError> {
        match &self.guard {
            Some(bucket) => Ok(bucket.remembered(None)?.is_some()),
            None => Ok(storage.guard.join("head").is_file()),
        }
    }

    /// The key-encryption keys. A missing directory is created.
    ///
    /// # Errors
    /// See [`FileKek::open`].
    pub fn kek(&self, storage: &Storage) -> Result<Arc<dyn KeyEncryption>, KekError> {
        self.kek_or_default(storage).open()
    }

    pub(super) fn kek_or_default(&self, storage: &Storage) -> Kek {
        self.kek.clone().unwrap_or_else(|| Kek::Directory(storage.key_encryption_keys()))
    }

    pub(super) fn transit(&self) -> Option<&Arc<Transit>> {
        match &self.kek {
            Some(Kek::Transit(transit)) => Some(transit),
            _ => None,
        }
    }
}

impl Kek {
    pub(super) fn open(&self) -> Result<Arc<dyn KeyEncryption>, KekError> {
        Ok(match self {
            Self::Directory(directory) => Arc::new(FileKek::open(directory, Arc::new(OsEntropy))?),
            Self::Transit(transit) => Arc::clone(transit) as _,
        })
    }

    /// Checks that it can be used, and returns whether no installation has used it yet. Nothing is written.
    pub(super) async fn is_unused(&self) -> Result<bool, RemoteError> {
        match self {
            Self::Directory(directory) => Ok(!has_key_file(directory)),
            Self::Transit(transit) => transit.check().await,
        }
    }
}

impl std::fmt::Display for Kek {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Directory(directory) => write!(f, "{}", directory.display()),
            Self::Transit(transit) => write!(f, "{transit}"),
        }
    }
}

pub(super) fn has_key_file(directory: &Path) -> bool {
    let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.map(|entry| entry.path()).any(|path| path.extension().is_some_and(|end| end == "key"))
}
