//! Rows about releases.

use futures_util::FutureExt as _;
use uuid::Uuid;

use super::SqlLedgerAudit;
use crate::{
    audit::{RawAcceptance, RawAgreement, RawConsumer, RawMember, RawRelease, ReleasesAudit, Rows},
    db::{self, Columns, FromRow},
    sql::legal::deliveries::may_have_sent,
};

db::from_sqlite_row!(RawRelease, RawConsumer, RawAgreement, RawAcceptance);

impl FromRow for RawRelease {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            id: row.try_get("id")?,
            program: row.try_get("program")?,
            version: row.try_get("version")?,
            purpose: row.try_get("purpose")?,
            index: row.try_get("leaf_index")?,
            leaf_hash: row.try_get("leaf_hash")?,
            downloads_due: row.try_get("downloads_due")?,
        })
    }
}

impl FromRow for RawConsumer {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            index: row.try_get("leaf_index")?,
            release: row.try_get("release")?,
            holder: row.try_get("holder")?,
            program: row.try_get("program")?,
            run: row.try_get("run")?,
            terms: row.try_get("terms")?,
            whole: row.try_get("whole")?,
            members: row.try_get("members")?,
        })
    }
}

impl FromRow for RawAgreement {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            index: row.try_get("leaf_index")?,
            program: row.try_get("program")?,
            version: row.try_get("version")?,
            recipient: row.try_get("recipient")?,
            sha256: row.try_get("sha256")?,
            text: row.try_get("text")?,
        })
    }
}

impl FromRow for RawAcceptance {
    fn from_row(row: &dyn Columns) -> Result<Self, sqlx::Error> {
        Ok(Self {
            index: row.try_get("leaf_index")?,
            program: row.try_get("program")?,
            version: row.try_get("version")?,
            holder: row.try_get("holder")?,
        })
    }
}

impl ReleasesAudit for SqlLedgerAudit {
    fn releases<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, RawRelease> {
        const SQL: &str = "SELECT * FROM releases WHERE leaf_index IS NOT NULL AND id > ?
             ORDER BY id LIMIT ?";
        self.page(SQL, after, limit).boxed()
    }

    fn members<'a>(&'a self, release: Uuid, after: &'a [u8], limit: u32) -> Rows<'a, RawMember> {
        const SQL: &str = "SELECT submission, request, deliverable, clearance FROM release_members
             WHERE release = ? AND submission > ? ORDER BY submission LIMIT ?";
        let query = db::query_as(SQL).bind(release.as_bytes().to_vec()).bind(after).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn downloads(&self, release: Uuid) -> Rows<'_, (Vec<u8>, i64)> {
        const SQL: &str = "SELECT recipient, leaf_index FROM release_downloads WHERE release = ?";
        let query = db::query_as(SQL).bind(release.as_bytes().to_vec());
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn purges(&self, release: Uuid) -> Rows<'_, (Vec<u8>, Vec<u8>, i64)> {
        const SQL: &str =
            "SELECT recipient, submission, leaf_index FROM release_purges WHERE release = ?";
        let query = db::query_as(SQL).bind(release.as_bytes().to_vec());
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn recipients_apart(&self, limit: u32) -> Rows<'_, (Vec<u8>, String)> {
        let was_sent = may_have_sent("taken", "member.submission");
        let sql = format!("SELECT case_id, 'a recipient never downloaded the release'
             FROM case_recipients AS row WHERE NOT EXISTS (SELECT 1 FROM release_downloads AS taken
                 WHERE taken.release = row.release AND taken.recipient = row.recipient)
             UNION SELECT case_id, 'a confirmation is not in the log'
             FROM case_recipients AS row WHERE confirmed IS NOT NULL AND NOT EXISTS
                 (SELECT 1 FROM release_purges AS purge WHERE purge.release = row.release
                      AND purge.recipient = row.recipient AND purge.leaf_index >= confirmed)
             UNION SELECT case_id, 'a recipient has no deletion request' FROM cases
             CROSS JOIN case_spans ON case_id = cases.id AND until_index IS NULL
             CROSS JOIN release_members AS member ON member.submission = case_spans.submission
                 AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = cases.id
                     AND spared.submission = member.submission AND spared.release = member.release)
             CROSS JOIN release_downloads AS taken ON taken.release = member.release
                 AND (taken.leaf_index < coalesce(locked_index, 9223372036854775807) OR taken.leaf_index < from_index)
             WHERE state = 'propagating' AND {was_sent} AND NOT EXISTS (SELECT 1 FROM case_recipients AS row
                 WHERE row.case_id = cases.id AND row.release = taken.release AND row.recipient = taken.recipient)
             LIMIT ?");
        // Empty stand-ins for the tables that the ledger of an earlier release lacks.
        const LATER_TABLES: [(&str, &str); 3] = [
            ("spared_releases", "case_id, release, release AS submission"),
            ("deliveries", "release, asked_index AS download"),
            (
                "delivered_members",
                "release, asked_index AS download, release AS first_member, release AS last_member",
            ),
        ];
        async move {
            let mut missing = Vec::new();
            for (table, columns) in LATER_TABLES {
                if !self.has_table(table).await? {
                    missing.push(format!(
                        "{table} AS (SELECT {columns} FROM case_recipients WHERE false)"
                    ));
                }
            }
            let sql =
                if missing.is_empty() { sql } else { format!("WITH {} {sql}", missing.join(", ")) };
            let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(limit);
            Ok(query.fetch_all(&self.pool).await?)
        }
        .boxed()
    }

    fn consumers(&self, after: i64, limit: u32) -> Rows<'_, RawConsumer> {
        const SQL: &str = "SELECT * FROM (
                 SELECT leaf_index, release, holder, program, run, terms, whole,
                     (SELECT coalesce(string_agg(lower(hex(submission)), ',' ORDER BY submission), '')
                      FROM used_members WHERE use_index = leaf_index) AS members FROM uses
                 UNION ALL SELECT leaf_index, release, holder, NULL, NULL, NULL, NULL, '' FROM arrivals) AS consumers
             WHERE leaf_index > ? ORDER BY leaf_index LIMIT ?";
        let query = db::query_as(SQL).bind(after).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn agreements(&self, after: i64, limit: u32) -> Rows<'_, RawAgreement> {
        const SQL: &str =
            "SELECT * FROM agreements WHERE leaf_index > ? ORDER BY leaf_index LIMIT ?";
        let query = db::query_as(SQL).bind(after).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn acceptances(&self, after: i64, limit: u32) -> Rows<'_, RawAcceptance> {
        const SQL: &str =
            "SELECT * FROM acceptances WHERE leaf_index > ? ORDER BY leaf_index LIMIT ?";
        let query = db::query_as(SQL).bind(after).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }

    fn clearances_apart(&self, limit: u32) -> Rows<'_, Vec<u8>> {
        const SQL: &str = "SELECT submissions.id FROM submissions CROSS JOIN
                 (SELECT 1 AS purpose UNION ALL SELECT 2 UNION ALL SELECT 4) AS purposes ON TRUE
             WHERE cleared & purposes.purpose <> 0 AND decision_due = 0 AND NOT EXISTS (
                 SELECT 1 FROM clearances
                 JOIN entries ON entries.subject = submissions.id AND entries.leaf_hash = clearances.leaf_hash
                 WHERE clearances.submission = submissions.id AND clearances.purpose = purposes.purpose)
             LIMIT ?";
        let query = db::query_scalar(SQL).bind(limit);
        async move { Ok(query.fetch_all(&self.pool).await?) }.boxed()
    }
}
