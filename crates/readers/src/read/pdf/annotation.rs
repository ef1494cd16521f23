//! What annotations paint over a page (ISO 32000-2 §12.5). People redact with any of them: a black highlight, a filled
//! shape, a scribble, a stamp. A fixed copy has no annotations, so whatever they make unreadable counts as covered.

use std::fmt::Write as _;

use lopdf::{Dictionary, Document, Object, ObjectId, Stream};

use super::canvas::{Brush, Canvas, Cover};
use super::content::{BAND_MIN, Runner, Shared};
use super::document::{dict_of, floats, get, name_of, number_of, numbers, text_of};
use super::geometry::{Area, Point, Rect};
use super::page::is_unseen;
use super::path::bands;
use super::pictures::samples;
use super::state::{Blend, Colour, Mix, Paint, Space, State, UNREADABLE, distance, is_layer_on};
use crate::report::Reason;

/// Share of its bounds that thin strokes ink over when they are a scribble.
const SCRIBBLE_SHARE: f64 = 0.35;
/// Least width and height of a scribble, in points; an underline has less.
const SCRIBBLE_MIN: f64 = 4.0;
/// Cells in each direction in which the mask of a picture is looked at.
const MASK_CELLS: usize = 64;
/// Most bytes of such a mask.
const MASK_BYTES_MAX: u64 = 64 << 20;
/// Area up to which any stamp may be a signature or seal, in square points: about 14 by 7 cm.
const SIGNATURE_AREA_MAX: f64 = 80_000.0;
/// A larger stamp is a watermark if it spans more than this share of the page's text, or of its pictures.
const WATERMARK_SHARE: f64 = 0.25;
/// Fewest cells or outline points that can show handwriting.
const SIGNATURE_DETAIL_MIN: usize = 16;
/// Most comparisons of glyphs with tints on one page.
const WORK_MAX: usize = 40_000_000;

/// A stroke that is too thin to hide anything by itself.
pub(super) struct Thin {
    pub(super) outline: Vec<Point>,
    pub(super) width: f64,
    pub(super) colour: Option<Colour>,
}

/// Paint of an annotation through which black on white can still be read.
pub(super) struct Tint {
    pub(super) cover: Cover,
    pub(super) mix: Mix,
}

