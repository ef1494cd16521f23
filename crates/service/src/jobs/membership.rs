//! The jobs that keep a node a member, and in step with a shared guard. They have their own pace, whatever the tick is.

use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use tokio_util::sync::CancellationToken;

use super::runner::{Next, Scope, Target, Task};
use crate::{Service, ServiceError, kernel::Kernel};

const HEARTBEAT: Next = Next::After(Duration::from_secs(1));
/// How long erasures wait for a node whose purge fails: as long as for a silent one.
const FAILING_MAX: Duration = Duration::from_secs(10);
const GUARD_CHECK: Next = Next::After(Duration::from_secs(3));
const JOURNAL_CHECK: Next = Next::After(Duration::from_secs(60));
/// Each erasure waits for this.
const PURGE_CHECK: Next = Next::After(Duration::from_millis(250));

impl Target for Kernel {
    fn closing(&self) -> &CancellationToken {
        &self.closing
    }
}

pub(crate) struct Heartbeat;

impl Task<Kernel> for Heartbeat {
    fn name(&self) -> &'static str {
        "heartbeat"
    }

    fn start(&mut self, _: &Kernel) -> Next {
        Next::After(Duration::ZERO)
    }

    fn retry(&self) -> Next {
        HEARTBEAT
    }

    fn run<'a>(&'a mut self, kernel: &'a Kernel) -> BoxFuture<'a, Result<Next, ServiceError>> {
        Box::pin(async {
            if let Some(nodes) = kernel.ledger.nodes() {
                kernel.heartbeat(nodes).await?;
                nodes.drop_expired().await?;
                let others = nodes.others().await?;
                metrics::gauge!("attestry_nodes").set((others + 1) as f64);
            }
            Ok(HEARTBEAT)
        })
    }
}

/// Notices within seconds what no request may show: a guard that another process moved off this history.
pub(crate) struct Reconcile;

impl Task<Kernel> for Reconcile {
    fn name(&self) -> &'static str {
        "guard"
    }

    fn start(&mut self, _: &Kernel) -> Next {
        GUARD_CHECK
    }

    fn retry(&self) -> Next {
        GUARD_CHECK
    }

    fn run<'a>(&'a mut self, kernel: &'a Kernel) -> BoxFuture<'a, Result<Next, ServiceError>> {
        Box::pin(async {
            kernel.log.reconcile().await?;
            Ok(GUARD_CHECK)
        })
    }
}

/// Keeps the journal's index current, so that a request has few records left to read.
pub(crate) struct IndexJournal;

impl Task<Kernel> for IndexJournal {
    fn name(&self) -> &'static str {
        "journal"
    }

    fn start(&mut self, _: &Kernel) -> Next {
        Next::After(Duration::ZERO)
    }

    fn retry(&self) -> Next {
        JOURNAL_CHECK
    }

    fn run<'a>(&'a mut self, kernel: &'a Kernel) -> BoxFuture<'a, Result<Next, ServiceError>> {
        Box::pin(async { kernel.journal_facts().await.map(|_| JOURNAL_CHECK) })
    }
}

/// Apart from the heartbeat, because it may wait for the search index.
#[derive(Default)]
pub(super) struct Purge {
    failing_since: Option<Instant>,
}

impl Task<Service> for Purge {
    fn name(&self) -> &'static str {
        "purge"
    }

    fn scope(&self) -> Scope {
        Scope::Membership
    }

    fn start(&mut self, _: &Service) -> Next {
        PURGE_CHECK
    }

    fn retry(&self) -> Next {
        HEARTBEAT
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> BoxFuture<'a, Result<Next, ServiceError>> {
        Box::pin(async {
            let Some(nodes) = service.kernel.ledger.nodes() else { return Ok(PURGE_CHECK) };
            let is_skipping = self.failing_since.is_some_and(|at| at.elapsed() > FAILING_MAX);
            if is_skipping {
                // From here it owes a purge of everything that was ever erased.
                nodes.enter().await?;
            }
            if let Err(error) = service.legal.purge(nodes).await {
                self.failing_since.get_or_insert_with(Instant::now);
                if is_skipping {
                    nodes.skip_purges().await?;
                }
                return Err(error);
            }
            self.failing_since = None;
            Ok(PURGE_CHECK)
        })
    }
}
