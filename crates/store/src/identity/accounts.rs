//! The accounts port: wrapped signing keys, single-use links and recovery requests.
//!
//! None of it is evidence. Wrapped keys are deleted in the transaction that ends their key, and all three in the one
//! that erases their person. Times are Unix seconds.

use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
};
use uuid::Uuid;

use crate::confidential::Answer;

/// A signing key that a browser encrypted under a passkey or a passphrase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrappedKeyRecord {
    /// For a passkey, the hash of the secret that releases it.
    pub id: Hash,
    /// The signing key.
    pub thumbprint: Thumbprint,
    /// Its holder, if known.
    pub person: Option<Uuid>,
    /// Whether a passkey wraps it, and not a passphrase.
    pub is_passkey: bool,
    /// The browser's ciphertext, encrypted again by the service.
    pub sealed: Vec<u8>,
    /// When it was stored.
    pub created_at: i64,
}

/// A single-use link for the holder of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkRecord {
    /// Hash of the code in the link.
    pub code_digest: Hash,
    /// The key.
    pub thumbprint: Thumbprint,
    /// Its holder.
    pub person: Uuid,
    /// Whether it was sent to the holder's address, and not given to an officer.
    pub by_email: bool,
    /// When it was created.
    pub created_at: i64,
    /// When it expires.
    pub expires_at: i64,
}

/// A new key that waits for approval to replace a lost one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecoveryRecord {
    /// The lost key.
    pub lost: Thumbprint,
    /// The new key. Its possession was proven.
    pub replacement: PublicKey,
    /// The holder of the lost key.
    pub person: Uuid,
    /// Whether the request came by a link that was sent to the holder's address.
    pub by_email: bool,
    /// When it was requested.
    pub requested_at: i64,
    /// When the request expires.
    pub expires_at: i64,
}

/// What the database must do for accounts.
pub trait Accounts: Send + Sync {
    /// Stores a wrapped key, or replaces the same signing key's record with this ID. Returns `false` if the signing key
    /// has ended or has `max` others, or if the ID belongs to another signing key.
    fn put_wrapped_key<'a>(&'a self, record: &'a WrappedKeyRecord, max: u32) -> Answer<'a, bool>;

    /// A wrapped key by ID.
    fn wrapped_key(&self, id: Hash) -> Answer<'_, Option<WrappedKeyRecord>>;

    /// The wrapped copies of a signing key, oldest first.
    fn wrapped_keys_of(&self, thumbprint: Thumbprint) -> Answer<'_, Vec<WrappedKeyRecord>>;

    /// Deletes a wrapped copy of this signing key; `false` if it has none with this ID.
    fn remove_wrapped_key(&self, thumbprint: Thumbprint, id: Hash) -> Answer<'_, bool>;

    /// Stores a link. Returns `false` if its key got `max` links of the same kind within the last hour.
    fn add_link(&self, link: LinkRecord, max: u32) -> Answer<'_, bool>;

    /// A link that is neither used nor expired at `at`.
    fn open_link(&self, code_digest: Hash, at: i64) -> Answer<'_, Option<LinkRecord>>;

    /// Marks a link as used, atomically; `false` if it was not open at `at`.
    fn spend_link(&self, code_digest: Hash, at: i64) -> Answer<'_, bool>;

    /// Marks every link as used.
    fn end_links(&self) -> Answer<'_, ()>;

    /// Stores a request in place of any earlier one for the same lost key.
    fn put_recovery(&self, request: RecoveryRecord) -> Answer<'_, ()>;

    /// Requests that have not expired at `at`, oldest first.
    fn recoveries(&self, at: i64) -> Answer<'_, Vec<RecoveryRecord>>;

    /// Those of them that at least one officer has approved.
    fn approved_recoveries(&self, at: i64) -> Answer<'_, Vec<RecoveryRecord>>;

    /// Deletes a request; `false` if there is none for these keys.
    fn remove_recovery(&self, lost: Thumbprint, replacement: Thumbprint) -> Answer<'_, bool>;
}
