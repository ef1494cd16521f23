//! Orders to erase, and deleting what they are about.

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use super::{
    super::{
        append::{distinct, placeholders, row_groups, upsert_rows, with_ids, with_rows},
        read::{corrupt, index_of, number},
    },
    files_of, submission_of,
};
use crate::{
    db::{self, Connection, Pool, Row},
    ledger::StoreError,
    legal::{ConcernedSubmission, ErasureCounts, ErasureRecord},
};

pub(super) async fn pending(
    connection: &mut Connection,
    after: Option<LeafIndex>,
    limit: u32,
) -> Result<Vec<ErasureRecord>, StoreError> {
    let rows = db::query(
        "SELECT ordered_index, order_leaf, case_id, submission, files, journalled, keys, objects, payloads
         FROM erasures WHERE erased_index IS NULL AND ordered_index > ? ORDER BY ordered_index LIMIT ?",
    )
    .bind(after.map_or(-1, |index| number(index.0)))
    .bind(limit)
    .fetch_all(connection)
    .await?;
    rows.iter().map(erasure_of).collect()
}

/// A hold suspends an order only until the journal has it.
pub(super) async fn backlog(pool: &Pool) -> Result<(u64, Option<LeafIndex>), StoreError> {
    let [holds, _] = super::facts::count_matters();
    let draft_is_held = crate::sql::portal::is_held();
    let sql = format!(
        "SELECT count(*), min(ordered_index) FROM erasures WHERE erased_index IS NULL AND (journalled = 1
         OR NOT (EXISTS (SELECT 1 FROM submissions WHERE submissions.id = erasures.submission AND {holds} > 0)
             OR EXISTS (SELECT 1 FROM portal_drafts WHERE vault_id = erasures.submission AND {draft_is_held})))"
    );
    let (count, oldest): (i64, Option<i64>) =
        db::query_as(sqlx::AssertSqlSafe(sql)).fetch_one(pool).await?;
    Ok((count.unsigned_abs(), oldest.map(index_of).transpose()?))
}

fn erasure_of(row: &Row) -> Result<ErasureRecord, StoreError> {
    let ordered = index_of(row.try_get(0)?)?;
    let bad = || corrupt("erasure order", ordered.0);
    let count = |column: usize| -> Result<Option<u64>, StoreError> {
        Ok(row.try_get::<Option<i64>, _>(column)?.map(index_of).transpose()?.map(|it| it.0))
    };
    let counted = match (count(6)?, count(7)?, count(8)?) {
        (Some(keys), Some(objects), Some(payloads)) => {
            Some(ErasureCounts { keys, objects, payloads })
        }
        _ => None,
    };
    Ok(ErasureRecord {
        ordered,
        leaf: Hash::from_slice(row.try_get(1)?).ok_or_else(bad)?,
        case: Uuid::from_slice(row.try_get(2)?).map_err(|_| bad())?,
        target: ConcernedSubmission {
            submission: submission_of(row.try_get(3)?)?,
            files: files_of(row.try_get(4)?)?,
        },
        journalled: row.try_get(5)?,
        counted,
    })
}

/// Orders about submissions; one about a person is not counted.
pub(super) async fn of_case(
    connection: &mut Connection,
    case: Uuid,
) -> Result<(u64, u64), StoreError> {
    let (ordered, erased): (i64, i64) = db::query_as(
        "SELECT count(*), count(erased_index) FROM erasures
             WHERE case_id = ? AND NOT EXISTS (SELECT 1 FROM persons WHERE id = submission)",
    )
    .bind(case.as_bytes().as_slice())
    .fetch_one(connection)
    .await?;
    Ok((index_of(ordered)?.0, index_of(erased)?.0))
}

pub(super) async fn journalled(
    connection: &mut Connection,
    after: i64,
    limit: u32,
) -> Result<Vec<(LeafIndex, Hash)>, StoreError> {
    let rows: Vec<(i64, Vec<u8>)> = db::query_as(
        "SELECT ordered_index, order_leaf FROM erasures WHERE journalled = 1 AND ordered_index > ?
         ORDER BY ordered_index LIMIT ?",
    )
    .bind(after)
    .bind(limit)
    .fetch_all(connection)
    .await?;
    rows.into_iter()
        .map(|(index, leaf)| {
            let index = index_of(index)?;
            let leaf = Hash::from_slice(&leaf).ok_or_else(|| corrupt("erasure order", index.0))?;
            Ok((index, leaf))
        })
        .collect()
}

