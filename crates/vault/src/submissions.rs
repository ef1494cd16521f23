//! Submission keys: found, made when new, remembered, rotated and destroyed.
//!
//! New keys share commits: whatever queued while one batch was committing is the next batch.

use std::{
    collections::{BTreeSet, HashMap},
    num::NonZeroUsize,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
};

use attestry_platform::{entropy::Entropy, thread::OwnThread};
use attestry_store::keyring::{
    Epoch, Keyring, KeyringError, Rewrapped, SubmissionKeyState, WrappedObjectKey,
    WrappedSubmissionKey, files_key_id,
};
use futures_util::future::join;
use lru::LruCache;
use tokio::sync::{RwLock, mpsc, oneshot};
use uuid::Uuid;

use super::{
    kek::{KekError, KeyEncryption},
    keys::SubmissionKey,
};

/// Largest number of keys in one commit.
const BATCH_KEYS_MAX: usize = 4096;

/// Waiting requests; more than that wait to be let in.
const QUEUE_LENGTH: usize = 8192;

/// Unwrapped keys kept in memory.
const CACHED_KEYS: NonZeroUsize = NonZeroUsize::new(16_384).unwrap();

/// Keys rewrapped in one transaction.
const REWRAP_PAGE: u32 = 4096;

/// Why there is no submission key. Shared by everybody who waited for the same batch.
#[derive(Clone, Debug, thiserror::Error)]
pub enum KeysError {
    /// The key was destroyed: whatever it sealed is gone for ever.
    #[error("the key of submission {subject} was destroyed")]
    Destroyed {
        /// Whose key.
        subject: Uuid,
    },
    /// Nothing was ever sealed for this submission.
    #[error("submission {subject} has no key")]
    Unknown {
        /// Whose key.
        subject: Uuid,
    },
    /// The keyring wraps keys in an epoch whose key-encryption key is not here.
    #[error("the keyring needs the key-encryption key of epoch {epoch}, which is missing")]
    EpochMissing {
        /// Which epoch.
        epoch: Epoch,
    },
    /// Keys are still wrapped under an epoch that was to be destroyed.
    #[error("keys are still wrapped in epoch {epoch}, so it was not destroyed")]
    EpochStillUsed {
        /// Which epoch.
        epoch: Epoch,
    },
    /// The keyring failed.
    #[error(transparent)]
    Keyring(Arc<KeyringError>),
    /// The key-encryption key failed.
    #[error(transparent)]
    Kek(Arc<KekError>),
    /// Keys cannot be made on a thread of their own.
    #[error("cannot start the keyring thread: {0}")]
    Thread(Arc<std::io::Error>),
    /// The service is stopping.
    #[error("the vault is closed")]
    Closed,
}

impl From<KeyringError> for KeysError {
    fn from(error: KeyringError) -> Self {
        Self::Keyring(Arc::new(error))
    }
}

impl From<KekError> for KeysError {
    fn from(error: KekError) -> Self {
        Self::Kek(Arc::new(error))
    }
}

/// What a key is for. Each kind has its own namespace of ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum KeyKind {
    /// Seals the payloads of a submission, a case, a person or another subject.
    Subject,
    /// Wraps the object keys of a subject.
    Files,
}

impl KeyKind {
    const ALL: [Self; 2] = [Self::Subject, Self::Files];
}

/// Identifies a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct KeyId {
    kind: KeyKind,
    id: Uuid,
}

impl KeyId {
    /// The subject's own key.
    pub(super) const fn subject(id: Uuid) -> Self {
        Self { kind: KeyKind::Subject, id }
    }

    /// The subject's files key.
    pub(super) fn files(subject: Uuid) -> Self {
        Self { kind: KeyKind::Files, id: files_key_id(subject) }
    }
}

type Reply = oneshot::Sender<Result<SubmissionKey, KeysError>>;

/// Every submission key, as far as the keyring knows it.
pub(super) struct SubmissionKeys {
    shared: Arc<Shared>,
    queue: mpsc::Sender<(KeyId, Reply)>,
}

