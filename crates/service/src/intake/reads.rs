//! When the files of submissions are read for the index, and who waits for that.
//!
//! Each read is a task of its own, so it goes on when a caller stops waiting. Callers take turns to begin reads and to
//! store what was read.

use std::{
    collections::{HashMap, HashSet},
    time::{Duration, Instant},
};

use attestry_store::legal::search::{DueText, TextTerms, Texts};
use attestry_worker::Lane;
use tokio::task::{Id, JoinSet};
use uuid::Uuid;

use super::{IntakeService, reader::at_once, texts::WORDS_MAX};
use crate::{ServiceError, boxed};

/// Time after which a round stores what it has.
const ROUND: Duration = Duration::from_secs(1);
/// How long a round waits for slow reads, if there are no others.
const POLL: Duration = Duration::from_millis(50);
/// Submissions of one round, which share a commit.
const ROUND_SUBMISSIONS: u32 = 64;
/// How long a search waits for files that are not read yet, and how long a clearance decision does.
const SEARCH_WAITS: Duration = Duration::from_secs(3);
const DECISION_WAITS: Duration = Duration::from_secs(10);
/// Holds, erasures and decisions about other submissions do not wait for a read that has taken this long.
const SLOW: Duration = Duration::from_secs(4);
/// With more submissions than this to read, a decision is left for later.
const BACKLOG: u64 = 200;

/// Which reads a caller waits for.
#[derive(Clone, Copy)]
enum Wait {
    All,
    /// None that is slow, or queued behind slow ones.
    UnlessSlow,
    /// No slow read, except that of the submission which is being decided.
    Deciding(Uuid),
}

/// The reads that were begun and are not stored yet.
#[derive(Default)]
pub(super) struct Reads {
    tasks: JoinSet<Result<super::texts::Indexed, ServiceError>>,
    running: HashMap<Id, (DueText, Instant)>,
    done: Vec<(DueText, TextTerms)>,
    /// The phrase filter of each that is done.
    filters: Vec<Vec<u8>>,
}

impl Reads {
    fn has(&self, submission: Uuid) -> bool {
        let (running, done) = (self.running.values(), self.done.iter());
        let mut all = running.map(|(due, _)| due).chain(done.map(|(due, _)| due));
        all.any(|due| due.submission == submission)
    }

    fn slow(&self) -> impl Iterator<Item = Uuid> {
        let slow = self.running.values().filter(|(_, begun)| begun.elapsed() >= SLOW);
        slow.map(|(due, _)| due.submission)
    }

    fn is_full(&self) -> bool {
        let marks = |text: &TextTerms| text.sketches.iter().map(|it| it.marks.len()).sum::<usize>();
        self.done.iter().map(|(_, text)| text.words.len() + marks(text)).sum::<usize>() >= WORDS_MAX
            || self.filters.iter().map(Vec::len).sum::<usize>() >= super::phrases::PAIRS_MAX
    }

    /// Waits for the next read to end; returns whether one did in time.
    async fn collect(&mut self, within: Duration) -> Result<bool, ServiceError> {
        let joined = tokio::time::timeout(within, self.tasks.join_next_with_id()).await;
        let Ok(Some(joined)) = joined else { return Ok(false) };
        let (id, read) = joined.unwrap_or_else(|error| (error.id(), Err(ServiceError::Busy)));
        if let Some((due, _)) = self.running.remove(&id) {
            let (text, filter) = read?;
            self.done.push((due, text));
            self.filters.push(filter);
        }
        Ok(true)
    }
}

impl IntakeService {
    /// Reads files for a moment; returns whether there were any.
    ///
    /// # Errors
    /// A failing store or vault.
    #[boxed]
    pub async fn read_texts(&self) -> Result<bool, ServiceError> {
        self.images.expire(Instant::now());
        self.shared_reads.expire();
        self.workers().retire_idle();
        let texts = self.kernel.ledger.texts();
        let mut reads = self.reads.lock().await;
        let due = texts.due(ROUND_SUBMISSIONS).await?;
        // What was erased during its read is not due any more, and must still be collected.
        let has_work = !(due.is_empty() && reads.running.is_empty() && reads.done.is_empty());
        if has_work {
            self.round(texts, &mut reads, due).await?;
        }
        Ok(has_work)
    }

