//! Attempts to read files.

use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{SearchTerms, id_in};
use crate::{
    db,
    ledger::StoreError,
    legal::search::{Attempt, Attempts, DueText, Term},
    sql::append::upsert_rows,
};

impl Attempts for SearchTerms {
    fn begin(
        &self,
        (owner, file): (Uuid, Term),
        run: i64,
    ) -> BoxFuture<'_, Result<Attempt, StoreError>> {
        const BEGIN: &str = "INSERT INTO attempts (owner, file, run) VALUES (?, ?, ?)
            ON CONFLICT DO UPDATE SET runs = runs + (run <> excluded.run), run = excluded.run RETURNING runs, failure";
        async move {
            let query = db::query_as(BEGIN)
                .bind(owner.as_bytes().as_slice())
                .bind(file.as_slice())
                .bind(run);
            // All rows, so that the statement runs to its commit.
            let (runs, failure): (i64, Option<String>) =
                query.fetch_all(&self.writer).await?.pop().unwrap_or_default();
            Ok(Attempt { runs: u32::try_from(runs).unwrap_or(u32::MAX), failure })
        }
        .boxed()
    }

    fn end(
        &self,
        (owner, file): (Uuid, Term),
        failure: Option<&'static str>,
    ) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let query = match failure {
                Some(failure) => {
                    db::query("UPDATE attempts SET failure = ? WHERE owner = ? AND file = ?")
                        .bind(failure)
                }
                None => db::query(
                    "DELETE FROM attempts WHERE owner = ? AND file = ? AND failure IS NULL",
                ),
            };
            query
                .bind(owner.as_bytes().as_slice())
                .bind(file.as_slice())
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn abandon(&self, run: i64) -> BoxFuture<'_, Result<(), StoreError>> {
        const ABANDON: &str = "DELETE FROM attempts WHERE run = ? AND failure IS NULL";
        async move { Ok(db::query(ABANDON).bind(run).execute(&self.writer).await.map(drop)?) }
            .boxed()
    }

    fn failures(&self, owner: Uuid) -> BoxFuture<'_, Result<Vec<(Term, String)>, StoreError>> {
        const FAILURES: &str =
            "SELECT file, failure FROM attempts WHERE owner = ? AND failure IS NOT NULL";
        async move {
            let rows: Vec<(Vec<u8>, String)> = db::query_as(FAILURES)
                .bind(owner.as_bytes().as_slice())
                .fetch_all(&self.readers)
                .await?;
            Ok(rows
                .into_iter()
                .filter_map(|(file, failure)| Some((file.try_into().ok()?, failure)))
                .collect())
        }
        .boxed()
    }

    fn all_failed(&self) -> BoxFuture<'_, Result<Vec<(Uuid, Term)>, StoreError>> {
        const FAILED: &str = "SELECT owner, file FROM attempts WHERE failure IS NOT NULL";
        async move {
            let rows: Vec<(Vec<u8>, Vec<u8>)> =
                db::query_as(FAILED).fetch_all(&self.readers).await?;
            let read = |(owner, file): (Vec<u8>, Vec<u8>)| {
                Some((Uuid::from_slice(&owner).ok()?, file.try_into().ok()?))
            };
            Ok(rows.into_iter().filter_map(read).collect())
        }
        .boxed()
    }

    fn reset<'a>(&'a self, owners: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let (mut transaction, sql) =
                (self.writer.begin().await?, ("DELETE FROM attempts WHERE owner IN (VALUES ", ")"));
            upsert_rows(&mut transaction, sql, 1, owners, |query, id| {
                query.bind(id.as_bytes().as_slice())
            })
            .await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn note_late(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        const LATE: &str = "UPDATE texts SET is_late = 1
            WHERE NOT is_late AND number = (SELECT number FROM submissions WHERE id = ?)";
        async move {
            db::query(LATE).bind(submission.as_bytes().as_slice()).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn late(&self) -> BoxFuture<'_, Result<Vec<DueText>, StoreError>> {
        const LATE: &str = "SELECT id, version FROM texts CROSS JOIN submissions USING (number)
            WHERE is_late AND NOT is_due";
        async move {
            let mut late = Vec::new();
            for row in db::query(LATE).fetch_all(&self.readers).await? {
                late.push(DueText { submission: id_in(&row)?, version: row.try_get(1)? });
            }
            Ok(late)
        }
        .boxed()
    }

    fn note_compared(&self, late: DueText) -> BoxFuture<'_, Result<(), StoreError>> {
        const COMPARED: &str = "UPDATE texts SET is_late = 0
            WHERE number = (SELECT number FROM submissions WHERE id = ?) AND version = ?";
        async move {
            let query = db::query(COMPARED).bind(late.submission.as_bytes().as_slice());
            query.bind(late.version).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }
}
