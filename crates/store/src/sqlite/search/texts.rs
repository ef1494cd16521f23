//! The words in files.

use std::collections::BTreeSet;

use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use super::{BLOCK, Number, SearchTerms, by_block, id_in, ids_of, numbers_of, phrases, sketches};
use crate::{
    db::{self, Connection},
    ledger::StoreError,
    legal::search::{Attempts, DueText, FileSketch, Term, TextTerms, Texts, UnreadTexts},
    sql::append::upsert_rows,
};

/// The first 47 bits of a term, which SQLite stores in six bytes.
fn short(term: &Term) -> i64 {
    term[..6].iter().fold(0, |all, byte| (all << 8) | i64::from(*byte)) >> 1
}

/// A JSON array for `json_each`, ascending and without repeats.
pub(super) fn array(values: impl Iterator<Item = i64>) -> String {
    serde_json::Value::from_iter(values.collect::<BTreeSet<i64>>()).to_string()
}

/// Asks for the blocks that have text, from one on, each with the members that have all of so many terms in their
/// files or in what was stated.
fn having(terms: usize) -> String {
    let members = Vec::from_iter((0..terms).map(|at| {
    let (word, term) = (2 * at + 2, 2 * at + 3);
    format!("(coalesce((SELECT members FROM words WHERE block = n AND word = ?{word}), 0)
            | coalesce((SELECT members FROM terms WHERE term = ?{term} AND block = unhex(printf('%016X', n))), 0))")
}));
    // Each word of a block is on another page, so the first that a block lacks ends its lookups.
    let (each, all, limit) = (members.join(" AND "), members.join(" & "), 2 * terms + 2);
    format!(
        "WITH RECURSIVE blocks (n) AS (
             SELECT ?1 UNION ALL SELECT n + 1 FROM blocks WHERE n < (SELECT max(block) FROM words)
         )
         SELECT n, {all} FROM blocks WHERE CASE WHEN {each} THEN {all} END LIMIT ?{limit}"
    )
}

