//! The stores that the service depends on, and the state of their health checks.
//!
//! A check normally only reads. After a request or a job has failed it writes too, until a write succeeds: a full disk
//! or a missing permission shows in no other way.

use std::{
    error::Error as _,
    sync::atomic::{AtomicBool, Ordering},
    time::{Duration, Instant},
};

use attestry_log::journal::JournalError;
use attestry_store::ledger::StoreError;
use attestry_vault::{KeysError, VaultError};

use crate::ServiceError;

/// A dependency that takes longer counts as failing.
const ANSWER_MAX: Duration = Duration::from_secs(3);
/// How long a remote store's success is reused. Anyone can ask for the health, and requests to a bucket cost money.
const REUSED_FOR: Duration = Duration::from_secs(1);

/// Something outside the process that the service needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Dependency {
    /// The disk of the data directory.
    Disk,
    /// The ledger's and the keyring's database.
    Database,
    /// The guard and its journals.
    Guard,
    /// The store of the encrypted files.
    Vault,
    /// What keeps the root key.
    KeyService,
}

impl Dependency {
    /// Every dependency.
    pub const ALL: [Self; 5] =
        [Self::Disk, Self::Database, Self::Guard, Self::Vault, Self::KeyService];

    /// Its label in metrics.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Disk => "disk",
            Self::Database => "database",
            Self::Guard => "guard",
            Self::Vault => "vault",
            Self::KeyService => "key-service",
        }
    }

    /// What anyone may be told when it fails.
    #[must_use]
    pub const fn failure(self) -> &'static str {
        match self {
            Self::Disk => "the disk is full",
            Self::Database => "the database does not answer",
            Self::Guard => "the guard is unavailable",
            Self::Vault => "the object store (the vault of files) is unavailable",
            Self::KeyService => "the key service is unavailable",
        }
    }

    /// The dependency whose outage this error reports, if it is one.
    #[must_use]
    pub fn behind(error: &ServiceError) -> Option<Self> {
        match error {
            ServiceError::Store(error) => {
                Self::behind_cipher(error).or(error.is_unavailable().then_some(Self::Database))
            }
            ServiceError::Files(error) => error.is_unavailable().then_some(Self::Database),
            ServiceError::Journal(JournalError::Io { .. }) => Some(Self::Guard),
            ServiceError::Vault(error) => Self::behind_vault(error),
            _ => None,
        }
    }

    /// The ledger encrypts some columns, and reports a failure to get their key as its own outage.
    fn behind_cipher(error: &StoreError) -> Option<Self> {
        let mut causes = std::iter::successors(error.source(), |&cause| cause.source());
        let cause = causes.find_map(|cause| cause.downcast_ref::<std::io::Error>()?.get_ref())?;
        match cause.downcast_ref::<KeysError>() {
            Some(error) => ServiceError::is_outage(error).then_some(Self::KeyService),
            None => Self::behind_vault(cause.downcast_ref()?),
        }
    }

    /// As [`Dependency::behind`].
    #[must_use]
    pub fn behind_vault(error: &VaultError) -> Option<Self> {
        let (dependency, is_outage) = match error {
            VaultError::Keyring(error) => (Self::Database, error.is_unavailable()),
            VaultError::Keys(KeysError::Keyring(error)) => (Self::Database, error.is_unavailable()),
            VaultError::Files(error) => (Self::Database, error.is_unavailable()),
            VaultError::Keys(_) => (Self::KeyService, ServiceError::is_outage(error)),
            _ => (Self::Vault, ServiceError::is_outage(error)),
        };
        is_outage.then_some(dependency)
    }
}

/// The checks of all dependencies, in the order of [`Dependency::ALL`].
#[derive(Default)]
pub(crate) struct Health([Check; Dependency::ALL.len()]);

#[derive(Default)]
struct Check {
    must_write: AtomicBool,
    /// When the last probe ended, and whether it passed. Held during a probe, so that callers share one.
    last: tokio::sync::Mutex<Option<(Instant, bool)>>,
}

impl Health {
    /// Makes the next checks write.
    pub(crate) fn suspect_all(&self) {
        self.0.iter().for_each(|check| check.must_write.store(true, Ordering::SeqCst));
    }

    /// Whether a dependency works. `probe` is told whether to write.
    pub(crate) async fn check<F: Future<Output = Result<(), String>>>(
        &self,
        dependency: Dependency,
        probe: impl FnOnce(bool) -> F,
    ) -> bool {
        let (check, asked_at) = (&self.0[dependency as usize], Instant::now());
        let mut last = check.last.lock().await;
        let must_write = check.must_write.load(Ordering::SeqCst);
        let is_reusable =
            !must_write && !matches!(dependency, Dependency::Disk | Dependency::Database);
        if let Some((at, is_up)) = *last
            && (at > asked_at && !(is_up && must_write) || is_reusable && at.elapsed() < REUSED_FOR)
        {
            return is_up;
        }
        let outcome = tokio::time::timeout(ANSWER_MAX, probe(must_write)).await;
        let outcome = outcome.unwrap_or_else(|_| Err("no answer in time".to_owned()));
        if let Err(reason) = &outcome {
            tracing::error!(dependency = dependency.label(), reason, "a health check failed");
        }
        if must_write || outcome.is_err() {
            check.must_write.store(outcome.is_err(), Ordering::SeqCst);
        }
        *last = Some((Instant::now(), outcome.is_ok()));
        outcome.is_ok()
    }
}
