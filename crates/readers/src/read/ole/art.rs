//! The shapes that older Word, Excel and PowerPoint files have in common ([MS-ODRAW]).

use super::le::{part as range, size_at, u16_at, u32_at};
use crate::read::office::cover::{OPAQUE, is_dark};
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::Colour;

/// Record types (§2.2).
pub(super) const GROUP: u16 = 0xf003;
pub(super) const SHAPE: u16 = 0xf004;
pub(super) const GROUP_BOUNDS: u16 = 0xf009;
const IDENTITY: u16 = 0xf00a;
const PROPERTIES: u16 = 0xf00b;
pub(super) const TEXT: u16 = 0xf00d;
pub(super) const CHILD_ANCHOR: u16 = 0xf00f;
pub(super) const ANCHOR: u16 = 0xf010;

/// Property IDs (§2.3).
const CROPS: [u16; 4] = [0x100, 0x101, 0x102, 0x103];
const PICTURE: u16 = 0x104;
const FILL_TYPE: u16 = 0x180;
const FILL_COLOUR: u16 = 0x181;
const FILL_OPACITY: u16 = 0x182;
const FILL_FLAGS: u16 = 0x1bf;
const GROUP_FLAGS: u16 = 0x3bf;

/// Shape types that fill their bounds, or nearly so: rectangles and the text box (§2.4.24). Dark ellipses are bullets.
const BOXES: [u16; 5] = [1, 2, 109, 176, 202];

/// Share of either of two shapes from which one lies on the other.
pub(super) const OVERLAP_MIN: f64 = 0.25;

/// 1 as a fixed-point number, and the share of a side from which a crop hides something.
const ONE: u32 = 1 << 16;
const CROP_MIN: i32 = 655;

/// A record ([MS-ODRAW] §2.2.1, [MS-PPT] §2.3.1).
#[derive(Clone, Copy)]
pub(super) struct Record<'b> {
    pub(super) at: usize,
    pub(super) is_container: bool,
    pub(super) instance: u16,
    pub(super) kind: u16,
    pub(super) content: &'b [u8],
}

pub(super) fn records(stream: &[u8]) -> impl Iterator<Item = Record<'_>> {
    let mut at = 0;
    std::iter::from_fn(move || {
        let (first, kind) = u16_at(stream, at).zip(u16_at(stream, at + 2))?;
        let length = size_at(stream, at + 4)?;
        let content = range(stream, at + 8, length);
        let (is_container, instance) = (first & 0xf == 0xf, first >> 4);
        let record = Record { at, is_container, instance, kind, content };
        at = at.saturating_add(8).saturating_add(length);
        Some(record)
    })
}

impl Record<'_> {
    pub(super) fn child(&self, kind: u16) -> Option<Self> {
        records(self.content).find(|record| record.kind == kind)
    }

    /// Its content as left, top, right and bottom.
    pub(super) fn bounds(&self) -> Rect {
        let number = |at| u32_at(self.content, at).map_or(0, u32::cast_signed);
        Rect::between([0, 4, 8, 12].map(|at| f64::from(number(at))))
    }
}

/// A colour from its first three bytes.
pub(super) fn rgb(bytes: &[u8]) -> Option<Colour> {
    Some(bytes.first_chunk::<3>()?.map(|byte| f32::from(byte) / 255.0))
}

/// The container of one shape.
#[derive(Clone, Copy)]
pub(super) struct Shape<'b>(pub(super) Record<'b>);

/// The shapes in a stream, whatever lies between them, from back to front.
pub(super) fn scattered(stream: &[u8]) -> impl Iterator<Item = Shape<'_>> {
    let mut end = 0;
    memchr::memmem::find_iter(stream, b"\x0f\x00\x04\xf0").filter_map(move |at| {
        let record = records(&stream[at..]).next().filter(|_| at >= end)?;
        records(record.content).take(2).find(|it| it.kind == IDENTITY)?;
        end = at + 8 + record.content.len();
        Some(Shape(record))
    })
}

impl Shape<'_> {
    pub(super) fn id(&self) -> Option<u32> {
        u32_at(self.0.child(IDENTITY)?.content, 0)
    }

    fn property(&self, id: u16) -> Option<u32> {
        let table = self.0.child(PROPERTIES)?;
        let mut entries = table.content.chunks_exact(6).take(table.instance.into());
        u32_at(entries.find(|entry| u16_at(entry, 0).is_some_and(|it| it & 0x3fff == id))?, 2)
    }

    /// A bit of a Boolean property, if its partner says that it is set either way.
    fn flag(&self, id: u16, bit: u32) -> Option<bool> {
        self.property(id).filter(|flags| flags & (bit << 16) != 0).map(|flags| flags & bit != 0)
    }

    pub(super) fn is_picture(&self) -> bool {
        self.property(PICTURE).is_some()
    }

    pub(super) fn is_cropped(&self) -> bool {
        let hides = |id: u16| self.property(id).is_some_and(|it| it.cast_signed() >= CROP_MIN);
        self.is_picture() && CROPS.into_iter().any(hides)
    }

    /// The colour of a visible box with a dark, solid and opaque fill. `scheme` gives the colour of an index.
    pub(super) fn dark_fill(&self, scheme: impl Fn(u8) -> Option<Colour>) -> Option<Colour> {
        let is_opaque = BOXES.contains(&self.0.child(IDENTITY)?.instance)
            && !self.is_picture()
            && self.flag(GROUP_FLAGS, 0x2) != Some(true)
            && self.flag(FILL_FLAGS, 0x10) != Some(false)
            && self.property(FILL_TYPE).unwrap_or(0) == 0
            && f64::from(self.property(FILL_OPACITY).unwrap_or(ONE)) / f64::from(ONE) >= OPAQUE;
        let colour = match self.property(FILL_COLOUR)?.to_le_bytes() {
            [index, _, _, 0x08] => scheme(index),
            bytes @ [_, _, _, 0 | 0x02 | 0x04] => rgb(&bytes),
            _ => None,
        };
        colour.filter(|colour| is_opaque && is_dark(*colour))
    }
}

/// The share of a rectangle that lies in another.
pub(super) fn share_within(inner: &Rect, outer: &Rect) -> f64 {
    inner.meet(outer).area() / inner.area().max(f64::MIN_POSITIVE)
}
