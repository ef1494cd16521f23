//! The tree of the log, tile by tile (C2SP tlog-tiles), for people who want to walk through it.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, open::ReadsLog};
use attestry_proof::{
    hash::{HASH_BYTES, Hash},
    log::tile::TileId,
};
use attestry_service::ServiceError;
use axum::{
    extract::{Path, State},
    response::Response,
};

use crate::frame::Frame;

#[derive(Template)]
#[template(path = "tile.html")]
struct TilePage<'a> {
    f: &'a Frame,
    tile: TileId,
    nodes: Vec<Node>,
    /// The tile that has a digest of this one, or will have it.
    above: Option<TileId>,
    before: Option<TileId>,
    after: Option<TileId>,
}

/// A digest of the tile, and what it stands for.
#[derive(Debug, PartialEq, Eq)]
struct Node {
    digest: String,
    /// Where that is shown.
    place: String,
    /// Its first and last entry.
    entries: (u64, u64),
}

/// `GET /log/tiles/{level}/{index}`.
pub(crate) async fn show(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Path((level, index)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let missing = || Problem::not_found("the tree has no such tile");
    let (level, index): (u8, u64) =
        level.parse().ok().zip(index.parse().ok()).ok_or_else(missing)?;
    let size = app.service.log().checkpoint().head.size;
    let at = |level: u8, index: u64| TileId::at(size, level, index);
    let tile = at(level, index).ok_or_else(missing)?;
    let stored = app.service.ledger().tile(tile).await.map_err(ServiceError::from)?;
    Ok(f.show(&TilePage {
        f: &f,
        tile,
        nodes: nodes(tile, &stored.ok_or_else(missing)?),
        above: at(level + 1, index / 256),
        before: index.checked_sub(1).and_then(|index| at(level, index)),
        after: at(level, index + 1),
    }))
}

/// The digests of a tile that the tree has, so that nothing here is beyond its last entry.
fn nodes(tile: TileId, digests: &[u8]) -> Vec<Node> {
    let span = 256_u64.pow(u32::from(tile.level));
    let digests = digests.chunks_exact(HASH_BYTES);
    let digests = digests.filter_map(|digest| <[u8; HASH_BYTES]>::try_from(digest).ok());
    let nodes = (tile.index * 256..).zip(digests);
    let node = |(number, digest): (u64, [u8; HASH_BYTES])| Node {
        digest: Hash(digest).to_hex(),
        place: match tile.level.checked_sub(1) {
            None => format!("/log/{number}"),
            Some(below) => format!("/log/tiles/{below}/{number}"),
        },
        entries: (number * span, (number + 1) * span - 1),
    };
    nodes.map(node).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_leads_to_what_it_stands_for() {
        let digests = [[0xab; 32], [0xcd; 32]].concat();
        let of = |level, index| nodes(TileId { level, index, width: 2 }, &digests);
        let node = |digest: &str, place: &str, entries| Node {
            digest: digest.repeat(32),
            place: place.to_owned(),
            entries,
        };
        let leaves = [node("ab", "/log/512", (512, 512)), node("cd", "/log/513", (513, 513))];
        assert_eq!(of(0, 2), leaves);
        let tiles = [
            node("ab", "/log/tiles/0/256", (65_536, 65_791)),
            node("cd", "/log/tiles/0/257", (65_792, 66_047)),
        ];
        assert_eq!(of(1, 1), tiles);
    }
}
