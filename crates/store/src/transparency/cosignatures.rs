//! The cosignature port: what witnesses signed, and which packs have it.

use attestry_proof::size::TreeSize;
use futures_util::future::BoxFuture;

use crate::error::StoreError;

/// A witness's signature on a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CosignatureRecord {
    /// Entries under the checkpoint.
    pub size: TreeSize,
    /// The witness's verifier key (C2SP signed-note).
    pub witness: String,
    /// The signature line, without its newline.
    pub line: String,
    /// When it was made, in the witness's word; Unix seconds.
    pub cosigned_at: i64,
    /// When it was stored, Unix seconds by the service's clock.
    pub stored_at: i64,
}

/// That a witness saw or signed something that is not in this log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConflictRecord {
    /// Entries under the checkpoint that it was shown.
    pub size: TreeSize,
    /// The witness's verifier key.
    pub witness: String,
    /// Since when that is known, Unix seconds.
    pub since: i64,
}

/// What the database must do for cosignatures.
pub trait Cosignatures: Send + Sync {
    /// Keeps a verified cosignature; another one by the same witness for the same size is left out. Packs
    /// of positions that packs were made of before do not get it.
    fn keep<'a>(&'a self, record: &'a CosignatureRecord) -> BoxFuture<'a, Result<(), StoreError>>;

    /// The one over most entries by a witness.
    fn last_by<'a>(
        &'a self,
        witness: &'a str,
    ) -> BoxFuture<'a, Result<Option<CosignatureRecord>, StoreError>>;

    /// Those over exactly so many entries, by witness.
    fn of_size(&self, size: TreeSize) -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>>;

    /// Of these, those that packs have.
    fn in_packs(&self, size: TreeSize)
    -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>>;

    /// Those of the `limit` largest sizes below `before`, the largest first.
    fn before(
        &self,
        before: TreeSize,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CosignatureRecord>, StoreError>>;

    /// Keeps a conflict, in the place of an earlier one with the same witness.
    fn note_conflict<'a>(
        &'a self,
        conflict: &'a ConflictRecord,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// The conflict with a witness, until it signs a checkpoint of as many entries or more.
    fn conflict_with<'a>(
        &'a self,
        witness: &'a str,
    ) -> BoxFuture<'a, Result<Option<ConflictRecord>, StoreError>>;
}
