//! Follows the rows and cells of a worksheet, which may give their address or follow the previous one.

use super::colours::Colours;
use crate::read::office::address::{Cell, cell_of};
use crate::read::pdf::state::Colour;
use crate::read::xml::{Element, Node, walk};

/// The type of a cell's value (ISO/IEC 29500-1 §18.18.11).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ValueType {
    #[default]
    Number,
    Date,
    Shared,
    Text,
    /// A boolean or an error.
    Other,
}

/// Which text of a cell is open.
#[derive(Clone, Copy, Default)]
enum Slot {
    #[default]
    None,
    Value,
    Formula,
    Inline,
}

/// The current cell. Its content is complete when its element closes.
#[derive(Default)]
pub struct Cursor {
    pub at: Cell,
    pub is_in_cell: bool,
    pub format: usize,
    pub value_type: ValueType,
    pub value: String,
    pub formula: String,
    pub inline: String,
    /// Colours of the runs of an inline string.
    pub(super) colours: Vec<Colour>,
    has_formula: bool,
    slot: Slot,
}

impl Cursor {
    /// Takes an element that opens. `other` gets the attributes of a cell that are not understood.
    pub fn open(
        &mut self,
        element: &Element<'_>,
        colours: &Colours,
        other: impl FnMut(&str, &str),
    ) {
        match element.name() {
            "c" => self.open_cell(element, other),
            "row" => {
                let row = element.get("r").and_then(|row| row.parse().ok());
                self.at = (row.unwrap_or(self.at.0.saturating_add(1)), 0);
            }
            _ if !self.is_in_cell => {}
            "v" => self.slot = Slot::Value,
            "t" => self.slot = Slot::Inline,
            "f" => (self.slot, self.has_formula) = (Slot::Formula, true),
            "color" => self.colours.extend(colours.of_cell(element)),
            _ => {}
        }
    }

    fn open_cell(&mut self, element: &Element<'_>, mut other: impl FnMut(&str, &str)) {
        self.at.1 = self.at.1.saturating_add(1);
        (self.is_in_cell, self.has_formula) = (true, false);
        (self.format, self.value_type) = (0, ValueType::Number);
        for (name, value) in element.attributes() {
            match (name, &*value) {
                ("r", address) => match cell_of(address) {
                    Some((_, column)) => self.at.1 = column,
                    None => other(name, address),
                },
                ("s", index) => match index.parse::<usize>() {
                    Ok(format) => self.format = format,
                    Err(_) => other(name, index),
                },
                ("t", "n") => {}
                ("t", "d") => self.value_type = ValueType::Date,
                ("t", "s") => self.value_type = ValueType::Shared,
                ("t", "str" | "inlineStr") => self.value_type = ValueType::Text,
                ("t", "b" | "e") => self.value_type = ValueType::Other,
                (name, value) => other(name, value),
            }
        }
        self.value.clear();
        self.formula.clear();
        self.inline.clear();
        self.colours.clear();
    }

    /// Takes a piece of text. Returns whether it belongs to the cell.
    pub fn text(&mut self, text: &str) -> bool {
        match self.slot {
            Slot::Value => self.value.push_str(text),
            Slot::Formula => self.formula.push_str(text),
            Slot::Inline => self.inline.push_str(text),
            Slot::None => return false,
        }
        true
    }

    /// Takes an element that closes. Returns whether it completes a cell with content.
    pub fn close(&mut self, name: &str) -> bool {
        self.slot = Slot::None;
        name == "c"
            && std::mem::take(&mut self.is_in_cell)
            && (self.has_formula || !self.value.is_empty() || !self.inline.is_empty())
    }

    /// Whether a formula's result is stored. An empty string is a result.
    pub fn has_result(&self) -> bool {
        !self.value.is_empty() || self.value_type == ValueType::Text
    }
}

/// Visits every cell of a worksheet that has content.
pub fn each_cell(sheet: &str, colours: &Colours, mut visit: impl FnMut(&Cursor)) {
    let mut cursor = Cursor::default();
    walk(sheet, |node| match node {
        Node::Open(element) => cursor.open(&element, colours, |_, _| {}),
        Node::Text(text) => _ = cursor.text(&text),
        Node::Close(name) => {
            if cursor.close(name) {
                visit(&cursor);
            }
        }
        Node::Comment(_) => {}
    });
}
