//! The append-only log: the only writer of the tree.
//!
//! Order of a batch, and what a crash between two steps means:
//! 1. the ledger commits entries, payloads, tiles and head in one transaction (before: nothing
//!    happened);
//! 2. the guard records the head, if that extends the one it holds (before: the batch is there but
//!    nobody was told; recovery records it);
//! 3. the root is signed and every waiter gets its receipt (before: a client asks again and gets
//!    the same position).

#![forbid(unsafe_code)]

pub mod fsck;
pub mod guard;
mod history;
pub mod journal;
pub mod lineage;
mod lock;
mod open;
mod proofs;
mod publisher;
mod sequencer;
mod tile_cache;
#[doc(hidden)]
pub mod witness;

use std::sync::{Arc, RwLock};

use attestry_platform::{
    clock::Clock,
    entropy::Entropy,
    keys::{LogSigners, SignError},
    thread::OwnThread,
};
use attestry_proof::{
    cose::receipt::{ReceiptHeader, RootSignature, UnsignedReceipt},
    log::{note::VerifierKey, tile::TileError, tree::ProofError},
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{AppendError, Candidate, Head, Ledger, Precondition, StoreError};
use tokio::{
    sync::{mpsc, watch},
    task::JoinHandle,
};

use crate::guard::Guard;

#[doc(hidden)]
pub use self::history::Divergence;
pub use self::{
    open::{Open, OpenError},
    proofs::Snapshot,
    publisher::Published,
};

/// Appends that may wait for a batch; beyond it callers wait for room.
const QUEUE_ENTRIES: usize = 4096;

/// A running log.
pub struct Log {
    shared: Arc<Shared>,
    queue: mpsc::Sender<sequencer::Waiting>,
    checkpoints: watch::Sender<Arc<Published>>,
    sequencer: OwnThread,
    publisher: JoinHandle<()>,
}

/// What the sequencer, the publisher and the readers have in common.
struct Shared {
    origin: String,
    note_key: VerifierKey,
    ledger: Arc<dyn Ledger>,
    guard: Arc<dyn Guard>,
    history: history::History,
    tile_cache: tile_cache::TileCache,
    lineage: attestry_proof::payload::succession::Lineage,
    signers: LogSigners,
    clock: Arc<dyn Clock>,
    entropy: Arc<dyn Entropy>,
    acknowledged: RwLock<Arc<Acknowledged>>,
    head_changed: watch::Sender<TreeSize>,
    stopped: RwLock<Option<Stopped>>,
}

/// A head that the guard remembers, with the signature that serves all its receipts.
#[derive(Clone)]
struct Acknowledged {
    head: Head,
    signature: Arc<RootSignature>,
}

/// A statement that has its place.
#[derive(Clone, Debug)]
pub struct Logged {
    /// Where it is.
    pub index: LeafIndex,
    /// COSE receipt (RFC 9942) at an acknowledged head.
    pub receipt: Vec<u8>,
    /// Whether this call appended it; otherwise it was there before.
    pub appended: bool,
}

/// Why the log stopped for good; only a restart helps.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Stopped {
    /// A commit had an unknown outcome that could not be settled.
    #[error("the outcome of a commit could not be determined: {0}")]
    UnknownOutcome(String),
    /// The guard failed, or it and the ledger are not on one history.
    #[error("{0}")]
    Guard(String),
    /// The head could not be signed.
    #[error("the head could not be signed: {0}")]
    Signer(String),
    /// The task that gives positions failed.
    #[error("the sequencer failed")]
    Sequencer,
    /// The service is shutting down.
    #[error("the service is shutting down")]
    ShuttingDown,
}

