//! The one loop that runs every background job.

use std::{
    sync::{Arc, Weak},
    time::Duration,
};

use futures_util::future::BoxFuture;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::{Job, Tick, tick::Subscription};
use crate::{Service, ServiceError, kernel::Kernel};

/// When a job runs next.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Next {
    Tick,
    /// After a fixed delay, whatever the tick does.
    After(Duration),
}

/// Where a job runs when there are several nodes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Scope {
    /// On the node that holds the lease of the job's name.
    OneNode,
    /// On every node.
    EveryNode,
    /// On every node, also while the guard is out of reach or the node is evicted.
    Membership,
}

/// What jobs work on.
pub(crate) trait Target: Send + Sync + 'static {
    /// Cancelled once no further run may begin.
    fn closing(&self) -> &CancellationToken;

    /// What hands out leases.
    fn kernel(&self) -> Option<&Kernel> {
        None
    }
}

/// One job. Its runs never overlap.
pub(crate) trait Task<T>: Send {
    /// Its name in the service's log.
    fn name(&self) -> &'static str;

    fn scope(&self) -> Scope {
        Scope::OneNode
    }

    /// Called once, before the first run.
    fn start(&mut self, _target: &T) -> Next {
        Next::Tick
    }

    /// Does a bounded amount of work.
    fn run<'a>(&'a mut self, target: &'a T) -> BoxFuture<'a, Result<Next, ServiceError>>;

    /// When a run that failed, or was another node's to do, is tried again.
    fn retry(&self) -> Next {
        Next::Tick
    }
}

/// Runs jobs, each in a tokio task of its own so that a slow one delays no other. Dropping it aborts them.
pub struct Runner {
    tick: Tick,
    tasks: JoinSet<()>,
}

impl Runner {
    /// A runner without jobs.
    #[must_use]
    pub fn new(tick: Tick) -> Self {
        Self { tick, tasks: JoinSet::new() }
    }

    /// Runs a job until the service closes or is dropped.
    pub fn start(&mut self, service: &Arc<Service>, job: Job) {
        self.spawn(service, job.0);
    }

    pub(crate) fn spawn<T: Target>(&mut self, target: &Arc<T>, task: Box<dyn Task<T>>) {
        self.tasks.spawn(drive(Arc::downgrade(target), task, self.tick.subscribe()));
    }

    /// Waits for the jobs of a closing service. Runs that outlast `grace` are aborted, which is as safe as a crash.
    pub async fn join_within(mut self, grace: Duration) {
        let joined = async { while self.tasks.join_next().await.is_some() {} };
        let _timed_out = tokio::time::timeout(grace, joined).await;
        self.tasks.shutdown().await;
    }
}

/// Holds the target only during a run, so that an idle job never keeps it alive.
pub(super) async fn drive<T: Target>(
    target: Weak<T>,
    mut task: Box<dyn Task<T>>,
    mut tick: Subscription,
) {
    let started = target.upgrade().map(|target| (target.closing().clone(), task.start(&target)));
    let Some((closing, mut next)) = started else { return };
    loop {
        let due = async {
            match next {
                Next::Tick => tick.next().await,
                Next::After(delay) => tokio::time::sleep(delay).await,
            }
        };
        tokio::select! {
            biased;
            () = closing.cancelled() => return,
            () = due => {}
        }
        let Some(target) = target.upgrade() else { return };
        let (job, scope, retry) = (task.name(), task.scope(), task.retry());
        let run = task.run(&target);
        let outcome = match (target.kernel(), scope) {
            (Some(kernel), Scope::OneNode) => {
                kernel.if_leading(job, run).await.map(|next| next.unwrap_or(retry))
            }
            (Some(kernel), Scope::EveryNode) => kernel.refreshed(run).await,
            (None, _) | (_, Scope::Membership) => run.await,
        };
        next = outcome.unwrap_or_else(|error| {
            tracing::warn!(job, %error, "job failed and will be retried");
            retry
        });
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc;

    use super::*;

    const NEVER: Duration = Duration::from_secs(3600);

    impl Target for CancellationToken {
        fn closing(&self) -> &CancellationToken {
            self
        }
    }

    /// Reports each run, then fails or hangs.
    struct Probe {
        runs: mpsc::UnboundedSender<()>,
        hangs: bool,
    }

    impl Task<CancellationToken> for Probe {
        fn name(&self) -> &'static str {
            "probe"
        }

        fn run<'a>(
            &'a mut self,
            _: &'a CancellationToken,
        ) -> BoxFuture<'a, Result<Next, ServiceError>> {
            Box::pin(async {
                self.runs.send(()).unwrap();
                if self.hangs { std::future::pending().await } else { Err(ServiceError::Busy) }
            })
        }
    }

    fn probe(
        runner: &mut Runner,
        target: &Arc<CancellationToken>,
        hangs: bool,
    ) -> mpsc::UnboundedReceiver<()> {
        let (runs, seen) = mpsc::unbounded_channel();
        runner.spawn(target, Box::new(Probe { runs, hangs }));
        seen
    }

    #[tokio::test]
    async fn a_failing_job_runs_once_per_tick_beside_one_that_hangs() {
        let (tick, target) = (Tick::every(NEVER), Arc::default());
        let mut runner = Runner::new(tick.clone());
        let mut hanging = probe(&mut runner, &target, true);
        let mut failing = probe(&mut runner, &target, false);
        for _ in 0..3 {
            tokio::task::yield_now().await;
            assert!(failing.is_empty());
            tick.fire();
            assert_eq!(failing.recv().await, Some(()));
        }
        target.cancel();
        runner.join_within(Duration::ZERO).await;
        assert_eq!((hanging.recv().await, hanging.recv().await), (Some(()), None));
        assert_eq!(Arc::strong_count(&target), 1);
    }

    #[tokio::test]
    async fn no_run_begins_after_closing_or_without_a_target() {
        let tick = Tick::every(NEVER);
        let mut runner = Runner::new(tick.clone());
        let (closed, dropped) = (Arc::default(), Arc::default());
        let mut seen = [probe(&mut runner, &closed, false), probe(&mut runner, &dropped, false)];
        tokio::task::yield_now().await;
        closed.cancel();
        drop(dropped);
        tick.fire();
        for seen in &mut seen {
            assert_eq!(seen.recv().await, None);
        }
    }
}
