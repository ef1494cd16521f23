//! The theme and indexed colours of a workbook (ISO/IEC 29500-1 §18.8.3, §18.8.27).

use std::collections::BTreeMap;

use crate::read::office::cover::{BLACK, WHITE, hexadecimal};
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, walk};

/// Theme colours in the order in which cells count them.
const THEME: [&str; 12] = [
    "lt1", "dk1", "lt2", "dk2", "accent1", "accent2", "accent3", "accent4", "accent5", "accent6",
    "hlink", "folHlink",
];

/// The default palette.
const INDEXED: &str = "000000 FFFFFF FF0000 00FF00 0000FF FFFF00 FF00FF 00FFFF \
    000000 FFFFFF FF0000 00FF00 0000FF FFFF00 FF00FF 00FFFF \
    800000 008000 000080 808000 800080 008080 C0C0C0 808080 \
    9999FF 993366 FFFFCC CCFFFF 660066 FF8080 0066CC CCCCFF \
    000080 FF00FF FFFF00 00FFFF 800080 800000 008080 0000FF \
    00CCFF CCFFFF CCFFCC FFFF99 99CCFF FF99CC CC99FF FFCC99 \
    3366FF 33CCCC 99CC00 FFCC00 FF9900 FF6600 666699 969696 \
    003366 339966 003300 333300 993300 993366 333399 333333";

#[derive(Default)]
pub struct Colours {
    theme: BTreeMap<&'static str, Colour>,
    indexed: Vec<Option<Colour>>,
}

impl Colours {
    pub(super) fn new(theme: &str, styles: &str) -> Self {
        let mut colours = Self::default();
        let mut slot = None;
        walk(theme, |node| {
            let Node::Open(element) = node else { return };
            let name = element.name();
            if let Some(slot) = slot.take()
                && let Some(colour) = colours.of_drawing(&element)
            {
                colours.theme.entry(slot).or_insert(colour);
            }
            slot = THEME.into_iter().find(|known| *known == name);
        });
        if styles.contains("rgbColor") {
            walk(styles, |node| {
                if let Node::Open(element) = node
                    && element.name() == "rgbColor"
                {
                    colours.indexed.push(element.get("rgb").as_deref().and_then(hexadecimal));
                }
            });
        }
        let defaults = INDEXED.split(' ').skip(colours.indexed.len());
        colours.indexed.extend(defaults.map(hexadecimal));
        colours
    }

    fn named(&self, name: &str) -> Option<Colour> {
        let default = match name {
            "lt1" => Some(WHITE),
            "dk1" => Some(BLACK),
            _ => None,
        };
        self.theme.get(name).copied().or(default)
    }

    /// The colour of a font or fill; `None` if it is automatic or unknown.
    pub(crate) fn of_cell(&self, element: &Element<'_>) -> Option<Colour> {
        let index = |name: &str| element.get(name).and_then(|at| at.parse::<usize>().ok());
        let colour = match (index("theme"), element.get("rgb")) {
            (Some(at), _) => self.named(THEME.get(at)?)?,
            (None, Some(rgb)) => hexadecimal(&rgb)?,
            (None, None) => (*self.indexed.get(index("indexed")?)?)?,
        };
        let tint = element.get("tint").and_then(|tint| tint.parse::<f32>().ok()).unwrap_or(0.0);
        Some(
            colour.map(|channel| channel + tint * if tint < 0.0 { channel } else { 1.0 - channel }),
        )
    }

    /// The colour of a DrawingML element, before its transformations.
    pub(super) fn of_drawing(&self, element: &Element<'_>) -> Option<Colour> {
        match (element.name(), element.get("val")?.as_str()) {
            ("srgbClr", digits) => hexadecimal(digits),
            ("sysClr", "windowText") | ("prstClr", "black") => Some(BLACK),
            ("sysClr", "window") | ("prstClr", "white") => Some(WHITE),
            ("sysClr", _) => hexadecimal(&element.get("lastClr")?),
            ("schemeClr", name) => self.named(&name.replace("bg", "lt").replace("tx", "dk")),
            _ => None,
        }
    }
}
