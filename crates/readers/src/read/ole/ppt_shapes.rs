//! Home-made redactions on a slide of an older presentation. Words are not laid out, so a dark shape counts wherever it
//! lies on a box with text. Lengths are eighths of a point.

use super::art::{
    ANCHOR, CHILD_ANCHOR, GROUP, GROUP_BOUNDS, OVERLAP_MIN, Record, SHAPE, Shape, TEXT, records,
    rgb, share_within,
};
use super::le::{size_at, u16_at, u32_at, utf16};
use crate::notice::Notice;
use crate::read::office::cover::{COVERS_MAX, is_invisible};
use crate::read::ooxml::unseen::has_words;
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::Colour;

/// Record types ([MS-PPT] §2.13.24).
const DRAWING: u16 = 0x040c;
const SCHEME: u16 = 0x07f0;
const OUTLINE_TEXT: u16 = 0x0f9e;
const WIDE_TEXT: u16 = 0x0fa0;
const TEXT_STYLES: u16 = 0x0fa1;
const NARROW_TEXT: u16 = 0x0fa8;
const ANIMATION: u16 = 0x1014;
const SHAPES: u16 = 0xf002;
const CLIENT_DATA: u16 = 0xf011;

/// Groups inside each other that are followed.
const GROUPS_MAX: usize = 16;

/// Thinner shapes are lines.
const THICKNESS_MIN: f64 = 48.0;

/// Share of the slide from which a picture is a background.
const BACKGROUND_SHARE: f64 = 0.7;

/// The index of the text colour in a slide's scheme.
const TEXT_COLOUR: u8 = 1;

/// The masks and sizes of a paragraph's properties before and after its tab stops (§2.9.20), and of a run's before its
/// colour (§2.9.14).
#[rustfmt::skip]
const BEFORE_TABS: [(u32, usize); 12] = [
    (0xf, 2), (0x80, 2), (0x10, 2), (0x40, 2), (0x20, 4), (0x800, 2),
    (0x1000, 2), (0x2000, 2), (0x4000, 2), (0x100, 2), (0x400, 2), (0x8000, 2),
];
const AFTER_TABS: [(u32, usize); 3] = [(0x1_0000, 2), (0xe_0000, 2), (0x20_0000, 2)];
const BEFORE_COLOUR: [(u32, usize); 6] =
    [(0xffff, 2), (0x1_0000, 2), (0x20_0000, 2), (0x40_0000, 2), (0x80_0000, 2), (0x2_0000, 2)];

struct Placed {
    bounds: Rect,
    has_text: bool,
    is_picture: bool,
    is_cover: bool,
}

/// Where a shape is on its slide (§2.7.1).
pub(super) fn anchor(shape: &Record<'_>) -> Option<Rect> {
    let content = shape.child(ANCHOR)?.content;
    let number = |at: usize| match content.len() {
        8 => u16_at(content, at * 2).map_or(0.0, |it| f64::from(it.cast_signed())),
        _ => u32_at(content, at * 4).map_or(0.0, |it| f64::from(it.cast_signed())),
    };
    Some(Rect::between([1, 0, 2, 3].map(number)))
}

/// What a slide of a size hides, each kind once.
pub(super) fn redactions(slide: &Record<'_>, (width, height): (i32, i32)) -> Vec<Notice> {
    let colours = slide.child(SCHEME).map_or(&[][..], |it| it.content);
    let scheme = |index: u8| rgb(colours.get(usize::from(index) * 4..)?);
    let mut shapes = Vec::new();
    if let Some(all) = slide.child(DRAWING).and_then(|it| it.child(SHAPES)?.child(GROUP)) {
        collect(&all, &|bounds| bounds, 0, &mut shapes);
    }
    let (mut placed, mut is_blotted, mut is_cropped) = (Vec::new(), false, false);
    for (shape, bounds) in shapes.into_iter().take(COVERS_MAX) {
        let (fill, text) = (shape.dark_fill(scheme), shape.0.child(TEXT));
        let own = text.as_ref().map(own_text).unwrap_or_default();
        let is_animated =
            shape.0.child(CLIENT_DATA).is_some_and(|it| it.child(ANIMATION).is_some());
        is_cropped |= shape.is_cropped();
        if let Some((fill, text)) = fill.zip(text) {
            is_blotted |= inks(&text, &own, scheme).into_iter().any(|ink| is_invisible(ink, fill));
        }
        placed.push(Placed {
            bounds,
            has_text: has_words(&own) || text.is_some_and(|it| it.child(OUTLINE_TEXT).is_some()),
            is_picture: shape.is_picture(),
            is_cover: fill.is_some() && !is_animated && bounds.thickness() >= THICKNESS_MIN,
        });
    }
    let area = f64::from(width) * f64::from(height);
    let is_covered = (0..placed.len()).any(|at| hides(&placed, at, area));
    let found = [
        (is_covered, Notice::CoveredText),
        (is_blotted, Notice::WhiteText),
        (is_cropped, Notice::CroppedPicture),
    ];
    found.into_iter().filter_map(|(is_found, notice)| is_found.then_some(notice)).collect()
}

