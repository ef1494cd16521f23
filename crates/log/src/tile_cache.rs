//! Recently used tiles of acknowledged sizes. A tile only ever grows, so its widest form also answers for the narrower ones.

use std::{
    num::NonZeroUsize,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use attestry_proof::log::tile::{TILE_WIDTH, TileError, TileId, TileNodes};
use attestry_store::ledger::Ledger;
use lru::LruCache;

use crate::LogError;

/// A full tile takes 16 KiB.
const TILES_MAX: NonZeroUsize = NonZeroUsize::new(1024).unwrap();
/// The ledger derives a partial tile from up to 255 tiles below it. If no more than these are new, only they are read.
const EXTENSION_MAX: usize = 16;

type Tiles = LruCache<(u8, u64), Arc<TileNodes>>;

pub(crate) struct TileCache(Mutex<Tiles>);

impl Default for TileCache {
    fn default() -> Self {
        Self(Mutex::new(LruCache::new(TILES_MAX)))
    }
}

impl TileCache {
    pub(crate) async fn get_all(
        &self,
        ledger: &dyn Ledger,
        wanted: Vec<TileId>,
    ) -> Result<Vec<Arc<TileNodes>>, LogError> {
        let mut tiles = Vec::with_capacity(wanted.len());
        for tile in wanted {
            tiles.push(self.get(ledger, tile).await?);
        }
        Ok(tiles)
    }

    async fn get(&self, ledger: &dyn Ledger, tile: TileId) -> Result<Arc<TileNodes>, LogError> {
        let (place, width) = ((tile.level, tile.index), usize::from(tile.width));
        let cached = || self.lock().get(&place).cloned();
        let bytes = match cached() {
            Some(known) if known.hashes().len() >= width => return Ok(known),
            Some(known) if tile.level > 0 && known.hashes().len() + EXTENSION_MAX >= width => {
                let mut hashes = known.hashes().to_vec();
                for at in hashes.len()..width {
                    let below =
                        TileId::full(tile.level - 1, tile.index * TILE_WIDTH as u64 + at as u64);
                    hashes.extend(Box::pin(self.get(ledger, below)).await?.root());
                }
                hashes.iter().flat_map(|it| it.0).collect()
            }
            _ => ledger.tile(tile).await?.ok_or(TileError::Missing { tile })?,
        };
        // Another proof may have needed it meanwhile.
        if let Some(known) = cached().filter(|it| it.hashes().len() >= width) {
            return Ok(known);
        }
        let nodes = Arc::new(TileNodes::new(tile, &bytes)?);
        self.lock().put(place, Arc::clone(&nodes));
        Ok(nodes)
    }

    fn lock(&self) -> MutexGuard<'_, Tiles> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
