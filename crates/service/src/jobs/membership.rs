//! The jobs that keep a node a member. They have their own pace, whatever the tick is.

use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio_util::sync::CancellationToken;

use super::runner::{Next, Scope, Target, Task};
use crate::{Service, ServiceError, kernel::Kernel};

const HEARTBEAT: Next = Next::After(Duration::from_secs(1));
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

/// Apart from the heartbeat, because it may wait for the search index.
pub(super) struct Purge;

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
            if let Some(nodes) = service.kernel.ledger.nodes() {
                service.legal.purge(nodes).await?;
            }
            Ok(PURGE_CHECK)
        })
    }
}
