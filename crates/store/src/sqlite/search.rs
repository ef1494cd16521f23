//! By which words submissions are found, in a SQLite file of its own that no backup needs.

mod attempts;
mod free_space;
mod phrases;
mod sketches;
mod texts;

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    path::Path,
};

use attestry_proof::hash::Hash;
use futures_util::{FutureExt as _, future::BoxFuture};
use uuid::Uuid;

use self::free_space::FreeSpace;
use crate::{
    db::{self, Connection, Pool, Row},
    ledger::StoreError,
    legal::search::{Progress, Search, Term, Texts},
    sql::{
        append::{placeholders, upsert_rows},
        read::{corrupt, index_of, number},
    },
    sqlite::{
        migrations,
        pool::{self, PoolRole},
    },
};

/// Name of the file, beside the ledger's.
pub(crate) const FILE_NAME: &str = "search.db";
/// Blocks with a term that are counted to find the rarest of several.
const COUNTED_MAX: u32 = 2_000;
/// Submissions of a block: one for each bit of an integer.
const BLOCK: i64 = 64;
/// Ids asked about in one question.
const IDS_PER_QUESTION: usize = 256;

/// Which submission it is, in the order in which they came, from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Number(i64);

/// Which block it is: big-endian.
type Block = [u8; 8];

impl Number {
    const fn block(self) -> Block {
        (self.0 / BLOCK).to_be_bytes()
    }

    /// Its place among the members of its block.
    const fn bit(self) -> i64 {
        1 << (self.0 % BLOCK)
    }

    /// These members of a block, ascending.
    fn all_in(block: Block, members: i64) -> impl Iterator<Item = Self> {
        let first = i64::from_be_bytes(block).saturating_mul(BLOCK);
        (first..first.saturating_add(BLOCK)).map(Self).filter(move |it| members & it.bit() != 0)
    }
}

/// Terms of submissions.
pub(crate) struct SearchTerms {
    writer: Pool,
    readers: Pool,
    free_space: FreeSpace,
}

impl SearchTerms {
    /// Opens or creates the file beside the ledger at `ledger`.
    pub(crate) async fn beside(ledger: &Path) -> Result<Self, StoreError> {
        let path = ledger.with_file_name(FILE_NAME);
        let writer = pool::rebuildable(&path, pool::open_derived(&path)).await?;
        migrations::search().run(&writer).await?;
        let writer = Pool::from(writer);
        let free_space = FreeSpace::open(&path, &writer).await?;
        let readers = pool::open(&path, PoolRole::Readers { connections: 2 }).await?;
        let readers = Pool::Sqlite(readers, None, Some(db::DirectReads::of(&path)));
        Ok(Self { writer, readers, free_space })
    }

    pub(crate) async fn close(&self) {
        self.readers.close().await;
        self.writer.close().await;
        self.free_space.close().await;
    }

    /// The terms, rarest first: each further one then only has to hold for what the ones before it left.
    async fn rarest_first(&self, terms: &[Term]) -> Result<Vec<Term>, StoreError> {
        let mut counted = Vec::with_capacity(terms.len());
        for term in terms {
            let count: i64 = db::query_scalar(
                "SELECT count(*) FROM (SELECT 1 FROM terms WHERE term = ? LIMIT ?)",
            )
            .bind(term.as_slice())
            .bind(COUNTED_MAX)
            .fetch_one(&self.readers)
            .await?;
            counted.push((count, *term));
        }
        counted.sort_unstable();
        counted.dedup();
        Ok(counted.into_iter().map(|(_, term)| term).collect())
    }

    /// Submissions that have every term in what was stated, at most `limit` after `after`.
    async fn stating(
        &self,
        terms: &[Term],
        after: Number,
        limit: u32,
    ) -> Result<Vec<Number>, StoreError> {
        self.stating_in_order(&self.rarest_first(terms).await?, after, limit).await
    }

