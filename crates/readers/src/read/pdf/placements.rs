//! What the pages hide of each image: the parts under shapes, and those that are cropped away.
//!
//! Areas are fractions of the image's width and height, with y downwards.

use std::collections::BTreeMap;

use lopdf::ObjectId;

use super::canvas::{Brush, Cover, Picture};
use super::cover::Standing;
use super::geometry::{Area, Matrix, Rect};
use super::page::Looked;
use super::state::{Colour, is_dark};
use crate::picture::raster::region;
use crate::report::Reason;

/// Shapes thinner than this, in points, are lines.
const THICKNESS_MIN: f64 = 4.0;

/// Share of an image from which cropping it hides something.
const CROPPED_SHARE_MIN: f64 = 0.03;

/// Most comparisons on one page.
const WORK_MAX: usize = 40_000_000;

/// Most points of all areas of a document.
const POINTS_MAX: usize = 4_000_000;

/// All places of one image.
pub struct Placed {
    /// The first page with a bar on it, or else the first that shows it.
    pub page: u32,
    pub count: usize,
    /// Bounds of the parts that are not cropped away.
    window: Option<Rect>,
    /// Under annotations.
    pub markup: Vec<(Area, Colour)>,
    /// Under black boxes.
    pub bars: Vec<(Area, Colour)>,
    /// Under other opaque shapes, such as labels.
    pub shapes: Vec<(Area, Colour)>,
}

impl Placed {
    /// The margins that no page shows.
    pub fn cropped(&self) -> Vec<Area> {
        let Some(window) = self.window else { return vec![Area::Box(Rect::UNIT)] };
        if window.area() > 1.0 - CROPPED_SHARE_MIN {
            return Vec::new();
        }
        let margins = [
            [0.0, 0.0, window.left, 1.0],
            [window.right, 0.0, 1.0, 1.0],
            [0.0, 0.0, 1.0, window.bottom],
            [0.0, window.top, 1.0, 1.0],
        ];
        margins.into_iter().map(region).collect()
    }
}

/// The images of a document that are objects of their own.
#[derive(Default)]
pub struct Placements {
    pub images: BTreeMap<ObjectId, Placed>,
    points: usize,
}

impl Placements {
    /// Takes in a page. Gives the positions of its inline images that are under a bar, or wholly covered.
    pub fn note(&mut self, page: u32, looked: &Looked) -> Result<Vec<usize>, Reason> {
        let canvas = &looked.canvas;
        let is_solid = |cover: &&Cover| {
            cover.brush.is_markup()
                || cover.brush != Brush::Image && cover.bounds().thickness() >= THICKNESS_MIN
        };
        let mut covers: Vec<&Cover> = canvas.covers.iter().filter(is_solid).collect();
        if covers.len().saturating_mul(canvas.pictures.len()) > WORK_MAX {
            covers.retain(|cover| cover.brush.is_markup() || is_black_box(cover));
        }
        let (mut work, mut inline) = (0, Vec::new());
        for (at, picture) in canvas.pictures.iter().enumerate() {
            let Some(to_image) = picture.page_to_image() else { continue };
            let mut placed = place(page, picture, &to_image, looked.shown);
            work += covers.len();
            for cover in covers.iter().filter(|cover| is_over(cover, picture)) {
                let is_black = !cover.brush.is_markup() && is_black_box(cover);
                work += if is_black { canvas.glyphs.len() } else { 0 };
                self.points += cover.area.weight();
                let list = if cover.brush.is_markup() {
                    &mut placed.markup
                } else if is_black && work <= WORK_MAX && !has_text_on(cover, looked) {
                    &mut placed.bars
                } else if self.points <= POINTS_MAX / 2 {
                    &mut placed.shapes
                } else {
                    self.points -= cover.area.weight();
                    continue;
                };
                let colour = cover.colour.unwrap_or([0.0; 3]);
                list.extend(painted(cover).map(|area| (area.transformed(&to_image), colour)));
            }
            if work > WORK_MAX || self.points > POINTS_MAX {
                return Err(Reason::TooLarge);
            }
            match picture.id {
                Some(id) => self.add(id, placed),
                None if is_hidden(&placed) => inline.push(at),
                None => {}
            }
        }
        Ok(inline)
    }

