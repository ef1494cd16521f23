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
    Epoch, Keyring, KeyringError, WrappedObjectKey, WrappedSubmissionKey, files_key_id,
    tree::KeyKind,
};
use lru::LruCache;
use tokio::sync::{mpsc, oneshot};
use uuid::Uuid;

use super::{
    flat::Flat,
    kek::{KekError, KeyEncryption},
    keys::SubmissionKey,
    tree::{RootCache, Tree},
};

/// Largest number of keys in one commit.
const BATCH_KEYS_MAX: usize = 4096;

/// Waiting requests; more than that wait to be let in.
const QUEUE_LENGTH: usize = 8192;

/// Unwrapped keys kept in memory.
const CACHED_KEYS: NonZeroUsize = NonZeroUsize::new(16_384).unwrap();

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

impl KeysError {
    /// Whether a store or the key service failed, rather than a key being gone or damaged.
    #[doc(hidden)]
    #[must_use]
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Keyring(error) => !matches!(**error, KeyringError::Corrupt { .. }),
            Self::Kek(error) => matches!(**error, KekError::Io { .. }),
            Self::Thread(_) | Self::Closed => true,
            _ => false,
        }
    }
}

/// An ID with its key, or with the reason why that cannot be used.
pub(super) type Found = (Uuid, Result<SubmissionKey, KeysError>);

type ObjectKeys = Result<Vec<WrappedObjectKey>, KeysError>;

/// Wraps new object keys under a files key.
pub(super) type Wrap<'a> = &'a (dyn Fn(&SubmissionKey) -> ObjectKeys + Sync);

/// Moves a submission's object keys from its old files key, if it has one, to a new one.
pub(super) type Rewrap<'a> = &'a (
        dyn Fn(Option<&SubmissionKey>, &SubmissionKey, Vec<WrappedObjectKey>) -> ObjectKeys + Sync
    );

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
    /// The stores. Keys are wrapped its way only if the keyring has no tree.
    flat: Flat,
    root: RootCache,
    cache: Mutex<LruCache<KeyId, SubmissionKey>>,
    /// Raised after each destruction: a key read before it must not enter the cache after it.
    destructions: AtomicU64,
}

impl SubmissionKeys {
    /// Checks that the key-encryption keys fit the keyring, and makes the first if both are empty. The keyring is only
    /// read.
    pub(super) async fn open(
        keyring: Arc<dyn Keyring>,
        kek: Arc<dyn KeyEncryption>,
        entropy: Arc<dyn Entropy>,
    ) -> Result<Self, KeysError> {
        let shared = Arc::new(Shared {
            flat: Flat::new(keyring, kek, entropy),
            root: RootCache::default(),
            cache: Mutex::new(LruCache::new(CACHED_KEYS)),
            destructions: AtomicU64::new(0),
        });
        let mut samples = shared.samples().await?;
        while let Err(error) = shared.require_epochs(&samples).await {
            // Another process may be rotating.
            let again = shared.samples().await?;
            if again == samples {
                return Err(error);
            }
            samples = again;
        }
        let (queue, requests) = mpsc::channel(QUEUE_LENGTH);
        OwnThread::run("keyring", make_keys(Arc::clone(&shared), requests))
            .map_err(|error| KeysError::Thread(Arc::new(error)))?;
        Ok(Self { shared, queue })
    }

    /// The keyring's tree, if it has one.
    pub(super) fn tree(&self) -> Option<Tree<'_>> {
        self.shared.tree()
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
        let found = self.shared.find(id.kind, &[id.id]).await?.pop();
        found.ok_or(KeysError::Unknown { subject: id.id })?.1
    }

    /// Opens the keys that these subjects have, and keeps them in memory as any other.
    pub(super) async fn remember_all(&self, subjects: &BTreeSet<Uuid>) -> Result<(), KeysError> {
        let unknown = subjects
            .iter()
            .filter(|subject| self.shared.cached(KeyId::subject(**subject)).is_none());
        let unknown: Vec<Uuid> = unknown.copied().collect();
        // What cannot be opened is told to whoever asks for it.
        self.shared.find(KeyKind::Subject, &unknown).await.map(drop)
    }

    /// Permanently destroys the keys of these subjects, of every kind, in the keyring and in memory.
    pub(super) async fn destroy(&self, subjects: &[Uuid]) -> Result<(), KeysError> {
        let flat = &self.shared.flat;
        let own = flat.keyring(KeyKind::Subject).destroy_submission_keys(subjects).await;
        self.forget(subjects.iter().copied().map(KeyId::subject));
        own?;
        let ids: Vec<Uuid> = subjects.iter().copied().map(files_key_id).collect();
        let files = flat.keyring(KeyKind::Files).destroy_submission_keys(&ids).await;
        self.forget(subjects.iter().copied().map(KeyId::files));
        Ok(files?)
    }

    /// Stores the object keys that `wrap` makes under the subject's current files key, which is made if there is none.
    pub(super) async fn add_object_keys(
        &self,
        subject: Uuid,
        wrap: Wrap<'_>,
    ) -> Result<(), KeysError> {
        match self.tree() {
            Some(tree) => Box::pin(tree.add_object_keys(subject, wrap)).await,
            None => Box::pin(self.shared.flat.add_object_keys(subject, wrap)).await,
        }
    }

    /// Replaces a subject's files key together with its object keys, and leaves no copy of them in the live files.
    pub(super) async fn replace_files_key(
        &self,
        subject: Uuid,
        rewrap: Rewrap<'_>,
    ) -> Result<(), KeysError> {
        let replaced = match self.tree() {
            Some(tree) => Box::pin(tree.replace_files_key(subject, rewrap)).await,
            None => Box::pin(self.shared.flat.replace_files_key(subject, rewrap)).await,
        };
        self.forget([KeyId::files(subject)]);
        replaced?;
        Ok(self.shared.flat.keyring(KeyKind::Files).settle().await?)
    }

    /// Forgets keys in memory, after the keyring did or may have.
    pub(super) fn forget(&self, ids: impl IntoIterator<Item = KeyId>) {
        self.shared.destructions.fetch_add(1, Ordering::SeqCst);
        let mut cache = self.shared.cache();
        for id in ids {
            cache.pop(&id);
        }
    }

    /// Forgets every key in memory.
    pub(super) fn forget_all(&self) {
        self.shared.destructions.fetch_add(1, Ordering::SeqCst);
        self.shared.cache().clear();
        self.shared.root.forget();
    }

    /// The oldest epoch that wraps anything.
    pub(super) async fn oldest_epoch(&self) -> Result<Option<Epoch>, KeysError> {
        Ok(self.shared.samples().await?.iter().map(|sample| sample.epoch).min())
    }

    /// Moves the keyring to a new epoch and destroys all older epochs. A crash leaves several epochs
    /// and every key readable; doing it again finishes the work.
    pub(super) async fn rotate(&self) -> Result<Epoch, KeysError> {
        let flat = &self.shared.flat;
        let newest = match self.tree() {
            Some(tree) => Box::pin(tree.rotate()).await?,
            None => Box::pin(flat.rotate()).await?,
        };
        for kind in KeyKind::ALL {
            flat.keyring(kind).settle().await?;
        }
        if let Some(epoch) = self.oldest_epoch().await?.filter(|epoch| *epoch < newest) {
            return Err(KeysError::EpochStillUsed { epoch });
        }
        for epoch in flat.kek.epochs().await? {
            if epoch < newest {
                flat.kek.destroy_epoch(epoch).await?;
            }
        }
        Ok(newest)
    }
}

