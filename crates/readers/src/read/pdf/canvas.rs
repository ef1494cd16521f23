//! What the content of a page paints, in the order of painting.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use lopdf::{Dictionary, ObjectId, Stream};

use super::font::Font;
use super::geometry::{Area, Matrix, Point, Rect};
use super::state::Colour;
use crate::report::Reason;

/// Most glyphs, shapes and points of a page that are looked at.
pub(crate) const GLYPHS_MAX: usize = 1_000_000;
pub(crate) const COVERS_MAX: usize = 200_000;
pub(crate) const POINTS_MAX: usize = 2_000_000;

/// Operators of a page with all its forms.
pub(crate) const OPERATORS_MAX: usize = 10_000_000;

/// One glyph.
#[derive(Clone, Copy, Debug)]
pub struct Glyph {
    pub origin: (f32, f32),
    /// The way to the next glyph, without spacing.
    pub along: (f32, f32),
    /// The height of the size.
    pub up: (f32, f32),
    /// Text, as a range of the canvas's.
    pub start: u32,
    pub end: u32,
    pub show: u32,
    /// Whether its middle is clipped away.
    pub(crate) is_clipped: bool,
}

impl Glyph {
    /// A point of the glyph: `along` from its left, `up` from the line it stands on.
    pub fn point(&self, along: f64, up: f64) -> Point {
        let of = |origin: f32, a: f32, u: f32| {
            f64::from(origin) + along * f64::from(a) + up * f64::from(u)
        };
        (of(self.origin.0, self.along.0, self.up.0), of(self.origin.1, self.along.1, self.up.1))
    }

    /// Height in points of the page.
    pub fn height(&self) -> f64 {
        let (x, y) = self.up;
        // Most text stands upright.
        f64::from(if x == 0.0 { y.abs() } else { x.hypot(y) })
    }

    pub fn bounds(&self) -> Rect {
        // Two corners are enough for upright text.
        if self.along.1 == 0.0 && self.up.0 == 0.0 {
            return Rect::of(&[self.point(0.0, -0.2), self.point(1.0, 0.8)]);
        }
        Rect::of(&[
            self.point(0.0, -0.2),
            self.point(1.0, -0.2),
            self.point(1.0, 0.8),
            self.point(0.0, 0.8),
        ])
    }
}

/// One operator that shows text.
#[derive(Clone, Debug)]
pub struct Show {
    /// Content that it stands in, as an index into the canvas's sources.
    pub source: u32,
    /// The operator and its operands in that content.
    pub range: Range<usize>,
    pub glyphs: Range<usize>,
    pub order: u32,
    pub font: Option<Arc<Font>>,
    pub size: f64,
    pub char_space: f64,
    pub word_space: f64,
    /// Horizontal scaling, 1 as usual.
    pub stretch: f64,
    pub rise: f64,
    /// Points of the page in one horizontal unit of text space.
    pub scale: f64,
    pub mode: u8,
    pub colour: Option<Colour>,
    /// Opacity too small to be seen.
    pub(crate) is_transparent: bool,
    pub(crate) is_layer_off: bool,
}

/// What painted a cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Brush {
    Shape,
    Image,
    /// The appearance of an annotation that a fixed copy does not have.
    Annotation,
    /// That of a form field, a link or typed text, which stay.
    Field,
    /// The place of an annotation that asks for redaction.
    Redaction,
}

impl Brush {
    /// Whether it is of an annotation that a fixed copy does not have.
    pub const fn is_markup(self) -> bool {
        matches!(self, Self::Annotation | Self::Redaction)
    }
}

/// Something that hides what was painted before.
#[derive(Clone, Debug)]
pub struct Cover {
    pub area: Area,
    pub(crate) clip: Rect,
    pub(crate) clip_path: Option<Arc<Area>>,
    pub order: u32,
    pub brush: Brush,
    pub colour: Option<Colour>,
}

impl Cover {
    pub fn bounds(&self) -> Rect {
        self.area.bounds().meet(&self.clip)
    }

    pub fn holds(&self, point: Point) -> bool {
        self.clip.holds(point)
            && self.area.holds(point)
            && self.clip_path.as_ref().is_none_or(|path| path.holds(point))
    }

