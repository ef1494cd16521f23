//! Connections: their session settings, and the advisory locks that order writes and keep other processes out.

use std::{sync::Arc, time::Duration};

use futures_util::FutureExt as _;
use sqlx::{PgConnection, postgres::PgPoolOptions};

use super::{Address, failover::Watch, session::Connections};
use crate::fence::refusal;

/// Calls an advisory lock function on the lock of a process that has the installation to itself (the first key is
/// "ATTS"), or on the lock of nodes.
macro_rules! installation_lock {
    ($function:literal, sole) => {
        installation_lock!($function, "1096045651")
    };
    ($function:literal, nodes) => {
        installation_lock!($function, "1096045652")
    };
    ($function:literal, $key:literal) => {
        concat!(
            "SELECT ",
            $function,
            "(",
            $key,
            ", oid::int) FROM pg_namespace WHERE nspname = current_schema();"
        )
    };
}

/// A commit that is acknowledged and then lost would put the guard ahead of the ledger.
pub(super) const SESSION: &str =
    "SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off';
     SET jit = off;";

/// A session keeps its locks until the server ends it. By default, the server needs over two hours to notice that a client's
/// host has crashed or lost its route, and no other process could start until then.
const KEEPALIVE: &str =
    "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 4";

/// The same for a client that vanishes while an answer is on its way. This also ends a client that is slow to read one.
const UNACKNOWLEDGED_TIMEOUT: &str = "SET tcp_user_timeout = '30s'";

/// Every connection shares the installation's lock, so the claim outlasts a restart of the server. The timeout frees the
/// write lock of a connection that went silent.
const SOLE_SESSION: &str = concat!(
    installation_lock!("pg_advisory_lock_shared", sole),
    "SET idle_in_transaction_session_timeout = '30s'"
);

/// A node that is paused in the middle of a write holds up all others until this timeout.
const NODE_SESSION: &str = concat!(
    installation_lock!("pg_advisory_lock_shared", nodes),
    "SET idle_in_transaction_session_timeout = '10s'"
);

/// The service's queries are index lookups in the order written, as on SQLite. Statistics lag behind a growing table,
/// and would otherwise leave a prepared statement scanning it.
const LOOKUPS: &str =
    "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off;
    SET join_collapse_limit = 1; SET plan_cache_mode = force_generic_plan";

/// Marks a session as one of the process with this ID. The first key follows those of `installation_lock`.
const MARK_AS_OWN: &str = "SELECT pg_advisory_lock_shared(1096045653, $1)";

/// Whether a session without that mark shares the lock of a sole process or, unless `$2` says that this is a node, that of nodes.
const HAS_RIVAL: &str = "WITH held AS MATERIALIZED (SELECT * FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2
        AND mode = 'ShareLock' AND granted AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))
    SELECT EXISTS (SELECT 1 FROM held WHERE (classid = 1096045651 OR classid = 1096045652 AND NOT $2)
        AND objid = (SELECT oid FROM pg_namespace WHERE nspname = current_schema())
        AND pid NOT IN (SELECT pid FROM held WHERE classid = 1096045653 AND objid = $1::oid))";

/// The mark that all nodes share. That of a sole process is positive.
const NODES_MARK: i32 = 0;

/// The process that a session belongs to.
#[derive(Clone, Copy)]
pub(super) enum Owner {
    /// It has the installation to itself.
    Sole(i32),
    /// It is one node of several.
    Node(i64),
}

impl Owner {
    pub(super) async fn choose(
        connection: &mut PgConnection,
        is_node: bool,
    ) -> Result<Self, sqlx::Error> {
        // Above the range of table IDs, which are the keys of the write locks.
        const NODE: &str = "SELECT (random() * 9e15)::bigint + 4294967296";
        const SOLE: &str = "SELECT (random() * 2e9)::int + 1";
        match is_node {
            true => sqlx::query_scalar(NODE).fetch_one(connection).await.map(Self::Node),
            false => sqlx::query_scalar(SOLE).fetch_one(connection).await.map(Self::Sole),
        }
    }

    pub(super) const fn node(self) -> Option<i64> {
        match self {
            Self::Sole(_) => None,
            Self::Node(id) => Some(id),
        }
    }

    const fn mark(self) -> i32 {
        match self {
            Self::Sole(id) => id,
            Self::Node(_) => NODES_MARK,
        }
    }

    /// Comes before a session takes the installation's lock.
    async fn adopt(self, connection: &mut PgConnection) -> Result<(), sqlx::Error> {
        run(connection, KEEPALIVE).await?;
        sqlx::query(MARK_AS_OWN).bind(self.mark()).execute(connection).await.map(drop)
    }
}

/// What a pool is for.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Ledger,
    Keyring,
    Tokens,
    Readers,
    Membership,
    Audit,
}

/// Takes a write lock. Each is keyed by a table, so installations in different schemas do not wait for each other.
macro_rules! write_lock {
    ($table:literal $(, $fence:literal)?) => {
        concat!("SELECT pg_advisory_xact_lock('", $table, "'::regclass::oid::bigint)" $(, ", ", $fence)?)
    };
}

impl Role {
    /// The statement that begins each write. That of a node also checks that it is still a member.
    pub(super) const fn write_lock(self, is_node: bool) -> Option<&'static str> {
        match self {
            Self::Ledger if is_node => Some(write_lock!("head", "cluster_require_member()")),
            Self::Ledger => Some(write_lock!("head")),
            Self::Keyring if is_node => {
                Some(write_lock!("submission_keys", "cluster_require_member()"))
            }
            Self::Keyring => Some(write_lock!("submission_keys")),
            Self::Tokens => Some(write_lock!("token_ids")),
            Self::Readers | Self::Membership | Self::Audit => None,
        }
    }
}