/// Adds the shapes of a group with their bounds. `place` takes the group's coordinates to the slide's.
fn collect<'b>(
    group: &Record<'b>,
    place: &dyn Fn(Rect) -> Rect,
    depth: usize,
    all: &mut Vec<(Shape<'b>, Rect)>,
) {
    let bounds = |shape: &Record<'_>| {
        anchor(shape).or_else(|| Some(place(shape.child(CHILD_ANCHOR)?.bounds())))
    };
    for record in records(group.content) {
        if record.kind == SHAPE {
            all.extend(bounds(&record).map(|bounds| (Shape(record), bounds)));
        } else if record.kind == GROUP
            && depth < GROUPS_MAX
            && let Some(own) = record.child(SHAPE)
            && let Some((outer, inner)) =
                bounds(&own).zip(own.child(GROUP_BOUNDS).map(|it| it.bounds()))
            && inner.area() > 0.0
        {
            let x = |x: f64| {
                outer.left
                    + (x - inner.left) / (inner.right - inner.left) * (outer.right - outer.left)
            };
            let y = |y: f64| {
                outer.bottom
                    + (y - inner.bottom) / (inner.top - inner.bottom) * (outer.top - outer.bottom)
            };
            let place =
                |it: Rect| Rect::between([x(it.left), y(it.bottom), x(it.right), y(it.top)]);
            collect(&record, &place, depth + 1, all);
        }
    }
}

/// Whether a shape covers a box with text, or is a plain patch on one or on a picture.
fn hides(placed: &[Placed], at: usize, slide_area: f64) -> bool {
    let cover = &placed[at];
    if !cover.is_cover {
        return false;
    }
    let is_on_it = |it: &Placed| {
        (it.has_text || it.is_picture) && share_within(&it.bounds, &cover.bounds) >= 0.5
    };
    let is_plain = !cover.has_text && !placed[at + 1..].iter().any(is_on_it);
    placed[..at].iter().any(|it| {
        let is_background = it.bounds.area() >= BACKGROUND_SHARE * slide_area
            && cover.bounds.area() >= 0.15 * slide_area;
        let has_content = it.has_text || it.is_picture && !is_background;
        let covered = share_within(&it.bounds, &cover.bounds);
        let overlaps = covered.max(share_within(&cover.bounds, &it.bounds)) >= OVERLAP_MIN;
        it.has_text && covered >= 0.9 || is_plain && has_content && overlaps
    })
}

/// The text that a box holds itself; that of a placeholder may be in the outline.
fn own_text(text: &Record<'_>) -> String {
    let narrow =
        || Some(text.child(NARROW_TEXT)?.content.iter().copied().map(char::from).collect());
    text.child(WIDE_TEXT).map(|it| utf16(it.content)).or_else(narrow).unwrap_or_default()
}

/// The colours of the runs that have words (§2.9.44).
fn inks(text: &Record<'_>, own: &str, scheme: impl Fn(u8) -> Option<Colour>) -> Vec<Colour> {
    let (units, mut inks) = (own.encode_utf16().collect::<Vec<_>>(), Vec::new());
    let styles = text.child(TEXT_STYLES).map_or(&[][..], |it| it.content);
    let size = |mask: u32, fields: &[(u32, usize)]| -> usize {
        fields.iter().filter(|field| field.0 & mask != 0).map(|field| field.1).sum()
    };
    let (mut at, mut start) = (0, 0_usize);
    while start <= units.len() {
        let Some((count, mask)) = size_at(styles, at).zip(u32_at(styles, at + 6)) else {
            return inks;
        };
        at += 10 + size(mask, &BEFORE_TABS);
        if mask & 0x10_0000 != 0 {
            at += 2 + 4 * usize::from(u16_at(styles, at).unwrap_or(0));
        }
        at += size(mask, &AFTER_TABS);
        start = start.saturating_add(count);
    }
    let mut rest = units.as_slice();
    while let Some((count, mask)) = size_at(styles, at).zip(u32_at(styles, at + 4)) {
        at += 8 + size(mask, &BEFORE_COLOUR);
        let ink = match u32_at(styles, at).filter(|_| mask & 0x4_0000 != 0).map(u32::to_le_bytes) {
            Some(bytes @ [_, _, _, 0xfe]) => rgb(&bytes),
            Some([_, _, _, index]) => scheme(index),
            None => scheme(TEXT_COLOUR),
        };
        at += size(mask, &[(0x4_0000, 4), (0x8_0000, 2)]);
        let (run, after) = rest.split_at(count.min(rest.len()));
        inks.extend(ink.filter(|_| has_words(&String::from_utf16_lossy(run))));
        rest = after;
    }
    inks
}