pub(super) async fn note_journalled(writer: &Pool, orders: &[LeafIndex]) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    let sql = "UPDATE erasures SET journalled = 1 WHERE ordered_index IN (SELECT item FROM given)";
    with_rows(&mut transaction, "item", sql, orders, |query, order| query.bind(number(order.0)))
        .await?;
    Ok(transaction.commit().await?)
}

pub(super) async fn note_counted(
    writer: &Pool,
    counts: &[(LeafIndex, ErasureCounts)],
) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    let sql = "UPDATE erasures SET (keys, objects, payloads) = (SELECT a, b, c FROM given WHERE item = ordered_index)
        WHERE ordered_index IN (SELECT item FROM given) AND keys IS NULL";
    with_rows(&mut transaction, "item, a, b, c", sql, counts, |query, (order, it)| {
        [order.0, it.keys, it.objects, it.payloads]
            .map(number)
            .into_iter()
            .fold(query, db::Query::bind)
    })
    .await?;
    Ok(transaction.commit().await?)
}

/// Payloads about a submission that are under its own key. Entries are found by subject, so the
/// order's and the record's payloads, which are under other keys, are told apart by their column.
const UNDER_OWN_KEY: &str = "given CROSS JOIN entries ON subject = item
    CROSS JOIN payloads AS own ON own.leaf_index = entries.leaf_index
    WHERE own.sealed = 1 AND (own.sealed_under IS NULL OR own.sealed_under = item)";

pub(super) async fn payloads_under(
    connection: &mut Connection,
    submissions: &[Uuid],
) -> Result<Vec<u64>, StoreError> {
    let mut counts = std::collections::HashMap::<Vec<u8>, i64>::new();
    for group in row_groups(&distinct(submissions)) {
        let sql = format!(
            "WITH given (item) AS (VALUES {}) SELECT item, count(*) FROM {UNDER_OWN_KEY} GROUP BY item",
            placeholders(1, group.len())
        );
        let query = group
            .iter()
            .fold(db::query_as::<(Vec<u8>, i64)>(sqlx::AssertSqlSafe(sql)), |query, id| {
                query.bind(&id.as_bytes()[..])
            });
        counts.extend(query.fetch_all(&mut *connection).await?);
    }
    Ok(submissions
        .iter()
        .map(|id| counts.get(&id.as_bytes()[..]).map_or(0, |it| it.unsigned_abs()))
        .collect())
}

pub(super) async fn refuse_files(writer: &Pool, fingerprints: &[Hash]) -> Result<(), StoreError> {
    const INTO: (&str, &str) =
        ("INSERT INTO refused_files (fingerprint) VALUES ", " ON CONFLICT DO NOTHING");
    let mut transaction = writer.begin().await?;
    upsert_rows(&mut transaction, INTO, 1, fingerprints, |query, fingerprint| {
        query.bind(fingerprint.as_bytes().as_slice())
    })
    .await?;
    Ok(transaction.commit().await?)
}

pub(super) async fn refused(
    connection: &mut Connection,
    fingerprints: &[Hash],
) -> Result<Vec<Hash>, StoreError> {
    let mut found = Vec::new();
    for group in row_groups(fingerprints) {
        let sql = format!(
            "SELECT fingerprint FROM refused_files WHERE fingerprint IN {}",
            placeholders(group.len(), 1)
        );
        let query = group.iter().fold(db::query_scalar(sqlx::AssertSqlSafe(sql)), |query, it| {
            query.bind(it.as_bytes().as_slice())
        });
        let rows: Vec<Vec<u8>> = query.fetch_all(&mut *connection).await?;
        found.extend(rows.iter().filter_map(|row| Hash::from_slice(row)));
    }
    Ok(found)
}

pub(super) async fn forget_content(writer: &Pool, submissions: &[Uuid]) -> Result<(), StoreError> {
    let mut transaction = writer.begin().await?;
    let payloads = format!(
        "DELETE FROM payloads WHERE leaf_index IN (SELECT own.leaf_index FROM {UNDER_OWN_KEY})"
    );
    let statements = [
        payloads.as_str(),
        "DELETE FROM staged_payloads WHERE subject IN (SELECT item FROM given)",
        "DELETE FROM manifests WHERE submission IN (SELECT item FROM given)",
    ];
    with_ids(&mut transaction, &statements, submissions).await?;
    Ok(transaction.commit().await?)
}
