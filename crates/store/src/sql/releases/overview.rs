//! Candidates for a release, and what a consumer has downloaded and confirmed.

use attestry_proof::{key::Thumbprint, payload::withdrawal::Purpose, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{RELEASE_COLUMNS, bit, chosen, member_of, release_of};
use crate::{
    db::{self, Row},
    ledger::StoreError,
    legal::recipients::RecipientRecord,
    releases::overview::{Delivery, Overview, ReleaseCandidate},
    sql::{
        ledger::SqlLedger,
        legal::deliveries::may_have_received,
        read::{corrupt, index_of, number},
    },
};

/// A case's (?1) members of a release (?2) that a recipient (?3) may have been sent, with a further condition.
fn requested(and: &str) -> String {
    let was_received = may_have_received("?2", "?3", "case_spans.submission");
    format!(
        "SELECT case_spans.submission FROM case_spans
         CROSS JOIN release_members ON release_members.release = ?2 AND release_members.submission = case_spans.submission
         WHERE case_spans.case_id = ?1 AND until_index IS NULL
             AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
                 AND spared.submission = case_spans.submission AND spared.release = ?2)
             {and} AND {was_received}
         ORDER BY case_spans.submission LIMIT ?4"
    )
}

const UNCONFIRMED: &str = "AND NOT EXISTS (SELECT 1 FROM release_purges AS purge
     WHERE purge.release = ?2 AND purge.recipient = ?3 AND purge.submission = case_spans.submission
         AND purge.leaf_index > (SELECT asked_index FROM case_recipients AS asked
             WHERE asked.case_id = ?1 AND asked.release = ?2 AND asked.recipient = ?3))";

impl SqlLedger {
    async fn submissions_of_request(
        &self,
        request: &RecipientRecord,
        and: &str,
        limit: u32,
    ) -> Result<Vec<Uuid>, StoreError> {
        let query = db::query(sqlx::AssertSqlSafe(requested(and)))
            .bind(request.case.as_bytes().to_vec())
            .bind(request.release.id.as_bytes().to_vec())
            .bind(request.recipient.0.0.to_vec())
            .bind(limit);
        query.fetch_all(&self.readers).await?.iter().map(submission_of).collect()
    }
}

fn submission_of(row: &Row) -> Result<Uuid, StoreError> {
    Uuid::from_slice(row.try_get(0)?).map_err(|_| corrupt("submission", 0))
}

impl Overview for SqlLedger {
    fn candidates<'a>(
        &'a self,
        program: &'a str,
        purpose: Purpose,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ReleaseCandidate>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(chosen()))
                .bind(bit(purpose))
                .bind(program)
                .bind(after.map_or(-1, |after| number(after.0)))
                .bind(limit);
            let candidate = |row: &Row| {
                Ok(ReleaseCandidate {
                    submission: submission_of(row)?,
                    opened: index_of(row.try_get(4)?)?,
                    member: if row.try_get(5)? { Some(member_of(row)?) } else { None },
                })
            };
            query.fetch_all(&self.readers).await?.iter().map(candidate).collect()
        }
        .boxed()
    }

    fn deliveries(
        &self,
        recipient: Thumbprint,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Delivery>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS},
                     (SELECT max(arrivals.leaf_index) FROM arrivals WHERE arrivals.release = releases.id AND holder = ?1)
                 FROM releases WHERE id IN (SELECT release FROM release_downloads WHERE recipient = ?1)
                 ORDER BY releases.leaf_index DESC LIMIT ?2"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(recipient.0.0.to_vec()).bind(limit);
            let delivery = |row: &Row| {
                let receipt: Option<i64> = row.try_get(6)?;
                Ok(Delivery { release: release_of(row)?, receipt: receipt.map(index_of).transpose()? })
            };
            query.fetch_all(&self.readers).await?.iter().map(delivery).collect()
        }.boxed()
    }

    fn unconfirmed<'a>(
        &'a self,
        request: &'a RecipientRecord,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.submissions_of_request(request, UNCONFIRMED, limit).boxed()
    }

    fn requested<'a>(
        &'a self,
        request: &'a RecipientRecord,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.submissions_of_request(request, "", limit).boxed()
    }
}
