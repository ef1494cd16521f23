//! Keeps the ledger, the guard and every signed head on one history.
//!
//! A head is signed only after it is proved to extend the guard's, since comparing sizes would let a restored database
//! fork the log, and after the guard has moved to it by compare-and-swap. Any node may do that for any committed head.
//! A ledger that lacks an acknowledged head stops the log, and so does one that a rival process has extended.

use std::{
    sync::{
        Arc, Mutex, OnceLock, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use attestry_platform::keys::SignError;
use attestry_proof::{
    log::{tile::consistency_tiles, tree::verify_consistency},
    size::{LeafIndex, TreeSize},
};
use attestry_store::{
    fence::Anchor,
    ledger::{Head, StoreError},
};
use futures_util::future::BoxFuture;

use super::{
    Log, LogError, Shared, Stopped,
    guard::{Guard, GuardError},
    publisher,
};

/// How long a new connection to a known database server waits for the guard.
const OPTIONAL_READ_MAX: Duration = Duration::from_secs(1);

/// How long after a signature a batch is committed without testing the key service first.
const SIGNER_TRUSTED_FOR: Duration = Duration::from_millis(250);

/// Why a process can no longer answer for its ledger. Nothing may be served then.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Divergence {
    /// The ledger lacks an acknowledged head.
    Lost,
    /// Another process wrote to a ledger that this one had to itself.
    Superseded,
    /// Another process continues the log in its replica.
    TakenOver,
}

impl Divergence {
    /// The cause, in fixed words that anyone may read.
    #[must_use]
    pub const fn summary(self) -> &'static str {
        match self {
            Self::Lost => {
                "the log has stopped: the database lacks acknowledged entries (a rollback or fork)"
            }
            Self::Superseded => {
                "the log has stopped: another Attestry process has written to the database"
            }
            Self::TakenOver => {
                "the log has stopped: another Attestry process has taken over the replica"
            }
        }
    }
}

/// What this node knows of the guard and the ledger.
#[derive(Default)]
pub(super) struct History {
    /// A head that the guard holds or has held.
    recorded: tokio::sync::Mutex<Option<Head>>,
    /// Whether the last call of the guard failed.
    is_guard_failing: AtomicBool,
    /// When the receipt key last signed, unless a later attempt has failed.
    signed_at: Mutex<Option<Instant>>,
    /// Set once this process and the ledger have diverged.
    divergence: OnceLock<Divergence>,
    /// Held by the thread that probes the guard, so that a guard that hangs ties up only one.
    probing: Arc<tokio::sync::Mutex<()>>,
}

impl History {
    pub(super) fn note_signer(&self, works: bool) {
        *self.signed_at.lock().unwrap_or_else(PoisonError::into_inner) = works.then(Instant::now);
    }

    fn has_just_signed(&self) -> bool {
        let signed_at = *self.signed_at.lock().unwrap_or_else(PoisonError::into_inner);
        signed_at.is_some_and(|at| at.elapsed() < SIGNER_TRUSTED_FOR)
    }
}

#[doc(hidden)]
impl Log {
    /// Checks that each key in a key service signs.
    ///
    /// # Errors
    /// What the key service reported.
    pub async fn probe_signers(&self) -> Result<(), SignError> {
        for (_, signer) in self.shared.signers.named() {
            if signer.is_external() {
                signer.sign_async(attestry_platform::keys::external::PROBE).await?;
            }
        }
        Ok(())
    }

    /// Checks that a key service with the signing keys answers, unless it has just done so.
    ///
    /// # Errors
    /// What the key service reported.
    pub async fn require_signer(&self) -> Result<(), SignError> {
        self.shared.require_signer().await
    }

    /// Checks that nothing is known to keep the log from committing an entry.
    ///
    /// # Errors
    /// As [`Log::append`].
    pub async fn require_writable(&self) -> Result<(), LogError> {
        self.shared.refuse_if_stopped()?;
        self.shared.require_guard().await
    }