    async fn round(
        &self,
        texts: &dyn Texts,
        reads: &mut Reads,
        mut due: Vec<DueText>,
    ) -> Result<(), ServiceError> {
        let (reader, slots) = (self.text_reader(Lane::Background)?, at_once());
        due.retain(|it| !reads.has(it.submission));
        let (mut due, started) = (due.into_iter(), Instant::now());
        while started.elapsed() < ROUND && !reads.is_full() {
            while reads.running.len() < slots
                && let Some(next) = due.next()
                && let Some(this) = self.this.upgrade()
            {
                let reader = reader.clone();
                let read = async move { this.text_or_unread(next.submission, reader).await };
                reads.running.insert(reads.tasks.spawn(read).id(), (next, Instant::now()));
            }
            let are_slow = reads.slow().count() == reads.running.len();
            let left = ROUND.saturating_sub(started.elapsed());
            if !reads.collect(if are_slow { POLL } else { left }).await? {
                break;
            }
        }
        if !reads.done.is_empty() {
            texts.keep_texts_with_phrases(&reads.done, &reads.filters).await?;
            reads.filters.clear();
            reads.done.clear();
        }
        Ok(())
    }

    /// Reads every file that is due, however long it takes.
    pub(crate) async fn read_all_texts(&self) -> Result<(), ServiceError> {
        while self.read_texts().await? {}
        Ok(())
    }

    /// The same before a search, which does not wait long; returns how many submissions are left.
    pub(crate) async fn read_newest_texts(&self) -> Result<u64, ServiceError> {
        let started = Instant::now();
        let read = async {
            while started.elapsed() < ROUND && self.read_texts().await? {}
            Ok::<_, ServiceError>(())
        };
        if let Ok(Err(error)) = tokio::time::timeout(SEARCH_WAITS, read).await {
            tracing::warn!(%error, "files could not be indexed before a search");
        }
        Ok(self.kernel.ledger.texts().count_due().await?)
    }

    /// Indexes every file that is logged now. Returns the submissions whose reads are slow, and go on.
    pub(crate) async fn index_all_unless_slow(&self) -> Result<HashSet<Uuid>, ServiceError> {
        self.catch_up().await?;
        self.index_unless_slow(self.unindexed().await?).await
    }

    /// Indexes every file that is logged now, before erased text is looked for. A cleared submission whose read is slow
    /// is compared with the bans when that ends, and any other when it is decided.
    pub(crate) async fn complete_texts(&self) -> Result<(), ServiceError> {
        for slow in self.cleared_among(self.index_all_unless_slow().await?).await? {
            self.note_late(slow).await?;
        }
        Ok(())
    }

    /// The cleared submissions whose files are still to be read.
    pub(crate) async fn cleared_and_unindexed(&self) -> Result<HashSet<Uuid>, ServiceError> {
        self.cleared_among(self.unindexed().await?).await
    }

    async fn cleared_among(&self, ids: HashSet<Uuid>) -> Result<HashSet<Uuid>, ServiceError> {
        let mut cleared = HashSet::new();
        for page in Vec::from_iter(ids).chunks(ROUND_SUBMISSIONS as usize) {
            let records = self.kernel.ledger.people().submissions_among(page).await?;
            cleared.extend(records.iter().filter(|it| !it.cleared.is_empty()).map(|it| it.id));
        }
        Ok(cleared)
    }

    async fn unindexed(&self) -> Result<HashSet<Uuid>, ServiceError> {
        Ok(self.kernel.ledger.texts().due(u32::MAX).await?.iter().map(|it| it.submission).collect())
    }

