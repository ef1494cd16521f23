//! Home-made redactions among the drawings of an older Word document. Words are not laid out, so every plain dark shape
//! in front of the text counts.

use std::collections::BTreeSet;

use super::art::{Shape, TEXT, scattered};
use super::le::{u16_at, u32_at};
use crate::notice::Notice;
use crate::read::office::cover::BAR_HEIGHT_MIN;
use crate::scan::{Scan, Site};

/// Bytes of one anchor ([MS-DOC] §2.9.253).
const ANCHOR_BYTES: usize = 26;

/// The wrapping that lets text run on under or over a shape, and the flag for under.
const NO_WRAPPING: u16 = 3;
const BELOW_TEXT: u16 = 0x4000;

const TWIPS_PER_POINT: f64 = 20.0;

/// Reports the bars among the drawings, given the table of the main story's anchors (§2.8.27).
pub(super) fn bars(scan: &mut Scan<'_>, site: &Site, part: &str, drawings: &[u8], anchors: &[u8]) {
    let count = anchors.len().saturating_sub(4) / (4 + ANCHOR_BYTES);
    let anchors = anchors.get(4 * (count + 1)..).unwrap_or_default();
    let in_front: BTreeSet<u32> = anchors.chunks_exact(ANCHOR_BYTES).filter_map(in_front).collect();
    let is_bar = |shape: &Shape<'_>| {
        shape.id().is_some_and(|id| in_front.contains(&id))
            && shape.0.child(TEXT).is_none()
            && shape.dark_fill(|_| None).is_some()
    };
    let count = scattered(drawings).filter(is_bar).count() as u64;
    if count > 0 {
        scan.notice_part(site, part, Notice::CoveredText, "", count);
    }
}

/// The ID of an anchor's shape, if that lies over the text and is large enough to hide a word.
fn in_front(anchor: &[u8]) -> Option<u32> {
    let edge = |at: usize| u32_at(anchor, at).map_or(0.0, |it| f64::from(it.cast_signed()));
    let thickness = (edge(12) - edge(4)).min(edge(16) - edge(8)) / TWIPS_PER_POINT;
    let flags = u16_at(anchor, 20)?;
    let is_over = (flags >> 5) & 0xf == NO_WRAPPING && flags & BELOW_TEXT == 0;
    u32_at(anchor, 0).filter(|_| is_over && thickness >= BAR_HEIGHT_MIN)
}

/// Reports the cropped pictures in a stream.
pub(super) fn crops(scan: &mut Scan<'_>, site: &Site, part: &str, stream: &[u8]) {
    let count = scattered(stream).filter(Shape::is_cropped).count() as u64;
    if count > 0 {
        scan.notice_part(site, part, Notice::CroppedPicture, "", count);
    }
}