struct Shared {
    subject_keys: Arc<dyn Keyring>,
    files_keys: Arc<dyn Keyring>,
    kek: Arc<dyn KeyEncryption>,
    entropy: Arc<dyn Entropy>,
    cache: Mutex<LruCache<KeyId, SubmissionKey>>,
    /// Raised after each destruction: a key read before it must not enter the cache after it.
    destructions: AtomicU64,
    /// Held shared from choosing an epoch to the commit under it, and alone while the epoch
    /// changes.
    epoch_choice: RwLock<()>,
    /// Held by whoever wraps anew what is wrapped already: a rotation would put back a key that was
    /// replaced after it had read it.
    rewrapping: tokio::sync::Mutex<()>,
}

impl SubmissionKeys {
    /// Checks that the key-encryption keys fit the keyring, and makes the first if both are empty.
    pub(super) async fn open(
        keyring: Arc<dyn Keyring>,
        kek: Arc<dyn KeyEncryption>,
        entropy: Arc<dyn Entropy>,
    ) -> Result<Self, KeysError> {
        let epochs = kek.epochs().await?;
        let files_keys = keyring.files_keys().unwrap_or_else(|| Arc::clone(&keyring));
        let samples = [keyring.epoch_samples().await?, files_keys.epoch_samples().await?].concat();
        for sample in &samples {
            if !epochs.contains(&sample.epoch) {
                return Err(KeysError::EpochMissing { epoch: sample.epoch });
            }
            kek.unwrap_key(sample.epoch, sample.subject.as_bytes(), &sample.wrapped).await?;
        }
        if epochs.is_empty() {
            kek.new_epoch().await?;
        }
        let shared = Arc::new(Shared {
            subject_keys: keyring,
            files_keys,
            kek,
            entropy,
            cache: Mutex::new(LruCache::new(CACHED_KEYS)),
            destructions: AtomicU64::new(0),
            epoch_choice: RwLock::new(()),
            rewrapping: tokio::sync::Mutex::new(()),
        });
        let (queue, requests) = mpsc::channel(QUEUE_LENGTH);
        OwnThread::run("keyring", make_keys(Arc::clone(&shared), requests))
            .map_err(|error| KeysError::Thread(Arc::new(error)))?;
        Ok(Self { shared, queue })
    }

    /// The key, made if there is none.
    pub(super) async fn ensure(&self, id: KeyId) -> Result<SubmissionKey, KeysError> {
        if let Some(key) = self.shared.cached(id) {
            return Ok(key);
        }
        let (reply, answer) = oneshot::channel();
        self.queue.send((id, reply)).await.map_err(|_| KeysError::Closed)?;
        answer.await.map_err(|_| KeysError::Closed)?
    }

    /// The key, if there is one.
    pub(super) async fn existing(&self, id: KeyId) -> Result<SubmissionKey, KeysError> {
        if let Some(key) = self.shared.cached(id) {
            return Ok(key);
        }
        let seen = self.shared.destructions.load(Ordering::SeqCst);
        let state = self.shared.keyring(id.kind).submission_key(id.id).await?;
        let state = state.ok_or(KeysError::Unknown { subject: id.id })?;
        self.shared.open_state(id.kind, state, seen).await
    }

    /// Opens the keys that these subjects have, and keeps them in memory as any other.
    pub(super) async fn remember_all(&self, subjects: &BTreeSet<Uuid>) -> Result<(), KeysError> {
        let unknown = subjects
            .iter()
            .filter(|subject| self.shared.cached(KeyId::subject(**subject)).is_none());
        let unknown: Vec<Uuid> = unknown.copied().collect();
        let seen = self.shared.destructions.load(Ordering::SeqCst);
        for state in self.shared.subject_keys.submission_keys(&unknown).await? {
            // What cannot be opened is told to whoever asks for it.
            let _opened = self.shared.open_state(KeyKind::Subject, state, seen).await;
        }
        Ok(())
    }

    /// Permanently destroys the keys of these subjects, of every kind, in the keyring and in memory.
    pub(super) async fn destroy(&self, subjects: &[Uuid]) -> Result<(), KeysError> {
        let own = self.shared.subject_keys.destroy_submission_keys(subjects).await;
        self.forget(subjects.iter().copied().map(KeyId::subject));
        own?;
        let ids: Vec<Uuid> = subjects.iter().copied().map(files_key_id).collect();
        let files = self.shared.files_keys.destroy_submission_keys(&ids).await;
        self.forget(subjects.iter().copied().map(KeyId::files));
        Ok(files?)
    }

