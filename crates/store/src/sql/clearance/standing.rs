//! Where keys and submissions stand.

use std::ops::Range;

use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
    payload::status::SubmissionStatus,
    size::LeafIndex,
};
use attestry_vocabulary::State;
use uuid::Uuid;

use crate::{
    db::{self, Connection, Row},
    identity::people::WorkFilter,
    ledger::{
        AttestationSet, KeyRecord, PublicWord, PurposeSet, Review, Roles, StoreError,
        SubmissionRecord,
    },
    sql::{
        append::placeholders,
        legal::facts::is_stopped,
        read::{corrupt, index_of, number},
    },
};

/// A person without an address could be anyone, so their key is read as no one's.
const KEY_COLUMNS: &str = "public_key, roles, program, enrolled_index, revoked_index, version,
    nullif(person, (SELECT id FROM persons WHERE id = person AND profile IS NULL)), replaces";

pub(in crate::sql) async fn key(
    connection: &mut Connection,
    thumbprint: Thumbprint,
) -> Result<Option<KeyRecord>, StoreError> {
    let sql = format!("SELECT {KEY_COLUMNS} FROM signing_keys WHERE thumbprint = ?");
    let row = db::query(sqlx::AssertSqlSafe(sql))
        .bind(thumbprint.0.as_bytes().as_slice())
        .fetch_optional(connection)
        .await?;
    row.as_ref().map(key_of).transpose()
}

pub(in crate::sql) async fn keys(
    connection: &mut Connection,
    from: LeafIndex,
    limit: u32,
) -> Result<Vec<KeyRecord>, StoreError> {
    let sql = format!(
        "SELECT {KEY_COLUMNS} FROM signing_keys WHERE enrolled_index >= ? ORDER BY enrolled_index LIMIT ?"
    );
    let rows = db::query(sqlx::AssertSqlSafe(sql))
        .bind(number(from.0))
        .bind(limit)
        .fetch_all(connection)
        .await?;
    rows.iter().map(key_of).collect()
}

pub(in crate::sql) async fn keys_in(
    connection: &mut Connection,
    program: &str,
    from: LeafIndex,
    limit: u32,
) -> Result<Vec<KeyRecord>, StoreError> {
    let sql = format!(
        "SELECT {KEY_COLUMNS} FROM signing_keys WHERE program = ? AND enrolled_index >= ?
         ORDER BY enrolled_index LIMIT ?"
    );
    let rows = db::query(sqlx::AssertSqlSafe(sql))
        .bind(program)
        .bind(number(from.0))
        .bind(limit)
        .fetch_all(connection)
        .await?;
    rows.iter().map(key_of).collect()
}

pub(in crate::sql) async fn keys_of(
    connection: &mut Connection,
    person: Uuid,
) -> Result<Vec<KeyRecord>, StoreError> {
    let sql =
        format!("SELECT {KEY_COLUMNS} FROM signing_keys WHERE person = ? ORDER BY enrolled_index");
    let rows = db::query(sqlx::AssertSqlSafe(sql))
        .bind(person.as_bytes().as_slice())
        .fetch_all(connection)
        .await?;
    rows.iter().map(key_of).collect()
}

fn thumbprint_of(bytes: &[u8]) -> Option<Thumbprint> {
    Hash::from_slice(bytes).map(Thumbprint)
}

fn key_of(row: &Row) -> Result<KeyRecord, StoreError> {
    let enrolled = index_of(row.try_get(3)?)?;
    let roles: String = row.try_get(1)?;
    let version: i64 = row.try_get(5)?;
    Ok(KeyRecord {
        key: PublicKey::from_bytes(row.try_get(0)?).map_err(|_| corrupt("key", enrolled.0))?,
        roles: Roles::from_words(&roles).ok_or_else(|| corrupt("role", enrolled.0))?,
        program: row.try_get(2)?,
        enrolled,
        revoked: row.try_get::<Option<i64>, _>(4)?.map(index_of).transpose()?,
        person: row
            .try_get::<Option<&[u8]>, _>(6)?
            .map(|id| Uuid::from_slice(id).map_err(|_| corrupt("person", enrolled.0)))
            .transpose()?,
        replaces: row
            .try_get::<Option<&[u8]>, _>(7)?
            .map(|key| thumbprint_of(key).ok_or_else(|| corrupt("lost key", enrolled.0)))
            .transpose()?,
        version: u64::try_from(version).map_err(|_| corrupt("key version", enrolled.0))?,
    })
}

const SUBMISSION_COLUMNS: &str = "id, owner, opened_index, withdrawn, program, said_index,
    attested, attested_index, review_index, review_accepted, reviewer, cleared, published, published_purposes, scan_index,
    quarantined > 0, ordered_index IS NOT NULL, erased_index IS NOT NULL";

fn submission_columns() -> String {
    format!("{SUBMISSION_COLUMNS}, {}", is_stopped())
}