    /// The same, for a caller who knows that the first term is the rarest.
    async fn stating_in_order(
        &self,
        terms: &[Term],
        after: Number,
        limit: u32,
    ) -> Result<Vec<Number>, StoreError> {
        let Some((rarest, others)) = terms.split_first() else { return Ok(Vec::new()) };
        // One more, since all members of the first block may have been listed before.
        // Each row would be a message from SQLite's thread.
        let sql = format!(
            "SELECT unhex(group_concat(hex(block) || printf('%016X', found), '')) FROM ({})",
            having(others.len())
        );
        let query = db::query(sqlx::AssertSqlSafe(sql));
        let query =
            others.iter().chain([rarest]).fold(query, |query, term| query.bind(term.as_slice()));
        let query = query.bind(after.block().as_slice()).bind(limit.saturating_add(1));
        let packed: Option<Vec<u8>> = query.fetch_one(&self.readers).await?.try_get(0)?;
        let mut blocks = packed.unwrap_or_default().as_chunks::<8>().0.as_chunks::<2>().0.to_vec();
        blocks.sort_unstable();
        let numbers = blocks
            .into_iter()
            .flat_map(|[block, members]| Number::all_in(block, i64::from_be_bytes(members)));
        let numbers = Vec::from_iter(numbers.filter(|it| *it > after).take(limit as usize));
        Ok(numbers)
    }
}

/// The numbers of those of these submissions that have one.
async fn numbers_of(
    connection: &mut Connection,
    submissions: &[Uuid],
) -> Result<HashMap<Uuid, Number>, StoreError> {
    let mut numbers = HashMap::with_capacity(submissions.len());
    for some in submissions.chunks(IDS_PER_QUESTION) {
        let among = placeholders(some.len(), 1);
        let query = db::query(sqlx::AssertSqlSafe(format!(
            "SELECT id, number FROM submissions WHERE id IN {among}"
        )));
        let query = some.iter().fold(query, |query, id| query.bind(id.as_bytes().as_slice()));
        for row in query.fetch_all(&mut *connection).await? {
            numbers.insert(id_in(&row)?, Number(row.try_get(1)?));
        }
    }
    Ok(numbers)
}

/// The submissions with these numbers, ascending.
async fn ids_of(connection: &mut Connection, numbers: &[i64]) -> Result<Vec<Uuid>, StoreError> {
    const IDS: &str = "SELECT id FROM submissions WHERE number IN (SELECT value FROM json_each(?)) ORDER BY number";
    let query = db::query(IDS).bind(serde_json::Value::from(numbers).to_string());
    query.fetch_all(connection).await?.iter().map(id_in).collect()
}

/// The members that these submissions are of each block.
fn by_block(numbers: &[Number]) -> BTreeMap<Block, i64> {
    let mut blocks: BTreeMap<Block, i64> = BTreeMap::new();
    for number in numbers {
        *blocks.entry(number.block()).or_default() |= number.bit();
    }
    blocks
}

fn id_in(row: &Row) -> Result<Uuid, StoreError> {
    Uuid::from_slice(row.try_get(0)?).map_err(|_| corrupt("submission of a search term", 0))
}

/// Asks for the blocks from this one on, each with the members that have the rarest term and all others.
fn having(others: usize) -> String {
    let shared =
        " & (SELECT members FROM terms WHERE term = ? AND block = rarest.block)".repeat(others);
    format!(
        "SELECT block, members{shared} AS found FROM terms AS rarest
         WHERE term = ? AND block >= ? AND found <> 0 ORDER BY block LIMIT ?"
    )
}

