//! Releases, and the submissions chosen for them.

pub(super) mod agreements;
mod counts;
mod deferrals;
pub(super) mod effects;
pub(super) mod facts;
mod lost;
pub(super) mod notices;
mod overview;
mod recalls;
pub(super) mod uses;

use attestry_proof::{
    hash::Hash, key::Thumbprint, payload::withdrawal::Purpose, release::Member, size::LeafIndex,
};
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use self::lost::IS_LOGGED;
use super::{
    append::{insert_rows, placeholders, row_groups},
    ledger::SqlLedger,
    read::{corrupt, index_of, number},
};
use crate::{
    confidential::MASKED,
    db::{self, Connection, Row},
    ledger::{PurposeSet, StoreError},
    releases::{
        MemberRecord, ReleaseDraft, ReleaseRecord, Releases, WordRecord, overview::Overview,
        recalls::Recalls,
    },
};

pub(super) const RELEASE_COLUMNS: &str = "id, program, version, purpose, leaf_index, leaf_hash";

/// Published words from one position to before another, in this order.
macro_rules! words {
    ($order:literal) => {
        concat!(
            "SELECT entries.leaf_index, subject, EXISTS (
                 SELECT 1 FROM release_members CROSS JOIN releases ON releases.id = release
                 WHERE submission = subject AND program = ?1 AND releases.leaf_index < entries.leaf_index)
             FROM entries INDEXED BY entries_status
             WHERE content_type = 'application/vnd.attestry.status+json'
                 AND entries.leaf_index >= ?2 AND entries.leaf_index < ?3
             ORDER BY entries.leaf_index ",
            $order,
            " LIMIT ?4"
        )
    };
}
pub(super) const WORDS: &str = words!("ASC");
pub(super) const LAST_WORDS: &str = words!("DESC");

/// Read from the end, and no further than to where the caller begins.
const LAST_SHOWN: &str = "SELECT leaf_index FROM entries CROSS JOIN release_members
         ON release_members.release = ?1 AND release_members.submission = entries.subject
     WHERE entries.leaf_index >= ?2
         AND (content_type = 'application/vnd.attestry.status+json' OR issuer <> ?3)
     ORDER BY entries.leaf_index DESC LIMIT 1";

/// The bit that stands for a purpose.
fn bit(purpose: Purpose) -> u8 {
    PurposeSet::default().with(purpose).bits()
}

async fn words(
    ledger: &SqlLedger,
    sql: &'static str,
    program: &str,
    (from, before): (LeafIndex, LeafIndex),
    limit: u32,
) -> Result<Vec<WordRecord>, StoreError> {
    let query = db::query(sql).bind(program).bind(number(from.0));
    let query = query.bind(number(before.0)).bind(limit);
    let word = |row: &Row| {
        let index = index_of(row.try_get(0)?)?;
        let submission = Uuid::from_slice(row.try_get(1)?);
        let submission = submission.map_err(|_| corrupt("published status", index.0))?;
        Ok(WordRecord { index, submission, is_released: row.try_get(2)? })
    };
    query.fetch_all(&ledger.readers).await?.iter().map(word).collect()
}

async fn begin(ledger: &SqlLedger, draft: &ReleaseDraft, stale: i64) -> Result<(), StoreError> {
    let mut transaction = ledger.writer.begin().await?;
    for sql in [
        "DELETE FROM release_members WHERE release IN
             (SELECT id FROM releases WHERE leaf_index IS NULL AND prepared_at < ?)",
        "DELETE FROM releases WHERE leaf_index IS NULL AND prepared_at < ?",
    ] {
        db::query(sql).bind(stale).execute(&mut *transaction).await?;
    }
    insert_draft(&mut transaction, draft).await?;
    Ok(transaction.commit().await?)
}

async fn insert_draft(connection: &mut Connection, draft: &ReleaseDraft) -> Result<(), StoreError> {
    db::query(
        "INSERT INTO releases (id, program, version, purpose, prepared_at) VALUES (?, ?, ?, ?, ?)",
    )
    .bind(draft.id.as_bytes().as_slice())
    .bind(&draft.program)
    .bind(&draft.version)
    .bind(bit(draft.purpose))
    .bind(draft.prepared_at)
    .execute(connection)
    .await?;
    Ok(())
}

async fn choose(
    ledger: &SqlLedger,
    draft: &ReleaseDraft,
    after: Option<LeafIndex>,
    limit: u32,
) -> Result<Option<LeafIndex>, StoreError> {
    // Looked for where others read, so that nobody who appends waits for more than the insertion.
    let candidates = ledger.candidates(&draft.program, draft.purpose, after, limit).await?;
    let Some(last) = candidates.last().map(|it| it.opened) else { return Ok(None) };
    let members: Vec<Member> = candidates.iter().filter_map(|it| it.member).collect();
    let mut transaction = ledger.writer.begin().await?;
    insert_members(&mut transaction, draft.id, &members).await?;
    transaction.commit().await?;
    Ok(Some(last))
}

