//! Group commit with natural batching: the next batch is whatever queued while the last one was
//! being committed.
//!
//! Two threads overlap the syncs: one commits a batch to the ledger while the other writes the batch before it to the guard.
//! A batch's own syncs stay in order, because a guard that is ahead of its ledger would look like a rollback after a crash.

use std::{sync::Arc, time::Duration};

use attestry_platform::thread::OwnThread;
use attestry_proof::{cose::receipt::RootSignature, log::edge::Growth, size::LeafIndex};
use attestry_store::ledger::{
    AppendError, Appended, BATCH_ENTRIES_MAX, Candidate, Head, Outcome, StoreError,
};
use tokio::sync::{mpsc, oneshot};
use uuid::Uuid;

use super::{LogError, Shared, Stopped};

/// Pause between questions to a database that is out of reach.
const RETRY_AFTER: Duration = Duration::from_millis(200);

type Queue = mpsc::Receiver<Waiting>;

type Answer = Result<Vec<Placed>, LogError>;

/// Candidates that go into one batch side by side, and whoever waits for them.
pub(super) struct Waiting {
    candidates: Vec<Candidate>,
    answer: oneshot::Sender<Answer>,
}

/// Where a candidate ended up.
pub(super) enum Placed {
    /// Appended by this batch.
    New { index: LeafIndex, growth: Arc<Growth>, signature: Arc<RootSignature> },
    /// Logged by an earlier one.
    Before { index: LeafIndex },
}

impl Waiting {
    pub(super) fn new(candidates: Vec<Candidate>) -> (Self, oneshot::Receiver<Answer>) {
        let (answer, receiver) = oneshot::channel();
        (Self { candidates, answer }, receiver)
    }
}

/// A batch after its commit, with the number of candidates of each group that waits for it.
struct Committed {
    appended: Result<Appended, LogError>,
    answers: Vec<(usize, oneshot::Sender<Answer>)>,
}

/// Starts both threads. They run until every sender is gone or the log stops, and the returned one ends last.
pub(super) fn start(shared: &Arc<Shared>, queue: Queue) -> std::io::Result<OwnThread> {
    let (committed, unacknowledged) = mpsc::channel(1);
    let acknowledger =
        OwnThread::run("acknowledger", acknowledge_all(Arc::clone(shared), unacknowledged))?;
    let shared = Arc::clone(shared);
    OwnThread::run("sequencer", async move {
        // Dropped after `_ending`, so that whoever still waits finds the reason.
        let (mut queue, committed) = (queue, committed);
        let _ending = Ending(Arc::clone(&shared));
        commit_all(&shared, &mut queue, &committed).await;
        drop(committed);
        acknowledger.ended().await;
    })
}

async fn commit_all(shared: &Arc<Shared>, queue: &mut Queue, committed: &mpsc::Sender<Committed>) {
    let mut left_over = None;
    // Reserved first, so that the ledger is at most two batches ahead, and batches grow while the guard is slow.
    while let Ok(turn) = committed.reserve().await
        && let Some(mut waiting) = next_batch(queue, &mut left_over).await
    {
        if shared.guard.is_shared() {
            // A job that lost its lease must not write later. Another node does its work.
            waiting.retain(|one| !one.answer.is_closed());
            if waiting.is_empty() {
                continue;
            }
        }
        let (mut candidates, mut answers) = (Vec::new(), Vec::new());
        for group in waiting {
            answers.push((group.candidates.len(), group.answer));
            candidates.extend(group.candidates);
        }
        metrics::gauge!("attestry_batch_pending_entries").increment(candidates.len() as f64);
        let appended = commit(shared, queue, &candidates).await;
        let is_stopped = matches!(appended, Err(LogError::Stopped(_)));
        turn.send(Committed { appended, answers });
        if is_stopped {
            return;
        }
    }
}

async fn acknowledge_all(shared: Arc<Shared>, mut batches: mpsc::Receiver<Committed>) {
    let _ending = Ending(Arc::clone(&shared));
    while let Some(Committed { appended, answers }) = batches.recv().await {
        let results = acknowledge(&shared, appended).await;
        let entries: usize = answers.iter().map(|(count, _)| count).sum();
        metrics::gauge!("attestry_batch_pending_entries").decrement(entries as f64);
        let outcome = if results.is_ok() { "committed" } else { "failed" };
        metrics::counter!("attestry_batches_total", "outcome" => outcome).increment(1);
        deliver(results, answers);
    }
}

