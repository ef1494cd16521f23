//! Periodic work on the stores behind the vault and the guard, which only the composition root knows.

use std::time::Duration;

use attestry_vault::Vault;
use futures_util::future::BoxFuture;

use super::{
    Job,
    runner::{Next, Scope, Task},
};
use crate::{Service, ServiceError, kernel::setback};

/// Its error is a message for the service's log.
type Work = BoxFuture<'static, Result<(), String>>;

struct Periodic {
    name: &'static str,
    scope: Scope,
    first: Next,
    every: Duration,
    work: Box<dyn Fn(Vault) -> Work + Send>,
}

#[doc(hidden)]
impl Job {
    /// Runs `work` on every node, at the first tick and then at this interval.
    #[must_use]
    pub fn fallible_upkeep(every: Duration, work: impl Fn(Vault) -> Work + Send + 'static) -> Self {
        let (name, scope, first) = ("upkeep", Scope::EveryNode, Next::Tick);
        Self(Box::new(Periodic { name, scope, first, every, work: Box::new(work) }))
    }

    /// Runs `work` at this interval for as long as the process serves, even without its database.
    #[must_use]
    pub fn presence(every: Duration, work: impl Fn() -> Work + Send + 'static) -> Self {
        let (name, scope, first) = ("presence", Scope::Membership, Next::After(Duration::ZERO));
        Self(Box::new(Periodic { name, scope, first, every, work: Box::new(move |_| work()) }))
    }
}

impl Task<Service> for Periodic {
    fn name(&self) -> &'static str {
        self.name
    }

    fn scope(&self) -> Scope {
        self.scope
    }

    fn start(&mut self, _: &Service) -> Next {
        self.first
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> BoxFuture<'a, Result<Next, ServiceError>> {
        let (name, next) = (self.name, Next::After(self.every));
        let work = (self.work)(service.kernel.vault.clone());
        Box::pin(async move {
            if let Err(error) = work.await {
                setback::note(format_args!("the {name} job failed"), &error);
            }
            Ok(next)
        })
    }
}