    /// Acknowledges and publishes a head that the ledger holds, whichever node committed it.
    ///
    /// # Errors
    /// [`LogError::NotCommitted`] if the guard is out of reach, or as [`Log::verify_ledger`].
    pub async fn follow(&self, committed: Head) -> Result<(), LogError> {
        self.shared.follow(committed).await?;
        if committed != self.head() {
            self.verify_ledger().await?;
        }
        // At once: a client must never get an older checkpoint than another node gave it.
        Ok(publisher::publish(&self.shared, &self.checkpoints)?)
    }

    /// The acknowledged head, brought up to date first if it has fewer than `size` entries.
    ///
    /// # Errors
    /// As [`Log::follow`].
    pub async fn head_reaching(&self, size: TreeSize) -> Result<Head, LogError> {
        if self.may_lag()
            && self.head().size < size
            && let Some(committed) = self.shared.ledger.head().await?
        {
            Box::pin(self.shared.follow(committed)).await?;
        }
        Ok(self.head())
    }

    /// Checks that the ledger still has every acknowledged entry, and stops the log if it does not.
    ///
    /// # Errors
    /// [`LogError::Stopped`], or a failing store.
    pub async fn verify_ledger(&self) -> Result<(), LogError> {
        self.refuse_if_lost()?;
        self.shared.require_in_ledger(self.head()).await
    }

    /// Whether the log stopped because it has diverged from the ledger. Nothing in it may be served then.
    #[must_use]
    pub fn is_history_lost(&self) -> bool {
        self.divergence().is_some()
    }

    /// How the log has diverged from the ledger, if it has.
    #[must_use]
    pub fn divergence(&self) -> Option<Divergence> {
        self.shared.history.divergence.get().copied()
    }

    /// Does no I/O.
    ///
    /// # Errors
    /// [`LogError::Stopped`] if [`Log::is_history_lost`].
    pub fn refuse_if_lost(&self) -> Result<(), LogError> {
        if self.is_history_lost() { Err(self.shared.stop_reason().into()) } else { Ok(()) }
    }

    /// Whether the ledger can get ahead of the acknowledged head, through another node or an outage that the log survives.
    /// [`Log::reconcile`] should then be called regularly.
    #[must_use]
    pub fn may_lag(&self) -> bool {
        self.shared.guard.is_shared()
            || self.shared.ledger.replica().is_some()
            || self.shared.signers.receipt.is_external()
    }

    /// Checks the ledger against a shared guard's present head, and acknowledges a batch that an outage of the guard,
    /// the replica or the key service left unacknowledged.
    ///
    /// # Errors
    /// As [`Log::follow`].
    pub async fn reconcile(&self) -> Result<(), LogError> {
        self.refuse_if_lost()?;
        if self.shared.guard.is_shared()
            && let Some(recorded) = self.shared.read_guard(Some(self.head())).await?
        {
            self.shared.require_in_ledger(recorded).await?;
        }
        match self.shared.ledger.head().await? {
            Some(committed) => self.follow(committed).await,
            None => Ok(()),
        }
    }

    /// Checks that the guard answers and, if it is local or `with_write` is set, that it accepts a write.
    ///
    /// # Errors
    /// What the guard reported.
    pub async fn probe_guard(&self, with_write: bool) -> Result<(), String> {
        let probing = Arc::clone(&self.shared.history.probing).lock_owned().await;
        let guard = Arc::clone(&self.shared.guard);
        off_thread(move || {
            let _probing = probing;
            if with_write || !guard.is_shared() { guard.probe() } else { guard.read().map(drop) }
        })
        .await
    }
}

impl Shared {
    async fn follow(&self, committed: Head) -> Result<(), LogError> {
        if committed.size > self.acknowledged().head.size {
            self.refuse_if_stopped()?;
            self.advance_guard(committed, None).await?;
            self.sign(committed)?;
        }
        Ok(())
    }

    /// Without this, the first write of an outage would be committed and then reported as failed.
    async fn require_signer(&self) -> Result<(), SignError> {
        if self.signers.receipt.is_external() && !self.history.has_just_signed() {
            self.signers.receipt.sign_async(attestry_platform::keys::external::PROBE).await?;
            self.history.note_signer(true);
        }
        Ok(())
    }

