//! Trusted time: checkpoints stamped by an authority, as the log grows.
//!
//! A token bounds everything under its checkpoint from above: it existed by then. Nothing here can
//! disturb the log, which knows of none of it.

use attestry_connectors::timestamp::{Authority, AuthorityError};
use attestry_export::TimeBound;
use attestry_log::Published;
use attestry_proof::{
    hash::Hash,
    payload::fields::Timestamp,
    size::{LeafIndex, TreeSize},
};
use attestry_store::transparency::timestamps::TimestampRecord;

use super::TransparencyService;
use crate::{ServiceError, boxed, kernel::setback};

/// Seconds from an attempt that failed to the next; each wait after that is twice as long.
const FIRST_WAIT_S: i64 = 60;
/// Longest wait after an attempt that failed.
const LONGEST_WAIT_S: i64 = 3_600;
/// Intervals that an entry may wait for a time stamp before that is an error.
const INTERVALS_MAX: i64 = 3;
/// Seconds that the clocks of the authority and of this machine may be apart without a word.
const CLOCKS_APART_S: i64 = 60;
/// Bytes of a nonce.
const NONCE_BYTES: usize = 16;

/// Attempts that failed since the last one that did not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attempts {
    failed: u32,
    not_before: i64,
}

impl Attempts {
    /// Notes one that failed now. The wait doubles each time, up to `every_s` or an hour.
    pub(crate) fn fail(&mut self, now: i64, every_s: i64) {
        // Six doublings are past the longest wait.
        let wait = (FIRST_WAIT_S << self.failed.min(6)).min(LONGEST_WAIT_S).min(every_s);
        (self.failed, self.not_before) = (self.failed.saturating_add(1), now.saturating_add(wait));
    }

    /// When the next one may come, Unix seconds.
    pub(crate) const fn not_before(&self) -> i64 {
        self.not_before
    }
}

impl TransparencyService {
    /// Has the newest checkpoint stamped if the log has grown since the last one and the time has come.
    ///
    /// # Errors
    /// A failing store. An authority that fails is noted, and asked again later.
    #[boxed]
    pub async fn stamp_due(
        &self,
        authority: &Authority,
        attempts: &mut Attempts,
    ) -> Result<(), ServiceError> {
        let (now, checkpoint) = (self.kernel.now(), self.kernel.log.checkpoint());
        let last = self.kernel.ledger.timestamps().before(TreeSize(u64::MAX), 1).await?.pop();
        let covered = last.as_ref().map_or(TreeSize(0), |last| last.size);
        let waiting_s = self.waiting_since(covered, &checkpoint).await?.map_or(0, |at| now - at);
        metrics::gauge!("attestry_timestamp_waiting_seconds").set(waiting_s.max(0) as f64);
        let every_s = i64::try_from(authority.every().as_secs()).unwrap_or(i64::MAX);
        let due = last.map_or(now, |last| last.stored_at.saturating_add(every_s));
        if checkpoint.head.size <= covered || now < due {
            return Ok(());
        }
        if now < attempts.not_before {
            setback::fail_run();
            return Ok(());
        }
        let outcome = self.stamp(authority, &checkpoint).await?;
        let word = if outcome.is_ok() { "stored" } else { "failed" };
        metrics::counter!("attestry_timestamps_total", "outcome" => word).increment(1);
        match outcome {
            Ok(()) => *attempts = Attempts::default(),
            Err(problem) => {
                attempts.fail(now, every_s);
                setback::fail_run();
                if waiting_s > every_s.saturating_mul(INTERVALS_MAX) {
                    tracing::error!(%problem, waiting_s, "the latest timestamp is too old");
                } else {
                    tracing::warn!(%problem, "the timestamp authority gave no timestamp; will retry");
                }
            }
        }
        Ok(())
    }

    /// When the first entry came that is under the checkpoint and not among those covered, Unix seconds.
    pub(super) async fn waiting_since(
        &self,
        covered: TreeSize,
        checkpoint: &Published,
    ) -> Result<Option<i64>, ServiceError> {
        if checkpoint.head.size <= covered {
            return Ok(None);
        }
        let times = self.kernel.ledger.committed_at(&[LeafIndex(covered.0)]).await?;
        Ok(times.first().copied().flatten().map(|milliseconds| milliseconds.div_euclid(1000)))
    }

    /// Has one checkpoint stamped, and keeps the token if it holds.
    async fn stamp(
        &self,
        authority: &Authority,
        checkpoint: &Published,
    ) -> Result<Result<(), AuthorityError>, ServiceError> {
        let imprint = Hash::of(&checkpoint.note);
        let stamped = match authority.stamp(&imprint, &self.kernel.random::<NONCE_BYTES>()).await {
            Ok(stamped) => stamped,
            Err(problem) => return Ok(Err(problem)),
        };
        let (time, now) = (stamped.stamp.time, self.kernel.now());
        if (time.timestamp() - now).abs() > CLOCKS_APART_S {
            tracing::warn!(authority = %time, here = now, "the timestamp authority's clock differs from this machine's");
        }
        let record = TimestampRecord {
            size: checkpoint.head.size,
            checkpoint: checkpoint.note.clone(),
            existed_by: stamped.stamp.existed_by(),
            authority: stamped.stamp.signer.subject(),
            token: stamped.token,
            stored_at: now,
        };
        self.kernel.ledger.timestamps().keep(&record).await?;
        tracing::info!(size = %record.size, authority = record.authority, "checkpoint timestamped");
        Ok(Ok(()))
    }

    /// For entries in ascending order, the time stamps that first cover them, by size: those that packs
    /// of position `at` have.
    ///
    /// # Errors
    /// A failing store.
    pub(crate) async fn first_timestamps(
        &self,
        entries: &[u64],
        at: TreeSize,
    ) -> Result<Vec<TimestampRecord>, ServiceError> {
        let mut found: Vec<TimestampRecord> = Vec::new();
        for entry in entries {
            if found.last().is_some_and(|last| *entry < last.size.0) {
                continue;
            }
            match self.kernel.ledger.timestamps().covering(LeafIndex(*entry), at).await? {
                Some(record) => found.push(record),
                None => break,
            }
        }
        Ok(found)
    }
}

/// What a time stamp comes to.
///
/// # Errors
/// [`ServiceError::Malformed`] for a time that no calendar has.
pub fn time_bound(record: &TimestampRecord) -> Result<TimeBound, ServiceError> {
    let existed_by = Timestamp::from_unix_seconds(record.existed_by);
    let existed_by = existed_by.ok_or(ServiceError::Malformed {
        what: "timestamp",
        reason: "it states a time outside the years 0 to 9999".into(),
    })?;
    Ok(TimeBound { size: record.size.0, existed_by, authority: record.authority.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_grow_to_an_hour_and_never_beyond_the_interval() {
        let waits = |every_s| {
            let mut attempts = Attempts::default();
            let wait = |_| {
                attempts.fail(0, every_s);
                attempts.not_before
            };
            (0..8).map(wait).collect::<Vec<_>>()
        };
        assert_eq!(waits(86_400), [60, 120, 240, 480, 960, 1_920, 3_600, 3_600]);
        assert_eq!(waits(300), [60, 120, 240, 300, 300, 300, 300, 300]);
        assert_eq!(waits(1), [1; 8]);
    }
}
