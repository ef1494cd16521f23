//! Reads a few facts from a database that a service may be using. It claims no lock, migrates nothing and creates no file.

use std::path::{Path, PathBuf};

use attestry_proof::{
    cose::ContentType,
    hash::Hash,
    payload::{Payload, genesis::Genesis},
    size::{LeafIndex, TreeSize},
};
use sqlx::{Connection as _, PgConnection, SqliteConnection, sqlite::SqliteConnectOptions};

use crate::{
    files::ObjectId,
    keyring::{Epoch, WrappedSubmissionKey, tree::ROOT_ID},
    ledger::StoreError,
    sqlite::{ledger::TOKENS_FILE, pool::rebuildable, search::FILE_NAME as SEARCH_FILE},
};

/// A connection to a ledger, a keyring, or a PostgreSQL database that holds both.
pub enum Inspector {
    Sqlite(SqliteConnection),
    Postgres(PgConnection),
}

macro_rules! rows {
    ($inspector:expr, $query:expr) => {
        match $inspector {
            Inspector::Sqlite(connection) => $query.fetch_all(&mut *connection).await,
            Inspector::Postgres(connection) => $query.fetch_all(&mut *connection).await,
        }
    };
}

impl Inspector {
    pub async fn of_file(file: &Path) -> Result<Self, StoreError> {
        let has = |suffix: &str| {
            let mut name = file.as_os_str().to_owned();
            name.push(suffix);
            PathBuf::from(name).exists()
        };
        // SQLite deletes the write-ahead log of an empty file, even through a read-only connection.
        if has("-wal") && file.metadata().is_ok_and(|it| it.len() == 0) {
            return Err(StoreError::unusable(format!("{} is empty", file.display())));
        }
        // Even a read-only connection would create the write-ahead log of a closed database, and rebuild the index of a
        // crashed one's.
        let mut options =
            SqliteConnectOptions::new().filename(file).read_only(true).immutable(!has("-wal"));
        if let Some(path) = file.to_str().filter(|_| has("-wal") && has("-shm")) {
            let path = path
                .replace('%', "%25")
                .replace('?', "%3F")
                .replace('#', "%23")
                .replace('/', "%2F");
            options = options.filename(format!("file:{path}?readonly_shm=1"));
        }
        Ok(Self::Sqlite(SqliteConnection::connect_with(&options).await?))
    }

    /// Checks that the files beside this ledger that the service can rebuild are databases, if they exist.
    pub async fn check_rebuildable(ledger: &Path) -> Result<(), StoreError> {
        for file in [TOKENS_FILE, SEARCH_FILE].map(|name| ledger.with_file_name(name)) {
            let read = async {
                let schema = || sqlx::query_scalar("SELECT count(*) FROM sqlite_master");
                let _tables: Vec<i64> = match Self::of_file(&file).await? {
                    Self::Sqlite(mut connection) => schema().fetch_all(&mut connection).await?,
                    Self::Postgres(_) => Vec::new(),
                };
                Ok::<(), StoreError>(())
            };
            if file.metadata().is_ok_and(|it| it.len() > 0) {
                rebuildable(&file, read).await?;
            }
        }
        Ok(())
    }

    /// Whether anyone has enrolled a key.
    pub async fn has_members(&mut self) -> Result<bool, StoreError> {
        let found: Vec<bool> =
            rows!(self, sqlx::query_scalar("SELECT EXISTS (SELECT 1 FROM signing_keys)"))?;
        Ok(found.contains(&true))
    }

    /// The newest submission of the last 10,000 entries that has stored files and is not being erased.
    pub async fn newest_submission(&mut self) -> Result<Option<uuid::Uuid>, StoreError> {
        const NEWEST: &str = "SELECT id FROM entries CROSS JOIN submissions ON id = subject
            WHERE opened_index = leaf_index AND ordered_index IS NULL
                AND EXISTS (SELECT 1 FROM files WHERE files.subject = id)
                AND leaf_index > (SELECT max(leaf_index) FROM entries) - 10000
            ORDER BY leaf_index DESC LIMIT 1";
        let ids: Vec<Vec<u8>> = rows!(self, sqlx::query_scalar(NEWEST))?;
        Ok(ids.first().and_then(|id| uuid::Uuid::from_slice(id).ok()))
    }

    /// Whether the keyring has this subject's key, or a record of its destruction.
    pub async fn knows_key(&mut self, subject: uuid::Uuid) -> Result<bool, StoreError> {
        const KNOWN: &str = "SELECT EXISTS (SELECT 1 FROM submission_keys WHERE subject = $1)";
        let found: Vec<bool> =
            rows!(self, sqlx::query_scalar(KNOWN).bind(subject.as_bytes().to_vec()))?;
        Ok(found.contains(&true))
    }

