//! Duplicates and bans in SQLite.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::{hash::Hash, payload::flags::Flag};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::super::{
    append::{distinct, placeholders, row_groups, upsert_rows},
    ledger::SqlLedger,
    read::{corrupt, index_of, number},
};
use super::effects::DECIDE_AGAIN;
use crate::{
    clearance::duplicates::{Ban, BannedMark, Duplicates, FlaggedFile, TextBan},
    db::{self, Connection},
    ledger::{Ledger, StoreError},
    legal::search::Term,
};

/// Marks in one statement: about as many as a file has.
const MARKS_AT_ONCE: usize = 512;
/// Marks written in one transaction. Other writers wait for it.
const MARKS_PER_COMMIT: usize = 16 * MARKS_AT_ONCE;

type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;
type FlaggedRow = (Vec<u8>, Vec<u8>, String, Option<Vec<u8>>, i64);

impl Duplicates for SqlLedger {
    fn holders<'a>(
        &'a self,
        submission: Uuid,
        files: &'a [Term],
        limit: u32,
    ) -> Answer<'a, Vec<(Uuid, Term)>> {
        holders(self, submission, files, limit).boxed()
    }

    fn flag<'a>(&'a self, files: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>> {
        flag(self, files).boxed()
    }

    fn unflag<'a>(&'a self, flags: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>> {
        async move {
            if flags.is_empty() {
                return Ok(Vec::new());
            }
            let mut transaction = self.writer.begin().await?;
            let due = unflag(&mut transaction, flags).await?;
            transaction.commit().await?;
            Ok(due)
        }
        .boxed()
    }

    fn flagged(&self, submission: Uuid) -> Answer<'_, Vec<FlaggedFile>> {
        flagged_where(self, "submission", submission).boxed()
    }

    fn flagged_for(&self, other: Uuid) -> Answer<'_, Vec<FlaggedFile>> {
        flagged_where(self, "other", other).boxed()
    }

    fn decide_again(&self, submission: Uuid) -> Answer<'_, ()> {
        async move {
            let mut transaction = self.writer.begin().await?;
            make_due(&mut transaction, BTreeSet::from([submission])).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn ban<'a>(&'a self, case: Uuid, fingerprints: &'a [Hash]) -> Answer<'a, ()> {
        const INTO: (&str, &str) = (
            "INSERT INTO refused_files (fingerprint, case_id) VALUES ",
            " ON CONFLICT (fingerprint) DO UPDATE SET case_id = coalesce(refused_files.case_id, excluded.case_id)",
        );
        async move {
            let mut transaction = self.writer.begin().await?;
            upsert_rows(
                &mut transaction,
                INTO,
                2,
                &distinct(fingerprints),
                |query, fingerprint| {
                    query.bind(fingerprint.as_bytes().as_slice()).bind(case.as_bytes().to_vec())
                },
            )
            .await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn bans<'a>(&'a self, fingerprints: &'a [Hash]) -> Answer<'a, Vec<Ban>> {
        async move {
            let mut bans = Vec::new();
            for group in row_groups(fingerprints) {
                let sql = format!(
                    "SELECT fingerprint, case_id FROM refused_files WHERE fingerprint IN {}",
                    placeholders(group.len(), 1)
                );
                let query =
                    group.iter().fold(db::query_as(sqlx::AssertSqlSafe(sql)), |query, it| {
                        query.bind(it.as_bytes().as_slice())
                    });
                let rows: Vec<(Vec<u8>, Option<Vec<u8>>)> = query.fetch_all(&self.readers).await?;
                for (fingerprint, case) in rows {
                    let case = case.as_deref().map(id).transpose()?;
                    bans.push(Ban { fingerprint: digest(&fingerprint)?, case });
                }
            }
            Ok(bans)
        }
        .boxed()
    }

    fn ban_texts<'a>(&'a self, bans: &'a [TextBan]) -> Answer<'a, ()> {
        async move {
// In the order of the table, so that each of its pages is written once.
let mut rows = Vec::from_iter(bans.iter().enumerate().flat_map(|(at, ban)| ban.marks.iter().map(move |mark| (*mark, at))));
rows.sort_unstable();
for some in rows.chunks(MARKS_PER_COMMIT) {
let mut transaction = self.writer.begin().await?;
for group in some.chunks(MARKS_AT_ONCE) {
let sql = format!("INSERT INTO banned_marks (mark, fingerprint, submission, total) VALUES {} ON CONFLICT DO NOTHING", placeholders(4, group.len()));
let query = db::query(sqlx::AssertSqlSafe(sql)).persistent(group.len() == MARKS_AT_ONCE);
let query = group.iter().fold(query, |query, (mark, at)| {
let TextBan { fingerprint, submission, marks } = &bans[*at];
query.bind(mark).bind(&fingerprint.0[..]).bind(&submission.as_bytes()[..]).bind(number(marks.len() as u64)) });
query.execute(&mut *transaction).await?; }
transaction.commit().await?; }
Ok(()) }.boxed()
    }

    fn has_text_bans(&self) -> Answer<'_, bool> {
        let query = db::query_scalar("SELECT EXISTS (SELECT 1 FROM banned_marks)");
        async move { Ok(query.fetch_one(&self.readers).await?) }.boxed()
    }

    fn banned_marks<'a>(&'a self, marks: &'a [i64]) -> Answer<'a, Vec<BannedMark>> {
        async move {
            // The marks are one parameter, so that the lookups of a set can be merged.
            let marks = Vec::from_iter(marks.iter().map(i64::to_string)).join(",");
            let query = match self.readers.sqlite() {
                Some(_) => db::query_as(
                    "SELECT mark, fingerprint, submission, total FROM json_each('[' || ? || ']') AS sought
                     CROSS JOIN banned_marks ON mark = sought.value",
                ),
                None => db::query_as(
                    "SELECT mark, fingerprint, submission, total FROM banned_marks
                     WHERE mark = ANY (CAST(string_to_array(?, ',') AS bigint[]))",
                ),
            };
            let rows: Vec<(i64, Vec<u8>, Vec<u8>, i64)> =
                query.bind(marks).fetch_all(&self.readers).await?;
            let banned = |(mark, fingerprint, submission, total): (i64, Vec<u8>, Vec<u8>, i64)| {
                let (fingerprint, submission) = (digest(&fingerprint)?, id(&submission)?);
                let total = usize::try_from(total).map_err(|_| corrupt("ban", 0))?;
                Ok(BannedMark { mark, fingerprint, submission, total })
            };
            rows.into_iter().map(banned).collect()
        }
        .boxed()
    }

    fn erased_from(&self, fingerprint: Hash) -> Answer<'_, Vec<Uuid>> {
        const SQL: &str = "SELECT DISTINCT submission FROM banned_marks WHERE fingerprint = ?";
        async move {
            let query = db::query_scalar(SQL).bind(fingerprint.0.to_vec());
            let rows: Vec<Vec<u8>> = query.fetch_all(&self.readers).await?;
            rows.iter().map(|row| id(row)).collect()
        }
        .boxed()
    }

    fn lift<'a>(&'a self, fingerprint: Hash, flags: &'a [FlaggedFile]) -> Answer<'a, Vec<Uuid>> {
        const UNBAN: [&str; 2] = [
            "DELETE FROM refused_files WHERE fingerprint = ?",
            "DELETE FROM banned_marks WHERE fingerprint = ?",
        ];
        async move {
            let mut transaction = self.writer.begin().await?;
            for sql in UNBAN {
                db::query(sql).bind(fingerprint.0.to_vec()).execute(&mut *transaction).await?;
            }
            let due = unflag(&mut transaction, flags).await?;
            transaction.commit().await?;
            Ok(due)
        }
        .boxed()
    }
}

