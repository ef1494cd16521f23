//! The stores of a running service, on either engine.

use std::sync::Arc;

use attestry_log::guard::Guard;
use attestry_platform::keys::LogSigners;
use attestry_proof::size::LeafIndex;
use attestry_store::{
    files::Files,
    keyring::Keyring,
    ledger::{Ledger, StoreError},
    postgres::{self, Database},
    sqlite::{keyring::SqliteKeyring, ledger::SqliteLedger},
};
use attestry_vault::KeyEncryption;
use object_store::ObjectStore;

use super::StartError;
use crate::{
    backends::Backends,
    config::Storage,
    error::start_error,
    replica::{Replica, escrow::Escrow},
};

pub(super) enum Stores {
    Sqlite {
        ledger: Arc<SqliteLedger>,
        keyring: Option<Arc<SqliteKeyring>>,
        replica: Option<Box<Replica>>,
    },
    Postgres {
        stores: postgres::Stores,
        _claim: Box<Database>,
    },
}

impl Stores {
    pub(super) async fn open(
        storage: &Storage,
        database: Option<Database>,
    ) -> Result<Self, StartError> {
        Ok(match database {
            Some(database) => Self::Postgres {
                stores: database.open(&storage.data).await?,
                _claim: Box::new(database),
            },
            None => {
                Box::pin(crate::sqlite_files::check(storage)).await?;
                let ledger = Arc::new(SqliteLedger::open(&storage.ledger()).await?);
                Self::Sqlite { ledger, keyring: None, replica: None }
            }
        })
    }

    pub(super) fn ledger(&self) -> Arc<dyn Ledger> {
        match self {
            Self::Sqlite { ledger, .. } => Arc::clone(ledger) as _,
            Self::Postgres { stores, .. } => stores.ledger(),
        }
    }

    pub(super) fn files(&self) -> Arc<dyn Files> {
        match self {
            Self::Sqlite { ledger, .. } => Arc::new(ledger.files()),
            Self::Postgres { stores, .. } => stores.files(),
        }
    }

    /// A separate step, so that a start that the log refuses creates no keyring file.
    pub(super) async fn open_keyring(
        &mut self,
        storage: &Storage,
    ) -> Result<Arc<dyn Keyring>, StartError> {
        let has_members = !self.ledger().keys(LeafIndex(0), 1).await?.is_empty();
        let keyring: Arc<dyn Keyring> = match self {
            Self::Sqlite { keyring: Some(keyring), .. } => Arc::clone(keyring) as _,
            Self::Sqlite { keyring, .. } => {
                let opened = Arc::new(SqliteKeyring::open(&storage.keyring()).await?);
                *keyring = Some(Arc::clone(&opened));
                opened
            }
            Self::Postgres { stores, .. } => stores.keyring(),
        };
        require_keyring(has_members, !keyring.epoch_samples().await?.is_empty())?;
        Ok(keyring)
    }

    /// Starts the replica, if one is named. Returns the guard to use, whose journals are then replicated too.
    pub(super) async fn replicate(
        &mut self,
        storage: &Storage,
        backends: &Backends,
        signers: &LogSigners,
        guard: Arc<dyn Guard>,
    ) -> Result<Arc<dyn Guard>, StartError> {
        let Some(location) = backends.replica.location() else { return Ok(guard) };
        self.open_keyring(storage).await?;
        let Self::Sqlite { ledger, keyring: Some(keyring), replica } = self else {
            return Ok(guard);
        };
        let started = Replica::start(storage, backends, location, signers, ledger, keyring).await;
        let started = replica.insert(Box::new(started.map_err(start_error)?));
        started.guard(guard, ledger).await.map_err(start_error)
    }

    /// The vault's objects, whose writes reach any replica.
    pub(super) fn replicated_objects(&self, objects: Arc<dyn ObjectStore>) -> Arc<dyn ObjectStore> {
        match self {
            Self::Sqlite { replica: Some(replica), .. } => replica.objects(objects),
            _ => objects,
        }
    }

    /// The key-encryption keys, whose new root keys reach any replica. Open the keyring first.
    pub(super) fn replicated_kek(&self, kek: Arc<dyn KeyEncryption>) -> Arc<dyn KeyEncryption> {
        match self {
            Self::Sqlite { keyring: Some(keyring), .. } => {
                Arc::new(Escrow::depositing(kek, Arc::clone(keyring)))
            }
            _ => kek,
        }
    }

    pub(super) async fn close(self) {
        match self {
            Self::Sqlite { ledger, keyring, replica } => {
                if let Some(replica) = replica {
                    replica.close().await;
                }
                if let Some(keyring) = keyring {
                    keyring.close().await;
                }
                ledger.close().await;
            }
            Self::Postgres { stores, _claim } => stores.close().await,
        }
    }
}

/// A log with members has had a key since its first start. Without one, the keyring is lost, and a start would replace
/// the root key that every copy of the keyring needs.
pub(super) fn require_keyring(has_members: bool, has_keys: bool) -> Result<(), StoreError> {
    if has_keys || !has_members {
        return Ok(());
    }
    let reason = "the keyring (keyring.db on SQLite) is missing or empty, so nothing stored can be decrypted. \
        Put it back, or restore a backup";
    Err(StoreError::unusable(reason.to_owned()))
}
