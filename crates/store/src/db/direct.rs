//! Runs SQLite reads without sqlx's thread for each connection.
//!
//! sqlx hands each statement to that thread and back, which costs several times as much as a lookup by key. A single read
//! therefore runs on the caller's thread; if it turns out to be long, or fails for any reason, it is abandoned here and left to
//! sqlx. The reads of a [set](super::sets) run together on a blocking thread.

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU32, Ordering},
    },
    time::Duration,
};

use rusqlite::{
    OpenFlags,
    types::{ToSqlOutput, Value as Cell, ValueRef},
};
use sqlx::Error;
use tokio::sync::Semaphore;

use super::{
    Columns, Row, Value, dialect,
    query::{Statement, Wanted},
};

/// Instructions of SQLite's virtual machine between two looks at a read's budget.
const INSTRUCTIONS_PER_TICK: i32 = 100;
/// The budget of one read: enough for about a hundred rows.
const TICKS_MAX: u32 = 30;
const BYTES_MAX: usize = 256 << 10;
const CONNECTIONS_MAX: usize = 4;
/// Sets that read at the same time. Each may open a connection beyond [`CONNECTIONS_MAX`].
const SETS_MAX: u32 = 3;
const STATEMENTS_KEPT: usize = 256;

/// Read-only connections to one database, opened when they are needed.
#[derive(Debug)]
pub(crate) struct DirectReads {
    path: PathBuf,
    state: Mutex<State>,
    sets: Arc<Semaphore>,
}

#[derive(Debug, Default)]
struct State {
    idle: Vec<Reader>,
    open: usize,
    is_closed: bool,
}

#[derive(Debug)]
struct Reader {
    connection: rusqlite::Connection,
    ticks_left: Arc<AtomicU32>,
}

impl DirectReads {
    pub(crate) fn of(path: &Path) -> Arc<Self> {
        Arc::new(Self {
            path: path.to_owned(),
            state: Mutex::default(),
            sets: Arc::new(Semaphore::new(SETS_MAX as usize)),
        })
    }

    /// The rows of a read, or `None` if it has to run on a connection's thread.
    pub(super) fn read(&self, statement: &Statement, wanted: Wanted) -> Option<Vec<Row>> {
        let reader = self.take(CONNECTIONS_MAX)?;
        let rows = reader.read(std::slice::from_ref(statement), wanted, (TICKS_MAX, BYTES_MAX));
        self.put_back(reader);
        rows?.pop()
    }

