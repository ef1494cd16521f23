//! Submissions that have files or payloads but no statement yet, and what was left behind.

use attestry_proof::{hash::Hash, key::Thumbprint};
use uuid::Uuid;

use crate::{
    db::{self, Connection, Pool},
    ledger::{DraftOutcome, DraftRecord, STAGED_SECONDS_MAX, StoreError},
    sql::{legal::facts::is_kept, read::corrupt},
};

pub(in crate::sql) async fn draft(
    connection: &mut Connection,
    submission: Uuid,
) -> Result<Option<DraftRecord>, StoreError> {
    let row: Option<(Vec<u8>, i64, bool)> =
        db::query_as("SELECT owner, touched_at, state <> 'open' FROM drafts WHERE submission = ?")
            .bind(submission.as_bytes().as_slice())
            .fetch_optional(connection)
            .await?;
    row.map(|(owner, touched_at, abandoned)| {
        let owner = Thumbprint(Hash::from_slice(&owner).ok_or_else(|| corrupt("draft", 0))?);
        Ok(DraftRecord { owner, touched_at, abandoned })
    })
    .transpose()
}

pub(in crate::sql) async fn touch(
    writer: &Pool,
    submission: Uuid,
    owner: Thumbprint,
    at: i64,
    max: u32,
) -> Result<DraftOutcome, StoreError> {
    let mut transaction = writer.begin().await?;
    match draft(&mut transaction, submission).await? {
        Some(known) if known.abandoned => return Ok(DraftOutcome::Abandoned),
        Some(known) if known.owner != owner => return Ok(DraftOutcome::OfAnotherKey),
        Some(_) => {}
        None => {
            forget_registered(&mut transaction, owner).await?;
            let open: i64 =
                db::query_scalar("SELECT count(*) FROM drafts WHERE owner = ? AND state = 'open'")
                    .bind(owner.0.as_bytes().as_slice())
                    .fetch_one(&mut *transaction)
                    .await?;
            if open >= i64::from(max) {
                return Ok(DraftOutcome::TooMany);
            }
        }
    }
    db::query(
        "INSERT INTO drafts (submission, owner, touched_at, state) VALUES (?, ?, ?, 'open')
         ON CONFLICT (submission) DO UPDATE SET touched_at = excluded.touched_at",
    )
    .bind(submission.as_bytes().as_slice())
    .bind(owner.0.as_bytes().as_slice())
    .bind(at)
    .execute(&mut *transaction)
    .await?;
    transaction.commit().await?;
    Ok(DraftOutcome::Open)
}