impl<'d> Runner<'d> {
    /// Paints the annotations of a page over its content.
    pub(super) fn annotate(&mut self, annotations: &[&'d Dictionary], boxes_signatures: bool) {
        let pictures: Vec<Rect> = self.canvas.pictures.iter().map(|it| it.bounds).collect();
        let mut work = 0;
        for annotation in annotations {
            let first = self.canvas.covers.len();
            let subtype = name_of(&self.shared.pdf.doc, annotation, b"Subtype").unwrap_or_default();
            let is_kept = matches!(subtype, b"Widget" | b"Link") || is_typed(annotation);
            self.brush = if is_kept { Brush::Field } else { Brush::Annotation };
            self.appear(annotation, subtype);
            self.scribbles();
            if boxes_signatures && matches!(subtype, b"Stamp" | b"Ink") {
                self.box_signature(first, &pictures, &mut work);
            }
            let is_icon = matches!(subtype, b"Text" | b"FileAttachment" | b"Sound");
            let covers = if is_kept || is_icon { &[] } else { &self.canvas.covers[first..] };
            work += covers.len() * pictures.len();
            if work > WORK_MAX {
                self.canvas.troubles.insert(Reason::TooLarge);
                continue;
            }
            let is_over =
                |cover: &Cover| pictures.iter().any(|it| cover.bounds().meet(it).area() > 0.0);
            self.canvas.covered_pictures += u64::from(covers.iter().any(is_over));
        }
        self.brush = Brush::Shape;
        hiding_tints(&mut self.canvas, std::mem::take(&mut self.tints));
    }

    /// Merges the covers from `first` on into one gray box if they may trace a signature, which a copy would repaint.
    fn box_signature(&mut self, first: usize, pictures: &[Rect], work: &mut usize) {
        let covers = &self.canvas.covers[first..];
        let Some(bounds) = covers.iter().map(Cover::bounds).reduce(|all, it| all.join(&it)) else {
            return;
        };
        let detail: usize = covers.iter().map(|it| it.area.weight()).sum();
        if detail >= SIGNATURE_DETAIL_MIN && !self.is_watermark(bounds, pictures, work) {
            self.canvas.covers.truncate(first);
            let order = self.canvas.next_order();
            self.canvas.cover(Cover {
                area: Area::Box(bounds),
                clip: Rect::EVERYTHING,
                clip_path: None,
                order,
                brush: Brush::Annotation,
                colour: Some([0.8; 3]),
            });
        }
    }

    /// Whether a box over this stamp would hide too much of the page.
    fn is_watermark(&self, bounds: Rect, pictures: &[Rect], work: &mut usize) -> bool {
        if bounds.area() <= SIGNATURE_AREA_MAX || *work > WORK_MAX {
            return false;
        }
        let glyphs = &self.canvas.glyphs;
        *work += glyphs.len() + pictures.len();
        let text = glyphs.iter().filter(|it| bounds.holds(it.point(0.5, 0.3))).count();
        let area: f64 = pictures.iter().map(|it| it.meet(&bounds).area()).sum();
        text as f64 > WATERMARK_SHARE * glyphs.len() as f64
            || area > WATERMARK_SHARE * pictures.iter().map(Rect::area).sum::<f64>()
    }

    fn appear(&mut self, annotation: &'d Dictionary, subtype: &[u8]) {
        let shared = self.shared;
        let doc = &shared.pdf.doc;
        let Some(place) = place_of(doc, annotation) else { return };
        let layer = annotation.get(b"OC").ok();
        let is_off = layer.is_some_and(|layer| !is_layer_on(doc, layer, shared.layers));
        match subtype {
            b"Redact" => return self.redaction(annotation, place),
            b"Popup" => return,
            _ if is_unseen(shared, annotation) || is_off => return,
            _ => {}
        }
        if let Some((id, Object::Stream(stream))) = appearance(shared, annotation) {
            return self.appearance(id, stream, place);
        }
        self.state = State::new(super::geometry::Matrix::ONE, Rect::EVERYTHING);
        let alpha = number_of(doc, annotation, b"CA").unwrap_or(1.0);
        (self.state.fill.alpha, self.state.stroke.alpha) = (alpha, alpha);
        if subtype == b"Highlight" {
            self.state.blend = Blend::Darken;
        }
        self.run(default_appearance(doc, annotation, subtype, place).as_bytes(), None);
    }

    /// The places that an annotation asks to redact (§12.5.6.23).
    fn redaction(&mut self, annotation: &Dictionary, place: Rect) {
        for area in marked(&self.shared.pdf.doc, annotation, place) {
            let order = self.canvas.next_order();
            self.canvas.cover(Cover {
                area: Area::Box(Rect::of(&area)),
                clip: Rect::EVERYTHING,
                clip_path: None,
                order,
                brush: Brush::Redaction,
                colour: None,
            });
        }
    }

    /// Notes what an area of paint hides, or may hide together with other paint.
    pub(super) fn paint_over(&mut self, area: Area, order: u32, paint: Paint) {
        let (mix, clip, brush) = (self.state.mix(&paint), self.state.clip, self.brush);
        if self.hides(&paint) {
            self.cover(area, order, paint.colour);
        } else if brush == Brush::Annotation && paint.colour.is_some() {
            let cover = Cover { area, clip, clip_path: None, order, brush, colour: paint.colour };
            if self.canvas.has_room_for(&cover, self.tints.len()) {
                self.tints.push(Tint { cover, mix });
            }
        } else if paint.alpha > 0.0 {
            self.canvas.backdrop(area.bounds().meet(&clip), order);
        }
    }

    /// Whether a paint hides what is beneath. That of an annotation is given no benefit of the doubt.
    pub(super) fn hides(&self, paint: &Paint) -> bool {
        match self.brush {
            Brush::Annotation => self.state.mix(paint).contrast(paint.colour) <= UNREADABLE,
            _ => self.state.hides(paint),
        }
    }

    /// Thin strokes that are dense, one by one or all together, cover like a thick one.
    fn scribbles(&mut self) {
        let strokes = std::mem::take(&mut self.thin);
        let is_one_scribble = is_dense(&strokes);
        self.state.clip = Rect::EVERYTHING;
        for stroke in &strokes {
            if is_one_scribble || is_dense(std::slice::from_ref(stroke)) {
                let order = self.canvas.next_order();
                for band in bands(std::slice::from_ref(&stroke.outline), BAND_MIN) {
                    self.cover(Area::of(vec![band], false), order, stroke.colour);
                }
            }
        }
    }

    /// Covers the opaque parts of an annotation's picture; all of it, if its mask cannot be read.
    pub(super) fn stamp(&mut self, picture: &Stream, order: u32) {
        let doc = &self.shared.pdf.doc;
        let stream = |key: &[u8]| get(doc, &picture.dict, key).and_then(|it| it.as_stream().ok());
        let is_stencil =
            matches!(get(doc, &picture.dict, b"ImageMask"), Some(Object::Boolean(true)));
        // A stencil paints where it is 0, a soft mask where it is 1.
        let stencil = Some(picture).filter(|_| is_stencil).or_else(|| stream(b"Mask"));
        let mask = stencil.or_else(|| stream(b"SMask"));
        let mask = mask.and_then(|mask| samples(doc, mask, MASK_BYTES_MAX).ok());
        let mut cells = vec![Rect::between([0.0, 0.0, 1.0, 1.0])];
        if let Some(mask) = mask {
            let (columns, rows) = (mask.width.min(MASK_CELLS), mask.height.min(MASK_CELLS));
            let is_opaque = |&(column, row): &(usize, usize)| {
                let x = (2 * column + 1) * mask.width / (2 * columns);
                let y = (2 * row + 1) * mask.height / (2 * rows);
                let value = mask.bytes.get((y * mask.width + x) * mask.parts).copied().unwrap_or(0);
                let alpha = f64::from(if stencil.is_some() { 255 - value } else { value }) / 255.0;
                1.0 - alpha <= UNREADABLE
            };
            let all = (0..rows).flat_map(|row| (0..columns).map(move |column| (column, row)));
            let (across, down) =
                (|at| at as f64 / columns as f64, |at| 1.0 - at as f64 / rows as f64);
            let cell = |(x, y): (usize, usize)| {
                Rect::between([across(x), down(y), across(x + 1), down(y + 1)])
            };
            let opaque: Vec<Rect> = all.filter(is_opaque).map(cell).collect();
            if opaque.len() < columns * rows {
                cells = opaque;
            }
        }
        for cell in cells {
            let corners = cell.corners().map(|corner| self.state.ctm.apply(corner));
            self.cover(Area::of(vec![corners.to_vec()], false), order, None);
        }
    }
}

/// Whether an annotation is text typed onto the page, which is content rather than a comment.
pub fn is_typed(annotation: &Dictionary) -> bool {
    let subtype = annotation.get(b"Subtype").and_then(Object::as_name);
    if !subtype.is_ok_and(|subtype| subtype == b"FreeText") {
        return false;
    }
    let flags = annotation.get(b"F").and_then(Object::as_i64).unwrap_or(0);
    let is_blank = |text: &Object| text.as_str().is_ok_and(|it| text_of(it).trim().is_empty());
    let has_text = annotation.get(b"Contents").is_ok_and(|text| !is_blank(text));
    flags & (2 | 32) == 0 && !annotation.has(b"OC") && (has_text || annotation.has(b"AP"))
}

/// Where an annotation is.
pub fn place_of(doc: &Document, annotation: &Dictionary) -> Option<Rect> {
    <[f64; 4]>::try_from(numbers(doc, annotation, b"Rect")?).ok().map(Rect::between)
}

/// The normal appearance in the present state.
fn appearance<'d>(
    shared: &Shared<'d>,
    annotation: &'d Dictionary,
) -> Option<(Option<ObjectId>, &'d Object)> {
    let doc = &shared.pdf.doc;
    let appearances = get(doc, annotation, b"AP")?.as_dict().ok()?;
    let normal = appearances.get(b"N").ok()?;
    let (id, object) = doc.dereference(normal).ok()?;
    let Object::Dictionary(states) = object else { return Some((id, object)) };
    let state = name_of(doc, annotation, b"AS")?;
    let state = states.get(state).ok()?;
    doc.dereference(state).ok()
}

