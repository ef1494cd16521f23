//! Journals a change before it is made, and cancels its records if it fails, so that no restore applies what was refused.

use attestry_log::LogError;

use super::record::{Cancelled, Safeguard};
use crate::{ServiceError, kernel::Kernel};

/// The records of one attempt at a change. A retry has records of its own, which cancelling these leaves in force.
#[derive(Clone, Copy)]
pub(super) struct Attempt(u64);

impl Kernel {
    /// Journals `records`, and then makes a change that has no log entry.
    pub(crate) async fn journaled<T>(
        &self,
        records: Option<Safeguard>,
        change: impl Future<Output = Result<T, impl Into<ServiceError>>>,
    ) -> Result<T, ServiceError> {
        let attempt = self.begin_attempt(records.as_slice()).await?;
        let changed = change.await.map_err(Into::into);
        if changed.is_err() {
            self.cancel(attempt);
        }
        changed
    }

    /// Writes the records, if there are any. During a known outage, it fails before that.
    pub(super) async fn begin_attempt(
        &self,
        records: &[Safeguard],
    ) -> Result<Option<Attempt>, LogError> {
        if records.is_empty() {
            return Ok(None);
        }
        Box::pin(self.log.require_writable()).await?;
        // Small enough for any JSON reader to keep it exact.
        let id = u64::from_be_bytes(self.random()) >> 11;
        Safeguard::append_attempt(self.log.journal(), id, records).map_err(not_journaled)?;
        Ok(Some(Attempt(id)))
    }

    pub(super) fn cancel(&self, attempt: Option<Attempt>) {
        let cancelled = attempt.map(|Attempt(cancels)| Safeguard::Cancelled(Cancelled { cancels }));
        self.journal_refusals(cancelled.as_slice());
    }

    pub(super) fn journal_refusals(&self, records: &[Safeguard]) {
        if let Err(error) = Safeguard::append_to(self.log.journal(), records) {
            tracing::warn!(%error, "a refusal could not be journaled");
        }
    }
}

pub(super) fn not_journaled(error: impl std::fmt::Display) -> LogError {
    tracing::error!(%error, "a change was refused because it could not be journaled");
    LogError::NotCommitted(error.to_string())
}
