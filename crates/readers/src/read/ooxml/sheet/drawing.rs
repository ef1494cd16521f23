//! Opaque rectangles and images in the drawing of a worksheet (ISO/IEC 29500-1 §20.5).

use super::colours::Colours;
use crate::read::office::cover::{Axis, COVERS_MAX, Cover, OPAQUE, is_dark, within};
use crate::read::pdf::geometry::Rect;
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, is_on, walk};

const EMU_PER_POINT: f64 = 12_700.0;

/// Groups inside each other that are followed.
const GROUPS_MAX: usize = 16;

/// Rotation, in 60,000ths of a degree, below which a shape counts as upright.
const ROTATION_MAX: f64 = 180_000.0;

/// What a drawing puts over a sheet.
#[derive(Default)]
pub(super) struct Drawing {
    pub(super) covers: Vec<Cover>,
    /// Relationship IDs of images, each with a region under a dark shape, as fractions of the stored image.
    pub(super) regions: Vec<(String, [f64; 4])>,
}

#[derive(Clone, Copy, Default)]
struct Fill {
    is_opaque: bool,
    colour: Option<Colour>,
}

#[derive(Default)]
struct Shape {
    /// Position and size in its parent's coordinates, and the coordinates of its children.
    own: [f64; 4],
    children: [f64; 4],
    fill: Option<Fill>,
    is_rectangle: bool,
    has_text: bool,
    /// Hidden or rotated.
    is_ignored: bool,
    image: Option<String>,
    /// What cropping takes from each side of the image.
    crop: [f64; 4],
}

struct Reader<'r> {
    colours: &'r Colours,
    columns: &'r Axis,
    rows: &'r Axis,
    path: Vec<String>,
    shapes: Vec<Shape>,
    /// Left, top, right and bottom of the open anchor.
    anchor: [f64; 4],
    /// Depth of the element that gives the open shape its fill.
    fill: Option<usize>,
    /// Images so far: ID, frame, and the window of the image that it shows.
    images: Vec<(String, Rect, [f64; 4])>,
    drawing: Drawing,
}

pub(super) fn read(text: &str, colours: &Colours, columns: &Axis, rows: &Axis) -> Drawing {
    let mut reader = Reader {
        colours,
        columns,
        rows,
        path: Vec::new(),
        shapes: Vec::new(),
        anchor: [0.0; 4],
        fill: None,
        images: Vec::new(),
        drawing: Drawing::default(),
    };
    walk(text, |node| match node {
        Node::Open(element) => {
            reader.open(&element);
            reader.path.push(element.name().to_owned());
        }
        Node::Text(text) => reader.text(text.trim()),
        Node::Close(_) => reader.close(),
        Node::Comment(_) => {}
    });
    reader.drawing
}

fn is_shape(name: &str) -> bool {
    matches!(name, "sp" | "pic" | "grpSp" | "cxnSp" | "graphicFrame")
}

