//! Queries about a whole person.

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::FutureExt as _;
use uuid::Uuid;

use super::{facts::keys_of_holder, submission_of};
use crate::{
    confidential::Answer,
    db,
    legal::persons::{Dispute, Persons},
    sql::{
        ledger::SqlLedger,
        read::{corrupt, number},
    },
};

pub(super) const REVOCATIONS_DUE: &str =
    "SELECT thumbprint FROM signing_keys WHERE revocation = 1 ORDER BY revoked_index LIMIT ?";

/// Asked separately, because SQLite would evaluate it for every submission.
const HAS_REVOKED_REVIEWER: &str = "SELECT EXISTS (SELECT 1 FROM signing_keys
     WHERE program = ? AND revocation IS NOT NULL AND roles LIKE '%reviewer%')";

const ACCEPTED_BY_REVOKED: &str = "SELECT id FROM submissions
     WHERE submissions.program = ?1 AND review_accepted = 1 AND review_index > attested_index AND withdrawn = 0
         AND ordered_index IS NULL AND opened_index < ?3
         AND EXISTS (SELECT 1 FROM signing_keys WHERE thumbprint = reviewer AND revocation IS NOT NULL)
     ORDER BY opened_index DESC LIMIT ?2";

pub(super) fn work_of(in_program: bool) -> String {
    let (keys, which) =
        (keys_of_holder("?1"), if in_program { "program || '' = ?3" } else { "TRUE" });
    format!(
        "SELECT id FROM submissions WHERE owner IN {keys} AND ordered_index IS NULL AND {which} LIMIT ?2"
    )
}

fn disputes_of() -> String {
    let keys = keys_of_holder("?1");
    format!(
        "SELECT 1, holds.id FROM hold_custodians CROSS JOIN holds ON holds.id = hold
             WHERE holder IN {keys} AND released_index IS NULL
         UNION SELECT 1, holds.id FROM holds CROSS JOIN entries ON leaf_index = placed_index
             WHERE released_index IS NULL AND issuer IN {keys}
         UNION SELECT 0, cases.id FROM submissions CROSS JOIN case_submissions ON submission = submissions.id
             CROSS JOIN cases ON cases.id = case_id WHERE owner IN {keys} AND state <> 'closed'
         UNION SELECT 0, cases.id FROM cases CROSS JOIN entries ON subject = cases.id
             WHERE state <> 'closed' AND issuer IN {keys}"
    )
}

impl Persons for SqlLedger {
    fn work_of<'a>(
        &'a self,
        key: Thumbprint,
        program: Option<&'a str>,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>> {
        async move {
            let query = db::query_scalar(sqlx::AssertSqlSafe(work_of(program.is_some())));
            let query = query.bind(key.0.0.to_vec()).bind(limit);
            let query = if program.is_some() { query.bind(program) } else { query };
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn disputes_of(&self, key: Thumbprint) -> Answer<'_, Vec<Dispute>> {
        async move {
            let query = db::query_as(sqlx::AssertSqlSafe(disputes_of())).bind(key.0.0.to_vec());
            let rows: Vec<(bool, Vec<u8>)> = query.fetch_all(&self.readers).await?;
            let dispute = |(is_hold, id): &(bool, Vec<u8>)| {
                submission_of(id).map(if *is_hold { Dispute::Hold } else { Dispute::Case })
            };
            rows.iter().map(dispute).collect()
        }
        .boxed()
    }

    fn revocations_due(&self, limit: u32) -> Answer<'_, Vec<Thumbprint>> {
        async move {
            let query = db::query_scalar(REVOCATIONS_DUE).bind(limit);
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            let key = |row: &Vec<u8>| Hash::from_slice(row).ok_or_else(|| corrupt("key", 0));
            rows.iter().map(|row| key(row).map(Thumbprint)).collect()
        }
        .boxed()
    }

    fn note_revocation_handled(&self, key: Thumbprint) -> Answer<'_, ()> {
        const SQL: &str =
            "UPDATE signing_keys SET revocation = 2 WHERE thumbprint = ? AND revocation = 1";
        let query = db::query(SQL).bind(key.0.0.to_vec());
        async move { Ok(query.execute(&self.writer).await.map(drop)?) }.boxed()
    }

    fn accepted_by_revoked<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> Answer<'a, Vec<Uuid>> {
        async move {
            let has_any: bool = db::query_scalar(HAS_REVOKED_REVIEWER)
                .bind(program)
                .fetch_one(&self.readers)
                .await?;
            if !has_any {
                return Ok(Vec::new());
            }
            let query = db::query_scalar(ACCEPTED_BY_REVOKED).bind(program).bind(limit);
            let query = query.bind(number(before.0));
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }
}
