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

use attestry_store::{
    files::ObjectId,
    keyring::{KeyringError, WrappedObjectKey},
};
use uuid::Uuid;

use super::{
    KeysError, Vault, VaultError,
    envelope::EnvelopeError,
    keys::{FileFacts, ObjectKey, SubmissionKey},
    submissions::KeyId,
};

/// The keys that may wrap the object keys of a submission.
pub(super) struct Wrappers {
    files_key: Option<SubmissionKey>,
    submission_key: SubmissionKey,
}

impl Wrappers {
    /// The object's key, and the key that wraps it.
    pub(super) fn open(
        &self,
        row: &WrappedObjectKey,
    ) -> Result<(ObjectKey, &SubmissionKey), EnvelopeError> {
        if let Some(files_key) = &self.files_key
            && let Ok(key) = ObjectKey::unwrap_row(files_key, row)
        {
            return Ok((key, files_key));
        }
        Ok((ObjectKey::unwrap_row(&self.submission_key, row)?, &self.submission_key))
    }

    fn is_same(&self, other: &Self) -> bool {
        self.files_key.as_ref().map(SubmissionKey::as_bytes)
            == other.files_key.as_ref().map(SubmissionKey::as_bytes)
    }
}

impl Vault {
    /// Makes the keys of new objects durable. The submission must have a key.
    pub(super) async fn add_object_keys(
        &self,
        subject: Uuid,
        keys: &[(ObjectId, ObjectKey)],
    ) -> Result<(), VaultError> {
        let wrap = |files_key: &SubmissionKey| -> Result<Vec<WrappedObjectKey>, KeysError> {
            keys.iter().map(|(object, key)| self.wrap(key, files_key, subject, *object)).collect()
        };
        Ok(self.inner.submission_keys.add_object_keys(subject, &wrap).await?)
    }

    pub(super) async fn object_key(
        &self,
        subject: Uuid,
        object: ObjectId,
    ) -> Result<ObjectKey, VaultError> {
        let mut wrappers = self.wrappers(subject).await?;
        loop {
            let row = self.keyring().object_key(object).await?;
            let row = row.ok_or(VaultError::ObjectKeyGone { object })?;
            // The row's own subject is not trusted: a row given to another submission must not open.
            let source = match wrappers.open(&WrappedObjectKey { subject, ..row }) {
                Ok((key, _)) => return Ok(key),
                Err(source) => source,
            };
            let newer = self.newer_wrappers(subject, &wrappers).await?;
            wrappers = newer.ok_or(VaultError::ObjectKey { object, source })?;
        }
    }

    /// Every object key of a submission, and what opens those that are not damaged.
    pub(super) async fn object_keys(
        &self,
        subject: Uuid,
    ) -> Result<(Vec<WrappedObjectKey>, Wrappers), VaultError> {
        let mut wrappers = self.wrappers(subject).await?;
        loop {
            let rows = self.keyring().object_keys_of(subject).await?;
            match self.newer_wrappers(subject, &wrappers).await? {
                Some(newer) => wrappers = newer,
                None => return Ok((rows, wrappers)),
            }
        }
    }

    /// What a submission's intact object keys record about their files.
    pub(super) async fn described_files(
        &self,
        subject: Uuid,
    ) -> Result<Vec<FileFacts>, VaultError> {
        let mut wrappers = self.wrappers(subject).await?;
        loop {
            let rows = self.keyring().object_keys_of(subject).await?;
            let keys =
                Vec::from_iter(rows.iter().filter_map(|row| Some(wrappers.open(row).ok()?.0)));
            // If all open, the files key is the current one. If there are none, it may just have been destroyed.
            let newer = if keys.len() == rows.len() && !rows.is_empty() {
                None
            } else {
                self.newer_wrappers(subject, &wrappers).await?
            };
            match newer {
                Some(newer) => wrappers = newer,
                None => return Ok(keys.iter().filter_map(|key| key.file).collect()),
            }
        }
    }

    /// Destroys keys of objects, and replaces the files key that wrapped them, even if there are none:
    /// who does it again after a crash cannot know whether that was done.
    pub(super) async fn destroy_object_keys(
        &self,
        subject: Uuid,
        destroyed: &HashSet<ObjectId>,
    ) -> Result<(), VaultError> {
        let Some(submission_key) = self.live_key(subject).await? else {
            // Nothing of today opens them.
            let objects: Vec<ObjectId> = destroyed.iter().copied().collect();
            return Ok(self.keyring().destroy_object_keys(&objects).await?);
        };
        let rewrap = |old: Option<&SubmissionKey>,
                      new: &SubmissionKey,
                      mut rows: Vec<WrappedObjectKey>|
         -> Result<Vec<WrappedObjectKey>, KeysError> {
            let old = Wrappers { files_key: old.cloned(), submission_key: submission_key.clone() };
            rows.retain(|row| !destroyed.contains(&row.object));
            for row in &mut rows {
                // A damaged one stays as it is, for whoever looks for damage.
                let Ok((key, _)) = old.open(row) else { continue };
                *row = self.wrap(&key, new, subject, row.object)?;
            }
            Ok(rows)
        };
        Ok(self.inner.submission_keys.replace_files_key(subject, &rewrap).await?)
    }

    /// Checks that the files key of a subject opens, if it has one.
    #[doc(hidden)]
    pub async fn check_files_key(&self, subject: Uuid) -> Result<(), KeysError> {
        self.existing_files_key(subject).await.map(drop)
    }

    pub(super) fn wrap(
        &self,
        key: &ObjectKey,
        under: &SubmissionKey,
        subject: Uuid,
        object: ObjectId,
    ) -> Result<WrappedObjectKey, KeysError> {
        let wrapped = key.wrap(under, self.entropy(), subject, object);
        wrapped.map_err(|_| KeyringError::Corrupt { what: "object key" }.into())
    }

    async fn wrappers(&self, subject: Uuid) -> Result<Wrappers, KeysError> {
        let submission_key = self.existing_key(subject).await?;
        Ok(Wrappers { files_key: self.existing_files_key(subject).await?, submission_key })
    }

    /// The keys as the keyring has them now, if any process has replaced the files key since `known` were read.
    async fn newer_wrappers(
        &self,
        subject: Uuid,
        known: &Wrappers,
    ) -> Result<Option<Wrappers>, KeysError> {
        self.inner.submission_keys.forget([KeyId::files(subject)]);
        let now = self.wrappers(subject).await?;
        Ok((!now.is_same(known)).then_some(now))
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
