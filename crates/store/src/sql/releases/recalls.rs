//! What suspensions and recalls follow from, and how far consumers have been notified.

use std::collections::BTreeSet;

use attestry_proof::{hash::Hash, size::LeafIndex};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::super::{
    ledger::SqlLedger,
    read::{corrupt, index_of, number},
};
use crate::{
    db::{self, Connection},
    ledger::{Ledger as _, PurposeSet, StoreError, StoredPayload},
    notifications::outbox::{NewMessage, OutboxChange},
    releases::recalls::{Recalls, ReleasedFor, ReleasedVersion, Unnotified},
    sql::notifications::outbox,
};

/// A takedown removes files by erasing them, or by asking recipients to while the content stays locked; the latter
/// ends when the content is restored. Neither counts against files that were attested and cleared again since.
pub(super) const REMOVALS: &str = "WITH removals (at, case_id) AS MATERIALIZED (
        SELECT erased_index, case_id FROM erasures WHERE submission = ?1
        UNION ALL SELECT asked.leaf_index, asked.case_id FROM case_submissions
            CROSS JOIN case_history AS asked ON asked.case_id = case_submissions.case_id
            WHERE submission = ?1 AND asked.state = 'propagating' AND NOT EXISTS (
                SELECT 1 FROM case_history AS later WHERE later.case_id = asked.case_id
                    AND later.leaf_index > asked.leaf_index AND later.state = 'restored'))";

const RELEASED_FOR: &str = ",
    removed (at) AS MATERIALIZED (SELECT max(at) FROM removals)
    SELECT releases.purpose, max(releases.leaf_index), max(iif(releases.leaf_index < removed.at
        AND EXISTS (SELECT 1 FROM removals WHERE NOT EXISTS (SELECT 1 FROM spared_releases AS spared
            WHERE spared.case_id = removals.case_id AND spared.submission = ?1 AND spared.release = releases.id))
        AND NOT EXISTS (
             SELECT 1 FROM submissions CROSS JOIN clearances ON clearances.submission = submissions.id
             WHERE submissions.id = ?1 AND attested_index > removed.at AND clearances.purpose = releases.purpose
                 AND clearances.request = member.request AND clearances.deliverable = member.deliverable
                 AND EXISTS (SELECT 1 FROM entries WHERE entries.subject = ?1 AND entries.leaf_index > removed.at
                     AND entries.leaf_hash = clearances.leaf_hash)),
         releases.leaf_index, NULL))
     FROM release_members AS member
     CROSS JOIN releases ON releases.id = member.release AND releases.leaf_index IS NOT NULL
     CROSS JOIN removed ON TRUE
     WHERE member.submission = ?1 GROUP BY releases.purpose ORDER BY releases.purpose";

const HAS_STANDING_TAKEDOWN: &str = "SELECT EXISTS (SELECT 1 FROM case_submissions
     CROSS JOIN cases ON cases.id = case_submissions.case_id
     CROSS JOIN case_history AS asked ON asked.case_id = cases.id AND asked.state = 'propagating'
     WHERE submission = ?1
         AND NOT EXISTS (SELECT 1 FROM case_history AS later
             WHERE later.case_id = cases.id AND later.leaf_index > asked.leaf_index AND later.state = 'restored')
         AND (cases.state <> 'closed' OR locked = 1 OR NOT EXISTS
             (SELECT 1 FROM erasures WHERE erasures.submission = ?1 AND erasures.case_id = cases.id)))";

const VERSIONS_RELEASED: &str = "SELECT releases.purpose, releases.leaf_index, request, deliverable
     FROM release_members CROSS JOIN releases ON releases.id = release AND releases.leaf_index IS NOT NULL
     WHERE submission = ?";

/// The concatenation keeps PostgreSQL from using `entries_status`, in which it would pass every other submission's statuses.
const STATUS_BEFORE: &str = "SELECT leaf_index FROM entries INDEXED BY entries_by_subject
     WHERE subject = ? AND leaf_index < ? AND content_type || '' = 'application/vnd.attestry.status+json'
     ORDER BY leaf_index DESC LIMIT 1";

const UNNOTIFIED: &str = "SELECT leaf_index, subject, EXISTS (SELECT 1 FROM release_members WHERE submission = subject)
     FROM entries INDEXED BY entries_status
     WHERE content_type = 'application/vnd.attestry.status+json' AND leaf_index >= ? ORDER BY leaf_index LIMIT ?";

fn submission_of(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("submission", 0))
}

async fn released_for(
    ledger: &SqlLedger,
    submission: Uuid,
) -> Result<Vec<ReleasedFor>, StoreError> {
    let query = db::query_as(sqlx::AssertSqlSafe([REMOVALS, RELEASED_FOR].concat()))
        .bind(submission.as_bytes().as_slice());
    let rows: Vec<(u8, i64, Option<i64>)> = query.fetch_all(&ledger.readers).await?;
    let released = |(bit, newest, taken_down): (u8, i64, Option<i64>)| {
        let purpose = PurposeSet::from_bits(bit).and_then(|set| set.iter().next());
        Ok(ReleasedFor {
            purpose: purpose.ok_or_else(|| corrupt("release", 0))?,
            newest: index_of(newest)?,
            taken_down: taken_down.map(index_of).transpose()?,
        })
    };
    rows.into_iter().map(released).collect()
}

