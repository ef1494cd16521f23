//! How a fresh ledger comes about, for each engine.

use std::sync::Arc;

use attestry::store::{
    audit::LedgerAudit,
    ledger::Ledger,
    postgres::Database,
    sqlite::{audit::SqliteLedgerAudit, ledger::SqliteLedger},
};
use sqlx::{ConnectOptions as _, Connection as _, PgConnection, sqlite::SqliteConnectOptions};
use tempfile::TempDir;

use crate::store::cluster::Schema;

/// A database of its own for one test.
pub trait Engine: Sized + Send + Sync {
    /// An empty one.
    fn fresh() -> impl Future<Output = Self> + Send;

    /// One more instance on it, as another node would have.
    fn open(&self) -> impl Future<Output = Arc<dyn Ledger>> + Send;

    /// Its tables, as a checker reads them.
    fn audit(&self) -> impl Future<Output = Box<dyn LedgerAudit>> + Send;

    /// Runs SQL statements directly on its database.
    fn execute(&self, sql: String) -> impl Future<Output = ()> + Send;

    /// The SQL literal for these bytes.
    fn blob(bytes: &[u8]) -> String;

    /// Changes one bit of a stored tile, beside the port.
    fn flip_tile(&self, level: u8, index: u64) -> impl Future<Output = ()> + Send;

    /// Exchanges two stored tiles, beside the port.
    fn swap_tiles(&self, level: u8, one: u64, other: u64) -> impl Future<Output = ()> + Send;
}

/// A SQLite file.
pub struct Sqlite {
    directory: TempDir,
}

impl Engine for Sqlite {
    async fn fresh() -> Self {
        Self { directory: tempfile::tempdir().unwrap() }
    }

    async fn open(&self) -> Arc<dyn Ledger> {
        Arc::new(SqliteLedger::open(&self.directory.path().join("ledger.db")).await.unwrap())
    }

    async fn audit(&self) -> Box<dyn LedgerAudit> {
        let path = self.directory.path().join("ledger.db");
        Box::new(SqliteLedgerAudit::open(&path).await.unwrap())
    }

    async fn execute(&self, sql: String) {
        let path = self.directory.path().join("ledger.db");
        let mut connection = SqliteConnectOptions::new().filename(path).connect().await.unwrap();
        sqlx::raw_sql(sqlx::AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    }

    fn blob(bytes: &[u8]) -> String {
        format!("x'{}'", hex::encode(bytes))
    }

    async fn flip_tile(&self, level: u8, index: u64) {
        let place = format!("level = {level} AND tile_index = {index}");
        let sql = format!(
            "UPDATE tiles SET hashes = CAST(substr(hashes, 1, 100)
                 || CASE substr(hashes, 101, 1) WHEN x'00' THEN x'01' ELSE x'00' END
                 || substr(hashes, 102) AS BLOB) WHERE {place}"
        );
        self.execute(sql).await;
    }

    async fn swap_tiles(&self, level: u8, one: u64, other: u64) {
        let renumber = |from: i64, to: i64| {
            format!(
                "UPDATE tiles SET tile_index = {to} WHERE level = {level} AND tile_index = {from};"
            )
        };
        let (one, other) = (one as i64, other as i64);
        self.execute([renumber(one, -1), renumber(other, one), renumber(-1, other)].concat()).await;
    }
}

/// A schema in a PostgreSQL server.
pub struct Postgres {
    pub schema: Schema,
    pub database: Database,
    directory: TempDir,
}

impl Engine for Postgres {
    async fn fresh() -> Self {
        let schema = Schema::create();
        let database = Database::claim(&schema.address()).await.unwrap();
        Self { schema, database, directory: tempfile::tempdir().unwrap() }
    }

    async fn open(&self) -> Arc<dyn Ledger> {
        self.database.open(self.directory.path()).await.unwrap().ledger()
    }

    async fn audit(&self) -> Box<dyn LedgerAudit> {
        self.database.audit().ledger
    }

    // `Schema::execute` passes its SQL as a command-line argument, which is too short for thousands of rows.
    async fn execute(&self, sql: String) {
        let mut connection = PgConnection::connect(&self.schema.url()).await.unwrap();
        sqlx::raw_sql(sqlx::AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    }

    fn blob(bytes: &[u8]) -> String {
        format!("'\\x{}'::bytea", hex::encode(bytes))
    }

    async fn flip_tile(&self, level: u8, index: u64) {
        self.schema.execute(&format!(
            "UPDATE tiles SET hashes = set_bit(hashes, 800, 1 - get_bit(hashes, 800))
             WHERE level = {level} AND tile_index = {index}"
        ));
    }

    async fn swap_tiles(&self, level: u8, one: u64, other: u64) {
        self.schema.execute(&format!(
            "UPDATE tiles SET hashes = theirs.hashes FROM tiles AS theirs
             WHERE tiles.level = {level} AND theirs.level = {level}
             AND (tiles.tile_index, theirs.tile_index) IN (({one}, {other}), ({other}, {one}))"
        ));
    }
}
