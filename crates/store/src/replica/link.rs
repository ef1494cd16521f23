//! Joins the writers of both databases, the shipper, and whoever waits for the replica.

use std::{
    collections::VecDeque,
    io,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

use sqlx::SqlitePool;
use tokio::sync::watch;

use super::{
    Database, Queued, Sequences, signed,
    state::{LastBackup, Position},
};
use crate::{
    db::{self, Pool},
    ledger::StoreError,
    sql::{keyring::SqlKeyring, ledger::SqlLedger},
};

/// How long a caller waits for shipping before the replica counts as unavailable.
const WAIT_MAX: Duration = Duration::from_secs(10);
/// Queued records per query.
const PAGE: u32 = 64;

/// The replica does not have something that was committed, and cannot be given it now.
#[derive(Clone, Debug, thiserror::Error)]
#[error("the replica is unavailable: {0}")]
pub struct Outage(Arc<str>);

impl Outage {
    #[must_use]
    pub fn cause(&self) -> &str {
        &self.0
    }
}

/// Stores report it like an outage of their own database.
impl From<Outage> for sqlx::Error {
    fn from(outage: Outage) -> Self {
        Self::Io(io::Error::new(io::ErrorKind::NotConnected, outage))
    }
}

impl From<Outage> for StoreError {
    fn from(outage: Outage) -> Self {
        Self::Engine(outage.into())
    }
}

/// How well the replica protects the data.
#[derive(Clone, Debug)]
pub struct Protection {
    pub backup: Option<LastBackup>,
    /// Whether a segment after that backup was found missing or damaged.
    pub is_broken: bool,
    /// How long the oldest commit that the replica lacks has waited.
    pub lag: Duration,
}

/// The transactions that a restore may stop after: none of them depends on a later one in either database.
#[derive(Clone, Copy)]
pub struct Cut {
    pub sequences: Sequences,
    ticket: u64,
    taken: Instant,
}

struct Commits {
    /// Counts commits and journal records. A waiter needs the replica to cover the count that it saw.
    ticket: u64,
    /// The last transactions whose commit has begun.
    begun: Sequences,
    /// The tickets of the commits that have not ended.
    running: Vec<u64>,
}

#[derive(Default)]
struct Progress {
    /// The ticket that the replica's segments cover.
    stored: u64,
    /// The ticket that its head covers.
    marked: u64,
    segment: u64,
    shipped: Sequences,
    outage: Option<Outage>,
    /// A segment that is missing or damaged, or 0.
    damaged: u64,
    caught_up: Option<Instant>,
}

struct Journal {
    last: u64,
    uncopied: VecDeque<(u64, Vec<u8>)>,
}

/// The state of replication in a running process.
pub struct Link {
    ledger: Pool,
    readers: [SqlitePool; 2],
    commits: watch::Sender<Commits>,
    progress: watch::Sender<Progress>,
    /// The highest ticket for which someone waits for the replica's head.
    wanted: watch::Sender<u64>,
    journal: Mutex<Journal>,
}

impl std::fmt::Debug for Link {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Link")
    }
}

/// A commit that has begun. It ends when this is dropped.
pub(super) struct Committing(Arc<Link>, u64);

impl Drop for Committing {
    fn drop(&mut self) {
        self.0.commits.send_modify(|it| it.running.retain(|ticket| *ticket != self.1));
    }
}

/// For whoever must not act before the replica has the data.
impl Link {
    /// Fails during an outage, without waiting.
    ///
    /// # Errors
    /// The cause of the outage.
    pub fn require_available(&self) -> Result<(), Outage> {
        self.progress.borrow().outage.clone().map_or(Ok(()), Err)
    }

    /// Returns once the replica has everything that was committed before the call.
    ///
    /// # Errors
    /// It lacks some of that, and is unavailable.
    pub async fn flush(&self) -> Result<(), Outage> {
        let ticket = self.commits.borrow().ticket;
        self.wait(|it| it.stored >= ticket).await
    }

    /// As [`Self::flush`], and also waits for the replica's head, which would expose the loss of those segments.
    ///
    /// # Errors
    /// As [`Self::flush`].
    pub async fn flush_and_mark(&self) -> Result<(), Outage> {
        let ticket = self.commits.borrow().ticket;
        self.wanted.send_modify(|wanted| *wanted = ticket.max(*wanted));
        self.wait(|it| it.marked >= ticket).await
    }

