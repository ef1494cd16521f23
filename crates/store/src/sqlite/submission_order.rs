//! Copies the submissions of an earlier release into arrival order. Each page is a transaction, so an interrupted upgrade resumes.

use sqlx::SqlitePool;

/// The migration that prepares the copy. The next one removes the old table.
pub(super) const STEP: i64 = 48;
const PAGE: u32 = 20_000;

pub(super) async fn copy(writer: &SqlitePool) -> Result<(), sqlx::Error> {
    const COUNTS: &str =
        "SELECT (SELECT count(*) FROM submissions), count(*) FROM unordered_submissions";
    let (mut done, total): (u64, u64) = sqlx::query_as(COUNTS).fetch_one(writer).await?;
    while let copied @ 1.. = copy_page(writer, PAGE).await? {
        done += copied;
        tracing::info!(done, total, "upgrading the table of submissions");
    }
    Ok(())
}

/// Returns the number of rows. A page never ends between two rows with the same position.
async fn copy_page(writer: &SqlitePool, rows: u32) -> Result<u64, sqlx::Error> {
    const SQL: &str = "INSERT INTO submissions SELECT * FROM unordered_submissions WHERE opened_index IN (
            SELECT opened_index FROM unordered_submissions
            WHERE opened_index > coalesce((SELECT opened_index FROM submissions ORDER BY rowid DESC LIMIT 1), -1)
            ORDER BY opened_index LIMIT ?)
        ORDER BY opened_index";
    Ok(sqlx::query(SQL).bind(rows).execute(writer).await?.rows_affected())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sqlite::{
        audit::ledger_integrity,
        ledger::SqliteLedger,
        migrations,
        pool::{self, PoolRole},
    };

    #[tokio::test]
    async fn an_upgrade_that_stops_after_any_page_keeps_every_row_and_orders_them() {
        const FILL: &str =
            "WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 9)
            INSERT INTO submissions (id, owner, opened_index, withdrawn, kept_from)
            SELECT randomblob(16), randomblob(32), i / 2, i % 2, i FROM n;
            CREATE TABLE expected AS SELECT * FROM submissions";
        for pages in 0..4 {
            let directory = tempfile::tempdir().unwrap();
            let path = directory.path().join("ledger.db");
            let writer = pool::open(&path, PoolRole::Writer).await.unwrap();
            migrations::ledger().run_to(STEP - 1, &writer).await.unwrap();
            sqlx::raw_sql(FILL).execute(&writer).await.unwrap();
            migrations::ledger().run_to(STEP, &writer).await.unwrap();
            for _ in 0..pages {
                assert!(copy_page(&writer, 3).await.unwrap() > 0);
            }
            if pages == 1 {
                // As fsck does with its copy.
                migrations::ledger().run(&writer).await.unwrap();
            }
            writer.close().await;

            let ledger = SqliteLedger::open(&path).await.unwrap();
            let numbers = async |sql: &'static str| {
                sqlx::query_scalar::<_, i64>(sql).fetch_all(ledger.writer()).await.unwrap()
            };
            assert_eq!(
                numbers("SELECT opened_index FROM submissions ORDER BY rowid").await,
                [0, 0, 1, 1, 2, 2, 3, 3, 4, 4]
            );
            assert_eq!(
                numbers(
                    "SELECT count(*) FROM (SELECT * FROM expected EXCEPT SELECT * FROM submissions)"
                )
                .await,
                [0]
            );
            assert_eq!(
                numbers(
                    "SELECT count(*) FROM sqlite_schema WHERE sql LIKE '%unordered_submissions%'"
                )
                .await,
                [0]
            );
            numbers("DROP TABLE expected").await;
            assert_eq!(ledger_integrity(ledger.writer(), 10).await.unwrap(), [""; 0]);
        }
    }
}
