//! Keeps submissions that fail in every round, such as damaged ones, from filling a job's page.

use std::collections::{HashSet, VecDeque};

use uuid::Uuid;

use super::status::left_for_later;
use crate::{
    ServiceError,
    kernel::{parallel::in_parallel_sets, sync::Mutex},
};

/// Submissions in one round.
const PAGE: u32 = 256;

/// The submissions whose last attempt failed, the longest waiting first.
pub(super) struct Retries(Mutex<VecDeque<Uuid>>);

impl Retries {
    pub(super) fn new() -> Self {
        Self(Mutex::new(VecDeque::new()))
    }

    /// How many due submissions to read, so that a whole page of them has not failed yet.
    pub(super) fn limit(&self) -> u32 {
        PAGE.saturating_add(self.0.lock().len() as u32)
    }

    /// Works on a page of the due submissions that have not failed, and on a page of those that have. Returns whether
    /// the first page was full.
    pub(super) async fn round<F>(&self, mut due: Vec<Uuid>, work: impl Fn(Uuid) -> F) -> bool
    where
        F: Future<Output = Result<(), ServiceError>> + Send + 'static,
    {
        let (page, is_behind) = (PAGE as usize, self.keep_first_attempts(&mut due));
        due.extend(self.0.lock().iter().take(page));
        let attempts = Vec::from_iter(due.iter().copied().map(work));
        let Ok(results) = in_parallel_sets(attempts).await else { return false };
        let mut failed = self.0.lock();
        failed.retain(|id| !due.contains(id));
        for (id, result) in due.into_iter().zip(results) {
            failed.extend(result.is_err().then_some(id));
            left_for_later(id, result);
        }
        is_behind
    }

    fn keep_first_attempts(&self, due: &mut Vec<Uuid>) -> bool {
        let failed: HashSet<Uuid> = self.0.lock().iter().copied().collect();
        due.retain(|id| !failed.contains(id));
        due.truncate(PAGE as usize);
        due.len() == PAGE as usize
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[tokio::test]
    async fn pages_of_failures_delay_neither_other_work_nor_a_repaired_submission() {
        let (retries, due) = (Retries::new(), Mutex::new(BTreeSet::from_iter(0..768)));
        let round = async |damaged: u128| {
            let limit = retries.limit() as usize;
            let page = due.lock().iter().take(limit).copied().map(Uuid::from_u128).collect();
            let work = |id: Uuid| {
                let is_done = id.as_u128() >= damaged && due.lock().remove(&id.as_u128());
                std::future::ready(if is_done { Ok(()) } else { Err(ServiceError::Busy) })
            };
            retries.round(page, work).await
        };
        for is_behind in [true, true, true, false] {
            assert_eq!(round(640).await, is_behind);
        }
        assert_eq!(*due.lock(), BTreeSet::from_iter(0..640));
        for _ in 0..3 {
            assert!(!round(512).await);
        }
        assert_eq!(*due.lock(), BTreeSet::from_iter(0..512));
    }
}
