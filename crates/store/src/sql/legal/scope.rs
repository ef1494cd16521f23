//! Claims on content, and the releases that a case spares.

use std::collections::BTreeMap;

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::submission_of;
use crate::{
    confidential::Answer,
    db,
    ledger::StoreError,
    legal::scope::{Claim, Delivery, DeliveryPage, OWN_GROUNDS, Referral, Scope},
    sql::{
        append::{placeholders, row_groups},
        ledger::SqlLedger,
        read::{corrupt, index_of},
    },
};

/// The same cases as [`crate::legal::CaseRecord::is_claim`].
const CLAIMS: &str =
    "SELECT cases.id, cases.concerned, submissions.id, coalesce(locked_index, step_index)
    FROM submissions INDEXED BY submissions_quarantined
    CROSS JOIN case_submissions ON case_submissions.submission = submissions.id AND locked = 1
    CROSS JOIN cases ON cases.id = case_id
    WHERE quarantined > 0 AND erased_index IS NULL AND channel NOT IN ('withdrawal', 'retention')
        AND ground NOT IN (?, ?, ?, ?)";

/// The list may have changed since the caller read it. The orders of a restore have no stored case.
const SPARE: &str = "INSERT INTO spared_releases (case_id, submission, release)
    SELECT ?1, ?3, ?4 WHERE NOT EXISTS (SELECT 1 FROM cases WHERE id = ?1 AND concerned IS DISTINCT FROM ?2)
    ON CONFLICT DO NOTHING";

/// An alert about a referral is noted under the ID of the copy.
const REFERRALS: &str = "SELECT DISTINCT copied.id, copied.program,
        (SELECT count(*) FROM notice_alerts WHERE notice_alerts.case_id = copied.id)
    FROM flagged_files CROSS JOIN submissions AS copied ON copied.id = flagged_files.submission
    CROSS JOIN submissions AS original ON original.id = flagged_files.other
    WHERE original.program <> copied.program AND flag IN ('disputed-content', 'erased-content')
        AND EXISTS (SELECT 1 FROM case_spans CROSS JOIN cases ON cases.id = case_spans.case_id
            WHERE case_spans.submission = original.id AND ground NOT IN (?1, ?2, ?3, ?4))
        AND NOT EXISTS (SELECT 1 FROM case_spans CROSS JOIN cases ON cases.id = case_spans.case_id
            WHERE case_spans.submission = copied.id AND ground NOT IN (?1, ?2, ?3, ?4))";

fn digest(bytes: &[u8]) -> Result<Hash, StoreError> {
    Hash::from_slice(bytes).ok_or_else(|| corrupt("digest", 0))
}

impl SqlLedger {
    /// Runs a variant of [`CLAIMS`], whose further parameters are these IDs.
    async fn read_claims(&self, sql: String, ids: &[Uuid]) -> Result<Vec<Claim>, StoreError> {
        type Row = (Vec<u8>, Vec<u8>, Vec<u8>, i64);
        let claim = |(case, list, submission, since): Row| {
            Ok(Claim {
                case: submission_of(&case)?,
                list: digest(&list)?,
                submission: submission_of(&submission)?,
                since: index_of(since)?,
            })
        };
        let query = db::query_as(sqlx::AssertSqlSafe(sql));
        let query = OWN_GROUNDS.into_iter().fold(query, |query, it| query.bind(it));
        let query = ids.iter().fold(query, |query, id| query.bind(&id.as_bytes()[..]));
        query.fetch_all(&self.readers).await?.into_iter().map(claim).collect()
    }
}

