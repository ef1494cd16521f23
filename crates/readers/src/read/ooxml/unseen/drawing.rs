//! Shapes, and how DrawingML places and fills them (ISO/IEC 29500-1 §20.1.7, §20.1.9). Lengths are points, with y
//! downwards.

use super::flow::{Column, Flow};
use crate::read::ooxml::palette::{Fill, Palette, is_translucent};
use crate::read::ooxml::tree::Node;
use crate::read::pdf::geometry::{Area, Matrix, Point, Rect};

/// English Metric Units in a point.
pub(super) const EMU: f64 = 12_700.0;

/// From those units to points.
pub(super) const TO_POINTS: Matrix = Matrix([1.0 / EMU, 0.0, 0.0, 1.0 / EMU, 0.0, 0.0]);

/// Groups and tables inside each other that are followed.
pub(super) const DEPTH_MAX: usize = 64;

/// Lines thinner than this hide no text.
const LINE_WIDTH_MIN: f64 = 6.0;

/// Presets that fill their rectangle, or nearly so.
const BOXES: [&str; 5] =
    ["rect", "roundRect", "snip1Rect", "flowChartProcess", "flowChartAlternateProcess"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Box,
    Oval,
    Other,
}

/// Where a drawing of a Word story is, seen from the paragraph that it is anchored in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Position {
    Within,
    Near,
    /// Far away, or among columns whose width the layout does not know.
    Far,
    /// Fixed to the page, wherever the paragraph is.
    Fixed,
}

impl Position {
    /// Whether only a word processor's layout can tell which words are there.
    pub(super) const fn is_loose(self) -> bool {
        matches!(self, Self::Far | Self::Fixed)
    }
}

/// The text of a shape.
pub(super) struct Body {
    pub(super) flow: Flow,
    /// Left, top, right and bottom.
    pub(super) insets: [f64; 4],
    /// The share of the free height that goes above the text.
    pub(super) anchor: f64,
    pub(super) wraps: bool,
    /// The height of a page's text, if this is the text of a story and not of a shape.
    pub(super) page_height: Option<f64>,
    /// False if it runs in a way that the layout does not know, such as vertically.
    pub(super) is_placed: bool,
}

impl Body {
    /// With the properties of the first of some `bodyPr` elements that has each.
    pub(super) fn new(flow: Flow, properties: &[Node<'_>]) -> Self {
        let get = |name: &str| properties.iter().find_map(|it| it.get(name));
        let inset = |(name, usual): (&str, f64)| {
            properties.iter().find_map(|it| it.number(name)).map_or(usual, |it| it / EMU)
        };
        Self {
            flow,
            insets: [("lIns", 7.2), ("tIns", 3.6), ("rIns", 7.2), ("bIns", 3.6)].map(inset),
            anchor: match get("anchor").as_deref() {
                Some("ctr") => 0.5,
                Some("b") => 1.0,
                _ => 0.0,
            },
            wraps: get("wrap").as_deref() != Some("none"),
            page_height: None,
            is_placed: get("vert").is_none_or(|it| it == "horz")
                && get("numCol").is_none_or(|it| it == "1"),
        }
    }

    pub(super) fn column(&self, width: f64) -> Column {
        let page_height = self.page_height.unwrap_or(f64::INFINITY);
        Column { width: width - self.insets[0] - self.insets[2], wraps: self.wraps, page_height }
    }
}

pub(super) struct Shape<'t> {
    /// From the unit square to the page.
    pub(super) frame: Option<Matrix>,
    pub(super) fill: Fill,
    pub(super) form: Form,
    /// The `blip` or `imagedata` of a picture.
    pub(super) picture: Option<Node<'t>>,
    pub(super) body: Option<Body>,
    /// Whether it is animated, so that it covers, or is covered, only for a while.
    pub(super) is_animated: bool,
    /// Whether the text of the page flows around it.
    pub(super) displaces_text: bool,
    /// The pieces of the paragraph that it is anchored in. The distance between shapes of one paragraph is certain.
    pub(super) paragraph: Option<std::ops::Range<usize>>,
    pub(super) position: Position,
    /// The pieces of the paragraphs at its height, if its position is not loose.
    pub(super) level: std::ops::Range<usize>,
    /// Whether it is dark and lies in front of a story's text area.
    pub(super) is_bar: bool,
}

impl<'t> Shape<'t> {
    pub(super) const fn new(frame: Option<Matrix>, fill: Fill, form: Form) -> Self {
        Self {
            frame,
            fill,
            form,
            picture: None,
            body: None,
            is_animated: false,
            displaces_text: false,
            paragraph: None,
            position: Position::Near,
            level: 0..0,
            is_bar: false,
        }
    }

