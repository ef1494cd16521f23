//! The words in files, and their similarity sketches.

use std::collections::BTreeSet;

use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{BLOCK, Number, SearchTerms, by_block, id_in, ids_of, numbers_of};
use crate::{
    db::{self, Connection},
    ledger::StoreError,
    legal::search::{DueText, Term, TextTerms, Texts, UnreadTexts},
    sqlite::pool,
};

/// The first 47 bits of a term, which SQLite stores in six bytes.
fn short(term: &Term) -> i64 {
    term[..6].iter().fold(0, |all, byte| (all << 8) | i64::from(*byte)) >> 1
}

/// A JSON array for `json_each`, ascending and without repeats.
fn array(values: impl Iterator<Item = i64>) -> String {
    serde_json::Value::from_iter(values.collect::<BTreeSet<i64>>()).to_string()
}

/// Asks for the blocks that have text, from one on, each with the members that have all of so many terms in their
/// files or in what was stated.
fn having(terms: usize) -> String {
    let shared = " & (coalesce((SELECT members FROM words WHERE block = n AND word = ?), 0)
        | coalesce((SELECT members FROM terms WHERE term = ? AND block = unhex(printf('%016X', n))), 0))"
        .repeat(terms);
    format!(
        "WITH RECURSIVE blocks (n) AS (
             SELECT (SELECT min(block) FROM words WHERE block >= ?)
             UNION ALL SELECT (SELECT min(block) FROM words WHERE block > n) FROM blocks WHERE n IS NOT NULL
         )
         SELECT n, -1{shared} AS found FROM blocks WHERE n IS NOT NULL AND found <> 0 LIMIT ?"
    )
}

/// Deletes the words and marks of submissions, then runs `then` on the array of their numbers.
async fn wipe(
    connection: &mut Connection,
    numbers: &[Number],
    then: &'static str,
) -> Result<(), StoreError> {
    for (block, members) in by_block(numbers) {
        for sql in [
            "DELETE FROM words WHERE block = ?1 AND members & ~?2 = 0",
            "UPDATE words SET members = members & ~?2 WHERE block = ?1 AND members & ?2 <> 0",
        ] {
            let query = db::query(sql).bind(i64::from_be_bytes(block)).bind(members);
            query.execute(&mut *connection).await?;
        }
    }
    let numbers = array(numbers.iter().map(|number| number.0));
    for sql in ["DELETE FROM marks WHERE number IN (SELECT value FROM json_each(?))", then] {
        db::query(sql).bind(numbers.as_str()).execute(&mut *connection).await?;
    }
    Ok(())
}

/// Deletes everything about the files of these submissions.
pub(super) async fn forget(
    connection: &mut Connection,
    numbers: &[Number],
) -> Result<(), StoreError> {
    const TEXTS: &str = "DELETE FROM texts WHERE number IN (SELECT value FROM json_each(?))";
    wipe(connection, numbers, TEXTS).await
}

impl SearchTerms {
    /// Submissions after `after` that have every term, in blocks with text: the first `limit` at least.
    async fn containing(
        &self,
        terms: &[Term],
        after: Number,
        limit: u32,
    ) -> Result<Vec<Number>, StoreError> {
        if terms.is_empty() {
            return Ok(Vec::new());
        }
        let mut query = db::query(sqlx::AssertSqlSafe(having(terms.len()))).bind(after.0 / BLOCK);
        for term in terms {
            query = query.bind(short(term)).bind(term.as_slice());
        }
        let mut numbers = Vec::new();
        for row in query.bind(limit.saturating_add(1)).fetch_all(&self.readers).await? {
            let block = row.try_get::<i64, _>(0)?.to_be_bytes();
            numbers.extend(Number::all_in(block, row.try_get(1)?).filter(|it| *it > after));
        }
        Ok(numbers)
    }
}