    /// Puts a [successor](SubmissionKeys::successor) in the place of a subject's files key, with the object keys that
    /// it wraps.
    pub(super) async fn replace_files_key(
        &self,
        subject: Uuid,
        successor: &WrappedSubmissionKey,
        objects: &[WrappedObjectKey],
    ) -> Result<(), KeyringError> {
        let replaced =
            self.shared.files_keys.replace_object_keys(subject, successor, objects).await;
        self.forget([KeyId::files(subject)]);
        replaced
    }

    /// Forgets keys in memory, after the keyring did or may have.
    fn forget(&self, ids: impl IntoIterator<Item = KeyId>) {
        self.shared.destructions.fetch_add(1, Ordering::SeqCst);
        let mut cache = self.shared.cache();
        for id in ids {
            cache.pop(&id);
        }
    }

    /// Keeps the epoch and every wrapped key as they are, but for what the holder replaces.
    pub(super) async fn rewrapping(&self) -> tokio::sync::MutexGuard<'_, ()> {
        self.shared.rewrapping.lock().await
    }

    /// A new key and its row, to be put in the place of the one with this id, while
    /// [`SubmissionKeys::rewrapping`] is held.
    pub(super) async fn successor(
        &self,
        id: KeyId,
    ) -> Result<(SubmissionKey, WrappedSubmissionKey), KeysError> {
        self.shared.new_key(id.id, self.shared.kek.current_epoch().await?).await
    }

    /// Makes a new epoch, moves every key to it and destroys all older epochs. A crash leaves
    /// several epochs and every key readable; doing it again finishes the work.
    pub(super) async fn rotate(&self) -> Result<Epoch, KeysError> {
        let Shared { kek, epoch_choice, .. } = &*self.shared;
        let _nothing_is_replaced = self.rewrapping().await;
        let newest = {
            let _alone = epoch_choice.write().await;
            kek.new_epoch().await?
        };
        for kind in KeyKind::ALL {
            self.shared.move_to(kind, newest).await?;
        }
        for epoch in kek.epochs().await?.into_iter().filter(|epoch| *epoch < newest) {
            kek.destroy_epoch(epoch).await?;
        }
        Ok(newest)
    }
}

impl Shared {
    fn keyring(&self, kind: KeyKind) -> &dyn Keyring {
        match kind {
            KeyKind::Subject => &*self.subject_keys,
            KeyKind::Files => &*self.files_keys,
        }
    }

