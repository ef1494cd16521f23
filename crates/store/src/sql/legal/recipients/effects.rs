//! What statements, and messages that went out, change about recipients.

use attestry_proof::{key::Thumbprint, size::LeafIndex};
use uuid::Uuid;

use crate::{
    db::{self, Connection},
    ledger::StoreError,
    legal::recipients::RecipientState,
    notifications::outbox::Attempt,
    sql::{
        append::{distinct, placeholders, row_groups, upsert_rows},
        legal::deliveries::{may_have_received, may_have_sent},
        read::number,
    },
};

/// Asks each recipient who may have been sent a case's content before its quarantine to delete it, or notes that they have
/// confirmed that since their last such download. It covers all recipients, or one recipient (?5) of one release (?4).
pub(super) fn ask_sql() -> String {
    let was_sent = may_have_sent("release_downloads", "sent.submission");
    let was_received = may_have_received("taken.release", "taken.recipient", "member.submission");
    format!("WITH concerned AS MATERIALIZED (
         SELECT submission,
            iif(locked_index < from_index, from_index, coalesce(locked_index, 9223372036854775807)) AS locked
         FROM case_spans CROSS JOIN cases ON cases.id = case_id
         WHERE case_id = ?1 AND until_index IS NULL),
     taken AS (
         SELECT release_downloads.release, recipient, max(leaf_index) AS last
         FROM (SELECT release, max(locked) AS locked FROM concerned
               CROSS JOIN release_members ON release_members.submission = concerned.submission
                   AND (?4 IS NULL OR release = ?4)
                  AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
                      AND spared.submission = concerned.submission AND spared.release = release_members.release)
               GROUP BY release) AS among
         CROSS JOIN release_downloads ON release_downloads.release = among.release AND leaf_index < locked
             AND (?4 IS NULL OR (release_downloads.release = ?4 AND recipient = ?5))
         WHERE EXISTS (SELECT 1 FROM concerned
                 CROSS JOIN release_members AS sent
                     ON sent.release = among.release AND sent.submission = concerned.submission
                 WHERE {was_sent} AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
                     AND spared.submission = sent.submission AND spared.release = sent.release))
         GROUP BY release_downloads.release, recipient),
     told AS MATERIALIZED (
         SELECT release, recipient, CASE WHEN EXISTS (SELECT 1 FROM release_purges AS any_purge
                 WHERE any_purge.release = taken.release AND any_purge.recipient = taken.recipient)
             THEN (SELECT iif(count(*) = count(purge.leaf_index), max(purge.leaf_index), NULL)
                 FROM concerned
                 CROSS JOIN release_members AS member
                     ON member.release = taken.release AND member.submission = concerned.submission
                      AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
                          AND spared.submission = member.submission AND spared.release = member.release)
                 LEFT JOIN release_purges AS purge ON purge.release = taken.release
                     AND purge.recipient = taken.recipient AND purge.submission = concerned.submission
                     AND purge.leaf_index > taken.last
                 WHERE purge.leaf_index IS NOT NULL OR {was_received}) END AS confirmed
         FROM taken)
     INSERT INTO case_recipients (case_id, release, recipient, state, asked_index, changed_at, confirmed)
     SELECT ?1, release, recipient, iif(confirmed IS NULL, 'due', 'purge-confirmed'), ?2, ?3, confirmed
     FROM told WHERE TRUE
     ON CONFLICT (case_id, release, recipient) DO UPDATE SET
         asked_index = iif(excluded.confirmed IS NULL, excluded.asked_index, case_recipients.asked_index),
         state = excluded.state, changed_at = excluded.changed_at, confirmed = excluded.confirmed,
         is_written = 0, problem = NULL, remains = NULL
     WHERE (excluded.confirmed IS NULL) <> (case_recipients.confirmed IS NULL)
         -- The case concerns more of the release than it did when they were asked.
         OR (?4 IS NULL AND excluded.confirmed IS NULL AND EXISTS (SELECT 1 FROM case_spans
             CROSS JOIN release_members AS more ON more.submission = case_spans.submission
                 AND more.release = excluded.release
             WHERE case_id = ?1 AND until_index IS NULL AND from_index > case_recipients.asked_index))")
}

/// Ends a case's requests for releases that have none of its content any more, and those to recipients who turn out not to
/// have been sent any. What such a recipient or an officer has reported stays.
pub(super) fn forget_sql() -> String {
    let was_received =
        may_have_received("member.release", "case_recipients.recipient", "member.submission");
    format!(
        "DELETE FROM case_recipients WHERE case_id = ?1 AND NOT EXISTS (SELECT 1 FROM case_spans
         CROSS JOIN release_members AS member
             ON member.release = case_recipients.release AND member.submission = case_spans.submission
         WHERE case_spans.case_id = ?1 AND until_index IS NULL
             AND NOT EXISTS (SELECT 1 FROM spared_releases AS spared WHERE spared.case_id = ?1
                 AND spared.submission = member.submission AND spared.release = member.release)
             AND (case_recipients.remains IS NOT NULL OR case_recipients.escalation IS NOT NULL OR {was_received}))"
    )
}

