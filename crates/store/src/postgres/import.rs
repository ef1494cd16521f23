//! Copies an installation from SQLite, table by table in key order.
//!
//! The rows that a table already shares with its source are kept, so a copy resumes without a record of its progress,
//! even if the source has changed since. A second pass compares every row.

use std::path::Path;

use sqlx::AssertSqlSafe;

use super::{Database, PostgresError, pools::Role};
use crate::{
    db::{self, Pool, Query, Value},
    keyring::Keyring as _,
    ledger::{Head, StoreError},
    sql::{append::placeholders, keyring::SqlKeyring, ledger::SqlLedger, read},
};

/// Rows that are read, and written in one transaction.
const PAGE: usize = 256;

/// What was copied and found equal.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Imported {
    /// The head that both databases have, and that the copied tiles and entries hash to.
    pub head: Head,
    /// Tables compared.
    pub tables: usize,
    /// Rows compared.
    pub rows: u64,
}

/// Receives the name of the table being copied or compared, and its rows so far.
type Progress<'a> = &'a (dyn Fn(&str, u64) + Sync);

impl Database {
    /// Copies the SQLite ledger and keyring at these paths, and verifies the copy. The database's contents are
    /// [`Import`](super::Contents::Import) until [`Database::finish_import`].
    ///
    /// # Errors
    /// The database holds another log, either side fails, or the copy differs.
    pub async fn import(
        &self,
        ledger: &Path,
        keyring: &Path,
        progress: Progress<'_>,
    ) -> Result<Imported, PostgresError> {
        let (ledger, keyring) = (SqlLedger::open(ledger).await?, SqlKeyring::open(keyring).await?);
        let target = self.pool(Role::Ledger, None);
        let imported = self.copy(&ledger, &keyring, &target, progress).await;
        target.close().await;
        keyring.close().await;
        ledger.close().await;
        imported
    }

    /// Lets a service use the imported log.
    ///
    /// # Errors
    /// The statement fails.
    pub async fn finish_import(&self) -> Result<(), PostgresError> {
        let target = self.pool(Role::Ledger, None);
        let finished = db::query("DELETE FROM pending_import").execute(&target).await.map(drop);
        target.close().await;
        Ok(finished?)
    }

    async fn copy(
        &self,
        ledger: &SqlLedger,
        keyring: &SqlKeyring,
        target: &Pool,
        progress: Progress<'_>,
    ) -> Result<Imported, PostgresError> {
        let head = read::head(&mut *ledger.readers.acquire().await?).await?;
        let head = head.ok_or(read::corrupt("tree head", 0))?;
        self.begin_import(&ledger.readers, target).await?;
        let mut tables = Vec::new();
        for source in [&keyring.readers, &ledger.tokens.writer, &ledger.readers] {
            tables.extend(Table::all_in(source).await?);
        }
        for table in &tables {
            table.copy(target, progress).await?;
        }
        let copied_keyring = SqlKeyring::new(target.clone(), target.clone());
        copied_keyring.note_carried_out(keyring.orders_carried_out().await?).await?;
        let next_id = "SELECT setval(pg_get_serial_sequence('status_checks', 'id'), max(id)) FROM status_checks";
        db::query(next_id).execute(target).await?;

        let mut rows = 0;
        for table in &tables {
            let shared = table.shared_rows(target, progress).await?;
            if !shared.is_whole {
                return Err(PostgresError::Differs(table.name.clone()));
            }
            rows += shared.count;
        }
        if read::edge(&mut *target.acquire().await?, head.size).await?.root() != head.root {
            return Err(read::corrupt("right edge", head.size.0).into());
        }
        Ok(Imported { head, tables: tables.len(), rows })
    }

    async fn begin_import(&self, source: &Pool, target: &Pool) -> Result<(), PostgresError> {
        const FIRST_LEAF: &str = "SELECT leaf_hash FROM entries WHERE leaf_index = 0";
        const BEGIN: &str = "INSERT INTO pending_import (first_leaf)
            SELECT ? WHERE NOT EXISTS (SELECT 1 FROM pending_import) AND NOT EXISTS (SELECT 1 FROM entries)";
        let first_leaf: Vec<u8> = db::query_scalar(FIRST_LEAF).fetch_one(source).await?;
        self.upgrade().await?;
        db::query(BEGIN).bind(&first_leaf).execute(target).await?;
        let pending = db::query_scalar("SELECT first_leaf FROM pending_import");
        let pending: Option<Vec<u8>> = pending.fetch_optional(target).await?;
        if pending == Some(first_leaf) {
            return Ok(());
        }
        let reason =
            "it already holds a log, or part of another log; use an empty database".to_owned();
        Err(PostgresError::Unsuitable { database: self.name.clone(), reason })
    }
}

