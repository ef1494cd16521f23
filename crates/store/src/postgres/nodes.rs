//! Several nodes on one database: membership, leases, and the few short-lived values that they share.
//!
//! A node is a member while it sends heartbeats. Its leases end with its membership, and from then on the database
//! refuses its writes. All times are the database's.

use std::{
    collections::HashSet,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use attestry_proof::{hash::Hash, size::TreeSize};
use futures_util::FutureExt as _;

use super::session::Connections;
use crate::ledger::{Head, StoreError};

/// A node that sends no heartbeat for this long is evicted.
const SILENCE_MAX: Duration = Duration::from_secs(10);
/// The same before its first heartbeat, while it opens or upgrades its stores and holds no lease.
const START_MAX: Duration = Duration::from_secs(24 * 3600);
/// Anyone can ask for a challenge, so the oldest values make room.
const VALUES_MAX: i64 = 100_000;

/// Runs a statement that never takes long.
macro_rules! ask {
    ($session:expr, $query:expr, $method:ident) => {
        $session.run("", |connection| $query.$method(connection).boxed()).await
    };
}

/// This node's view of the others. Every method fails if the database does.
pub struct Nodes {
    id: i64,
    /// One connection, so that heartbeats and changes of leases happen in order, and wait for no request.
    control: Connections,
    readers: Connections,
    /// The leases that this node holds or is asking for. A heartbeat releases all others.
    held: Mutex<HashSet<String>>,
}

/// What a node compares with its caches before it serves a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SharedState {
    /// The newest committed head.
    pub head: Head,
    /// The version of the policies in force.
    pub policy_version: u64,
    /// Changes when a member's key is revoked or unlinked.
    pub members: i64,
    /// Changes when an encryption key is destroyed or replaced.
    pub keys: i64,
}

/// A name that no one else holds. If it is dropped without being released, the next heartbeat releases it.
pub struct Lease<'a> {
    nodes: &'a Nodes,
    name: String,
}

impl Lease<'_> {
    /// Frees the name now.
    pub async fn release(self) {
        let _left_to_the_heartbeat = self.nodes.release(&self.name).await;
    }
}

impl Drop for Lease<'_> {
    fn drop(&mut self) {
        self.nodes.held().remove(&self.name);
    }
}

pub(super) const LAST_BACKUP: &str = "SELECT value FROM cluster_changes WHERE name = 'backup'";

impl Nodes {
    /// Adds the node as one that is starting.
    pub(super) async fn register(
        id: i64,
        control: Connections,
        readers: Connections,
    ) -> Result<Self, StoreError> {
        const REGISTER: &str =
            "INSERT INTO cluster_nodes VALUES ($1, now() + make_interval(secs => $2), NULL)";
        ask!(
            control.acquire().await?,
            sqlx::query(REGISTER).bind(id).bind(START_MAX.as_secs_f64()),
            execute
        )?;
        Ok(Self { id, control, readers, held: Mutex::default() })
    }

    fn held(&self) -> MutexGuard<'_, HashSet<String>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Makes this node one that erasures wait for, also after an eviction. It owes a purge.
    pub async fn enter(&self) -> Result<(), StoreError> {
        const ENTER: &str =
            "INSERT INTO cluster_nodes VALUES ($1, now() + make_interval(secs => $2), -1)
            ON CONFLICT (id) DO UPDATE SET expires_at = excluded.expires_at, purged = -1";
        ask!(
            self.control.acquire().await?,
            sqlx::query(ENTER).bind(self.id).bind(SILENCE_MAX.as_secs_f64()),
            execute
        )?;
        Ok(())
    }

    /// Renews the membership and evicts silent nodes. Returns `false` if this node was evicted.
    pub async fn heartbeat(&self) -> Result<bool, StoreError> {
        const RENEW: &str =
            "UPDATE cluster_nodes SET expires_at = now() + make_interval(secs => $2) WHERE id = $1";
        const RELEASE: &str = "DELETE FROM cluster_leases WHERE node = $1 AND name NOT LIKE 'job:%' AND name <> ALL ($2)";
        // A node in the middle of a write stays until that has ended or timed out.
        const EVICT: &str = "DELETE FROM cluster_nodes
            WHERE CASE WHEN expires_at < now() AND id <> $1 THEN pg_try_advisory_xact_lock(id) ELSE false END";
        let mut connection = self.control.acquire().await?;
        let renew = sqlx::query(RENEW).bind(self.id).bind(SILENCE_MAX.as_secs_f64());
        let is_member = ask!(connection, renew, execute)?.rows_affected() == 1;
        // Read while holding the connection: a name that is added later is also taken later.
        let held: Vec<String> = self.held().iter().cloned().collect();
        ask!(connection, sqlx::query(RELEASE).bind(self.id).bind(held), execute)?;
        ask!(connection, sqlx::query(EVICT).bind(self.id), execute)?;
        Ok(is_member)
    }

