//! Styles of an OpenDocument, as far as they decide what can be seen.

use std::collections::BTreeMap;

use crate::read::office::cover::{OPAQUE, hexadecimal};
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, walk};

/// Text smaller than this, in points, cannot be read.
const TINY_POINTS: f64 = 4.0;

/// Parent styles that are followed.
const PARENTS_MAX: usize = 16;

/// The attributes of a style's property elements, by name without prefix.
type Properties = BTreeMap<String, String>;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Fill {
    #[default]
    Unset,
    Clear,
    Translucent,
    /// Without a colour it is a gradient or an image.
    Opaque(Option<Colour>),
}

/// A style with what it inherits. Lengths are in points; alignments go from 0 at the start to 1 at the end.
#[derive(Clone, Debug, Default)]
pub struct Look {
    /// Whether its text, sheet or slide is hidden.
    pub is_hidden: bool,
    /// `Some(None)` is the automatic colour.
    pub(super) colour: Option<Option<Colour>>,
    pub(super) highlight: Option<Colour>,
    pub(super) fill: Fill,
    pub(super) points: Option<f64>,
    pub(super) horizontal: Option<f64>,
    pub(super) vertical: Option<f64>,
    pub(super) wraps: bool,
    /// The width of a column, or the height of a row.
    pub(super) size: Option<f64>,
    /// Space above and below a paragraph, and its line spacing as a factor.
    pub(super) spacing: (f64, f64),
    pub(super) line_height: Option<f64>,
    pub(super) breaks_page: bool,
    /// How a shape in a text is placed: behind it, with the text around it, aligned, and from what its coordinates count.
    pub(super) is_behind: bool,
    pub(super) displaces_text: bool,
    pub(super) position: Option<f64>,
    pub(super) relative_to: (String, String),
    /// What is cropped from the left, top, right and bottom of an image.
    pub(super) clip: [f64; 4],
}

impl Look {
    pub(super) fn is_tiny(&self) -> bool {
        self.points.is_some_and(|points| points < TINY_POINTS)
    }

    /// From a style's properties, followed by those of its ancestors.
    fn new(chain: &[&Properties]) -> Self {
        let get = |name: &str| chain.iter().find_map(|style| style.get(name)).map(String::as_str);
        let length = |name: &str| get(name).and_then(points);
        let share = |name: &str| Some(get(name)?.strip_suffix('%')?.parse::<f64>().ok()? / 100.0);
        let alignment = |name: &str| match get(name)? {
            "start" | "left" | "top" | "justify" => Some(0.0),
            "center" | "middle" => Some(0.5),
            "end" | "right" | "bottom" => Some(1.0),
            _ => None,
        };
        let colour = chain.iter().find_map(|style| match style.get("use-window-font-color") {
            Some(automatic) if automatic == "true" => Some(None),
            _ => style.get("color").map(|colour| hexadecimal(colour)),
        });
        let fill = match (get("fill"), get("background-color")) {
            (None | Some("none"), Some(colour)) if colour != "transparent" => {
                Fill::Opaque(hexadecimal(colour))
            }
            (Some("none"), _) | (None, Some(_)) => Fill::Clear,
            (Some("solid"), _) => Fill::Opaque(get("fill-color").and_then(hexadecimal)),
            (Some(_), _) => Fill::Opaque(None),
            (None, None) => {
                get("fill-color").map_or(Fill::Unset, |it| Fill::Opaque(hexadecimal(it)))
            }
        };
        let opacity = share("opacity").or(share("background-transparency").map(|it| 1.0 - it));
        let clip =
            get("clip").unwrap_or_default().trim_start_matches("rect(").trim_end_matches(')');
        let mut clip = clip.split([',', ' ']).filter(|it| !it.is_empty()).map(points);
        let [top, right, bottom, left] = [(); 4].map(|()| clip.next().flatten().unwrap_or(0.0));
        let owned = |name: &str| get(name).unwrap_or_default().to_owned();
        Self {
            is_hidden: get("text-display") == Some("none")
                || get("display") == Some("false")
                || get("visibility") == Some("hidden"),
            colour,
            highlight: get("text-background-color").and_then(hexadecimal),
            fill: match fill {
                Fill::Opaque(_) if opacity.is_some_and(|it| it < OPAQUE) => Fill::Translucent,
                fill => fill,
            },
            points: length("font-size"),
            horizontal: alignment("text-align"),
            vertical: alignment("vertical-align").or(alignment("textarea-vertical-align")),
            wraps: get("wrap-option") == Some("wrap"),
            size: length("column-width").or(length("row-height")),
            spacing: (length("margin-top").unwrap_or(0.0), length("margin-bottom").unwrap_or(0.0)),
            line_height: share("line-height"),
            breaks_page: get("break-before") == Some("page"),
            is_behind: get("run-through") == Some("background"),
            displaces_text: get("wrap").is_some_and(|it| it != "run-through"),
            position: alignment("horizontal-pos"),
            relative_to: (owned("horizontal-rel"), owned("vertical-rel")),
            clip: [left, top, right, bottom],
        }
    }
}