/// The quadrilaterals of a text markup, or else its place, each with its corners in order around it.
fn marked(doc: &Document, annotation: &Dictionary, place: Rect) -> Vec<[Point; 4]> {
    let quads = numbers(doc, annotation, b"QuadPoints").unwrap_or_default();
    let around = |quad: &[f64]| {
        let [a, b, c, d] = [0, 2, 4, 6].map(|at| (quad[at], quad[at + 1]));
        // Most writers go in a Z, and the standard goes around.
        let is_z = (b.0 - a.0) * (d.0 - c.0) + (b.1 - a.1) * (d.1 - c.1) > 0.0;
        if is_z { [a, b, d, c] } else { [a, b, c, d] }
    };
    let areas: Vec<[Point; 4]> = quads.chunks_exact(8).map(around).collect();
    if areas.is_empty() { vec![place.corners()] } else { areas }
}

/// Content for what viewers draw of an annotation that has no appearance stream (§12.5.6).
fn default_appearance(
    doc: &Document,
    annotation: &Dictionary,
    subtype: &[u8],
    place: Rect,
) -> String {
    let colour = |dict: &Dictionary, key: &[u8]| {
        let parts = numbers(doc, dict, key)?;
        [Space::Grey, Space::Rgb, Space::Cmyk].into_iter().find_map(|space| space.colour(&parts))
    };
    let points = |numbers: Vec<f64>| -> Vec<Point> {
        numbers.chunks_exact(2).map(|pair| (pair[0], pair[1])).collect()
    };
    let listed = |key: &[u8]| vec![points(numbers(doc, annotation, key).unwrap_or_default())];
    let (own, interior) = (colour(annotation, b"C"), colour(annotation, b"IC"));
    let (pen, whole) = (own.or(Some([0.0; 3])), vec![place.corners().to_vec()]);
    let (outlines, fill, stroke) = match subtype {
        b"Highlight" => {
            (marked(doc, annotation, place).into_iter().map(Vec::from).collect(), pen, None)
        }
        b"Square" => (whole, interior, own),
        b"Circle" => (vec![ellipse(place)], interior, own),
        b"Polygon" => (listed(b"Vertices"), interior, pen),
        b"PolyLine" => (listed(b"Vertices"), None, pen),
        b"Line" => (listed(b"L"), None, pen),
        b"Ink" => {
            let strokes = get(doc, annotation, b"InkList").and_then(|list| list.as_array().ok());
            let strokes = strokes.into_iter().flatten().filter_map(|it| doc.dereference(it).ok());
            (strokes.map(|(_, stroke)| points(floats(doc, stroke))).collect(), None, pen)
        }
        b"FreeText" => (whole, own.or(interior), None),
        b"Widget" => {
            (whole, dict_of(doc, annotation, b"MK").and_then(|looks| colour(looks, b"BG")), None)
        }
        _ => return String::new(),
    };
    let width = dict_of(doc, annotation, b"BS").and_then(|style| number_of(doc, style, b"W"));
    let width =
        width.or_else(|| numbers(doc, annotation, b"Border")?.get(2).copied()).unwrap_or(1.0);
    let is_closed = matches!(subtype, b"Square" | b"Circle" | b"Polygon");
    let mut content = format!("{width} w\n");
    for (paint, set, paints) in
        [(fill, "rg", "f"), (stroke, "RG", if is_closed { "s" } else { "S" })]
    {
        let Some([red, green, blue]) = paint else { continue };
        let _ = writeln!(content, "{red} {green} {blue} {set}\n{}{paints}", path_of(&outlines));
    }
    content
}