async fn insert_members(
    connection: &mut Connection,
    release: Uuid,
    members: &[Member],
) -> Result<(), StoreError> {
    const INTO: &str = "INSERT INTO release_members (release, submission, request, deliverable, clearance) VALUES ";
    insert_rows(connection, INTO, 5, members, |query, member| {
        query
            .bind(release.as_bytes().to_vec())
            .bind(member.submission.as_bytes().as_slice())
            .bind(member.request.as_bytes().as_slice())
            .bind(member.deliverable.as_bytes().as_slice())
            .bind(member.clearance.as_bytes().as_slice())
    })
    .await
}

/// Submissions of a program in the order in which they came, and whether each can be released.
fn chosen() -> String {
    let releasable = facts::is_releasable("?1");
    format!(
        "SELECT submissions.id, request, deliverable, leaf_hash, opened_index, leaf_hash IS NOT NULL AND {releasable}
         FROM submissions
         LEFT JOIN clearances ON clearances.submission = submissions.id AND purpose = ?1
         WHERE program = ?2 AND opened_index > ?3 ORDER BY opened_index LIMIT ?4"
    )
}

/// Members of a release, and whether each is still cleared for the same files.
fn members() -> String {
    let open = facts::is_open("releases.purpose");
    format!(
        "SELECT release_members.submission, release_members.request, release_members.deliverable,
             release_members.clearance, coalesce({open} AND clearances.request = release_members.request
                 AND clearances.deliverable = release_members.deliverable, FALSE)
         FROM release_members
         CROSS JOIN releases ON releases.id = release_members.release
         LEFT JOIN submissions ON submissions.id = release_members.submission
         LEFT JOIN clearances ON clearances.submission = release_members.submission
             AND clearances.purpose = releases.purpose
         WHERE release = ?1 AND release_members.submission > ?2
         ORDER BY release_members.submission LIMIT ?3"
    )
}

fn hash_at(row: &Row, column: usize) -> Result<Hash, StoreError> {
    Hash::from_slice(row.try_get(column)?).ok_or_else(|| corrupt("member of a release", 0))
}

fn member_of(row: &Row) -> Result<Member, StoreError> {
    let id = Uuid::from_slice(row.try_get(0)?);
    Ok(Member {
        submission: id.map_err(|_| corrupt("member of a release", 0))?,
        request: hash_at(row, 1)?,
        deliverable: hash_at(row, 2)?,
        clearance: hash_at(row, 3)?,
    })
}

/// Reads the first columns of a row, in the order of [`RELEASE_COLUMNS`].
pub(super) fn release_of(row: &Row) -> Result<ReleaseRecord, StoreError> {
    let index = index_of(row.try_get(4)?)?;
    let bad = || corrupt("release", index.0);
    let purposes = PurposeSet::from_bits(row.try_get(3)?).ok_or_else(bad)?;
    Ok(ReleaseRecord {
        id: Uuid::from_slice(row.try_get(0)?).map_err(|_| bad())?,
        program: row.try_get(1)?,
        version: row.try_get(2)?,
        purpose: purposes.iter().next().ok_or_else(bad)?,
        index,
        leaf: Hash::from_slice(row.try_get(5)?).ok_or_else(bad)?,
    })
}

async fn leave_out(
    ledger: &SqlLedger,
    draft: Uuid,
    submissions: &[Uuid],
) -> Result<(), StoreError> {
    for group in row_groups(submissions) {
        let sql = format!(
            "DELETE FROM release_members WHERE release = (SELECT id FROM releases WHERE id = ? AND leaf_index IS NULL)
             AND submission IN (VALUES {})",
            placeholders(1, group.len())
        );
        let query = db::query(sqlx::AssertSqlSafe(sql)).bind(draft.as_bytes().as_slice());
        let query = group.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
        query.execute(&ledger.writer).await?;
    }
    Ok(())
}

async fn drop_draft(connection: &mut Connection, id: Uuid) -> Result<(), StoreError> {
    for sql in [
        "DELETE FROM release_members WHERE release = ?1
             AND EXISTS (SELECT 1 FROM releases WHERE id = ?1 AND leaf_index IS NULL)",
        "DELETE FROM releases WHERE id = ?1 AND leaf_index IS NULL",
    ] {
        db::query(sql).bind(id.as_bytes().as_slice()).execute(&mut *connection).await?;
    }
    Ok(())
}

impl Releases for SqlLedger {
    fn recalls(&self) -> Option<&dyn Recalls> {
        Some(self)
    }

    fn built_in(&self) -> Option<&dyn crate::full::BuiltIn> {
        Some(self)
    }