impl Texts for SearchTerms {
    fn note_due(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for sql in [
                "INSERT INTO submissions (id) VALUES (?) ON CONFLICT DO NOTHING",
                "INSERT INTO texts (number) SELECT number FROM submissions WHERE id = ?
                 ON CONFLICT DO UPDATE SET version = version + 1, is_due = 1",
            ] {
                let query = db::query(sql).bind(submission.as_bytes().as_slice());
                query.execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn next_due(&self) -> BoxFuture<'_, Result<Option<DueText>, StoreError>> {
        const NEXT: &str = "SELECT id, version FROM texts CROSS JOIN submissions USING (number)
             WHERE is_due ORDER BY texts.number DESC LIMIT 1";
        async move {
            let row = db::query(NEXT).fetch_optional(&self.readers).await?;
            let Some(row) = row else { return Ok(None) };
            Ok(Some(DueText { submission: id_in(&row)?, version: row.try_get(1)? }))
        }
        .boxed()
    }

    fn count_due(&self) -> BoxFuture<'_, Result<u64, StoreError>> {
        async move {
            let count: i64 = db::query_scalar("SELECT count(*) FROM texts WHERE is_due")
                .fetch_one(&self.readers)
                .await?;
            Ok(count.unsigned_abs())
        }
        .boxed()
    }

    fn keep_text<'a>(
        &'a self,
        due: DueText,
        text: &'a TextTerms,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        const DONE: &str =
            "UPDATE texts SET is_due = 0, unread = ?, program = ? WHERE number = ? AND version = ?";
        const WORDS: &str =
            "INSERT INTO words (block, members, word) SELECT ?, ?, value FROM json_each(?) WHERE true
             ON CONFLICT DO UPDATE SET members = members | excluded.members";
        const MARKS: &str =
            "INSERT INTO marks (number, file, mark) SELECT ?, ?, value FROM json_each(?)";
        async move {
            let words = array(text.words.iter().map(short));
            let mut transaction = self.writer.begin().await?;
            let numbers = numbers_of(&mut transaction, &[due.submission]).await?;
            let Some(number) = numbers.get(&due.submission).copied() else { return Ok(()) };
            let done = db::query(DONE).bind(text.unread).bind(text.program.as_deref());
            let done = done.bind(number.0).bind(due.version).execute(&mut *transaction).await?;
            if done.rows_affected() == 0 {
                return Ok(transaction.commit().await?);
            }
            // Words only accumulate, since an erasure wipes them.
            let query = db::query(WORDS).bind(number.0 / BLOCK).bind(number.bit()).bind(words);
            query.execute(&mut *transaction).await?;
            let query = db::query("DELETE FROM marks WHERE number = ?").bind(number.0);
            query.execute(&mut *transaction).await?;
            for (file, marks) in (0_i64..).zip(&text.sketches) {
                let marks = array(marks.iter().map(short));
                let query = db::query(MARKS).bind(number.0).bind(file).bind(marks);
                query.execute(&mut *transaction).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn reread<'a>(&'a self, submissions: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>> {
        const DUE: &str = "UPDATE texts SET version = version + 1, is_due = 1, unread = 0
             WHERE number IN (SELECT value FROM json_each(?))";
        async move {
            let mut transaction = self.writer.begin().await?;
            let numbers = numbers_of(&mut transaction, submissions).await?;
            let numbers = Vec::from_iter(numbers.into_values());
            wipe(&mut transaction, &numbers, DUE).await?;
            transaction.commit().await?;
            pool::settle(&self.writer).await
        }
        .boxed()
    }

    fn find_with<'a>(
        &'a self,
        terms: &'a [Term],
        also: &'a [Uuid],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        async move {
            let mut connection = self.readers.acquire().await?;
            let after = numbers_of(&mut connection, after.as_slice()).await?;
            let after = after.into_values().next().unwrap_or_default();
            let also = numbers_of(&mut connection, also).await?;
            // The pool is small, and the next questions take their own connections.
            drop(connection);
            let mut found: BTreeSet<Number> = also.into_values().filter(|it| *it > after).collect();
            found.extend(self.stating(terms, after, limit).await?);
            found.extend(self.containing(terms, after, limit).await?);
            let numbers: Vec<i64> = found.iter().take(limit as usize).map(|it| it.0).collect();
            let mut connection = self.readers.acquire().await?;
            ids_of(&mut connection, &numbers).await
        }
        .boxed()
    }

