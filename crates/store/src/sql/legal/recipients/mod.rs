//! Who has copies of what is taken down, and how far each of them is.

pub(in crate::sql) mod effects;
#[cfg(test)]
mod tests;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use crate::{
    db::{self, Row},
    ledger::StoreError,
    legal::recipients::{RecipientRecord, RecipientState, Recipients},
    notifications::outbox::{NewMessage, OutboxChange},
    releases::ReleaseRecord,
    sql::{
        ledger::SqlLedger,
        notifications::outbox,
        read::{corrupt, index_of},
        releases::release_of,
    },
};

const COLUMNS: &str = "releases.id, program, version, purpose, leaf_index, leaf_hash,
    case_id, recipient, state, changed_at, problem, confirmed, remains, escalation";

const WITH_COPIES: &str = "SELECT DISTINCT releases.id, program, version, purpose, releases.leaf_index, leaf_hash, recipient
     FROM release_members CROSS JOIN releases ON releases.id = release_members.release
     CROSS JOIN release_downloads ON release_downloads.release = releases.id
     WHERE submission = ? LIMIT ?";

fn of_case() -> String {
    format!(
        "SELECT {COLUMNS} FROM case_recipients CROSS JOIN releases ON releases.id = release
         WHERE case_id = ? ORDER BY state IN ('purge-confirmed', 'escalated'), release, recipient LIMIT ?"
    )
}

fn asked_of() -> String {
    format!(
        "SELECT {COLUMNS} FROM case_recipients CROSS JOIN releases ON releases.id = release
         WHERE recipient = ? ORDER BY confirmed IS NOT NULL, case_id, release LIMIT ?"
    )
}

fn asked_in() -> String {
    format!(
        "SELECT {COLUMNS} FROM case_recipients CROSS JOIN releases ON releases.id = release
         WHERE recipient = ? AND case_id = ? ORDER BY release"
    )
}

const STATES: &str = "SELECT state, recipient FROM case_recipients WHERE case_id = ?";
/// A recipient of several releases is counted once, in the first of these states that any of their requests has.
const LEAST_SETTLED_FIRST: [RecipientState; 6] = {
    use RecipientState as S;
    [S::Failed, S::Due, S::Sent, S::Acknowledged, S::Escalated, S::PurgeConfirmed]
};
const CONCERNED: &str = "SELECT case_spans.submission FROM case_spans
     CROSS JOIN release_members ON release = ?2 AND release_members.submission = case_spans.submission
     WHERE case_id = ?1 AND until_index IS NULL
        AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
            AND spared.submission = case_spans.submission AND spared.release = ?2) ORDER BY case_spans.submission LIMIT ?3";
const AFFECTED: &str = "SELECT DISTINCT program, version FROM case_submissions
     CROSS JOIN release_members ON release_members.submission = case_submissions.submission
     CROSS JOIN releases ON releases.id = release AND leaf_index IS NOT NULL
     WHERE case_id = ?1 AND (locked = 1 OR EXISTS (SELECT 1 FROM erasures
         WHERE erasures.submission = case_submissions.submission AND erasures.case_id = ?1
             AND erasures.files IS NULL AND erased_index IS NOT NULL))
     ORDER BY program, version LIMIT ?2";
const UNWRITTEN: &str = "SELECT DISTINCT case_id, recipient FROM case_recipients
     WHERE state = 'due' AND is_written = 0 AND (case_id, recipient) > (?, ?)
     ORDER BY case_id, recipient LIMIT ?";
const DOWNLOADS_DUE: &str =
    "SELECT id FROM releases WHERE downloads_due = 1 ORDER BY leaf_index LIMIT 1";

fn id_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("recipient", 0))
}

fn key_of(bytes: &[u8]) -> Result<Thumbprint, StoreError> {
    Hash::from_slice(bytes).map(Thumbprint).ok_or_else(|| corrupt("recipient", 0))
}

fn recipient_of(row: &Row) -> Result<RecipientRecord, StoreError> {
    let state = RecipientState::parse(row.try_get(8)?);
    Ok(RecipientRecord {
        release: release_of(row)?,
        case: id_of(row.try_get(6)?)?,
        recipient: key_of(row.try_get(7)?)?,
        state: state.ok_or_else(|| corrupt("recipient", 0))?,
        changed_at: row.try_get(9)?,
        problem: row.try_get(10)?,
        confirmed: row.try_get::<Option<i64>, _>(11)?.map(index_of).transpose()?,
        remains: row.try_get::<Option<i64>, _>(12)?.map(index_of).transpose()?,
        escalation: row.try_get(13)?,
    })
}

