//! Time stamps over checkpoints.

use attestry_proof::size::{LeafIndex, TreeSize};
use futures_util::{FutureExt as _, future::BoxFuture};

use crate::{
    db::{self, Columns, FromRow},
    ledger::StoreError,
    sql::{ledger::SqlLedger, read::number},
    transparency::timestamps::{TimestampRecord, Timestamps},
};

/// Both tables are read and written in one statement, so either a pack settled first or the token.
const KEEP: &str = "INSERT INTO timestamps
         (size, checkpoint, token, existed_by, authority, stored_at, packs_from)
     SELECT ?, ?, ?, ?, ?, ?, iif(head.size > newest_pack.size, head.size, newest_pack.size + 1) FROM head, newest_pack WHERE TRUE
     ON CONFLICT DO NOTHING";
const BEFORE: &str = "SELECT * FROM timestamps WHERE size < ? ORDER BY size DESC LIMIT ?";
const OF_SIZE: &str = "SELECT * FROM timestamps WHERE size = ?";
/// What is stored later covers more, so the first row is the answer or nothing is.
const COVERING: &str =
    "SELECT * FROM timestamps WHERE size > ? AND packs_from <= ? ORDER BY size LIMIT 1";
const SETTLE: &str = "UPDATE newest_pack SET size = ?1 WHERE only_row = 1 AND size < ?1";

db::from_sqlite_row!(TimestampRecord);

impl FromRow for TimestampRecord {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        let size: i64 = row.try_get("size")?;
        Ok(Self {
            size: TreeSize(size.unsigned_abs()),
            checkpoint: row.try_get("checkpoint")?,
            token: row.try_get("token")?,
            existed_by: row.try_get("existed_by")?,
            authority: row.try_get("authority")?,
            stored_at: row.try_get("stored_at")?,
        })
    }
}

impl SqlLedger {
    async fn timestamp(
        &self,
        sql: &'static str,
        numbers: &[u64],
    ) -> Result<Option<TimestampRecord>, StoreError> {
        let query = numbers.iter().fold(db::query_as(sql), |query, it| query.bind(number(*it)));
        Ok(query.fetch_optional(&self.readers).await?)
    }
}

impl Timestamps for SqlLedger {
    fn keep<'a>(&'a self, record: &'a TimestampRecord) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            db::query(KEEP)
                .bind(number(record.size.0))
                .bind(record.checkpoint.as_slice())
                .bind(record.token.as_slice())
                .bind(record.existed_by)
                .bind(record.authority.as_str())
                .bind(record.stored_at)
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn before(
        &self,
        before: TreeSize,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<TimestampRecord>, StoreError>> {
        let query = db::query_as(BEFORE).bind(number(before.0)).bind(limit);
        async move { Ok(query.fetch_all(&self.readers).await?) }.boxed()
    }

    fn of_size(
        &self,
        size: TreeSize,
    ) -> BoxFuture<'_, Result<Option<TimestampRecord>, StoreError>> {
        async move { self.timestamp(OF_SIZE, &[size.0]).await }.boxed()
    }

    fn covering(
        &self,
        index: LeafIndex,
        at: TreeSize,
    ) -> BoxFuture<'_, Result<Option<TimestampRecord>, StoreError>> {
        async move { self.timestamp(COVERING, &[index.0, at.0]).await }.boxed()
    }

    fn settle_packs(&self, at: TreeSize) -> BoxFuture<'_, Result<(), StoreError>> {
        let query = db::query(SETTLE).bind(number(at.0));
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }
}

#[cfg(test)]
mod tests {
    use sqlx::Row as _;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn what_is_asked_each_second_is_found_by_its_key() {
        let directory = tempfile::tempdir().unwrap();
        let ledger = SqlLedger::open(&directory.path().join("ledger.db")).await.unwrap();
        for sql in [BEFORE, OF_SIZE, COVERING] {
            let sql = sqlx::AssertSqlSafe(format!("EXPLAIN QUERY PLAN {sql}"));
            let rows = sqlx::query(sql).fetch_all(ledger.readers()).await.unwrap();
            let plan: Vec<String> = rows.iter().map(|row| row.get("detail")).collect();
            assert!(plan.iter().all(|step| step.starts_with("SEARCH")), "{plan:?}");
        }
        ledger.close().await;
    }
}
