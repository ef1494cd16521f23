//! Connections: their session settings, and the advisory locks that order writes and keep other processes out.

use std::time::Duration;

use futures_util::FutureExt as _;
use sqlx::{
    Connection as _, PgConnection, PgPool,
    postgres::{PgConnectOptions, PgPoolOptions},
};

/// Calls an advisory lock function on the lock that stands for the whole installation. The first key is "ATTS".
macro_rules! installation_lock {
    ($function:literal) => {
        concat!(
            "SELECT ",
            $function,
            "(1096045651, oid::int) FROM pg_namespace WHERE nspname = current_schema();"
        )
    };
}

/// Every connection shares the installation's lock, so the claim outlasts a restart of the server.
const SESSION: &str = concat!(
    installation_lock!("pg_advisory_lock_shared"),
    // A commit that is acknowledged and then lost would put the guard ahead of the ledger.
    "SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off';
     SET idle_in_transaction_session_timeout = '60s'; SET jit = off;"
);

/// The service's queries are index lookups in the order written, as on SQLite. Statistics lag behind a growing table,
/// and would otherwise leave a prepared statement scanning it.
const LOOKUPS: &str =
    "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off;
    SET join_collapse_limit = 1; SET plan_cache_mode = force_generic_plan";

/// A connection that was idle for longer is checked before use.
const TRUSTED_IDLE: Duration = Duration::from_millis(250);

/// What a pool is for.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Ledger,
    Keyring,
    Tokens,
    Readers,
    Audit,
}

impl Role {
    /// Each lock is keyed by a table, so installations in different schemas do not wait for each other.
    pub(super) const fn write_lock(self) -> Option<&'static str> {
        match self {
            Self::Ledger => Some("SELECT pg_advisory_xact_lock('head'::regclass::oid::bigint)"),
            Self::Keyring => {
                Some("SELECT pg_advisory_xact_lock('submission_keys'::regclass::oid::bigint)")
            }
            Self::Tokens => {
                Some("SELECT pg_advisory_xact_lock('token_ids'::regclass::oid::bigint)")
            }
            Self::Readers | Self::Audit => None,
        }
    }
}

/// A pool that connects on demand, and again after an outage.
pub(super) fn connections(options: &PgConnectOptions, role: Role) -> PgPool {
    // A writer also waits for the transactions queued before it.
    let (connections, wait_seconds, settings) = match role {
        Role::Ledger | Role::Keyring => (1, 30, LOOKUPS),
        Role::Tokens => (1, 5, LOOKUPS),
        Role::Readers => (8, 5, LOOKUPS),
        Role::Audit => (4, 600, "SET default_transaction_read_only = on"),
    };
    PgPoolOptions::new()
        .max_connections(connections)
        .acquire_timeout(Duration::from_secs(wait_seconds))
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(false)
        .before_acquire(|connection, about| is_alive(connection, about.idle_for).boxed())
        .after_connect(move |connection, _| set_up(connection, settings).boxed())
        .connect_lazy_with(options.clone())
}

async fn is_alive(connection: &mut PgConnection, idle: Duration) -> Result<bool, sqlx::Error> {
    Ok(idle < TRUSTED_IDLE || connection.ping().await.is_ok())
}

async fn set_up(connection: &mut PgConnection, settings: &'static str) -> Result<(), sqlx::Error> {
    run(connection, SESSION).await?;
    run(connection, settings).await
}

async fn run(connection: &mut PgConnection, statements: &'static str) -> Result<(), sqlx::Error> {
    sqlx::Executor::execute(connection, sqlx::raw_sql(statements)).await.map(drop)
}

/// Takes the installation's lock, unless another process has a connection. The short wait covers one that just ended.
pub(super) async fn claim(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    const LOCK_NOT_AVAILABLE: &str = "55P03";
    const CLAIM: &str = concat!(
        "SET LOCAL lock_timeout = '3s';",
        installation_lock!("pg_advisory_xact_lock"),
        installation_lock!("pg_advisory_lock_shared"),
    );
    // The statements share one implicit transaction, which ends the exclusive lock and leaves the shared one.
    match run(connection, CLAIM).await {
        Err(sqlx::Error::Database(error))
            if error.code().as_deref() == Some(LOCK_NOT_AVAILABLE) =>
        {
            Ok(false)
        }
        claimed => claimed.map(|()| true),
    }
}
