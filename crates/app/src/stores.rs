//! The stores of a running service, on either engine.

use std::sync::Arc;

use attestry_store::{
    files::Files,
    keyring::Keyring,
    ledger::Ledger,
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
            None => Self::Sqlite {
                ledger: Arc::new(SqliteLedger::open(&storage.ledger()).await?),
                keyring: None,
            },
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
        match self {
            Self::Sqlite { keyring, .. } => {
                let opened = Arc::new(SqliteKeyring::open(&storage.keyring()).await?);
                *keyring = Some(Arc::clone(&opened));
                Ok(opened)
            }
            Self::Postgres { stores, .. } => Ok(stores.keyring()),
        }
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
