//! A ledger in one SQLite file, with the spent tokens and the search index in others beside it.

use std::path::Path;

use attestry_proof::format::FormatVersion;
use sqlx::SqlitePool;

use super::submission_order;
use super::{
    migrations,
    pool::{self, PoolRole},
    search::SearchTerms,
};
pub use crate::sql::ledger::SqlLedger as SqliteLedger;
use crate::{
    db::Pool,
    ledger::StoreError,
    replica::{Database, capture::Capture},
    sql::{files::SqlFiles, identity::tokens::SpentTokens},
};

/// Connections that read while the writer writes.
const READERS: u32 = 4;

/// The file of spent tokens.
pub(crate) const TOKENS_FILE: &str = "tokens.db";

/// The last step of each release before format version 3, with the statement that notes its version.
const EARLIER_RELEASES: [(i64, &str); 2] =
    [(26, "PRAGMA user_version = 1"), (37, "PRAGMA user_version = 2")];

async fn has_table(pool: &SqlitePool, name: &str) -> Result<bool, sqlx::Error> {
    let query = sqlx::query_scalar("SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = ?)");
    query.bind(name).fetch_one(pool).await
}

/// Runs the missing steps, unless a later release wrote the file.
async fn upgrade(writer: &SqlitePool) -> Result<(), StoreError> {
    let steps = migrations::ledger();
    if has_table(writer, "_sqlx_migrations").await? {
        let last = sqlx::query_scalar("SELECT coalesce(max(version), 0) FROM _sqlx_migrations");
        let last: i64 = last.fetch_one(writer).await?;
        let mut is_later = steps.iter().all(|step| step.version < last);
        if has_table(writer, "log_format").await? {
            let later = sqlx::query_scalar::<_, bool>(
                "SELECT EXISTS (SELECT 1 FROM log_format WHERE version > ?)",
            );
            is_later |= later.bind(FormatVersion::LATEST.0).fetch_one(writer).await?;
        }
        if is_later {
            let reason =
                "a newer version of Attestry wrote it; run that version. Nothing was changed";
            return Err(sqlx::Error::InvalidArgument(reason.to_owned()).into());
        }
        // The steps erase this difference, and an upgrade may be interrupted between any two of them.
        let noted: i64 = sqlx::query_scalar("PRAGMA user_version").fetch_one(writer).await?;
        if let Some((_, note)) = EARLIER_RELEASES.into_iter().find(|(step, _)| last <= *step)
            && noted == 0
        {
            sqlx::query(note).execute(writer).await?;
        }
        if last <= submission_order::STEP {
            steps.run_to(submission_order::STEP, writer).await?;
            submission_order::copy(writer).await?;
        }
    }
    Ok(steps.run(writer).await?)
}

impl SqliteLedger {
    /// Opens or creates the file and brings its schema up to date.
    ///
    /// # Errors
    /// [`StoreError`] when the file cannot be opened or is newer than this program.
    pub async fn open(path: &Path) -> Result<Self, StoreError> {
        let writer = pool::open(path, PoolRole::Writer).await?;
        if let Err(error) = upgrade(&writer).await {
            writer.close().await;
            return Err(error);
        }
        let readers = pool::open(path, PoolRole::Readers { connections: READERS }).await?;
        let file = path.with_file_name(TOKENS_FILE);
        let tokens = pool::rebuildable(&file, pool::open(&file, PoolRole::Tokens)).await?;
        migrations::tokens().run(&tokens).await?;
        let tokens = SpentTokens::new(Pool::from(tokens));
        let search = SearchTerms::beside(path).await?;
        let capture = Capture::of(Database::Ledger, &writer).await?;
        Ok(Self::new(
            Pool::Sqlite(writer, Some(capture), None),
            Pool::Sqlite(readers, None, Some(crate::db::DirectReads::of(path))),
            tokens,
            search,
            Default::default(),
        ))
    }

    /// The copy of the guard's journals, which a ledger with a replica keeps.
    ///
    /// # Errors
    /// The database fails.
    #[doc(hidden)]
    pub async fn copied_journal(&self) -> Result<Vec<Vec<u8>>, StoreError> {
        let query =
            crate::db::query_scalar("SELECT record FROM replica_journals ORDER BY position");
        Ok(query.fetch_all(&self.readers).await?)
    }

    /// The records of files in the same database. Unlike writes to [`Self::writer`], theirs reach the replica.
    #[doc(hidden)]
    #[must_use]
    pub fn files(&self) -> SqlFiles {
        SqlFiles { writer: self.writer.clone(), readers: self.readers.clone() }
    }

    /// The connection pool that writes, for the other stores kept in the same file.
    #[must_use]
    pub fn writer(&self) -> &SqlitePool {
        pool::driver(&self.writer)
    }

    /// The connection pool that reads.
    #[must_use]
    pub fn readers(&self) -> &SqlitePool {
        pool::driver(&self.readers)
    }
}