impl Scope for SqlLedger {
    fn claims(&self) -> Answer<'_, Vec<Claim>> {
        self.read_claims(CLAIMS.to_owned(), &[]).boxed()
    }

    fn claims_on<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Claim>> {
        async move {
            let (any, mut claims) =
                (CLAIMS.replace(" INDEXED BY submissions_quarantined", ""), Vec::new());
            for group in row_groups(submissions) {
                let sql = format!("{any} AND submissions.id IN {}", placeholders(group.len(), 1));
                claims.extend(self.read_claims(sql, group).await?);
            }
            Ok(claims)
        }
        .boxed()
    }

    fn has_claims(&self) -> Answer<'_, bool> {
        async move { Ok(!self.read_claims(format!("{CLAIMS} LIMIT 1"), &[]).await?.is_empty()) }
            .boxed()
    }

    fn record_delivery<'a>(&'a self, page: &'a DeliveryPage) -> Answer<'a, ()> {
        super::deliveries::record(self, page).boxed()
    }

    fn forget_incomplete_deliveries(&self, at: i64) -> Answer<'_, ()> {
        super::deliveries::forget_incomplete(self, at).boxed()
    }

    fn deliveries(&self, release: Uuid) -> Answer<'_, BTreeMap<LeafIndex, Delivery>> {
        super::deliveries::of_release(self, release).boxed()
    }

    fn referrals(&self) -> Answer<'_, Vec<Referral>> {
        let referral = |(copy, program, alerts): (Vec<u8>, String, i64)| {
            Ok(Referral { copy: submission_of(&copy)?, program, is_announced: alerts > 0 })
        };
        async move {
            let query =
                OWN_GROUNDS.into_iter().fold(db::query_as(REFERRALS), |query, it| query.bind(it));
            query.fetch_all(&self.readers).await?.into_iter().map(referral).collect()
        }
        .boxed()
    }

    fn set_unanswered(&self, case: Uuid, is_unanswered: bool) -> Answer<'_, ()> {
        let sql = if is_unanswered {
            "INSERT INTO unanswered_cases (case_id) VALUES (?) ON CONFLICT DO NOTHING"
        } else {
            "DELETE FROM unanswered_cases WHERE case_id = ?"
        };
        async move {
            db::query(sql).bind(&case.as_bytes()[..]).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn closed_unanswered(&self) -> Answer<'_, Vec<Uuid>> {
        const SQL: &str =
            "SELECT case_id FROM unanswered_cases CROSS JOIN cases ON cases.id = case_id
            WHERE cases.state = 'closed'";
        async move {
            let rows: Vec<Vec<u8>> = db::query_scalar(SQL).fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn last_case_step(&self) -> Answer<'_, Option<LeafIndex>> {
        async move {
            let query = db::query_scalar("SELECT max(leaf_index) FROM case_history");
            let last: Option<i64> = query.fetch_one(&self.readers).await?;
            last.map(index_of).transpose()
        }
        .boxed()
    }

    fn erasure_stages(&self, case: Uuid) -> Answer<'_, [u64; 5]> {
        // A stage is 1 once ordered, plus 1 once in the journal and 2 once searched. 5 is erased.
        let sql = format!(
            "WITH listed AS MATERIALIZED (SELECT CASE WHEN submissions.erased_index IS NOT NULL OR files = x'' THEN 5
                 ELSE coalesce((SELECT max(1 + journalled + iif(keys IS NULL, 0, 2)) FROM erasures
                     WHERE erasures.submission = submissions.id AND erasures.erased_index IS NULL), 0) END AS stage, {} AS held
                 FROM case_submissions CROSS JOIN submissions ON submissions.id = submission WHERE case_id = ?)
             SELECT count(*), count(*) FILTER (WHERE stage >= 1), count(*) FILTER (WHERE stage >= 3),
                 count(*) FILTER (WHERE stage = 5), count(*) FILTER (WHERE held AND stage IN (0, 1, 3)) FROM listed",
            super::facts::is_held()
        );
        Box::pin(async move {
            let counts: (u32, u32, u32, u32, u32) = db::query_as(sqlx::AssertSqlSafe(sql))
                .bind(&case.as_bytes()[..])
                .fetch_one(&self.readers)
                .await?;
            Ok(<[u32; 5]>::from(counts).map(u64::from))
        })
    }

    fn disputed(&self) -> Answer<'_, Vec<Uuid>> {
        const SQL: &str =
            "SELECT DISTINCT submission FROM flagged_files WHERE flag = 'disputed-content'";
        async move {
            let rows: Vec<Vec<u8>> = db::query_scalar(SQL).fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn blocked_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Uuid>> {
        async move {
            let mut blocked = Vec::new();
            for group in row_groups(submissions) {
                let sql = format!(
                    "SELECT DISTINCT submission FROM flagged_files WHERE flag IN ('erased-content', 'disputed-content') AND submission IN {}",
                    placeholders(group.len(), 1)
                );
                let query = db::query_scalar(sqlx::AssertSqlSafe(sql));
                let query = group.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
                let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
                blocked.extend(rows);
            }
            blocked.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn released_lists(&self, submission: Uuid) -> Answer<'_, Vec<(Uuid, [Hash; 2])>> {
        const SQL: &str =
            "SELECT release, request, deliverable FROM release_members WHERE submission = ?";
        let lists = |(release, request, deliverable): (Vec<u8>, Vec<u8>, Vec<u8>)| {
            Ok((submission_of(&release)?, [digest(&request)?, digest(&deliverable)?]))
        };
        async move {
            let query = db::query_as(SQL).bind(submission.as_bytes().to_vec());
            query.fetch_all(&self.readers).await?.into_iter().map(lists).collect()
        }
        .boxed()
    }

    fn spare<'a>(
        &'a self,
        (case, list): (Uuid, Hash),
        submission: Uuid,
        releases: &'a [Uuid],
    ) -> Answer<'a, ()> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for release in releases {
                let query = db::query(SPARE).bind(case.as_bytes().to_vec()).bind(list.0.to_vec());
                let query = query.bind(submission.as_bytes().to_vec());
                query.bind(release.as_bytes().to_vec()).execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn ids_like(&self, id: Uuid) -> Answer<'_, Vec<Uuid>> {
        const SQL: &str = "SELECT id FROM submissions WHERE substr(id, 1, 4) = ? OR substr(id, 13, 4) = ? LIMIT 16";
        async move {
            let (start, end) = (id.as_bytes()[..4].to_vec(), id.as_bytes()[12..].to_vec());
            let rows: Vec<Vec<u8>> =
                db::query_scalar(SQL).bind(start).bind(end).fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }
}
