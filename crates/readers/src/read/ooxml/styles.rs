//! Styles of Word documents as far as they hide or place text (ISO/IEC 29500-1 §17.7): each style with what
//! it has from the styles that it is based on, and the defaults of the document.

use std::collections::BTreeMap;

use super::palette::{hexadecimal, named};
use super::unseen::flow::{Leading, is_monospaced};
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, is_on, walk};

/// Styles that are based on each other, at most.
const CHAIN_MAX: usize = 32;

/// Text smaller than this, in half points, cannot be read.
const TINY_HALF_POINTS: f64 = 8.0;

/// The usual indent of a list, in twentieths of a point.
const LIST_INDENT: f64 = 720.0;

/// Place in the outline of whatever is no heading.
const BODY_TEXT: u8 = 9;

/// A colour that somebody has stated.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Paint {
    /// Automatic for letters, none for what is behind them.
    Automatic,
    Solid(Colour),
    /// A pattern, or a theme colour without its value.
    Unknown,
}

/// How text is shown, as far as somebody says so.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Look {
    pub is_hidden: Option<bool>,
    pub(super) half_points: Option<f64>,
    pub(super) is_bold: Option<bool>,
    pub(super) is_monospaced: Option<bool>,
    pub(super) ink: Option<Paint>,
    pub(super) shading: Option<Paint>,
    pub(super) highlight: Option<Paint>,
    /// Space before and after a paragraph, and its indents, in twentieths of a point.
    pub(super) before: Option<f64>,
    pub(super) after: Option<f64>,
    pub(super) left: Option<f64>,
    pub(super) first_line: Option<f64>,
    pub(super) leading: Option<Leading>,
    /// The share of a line's free space that goes before it.
    pub(super) align: Option<f64>,
    /// Whether paragraphs of one style have no space between them.
    pub(super) is_compact: Option<bool>,
    /// Place in the outline of the document, from 0 on; 9 is body text.
    outline: Option<u8>,
}

impl Look {
    /// Takes note of an element of run or paragraph properties.
    pub fn note(&mut self, element: &Element<'_>) {
        let get = |name: &str| element.get(name).unwrap_or_default();
        let number = |name: &str| get(name).parse::<f64>().ok().filter(|it| it.is_finite());
        let switch = || Some(is_on(element.get("val").as_deref()));
        match element.name() {
            "vanish" | "specVanish" => self.is_hidden = switch(),
            "b" => self.is_bold = switch(),
            "contextualSpacing" => self.is_compact = switch(),
            "rFonts" => self.is_monospaced = element.get("ascii").map(|name| is_monospaced(&name)),
            "color" => {
                self.ink = Some(paint(element, ["val", "themeColor", "themeShade", "themeTint"]))
            }
            "shd" => {
                self.shading = Some(match get("val").as_str() {
                    "" | "clear" => {
                        paint(element, ["fill", "themeFill", "themeFillShade", "themeFillTint"])
                    }
                    "nil" => Paint::Automatic,
                    "solid" => Paint::Solid(hexadecimal(&get("color")).unwrap_or([0.0; 3])),
                    _ => Paint::Unknown,
                });
            }
            "highlight" => {
                self.highlight = Some(named(&get("val")).map_or(Paint::Automatic, Paint::Solid))
            }
            "sz" => self.half_points = number("val"),
            "spacing" => {
                (self.before, self.after) =
                    (number("before").or(self.before), number("after").or(self.after));
                let leading = number("line").map(|line| match get("lineRule").as_str() {
                    "exact" => Leading::Exactly(line / 20.0),
                    "atLeast" => Leading::AtLeast(line / 20.0),
                    _ => Leading::Times(line / 240.0),
                });
                self.leading = leading.or(self.leading);
            }
            "ind" => {
                self.left = number("left").or_else(|| number("start"));
                self.first_line = number("hanging").map(|it| -it).or_else(|| number("firstLine"));
            }
            "numPr" => self.left = self.left.or(Some(LIST_INDENT)),
            "jc" => {
                self.align = Some(match get("val").as_str() {
                    "center" => 0.5,
                    "right" | "end" => 1.0,
                    _ => 0.0,
                });
            }
            "outlineLvl" => self.outline = get("val").parse().ok(),
            _ => {}
        }
    }

    pub(super) fn is_tiny(&self) -> bool {
        self.half_points.is_some_and(|size| size < TINY_HALF_POINTS)
    }

    /// The same where somebody says so, else as `base` says.
    pub fn or(self, base: Self) -> Self {
        Self {
            is_hidden: self.is_hidden.or(base.is_hidden),
            half_points: self.half_points.or(base.half_points),
            is_bold: self.is_bold.or(base.is_bold),
            is_monospaced: self.is_monospaced.or(base.is_monospaced),
            ink: self.ink.or(base.ink),
            shading: self.shading.or(base.shading),
            highlight: self.highlight.or(base.highlight),
            before: self.before.or(base.before),
            after: self.after.or(base.after),
            left: self.left.or(base.left),
            first_line: self.first_line.or(base.first_line),
            leading: self.leading.or(base.leading),
            align: self.align.or(base.align),
            is_compact: self.is_compact.or(base.is_compact),
            outline: self.outline.or(base.outline),
        }
    }
}

/// A colour by the attributes for its value, its name in the theme, and the changes to that.
fn paint(element: &Element<'_>, [value, theme, shade, tint]: [&str; 4]) -> Paint {
    if let Some(colour) = element.get(value).and_then(|digits| hexadecimal(&digits)) {
        return Paint::Solid(colour);
    }
    match element.get(theme).as_deref() {
        None => Paint::Automatic,
        Some(_) if element.get(shade).or_else(|| element.get(tint)).is_some() => Paint::Unknown,
        Some("background1" | "light1") => Paint::Solid([1.0; 3]),
        Some("text1" | "dark1") => Paint::Solid([0.0; 3]),
        Some(_) => Paint::Unknown,
    }
}

