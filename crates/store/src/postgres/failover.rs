//! Keeps every pool on a server that is writable and has all acknowledged entries.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use attestry_proof::{hash::Hash, size::TreeSize};
use sqlx::{PgConnection, pool::PoolConnectionMetadata};

use crate::{
    fence::{self, Fence, refusal},
    ledger::Head,
    sql::read::number,
};

/// A connection that was idle for longer is checked before use.
const TRUSTED_IDLE: Duration = Duration::from_millis(250);
/// Connections that are never idle for that long are sampled at this interval: a server can turn read-only under them.
const SAMPLE_EVERY: Duration = Duration::from_secs(1);

/// A connection that does not answer its check within this time is replaced.
const CHECK_WITHIN: Duration = Duration::from_secs(3);

/// On a standby, every transaction is read-only.
const IS_READ_ONLY: &str = "SELECT current_setting('transaction_read_only') = 'on'";
/// Changes when the server restarts or is replaced, and when the tables are loaded from a dump.
const SERVER: &str =
    "SELECT concat(extract(epoch FROM pg_postmaster_start_time()), '/', to_regclass('head')::oid)";
const HAS_HEAD: &str = "SELECT EXISTS (SELECT 1 FROM batches WHERE size = $1 AND root = $2),
    coalesce((SELECT size FROM head WHERE only_row = 1), 0)";

/// What the pools of one process know of their server.
pub(super) struct Watch {
    pub fence: Arc<Fence>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The server of the newest admitted connection.
    server: Option<String>,
    /// Connections from before this time may lead to a former primary.
    retired_at: Option<Instant>,
    sampled_at: Option<Instant>,
}

impl Default for Watch {
    fn default() -> Self {
        Self { fence: Arc::new(Fence::of_server()), state: Mutex::default() }
    }
}

impl Watch {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Has every pool replace the connections that are open now.
    pub(super) fn retire_connections(&self) {
        self.state().retired_at = Some(Instant::now());
    }

    /// Checks a new connection. After a refusal the pool connects again, and so finds a primary that comes later.
    pub(super) async fn admit(&self, connection: &mut PgConnection) -> Result<(), sqlx::Error> {
        if sqlx::query_scalar(IS_READ_ONLY).fetch_one(&mut *connection).await? {
            return Err(refusal("the database is read-only; waiting for a primary at its address"));
        }
        let server: String = sqlx::query_scalar(SERVER).fetch_one(&mut *connection).await?;
        let is_new = self.state().server.as_ref().is_some_and(|known| *known != server);
        if let Some(anchor) = self.fence.anchor() {
            let head = anchor.acknowledged_anywhere(is_new).await.map_err(|reason| {
                refusal(&format!("the database cannot be checked against the guard: {reason}"))
            })?;
            let query = sqlx::query_as(HAS_HEAD).bind(number(head.size.0)).bind(&head.root.0[..]);
            let (has_head, stored): (bool, i64) = query.fetch_one(connection).await?;
            if !has_head {
                return Err(fence::lost(&*anchor, head, TreeSize(stored.unsigned_abs())));
            }
        }
        let mut state = self.state();
        if state.server.as_ref().is_some_and(|known| *known != server) {
            state.retired_at = Some(Instant::now());
            self.fence.announce_new_server();
        }
        state.server = Some(server);
        Ok(())
    }

    /// Checks that no other process wrote to the log while this one, which is not a node, had no session. The
    /// connection must hold the installation's lock, so that none can start to.
    pub(super) async fn require_sole_writer(
        &self,
        connection: &mut PgConnection,
    ) -> Result<(), sqlx::Error> {
        let head = sqlx::query_as("SELECT size, root FROM head WHERE only_row = 1");
        let Some((size, root)): Option<(i64, [u8; 32])> = head.fetch_optional(connection).await?
        else {
            return Ok(());
        };
        self.fence.require_own(Head { size: TreeSize(size.unsigned_abs()), root: Hash(root) })
    }

    /// Whether a connection that waited in its pool may be used again.
    pub(super) async fn may_reuse(
        &self,
        connection: &mut PgConnection,
        about: PoolConnectionMetadata,
    ) -> bool {
        {
            let mut state = self.state();
            if state.retired_at.is_some_and(|at| at.elapsed() < about.age) {
                return false;
            }
            let is_sampled = state.sampled_at.is_some_and(|at| at.elapsed() < SAMPLE_EVERY);
            if about.idle_for < TRUSTED_IDLE && is_sampled {
                return true;
            }
            state.sampled_at = Some(Instant::now());
        }
        let is_read_only = sqlx::query_scalar(IS_READ_ONLY).fetch_one(connection);
        let is_read_only = tokio::time::timeout(CHECK_WITHIN, is_read_only).await;
        if matches!(is_read_only, Ok(Ok(true)) | Err(_)) {
            self.retire_connections();
        }
        matches!(is_read_only, Ok(Ok(false)))
    }
}
