//! The submissions that a legal hold covers.

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{
    super::{
        ledger::SqlLedger,
        read::{index_of, number},
    },
    HOLD_COLUMNS,
    effects::DECIDE_AGAIN,
    facts::{is_held_if, keys_of_holder, reaches},
    hold_of, submission_of,
};
use crate::{
    db,
    ledger::StoreError,
    legal::{HoldRecord, coverage::Coverage},
};

const ADD_MATCH: &str = "INSERT INTO held_submissions (submission, hold, matched_index)
     SELECT ?2, holds.id, ?3 FROM holds WHERE holds.id = ?1 AND released_index IS NULL
         AND (scope = 'contractor'
             OR NOT EXISTS (SELECT 1 FROM submissions WHERE submissions.id = ?2 AND ordered_index IS NOT NULL))
     ON CONFLICT (submission, hold) DO NOTHING";

/// The submissions that the hold `?1` covers, or covered until its release.
pub(in crate::sql) fn covered() -> String {
    const IN_TIME: &str = "(released_index IS NULL OR opened_index < released_index)";
    let same_holder = keys_of_holder("contractor FROM holds WHERE id = ?1");
    let reaches = reaches("submissions.program");
    format!(
        "SELECT submission FROM held_submissions CROSS JOIN submissions ON submissions.id = submission WHERE hold = ?1
         UNION ALL SELECT submission FROM holds CROSS JOIN release_members ON release_members.release = of_release
             WHERE holds.id = ?1
         UNION ALL SELECT submissions.id FROM holds CROSS JOIN submissions ON submissions.program = holds.program
             WHERE holds.id = ?1 AND scope = 'program' AND holds.program <> 'operations' AND {IN_TIME}
         UNION ALL SELECT submissions.id FROM holds CROSS JOIN submissions ON {IN_TIME}
             WHERE holds.id = ?1 AND scope = 'program' AND holds.program = 'operations'
         UNION ALL SELECT submissions.id FROM holds CROSS JOIN submissions ON submissions.owner IN {same_holder}
             WHERE holds.id = ?1 AND scope = 'contractor' AND {reaches} AND {IN_TIME}"
    )
}

impl Coverage for SqlLedger {
    fn listing_holds(&self) -> BoxFuture<'_, Result<Vec<HoldRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {HOLD_COLUMNS} FROM holds
                 WHERE released_index IS NULL AND (scope = 'submissions' AND of_release IS NULL
                     OR scope = 'contractor' AND program = 'operations')"
            );
            let rows = db::query(sqlx::AssertSqlSafe(sql)).fetch_all(&self.readers).await?;
            rows.iter().map(hold_of).collect()
        }
        .boxed()
    }

    fn covered(&self, hold: Uuid, limit: u32) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        async move {
            let rows: Vec<Vec<u8>> = db::query_scalar(sqlx::AssertSqlSafe(covered() + " LIMIT ?2"))
                .bind(hold.as_bytes().to_vec())
                .bind(limit)
                .fetch_all(&self.readers)
                .await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn later_matches(&self, hold: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        const SQL: &str = "SELECT submission FROM held_submissions
             WHERE hold = ? AND matched_index IS NOT NULL ORDER BY matched_index";
        async move {
            let query = db::query_scalar(SQL).bind(hold.as_bytes().to_vec());
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn matched_at(
        &self,
        hold: Uuid,
        submission: Uuid,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>> {
        const SQL: &str = "SELECT matched_index FROM held_submissions
             WHERE hold = ? AND submission = ? AND matched_index IS NOT NULL";
        async move {
            let found: Option<i64> = db::query_scalar(SQL)
                .bind(hold.as_bytes().to_vec())
                .bind(submission.as_bytes().to_vec())
                .fetch_optional(&self.readers)
                .await?;
            found.map(index_of).transpose()
        }
        .boxed()
    }

    fn add_match(
        &self,
        hold: Uuid,
        submission: Uuid,
        recorded: LeafIndex,
    ) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            let added = db::query(ADD_MATCH)
                .bind(hold.as_bytes().to_vec())
                .bind(submission.as_bytes().to_vec())
                .bind(number(recorded.0))
                .execute(&mut *transaction)
                .await?;
            if added.rows_affected() > 0 {
                db::query(sqlx::AssertSqlSafe(format!("{DECIDE_AGAIN} (?)")))
                    .bind(submission.as_bytes().to_vec())
                    .execute(&mut *transaction)
                    .await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn intend_preservation(&self, leaf: Hash) -> BoxFuture<'_, Result<bool, StoreError>> {
        const SQL: &str =
            "INSERT INTO preservation_intents (leaf_hash) VALUES (?) ON CONFLICT DO NOTHING";
        let query = db::query(SQL).bind(leaf.0.to_vec());
        async move { Ok(query.execute(&self.writer).await.map(|_| true)?) }.boxed()
    }

    fn is_held_by<'a>(
        &'a self,
        program: &'a str,
        submission: Uuid,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        async move {
            let held = is_held_if("holds.program = ?2");
            let sql = format!("SELECT EXISTS (SELECT 1 FROM submissions WHERE id = ?1 AND {held})");
            let query = db::query_scalar(sqlx::AssertSqlSafe(sql));
            let query = query.bind(submission.as_bytes().to_vec()).bind(program);
            Ok(query.fetch_one(&self.readers).await?)
        }
        .boxed()
    }
}
