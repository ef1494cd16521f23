//! How long programs keep content, and for what that time is over.

use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::facts::{is_held, spans};
use crate::{
    db::{self, Connection, Row},
    ledger::StoreError,
    legal::retention::{DueProgram, KeptSubmission, Retention},
    sql::{ledger::SqlLedger, read::corrupt},
};

/// From when the time of a row of `submissions` counts: from what its owner attested last, or from the
/// last case in which officers were asked whether it can go.
const COUNTED_FROM: &str = "coalesce((SELECT max(issued_at) FROM case_submissions
    JOIN cases ON cases.id = case_id JOIN entries ON leaf_index = cases.opened_index
    WHERE submission = submissions.id AND channel = 'retention' AND state = 'closed' AND issued_at > kept_from), kept_from)";
/// An open case that concerns the row.
const OPEN_CASE: &str = "(SELECT case_id FROM case_submissions JOIN cases ON cases.id = case_id
    WHERE submission = submissions.id AND state <> 'closed' LIMIT 1)";

pub(in crate::sql) const PROGRAMS_DUE: &str =
    "SELECT name, retention_days, retention_look FROM programs
    WHERE retention_look IS NOT NULL AND retention_look <= ? ORDER BY retention_look LIMIT ?";

pub(in crate::sql) fn over() -> String {
    // A hold on all of the program is found before any row is looked at.
    let (held, spans) = (is_held(), spans("?1"));
    format!(
        "SELECT id FROM submissions WHERE program = ?1 AND kept_from <= ?2 AND ordered_index IS NULL
           AND NOT EXISTS (SELECT 1 FROM holds WHERE released_index IS NULL AND {spans} AND scope = 'program')
           AND NOT {held} AND {OPEN_CASE} IS NULL AND {COUNTED_FROM} <= ?2
         ORDER BY kept_from LIMIT ?3"
    )
}

pub(in crate::sql) fn kept() -> String {
    let held = is_held();
    format!(
        "SELECT id, {COUNTED_FROM}, {held}, {OPEN_CASE} FROM submissions
         WHERE program = ?1 AND kept_from <= ?2 AND ordered_index IS NULL
           AND (kept_from, id) > (coalesce((SELECT kept_from FROM submissions WHERE id = ?3), -1), ?3)
           AND {COUNTED_FROM} <= ?2
         ORDER BY kept_from, id LIMIT ?4"
    )
}

pub(in crate::sql) async fn set(
    connection: &mut Connection,
    program: &str,
    days: Option<u32>,
    at: i64,
) -> Result<(), StoreError> {
    db::query("UPDATE programs SET retention_days = ?, retention_look = ? WHERE name = ?")
        .bind(days)
        .bind(days.map(|_| at))
        .bind(program)
        .execute(connection)
        .await?;
    Ok(())
}

fn kept_of(row: &Row) -> Result<KeptSubmission, StoreError> {
    let id = |bytes: &[u8]| Uuid::from_slice(bytes).map_err(|_| corrupt("submission", 0));
    Ok(KeptSubmission {
        submission: id(row.try_get(0)?)?,
        from: row.try_get(1)?,
        held: row.try_get(2)?,
        case: row.try_get::<Option<&[u8]>, _>(3)?.map(id).transpose()?,
    })
}

impl Retention for SqlLedger {
    fn programs_due(
        &self,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<DueProgram>, StoreError>> {
        async move {
            let query = db::query_as(PROGRAMS_DUE).bind(at).bind(limit);
            let rows: Vec<(String, u32, i64)> = query.fetch_all(&self.readers).await?;
            let due = |(name, days, look)| DueProgram { name, days, look };
            Ok(rows.into_iter().map(due).collect())
        }
        .boxed()
    }

    fn looked<'a>(
        &'a self,
        program: &'a DueProgram,
        next: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            db::query(
                "UPDATE programs SET retention_look = ? WHERE name = ? AND retention_look = ?
                 AND retention_days = ?",
            )
            .bind(next)
            .bind(program.name.as_str())
            .bind(program.look)
            .bind(program.days)
            .execute(&self.writer)
            .await?;
            Ok(())
        }
        .boxed()
    }

    fn over<'a>(
        &'a self,
        program: &'a str,
        until: i64,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        async move {
            let query = db::query_scalar(sqlx::AssertSqlSafe(over()));
            let query = query.bind(program).bind(until).bind(limit);
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            let id = |row: &Vec<u8>| Uuid::from_slice(row).map_err(|_| corrupt("submission", 0));
            rows.iter().map(id).collect()
        }
        .boxed()
    }

    fn kept<'a>(
        &'a self,
        program: &'a str,
        until: i64,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<KeptSubmission>, StoreError>> {
        async move {
            let after = after.map_or_else(Vec::new, |id| id.as_bytes().to_vec());
            let query = db::query(sqlx::AssertSqlSafe(kept()));
            let query = query.bind(program).bind(until).bind(after).bind(limit);
            query.fetch_all(&self.readers).await?.iter().map(kept_of).collect()
        }
        .boxed()
    }
}
