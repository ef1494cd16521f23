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

pub(crate) struct TileCache {
    tiles: Mutex<Tiles>,
    /// Held while the ledger derives a partial tile, which every proof of that size needs.
    deriving: tokio::sync::Mutex<()>,
}

impl Default for TileCache {
    fn default() -> Self {
        Self {
            tiles: Mutex::new(LruCache::new(TILES_MAX)),
            deriving: tokio::sync::Mutex::default(),
        }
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
        let mut _turn = None;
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
            _ => {
                if tile.level > 0 && width < TILE_WIDTH {
                    _turn = Some(self.deriving.lock().await);
                }
                match cached().filter(|it| it.hashes().len() >= width) {
                    Some(known) => return Ok(known),
                    None => ledger.tile(tile).await?.ok_or(TileError::Missing { tile })?,
                }
            }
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
        self.tiles.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
