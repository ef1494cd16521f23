//! Which words and pixels the shapes of a slide or story cover.
//!
//! A dark bar of about the height of a line covers a word if any estimate of the layout says so; another shape only if
//! all estimates agree. Either then covers every word that some estimate puts under it, and in a story their
//! neighbours. A bar whose place in a story cannot be estimated is counted as loose, whatever it seems to cover.

use std::collections::{BTreeMap, BTreeSet};

use super::drawing::{Body, Form, Position, Shape, shift, size_of};
use super::flow::{ESTIMATES, Layout, Word};
use super::{Cause, Unseen, is_unreadable};
use crate::picture::raster::{Raster, bounded};
use crate::read::ooxml::cropped::{margins, relationship};
use crate::read::ooxml::package::{Parts, Relation};
use crate::read::ooxml::palette::Fill;
use crate::read::ooxml::tree::Node;
use crate::read::pdf::geometry::{Area, Matrix, Point, Rect};
use crate::read::pdf::state::{Colour, is_dark};

/// Share of a shape that another one must cover to hide all of its text.
const COVERED_SHARE: f64 = 0.9;

/// Shapes thinner than this, in points, are lines.
const THICKNESS_MIN: f64 = 4.0;

/// The thickness of a bar relative to the font size.
const BAR: std::ops::RangeInclusive<f64> = 0.45..=3.5;

/// Most words from the first to the last under a bar for all between them to count too.
const BETWEEN_MAX: usize = 120;

/// How far, in points, programs disagree on where a picture is in its paragraph.
const SLACK: Point = (9.0, 2.0);

/// Share of the page from which a picture is a background.
const BACKGROUND_SHARE: f64 = 0.7;

/// Most comparisons, and most images that are decoded, for one part.
const WORK_MAX: usize = 100_000_000;
const IMAGES_MAX: usize = 500;

/// The shapes of a part from back to front, and where its pictures come from.
pub(super) struct Scene<'s, 't> {
    pub(super) shapes: &'s [Shape<'t>],
    pub(super) parts: &'s dyn Parts,
    pub(super) part: &'s str,
    pub(super) page_area: f64,
}

/// A shape in one estimate.
struct Placed {
    frame: Matrix,
    outline: Area,
    thickness: f64,
}

/// The words of one shape that another may cover.
#[derive(Default)]
struct Hits {
    /// For each piece, in how many estimates its middle is covered.
    pieces: BTreeMap<usize, usize>,
    is_bar: bool,
}

struct Search<'s, 't> {
    scene: &'s Scene<'s, 't>,
    /// The shapes that can cover, by position.
    covers: Vec<usize>,
    has_words: Vec<bool>,
    links: Option<Vec<Relation>>,
    /// By shape and cover.
    hits: BTreeMap<(usize, usize), Hits>,
    whole: BTreeSet<(usize, usize)>,
    /// By picture, as fractions of what it shows.
    pixels: BTreeMap<usize, Vec<(Area, Colour)>>,
    /// Covers that lie over text or a picture.
    used: BTreeSet<usize>,
    /// Covers that may lie over any words of the story.
    loose: BTreeSet<usize>,
    work: usize,
    images: usize,
}

/// Whether a shape is opaque and has a known outline.
pub(super) fn can_cover(shape: &Shape<'_>) -> bool {
    matches!(shape.fill, Fill::Solid(_) | Fill::Opaque)
        && shape.form != Form::Other
        && !shape.is_animated
}