impl Search for SearchTerms {
    fn progress(&self) -> BoxFuture<'_, Result<Option<Progress>, StoreError>> {
        async move {
            let row = db::query("SELECT next, last_leaf, made_with FROM progress")
                .fetch_optional(&self.readers)
                .await?;
            let Some(row) = row else { return Ok(None) };
            let next = index_of(row.try_get(0)?)?;
            let hash = |bytes: &[u8]| {
                Hash::from_slice(bytes).ok_or_else(|| corrupt("progress of the search", next.0))
            };
            let last_leaf: Option<&[u8]> = row.try_get(1)?;
            let last_leaf = last_leaf.map(hash).transpose()?;
            Ok(Some(Progress { next, last_leaf, made_with: hash(row.try_get(2)?)? }))
        }
        .boxed()
    }

    fn keep<'a>(&'a self, terms: &'a [(Term, Uuid)]) -> BoxFuture<'a, Result<(), StoreError>> {
        const SUBMISSIONS: (&str, &str) =
            ("INSERT INTO submissions (id) VALUES ", " ON CONFLICT DO NOTHING");
        const TERMS: (&str, &str) = (
            "INSERT INTO terms (term, block, members) VALUES ",
            " ON CONFLICT DO UPDATE SET members = members | excluded.members",
        );
        async move {
            let runs = || terms.chunk_by(|one, next| one.1 == next.1);
            let submissions: BTreeSet<Uuid> = runs().map(|run| run[0].1).collect();
            let submissions = Vec::from_iter(submissions);
            let mut transaction = self.writer.begin().await?;
            upsert_rows(&mut transaction, SUBMISSIONS, 1, &submissions, |query, id| {
                query.bind(id.as_bytes().as_slice())
            })
            .await?;
            let numbers = numbers_of(&mut transaction, &submissions).await?;
            let mut rows = foldhash::HashMap::<(Term, Block), i64>::default();
            for run in runs() {
                let number = numbers[&run[0].1];
                for (term, _) in run {
                    *rows.entry((*term, number.block())).or_default() |= number.bit();
                }
            }
            // In the order of the table, which is then written from left to right.
            let mut rows = Vec::from_iter(rows);
            rows.sort_unstable();
            upsert_rows(&mut transaction, TERMS, 3, &rows, |query, ((term, block), members)| {
                query.bind(term.as_slice()).bind(block.as_slice()).bind(members)
            })
            .await?;
            Ok(transaction.commit().await?)
        }
        .boxed()
    }

    fn note_progress(&self, progress: Progress) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            db::query(
                "INSERT INTO progress (only, next, last_leaf, made_with) VALUES (1, ?, ?, ?)
                 ON CONFLICT (only) DO UPDATE SET
                     next = excluded.next, last_leaf = excluded.last_leaf, made_with = excluded.made_with",
            )
            .bind(number(progress.next.0))
            .bind(progress.last_leaf.as_ref().map(|leaf| leaf.as_bytes().as_slice()))
            .bind(progress.made_with.as_bytes().as_slice())
            .execute(&self.writer)
            .await?;
            Ok(())
        }
        .boxed()
    }

    fn find<'a>(
        &'a self,
        terms: &'a [Term],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.find_with(terms, &[], after, limit)
    }

    fn find_stated<'a>(
        &'a self,
        terms: &'a [Term],
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        async move {
            let after = numbers_of(&mut *self.readers.acquire().await?, after.as_slice()).await?;
            let found =
                self.stating(terms, after.into_values().next().unwrap_or_default(), limit).await?;
            if found.is_empty() {
                return Ok(Vec::new());
            }
            let numbers: Vec<i64> = found.iter().map(|it| it.0).collect();
            ids_of(&mut *self.readers.acquire().await?, &numbers).await
        }
        .boxed()
    }

    fn count_stated<'a>(&'a self, terms: &'a [Term]) -> BoxFuture<'a, Result<u64, StoreError>> {
        async move { Ok(self.stating_in_order(terms, Number::default(), u32::MAX).await?.len() as u64) }
            .boxed()
    }

    fn find_each_stated<'a>(
        &'a self,
        searches: &'a [Vec<Term>],
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Vec<Uuid>>, StoreError>> {
        async move {
        const IDS: &str = "SELECT id, number FROM submissions WHERE number IN (SELECT value FROM json_each(?))";
        let mut found = Vec::new();
        for terms in searches { found.push(self.stating_in_order(terms, Number::default(), limit).await?); }
        let mut ids = std::collections::HashMap::<i64, Uuid>::new();
        for row in db::query(IDS).bind(texts::array(found.iter().flatten().map(|it| it.0))).fetch_all(&self.readers).await? {
            ids.insert(row.try_get(1)?, id_in(&row)?);
        }
        Ok(found.iter().map(|numbers| numbers.iter().filter_map(|it| ids.get(&it.0).copied()).collect()).collect())
    }.boxed()
    }

    fn stated_among<'a>(
        &'a self,
        terms: &'a [Term],
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>> {
        self.read_stated_among(terms, submissions).boxed()
    }

    fn having_any<'a>(
        &'a self,
        terms: &'a [Term],
    ) -> BoxFuture<'a, Result<Vec<(Term, Uuid)>, StoreError>> {
        const IDS: &str =
            "SELECT id, number FROM submissions WHERE number IN (SELECT value FROM json_each(?))";
        async move {
            let mut connection = self.readers.acquire().await?;
            let mut found: Vec<(Term, i64)> = Vec::new();
            for some in terms.chunks(IDS_PER_QUESTION) {
                let query = db::query(sqlx::AssertSqlSafe(format!(
                    "SELECT term, block, members FROM terms WHERE term IN {}",
                    placeholders(some.len(), 1)
                )));
                let query = some.iter().fold(query, |query, term| query.bind(term.as_slice()));
                for row in query.fetch_all(&mut *connection).await? {
                    let bad = |_| corrupt("search term", 0);
                    let term = Term::try_from(row.try_get::<&[u8], _>(0)?).map_err(bad)?;
                    let block = Block::try_from(row.try_get::<&[u8], _>(1)?).map_err(bad)?;
                    found.extend(Number::all_in(block, row.try_get(2)?).map(|it| (term, it.0)));
                }
            }
            let numbers: BTreeSet<i64> = found.iter().map(|(_, number)| *number).collect();
            let numbers = serde_json::Value::from_iter(numbers).to_string();
            let mut ids = HashMap::new();
            for row in db::query(IDS).bind(numbers).fetch_all(&mut *connection).await? {
                ids.insert(row.try_get::<i64, _>(1)?, id_in(&row)?);
            }
            Ok(found.into_iter().filter_map(|(term, at)| Some((term, *ids.get(&at)?))).collect())
        }
        .boxed()
    }

    fn forget<'a>(&'a self, submissions: &'a [Uuid]) -> BoxFuture<'a, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            let numbers = numbers_of(&mut transaction, submissions).await?;
            let numbers = Vec::from_iter(numbers.into_values());
            texts::forget(&mut transaction, &numbers).await?;
            for (block, members) in by_block(&numbers) {
                for sql in [
                    "DELETE FROM terms WHERE block = ?1 AND members & ~?2 = 0",
                    "UPDATE terms SET members = members & ~?2 WHERE block = ?1 AND members & ?2 <> 0",
                ] {
                    let query = db::query(sql).bind(block.as_slice()).bind(members);
                    query.execute(&mut *transaction).await?;
                }
            }
            transaction.commit().await?;
            if numbers.is_empty() {
                return pool::settle(&self.writer).await;
            }
            self.free_space.overwrite(&self.writer).await
        }
        .boxed()
    }

    fn begin_again(&self) -> BoxFuture<'_, Result<(), StoreError>> {
        async move {
            let mut transaction = self.writer.begin().await?;
            for table in [
                "progress",
                "terms",
                "words",
                "marks",
                "sketches",
                "phrases",
                "texts",
                "submissions",
            ] {
                let sql = sqlx::AssertSqlSafe(format!("DELETE FROM {table}"));
                db::query(sql).execute(&mut *transaction).await?;
            }
            transaction.commit().await?;
            self.free_space.overwrite(&self.writer).await
        }
        .boxed()
    }

    fn texts(&self) -> Option<&dyn Texts> {
        Some(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: Uuid = Uuid::from_u128(1);
    const TWO: Uuid = Uuid::from_u128(2);
    const THREE: Uuid = Uuid::from_u128(3);

    async fn filled(directory: &Path) -> SearchTerms {
        let search = SearchTerms::beside(&directory.join("ledger.db")).await.unwrap();
        let [common, rare] = [[1; 16], [2; 16]];
        let terms = [(common, ONE), (common, TWO), (common, THREE), (rare, TWO), (rare, THREE)];
        search.keep(&terms).await.unwrap();
        search.keep(&terms).await.unwrap();
        search
    }

    #[tokio::test]
    async fn what_has_every_term_is_found_page_by_page() {
        let directory = tempfile::tempdir().unwrap();
        let search = filled(directory.path()).await;
        let (common, rare, unknown) = ([1; 16], [2; 16], [3; 16]);
        let found = async |terms: &[Term], after| search.find(terms, after, 2).await.unwrap();
        assert_eq!(found(&[common], None).await, [ONE, TWO]);
        assert_eq!(found(&[common], Some(TWO)).await, [THREE]);
        assert_eq!(found(&[common, rare], None).await, [TWO, THREE]);
        assert!(found(&[common, unknown], None).await.is_empty());
        assert!(found(&[], None).await.is_empty());
        search.forget(&[TWO]).await.unwrap();
        assert_eq!(found(&[common, rare], None).await, [THREE]);
        assert_eq!(
            found(&[common], Some(TWO)).await,
            [THREE],
            "a list goes on after what was forgotten"
        );
        search.close().await;
    }

    #[tokio::test]
    async fn neighbours_in_a_block_are_told_apart() {
        let directory = tempfile::tempdir().unwrap();
        let search = SearchTerms::beside(&directory.path().join("ledger.db")).await.unwrap();
        let multiples =
            |of: u8| (1..=400).filter(move |it| it % u128::from(of) == 0).map(Uuid::from_u128);
        // A term at a time, and in parts, as statements bring them.
        for divisor in [1, 3, 7, 64] {
            let terms: Vec<_> = multiples(divisor).map(|id| ([divisor; 16], id)).collect();
            for part in terms.chunks(50) {
                search.keep(part).await.unwrap();
            }
        }
        let all = async |divisors: &[u8], limit| {
            let terms: Vec<Term> = divisors.iter().map(|it| [*it; 16]).collect();
            let mut found: Vec<Uuid> = Vec::new();
            loop {
                match search.find(&terms, found.last().copied(), limit).await.unwrap() {
                    page if page.is_empty() => return found,
                    page => found.extend(page),
                }
            }
        };
        for limit in [1, 63, 200] {
            for (divisors, product) in [(&[1][..], 1), (&[3, 7], 21), (&[1, 3, 64], 192)] {
                assert_eq!(all(divisors, limit).await, Vec::from_iter(multiples(product)));
            }
        }
        // The last bit of the first block, its sign, is among them.
        search.forget(&Vec::from_iter(multiples(7))).await.unwrap();
        assert!(all(&[7], 9).await.is_empty());
        let left = multiples(3).filter(|id| id.as_u128() % 7 != 0);
        assert_eq!(all(&[3], 9).await, Vec::from_iter(left));
        search.close().await;
    }

    #[tokio::test]
    async fn terms_are_found_by_their_key() {
        let directory = tempfile::tempdir().unwrap();
        let search = filled(directory.path()).await;
        let plan = async |sql: String| -> Vec<String> {
            let sql = sqlx::AssertSqlSafe(format!("EXPLAIN QUERY PLAN {sql}"));
            let rows = db::query(sql).fetch_all(&search.readers).await.unwrap();
            rows.iter().map(|row| row.try_get("detail").unwrap()).collect()
        };
        let asked = having(1);
        let found = plan(asked).await;
        let is_found = |step: &String| step.starts_with("SEARCH") && step.contains("term=?");
        let looks: Vec<&String> = found.iter().filter(|step| !step.contains("SUBQUERY")).collect();
        assert!(looks.len() >= 2 && looks.into_iter().all(is_found), "{found:?}");
        assert!(!found.iter().any(|step| step.starts_with("SCAN")), "{found:?}");
        let walked = plan("SELECT 1 FROM terms WHERE term <> ?".into()).await;
        assert!(walked[0].starts_with("SCAN"), "{walked:?}");
        search.close().await;
    }

    #[tokio::test]
    async fn nothing_forgotten_is_left_in_the_files() {
        let directory = tempfile::tempdir().unwrap();
        let search = filled(directory.path()).await;
        let mut terms: Vec<(Term, Uuid)> = vec![([0xa7; 16], ONE)];
        let has = |needle: &[u8]| {
            let files = std::fs::read_dir(directory.path()).unwrap();
            let bytes = files.map(|file| std::fs::read(file.unwrap().path()).unwrap());
            bytes.into_iter().any(|bytes| bytes.windows(needle.len()).any(|it| it == needle))
        };
        terms.extend((0..100_u8).map(|byte| ([byte; 16], TWO)));
        search.keep(&terms).await.unwrap();
        // A term that all three have, in their block, with their bits.
        let shared = [&[1; 16][..], &[0; 8], &[0b1110]].concat();
        assert!(has(&[0xa7; 16]) && has(&shared));
        search.forget(&[ONE]).await.unwrap();
        assert!(!has(&[0xa7; 16]) && !has(&shared));
        search.close().await;
    }

    #[tokio::test]
    async fn progress_reads_back_until_everything_begins_again() {
        let directory = tempfile::tempdir().unwrap();
        let search = filled(directory.path()).await;
        assert_eq!(search.progress().await.unwrap(), None);
        let next = attestry_proof::size::LeafIndex(7);
        let progress = Progress { next, last_leaf: Some(Hash([1; 32])), made_with: Hash([2; 32]) };
        search.note_progress(progress).await.unwrap();
        assert_eq!(search.progress().await.unwrap(), Some(progress));
        search.begin_again().await.unwrap();
        assert_eq!(search.progress().await.unwrap(), None);
        assert!(search.find(&[[1; 16]], None, 9).await.unwrap().is_empty());
        search.close().await;
    }
}