/// Operators that construct a path along these points.
pub fn path_of(outlines: &[Vec<Point>]) -> String {
    let mut path = String::new();
    for (at, (x, y)) in outlines.iter().flat_map(|outline| outline.iter().enumerate()) {
        let _ = writeln!(path, "{x:.3} {y:.3} {}", if at == 0 { 'm' } else { 'l' });
    }
    path
}

fn ellipse(place: Rect) -> Vec<Point> {
    const STEPS: u8 = 32;
    let (across, up) = ((place.right - place.left) / 2.0, (place.top - place.bottom) / 2.0);
    let point = |step: u8| {
        let (sin, cos) = (std::f64::consts::TAU * f64::from(step) / f64::from(STEPS)).sin_cos();
        (place.left + across * (1.0 + cos), place.bottom + up * (1.0 + sin))
    };
    (0..STEPS).map(point).collect()
}

fn is_dense(strokes: &[Thin]) -> bool {
    let bounds = strokes.iter().map(|it| Rect::of(&it.outline)).reduce(|all, it| all.join(&it));
    let ink = |stroke: &Thin| {
        let steps =
            stroke.outline.windows(2).map(|it| (it[1].0 - it[0].0).hypot(it[1].1 - it[0].1));
        steps.sum::<f64>() * stroke.width
    };
    bounds.is_some_and(|bounds| {
        (bounds.right - bounds.left).min(bounds.top - bounds.bottom) >= SCRIBBLE_MIN
            && strokes.iter().map(ink).sum::<f64>() >= SCRIBBLE_SHARE * bounds.area()
    })
}