/// Adds what is covered. `offsets` gives how far each shape is moved in an estimate.
pub(super) fn find(
    scene: &Scene<'_, '_>,
    offsets: impl Fn((f64, f64)) -> Vec<Point>,
    unseen: &mut Unseen,
) {
    let covers: Vec<usize> =
        (0..scene.shapes.len()).filter(|at| can_cover(&scene.shapes[*at])).collect();
    if covers.is_empty() {
        return;
    }
    let mut search = Search {
        scene,
        covers,
        has_words: scene.shapes.iter().map(Shape::has_words).collect(),
        links: None,
        hits: BTreeMap::new(),
        whole: BTreeSet::new(),
        pixels: BTreeMap::new(),
        used: BTreeSet::new(),
        loose: BTreeSet::new(),
        work: 0,
        images: 0,
    };
    for estimate in ESTIMATES {
        let place = |(shape, offset): (&Shape<'_>, Point)| {
            let frame = shape.frame?.then(&shift(offset));
            let (width, height) = size_of(&frame);
            Some(Placed { frame, outline: shape.outline(&frame), thickness: width.min(height) })
        };
        let placed: Vec<Option<Placed>> =
            scene.shapes.iter().zip(offsets(estimate)).map(place).collect();
        for at in 0..placed.len() {
            search.look_at(at, &placed, estimate);
            if search.is_loose_bar(at, &placed) {
                search.loose.insert(at);
            }
        }
    }
    search.finish(unseen);
}

/// The share of a frame that lies in an area.
pub(super) fn share_within(frame: &Matrix, area: &Area) -> f64 {
    let step = |at: u8| (f64::from(at) + 0.5) / 10.0;
    let points = (0..100).map(|at: u8| frame.apply((step(at % 10), step(at / 10))));
    points.filter(|point| area.holds(*point)).count() as f64 / 100.0
}

fn overlap(one: &Placed, other: &Placed) -> Rect {
    one.outline.bounds().meet(other.outline.bounds())
}

/// The layout of a shape's text, and the transformation from there to the page.
fn lay_out(body: &Body, frame: &Matrix, estimate: (f64, f64)) -> Option<(Layout, Matrix)> {
    let (width, height) = size_of(frame);
    let layout = body.flow.layout(body.column(width), estimate);
    let [left, top, _, bottom] = body.insets;
    let origin = (left, top + body.anchor * (height - top - bottom - layout.height));
    let to_unit = Matrix([width, 0.0, 0.0, height, 0.0, 0.0]).inverse()?;
    Some((layout, shift(origin).then(&to_unit).then(frame)))
}

impl Search<'_, '_> {
    fn look_at(&mut self, at: usize, placed: &[Option<Placed>], estimate: (f64, f64)) {
        let shapes = self.scene.shapes;
        let (shape, Some(own)) = (&shapes[at], &placed[at]) else { return };
        if shape.is_animated
            || !self.has_words[at] && shape.picture.is_none()
            || self.work > WORK_MAX
        {
            return;
        }
        self.work += self.covers.len();
        let body = shape.body.as_ref().filter(|_| self.has_words[at]);
        let is_story = body.is_some_and(|body| body.page_height.is_some());
        let mut layout = None;
        for cover in self.covers.clone().into_iter().filter(|cover| *cover != at) {
            let Some(over) = &placed[cover] else { continue };
            let touches = overlap(own, over).area() > 0.0;
            if cover > at && touches && shape.picture.is_some() {
                self.pixels_under(at, cover, placed);
            }
            let is_plain = !self.has_words[cover] && shapes[cover].picture.is_none();
            let is_black = shapes[cover].fill.colour().is_some_and(is_dark);
            // Where the distance is estimated, only what looks like a redaction counts.
            let counts = shape.paragraph == shapes[cover].paragraph
                || is_black && is_plain
                || is_story && (is_plain || is_black);
            let Some(body) = body.filter(|_| counts) else { continue };
            self.work += if touches { 100 } else { 0 };
            if cover > at
                && touches
                && !is_story
                && share_within(&own.frame, &over.outline) >= COVERED_SHARE
            {
                self.whole.insert((at, cover));
                continue;
            }
            let is_apart = is_story && shapes[cover].displaces_text;
            let can_hide = cover > at || self.is_bare_on(at, cover, placed);
            if body.is_placed
                && shapes[cover].picture.is_none()
                && over.thickness >= THICKNESS_MIN
                && !is_apart
                && can_hide
                && let Some((layout, to_page)) =
                    layout.get_or_insert_with(|| lay_out(body, &own.frame, estimate))
            {
                self.words_under((at, cover), body, (&*layout, &*to_page), over);
            }
        }
    }