/// A length in points.
pub(super) fn points(length: &str) -> Option<f64> {
    let units = [
        ("pt", 1.0),
        ("in", 72.0),
        ("cm", 72.0 / 2.54),
        ("mm", 7.2 / 2.54),
        ("pc", 12.0),
        ("px", 0.75),
    ];
    let (number, factor) =
        units.iter().find_map(|(unit, by)| Some((length.strip_suffix(unit)?, by)))?;
    number.parse::<f64>().ok().filter(|number| number.is_finite()).map(|number| number * factor)
}

#[derive(Default)]
pub struct Styles {
    /// By name, then by family.
    looks: BTreeMap<String, BTreeMap<String, Look>>,
    plain: Look,
    /// For each master page: its style, and whether anything is drawn on it.
    pub(super) masters: BTreeMap<String, (String, bool)>,
    /// The left and top margin of a page, and the width between its margins.
    pub(super) page: Option<[f64; 3]>,
    /// Whether a page or section has several columns.
    pub(super) has_columns: bool,
}

impl Styles {
    /// Reads the styles of some parts; a later one overrides an earlier one.
    pub fn new(parts: &[&str]) -> Self {
        let mut styles = Self::default();
        let mut all = BTreeMap::<(String, String), Properties>::new();
        let (mut style, mut master) = (None::<((String, String), Properties)>, None::<String>);
        for text in parts {
            walk(text, |node| match node {
                Node::Open(element) => {
                    let get = |name: &str| element.get(name).unwrap_or_default();
                    match element.name() {
                        "style" => {
                            let parent = element
                                .get("parent-style-name")
                                .map(|it| ("parent".to_owned(), it));
                            style =
                                Some(((get("name"), get("family")), Properties::from_iter(parent)));
                        }
                        "page-layout-properties" => styles.page = styles.page.or(page(&element)),
                        "columns" => {
                            styles.has_columns |=
                                get("column-count").parse::<u32>().is_ok_and(|it| it > 1);
                        }
                        "master-page" => {
                            styles.masters.insert(get("name"), (get("style-name"), false));
                            master = element.get("name");
                        }
                        "image" | "rect" | "custom-shape" | "polygon" | "path" => {
                            let known =
                                master.as_ref().and_then(|name| styles.masters.get_mut(name));
                            known.into_iter().for_each(|known| known.1 = true);
                        }
                        _ => style.iter_mut().for_each(|(_, properties)| add(properties, &element)),
                    }
                }
                Node::Close("style") => all.extend(style.take()),
                Node::Close("master-page") => master = None,
                _ => {}
            });
        }
        for ((name, family), properties) in all.iter().filter(|((name, _), _)| !name.is_empty()) {
            let chain = std::iter::successors(Some(properties), |style| {
                all.get(&(style.get("parent")?.clone(), family.clone()))
            });
            let look = Look::new(&chain.take(PARENTS_MAX).collect::<Vec<_>>());
            styles.looks.entry(name.clone()).or_default().insert(family.clone(), look);
        }
        styles
    }

    /// The style that an element names.
    pub fn of(&self, element: &Element<'_>) -> &Look {
        let family = match element.name() {
            "p" | "h" => "paragraph",
            "span" | "a" => "text",
            "page" | "master-page" => "drawing-page",
            name @ ("section" | "table" | "table-row" | "table-column" | "table-cell") => name,
            _ => "graphic",
        };
        element.get("style-name").map_or(&self.plain, |name| self.named(&name, family))
    }

    pub(super) fn named(&self, name: &str, family: &str) -> &Look {
        let families = self.looks.get(name);
        let find = |family: &str| families.and_then(|families| families.get(family));
        find(family).or_else(|| find("presentation")).or_else(|| find("")).unwrap_or(&self.plain)
    }
}

fn add(properties: &mut Properties, element: &Element<'_>) {
    let Some(kind) = element.name().strip_suffix("-properties") else { return };
    for (name, value) in element.attributes() {
        // These mean something else for text than for what is around it.
        let is_of_text =
            kind == "text" && matches!(name, "background-color" | "display" | "opacity");
        let name = if is_of_text { format!("text-{name}") } else { name.to_owned() };
        properties.insert(name, value.into_owned());
    }
}

fn page(element: &Element<'_>) -> Option<[f64; 3]> {
    let length = |name: &str| points(&element.get(name)?);
    let [left, top, right] =
        ["margin-left", "margin-top", "margin-right"].map(|it| length(it).unwrap_or(0.0));
    Some([left, top, length("page-width")? - left - right])
}
