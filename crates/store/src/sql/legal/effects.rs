//! What statements about holds, cases and erasure change.

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::case::{CaseChannel, CaseState},
    size::LeafIndex,
};
use uuid::Uuid;

use super::{
    super::{append::insert_rows, read::number},
    coverage::covered,
    custodians,
    recipients::effects as recipients,
};
use crate::{
    db::{self, Connection},
    ledger::{Effect, StoreError},
    legal::{ConcernedSubmission, Held},
};

/// What is cleared while a hold or a case is on it is decided again, and so is what may be again.
pub(in crate::sql) const DECIDE_AGAIN: &str =
    "UPDATE submissions SET decision_due = 1 WHERE withdrawn = 0 AND ordered_index IS NULL AND
    (cleared <> 0 OR (review_accepted = 1 AND review_index > attested_index)) AND id IN ";

pub(super) const END_SPANS: &str =
    "UPDATE case_spans SET until_index = ?1 WHERE case_id = ?2 AND until_index IS NULL AND NOT EXISTS
         (SELECT 1 FROM case_submissions AS now
          WHERE now.submission = case_spans.submission AND now.case_id = ?2)";
pub(super) const BEGIN_SPANS: &str =
    "INSERT INTO case_spans (submission, case_id, from_index)
         SELECT submission, case_id, ?1 FROM case_submissions AS now WHERE case_id = ?2 AND NOT EXISTS
             (SELECT 1 FROM case_spans
              WHERE case_id = ?2 AND submission = now.submission AND until_index IS NULL)";

pub(in crate::sql) async fn apply(
    connection: &mut Connection,
    (index, leaf): (LeafIndex, Hash),
    effect: &Effect,
) -> Result<(), StoreError> {
    let at = number(index.0);
    match effect {
        Effect::PlaceHold { hold, program, on } => {
            place_hold(connection, (*hold, at, leaf), program, on).await
        }
        Effect::ReleaseHold(hold) => {
            run(connection, "UPDATE holds SET released_index = ? WHERE id = ?", (at, *hold))
                .await?;
            custodians::end(connection, *hold).await?;
            held_again(connection, *hold).await
        }
        Effect::OpenCase { case, .. } => open_case(connection, (at, leaf), *case, effect).await,
        Effect::MoveCase { case, to, concerned, lock, at: seconds } => {
            const SQL: &str = "UPDATE cases SET state = ?, step_leaf = ?, step_index = ?,
                 pending_index = NULL WHERE id = ?";
            db::query(SQL)
                .bind(to.as_str())
                .bind(leaf.as_bytes().as_slice())
                .bind(at)
                .bind(case.as_bytes().as_slice())
                .execute(&mut *connection)
                .await?;
            note_state(connection, (*case, at), *to, *seconds).await?;
            concern(connection, (*case, at), concerned.as_ref()).await?;
            if let Some(lock) = lock {
                set_lock(connection, *case, *lock).await?;
                note_lock(connection, (*case, at), *lock).await?;
            }
            match to {
                CaseState::Propagating => {
                    recipients::ask(connection, *case, (at, *seconds)).await?;
                }
                CaseState::Restored => recipients::let_go(connection, *case).await?,
                _ => {}
            }
            // What stands against clearance begins or ends with these.
            if matches!(to, CaseState::Closed | CaseState::Restored | CaseState::Reopened) {
                decide_again(connection, *case).await?;
            }
            Ok(())
        }
        Effect::ApproveCase { case, officer, approves } => {
            approve(connection, (at, leaf), (*case, *officer), *approves).await
        }
        _ => Ok(()),
    }
}

async fn open_case(
    connection: &mut Connection,
    (at, leaf): (i64, Hash),
    case: Uuid,
    effect: &Effect,
) -> Result<(), StoreError> {
    let Effect::OpenCase { program, ground, channel, link, concerned, lock, at: seconds, .. } =
        effect
    else {
        return Ok(());
    };
    db::query(
        "INSERT INTO cases (id, program, ground, channel, state, step_leaf, step_index, opened_index, link)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?7, ?8)",
    )
    .bind(case.as_bytes().as_slice())
    .bind(program.as_str())
    .bind(ground.as_str())
    .bind(channel.as_str())
    .bind(CaseState::Received.as_str())
    .bind(leaf.as_bytes().as_slice())
    .bind(at)
    .bind(link.as_ref().map(|link| link.as_bytes().as_slice()))
    .execute(&mut *connection)
    .await?;
    note_state(connection, (case, at), CaseState::Received, *seconds).await?;
    concern(connection, (case, at), concerned.as_ref()).await?;
    if *lock {
        set_lock(connection, case, true).await?;
        note_lock(connection, (case, at), true).await?;
    }
    match channel {
        // What was withdrawn may not be used from then on, whatever else becomes of it.
        CaseChannel::Withdrawal => recipients::ask(connection, case, (at, *seconds)).await,
        _ => Ok(()),
    }
}