    /// The rows of each of these reads, which all have the same SQL. It is prepared once, and runs in one transaction.
    pub(super) async fn read_all(
        self: &Arc<Self>,
        statements: Vec<Statement>,
        wanted: Wanted,
    ) -> Result<Vec<Vec<Row>>, Error> {
        let turn = Arc::clone(&self.sets).acquire_owned().await.or(Err(Error::PoolClosed))?;
        let this = Arc::clone(self);
        let read = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            let reader = this.take(usize::MAX).ok_or(Error::PoolClosed)?;
            let rows = reader.read_together(&statements, wanted);
            this.put_back(reader);
            rows.ok_or_else(|| Error::Protocol("the reads of a set failed".to_owned()))
        });
        read.await.or(Err(Error::WorkerCrashed))?
    }

    /// Waits for the sets that are reading, so that the writer is the last to close.
    pub(super) async fn close(&self) {
        *self.state() = State { is_closed: true, ..State::default() };
        drop(self.sets.acquire_many(SETS_MAX).await);
    }

    fn take(&self, open_max: usize) -> Option<Reader> {
        let mut state = self.state();
        if state.idle.is_empty() && !state.is_closed && state.open < open_max {
            let reader = Reader::open(&self.path).ok()?;
            state.open += 1;
            return Some(reader);
        }
        state.idle.pop()
    }

    fn put_back(&self, reader: Reader) {
        let mut state = self.state();
        // One that is still in a transaction would never see a later commit.
        if reader.connection.is_autocommit() && !state.is_closed {
            state.idle.push(reader);
        } else {
            state.open = state.open.saturating_sub(1);
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Reader {
    fn open(path: &Path) -> rusqlite::Result<Self> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let mut connection = rusqlite::Connection::open_with_flags(path, flags)?;
        connection.busy_timeout(Duration::ZERO)?;
        connection.set_prepared_statement_cache_capacity(STATEMENTS_KEPT);
        connection.execute_batch("PRAGMA cache_size = -1024; PRAGMA temp_store = memory")?;
        let ticks_left = Arc::new(AtomicU32::new(u32::MAX));
        let ticks = Arc::clone(&ticks_left);
        let is_spent = move || ticks.fetch_sub(1, Ordering::Relaxed) == 0;
        connection.progress_handler(INSTRUCTIONS_PER_TICK, Some(is_spent))?;
        Ok(Self { connection, ticks_left })
    }

    fn read_together(&self, statements: &[Statement], wanted: Wanted) -> Option<Vec<Vec<Row>>> {
        self.ticks_left.store(u32::MAX, Ordering::Relaxed);
        let _transaction = self.connection.unchecked_transaction().ok()?;
        self.read(statements, wanted, (u32::MAX, usize::MAX))
    }

    /// Runs statements with the same SQL, within a budget of ticks and of bytes.
    fn read(
        &self,
        statements: &[Statement],
        wanted: Wanted,
        (ticks, mut room): (u32, usize),
    ) -> Option<Vec<Vec<Row>>> {
        // Preparing may load the schema, which must not be interrupted.
        self.ticks_left.store(u32::MAX, Ordering::Relaxed);
        let sql = dialect::for_sqlite(statements.first()?.sql.clone());
        let mut prepared = self.connection.prepare_cached(sql.as_str()).ok()?;
        self.ticks_left.store(ticks, Ordering::Relaxed);
        let (mut results, mut names) = (Vec::with_capacity(statements.len()), None);
        for statement in statements {
            bind(&mut prepared, &statement.values)?;
            let (mut found, mut rows) = (prepared.raw_query(), Vec::new());
            while let Some(row) = found.next().ok()? {
                let names: &Arc<[String]> = names.get_or_insert_with(|| {
                    row.as_ref().column_names().map(str::to_owned).collect()
                });
                let cells = cells_of(row, names.len(), &mut room)?;
                rows.push(Row(Arc::new(DirectRow { names: Arc::clone(names), cells })));
                if wanted == Wanted::FirstRow {
                    break;
                }
            }
            results.push(rows);
        }
        metrics::counter!("attestry_sql_statements_total").increment(1);
        tracing::debug!(target: "sqlx::direct", statement = sql.as_str(), times = results.len());
        Some(results)
    }
}

fn bind(prepared: &mut rusqlite::Statement<'_>, values: &[Value]) -> Option<()> {
    for (at, value) in values.iter().enumerate().take(prepared.parameter_count()) {
        let value = match value {
            Value::Integer(integer) => integer.map(ValueRef::Integer),
            Value::Text(text) => text.as_ref().map(|it| ValueRef::Text(it.as_bytes())),
            Value::Bytes(bytes) => bytes.as_deref().map(ValueRef::Blob),
        };
        let value = ToSqlOutput::Borrowed(value.unwrap_or(ValueRef::Null));
        prepared.raw_bind_parameter(at + 1, value).ok()?;
    }
    Some(())
}

/// Copies a row, and takes its bytes from `room`.
fn cells_of(row: &rusqlite::Row<'_>, columns: usize, room: &mut usize) -> Option<Vec<Cell>> {
    let mut cells = Vec::with_capacity(columns);
    for column in 0..columns {
        cells.push(match row.get_ref(column).ok()? {
            ValueRef::Null => Cell::Null,
            ValueRef::Integer(integer) => Cell::Integer(integer),
            ValueRef::Real(_) => return None,
            ValueRef::Text(text) => {
                *room = room.checked_sub(text.len())?;
                Cell::Text(str::from_utf8(text).ok()?.to_owned())
            }
            ValueRef::Blob(bytes) => {
                *room = room.checked_sub(bytes.len())?;
                Cell::Blob(bytes.to_vec())
            }
        });
    }
    Some(cells)
}

/// As in sqlx, NULL reads as an empty value of any type, and text also as bytes.
struct DirectRow {
    names: Arc<[String]>,
    cells: Vec<Cell>,
}

impl DirectRow {
    fn cell(&self, index: usize) -> Result<&Cell, Error> {
        self.cells.get(index).ok_or(Error::ColumnIndexOutOfBounds { index, len: self.cells.len() })
    }
}

fn mismatch(column: usize) -> Error {
    Error::Decode(format!("column {column} has another type").into())
}

impl Columns for DirectRow {
    fn position(&self, name: &str) -> Result<usize, Error> {
        let found = self.names.iter().rposition(|it| it == name);
        found.ok_or_else(|| Error::ColumnNotFound(name.to_owned()))
    }

    fn is_null(&self, column: usize) -> Result<bool, Error> {
        Ok(*self.cell(column)? == Cell::Null)
    }

    fn integer(&self, column: usize) -> Result<i64, Error> {
        match self.cell(column)? {
            Cell::Null => Ok(0),
            Cell::Integer(integer) => Ok(*integer),
            _ => Err(mismatch(column)),
        }
    }

    fn text(&self, column: usize) -> Result<&str, Error> {
        match self.cell(column)? {
            Cell::Null => Ok(""),
            Cell::Text(text) => Ok(text),
            _ => Err(mismatch(column)),
        }
    }

    fn bytes(&self, column: usize) -> Result<&[u8], Error> {
        match self.cell(column)? {
            Cell::Blob(bytes) => Ok(bytes),
            _ => self.text(column).map(str::as_bytes),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        db::{self, Pool},
        sqlite::pool::{PoolRole, open},
    };

    #[tokio::test]
    async fn a_short_read_sees_the_last_commit_and_any_other_is_left_to_the_pool() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("any.db");
        let writer = Pool::from(open(&path, PoolRole::Writer).await.unwrap());
        db::query("CREATE TABLE t (n INTEGER, s TEXT, b BLOB)").execute(&writer).await.unwrap();
        let direct = DirectReads::of(&path);
        type Values = (Option<i64>, Option<String>, Option<Vec<u8>>);
        let values = |rows: &[Row]| -> Vec<Values> {
            let value = |it: &Row| {
                (it.try_get("n").unwrap(), it.try_get(1).unwrap(), it.try_get(2).unwrap())
            };
            rows.iter().map(value).collect()
        };
        for (number, row) in
            ["-5, 'a' || char(0) || 'é', x'00ff'", "0, '', x''", "NULL, NULL, NULL"]
                .iter()
                .enumerate()
        {
            let insert = sqlx::AssertSqlSafe(format!("INSERT INTO t VALUES ({row})"));
            db::query(insert).execute(&writer).await.unwrap();
            let query = || {
                db::query("SELECT * FROM t WHERE ?2 = x'' LIMIT ?1").bind(9).bind(Vec::<u8>::new())
            };
            let rows = direct.read(&query().statement, Wanted::AllRows).unwrap();
            assert_eq!(rows.len(), number + 1);
            assert_eq!(values(&rows), values(&query().fetch_all(&writer).await.unwrap()));
            assert_eq!(direct.read(&query().statement, Wanted::FirstRow).unwrap().len(), 1);
        }
        let is_read =
            |sql: &'static str| direct.read(&db::query(sql).statement, Wanted::AllRows).is_some();
        for sql in [
            "WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up) SELECT max(n) FROM up",
            "SELECT zeroblob(300000)",
            "SELECT * FROM missing",
            "DELETE FROM t",
        ] {
            assert!(!is_read(sql) && is_read("SELECT n FROM t"), "{sql}");
        }
        crate::sqlite::pool::settle(&writer).await.unwrap();
        direct.close().await;
        assert!(!is_read("SELECT n FROM t"));
        writer.close().await;
        assert!(!directory.path().join("any.db-wal").exists());
    }
}
