//! Tiles with their inner nodes, for whoever makes many proofs.

use std::sync::Arc;

use super::{TileError, TileId, TileSet, set::Slot};
use crate::{
    hash::{Hash, empty_root, node_hash},
    log::{
        subtree::{self, Subtree},
        tree::{check_index, check_order},
    },
    size::{LeafIndex, TreeSize},
};

/// A tile's hashes, and the root of every perfect subtree above them.
#[derive(Debug)]
pub struct TileNodes {
    tile: TileId,
    /// By height within the tile.
    rows: Vec<Vec<Hash>>,
}

impl TileNodes {
    /// # Errors
    /// If the bytes are not as many hashes as the tile is wide.
    pub fn new(tile: TileId, bytes: &[u8]) -> Result<Self, TileError> {
        let mut set = TileSet::new();
        set.insert(tile, bytes)?;
        let above = |row: &Vec<Hash>| {
            (row.len() > 1).then(|| {
                row.as_chunks().0.iter().map(|[left, right]| node_hash(left, right)).collect()
            })
        };
        Ok(Self {
            tile,
            rows: std::iter::successors(set.get(tile).map(<[Hash]>::to_vec), above).collect(),
        })
    }

    /// The tile's own hashes.
    #[must_use]
    pub fn hashes(&self) -> &[Hash] {
        &self.rows[0]
    }

    /// The root of a full tile.
    #[must_use]
    pub fn root(&self) -> Option<Hash> {
        self.rows.last()?.first().copied().filter(|_| self.tile.is_full())
    }

    /// # Errors
    /// As [`TileSet::inclusion`].
    pub fn inclusion(
        tiles: &[Arc<Self>],
        index: LeafIndex,
        size: TreeSize,
    ) -> Result<Vec<Hash>, TileError> {
        check_index(index, size)?;
        subtree::inclusion(index.0, size.0)
            .into_iter()
            .map(|it| Self::subtree(tiles, it, size))
            .collect()
    }

    /// # Errors
    /// As [`TileSet::consistency`].
    pub fn consistency(
        tiles: &[Arc<Self>],
        old: TreeSize,
        new: TreeSize,
    ) -> Result<Vec<Hash>, TileError> {
        check_order(old, new)?;
        subtree::consistency(old.0, new.0)
            .into_iter()
            .map(|it| Self::subtree(tiles, it, new))
            .collect()
    }

    fn subtree(tiles: &[Arc<Self>], subtree: Subtree, size: TreeSize) -> Result<Hash, TileError> {
        let node = |slot: &Slot| {
            let nodes = tiles
                .iter()
                .find(|it| (it.tile.level, it.tile.index) == (slot.level, slot.index))?;
            let height = (slot.to - slot.from).ilog2();
            nodes.rows.get(height as usize)?.get(slot.from >> height).copied()
        };
        let parts = subtree
            .perfect_parts()
            .map(Slot::of)
            .map(|slot| node(&slot).ok_or_else(|| TileError::Missing { tile: slot.tile(size) }));
        let parts: Vec<Hash> = parts.collect::<Result<_, _>>()?;
        Ok(parts
            .into_iter()
            .rev()
            .reduce(|right, left| node_hash(&left, &right))
            .unwrap_or_else(empty_root))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::tree::root_of;

    #[test]
    fn proofs_are_those_of_plain_tiles() {
        let leaves = Vec::from_iter((0..900_u32).map(|it| Hash::of(&it.to_be_bytes())));
        let roots = Vec::from_iter(leaves.chunks_exact(256).map(root_of));
        let (mut plain, mut nodes) = (TileSet::new(), Vec::new());
        for (level, hashes) in [(0, &leaves), (1, &roots)] {
            for (index, hashes) in (0..).zip(hashes.chunks(256)) {
                let (tile, bytes) = (
                    TileId { level, index, width: hashes.len() as u16 },
                    Vec::from_iter(hashes.iter().flat_map(|it| it.0)),
                );
                plain.insert(tile, &bytes).unwrap();
                nodes.push(Arc::new(TileNodes::new(tile, &bytes).unwrap()));
            }
        }
        assert_eq!((nodes[2].root(), nodes[3].root()), (Some(roots[2]), None));
        let places = [0, 1, 2, 255, 256, 257, 512, 771, 899, 900, 901];
        for (at, size) in places.into_iter().flat_map(|at| places.map(|size| (at, TreeSize(size))))
        {
            assert_eq!(
                TileNodes::inclusion(&nodes, LeafIndex(at), size),
                plain.inclusion(LeafIndex(at), size)
            );
            assert_eq!(
                TileNodes::consistency(&nodes, TreeSize(at), size),
                plain.consistency(TreeSize(at), size)
            );
        }
    }
}
