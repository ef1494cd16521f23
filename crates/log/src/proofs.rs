//! Proofs about entries that are already there, read out of tiles.

use std::sync::Arc;

use attestry_proof::{
    cose::receipt::RootSignature,
    hash::Hash,
    log::{
        proof_file::LogProof,
        tile::{TileId, TileNodes, TileSet, consistency_tiles, inclusion_tiles},
        tree::verify_consistency,
    },
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{Head, StoreError};

use super::{Log, LogError, Shared, publisher, sign_root};

/// The log as of one size: what proves entries to whoever has that size's checkpoint.
pub struct Snapshot {
    /// Size and root.
    pub head: Head,
    /// The checkpoint (C2SP tlog-checkpoint).
    pub note: Vec<u8>,
    signature: RootSignature,
}

impl Snapshot {
    /// The receipt (RFC 9942) of an entry with this inclusion path.
    #[must_use]
    pub fn receipt(&self, index: LeafIndex, path: &[Hash]) -> Vec<u8> {
        self.signature.receipt(index, path)
    }

    /// The `.tlog-proof` (C2SP tlog-proof) of an entry with this inclusion path.
    #[must_use]
    pub fn proof_file(&self, index: LeafIndex, path: Vec<Hash>) -> Vec<u8> {
        LogProof::new(index, path, self.note.clone()).to_bytes()
    }
}

impl Log {
    /// The log as it was when the batch ended that made it `size` entries long; `None` if none ended
    /// there. Its root is proved to lie on the acknowledged history before it is signed.
    ///
    /// # Errors
    /// [`LogError::Beyond`] for a size that is not acknowledged, or a failing store or signer.
    pub async fn snapshot(&self, size: TreeSize) -> Result<Option<Snapshot>, LogError> {
        let acknowledged = self.head_reaching(size).await?;
        let Some(last) = size.0.checked_sub(1).map(LeafIndex) else { return Ok(None) };
        if size > acknowledged.size {
            return Err(LogError::Beyond { index: last, size: acknowledged.size });
        }
        let batch = self.shared.ledger.batch_of(last).await?;
        let Some(batch) = batch.filter(|batch| batch.size == size) else { return Ok(None) };
        let head = Head { size, root: batch.root };
        if !self.shared.is_one_history(acknowledged, head).await? {
            return Err(StoreError::Corrupt { what: "batch", place: size.0 }.into());
        }
        let note = publisher::sign(&self.shared, head)?.note;
        let origin = self.shared.lineage.origin_at(&self.shared.origin, size.0);
        let signature = sign_root(&self.shared.signers, origin, head)?;
        Ok(Some(Snapshot { head, note, signature }))
    }

    /// The first checkpoint that has an entry, with its size and the proof that `later` continues it.
    ///
    /// # Errors
    /// If the entry is not in `later`, or the stored batch is not on its history.
    #[doc(hidden)]
    pub async fn first_checkpoint(
        &self,
        index: LeafIndex,
        later: &Snapshot,
    ) -> Result<(TreeSize, Vec<u8>, Vec<Hash>), LogError> {
        let Head { size, root } = later.head;
        let batch =
            self.shared.ledger.batch_of(index).await?.ok_or(LogError::Beyond { index, size })?;
        let path = self.consistency(batch.size, size).await?;
        verify_consistency(batch.size, &batch.root, size, &root, &path)
            .map_err(|_| StoreError::Corrupt { what: "batch", place: batch.size.0 })?;
        Ok((
            batch.size,
            publisher::sign_async(&self.shared, Head { size: batch.size, root: batch.root })
                .await?
                .note,
            path,
        ))
    }

    /// The size after the batch in which an entry came.
    ///
    /// # Errors
    /// [`LogError::Beyond`] or a failing store.
    pub async fn size_with(&self, index: LeafIndex) -> Result<TreeSize, LogError> {
        let batch = self.shared.ledger.batch_of(index).await?;
        let size = self.head().size;
        batch.map(|batch| batch.size).ok_or(LogError::Beyond { index, size })
    }

    /// A fresh receipt (RFC 9942) for the entry at `index`, at the acknowledged head.
    ///
    /// # Errors
    /// [`LogError::Beyond`] or a failing store.
    pub async fn receipt(&self, index: LeafIndex) -> Result<Vec<u8>, LogError> {
        self.head_reaching(TreeSize(index.0.saturating_add(1))).await?;
        let acknowledged = self.shared.acknowledged();
        let path = self.inclusion(index, acknowledged.head.size).await?;
        Ok(acknowledged.signature.receipt(index, &path))
    }

    /// The inclusion path of `index` in the tree of `size` (RFC 9162 §2.1.3.1).
    ///
    /// # Errors
    /// [`LogError::Beyond`] or a failing store.
    pub async fn inclusion(&self, index: LeafIndex, size: TreeSize) -> Result<Vec<Hash>, LogError> {
        if index.0 >= size.0 || size > self.head_reaching(size).await?.size {
            return Err(LogError::Beyond { index, size });
        }
        let tiles = self.shared.proof_tiles(inclusion_tiles(index, size)?).await?;
        Ok(TileNodes::inclusion(&tiles, index, size)?)
    }

    /// The consistency path between two sizes (RFC 9162 §2.1.4.1).
    ///
    /// # Errors
    /// [`LogError::Beyond`] or a failing store.
    pub async fn consistency(&self, old: TreeSize, new: TreeSize) -> Result<Vec<Hash>, LogError> {
        if old > new || new > self.head_reaching(new).await?.size {
            return Err(LogError::Beyond { index: LeafIndex(old.0), size: new });
        }
        let tiles = self.shared.proof_tiles(consistency_tiles(old, new)?).await?;
        Ok(TileNodes::consistency(&tiles, old, new)?)
    }
}

impl Shared {
    /// Only for sizes that were acknowledged.
    async fn proof_tiles(&self, wanted: Vec<TileId>) -> Result<Vec<Arc<TileNodes>>, LogError> {
        self.tile_cache.get_all(&*self.ledger, wanted).await
    }

    pub(super) async fn tiles(&self, wanted: Vec<TileId>) -> Result<TileSet, LogError> {
        let mut tiles = TileSet::new();
        for tile in wanted {
            if let Some(bytes) = self.ledger.tile(tile).await? {
                tiles.insert(tile, &bytes)?;
            }
        }
        Ok(tiles)
    }
}
