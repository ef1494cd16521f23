//! Records the writes of a transaction, and queues them when it commits.

use std::sync::{
    Arc, Mutex, PoisonError, Weak,
    atomic::{AtomicBool, Ordering},
};

use sqlx::{Error, Sqlite, SqliteConnection, SqlitePool, Transaction};

use super::{Database, Link, record::Writer, signed};
use crate::db::Value;

/// How the writes to one database are captured. That depends on the database alone, so that a command which has no
/// shipper still queues what it writes.
#[derive(Debug)]
pub(crate) struct Capture {
    database: Database,
    schema: i64,
    is_active: AtomicBool,
    link: Mutex<Weak<Link>>,
}

impl Capture {
    /// For a database whose schema is up to date.
    pub async fn of(database: Database, writer: &SqlitePool) -> Result<Arc<Self>, Error> {
        const SQL: &str =
            "SELECT max(version), EXISTS (SELECT 1 FROM replica_state) FROM _sqlx_migrations";
        let (schema, is_active): (i64, bool) = sqlx::query_as(SQL).fetch_one(writer).await?;
        let is_active = AtomicBool::new(is_active);
        Ok(Arc::new(Self { database, schema, is_active, link: Mutex::default() }))
    }

    pub fn is_active(&self) -> bool {
        self.is_active.load(Ordering::Acquire)
    }

    pub(super) fn attach(&self, link: &Arc<Link>) {
        *self.link.lock().unwrap_or_else(PoisonError::into_inner) = Arc::downgrade(link);
        self.is_active.store(true, Ordering::Release);
    }

    pub fn link(&self) -> Option<Arc<Link>> {
        self.link.lock().unwrap_or_else(PoisonError::into_inner).upgrade()
    }
}

/// Whether a statement may change the database. A read that is taken for a write only costs space.
pub(crate) fn is_write(sql: &str) -> bool {
    let mut words = sql.split(|it: char| !it.is_ascii_alphabetic()).filter(|it| !it.is_empty());
    match words.next() {
        Some("SELECT") => false,
        Some("WITH") => words.any(|word| {
            ["INSERT", "UPDATE", "DELETE", "REPLACE"].iter().any(|it| word.eq_ignore_ascii_case(it))
        }),
        Some("PRAGMA") => sql.contains('='),
        _ => true,
    }
}

/// The writes of an open transaction.
pub(crate) struct Recording {
    capture: Arc<Capture>,
    record: Writer,
    /// Where the running statement begins in the record.
    running: Option<usize>,
    /// Whether a statement was abandoned while it ran, so that its effect is unknown.
    is_interrupted: bool,
    has_changes: bool,
    is_upkeep: bool,
}

impl Recording {
    pub fn new(capture: Arc<Capture>) -> Self {
        let record = Writer::new(capture.schema);
        Self {
            capture,
            record,
            running: None,
            is_interrupted: false,
            has_changes: false,
            is_upkeep: false,
        }
    }

    pub fn begin_statement(&mut self, sql: &str, values: &[Value]) {
        self.is_interrupted |= self.running.replace(self.record.length()).is_some();
        self.record.begin_statement(sql, values);
    }

    /// `rows` is the number of changed rows, if that is known.
    pub fn end_statement(&mut self, rows: Option<u64>) {
        self.running = None;
        self.has_changes |= rows != Some(0);
        self.record.end_statement(rows);
    }

    /// SQLite undoes a statement that fails.
    pub fn discard_statement(&mut self) {
        if let Some(start) = self.running.take() {
            self.record.truncate(start);
        }
    }

    pub fn add_key(&mut self, wrapped: &[u8], key: &[u8]) {
        self.has_changes = true;
        self.record.key(wrapped, key);
    }

    /// Commits even without changes of its own, and during an outage. Shipping needs that to recover.
    pub(super) const fn mark_as_upkeep(&mut self) {
        (self.has_changes, self.is_upkeep) = (true, true);
    }