/// A pool that connects on demand, and again after an outage.
/// The pools of a service have a `watch`, which follows it through failovers.
pub(super) fn connections(
    address: &Arc<Address>,
    role: Role,
    owner: Owner,
    watch: Option<&Arc<Watch>>,
) -> Connections {
    let (reusing, admitting) = (watch.cloned(), watch.cloned());
    // A writer also waits for the transactions queued before it.
    let (connections, wait_seconds, settings) = match role {
        Role::Ledger | Role::Keyring => (1, 30, LOOKUPS),
        Role::Tokens => (1, 5, LOOKUPS),
        Role::Readers => (8, 5, LOOKUPS),
        // A heartbeat must not wait for a standby.
        Role::Membership => (1, 5, "SET synchronous_commit = local"),
        Role::Audit => (4, 600, "SET default_transaction_read_only = on"),
    };
    let pool = PgPoolOptions::new()
        .max_connections(connections)
        .acquire_timeout(Duration::from_secs(wait_seconds))
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(watch.is_none())
        .before_acquire(move |connection, about| {
            let watch = reusing.clone();
            async move {
                let Some(watch) = watch else { return Ok(true) };
                Ok(watch.may_reuse(connection, about).await)
            }
            .boxed()
        })
        .after_connect(move |connection, _| {
            let watch = admitting.clone();
            async move {
                if let Some(watch) = &watch {
                    watch.admit(connection).await?;
                }
                // A check reads whole tables, at its own pace.
                if !matches!(role, Role::Audit) {
                    run(connection, UNACKNOWLEDGED_TIMEOUT).await?;
                }
                set_up(connection, settings, owner, watch.as_deref()).await
            }
            .boxed()
        })
        .connect_lazy_with(address.options());
    Connections::new(pool, Arc::clone(address), watch.cloned())
}

async fn set_up(
    connection: &mut PgConnection,
    settings: &'static str,
    owner: Owner,
    watch: Option<&Watch>,
) -> Result<(), sqlx::Error> {
    owner.adopt(connection).await?;
    run(connection, SESSION).await?;
    run(connection, if owner.node().is_some() { NODE_SESSION } else { SOLE_SESSION }).await?;
    // While this process had no session, as in an outage, another one may have claimed the installation.
    let has_rival = sqlx::query_scalar(HAS_RIVAL).bind(owner.mark()).bind(owner.node().is_some());
    let has_rival: bool = has_rival.fetch_one(&mut *connection).await?;
    // Read second: a rival that has left has also finished writing.
    if let (Owner::Sole(_), Some(watch)) = (owner, watch) {
        watch.require_sole_writer(connection).await?;
    }
    if has_rival {
        return Err(refusal(
            "another Attestry process has claimed the database; stop one of the two",
        ));
    }
    if let Some(node) = owner.node() {
        let name = sqlx::query("SELECT set_config('attestry.node', $1, false)");
        name.bind(node.to_string()).execute(&mut *connection).await?;
    }
    run(connection, settings).await
}

pub(super) async fn run(
    connection: &mut PgConnection,
    statements: &'static str,
) -> Result<(), sqlx::Error> {
    sqlx::Executor::execute(connection, sqlx::raw_sql(statements)).await.map(drop)
}

/// Takes the installation's lock that suits this owner, and returns whether it was free.
pub(super) async fn enter(
    connection: &mut PgConnection,
    owner: Owner,
) -> Result<bool, sqlx::Error> {
    owner.adopt(connection).await?;
    match owner {
        Owner::Sole(_) => claim(connection).await,
        Owner::Node(_) => join(connection).await,
    }
}

/// Takes the installation's lock, unless another process has a connection.
async fn claim(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    const CLAIM: &str = concat!(
        "SET LOCAL lock_timeout = '3s';",
        installation_lock!("pg_advisory_xact_lock", sole),
        installation_lock!("pg_advisory_xact_lock", nodes),
        installation_lock!("pg_advisory_lock_shared", sole),
    );
    lock(connection, CLAIM).await
}

/// Shares the installation with other nodes, unless a process has it to itself.
async fn join(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    const JOIN: &str = concat!(
        "SET LOCAL lock_timeout = '3s';",
        installation_lock!("pg_advisory_xact_lock", sole),
        installation_lock!("pg_advisory_lock_shared", nodes),
    );
    lock(connection, JOIN).await
}

/// Whether no other node has a connection.
pub(super) async fn is_only_node(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    const ALONE: &str = concat!(
        "SET LOCAL lock_timeout = '3s';",
        installation_lock!("pg_advisory_xact_lock", nodes)
    );
    lock(connection, ALONE).await
}

/// The statements share one implicit transaction, which ends the exclusive locks and leaves the shared one. Their short
/// wait covers a process that just ended.
async fn lock(
    connection: &mut PgConnection,
    statements: &'static str,
) -> Result<bool, sqlx::Error> {
    const LOCK_NOT_AVAILABLE: &str = "55P03";
    match run(connection, statements).await {
        Err(sqlx::Error::Database(error))
            if error.code().as_deref() == Some(LOCK_NOT_AVAILABLE) =>
        {
            Ok(false)
        }
        locked => locked.map(|()| true),
    }
}