async fn versions_released(
    ledger: &SqlLedger,
    submission: Uuid,
) -> Result<Option<Vec<ReleasedVersion>>, StoreError> {
    let id = submission.as_bytes().as_slice();
    let stands: bool =
        db::query_scalar(HAS_STANDING_TAKEDOWN).bind(id).fetch_one(&ledger.readers).await?;
    if stands {
        return Ok(None);
    }
    let rows: Vec<(u8, i64, Vec<u8>, Vec<u8>)> =
        db::query_as(VERSIONS_RELEASED).bind(id).fetch_all(&ledger.readers).await?;
    let version = |(bit, index, request, deliverable): (u8, i64, Vec<u8>, Vec<u8>)| {
        Some(ReleasedVersion {
            purpose: PurposeSet::from_bits(bit)?.iter().next()?,
            index: index_of(index).ok()?,
            manifests: [Hash::from_slice(&request)?, Hash::from_slice(&deliverable)?],
        })
    };
    let versions: Option<Vec<_>> = rows.into_iter().map(version).collect();
    versions.ok_or_else(|| corrupt("release", 0)).map(Some)
}

async fn status_before(
    ledger: &SqlLedger,
    submission: Uuid,
    before: LeafIndex,
) -> Result<Option<Vec<u8>>, StoreError> {
    let query = db::query_scalar(STATUS_BEFORE).bind(submission.as_bytes().as_slice());
    let found: Option<i64> = query.bind(number(before.0)).fetch_optional(&ledger.readers).await?;
    let Some(index) = found.map(index_of).transpose()? else { return Ok(None) };
    match ledger.payload(index).await? {
        Some((_, StoredPayload::Public(bytes))) => Ok(Some(bytes)),
        _ => Err(corrupt("status", index.0)),
    }
}

async fn unnotified(ledger: &SqlLedger, limit: u32) -> Result<Option<Unnotified>, StoreError> {
    let from: i64 = db::query_scalar("SELECT next_index FROM status_notices")
        .fetch_one(&ledger.readers)
        .await?;
    let rows: Vec<(i64, Vec<u8>, bool)> =
        db::query_as(UNNOTIFIED).bind(from).bind(limit).fetch_all(&ledger.readers).await?;
    let Some((last, ..)) = rows.last() else { return Ok(None) };
    let released = rows.iter().filter(|(.., is_released)| *is_released);
    let released: BTreeSet<Uuid> =
        released.map(|(_, id, _)| submission_of(id)).collect::<Result<_, _>>()?;
    Ok(Some(((index_of(from)?, index_of(last + 1)?), released.into_iter().collect())))
}

async fn note_notified(
    connection: &mut Connection,
    (from, until): (LeafIndex, LeafIndex),
    messages: &[NewMessage],
) -> Result<(), StoreError> {
    let moved = db::query("UPDATE status_notices SET next_index = ? WHERE next_index = ?")
        .bind(number(until.0))
        .bind(number(from.0))
        .execute(&mut *connection)
        .await?;
    if moved.rows_affected() == 0 {
        return Ok(());
    }
    for message in messages {
        let queued = OutboxChange::Queue(Box::new(message.clone()));
        outbox::apply(connection, LeafIndex(until.0.saturating_sub(1)), &queued).await?;
    }
    Ok(())
}

impl Recalls for SqlLedger {
    fn deferrals(&self) -> Option<&dyn crate::releases::deferrals::Deferrals> {
        Some(self)
    }

    fn released_for(
        &self,
        submission: Uuid,
    ) -> BoxFuture<'_, Result<Vec<ReleasedFor>, StoreError>> {
        released_for(self, submission).boxed()
    }

    fn versions_released(
        &self,
        submission: Uuid,
    ) -> BoxFuture<'_, Result<Option<Vec<ReleasedVersion>>, StoreError>> {
        versions_released(self, submission).boxed()
    }

    fn status_before(
        &self,
        submission: Uuid,
        before: LeafIndex,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>> {
        status_before(self, submission, before).boxed()
    }

    fn status_checks(&self, limit: u32) -> BoxFuture<'_, Result<Vec<(i64, Uuid)>, StoreError>> {
        async move {
            let query =
                db::query_as("SELECT id, submission FROM status_checks ORDER BY id LIMIT ?");
            let rows: Vec<(i64, Vec<u8>)> = query.bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(|(id, submission)| Ok((*id, submission_of(submission)?))).collect()
        }
        .boxed()
    }

    fn status_checks_under(
        &self,
        hold: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(i64, Uuid)>, StoreError>> {
        async move {
            let sql = format!("SELECT id, submission FROM status_checks WHERE submission IN ({}) ORDER BY id LIMIT ?2", crate::sql::legal::coverage::covered());
            let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(hold.as_bytes().as_slice());
            let rows: Vec<(i64, Vec<u8>)> = query.bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(|(id, submission)| Ok((*id, submission_of(submission)?))).collect()
        }
        .boxed()
    }

    fn note_checked<'a>(&'a self, requests: &'a [i64]) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            let sql = "DELETE FROM status_checks WHERE id IN (SELECT item FROM given)";
            crate::sql::append::with_rows(&mut transaction, "item", sql, requests, |query, id| {
                query.bind(id)
            })
            .await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn unnotified(&self, limit: u32) -> BoxFuture<'_, Result<Option<Unnotified>, StoreError>> {
        unnotified(self, limit).boxed()
    }

    fn note_notified<'a>(
        &'a self,
        range: (LeafIndex, LeafIndex),
        messages: &'a [NewMessage],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            note_notified(&mut transaction, range, messages).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }
}