    /// Gives up the membership and every lease. If that fails, they expire.
    pub(crate) async fn leave(&self) {
        let leave = sqlx::query("DELETE FROM cluster_nodes WHERE id = $1").bind(self.id);
        let _expires: Result<_, sqlx::Error> =
            async { ask!(self.control.acquire().await?, leave, execute) }.await;
        self.control.close().await;
    }

    /// How many other nodes are serving.
    pub async fn others(&self) -> Result<u64, StoreError> {
        const OTHERS: &str =
            "SELECT count(*) FROM cluster_nodes WHERE id <> $1 AND purged IS NOT NULL";
        let others: i64 = ask!(
            self.control.acquire().await?,
            sqlx::query_scalar(OTHERS).bind(self.id),
            fetch_one
        )?;
        Ok(others.unsigned_abs())
    }

    /// The newest state.
    pub async fn state(&self) -> Result<SharedState, StoreError> {
        const STATE: &str =
            "SELECT size, root, (SELECT coalesce(max(version), 0) FROM policy_versions),
            (SELECT value FROM cluster_changes WHERE name = 'members'),
            (SELECT value FROM cluster_changes WHERE name = 'keys') FROM head WHERE only_row = 1";
        let (size, root, policy, members, keys): (i64, Vec<u8>, i64, i64, i64) =
            ask!(self.readers.acquire().await?, sqlx::query_as(STATE), fetch_one)?;
        let root = Hash::from_slice(&root).ok_or(StoreError::Corrupt { what: "head", place: 0 })?;
        let head = Head { size: TreeSize(size.unsigned_abs()), root };
        Ok(SharedState { head, policy_version: policy.unsigned_abs(), members, keys })
    }

    /// Whether this node runs a job. The first node to ask keeps it until it resigns or is no longer a member.
    pub async fn leads(&self, job: &str) -> Result<bool, StoreError> {
        self.take(&format!("job:{job}")).await
    }

    /// Gives up a job, so that the next node to ask runs it.
    pub async fn resign(&self, job: &str) -> Result<(), StoreError> {
        self.release(&format!("job:{job}")).await
    }

    async fn release(&self, name: &str) -> Result<(), StoreError> {
        let release = sqlx::query("DELETE FROM cluster_leases WHERE name = $1 AND node = $2");
        ask!(self.control.acquire().await?, release.bind(name).bind(self.id), execute)?;
        Ok(())
    }