/// All styles of a document, each with what it inherits.
#[derive(Clone, Debug, Default)]
pub struct Styles {
    looks: BTreeMap<String, Look>,
    defaults: Look,
    paragraph: Look,
}

/// A style as it stands in the part.
#[derive(Clone, Default)]
struct Style {
    id: String,
    kind: String,
    base: String,
    is_default: bool,
    look: Look,
}

impl Styles {
    /// Reads the part of styles.
    pub fn of(text: &str) -> Self {
        let (mut styles, mut current) = (Vec::new(), None::<Style>);
        let (mut defaults, mut in_defaults, mut in_properties, mut in_condition) =
            (Look::default(), false, false, 0_usize);
        walk(text, |node| match node {
            Node::Open(element) => match element.name() {
                "style" => {
                    let get = |name: &str| element.get(name).unwrap_or_default();
                    let is_default = matches!(get("default").as_str(), "1" | "true" | "on");
                    let (id, kind) = (get("styleId"), get("type"));
                    current = Some(Style { id, kind, is_default, ..Style::default() });
                }
                "basedOn" => {
                    if let Some(style) = &mut current {
                        style.base = element.get("val").unwrap_or_default();
                    }
                }
                "docDefaults" => in_defaults = true,
                "tblStylePr" => in_condition += 1,
                "rPr" | "pPr" => in_properties = true,
                _ if in_properties && in_condition == 0 => match &mut current {
                    Some(style) => style.look.note(&element),
                    None if in_defaults => defaults.note(&element),
                    None => {}
                },
                _ => {}
            },
            Node::Close("style") => styles.extend(current.take()),
            Node::Close("docDefaults") => in_defaults = false,
            Node::Close("tblStylePr") => in_condition = in_condition.saturating_sub(1),
            Node::Close("rPr" | "pPr") => in_properties = false,
            _ => {}
        });
        Self::inherit(&styles, defaults)
    }

    fn inherit(styles: &[Style], defaults: Look) -> Self {
        // Nothing can refer to a style without an id.
        let usable = styles.iter().filter(|style| !style.id.is_empty());
        let by_id: BTreeMap<&str, &Style> = usable.map(|s| (s.id.as_str(), s)).collect();
        let mut all = Self { defaults, ..Self::default() };
        // Table styles colour rows and columns by conditions; their text is not judged.
        for style in styles.iter().filter(|style| style.kind != "table") {
            let (mut look, mut next) = (Look::default(), Some(style));
            for _ in 0..CHAIN_MAX {
                let Some(style) = next else { break };
                look = look.or(style.look);
                next = by_id.get(style.base.as_str()).copied();
            }
            if style.is_default && style.kind == "paragraph" {
                all.paragraph = look;
            }
            all.looks.insert(style.id.clone(), look);
        }
        all
    }

    /// The level that paragraphs of a style have as headings, from 1 on; 0 if they are none.
    pub fn level(&self, style: &str) -> u8 {
        let outline = self.looks.get(style).and_then(|look| look.outline);
        outline.filter(|outline| *outline < BODY_TEXT).map_or(0, |outline| outline + 1)
    }

    /// How a run is shown: what it says itself, then its style, then that of its paragraph.
    pub fn look(&self, own: Look, run: Option<&str>, paragraph: Option<&str>) -> Look {
        let of = |id: Option<&str>| id.and_then(|id| self.looks.get(id)).copied();
        let run = of(run).unwrap_or_default();
        let paragraph = of(paragraph).unwrap_or(self.paragraph);
        let mut look = own.or(run).or(paragraph).or(self.defaults);
        // Hiding is a switch: two styles that both turn it leave the text visible (§17.7.3).
        if own.is_hidden.is_none() && run.is_hidden == Some(true) {
            look.is_hidden = Some(paragraph.is_hidden != Some(true));
        }
        look
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STYLES: &str = "<styles><docDefaults><rPrDefault><rPr><sz val=\"2\"/></rPr></rPrDefault>\
        </docDefaults><style type=\"paragraph\" default=\"1\" styleId=\"N\"><rPr><sz val=\"20\"/></rPr>\
        </style><style type=\"character\" styleId=\"H\"><rPr><vanish/></rPr></style>\
        <style type=\"character\" styleId=\"H2\"><basedOn val=\"H\"/></style>\
        <style type=\"paragraph\" styleId=\"W\"><basedOn val=\"W\"/><rPr><color val=\"FFFFFF\"/></rPr>\
        <pPr><outlineLvl val=\"2\"/></pPr></style><style type=\"table\" styleId=\"T\"><rPr><vanish/></rPr></style></styles>";

    #[test]
    fn styles_hide_text_through_what_they_are_based_on() {
        let styles = Styles::of(STYLES);
        let plain = Look::default();
        assert_eq!(styles.look(plain, Some("H2"), None).is_hidden, Some(true));
        assert_eq!(styles.look(plain, Some("T"), None).is_hidden, None);
        assert_eq!(styles.look(plain, None, Some("W")).ink, Some(Paint::Solid([1.0; 3])));
        assert!(styles.look(plain, None, Some("W")).is_tiny());
        assert!(!styles.look(plain, None, None).is_tiny());
        assert_eq!(["N", "H2", "W", "?"].map(|style| styles.level(style)), [0, 0, 3, 0]);
        let shown = Look { is_hidden: Some(false), ..plain };
        assert_eq!(styles.look(shown, Some("H"), None).is_hidden, Some(false));
    }
}