    /// Whether the keyring has any key.
    pub async fn has_keys(&mut self) -> Result<bool, StoreError> {
        let found: Vec<bool> =
            rows!(self, sqlx::query_scalar("SELECT EXISTS (SELECT 1 FROM submission_keys)"))?;
        Ok(found.contains(&true))
    }

    /// Waits until the connection is gone. While it lasts, other connections of this process to the file cannot write.
    pub async fn close(self) {
        let _gone_anyway = match self {
            Self::Sqlite(connection) => connection.close().await,
            Self::Postgres(connection) => connection.close().await,
        };
    }

    pub async fn log_size(&mut self) -> Result<TreeSize, StoreError> {
        let sizes: Vec<i64> =
            rows!(self, sqlx::query_scalar("SELECT coalesce(max(size), 0) FROM batches"))?;
        Ok(TreeSize(sizes.first().map_or(0, |size| size.unsigned_abs())))
    }

    pub async fn programs(&mut self) -> Result<Vec<String>, StoreError> {
        Ok(rows!(self, sqlx::query_scalar("SELECT name FROM programs"))?)
    }

    /// The log's root hash at this size, if a batch ended there.
    pub async fn root_at(&mut self, size: TreeSize) -> Result<Option<Hash>, StoreError> {
        let roots: Vec<Vec<u8>> = rows!(
            self,
            sqlx::query_scalar("SELECT root FROM batches WHERE size = $1")
                .bind(size.0.cast_signed())
        )?;
        Ok(roots.first().and_then(|root| Hash::from_slice(root)))
    }

    /// The position and leaf hash of each erasure order that was written to the erasure journal.
    pub async fn journaled_orders(&mut self) -> Result<Vec<(LeafIndex, Hash)>, StoreError> {
        const ORDERS: &str = "SELECT ordered_index, order_leaf FROM erasures WHERE journalled = 1
            ORDER BY ordered_index";
        let orders: Vec<(i64, Vec<u8>)> = rows!(self, sqlx::query_as(ORDERS))?;
        let parse = |(index, leaf): (i64, Vec<u8>)| {
            let place = index.unsigned_abs();
            let leaf = Hash::from_slice(&leaf);
            Ok((
                LeafIndex(place),
                leaf.ok_or(StoreError::Corrupt { what: "erasure order", place })?,
            ))
        };
        orders.into_iter().map(parse).collect()
    }

    /// The vault's objects for a few stored files that are not being erased. Their digests make the choice arbitrary.
    pub async fn sample_objects(&mut self) -> Result<Vec<ObjectId>, StoreError> {
        const SAMPLE: &str = "SELECT coalesce(pack, object) FROM files WHERE size > 0
            AND subject NOT IN (SELECT submission FROM erasures WHERE erased_index IS NULL)
            ORDER BY sha256 LIMIT 16";
        let ids: Vec<Vec<u8>> = rows!(self, sqlx::query_scalar(SAMPLE))?;
        Ok(ids.iter().filter_map(|id| uuid::Uuid::from_slice(id).ok()).map(ObjectId).collect())
    }

    /// The log's first origin and keys, followed by those of each succession.
    pub async fn geneses(&mut self) -> Result<Vec<Genesis>, StoreError> {
        const FIRST: &str = "SELECT leaf_index, body FROM payloads WHERE leaf_index = 0";
        // A succession is about the service key that was current before it.
        const NEXT: &str = "SELECT leaf_index, body FROM entries JOIN payloads USING (leaf_index)
            WHERE subject = $1 AND leaf_index > $2 AND content_type = $3 ORDER BY leaf_index LIMIT 1";
        let mut found = Vec::new();
        let mut next: Vec<(i64, Vec<u8>)> = rows!(self, sqlx::query_as(FIRST))?;
        while let Some((index, bytes)) = next.pop() {
            let Ok(Payload::Genesis(genesis)) = Payload::parse(&bytes, false) else {
                return Err(StoreError::Corrupt { what: "genesis", place: index.unsigned_abs() });
            };
            let key = genesis.body().service_key.thumbprint.0.0;
            next = rows!(
                self,
                sqlx::query_as(NEXT)
                    .bind(key.0.to_vec())
                    .bind(index)
                    .bind(ContentType::Genesis.as_str())
            )?;
            found.push(genesis.body().clone());
        }
        Ok(found)
    }

    /// The root of the keyring's tree. A keyring of the first release has none.
    pub async fn wrapped_root(&mut self) -> Result<Option<WrappedSubmissionKey>, StoreError> {
        let _is_keyring = self.has_keys().await?;
        let mut roots: Vec<(i64, Vec<u8>)> =
            rows!(self, sqlx::query_as("SELECT epoch, wrapped FROM key_nodes WHERE level = 2"))
                .unwrap_or_default();
        Ok(roots.pop().and_then(|(epoch, wrapped)| {
            Some(WrappedSubmissionKey {
                subject: ROOT_ID,
                epoch: Epoch(epoch.try_into().ok()?),
                wrapped,
            })
        }))
    }
}