    /// Whether a plain bar has no known place among the words, and is neither a backdrop nor on a drawing that moves
    /// with it.
    fn is_loose_bar(&mut self, at: usize, placed: &[Option<Placed>]) -> bool {
        let (shapes, shape) = (self.scene.shapes, &self.scene.shapes[at]);
        let is_candidate =
            shape.is_bar && shape.position.is_loose() && can_cover(shape) && !self.has_words[at];
        let Some(bar) = placed[at].as_ref().filter(|_| is_candidate) else { return false };
        self.work += 100 * placed.len();
        let explains = |(index, other): (usize, &Shape<'_>)| match &placed[index] {
            Some(it) if index > at => {
                (self.has_words[index] || other.picture.is_some())
                    && share_within(&it.frame, &bar.outline) >= 0.5
            }
            Some(it) if index < at && can_cover(other) => {
                other.paragraph == shape.paragraph
                    && (other.position == Position::Fixed) == (shape.position == Position::Fixed)
                    && share_within(&bar.frame, &it.outline) >= COVERED_SHARE
            }
            _ => false,
        };
        self.work <= WORK_MAX && !shapes.iter().enumerate().any(explains)
    }

    /// Whether a dark shape is directly behind another's text.
    fn is_bare_on(&mut self, at: usize, behind: usize, placed: &[Option<Placed>]) -> bool {
        let shapes = self.scene.shapes;
        let Some(bar) =
            placed[behind].as_ref().filter(|_| shapes[behind].fill.colour().is_some_and(is_dark))
        else {
            return false;
        };
        self.work += at - behind;
        let is_between = |other: usize| {
            shapes[other].fill != Fill::None
                && placed[other].as_ref().is_none_or(|it| overlap(it, bar).area() > 0.0)
        };
        self.work <= WORK_MAX && !(behind + 1..=at).any(is_between)
    }

    fn words_under(
        &mut self,
        (at, cover): (usize, usize),
        body: &Body,
        (layout, to_page): (&Layout, &Matrix),
        over: &Placed,
    ) {
        let colour = self.scene.shapes[cover].fill.colour();
        self.work += layout.blocks.len();
        let near = layout.blocks.iter().filter(|block| {
            !block.bounds.is_empty()
                && !to_page.bounds(&block.bounds).meet(over.outline.bounds()).is_empty()
        });
        for piece in near.flat_map(|block| block.pieces.clone()) {
            self.work += 15;
            let Some(word) = body.flow.pieces[piece].word().filter(|_| self.work <= WORK_MAX)
            else {
                continue;
            };
            let (place, size) = (layout.places[piece], word.font.size);
            let is_bar = colour.is_some_and(is_dark) && BAR.contains(&(over.thickness / size));
            let is_lost_on = |(ink, bar): (Colour, Colour)| is_bar && is_unreadable(ink, bar);
            if over.thickness < BAR.start() * size
                || cover < at && !word.font.bare_ink.zip(colour).is_some_and(is_lost_on)
            {
                continue;
            }
            let holds = |along: f64, up: f64| {
                over.outline.holds(to_page.apply((
                    place.left + along * (place.right - place.left),
                    place.top - up * size,
                )))
            };
            let heights: &[f64] = if over.thickness < size { &[0.05, 0.3, 0.55] } else { &[0.3] };
            if heights
                .iter()
                .any(|up| [0.1, 0.3, 0.5, 0.7, 0.85].iter().any(|along| holds(*along, *up)))
            {
                let hits = self.hits.entry((at, cover)).or_default();
                *hits.pieces.entry(piece).or_default() += usize::from(holds(0.5, 0.3));
                hits.is_bar |= is_bar && cover > at;
                self.used.insert(cover);
            }
        }
    }