/// Why a statement has no place.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// A fact it was judged on changed meanwhile; judge again.
    #[error("a precondition of the statement changed before it was logged")]
    Stale(Precondition),
    /// Nothing was written; the same call may succeed later.
    #[error("nothing was written, try again: {0}")]
    NotCommitted(String),
    /// The log stopped.
    #[error("the log has stopped: {0}")]
    Stopped(#[from] Stopped),
    /// The ledger could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// Stored tiles do not give the proof.
    #[error("the proof cannot be built from the stored tiles: {0}")]
    Tiles(#[from] TileError),
    /// No such proof exists.
    #[error(transparent)]
    Proof(#[from] ProofError),
    /// The position is not in the log yet.
    #[error("position {index} is beyond the log's {size} entries")]
    Beyond {
        /// Position asked for.
        index: LeafIndex,
        /// Entries there are.
        size: TreeSize,
    },
    /// A key could not sign.
    #[error(transparent)]
    Sign(#[from] SignError),
}

impl Log {
    /// The log's name: origin of its checkpoints, audience of its statements.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.shared.origin
    }

    /// The log's keys.
    #[must_use]
    pub fn signers(&self) -> &LogSigners {
        &self.shared.signers
    }

    /// Waits for a batch that includes the candidate, and returns its receipt.
    ///
    /// # Errors
    /// [`LogError::Stale`] if a precondition failed, [`LogError::NotCommitted`],
    /// [`LogError::Stopped`].
    pub async fn append(&self, candidate: Candidate) -> Result<Logged, LogError> {
        Ok(self.append_all(vec![candidate]).await?.pop().ok_or(Stopped::Sequencer)?)
    }

    /// Appends all of the candidates that are not logged yet, side by side, or none. Each gets the preconditions of all, so
    /// no effect of theirs may invalidate one.
    ///
    /// # Errors
    /// As [`Self::append`].
    #[doc(hidden)]
    pub async fn append_all(
        &self,
        mut candidates: Vec<Candidate>,
    ) -> Result<Vec<Logged>, LogError> {
        let Some((first, others)) = candidates.split_first_mut() else { return Ok(Vec::new()) };
        for precondition in others.iter().flat_map(|other| &other.preconditions) {
            if !first.preconditions.contains(precondition) {
                first.preconditions.push(precondition.clone());
            }
        }
        others.iter_mut().for_each(|other| other.preconditions.clone_from(&first.preconditions));
        self.shared.refuse_if_stopped()?;
        // The members of a set then share a commit.
        attestry_store::sets::regroup().await;
        let mut logged = Vec::with_capacity(candidates.len());
        let (waiting, answer) = sequencer::Waiting::new(candidates);
        self.queue.send(waiting).await.map_err(|_| self.shared.stop_reason())?;
        for placed in answer.await.map_err(|_| self.shared.stop_reason())?? {
            logged.push(self.with_receipt(placed).await?);
        }
        Ok(logged)
    }

    async fn with_receipt(&self, placed: sequencer::Placed) -> Result<Logged, LogError> {
        match placed {
            sequencer::Placed::New { index, growth, signature } => {
                let path = growth
                    .inclusion(index)
                    .ok_or(LogError::Beyond { index, size: growth.edge().size() })?;
                Ok(Logged { index, receipt: signature.receipt(index, &path), appended: true })
            }
            sequencer::Placed::Before { index } => {
                Ok(Logged { index, receipt: self.receipt(index).await?, appended: false })
            }
        }
    }

    /// Finishes what is queued, then stops both tasks and lets go of ledger and guard.
    pub async fn close(self) {
        drop(self.queue);
        self.publisher.abort();
        self.sequencer.ended().await;
        let _aborted = self.publisher.await;
    }

    /// The acknowledged head: every receipt so far is at this size or a smaller one.
    #[must_use]
    pub fn head(&self) -> Head {
        self.shared.acknowledged().head
    }

    /// What must stay destroyed: kept with the guard, outside the database and its backups.
    #[must_use]
    pub fn journal(&self) -> &dyn journal::Journal {
        self.shared.guard.journal()
    }

    /// Why the log stopped, if it did.
    #[must_use]
    pub fn stopped(&self) -> Option<Stopped> {
        self.shared.stopped.read().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }
}

impl Shared {
    fn acknowledged(&self) -> Arc<Acknowledged> {
        Arc::clone(&self.acknowledged.read().unwrap_or_else(std::sync::PoisonError::into_inner))
    }

    fn refuse_if_stopped(&self) -> Result<(), LogError> {
        match &*self.stopped.read().unwrap_or_else(std::sync::PoisonError::into_inner) {
            Some(reason) => Err(reason.clone().into()),
            None => Ok(()),
        }
    }

    fn stop(&self, reason: Stopped) -> Stopped {
        match reason {
            Stopped::ShuttingDown => tracing::debug!("the log is stopping"),
            _ => tracing::error!(%reason, "the log is stopping"),
        }
        let mut stopped = self.stopped.write().unwrap_or_else(std::sync::PoisonError::into_inner);
        stopped.get_or_insert(reason).clone()
    }

    fn stop_reason(&self) -> Stopped {
        let stopped = self.stopped.read().unwrap_or_else(std::sync::PoisonError::into_inner);
        stopped.clone().unwrap_or(Stopped::ShuttingDown)
    }

    /// Steps 2 and 3 of a batch, and of recovery: remember the head, then sign its root. Blocks
    /// until a local guard is on disk, so it is for the sequencer's own thread and for opening.
    async fn acknowledge(
        &self,
        head: Head,
        base: Option<Head>,
    ) -> Result<Arc<Acknowledged>, LogError> {
        self.advance_guard(head, base).await?;
        self.refuse_if_stopped()?;
        metrics::counter!("attestry_guard_writes_total").increment(1);
        self.sign(head)
    }

    /// Signs a head that the guard covers.
    /// An outage of a key service leaves the head for [`Log::reconcile`].
    fn sign(&self, head: Head) -> Result<Arc<Acknowledged>, LogError> {
        let signed = sign_root(&self.signers, &self.origin, head);
        self.history.note_signer(signed.is_ok());
        let signature = signed.map_err(|error| match self.signers.receipt.is_external() {
            true => LogError::Sign(error),
            false => self.stop(Stopped::Signer(error.to_string())).into(),
        })?;
        let acknowledged = Arc::new(Acknowledged { head, signature: Arc::new(signature) });
        let mut newest =
            self.acknowledged.write().unwrap_or_else(std::sync::PoisonError::into_inner);
        if head.size >= newest.head.size {
            *newest = Arc::clone(&acknowledged);
        }
        drop(newest);
        self.head_changed.send_replace(head.size);
        Ok(acknowledged)
    }
}

/// Signs a root for receipts (RFC 9942 §5.2.1): once per tree size.
fn sign_root(signers: &LogSigners, origin: &str, head: Head) -> Result<RootSignature, SignError> {
    let kid = signers.receipt.public_key().thumbprint();
    let header =
        ReceiptHeader { kid, issuer: kid.uri(), origin: origin.to_owned(), size: head.size };
    let unsigned = UnsignedReceipt::new(&header, head.root)
        .map_err(|error| SignError { reason: error.to_string() })?;
    let signature = signers.receipt.sign(&unsigned.to_be_signed())?;
    Ok(unsigned.attach(signature))
}

#[doc(hidden)]
impl From<attestry_store::replica::Outage> for LogError {
    fn from(outage: attestry_store::replica::Outage) -> Self {
        Self::NotCommitted(outage.to_string())
    }
}

impl From<AppendError> for LogError {
    fn from(error: AppendError) -> Self {
        Self::NotCommitted(error.to_string())
    }
}
