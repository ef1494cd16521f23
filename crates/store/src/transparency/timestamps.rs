//! The time-stamp port: tokens of an authority over checkpoints, and which packs have them.

use attestry_proof::size::{LeafIndex, TreeSize};
use futures_util::future::BoxFuture;

use crate::error::StoreError;

/// A checkpoint that an authority stamped, and the token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimestampRecord {
    /// Entries under the checkpoint.
    pub size: TreeSize,
    /// The signed note, exactly as it was stamped.
    pub checkpoint: Vec<u8>,
    /// The token (RFC 3161), DER.
    pub token: Vec<u8>,
    /// Latest time that the token allows, Unix seconds.
    pub existed_by: i64,
    /// Subject of the certificate that signed it.
    pub authority: String,
    /// When it was stored, Unix seconds by the service's clock.
    pub stored_at: i64,
}

/// What the database must do for time stamps.
pub trait Timestamps: Send + Sync {
    /// Keeps a verified token; another one for the same size is left out. Packs of positions that
    /// packs were made of before do not get it.
    fn keep<'a>(&'a self, record: &'a TimestampRecord) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Those over fewer than `before` entries, the largest first, at most `limit`.
    fn before(
        &self,
        before: TreeSize,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<TimestampRecord>, StoreError>>;

    /// The one over exactly so many entries.
    fn of_size(&self, size: TreeSize)
    -> BoxFuture<'_, Result<Option<TimestampRecord>, StoreError>>;

    /// The smallest one that covers an entry, and that packs of position `at` have.
    fn covering(
        &self,
        index: LeafIndex,
        at: TreeSize,
    ) -> BoxFuture<'_, Result<Option<TimestampRecord>, StoreError>>;

    /// Notes that a pack of a position is being made: which tokens it has is settled from now on.
    fn settle_packs(&self, at: TreeSize) -> BoxFuture<'_, Result<(), StoreError>>;
}
