//! The keyring in a SQLite file of its own.

mod upgrade;

use std::path::Path;

use super::{
    migrations,
    pool::{self, PoolRole},
};
pub use crate::sql::keyring::SqlKeyring as SqliteKeyring;
use crate::{db::Pool, keyring::KeyringError};

impl SqliteKeyring {
    /// Opens or creates the file and brings its schema up to date.
    ///
    /// # Errors
    /// [`KeyringError::Engine`], [`KeyringError::Migration`].
    pub async fn open(path: &Path) -> Result<Self, KeyringError> {
        let pool = pool::open(path, PoolRole::Keyring).await?;
        migrations::keyring().run(&pool).await?;
        upgrade::move_files_keys(&pool).await?;
        Ok(Self::new(Pool::Sqlite(pool.clone()), Pool::Sqlite(pool)))
    }
}