/// Makes covers of the tints that leave some glyph unreadable: several on top of each other, or one of the text's own
/// colour.
fn hiding_tints(canvas: &mut Canvas, tints: Vec<Tint>) {
    if tints.is_empty() {
        return;
    }
    let (mut hides, mut work) = (vec![false; tints.len()], 0);
    for glyph in &canvas.glyphs {
        let Some(show) = canvas.shows.get(glyph.show as usize) else { continue };
        let Some(colour) = show.colour else { continue };
        let middle = glyph.point(0.5, 0.3);
        let (mut ink, mut paper, mut over) = (colour, [1.0; 3], Vec::new());
        for (at, Tint { cover, mix }) in tints.iter().enumerate() {
            work += if cover.bounds().holds(middle) { cover.area.weight() } else { 1 };
            if let Some(tint) =
                cover.colour.filter(|_| cover.order > show.order && cover.holds(middle))
            {
                (ink, paper) = (mix.over(tint, ink), mix.over(tint, paper));
                over.push(at);
            }
        }
        if f64::from(distance(ink, paper)) < UNREADABLE * f64::from(distance(colour, [1.0; 3])) {
            over.into_iter().for_each(|at| hides[at] = true);
        }
        if work > WORK_MAX {
            canvas.troubles.insert(Reason::TooLarge);
            break;
        }
    }
    for (tint, _) in tints.into_iter().zip(hides).filter(|(_, hides)| *hides) {
        canvas.cover(tint.cover);
    }
    canvas.covers.sort_by_key(|cover| cover.order);
}
