//! Keeps a running service off a database that lacks acknowledged entries, such as an asynchronous standby after a
//! failover. Every append is checked before it writes, and every new connection to PostgreSQL before it is used.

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
}

/// The link between a database's connections and the log on it. It checks nothing until it has an anchor.
#[derive(Default)]
pub struct Fence {
    anchor: Mutex<Option<Weak<dyn Anchor>>>,
    on_new_server: OnceLock<Box<dyn Fn() + Send + Sync>>,
}

impl Fence {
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
