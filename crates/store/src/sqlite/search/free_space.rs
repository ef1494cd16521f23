//! Overwrites the old copies of rows that `secure_delete` misses.
//!
//! When SQLite rebalances a B-tree page, it may leave copies of the moved rows between the page's cell pointers and its
//! cells. Deleting a row later overwrites only its current copy. SQLite never reads that space, so it can be zeroed in
//! place while others read, and a crash in between does no harm. The layout is in SQLite's "Database File Format".

use std::{
    fs::{self, File},
    io::{self, Read as _, Seek as _, SeekFrom, Write as _},
    ops::Range,
    path::{Path, PathBuf},
    sync::Arc,
};

use sqlx::{Connection as _, SqliteConnection};
use tokio::sync::Mutex;

use crate::{db::Pool, ledger::StoreError, sqlite::pool};

/// The `user_version` of a file whose free space has been overwritten after each deletion.
const ALWAYS_OVERWRITTEN: i64 = 1;

/// The free space in the pages of one database.
pub(super) struct FreeSpace {
    path: PathBuf,
    /// Closing any descriptor of a file releases all POSIX locks that the process has on it, including SQLite's. So this
    /// one stays open until [`Self::close`].
    file: Arc<Mutex<Option<File>>>,
}

impl FreeSpace {
    /// Overwrites it once if an earlier release wrote the database.
    pub(super) async fn open(path: &Path, writer: &Pool) -> Result<Self, StoreError> {
        const STATE: &str =
            "SELECT user_version, EXISTS (SELECT 1 FROM submissions) FROM pragma_user_version";
        let space = Self { path: path.to_owned(), file: Arc::default() };
        let (version, has_rows): (i64, bool) =
            sqlx::query_as(STATE).fetch_one(pool::driver(writer)).await?;
        if version < ALWAYS_OVERWRITTEN {
            if has_rows {
                space.overwrite(writer).await?;
            }
            let note = sqlx::AssertSqlSafe(format!("PRAGMA user_version = {ALWAYS_OVERWRITTEN}"));
            sqlx::query(note).execute(pool::driver(writer)).await?;
        }
        Ok(space)
    }

    /// Call it after the database's last connection has closed.
    pub(super) async fn close(&self) {
        self.file.lock().await.take();
    }

    /// Leaves no copy of a deleted row in the database or its write-ahead log. It reads the whole file.
    pub(super) async fn overwrite(&self, writer: &Pool) -> Result<(), StoreError> {
        pool::settle(writer).await?;
        let mut file = Arc::clone(&self.file).lock_owned().await;
        let (path, mut writer) = (self.path.clone(), pool::driver(writer).acquire().await?);
        // In a task of its own, so that a caller who gives up does not release the write lock early.
        let task = tokio::spawn(async move {
            pool::try_empty_log(&mut writer).await?;
            let mut locked = writer.begin_with("BEGIN IMMEDIATE").await?;
            let trees = Trees::of(&mut locked).await?;
            // Cached pages still have the old copies, and would write them back.
            sqlx::query("PRAGMA shrink_memory").execute(&mut *locked).await?;
            // A reader may have kept the log from being emptied, or another process may have written since.
            if fs::metadata(path.with_extension("db-wal")).is_ok_and(|log| log.len() > 0) {
                return Err(StoreError::NotSettled);
            }
            let zeroed = tokio::task::spawn_blocking(move || {
                let file = match &mut *file {
                    Some(file) => file,
                    none => none.insert(File::options().read(true).write(true).open(path)?),
                };
                trees.zero_free_space(file)
            });
            zeroed.await.unwrap_or_else(|error| Err(error.into())).map_err(sqlx::Error::Io)?;
            Ok(locked.rollback().await?)
        });
        task.await.map_err(|error| sqlx::Error::Io(error.into()))?
    }
}

/// The tables and indexes of a database, without its schema.
struct Trees {
    roots: Vec<u32>,
    page_bytes: u32,
    pages: usize,
}

impl Trees {
    async fn of(connection: &mut SqliteConnection) -> Result<Self, sqlx::Error> {
        const ROOTS: &str = "SELECT rootpage FROM sqlite_schema WHERE rootpage > 1";
        const SIZE: &str = "SELECT page_size, page_count FROM pragma_page_size, pragma_page_count";
        let roots = sqlx::query_scalar(ROOTS).fetch_all(&mut *connection).await?;
        let (page_bytes, pages): (u32, u32) = sqlx::query_as(SIZE).fetch_one(connection).await?;
        Ok(Self { roots, page_bytes, pages: pages as usize })
    }

    /// Goes down all trees one level at a time, each level in the order of the file.
    fn zero_free_space(self, file: &mut File) -> io::Result<()> {
        let damaged = || {
            let reason = "search.db is damaged. Delete it while the service is stopped; the next start rebuilds it";
            io::Error::new(io::ErrorKind::InvalidData, reason)
        };
        let (mut level, mut unvisited) = (self.roots, self.pages);
        let zeros = vec![0; self.page_bytes as usize];
        let mut page = zeros.clone();
        while !level.is_empty() {
            unvisited = unvisited.checked_sub(level.len()).ok_or_else(damaged)?;
            level.sort_unstable();
            let mut children = Vec::new();
            for number in level {
                let before = number.checked_sub(1).ok_or_else(damaged)?;
                let start = u64::from(before) * u64::from(self.page_bytes);
                file.seek(SeekFrom::Start(start))?;
                file.read_exact(&mut page)?;
                let free = parse_page(&page, &mut children).ok_or_else(damaged)?;
                let offset = start + free.start as u64;
                let free = page.get(free).ok_or_else(damaged)?;
                if !zeros.starts_with(free) {
                    file.seek(SeekFrom::Start(offset))?;
                    file.write_all(&zeros[..free.len()])?;
                }
            }
            level = children;
        }
        file.sync_data()
    }
}