    async fn wait(&self, is_done: impl Fn(&Progress) -> bool) -> Result<(), Outage> {
        if is_done(&self.progress.borrow()) {
            return Ok(());
        }
        let mut progress = self.progress.subscribe();
        let ended = progress.wait_for(|it| is_done(it) || it.outage.is_some());
        drop(tokio::time::timeout(WAIT_MAX, ended).await);
        let now = self.progress.borrow();
        if is_done(&now) {
            return Ok(());
        }
        Err(now.outage.clone().unwrap_or_else(|| Outage("it did not answer in time".into())))
    }

    /// # Errors
    /// A failing ledger.
    pub async fn protection(&self) -> Result<Protection, StoreError> {
        let query = sqlx::query_as(
            "SELECT backed_up_at, backed_up_to FROM replica_state WHERE backed_up_at IS NOT NULL",
        );
        let backup = query.fetch_optional(&self.readers[Database::Ledger as usize]).await?;
        let backup = backup.map(|(at, segment)| LastBackup { at, segment });
        let ticket = self.commits.borrow().ticket;
        let progress = self.progress.borrow();
        let since = progress.caught_up.filter(|_| progress.stored < ticket);
        let is_broken = backup.is_some_and(|it| progress.damaged > it.segment);
        Ok(Protection { backup, is_broken, lag: since.map_or(Duration::ZERO, |it| it.elapsed()) })
    }
}

/// For the shipper.
impl Link {
    /// Captures the writes of both databases from now on. They must be at `position`, and nothing may be writing.
    ///
    /// # Errors
    /// They are not SQLite's, or the ledger fails.
    pub async fn attach(
        ledger: &SqlLedger,
        keyring: &SqlKeyring,
        position: &Position,
    ) -> Result<Arc<Self>, StoreError> {
        let unsuitable = || StoreError::unusable("it cannot have a replica".to_owned());
        let driver = |pool: &Pool| pool.sqlite().cloned().ok_or_else(unsuitable);
        let last =
            db::query_scalar::<i64>("SELECT coalesce(max(position), 0) FROM replica_journals");
        let last = last.fetch_one(&ledger.readers).await?.cast_unsigned();
        let link = Arc::new(Self {
            ledger: ledger.writer.clone(),
            readers: [driver(&ledger.readers)?, driver(&keyring.readers)?],
            // An earlier process may have left records in the queues.
            commits: watch::Sender::new(Commits {
                ticket: 1,
                begun: position.sequences,
                running: Vec::new(),
            }),
            progress: watch::Sender::new(Progress {
                caught_up: Some(Instant::now()),
                ..Progress::default()
            }),
            wanted: watch::Sender::new(0),
            journal: Mutex::new(Journal { last, uncopied: VecDeque::new() }),
        });
        for writer in [&ledger.writer, &keyring.writer] {
            writer.capture().ok_or_else(unsuitable)?.attach(&link);
        }
        Ok(link)
    }

    /// Returns once there may be something to ship.
    pub async fn changed(&self) {
        let stored = self.progress.borrow().stored;
        drop(self.commits.subscribe().wait_for(|it| it.ticket > stored).await);
    }

    /// Everything that has been committed. What a transaction depends on began its commit earlier, so it is in the cut too.
    ///
    /// # Errors
    /// A failing ledger.
    pub async fn cut(&self) -> Result<Cut, StoreError> {
        let taken = Instant::now();
        let ticket = self.commits.borrow().ticket;
        if !self.journal().uncopied.is_empty() {
            let mut session = self.ledger.begin().await?;
            if let Some(recording) = session.recording() {
                recording.mark_as_upkeep();
            }
            session.commit().await?;
        }
        let mut commits = self.commits.subscribe();
        let (last, sequences) = {
            let now = commits.borrow();
            (now.ticket, now.begun)
        };
        drop(commits.wait_for(|it| it.running.iter().all(|running| *running > last)).await);
        Ok(Cut { sequences, ticket, taken })
    }