    fn cache(&self) -> MutexGuard<'_, LruCache<KeyId, SubmissionKey>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn cached(&self, id: KeyId) -> Option<SubmissionKey> {
        self.cache().get(&id).cloned()
    }

    fn remember(&self, id: KeyId, key: &SubmissionKey, seen: u64) {
        let mut cache = self.cache();
        if self.destructions.load(Ordering::SeqCst) == seen {
            cache.put(id, key.clone());
        }
    }

    async fn open_state(
        &self,
        kind: KeyKind,
        state: SubmissionKeyState,
        seen: u64,
    ) -> Result<SubmissionKey, KeysError> {
        match state {
            SubmissionKeyState::Destroyed { subject } => Err(KeysError::Destroyed { subject }),
            SubmissionKeyState::Live(row) => {
                let id = row.subject.as_bytes();
                let key = self.kek.unwrap_key(row.epoch, id, &row.wrapped).await?;
                let key = SubmissionKey::new(key);
                self.remember(KeyId { kind, id: row.subject }, &key, seen);
                Ok(key)
            }
        }
    }

    async fn new_key(
        &self,
        subject: Uuid,
        epoch: Epoch,
    ) -> Result<(SubmissionKey, WrappedSubmissionKey), KeysError> {
        let key = SubmissionKey::random(&*self.entropy);
        let wrapped = self.kek.wrap_key(epoch, subject.as_bytes(), key.as_bytes()).await?;
        Ok((key, WrappedSubmissionKey { subject, epoch, wrapped }))
    }

    /// Moves every key of one kind to the newest epoch.
    async fn move_to(&self, kind: KeyKind, newest: Epoch) -> Result<(), KeysError> {
        let keyring = self.keyring(kind);
        let (mut after, mut moved) = (None, Vec::new());
        loop {
            let page = keyring.keys_before(newest, after, REWRAP_PAGE).await?;
            // One page is written while the next is wrapped.
            let write = async {
                if moved.is_empty() { Ok(()) } else { keyring.rewrap(&moved).await.map(drop) }
            };
            let (written, next) = join(write, self.rewrap_all(&page, newest)).await;
            written?;
            moved = next?;
            let Some(last) = page.last() else { break };
            after = Some(last.subject);
        }
        keyring.settle().await?;
        match keyring.epoch_samples().await?.iter().find(|key| key.epoch < newest) {
            Some(left) => Err(KeysError::EpochStillUsed { epoch: left.epoch }),
            None => Ok(()),
        }
    }

    async fn rewrap_all(
        &self,
        keys: &[WrappedSubmissionKey],
        to: Epoch,
    ) -> Result<Vec<Rewrapped>, KeysError> {
        let mut moved = Vec::with_capacity(keys.len());
        for key in keys {
            moved.push(self.rewrap(key, to).await?);
        }
        Ok(moved)
    }

    async fn rewrap(&self, key: &WrappedSubmissionKey, to: Epoch) -> Result<Rewrapped, KeysError> {
        let id = key.subject.as_bytes();
        let data_key = self.kek.unwrap_key(key.epoch, id, &key.wrapped).await?;
        let wrapped = self.kek.wrap_key(to, id, &data_key).await?;
        Ok(Rewrapped { subject: key.subject, from: key.epoch, to, wrapped })
    }

    /// Answers everybody in the batch. Only an error of the whole batch is returned.
    async fn answer(
        &self,
        kind: KeyKind,
        waiting: &mut HashMap<Uuid, Vec<Reply>>,
    ) -> Result<(), KeysError> {
        let seen = self.destructions.load(Ordering::SeqCst);
        let subjects: Vec<Uuid> = waiting.keys().copied().collect();
        for state in self.keyring(kind).submission_keys(&subjects).await? {
            let subject = state.subject();
            reply(waiting, subject, &self.open_state(kind, state, seen).await);
        }
        if waiting.is_empty() {
            return Ok(());
        }

        let _epoch_stays = self.epoch_choice.read().await;
        let epoch = self.kek.current_epoch().await?;
        let mut rows = Vec::with_capacity(waiting.len());
        let mut keys = Vec::with_capacity(waiting.len());
        for subject in waiting.keys().copied() {
            let (key, row) = self.new_key(subject, epoch).await?;
            rows.push(row);
            keys.push(key);
        }
        let states = self.keyring(kind).ensure_submission_keys(&rows).await?;
        for ((row, key), state) in rows.into_iter().zip(keys).zip(states) {
            let subject = row.subject;
            let answer = if state == SubmissionKeyState::Live(row) {
                self.remember(KeyId { kind, id: subject }, &key, seen);
                Ok(key)
            } else {
                self.open_state(kind, state, seen).await
            };
            reply(waiting, subject, &answer);
        }
        Ok(())
    }
}

async fn make_keys(shared: Arc<Shared>, mut requests: mpsc::Receiver<(KeyId, Reply)>) {
    let mut batch = Vec::with_capacity(BATCH_KEYS_MAX);
    while requests.recv_many(&mut batch, BATCH_KEYS_MAX).await > 0 {
        let mut by_kind = HashMap::<KeyKind, HashMap<Uuid, Vec<Reply>>>::new();
        for (key, reply) in batch.drain(..) {
            by_kind.entry(key.kind).or_default().entry(key.id).or_default().push(reply);
        }
        for (kind, mut waiting) in by_kind {
            if let Err(error) = shared.answer(kind, &mut waiting).await {
                for subject in waiting.keys().copied().collect::<Vec<_>>() {
                    reply(&mut waiting, subject, &Err(error.clone()));
                }
            }
        }
    }
}

fn reply(
    waiting: &mut HashMap<Uuid, Vec<Reply>>,
    subject: Uuid,
    answer: &Result<SubmissionKey, KeysError>,
) {
    for reply in waiting.remove(&subject).into_iter().flatten() {
        // Whoever stopped waiting will find the key in the keyring.
        let _ = reply.send(answer.clone());
    }
}
