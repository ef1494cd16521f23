//! Being one node of several: following what the others change, and work that only one may do at a time. On a single
//! node, a refresh only checks the ledger, and everything else just runs the work.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use attestry_store::{ledger::StoreError, postgres::Nodes};
use futures_util::future::BoxFuture;
use tokio::{sync::RwLock, time::timeout};
use tokio_util::sync::CancellationToken;

use super::{Kernel, sync::Mutex};
use crate::ServiceError;

/// Pause between questions about a lease or a purge.
const POLL: Duration = Duration::from_millis(50);
/// How long a request waits for the shared state.
const REFRESH_WAIT_MAX: Duration = Duration::from_secs(8);
/// How long an erasure waits for other nodes before it is tried again. A silent node is evicted much sooner.
const PURGE_WAIT_MAX: Duration = Duration::from_secs(60);

type Work<'a, T> = BoxFuture<'a, Result<T, ServiceError>>;

/// This node's membership, and what it last saw of the shared state.
pub(super) struct Cluster {
    /// Cancelled when the node learns that it was evicted; each time it joins there is a new one.
    term: Mutex<CancellationToken>,
    /// Held shared by work under a lease, so that joining again can wait for the work of the last term to end.
    leased: RwLock<()>,
    refreshes_begun: AtomicU64,
    seen: tokio::sync::Mutex<Seen>,
}

#[derive(Default)]
struct Seen {
    /// The number of the last refresh that succeeded.
    refresh: u64,
    members: Option<i64>,
    keys: Option<i64>,
}

impl Cluster {
    pub(super) fn new() -> Self {
        Self {
            term: Mutex::new(CancellationToken::new()),
            leased: RwLock::new(()),
            refreshes_begun: AtomicU64::new(0),
            seen: tokio::sync::Mutex::default(),
        }
    }
}

