//! Keys of sealed objects: what wraps them, and how single ones are destroyed.
//!
//! Payloads are sealed under the submission's key, and stay when one file is erased: so that key cannot
//! be replaced. Object keys are therefore wrapped under a key of their own beside it, the files key. When
//! a file is erased, a new files key takes its place and wraps what is left. An old copy of the keyring
//! still has the erased file's key, but nothing of today opens it.
//!
//! Object keys from before there were files keys are wrapped under the submission's key, until a file
//! beside them is erased.

use std::collections::HashSet;

use attestry_platform::entropy::random_uuid;
use attestry_store::{files::ObjectId, keyring::WrappedObjectKey};
use tokio::sync::RwLockReadGuard;
use uuid::Uuid;

use super::{
    KeysError, Vault, VaultError,
    envelope::EnvelopeError,
    keys::{ObjectKey, SubmissionKey},
    submissions::KeyId,
};

impl Vault {
    /// The files key of a submission, made if it has none. It is not replaced before the guard is
    /// dropped: until then, what it wraps has to be in the keyring.
    pub(super) async fn files_key(
        &self,
        subject: Uuid,
    ) -> Result<(RwLockReadGuard<'_, ()>, SubmissionKey), VaultError> {
        // Nothing is wrapped for a submission whose own key was destroyed.
        self.submission_key(subject).await?;
        let stays = self.inner.files_keys.read().await;
        let key = self.inner.submission_keys.ensure(KeyId::files(subject)).await?;
        Ok((stays, key))
    }

    /// A new object, whose key is in the keyring.
    pub(super) async fn new_object(&self, subject: Uuid) -> Result<ObjectId, VaultError> {
        let (_stays, files_key) = self.files_key(subject).await?;
        let object = ObjectId(random_uuid(self.entropy()));
        let key = ObjectKey::random(self.entropy());
        let row = key
            .wrap(&files_key, self.entropy(), subject, object)
            .map_err(|source| VaultError::ObjectKey { object, source })?;
        self.keyring().insert_object_keys(&[row]).await?;
        Ok(object)
    }

    pub(super) async fn object_key(
        &self,
        subject: Uuid,
        object: ObjectId,
    ) -> Result<ObjectKey, VaultError> {
        let submission_key = self.existing_key(subject).await?;
        // Row and files key have to be of one moment.
        let _stays = self.inner.files_keys.read().await;
        let files_key = self.existing_files_key(subject).await?;
        let row = self.keyring().object_key(object).await?;
        let row = row.ok_or(VaultError::ObjectKeyGone { object })?;
        // The row's own subject is not trusted: a row given to another submission must not open.
        let row = WrappedObjectKey { subject, ..row };
        unwrap_row(files_key.as_ref(), &submission_key, &row)
            .map_err(|source| VaultError::ObjectKey { object, source })
    }

    /// Destroys keys of objects, and replaces the files key that wrapped them, even if there are none:
    /// who does it again after a crash cannot know whether that was done.
    pub(super) async fn destroy_object_keys(
        &self,
        subject: Uuid,
        destroyed: &HashSet<ObjectId>,
    ) -> Result<(), VaultError> {
        let submission_key = match self.existing_key(subject).await {
            Ok(key) => key,
            // Nothing of today opens them.
            Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => {
                let objects: Vec<ObjectId> = destroyed.iter().copied().collect();
                return Ok(self.keyring().destroy_object_keys(&objects).await?);
            }
            Err(error) => return Err(error.into()),
        };
        let keys = &self.inner.submission_keys;
        // A rotation can take long: it is waited for before uploads have to wait for this.
        let _not_rotated = keys.rewrapping().await;
        let _alone = self.inner.files_keys.write().await;
        let files_key = self.existing_files_key(subject).await?;
        let (successor, wrapping) = keys.successor(KeyId::files(subject)).await?;
        let mut left = self.keyring().object_keys_of(subject).await?;
        left.retain(|row| !destroyed.contains(&row.object));
        for row in &mut left {
            // A damaged one stays as it is, for whoever looks for damage.
            let Ok(key) = unwrap_row(files_key.as_ref(), &submission_key, row) else { continue };
            let object = row.object;
            *row = key
                .wrap(&successor, self.entropy(), subject, object)
                .map_err(|source| VaultError::ObjectKey { object, source })?;
        }
        Ok(keys.replace_files_key(subject, &wrapping, &left).await?)
    }

    /// Checks that the files key of a subject opens, if it has one.
    #[doc(hidden)]
    pub async fn check_files_key(&self, subject: Uuid) -> Result<(), KeysError> {
        self.existing_files_key(subject).await.map(drop)
    }

    async fn existing_files_key(&self, subject: Uuid) -> Result<Option<SubmissionKey>, KeysError> {
        match self.inner.submission_keys.existing(KeyId::files(subject)).await {
            Ok(key) => Ok(Some(key)),
            // All its files are from before there were such keys.
            Err(KeysError::Unknown { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

fn unwrap_row(
    files_key: Option<&SubmissionKey>,
    submission_key: &SubmissionKey,
    row: &WrappedObjectKey,
) -> Result<ObjectKey, EnvelopeError> {
    let Some(files_key) = files_key else { return ObjectKey::unwrap_row(submission_key, row) };
    ObjectKey::unwrap_row(files_key, row).or_else(|_| ObjectKey::unwrap_row(submission_key, row))
}
