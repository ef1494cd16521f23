//! Notes on files, and the programs that require decisions or approval.

use attestry_proof::hash::Hash;
use futures_util::FutureExt as _;
use uuid::Uuid;

use crate::{
    clearance::notes::{FileNotes, SealedNote},
    confidential::Answer,
    db,
    sql::{
        ledger::SqlLedger,
        legal::effects::DECIDE_AGAIN,
        read::{corrupt, index_of, number},
    },
};

const ACCEPTED: &str =
    "SELECT id FROM submissions WHERE program = ? AND review_accepted = 1 AND cleared = 0";

impl FileNotes for SqlLedger {
    fn add_notes<'a>(&'a self, submission: Uuid, notes: &'a [SealedNote]) -> Answer<'a, ()> {
        const SQL: &str = "INSERT INTO file_notes (submission, sha256, since_index, sealed)
            SELECT subject, sha256, ?3, ?4 FROM files WHERE subject = ?1 AND sha256 = ?2
            ON CONFLICT (submission, sha256, since_index) DO UPDATE SET sealed = excluded.sealed";
        async move {
            let mut transaction = self.writer.begin().await?;
            for SealedNote { file, since, sealed } in notes {
                let query = db::query(SQL)
                    .bind(submission.as_bytes().as_slice())
                    .bind(file.as_bytes().as_slice());
                query
                    .bind(number(since.0))
                    .bind(sealed.as_slice())
                    .execute(&mut *transaction)
                    .await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn notes(&self, submission: Uuid) -> Answer<'_, Vec<SealedNote>> {
        const SQL: &str = "SELECT sha256, since_index, sealed FROM file_notes WHERE submission = ? ORDER BY since_index";
        let note = |(file, since, sealed): (Vec<u8>, i64, Vec<u8>)| {
            let file = Hash::from_slice(&file).ok_or_else(|| corrupt("file note", 0))?;
            Ok(SealedNote { file, since: index_of(since)?, sealed })
        };
        async move {
            let query = db::query_as(SQL).bind(submission.as_bytes().to_vec());
            query.fetch_all(&self.readers).await?.into_iter().map(note).collect()
        }
        .boxed()
    }

    fn requires_decisions<'a>(&'a self, program: &'a str) -> Answer<'a, bool> {
        let query =
            db::query("SELECT name FROM programs WHERE name = ? AND requires_decisions = 1")
                .bind(program);
        async move { Ok(query.fetch_optional(&self.readers).await?.is_some()) }.boxed()
    }

    fn set_requires_decisions<'a>(&'a self, program: &'a str, required: bool) -> Answer<'a, bool> {
        let query = db::query("UPDATE programs SET requires_decisions = ? WHERE name = ?")
            .bind(required)
            .bind(program);
        async move { Ok(query.execute(&self.writer).await?.rows_affected() == 1) }.boxed()
    }

    fn requires_approval<'a>(&'a self, program: &'a str) -> Answer<'a, bool> {
        let query = db::query("SELECT name FROM programs WHERE name = ? AND requires_approval = 1")
            .bind(program);
        async move { Ok(query.fetch_optional(&self.readers).await?.is_some()) }.boxed()
    }

    fn set_requires_approval<'a>(&'a self, program: &'a str, required: bool) -> Answer<'a, bool> {
        async move {
            let mut transaction = self.writer.begin().await?;
            let query = db::query("UPDATE programs SET requires_approval = ? WHERE name = ?");
            let changed = query.bind(required).bind(program).execute(&mut *transaction).await?;
            if !required {
                let sql = format!("{DECIDE_AGAIN} ({ACCEPTED})");
                db::query(sqlx::AssertSqlSafe(sql))
                    .bind(program)
                    .execute(&mut *transaction)
                    .await?;
            }
            transaction.commit().await?;
            Ok(changed.rows_affected() == 1)
        }
        .boxed()
    }

    fn accepted_and_uncleared<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<Uuid>> {
        async move {
            let query =
                db::query_scalar(sqlx::AssertSqlSafe(format!("{ACCEPTED} ORDER BY opened_index")));
            let ids: Vec<Vec<u8>> = query.bind(program).fetch_all(&self.readers).await?;
            ids.iter()
                .map(|id| Uuid::from_slice(id).map_err(|_| corrupt("submission", 0)))
                .collect()
        }
        .boxed()
    }
}
