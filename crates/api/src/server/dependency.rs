//! The stores and services whose outage a response or a health check can name.

use std::{error::Error, io};

use attestry_vault::{KeysError, VaultError};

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
    /// The replica of a service on SQLite.
    Replica,
}

impl Dependency {
    /// Every dependency.
    pub const ALL: [Self; 6] =
        [Self::Disk, Self::Database, Self::Guard, Self::Vault, Self::KeyService, Self::Replica];

    /// Its label in metrics.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Disk => "disk",
            Self::Database => "database",
            Self::Guard => "guard",
            Self::Vault => "vault",
            Self::KeyService => "key-service",
            Self::Replica => "replica",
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
            Self::Replica => "the replica is unavailable",
        }
    }

    /// The dependency whose outage this error reports, if it is one.
    #[must_use]
    pub fn behind(error: &impl Outage) -> Option<Self> {
        error.dependency()
    }

    /// As [`Dependency::behind`].
    #[must_use]
    pub fn behind_vault(error: &VaultError) -> Option<Self> {
        let (dependency, is_outage) = match error {
            VaultError::Keyring(error) => (Self::Database, error.is_unavailable()),
            VaultError::Keys(KeysError::Keyring(error)) => (Self::Database, error.is_unavailable()),
            VaultError::Files(error) => (Self::Database, error.is_unavailable()),
            VaultError::Keys(_) => (Self::KeyService, is_outage(error)),
            _ => (Self::Vault, is_outage(error)),
        };
        is_outage.then_some(dependency)
    }
}

/// An error that can report an outage. The service implements it for `ServiceError`.
pub trait Outage {
    /// The dependency that failed, if any did.
    fn dependency(&self) -> Option<Dependency>;
}

/// Whether a remote store is unreachable. It then fails with an I/O error of kind `NotConnected` as a cause.
#[must_use]
pub fn is_outage(error: &(dyn Error + 'static)) -> bool {
    std::iter::successors(Some(error), |&error| error.source())
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| cause.kind() == io::ErrorKind::NotConnected)
}