    fn similar<'a>(
        &'a self,
        marks: &'a [Term],
        shared: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        const SIMILAR: &str = "SELECT id FROM submissions WHERE number IN (
                 SELECT number FROM marks WHERE mark IN (SELECT value FROM json_each(?))
                 GROUP BY +number, file HAVING count(*) >= ?
             )";
        async move {
            let marks = array(marks.iter().map(short));
            let rows = db::query(SIMILAR).bind(marks).bind(shared).fetch_all(&self.readers).await?;
            rows.iter().map(id_in).collect()
        }
        .boxed()
    }

    fn unread<'a>(
        &'a self,
        program: Option<&'a str>,
        limit: u32,
    ) -> BoxFuture<'a, Result<UnreadTexts, StoreError>> {
        const UNREAD: &str = "SELECT id, unread,
                 (SELECT count(*) FROM texts WHERE unread > 0 AND (?1 IS NULL OR program = ?1))
             FROM texts CROSS JOIN submissions USING (number)
             WHERE unread > 0 AND (?1 IS NULL OR program = ?1) ORDER BY texts.number DESC LIMIT ?2";
        async move {
            let rows = db::query(UNREAD).bind(program).bind(limit).fetch_all(&self.readers).await?;
            let mut unread = UnreadTexts::default();
            for row in rows {
                unread.newest.push((id_in(&row)?, row.try_get(1)?));
                unread.total = row.try_get::<i64, _>(2)?.unsigned_abs();
            }
            Ok(unread)
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::legal::search::Search as _;

    const NONE: [Uuid; 0] = [];

    async fn read(search: &SearchTerms, submission: Uuid, words: &[Term]) {
        search.note_due(submission).await.unwrap();
        let due = search.next_due().await.unwrap().unwrap();
        let (words, sketches) = (words.to_vec(), vec![words.to_vec()]);
        let text = TextTerms { words, sketches, unread: 1, program: Some("pilot".into()) };
        search.keep_text(due, &text).await.unwrap();
    }

    #[tokio::test]
    async fn words_in_files_and_in_statements_are_found_together_page_by_page() {
        let directory = tempfile::tempdir().unwrap();
        let search = SearchTerms::beside(&directory.path().join("ledger.db")).await.unwrap();
        let [stated, written, other] = [[1; 16], [2; 16], [3; 16]];
        let ids: Vec<Uuid> = (1..=150).map(Uuid::from_u128).collect();
        let terms: Vec<_> = ids.iter().map(|id| (stated, *id)).collect();
        search.keep(&terms).await.unwrap();
        for at in [5, 62, 140] {
            read(&search, ids[at], &[written, other]).await;
        }
        let (terms, also) = ([stated, written], [ids[70]]);
        let first = search.find_with(&terms, &also, None, 2).await.unwrap();
        assert_eq!(first, [ids[5], ids[62]]);
        let second = search.find_with(&terms, &also, Some(ids[62]), 2).await.unwrap();
        assert_eq!(second, [ids[70], ids[140]]);
        assert_eq!(search.similar(&[written, other], 2).await.unwrap().len(), 3);
        assert_eq!(search.similar(&[written, stated], 2).await.unwrap(), NONE);
        let unread = search.unread(Some("pilot"), 1).await.unwrap();
        assert_eq!(unread, UnreadTexts { total: 3, newest: vec![(ids[140], 1)] });
        assert_eq!(search.unread(Some("main"), 1).await.unwrap().total, 0);
        search.close().await;
    }

    #[tokio::test]
    async fn what_was_read_before_an_erasure_is_not_kept_after_it() {
        let directory = tempfile::tempdir().unwrap();
        let search = SearchTerms::beside(&directory.path().join("ledger.db")).await.unwrap();
        let (id, word) = (Uuid::from_u128(1), [2; 16]);
        let text = TextTerms { words: vec![word], ..TextTerms::default() };
        for is_whole in [false, true] {
            read(&search, id, &[word]).await;
            search.note_due(id).await.unwrap();
            let due = search.next_due().await.unwrap().unwrap();
            match is_whole {
                true => search.forget(&[id]).await.unwrap(),
                false => search.reread(&[id]).await.unwrap(),
            }
            search.keep_text(due, &text).await.unwrap();
            assert_eq!(search.find(&[word], None, 9).await.unwrap(), NONE);
            assert_eq!(search.similar(&[word], 1).await.unwrap(), NONE);
            assert_eq!(search.count_due().await.unwrap(), u64::from(!is_whole));
        }
        search.close().await;
    }
}
