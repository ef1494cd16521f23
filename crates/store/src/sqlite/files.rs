//! Records of files in the ledger's SQLite file.

use sqlx::SqlitePool;

use crate::db::Pool;
pub use crate::sql::files::SqlFiles as SqliteFiles;

impl SqliteFiles {
    /// Uses the pools of a database whose schema is up to date.
    #[must_use]
    pub fn new(writer: SqlitePool, readers: SqlitePool) -> Self {
        Self { writer: Pool::from(writer), readers: Pool::from(readers) }
    }
}