    /// After a failure, nothing more is committed until the guard, the replica and the key service answer again.
    pub(super) async fn require_guard(&self) -> Result<(), LogError> {
        self.require_signer().await?;
        if let Some(replica) = self.ledger.replica() {
            replica.require_available()?;
        }
        if self.history.is_guard_failing.load(Ordering::Relaxed) {
            self.ask_guard(|guard| guard.read()).await?;
        }
        Ok(())
    }

    /// Returns once any replica has `head`, and the guard holds it or a head that extends it. `base` is the head from
    /// which this process grew `head`, which spares the proof. Without one, the guard is read first: another node has probably moved it.
    pub(super) async fn advance_guard(
        &self,
        head: Head,
        base: Option<Head>,
    ) -> Result<(), LogError> {
        if let Some(replica) = self.ledger.replica() {
            // A guard in a bucket exposes a replica that lost its end. A local one may be lost with the machine.
            if self.guard.is_shared() {
                replica.flush().await?;
            } else {
                replica.flush_and_mark().await?;
            }
        }
        let mut known = self.history.recorded.lock().await;
        let mut is_outdated = known.is_none_or(|known| base.is_none() && known.size < head.size);
        loop {
            if is_outdated {
                *known = self.read_guard(*known).await?;
            }
            let from = *known;
            if let Some(from) = from {
                if base != Some(from) && !self.is_one_history(from, head).await? {
                    return Err(self.lose(from.size, head.size).into());
                }
                if from.size > head.size || from == head && self.guard.is_shared() {
                    return Ok(());
                }
            }
            if base.is_none() && from != Some(head) {
                self.await_standbys().await?;
            }
            if self.ask_guard(move |guard| guard.advance(from, head)).await? {
                *known = Some(head);
                return Ok(());
            }
            is_outdated = true;
        }
    }

    /// PostgreSQL shows a commit that its synchronous standby lacks if the wait was cut short, as by a restart. A later
    /// commit returns only once the standby has both.
    async fn await_standbys(&self) -> Result<(), StoreError> {
        match self.ledger.fence() {
            Some(fence) if fence.can_lose_claim() => self.ledger.probe_write(&[]).await,
            _ => Ok(()),
        }
    }

    /// The guard's head. Stops the log if it is smaller than one that the guard `held` before.
    async fn read_guard(&self, held: Option<Head>) -> Result<Option<Head>, LogError> {
        let found = self.ask_guard(|guard| guard.read()).await?;
        if found.map(|it| it.size) < held.map(|it| it.size) {
            let reason = "the guard was deleted, replaced by an older copy, or moved to a successor by a restore";
            return Err(self.stop(Stopped::Guard(reason.to_owned())).into());
        }
        Ok(found)
    }

