//! The stores of a running service, on either engine.

use std::sync::Arc;

use attestry_proof::size::LeafIndex;
use attestry_store::{
    files::Files,
    keyring::Keyring,
    ledger::{Ledger, StoreError},
    postgres::{self, Database},
    sqlite::{files::SqliteFiles, keyring::SqliteKeyring, ledger::SqliteLedger},
};

use super::StartError;
use crate::config::Storage;

pub(super) enum Stores {
    Sqlite { ledger: Arc<SqliteLedger>, keyring: Option<Arc<SqliteKeyring>> },
    Postgres { stores: postgres::Stores, _claim: Box<Database> },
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
                Self::Sqlite { ledger, keyring: None }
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
            Self::Sqlite { ledger, .. } => {
                Arc::new(SqliteFiles::new(ledger.writer().clone(), ledger.readers().clone()))
            }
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

    pub(super) async fn close(self) {
        match &self {
            Self::Sqlite { ledger, keyring } => {
                if let Some(keyring) = keyring {
                    keyring.close().await;
                }
                ledger.close().await;
            }
            Self::Postgres { stores, .. } => stores.close().await,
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
