//! Moves files keys out of `submission_keys`, where keyrings of schema 1 keep them.

use sqlx::{SqliteConnection, SqlitePool};
use uuid::Uuid;

use crate::keyring::{KeyringError, files_key_id};

/// Rows read at a time.
const PAGE: u32 = 4096;

/// Runs once, in one transaction. Wrapped keys are bound to their id, which stays, so nothing is unwrapped.
pub(super) async fn move_files_keys(pool: &SqlitePool) -> Result<(), KeyringError> {
    const IS_PENDING: &str = "SELECT 1 FROM pending_steps WHERE name = 'move-files-keys'";
    if sqlx::query(IS_PENDING).fetch_optional(pool).await?.is_none() {
        return Ok(());
    }
    let mut transaction = pool.begin_with("BEGIN IMMEDIATE").await?;
    let mut after = 0_i64;
    loop {
        const NEXT: &str =
            "SELECT rowid, subject FROM submission_keys WHERE rowid > ? ORDER BY rowid LIMIT ?";
        let page: Vec<(i64, Vec<u8>)> =
            sqlx::query_as(NEXT).bind(after).bind(PAGE).fetch_all(&mut *transaction).await?;
        let Some((last, _)) = page.last() else { break };
        after = *last;
        // A malformed id stays where it is, for `fsck` to report.
        for subject in page.iter().filter_map(|(_, subject)| Uuid::from_slice(subject).ok()) {
            move_key(&mut transaction, files_key_id(subject)).await?;
        }
    }
    const DONE: &str = "DELETE FROM pending_steps WHERE name = 'move-files-keys'";
    sqlx::query(DONE).execute(&mut *transaction).await?;
    Ok(transaction.commit().await?)
}

async fn move_key(connection: &mut SqliteConnection, id: Uuid) -> Result<(), sqlx::Error> {
    const COPY: &str = "INSERT OR IGNORE INTO files_keys (subject, epoch, wrapped)
        SELECT subject, epoch, wrapped FROM submission_keys WHERE subject = ?";
    // If someone uploaded files under this id, the row is that submission's key too, and it keeps a copy.
    const REMOVE: &str = "DELETE FROM submission_keys WHERE subject = ?1
        AND NOT EXISTS (SELECT 1 FROM object_keys WHERE subject = ?1)
        AND NOT EXISTS (SELECT 1 FROM submission_keys WHERE subject = ?2)
        AND NOT EXISTS (SELECT 1 FROM files_keys WHERE subject = ?2)";
    let copied = sqlx::query(COPY).bind(&id.as_bytes()[..]).execute(&mut *connection).await?;
    if copied.rows_affected() > 0 {
        let its_files_key = files_key_id(id);
        let remove = sqlx::query(REMOVE).bind(&id.as_bytes()[..]);
        remove.bind(&its_files_key.as_bytes()[..]).execute(connection).await?;
    }
    Ok(())
}
