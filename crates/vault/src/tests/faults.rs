//! Stores that fail, each both ways: before anything was written, and after all of it was. And stores in
//! which something else happens first.

use std::{
    sync::{
        Arc, Mutex,
        atomic::{AtomicU8, Ordering},
    },
    time::Duration,
};

use attestry_proof::hash::Hash;
use attestry_store::{
    files::{
        Begun, Files, FilesError, ObjectId, PackedFile, Part, PartOutcome, StoredFile, Upload,
    },
    keyring::{
        Epoch, Keyring, KeyringError, Rewrapped, SubmissionKeyState, WrappedObjectKey,
        WrappedSubmissionKey,
    },
};
use bytes::Bytes;
use futures_util::{StreamExt as _, future::BoxFuture, stream};
use tokio::sync::oneshot;
use uuid::Uuid;

use super::{Rig, SUBJECT, body, content, parts};
use crate::{KeysError, UploadError, UploadState, Vault, VaultError, VaultParts};

/// Which write fails next, and how; and what happens right before it.
#[derive(Default)]
struct Fault {
    how: AtomicU8,
    before: Mutex<Option<BoxFuture<'static, ()>>>,
}

const NOT_PERSISTED: u8 = 1;
const PERSISTED: u8 = 2;

impl Fault {
    fn set(&self, how: u8) {
        self.how.store(how, Ordering::SeqCst);
    }

    fn before_next(&self, event: impl Future<Output = ()> + Send + 'static) {
        *self.before.lock().unwrap() = Some(Box::pin(event));
    }

    /// Runs a write under the fault that was set, once.
    async fn around<T, E: From<sqlx::Error>>(
        &self,
        write: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let before = self.before.lock().unwrap().take();
        if let Some(event) = before {
            event.await;
        }
        let how = self.how.swap(0, Ordering::SeqCst);
        if how == NOT_PERSISTED {
            return Err(sqlx::Error::WorkerCrashed.into());
        }
        let written = write.await?;
        if how == PERSISTED { Err(sqlx::Error::WorkerCrashed.into()) } else { Ok(written) }
    }
}

struct FaultyKeyring {
    inner: Arc<dyn Keyring>,
    fault: Arc<Fault>,
}

impl Keyring for FaultyKeyring {
    fn ensure_submission_keys<'a>(
        &'a self,
        keys: &'a [WrappedSubmissionKey],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>> {
        Box::pin(self.fault.around(self.inner.ensure_submission_keys(keys)))
    }

    fn submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>> {
        self.inner.submission_keys(subjects)
    }

    fn submission_key(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Option<SubmissionKeyState>, KeyringError>> {
        self.inner.submission_key(subject)
    }

    fn insert_object_keys<'a>(
        &'a self,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.fault.around(self.inner.insert_object_keys(keys)))
    }

    fn object_key(
        &self,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Option<WrappedObjectKey>, KeyringError>> {
        self.inner.object_key(object)
    }

    fn object_keys_of(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Vec<WrappedObjectKey>, KeyringError>> {
        self.inner.object_keys_of(subject)
    }

    fn replace_object_keys<'a>(
        &'a self,
        subject: Uuid,
        wrapping: &'a WrappedSubmissionKey,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.fault.around(self.inner.replace_object_keys(subject, wrapping, keys)))
    }

    fn destroy_object_keys<'a>(
        &'a self,
        objects: &'a [ObjectId],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        self.inner.destroy_object_keys(objects)
    }

    fn destroy_submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.fault.around(self.inner.destroy_submission_keys(subjects)))
    }

    fn keys_before(
        &self,
        epoch: Epoch,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>> {
        self.inner.keys_before(epoch, after, limit)
    }

    fn rewrap<'a>(&'a self, keys: &'a [Rewrapped]) -> BoxFuture<'a, Result<(), KeyringError>> {
        Box::pin(self.fault.around(self.inner.rewrap(keys)))
    }

    fn settle(&self) -> BoxFuture<'_, Result<(), KeyringError>> {
        self.inner.settle()
    }

    fn epoch_samples(&self) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>> {
        self.inner.epoch_samples()
    }

    fn orders_carried_out(&self) -> BoxFuture<'_, Result<u64, KeyringError>> {
        self.inner.orders_carried_out()
    }

    fn note_carried_out(&self, orders: u64) -> BoxFuture<'_, Result<(), KeyringError>> {
        self.inner.note_carried_out(orders)
    }
}

struct FaultyFiles {
    inner: Arc<dyn Files>,
    fault: Arc<Fault>,
}

