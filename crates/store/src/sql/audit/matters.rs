//! Rows about holds and takedown cases.

use attestry_proof::hash::Hash;
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::SqlLedgerAudit;
use crate::{
    audit::{MattersAudit, RawCase, RawErasure, RawHold, Rows},
    db::{self, Columns, FromRow},
    ledger::StoreError,
};

db::from_sqlite_row!(RawCase, RawHold, RawErasure);

impl FromRow for RawCase {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            program: row.try_get("program")?,
            ground: row.try_get("ground")?,
            channel: row.try_get("channel")?,
            state: row.try_get("state")?,
            step_leaf: row.try_get("step_leaf")?,
            step: row.try_get("step_index")?,
            opened: row.try_get("opened_index")?,
            concerned: row.try_get("concerned")?,
            history: row.try_get("history")?,
            approvals: row.try_get("approvals")?,
            answers: row.try_get("answers")?,
            counter_notices: row.try_get("counter_notices")?,
            extensions: row.try_get("extensions")?,
            same_as: row.try_get("same_as")?,
            pending: row.try_get("pending_index")?,
            spans: row.try_get("spans")?,
        })
    }
}

impl FromRow for RawHold {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        let stops_use = match row.try_get("stops_use") {
            // A PostgreSQL database is checked as it is, also before its upgrade.
            Err(sqlx::Error::ColumnNotFound(_)) => true,
            read => read?,
        };
        Ok(Self {
            program: row.try_get("program")?,
            scope: match stops_use {
                true => row.try_get("scope")?,
                false => row.try_get::<String, _>("scope")? + ", preservation only",
            },
            contractor: row.try_get("contractor")?,
            held: row.try_get("held")?,
            release: row.try_get("version")?,
            placed: row.try_get("placed_index")?,
            released: row.try_get("released_index")?,
            custodians: row.try_get("custodians")?,
        })
    }
}

impl FromRow for RawErasure {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            ordered: row.try_get("ordered_index")?,
            leaf: row.try_get("order_leaf")?,
            submission: row.try_get("submission")?,
            case: row.try_get("case_id")?,
            files: row.try_get("files")?,
            journalled: row.try_get("journalled")?,
            erased: row.try_get("erased_index")?,
        })
    }
}

