//! Starts workers on demand, shares them among the lanes, and tries each job twice.

mod conversation;

use std::{
    path::PathBuf,
    pin::pin,
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use attestry_sandbox::Confinement;
use futures_util::future::BoxFuture;
use tokio::sync::Semaphore;

use self::conversation::Stop;
use crate::{Error, Failure, Job, Lane, child, process::Worker, wire::Task};

/// An idle worker ends after this time, and with it whatever its memory still holds.
const IDLE_MAX: Duration = Duration::from_secs(120);

/// Short jobs in the background take turns in as many workers as there are cores, because each new worker compiles the rules
/// again. A job that runs longer than this no longer counts.
const SHORT_JOB: Duration = Duration::from_millis(500);

/// Where workers run, and within which limits.
#[derive(Clone, Debug)]
pub struct Settings {
    /// A program that has the hidden command [`crate::COMMAND`]. Without one, workers are threads of this process.
    pub program: Option<PathBuf>,
    /// The memory of each process.
    pub memory_bytes: u64,
    /// The processor time of one job, which grows by a twelfth for each MiB of its files. Anonymous files get a quarter.
    pub cpu_time: Duration,
}

impl Default for Settings {
    fn default() -> Self {
        Self { program: None, memory_bytes: 2 << 30, cpu_time: Duration::from_secs(120) }
    }
}

/// The workers of one service. Dropping a job's future ends its worker.
pub struct Workers {
    settings: Settings,
    idle: Mutex<Vec<Worker>>,
    /// Counts the calls of [`Self::retire_all`].
    generation: AtomicU64,
    /// In the order of [`Lane`].
    shares: [Semaphore; 4],
    cores: Semaphore,
}

/// Takes a result's parts, and returns whether they are valid.
type Accept<'a> = &'a mut (dyn FnMut(Vec<Vec<u8>>) -> bool + Send);

impl Workers {
    #[must_use]
    pub fn new(settings: Settings) -> Self {
        let cores = child::threads().max(2);
        // Enough that a long job in each scan and each read for the index leaves room for the others.
        let shares = [2 * cores + 4, cores + 4, 4, 1].map(Semaphore::new);
        Self {
            settings,
            idle: Mutex::default(),
            generation: AtomicU64::new(0),
            shares,
            cores: Semaphore::new(cores),
        }
    }

    fn idle(&self) -> MutexGuard<'_, Vec<Worker>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts a worker, and returns how it is confined; `None` if workers are threads.
    ///
    /// # Errors
    /// [`Error::Unavailable`].
    pub async fn confinement(&self) -> Result<Option<Confinement>, Error> {
        if self.settings.program.is_none() {
            return Ok(None);
        }
        let worker = Worker::start(&self.settings, false).await.map_err(Error::Unavailable)?;
        let confinement = worker.confinement;
        self.idle().push(worker);
        Ok(Some(confinement))
    }

    /// Ends the workers that have been idle for long.
    pub fn retire_idle(&self) {
        self.idle().retain(|worker| worker.idle_since.elapsed() < IDLE_MAX);
    }

    /// Ends each worker as soon as it is idle, because its memory may hold erased content.
    pub fn retire_all(&self) {
        let mut idle = self.idle();
        self.generation.fetch_add(1, Ordering::SeqCst);
        idle.clear();
    }

    /// Boxed, so that it is compiled once and not for each operation.
    pub(crate) fn run<'a>(
        &'a self,
        job: &'a Job<'_>,
        task: &'a Task,
        accept: Accept<'a>,
    ) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(async move {
            let _share = self.shares[job.lane as usize].acquire().await;
            let mut attempts = pin!(async {
                match self.attempt(job, task, true, accept).await {
                    // The worker may have been killed, or worn by earlier files.
                    Err(Error::Failed(failure)) => {
                        tracing::warn!(%failure, "a worker failed; trying its job once more in a new one");
                        self.attempt(job, task, false, accept).await
                    }
                    result => result,
                }
            });
            if job.lane == Lane::Background {
                let _core = self.cores.acquire().await;
                if let Ok(result) = tokio::time::timeout(SHORT_JOB, &mut attempts).await {
                    return result;
                }
            }
            attempts.await
        })
    }

    async fn attempt(
        &self,
        job: &Job<'_>,
        task: &Task,
        may_reuse: bool,
        accept: Accept<'_>,
    ) -> Result<(), Error> {
        let (is_anonymous, generation) =
            (job.lane == Lane::Anonymous, self.generation.load(Ordering::SeqCst));
        let has_low_priority = is_anonymous || job.lane == Lane::BeforeSigning;
        let mut worker = match (may_reuse && !is_anonymous)
            .then(|| self.take_idle(has_low_priority))
            .flatten()
        {
            Some(worker) => worker,
            None => {
                Worker::start(&self.settings, has_low_priority).await.map_err(Error::Unavailable)?
            }
        };
        let cpu_time = self.settings.cpu_time / if is_anonymous { 4 } else { 1 };
        let parts = match conversation::hold(&mut worker, job, task, cpu_time).await {
            Ok(parts) => parts,
            Err(Stop::Died) => return Err(worker.cause_of_death().await.into()),
            Err(Stop::Failed(failure)) => return Err(failure.into()),
            Err(Stop::Source(error)) => return Err(Error::Source(error)),
        };
        if !accept(parts) {
            return Err(Failure::InvalidAnswer.into());
        }
        let mut idle = self.idle();
        if !is_anonymous && generation == self.generation.load(Ordering::SeqCst) {
            worker.idle_since = Instant::now();
            idle.push(worker);
        }
        Ok(())
    }

    /// The one that worked last, so that the others reach their idle limit.
    fn take_idle(&self, has_low_priority: bool) -> Option<Worker> {
        let mut idle = self.idle();
        idle.retain_mut(Worker::is_alive);
        let at = idle.iter().rposition(|worker| worker.has_low_priority == has_low_priority)?;
        Some(idle.remove(at))
    }
}