async fn holders(
    ledger: &SqlLedger,
    submission: Uuid,
    files: &[Term],
    limit: u32,
) -> Result<Vec<(Uuid, Term)>, StoreError> {
    let mut found = Ledger::search(ledger).having_any(files).await?;
    found.retain(|(_, holder)| *holder != submission);
    let others: BTreeSet<Uuid> = found.iter().map(|(_, holder)| *holder).collect();
    let others = Vec::from_iter(others);
    let mut ranks = HashMap::with_capacity(others.len());
    for group in row_groups(&others) {
        let sql = format!(
            "SELECT id, iif(owner = (SELECT owner FROM submissions WHERE id = ?), 1, 0), opened_index
             FROM submissions WHERE ordered_index IS NULL AND id IN {}",
            placeholders(group.len(), 1)
        );
        let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(submission.as_bytes().as_slice());
        let query = group.iter().fold(query, |query, it| query.bind(it.as_bytes().as_slice()));
        let rows: Vec<(Vec<u8>, bool, i64)> = query.fetch_all(&ledger.readers).await?;
        for (holder, is_same_owner, opened) in rows {
            ranks.insert(id(&holder)?, (is_same_owner, opened));
        }
    }
    found.retain(|(_, holder)| ranks.contains_key(holder));
    found.sort_unstable_by_key(|(file, holder)| (*file, ranks.get(holder).copied()));
    let first = found.chunk_by(|a, b| a.0 == b.0).flat_map(|all| all.iter().take(limit as usize));
    Ok(first.map(|(file, holder)| (*holder, *file)).collect())
}