/// Asks everybody who has a copy of what a case concerns to remove it.
pub(in crate::sql) async fn ask(
    connection: &mut Connection,
    case: Uuid,
    (index, at): (i64, i64),
) -> Result<(), StoreError> {
    forget(connection, case).await?;
    ask_of(connection, case, (index, at), None).await
}

/// Does that in each case that is waiting for recipients, and concerns a member of this release.
pub(in crate::sql) async fn ask_in_all_cases(
    connection: &mut Connection,
    release: Uuid,
    at: i64,
) -> Result<(), StoreError> {
    const CASES: &str = "SELECT DISTINCT id, step_index FROM release_members
         CROSS JOIN case_spans ON case_spans.submission = release_members.submission AND until_index IS NULL
         CROSS JOIN cases ON cases.id = case_id AND state = 'propagating' WHERE release = ?";
    let query = db::query_as(CASES).bind(release.as_bytes().as_slice());
    let cases: Vec<(Vec<u8>, i64)> = query.fetch_all(&mut *connection).await?;
    for (case, step) in cases {
        ask(connection, super::id_of(&case)?, (step, at)).await?;
    }
    Ok(())
}

/// Corrects the requests that were made while a download ran, when it was not yet known what that would be sent.
pub(in crate::sql) async fn follow_download(
    connection: &mut Connection,
    release: Uuid,
    download: i64,
    at: i64,
) -> Result<(), StoreError> {
    const REQUESTS: &str = "SELECT case_id, asked.recipient, asked_index FROM release_downloads AS own
         CROSS JOIN case_recipients AS asked ON asked.recipient = own.recipient AND asked.release = own.release
         WHERE own.release = ?1 AND own.leaf_index = ?2 AND asked_index > ?2 ORDER BY case_id";
    let query = db::query_as(REQUESTS).bind(release.as_bytes().as_slice()).bind(download);
    let requests: Vec<(Vec<u8>, Vec<u8>, i64)> = query.fetch_all(&mut *connection).await?;
    for (case, recipient, asked) in requests {
        let (case, recipient) = (super::id_of(&case)?, super::key_of(&recipient)?);
        forget(connection, case).await?;
        ask_of(connection, case, (asked, at), Some((release, recipient))).await?;
    }
    Ok(())
}

async fn forget(connection: &mut Connection, case: Uuid) -> Result<(), StoreError> {
    let query = db::query(sqlx::AssertSqlSafe(forget_sql()));
    query.bind(case.as_bytes().as_slice()).execute(connection).await?;
    Ok(())
}

async fn ask_of(
    connection: &mut Connection,
    case: Uuid,
    (index, at): (i64, i64),
    only: Option<(Uuid, Thumbprint)>,
) -> Result<(), StoreError> {
    db::query(sqlx::AssertSqlSafe(ask_sql()))
        .bind(case.as_bytes().as_slice())
        .bind(index)
        .bind(at)
        .bind(only.map(|(release, _)| release.as_bytes().to_vec()))
        .bind(only.map(|(_, recipient)| recipient.0.0.to_vec()))
        .execute(connection)
        .await?;
    Ok(())
}

/// Ends a case's deletion requests, unless the case is about a withdrawal of the whole submission, which still stands.
pub(in crate::sql) async fn let_go(
    connection: &mut Connection,
    case: Uuid,
) -> Result<(), StoreError> {
    db::query(
        "DELETE FROM case_recipients WHERE case_id = ?1 AND NOT EXISTS (SELECT 1 FROM cases
         CROSS JOIN case_submissions ON case_submissions.case_id = cases.id
         CROSS JOIN submissions ON submissions.id = case_submissions.submission
         WHERE cases.id = ?1 AND channel = 'withdrawal' AND withdrawn = 1)",
    )
    .bind(case.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}

pub(in crate::sql) async fn note_downloads(
    connection: &mut Connection,
    release: Uuid,
    downloads: &[(Thumbprint, LeafIndex)],
) -> Result<(), StoreError> {
    const INTO: &str = "INSERT INTO release_downloads (release, recipient, leaf_index) VALUES ";
    const KNOWN: &str = " ON CONFLICT DO NOTHING";
    upsert_rows(connection, (INTO, KNOWN), 3, downloads, |query, (recipient, index)| {
        query
            .bind(release.as_bytes().to_vec())
            .bind(recipient.0.as_bytes().as_slice())
            .bind(number(index.0))
    })
    .await
}

