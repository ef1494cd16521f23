//! The keyring in a SQLite file of its own.

mod upgrade;

use std::path::Path;

use super::{
    migrations,
    pool::{self, PoolRole},
};
pub use crate::sql::keyring::SqlKeyring as SqliteKeyring;
use crate::{
    db::{DirectReads, Pool},
    keyring::KeyringError,
    replica::{Database, capture::Capture},
};

impl SqliteKeyring {
    /// Replicates a key together with its wrapped form, if there is a replica. Call it before the wrapped form is stored.
    ///
    /// # Errors
    /// The database or the replica fails.
    #[doc(hidden)]
    pub async fn escrow(&self, wrapped: &[u8], key: &[u8]) -> Result<(), KeyringError> {
        let mut session = self.writer.begin().await?;
        if let Some(recording) = session.recording() {
            recording.add_key(wrapped, key);
        }
        Ok(session.commit().await?)
    }

    /// Opens or creates the file and brings its schema up to date.
    ///
    /// # Errors
    /// [`KeyringError::Engine`], [`KeyringError::Migration`].
    pub async fn open(path: &Path) -> Result<Self, KeyringError> {
        let pool = pool::open(path, PoolRole::Keyring).await?;
        migrations::keyring().run(&pool).await?;
        upgrade::move_files_keys(&pool).await?;
        let capture = Capture::of(Database::Keyring, &pool).await?;
        let readers = Pool::Sqlite(pool.clone(), None, Some(DirectReads::of(path)));
        Ok(Self::new(Pool::Sqlite(pool, Some(capture), None), readers))
    }
}
