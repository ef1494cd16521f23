//! Queries about everything that is stored.

use attestry_proof::size::LeafIndex;
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::{CASE_COLUMNS, case_of, submission_of};
use crate::{
    confidential::Answer,
    db::{self, Row},
    ledger::StoreError,
    legal::{
        CaseRecord,
        inventory::{Inventory, ItemKind, ItemRecord},
    },
    sql::{ledger::SqlLedger, portal::HOLD_COVERS, read::number},
};

/// The end of a draft's encrypted content is its authentication tag, which changes with the content.
const DRAFTS: &str = "SELECT id, vault_id, program, person, created_at,
         (SELECT count(*) FROM files WHERE subject = vault_id), substr(content, length(content) - 15)
     FROM portal_drafts WHERE content IS NOT NULL";
const ATTACHMENTS: &str = "SELECT cases.id, cases.id, program, nullif(cases.id, cases.id), min(at), count(*), x''
     FROM case_answers CROSS JOIN cases ON cases.id = case_id WHERE says = 'file-sent' GROUP BY cases.id, program";

fn item_of(kind: ItemKind, row: &Row) -> Result<ItemRecord, StoreError> {
    let (files, tag): (i64, &[u8]) = (row.try_get(5)?, row.try_get(6)?);
    Ok(ItemRecord {
        kind,
        id: submission_of(row.try_get(0)?)?,
        vault_id: submission_of(row.try_get(1)?)?,
        program: row.try_get(2)?,
        person: row.try_get::<Option<&[u8]>, _>(3)?.map(submission_of).transpose()?,
        stored_at: row.try_get(4)?,
        revision: [&files.to_be_bytes(), tag].concat(),
    })
}

impl Inventory for SqlLedger {
    fn items(&self) -> Answer<'_, Vec<ItemRecord>> {
        async move {
            let mut items = Vec::new();
            for (kind, sql) in [(ItemKind::Draft, DRAFTS), (ItemKind::Attachments, ATTACHMENTS)] {
                for row in db::query(sql).fetch_all(&self.readers).await? {
                    items.push(item_of(kind, &row)?);
                }
            }
            Ok(items)
        }
        .boxed()
    }

    fn unreviewed_attachment_bytes(&self) -> Answer<'_, u64> {
        const BYTES: &str =
            "SELECT CAST(coalesce(sum(size), 0) AS BIGINT) FROM files WHERE subject IN (
            SELECT case_id FROM case_answers CROSS JOIN cases ON cases.id = case_id
            WHERE says = 'file-sent' AND state IN ('received', 'acknowledged'))";
        async move { Ok(db::query_scalar::<i64>(BYTES).fetch_one(&self.readers).await?.unsigned_abs()) }.boxed()
    }

    fn count_submissions<'a>(&'a self, program: Option<&'a str>) -> Answer<'a, u64> {
        async move {
            let which = if program.is_some() { "program = ?" } else { "TRUE" };
            let sql =
                format!("SELECT count(*) FROM submissions WHERE {which} AND ordered_index IS NULL");
            let query = db::query_scalar(sqlx::AssertSqlSafe(sql));
            let query = if program.is_some() { query.bind(program) } else { query };
            let count: i64 = query.fetch_one(&self.readers).await?;
            Ok(count.unsigned_abs())
        }
        .boxed()
    }

    fn drafts_under(&self, hold: Uuid) -> Answer<'_, Vec<Uuid>> {
        async move {
            let sql = format!(
                "SELECT portal_drafts.id FROM holds CROSS JOIN portal_drafts ON content IS NOT NULL
                 WHERE holds.id = ? AND ({})
                     AND (released_index IS NULL
                          OR created_at <= (SELECT issued_at FROM entries WHERE leaf_index = released_index))",
                HOLD_COVERS.join(" OR ")
            );
            let query = db::query_scalar(sqlx::AssertSqlSafe(sql)).bind(hold.as_bytes().to_vec());
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn draft_erasures(&self, case: Uuid) -> Answer<'_, Vec<(Uuid, Uuid, bool)>> {
        const SQL: &str = "SELECT id, vault_id, iif(count(*) = count(erased_index), 1, 0)
             FROM erasures CROSS JOIN portal_drafts ON vault_id = submission WHERE case_id = ?
             GROUP BY id, vault_id ORDER BY vault_id";
        async move {
            let query = db::query_as(SQL).bind(case.as_bytes().to_vec());
            let rows: Vec<(Vec<u8>, Vec<u8>, bool)> = query.fetch_all(&self.readers).await?;
            rows.iter()
                .map(|(id, vault, is_done)| {
                    Ok((submission_of(id)?, submission_of(vault)?, *is_done))
                })
                .collect()
        }
        .boxed()
    }

    fn withdrawal_cases(&self, submission: Uuid) -> Answer<'_, Vec<CaseRecord>> {
        async move {
            let sql = format!(
                "SELECT {CASE_COLUMNS} FROM case_submissions CROSS JOIN cases ON cases.id = case_id
                 WHERE submission = ? AND channel = 'withdrawal'"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(submission.as_bytes().to_vec());
            query.fetch_all(&self.readers).await?.iter().map(case_of).collect()
        }
        .boxed()
    }

    fn note_no_case_due(&self, submission: Uuid, said: LeafIndex) -> Answer<'_, bool> {
        let query =
            db::query("UPDATE submissions SET case_due = 0 WHERE id = ? AND said_index = ?");
        let query = query.bind(submission.as_bytes().to_vec()).bind(number(said.0));
        async move { Ok(query.execute(&self.writer).await.map(|_| true)?) }.boxed()
    }
}