    /// Notes a plain shape over a picture, unless it is part of the design.
    fn pixels_under(&mut self, at: usize, cover: usize, placed: &[Option<Placed>]) {
        let shapes = self.scene.shapes;
        let (Some(own), Some(over), Fill::Solid(colour)) =
            (&placed[at], &placed[cover], shapes[cover].fill)
        else {
            return;
        };
        self.used.insert(cover);
        self.work += 100 * (placed.len() - cover);
        if self.work > WORK_MAX
            || self.has_words[cover]
            || overlap(own, over).thickness() < THICKNESS_MIN
        {
            return;
        }
        let is_background = own.outline.bounds().area() >= BACKGROUND_SHARE * self.scene.page_area;
        let is_small = over.outline.bounds().area() < 0.15 * self.scene.page_area;
        let is_patch = match is_dark(colour) {
            true => is_small || !is_background,
            false => {
                !is_background
                    && shapes[cover].form == Form::Box
                    && share_within(&over.frame, &own.outline) >= 0.5
            }
        };
        let is_on_it = |other: usize| {
            let is_story =
                shapes[other].body.as_ref().is_some_and(|body| body.page_height.is_some());
            (self.has_words[other] && !is_story || shapes[other].picture.is_some())
                && placed[other]
                    .as_ref()
                    .is_some_and(|it| share_within(&it.frame, &over.outline) >= 0.5)
        };
        if is_patch
            && !(cover + 1..placed.len()).any(is_on_it)
            && let Some(to_unit) = own.frame.inverse()
        {
            let is_in_text = shapes[at].displaces_text && !shapes[cover].displaces_text;
            let (width, height) = size_of(&over.frame);
            let (across, down) =
                if is_in_text { (SLACK.0 / width, SLACK.1 / height) } else { (0.0, 0.0) };
            let grown = Matrix([1.0 + 2.0 * across, 0.0, 0.0, 1.0 + 2.0 * down, -across, -down]);
            let area = shapes[cover].outline(&grown.then(&over.frame).then(&to_unit));
            let known = self.pixels.entry(at).or_default();
            if !known.iter().any(|(other, _)| other.bounds() == area.bounds()) {
                known.push((area, colour));
            }
        }
    }

    /// `None` if a picture has no file, and `Some(None)` if that cannot be decoded.
    fn raster(&mut self, picture: Node<'_>) -> Option<Option<Raster>> {
        let (scene, (_, id)) = (self.scene, relationship(picture)?);
        let links = self.links.get_or_insert_with(|| scene.parts.links(scene.part));
        let bytes = scene.parts.media(&links.iter().find(|link| link.id == id)?.target)?;
        self.images += 1;
        Some(if self.images <= IMAGES_MAX { Raster::open(bytes) } else { None })
    }

