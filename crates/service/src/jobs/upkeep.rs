//! Periodic work on the stores behind the vault, which only the composition root knows.

use std::time::Duration;

use attestry_vault::Vault;
use futures_util::future::BoxFuture;

use super::{
    Job,
    runner::{Next, Scope, Task},
};
use crate::{Service, ServiceError};

struct Upkeep {
    every: Duration,
    work: Box<dyn Fn(Vault) -> BoxFuture<'static, ()> + Send>,
}

impl Job {
    /// Runs `work` on every node, at the first tick and then at this interval. It reports its own failures.
    #[doc(hidden)]
    #[must_use]
    pub fn upkeep(
        every: Duration,
        work: impl Fn(Vault) -> BoxFuture<'static, ()> + Send + 'static,
    ) -> Self {
        Self(Box::new(Upkeep { every, work: Box::new(work) }))
    }
}

impl Task<Service> for Upkeep {
    fn name(&self) -> &'static str {
        "upkeep"
    }

    fn scope(&self) -> Scope {
        Scope::EveryNode
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> BoxFuture<'a, Result<Next, ServiceError>> {
        let (work, next) = ((self.work)(service.kernel.vault.clone()), Next::After(self.every));
        Box::pin(async move {
            work.await;
            Ok(next)
        })
    }
}
