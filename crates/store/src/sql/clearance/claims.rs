//! Reviewers' claims on submissions.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::standing::WAITING;
use crate::{
    clearance::claims::{ReviewClaim, ReviewClaims},
    confidential::Answer,
    db,
    ledger::StoreError,
    sql::{
        ledger::SqlLedger,
        legal::facts::is_stopped,
        read::{corrupt, index_of, number},
    },
};

fn submission_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("review claim", 0))
}

fn reviewer_of(bytes: &[u8]) -> Result<Thumbprint, StoreError> {
    Hash::from_slice(bytes).map(Thumbprint).ok_or_else(|| corrupt("review claim", 0))
}

impl ReviewClaims for SqlLedger {
    fn claim_review(
        &self,
        submission: Uuid,
        claim: ReviewClaim,
        yield_after: i64,
    ) -> Answer<'_, ReviewClaim> {
        const CLAIM: &str = "INSERT INTO review_claims (submission, reviewer, expires_at) VALUES (?, ?, ?)
            ON CONFLICT (submission) DO UPDATE SET reviewer = excluded.reviewer, expires_at = excluded.expires_at
            WHERE review_claims.reviewer = excluded.reviewer OR review_claims.expires_at <= ?";
        const HOLDER: &str = "SELECT reviewer, expires_at FROM review_claims WHERE submission = ?";
        async move {
            let submission = submission.as_bytes().as_slice();
            let mut transaction = self.writer.begin().await?;
            db::query(CLAIM)
                .bind(submission)
                .bind(claim.reviewer.0.0.to_vec())
                .bind(claim.expires_at)
                .bind(yield_after)
                .execute(&mut *transaction)
                .await?;
            let (reviewer, expires_at): (Vec<u8>, i64) =
                db::query_as(HOLDER).bind(submission).fetch_one(&mut *transaction).await?;
            transaction.commit().await?;
            Ok(ReviewClaim { reviewer: reviewer_of(&reviewer)?, expires_at })
        }
        .boxed()
    }

    fn release_review(&self, submission: Uuid, reviewer: Thumbprint, at: i64) -> Answer<'_, ()> {
        const SQL: &str =
            "DELETE FROM review_claims WHERE (submission = ? AND reviewer = ?) OR expires_at <= ?";
        async move {
            let query = db::query(SQL).bind(submission.as_bytes().as_slice());
            query.bind(reviewer.0.0.to_vec()).bind(at).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn unclaimed<'a>(
        &'a self,
        program: &'a str,
        reviewer: Thumbprint,
        at: i64,
        from: LeafIndex,
        limit: u32,
    ) -> Answer<'a, Vec<(Uuid, LeafIndex)>> {
        async move {
            let stopped = is_stopped();
            let sql = format!(
                "SELECT id, opened_index FROM submissions INDEXED BY submissions_waiting
                 WHERE program = ? AND opened_index >= ? AND {WAITING} AND NOT {stopped} AND NOT EXISTS (
                    SELECT 1 FROM review_claims WHERE submission = submissions.id
                    AND review_claims.reviewer <> ? AND expires_at > ?)
                 ORDER BY opened_index LIMIT ?"
            );
            let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(program).bind(number(from.0));
            let query = query.bind(reviewer.0.0.to_vec()).bind(at).bind(limit);
            let rows: Vec<(Vec<u8>, i64)> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|(id, opened)| Ok((submission_of(id)?, index_of(*opened)?))).collect()
        }
        .boxed()
    }

    fn review_claims(&self, at: i64) -> Answer<'_, Vec<(Uuid, Thumbprint)>> {
        const SQL: &str = "SELECT submission, reviewer FROM review_claims WHERE expires_at > ?";
        async move {
            let rows: Vec<(Vec<u8>, Vec<u8>)> =
                db::query_as(SQL).bind(at).fetch_all(&self.readers).await?;
            rows.iter().map(|(id, key)| Ok((submission_of(id)?, reviewer_of(key)?))).collect()
        }
        .boxed()
    }
}
