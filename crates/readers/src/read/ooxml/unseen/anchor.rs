//! Where the drawings of a Word story are: relative to the text that they are anchored in, or to its page
//! (ISO/IEC 29500-1 §20.4.2). The origin is the top left corner of the first page's text.

use super::drawing::{EMU, pair};
use super::flow::Layout;
use crate::read::ooxml::far_box::property;
use crate::read::ooxml::tree::Node;
use crate::read::pdf::geometry::Point;

/// In points.
#[derive(Clone, Copy)]
pub(super) struct Page {
    pub(super) size: Point,
    /// The left and top margins.
    pub(super) margin: Point,
    /// The width and height of the text.
    pub(super) text: Point,
}

impl Page {
    /// By a section's properties; US Letter without them.
    pub(super) fn of(section: Option<Node<'_>>) -> Self {
        let length = |element: &str, name: &str, usual: f64| {
            section
                .and_then(|it| it.child(element)?.number(name))
                .map_or(usual, |twips| twips.abs() / 20.0)
        };
        let size = (length("pgSz", "w", 612.0), length("pgSz", "h", 792.0));
        let [left, top, right, bottom] =
            ["left", "top", "right", "bottom"].map(|side| length("pgMar", side, 72.0));
        Self {
            size,
            margin: (left, top),
            text: ((size.0 - left - right).max(72.0), (size.1 - top - bottom).max(72.0)),
        }
    }
}

/// What a coordinate is counted from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Base {
    /// The character or the line of the anchor.
    Piece,
    /// Its column or its paragraph.
    Block,
    /// The text area of its page.
    Page,
}

#[derive(Clone, Copy)]
pub(super) struct Anchor {
    /// The piece of the story that stands for the drawing.
    pub(super) piece: usize,
    across: (Base, f64),
    down: (Base, f64),
    /// The order among drawings; negative behind the text.
    pub(super) layer: f64,
    pub(super) displaces_text: bool,
}

/// One coordinate of a drawing of a size, from the name of its base and its alignment or offset.
fn position(
    base: &str,
    align: &str,
    offset: f64,
    size: f64,
    [page, margin, text]: [f64; 3],
) -> (Base, f64) {
    let (base, start, room) = match base {
        "character" | "char" | "line" => (Base::Piece, 0.0, 0.0),
        "page" => (Base::Page, -margin, page),
        "margin" => (Base::Page, 0.0, text),
        _ if base.starts_with("right") || base.starts_with("bottom") => {
            (Base::Page, text, page - margin - text)
        }
        _ if base.ends_with("Margin") || base.ends_with("-area") => (Base::Page, -margin, margin),
        _ => (Base::Block, 0.0, text),
    };
    let within = match align {
        "center" => (room - size) / 2.0,
        "right" | "bottom" | "outside" => room - size,
        "left" | "top" | "inside" => 0.0,
        _ => offset,
    };
    (base, start + within)
}

impl Anchor {
    pub(super) const fn inline(piece: usize) -> Self {
        Self {
            piece,
            across: (Base::Piece, 0.0),
            down: (Base::Piece, 0.0),
            layer: 0.0,
            displaces_text: true,
        }
    }

    /// By a DrawingML `anchor`.
    pub(super) fn of(node: Node<'_>, piece: usize, page: &Page) -> Self {
        let (width, height) = pair(node.child("extent"), "cx", "cy").unwrap_or_default();
        let axis = |name: &str, size: f64, lengths: [f64; 3]| {
            let text = |child: &str| node.path(&[name, child]).map(Node::text).unwrap_or_default();
            let base = node.child(name).and_then(|it| it.get("relativeFrom")).unwrap_or_default();
            let offset = text("posOffset").trim().parse::<i64>().unwrap_or(0) as f64 / EMU;
            position(&base, text("align").trim(), offset, size / EMU, lengths)
        };
        let order = node.number("relativeHeight").unwrap_or(0.0).abs() + 1.0;
        Self {
            piece,
            across: axis("positionH", width, [page.size.0, page.margin.0, page.text.0]),
            down: axis("positionV", height, [page.size.1, page.margin.1, page.text.1]),
            layer: if node.has_flag("behindDoc") { -1.0 / order } else { order },
            displaces_text: node
                .children()
                .any(|it| it.name().starts_with("wrap") && it.name() != "wrapNone"),
        }
    }

    /// By a floating VML shape, whose frame has its offsets already.
    pub(super) fn of_vml(
        node: Node<'_>,
        style: &str,
        [x, y, width, height]: [f64; 4],
        piece: usize,
        page: &Page,
    ) -> Self {
        let axis = |name: &str, offset: f64, size: f64, lengths: [f64; 3]| {
            let value = |suffix: &str| {
                property(style, &format!("mso-position-{name}{suffix}")).unwrap_or_default()
            };
            let (base, at) = position(value("-relative"), value(""), offset, size, lengths);
            (base, at - offset)
        };
        let order =
            property(style, "z-index").and_then(|it| it.parse::<i64>().ok()).unwrap_or(0) as f64;
        Self {
            piece,
            across: axis("horizontal", x, width, [page.size.0, page.margin.0, page.text.0]),
            down: axis("vertical", y, height, [page.size.1, page.margin.1, page.text.1]),
            layer: if order < 0.0 { order } else { order + 1.0 },
            displaces_text: node
                .child("wrap")
                .and_then(|it| it.get("type"))
                .is_some_and(|it| it != "none"),
        }
    }

    /// Whether its height on the page does not depend on the text, so that their distance is uncertain.
    pub(super) fn is_fixed(&self) -> bool {
        self.down.0 == Base::Page
    }

    /// Its offset from the corner of the text area, if it is fixed.
    pub(super) const fn offset(&self) -> Point {
        (self.across.1, self.down.1)
    }

    pub(super) fn origin(&self, layout: &Layout) -> Point {
        let Some((place, block)) = layout.places.get(self.piece).zip(layout.block_of(self.piece))
        else {
            return self.offset();
        };
        let from = |(base, offset): (Base, f64), [piece, block, page]: [f64; 3]| match base {
            Base::Piece => piece + offset,
            Base::Block => block + offset,
            Base::Page => page + offset,
        };
        (
            from(self.across, [place.left, block.origin.0, 0.0]),
            from(self.down, [place.bottom, block.origin.1, block.page_top]),
        )
    }
}
