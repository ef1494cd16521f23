//! Conditional formats that black cells out. Such a rule stops working when the cells that it reads are removed, so
//! they stay even with `--hidden remove`, and the scan of the copy reports them.

use std::collections::BTreeSet;

use super::ooxml::edit::{Step, steps};
use crate::read::office::cover::{BLACK, WHITE, hexadecimal};
use crate::read::pdf::state::{Colour, UNREADABLE, distance};
use crate::read::xml::Element;
use crate::report::Reason;

/// What a format says of a cell; black on white where it says nothing.
#[derive(Clone, Copy)]
struct Look {
    text: Option<Colour>,
    fill: Option<Colour>,
    shows_nothing: bool,
}

impl Look {
    const PLAIN: Self = Self { text: Some(BLACK), fill: Some(WHITE), shows_nothing: false };

    fn conceals(self) -> bool {
        let is_near = |(text, fill)| f64::from(distance(text, fill)) <= UNREADABLE;
        self.shows_nothing || self.text.zip(self.fill).is_some_and(is_near)
    }
}

/// The formulas of a worksheet's rules that conceal, by the formats in `styles`.
pub(super) fn formulas(sheet: &str, styles: &str) -> Result<Vec<String>, Reason> {
    let mut formulas: Vec<String> = Vec::new();
    if !sheet.contains("cfRule") {
        return Ok(formulas);
    }
    let (mut formats, mut look, mut rule) = (Vec::new(), Look::PLAIN, Vec::new());
    steps(styles, |step| match step {
        Step::Open(element, _) => differential(element, &mut look),
        Step::Close("dxf", _) => formats.push(look),
        _ => {}
    })?;
    steps(sheet, |step| match step {
        Step::Open(element, _) => match element.name() {
            // A rule names its format, or holds it.
            "cfRule" => {
                let named =
                    element.get("dxfId").and_then(|id| formats.get(id.parse::<usize>().ok()?));
                (look, rule) = (named.copied().unwrap_or(Look::PLAIN), Vec::new());
            }
            "formula" | "f" => rule.push(String::new()),
            _ => differential(element, &mut look),
        },
        Step::Text(text) => rule.last_mut().into_iter().for_each(|last| last.push_str(&text)),
        Step::Close("cfRule", _) if look.conceals() => formulas.append(&mut rule),
        Step::Close(..) => {}
    })?;
    Ok(formulas)
}

/// Takes in an element of a differential format (ISO/IEC 29500-1 §18.8.14).
fn differential(element: &Element<'_>, look: &mut Look) {
    let colour = || match (element.get("theme").as_deref(), element.get("indexed").as_deref()) {
        (Some("0"), _) | (_, Some("1" | "9" | "65")) => Some(WHITE),
        (Some("1"), _) | (_, Some("0" | "8")) => Some(BLACK),
        _ => hexadecimal(&element.get("rgb")?),
    };
    match element.name() {
        "dxf" => *look = Look::PLAIN,
        "color" => look.text = colour().or(look.text),
        "fgColor" | "bgColor" => look.fill = colour().or(look.fill),
        "numFmt" => {
            let code = element.get("formatCode").unwrap_or_default();
            look.shows_nothing = code.starts_with(";;")
                || code.starts_with(['"', '*']) && !code.contains(['0', '#', '@']);
        }
        _ => {}
    }
}

/// Whether an OpenDocument has a formula that applies a concealing cell style.
pub(super) fn is_in_open_document(content: &str, styles: &str) -> Result<bool, Reason> {
    let (mut concealing, mut applied) = (BTreeSet::new(), BTreeSet::new());
    for text in [styles, content].into_iter().filter(|text| !text.is_empty()) {
        let (mut names, mut look) = (Vec::new(), Look::PLAIN);
        steps(text, |step| match step {
            Step::Open(element, _) => {
                let colour = |name: &str| hexadecimal(&element.get(name)?);
                match element.name() {
                    "style" => {
                        names = Vec::from_iter(
                            ["name", "display-name"].iter().filter_map(|it| element.get(it)),
                        );
                        look = Look::PLAIN;
                    }
                    "table-cell-properties" => look.fill = colour("background-color").or(look.fill),
                    "text-properties" => look.text = colour("color").or(look.text),
                    "map" | "condition" => applied.extend(element.get("apply-style-name")),
                    _ => {}
                }
            }
            Step::Close("style", _) if look.conceals() => concealing.extend(names.drain(..)),
            _ => {}
        })?;
    }
    Ok(!concealing.is_disjoint(&applied))
}
