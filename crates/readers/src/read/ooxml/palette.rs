//! DrawingML colours and fills, and the theme that names them (ISO/IEC 29500-1 §20.1.2.3, §20.1.6.2).

use std::collections::BTreeMap;

use super::tree::{Node, Tree};
use crate::read::pdf::state::Colour;

/// What names of colours stand for unless the master says otherwise.
const MAPPED: [(&str, &str); 4] = [("bg1", "lt1"), ("tx1", "dk1"), ("bg2", "lt2"), ("tx2", "dk2")];

/// Opacity from which nothing can be read through a fill.
pub(super) const OPAQUE: f64 = 0.85;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Fill {
    None,
    Solid(Colour),
    /// A gradient, an image, or a colour that is unknown.
    Opaque,
    Translucent,
}

impl Fill {
    pub(super) const fn colour(self) -> Option<Colour> {
        if let Self::Solid(colour) = self { Some(colour) } else { None }
    }
}

/// A colour in six hexadecimal digits.
pub(super) fn hexadecimal(digits: &str) -> Option<Colour> {
    let bytes = <[u8; 3]>::try_from(hex::decode(digits).ok()?).ok()?;
    Some(bytes.map(|byte| f32::from(byte) / 255.0))
}

/// A colour by the name that highlights, VML and DrawingML give it.
pub(super) fn named(name: &str) -> Option<Colour> {
    hexadecimal(match name {
        "black" | "windowText" => "000000",
        "white" | "window" => "FFFFFF",
        "red" => "FF0000",
        "green" | "lime" => "00FF00",
        "blue" => "0000FF",
        "yellow" => "FFFF00",
        "cyan" => "00FFFF",
        "magenta" => "FF00FF",
        "darkBlue" | "navy" => "000080",
        "darkCyan" | "teal" => "008080",
        "darkGreen" => "008000",
        "darkMagenta" | "purple" => "800080",
        "darkRed" | "maroon" => "800000",
        "darkYellow" | "olive" => "808000",
        "darkGray" | "gray" => "808080",
        "lightGray" | "silver" => "C0C0C0",
        _ => return None,
    })
}

/// Colours by name.
#[derive(Debug, Default)]
pub(super) struct Palette {
    theme: BTreeMap<String, Colour>,
    mapped: BTreeMap<String, String>,
}

impl Palette {
    /// From the text of a theme and a colour map.
    pub(super) fn of(theme: &str, map: Option<Node<'_>>) -> Self {
        let mut palette = Self::default();
        // The colours come first, and the rest is long.
        let tree = Tree::parse(theme.split_once("fontScheme").map_or(theme, |(start, _)| start));
        let scheme = tree.as_ref().and_then(|tree| tree.root()?.find("clrScheme"));
        for entry in scheme.into_iter().flat_map(Node::children) {
            let colour = palette.colour(entry);
            palette.theme.extend(colour.map(|colour| (entry.name().to_owned(), colour)));
        }
        if let Some(map) = map {
            palette.mapped = map.element(|it| {
                it.attributes().map(|(name, to)| (name.to_owned(), to.into_owned())).collect()
            });
        }
        palette
    }

    pub(super) fn scheme(&self, name: &str) -> Option<Colour> {
        let usual = MAPPED.iter().find(|(known, _)| *known == name).map(|(_, to)| *to);
        let mapped = self.mapped.get(name).map(String::as_str).or(usual);
        self.theme.get(mapped.unwrap_or(name)).copied()
    }

    /// The colour that an element holds. Changes of brightness are exact for greys and approximate otherwise.
    pub(super) fn colour(&self, holder: Node<'_>) -> Option<Colour> {
        let node = holder.children().find(|child| child.name().ends_with("Clr"))?;
        let value = node.get("val").unwrap_or_default();
        let base = match node.name() {
            "srgbClr" => hexadecimal(&value),
            "sysClr" => {
                node.get("lastClr").and_then(|last| hexadecimal(&last)).or_else(|| named(&value))
            }
            "prstClr" => named(&value),
            "schemeClr" => self.scheme(&value),
            _ => None,
        };
        node.children().try_fold(base?, |colour, change| {
            let by = share(change, "val")? as f32;
            let (factor, offset) = match change.name() {
                "lumMod" | "shade" => (by, 0.0),
                "lumOff" => (1.0, by),
                "tint" => (by, 1.0 - by),
                _ => (1.0, 0.0),
            };
            Some(colour.map(|part| (part * factor + offset).clamp(0.0, 1.0)))
        })
    }

    /// The fill among some properties; `None` if they name none.
    pub(super) fn fill(&self, properties: Node<'_>) -> Option<Fill> {
        let node = properties.children().find(|child| child.name().ends_with("Fill"))?;
        Some(match node.name() {
            "noFill" => Fill::None,
            _ if is_translucent(node) => Fill::Translucent,
            "solidFill" => self.colour(node).map_or(Fill::Opaque, Fill::Solid),
            "gradFill" | "pattFill" => Fill::Opaque,
            // An image or the group's fill may have holes.
            _ => Fill::Translucent,
        })
    }
}

/// Whether a fill or an image lets what is beneath show through.
pub(super) fn is_translucent(fill: Node<'_>) -> bool {
    fill.descendants().any(|node| match node.name() {
        "alpha" | "alphaMod" => share(node, "val").is_some_and(|alpha| alpha < OPAQUE),
        "alphaModFix" => share(node, "amt").is_some_and(|alpha| alpha < OPAQUE),
        name => name == "clrChange",
    })
}

/// A percentage in either notation, as a fraction.
pub(super) fn share(node: Node<'_>, attribute: &str) -> Option<f64> {
    let text = node.get(attribute)?;
    let (digits, unit) =
        text.strip_suffix('%').map_or((text.as_str(), 100_000.0), |digits| (digits, 100.0));
    digits.parse::<f64>().ok().filter(|it| it.is_finite()).map(|it| it / unit)
}