pub(in crate::sql) async fn submission(
    connection: &mut Connection,
    id: Uuid,
) -> Result<Option<SubmissionRecord>, StoreError> {
    let columns = submission_columns();
    let sql = format!("SELECT {columns} FROM submissions WHERE id = ?");
    let row = db::query(sqlx::AssertSqlSafe(sql))
        .bind(id.as_bytes().as_slice())
        .fetch_optional(connection)
        .await?;
    row.as_ref().map(submission_of).transpose()
}

pub(in crate::sql) async fn submissions_among(
    connection: &mut Connection,
    ids: &[Uuid],
) -> Result<Vec<SubmissionRecord>, StoreError> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let (columns, among) = (submission_columns(), placeholders(ids.len(), 1));
    let sql = format!("SELECT {columns} FROM submissions WHERE id IN {among}");
    let query = db::query(sqlx::AssertSqlSafe(sql));
    let query = ids.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
    let rows = query.fetch_all(connection).await?;
    let mut records = rows.iter().map(submission_of).collect::<Result<Vec<_>, _>>()?;
    records.sort_by_cached_key(|record| ids.iter().position(|id| *id == record.id));
    Ok(records)
}

pub(in crate::sql) async fn submissions_of(
    connection: &mut Connection,
    owner: Thumbprint,
    before: LeafIndex,
    limit: u32,
) -> Result<Vec<SubmissionRecord>, StoreError> {
    let columns = submission_columns();
    let sql = format!(
        "SELECT {columns} FROM submissions WHERE owner = ? AND opened_index < ?
         ORDER BY opened_index DESC LIMIT ?"
    );
    let rows = db::query(sqlx::AssertSqlSafe(sql))
        .bind(owner.0.as_bytes().as_slice())
        .bind(number(before.0))
        .bind(limit)
        .fetch_all(connection)
        .await?;
    rows.iter().map(submission_of).collect()
}

/// The condition of the index `submissions_waiting`, without quarantined work, which nobody can review.
pub(super) const WAITING: &str = "attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND (review_index IS NULL OR review_index < attested_index) AND quarantined = 0";

/// A list of work in a program, opened before a position. Each condition includes that of the index, term for term.
pub(in crate::sql) fn listed(filter: WorkFilter) -> String {
    let columns = submission_columns();
    let (index, which) = index_and_condition(filter);
    format!(
        "SELECT {columns} FROM submissions INDEXED BY {index}
         WHERE program = ? AND opened_index < ? AND {which}
         ORDER BY opened_index DESC LIMIT ?"
    )
}

/// Counts the submissions of a program (?1) opened from ?2 on and before ?3: all of them, or those with the status ?4.
pub(in crate::sql) fn counted(is_any_status: bool) -> String {
    let (index, status) = match is_any_status {
        true => ("submissions_by_program", String::new()),
        false => ("submissions_at", format!("AND {STATE} = ?4")),
    };
    format!(
        "SELECT count(*), min(opened_index) FROM submissions INDEXED BY {index}
         WHERE program = ?1 AND opened_index >= ?2 AND opened_index < ?3 {status}"
    )
}

const fn index_and_condition(filter: WorkFilter) -> (&'static str, &'static str) {
    match filter {
        WorkFilter::All => ("submissions_by_program", "TRUE"),
        WorkFilter::Waiting => ("submissions_waiting", WAITING),
        WorkFilter::SentBack => (
            "submissions_sent_back",
            "review_accepted = 0 AND withdrawn = 0 AND ordered_index IS NULL AND review_index > attested_index",
        ),
        WorkFilter::Cleared => {
            ("submissions_cleared", "cleared <> 0 AND withdrawn = 0 AND ordered_index IS NULL")
        }
    }
}

pub(in crate::sql) async fn submissions_in(
    connection: &mut Connection,
    program: &str,
    filter: WorkFilter,
    before: i64,
    limit: u32,
) -> Result<Vec<SubmissionRecord>, StoreError> {
    let rows = db::query(sqlx::AssertSqlSafe(listed(filter)))
        .bind(program)
        .bind(before)
        .bind(limit)
        .fetch_all(connection)
        .await?;
    rows.iter().map(submission_of).collect()
}

/// Where a submission stands, as [`SubmissionRecord::state`] has it and the index `submissions_at`.
pub(in crate::sql) const STATE: &str = "CASE
     WHEN erased_index IS NOT NULL OR ordered_index IS NOT NULL THEN 'erased'
     WHEN quarantined > 0 THEN 'quarantined'
     WHEN withdrawn = 1 THEN 'withdrawn'
     WHEN cleared <> 0 THEN 'cleared'
     WHEN review_index > coalesce(attested_index, -1) THEN iif(review_accepted = 1, 'reviewed', 'sent-back')
     WHEN attested = 127 THEN 'attested'
     ELSE 'received' END";

