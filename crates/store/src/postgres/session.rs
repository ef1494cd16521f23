//! Connections on which no call waits for ever.
//!
//! After a failover or a lost route, an open connection can stay silent while new ones work. A slow statement looks the same, so
//! a call without an answer asks the server, on a new connection, whether it is still running.

use std::{
    fmt, io,
    pin::pin,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};

use futures_util::{FutureExt as _, future::BoxFuture};
use sqlx::{
    Connection as _, Error, PgConnection, PgPool, Postgres, pool::PoolConnection,
    postgres::PgConnectOptions,
};
use tokio::time::timeout;

use super::{Address, address::changed, failover::Watch};

/// A call without an answer is checked at this interval.
const CHECK_EVERY: Duration = Duration::from_secs(8);
/// How long that check may take, and likewise the return of a connection to its pool.
const ANSWER_WITHIN: Duration = Duration::from_secs(5);
/// The limit for a statement that the server is running.
const STATEMENT_MAX: Duration = Duration::from_secs(3600);

/// The server keeps only the start of a long statement. A backend that waits for its client has finished.
const IS_RUNNING: &str = "SELECT EXISTS (SELECT 1 FROM pg_stat_activity
    WHERE datname = current_database() AND usename = current_user AND state = 'active'
    AND wait_event_type IS DISTINCT FROM 'Client' AND query_start < now() - interval '4 s' AND starts_with($1, query))";

/// A pool of connections.
#[derive(Clone)]
pub(crate) struct Connections {
    pool: PgPool,
    pub(super) address: Arc<Address>,
    pub(super) watch: Option<Arc<Watch>>,
    /// Whether the host was located since the pool last failed. The lock also orders changes to the pool's options.
    is_located: Arc<Mutex<bool>>,
}

impl fmt::Debug for Connections {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.address, formatter)
    }
}

impl Connections {
    pub(super) fn new(pool: PgPool, address: Arc<Address>, watch: Option<Arc<Watch>>) -> Self {
        Self { pool, address, watch, is_located: Arc::default() }
    }

    pub(crate) async fn acquire(&self) -> Result<Session, Error> {
        const WRONG_PASSWORD: &str = "28P01";
        let mut acquired = self.take(None).await;
        let refusal = acquired.as_ref().err().and_then(Error::as_database_error);
        if refusal.and_then(|it| it.code()).as_deref() == Some(WRONG_PASSWORD)
            && let Some(password) = self.address.current_password()
        {
            acquired = self.take(Some(password)).await;
        }
        Ok(Session {
            connection: Some(acquired?),
            from: self.clone(),
            is_in_transaction: false,
            is_silent: false,
        })
    }

    /// Takes a connection from the pool. A new one reads the certificate files, and uses `password` if that is given.
    async fn take(&self, password: Option<String>) -> Result<PoolConnection<Postgres>, Error> {
        let lock = || self.is_located.lock().unwrap_or_else(PoisonError::into_inner);
        let was_located = *lock();
        let ip_address = if was_located { None } else { Box::pin(self.address.locate()).await? };
        {
            let mut is_located = lock();
            let options = PgConnectOptions::clone(&self.pool.connect_options());
            self.pool.set_connect_options(changed(options, ip_address, password));
            *is_located |= !was_located;
        }
        self.pool.acquire().await.inspect_err(|_| *lock() = false)
    }

    /// The driver's pool, once it has a connection to the right server.
    pub(super) async fn connected(&self) -> Result<&PgPool, Error> {
        self.take(None).await.map(|_| &self.pool)
    }

    pub(crate) fn is(&self, other: &Self) -> bool {
        std::ptr::eq(self.pool.options(), other.pool.options())
    }

    pub(crate) async fn close(&self) {
        self.pool.close().await;
    }