    /// How many submissions have files that are still to be read.
    #[boxed]
    pub async fn count_unindexed(&self) -> Result<u64, ServiceError> {
        Ok(self.kernel.ledger.texts().count_due().await?)
    }

    /// Reads those of these submissions that are due. Returns the slow ones, whose reads go on.
    pub(crate) async fn index_unless_slow(
        &self,
        mut submissions: HashSet<Uuid>,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        if submissions.is_empty() {
            return Ok(HashSet::new());
        }
        let texts = self.kernel.ledger.texts();
        Box::pin(self.read_needed(texts, submissions.clone(), Wait::UnlessSlow)).await?;
        let due = self.unindexed().await?;
        submissions.retain(|id| due.contains(id));
        Ok(submissions)
    }

    /// Waits for the text of every logged file for a limited time; returns whether the index is complete. For a
    /// decision about one submission, slow reads of others do not count.
    pub(crate) async fn await_texts(&self, deciding: Option<Uuid>) -> Result<bool, ServiceError> {
        let texts = self.kernel.ledger.texts();
        self.catch_up().await?;
        attestry_store::sets::regroup().await;
        if texts.count_due().await? > BACKLOG {
            // Callers retry, and would take the processor from the job that they wait for.
            tokio::time::sleep(ROUND).await;
            return Ok(false);
        }
        // What arrives from now on is not waited for: it may never end.
        let (needed, wait) = (self.unindexed().await?, deciding.map_or(Wait::All, Wait::Deciding));
        let read = Box::pin(self.read_needed(texts, needed, wait));
        let read = tokio::time::timeout(DECISION_WAITS, read).await;
        read.map_or(Ok(false), |read| read.map(|()| true))
    }

    /// Indexes what is logged about these submissions, for at most `within`. Returns those that are not indexed yet.
    pub(crate) async fn index_within(
        &self,
        submissions: &[Uuid],
        within: Duration,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let all: HashSet<Uuid> = submissions.iter().copied().collect();
        match tokio::time::timeout(within, self.catch_up()).await {
            Ok(followed) => followed?,
            Err(_) => return Ok(all),
        }
        let texts = self.kernel.ledger.texts();
        let among = |due: Vec<DueText>| -> HashSet<Uuid> {
            due.into_iter().map(|due| due.submission).filter(|id| all.contains(id)).collect()
        };
        let unread = among(texts.due(u32::MAX).await?);
        let read = Box::pin(self.read_needed(texts, unread, Wait::All));
        match tokio::time::timeout(within, read).await {
            Ok(read) => read.map(|()| HashSet::new()),
            Err(_) => Ok(among(texts.due(u32::MAX).await?)),
        }
    }

    async fn read_needed(
        &self,
        texts: &dyn Texts,
        mut needed: HashSet<Uuid>,
        wait: Wait,
    ) -> Result<(), ServiceError> {
        while !needed.is_empty() {
            let mut reads = self.reads.lock().await;
            let slow: Vec<Uuid> = reads.slow().collect();
            match wait {
                Wait::All => {}
                Wait::UnlessSlow if slow.len() >= at_once() => break,
                Wait::UnlessSlow => needed.retain(|id| !slow.contains(id)),
                Wait::Deciding(own) => {
                    for other in slow.into_iter().filter(|id| *id != own) {
                        needed.remove(&other);
                        self.note_late(other).await?;
                    }
                }
            }
            let mut due = texts.due(u32::MAX).await?;
            due.retain(|it| needed.contains(&it.submission));
            if due.is_empty() {
                break;
            }
            self.round(texts, &mut reads, due).await?;
        }
        Ok(())
    }

    /// Ends the reads, which keep the service alive.
    pub(crate) async fn stop_reading(&self) {
        self.reads.lock().await.tasks.shutdown().await;
        let mut others = std::mem::take(&mut *self.tasks.lock());
        others.shutdown().await;
        if let Err(error) = self.kernel.ledger.attempts().abandon(self.run).await {
            tracing::warn!(%error, "unfinished reads will count as interrupted");
        }
    }
}
