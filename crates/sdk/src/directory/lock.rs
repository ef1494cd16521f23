//! The writer's side of a release's lock file.

use std::{
    fs::{self, File},
    io::{self, Seek as _, Write as _},
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        mpsc::{self, RecvTimeoutError, Sender},
    },
    thread,
    time::Duration,
};

use attestry_verify::release::sharing::{
    Holder, LOCK, LOCK_BYTES, LockState, LockWatch, POLL_INTERVAL, kernel_id, read_holder,
};
use uuid::Uuid;

use crate::{Event, Progress};

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
const HOST_NAME_CHARACTERS: usize = 64;

/// An open lock file and what it says.
struct Record {
    file: File,
    holder: Holder,
}

impl Record {
    /// Creates the file; `None` if it exists.
    fn create(path: &Path, holder: &Holder) -> io::Result<Option<Self>> {
        let file = match File::options().read(true).write(true).create_new(true).open(path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => return Ok(None),
            created => created?,
        };
        // Others hold a shared lock only for a moment. On Windows, a lock would keep them from reading the file.
        let is_locked = cfg!(unix) && file.lock().is_ok();
        let locked_on = kernel_id().filter(|_| is_locked);
        let mut record = Self { file, holder: Holder { locked_on, ..holder.clone() } };
        record.publish(path, is_locked).inspect_err(|_| drop(fs::remove_file(path)))?;
        Ok(Some(record))
    }

    /// Writes the file for the first time. Where a lock keeps others from reading it, as on SMB, only the heartbeat is used.
    fn publish(&mut self, path: &Path, is_locked: bool) -> io::Result<()> {
        self.write()?;
        if is_locked && read_holder(path).as_ref() != Some(&self.holder) {
            self.file.unlock()?;
            self.holder.locked_on = None;
            self.write()?;
        }
        Ok(())
    }

    fn write(&mut self) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(&self.holder)?;
        bytes.resize(LOCK_BYTES, b' ');
        self.file.rewind()?;
        self.file.write_all(&bytes)?;
        // Other machines see a write only once it has reached the file server.
        self.file.sync_data()
    }

    /// After a failed write, others take this process for dead at worst, which it then notices.
    fn update(&mut self, change: impl FnOnce(&mut Holder)) {
        change(&mut self.holder);
        if let Err(error) = self.write() {
            tracing::debug!(%error, "the lock file cannot be updated");
        }
    }
}

pub(crate) struct Lock {
    path: PathBuf,
    token: String,
    record: Arc<Mutex<Record>>,
    follows_interruption: bool,
    has_waited: bool,
    /// Dropping it stops the heartbeat.
    _heartbeat: Sender<()>,
}

/// A process that wants a lock.
struct Contender {
    path: PathBuf,
    claim: PathBuf,
    holder: Holder,
    watch: LockWatch,
    claim_watch: LockWatch,
    has_waited: bool,
}

impl Contender {
    fn new(path: PathBuf, command: &str) -> Self {
        let claim = path.with_added_extension("claim");
        let (token, description) = (Uuid::new_v4().to_string(), describe(command));
        Self {
            holder: Holder { token, description, ..Holder::default() },
            watch: LockWatch::new(path.clone()),
            claim_watch: LockWatch::new(claim.clone()),
            path,
            claim,
            has_waited: false,
        }
    }

    fn attempt(&mut self, progress: &Progress) -> io::Result<Option<Lock>> {
        let record = match self.watch.poll() {
            LockState::Free if self.path.symlink_metadata().is_ok_and(|it| !it.is_file()) => {
                let path = self.path.display();
                return Err(io::Error::other(format!("{path} is not a lock file; delete it")));
            }
            LockState::Free => Record::create(&self.path, &self.holder)?,
            LockState::Held(other) => {
                self.has_waited = true;
                self.watch.report(&other).iter().for_each(|it| progress.emit(Event::Waiting(it)));
                None
            }
            LockState::Abandoned(dead) => {
                if matches!(self.claim_watch.poll(), LockState::Abandoned(_)) {
                    super::remove_all(&self.claim)?;
                }
                take_over(&self.path, &self.claim, &dead, &self.holder)?
            }
        };
        record.map(|record| Lock::start(self.path.clone(), record, self.has_waited)).transpose()
    }
}

impl Lock {
    /// Locks a release's directory.
    pub(super) async fn acquire(
        directory: &Path,
        command: &str,
        progress: &Progress,
    ) -> io::Result<Self> {
        let mut contender = Contender::new(directory.join(LOCK), command);
        loop {
            match contender.attempt(progress)? {
                Some(lock) => return Ok(lock),
                None => tokio::time::sleep(POLL_INTERVAL).await,
            }
        }
    }

    /// Locks a file for the moment that it takes to replace it.
    pub(crate) fn of_file(file: &Path) -> io::Result<Self> {
        let mut name = std::ffi::OsString::from(format!("{LOCK}."));
        name.push(file.file_name().unwrap_or_default());
        let mut contender = Contender::new(file.with_file_name(name), "sync");
        loop {
            match contender.attempt(&Progress::default())? {
                Some(lock) => return Ok(lock),
                None => thread::sleep(POLL_INTERVAL),
            }
        }
    }

