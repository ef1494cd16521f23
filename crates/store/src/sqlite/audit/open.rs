//! Opens a database file for checking, without changing it. A file of an earlier release is checked through a
//! migrated copy, so a backup can be checked by any later release.

use std::{
    io,
    path::{Path, PathBuf},
};

use sqlx::{
    SqlitePool,
    migrate::Migrator,
    sqlite::{SqliteConnectOptions, SqlitePoolOptions},
};
use tempfile::TempDir;

use super::{
    super::pool::{self, PoolRole},
    AuditError,
};

/// Connections to one file: one streams rows, others look things up meanwhile.
const CONNECTIONS: u32 = 3;

/// A migrated copy of a database in a private temporary folder, deleted on drop.
pub(crate) struct UpgradedCopy {
    path: PathBuf,
    _folder: TempDir,
}

impl UpgradedCopy {
    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    async fn make(original: &Path, schema: &Migrator) -> Result<Self, sqlx::Error> {
        let copy = Self::copy(original).map_err(|error| {
            let text = format!("cannot copy it to the temporary folder (TMPDIR): {error}");
            io::Error::new(error.kind(), text)
        })?;
        let pool = pool::open(&copy.path, PoolRole::Writer).await?;
        let migrated = schema.run(&pool).await;
        pool.close().await;
        migrated?;
        Ok(copy)
    }

    fn copy(original: &Path) -> io::Result<Self> {
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let folder = builder.prefix(".tmp").tempdir()?;
        let path = folder.path().join("copy.db");
        // Not `fs::copy`, which would keep a backup's read-only mode.
        let copy = |from: &Path, to: &Path| {
            io::copy(&mut std::fs::File::open(from)?, &mut std::fs::File::create(to)?)
        };
        copy(original, &path)?;
        let mut log = original.as_os_str().to_owned();
        log.push("-wal");
        if Path::new(&log).exists() {
            copy(Path::new(&log), &folder.path().join("copy.db-wal"))?;
        }
        Ok(Self { path, _folder: folder })
    }
}

pub(super) async fn open(
    path: &Path,
    schema: &Migrator,
) -> Result<(SqlitePool, Option<UpgradedCopy>), AuditError> {
    let pool = read_only(path).await?;
    let steps: Vec<(i64, Vec<u8>)> =
        sqlx::query_as("SELECT version, checksum FROM _sqlx_migrations ORDER BY version")
            .fetch_all(&pool)
            .await?;
    let known: Vec<(i64, Vec<u8>)> =
        schema.iter().map(|step| (step.version, step.checksum.to_vec())).collect();
    if steps == known {
        return Ok((pool, None));
    }
    pool.close().await;
    let mismatch = AuditError::Schema { found: steps.len(), required: known.len() };
    if steps.is_empty() || !known.starts_with(&steps) {
        return Err(mismatch);
    }
    match UpgradedCopy::make(path, schema).await {
        Ok(copy) => Ok((read_only(copy.path()).await?, Some(copy))),
        // Its tables are not those that its steps make.
        Err(sqlx::Error::Migrate(_)) => Err(mismatch),
        Err(error) => Err(error.into()),
    }
}

async fn read_only(path: &Path) -> Result<SqlitePool, sqlx::Error> {
    let options = SqliteConnectOptions::new()
        .filename(path)
        .create_if_missing(false)
        .read_only(true)
        .statement_cache_capacity(128);
    SqlitePoolOptions::new()
        .max_connections(CONNECTIONS)
        .idle_timeout(None)
        .max_lifetime(None)
        .connect_with(options)
        .await
}