    /// Whether the ledger's tiles prove that one head is a prefix of the other.
    pub(super) async fn is_one_history(&self, one: Head, other: Head) -> Result<bool, LogError> {
        if one.size == other.size {
            return Ok(one == other);
        }
        let (old, new) = if one.size < other.size { (one, other) } else { (other, one) };
        match self.tiles(consistency_tiles(old.size, new.size)?).await {
            Ok(tiles) => Ok(tiles.consistency(old.size, new.size).is_ok_and(|path| {
                verify_consistency(old.size, &old.root, new.size, &new.root, &path).is_ok()
            })),
            Err(LogError::Tiles(_)) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Stops the log unless a batch of the ledger ends in `acknowledged`, which the caller must have read earlier.
    async fn require_in_ledger(&self, acknowledged: Head) -> Result<(), LogError> {
        let stored = self.ledger.head().await?;
        if stored == Some(acknowledged) {
            return Ok(());
        }
        let size = stored.map_or(TreeSize(0), |head| head.size);
        if size > acknowledged.size {
            let batch =
                self.ledger.batch_of(LeafIndex(acknowledged.size.0.saturating_sub(1))).await?;
            if batch.is_some_and(|it| Head { size: it.size, root: it.root } == acknowledged) {
                return Ok(());
            }
        }
        Err(self.lose(acknowledged.size, size).into())
    }

    fn lose(&self, acknowledged: TreeSize, stored: TreeSize) -> Stopped {
        let finding = if stored < acknowledged {
            format!(
                "rollback: {acknowledged} entries were acknowledged, but the database holds {stored}"
            )
        } else {
            format!(
                "fork: the database does not have the acknowledged root for {acknowledged} entries"
            )
        };
        let reason = format!(
            "{finding}. Nothing more is served. Restart on a database that has every entry, or \
             continue under a new origin with `attestry restore`"
        );
        self.diverge(Divergence::Lost, reason)
    }

    fn diverge(&self, divergence: Divergence, reason: String) -> Stopped {
        if self.history.divergence.get().is_some() {
            return self.stop_reason();
        }
        let stopped = self.stop(Stopped::Guard(reason));
        let _set_before = self.history.divergence.set(divergence);
        stopped
    }

    /// A local guard is called in place, which blocks: outside the sequencer's own threads, that happens only while
    /// opening and catching up. Its failure stops the log, because what is on its disk is then unknown.
    async fn ask_guard<T: Send + 'static>(
        &self,
        ask: impl FnOnce(&dyn Guard) -> Result<T, GuardError> + Send + 'static,
    ) -> Result<T, LogError> {
        if !self.guard.is_shared() {
            let answer = ask(&*self.guard);
            return answer.map_err(|error| self.stop(Stopped::Guard(error.to_string())).into());
        }
        let guard = Arc::clone(&self.guard);
        let answer = off_thread(move || ask(&*guard)).await;
        self.history.is_guard_failing.store(answer.is_err(), Ordering::Relaxed);
        answer.map_err(|reason| {
            tracing::warn!(reason, "no entries are acknowledged until the guard answers");
            LogError::NotCommitted(reason)
        })
    }
}

async fn off_thread<T: Send + 'static>(
    call: impl FnOnce() -> Result<T, GuardError> + Send + 'static,
) -> Result<T, String> {
    match tokio::task::spawn_blocking(call).await {
        Ok(answer) => answer.map_err(|error| error.to_string()),
        Err(error) => Err(error.to_string()),
    }
}

impl Anchor for Shared {
    fn acknowledged_here(&self) -> Head {
        self.acknowledged().head
    }

    /// It must not lock [`History::recorded`], whose holder may be waiting for this very connection.
    fn acknowledged_anywhere(&self, is_new_server: bool) -> BoxFuture<'_, Result<Head, String>> {
        Box::pin(async move {
            let is_failing = self.history.is_guard_failing.load(Ordering::Relaxed);
            let read = self.ask_guard(|guard| guard.read());
            let recorded = if !self.guard.is_shared() {
                None
            } else if is_new_server {
                read.await.map_err(|error| error.to_string())?
            } else if is_failing {
                // An outage of the guard alone must not end all reads.
                None
            } else {
                tokio::time::timeout(OPTIONAL_READ_MAX, read)
                    .await
                    .ok()
                    .and_then(Result::ok)
                    .flatten()
            };
            let here = self.acknowledged_here();
            Ok(recorded.filter(|it| it.size > here.size).unwrap_or(here))
        })
    }

    fn lost(&self, acknowledged: TreeSize, stored: TreeSize) {
        self.lose(acknowledged, stored);
    }

    fn taken_over(&self) {
        let reason = "the log was restored or continued elsewhere from its replica. This process serves nothing more";
        self.diverge(Divergence::TakenOver, reason.to_owned());
    }

    fn superseded(&self, stored: TreeSize) {
        let reason = format!(
            "another Attestry process extended the log from {} to {stored} entries while this one was \
             disconnected from the database. This process serves nothing more. Keep the other one, or \
             stop it and restart this one",
            self.acknowledged_here().size
        );
        self.diverge(Divergence::Superseded, reason);
    }
}