    fn start(path: PathBuf, record: Record, has_waited: bool) -> io::Result<Self> {
        let (token, follows_interruption) = (record.holder.token.clone(), record.holder.is_writing);
        let (record, (running, stopped)) = (Arc::new(Mutex::new(record)), mpsc::channel());
        let shared = Arc::downgrade(&record);
        let lock =
            Self { path, token, record, follows_interruption, has_waited, _heartbeat: running };
        thread::Builder::new().spawn(move || {
            while stopped.recv_timeout(HEARTBEAT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let Some(record) = shared.upgrade() else { break };
                let mut record = record.lock().unwrap_or_else(PoisonError::into_inner);
                if !record.holder.has_ended {
                    record.update(|holder| holder.heartbeat += 1);
                }
            }
        })?;
        Ok(lock)
    }

    pub(super) const fn follows_interruption(&self) -> bool {
        self.follows_interruption
    }

    pub(super) const fn has_waited(&self) -> bool {
        self.has_waited
    }

    pub(super) fn is_held(&self) -> bool {
        // A read during a heartbeat might see half of each version.
        let _record = self.record();
        read_holder(&self.path).is_some_and(|holder| holder.token == self.token)
    }

    pub(super) fn set_writing(&self, is_writing: bool) {
        let mut record = self.record();
        if record.holder.is_writing != is_writing {
            record.update(|holder| holder.is_writing = is_writing);
        }
    }

    pub(super) fn add_bytes(&self, bytes: u64) {
        self.record().holder.bytes += bytes;
    }

    fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        if !self.is_held() {
            return;
        }
        let mut record = self.record();
        if record.holder.is_writing || fs::remove_file(&self.path).is_err() {
            record.update(|holder| holder.has_ended = true);
        }
    }
}

/// Replaces a dead writer's lock file. Only the process that created `claim` may, so that two cannot replace each other's.
fn take_over(
    path: &Path,
    claim: &Path,
    dead: &Holder,
    holder: &Holder,
) -> io::Result<Option<Record>> {
    let heir = Holder { is_writing: dead.is_writing, ..holder.clone() };
    let Some(record) = Record::create(claim, &heir)? else { return Ok(None) };
    if read_holder(path).as_ref() != Some(dead) {
        return super::remove_all(claim).map(|()| None);
    }
    match fs::rename(claim, path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        renamed => renamed.map(|()| {
            Some(record).filter(|_| read_holder(path).is_some_and(|it| it.token == heir.token))
        }),
    }
}

fn describe(command: &str) -> String {
    let variable = || std::env::var("HOSTNAME").or_else(|_| std::env::var("COMPUTERNAME")).ok();
    let host = fs::read_to_string("/proc/sys/kernel/hostname").ok().or_else(variable);
    let host = host.map(|it| {
        format!(" on {}", String::from_iter(it.trim().chars().take(HOST_NAME_CHARACTERS)))
    });
    format!("the {command} in process {}{}", std::process::id(), host.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures_util::FutureExt as _;

    use super::*;

    async fn acquire(directory: &Path) -> Lock {
        Lock::acquire(directory, "test", &Progress::default()).await.unwrap()
    }

    fn plant(directory: &Path, holder: &Holder) {
        fs::write(directory.join(LOCK), serde_json::to_vec(holder).unwrap()).unwrap();
    }

    #[tokio::test]
    async fn only_an_unfinished_write_leaves_its_lock_file() {
        let directory = tempfile::tempdir().unwrap();
        let first = acquire(directory.path()).await;
        assert!(acquire(directory.path()).now_or_never().is_none());
        first.set_writing(true);
        drop(first);
        let second = acquire(directory.path()).now_or_never().unwrap();
        assert!(second.follows_interruption());
        second.set_writing(false);
        drop(second);
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
    }

    #[tokio::test]
    async fn a_writer_without_a_local_flock_is_alive_until_its_heartbeat_stops() {
        let directory = tempfile::tempdir().unwrap();
        for locked_on in [None, Some("another machine".to_owned())] {
            plant(
                directory.path(),
                &Holder {
                    token: "remote".into(),
                    locked_on,
                    is_writing: true,
                    ..Holder::default()
                },
            );
            assert!(acquire(directory.path()).now_or_never().is_none());
        }
        // On NFSv3, the server keeps the lock of a machine that is lost.
        let stale = File::open(directory.path().join(LOCK)).unwrap();
        stale.lock().unwrap();
        let taken = tokio::time::timeout(Duration::from_secs(120), acquire(directory.path()));
        assert!(taken.await.unwrap().follows_interruption());
    }

    #[test]
    fn one_of_many_takes_over_and_a_replaced_writer_notices() {
        let directory = tempfile::tempdir().unwrap();
        let (inside, runtime) = (AtomicUsize::new(0), tokio::runtime::Runtime::new().unwrap());
        let replaced = runtime.block_on(acquire(directory.path()));
        fs::remove_file(directory.path().join(LOCK)).unwrap();
        plant(
            directory.path(),
            &Holder { token: "dead".into(), has_ended: true, ..Holder::default() },
        );
        assert!(!replaced.is_held());
        thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| {
                    let lock = runtime.block_on(acquire(directory.path()));
                    assert_eq!(inside.fetch_add(1, Ordering::SeqCst), 0);
                    lock.set_writing(true);
                    assert!(lock.is_held());
                    inside.fetch_sub(1, Ordering::SeqCst);
                });
            }
        });
    }
}