/// From when on whoever takes a release along does not get what the case concerns.
async fn note_lock(
    connection: &mut Connection,
    (case, at): (Uuid, i64),
    lock: bool,
) -> Result<(), StoreError> {
    db::query(
        "UPDATE cases SET locked_index = iif(? = 1, coalesce(locked_index, ?), NULL) WHERE id = ?",
    )
    .bind(lock)
    .bind(at)
    .bind(case.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}

async fn approve(
    connection: &mut Connection,
    (at, leaf): (i64, Hash),
    (case, officer): (Uuid, Thumbprint),
    approves: Hash,
) -> Result<(), StoreError> {
    db::query(
        "INSERT INTO case_approvals (leaf_index, case_id, officer, approves, leaf_hash)
         VALUES (?, ?, ?, ?, ?)",
    )
    .bind(at)
    .bind(case.as_bytes().as_slice())
    .bind(officer.0.as_bytes().as_slice())
    .bind(approves.as_bytes().as_slice())
    .bind(leaf.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}

async fn run(
    connection: &mut Connection,
    sql: &'static str,
    (value, id): (i64, Uuid),
) -> Result<(), StoreError> {
    db::query(sql).bind(value).bind(id.as_bytes().as_slice()).execute(connection).await?;
    Ok(())
}

/// The digest of a file that was erased would tell whoever has a copy that it was here.
/// And nothing is left that the case would keep from the readers of the rest.
pub(in crate::sql) async fn files_erased(
    connection: &mut Connection,
    order: u64,
) -> Result<(), StoreError> {
    const OF_ORDER: &str = "(SELECT submission FROM erasures WHERE ordered_index = ?)";
    let again = format!("{DECIDE_AGAIN} {OF_ORDER}");
    let unlocked = format!(
        "UPDATE submissions SET quarantined = (SELECT count(*) FROM case_submissions
             WHERE submission = submissions.id AND locked = 1) WHERE id = {OF_ORDER}"
    );
    for sql in [
        "UPDATE case_submissions SET files = x'', locked = 0 WHERE (submission, case_id) =
             (SELECT submission, case_id FROM erasures WHERE ordered_index = ?)",
        &unlocked,
        &again,
        "UPDATE erasures SET files = x'' WHERE ordered_index = ?",
    ] {
        let query = db::query(sqlx::AssertSqlSafe(sql.to_owned()));
        query.bind(number(order)).execute(&mut *connection).await?;
    }
    Ok(())
}

async fn place_hold(
    connection: &mut Connection,
    (hold, at, leaf): (Uuid, i64, Hash),
    program: &str,
    on: &Held,
) -> Result<(), StoreError> {
    let (scope, contractor, release) = match on {
        Held::Submissions(_) => ("submissions", None, None),
        Held::Contractor(key) => ("contractor", Some(key.0.as_bytes().as_slice()), None),
        Held::Program => ("program", None, None),
        Held::Release(id) => ("submissions", None, Some(id.as_bytes().as_slice())),
    };
    let intent = db::query("DELETE FROM preservation_intents WHERE leaf_hash = ?");
    let intent = intent.bind(leaf.as_bytes().as_slice()).execute(&mut *connection).await?;
    db::query(
        "INSERT INTO holds (id, program, scope, contractor, of_release, placed_index, stops_use)
         VALUES (?, ?, ?, ?, ?, ?, ?)",
    )
    .bind(hold.as_bytes().as_slice())
    .bind(program)
    .bind(scope)
    .bind(contractor)
    .bind(release)
    .bind(at)
    .bind(intent.rows_affected() == 0)
    .execute(&mut *connection)
    .await?;
    if let Held::Submissions(submissions) = on {
        const INTO: &str = "INSERT INTO held_submissions (submission, hold) VALUES ";
        let rows: Vec<(Uuid, Uuid)> = submissions.iter().map(|id| (*id, hold)).collect();
        insert_rows(connection, INTO, 2, &rows, |query, (submission, hold)| {
            query.bind(submission.as_bytes().as_slice()).bind(hold.as_bytes().as_slice())
        })
        .await?;
    }
    held_again(connection, hold).await
}

/// Whatever the hold covers is decided again.
async fn held_again(connection: &mut Connection, hold: Uuid) -> Result<(), StoreError> {
    // Triggers request the status checks within the hold's own program.
    const OTHER_PROGRAMS: &str = "INSERT INTO status_checks (submission)
         SELECT DISTINCT submission FROM uncleared_members
         WHERE EXISTS (SELECT 1 FROM holds WHERE id = ?1 AND holds.program = 'operations')";
    for sql in [format!("{DECIDE_AGAIN} ({})", covered()), OTHER_PROGRAMS.to_owned()] {
        let query = db::query(sqlx::AssertSqlSafe(sql)).bind(hold.as_bytes().as_slice());
        query.execute(&mut *connection).await?;
    }
    Ok(())
}

async fn note_state(
    connection: &mut Connection,
    (case, at): (Uuid, i64),
    state: CaseState,
    seconds: i64,
) -> Result<(), StoreError> {
    db::query("INSERT INTO case_history (leaf_index, case_id, state, at) VALUES (?, ?, ?, ?)")
        .bind(at)
        .bind(case.as_bytes().as_slice())
        .bind(state.as_str())
        .bind(seconds)
        .execute(connection)
        .await?;
    Ok(())
}

/// Puts a list in the place of the one before it. A lock stays on what is in both.
async fn concern(
    connection: &mut Connection,
    (case, at): (Uuid, i64),
    concerned: Option<&(Hash, Vec<ConcernedSubmission>)>,
) -> Result<(), StoreError> {
    const INTO: &str = "INSERT INTO case_submissions (submission, case_id, files, locked) VALUES ";
    let Some((digest, submissions)) = concerned else { return Ok(()) };
    db::query("UPDATE cases SET concerned = ? WHERE id = ?")
        .bind(digest.as_bytes().as_slice())
        .bind(case.as_bytes().as_slice())
        .execute(&mut *connection)
        .await?;
    let locked: Option<bool> =
        db::query_scalar("SELECT max(locked) FROM case_submissions WHERE case_id = ?")
            .bind(case.as_bytes().as_slice())
            .fetch_one(&mut *connection)
            .await?;
    let locked = locked.unwrap_or(false);
    set_lock(connection, case, false).await?;
    case_due_without(connection, case).await?;
    db::query("DELETE FROM spared_releases WHERE case_id = ?")
        .bind(case.as_bytes().as_slice())
        .execute(&mut *connection)
        .await?;
    db::query("DELETE FROM case_submissions WHERE case_id = ?")
        .bind(case.as_bytes().as_slice())
        .execute(&mut *connection)
        .await?;
    insert_rows(connection, INTO, 4, submissions, |query, it| {
        query
            .bind(it.submission.as_bytes().as_slice())
            .bind(case.as_bytes().to_vec())
            .bind(it.files.as_deref().map(joined))
            .bind(false)
    })
    .await?;
    note_spans(connection, case, at).await?;
    db::query(
        "UPDATE submissions SET case_due = 0 WHERE case_due = 1
             AND id IN (SELECT submission FROM case_submissions WHERE case_id = ?1)
             AND (SELECT channel FROM cases WHERE id = ?1) = 'withdrawal'",
    )
    .bind(case.as_bytes().as_slice())
    .execute(&mut *connection)
    .await?;
    decide_again(connection, case).await?;
    if locked { set_lock(connection, case, true).await } else { Ok(()) }
}

/// Since when, and until when, submissions are in the list of the case.
async fn note_spans(connection: &mut Connection, case: Uuid, at: i64) -> Result<(), StoreError> {
    run(connection, END_SPANS, (at, case)).await?;
    run(connection, BEGIN_SPANS, (at, case)).await
}

/// What is withdrawn and leaves the case needs another, unless it has one.
async fn case_due_without(connection: &mut Connection, case: Uuid) -> Result<(), StoreError> {
    db::query(
        "UPDATE submissions SET case_due = 1
         WHERE (withdrawn = 1 OR (SELECT channel FROM cases WHERE id = ?1) = 'withdrawal')
             AND id IN (SELECT submission FROM case_submissions WHERE case_id = ?1)
             AND NOT EXISTS (SELECT 1 FROM case_submissions JOIN cases ON cases.id = case_id
                 WHERE submission = submissions.id AND channel = 'withdrawal' AND case_id <> ?1)",
    )
    .bind(case.as_bytes().as_slice())
    .execute(connection)
    .await?;
    Ok(())
}

/// SHA-256 after SHA-256.
pub(in crate::sql) fn joined(files: &[Hash]) -> Vec<u8> {
    files.iter().flat_map(|hash| hash.0).collect()
}

async fn decide_again(connection: &mut Connection, case: Uuid) -> Result<(), StoreError> {
    let sql = format!("{DECIDE_AGAIN} (SELECT submission FROM case_submissions WHERE case_id = ?)");
    db::query(sqlx::AssertSqlSafe(sql))
        .bind(case.as_bytes().as_slice())
        .execute(connection)
        .await?;
    Ok(())
}

/// Locks what the case concerns, or unlocks it unless another case locks it. What is locked is not
/// cleared for anything. Where single files are erased, nothing is left to lock.
async fn set_lock(connection: &mut Connection, case: Uuid, lock: bool) -> Result<(), StoreError> {
    db::query("UPDATE case_submissions SET locked = iif(files IS NULL OR files <> x'', ?, 0) WHERE case_id = ?")
        .bind(lock)
        .bind(case.as_bytes().as_slice())
        .execute(&mut *connection)
        .await?;
    db::query(
        "UPDATE submissions SET
             quarantined = (SELECT count(*) FROM case_submissions WHERE submission = submissions.id AND locked = 1),
             cleared = iif(?1 = 1, 0, cleared)
         WHERE id IN (SELECT submission FROM case_submissions WHERE case_id = ?2)",
    )
    .bind(lock)
    .bind(case.as_bytes().as_slice())
    .execute(&mut *connection)
    .await?;
    if lock { Ok(()) } else { decide_again(connection, case).await }
}
