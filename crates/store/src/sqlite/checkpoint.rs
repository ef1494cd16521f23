//! Keeps write-ahead logs short without making commits wait.
//!
//! Under load, a long log is copied into the database on a second connection while the writer goes on. Copying rarely
//! also writes each page once, however often it changed. The writer then copies the little that came meanwhile, which
//! lets its next transaction start the log over.

use std::time::{Duration, Instant};

use sqlx::{Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};
use tokio::{
    sync::{Mutex, RwLock},
    task::JoinHandle,
};

/// A log of this many pages is copied by the writer itself, if it took longer than [`SLOW`] to grow.
const SHORT_PAGES: i64 = 1_000;
const SLOW: Duration = Duration::from_secs(2);
/// A log of this many pages is copied in the background.
const LONG_PAGES: i64 = 8_000;
/// Past this many pages, each commit copies the log.
pub(super) const PAGES_MAX: i64 = 32_000;
/// Copies in the background before the writer takes over.
const PASSES: usize = 3;
/// Least time between two looks at the log's length.
const LOOK_EVERY: Duration = Duration::from_millis(25);

/// Shared by the copies in the background.
static COPYING: RwLock<()> = RwLock::const_new(());

/// Checkpoints one database.
pub(super) struct Checkpointer {
    options: SqliteConnectOptions,
    state: Mutex<State>,
}

struct State {
    looked: Instant,
    /// When the log was last seen short, or copied.
    short: Instant,
    copying: Option<JoinHandle<()>>,
}

impl Checkpointer {
    pub(super) fn new(options: SqliteConnectOptions) -> Self {
        let now = Instant::now();
        let state = Mutex::new(State { looked: now, short: now, copying: None });
        Self { options: options.create_if_missing(false), state }
    }

    /// Call it between the writer's transactions. What fails is left to [`PAGES_MAX`].
    pub(super) async fn between_writes(&self, writer: &mut SqliteConnection) {
        let mut state = self.state.lock().await;
        let is_due = match &state.copying {
            Some(copying) => copying.is_finished(),
            None if state.looked.elapsed() < LOOK_EVERY => false,
            None => self.look(&mut state, writer).await,
        };
        if is_due {
            let _retried = copy(writer).await;
            (state.copying, state.short) = (None, Instant::now());
        }
    }

    /// Begins to copy a long log. Returns whether the writer should copy a short one.
    async fn look(&self, state: &mut State, writer: &mut SqliteConnection) -> bool {
        let length = sqlx::query_as("PRAGMA wal_checkpoint(NOOP)").fetch_one(writer).await;
        let (_, pages, copied): (i64, i64, i64) = length.unwrap_or_default();
        state.looked = Instant::now();
        if pages < SHORT_PAGES || pages == copied {
            state.short = state.looked;
        } else if pages >= LONG_PAGES || (pages >= 2 * SHORT_PAGES && state.short.elapsed() >= SLOW)
        {
            state.copying = Some(tokio::spawn(copy_beside(self.options.clone())));
        } else {
            return state.short.elapsed() >= SLOW;
        }
        false
    }
}

async fn copy(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    sqlx::query("PRAGMA wal_checkpoint(PASSIVE)").execute(connection).await.map(drop)
}

async fn copy_beside(options: SqliteConnectOptions) {
    let _copying = COPYING.read().await;
    let Ok(mut connection) = SqliteConnection::connect_with(&options).await else { return };
    // Each pass copies what was written during the one before.
    for _ in 0..PASSES {
        let _retried = copy(&mut connection).await;
    }
    let _closed = connection.close().await;
}

/// Copies a long log on another connection, so that emptying it keeps the writer only briefly.
pub(crate) async fn copy_if_long(writer: &sqlx::SqlitePool) -> Result<(), sqlx::Error> {
    let (_, pages, copied): (i64, i64, i64) =
        sqlx::query_as("PRAGMA wal_checkpoint(NOOP)").fetch_one(writer).await?;
    if pages - copied >= SHORT_PAGES {
        copy_beside((*writer.connect_options()).clone().create_if_missing(false)).await;
    }
    Ok(())
}

/// Waits for copies in the background. The last connection to close removes the log.
pub(crate) async fn finished() {
    drop(COPYING.write().await);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        db::Pool,
        sqlite::pool::{PoolRole, open},
    };

    #[tokio::test]
    async fn a_log_starts_over_while_writes_go_on_and_is_gone_after_closing() {
        for pages in [SHORT_PAGES, LONG_PAGES] {
            let directory = tempfile::tempdir().unwrap();
            let writer = open(&directory.path().join("any.db"), PoolRole::Writer).await.unwrap();
            sqlx::query("CREATE TABLE rows (bytes BLOB)").execute(&writer).await.unwrap();
            let mut length = 4096 * pages;
            for written in 1.. {
                let insert = sqlx::query("INSERT INTO rows VALUES (zeroblob(?))");
                insert.bind(std::mem::take(&mut length)).execute(&writer).await.unwrap();
                let noop = sqlx::query_as("PRAGMA wal_checkpoint(NOOP)").fetch_one(&writer);
                let (_, left, _): (i64, i64, i64) = noop.await.unwrap();
                if left < SHORT_PAGES {
                    let count = sqlx::query_scalar("SELECT count(*) FROM rows").fetch_one(&writer);
                    assert_eq!(count.await.ok(), Some(written));
                    break;
                }
                assert!(written < 3_000, "{left} pages are left");
                tokio::time::sleep(LOOK_EVERY).await;
            }
            Pool::from(writer).close().await;
            assert!(!directory.path().join("any.db-wal").exists());
        }
    }
}