/// Drafts end with their first statement. Appending does not look for them: whoever counts them
/// removes them first.
async fn forget_registered(
    connection: &mut Connection,
    owner: Thumbprint,
) -> Result<(), StoreError> {
    db::query(
        "DELETE FROM drafts WHERE owner = ? AND state = 'open'
         AND EXISTS (SELECT 1 FROM submissions WHERE id = submission)",
    )
    .bind(owner.0.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}

/// The transaction orders it with appending: a statement before it keeps the submission, a statement
/// after it is refused.
///
/// Holds are asked about for each one: whatever is marked here is destroyed next, and a hold that comes
/// meanwhile keeps the others. One that a crash left half destroyed is kept by a hold too.
pub(in crate::sql) async fn abandon(
    writer: &Pool,
    before: i64,
    after: Option<(i64, Uuid)>,
) -> Result<Option<(i64, Uuid)>, StoreError> {
    let mut transaction = writer.begin().await?;
    if after.is_none() {
        let registered = "DELETE FROM drafts WHERE state = 'open' AND touched_at < ?
            AND EXISTS (SELECT 1 FROM submissions WHERE id = submission)";
        db::query(registered).bind(before).execute(&mut *transaction).await?;
    }
    let next = format!(
        "SELECT touched_at, submission FROM drafts
         WHERE state <> 'retired' AND touched_at < ?1 AND (touched_at, submission) > (?2, ?3)
             AND NOT EXISTS (SELECT 1 FROM submissions WHERE submissions.id = drafts.submission)
             AND NOT EXISTS (SELECT 1 FROM portal_drafts WHERE portal_drafts.id = drafts.submission AND status = 'waiting')
         AND NOT {}
         ORDER BY touched_at, submission LIMIT 1",
        is_kept("drafts.submission")
    );
    let (touched_after, id_after) =
        after.map_or((i64::MIN, Vec::new()), |(at, id)| (at, id.as_bytes().to_vec()));
    let next: Option<(i64, Vec<u8>)> = db::query_as(sqlx::AssertSqlSafe(next))
        .bind(before)
        .bind(touched_after)
        .bind(id_after)
        .fetch_optional(&mut *transaction)
        .await?;
    if let Some((_, submission)) = &next {
        db::query("UPDATE drafts SET state = 'retiring' WHERE submission = ?")
            .bind(submission.as_slice())
            .execute(&mut *transaction)
            .await?;
    }
    transaction.commit().await?;
    next.map(|(touched_at, id)| match Uuid::from_slice(&id) {
        Ok(submission) => Ok((touched_at, submission)),
        Err(_) => Err(corrupt("draft", 0)),
    })
    .transpose()
}

pub(in crate::sql) async fn clear(writer: &Pool, submission: Uuid) -> Result<(), StoreError> {
    const STATEMENTS: [&str; 3] = [
        "DELETE FROM staged_payloads WHERE subject = ?1
         AND EXISTS (SELECT 1 FROM drafts WHERE submission = ?1 AND state <> 'open')",
        "DELETE FROM manifests WHERE submission = ?1
         AND EXISTS (SELECT 1 FROM drafts WHERE submission = ?1 AND state <> 'open')",
        "UPDATE drafts SET state = 'retired' WHERE submission = ?1 AND state = 'retiring'",
    ];
    let mut transaction = writer.begin().await?;
    for statement in STATEMENTS {
        db::query(statement)
            .bind(submission.as_bytes().as_slice())
            .execute(&mut *transaction)
            .await?;
    }
    Ok(transaction.commit().await?)
}

pub(in crate::sql) async fn idle_uploads(
    writer: &Pool,
    at: i64,
    before: i64,
    limit: u32,
) -> Result<Vec<(Uuid, Hash)>, StoreError> {
    let mut transaction = writer.begin().await?;
    db::query(
        "UPDATE uploads SET seen_at = ?, seen_received = received WHERE seen_received IS DISTINCT FROM received",
    )
    .bind(at)
    .execute(&mut *transaction)
    .await?;
    let idle = format!(
        "SELECT subject, sha256 FROM uploads WHERE seen_at < ? AND NOT {} LIMIT ?",
        is_kept("uploads.subject")
    );
    let rows: Vec<(Vec<u8>, Vec<u8>)> = db::query_as(sqlx::AssertSqlSafe(idle))
        .bind(before)
        .bind(limit)
        .fetch_all(&mut *transaction)
        .await?;
    transaction.commit().await?;
    rows.iter()
        .map(|(subject, sha256)| {
            let bad = || corrupt("upload", 0);
            let subject = Uuid::from_slice(subject).map_err(|_| bad())?;
            Ok((subject, Hash::from_slice(sha256).ok_or_else(bad)?))
        })
        .collect()
}

/// Drops staged payloads that waited too long for their statement.
pub(in crate::sql) async fn drop_staged(
    connection: &mut Connection,
    at: i64,
) -> Result<(), StoreError> {
    let kept = is_kept("staged_payloads.subject");
    let sql = format!("DELETE FROM staged_payloads WHERE staged_at < ? AND NOT {kept}");
    let query = db::query(sqlx::AssertSqlSafe(sql)).bind(at.saturating_sub(STAGED_SECONDS_MAX));
    query.execute(connection).await?;
    Ok(())
}

/// Nothing else refers to either.
pub(in crate::sql) async fn drop_expired(writer: &Pool, at: i64) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    drop_staged(&mut transaction, at).await?;
    crate::sql::identity::accounts::drop_expired(&mut transaction, at).await?;
    db::query("DELETE FROM failed_mail WHERE failed_at <= ?")
        .bind(at - crate::notifications::outbox::FAILED_KEPT_S)
        .execute(&mut *transaction)
        .await?;
    const EXPIRED: &str = "DELETE FROM invitations
        WHERE used_by IS NULL AND expires_at <= ? AND (person IS NULL OR inviter IS NULL)";
    db::query(EXPIRED).bind(at).execute(&mut *transaction).await?;
    Ok(transaction.commit().await?)
}