async fn unflag(
    connection: &mut Connection,
    flags: &[FlaggedFile],
) -> Result<Vec<Uuid>, StoreError> {
    const SQL: &str = "DELETE FROM flagged_files WHERE submission = ? AND sha256 = ? AND flag = ?";
    let mut changed = BTreeSet::new();
    for file in flags {
        let query = db::query(SQL).bind(file.submission.as_bytes().as_slice());
        let query = query.bind(file.sha256.as_bytes().as_slice()).bind(file.flag.as_str());
        let deleted = query.execute(&mut *connection).await?.rows_affected();
        changed.extend((deleted > 0).then_some(file.submission));
    }
    make_due(connection, changed).await
}

async fn flag(ledger: &SqlLedger, files: &[FlaggedFile]) -> Result<Vec<Uuid>, StoreError> {
    const SQL: &str = "INSERT INTO flagged_files (submission, sha256, flag, other, since_index)
        SELECT subject, sha256, ?3, ?4, ?5 FROM files WHERE subject = ?1 AND sha256 = ?2
        ON CONFLICT (submission, sha256, flag) DO UPDATE SET other = excluded.other, since_index = excluded.since_index
            WHERE flagged_files.flag = 'erased-content' AND excluded.other IS NOT NULL
            AND flagged_files.other IS DISTINCT FROM excluded.other";
    if files.is_empty() {
        return Ok(Vec::new());
    }
    let mut transaction = ledger.writer.begin().await?;
    let mut changed = BTreeSet::new();
    for file in files {
        let written = db::query(SQL)
            .bind(file.submission.as_bytes().as_slice())
            .bind(file.sha256.as_bytes().as_slice())
            .bind(file.flag.as_str())
            .bind(file.other.map(|other| other.as_bytes().to_vec()))
            .bind(number(file.since.0))
            .execute(&mut *transaction)
            .await?;
        changed.extend((written.rows_affected() > 0).then_some(file.submission));
    }
    let due = make_due(&mut transaction, changed).await?;
    transaction.commit().await?;
    Ok(due)
}

async fn flagged_where(
    ledger: &SqlLedger,
    column: &'static str,
    value: Uuid,
) -> Result<Vec<FlaggedFile>, StoreError> {
    let sql = format!(
        "SELECT submission, sha256, flag, other, since_index FROM flagged_files WHERE {column} = ?"
    );
    let query = db::query_as(sqlx::AssertSqlSafe(sql)).bind(value.as_bytes().to_vec());
    let rows: Vec<FlaggedRow> = query.fetch_all(&ledger.readers).await?;
    let file = |(submission, sha256, flag, other, since): FlaggedRow| {
        Ok(FlaggedFile {
            submission: id(&submission)?,
            sha256: digest(&sha256)?,
            flag: Flag::parse(&flag).ok_or_else(|| corrupt("flag", 0))?,
            other: other.as_deref().map(id).transpose()?,
            since: index_of(since)?,
        })
    };
    rows.into_iter().map(file).collect()
}

/// A submission without an accepting review is decided about when it gets one.
async fn make_due(
    connection: &mut Connection,
    submissions: BTreeSet<Uuid>,
) -> Result<Vec<Uuid>, StoreError> {
    for submission in &submissions {
        let query = db::query(sqlx::AssertSqlSafe(format!("{DECIDE_AGAIN} (?)")));
        query.bind(submission.as_bytes().as_slice()).execute(&mut *connection).await?;
    }
    Ok(Vec::from_iter(submissions))
}

fn id(bytes: &[u8]) -> Result<Uuid, StoreError> {
    Uuid::from_slice(bytes).map_err(|_| corrupt("id", 0))
}

fn digest(bytes: &[u8]) -> Result<Hash, StoreError> {
    Hash::from_slice(bytes).ok_or_else(|| corrupt("digest", 0))
}
