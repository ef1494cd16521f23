//! One way to run SQL on either engine, so that each query is written once.
//!
//! The types mirror those of sqlx without being generic over the driver. [`dialect`] says how to write a shared query.

mod dialect;
mod direct;
mod merge;
mod query;
mod row;
pub mod sets;
mod value;

use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
};

use sqlx::{Sqlite, SqlitePool, pool::PoolConnection};

use crate::{
    postgres::session,
    replica::capture::{Capture, Recording},
};

pub(crate) use self::{
    direct::DirectReads,
    query::{Query, query, query_as, query_scalar},
    row::{Columns, FromRow, Row, from_sqlite_row},
    value::Value,
};

/// Connections to one database.
#[derive(Clone, Debug)]
pub(crate) enum Pool {
    /// The writers of the ledger and the keyring have a capture, for the replica. Readers also read directly.
    Sqlite(SqlitePool, Option<Arc<Capture>>, Option<Arc<DirectReads>>),
    Postgres {
        pool: session::Connections,
        /// For a pool that writes: the statement that takes its lock. Writes are serial, as they are on SQLite,
        /// because the queries check a condition and then act on it.
        write_lock: Option<&'static str>,
    },
}

/// One connection, perhaps in a transaction.
pub(crate) enum Connection {
    Sqlite(PoolConnection<Sqlite>),
    SqliteTransaction(sqlx::Transaction<'static, Sqlite>, Option<Recording>),
    Postgres(session::Session),
    /// Holds no connection between statements. A member of a [set](sets), a direct read and a replicated write need that.
    Any(Pool),
}

/// A connection taken from a pool. If it is in a transaction, dropping it rolls back.
pub(crate) struct Session(Connection);

impl From<SqlitePool> for Pool {
    fn from(pool: SqlitePool) -> Self {
        Self::Sqlite(pool, None, None)
    }
}

impl Pool {
    /// A connection for reading.
    pub(crate) async fn acquire(&self) -> Result<Session, sqlx::Error> {
        let reads_directly = matches!(self, Self::Sqlite(_, _, Some(_)));
        if reads_directly || sets::Member::current().is_some() || self.is_replicated() {
            return Ok(Session(Connection::Any(self.clone())));
        }
        self.connection().await
    }

    pub(crate) const fn capture(&self) -> Option<&Arc<Capture>> {
        match self {
            Self::Sqlite(_, capture, _) => capture.as_ref(),
            Self::Postgres { .. } => None,
        }
    }

    fn is_replicated(&self) -> bool {
        self.capture().is_some_and(|it| it.is_active())
    }

    /// The same connections, for a transaction that leaves every table as it was.
    pub(crate) fn unreplicated(&self) -> Self {
        self.sqlite().map_or_else(|| self.clone(), |pool| pool.clone().into())
    }

    /// Whether both are handles of one pool.
    fn is(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Sqlite(one, ..), Self::Sqlite(other, ..)) => {
                std::ptr::eq(one.options(), other.options())
            }
            (Self::Postgres { pool: one, .. }, Self::Postgres { pool: other, .. }) => one.is(other),
            _ => false,
        }
    }

    async fn connection(&self) -> Result<Session, sqlx::Error> {
        Ok(Session(match self {
            Self::Sqlite(pool, ..) => Connection::Sqlite(pool.acquire().await?),
            Self::Postgres { pool, .. } => Connection::Postgres(pool.acquire().await?),
        }))
    }

    /// Begins a transaction that no other writer overlaps.
    pub(crate) async fn begin(&self) -> Result<Session, sqlx::Error> {
        match self {
            Self::Sqlite(pool, capture, _) => Ok(Session(Connection::SqliteTransaction(
                pool.begin_with("BEGIN IMMEDIATE").await?,
                capture.as_ref().filter(|it| it.is_active()).cloned().map(Recording::new),
            ))),
            Self::Postgres { pool, write_lock } => {
                let mut session = pool.acquire().await?;
                session.begin(*write_lock).await?;
                Ok(Session(Connection::Postgres(session)))
            }
        }
    }

    /// The driver's pool, if the engine is SQLite.
    pub(crate) const fn sqlite(&self) -> Option<&SqlitePool> {
        match self {
            Self::Sqlite(pool, ..) => Some(pool),
            Self::Postgres { .. } => None,
        }
    }

    /// Waits for every connection to close.
    pub(crate) async fn close(&self) {
        match self {
            Self::Sqlite(pool, _, direct) => {
                if let Some(direct) = direct {
                    direct.close().await;
                }
                pool.close().await;
                crate::sqlite::checkpoint::finished().await;
            }
            Self::Postgres { pool, .. } => pool.close().await,
        }
    }
}

impl Session {
    /// What the replica will get of this transaction.
    pub(crate) const fn recording(&mut self) -> Option<&mut Recording> {
        match &mut self.0 {
            Connection::SqliteTransaction(_, recording) => recording.as_mut(),
            _ => None,
        }
    }

    /// Commits the transaction, if there is one.
    pub(crate) async fn commit(self) -> Result<(), sqlx::Error> {
        let has_committed = match self.0 {
            Connection::Sqlite(_) | Connection::Any(_) => false,
            Connection::SqliteTransaction(transaction, Some(recording)) => {
                Box::pin(recording.commit(transaction)).await.map(|()| true)?
            }
            Connection::SqliteTransaction(transaction, None) => {
                transaction.commit().await.map(|()| true)?
            }
            Connection::Postgres(session) => session.commit().await?,
        };
        if has_committed {
            metrics::counter!("attestry_sql_commits_total").increment(1);
        }
        Ok(())
    }
}

impl Deref for Session {
    type Target = Connection;

    fn deref(&self) -> &Connection {
        &self.0
    }
}

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut Connection {
        &mut self.0
    }
}

/// Whether the database is out of reach for now, so that the same request may succeed later.
pub(crate) fn is_unavailable(error: &sqlx::Error) -> bool {
    // SQLSTATE classes: connection exception, refused login, too many connections, server shutting down or starting,
    // idle transaction ended, and a write on a standby.
    const STATES: [&str; 6] = ["08", "28", "53300", "57P", "25P03", "25006"];
    match error {
        sqlx::Error::Io(_) | sqlx::Error::Tls(_) | sqlx::Error::PoolTimedOut => true,
        sqlx::Error::Database(error) => error
            .try_downcast_ref::<sqlx::postgres::PgDatabaseError>()
            .is_some_and(|error| STATES.iter().any(|state| error.code().starts_with(state))),
        _ => false,
    }
}
