//! PostgreSQL: the ledger, the keyring and spent tokens in one schema. The search index stays in a local SQLite file,
//! because its terms must not reach a backup.

mod address;
mod failover;
mod import;
mod inspect;
mod nodes;
mod pooler;
mod pools;
mod replication;
pub(crate) mod schema;
pub(crate) mod session;
mod snapshot;

use std::{path::Path, sync::Arc};

use sqlx::PgConnection;

pub use self::{
    address::Address,
    import::Imported,
    nodes::{Lease, Nodes, SharedState},
    replication::{Archiving, Replication, Standby, StandbyState},
    schema::Contents,
};
use self::{
    failover::Watch,
    pools::{Owner, Role},
};
use crate::{
    audit::{KeyringAudit, LedgerAudit},
    db::Pool,
    files::Files,
    keyring::{Keyring, KeyringError},
    ledger::{Ledger, StoreError},
    sql::{
        audit::{SqlKeyringAudit, SqlLedgerAudit},
        files::SqlFiles,
        identity::tokens::SpentTokens,
        keyring::SqlKeyring,
        ledger::SqlLedger,
    },
    sqlite::search::SearchTerms,
};

/// Why a database cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum PostgresError {
    /// The URL cannot be used. It is not repeated, because it may contain a password.
    #[error("the database URL is invalid: {0}; expected postgres://USER@HOST:PORT/DATABASE")]
    Url(String),
    /// No connection could be made.
    #[error("cannot connect to {database}: {reason}")]
    Connect {
        /// Which database.
        database: String,
        /// What went wrong, and what to check.
        reason: String,
    },
    /// The server's settings or the database's contents rule it out.
    #[error("{database} cannot be used: {reason}")]
    Unsuitable {
        /// Which database.
        database: String,
        /// Why, and what to do.
        reason: String,
    },
    /// A copied table differs from its source.
    #[error("the copy of table {0} differs from its source; run the migration again")]
    Differs(String),
    /// A statement failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The keyring to copy cannot be opened.
    #[error(transparent)]
    Keyring(#[from] KeyringError),
}

impl From<sqlx::Error> for PostgresError {
    fn from(error: sqlx::Error) -> Self {
        Self::Store(error.into())
    }
}

/// A database that this process has to itself, or shares with other nodes.
pub struct Database {
    name: String,
    address: Arc<Address>,
    contents: Contents,
    owner: Owner,
    /// Keeps other processes out while no pool is connected. In a mutex only to be `Sync`.
    _claim: std::sync::Mutex<PgConnection>,
}

impl Database {
    /// Connects, checks the server and the schema, and keeps other processes out. Nothing is written.
    ///
    /// # Errors
    /// [`PostgresError::Connect`], [`PostgresError::Unsuitable`].
    pub async fn claim(address: &Address) -> Result<Self, PostgresError> {
        Self::connect(address, false).await
    }

    /// As [`Database::claim`], for one node of several: only processes that are not nodes are kept out.
    ///
    /// # Errors
    /// [`PostgresError::Connect`], [`PostgresError::Unsuitable`].
    pub async fn join(address: &Address) -> Result<Self, PostgresError> {
        Self::connect(address, true).await
    }

    async fn connect(address: &Address, is_node: bool) -> Result<Self, PostgresError> {
        let name = address.to_string();
        let unsuitable = |reason: &str| PostgresError::Unsuitable {
            database: name.clone(),
            reason: reason.to_owned(),
        };
        let mut connection = address.connect().await?;
        address.require_sessions(&mut connection).await?;
        schema::check_server(&mut connection).await?.map_err(unsuitable)?;
        let owner = Owner::choose(&mut connection, is_node).await?;
        if !pools::enter(&mut connection, owner).await? {
            return Err(unsuitable(
                "another Attestry process is using it; stop that process first. If its host has crashed or lost its connection, try again in a minute",
            ));
        }
        let contents = schema::contents(&mut connection).await?.map_err(unsuitable)?;
        if is_node
            && contents == Contents::Log
            && needs_upgrade(&mut connection).await?
            && !pools::is_only_node(&mut connection).await?
        {
            return Err(unsuitable(
                "this version upgrades the schema; stop every node, then start one of this version first",
            ));
        }
        let address = Arc::new(address.clone());
        Ok(Self { name, address, contents, owner, _claim: std::sync::Mutex::new(connection) })
    }