impl Reader<'_> {
    fn open(&mut self, element: &Element<'_>) {
        let number = |name: &str| element.get(name).and_then(|it| it.parse::<f64>().ok());
        let points = |name: &str| number(name).unwrap_or(0.0) / EMU_PER_POINT;
        let name = element.name();
        if is_shape(name) {
            self.shapes.push(Shape::default());
            return;
        }
        let Some(shape) = self.shapes.last_mut() else {
            let [x, y, ..] = self.anchor;
            match name {
                "pos" => self.anchor = [points("x"), points("y"), 0.0, 0.0],
                "ext" => self.anchor = [x, y, x + points("cx"), y + points("cy")],
                _ => {}
            }
            return;
        };
        let parent = self.path.last().map_or("", String::as_str);
        if let Some(fill) = shape.fill.as_mut().filter(|_| self.fill.is_some()) {
            let share = number("val").unwrap_or(100_000.0) / 100_000.0;
            match name {
                "alpha" => fill.is_opaque &= share >= OPAQUE,
                "lumMod" | "shade" => {
                    fill.colour = fill.colour.map(|c| c.map(|it| it * share as f32))
                }
                "lumOff" => fill.colour = fill.colour.map(|c| c.map(|it| it + share as f32)),
                "tint" => fill.colour = None,
                _ => fill.colour = self.colours.of_drawing(element).or(fill.colour),
            }
            return;
        }
        match (parent, name) {
            (_, "cNvPr") => {
                shape.is_ignored |= element.get("hidden").is_some_and(|it| is_on(Some(&it)));
            }
            (_, "xfrm") => {
                let rotation = number("rot").unwrap_or(0.0).abs() % 21_600_000.0;
                shape.is_ignored |= rotation.min(21_600_000.0 - rotation) > ROTATION_MAX;
            }
            ("xfrm", "off") => shape.own[..2].copy_from_slice(&[points("x"), points("y")]),
            ("xfrm", "ext") => shape.own[2..].copy_from_slice(&[points("cx"), points("cy")]),
            ("xfrm", "chOff") => shape.children[..2].copy_from_slice(&[points("x"), points("y")]),
            ("xfrm", "chExt") => shape.children[2..].copy_from_slice(&[points("cx"), points("cy")]),
            (_, "prstGeom") => {
                let preset = element.get("prst").unwrap_or_default();
                shape.is_rectangle = matches!(&*preset, "rect" | "roundRect" | "flowChartProcess");
            }
            ("spPr", "noFill" | "blipFill" | "grpFill") => shape.fill = Some(Fill::default()),
            ("spPr", "solidFill" | "gradFill") | ("style", "fillRef") if shape.fill.is_none() => {
                let is_opaque = element.get("idx").as_deref() != Some("0");
                shape.fill = Some(Fill { is_opaque, colour: None });
                self.fill = Some(self.path.len());
            }
            (_, "blip") => shape.image = element.get("embed"),
            (_, "srcRect") => {
                shape.crop =
                    ["l", "t", "r", "b"].map(|side| number(side).unwrap_or(0.0) / 100_000.0);
            }
            _ => {}
        }
    }

    fn text(&mut self, text: &str) {
        let [.., parent, name] = self.path.as_slice() else { return };
        if let Some(shape) = self.shapes.last_mut() {
            shape.has_text |= name == "t" && !text.is_empty();
            return;
        }
        let Ok(number) = text.parse::<f64>() else { return };
        let corner = if parent == "to" { 2 } else { 0 };
        let index = (number as u32).saturating_add(1);
        match name.as_str() {
            "col" => self.anchor[corner] = self.columns.start(index),
            "colOff" => self.anchor[corner] += number / EMU_PER_POINT,
            "row" => self.anchor[corner + 1] = self.rows.start(index),
            "rowOff" => self.anchor[corner + 1] += number / EMU_PER_POINT,
            _ => {}
        }
    }

    fn close(&mut self) {
        let Some(name) = self.path.pop() else { return };
        if self.fill == Some(self.path.len()) {
            self.fill = None;
        }
        if !is_shape(&name) {
            return;
        }
        let bounds = self.bounds();
        let (Some(shape), Some(bounds)) = (self.shapes.pop(), bounds) else { return };
        if let Some(id) = shape.image.filter(|_| name == "pic" && self.images.len() < COVERS_MAX) {
            let [left, top, right, bottom] = shape.crop;
            self.images.push((id, bounds, [left, top, 1.0 - right, 1.0 - bottom]));
        }
        let fill = shape.fill.unwrap_or_default();
        let cover = Cover { bounds, is_dark: fill.colour.is_some_and(is_dark) };
        // A light box with text is a note or a button.
        let is_cover = shape.is_rectangle && fill.is_opaque && (cover.is_dark || !shape.has_text);
        if name != "sp" || !is_cover || self.drawing.covers.len() >= COVERS_MAX {
            return;
        }
        self.drawing.covers.push(cover);
        for (id, frame, window) in self.images.iter().filter(|_| cover.is_dark) {
            let region = cover.share_of(frame).map(|share| (id.clone(), within(*window, share)));
            self.drawing.regions.extend(region);
        }
    }

    /// Where the innermost open shape is on the sheet.
    fn bounds(&self) -> Option<Rect> {
        if self.shapes.len() > GROUPS_MAX || self.shapes.iter().any(|shape| shape.is_ignored) {
            return None;
        }
        let mut corners = self.anchor;
        for (group, shape) in self.shapes.iter().zip(self.shapes.iter().skip(1)) {
            let outer = corners;
            corners = std::array::from_fn(|at| {
                let axis = at % 2;
                let edge = shape.own[axis] + if at < 2 { 0.0 } else { shape.own[axis + 2] };
                let share = (edge - group.children[axis]) / group.children[axis + 2];
                outer[axis] + share * (outer[axis + 2] - outer[axis])
            });
        }
        corners.iter().all(|edge| edge.is_finite()).then(|| Rect::between(corners))
    }
}
