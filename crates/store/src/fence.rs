//! Keeps a running service off a database that lacks acknowledged entries, such as an asynchronous standby after a
//! failover, and off one that a rival process has extended. Every append is checked before it writes, and every new
//! connection to PostgreSQL before it is used.

use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use attestry_proof::size::TreeSize;
use futures_util::future::BoxFuture;

use crate::ledger::Head;

/// Knows what the database must contain. The log implements it.
pub trait Anchor: Send + Sync {
    /// The newest head that this process has acknowledged.
    fn acknowledged_here(&self) -> Head;

    /// The newest head that any node has acknowledged. Unless the server is new, and so may have lost commits, the
    /// best answer at hand will do.
    fn acknowledged_anywhere(&self, is_new_server: bool) -> BoxFuture<'_, Result<Head, String>>;

    /// Reports a database of `stored` entries that lacks the acknowledged head of this size.
    fn lost(&self, acknowledged: TreeSize, stored: TreeSize);

    /// Reports a database that another process has extended to `stored` entries, although this one is not a node.
    fn superseded(&self, _stored: TreeSize) {}

    /// Reports that another process writes to the replica.
    fn taken_over(&self) {}
}

/// The link between a database's connections and the log on it. It checks nothing until it has an anchor.
#[derive(Default)]
pub struct Fence {
    anchor: Mutex<Option<Weak<dyn Anchor>>>,
    on_new_server: OnceLock<Box<dyn Fn() + Send + Sync>>,
    /// The heads that this process may have committed, but has not acknowledged.
    attempted: Mutex<Vec<Head>>,
    can_lose_claim: bool,
}

impl Fence {
    /// For a database server, on which the claim of a process ends with its sessions.
    pub(crate) fn of_server() -> Self {
        Self { can_lose_claim: true, ..Self::default() }
    }

    /// Whether another process can take over the database while this one runs.
    #[must_use]
    pub const fn can_lose_claim(&self) -> bool {
        self.can_lose_claim
    }

    /// Checks against this anchor from now on, for as long as it lives.
    pub fn anchor_to(&self, anchor: Weak<dyn Anchor>) {
        *self.anchor.lock().unwrap_or_else(PoisonError::into_inner) = Some(anchor);
    }

    /// Sets what is called before the first use of a restarted or promoted server. Such a server may lack rows that no
    /// entry depends on yet, so caches of them must go.
    pub fn on_new_server(&self, drop_caches: impl Fn() + Send + Sync + 'static) {
        let _set_before = self.on_new_server.set(Box::new(drop_caches));
    }

    pub(crate) fn anchor(&self) -> Option<Arc<dyn Anchor>> {
        self.anchor.lock().unwrap_or_else(PoisonError::into_inner).as_ref()?.upgrade()
    }

    /// Must be called before the commit that may store this head is sent.
    pub(crate) fn record_attempt(&self, head: Head) {
        let Some(anchor) = self.anchor() else { return };
        let acknowledged = anchor.acknowledged_here().size;
        let mut attempted = self.attempted.lock().unwrap_or_else(PoisonError::into_inner);
        attempted.retain(|earlier| earlier.size > acknowledged);
        attempted.push(head);
    }

    /// Refuses a database whose head another process wrote. A process that is not a node assumes that it makes every
    /// change itself, so its checkpoint and its caches would miss that process's withdrawals and revocations.
    pub(crate) fn require_own(&self, stored: Head) -> Result<(), sqlx::Error> {
        let Some(anchor) = self.anchor() else { return Ok(()) };
        // In this order, because a head leaves the list only after it is acknowledged.
        let is_attempted =
            self.attempted.lock().unwrap_or_else(PoisonError::into_inner).contains(&stored);
        if is_attempted || stored.size <= anchor.acknowledged_here().size {
            return Ok(());
        }
        anchor.superseded(stored.size);
        Err(refusal("another Attestry process has written to the database"))
    }

    /// Stops the log, because another process continues it.
    pub fn report_rival(&self) {
        if let Some(anchor) = self.anchor() {
            anchor.taken_over();
        }
    }

    pub(crate) fn announce_new_server(&self) {
        if let Some(drop_caches) = self.on_new_server.get() {
            drop_caches();
        }
    }
}

/// Why a database is not used. It counts as an outage.
pub(crate) fn refusal(reason: &str) -> sqlx::Error {
    sqlx::Error::Io(std::io::Error::new(std::io::ErrorKind::ConnectionRefused, reason))
}

/// Tells the anchor, and returns the refusal.
pub(crate) fn lost(anchor: &dyn Anchor, acknowledged: Head, stored: TreeSize) -> sqlx::Error {
    anchor.lost(acknowledged.size, stored);
    refusal("the database lacks acknowledged entries")
}
