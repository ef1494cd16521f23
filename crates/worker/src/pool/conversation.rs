//! One job in one worker: the service answers the worker's calls until the result comes or the time is up.

use std::{
    collections::HashMap,
    io,
    pin::pin,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use attestry_scrub::ocr::Gray;
use bytes::Bytes;
use futures_util::{
    StreamExt as _,
    future::BoxFuture,
    stream::{self, FuturesUnordered},
};
use tokio::time::{Instant, sleep_until};

use crate::{
    Failure, Job, Lane, child,
    process::{CpuClock, Worker},
    wire::{self, Call, Message, Order, PIECE_BYTES, Reply, Setup, Task},
};

/// A job may take this many times its processor time, which leaves room for a busy machine.
const DEADLINE_FACTOR: u32 = 4;
/// The most that waiting for OCR and the name model adds to the deadline. Anonymous files get nothing more.
const ENGINE_TIME_MAX: Duration = Duration::from_secs(6 * 3600);

/// Why a job has no result.
pub(super) enum Stop {
    /// The worker closed its pipes.
    Died,
    Failed(Failure),
    Source(io::Error),
}

impl From<io::Error> for Stop {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::InvalidData => NONSENSE,
            io::ErrorKind::FileTooLarge => Self::Failed(Failure::AnswerTooLarge),
            _ => Self::Died,
        }
    }
}

const NONSENSE: Stop = Stop::Failed(Failure::InvalidAnswer);

/// The time that a job may take. It grows with the files that the job opens.
struct Allowance {
    started: Instant,
    cpu_time: Duration,
    clock: CpuClock,
    sizes: HashMap<usize, u64>,
    bytes: u64,
    engine_time: Duration,
}

impl Allowance {
    fn cpu_time(&self) -> Duration {
        self.cpu_time.mul_f64(1.0 + self.bytes as f64 / f64::from(12 << 20))
    }

    fn deadline(&self) -> Instant {
        self.started + self.cpu_time() * DEADLINE_FACTOR + self.engine_time.min(ENGINE_TIME_MAX)
    }

    fn add_file(&mut self, file: usize, size: u64) {
        if self.sizes.insert(file, size).is_none() {
            self.bytes += size;
            self.clock.limit_to(self.cpu_time());
        }
    }
}

type Replying<'a> = BoxFuture<'a, Result<(Order, Vec<Bytes>), Stop>>;

struct Conversation<'a> {
    job: &'a Job<'a>,
    allowance: Mutex<Allowance>,
}

/// Runs a job, and returns the parts of its result.
pub(super) async fn hold(
    worker: &mut Worker,
    job: &Job<'_>,
    task: &Task,
    cpu_time: Duration,
) -> Result<Vec<Vec<u8>>, Stop> {
    let (started, clock) = (Instant::now(), worker.clock());
    clock.limit_to(cpu_time);
    let allowance = Allowance {
        started,
        cpu_time,
        clock,
        sizes: HashMap::new(),
        bytes: 0,
        engine_time: Duration::ZERO,
    };
    let conversation = Conversation { job, allowance: Mutex::new(allowance) };
    let mut talk = pin!(conversation.talk(worker, task));
    loop {
        let deadline = conversation.allowance().deadline();
        if Instant::now() >= deadline {
            return Err(Stop::Failed(Failure::OutOfTime));
        }
        tokio::select! {
            result = &mut talk => return result,
            () = sleep_until(deadline) => {}
        }
    }
}

impl Conversation<'_> {
    fn allowance(&self) -> MutexGuard<'_, Allowance> {
        self.allowance.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn talk(&self, worker: &mut Worker, task: &Task) -> Result<Vec<Vec<u8>>, Stop> {
        let (Worker { orders, messages, .. }, job) = (worker, self.job);
        let setup = Setup {
            rules: job.rules.digest,
            limits: job.limits,
            phrase: job.phrase.map(str::to_owned),
            ocr: job.ocr.as_ref().map(|engine| engine.name_and_version()),
            has_model: job.model.as_ref().is_some_and(|model| model.is_installed()),
            names: job.names.clone(),
        };
        wire::write_order(orders, &Order::Start(Box::new(setup), task.clone()), &[]).await?;
        // A stream keeps a half-read message while a reply is sent.
        let mut messages = pin!(stream::unfold(messages, |from| async {
            Some((wire::read_message(from).await, from))
        }));
        let mut replies: FuturesUnordered<Replying<'_>> = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(reply) = replies.next() => {
                    let (order, parts) = reply?;
                    wire::write_order(orders, &order, &parts).await?;
                }
                // Each of an honest worker's threads makes one call at a time.
                Some(message) = messages.next(), if replies.len() < child::THREADS_MAX => match message? {
                    (Message::Done, parts) if replies.is_empty() => return Ok(parts),
                    (Message::Call(number, call), parts) => replies.push(Box::pin(async move {
                        let (reply, parts) = self.answer(call, parts).await?;
                        Ok((Order::Reply(number, reply), parts))
                    })),
                    _ => return Err(NONSENSE),
                },
            }
        }
    }

    async fn answer(
        &self,
        call: Call,
        mut parts: Vec<Vec<u8>>,
    ) -> Result<(Reply, Vec<Bytes>), Stop> {
        let job = self.job;
        let reply = match call {
            Call::Rules => {
                let (names, files) = job
                    .rules
                    .files
                    .iter()
                    .map(|(name, file)| ((*name).to_owned(), Bytes::copy_from_slice(file)))
                    .unzip();
                return Ok((Reply::Rules(names), files));
            }
            Call::Piece { file, offset } => {
                let is_within = offset == 0
                    || self.allowance().sizes.get(&file).is_some_and(|size| offset < *size);
                if file >= job.names.len() || !is_within {
                    return Err(NONSENSE);
                }
                let (size, piece) =
                    job.files.piece(file, offset, PIECE_BYTES).await.map_err(Stop::Source)?;
                self.allowance().add_file(file, size);
                return Ok((Reply::Piece(size), vec![piece]));
            }
            Call::Ocr { width, height } => {
                let pixels = parts
                    .pop()
                    .filter(|it| it.len() as u64 == u64::from(width) * u64::from(height))
                    .ok_or(NONSENSE)?;
                let engine = job.ocr.as_ref().map(Arc::clone).ok_or(NONSENSE)?;
                Reply::Ocr(
                    self.in_engine(move || {
                        engine.lines_with_words(&Gray { width, height, pixels })
                    })
                    .await?,
                )
            }
            Call::Names(text) => {
                let model = job.model.as_ref().map(Arc::clone).ok_or(NONSENSE)?;
                Reply::Names(self.in_engine(move || model.names(&text).ok()).await?)
            }
            Call::Coverage => Reply::Coverage(job.model.as_ref().ok_or(NONSENSE)?.coverage_json()),
            Call::Skipped => {
                job.model.as_ref().ok_or(NONSENSE)?.skipped("another language");
                Reply::Noted
            }
        };
        Ok((reply, Vec::new()))
    }

    /// Engines have their own time limits, so waiting for one does not count against the worker.
    async fn in_engine<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Stop> {
        let started = Instant::now();
        let result =
            tokio::task::spawn_blocking(work).await.map_err(|_| Stop::Failed(Failure::Crashed))?;
        if self.job.lane != Lane::Anonymous {
            self.allowance().engine_time += started.elapsed();
        }
        Ok(result)
    }
}