/// Notes what a recipient confirmed to be gone. Cases that ask for nothing else are done with them.
pub(in crate::sql) async fn purge(
    connection: &mut Connection,
    (release, recipient): (Uuid, Thumbprint),
    submissions: &[Uuid],
    (index, at): (LeafIndex, i64),
) -> Result<(), StoreError> {
    let index = number(index.0);
    const INTO: &str =
        "INSERT INTO release_purges (release, recipient, submission, leaf_index) VALUES ";
    const AGAIN: &str = " ON CONFLICT (release, recipient, submission) DO UPDATE SET leaf_index = excluded.leaf_index";
    upsert_rows(connection, (INTO, AGAIN), 4, &distinct(submissions), |query, submission| {
        query
            .bind(release.as_bytes().to_vec())
            .bind(recipient.0.0.to_vec())
            .bind(submission.as_bytes().as_slice())
            .bind(index)
    })
    .await?;
    let cases: Vec<Vec<u8>> = db::query_scalar(
        "SELECT case_id FROM case_recipients WHERE recipient = ? AND release = ? AND confirmed IS NULL",
    )
    .bind(recipient.0.as_bytes().as_slice())
    .bind(release.as_bytes().as_slice())
    .fetch_all(&mut *connection)
    .await?;
    for case in cases {
        let case = super::id_of(&case)?;
        ask_of(connection, case, (index, at), Some((release, recipient))).await?;
    }
    Ok(())
}

/// Something remains at a recipient, as they say themselves: an officer decides what follows, in each case
/// that asks for any of it.
pub(in crate::sql) async fn leave_to_officers(
    connection: &mut Connection,
    (release, recipient): (Uuid, Thumbprint),
    submissions: &[Uuid],
    (index, at): (LeafIndex, i64),
) -> Result<(), StoreError> {
    for group in row_groups(submissions) {
        // They may have said before that it is gone.
        let sql = format!(
            "DELETE FROM release_purges WHERE release = ? AND recipient = ? AND submission IN (VALUES {})",
            placeholders(1, group.len())
        );
        let query = db::query(sqlx::AssertSqlSafe(sql))
            .bind(release.as_bytes().as_slice())
            .bind(recipient.0.as_bytes().as_slice());
        let query = group.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
        query.execute(&mut *connection).await?;
        let sql = format!(
            "UPDATE case_recipients SET state = ?, changed_at = ?, problem = NULL, remains = ?, confirmed = NULL
             WHERE recipient = ? AND release = ? AND case_id IN
                 (SELECT case_id FROM case_spans WHERE until_index IS NULL AND submission IN (VALUES {}))",
            placeholders(1, group.len())
        );
        let query = db::query(sqlx::AssertSqlSafe(sql))
            .bind(RecipientState::Escalated.as_str())
            .bind(at)
            .bind(number(index.0))
            .bind(recipient.0.as_bytes().as_slice())
            .bind(release.as_bytes().as_slice());
        let query = group.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
        query.execute(&mut *connection).await?;
    }
    Ok(())
}

/// States from which a recipient can come to this one, for SQL.
pub(super) fn before(next: RecipientState) -> String {
    let states = RecipientState::ALL.into_iter().filter(|state| state.may_become(next));
    states.map(|state| format!("'{}'", state.as_str())).collect::<Vec<_>>().join(", ")
}

/// Everybody in a case who did not confirm is left to its officers.
pub(super) fn escalate_rest() -> String {
    let states = before(RecipientState::Escalated);
    format!(
        "UPDATE case_recipients SET state = ?, changed_at = ?, problem = ?
         WHERE case_id = ? AND state IN ({states})"
    )
}

/// A message that was sent, or given up, may have been a notice to a recipient.
pub(in crate::sql) async fn note_tried(
    connection: &mut Connection,
    message: Uuid,
    at: i64,
    attempt: &Attempt,
) -> Result<(), StoreError> {
    let (state, problem) = match attempt {
        Attempt::Sent => (RecipientState::Sent, None),
        Attempt::Failed { problem } => (RecipientState::Failed, Some(problem.as_str())),
        Attempt::Again { .. } => return Ok(()),
    };
    db::query(sqlx::AssertSqlSafe(tried(state)))
        .bind(state.as_str())
        .bind(at)
        .bind(problem)
        .bind(message.as_bytes().as_slice())
        .execute(connection)
        .await?;
    Ok(())
}

/// While another notice to the same recipient may still arrive, one that did not is no failure.
pub(super) fn tried(state: RecipientState) -> String {
    let others = match state {
        RecipientState::Failed => {
            "AND NOT EXISTS (SELECT 1 FROM recipient_notices AS other
                 CROSS JOIN outbox ON outbox.id = other.message AND outbox.state = 'due'
                 WHERE other.case_id = case_recipients.case_id AND other.recipient = case_recipients.recipient)"
        }
        _ => "",
    };
    format!(
        "UPDATE case_recipients SET state = ?1, changed_at = ?2, problem = ?3
         WHERE recipient = (SELECT recipient FROM recipient_notices WHERE message = ?4)
             AND case_id = (SELECT case_id FROM recipient_notices WHERE message = ?4)
             AND is_written = 1 AND state IN ({}) {others}",
        before(state)
    )
}