    async fn is_running(&self, sql: &str) -> bool {
        let ask = async {
            let mut connection = self.address.open(self.address.current_password()).await?;
            let is_running =
                sqlx::query_scalar(IS_RUNNING).bind(sql).fetch_one(&mut connection).await;
            connection.close().await?;
            is_running
        };
        matches!(timeout(ANSWER_WITHIN, ask).await, Ok(Ok(true)))
    }
}

/// A connection taken from a pool. If it is in a transaction, dropping it rolls back.
pub(crate) struct Session {
    /// Present until it is dropped.
    connection: Option<PoolConnection<Postgres>>,
    from: Connections,
    is_in_transaction: bool,
    is_silent: bool,
}

impl Session {
    /// Makes a call that runs `sql`. If the connection is silent, the call fails, and may or may not have taken effect.
    pub(crate) async fn run<'c, T>(
        &'c mut self,
        sql: &str,
        call: impl FnOnce(&'c mut PgConnection) -> BoxFuture<'c, Result<T, Error>>,
    ) -> Result<T, Error> {
        let silent =
            || Error::Io(io::Error::new(io::ErrorKind::TimedOut, "the database did not answer"));
        let connection = self.connection.as_mut().filter(|_| !self.is_silent).ok_or_else(silent)?;
        let (mut answer, from) = (call(connection), &self.from);
        let gives_up = pin!(async {
            let started = Instant::now();
            tokio::time::sleep(CHECK_EVERY).await;
            while started.elapsed() < STATEMENT_MAX && Box::pin(from.is_running(sql)).await {
                tokio::time::sleep(CHECK_EVERY).await;
            }
            // It may have ended a moment ago, with its answer on the way.
            tokio::time::sleep(Duration::from_secs(2)).await;
        });
        tokio::select! {
            biased;
            answer = &mut answer => return answer,
            () = gives_up => {}
        }
        self.is_silent = true;
        if let Some(watch) = &self.from.watch {
            watch.retire_connections();
        }
        Err(silent())
    }

    async fn execute(&mut self, sql: &'static str) -> Result<(), Error> {
        self.run(sql, |connection| execute(connection, sql)).await
    }

    /// Begins a transaction in which each statement sees what earlier writers committed, and takes the lock.
    pub(crate) async fn begin(&mut self, lock: Option<&'static str>) -> Result<(), Error> {
        // Set first: the caller may go away before the answer comes.
        self.is_in_transaction = true;
        self.execute("BEGIN ISOLATION LEVEL READ COMMITTED").await?;
        let Some(lock) = lock else { return Ok(()) };
        self.run(lock, |connection| sqlx::query(lock).execute(connection).boxed()).await.map(drop)
    }

    /// Commits the transaction, and returns whether there was one.
    pub(crate) async fn commit(mut self) -> Result<bool, Error> {
        if self.is_in_transaction {
            self.execute("COMMIT").await?;
        }
        Ok(std::mem::take(&mut self.is_in_transaction))
    }
}

fn execute<'c>(
    connection: &'c mut PgConnection,
    sql: &'static str,
) -> BoxFuture<'c, Result<(), Error>> {
    sqlx::Executor::execute(connection, sql).map(|done| done.map(drop)).boxed()
}

/// Closes its connection without a word to the server, unless that was taken out.
struct Discard(Option<PoolConnection<Postgres>>);

impl Drop for Discard {
    fn drop(&mut self) {
        drop(self.0.take().map(PoolConnection::detach));
    }
}

impl Drop for Session {
    /// The driver would wait for ever to get a silent connection back, and the pool would lose its place.
    fn drop(&mut self) {
        let (mut held, must_roll_back) = (Discard(self.connection.take()), self.is_in_transaction);
        let Some(runtime) = tokio::runtime::Handle::try_current().ok().filter(|_| !self.is_silent)
        else {
            return;
        };
        runtime.spawn(timeout(ANSWER_WITHIN, async move {
            let held = &mut held;
            if must_roll_back {
                execute(held.0.as_mut()?, "ROLLBACK").await.ok()?;
            }
            held.0.take()?.return_to_pool().await;
            Some(())
        }));
    }
}
