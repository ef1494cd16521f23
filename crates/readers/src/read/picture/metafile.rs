//! Metafiles: texts are searched, and pictures in them are read as pictures.

use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::notice::Notice;
use crate::picture::metafile::parse;
use crate::report::Reason;
use crate::scan::{Scan, Site};

/// Reads a metafile.
pub(super) fn read(scan: &mut Scan<'_>, site: &Site, bytes: &[u8]) {
    let found = parse(bytes);
    scan.was_read(site, Kind::Metafile, bytes, None);
    if !found.is_whole {
        scan.refuse(site, Some("structure"), Kind::Metafile, Reason::Broken);
    }
    let texts: Vec<_> = found.texts.iter().map(|text| (text.line, text.decode(bytes))).collect();
    let mut block = Block::new("text");
    for (number, line) in (1..).zip(lines(&texts)) {
        block.push(Place { paragraph: number, ..Place::of(Channel::Visible) }, &line);
    }
    scan.block(site, &block);
    if let Some(text) = &found.description {
        description(scan, site, &text.decode(bytes).replace('\0', "\n"));
    }
    let mut block = Block::new("comments");
    for comment in found.comments {
        for text in super::texts(&bytes[comment]) {
            block.push(Place::of(Channel::Metadata), &text);
        }
    }
    scan.block(site, &block);
    for (number, bitmap) in (1..).zip(&found.bitmaps) {
        scan.file(&site.inner(&format!("picture {number}")), &bitmap.file(bytes));
    }
}

/// Pieces on one line are joined: programs write words or letters one by one.
fn lines(texts: &[(u32, String)]) -> Vec<String> {
    let join =
        |line: &[(u32, String)]| line.iter().map(|(_, text)| text.as_str()).collect::<String>();
    let joined = texts.chunk_by(|one, other| one.0 == other.0).map(join);
    let pieces = texts.iter().map(|(_, text)| text.clone());
    // A word may also be wholly in one piece between others.
    if texts.len() > 1 { joined.chain(pieces).collect() } else { joined.collect() }
}

/// Name of the program and title, in the head of an enhanced metafile.
fn description(scan: &mut Scan<'_>, site: &Site, text: &str) {
    let shown = text.trim();
    if shown.is_empty() {
        return;
    }
    let mut block = Block::new("description");
    let place = Place::of(Channel::Metadata);
    block.field(place, "description", text);
    scan.notice_in(site, &block, place, Notice::PictureMetadata, shown);
    scan.block(site, &block);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_on_one_line_are_joined() {
        let texts = [(1, "an".to_owned()), (1, "na".to_owned()), (2, "b".to_owned())];
        assert_eq!(lines(&texts), ["anna", "b", "an", "na", "b"]);
        assert_eq!(lines(&texts[..1]), ["an"]);
    }
}