    /// The next few queued records after `after`, up to `last`.
    ///
    /// # Errors
    /// A failing database.
    pub async fn queued(
        &self,
        database: Database,
        after: u64,
        last: u64,
    ) -> Result<Vec<Queued>, StoreError> {
        const SQL: &str = "SELECT sequence, record FROM replica_queue
            WHERE sequence > ? AND sequence <= ? ORDER BY sequence LIMIT 0 + ?";
        let query = sqlx::query_as(SQL).bind(signed(after)).bind(signed(last)).bind(PAGE);
        let rows = query.fetch_all(&self.readers[database as usize]).await?;
        Ok(rows
            .into_iter()
            .map(|(sequence, record)| Queued { database, sequence, record })
            .collect())
    }

    /// Reports that the segments up to this one hold the whole cut, and end with these records.
    pub fn report_stored(&self, segment: u64, shipped: Sequences, cut: Cut) {
        self.progress.send_modify(|it| {
            (it.segment, it.shipped) = (segment, shipped);
            (it.stored, it.caught_up) = (cut.ticket, Some(cut.taken));
        });
    }

    /// Returns once the replica's head should be written: at once if someone waits for it, and otherwise after `delay`.
    pub async fn mark_due(&self, delay: Duration) {
        let marked = self.progress.borrow().marked;
        drop(self.progress.subscribe().wait_for(|it| it.stored > marked).await);
        let mut wanted = self.wanted.subscribe();
        drop(tokio::time::timeout(delay, wanted.wait_for(|it| *it > marked)).await);
    }

    /// Has `write` name the last segment in the replica's head.
    ///
    /// # Errors
    /// Those of `write`.
    pub async fn mark<E, F: Future<Output = Result<(), E>>>(
        &self,
        write: impl FnOnce(u64) -> F,
    ) -> Result<(), E> {
        let (stored, segment) = {
            let now = self.progress.borrow();
            (now.stored, now.segment)
        };
        write(segment).await?;
        self.progress.send_modify(|it| it.marked = stored);
        Ok(())
    }

    /// Begins an outage, during which writes are refused, or ends it.
    pub fn report_outage(&self, cause: Option<String>) {
        self.progress.send_modify(|it| it.outage = cause.map(|cause| Outage(cause.into())));
    }

    /// Reports a segment that is missing or damaged, or with 0 that none is known.
    pub fn report_damage(&self, segment: u64) {
        self.progress.send_modify(|it| it.damaged = segment);
    }

    /// Has what a backup queued shipped too. This process does not otherwise learn of it before its own next write.
    ///
    /// # Errors
    /// A failing database.
    pub async fn look_for_records(&self) -> Result<(), StoreError> {
        for (at, reader) in self.readers.iter().enumerate() {
            let last = sqlx::query_scalar("SELECT coalesce(max(sequence), 0) FROM replica_state");
            let last: u64 = last.fetch_one(reader).await?;
            self.commits.send_if_modified(|it| {
                let is_new = last > it.begun[at];
                if is_new {
                    (it.begun[at], it.ticket) = (last, it.ticket + 1);
                }
                is_new
            });
        }
        Ok(())
    }

    /// Returns once there is an outage.
    pub async fn outage(&self) -> Outage {
        let mut progress = self.progress.subscribe();
        loop {
            if let Err(outage) = self.require_available() {
                return outage;
            }
            drop(progress.changed().await);
        }
    }

    /// Adds records to the ledger's copy of the guard's journals, no later than the ledger's next transaction.
    pub fn copy_journal(&self, records: impl IntoIterator<Item = Vec<u8>>) {
        let mut journal = self.journal();
        for record in records {
            journal.last += 1;
            let position = journal.last;
            journal.uncopied.push_back((position, record));
        }
        drop(journal);
        self.commits.send_modify(|it| it.ticket += 1);
    }
}

/// For transactions.
impl Link {
    fn journal(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn uncopied_journal(&self) -> VecDeque<(u64, Vec<u8>)> {
        self.journal().uncopied.clone()
    }

    pub(super) fn forget_journal(&self, last: u64) {
        self.journal().uncopied.retain(|(position, _)| *position > last);
    }

    pub(super) fn shipped(&self) -> (u64, Sequences) {
        let progress = self.progress.borrow();
        (progress.segment, progress.shipped)
    }

    pub(super) fn begin_commit(self: &Arc<Self>, database: Database, sequence: u64) -> Committing {
        let mut ticket = 0;
        self.commits.send_modify(|it| {
            it.ticket += 1;
            it.begun[database as usize] = sequence;
            it.running.push(it.ticket);
            ticket = it.ticket;
        });
        Committing(Arc::clone(self), ticket)
    }
}