    /// The lease of this name, unless another node or another task of this one holds it.
    pub async fn lease(&self, name: &str) -> Result<Option<Lease<'_>>, StoreError> {
        if !self.held().insert(name.to_owned()) {
            return Ok(None);
        }
        let lease = Lease { nodes: self, name: name.to_owned() };
        Ok(self.take(name).await?.then_some(lease))
    }

    async fn take(&self, name: &str) -> Result<bool, StoreError> {
        const TAKE: &str = "WITH taken AS (
                INSERT INTO cluster_leases SELECT $1, id FROM cluster_nodes WHERE id = $2 FOR KEY SHARE
                ON CONFLICT DO NOTHING RETURNING node
            ) SELECT EXISTS (SELECT 1 FROM taken) OR EXISTS (SELECT 1 FROM cluster_leases WHERE name = $1 AND node = $2)";
        Ok(ask!(
            self.control.acquire().await?,
            sqlx::query_scalar(TAKE).bind(name).bind(self.id),
            fetch_one
        )?)
    }

    /// Asks every node to drop what it keeps of erased content, and returns the number of that purge.
    pub async fn request_purge(&self) -> Result<i64, StoreError> {
        const REQUEST: &str =
            "UPDATE cluster_changes SET value = value + 1 WHERE name = 'purge' RETURNING value";
        Ok(ask!(self.control.acquire().await?, sqlx::query_scalar(REQUEST), fetch_one)?)
    }

    /// The purge that this node owes, and whether it is its first since it entered.
    pub async fn purge_due(&self) -> Result<Option<(i64, bool)>, StoreError> {
        const DUE: &str = "SELECT value, purged < 0 FROM cluster_changes, cluster_nodes
            WHERE name = 'purge' AND id = $1 AND purged < value";
        Ok(ask!(self.readers.acquire().await?, sqlx::query_as(DUE).bind(self.id), fetch_optional)?)
    }

    /// Reports a purge that [`Nodes::purge_due`] returned. One that began before an eviction does not count as a first.
    pub async fn note_purged(&self, (purge, is_first): (i64, bool)) -> Result<(), StoreError> {
        const NOTE: &str =
            "UPDATE cluster_nodes SET purged = $2 WHERE id = $1 AND (purged >= 0 OR $3)";
        ask!(
            self.control.acquire().await?,
            sqlx::query(NOTE).bind(self.id).bind(purge).bind(is_first),
            execute
        )?;
        Ok(())
    }

    /// Lets erasures finish without this node, as if it were away, until it calls [`Nodes::enter`] again.
    pub async fn skip_purges(&self) -> Result<(), StoreError> {
        let skip = sqlx::query("UPDATE cluster_nodes SET purged = $2 WHERE id = $1");
        ask!(self.control.acquire().await?, skip.bind(self.id).bind(i64::MAX), execute)?;
        Ok(())
    }

    /// Whether every other node has done this purge, or has left.
    pub async fn is_purged(&self, purge: i64) -> Result<bool, StoreError> {
        const DONE: &str =
            "SELECT NOT EXISTS (SELECT 1 FROM cluster_nodes WHERE id <> $1 AND purged < $2)";
        Ok(ask!(
            self.readers.acquire().await?,
            sqlx::query_scalar(DONE).bind(self.id).bind(purge),
            fetch_one
        )?)
    }

    /// Keeps a value for some seconds.
    pub async fn put(&self, name: Hash, value: &[u8], seconds: i64) -> Result<(), StoreError> {
        const PUT: &str = "INSERT INTO cluster_values VALUES ($1, $2, now() + make_interval(secs => $3))
            ON CONFLICT (name) DO UPDATE SET value = excluded.value, expires_at = excluded.expires_at";
        let put = sqlx::query(PUT).bind(&name.0[..]).bind(value).bind(seconds as f64);
        ask!(self.readers.acquire().await?, put, execute)?;
        Ok(())
    }

    /// A value that has not expired.
    pub async fn get(&self, name: Hash) -> Result<Option<Vec<u8>>, StoreError> {
        const GET: &str = "SELECT value FROM cluster_values WHERE name = $1 AND expires_at > now()";
        Ok(ask!(
            self.readers.acquire().await?,
            sqlx::query_scalar(GET).bind(&name.0[..]),
            fetch_optional
        )?)
    }

    /// As [`Nodes::get`], but only one caller ever gets it.
    pub async fn redeem(&self, name: Hash) -> Result<Option<Vec<u8>>, StoreError> {
        const REDEEM: &str =
            "DELETE FROM cluster_values WHERE name = $1 AND expires_at > now() RETURNING value";
        Ok(ask!(
            self.readers.acquire().await?,
            sqlx::query_scalar(REDEEM).bind(&name.0[..]),
            fetch_optional
        )?)
    }

    /// Takes one from a quota of `burst` that grows by one in each period; `false` if it is used up.
    pub async fn admit(
        &self,
        name: &str,
        (burst, period): (u32, Duration),
    ) -> Result<bool, StoreError> {
        const ADMIT: &str = "INSERT INTO cluster_rates VALUES ($1, now() + make_interval(secs => $2))
            ON CONFLICT (name) DO UPDATE SET full_at = greatest(cluster_rates.full_at, now()) + make_interval(secs => $2)
            WHERE cluster_rates.full_at <= now() + make_interval(secs => $2 * ($3 - 1))";
        let admit = sqlx::query(ADMIT).bind(name).bind(period.as_secs_f64()).bind(f64::from(burst));
        Ok(ask!(self.readers.acquire().await?, admit, execute)?.rows_affected() == 1)
    }

    /// When any node last took a backup, Unix seconds.
    pub async fn last_backup(&self) -> Result<Option<i64>, StoreError> {
        Ok(ask!(self.readers.acquire().await?, sqlx::query_scalar(LAST_BACKUP), fetch_optional)?)
    }

    /// Deletes expired values and unused quotas.
    pub async fn drop_expired(&self) -> Result<(), StoreError> {
        const DROP: &str = "WITH rates AS (DELETE FROM cluster_rates WHERE full_at < now())
            DELETE FROM cluster_values WHERE expires_at < now() OR serial < (SELECT max(serial) - $1 FROM cluster_values)";
        ask!(self.control.acquire().await?, sqlx::query(DROP).bind(VALUES_MAX), execute)?;
        Ok(())
    }
}
