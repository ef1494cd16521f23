//! How a worksheet is displayed. The reader and the fixer share this, so they agree on what a cell shows.

pub mod colours;
pub mod cursor;
mod drawing;
pub mod margins;
pub mod numbers;
pub mod pivots;
pub mod surface;

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::cell_styles::CellStyles;
use crate::read::pdf::state::Colour;
use crate::read::xml::{Node, is_on, walk};
use colours::Colours;
use cursor::{Cursor, ValueType};
use numbers::NumberFormat;

/// What all sheets of a workbook share.
#[derive(Default)]
pub struct Resources {
    pub colours: Colours,
    pub styles: CellStyles,
    pub strings: Vec<String>,
    /// The colours of the runs of rich shared strings.
    run_colours: BTreeMap<usize, Vec<Colour>>,
    /// Whether dates count from 1904 instead of 1900.
    pub is_1904: bool,
    /// Whether numbers are needed as they are displayed.
    pub is_displayed: bool,
}

impl Resources {
    pub fn new(workbook: &str, theme: &str, styles: &str) -> Self {
        let mut is_1904 = false;
        walk(workbook, |node| {
            if let Node::Open(element) = node
                && element.name() == "workbookPr"
            {
                is_1904 |= element.get("date1904").is_some_and(|value| is_on(Some(&value)));
            }
        });
        let colours = Colours::new(theme, styles);
        Self { styles: CellStyles::new(styles, &colours), colours, is_1904, ..Self::default() }
    }

    /// Reads the shared strings, and passes all else to `other`, phonetic guides included. Returns whether the part is
    /// well-formed.
    pub fn read_strings(&mut self, text: &str, mut other: impl FnMut(Node<'_>)) -> bool {
        let (mut current, mut is_text, mut is_guide) = (String::new(), false, false);
        walk(text, |node| match node {
            Node::Open(element) => {
                is_guide |= element.name() == "rPh";
                is_text = element.name() == "t" && !is_guide;
                if element.name() == "color" {
                    let colours = self.run_colours.entry(self.strings.len()).or_default();
                    colours.extend(self.colours.of_cell(&element));
                }
                other(Node::Open(element));
            }
            Node::Close("t") => is_text = false,
            Node::Close("rPh") => is_guide = false,
            Node::Close("si") => self.strings.push(std::mem::take(&mut current)),
            Node::Text(text) if is_text => current.push_str(&text),
            node => other(node),
        })
    }

    /// The index of a cell's shared string.
    pub fn string_of(&self, cell: &Cursor) -> Option<usize> {
        if cell.value_type != ValueType::Shared {
            return None;
        }
        cell.value.trim().parse::<usize>().ok().filter(|at| *at < self.strings.len())
    }

    /// The value of a cell as the scanner reads it.
    pub fn shown<'c>(&'c self, cell: &'c Cursor) -> Cow<'c, str> {
        if let Some(at) = self.string_of(cell) {
            return Cow::Borrowed(&self.strings[at]);
        }
        match cell.value_type {
            _ if cell.value.is_empty() => Cow::Borrowed(&cell.inline),
            ValueType::Number => self.styles.of(cell.format).number.show(&cell.value, self.is_1904),
            ValueType::Date => Cow::Borrowed(numbers::without_midnight(&cell.value)),
            _ => Cow::Borrowed(&cell.value),
        }
    }

    /// A number in its cell's format, if that is needed. Dates and masks are already read as they are displayed.
    pub fn displayed(&self, cell: &Cursor) -> Option<String> {
        let format = self.styles.of(cell.format);
        let is_plain = cell.value_type == ValueType::Number && format.number == NumberFormat::Plain;
        if !self.is_displayed || !is_plain {
            return None;
        }
        // Without a format, a spreadsheet shows ten digits of a fraction.
        let general = || {
            let is_long = cell.value.len() > 11;
            let number =
                cell.value.parse::<f64>().ok().filter(|it| is_long && it.fract() != 0.0)?;
            Some(format!("{number:.9e}").parse::<f64>().ok()?.to_string())
        };
        format.code.as_ref().and_then(|code| numbers::displayed(&cell.value, code)).or_else(general)
    }

    /// The colours that override a cell's font.
    fn run_colours<'c>(&'c self, cell: &'c Cursor) -> &'c [Colour] {
        let shared = self.string_of(cell).and_then(|at| self.run_colours.get(&at));
        shared.unwrap_or(&cell.colours)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_strings_join_their_runs() {
        let text = "<sst><si><t>a</t><rPh><t>x</t></rPh></si><si><r><t>b</t></r><r><t>c&amp;</t></r></si></sst>";
        let mut resources = Resources::default();
        assert!(resources.read_strings(text, |_| {}));
        assert_eq!(resources.strings, ["a", "bc&"]);
        assert!(!resources.read_strings("<sst><si><t>a</t></si><si><t>b</x", |_| {}));
    }
}
