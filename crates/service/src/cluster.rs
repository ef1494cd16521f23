//! What the HTTP server needs when the service is one node of several.

use std::time::Duration;

use attestry_proof::hash::Hash;
use futures_util::future::BoxFuture;

use crate::{Service, ServiceError};

#[doc(hidden)]
impl Service {
    /// Whether other nodes may serve the same log.
    #[must_use]
    pub fn is_node(&self) -> bool {
        self.kernel.ledger.nodes().is_some()
    }

    /// Makes everything that other nodes have committed count here too, and checks that the ledger has lost nothing.
    /// Call it before each request.
    pub fn refresh(&self) -> BoxFuture<'_, Result<(), ServiceError>> {
        self.kernel.refresh()
    }

    /// Reports a request that failed for no fault of its own, so that the next health checks look closer.
    pub fn suspect_dependencies(&self) {
        self.kernel.health.suspect_all();
    }

    /// Keeps a value that any node can redeem once, under a name that no one can guess.
    pub fn share_ticket<'a>(
        &'a self,
        name: Hash,
        value: &'a [u8],
        seconds: i64,
    ) -> BoxFuture<'a, Result<(), ServiceError>> {
        Box::pin(async move {
            let Some(nodes) = self.kernel.ledger.nodes() else { return Ok(()) };
            Ok(nodes.put(name, value, seconds).await?)
        })
    }

    /// Takes what [`Service::share_ticket`] kept.
    pub fn redeem_ticket(
        &self,
        name: Hash,
    ) -> BoxFuture<'_, Result<Option<Vec<u8>>, ServiceError>> {
        Box::pin(async move {
            let Some(nodes) = self.kernel.ledger.nodes() else { return Ok(None) };
            Ok(nodes.redeem(name).await?)
        })
    }

    /// Takes one from a quota that all nodes share; the error says how long to wait. A failing database refuses
    /// nothing here: the request fails by itself.
    pub fn admit<'a>(
        &'a self,
        name: &'a str,
        quota: (u32, Duration),
    ) -> BoxFuture<'a, Result<(), Duration>> {
        Box::pin(async move {
            let Some(nodes) = self.kernel.ledger.nodes() else { return Ok(()) };
            if nodes.admit(name, quota).await.unwrap_or(true) { Ok(()) } else { Err(quota.1) }
        })
    }
}
