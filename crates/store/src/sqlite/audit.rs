//! Opens SQLite files for checking, and checks what only SQLite can.

mod open;

use std::{collections::BTreeMap, path::Path};

use sqlx::{SqlitePool, migrate::Migrator, sqlite::SqlitePoolOptions};
use tokio::sync::OnceCell;

pub(crate) use self::open::UpgradedCopy;
use self::open::open;
use super::{migrations, pool};
pub use crate::sql::audit::{
    SqlKeyringAudit as SqliteKeyringAudit, SqlLedgerAudit as SqliteLedgerAudit,
};
use crate::{db::Pool, ledger::StoreError};

/// Why a database file cannot be checked.
#[derive(Debug, thiserror::Error)]
pub enum AuditError {
    /// The engine does not open it.
    #[error("{0}")]
    Engine(#[from] sqlx::Error),
    /// Its schema is not the one that this program checks.
    #[error(
        "its schema has {found} migrations, but this version expects {required}; start this \
         version of the service once to migrate it"
    )]
    Schema {
        /// Steps that the file has seen.
        found: usize,
        /// Steps that this program knows.
        required: usize,
    },
}

impl SqliteLedgerAudit {
    /// Opens the file; nothing in it changes.
    ///
    /// # Errors
    /// See [`AuditError`].
    pub async fn open(path: &Path) -> Result<Self, AuditError> {
        let (pool, copy) = open(path, &migrations::ledger()).await?;
        Ok(Self { pool: Pool::from(pool), _copy: copy })
    }

    /// The connections, for the other stores kept in the same file.
    #[must_use]
    pub fn pool(&self) -> &SqlitePool {
        pool::driver(&self.pool)
    }
}

impl SqliteKeyringAudit {
    /// Opens the file; nothing in it changes.
    ///
    /// # Errors
    /// See [`AuditError`].
    pub async fn open(path: &Path) -> Result<Self, AuditError> {
        let (pool, copy) = open(path, &migrations::keyring()).await?;
        Ok(Self { pool: Pool::from(pool), copy })
    }

    /// The temporary copy that is checked in place of a file with an earlier schema.
    #[doc(hidden)]
    pub fn upgraded_copy(&self) -> Option<&Path> {
        self.copy.as_ref().map(UpgradedCopy::path)
    }
}

pub(crate) async fn ledger_integrity(
    pool: &SqlitePool,
    limit: u32,
) -> Result<Vec<String>, StoreError> {
    let required = LEDGER.get_or_try_init(|| reference(migrations::ledger())).await?;
    integrity(pool, required, limit).await
}

pub(crate) async fn keyring_integrity(
    pool: &SqlitePool,
    limit: u32,
) -> Result<Vec<String>, StoreError> {
    let required = KEYRING.get_or_try_init(|| reference(migrations::keyring())).await?;
    integrity(pool, required, limit).await
}

/// The engine's own check, which says `ok` when it finds nothing; and the text of the schema, which the engine believes.
async fn integrity(
    pool: &SqlitePool,
    required: &Definitions,
    limit: u32,
) -> Result<Vec<String>, StoreError> {
    let sql = format!("PRAGMA integrity_check({limit})");
    let mut lines: Vec<String> =
        sqlx::query_scalar(sqlx::AssertSqlSafe(sql)).fetch_all(pool).await?;
    lines.retain(|line| line != "ok");
    let mut found = definitions(pool).await?;
    for (name, required) in required {
        let line = match found.remove(name) {
            Some(found) if found == *required => continue,
            Some(_) => format!("the definition of {name} differs from the expected schema"),
            None => format!("the definition of {name} is missing"),
        };
        lines.push(line);
    }
    lines
        .extend(found.into_keys().map(|name| format!("{name} is not part of the expected schema")));
    Ok(lines)
}

/// Tables and indexes by name, with the SQL that made them.
type Definitions = BTreeMap<String, Option<String>>;

async fn definitions(pool: &SqlitePool) -> Result<Definitions, StoreError> {
    const SQL: &str =
        "SELECT name, sql FROM sqlite_schema WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\'";
    let rows: Vec<(String, Option<String>)> = sqlx::query_as(SQL).fetch_all(pool).await?;
    Ok(rows.into_iter().collect())
}

/// What the steps of each schema make, worked out once.
static LEDGER: OnceCell<Definitions> = OnceCell::const_new();
static KEYRING: OnceCell<Definitions> = OnceCell::const_new();

/// The definitions that the steps of a schema make, in a database that only exists for this.
async fn reference(schema: Migrator) -> Result<Definitions, StoreError> {
    // Each connection to memory is a database of its own.
    let pool = SqlitePoolOptions::new().max_connections(1).connect("sqlite::memory:").await?;
    schema.run(&pool).await?;
    let made = definitions(&pool).await;
    pool.close().await;
    made
}
