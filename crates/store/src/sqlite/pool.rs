//! How a SQLite file is opened: the settings that durability rests on.

use std::{path::Path, sync::Arc, time::Duration};

use futures_util::FutureExt as _;
use sqlx::{
    Connection as _, SqliteConnection, SqlitePool,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous},
};

use super::checkpoint::{self, Checkpointer};
use crate::{db::Pool, ledger::StoreError};

/// How long a writer waits for another process before it gives up.
pub(crate) const BUSY_TIMEOUT: Duration = Duration::from_secs(10);

/// Prepared statements kept by a connection: an append has five, one for each number of rows from 1
/// to 64.
const STATEMENTS_KEPT: usize = 512;

/// Rows that a connection's thread reads ahead. When they are not taken, it waits, and a busy runtime takes them late.
const ROWS_AHEAD: usize = 4096;

/// How often it is tried to empty the write-ahead log while others read.
const SETTLE_TRIES: u32 = 50;
const SETTLE_PAUSE: Duration = Duration::from_millis(100);

/// What a pool is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PoolRole {
    /// The one connection that writes; deleted content is overwritten.
    Writer,
    /// Connections that only read.
    Readers {
        /// How many.
        connections: u32,
    },
    /// The keyring: one connection, deleted content overwritten.
    Keyring,
    /// Spent tokens: one connection, little of everything.
    Tokens,
}

/// Opens `path`, creating it if the role may write.
///
/// # Errors
/// Whatever SQLite reports.
pub async fn open(path: &Path, role: PoolRole) -> Result<SqlitePool, sqlx::Error> {
    open_with(path, role, SqliteSynchronous::Full).await
}

/// Opens the writer of a database that is derived from another. A power failure may lose its last commits, in order,
/// but none from before a [`settle`].
pub(super) async fn open_derived(path: &Path) -> Result<SqlitePool, sqlx::Error> {
    open_with(path, PoolRole::Writer, SqliteSynchronous::Normal).await
}

async fn open_with(
    path: &Path,
    role: PoolRole,
    synchronous: SqliteSynchronous,
) -> Result<SqlitePool, sqlx::Error> {
    let options = SqliteConnectOptions::new()
        .filename(path)
        .create_if_missing(!matches!(role, PoolRole::Readers { .. }))
        .journal_mode(SqliteJournalMode::Wal)
        .synchronous(synchronous)
        // On macOS, a plain fsync does not reach the disk.
        .pragma("fullfsync", "on")
        .busy_timeout(BUSY_TIMEOUT)
        .foreign_keys(true)
        .statement_cache_capacity(STATEMENTS_KEPT)
        .row_buffer_size(ROWS_AHEAD)
        .pragma("temp_store", "memory")
        .pragma("wal_autocheckpoint", checkpoint::PAGES_MAX.to_string());
    let is_writer = !matches!(role, PoolRole::Readers { .. });
    let checkpointer = is_writer.then(|| Arc::new(Checkpointer::new(options.clone())));
    // Page caches in KiB, each for one connection.
    let (options, connections) = match role {
        PoolRole::Writer => {
            (options.pragma("cache_size", "-16384").pragma("secure_delete", "on"), 1)
        }
        PoolRole::Keyring => {
            (options.pragma("cache_size", "-4096").pragma("secure_delete", "on"), 1)
        }
        // A reader's cache is emptied by every commit.
        PoolRole::Readers { connections } => {
            (options.pragma("cache_size", "-2048").pragma("query_only", "on"), connections)
        }
        PoolRole::Tokens => (options.pragma("cache_size", "-2048"), 1),
    };
    SqlitePoolOptions::new()
        .max_connections(connections)
        .min_connections(1)
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(false)
        .after_release(move |connection, _| release(connection, checkpointer.clone()).boxed())
        .connect_with(options)
        .await
}

/// The driver's pool of a store that callers know by its SQLite name.
pub(super) fn driver(pool: &Pool) -> &SqlitePool {
    pool.sqlite().unwrap_or_else(|| {
        unreachable!("stores on PostgreSQL leave this crate only as trait objects")
    })
}

/// Returns whether the connection goes back to the pool.
async fn release(
    connection: &mut SqliteConnection,
    checkpointer: Option<Arc<Checkpointer>>,
) -> Result<bool, sqlx::Error> {
    let is_reusable = is_reusable(connection).await?;
    if let Some(checkpointer) = checkpointer.filter(|_| is_reusable) {
        checkpointer.between_writes(connection).await;
    }
    Ok(is_reusable)
}

/// On a full disk or an I/O error SQLite rolls a transaction back by itself. The driver's own rollback then fails, and
/// it believes ever after that the transaction is open. Such a connection is replaced.
async fn is_reusable(connection: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    if connection.is_in_transaction() {
        // A dropped transaction's rollback may still be queued.
        connection.ping().await?;
    }
    Ok(!connection.is_in_transaction())
}

/// Makes sure that nothing deleted is left in the files of a database. Every lesser checkpoint leaves old pages in the log file; readers of one moment can keep it from
/// being emptied.
pub(crate) async fn settle(writer: &Pool) -> Result<(), StoreError> {
    // PostgreSQL has no such step.
    let Some(writer) = writer.sqlite() else { return Ok(()) };
    for _ in 0..SETTLE_TRIES {
        checkpoint::copy_if_long(writer).await?;
        if try_empty_log(&mut *writer.acquire().await?).await? {
            return Ok(());
        }
        tokio::time::sleep(SETTLE_PAUSE).await;
    }
    Err(StoreError::NotSettled)
}

/// Copies the write-ahead log into the database and truncates it. Returns `false` if readers prevented that.
pub(super) async fn try_empty_log(writer: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    let (busy, _, _): (i64, i64, i64) =
        sqlx::query_as("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(writer).await?;
    Ok(busy == 0)
}

/// Adds the remedy to a report of damage in a file that the service can rebuild.
pub(crate) async fn rebuildable<T, E: Into<StoreError>>(
    file: &Path,
    using: impl Future<Output = Result<T, E>>,
) -> Result<T, StoreError> {
    using.await.map_err(Into::into).map_err(|error| match error.is_damaged_file() {
        true => StoreError::unusable(format!(
            "{} is damaged. Delete it while the service is stopped; the next start rebuilds it",
            file.display()
        )),
        false => error,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn commits_are_flushed_to_the_disk_on_every_system() {
        let directory = tempfile::tempdir().unwrap();
        for role in [PoolRole::Writer, PoolRole::Keyring, PoolRole::Tokens] {
            let pool = open(&directory.path().join("any.db"), role).await.unwrap();
            for (pragma, expected) in [("PRAGMA synchronous", 2), ("PRAGMA fullfsync", 1)] {
                let found: i64 = sqlx::query_scalar(pragma).fetch_one(&pool).await.unwrap();
                assert_eq!(found, expected, "{pragma}");
            }
            pool.close().await;
        }
    }
}
