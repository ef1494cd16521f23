//! Copies of a running service's ledger and keyring, as SQLite files whatever the engine.
//!
//! A copy is built from rows, so it has no deleted bytes. The ledger is never newer than the keyring, because keys
//! are written before the records that need them.

use std::path::Path;

use sqlx::{Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};

use crate::{db, ledger::StoreError, sql::ledger::SqlLedger};

/// Copies a SQLite database in one read transaction. `to` must not exist.
///
/// # Errors
/// Whatever SQLite reports.
pub async fn copy_sqlite(from: &Path, to: &Path) -> Result<(), StoreError> {
    let options = SqliteConnectOptions::new().filename(from).read_only(true);
    let mut source = SqliteConnection::connect_with(&options).await?;
    let target = to.as_os_str().as_encoded_bytes().to_vec();
    let copied = sqlx::query("VACUUM INTO CAST(? AS TEXT)").bind(target).execute(&mut source).await;
    source.close().await?;
    Ok(copied.map(drop)?)
}

/// Ends the sessions in a copy. Signing out is not logged, so a restore could not tell which of them still count.
///
/// # Errors
/// Whatever SQLite reports.
pub async fn end_sessions(copy: &SqlLedger) -> Result<(), StoreError> {
    Ok(db::query("DELETE FROM sessions").execute(&copy.writer).await.map(drop)?)
}
