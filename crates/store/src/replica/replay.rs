//! Applies replicated transactions to a copy of a backup.

use std::collections::HashMap;

use sqlx::{AssertSqlSafe, Sqlite, SqlitePool, migrate::Migrator, pool::PoolConnection};
use uuid::Uuid;
use zeroize::Zeroizing;

use super::{
    Database, Files, KeyPair, Queued, Sequences,
    record::{Change, Record},
    signed,
};
use crate::{
    db::{self, Value},
    ledger::StoreError,
    sqlite::pool::{self, PoolRole},
};

/// Why a transaction was not applied.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// The chain cannot be followed from here.
    #[error("{0}")]
    Broken(String),
    /// The backup was taken from a copy of the data that the chain did not follow.
    #[error("the backup has changes that the replica's service never made")]
    Foreign,
    #[error("a newer version of Attestry wrote the replica; restore with that version")]
    Newer,
    /// The copy's disk failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl From<sqlx::Error> for ReplayError {
    fn from(error: sqlx::Error) -> Self {
        Self::Store(error.into())
    }
}

/// Where a replay ended.
pub struct Replayed {
    pub sequences: Sequences,
    /// The public keys for which the next records are encrypted.
    pub recipients: [Option<Vec<u8>>; 2],
    /// Keys by their wrapped form.
    pub escrowed: HashMap<Vec<u8>, Zeroizing<Vec<u8>>>,
}

#[derive(Clone)]
struct Cursor {
    sequence: u64,
    keys: KeyPair,
}

/// One database of the copy.
struct Target {
    pool: SqlitePool,
    connection: PoolConnection<Sqlite>,
    migrations: Migrator,
    schema: i64,
    committed: Cursor,
    /// Set while a transaction is open.
    pending: Option<Cursor>,
}

/// A replay in progress. What it applies counts only once it is [committed](Self::commit).
pub struct Replay {
    chain: Uuid,
    targets: Vec<Target>,
    escrowed: HashMap<Vec<u8>, Zeroizing<Vec<u8>>>,
}

impl Replay {
    /// Opens the copy without migrating it: each record is applied to the schema that it was written for.
    ///
    /// # Errors
    /// The files cannot be opened.
    pub async fn open(
        files: &Files,
        chain: Uuid,
        sequences: Sequences,
        keys: &KeyPair,
    ) -> Result<Self, StoreError> {
        let mut targets = Vec::new();
        for database in Database::BOTH {
            let pool = pool::open(&files[database as usize], PoolRole::Writer).await?;
            let mut connection = pool.acquire().await?;
            // An interrupted restore starts over, so only the end is synced.
            sqlx::query("PRAGMA synchronous = OFF").execute(&mut *connection).await?;
            let schema = sqlx::query_scalar("SELECT max(version) FROM _sqlx_migrations");
            targets.push(Target {
                schema: schema.fetch_one(&mut *connection).await?,
                pool,
                connection,
                migrations: database.migrations(),
                committed: Cursor { sequence: sequences[database as usize], keys: keys.clone() },
                pending: None,
            });
        }
        Ok(Self { chain, targets, escrowed: HashMap::new() })
    }

    /// Applies the next transaction of its database. One that the copy already has is skipped.
    ///
    /// # Errors
    /// See [`ReplayError`]. Only [`Self::finish`] may be called after one.
    pub async fn apply(&mut self, queued: &Queued) -> Result<(), ReplayError> {
        let target = &mut self.targets[queued.database as usize];
        let mut cursor = target.pending.as_ref().unwrap_or(&target.committed).clone();
        if queued.sequence <= cursor.sequence {
            return target.require_same(queued).await;
        }
        if queued.sequence != cursor.sequence + 1 {
            return Err(ReplayError::Broken("transactions are missing before it".to_owned()));
        }
        let record = Record::open(self.chain, queued, &cursor.keys);
        let record = record
            .ok_or_else(|| ReplayError::Broken("the backup's keys do not decrypt it".to_owned()))?;
        if record.schema > target.schema {
            target.migrate_to(record.schema).await?;
        }
        if target.pending.replace(cursor.clone()).is_none() {
            sqlx::query("BEGIN").execute(&mut *target.connection).await?;
        }
        for change in record.changes {
            match change {
                Change::Statement { sql, values, rows } => {
                    target.execute(sql, values, rows).await?
                }
                Change::Key { wrapped, key } => drop(self.escrowed.insert(wrapped, key)),
                Change::Successor(keys) => cursor.keys = keys,
            }
        }
        target.pending = Some(Cursor { sequence: queued.sequence, ..cursor });
        Ok(())
    }