/// Deletes the words and sketches of submissions, then runs `then` on the array of their numbers.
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
    sketches::delete(connection, numbers).await?;
    phrases::delete(connection, numbers).await?;
    db::query(then).bind(array(numbers.iter().map(|number| number.0))).execute(connection).await?;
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
    fn without_words<'a>(
        &'a self,
        submissions: &'a [Uuid],
        words: &'a [Term],
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        const WITHOUT: &str = "SELECT id FROM texts CROSS JOIN submissions USING (number)
            WHERE number IN (SELECT value FROM json_each(?)) AND NOT is_due AND unread = 0 AND NOT EXISTS (
                SELECT 1 FROM words WHERE block = number / 64 AND word IN (SELECT value FROM json_each(?)) AND members >> (number % 64) & 1)";
        async move {
            let connection = &mut *self.readers.acquire().await?;
            let numbers =
                array(numbers_of(connection, submissions).await?.into_values().map(|it| it.0));
            db::query(WITHOUT)
                .bind(numbers)
                .bind(array(words.iter().map(short)))
                .fetch_all(connection)
                .await?
                .iter()
                .map(id_in)
                .collect()
        }
        .boxed()
    }

    fn attempts(&self) -> Option<&dyn Attempts> {
        Some(self)
    }

    fn note_due(&self, submission: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        async move { self.note_all_due(&[submission]).await }.boxed()
    }

    fn note_all_due<'a>(
        &'a self,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for sql in [
                ("INSERT INTO submissions (id) VALUES ", " ON CONFLICT DO NOTHING"),
                (
                    "INSERT INTO texts (number) SELECT number FROM submissions WHERE id IN (VALUES ",
                    ") ON CONFLICT DO UPDATE SET version = version + 1, is_due = 1",
                ),
            ] {
                upsert_rows(&mut transaction, sql, 1, submissions, |query, id| query.bind(id.as_bytes().as_slice())).await?;
            }
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn due(&self, limit: u32) -> BoxFuture<'_, Result<Vec<DueText>, StoreError>> {
        const DUE: &str = "SELECT id, version FROM texts CROSS JOIN submissions USING (number)
             WHERE is_due ORDER BY texts.number DESC LIMIT ?";
        async move {
            let mut due = Vec::new();
            for row in db::query(DUE).bind(limit).fetch_all(&self.readers).await? {
                due.push(DueText { submission: id_in(&row)?, version: row.try_get(1)? });
            }
            Ok(due)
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

    fn keep_texts<'a>(
        &'a self,
        read: &'a [(DueText, TextTerms)],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        self.keep_texts_with_phrases(read, &[])
    }

    fn with_phrase<'a>(
        &'a self,
        submissions: &'a [Uuid],
        test: &'a (dyn Fn(&[u8]) -> bool + Sync),
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.read_with_phrase(submissions, test).boxed()
    }

    fn keep_texts_with_phrases<'a>(
        &'a self,
        read: &'a [(DueText, TextTerms)],
        filters: &'a [Vec<u8>],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        const DONE: &str =
            "UPDATE texts SET is_due = 0, unread = ?, program = ? WHERE number = ? AND version = ?";
        // Words only accumulate, since an erasure wipes them.
        const WORDS: (&str, &str) = (
            "INSERT INTO words (block, word, members) VALUES ",
            " ON CONFLICT DO UPDATE SET members = members | excluded.members",
        );
        async move {
            let ids: Vec<Uuid> = read.iter().map(|(due, _)| due.submission).collect();
            let mut transaction = self.writer.begin().await?;
            let numbers = numbers_of(&mut transaction, &ids).await?;
            let (mut kept, mut files) = (Vec::new(), Vec::new());
            let mut words: Vec<(i64, i64, i64)> = Vec::new();
            for (at, (due, text)) in read.iter().enumerate() {
                let Some(number) = numbers.get(&due.submission).copied() else { continue };
                let done = db::query(DONE).bind(text.unread).bind(text.program.as_deref());
                let done = done.bind(number.0).bind(due.version).execute(&mut *transaction).await?;
                if done.rows_affected() > 0 {
                    kept.push(number);
                    if let Some(filter) = filters.get(at).filter(|it| !it.is_empty()) {
                        phrases::replace(&mut transaction, number, filter).await?;
                    }
                    files.extend(text.sketches.iter().map(|sketch| (number, sketch)));
                    let (block, bit) = (number.0 / BLOCK, number.bit());
                    words.extend(text.words.iter().map(|word| (block, short(word), bit)));
                }
            }
            // One row for each word of a block, in the order of the table.
            words.sort_unstable();
            words.dedup_by(|next, row| {
                let is_same = (next.0, next.1) == (row.0, row.1);
                if is_same {
                    row.2 |= next.2;
                }
                is_same
            });
            upsert_rows(&mut transaction, WORDS, 3, &words, |query, row| {
                query.bind(row.0).bind(row.1).bind(row.2)
            })
            .await?;
            sketches::delete(&mut transaction, &kept).await?;
            sketches::insert(&mut transaction, &files).await?;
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
            self.free_space.overwrite(&self.writer).await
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

    fn sketches_of<'a>(
        &'a self,
        submission: Uuid,
        files: &'a [u64],
    ) -> BoxFuture<'a, Result<Vec<FileSketch>, StoreError>> {
        self.read_sketches_of(submission, files).boxed()
    }

    fn sketches_with<'a>(
        &'a self,
        hashes: &'a [u64],
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<(Uuid, FileSketch)>, StoreError>> {
        self.read_sketches_with(hashes, limit).boxed()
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
    use crate::legal::search::{POSITION_BITS, Search as _};

    const NONE: [Uuid; 0] = [];

    fn sketch() -> FileSketch {
        FileSketch { file: 7, marks: vec![(5 << POSITION_BITS) | 9, 6 << POSITION_BITS] }
    }

    async fn read(search: &SearchTerms, submission: Uuid, words: &[Term]) {
        search.note_due(submission).await.unwrap();
        let due = search.due(1).await.unwrap()[0];
        let (words, sketches) = (words.to_vec(), vec![sketch()]);
        let text = TextTerms { words, sketches, unread: 1, program: Some("pilot".into()) };
        search.keep_texts_with_phrases(&[(due, text)], &[vec![1]]).await.unwrap();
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
        let first_two = [(ids[5], sketch()), (ids[62], sketch())];
        assert_eq!(search.sketches_with(&[5, 6], 2).await.unwrap(), first_two);
        assert_eq!(search.sketches_with(&[4, 6], u32::MAX).await.unwrap().len(), 3);
        assert_eq!(search.sketches_of(ids[5], &[7, 8]).await.unwrap(), [sketch()]);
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
        let text =
            TextTerms { words: vec![word], sketches: vec![sketch()], ..TextTerms::default() };
        for is_whole in [false, true] {
            read(&search, id, &[word]).await;
            search.note_due(id).await.unwrap();
            let due = search.due(1).await.unwrap()[0];
            match is_whole {
                true => search.forget(&[id]).await.unwrap(),
                false => search.reread(&[id]).await.unwrap(),
            }
            search.keep_texts_with_phrases(&[(due, text.clone())], &[vec![1]]).await.unwrap();
            assert_eq!(search.find(&[word], None, 9).await.unwrap(), NONE);
            let left = "SELECT (SELECT count(*) FROM marks) + (SELECT count(*) FROM sketches) + (SELECT count(*) FROM phrases)";
            let left: i64 = db::query_scalar(left).fetch_one(&search.readers).await.unwrap();
            assert_eq!(left, 0);
            assert_eq!(search.count_due().await.unwrap(), u64::from(!is_whole));
        }
        search.close().await;
    }
}
