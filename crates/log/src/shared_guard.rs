//! Acknowledging heads through a guard that several nodes write.
//!
//! Any node may acknowledge any committed head. It first proves that this head and the guard's are one history, since
//! comparing sizes would let a restored database fork the log, and then moves the guard by compare-and-swap.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use attestry_proof::{
    log::{tile::consistency_tiles, tree::verify_consistency},
    size::TreeSize,
};
use attestry_store::ledger::Head;

use super::{
    Log, LogError, Shared, Stopped,
    guard::{Guard, GuardError},
    publisher,
};

/// What this node knows of the guard.
#[derive(Default)]
pub(super) struct Guarded {
    /// A head that the guard holds or has held.
    head: tokio::sync::Mutex<Option<Head>>,
    /// Whether the last call failed.
    is_failing: AtomicBool,
}

impl Log {
    /// Acknowledges and publishes a head that the ledger holds, whichever node committed it.
    ///
    /// # Errors
    /// [`LogError::NotCommitted`] if the guard is out of reach, or a failing store or signer.
    #[doc(hidden)]
    pub async fn follow(&self, committed: Head) -> Result<(), LogError> {
        self.shared.follow(committed).await?;
        // At once: a client must never get an older checkpoint than another node gave it.
        Ok(publisher::publish(&self.shared, &self.checkpoints)?)
    }

    /// The acknowledged head, brought up to date first if it has fewer than `size` entries.
    ///
    /// # Errors
    /// As [`Log::follow`].
    #[doc(hidden)]
    pub async fn head_reaching(&self, size: TreeSize) -> Result<Head, LogError> {
        if self.shared.guard.is_shared()
            && self.head().size < size
            && let Some(committed) = self.shared.ledger.head().await?
        {
            Box::pin(self.shared.follow(committed)).await?;
        }
        Ok(self.head())
    }
}

impl Shared {
    async fn follow(&self, committed: Head) -> Result<(), LogError> {
        if committed.size > self.acknowledged().head.size {
            self.refuse_if_stopped()?;
            self.advance_guard(committed, true).await?;
            self.sign(committed)?;
        }
        Ok(())
    }

    /// After a failure, nothing more is committed until the guard answers again.
    pub(super) async fn require_guard(&self) -> Result<(), LogError> {
        if self.guarded.is_failing.load(Ordering::Relaxed) {
            self.ask_guard(|guard| guard.read()).await?;
        }
        Ok(())
    }

    /// Returns once the guard holds `head` or a head that extends it. Reading first pays when another node has
    /// probably stored it already.
    pub(super) async fn advance_guard(&self, head: Head, read_first: bool) -> Result<(), LogError> {
        let mut known = self.guarded.head.lock().await;
        let mut is_outdated = known.is_none_or(|known| read_first && known.size < head.size);
        loop {
            if is_outdated {
                let found = self.ask_guard(|guard| guard.read()).await?;
                if found.map(|it| it.size) < known.map(|it| it.size) {
                    return Err(self.contradicted("it was deleted or replaced by an older copy"));
                }
                *known = found;
            }
            let from = *known;
            if let Some(from) = from {
                self.require_one_history(from, head).await?;
                if from.size >= head.size {
                    return Ok(());
                }
            }
            if self.ask_guard(move |guard| guard.advance(from, head)).await? {
                *known = Some(head);
                return Ok(());
            }
            is_outdated = true;
        }
    }

    async fn require_one_history(&self, one: Head, other: Head) -> Result<(), LogError> {
        if one == other {
            return Ok(());
        }
        let (old, new) = if one.size <= other.size { (one, other) } else { (other, one) };
        let is_consistent = match self.tiles(consistency_tiles(old.size, new.size)?).await {
            Ok(tiles) => tiles.consistency(old.size, new.size).is_ok_and(|path| {
                verify_consistency(old.size, &old.root, new.size, &new.root, &path).is_ok()
            }),
            Err(LogError::Tiles(_)) => false,
            Err(error) => return Err(error),
        };
        if is_consistent {
            return Ok(());
        }
        Err(self
            .contradicted("the database has lost acknowledged entries, or holds another history"))
    }

    fn contradicted(&self, reason: &str) -> LogError {
        self.stop(Stopped::Guard(reason.to_owned())).into()
    }

    async fn ask_guard<T: Send + 'static>(
        &self,
        ask: impl FnOnce(&dyn Guard) -> Result<T, GuardError> + Send + 'static,
    ) -> Result<T, LogError> {
        let guard = Arc::clone(&self.guard);
        let answer = match tokio::task::spawn_blocking(move || ask(&*guard)).await {
            Ok(answer) => answer.map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        };
        self.guarded.is_failing.store(answer.is_err(), Ordering::Relaxed);
        answer.map_err(|reason| {
            tracing::warn!(reason, "no entries are acknowledged until the guard answers");
            LogError::NotCommitted(reason)
        })
    }
}