/// Submissions of a program (?1) opened from ?2 on and before ?3; all of them, or those that stand at ?5.
pub(in crate::sql) fn at(is_anywhere: bool) -> String {
    let columns = submission_columns();
    let (index, stands) = match is_anywhere {
        true => ("submissions_by_program", String::new()),
        false => ("submissions_at", format!("AND {STATE} = ?5")),
    };
    format!(
        "SELECT {columns} FROM submissions INDEXED BY {index}
         WHERE program = ?1 AND opened_index >= ?2 AND opened_index < ?3 {stands}
         ORDER BY opened_index DESC LIMIT ?4"
    )
}

pub(in crate::sql) async fn submissions_at(
    connection: &mut Connection,
    program: &str,
    state: Option<State>,
    opened: Range<LeafIndex>,
    limit: u32,
) -> Result<Vec<SubmissionRecord>, StoreError> {
    let query = db::query(sqlx::AssertSqlSafe(at(state.is_none())))
        .bind(program)
        .bind(number(opened.start.0))
        .bind(number(opened.end.0))
        .bind(limit);
    let query = match state {
        Some(state) => query.bind(state.as_str()),
        None => query,
    };
    let rows = query.fetch_all(connection).await?;
    rows.iter().map(submission_of).collect()
}

/// What waits for a search; asked every second. Its condition is that of the index.
pub(in crate::sql) fn unscanned() -> String {
    let columns = submission_columns();
    format!(
        "SELECT {columns} FROM submissions INDEXED BY submissions_unscanned WHERE
         attested = 127 AND withdrawn = 0 AND ordered_index IS NULL AND attested_index > coalesce(scan_index, -1)
         ORDER BY opened_index LIMIT ?"
    )
}

pub(in crate::sql) async fn submissions_unscanned(
    connection: &mut Connection,
    limit: u32,
) -> Result<Vec<SubmissionRecord>, StoreError> {
    let query = db::query(sqlx::AssertSqlSafe(unscanned())).bind(limit);
    query.fetch_all(connection).await?.iter().map(submission_of).collect()
}

/// Whose public word is out of date; asked every second. Its condition is that of the index.
pub(in crate::sql) fn due() -> String {
    let columns = submission_columns();
    format!(
        "SELECT {columns} FROM submissions INDEXED BY submissions_due WHERE
         published IS DISTINCT FROM CASE
             WHEN erased_index IS NOT NULL THEN 'erased'
             WHEN withdrawn = 1 THEN 'withdrawn'
             WHEN published IS NULL AND cleared = 0 THEN NULL
             WHEN quarantined > 0 THEN 'quarantined'
             WHEN cleared <> 0 THEN 'cleared'
             ELSE 'uncleared' END
           OR (published = 'cleared' AND published_purposes <> cleared)
         ORDER BY opened_index LIMIT ?"
    )
}

pub(in crate::sql) async fn submissions_due(
    connection: &mut Connection,
    limit: u32,
) -> Result<Vec<SubmissionRecord>, StoreError> {
    let query = db::query(sqlx::AssertSqlSafe(due())).bind(limit);
    query.fetch_all(connection).await?.iter().map(submission_of).collect()
}

fn submission_of(row: &Row) -> Result<SubmissionRecord, StoreError> {
    let opened = index_of(row.try_get(2)?)?;
    let bad = || corrupt("submission", opened.0);
    let position = |column: usize| -> Result<Option<LeafIndex>, StoreError> {
        row.try_get::<Option<i64>, _>(column)?.map(index_of).transpose()
    };
    let purposes = |column: usize| -> Result<PurposeSet, StoreError> {
        PurposeSet::from_bits(row.try_get(column)?).ok_or_else(bad)
    };
    let review = match (
        position(8)?,
        row.try_get::<Option<bool>, _>(9)?,
        row.try_get::<Option<&[u8]>, _>(10)?,
    ) {
        (None, None, None) => None,
        (Some(index), Some(accepted), Some(reviewer)) => {
            let reviewer = thumbprint_of(reviewer).ok_or_else(bad)?;
            Some(Review { index, accepted, reviewer })
        }
        _ => return Err(bad()),
    };
    let published = match row.try_get::<Option<&str>, _>(12)? {
        None => None,
        Some(word) => {
            let status = SubmissionStatus::parse(word).ok_or_else(bad)?;
            Some(PublicWord { status, purposes: purposes(13)? })
        }
    };
    Ok(SubmissionRecord {
        id: Uuid::from_slice(row.try_get(0)?).map_err(|_| bad())?,
        owner: thumbprint_of(row.try_get(1)?).ok_or_else(bad)?,
        program: row.try_get(4)?,
        opened,
        said: position(5)?.ok_or_else(bad)?,
        last_attested: position(7)?,
        attested: AttestationSet::from_bits(row.try_get(6)?).ok_or_else(bad)?,
        review,
        scan: position(14)?,
        cleared: purposes(11)?,
        published,
        withdrawn: row.try_get(3)?,
        quarantined: row.try_get(15)?,
        ordered: row.try_get(16)?,
        erased: row.try_get(17)?,
        held: row.try_get(18)?,
    })
}
