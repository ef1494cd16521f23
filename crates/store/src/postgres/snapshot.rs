//! Copies the ledger and keyring of a database that is in use to SQLite files.

use std::path::Path;

use futures_util::{StreamExt as _, TryStreamExt as _};
use sqlx::{AssertSqlSafe, Connection as _, PgConnection, postgres::PgRow};

use super::{Address, Contents, PostgresError, needs_upgrade, schema};
use crate::{
    db::{self, Columns, Pool, Value},
    keyring::Keyring as _,
    sql::{append::placeholders, keyring::SqlKeyring, ledger::SqlLedger},
};

/// Rows inserted by one statement.
const PAGE: usize = 256;

impl Address {
    /// Tells every node that a backup was taken at this Unix time.
    ///
    /// # Errors
    /// The database is unreachable, or the user cannot write to it.
    pub async fn note_backup(&self, at: i64) -> Result<(), PostgresError> {
        const NOTE: &str = "INSERT INTO cluster_changes VALUES ('backup', $1)
            ON CONFLICT (name) DO UPDATE SET value = excluded.value";
        sqlx::query(NOTE).bind(at).execute(&mut self.connect().await?).await?;
        Ok(())
    }

    /// Copies one snapshot into new files at these paths. It takes no lock, and works on a standby too.
    ///
    /// # Errors
    /// The database holds no log of this version, or either side fails.
    pub async fn snapshot(&self, ledger: &Path, keyring: &Path) -> Result<(), PostgresError> {
        match self.copy_snapshot(ledger, keyring).await {
            Ok(()) => Ok(()),
            Err(error) => Err(self.blame_pooler(error).await),
        }
    }

    async fn copy_snapshot(&self, ledger: &Path, keyring: &Path) -> Result<(), PostgresError> {
        let unsuitable = |reason: &str| PostgresError::Unsuitable {
            database: self.to_string(),
            reason: reason.to_owned(),
        };
        let mut connection = self.connect().await?;
        let mut source =
            connection.begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY").await?;
        if schema::contents(&mut source).await?.map_err(unsuitable)? != Contents::Log {
            return Err(unsuitable("it holds no log; check --database"));
        }
        if needs_upgrade(&mut source).await? {
            return Err(unsuitable(
                "its schema is from an older version; start the service with this version first",
            ));
        }
        let (ledger, keyring) = (SqlLedger::open(ledger).await?, SqlKeyring::open(keyring).await?);
        let copied = copy(&mut source, &ledger, &keyring).await;
        keyring.close().await;
        ledger.close().await;
        copied
    }
}

async fn copy(
    source: &mut PgConnection,
    ledger: &SqlLedger,
    keyring: &SqlKeyring,
) -> Result<(), PostgresError> {
    copy_tables(source, &ledger.writer).await?;
    // On SQLite, the keyring has one connection for reading and writing.
    copy_tables(source, &keyring.readers).await?;
    let orders = sqlx::query_scalar("SELECT orders_carried_out FROM keyring_state");
    let orders: i64 = orders.fetch_one(source).await?;
    Ok(keyring.note_carried_out(orders.unsigned_abs()).await?)
}

/// Fills every table of `target`. All names come from its schema, which the migrations made.
async fn copy_tables(source: &mut PgConnection, target: &Pool) -> Result<(), sqlx::Error> {
    const TRIGGERS: &str = "SELECT name, sql FROM sqlite_schema WHERE type = 'trigger'";
    const TABLES: &str = "SELECT name FROM sqlite_schema WHERE type = 'table'
        AND name NOT LIKE 'sqlite%' AND name NOT LIKE 'replica%' AND name NOT IN ('_sqlx_migrations', 'pending_steps')";
    const COLUMNS: &str = "SELECT name, type FROM pragma_table_info(?) ORDER BY cid";
    let mut target = target.begin().await?;
    // What they wrote is among the copied rows.
    let triggers: Vec<(String, String)> = db::query_as(TRIGGERS).fetch_all(&mut *target).await?;
    for (name, _) in &triggers {
        db::query(AssertSqlSafe(format!("DROP TRIGGER {name}"))).execute(&mut *target).await?;
    }
    let tables: Vec<String> = db::query_scalar(TABLES).fetch_all(&mut *target).await?;
    for table in tables {
        let columns: Vec<(String, String)> =
            db::query_as(COLUMNS).bind(&table).fetch_all(&mut *target).await?;
        let names: Vec<&str> = columns.iter().map(|(name, _)| name.as_str()).collect();
        let names = names.join(", ");
        db::query(AssertSqlSafe(format!("DELETE FROM {table}"))).execute(&mut *target).await?;
        let select = sqlx::query(AssertSqlSafe(format!("SELECT {names} FROM {table}")));
        let mut pages = select.fetch(&mut *source).try_chunks(PAGE);
        while let Some(page) = pages.next().await {
            let page: Vec<PgRow> = page.map_err(|failed| failed.1)?;
            let values = placeholders(columns.len(), page.len());
            let insert = format!("INSERT INTO {table} ({names}) VALUES {values}");
            let mut insert = db::query(AssertSqlSafe(insert)).persistent(false);
            for row in &page {
                for (column, (_, kind)) in columns.iter().enumerate() {
                    insert = insert.bind_value(value(row, column, kind)?);
                }
            }
            insert.execute(&mut *target).await?;
        }
    }
    for (_, definition) in triggers {
        db::query(AssertSqlSafe(definition)).execute(&mut *target).await?;
    }
    target.commit().await
}

fn value(row: &PgRow, column: usize, kind: &str) -> Result<Value, sqlx::Error> {
    let row: &(dyn Columns + 'static) = row;
    match kind {
        "INTEGER" => row.try_get(column).map(Value::Integer),
        "TEXT" => row.try_get(column).map(Value::Text),
        _ => row.try_get(column).map(Value::Bytes),
    }
}