impl Files for FaultyFiles {
    fn stored<'a>(
        &'a self,
        subject: Uuid,
        sha256s: &'a [Hash],
    ) -> BoxFuture<'a, Result<Vec<Hash>, FilesError>> {
        self.inner.stored(subject, sha256s)
    }

    fn file(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> BoxFuture<'_, Result<Option<StoredFile>, FilesError>> {
        self.inner.file(subject, sha256)
    }

    fn begin_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        size: u64,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Begun, FilesError>> {
        Box::pin(self.fault.around(self.inner.begin_upload(subject, sha256, size, object)))
    }

    fn upload(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> BoxFuture<'_, Result<Option<Upload>, FilesError>> {
        self.inner.upload(subject, sha256)
    }

    fn reserve_part(&self, object: ObjectId) -> BoxFuture<'_, Result<Option<u32>, FilesError>> {
        self.inner.reserve_part(object)
    }

    fn record_part(
        &self,
        object: ObjectId,
        part: Part,
    ) -> BoxFuture<'_, Result<PartOutcome, FilesError>> {
        Box::pin(self.fault.around(self.inner.record_part(object, part)))
    }

    fn parts(&self, object: ObjectId) -> BoxFuture<'_, Result<Vec<Part>, FilesError>> {
        self.inner.parts(object)
    }

    fn complete_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<bool, FilesError>> {
        Box::pin(self.fault.around(self.inner.complete_upload(subject, sha256, object)))
    }

    fn discard_upload(&self, object: ObjectId) -> BoxFuture<'_, Result<bool, FilesError>> {
        self.inner.discard_upload(object)
    }

    fn add_packed<'a>(
        &'a self,
        subject: Uuid,
        pack: ObjectId,
        files: &'a [PackedFile],
    ) -> BoxFuture<'a, Result<Vec<PackedFile>, FilesError>> {
        Box::pin(self.fault.around(self.inner.add_packed(subject, pack, files)))
    }

    fn forget_file(&self, subject: Uuid, sha256: Hash) -> BoxFuture<'_, Result<(), FilesError>> {
        self.inner.forget_file(subject, sha256)
    }

    fn objects_of(&self, subject: Uuid) -> BoxFuture<'_, Result<Vec<ObjectId>, FilesError>> {
        self.inner.objects_of(subject)
    }

    fn digests_of(&self, subject: Uuid) -> BoxFuture<'_, Result<Vec<Hash>, FilesError>> {
        self.inner.digests_of(subject)
    }

    fn unrecorded<'a>(
        &'a self,
        objects: &'a [ObjectId],
    ) -> BoxFuture<'a, Result<Vec<ObjectId>, FilesError>> {
        self.inner.unrecorded(objects)
    }

    fn bytes(&self) -> BoxFuture<'_, Result<u64, FilesError>> {
        self.inner.bytes()
    }

    fn forget_subjects<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), FilesError>> {
        Box::pin(self.fault.around(self.inner.forget_subjects(subjects)))
    }
}

/// A vault whose stores fail on demand.
async fn faulty() -> (Rig, Arc<Fault>, Arc<Fault>) {
    let dir = tempfile::tempdir().unwrap();
    let VaultParts { keyring, files, kek, objects, entropy } = parts(dir.path()).await;
    let (keyring_fault, files_fault) = (Arc::new(Fault::default()), Arc::new(Fault::default()));
    let keyring = Arc::new(FaultyKeyring { inner: keyring, fault: Arc::clone(&keyring_fault) });
    let files = Arc::new(FaultyFiles { inner: files, fault: Arc::clone(&files_fault) });
    let parts = VaultParts { keyring, files, kek, objects, entropy };
    let vault = Vault::open(parts).await.unwrap();
    (Rig { dir, vault }, keyring_fault, files_fault)
}

/// A vault on a keyring that offers only the released interface, and so has no tree.
pub(super) async fn flat() -> Rig {
    faulty().await.0
}

