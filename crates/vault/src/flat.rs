//! Data keys wrapped directly by the key-encryption key, for a keyring without a tree. Only one process may use it.

use std::sync::Arc;

use attestry_platform::entropy::Entropy;
use attestry_store::keyring::{
    Epoch, Keyring, Rewrapped, SubmissionKeyState, WrappedSubmissionKey, files_key_id,
    tree::KeyKind,
};
use futures_util::future::join;
use tokio::sync::{Mutex, RwLock};
use uuid::Uuid;

use super::{
    kek::KeyEncryption,
    keys::SubmissionKey,
    submissions::{Found, KeysError, Rewrap, Wrap},
};

/// Keys rewrapped in one transaction.
const REWRAP_PAGE: u32 = 4096;

/// A keyring as its released interface shows it, and the locks that stand in for transactions.
pub(super) struct Flat {
    subject_keys: Arc<dyn Keyring>,
    files_keys: Arc<dyn Keyring>,
    pub kek: Arc<dyn KeyEncryption>,
    pub entropy: Arc<dyn Entropy>,
    /// Held shared from choosing an epoch to the commit under it, and alone while the epoch changes.
    epoch_choice: RwLock<()>,
    /// Held by a rotation and by a replacement: a rotation would put back a key that was replaced after it read it.
    rewrapping: Mutex<()>,
    /// Held shared from reading a files key until what it wraps is stored, and alone while one is replaced.
    files_key_stays: RwLock<()>,
}

impl Flat {
    pub(super) fn new(
        keyring: Arc<dyn Keyring>,
        kek: Arc<dyn KeyEncryption>,
        entropy: Arc<dyn Entropy>,
    ) -> Self {
        Self {
            files_keys: keyring.files_keys().unwrap_or_else(|| Arc::clone(&keyring)),
            subject_keys: keyring,
            kek,
            entropy,
            epoch_choice: RwLock::new(()),
            rewrapping: Mutex::new(()),
            files_key_stays: RwLock::new(()),
        }
    }

    pub(super) fn keyring(&self, kind: KeyKind) -> &dyn Keyring {
        match kind {
            KeyKind::Subject => &*self.subject_keys,
            KeyKind::Files => &*self.files_keys,
        }
    }

    /// Those of these keys that exist or existed.
    pub(super) async fn find(&self, kind: KeyKind, ids: &[Uuid]) -> Result<Vec<Found>, KeysError> {
        let mut found = Vec::new();
        for state in self.keyring(kind).submission_keys(ids).await? {
            found.push((state.subject(), self.open(state).await));
        }
        Ok(found)
    }

    /// Makes keys for IDs that had none a moment ago, and returns the key that counts for each.
    pub(super) async fn create(
        &self,
        kind: KeyKind,
        ids: &[Uuid],
    ) -> Result<Vec<Found>, KeysError> {
        let _epoch_stays = self.epoch_choice.read().await;
        let epoch = self.kek.current_epoch().await?;
        let (mut rows, mut keys) = (Vec::new(), Vec::new());
        for id in ids {
            let (key, row) = self.new_key(*id, epoch).await?;
            rows.push(row);
            keys.push(key);
        }
        let states = self.keyring(kind).ensure_submission_keys(&rows).await?;
        let mut found = Vec::with_capacity(ids.len());
        for ((row, key), state) in rows.into_iter().zip(keys).zip(states) {
            let id = row.subject;
            let is_ours = state == SubmissionKeyState::Live(row);
            found.push((id, if is_ours { Ok(key) } else { self.open(state).await }));
        }
        Ok(found)
    }

    /// Stores the object keys that `wrap` makes under the subject's current files key.
    pub(super) async fn add_object_keys(
        &self,
        subject: Uuid,
        wrap: Wrap<'_>,
    ) -> Result<(), KeysError> {
        let _stays = self.files_key_stays.read().await;
        let files_key = match self.files_key(subject).await? {
            Some(key) => key,
            None => {
                let made = self.create(KeyKind::Files, &[files_key_id(subject)]).await?.pop();
                made.ok_or(KeysError::Unknown { subject })?.1?
            }
        };
        let rows = wrap(&files_key)?;
        Ok(self.subject_keys.insert_object_keys(&rows).await?)
    }

    /// Replaces a subject's files key, and its object keys by what `rewrap` makes of them.
    pub(super) async fn replace_files_key(
        &self,
        subject: Uuid,
        rewrap: Rewrap<'_>,
    ) -> Result<(), KeysError> {
        // A rotation can take long: it is waited for before uploads have to wait for this.
        let _not_rotated = self.rewrapping.lock().await;
        let _alone = self.files_key_stays.write().await;
        let old = self.files_key(subject).await?;
        let epoch = self.kek.current_epoch().await?;
        let (new, row) = self.new_key(files_key_id(subject), epoch).await?;
        let objects = self.subject_keys.object_keys_of(subject).await?;
        let objects = rewrap(old.as_ref(), &new, objects)?;
        Ok(self.files_keys.replace_object_keys(subject, &row, &objects).await?)
    }

    /// Moves every key to a new epoch, and returns it. The caller destroys the earlier epochs.
    pub(super) async fn rotate(&self) -> Result<Epoch, KeysError> {
        let _nothing_is_replaced = self.rewrapping.lock().await;
        let newest = {
            let _alone = self.epoch_choice.write().await;
            self.kek.new_epoch().await?
        };
        for kind in KeyKind::ALL {
            self.move_to(self.keyring(kind), newest).await?;
        }
        Ok(newest)
    }

    async fn files_key(&self, subject: Uuid) -> Result<Option<SubmissionKey>, KeysError> {
        let found = self.find(KeyKind::Files, &[files_key_id(subject)]).await?.pop();
        found.map(|(_, key)| key).transpose()
    }

    async fn open(&self, state: SubmissionKeyState) -> Result<SubmissionKey, KeysError> {
        match state {
            SubmissionKeyState::Destroyed { subject } => Err(KeysError::Destroyed { subject }),
            SubmissionKeyState::Live(row) => {
                let id = row.subject.as_bytes();
                Ok(SubmissionKey::new(self.kek.unwrap_key(row.epoch, id, &row.wrapped).await?))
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

    async fn move_to(&self, keyring: &dyn Keyring, newest: Epoch) -> Result<(), KeysError> {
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
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.subject);
        }
    }

    async fn rewrap_all(
        &self,
        keys: &[WrappedSubmissionKey],
        to: Epoch,
    ) -> Result<Vec<Rewrapped>, KeysError> {
        let mut moved = Vec::with_capacity(keys.len());
        for key in keys {
            let id = key.subject.as_bytes();
            let data_key = self.kek.unwrap_key(key.epoch, id, &key.wrapped).await?;
            let wrapped = self.kek.wrap_key(to, id, &data_key).await?;
            moved.push(Rewrapped { subject: key.subject, from: key.epoch, to, wrapped });
        }
        Ok(moved)
    }
}
