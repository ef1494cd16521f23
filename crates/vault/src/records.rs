//! Between the vault and the records of files: no record tells a file's digest or size.
//!
//! A record is named by a keyed hash of the digest, under the submission's key, and counts padded bytes. The digest and
//! the exact size are wrapped with the object's key, and are destroyed with it. Records of earlier releases are named
//! by the digest itself until they are [converted](super::convert), so a lookup tries both names.

use std::collections::HashMap;

use attestry_proof::hash::Hash;
use attestry_store::{
    files::{FilesError, ObjectId, Part, Place, StoredFile, Upload},
    keyring::KeyringError,
};
use uuid::Uuid;

use super::{
    KeysError, Vault, VaultError,
    keys::{ObjectKey, SubmissionKey},
    padding::padded,
};

/// The name of a file's record.
pub(super) fn record_name(key: &SubmissionKey, sha256: &Hash) -> Hash {
    key.fingerprint("attestry/file-record/v1", &sha256.to_hex())
}

/// An upload in bytes of the file, without padding.
pub(super) struct OpenUpload {
    pub name: Hash,
    pub upload: Upload,
    pub key: ObjectKey,
}

impl Vault {
    /// A submission's key; `None` if it has none, or no longer.
    pub(super) async fn live_key(&self, subject: Uuid) -> Result<Option<SubmissionKey>, KeysError> {
        match self.existing_key(subject).await {
            Ok(key) => Ok(Some(key)),
            Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The names that a file's record may have, the usual one first.
    async fn names(&self, subject: Uuid, sha256: Hash) -> Result<Vec<Hash>, KeysError> {
        let name = self.live_key(subject).await?.map(|key| record_name(&key, &sha256));
        Ok(name.into_iter().chain([sha256]).collect())
    }

    /// Those of these files that are stored, each as its digest and the name of its record.
    #[doc(hidden)]
    pub async fn stored_names(
        &self,
        subject: Uuid,
        sha256s: &[Hash],
    ) -> Result<Vec<(Hash, Hash)>, VaultError> {
        let mut digests: HashMap<Hash, Hash> = sha256s.iter().map(|it| (*it, *it)).collect();
        if let Some(key) = self.live_key(subject).await? {
            digests.extend(sha256s.iter().map(|it| (record_name(&key, it), *it)));
        }
        let names: Vec<Hash> = digests.keys().copied().collect();
        let stored = self.files().stored(subject, &names).await?;
        Ok(stored.into_iter().filter_map(|name| Some((*digests.get(&name)?, name))).collect())
    }

    /// The digests that these names of records stand for, in their order. The name stands in for a digest that
    /// is no longer known; the record is found by it too.
    #[doc(hidden)]
    pub async fn digests_named(
        &self,
        subject: Uuid,
        names: &[Hash],
    ) -> Result<Vec<Hash>, VaultError> {
        let mut digests = HashMap::new();
        if !names.is_empty()
            && let Some(key) = self.live_key(subject).await?
        {
            let described = match self.described_files(subject).await {
                // An erasure has destroyed the key since it was looked up.
                Err(VaultError::Keys(crate::KeysError::Destroyed { .. })) => {
                    return Ok(names.to_vec());
                }
                found => found?,
            };
            digests.extend(described.iter().map(|it| (record_name(&key, &it.sha256), it.sha256)));
        }
        Ok(names.iter().map(|name| *digests.get(name).unwrap_or(name)).collect())
    }

    /// The digest of the file in an object; `None` if its record is named by the digest.
    #[doc(hidden)]
    pub async fn digest_in(
        &self,
        subject: Uuid,
        object: ObjectId,
    ) -> Result<Option<Hash>, VaultError> {
        Ok(self.object_key(subject, object).await?.file.map(|file| file.sha256))
    }

    /// A stored file as it is recorded, and the record's name.
    pub(super) async fn recorded_file(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<(Hash, StoredFile)>, VaultError> {
        for name in self.names(subject, sha256).await? {
            if let Some(file) = self.files().file(subject, name).await? {
                return Ok(Some((name, file)));
            }
        }
        Ok(None)
    }

    /// An upload as it is recorded, and the record's name.
    pub(super) async fn recorded_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<(Hash, Upload)>, VaultError> {
        for name in self.names(subject, sha256).await? {
            if let Some(upload) = self.files().upload(subject, name).await? {
                return Ok(Some((name, upload)));
            }
        }
        Ok(None)
    }

    /// A stored file in bytes of the file, without padding, and its key.
    pub(super) async fn file(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<(StoredFile, ObjectKey)>, VaultError> {
        let Some((_, mut file)) = self.recorded_file(subject, sha256).await? else {
            return Ok(None);
        };
        let key = self.object_key(subject, file.object).await?;
        if let Some(described) = key.file {
            if file.size != padded(described.size) && file.size != described.size {
                return Err(FilesError::Corrupt { what: "size" }.into());
            }
            file.size = described.size;
            match &mut file.place {
                Place::Parts(parts) => unpad(parts, &key),
                Place::Packed { offset, .. } => *offset = described.unpadded_at.unwrap_or(*offset),
            }
        }
        Ok(Some((file, key)))
    }

    /// The open upload of a file.
    pub(super) async fn upload(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<OpenUpload>, VaultError> {
        let Some((name, mut upload)) = self.recorded_upload(subject, sha256).await? else {
            return Ok(None);
        };
        let key = match self.object_key(subject, upload.object).await {
            // It was discarded since its record was read.
            Err(VaultError::ObjectKeyGone { .. }) => return Ok(None),
            key => key?,
        };
        if let Some(described) = key.file {
            (upload.size, upload.received) = (described.size, upload.received.min(described.size));
        }
        Ok(Some(OpenUpload { name, upload, key }))
    }

    /// Fails if any process has destroyed the submission's key. Call it after making a record: an erasure destroys the
    /// key and then lists the records, so either it finds the new one or this fails, and the caller deletes it.
    pub(super) async fn require_alive(&self, subject: Uuid) -> Result<(), KeysError> {
        use attestry_store::keyring::SubmissionKeyState::{Destroyed, Live};
        match self.keyring().submission_key(subject).await? {
            Some(Live(_)) => Ok(()),
            Some(Destroyed { .. }) => Err(KeysError::Destroyed { subject }),
            None => Err(KeyringError::Corrupt { what: "missing row" }.into()),
        }
    }
}

/// Takes the padding off the recorded length of a file's last part.
pub(super) fn unpad(parts: &mut [Part], key: &ObjectKey) {
    if let (Some(file), Some(last)) = (key.file, parts.last_mut())
        && last.start.checked_add(last.length) == Some(padded(file.size))
    {
        last.length = file.size.saturating_sub(last.start);
    }
}
