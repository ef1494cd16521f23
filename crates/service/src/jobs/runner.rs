//! The one loop that runs every background job.

use std::{
    sync::{Arc, Weak},
    time::Duration,
};

use attestry_platform::clock::{Clock as _, SystemClock};
use futures_util::future::BoxFuture;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::{Job, Tick, tick::Subscription};
use crate::{
    Service, ServiceError,
    kernel::{Kernel, setback},
};

/// Runs that a node sits out after it has given up a lease, so that another node gets to take it.
const TURNS_SKIPPED: u32 = 3;
/// The label of these metrics is `name`, because Prometheus sets `job` itself.
const RUNS: &str = "attestry_job_runs_total";
const LAST_SUCCESS: &str = "attestry_job_last_success_timestamp_seconds";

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
    /// On the node that holds the lease of the job's name, until a run fails there.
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
    /// Its name in the service's log, in metrics and in leases.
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
    let (job, mut turns_to_skip) = (task.name(), 0_u32);
    register_metrics(job);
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
        let (scope, retry) = (task.scope(), task.retry());
        if turns_to_skip > 0 {
            (turns_to_skip, next) = (turns_to_skip - 1, retry);
            continue;
        }
        let (outcome, has_setback) = setback::during(run_in_scope(&*target, &mut *task)).await;
        next = outcome.as_ref().ok().copied().flatten().unwrap_or(retry);
        match outcome {
            Ok(None) => continue,
            Ok(Some(_)) if !has_setback => {
                count_run(job, "succeeded");
                let now =
                    target.kernel().map_or_else(|| SystemClock.now().timestamp(), Kernel::now);
                metrics::gauge!(LAST_SUCCESS, "name" => job).set(now as f64);
                continue;
            }
            Ok(Some(_)) => {}
            Err(error) => {
                tracing::warn!(job, %error, "job failed and will be retried");
                if let Some(kernel) = target.kernel().filter(|_| error.is_transient()) {
                    kernel.health.suspect_all();
                }
            }
        }
        count_run(job, "failed");
        // If this fails too, so does the heartbeat, and the lease ends with the membership.
        if let (Some(kernel), Scope::OneNode) = (target.kernel(), scope)
            && !kernel.is_closing()
            && kernel.resign(job).await.unwrap_or(false)
        {
            (turns_to_skip, next) = (TURNS_SKIPPED, retry);
        }
    }
}

/// One run; `None` if it was another node's to do.
async fn run_in_scope<T: Target>(
    target: &T,
    task: &mut dyn Task<T>,
) -> Result<Option<Next>, ServiceError> {
    let (job, scope) = (task.name(), task.scope());
    let run = task.run(target);
    match (target.kernel(), scope) {
        (Some(kernel), Scope::OneNode) => kernel.if_leading(job, run).await,
        (Some(kernel), Scope::EveryNode) => kernel.refreshed(run).await.map(Some),
        (None, _) | (_, Scope::Membership) => run.await.map(Some),
    }
}

/// Exports a job's series before its first run, so that a job that never succeeds shows too.
fn register_metrics(job: &'static str) {
    metrics::gauge!(LAST_SUCCESS, "name" => job).increment(0.0);
    metrics::counter!(RUNS, "name" => job, "outcome" => "failed").increment(0);
}

fn count_run(job: &'static str, outcome: &'static str) {
    metrics::counter!(RUNS, "name" => job, "outcome" => outcome).increment(1);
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