/// A SQLite table. Its names come from the released schema.
struct Table {
    source: Pool,
    name: String,
    /// Names and declared types; the key's columns come first.
    columns: Vec<(String, String)>,
    key_length: usize,
}

/// The first rows of a table, which both databases have.
struct Shared {
    count: u64,
    /// The last of them; empty if there are none.
    last: Vec<Value>,
    /// Whether neither database has any other row.
    is_whole: bool,
}

impl Table {
    async fn all_in(source: &Pool) -> Result<Vec<Self>, StoreError> {
        // Triggers write to the named tables while others are copied, so those come last.
        const TABLES: &str = "SELECT name FROM sqlite_schema WHERE type = 'table'
            AND name NOT LIKE 'sqlite%' AND name NOT LIKE 'replica%' AND name NOT IN ('_sqlx_migrations', 'pending_steps')
            ORDER BY name IN ('file_notes', 'flagged_files', 'identities', 'provider_sign_ins', 'status_checks'), name";
        const COLUMNS: &str =
            "SELECT name, type, pk FROM pragma_table_info(?) ORDER BY pk = 0, pk, cid";
        let names: Vec<String> = db::query_scalar(TABLES).fetch_all(source).await?;
        let mut tables = Vec::new();
        for name in names {
            let columns: Vec<(String, String, bool)> =
                db::query_as(COLUMNS).bind(&name).fetch_all(source).await?;
            // A table without a declared key is unique in its first column.
            let key_length = columns.iter().filter(|(.., is_key)| *is_key).count().max(1);
            let columns = columns.into_iter().map(|(name, kind, _)| (name, kind)).collect();
            tables.push(Self { source: source.clone(), name, columns, key_length });
        }
        Ok(tables)
    }

    async fn copy(&self, target: &Pool, progress: Progress<'_>) -> Result<(), StoreError> {
        let Shared { mut count, mut last, is_whole } = self.shared_rows(target, progress).await?;
        if is_whole {
            return Ok(());
        }
        self.after(&last, &format!("DELETE FROM {}", self.name), "").execute(target).await?;
        loop {
            let page = self.page(&self.source, &last).await?;
            let Some(end) = page.last() else { return Ok(()) };
            last.clone_from(end);
            count += page.len() as u64;
            let (columns, values) =
                (self.names(self.columns.len()), placeholders(self.columns.len(), page.len()));
            let insert = db::query(AssertSqlSafe(format!(
                "INSERT INTO {} ({columns}) VALUES {values}",
                self.name
            )));
            let insert = page.into_iter().flatten().fold(insert, Query::bind_value);
            insert.execute(target).await?;
            progress(&self.name, count);
        }
    }

    async fn shared_rows(
        &self,
        target: &Pool,
        progress: Progress<'_>,
    ) -> Result<Shared, StoreError> {
        let (mut count, mut last) = (0, Vec::new());
        loop {
            let mut page = self.page(&self.source, &last).await?;
            if page != self.page(target, &last).await? {
                return Ok(Shared { count, last, is_whole: false });
            }
            count += page.len() as u64;
            let Some(end) = page.pop() else { return Ok(Shared { count, last, is_whole: true }) };
            last = end;
            progress(&self.name, count);
        }
    }

    async fn page(&self, pool: &Pool, last: &[Value]) -> Result<Vec<Vec<Value>>, StoreError> {
        let select = format!("SELECT {} FROM {}", self.names(self.columns.len()), self.name);
        let order = format!("ORDER BY {} LIMIT {PAGE}", self.names(self.key_length));
        let mut page = Vec::new();
        for row in self.after(last, &select, &order).fetch_all(pool).await? {
            let values =
                self.columns.iter().enumerate().map(|(column, (_, kind))| match kind.as_str() {
                    "INTEGER" => row.try_get(column).map(Value::Integer),
                    "TEXT" => row.try_get(column).map(Value::Text),
                    _ => row.try_get(column).map(Value::Bytes),
                });
            page.push(values.collect::<Result<Vec<_>, _>>()?);
        }
        Ok(page)
    }

    /// A statement about the rows that follow the row `last`.
    fn after(&self, last: &[Value], start: &str, end: &str) -> Query {
        let condition = match last {
            [] => "TRUE".to_owned(),
            _ => {
                format!("({}) > {}", self.names(self.key_length), placeholders(self.key_length, 1))
            }
        };
        let query = db::query(AssertSqlSafe(format!("{start} WHERE {condition} {end}")));
        last.iter().take(self.key_length).cloned().fold(query, Query::bind_value)
    }

    /// The first `count` columns, as a list.
    fn names(&self, count: usize) -> String {
        let names: Vec<&str> =
            self.columns[..count].iter().map(|(name, _)| name.as_str()).collect();
        names.join(", ")
    }
}