impl Kernel {
    /// Makes everything that any node committed before this call count here too: entries, revocations, destroyed keys
    /// and policies. Fails if the ledger has lost acknowledged entries. Concurrent calls share one query.
    pub(crate) fn refresh(&self) -> Work<'_, ()> {
        Box::pin(async {
            self.log.refuse_if_lost()?;
            let refreshed = timeout(REFRESH_WAIT_MAX, self.refresh_once()).await;
            // A connection that was refused for that reason only shows as an outage.
            self.log.refuse_if_lost()?;
            refreshed.unwrap_or(Err(StoreError::timed_out().into()))
        })
    }

    async fn refresh_once(&self) -> Result<(), ServiceError> {
        let begun_before = self.cluster.refreshes_begun.load(Ordering::SeqCst);
        let mut seen = self.cluster.seen.lock().await;
        if seen.refresh > begun_before {
            return Ok(());
        }
        self.log.refuse_if_lost()?;
        let refresh = self.cluster.refreshes_begun.fetch_add(1, Ordering::SeqCst) + 1;
        match self.ledger.nodes() {
            Some(nodes) => self.follow_nodes(nodes, &mut seen).await?,
            None => self.log.verify_ledger().await?,
        }
        self.refresh_restrictions().await?;
        seen.refresh = refresh;
        Ok(())
    }

    async fn follow_nodes(&self, nodes: &Nodes, seen: &mut Seen) -> Result<(), ServiceError> {
        let state = nodes.state().await?;
        if seen.members.replace(state.members) != Some(state.members) {
            self.forget_all_keys();
        }
        if seen.keys.replace(state.keys) != Some(state.keys) {
            self.vault.forget_keys();
        }
        self.log.follow(state.head).await?;
        if state.policy_version > self.policy_version() {
            self.follow_policies().await?;
        }
        Ok(())
    }

    /// Renews the membership. A node that was evicted stops its leased work, which others may have taken over, and
    /// only then joins again: until that moment the database refuses its writes.
    pub(crate) async fn heartbeat(&self, nodes: &Nodes) -> Result<(), ServiceError> {
        if !nodes.heartbeat().await? {
            tracing::warn!("this node was evicted, or the database restarted; joining again");
            metrics::counter!("attestry_node_evictions_total").increment(1);
            self.cluster.term.lock().cancel();
        }
        let is_evicted = self.cluster.term.lock().is_cancelled();
        if is_evicted {
            let _no_leased_work = self.cluster.leased.write().await;
            nodes.enter().await?;
            *self.cluster.term.lock() = CancellationToken::new();
        }
        Ok(())
    }

    /// Runs `work` while no other node runs work of this name, waiting for its turn. Within one node, callers still
    /// need a lock of their own.
    pub(crate) fn exclusive<'a, T: Send + 'a>(
        &'a self,
        name: &'a str,
        work: impl Future<Output = Result<T, ServiceError>> + Send + 'a,
    ) -> Work<'a, T> {
        let work: Work<'a, T> = Box::pin(work);
        let Some(nodes) = self.ledger.nodes() else { return work };
        Box::pin(self.within_term(Box::pin(async move {
            loop {
                if let Some(lease) = nodes.lease(name).await? {
                    let outcome = self.refreshed(work).await;
                    lease.release().await;
                    return outcome;
                }
                tokio::time::sleep(POLL).await;
            }
        })))
    }

    /// Runs `work` unless another node is running work of this name.
    pub(crate) async fn unless_taken(
        &self,
        name: &str,
        work: Work<'_, ()>,
    ) -> Result<(), ServiceError> {
        let Some(nodes) = self.ledger.nodes() else { return work.await };
        self.within_term(Box::pin(async move {
            let Some(lease) = nodes.lease(name).await? else { return Ok(()) };
            let outcome = self.refreshed(work).await;
            lease.release().await;
            outcome
        }))
        .await
    }

    /// Runs `work` if this node is the one that runs the job.
    pub(crate) async fn if_leading<T: Send>(
        &self,
        job: &str,
        work: Work<'_, T>,
    ) -> Result<Option<T>, ServiceError> {
        let Some(nodes) = self.ledger.nodes() else { return self.refreshed(work).await.map(Some) };
        self.within_term(Box::pin(async move {
            if nodes.leads(job).await? { self.refreshed(work).await.map(Some) } else { Ok(None) }
        }))
        .await
    }

    /// Gives up a job's lease. Returns whether there is another node to take it.
    pub(crate) async fn resign(&self, job: &str) -> Result<bool, ServiceError> {
        let Some(nodes) = self.ledger.nodes() else { return Ok(false) };
        nodes.resign(job).await?;
        Ok(nodes.others().await? > 0)
    }

    /// Runs `work` on the newest state.
    pub(crate) async fn refreshed<T>(&self, work: Work<'_, T>) -> Result<T, ServiceError> {
        self.refresh().await?;
        if self.ledger.nodes().is_some() {
            // Another node may have an identity provider although this one has none.
            self.read_restrictions().await?;
        }
        work.await
    }

    /// Drops `work` if the node is evicted, which is as safe as a crash.
    async fn within_term<T>(&self, work: Work<'_, T>) -> Result<T, ServiceError> {
        let term = self.cluster.term.lock().clone();
        let leased = async move {
            let _leased = self.cluster.leased.read().await;
            work.await
        };
        tokio::select! {
            biased;
            () = term.cancelled() => Err(ServiceError::Busy),
            outcome = leased => outcome,
        }
    }

    /// Returns once every other node has dropped its cached keys, converted documents and search terms of what the
    /// pending erasure orders name, or was evicted. An evicted node drops them when it joins again.
    pub(crate) async fn await_purge(&self) -> Result<(), ServiceError> {
        let Some(nodes) = self.ledger.nodes() else { return Ok(()) };
        let purge = nodes.request_purge().await?;
        let purged = async {
            while !nodes.is_purged(purge).await? {
                tokio::time::sleep(POLL).await;
            }
            Ok::<_, ServiceError>(())
        };
        timeout(PURGE_WAIT_MAX, purged).await.unwrap_or(Err(ServiceError::Busy))
    }
}