impl Shared {
    fn tree(&self) -> Option<Tree<'_>> {
        let store = self.flat.keyring(KeyKind::Subject).tree()?;
        Some(Tree { store, kek: &*self.flat.kek, entropy: &*self.flat.entropy, cache: &self.root })
    }

    fn cache(&self) -> MutexGuard<'_, LruCache<KeyId, SubmissionKey>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn cached(&self, id: KeyId) -> Option<SubmissionKey> {
        self.cache().get(&id).cloned()
    }

    fn remember(&self, kind: KeyKind, found: &[Found], seen: u64) {
        let mut cache = self.cache();
        if self.destructions.load(Ordering::SeqCst) != seen {
            return;
        }
        for (id, key) in found {
            if let Ok(key) = key {
                cache.put(KeyId { kind, id: *id }, key.clone());
            }
        }
    }

    /// One wrapped key of each kind for every epoch in use.
    async fn samples(&self) -> Result<Vec<WrappedSubmissionKey>, KeysError> {
        let mut samples = self.flat.keyring(KeyKind::Subject).epoch_samples().await?;
        samples.extend(self.flat.keyring(KeyKind::Files).epoch_samples().await?);
        samples.dedup();
        Ok(samples)
    }

    async fn require_epochs(&self, samples: &[WrappedSubmissionKey]) -> Result<(), KeysError> {
        let kek = &self.flat.kek;
        kek.refresh().await?;
        let epochs = kek.epochs().await?;
        for sample in samples {
            if !epochs.contains(&sample.epoch) {
                return Err(KeysError::EpochMissing { epoch: sample.epoch });
            }
            let key =
                kek.unwrap_key(sample.epoch, sample.subject.as_bytes(), &sample.wrapped).await?;
            self.root.offer(sample, SubmissionKey::new(key));
        }
        if epochs.is_empty()
            && let Err(error) = kek.new_epoch().await
        {
            // Another process may have been first.
            kek.refresh().await?;
            kek.current_epoch().await.map_err(|_| error)?;
        }
        Ok(())
    }

    async fn find(&self, kind: KeyKind, ids: &[Uuid]) -> Result<Vec<Found>, KeysError> {
        let seen = self.destructions.load(Ordering::SeqCst);
        let found = match self.tree() {
            Some(tree) => Box::pin(tree.find(kind, ids)).await?,
            None => Box::pin(self.flat.find(kind, ids)).await?,
        };
        self.remember(kind, &found, seen);
        Ok(found)
    }

    /// Answers everybody in the batch. Only an error of the whole batch is returned.
    async fn answer(
        &self,
        kind: KeyKind,
        waiting: &mut HashMap<Uuid, Vec<Reply>>,
    ) -> Result<(), KeysError> {
        let seen = self.destructions.load(Ordering::SeqCst);
        let ids: Vec<Uuid> = waiting.keys().copied().collect();
        for (id, key) in self.find(kind, &ids).await? {
            reply(waiting, id, &key);
        }
        if waiting.is_empty() {
            return Ok(());
        }
        let ids: Vec<Uuid> = waiting.keys().copied().collect();
        let made = match self.tree() {
            Some(tree) => tree.create(kind, &ids).await?,
            None => self.flat.create(kind, &ids).await?,
        };
        self.remember(kind, &made, seen);
        for (id, key) in made {
            reply(waiting, id, &key);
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
