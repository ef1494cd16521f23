//! The vault: sealed files and payloads, and the keys that open them.
//!
//! Key-encryption key (an epoch of it) → root, branches and leaves of the key tree → for each
//! submission one key for payloads and one for files → object keys under the latter. Destroying a key
//! makes everything below it unreadable. Several processes may share the stores.
//! Wrapped keys are in the keyring, sealed objects in an object store, records of files in the ledger's
//! database; what a key-encryption key is kept in is up to a [`KeyEncryption`].
//!
//! Not here: who may read or write, what a payload says, when something must be erased.

#![forbid(unsafe_code)]

mod audit;
#[cfg(target_os = "linux")]
mod cached_reads;
mod columns;
mod convert;
mod envelope;
mod erase;
mod flat;
mod kek;
mod keys;
mod notes;
mod object;
mod object_keys;
mod pack;
mod padding;
mod payload;
mod probe;
mod read;
mod records;
mod seek;
mod stream;
mod submissions;
mod tree;
mod upload;

#[cfg(test)]
mod tests;

use std::{collections::BTreeSet, ops::Range, sync::Arc};

use attestry_platform::entropy::Entropy;
use attestry_proof::hash::Hash;
use attestry_store::{
    files::{Files, FilesError, ObjectId, Place},
    keyring::{Epoch, Keyring, KeyringError},
};
use object_store::ObjectStore;
use uuid::Uuid;

use self::{
    object::Objects,
    read::Content,
    submissions::{KeyId, SubmissionKeys},
    upload::RunningHashes,
};

#[doc(hidden)]
pub use self::notes::NoteKeys;
#[doc(hidden)]
pub use self::object::missing_objects;
#[doc(hidden)]
pub use self::payload::{open_signed_payload, seal_signed_payload};
pub use self::{
    audit::StoredPart,
    envelope::EnvelopeError,
    kek::{DataKey, FileKek, KekError, KeyEncryption},
    keys::SubmissionKey,
    object::{ObjectError, local_objects, remove_unfinished},
    pack::{PACK_BYTES_MAX, PACKED_FILE_BYTES_MAX, PACKED_FILES_MAX},
    payload::{
        PAYLOAD_BYTES_MAX, PAYLOAD_OVERHEAD_BYTES, PayloadError, open_payload, seal_payload,
    },
    read::FileStream,
    seek::FileReader,
    submissions::KeysError,
    tree::move_root,
    upload::{FILE_BYTES_MAX, PART_BYTES_MAX, PARTS_MAX, UploadError, UploadState},
};

/// What a vault is made of.
#[derive(Clone)]
pub struct VaultParts {
    /// Wrapped keys.
    pub keyring: Arc<dyn Keyring>,
    /// Records of files.
    pub files: Arc<dyn Files>,
    /// Key-encryption keys.
    pub kek: Arc<dyn KeyEncryption>,
    /// Sealed objects; must be durable when a write is acknowledged, as [`local_objects`] is.
    pub objects: Arc<dyn ObjectStore>,
    /// Keys and nonces.
    pub entropy: Arc<dyn Entropy>,
}

