//! Cosignatures of witnesses on checkpoints.

use attestry_proof::size::TreeSize;
use futures_util::{FutureExt as _, future::BoxFuture};

use crate::{
    db::{self, Columns, FromRow},
    ledger::StoreError,
    sql::{ledger::SqlLedger, read::number},
    transparency::cosignatures::{ConflictRecord, CosignatureRecord, Cosignatures},
};

/// Both tables are read and written in one statement, so either a pack settled first or the cosignature.
const KEEP: &str =
    "INSERT INTO cosignatures (size, witness, line, cosigned_at, stored_at, in_packs)
     SELECT ?1, ?2, ?3, ?4, ?5, iif(newest_pack.size < ?1, 1, 0) FROM newest_pack WHERE TRUE
     ON CONFLICT DO NOTHING";
const LAST_BY: &str = "SELECT * FROM cosignatures WHERE witness = ? ORDER BY size DESC LIMIT 1";
const OF_SIZE: &str = "SELECT * FROM cosignatures WHERE size = ? ORDER BY witness";
const IN_PACKS: &str =
    "SELECT * FROM cosignatures WHERE size = ? AND in_packs = 1 ORDER BY witness";
const BEFORE: &str = "SELECT * FROM cosignatures WHERE size < ?1 AND size >= (SELECT min(size) FROM
         (SELECT DISTINCT size FROM cosignatures WHERE size < ?1 ORDER BY size DESC LIMIT ?2) AS sizes)
     ORDER BY size DESC, witness";
const NOTE_CONFLICT: &str = "INSERT INTO witness_conflicts (witness, size, since) VALUES (?, ?, ?)
     ON CONFLICT (witness) DO UPDATE SET size = excluded.size, since = excluded.since";
const CONFLICT_WITH: &str = "SELECT size, since FROM witness_conflicts AS open
     WHERE witness = ?1 AND NOT EXISTS
         (SELECT 1 FROM cosignatures WHERE witness = ?1 AND cosignatures.size >= open.size)";

db::from_sqlite_row!(CosignatureRecord);

impl FromRow for CosignatureRecord {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        let size: i64 = row.try_get("size")?;
        Ok(Self {
            size: TreeSize(size.unsigned_abs()),
            witness: row.try_get("witness")?,
            line: row.try_get("line")?,
            cosigned_at: row.try_get("cosigned_at")?,
            stored_at: row.try_get("stored_at")?,
        })
    }
}

impl Cosignatures for SqlLedger {
    fn keep<'a>(&'a self, record: &'a CosignatureRecord) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            db::query(KEEP)
                .bind(number(record.size.0))
                .bind(record.witness.as_str())
                .bind(record.line.as_str())
                .bind(record.cosigned_at)
                .bind(record.stored_at)
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn last_by<'a>(
        &'a self,
        witness: &'a str,
    ) -> BoxFuture<'a, Result<Option<CosignatureRecord>, StoreError>> {
        let query = db::query_as(LAST_BY).bind(witness);
        async move { Ok(query.fetch_optional(&self.readers).await?) }.boxed()
    }

    fn of_size(&self, size: TreeSize) -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>> {
        let query = db::query_as(OF_SIZE).bind(number(size.0));
        async move { Ok(query.fetch_all(&self.readers).await?) }.boxed()
    }

    fn in_packs(
        &self,
        size: TreeSize,
    ) -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>> {
        let query = db::query_as(IN_PACKS).bind(number(size.0));
        async move { Ok(query.fetch_all(&self.readers).await?) }.boxed()
    }

    fn before(
        &self,
        before: TreeSize,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>> {
        let query = db::query_as(BEFORE).bind(number(before.0)).bind(limit);
        async move { Ok(query.fetch_all(&self.readers).await?) }.boxed()
    }

    fn note_conflict<'a>(
        &'a self,
        conflict: &'a ConflictRecord,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            db::query(NOTE_CONFLICT)
                .bind(conflict.witness.as_str())
                .bind(number(conflict.size.0))
                .bind(conflict.since)
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn conflict_with<'a>(
        &'a self,
        witness: &'a str,
    ) -> BoxFuture<'a, Result<Option<ConflictRecord>, StoreError>> {
        async move {
            let query = db::query_as(CONFLICT_WITH).bind(witness);
            let row: Option<(i64, i64)> = query.fetch_optional(&self.readers).await?;
            Ok(row.map(|(size, since)| ConflictRecord {
                size: TreeSize(size.unsigned_abs()),
                witness: witness.to_owned(),
                since,
            }))
        }
        .boxed()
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
        for sql in [LAST_BY, OF_SIZE, IN_PACKS] {
            let sql = sqlx::AssertSqlSafe(format!("EXPLAIN QUERY PLAN {sql}"));
            let rows = sqlx::query(sql).fetch_all(ledger.readers()).await.unwrap();
            let plan: Vec<String> = rows.iter().map(|row| row.get("detail")).collect();
            assert!(plan.iter().all(|step| step.starts_with("SEARCH")), "{plan:?}");
        }
        ledger.close().await;
    }
}
