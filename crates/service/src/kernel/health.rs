//! The stores that the service depends on, and the state of their health checks.
//!
//! A check normally only reads. After a request or a job has failed it writes too, until a write succeeds: a full disk
//! or a missing permission shows in no other way.

use std::{
    error::Error as _,
    sync::atomic::{AtomicBool, Ordering},
    time::{Duration, Instant},
};

pub use attestry_api::server::dependency::Dependency;
use attestry_api::server::dependency::Outage;
use attestry_log::journal::JournalError;
use attestry_store::ledger::StoreError;
use attestry_vault::KeysError;

use crate::ServiceError;

/// A dependency that takes longer counts as failing.
const ANSWER_MAX: Duration = Duration::from_secs(3);
/// How long a remote store's success is reused. Anyone can ask for the health, and requests to a bucket cost money.
const REUSED_FOR: Duration = Duration::from_secs(1);

impl Outage for ServiceError {
    fn dependency(&self) -> Option<Dependency> {
        match self {
            Self::Store(error) => {
                behind_cipher(error).or(error.is_unavailable().then_some(Dependency::Database))
            }
            Self::Files(error) => error.is_unavailable().then_some(Dependency::Database),
            Self::Journal(JournalError::Io { .. }) => Some(Dependency::Guard),
            Self::Sign(_) => Some(Dependency::KeyService),
            Self::Vault(error) => Dependency::behind_vault(error),
            _ => None,
        }
    }
}

/// The ledger encrypts some columns, and reports a failure to get their key as its own outage.
fn behind_cipher(error: &StoreError) -> Option<Dependency> {
    let mut causes = std::iter::successors(error.source(), |&cause| cause.source());
    let cause = causes.find_map(|cause| cause.downcast_ref::<std::io::Error>()?.get_ref())?;
    match cause.downcast_ref::<KeysError>() {
        Some(error) => ServiceError::is_outage(error).then_some(Dependency::KeyService),
        None => Dependency::behind_vault(cause.downcast_ref()?),
    }
}

/// The checks of all dependencies, in the order of [`Dependency::ALL`].
#[derive(Default)]
pub(crate) struct Health([Check; Dependency::ALL.len()]);

#[derive(Default)]
struct Check {
    must_write: AtomicBool,
    /// When the last probe ended, and whether it passed. Held during a probe, so that callers share one.
    last: tokio::sync::Mutex<Option<(Instant, bool)>>,
}

impl Health {
    /// Makes the next checks write.
    pub(crate) fn suspect_all(&self) {
        self.0.iter().for_each(|check| check.must_write.store(true, Ordering::SeqCst));
    }

    /// Whether a dependency works. `probe` is told whether to write.
    pub(crate) async fn check<F: Future<Output = Result<(), String>>>(
        &self,
        dependency: Dependency,
        probe: impl FnOnce(bool) -> F,
    ) -> bool {
        let (check, asked_at) = (&self.0[dependency as usize], Instant::now());
        let mut last = check.last.lock().await;
        let must_write = check.must_write.load(Ordering::SeqCst);
        let is_reusable = !must_write
            && !matches!(dependency, Dependency::Disk | Dependency::Database | Dependency::Replica);
        if let Some((at, is_up)) = *last
            && (at > asked_at && !(is_up && must_write) || is_reusable && at.elapsed() < REUSED_FOR)
        {
            return is_up;
        }
        let outcome = tokio::time::timeout(ANSWER_MAX, probe(must_write)).await;
        let outcome = outcome.unwrap_or_else(|_| Err("no answer in time".to_owned()));
        if let Err(reason) = &outcome {
            tracing::error!(dependency = dependency.label(), reason, "a health check failed");
        }
        if must_write || outcome.is_err() {
            check.must_write.store(outcome.is_err(), Ordering::SeqCst);
        }
        *last = Some((Instant::now(), outcome.is_ok()));
        outcome.is_ok()
    }
}

impl super::Kernel {
    /// Returns once the replica, if there is one, has every commit so far. Call it before sending a message: the message
    /// may report those commits, and could not be marked as sent during an outage.
    pub(crate) async fn replicated(&self) -> Result<(), StoreError> {
        let Some(replica) = self.ledger.replica() else { return Ok(()) };
        replica.require_available()?;
        Ok(replica.flush().await?)
    }
}