/// Waits for one group, and adds those that are queued and fit. The first that does not is left over for the next batch.
async fn next_batch(queue: &mut Queue, left_over: &mut Option<Waiting>) -> Option<Vec<Waiting>> {
    let first = match left_over.take() {
        Some(group) => group,
        None => queue.recv().await?,
    };
    let (mut entries, mut batch) = (first.candidates.len(), vec![first]);
    while let Ok(group) = queue.try_recv() {
        entries += group.candidates.len();
        if entries > BATCH_ENTRIES_MAX {
            *left_over = Some(group);
            break;
        }
        batch.push(group);
    }
    Some(batch)
}

/// However the sequencer ends, the log says that it stopped.
struct Ending(Arc<Shared>);

impl Drop for Ending {
    fn drop(&mut self) {
        let reason =
            if std::thread::panicking() { Stopped::Sequencer } else { Stopped::ShuttingDown };
        self.0.stop(reason);
    }
}

type BatchResult = Result<Vec<Result<Placed, LogError>>, LogError>;

async fn commit(
    shared: &Arc<Shared>,
    queue: &Queue,
    candidates: &[Candidate],
) -> Result<Appended, LogError> {
    shared.refuse_if_stopped()?;
    shared.require_guard().await?;
    metrics::histogram!("attestry_batch_entries").record(candidates.len() as f64);
    let started = std::time::Instant::now();
    let appended = append(shared, queue, candidates).await?;
    metrics::histogram!("attestry_batch_commit_seconds").record(started.elapsed());
    Ok(appended)
}

async fn acknowledge(shared: &Shared, appended: Result<Appended, LogError>) -> BatchResult {
    let appended = appended?;
    shared.refuse_if_stopped()?;
    let Some(growth) = appended.growth else {
        return Ok(appended.outcomes.into_iter().map(|outcome| place(outcome, None)).collect());
    };
    let (size, root) = growth.base();
    let acknowledged = shared.acknowledge(appended.head, Some(Head { size, root })).await?;
    metrics::gauge!("attestry_log_entries").set(appended.head.size.0 as f64);
    let new = (growth, Arc::clone(&acknowledged.signature));
    Ok(appended.outcomes.into_iter().map(|outcome| place(outcome, Some(&new))).collect())
}

/// Commits, and settles an unknown outcome by asking the database what it holds. If it cannot say,
/// the log stops: going on might give the same positions twice.
async fn append(
    shared: &Arc<Shared>,
    queue: &Queue,
    candidates: &[Candidate],
) -> Result<Appended, LogError> {
    let mut name = [0; 16];
    shared.entropy.fill(&mut name);
    let batch = uuid::Builder::from_random_bytes(name).into_uuid();
    let at_ms = shared.clock.now().timestamp_millis();
    let doubt = match shared.ledger.append_batch(batch, at_ms, candidates).await {
        Ok(appended) => return Ok(appended),
        Err(AppendError::NotCommitted(error)) => {
            shared.refuse_if_stopped()?;
            tracing::warn!(%error, "a batch was not committed");
            return Err(LogError::NotCommitted(error.to_string()));
        }
        Err(AppendError::Unknown(doubt)) => doubt,
    };
    tracing::warn!(%doubt, %batch, "a commit has an unknown outcome; reading the head again");
    settle(shared, queue, batch, candidates, &doubt.to_string()).await
}