    fn begin_release<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        stale: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        begin(self, draft, stale).boxed()
    }

    fn choose_members<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Option<LeafIndex>, StoreError>> {
        choose(self, draft, after, limit).boxed()
    }

    fn leave_out<'a>(
        &'a self,
        draft: Uuid,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        leave_out(self, draft, submissions).boxed()
    }

    fn drop_release_draft(&self, id: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            drop_draft(&mut transaction, id).await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn release_members(
        &self,
        release: Uuid,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<MemberRecord>, StoreError>> {
        async move {
            let rows = db::query(sqlx::AssertSqlSafe(members()))
                .bind(release.as_bytes().to_vec())
                .bind(after.map_or_else(Vec::new, |after| after.as_bytes().to_vec()))
                .bind(limit)
                .fetch_all(&self.readers)
                .await?;
            let member =
                |row| Ok(MemberRecord { member: member_of(row)?, current: row.try_get(4)? });
            rows.iter().map(member).collect()
        }
        .boxed()
    }

    fn release_size(&self, release: Uuid) -> BoxFuture<'_, Result<(u64, u64), StoreError>> {
        const FROM: &str = "FROM release_members
            CROSS JOIN manifests ON manifests.submission = release_members.submission
                AND commitment IN (request, deliverable)
            WHERE release = ?";
        // Decrypting a size takes its submission's key. Further sizes count as stored, which is within their padding.
        const DECRYPTED_MAX: u32 = 512;
        async move {
            let sums = db::query_as(sqlx::AssertSqlSafe(format!(
                "SELECT CAST(coalesce(sum(files), 0) AS BIGINT), CAST(coalesce(sum(bytes & {}), 0) AS BIGINT) {FROM}",
                MASKED - 1
            )));
            let (files, bytes): (i64, i64) =
                sums.bind(release.as_bytes().to_vec()).fetch_one(&self.readers).await?;
            let first = db::query_as(sqlx::AssertSqlSafe(format!(
                "SELECT manifests.submission, commitment, bytes {FROM} LIMIT {DECRYPTED_MAX}"
            )));
            let first: Vec<(Vec<u8>, Vec<u8>, i64)> =
                first.bind(release.as_bytes().to_vec()).fetch_all(&self.readers).await?;
            let mut bytes = bytes.unsigned_abs();
            for (submission, commitment, stored) in first {
                let bad = || corrupt("manifest", 0);
                let submission = Uuid::from_slice(&submission).map_err(|_| bad())?;
                let commitment = Hash::from_slice(&commitment).ok_or_else(bad)?;
                let stored = stored.unsigned_abs();
                let exact = self.cipher.unmask(submission, commitment, stored).await?;
                bytes = bytes.saturating_add(exact).saturating_sub(stored & !MASKED);
            }
            Ok((files.unsigned_abs(), bytes))
        }
        .boxed()
    }

    fn release<'a>(
        &'a self,
        program: &'a str,
        version: &'a str,
    ) -> BoxFuture<'a, Result<Option<ReleaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS} FROM releases
                 WHERE program = ? AND version = ? AND leaf_index IS NOT NULL"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(program).bind(version);
            query.fetch_optional(&self.readers).await?.as_ref().map(release_of).transpose()
        }
        .boxed()
    }

    fn releases<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ReleaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS} FROM releases
                 WHERE program = ? AND leaf_index < ? AND {IS_LOGGED} ORDER BY leaf_index DESC LIMIT ?"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(program);
            let rows = query.bind(number(before.0)).bind(limit).fetch_all(&self.readers).await?;
            rows.iter().map(release_of).collect()
        }
        .boxed()
    }

    fn words<'a>(
        &'a self,
        program: &'a str,
        between: (LeafIndex, LeafIndex),
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<WordRecord>, StoreError>> {
        words(self, WORDS, program, between, limit).boxed()
    }

    fn last_words<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<WordRecord>, StoreError>> {
        words(self, LAST_WORDS, program, (LeafIndex(0), before), limit).boxed()
    }

    fn last_shown(
        &self,
        release: Uuid,
        from: LeafIndex,
        service: Thumbprint,
    ) -> BoxFuture<'_, Result<Option<LeafIndex>, StoreError>> {
        async move {
            let query = db::query_scalar(LAST_SHOWN)
                .bind(release.as_bytes().to_vec())
                .bind(number(from.0))
                .bind(service.0.0.to_vec());
            let last: Option<i64> = query.fetch_optional(&self.readers).await?;
            last.map(index_of).transpose()
        }
        .boxed()
    }

    fn last_release<'a>(
        &'a self,
        program: &'a str,
        purpose: Purpose,
    ) -> BoxFuture<'a, Result<Option<ReleaseRecord>, StoreError>> {
        async move {
            let sql = format!(
                "SELECT {RELEASE_COLUMNS} FROM releases
                 WHERE program = ? AND leaf_index IS NOT NULL AND purpose = ? AND {IS_LOGGED}
                 ORDER BY leaf_index DESC LIMIT 1"
            );
            let query = db::query(sqlx::AssertSqlSafe(sql)).bind(program).bind(bit(purpose));
            query.fetch_optional(&self.readers).await?.as_ref().map(release_of).transpose()
        }
        .boxed()
    }
}
