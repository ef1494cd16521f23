//! Reads a few facts from a database that a service may be using. It claims no lock, migrates nothing and creates no file.

use std::path::{Path, PathBuf};

use sqlx::{Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};

use crate::ledger::StoreError;

pub(crate) const LOG_SIZE: &str = "SELECT coalesce(max(size), 0) FROM batches";

async fn number_in(file: &Path, query: &'static str) -> Result<u64, StoreError> {
    let has_companion = |suffix: &str| {
        let mut name = file.as_os_str().to_owned();
        name.push(suffix);
        PathBuf::from(name).exists()
    };
    // Even a read-only connection would create the write-ahead log of a closed database.
    let options = SqliteConnectOptions::new()
        .filename(file)
        .read_only(true)
        .immutable(!has_companion("-wal"));
    let mut connection = SqliteConnection::connect_with(&options).await?;
    let number: i64 = sqlx::query_scalar(query).fetch_one(&mut connection).await?;
    connection.close().await?;
    Ok(number.unsigned_abs())
}

/// The number of entries in a SQLite ledger.
///
/// # Errors
/// The file is missing, or is not a ledger.
pub async fn log_size(ledger: &Path) -> Result<u64, StoreError> {
    number_in(ledger, LOG_SIZE).await
}

/// # Errors
/// The file is missing, or is not a keyring.
pub async fn require_keyring(keyring: &Path) -> Result<(), StoreError> {
    number_in(keyring, "SELECT EXISTS (SELECT 1 FROM submission_keys)").await.map(drop)
}