    fn add(&mut self, id: ObjectId, placed: Placed) {
        let Some(known) = self.images.get_mut(&id) else {
            self.images.insert(id, placed);
            return;
        };
        if known.bars.is_empty() && !placed.bars.is_empty() {
            known.page = placed.page;
        }
        known.count += 1;
        known.window =
            known.window.into_iter().chain(placed.window).reduce(|all, it| all.join(&it));
        known.markup.extend(placed.markup);
        known.bars.extend(placed.bars);
        known.shapes.extend(placed.shapes);
    }
}

fn place(page: u32, picture: &Picture, to_image: &Matrix, shown: Rect) -> Placed {
    let visible = Some(picture.bounds.meet(&shown)).filter(|it| !it.is_empty());
    let window = visible.map(|it| to_image.bounds(&it).meet(&Rect::UNIT));
    Placed { page, count: 1, window, markup: Vec::new(), bars: Vec::new(), shapes: Vec::new() }
}

fn is_over(cover: &Cover, picture: &Picture) -> bool {
    cover.order > picture.order && cover.bounds().meet(&picture.bounds).area() > 0.0
}

fn is_hidden(placed: &Placed) -> bool {
    let covers_all = |area: &Area| Rect::UNIT.corners().into_iter().all(|it| area.holds(it));
    !placed.markup.is_empty()
        || !placed.bars.is_empty()
        || placed.shapes.iter().any(|(area, _)| covers_all(area))
}

/// The area that a cover certainly paints; `None` if a clipping path cuts into its outline.
fn painted(cover: &Cover) -> Option<Area> {
    let bounds = cover.bounds();
    let is_unclipped = cover.clip_path.as_ref().is_none_or(|path| fills(&bounds, path));
    match &cover.area {
        Area::Box(_) => is_unclipped.then_some(Area::Box(bounds)),
        _ if cover.brush.is_markup() || is_unclipped && bounds == *cover.area.bounds() => {
            Some(cover.area.clone())
        }
        area => (is_unclipped && fills(&bounds, area)).then_some(Area::Box(bounds)),
    }
}

/// Whether an area fills a rectangle, apart from rounded corners.
fn fills(bounds: &Rect, area: &Area) -> bool {
    let at = |(x, y): (f64, f64)| {
        (
            bounds.left + x * (bounds.right - bounds.left),
            bounds.bottom + y * (bounds.top - bounds.bottom),
        )
    };
    let points =
        [(0.5, 0.5), (0.1, 0.1), (0.9, 0.1), (0.9, 0.9), (0.1, 0.9), (0.9, 0.3), (0.9, 0.7)];
    points.into_iter().all(|point| area.holds(at(point)))
}

/// Whether a cover is dark and made of boxes, unlike letters that are drawn as outlines.
fn is_black_box(cover: &Cover) -> bool {
    cover.colour.is_some_and(is_dark)
        && match &cover.area {
            Area::Box(_) => true,
            Area::Outline { bounds, outlines, is_even_odd } => {
                let are_boxes = outlines.iter().all(|it| (4..=5).contains(&it.len()));
                are_boxes && (!*is_even_odd || outlines.len() == 1) || fills(bounds, &cover.area)
            }
        }
}

/// Whether a cover is the background of a caption.
fn has_text_on(cover: &Cover, looked: &Looked) -> bool {
    let (canvas, bounds) = (&looked.canvas, cover.bounds());
    canvas.glyphs.iter().zip(&looked.sight.standings).any(|(glyph, standing)| {
        *standing == Standing::Seen
            && bounds.holds(glyph.point(0.5, 0.3))
            && canvas.shows.get(glyph.show as usize).is_some_and(|show| show.order > cover.order)
    })
}