    /// Host and database name, without credentials.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// What the database held when it was claimed.
    #[must_use]
    pub const fn contents(&self) -> Contents {
        self.contents
    }

    /// Brings the schema up to date and opens the stores. The search index is kept in the directory `local`.
    ///
    /// # Errors
    /// The schema cannot be created, or the search index cannot be opened.
    pub async fn open(&self, local: &Path) -> Result<Stores, StoreError> {
        self.upgrade().await?;
        let search = SearchTerms::beside(&local.join("ledger.db")).await?;
        let watch = Arc::<Watch>::default();
        let pool = |role| self.pool(role, Some(&watch));
        let (writer, readers) = (pool(Role::Ledger), pool(Role::Readers));
        let tokens = SpentTokens::new(pool(Role::Tokens));
        let mut nodes = None;
        if let (Some(id), Pool::Postgres { pool, .. }) = (self.owner.node(), &readers) {
            let control =
                pools::connections(&self.address, Role::Membership, self.owner, Some(&watch));
            nodes = Some(Nodes::register(id, control, pool.clone()).await?);
        }
        Ok(Stores {
            files: Arc::new(SqlFiles { writer: writer.clone(), readers: readers.clone() }),
            keyring: Arc::new(SqlKeyring::new(pool(Role::Keyring), readers.clone())),
            ledger: Arc::new(
                SqlLedger::new(writer, readers, tokens, search, Arc::clone(&watch.fence))
                    .among(nodes),
            ),
        })
    }

    /// Opens the tables for checking, on connections that cannot write.
    #[must_use]
    pub fn audit(&self) -> Audit {
        let pool = self.pool(Role::Audit, None);
        Audit {
            ledger: Box::new(SqlLedgerAudit { pool: pool.clone(), _copy: None }),
            keyring: Box::new(SqlKeyringAudit { pool: pool.clone(), copy: None }),
            keys: Arc::new(SqlKeyring::new(pool.clone(), pool.clone())),
            files: Arc::new(SqlFiles { writer: pool.clone(), readers: pool.clone() }),
            pool,
        }
    }

    async fn upgrade(&self) -> Result<(), StoreError> {
        let pool = pools::connections(&self.address, Role::Ledger, self.owner, None);
        let upgraded = async { schema::upgrade(pool.connected().await?).await }.await;
        pool.close().await;
        upgraded
    }

    fn pool(&self, role: Role, watch: Option<&Arc<Watch>>) -> Pool {
        Pool::Postgres {
            pool: pools::connections(&self.address, role, self.owner, watch),
            write_lock: role.write_lock(self.owner.node().is_some()),
        }
    }
}

async fn needs_upgrade(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    let applied = sqlx::query_scalar("SELECT count(*) FROM attestry_migrations");
    let applied: i64 = applied.fetch_one(connection).await?;
    Ok(applied.unsigned_abs() < schema::migrations().iter().count() as u64)
}

/// The stores of a running service.
pub struct Stores {
    ledger: Arc<SqlLedger>,
    files: Arc<SqlFiles>,
    keyring: Arc<SqlKeyring>,
}

impl Stores {
    /// The ledger.
    #[must_use]
    pub fn ledger(&self) -> Arc<dyn Ledger> {
        Arc::clone(&self.ledger) as _
    }

    /// The records of files.
    #[must_use]
    pub fn files(&self) -> Arc<dyn Files> {
        Arc::clone(&self.files) as _
    }

    /// The keyring.
    #[must_use]
    pub fn keyring(&self) -> Arc<dyn Keyring> {
        Arc::clone(&self.keyring) as _
    }

    /// Waits for every connection to close.
    pub async fn close(&self) {
        self.keyring.close().await;
        self.ledger.close().await;
    }
}

/// The stores as a check reads them.
pub struct Audit {
    /// The ledger's rows.
    pub ledger: Box<dyn LedgerAudit>,
    /// The keyring's rows.
    pub keyring: Box<dyn KeyringAudit>,
    /// The keyring, for decrypting.
    pub keys: Arc<dyn Keyring>,
    /// The records of files.
    pub files: Arc<dyn Files>,
    pool: Pool,
}

impl Audit {
    /// Waits for every connection to close.
    pub async fn close(&self) {
        self.pool.close().await;
    }
}
