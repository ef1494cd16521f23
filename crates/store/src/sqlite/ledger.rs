//! A ledger in one SQLite file, with the spent tokens and the search index in others beside it.

use std::path::Path;

use sqlx::SqlitePool;

use super::{
    migrations,
    pool::{self, PoolRole},
    search::SearchTerms,
};
pub use crate::sql::ledger::SqlLedger as SqliteLedger;
use crate::{db::Pool, ledger::StoreError, sql::identity::tokens::SpentTokens};

/// Connections that read while the writer writes.
const READERS: u32 = 4;

/// The file of spent tokens.
const TOKENS_FILE: &str = "tokens.db";

impl SqliteLedger {
    /// Opens or creates the file and brings its schema up to date.
    ///
    /// # Errors
    /// [`StoreError`] when the file cannot be opened or is newer than this program.
    pub async fn open(path: &Path) -> Result<Self, StoreError> {
        let writer = pool::open(path, PoolRole::Writer).await?;
        migrations::ledger().run(&writer).await?;
        let readers = pool::open(path, PoolRole::Readers { connections: READERS }).await?;
        let tokens = pool::open(&path.with_file_name(TOKENS_FILE), PoolRole::Tokens).await?;
        migrations::tokens().run(&tokens).await?;
        let tokens = SpentTokens::new(Pool::Sqlite(tokens));
        let search = SearchTerms::beside(path).await?;
        Ok(Self::new(
            Pool::Sqlite(writer),
            Pool::Sqlite(readers),
            tokens,
            search,
            Default::default(),
        ))
    }

    /// The connection pool that writes, for the other stores kept in the same file.
    #[must_use]
    pub fn writer(&self) -> &SqlitePool {
        pool::driver(&self.writer)
    }

    /// The connection pool that reads.
    #[must_use]
    pub fn readers(&self) -> &SqlitePool {
        pool::driver(&self.readers)
    }
}