impl SqlLedger {
    async fn written(
        &self,
        (case, recipient): (Uuid, Thumbprint),
        at: i64,
        notices: Result<&[NewMessage], &str>,
    ) -> Result<(), StoreError> {
        let (state, problem) = match notices {
            Ok(_) => (RecipientState::Due, None),
            Err(problem) => (RecipientState::Failed, Some(problem)),
        };
        let mut transaction = self.writer.begin().await?;
        let asked: Vec<i64> = db::query_scalar(
            "UPDATE case_recipients SET is_written = 1, state = ?, changed_at = ?, problem = ?
             WHERE recipient = ? AND case_id = ? AND state = 'due' AND is_written = 0
             RETURNING asked_index",
        )
        .bind(state.as_str())
        .bind(at)
        .bind(problem)
        .bind(recipient.0.as_bytes().as_slice())
        .bind(case.as_bytes().as_slice())
        .fetch_all(&mut *transaction)
        .await?;
        // They confirmed, or somebody else deals with them, meanwhile.
        let Some(asked) = asked.into_iter().max() else { return Ok(()) };
        for notice in notices.unwrap_or_default() {
            let queued = OutboxChange::Queue(Box::new(notice.clone()));
            outbox::apply(&mut transaction, index_of(asked)?, &queued).await?;
            db::query(
                "INSERT INTO recipient_notices (message, case_id, recipient) VALUES (?, ?, ?)",
            )
            .bind(notice.id.as_bytes().as_slice())
            .bind(case.as_bytes().as_slice())
            .bind(recipient.0.as_bytes().as_slice())
            .execute(&mut *transaction)
            .await?;
        }
        Ok(transaction.commit().await?)
    }

    async fn answered(
        &self,
        (case, recipient): (Uuid, Thumbprint),
        (state, at): (RecipientState, i64),
        escalation: Option<&[u8]>,
    ) -> Result<bool, StoreError> {
        // An officer can do more than one thing about somebody.
        let again = if escalation.is_some() { ", 'escalated'" } else { "" };
        let sql = format!(
            "UPDATE case_recipients SET state = ?, changed_at = ?, problem = NULL, escalation = coalesce(?, escalation)
             WHERE recipient = ? AND case_id = ? AND state IN ({}{again})",
            effects::before(state)
        );
        let changed = db::query(sqlx::AssertSqlSafe(sql))
            .bind(state.as_str())
            .bind(at)
            .bind(escalation)
            .bind(recipient.0.as_bytes().as_slice())
            .bind(case.as_bytes().as_slice())
            .execute(&self.writer)
            .await?;
        Ok(changed.rows_affected() > 0)
    }

    /// Downloads from before this was recorded, and whoever is asked because of them.
    async fn record_downloads(
        &self,
        release: Uuid,
        at: i64,
        downloads: &[(Thumbprint, LeafIndex)],
    ) -> Result<(), StoreError> {
        let mut transaction = self.writer.begin().await?;
        effects::note_downloads(&mut transaction, release, downloads).await?;
        db::query("UPDATE releases SET downloads_due = 0 WHERE id = ?")
            .bind(release.as_bytes().as_slice())
            .execute(&mut *transaction)
            .await?;
        effects::ask_in_all_cases(&mut transaction, release, at).await?;
        Ok(transaction.commit().await?)
    }
}

impl Recipients for SqlLedger {
    fn of_case(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>> {
        async move {
            let rows = db::query(sqlx::AssertSqlSafe(of_case()))
                .bind(case.as_bytes().to_vec())
                .bind(limit)
                .fetch_all(&self.readers)
                .await?;
            rows.iter().map(recipient_of).collect()
        }
        .boxed()
    }

    fn releases_affected(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(String, String)>, StoreError>> {
        async move {
            let query = db::query_as(AFFECTED).bind(case.as_bytes().to_vec()).bind(limit);
            Ok(query.fetch_all(&self.readers).await?)
        }
        .boxed()
    }

    fn count_in(
        &self,
        case: Uuid,
    ) -> BoxFuture<'_, Result<Vec<(RecipientState, u64)>, StoreError>> {
        async move {
            let query = db::query_as(STATES).bind(case.as_bytes().to_vec());
            let rows: Vec<(String, Vec<u8>)> = query.fetch_all(&self.readers).await?;
            if rows.iter().any(|(word, _)| RecipientState::parse(word).is_none()) {
                return Err(corrupt("recipient", 0));
            }
            let (mut counted, mut counts) = (std::collections::HashSet::new(), Vec::new());
            for state in LEAST_SETTLED_FIRST {
                let own = rows.iter().filter(|(word, _)| word == state.as_str());
                let count = own.filter(|(_, key)| counted.insert(key)).count() as u64;
                counts.extend((count > 0).then_some((state, count)));
            }
            counts.sort_unstable_by_key(|(state, _)| state.as_str());
            Ok(counts)
        }
        .boxed()
    }

    fn asked_of(
        &self,
        recipient: Thumbprint,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>> {
        async move {
            let rows = db::query(sqlx::AssertSqlSafe(asked_of()))
                .bind(recipient.0.0.to_vec())
                .bind(limit)
                .fetch_all(&self.readers)
                .await?;
            rows.iter().map(recipient_of).collect()
        }
        .boxed()
    }

    fn asked_in(
        &self,
        (case, recipient): (Uuid, Thumbprint),
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(asked_in())).bind(recipient.0.0.to_vec());
            let rows = query.bind(case.as_bytes().to_vec()).fetch_all(&self.readers).await?;
            rows.iter().map(recipient_of).collect()
        }
        .boxed()
    }

