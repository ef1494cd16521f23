//! The scan job: which submission is scanned when.

use std::{
    collections::{HashMap, VecDeque},
    time::{Duration, Instant},
};

use attestry_store::ledger::SubmissionRecord;
use futures_util::{StreamExt as _, stream::FuturesUnordered};
use tokio::sync::Semaphore;
use uuid::Uuid;

use super::{IntakeService, reader::at_once};
use crate::{ServiceError, kernel::setback};

/// Submissions in one query.
pub(super) const PAGE: u32 = 100;
/// How long a submission is skipped after its scan failed.
const AFTER_FAILURE: Duration = Duration::from_secs(60);
/// Time between two looks for new work while scans are running.
const POLL: Duration = Duration::from_millis(200);
/// Of submissions with more bytes, one is scanned at a time.
const LARGE_BYTES: u64 = 32 << 20;

impl IntakeService {
    /// Scans until nothing is due, several submissions at once. One whose scan failed is noted in `failed` and skipped
    /// for a while.
    pub(crate) async fn scan_all(
        &self,
        failed: &mut HashMap<Uuid, Instant>,
    ) -> Result<(), ServiceError> {
        let (slots, large) = (at_once(), Semaphore::new(1));
        let (mut scans, mut waiting) = (FuturesUnordered::new(), VecDeque::new());
        // Those that are running, and those that ended a moment ago: another node may have them.
        let mut begun: HashMap<Uuid, Option<Instant>> = HashMap::new();
        loop {
            let mut ended = Vec::new();
            if waiting.is_empty() && scans.len() < slots {
                failed.retain(|_, at| at.elapsed() < AFTER_FAILURE);
                begun.retain(|_, ended| ended.is_none_or(|at| at.elapsed() < POLL));
                let mut listing = Box::pin(self.unscanned(begun.len() + failed.len()));
                // The scans go on meanwhile: they may hold the connections that it waits for.
                let listed = loop {
                    tokio::select! {
                        listed = &mut listing => break listed?,
                        Some(one) = scans.next() => ended.push(one),
                    }
                };
                waiting.extend(listed);
                waiting.retain(|it| !begun.contains_key(&it.id) && !failed.contains_key(&it.id));
            }
            if self.kernel.is_closing() {
                waiting.clear();
            }
            while scans.len() < slots
                && let Some(record) = waiting.pop_front()
            {
                begun.insert(record.id, None);
                let large = &large;
                scans.push(Box::pin(async move { (record.id, self.take(&record, large).await) }));
            }
            if ended.is_empty() {
                match tokio::time::timeout(POLL, scans.next()).await {
                    Ok(None) => return Ok(()),
                    Ok(one) => ended.extend(one),
                    Err(_) => {}
                }
            }
            for (submission, outcome) in ended {
                begun.insert(submission, Some(Instant::now()));
                if let Err(error) = outcome {
                    setback::note(
                        format_args!("the scan of submission {submission} failed"),
                        &error,
                    );
                    failed.insert(submission, Instant::now());
                }
            }
        }
    }

    /// A page of what is due, and so many more: skipped submissions must not crowd others out.
    async fn unscanned(&self, skipped: usize) -> Result<Vec<SubmissionRecord>, ServiceError> {
        if !self.kernel.policies().has_scan_rules() {
            return Ok(Vec::new());
        }
        let limit = PAGE.saturating_add(u32::try_from(skipped).unwrap_or(u32::MAX));
        Ok(self.kernel.ledger.people().submissions_unscanned(limit).await?)
    }

    /// Scans a submission, unless it has to wait for a large one, or another node has it.
    async fn take(&self, listed: &SubmissionRecord, large: &Semaphore) -> Result<(), ServiceError> {
        let lists = self.kernel.ledger.manifests_of(listed.id).await?;
        let is_large = lists.iter().any(|list| list.bytes > LARGE_BYTES);
        let Ok(_turn) = large.try_acquire_many(is_large.into()) else { return Ok(()) };
        let scan = async {
            // It may have been scanned, reviewed or withdrawn since it was listed.
            let record = self.kernel.ledger.submission(listed.id).await?;
            match record.filter(|it| it.scan == listed.scan && !it.lifecycle().is_final()) {
                Some(record) => self.scan(&record, false).await,
                None => Ok(()),
            }
        };
        self.kernel.unless_taken(&format!("scan:{}", listed.id), Box::pin(scan)).await
    }
}
