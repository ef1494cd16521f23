//! Replicates each new root key. The key-encryption key that wraps it may be lost with the machine, and a key service
//! would not export it.

use std::{collections::HashMap, io, sync::Arc};

use attestry_store::{
    keyring::{Epoch, tree::ROOT_ID},
    sqlite::keyring::SqliteKeyring,
};
use attestry_vault::{DataKey, KekError, KeyEncryption};
use futures_util::future::BoxFuture;
use zeroize::Zeroizing;

/// Key-encryption keys, and their relation to the replica.
pub struct Escrow {
    kek: Arc<dyn KeyEncryption>,
    role: Role,
}

enum Role {
    /// The live keys. A root key is queued in this keyring before its wrapped form can be stored.
    Deposit(Arc<SqliteKeyring>),
    /// A backup's keys. They also open the wrapped forms that a replay found.
    Withdraw(HashMap<Vec<u8>, Zeroizing<Vec<u8>>>),
}

impl Escrow {
    pub const fn depositing(kek: Arc<dyn KeyEncryption>, keyring: Arc<SqliteKeyring>) -> Self {
        Self { kek, role: Role::Deposit(keyring) }
    }

    pub const fn holding(
        kek: Arc<dyn KeyEncryption>,
        keys: HashMap<Vec<u8>, Zeroizing<Vec<u8>>>,
    ) -> Self {
        Self { kek, role: Role::Withdraw(keys) }
    }
}

impl KeyEncryption for Escrow {
    fn wrap_key<'a>(
        &'a self,
        epoch: Epoch,
        key_id: &'a [u8],
        data_key: &'a [u8; 32],
    ) -> BoxFuture<'a, Result<Vec<u8>, KekError>> {
        Box::pin(async move {
            let wrapped = self.kek.wrap_key(epoch, key_id, data_key).await?;
            if let Role::Deposit(keyring) = &self.role
                && key_id == ROOT_ID.as_bytes()
            {
                keyring.escrow(&wrapped, data_key).await.map_err(|error| KekError::Io {
                    path: "keyring.db".into(),
                    source: io::Error::new(io::ErrorKind::NotConnected, error),
                })?;
            }
            Ok(wrapped)
        })
    }

    fn unwrap_key<'a>(
        &'a self,
        epoch: Epoch,
        key_id: &'a [u8],
        wrapped: &'a [u8],
    ) -> BoxFuture<'a, Result<DataKey, KekError>> {
        if let Role::Withdraw(keys) = &self.role
            && let Some(key) = keys.get(wrapped).and_then(|key| key.as_slice().try_into().ok())
        {
            return Box::pin(std::future::ready(Ok(DataKey::new(key))));
        }
        self.kek.unwrap_key(epoch, key_id, wrapped)
    }

    fn current_epoch(&self) -> BoxFuture<'_, Result<Epoch, KekError>> {
        self.kek.current_epoch()
    }

    fn epochs(&self) -> BoxFuture<'_, Result<Vec<Epoch>, KekError>> {
        self.kek.epochs()
    }

    fn new_epoch(&self) -> BoxFuture<'_, Result<Epoch, KekError>> {
        self.kek.new_epoch()
    }

    fn destroy_epoch(&self, epoch: Epoch) -> BoxFuture<'_, Result<(), KekError>> {
        self.kek.destroy_epoch(epoch)
    }

    fn refresh(&self) -> BoxFuture<'_, Result<(), KekError>> {
        self.kek.refresh()
    }

    fn probe(&self) -> BoxFuture<'_, Result<(), KekError>> {
        self.kek.probe()
    }
}