    fn with_copies(
        &self,
        submission: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(ReleaseRecord, Thumbprint)>, StoreError>> {
        async move {
            let query = db::query(WITH_COPIES).bind(submission.as_bytes().to_vec()).bind(limit);
            let rows = query.fetch_all(&self.readers).await?;
            rows.iter()
                .map(|row| Ok((release_of(row)?, key_of(row.try_get("recipient")?)?)))
                .collect()
        }
        .boxed()
    }

    fn concerned_in(
        &self,
        case: Uuid,
        release: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        async move {
            let query = db::query_scalar(CONCERNED).bind(case.as_bytes().to_vec());
            let query = query.bind(release.as_bytes().to_vec()).bind(limit);
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|id| id_of(id)).collect()
        }
        .boxed()
    }

    fn unwritten(
        &self,
        after: Option<(Uuid, Thumbprint)>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(Uuid, Thumbprint)>, StoreError>> {
        async move {
            let after =
                after.map(|(case, key)| (case.as_bytes().to_vec(), key.0.as_bytes().to_vec()));
            // Every id comes after no bytes.
            let (case, key) = after.unwrap_or_default();
            let query = db::query_as(UNWRITTEN).bind(case).bind(key).bind(limit);
            let rows: Vec<(Vec<u8>, Vec<u8>)> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|(case, key)| Ok((id_of(case)?, key_of(key)?))).collect()
        }
        .boxed()
    }

    fn note_written<'a>(
        &'a self,
        of: (Uuid, Thumbprint),
        at: i64,
        notices: Result<&'a [NewMessage], &'a str>,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.written(of, at, notices).boxed()
    }

    fn acknowledge(
        &self,
        of: (Uuid, Thumbprint),
        at: i64,
    ) -> BoxFuture<'_, Result<bool, StoreError>> {
        self.answered(of, (RecipientState::Acknowledged, at), None).boxed()
    }

    fn escalate<'a>(
        &'a self,
        of: (Uuid, Thumbprint),
        at: i64,
        escalation: &'a [u8],
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        self.answered(of, (RecipientState::Escalated, at), Some(escalation)).boxed()
    }

    fn escalate_rest<'a>(
        &'a self,
        case: Uuid,
        at: i64,
        problem: &'a str,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let query = db::query(sqlx::AssertSqlSafe(effects::escalate_rest()));
            let query = query.bind(RecipientState::Escalated.as_str()).bind(at).bind(problem);
            query.bind(case.as_bytes().as_slice()).execute(&self.writer).await?;
            Ok(())
        }
        .boxed()
    }

    fn escalate_request<'a>(
        &'a self,
        request: &'a RecipientRecord,
        at: i64,
        problem: &'a str,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let sql = format!("{} AND release = ? AND recipient = ?", effects::escalate_rest());
            db::query(sqlx::AssertSqlSafe(sql))
                .bind(RecipientState::Escalated.as_str())
                .bind(at)
                .bind(problem)
                .bind(request.case.as_bytes().as_slice())
                .bind(request.release.id.as_bytes().as_slice())
                .bind(request.recipient.0.as_bytes().as_slice())
                .execute(&self.writer)
                .await?;
            Ok(())
        }
        .boxed()
    }

    fn downloads_due(&self) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>> {
        async move {
            let id: Option<Vec<u8>> =
                db::query_scalar(DOWNLOADS_DUE).fetch_optional(&self.readers).await?;
            id.map(|id| id_of(&id)).transpose()
        }
        .boxed()
    }

    fn note_downloads<'a>(
        &'a self,
        release: Uuid,
        at: i64,
        downloads: &'a [(Thumbprint, LeafIndex)],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.record_downloads(release, at, downloads).boxed()
    }
}