#[tokio::test]
async fn a_key_that_may_not_be_durable_is_not_handed_out() {
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, keyring, _) = faulty().await;
        // Another key's write waits until both requests are queued, so that they share the write that fails.
        let ((entered, is_waiting), (release, released)) = (oneshot::channel(), oneshot::channel());
        let (fault, failing) = (Arc::clone(&keyring), Arc::clone(&keyring));
        keyring.before_next(async move {
            entered.send(()).unwrap();
            let () = released.await.unwrap();
            fault.before_next(async move { failing.set(how) });
        });
        let ask = || rig.vault.submission_key(SUBJECT);
        let (other, both) = tokio::join!(rig.vault.submission_key(Uuid::max()), async {
            is_waiting.await.unwrap();
            tokio::join!(ask(), ask(), async { release.send(()).unwrap() })
        });
        other.unwrap();
        assert!(matches!(both, (Err(KeysError::Keyring(_)), Err(KeysError::Keyring(_)), ())));
        let key = rig.vault.submission_key(SUBJECT).await.unwrap();
        let rig = rig.restart().await;
        assert_eq!(rig.vault.existing_key(SUBJECT).await.unwrap().as_bytes(), key.as_bytes());
    }
}

#[tokio::test]
async fn a_key_in_memory_is_dropped_when_its_destruction_may_have_happened() {
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, keyring, _) = faulty().await;
        rig.vault.submission_key(SUBJECT).await.unwrap();
        keyring.set(how);
        assert!(rig.vault.erase_submission(SUBJECT).await.is_err());
        let after = rig.vault.submission_key(SUBJECT).await;
        assert_eq!(matches!(after, Err(KeysError::Destroyed { .. })), how == PERSISTED);
        rig.vault.erase_submission(SUBJECT).await.unwrap();
        assert!(rig.vault.submission_key(SUBJECT).await.is_err());
    }
}

#[tokio::test]
async fn an_erasure_interrupted_at_the_records_is_finished_by_the_next() {
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, _, files) = faulty().await;
        rig.upload(SUBJECT, &content(1000)).await;
        files.set(how);
        assert!(rig.vault.erase_submission(SUBJECT).await.is_err());
        rig.vault.erase_submission(SUBJECT).await.unwrap();
        assert_eq!(rig.stored_parts().len(), 0);
        assert_eq!(rig.vault.files().objects_of(SUBJECT).await.unwrap(), []);
    }
}

#[tokio::test]
async fn a_part_that_ends_while_its_submission_is_erased_is_not_left_behind() {
    let (rig, _, files) = faulty().await;
    let bytes = content(200_000);
    let sha256 = Hash::of(&bytes);
    rig.vault.begin_upload(SUBJECT, sha256, 200_000).await.unwrap();
    let (go_on, waiting) = oneshot::channel::<()>();
    let rest = stream::once(async move {
        waiting.await.unwrap();
        Ok(Bytes::new())
    });
    let (vault, sent) = (rig.vault.clone(), body(&bytes).chain(rest));
    let sending = tokio::spawn(async move { vault.append(SUBJECT, sha256, 0, sent).await });
    while rig.stored_parts().is_empty() && !sending.is_finished() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    // Keys and objects are gone by then, the records are not.
    files.before_next(async move {
        go_on.send(()).unwrap();
        let refused = sending.await.unwrap();
        assert!(matches!(refused, Err(UploadError::NotOpen)), "{refused:?}");
    });
    rig.vault.erase_submission(SUBJECT).await.unwrap();
    assert_eq!(rig.stored_parts().len(), 0);
    assert_eq!(rig.vault.files().objects_of(SUBJECT).await.unwrap(), []);
}

#[tokio::test]
async fn nothing_is_recorded_for_a_submission_that_is_erased_while_it_is_stored() {
    for in_pack in [false, true] {
        let (rig, keyring, _) = faulty().await;
        rig.upload(SUBJECT, &content(1000)).await;
        let vault = rig.vault.clone();
        keyring.before_next(async move { vault.erase_submission(SUBJECT).await.unwrap() });
        let sha256 = Hash::of(b"one");
        let refused = if in_pack {
            rig.vault.put_many(SUBJECT, vec![(sha256, "one".into())]).await.map(drop)
        } else {
            rig.vault.begin_upload(SUBJECT, sha256, 3).await.map(drop)
        };
        let erased = VaultError::Keys(KeysError::Destroyed { subject: SUBJECT }).to_string();
        assert_eq!(refused.unwrap_err().to_string(), erased);
        assert_eq!(rig.stored_parts().len(), 0);
        assert_eq!(rig.vault.files().objects_of(SUBJECT).await.unwrap(), []);
        let keys = rig.vault.keyring().object_keys_of(SUBJECT).await.unwrap();
        assert_eq!(keys.len(), 0);
    }
}