async fn settle(
    shared: &Arc<Shared>,
    queue: &Queue,
    batch: Uuid,
    candidates: &[Candidate],
    doubt: &str,
) -> Result<Appended, LogError> {
    let stop = |reason: String| LogError::from(shared.stop(Stopped::UnknownOutcome(reason)));
    match once_reachable(shared, queue, || shared.ledger.find_batch(batch)).await {
        Ok(None) => Err(LogError::NotCommitted(doubt.to_owned())),
        Ok(Some(head)) => {
            // It is there. What is missing is only the answer: which position each candidate has.
            let acknowledge = || async move {
                match shared.acknowledge(head, None).await {
                    Err(LogError::Store(error)) => Err(error),
                    acknowledged => Ok(acknowledged),
                }
            };
            once_reachable(shared, queue, acknowledge)
                .await
                .map_err(|it| stop(it.to_string()))??;
            let mut outcomes = Vec::with_capacity(candidates.len());
            for candidate in candidates {
                let find =
                    || shared.ledger.find_statement(candidate.issued_at, candidate.leaf_hash);
                let found = once_reachable(shared, queue, find).await;
                outcomes.push(match found.map_err(|error| stop(error.to_string()))? {
                    Some(index) => Outcome::AlreadyLogged(index),
                    // Which precondition failed is not recorded; whoever judges again finds out.
                    None => match candidate.preconditions.first() {
                        Some(precondition) => Outcome::Dropped(precondition.clone()),
                        None => return Err(stop("a committed batch lacks an entry".to_owned())),
                    },
                });
            }
            Ok(Appended { head, outcomes, growth: None })
        }
        Err(error) => Err(stop(format!("{doubt}; then: {error}"))),
    }
}

/// Asks until the database can be reached, or the log is closed or has stopped.
async fn once_reachable<T, F: Future<Output = Result<T, StoreError>>>(
    shared: &Shared,
    queue: &Queue,
    ask: impl Fn() -> F,
) -> Result<T, StoreError> {
    loop {
        match ask().await {
            Err(error)
                if error.is_unavailable()
                    && !queue.is_closed()
                    && shared.refuse_if_stopped().is_ok() => {}
            answer => return answer,
        }
        tokio::time::sleep(RETRY_AFTER).await;
    }
}

fn place(
    outcome: Outcome,
    new: Option<&(Arc<Growth>, Arc<RootSignature>)>,
) -> Result<Placed, LogError> {
    match (outcome, new) {
        (Outcome::Appended(index), Some((growth, signature))) => {
            Ok(Placed::New { index, growth: Arc::clone(growth), signature: Arc::clone(signature) })
        }
        (Outcome::Appended(index) | Outcome::AlreadyLogged(index), _) => {
            Ok(Placed::Before { index })
        }
        (Outcome::Dropped(precondition), _) => Err(LogError::Stale(precondition)),
    }
}

fn deliver(results: BatchResult, answers: Vec<(usize, oneshot::Sender<Answer>)>) {
    match results {
        Ok(results) => {
            let mut results = results.into_iter();
            for (count, answer) in answers {
                // Taken in full first, since collecting a `Result` stops at the first error.
                let own = Vec::from_iter(results.by_ref().take(count));
                // A client that went away does not mind; its statement is logged all the same.
                let _gone = answer.send(own.into_iter().collect());
            }
        }
        Err(error) => {
            for (_, answer) in answers {
                let _gone = answer.send(Err(error.for_everybody()));
            }
        }
    }
}

impl LogError {
    fn for_everybody(&self) -> Self {
        match self {
            Self::Stopped(reason) => Self::Stopped(reason.clone()),
            Self::NotCommitted(reason) => Self::NotCommitted(reason.clone()),
            Self::Sign(error) => {
                Self::Sign(attestry_platform::keys::SignError { reason: error.reason.clone() })
            }
            other => Self::NotCommitted(other.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::{cose::Subject, hash::Hash, key::Thumbprint};
    use attestry_store::ledger::StoredPayload;

    use super::*;

    #[tokio::test]
    async fn a_full_batch_splits_no_group_and_loses_none() {
        let hash = Hash::of(b"");
        let candidate = Candidate {
            entry: Vec::new(),
            leaf_hash: hash,
            issued_at: 0,
            subject: Subject::Submission(Uuid::nil()),
            issuer: Thumbprint(hash),
            content_type: "",
            payload_digest: hash,
            payload: StoredPayload::Public(Vec::new()),
            preconditions: Vec::new(),
            effects: Vec::new(),
        };
        let (sender, mut queue) = mpsc::channel(293);
        while sender.try_send(Waiting::new(vec![candidate.clone(); 7]).0).is_ok() {}
        drop(sender);
        let (mut sizes, mut left_over) = (Vec::<usize>::new(), None);
        while let Some(batch) = next_batch(&mut queue, &mut left_over).await {
            sizes.push(batch.iter().map(|group| group.candidates.len()).sum());
        }
        assert_eq!(sizes, [1022, 1022, 7]);
    }
}
