//! The keyring port: wrapped data keys, kept apart from the ledger and from its backups.
//!
//! Nothing here can read a key: wrapping and unwrapping belong to the vault.

#[doc(hidden)]
pub mod tree;

use std::sync::Arc;

use attestry_proof::hash::Hash;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::files::ObjectId;

const FILES_KEY_LABEL: &[u8] = b"attestry/files-key/v1";

/// The id of a submission's files key. It is unique among files keys only: a submission can have the same id.
#[doc(hidden)]
pub fn files_key_id(subject: Uuid) -> Uuid {
    let digest = Hash::of_parts(&[FILES_KEY_LABEL, subject.as_bytes()]);
    let mut id = [0; 16];
    id.copy_from_slice(&digest.0[..16]);
    Uuid::from_bytes(id)
}

/// Number of a key-encryption key; a later one has a larger number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Epoch(pub u32);

impl std::fmt::Display for Epoch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

/// A submission's key under a key-encryption key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrappedSubmissionKey {
    /// Whose key.
    pub subject: Uuid,
    /// Which key-encryption key wraps it.
    pub epoch: Epoch,
    /// The wrapped key.
    pub wrapped: Vec<u8>,
}

/// What the keyring knows of one submission's key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SubmissionKeyState {
    /// It can be unwrapped.
    Live(WrappedSubmissionKey),
    /// It was destroyed and is never made again.
    Destroyed {
        /// Whose key.
        subject: Uuid,
    },
}

impl SubmissionKeyState {
    /// Whose key it is.
    #[must_use]
    pub const fn subject(&self) -> Uuid {
        match self {
            Self::Live(key) => key.subject,
            Self::Destroyed { subject } => *subject,
        }
    }
}

/// An object's key under a key of its submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrappedObjectKey {
    /// Which object it opens.
    pub object: ObjectId,
    /// Whose key wraps it.
    pub subject: Uuid,
    /// The wrapped key.
    pub wrapped: Vec<u8>,
}

/// A submission key that moves to a newer epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rewrapped {
    /// Whose key.
    pub subject: Uuid,
    /// The epoch it leaves; if it is no longer there nothing changes.
    pub from: Epoch,
    /// The epoch it goes to.
    pub to: Epoch,
    /// The key, wrapped under `to`.
    pub wrapped: Vec<u8>,
}

/// The keyring failed, or holds what it cannot hold.
#[derive(Debug, thiserror::Error)]
pub enum KeyringError {
    /// The engine reported an error.
    #[error("keyring: {0}")]
    Engine(#[from] sqlx::Error),
    /// The schema could not be brought up to date.
    #[error("keyring schema: {0}")]
    Migration(#[from] sqlx::migrate::MigrateError),
    /// A stored value is impossible.
    #[error("the keyring contains an invalid {what}")]
    Corrupt {
        /// Which kind of value.
        what: &'static str,
    },
    /// Keys were deleted, but copies may still be readable: another connection holds the log open.
    #[error("the keyring's write-ahead log could not be emptied: another process is using it")]
    NotSettled,
}

impl KeyringError {
    /// Whether the database is out of reach for now.
    #[must_use]
    pub fn is_unavailable(&self) -> bool {
        matches!(self, Self::Engine(error) if crate::db::is_unavailable(error))
    }
}

/// What the keyring must do. Every change is durable when its future resolves.
pub trait Keyring: Send + Sync {
    /// The same keyring, with its "submission keys" being files keys: a separate namespace, in which an id never
    /// names a submission's own key. Object keys are common to both. With `None`, the default, the two kinds share
    /// one namespace, which is safe only if nobody can choose the id of a submission.
    fn files_keys(&self) -> Option<Arc<dyn Keyring>> {
        None
    }

    /// The same keyring as a key tree. With `None`, the default, a key-encryption key wraps every key: each rotation
    /// then rewraps them all, and only one process may use the keyring.
    ///
    /// The methods below show a key in the tree as live, but no key-encryption key opens it, and only the root
    /// counts as being in an epoch.
    #[doc(hidden)]
    fn tree(&self) -> Option<&dyn tree::KeyTree> {
        None
    }

    /// Adds the keys of subjects that have none, in one transaction, and answers with the state
    /// that counts for each subject, in the order given: the key offered, an older one, or
    /// destroyed.
    fn ensure_submission_keys<'a>(
        &'a self,
        keys: &'a [WrappedSubmissionKey],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>>;

    /// The states of those subjects that the keyring knows, in no particular order.
    fn submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<SubmissionKeyState>, KeyringError>>;

    /// The state of one subject's key; `None` if it never had one.
    fn submission_key(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Option<SubmissionKeyState>, KeyringError>>;

    /// Adds object keys in one transaction; an object that has a key keeps it.
    fn insert_object_keys<'a>(
        &'a self,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>>;

    /// The key of one object; `None` if it has none or it was destroyed.
    fn object_key(
        &self,
        object: ObjectId,
    ) -> BoxFuture<'_, Result<Option<WrappedObjectKey>, KeyringError>>;

    /// The keys of every object of a submission.
    fn object_keys_of(
        &self,
        subject: Uuid,
    ) -> BoxFuture<'_, Result<Vec<WrappedObjectKey>, KeyringError>>;

    /// Puts `wrapping` in the place of the key of that subject, and `keys` in the place of all object
    /// keys of `subject`, in one transaction; changes nothing if the former was destroyed. Leaves no
    /// copy of what was there in the live files.
    fn replace_object_keys<'a>(
        &'a self,
        subject: Uuid,
        wrapping: &'a WrappedSubmissionKey,
        keys: &'a [WrappedObjectKey],
    ) -> BoxFuture<'a, Result<(), KeyringError>>;

    /// Destroys object keys and leaves no copy in the live files. Unknown objects are ignored.
    fn destroy_object_keys<'a>(
        &'a self,
        objects: &'a [ObjectId],
    ) -> BoxFuture<'a, Result<(), KeyringError>>;

    /// Destroys the submission keys and all their object keys, for ever: the subjects never get a
    /// key again. Leaves no copy in the live files.
    fn destroy_submission_keys<'a>(
        &'a self,
        subjects: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), KeyringError>>;

    /// Live submission keys under epochs before `epoch`, in an order that stays, at most `limit` of them
    /// after that of `after`.
    fn keys_before(
        &self,
        epoch: Epoch,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>>;

    /// Moves keys to a newer epoch in one transaction; keys that changed since are left alone.
    fn rewrap<'a>(&'a self, keys: &'a [Rewrapped]) -> BoxFuture<'a, Result<(), KeyringError>>;

    /// Leaves no copy of what was deleted or rewrapped in the live files.
    fn settle(&self) -> BoxFuture<'_, Result<(), KeyringError>>;

    /// One live key for every epoch in use, oldest epoch first.
    fn epoch_samples(&self) -> BoxFuture<'_, Result<Vec<WrappedSubmissionKey>, KeyringError>>;

    /// How many orders to erase were carried out in this keyring, as last noted: an old copy of it
    /// knows of fewer.
    fn orders_carried_out(&self) -> BoxFuture<'_, Result<u64, KeyringError>>;

    /// Notes how many orders to erase were carried out.
    fn note_carried_out(&self, orders: u64) -> BoxFuture<'_, Result<(), KeyringError>>;
}