impl MattersAudit for SqlLedgerAudit {
    fn case(&self, id: Uuid) -> BoxFuture<'_, Result<Option<RawCase>, StoreError>> {
        const SQL: &str = "SELECT *,
             (SELECT coalesce(string_agg(leaf_index || ' ' || state || ' ' || at, ',' ORDER BY leaf_index), '')
              FROM case_history WHERE case_id = id) AS history,
             (SELECT coalesce(string_agg(leaf_index || ' ' || lower(hex(officer)) || ' ' ||
                  lower(hex(approves)) || ' ' || lower(hex(leaf_hash)), ',' ORDER BY leaf_index), '')
              FROM case_approvals WHERE case_id = id) AS approvals,
             (SELECT coalesce(string_agg(leaf_index || ' ' || says || ' ' || lower(hex(sha256)) || ' ' || at,
                  ',' ORDER BY leaf_index), '')
              FROM case_answers WHERE case_id = id) AS answers,
             (SELECT coalesce(string_agg(leaf_index || ' ' || lower(hex(submission)) || ' ' || lower(hex(owner)),
                  ',' ORDER BY leaf_index), '')
              FROM counter_notices WHERE case_id = id) AS counter_notices,
             (SELECT coalesce(string_agg(leaf_index || ' ' || deadline, ',' ORDER BY leaf_index), '')
              FROM case_extensions WHERE case_id = id) AS extensions,
             (SELECT same_as FROM case_duplicates WHERE case_id = id) AS same_as,
             iif(spans_unknown = 1, NULL,
              (SELECT coalesce(string_agg(lower(hex(submission)) || ' ' || from_index || ' ' ||
                  coalesce(CAST(until_index AS TEXT), ''), ',' ORDER BY submission, from_index), '')
               FROM case_spans WHERE case_id = id)) AS spans
             FROM cases WHERE id = ?";
        self.one(SQL, id).boxed()
    }

    fn hold(&self, id: Uuid) -> BoxFuture<'_, Result<Option<RawHold>, StoreError>> {
        const SQL: &str = "SELECT *,
             (SELECT coalesce(string_agg(lower(hex(submission)) || iif(matched_index IS NULL, '', ' unrecorded'),
                  ',' ORDER BY submission), '')
              FROM held_submissions WHERE hold = id AND NOT EXISTS (SELECT 1 FROM entries
                  WHERE leaf_index = matched_index AND leaf_index > placed_index AND (subject = submission
                      OR subject IN (SELECT vault_id FROM portal_drafts WHERE portal_drafts.id = submission)))) AS held,
             (SELECT version FROM releases
              WHERE releases.id = of_release AND releases.program = holds.program) AS version,
             iif(custodians_due = 1, NULL,
              (SELECT coalesce(string_agg(lower(hex(holder)) || ' ' || coalesce(CAST(acknowledged_index AS TEXT), ''), ','), '')
               FROM hold_custodians WHERE hold = id)) AS custodians
             FROM holds WHERE id = ?";
        self.one(SQL, id).boxed()
    }

    fn matters<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, (String, Vec<u8>)> {
        const SQL: &str = "SELECT * FROM (SELECT 'cases' AS name, id FROM cases UNION ALL
             SELECT 'holds', id FROM holds UNION ALL
             SELECT 'programs', id FROM programs WHERE retention_days IS NOT NULL) AS matters WHERE id > ? ORDER BY id LIMIT ?";
        self.page(SQL, after, limit).boxed()
    }

    fn retention(&self, program: Uuid) -> BoxFuture<'_, Result<Option<Option<i64>>, StoreError>> {
        const SQL: &str = "SELECT retention_days FROM programs WHERE id = ?";
        let query = db::query_scalar(SQL).bind(program.as_bytes().to_vec());
        async move { Ok(query.fetch_optional(&self.pool).await?) }.boxed()
    }

    fn concerned(&self, case: Uuid) -> Rows<'_, (Vec<u8>, Option<Vec<u8>>)> {
        const SQL: &str = "SELECT submission, files FROM case_submissions WHERE case_id = ?";
        let query = db::query_as(SQL).bind(case.as_bytes().to_vec());
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn erasures(&self, after: i64, limit: u32) -> Rows<'_, RawErasure> {
        const SQL: &str =
            "SELECT * FROM erasures WHERE ordered_index > ? ORDER BY ordered_index LIMIT ?";
        let query = db::query_as(SQL).bind(after).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn is_refused(&self, fingerprint: Hash) -> BoxFuture<'_, Result<bool, StoreError>> {
        const SQL: &str = "SELECT EXISTS (SELECT 1 FROM refused_files WHERE fingerprint = ?)";
        let query = db::query_scalar(SQL).bind(fingerprint.0.to_vec());
        async move { Ok(query.fetch_one(&self.pool).await?) }.boxed()
    }

    fn submissions_apart(&self, limit: u32) -> Rows<'_, (Vec<u8>, String)> {
        const SQL: &str = "SELECT id, 'quarantined' FROM submissions WHERE quarantined <>
                 (SELECT count(*) FROM case_submissions WHERE submission = id AND locked = 1)
             UNION ALL SELECT id, 'ordered_index' FROM submissions WHERE ordered_index IS DISTINCT FROM
                 (SELECT min(ordered_index) FROM erasures WHERE submission = id AND files IS NULL)
             UNION ALL SELECT id, 'erased_index' FROM submissions WHERE erased_index IS DISTINCT FROM
                 (SELECT min(erased_index) FROM erasures WHERE submission = id AND files IS NULL)
             UNION ALL SELECT id, 'case_due' FROM submissions WHERE case_due = 0 AND withdrawn = 1 AND NOT EXISTS
                 (SELECT 1 FROM case_submissions JOIN cases ON cases.id = case_id
                  WHERE submission = submissions.id AND channel = 'withdrawal')
             UNION ALL SELECT id, 'kept_from' FROM submissions WHERE kept_from IS DISTINCT FROM
                 (SELECT issued_at FROM entries WHERE leaf_index = coalesce(attested_index, opened_index))
             LIMIT ?";
        async move { Ok(db::query_as(SQL).bind(limit).fetch_all(&self.pool).await?) }.boxed()
    }
}

impl SqlLedgerAudit {
    async fn one<T>(&self, sql: &'static str, id: Uuid) -> Result<Option<T>, StoreError>
    where
        T: FromRow,
    {
        let query = db::query_as(sql).bind(id.as_bytes().to_vec());
        Ok(query.fetch_optional(&self.pool).await?)
    }
}