    /// Work of one question, in points looked at.
    pub fn weight(&self) -> usize {
        self.area.weight() + self.clip_path.as_ref().map_or(0, |path| path.weight())
    }
}

/// A picture on the page.
#[derive(Clone, Debug)]
pub struct Picture {
    pub name: String,
    /// Absent where it stands in the content itself.
    pub id: Option<ObjectId>,
    pub inline: Option<Stream>,
    /// Where its corners (0,0), (1,0) and (0,1) are.
    pub corners: [Point; 3],
    pub bounds: Rect,
    pub order: u32,
    pub source: u32,
    pub range: Range<usize>,
}

impl Picture {
    /// From the page to fractions of the image's width and height, with y downwards.
    pub fn page_to_image(&self) -> Option<Matrix> {
        let [(x, y), (rx, ry), (ux, uy)] = self.corners;
        Matrix([rx - x, ry - y, x - ux, y - uy, ux, uy]).inverse()
    }
}

/// A path that is painted, or that clips.
#[derive(Clone, Debug)]
pub struct Shape {
    pub source: u32,
    /// From its first operator to the one that paints it.
    pub range: Range<usize>,
    pub bounds: Rect,
    pub order: u32,
    pub outlines: usize,
    pub points: usize,
    pub curves: usize,
    pub is_filled: bool,
    pub clips: bool,
}

/// What a page paints.
#[derive(Debug, Default)]
pub struct Canvas {
    /// Contents: the page's own first, then its forms.
    pub sources: Vec<Option<ObjectId>>,
    /// The resources that forms without their own were run with.
    pub inherited: BTreeMap<ObjectId, Dictionary>,
    pub text: String,
    pub glyphs: Vec<Glyph>,
    pub shows: Vec<Show>,
    pub covers: Vec<Cover>,
    pub shapes: Vec<Shape>,
    /// Bounds and order of paint that hides nothing but may be a background: patterns, translucent fills.
    pub(crate) backdrops: Vec<(Rect, u32)>,
    pub pictures: Vec<Picture>,
    /// Annotations that cover a part of one of the page's pictures.
    pub(crate) covered_pictures: u64,
    /// Texts that stand for content: `ActualText`, `Alt`, `E` of marked content.
    pub alternates: Vec<String>,
    /// Fonts with glyphs that nobody can tell.
    pub(crate) unknown_fonts: BTreeSet<String>,
    /// What could not be read of it.
    pub troubles: BTreeSet<Reason>,
    pub order: u32,
    pub points: usize,
    pub operators: usize,
    /// How often a form was run.
    pub(crate) form_runs: usize,
}

impl Canvas {
    /// The effort of painting it, in operators.
    pub const fn work(&self) -> usize {
        const FORM_RUN: usize = 50;
        self.operators + self.glyphs.len() + self.form_runs * FORM_RUN
    }

    pub(crate) fn next_order(&mut self) -> u32 {
        self.order = self.order.saturating_add(1);
        self.order
    }

    pub fn cover(&mut self, cover: Cover) {
        if self.has_room_for(&cover, self.covers.len()) {
            self.covers.push(cover);
        }
    }

    /// Counts a cover that would join so many others; `false` if it is empty or beyond the limits.
    pub(crate) fn has_room_for(&mut self, cover: &Cover, others: usize) -> bool {
        if cover.bounds().is_empty() {
            return false;
        }
        self.points = self.points.saturating_add(cover.area.weight());
        let is_full = others >= COVERS_MAX || self.points > POINTS_MAX;
        if is_full {
            self.troubles.insert(Reason::TooLarge);
        }
        !is_full
    }

    pub(crate) fn backdrop(&mut self, bounds: Rect, order: u32) {
        if self.backdrops.len() < COVERS_MAX {
            self.backdrops.push((bounds, order));
        }
    }

    pub fn text_of(&self, glyph: &Glyph) -> &str {
        self.text.get(glyph.start as usize..glyph.end as usize).unwrap_or_default()
    }

    /// Whether a glyph's text is empty or only white space.
    pub(crate) fn is_blank(&self, glyph: &Glyph) -> bool {
        match self.text.as_bytes().get(glyph.start as usize..glyph.end as usize) {
            Some([byte @ b' '..=b'~']) => *byte == b' ',
            _ => self.text_of(glyph).trim().is_empty(),
        }
    }
}