    pub async fn commit(
        mut self,
        mut transaction: Transaction<'static, Sqlite>,
    ) -> Result<(), Error> {
        if self.is_interrupted || self.running.is_some() {
            return Err(Error::Protocol("a statement of the transaction was interrupted".into()));
        }
        if !self.has_changes {
            // An ignored insert can still advance a counter, which the replica would miss.
            return transaction.rollback().await;
        }
        let database = self.capture.database;
        let Some(link) = self.capture.link() else {
            enqueue(&mut transaction, database, &self.record, (0, 0)).await?;
            return transaction.commit().await;
        };
        if !self.is_upkeep {
            link.require_available()?;
        }
        let mut journaled = None;
        if database == Database::Ledger {
            journaled = self.copy_journal(&link, &mut transaction).await?;
        }
        let (segment, shipped) = link.shipped();
        let trim = (segment, shipped[database as usize]);
        let sequence = enqueue(&mut transaction, database, &self.record, trim).await?;
        let committing = sequence.map(|sequence| link.begin_commit(database, sequence));
        // A task, so that the shipper learns the outcome even if the caller is canceled.
        let commit = tokio::spawn(async move {
            transaction.commit().await?;
            drop(committing);
            if let Some(position) = journaled {
                link.forget_journal(position);
            }
            Ok(())
        });
        commit.await.map_err(|_| Error::WorkerCrashed)?
    }

    /// Stores what the guard's journals have gained, so that no later write is replicated without it. Returns the last position.
    async fn copy_journal(
        &mut self,
        link: &Link,
        connection: &mut SqliteConnection,
    ) -> Result<Option<u64>, Error> {
        const SQL: &str = "INSERT OR IGNORE INTO replica_journals VALUES (?, ?)";
        let mut last = None;
        for (position, record) in link.uncopied_journal() {
            let insert = sqlx::query(SQL).bind(signed(position)).bind(&record);
            let rows = insert.execute(&mut *connection).await?.rows_affected();
            let values = [Value::Integer(Some(signed(position))), Value::Bytes(Some(record))];
            self.begin_statement(SQL, &values);
            self.end_statement(Some(rows));
            last = Some(position);
        }
        Ok(last)
    }
}

/// Queues a record, and drops the rows up to a sequence number that this segment has shipped. Returns the record's
/// number, or `None` before the first backup.
pub(super) async fn enqueue(
    connection: &mut SqliteConnection,
    database: Database,
    record: &Writer,
    (segment, shipped): (u64, u64),
) -> Result<Option<u64>, Error> {
    const NEXT: &str = "UPDATE replica_state SET sequence = sequence + 1, segment = max(segment, ?)
        WHERE recipient IS NOT NULL RETURNING chain, sequence, recipient";
    const QUEUE: &str =
        "DELETE FROM replica_queue WHERE sequence <= ?; INSERT INTO replica_queue VALUES (?, ?)";
    let next = sqlx::query_as::<_, (Vec<u8>, u64, Vec<u8>)>(NEXT).bind(signed(segment));
    let Some((chain, sequence, recipient)) = next.fetch_all(&mut *connection).await?.pop() else {
        return Ok(None);
    };
    let sealed = record.seal(&chain, database, sequence, recipient)?;
    let queue = sqlx::query(QUEUE).bind(signed(shipped)).bind(signed(sequence)).bind(sealed);
    queue.execute(connection).await?;
    Ok(Some(sequence))
}

#[cfg(test)]
mod tests {
    use super::is_write;

    #[test]
    fn only_certain_reads_are_left_out() {
        for read in [
            " SELECT updated FROM t",
            "WITH given AS (VALUES (1)) SELECT * FROM given",
            "PRAGMA user_version",
            "PRAGMA wal_checkpoint(TRUNCATE)",
        ] {
            assert!(!is_write(read), "{read}");
        }
        for write in [
            "WITH given AS (SELECT 1)\ndelete FROM t",
            "PRAGMA user_version = 3",
            "-- a comment\nUPDATE t SET a = 1",
            "INSERT INTO t SELECT 1",
        ] {
            assert!(is_write(write), "{write}");
        }
    }
}