    /// A DrawingML shape or picture without its text. `sources` are the element and the placeholders it inherits from.
    pub(super) fn of(sources: &[Node<'t>], frame: Option<Matrix>, palette: &Palette) -> Self {
        let mut shape = Self::new(frame, Fill::None, Form::Box);
        let Some(node) = sources.first().copied() else { return shape };
        let mut properties = sources.iter().filter_map(|it| it.child("spPr"));
        let geometry =
            properties.find_map(|it| it.child("prstGeom").or_else(|| it.child("custGeom")));
        let preset =
            geometry.map_or_else(|| "rect".to_owned(), |it| it.get("prst").unwrap_or_default());
        shape.form = match preset.as_str() {
            name if BOXES.contains(&name) => Form::Box,
            "ellipse" => Form::Oval,
            _ => Form::Other,
        };
        let styled = |source: Node<'_>, name: &str| {
            let reference = source.path(&["style", name]).filter(|it| !it.is("idx", "0"))?;
            Some(palette.colour(reference).map_or(Fill::Opaque, Fill::Solid))
        };
        let fill = |source: &Node<'_>| {
            source
                .child("spPr")
                .and_then(|it| palette.fill(it))
                .or_else(|| styled(*source, "fillRef"))
        };
        shape.fill = sources.iter().find_map(fill).unwrap_or(Fill::None);
        if node.has_flag("useBgFill") {
            shape.fill = Fill::Opaque;
        }
        if node.name() == "pic" {
            shape.picture = node.find("blip");
            shape.fill = if shape.picture.is_none_or(is_translucent) {
                Fill::Translucent
            } else {
                Fill::Opaque
            };
        } else if matches!(preset.as_str(), "line" | "straightConnector1") {
            let line = node.path(&["spPr", "ln"]);
            let width = line.and_then(|it| it.number("w")).unwrap_or(0.0) / EMU;
            shape.fill = Fill::None;
            if let Some(frame) = frame.filter(|_| width >= LINE_WIDTH_MIN) {
                let fill = line
                    .and_then(|it| palette.fill(it))
                    .or_else(|| styled(node, "lnRef"))
                    .unwrap_or(Fill::None);
                shape = Self::new(
                    band(frame.apply((0.0, 0.0)), frame.apply((1.0, 1.0)), width),
                    fill,
                    Form::Box,
                );
            }
        }
        shape
    }

    pub(super) fn has_words(&self) -> bool {
        let mut words =
            self.body.iter().flat_map(|body| &body.flow.pieces).filter_map(|piece| piece.word());
        words.any(|word| word.has_letters)
    }

    /// What it paints in a frame.
    pub(super) fn outline(&self, frame: &Matrix) -> Area {
        const STEPS: u8 = 24;
        if self.form != Form::Oval {
            return Area::Box(Rect::UNIT).transformed(frame);
        }
        let point = |step: u8| {
            let (sin, cos) = (std::f64::consts::TAU * f64::from(step) / f64::from(STEPS)).sin_cos();
            frame.apply((0.5 + cos / 2.0, 0.5 + sin / 2.0))
        };
        Area::of(vec![(0..STEPS).map(point).collect()], false)
    }
}

/// The width and the height of a frame.
pub(super) fn size_of(frame: &Matrix) -> Point {
    let [a, b, c, d, ..] = frame.0;
    (a.hypot(b), c.hypot(d))
}

pub(super) const fn shift((x, y): Point) -> Matrix {
    Matrix([1.0, 0.0, 0.0, 1.0, x, y])
}

/// The frame of a thick line.
fn band(from: Point, to: Point, width: f64) -> Option<Matrix> {
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let scale = Some(width / dx.hypot(dy)).filter(|it| it.is_finite())?;
    let (nx, ny) = (-dy * scale, dx * scale);
    Some(Matrix([dx, dy, nx, ny, from.0 - nx / 2.0, from.1 - ny / 2.0]))
}

/// The frame of a rectangle that is scaled (negatively to flip it) and then turned about its centre.
pub(super) fn frame(
    [x, y, width, height]: [f64; 4],
    (across, down): Point,
    degrees: f64,
) -> Matrix {
    let (sin, cos) = degrees.to_radians().sin_cos();
    shift((-0.5, -0.5))
        .then(&Matrix([width * across, 0.0, 0.0, height * down, 0.0, 0.0]))
        .then(&Matrix([cos, sin, -sin, cos, x + width / 2.0, y + height / 2.0]))
}

pub(super) fn pair(node: Option<Node<'_>>, x: &str, y: &str) -> Option<Point> {
    node?.number(x).zip(node?.number(y))
}

fn transform(node: Node<'_>) -> Option<Node<'_>> {
    node.child("spPr").or_else(|| node.child("grpSpPr")).unwrap_or(node).child("xfrm")
}

/// The frame of a shape or group in the units of its parent. `extent` replaces its own place and size.
pub(super) fn frame_of(node: Node<'_>, extent: Option<Point>) -> Option<Matrix> {
    let transform = transform(node);
    let own = || {
        Some((pair(transform?.child("off"), "x", "y")?, pair(transform?.child("ext"), "cx", "cy")?))
    };
    let ((x, y), (width, height)) = extent.map(|size| ((0.0, 0.0), size)).or_else(own)?;
    // Text is not mirrored with its shape.
    let is_flipped = |name: &str| {
        node.child("txBody").is_none() && transform.is_some_and(|it| it.has_flag(name))
    };
    let sign = |name: &str| if is_flipped(name) { -1.0 } else { 1.0 };
    let degrees = transform.and_then(|it| it.number("rot")).unwrap_or(0.0) / 60_000.0;
    Some(frame([x, y, width, height], (sign("flipH"), sign("flipV")), degrees))
}

/// From the units of a group's children to those of its parent.
pub(super) fn children_to_parent(group: Node<'_>, extent: Option<Point>) -> Matrix {
    let inner = || {
        let transform = transform(group)?;
        let (x, y) = pair(transform.child("chOff"), "x", "y")?;
        let (width, height) = pair(transform.child("chExt"), "cx", "cy")?;
        Some(Matrix([width, 0.0, 0.0, height, x, y]).inverse()?.then(&frame_of(group, extent)?))
    };
    inner().unwrap_or(Matrix::ONE)
}
