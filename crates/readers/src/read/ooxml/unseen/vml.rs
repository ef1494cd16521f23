//! Shapes in VML, which older Word documents use (ISO/IEC 29500-4 §19.1).

use super::drawing::{Form, Shape, frame};
use crate::read::ooxml::far_box::{length, property};
use crate::read::ooxml::palette::{Fill, OPAQUE, hexadecimal, named};
use crate::read::ooxml::tree::Node;
use crate::read::pdf::geometry::{Matrix, Point};
use crate::read::pdf::state::Colour;

pub(super) fn is_shape(name: &str) -> bool {
    matches!(name, "shape" | "rect" | "roundrect" | "oval" | "group" | "image")
}

/// Left, top, width and height: in points, or in the units of the group that the shape is in.
pub(super) fn bounds(style: &str) -> Option<[f64; 4]> {
    let plain = |name: &str| property(style, name)?.parse::<f64>().ok().filter(|it| it.is_finite());
    let measure = |name: &str| length(style, name).or_else(|| plain(name));
    let offset =
        |margin: &str, side: &str| measure(margin).unwrap_or(0.0) + measure(side).unwrap_or(0.0);
    Some([
        offset("margin-left", "left"),
        offset("margin-top", "top"),
        measure("width")?,
        measure("height")?,
    ])
}

pub(super) fn frame_of(style: &str) -> Option<Matrix> {
    let rotation = property(style, "rotation").unwrap_or_default();
    let (digits, unit) =
        rotation.strip_suffix("fd").map_or((rotation, 1.0), |digits| (digits, 65_536.0));
    let flip = property(style, "flip").unwrap_or_default();
    let sign = |axis: char| if flip.contains(axis) { -1.0 } else { 1.0 };
    Some(frame(bounds(style)?, (sign('x'), sign('y')), digits.parse::<f64>().unwrap_or(0.0) / unit))
}

/// From the units of a group's children to its unit square.
pub(super) fn children_to_unit(group: Node<'_>) -> Option<Matrix> {
    let pair = |name: &str| -> Option<Point> {
        let text = group.get(name)?;
        let (x, y) = text.split_once(',')?;
        Some((x.trim().parse().unwrap_or(0.0), y.trim().parse().unwrap_or(0.0)))
    };
    let ((x, y), (width, height)) =
        (pair("coordorigin").unwrap_or_default(), pair("coordsize").unwrap_or((1000.0, 1000.0)));
    Matrix([width, 0.0, 0.0, height, x, y]).inverse()
}

/// A shape without its text.
pub(super) fn shape(node: Node<'_>, frame: Option<Matrix>) -> Shape<'_> {
    let picture = node.child("imagedata");
    let kind = node.get("type").unwrap_or_default();
    let form = match node.name() {
        "oval" => Form::Oval,
        "shape"
            if picture.is_none()
                && !["_t1", "_t109", "_t202"].iter().any(|it| kind.ends_with(it)) =>
        {
            Form::Other
        }
        _ => Form::Box,
    };
    let fill = match picture {
        Some(picture) if picture.get("chromakey").is_some() => Fill::Translucent,
        Some(_) => Fill::Opaque,
        None => fill(node),
    };
    Shape { picture, ..Shape::new(frame, fill, form) }
}

fn fill(node: Node<'_>) -> Fill {
    let detail = |name: &str| node.child("fill").and_then(|fill| fill.get(name));
    let is_off = |value: Option<String>| matches!(value.as_deref(), Some("f" | "false" | "0"));
    let opacity = detail("opacity").and_then(|text| {
        let (digits, unit) =
            text.strip_suffix('f').map_or((text.as_str(), 1.0), |digits| (digits, 65_536.0));
        digits.parse::<f64>().ok().map(|it| it / unit)
    });
    if is_off(node.get("filled")) || is_off(detail("on")) {
        Fill::None
    } else if opacity.is_some_and(|it| it < OPAQUE) {
        Fill::Translucent
    } else if detail("type").is_some_and(|it| it != "solid") {
        Fill::Opaque
    } else {
        let name = detail("color").or_else(|| node.get("fillcolor"));
        colour(name.as_deref().unwrap_or("white")).map_or(Fill::Opaque, Fill::Solid)
    }
}

/// `black [3213]`, `#123` or `#112233`.
fn colour(text: &str) -> Option<Colour> {
    let value = text.split_whitespace().next()?;
    match value.strip_prefix('#') {
        Some(short) if short.len() == 3 => {
            hexadecimal(&short.chars().flat_map(|it| [it, it]).collect::<String>())
        }
        Some(digits) => hexadecimal(digits),
        None => named(value),
    }
}