    /// Keeps what was applied. Call it only at a [`Cut`](super::Cut).
    ///
    /// # Errors
    /// The copy's disk fails.
    pub async fn commit(&mut self) -> Result<(), StoreError> {
        for target in &mut self.targets {
            target.commit().await?;
        }
        Ok(())
    }

    /// Drops what was not committed, and closes the files.
    ///
    /// # Errors
    /// The copy's disk fails.
    pub async fn finish(self) -> Result<Replayed, StoreError> {
        let mut replayed =
            Replayed { sequences: [0; 2], recipients: [None, None], escrowed: self.escrowed };
        for (at, mut target) in self.targets.into_iter().enumerate() {
            if target.pending.is_some() {
                // SQLite has rolled back by itself after some errors.
                let _ended = sqlx::query("ROLLBACK").execute(&mut *target.connection).await;
            }
            sqlx::query("PRAGMA synchronous = FULL").execute(&mut *target.connection).await?;
            // A commit and a checkpoint sync both files.
            sqlx::query("BEGIN; CREATE TABLE synced (x); DROP TABLE synced; COMMIT")
                .execute(&mut *target.connection)
                .await?;
            drop(target.connection);
            let pool = db::Pool::from(target.pool);
            pool::settle(&pool).await?;
            pool.close().await;
            replayed.sequences[at] = target.committed.sequence;
            replayed.recipients[at] = Some(target.committed.keys.public().to_vec());
        }
        Ok(replayed)
    }
}

impl Target {
    async fn commit(&mut self) -> Result<(), sqlx::Error> {
        if let Some(pending) = self.pending.take() {
            sqlx::query("COMMIT").execute(&mut *self.connection).await?;
            self.committed = pending;
        }
        Ok(())
    }

    /// A backup can hold transactions that were never shipped, and whose numbers another copy of the data has used.
    async fn require_same(&mut self, shipped: &Queued) -> Result<(), ReplayError> {
        let other = sqlx::query("SELECT 1 FROM replica_queue WHERE sequence = ? AND record <> ?");
        let other = other.bind(signed(shipped.sequence)).bind(&shipped.record);
        if other.fetch_optional(&mut *self.connection).await?.is_none() {
            return Ok(());
        }
        Err(ReplayError::Foreign)
    }

    /// An upgrade comes between two runs of the service, and so after everything that the earlier one wrote.
    async fn migrate_to(&mut self, schema: i64) -> Result<(), ReplayError> {
        if !self.migrations.version_exists(schema) {
            return Err(ReplayError::Newer);
        }
        self.commit().await?;
        let migrated = self.migrations.run_direct(Some(schema), &mut *self.connection, false).await;
        migrated.map_err(StoreError::from)?;
        self.schema = schema;
        Ok(())
    }

    async fn execute(
        &mut self,
        sql: String,
        values: Vec<Value>,
        expected: Option<u64>,
    ) -> Result<(), ReplayError> {
        /// SQLite's primary result codes for a faulty statement and for a violated constraint.
        const DIVERGED: [i32; 2] = [1, 19];
        let query = values.into_iter().fold(db::query(AssertSqlSafe(sql)), db::Query::bind_value);
        let diverged =
            |how: String| ReplayError::Broken(format!("it does not fit the backup: {how}"));
        match query.execute_on_sqlite(&mut self.connection).await {
            Ok(rows) if expected.is_none_or(|expected| expected == rows) => Ok(()),
            Ok(rows) => Err(diverged(format!("a statement changed {rows} rows"))),
            Err(sqlx::Error::Database(error))
                if error
                    .code()
                    .and_then(|code| code.parse::<i32>().ok())
                    .is_some_and(|code| DIVERGED.contains(&(code & 0xff))) =>
            {
                Err(diverged(error.to_string()))
            }
            Err(error) => Err(error.into()),
        }
    }
}

#[cfg(test)]
mod tests;