#[tokio::test]
async fn a_rotation_whose_rewrap_fails_destroys_nothing() {
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, keyring, _) = faulty().await;
        let key = rig.vault.submission_key(SUBJECT).await.unwrap();
        keyring.set(how);
        assert!(rig.vault.rotate_keys().await.is_err());
        assert_eq!(rig.vault.parts().kek.epochs().await.unwrap(), [Epoch(1), Epoch(2)]);
        let moved_to = if how == PERSISTED { Epoch(2) } else { Epoch(1) };
        assert_eq!(rig.vault.keyring().epoch_samples().await.unwrap()[0].epoch, moved_to);
        assert_eq!(rig.vault.rotate_keys().await.unwrap(), Epoch(3));
        let rig = rig.restart().await;
        assert_eq!(rig.vault.existing_key(SUBJECT).await.unwrap().as_bytes(), key.as_bytes());
    }
}

#[tokio::test]
async fn an_upload_survives_every_failing_write() {
    let bytes = content(200_000);
    let (sha256, size) = (Hash::of(&bytes), 200_000);
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, keyring, files) = faulty().await;
        rig.vault.submission_key(SUBJECT).await.unwrap();
        keyring.set(how);
        assert!(rig.vault.begin_upload(SUBJECT, sha256, size).await.is_err());
        files.set(how);
        assert!(rig.vault.begin_upload(SUBJECT, sha256, size).await.is_err());
        rig.vault.begin_upload(SUBJECT, sha256, size).await.unwrap();

        files.set(how);
        let refused = rig.vault.append(SUBJECT, sha256, 0, body(&bytes[..150_000])).await;
        assert!(matches!(refused, Err(UploadError::Vault(VaultError::Files(_)))), "{refused:?}");
        let state = rig.vault.begin_upload(SUBJECT, sha256, size).await.unwrap();
        let offset = if how == PERSISTED { 150_000 } else { 0 };
        assert_eq!(state, UploadState::Open { size, offset });
        rig.vault.append(SUBJECT, sha256, offset, body(&bytes[offset as usize..])).await.unwrap();

        files.set(how);
        assert!(rig.vault.complete_upload(SUBJECT, sha256).await.is_err());
        rig.vault.complete_upload(SUBJECT, sha256).await.unwrap();
        assert_eq!(rig.read(SUBJECT, sha256).await, bytes);
    }
}

#[tokio::test]
async fn a_pack_counts_only_when_keys_and_records_are_durable() {
    let batch = || vec![(Hash::of(b"one"), "one".into()), (Hash::of(b"two"), "two".into())];
    let digests = [Hash::of(b"one"), Hash::of(b"two")];
    for how in [NOT_PERSISTED, PERSISTED] {
        let (rig, keyring, files) = faulty().await;
        rig.vault.submission_key(SUBJECT).await.unwrap();
        keyring.set(how);
        assert!(rig.vault.put_many(SUBJECT, batch()).await.is_err());
        assert_eq!(rig.vault.stored(SUBJECT, &digests).await.unwrap(), []);
        files.set(how);
        assert!(rig.vault.put_many(SUBJECT, batch()).await.is_err());
        let stored = rig.vault.stored(SUBJECT, &digests).await.unwrap().len();
        assert_eq!(stored, if how == PERSISTED { 2 } else { 0 });
        assert_eq!(rig.vault.put_many(SUBJECT, batch()).await.unwrap(), 2 - stored);
        assert_eq!(rig.read(SUBJECT, digests[0]).await, b"one");
        assert_eq!(rig.read(SUBJECT, digests[1]).await, b"two");
    }
}

#[tokio::test]
async fn a_vault_that_cannot_be_written_acknowledges_nothing() {
    let rig = Rig::new().await;
    let bytes = content(2_000_000);
    let sha256 = Hash::of(&bytes);
    rig.vault.begin_upload(SUBJECT, sha256, 2_000_000).await.unwrap();
    let objects = rig.dir.path().join("vault/objects");
    std::fs::write(&objects, b"in the way").unwrap();
    let refused = rig.vault.append(SUBJECT, sha256, 0, body(&bytes)).await;
    assert!(matches!(refused, Err(UploadError::Vault(VaultError::Object(_)))), "{refused:?}");
    let refused = rig.vault.put_many(SUBJECT, vec![(Hash::of(b"one"), "one".into())]).await;
    assert!(matches!(refused, Err(UploadError::Vault(VaultError::Object(_)))), "{refused:?}");
    assert_eq!(rig.vault.stored(SUBJECT, &[sha256, Hash::of(b"one")]).await.unwrap(), []);

    std::fs::remove_file(&objects).unwrap();
    assert_eq!(rig.upload(SUBJECT, &bytes).await, sha256);
    assert_eq!(rig.read(SUBJECT, sha256).await, bytes);
}