/// Returns the unallocated region of a B-tree page, and adds the page's children to the list.
fn parse_page(page: &[u8], children: &mut Vec<u32>) -> Option<Range<usize>> {
    let u16_at = |at: usize| Some(usize::from(u16::from_be_bytes(*page.get(at..)?.first_chunk()?)));
    let u32_at = |at: usize| Some(u32::from_be_bytes(*page.get(at..)?.first_chunk()?));
    let (is_interior, header_bytes) = match page.first()? {
        2 | 5 => (true, 12),
        10 | 13 => (false, 8),
        _ => return None,
    };
    let pointers = header_bytes..header_bytes + 2 * u16_at(3)?;
    if is_interior {
        children.push(u32_at(8)?);
        for pointer in pointers.clone().step_by(2) {
            children.push(u32_at(u16_at(pointer)?)?);
        }
    }
    let cells = Some(u16_at(5)?).filter(|start| *start > 0).unwrap_or(1 << 16);
    Some(pointers.end..cells)
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use attestry_proof::hash::Hash;
    use uuid::Uuid;

    use crate::{
        db,
        legal::search::{Search as _, Term},
        sqlite::search::{FILE_NAME, SearchTerms},
    };

    use super::*;

    const SUBMISSIONS: u8 = 16;

    fn id(submission: u8) -> Uuid {
        Uuid::from_u128(submission.into())
    }

    fn terms(submission: u8) -> Vec<Term> {
        let term = |at: u16| Hash::of(format!("{submission} {at}").as_bytes()).0;
        (0..2_000).map(|at| *term(at).first_chunk().unwrap()).collect()
    }

    async fn keep(search: &SearchTerms, submissions: impl Iterator<Item = u8>) {
        for submission in submissions {
            let rows = Vec::from_iter(terms(submission).into_iter().map(|it| (it, id(submission))));
            search.keep(&rows).await.unwrap();
        }
    }

    /// How many terms of the odd submissions are anywhere in the files.
    fn traces(directory: &Path) -> usize {
        let odd: HashSet<Term> = (1..SUBMISSIONS).step_by(2).flat_map(terms).collect();
        let files =
            fs::read_dir(directory).unwrap().map(|it| fs::read(it.unwrap().path()).unwrap());
        files.map(|bytes| bytes.windows(16).filter(|it| odd.contains(*it)).count()).sum()
    }

    async fn assert_intact(search: &SearchTerms) {
        let check = db::query_scalar("PRAGMA integrity_check").fetch_one(&search.readers);
        let verdict: String = check.await.unwrap();
        assert_eq!(verdict, "ok");
        assert_eq!(search.having_any(&terms(2)).await.unwrap().len(), terms(2).len());
    }

    #[tokio::test]
    async fn no_copy_of_a_forgotten_row_is_left_or_written_back() {
        let directory = tempfile::tempdir().unwrap();
        let search = SearchTerms::beside(&directory.path().join("ledger.db")).await.unwrap();
        keep(&search, 0..SUBMISSIONS).await;
        search.forget(&Vec::from_iter((1..SUBMISSIONS).step_by(2).map(id))).await.unwrap();
        assert_eq!(traces(directory.path()), 0);
        keep(&search, [SUBMISSIONS].into_iter()).await;
        assert_eq!(traces(directory.path()), 0);
        assert_intact(&search).await;
        search.close().await;
    }

    #[tokio::test]
    async fn copies_that_an_earlier_release_left_are_overwritten_when_the_file_is_opened() {
        let directory = tempfile::tempdir().unwrap();
        let ledger = directory.path().join("ledger.db");
        let search = SearchTerms::beside(&ledger).await.unwrap();
        keep(&search, 0..SUBMISSIONS).await;
        // Submission 0 has bit 1.
        for sql in ["DELETE FROM terms WHERE members & 0x15554", "PRAGMA user_version = 0"] {
            db::query(sql).execute(&search.writer).await.unwrap();
        }
        search.close().await;
        assert!(traces(directory.path()) > 0, "`secure_delete` alone leaves copies");
        let search = SearchTerms::beside(&ledger).await.unwrap();
        assert_eq!(traces(directory.path()), 0);
        assert_intact(&search).await;
        search.close().await;
    }

    #[tokio::test]
    async fn a_page_of_an_unknown_type_is_reported_and_not_changed() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join(FILE_NAME);
        fs::write(&path, [7; 1024]).unwrap();
        let mut file = File::options().read(true).write(true).open(&path).unwrap();
        let error = Trees { roots: vec![2], page_bytes: 512, pages: 2 }.zero_free_space(&mut file);
        assert!(error.unwrap_err().to_string().contains("search.db is damaged"));
        assert_eq!(fs::read(path).unwrap(), [7; 1024]);
    }
}