    fn finish(mut self, unseen: &mut Unseen) {
        let shapes = self.scene.shapes;
        let word =
            |at: usize, piece: usize| shapes[at].body.as_ref()?.flow.pieces.get(piece)?.word();
        let mut add = |words: Vec<&Word>, cause: Cause| {
            // A cover with a mark beneath it has been applied, and what the estimates add is in view.
            let is_applied = cause == Cause::Estimate && words.iter().any(|word| word.is_mark);
            let hides = !is_applied && words.iter().any(|word| word.has_letters);
            if hides {
                words.iter().for_each(|word| unseen.add(word.text, word.range.clone(), cause));
            }
            hides
        };
        let (mut done, mut opaque) = (BTreeSet::new(), BTreeMap::new());
        for (at, cover) in std::mem::take(&mut self.whole) {
            let is_opaque = *opaque.entry(cover).or_insert_with(|| {
                let raster = shapes[cover].picture.and_then(|picture| self.raster(picture));
                raster.is_none_or(|raster| raster.is_some_and(|it| it.is_opaque()))
            });
            self.used.insert(cover);
            if is_opaque && done.insert(at) {
                let all = shapes[at]
                    .body
                    .iter()
                    .flat_map(|body| &body.flow.pieces)
                    .filter_map(|piece| piece.word());
                add(
                    all.collect(),
                    if shapes[cover].picture.is_some() { Cause::Image } else { Cause::Shape },
                );
            }
        }
        let story = shapes
            .iter()
            .position(|it| it.body.as_ref().is_some_and(|body| body.page_height.is_some()));
        for ((at, cover), hits) in &self.hits {
            let is_certain = |(piece, votes): (&usize, &usize)| {
                *votes == ESTIMATES.len() && word(*at, *piece).is_some_and(|word| word.has_letters)
            };
            let ends = hits.pieces.keys().next().zip(hits.pieces.keys().next_back());
            let pieces: Vec<usize> = match ends {
                // The truth may lie between two estimates.
                Some((first, last)) if hits.is_bar && last - first <= BETWEEN_MAX => {
                    (*first..=*last).collect()
                }
                _ if hits.is_bar || hits.pieces.iter().any(is_certain) => {
                    hits.pieces.keys().copied().collect()
                }
                _ => continue,
            };
            let body = shapes[*at].body.as_ref().filter(|_| story == Some(*at));
            self.work += body.map_or(0, |body| body.flow.steps.len());
            let widened =
                body.filter(|_| self.work <= WORK_MAX).map(|body| body.flow.widened(&pieces));
            let words = widened.unwrap_or(pieces).into_iter().filter_map(|piece| word(*at, piece));
            if add(words.collect(), Cause::Estimate)
                && body.is_some()
                && shapes[*cover].position.is_loose()
            {
                self.loose.insert(*cover);
            }
        }
        // A bar takes whole paragraphs if it seems to cover nothing, or lies outside its own, where errors add up.
        let mut fallbacks = BTreeSet::new();
        for cover in self.covers.iter().filter(|it| shapes[**it].is_bar && !self.has_words[**it]) {
            let (shape, Some(story)) = (&shapes[*cover], story) else { break };
            let is_doubtful = !self.used.contains(cover)
                || shape.position == Position::Near && self.hits.contains_key(&(story, *cover));
            if is_doubtful && fallbacks.insert((shape.level.start, shape.level.end)) {
                add(
                    shape.level.clone().filter_map(|piece| word(story, piece)).collect(),
                    Cause::Estimate,
                );
            }
        }
        for (at, areas) in std::mem::take(&mut self.pixels) {
            let Some(picture) = shapes[at].picture else { continue };
            let Some(raster) = self.raster(picture) else { continue };
            let [left, top, right, bottom] = margins(picture);
            let to_image = Matrix([1.0 - left - right, 0.0, 0.0, 1.0 - top - bottom, left, top]);
            let mut areas = bounded(
                areas
                    .into_iter()
                    .map(|(area, colour)| (area.transformed(&to_image), colour))
                    .collect(),
            );
            // Programs disagree on whether the Exif orientation applies, so both readings are covered.
            if let Some(to_stored) = raster.as_ref().and_then(Raster::shown_to_stored) {
                areas.extend(
                    areas
                        .clone()
                        .into_iter()
                        .map(|(area, colour)| (area.transformed(&to_stored), colour)),
                );
            }
            let hides = |(area, colour): &(Area, Colour)| {
                raster.as_ref().map_or(is_dark(*colour), |it| it.has_detail(area))
            };
            if areas.iter().any(hides) {
                unseen.pixels.insert(picture.at, areas);
            }
        }
        if self.has_words.contains(&true) || shapes.iter().any(|it| it.picture.is_some()) {
            unseen.loose_shapes = self.loose.len() as u64;
        }
        unseen.is_cut |= self.work > WORK_MAX || self.images > IMAGES_MAX;
    }
}
