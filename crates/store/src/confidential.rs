//! The port for columns that would describe erased content to anyone who kept the database's history.
//!
//! The ledger has no keys, so the vault lends it a [`ColumnCipher`]. Callers of the other ports see plain values.

use std::{error::Error, io, sync::Arc};

use attestry_proof::hash::Hash;
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{error::StoreError, files::ObjectId};

/// Set in a stored size whose low bits are encrypted. The other bits are still right.
pub const MASKED: u64 = 1 << 62;

/// The result of a call.
pub type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// The error of a [`ColumnCipher`] whose keys are out of reach for now.
pub fn unavailable(error: impl Error + Send + Sync + 'static) -> StoreError {
    StoreError::Engine(sqlx::Error::Io(io::Error::other(error)))
}

/// Encrypts values for the ledger.
pub trait ColumnCipher: Send + Sync {
    /// Encrypts or decrypts the low bits of a manifest's total size; `None` if the submission has no usable key.
    fn toggle_size(
        &self,
        submission: Uuid,
        commitment: Hash,
        bytes: u64,
    ) -> Answer<'_, Option<u64>>;

    /// Encrypts the digests that a case names. An empty list stays empty.
    fn seal_digests(&self, case: Uuid, digests: Vec<Hash>) -> Answer<'_, Vec<Hash>>;

    /// Reverses [`ColumnCipher::seal_digests`]. A list that is not encrypted is returned as it is.
    fn open_digests(&self, case: Uuid, stored: Vec<Hash>) -> Answer<'_, Vec<Hash>>;
}

/// A person's claim to an address or a provider identity.
#[derive(Clone, Debug)]
pub struct Claim {
    /// Whose it is.
    pub person: Uuid,
    /// The fingerprint, encrypted under that person's key.
    pub sealed: Vec<u8>,
}

/// The rows that an earlier release wrote about one ID.
#[derive(Clone, Debug)]
pub struct Unconverted {
    /// A submission, a case or a person.
    pub id: Uuid,
    /// Its files and uploads.
    pub files: Vec<PlainFile>,
    /// Fingerprints of a person's addresses and identities.
    pub fingerprints: Vec<Hash>,
    /// A person's encrypted profile.
    pub profile: Option<Vec<u8>>,
}

/// A file or upload that is recorded by its digest and exact size.
#[derive(Clone, Copy, Debug)]
pub struct PlainFile {
    /// SHA-256 of the file.
    pub sha256: Hash,
    /// Bytes of the file.
    pub size: u64,
    /// Names its key.
    pub object: ObjectId,
    /// Its position in a pack, or 0.
    pub pack_offset: u64,
    /// Whether all of it has arrived.
    pub is_whole: bool,
}

/// What replaces the values of an [`Unconverted`].
#[derive(Clone, Debug)]
pub struct Converted {
    /// The same ID.
    pub id: Uuid,
    /// Each file with its new name and its padded size.
    pub files: Vec<(PlainFile, Hash, u64)>,
    /// Each fingerprint with its alias and the claim to it.
    pub aliases: Vec<(Hash, Hash, Claim)>,
    /// The profile, encrypted again.
    pub profile: Option<Vec<u8>>,
}

/// What the database must do to keep erased content out of its history.
pub trait Confidential: Send + Sync {
    /// From now on, encrypts the sizes of manifests and the digests in cases and erasure orders.
    fn use_cipher(&self, cipher: Arc<dyn ColumnCipher>);

    /// Appends a claim, and returns whether the store keeps claims.
    fn claim<'a>(&'a self, claim: &'a Claim) -> Answer<'a, bool>;

    /// Claims of people who are not erased, with their numbers, at most `limit` after number `after`. A claim never
    /// appears before one that was already returned.
    fn claims(&self, after: u64, limit: u32) -> Answer<'_, Vec<(u64, Claim)>>;

    /// At most `limit` IDs whose rows are still to be converted.
    fn unconverted(&self, limit: u32) -> Answer<'_, Vec<Unconverted>>;

    /// Replaces those rows and encrypts the IDs' other columns, in one transaction. An ID is converted only once.
    fn convert<'a>(&'a self, converted: &'a [Converted]) -> Answer<'a, ()>;
}