/// Why the vault does not do what it was asked.
#[derive(Debug, thiserror::Error)]
pub enum VaultError {
    /// There is no submission key.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The object's key was destroyed, or there never was one.
    #[error("the key of object {object} no longer exists")]
    ObjectKeyGone {
        /// Which object.
        object: ObjectId,
    },
    /// The object's key does not open under the keys of the submission.
    #[error("the key of object {object} cannot be decrypted: {source}")]
    ObjectKey {
        /// Which object.
        object: ObjectId,
        /// Why.
        source: EnvelopeError,
    },
    /// The keyring failed.
    #[error(transparent)]
    Keyring(#[from] KeyringError),
    /// The records of files failed.
    #[error(transparent)]
    Files(#[from] FilesError),
    /// The parts on record do not make up the file.
    #[error("the recorded parts of object {object} do not add up to the file")]
    PartsDisagree {
        /// Which object.
        object: ObjectId,
    },
    /// An object is missing, damaged, or cannot be reached.
    #[error(transparent)]
    Object(#[from] ObjectError),
    /// The object store cannot be listed.
    #[error("the object store cannot be listed: {0}")]
    Listing(#[source] object_store::Error),
    /// The file is not stored for this submission.
    #[error("submission {subject} has no file with SHA-256 {sha256}")]
    FileUnknown {
        /// Which submission.
        subject: Uuid,
        /// SHA-256 asked for.
        sha256: Hash,
    },
    /// The range is not in the file.
    #[error("bytes {start} to {end} are outside a file of {size} bytes")]
    RangeOutside {
        /// First byte asked for.
        start: u64,
        /// Byte after the last asked for.
        end: u64,
        /// Bytes of the file.
        size: u64,
    },
    /// The service is stopping, or a task of the vault failed.
    #[error("the vault stopped during the operation")]
    Stopped,
}

impl VaultError {
    /// Whether a store or the key service failed, rather than something being gone or damaged.
    #[doc(hidden)]
    #[must_use]
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Keys(error) => error.is_transient(),
            Self::Keyring(error) => !matches!(error, KeyringError::Corrupt { .. }),
            Self::Object(error) => !error.is_corruption(),
            Self::Files(FilesError::Engine(_)) | Self::Listing(_) | Self::Stopped => true,
            _ => false,
        }
    }
}

/// The vault. Copies share everything.
#[derive(Clone)]
pub struct Vault {
    inner: Arc<Inner>,
}

struct Inner {
    parts: VaultParts,
    objects: Objects,
    submission_keys: SubmissionKeys,
    running_hashes: RunningHashes,
    part_bytes_max: u64,
}

impl Vault {
    /// Checks that keyring and key-encryption keys fit, and starts making keys. Must run inside a
    /// tokio runtime.
    ///
    /// # Errors
    /// [`KeysError::EpochMissing`], or [`KeysError::Kek`] with [`KekError::Refused`], if the
    /// key-encryption keys are not those of the keyring.
    pub async fn open(parts: VaultParts) -> Result<Self, KeysError> {
        Self::with_part_bytes(parts, PART_BYTES_MAX).await
    }

    async fn with_part_bytes(parts: VaultParts, part_bytes_max: u64) -> Result<Self, KeysError> {
        let VaultParts { keyring, kek, entropy, .. } = parts.clone();
        let submission_keys = SubmissionKeys::open(keyring, kek, entropy).await?;
        let objects = Objects::new(Arc::clone(&parts.objects));
        let running_hashes = RunningHashes::default();
        let inner = Inner { parts, objects, submission_keys, running_hashes, part_bytes_max };
        Ok(Self { inner: Arc::new(inner) })
    }

    /// The key of a submission, made durably if it has none.
    ///
    /// # Errors
    /// [`KeysError::Destroyed`] if it had one that was destroyed.
    pub async fn submission_key(&self, subject: Uuid) -> Result<SubmissionKey, KeysError> {
        self.inner.submission_keys.ensure(KeyId::subject(subject)).await
    }

    /// The key of a submission that has one.
    ///
    /// # Errors
    /// [`KeysError::Unknown`], [`KeysError::Destroyed`].
    pub async fn existing_key(&self, subject: Uuid) -> Result<SubmissionKey, KeysError> {
        self.inner.submission_keys.existing(KeyId::subject(subject)).await
    }

    /// Has the keys of these submissions at hand, with one question to the keyring, for whoever asks for each in turn.
    ///
    /// # Errors
    /// A failing keyring.
    pub async fn remember_keys(&self, subjects: &BTreeSet<Uuid>) -> Result<(), KeysError> {
        self.inner.submission_keys.remember_all(subjects).await
    }

    /// Drops every key that is kept in memory. Until then, a key that another process destroyed may still be used here.
    pub fn forget_keys(&self) {
        self.inner.submission_keys.forget_all();
    }

    /// The oldest epoch that anything in the keyring is wrapped under.
    ///
    /// # Errors
    /// A failing keyring.
    pub async fn oldest_epoch(&self) -> Result<Option<Epoch>, KeysError> {
        self.inner.submission_keys.oldest_epoch().await
    }

    /// Seals a payload for a row; see [`seal_payload`].
    ///
    /// # Errors
    /// [`PayloadError::TooLong`].
    pub fn seal_payload(
        &self,
        key: &SubmissionKey,
        subject: Uuid,
        digest: &Hash,
        plaintext: &[u8],
    ) -> Result<Vec<u8>, PayloadError> {
        seal_payload(key, self.entropy(), subject, digest, plaintext)
    }

    /// Which of these files are stored, in no particular order; thousands at a time are fine.
    ///
    /// # Errors
    /// [`VaultError::Files`].
    pub async fn stored(&self, subject: Uuid, sha256s: &[Hash]) -> Result<Vec<Hash>, VaultError> {
        let stored = self.stored_names(subject, sha256s).await?;
        Ok(stored.into_iter().map(|(sha256, _)| sha256).collect())
    }

    /// Bytes of all files, stored and arriving, with their padding.
    ///
    /// # Errors
    /// [`VaultError::Files`].
    pub async fn stored_bytes(&self) -> Result<u64, VaultError> {
        Ok(self.files().bytes().await?)
    }

    /// Opens a stored file, or `range` of it.
    ///
    /// # Errors
    /// [`VaultError::FileUnknown`], [`VaultError::RangeOutside`], or that a key is gone. Damage
    /// shows while the stream is read.
    pub async fn open_file(
        &self,
        subject: Uuid,
        sha256: Hash,
        range: Option<Range<u64>>,
    ) -> Result<FileStream, VaultError> {
        let file = self.file(subject, sha256).await?;
        let (file, key) = file.ok_or(VaultError::FileUnknown { subject, sha256 })?;
        let size = file.size;
        let range = range.unwrap_or(0..size);
        if range.start > range.end || range.end > size {
            return Err(VaultError::RangeOutside { start: range.start, end: range.end, size });
        }
        if let Place::Parts(parts) = &file.place
            && !read::is_contiguous(parts, size)
        {
            return Err(VaultError::PartsDisagree { object: file.object });
        }
        let objects = self.objects().clone();
        let content = Content { objects, key, subject, object: file.object, sha256 };
        let bytes = read::read(content, file.place, size, range.clone());
        Ok(FileStream::new(size, range, bytes))
    }

    fn parts(&self) -> &VaultParts {
        &self.inner.parts
    }

    fn keyring(&self) -> &dyn Keyring {
        &*self.inner.parts.keyring
    }

    fn files(&self) -> &dyn Files {
        &*self.inner.parts.files
    }

    fn entropy(&self) -> &dyn Entropy {
        &*self.inner.parts.entropy
    }

    fn objects(&self) -> &Objects {
        &self.inner.objects
    }

    fn running_hashes(&self) -> &RunningHashes {
        &self.inner.running_hashes
    }
}
