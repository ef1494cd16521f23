//! What the parties of a case say, and which cases concerned a submission when.

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::case::AnswerSays,
    size::{LeafIndex, TreeSize},
};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{CASE_COLUMNS, case_of, submission_of};
use crate::{
    db::{self, Connection},
    ledger::StoreError,
    legal::{
        CaseRecord,
        parties::{
            AnswerRecord, CaseSpan, CounterRecord, Duplicates, ExtensionRecord, Mark, MarkKind,
            Parties, PartyChange,
        },
    },
    sql::{
        append::upsert_rows,
        ledger::SqlLedger,
        read::{corrupt, index_of, number},
    },
};

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    index: LeafIndex,
    change: &PartyChange,
) -> Result<(), StoreError> {
    let at_index = number(index.0);
    let (query, pending) = match change {
        PartyChange::Mark { case, marks, at } => {
            return mark(connection, *case, marks, *at).await;
        }
        PartyChange::Answer { case, says, sha256, moves, at } => (
            db::query(
                "INSERT INTO case_answers (leaf_index, case_id, says, sha256, at) VALUES (?, ?, ?, ?, ?)",
            )
            .bind(at_index)
            .bind(case.as_bytes().as_slice())
            .bind(says.as_str())
            .bind(sha256.as_bytes().as_slice())
            .bind(*at),
            moves.then_some(*case),
        ),
        PartyChange::Counter { case, submission, owner, moves, at } => (
            db::query(
                "INSERT INTO counter_notices (leaf_index, case_id, submission, owner, at)
                 VALUES (?, ?, ?, ?, ?)",
            )
            .bind(at_index)
            .bind(case.as_bytes().as_slice())
            .bind(submission.as_bytes().as_slice())
            .bind(owner.0.as_bytes().as_slice())
            .bind(*at),
            moves.then_some(*case),
        ),
        PartyChange::Extension { case, deadline, at } => (
            db::query(
                "INSERT INTO case_extensions (leaf_index, case_id, deadline, at) VALUES (?, ?, ?, ?)",
            )
            .bind(at_index)
            .bind(case.as_bytes().as_slice())
            .bind(deadline.as_str())
            .bind(*at),
            None,
        ),
        PartyChange::Duplicate { case, same_as } => (
            db::query("INSERT INTO case_duplicates (case_id, same_as) VALUES (?, ?)
                 ON CONFLICT (case_id) DO UPDATE SET same_as = excluded.same_as")
                .bind(case.as_bytes().as_slice())
                .bind(same_as.as_bytes().as_slice()),
            None,
        ),
    };
    query.execute(&mut *connection).await?;
    if let Some(case) = pending {
        db::query("UPDATE cases SET pending_index = ? WHERE id = ?")
            .bind(at_index)
            .bind(case.as_bytes().as_slice())
            .execute(connection)
            .await?;
    }
    Ok(())
}

async fn mark(
    connection: &mut Connection,
    case: Uuid,
    marks: &[Mark],
    at: i64,
) -> Result<(), StoreError> {
    const INTO: (&str, &str) = (
        "INSERT INTO case_marks (fingerprint, case_id, kind, at) VALUES ",
        " ON CONFLICT DO NOTHING",
    );
    upsert_rows(connection, INTO, 4, marks, |query, mark| {
        query
            .bind(mark.fingerprint.as_bytes().as_slice())
            .bind(case.as_bytes().to_vec())
            .bind(mark.kind.as_str())
            .bind(at)
    })
    .await
}

const ANSWERS: &str = "SELECT leaf_index, says, sha256, at FROM case_answers
     WHERE case_id = ? ORDER BY leaf_index";
const COUNTERS: &str = "SELECT leaf_index, submission, owner, at FROM counter_notices
     WHERE case_id = ? ORDER BY leaf_index";
const EXTENSIONS: &str = "SELECT leaf_index, deadline, at FROM case_extensions
     WHERE case_id = ? ORDER BY leaf_index";
const LOCKED: &str = "SELECT submission FROM case_submissions WHERE case_id = ? AND locked = 1
     ORDER BY submission";
const SPANS: &str =
    "SELECT case_id, min(from_index), max(coalesce(until_index, ?2)) FROM case_spans
     WHERE submission = ?1 AND from_index < ?2 GROUP BY case_id";
const ALIKE: &str = "SELECT DISTINCT other.case_id, other.kind FROM case_marks AS own
     CROSS JOIN case_marks AS other ON other.fingerprint = own.fingerprint
     WHERE own.case_id = ?1 AND other.case_id <> ?1 AND own.kind <> 'address' LIMIT ?2";
const MARKED: &str = "SELECT case_id FROM case_marks CROSS JOIN cases ON cases.id = case_id
     WHERE fingerprint = ?1 AND (at > ?2 OR state <> 'closed') LIMIT ?3";

const CAME_SINCE: &str = "SELECT count(*) FROM case_marks WHERE fingerprint = ? AND at > ?";

pub(in crate::sql) fn pending() -> String {
    format!(
        "SELECT {CASE_COLUMNS} FROM cases WHERE pending_index IS NOT NULL
         ORDER BY pending_index LIMIT ?"
    )
}

/// What is asked by id; see the test on query plans.
#[cfg(test)]
pub(in crate::sql) const BY_ID: [&str; 8] =
    [ANSWERS, COUNTERS, EXTENSIONS, LOCKED, SPANS, ALIKE, MARKED, CAME_SINCE];

fn hash(bytes: &[u8]) -> Result<Hash, StoreError> {
    Hash::from_slice(bytes).ok_or_else(|| corrupt("party of a case", 0))
}

impl SqlLedger {
    async fn list_answers(&self, case: Uuid) -> Result<Vec<AnswerRecord>, StoreError> {
        let rows: Vec<(i64, String, Vec<u8>, i64)> =
            db::query_as(ANSWERS).bind(case.as_bytes().to_vec()).fetch_all(&self.readers).await?;
        let answer = |(index, says, sha256, at): (i64, String, Vec<u8>, i64)| {
            let index = index_of(index)?;
            let says = AnswerSays::parse(&says).ok_or_else(|| corrupt("answer", index.0))?;
            Ok(AnswerRecord { index, says, sha256: hash(&sha256)?, at })
        };
        rows.into_iter().map(answer).collect()
    }

    async fn list_counters(&self, case: Uuid) -> Result<Vec<CounterRecord>, StoreError> {
        let rows: Vec<(i64, Vec<u8>, Vec<u8>, i64)> =
            db::query_as(COUNTERS).bind(case.as_bytes().to_vec()).fetch_all(&self.readers).await?;
        let counter = |(index, submission, owner, at): (i64, Vec<u8>, Vec<u8>, i64)| {
            Ok(CounterRecord {
                index: index_of(index)?,
                submission: submission_of(&submission)?,
                owner: Thumbprint(hash(&owner)?),
                at,
            })
        };
        rows.into_iter().map(counter).collect()
    }

    async fn list_spans(
        &self,
        submission: Uuid,
        size: TreeSize,
    ) -> Result<Vec<CaseSpan>, StoreError> {
        let size = number(size.0);
        let rows: Vec<(Vec<u8>, i64, i64)> = db::query_as(SPANS)
            .bind(submission.as_bytes().to_vec())
            .bind(size)
            .fetch_all(&self.readers)
            .await?;
        let span = |(case, from, until): (Vec<u8>, i64, i64)| {
            let until = (until < size).then(|| index_of(until)).transpose()?;
            Ok(CaseSpan { case: submission_of(&case)?, from: index_of(from)?, until })
        };
        rows.into_iter().map(span).collect()
    }

    async fn list_alike(
        &self,
        case: Uuid,
        limit: u32,
    ) -> Result<Vec<(Uuid, MarkKind)>, StoreError> {
        let rows: Vec<(Vec<u8>, String)> = db::query_as(ALIKE)
            .bind(case.as_bytes().to_vec())
            .bind(limit)
            .fetch_all(&self.readers)
            .await?;
        let alike = |(case, kind): (Vec<u8>, String)| {
            let kind = MarkKind::parse(&kind).ok_or_else(|| corrupt("mark", 0))?;
            Ok((submission_of(&case)?, kind))
        };
        rows.into_iter().map(alike).collect()
    }

    async fn ids(&self, sql: &'static str, id: Uuid) -> Result<Vec<Uuid>, StoreError> {
        let query = db::query_scalar(sql).bind(id.as_bytes().to_vec());
        let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
        rows.iter().map(|id| submission_of(id)).collect()
    }
}

impl Parties for SqlLedger {
    fn answers(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<AnswerRecord>, StoreError>> {
        self.list_answers(case).boxed()
    }

    fn counters(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<CounterRecord>, StoreError>> {
        self.list_counters(case).boxed()
    }

    fn extensions(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<ExtensionRecord>, StoreError>> {
        async move {
            let rows: Vec<(i64, String, i64)> = db::query_as(EXTENSIONS)
                .bind(case.as_bytes().to_vec())
                .fetch_all(&self.readers)
                .await?;
            let extension = |(index, deadline, at): (i64, String, i64)| {
                Ok(ExtensionRecord { index: index_of(index)?, deadline, at })
            };
            rows.into_iter().map(extension).collect()
        }
        .boxed()
    }

    fn pending(&self, limit: u32) -> BoxFuture<'_, Result<Vec<CaseRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(pending())).bind(limit);
            let rows = query.fetch_all(&self.readers).await?;
            rows.iter().map(case_of).collect()
        }
        .boxed()
    }

    fn locked_by(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        self.ids(LOCKED, case).boxed()
    }

    fn cases_until(
        &self,
        submission: Uuid,
        size: TreeSize,
    ) -> BoxFuture<'_, Result<Vec<CaseSpan>, StoreError>> {
        self.list_spans(submission, size).boxed()
    }

    fn alike(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(Uuid, MarkKind)>, StoreError>> {
        self.list_alike(case, limit).boxed()
    }

    fn marked(
        &self,
        fingerprint: Hash,
        after: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        async move {
            let query = db::query_scalar(MARKED).bind(fingerprint.0.to_vec());
            let rows: Vec<Vec<u8>> = query.bind(after).bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(|id| submission_of(id)).collect()
        }
        .boxed()
    }

    fn came_since(&self, fingerprint: Hash, after: i64) -> BoxFuture<'_, Result<u32, StoreError>> {
        async move {
            let query = db::query_scalar(CAME_SINCE).bind(fingerprint.0.to_vec()).bind(after);
            Ok(query.fetch_one(&self.readers).await?)
        }
        .boxed()
    }

    fn duplicates(&self, case: Uuid) -> BoxFuture<'_, Result<Duplicates, StoreError>> {
        async move {
            const SAME_AS: &str = "SELECT same_as FROM case_duplicates WHERE case_id = ?";
            const REPEATED_BY: &str =
                "SELECT case_id FROM case_duplicates WHERE same_as = ? ORDER BY case_id LIMIT 100";
            Ok(Duplicates {
                same_as: self.ids(SAME_AS, case).await?.pop(),
                repeated_by: self.ids(REPEATED_BY, case).await?,
            })
        }
        .boxed()
    }

    fn note_unstated(&self, case: Uuid, sha256: Hash) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            db::query(
                "INSERT INTO unstated_files (case_id, sha256) VALUES (?, ?) ON CONFLICT DO NOTHING",
            )
            .bind(case.as_bytes().to_vec())
            .bind(sha256.0.to_vec())
            .execute(&self.writer)
            .await?;
            Ok(())
        }
        .boxed()
    }

    fn unstated(&self) -> BoxFuture<'_, Result<Vec<(Uuid, Hash)>, StoreError>> {
        async move {
            let rows: Vec<(Vec<u8>, Vec<u8>)> =
                db::query_as("SELECT case_id, sha256 FROM unstated_files")
                    .fetch_all(&self.readers)
                    .await?;
            rows.iter().map(|(case, sha256)| Ok((submission_of(case)?, hash(sha256)?))).collect()
        }
        .boxed()
    }

    fn forget_unstated<'a>(
        &'a self,
        case: Uuid,
        files: &'a [Hash],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for sha256 in files {
                db::query("DELETE FROM unstated_files WHERE case_id = ? AND sha256 = ?")
                    .bind(case.as_bytes().to_vec())
                    .bind(sha256.0.to_vec())
                    .execute(&mut *transaction)
                    .await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }
}
