//! The partial tiles at the right edge of the tree.
//!
//! Every proof needs them, and the ledger derives each from up to 255 tiles or entries below it. A tile only ever grows,
//! so the widest one seen on a level also answers for the narrower ones.

use std::{
    collections::BTreeMap,
    sync::{Mutex, PoisonError},
};

use attestry_proof::{hash::HASH_BYTES, log::tile::TileId};

/// For each level, the index and the hashes of the newest partial tile that was read.
#[derive(Default)]
pub(crate) struct Edge(Mutex<BTreeMap<u8, (u64, Vec<u8>)>>);

impl Edge {
    pub(crate) fn get(&self, tile: TileId) -> Option<Vec<u8>> {
        let levels = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let (_, hashes) = levels.get(&tile.level).filter(|(index, _)| *index == tile.index)?;
        hashes.get(..usize::from(tile.width) * HASH_BYTES).map(<[u8]>::to_vec)
    }

    pub(crate) fn keep(&self, tile: TileId, hashes: &[u8]) {
        if tile.is_full() {
            return;
        }
        let mut levels = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = levels.entry(tile.level).or_default();
        if (tile.index, hashes.len()) > (known.0, known.1.len()) {
            *known = (tile.index, hashes.to_vec());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_partial_tile_of_a_level_answers_for_its_prefixes() {
        let (edge, tile) = (Edge::default(), |level, index, width| TileId { level, index, width });
        let hashes: Vec<u8> = (0..96).collect();
        edge.keep(tile(1, 4, 3), &hashes);
        edge.keep(tile(1, 4, 2), &hashes[..64]);
        edge.keep(tile(1, 3, 3), &[0; 96]);
        assert_eq!(edge.get(tile(1, 4, 3)).as_ref(), Some(&hashes));
        assert_eq!(edge.get(tile(1, 4, 1)).as_deref(), Some(&hashes[..32]));
        for other in [tile(1, 4, 4), tile(1, 3, 1), tile(0, 4, 1)] {
            assert_eq!(edge.get(other), None);
        }
        edge.keep(tile(1, 5, 1), &[7; 32]);
        assert_eq!((edge.get(tile(1, 4, 1)), edge.get(tile(1, 5, 1))), (None, Some(vec![7; 32])));
    }
}
