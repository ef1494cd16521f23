//! Takes a cell out of a shared or array formula, so that recalculation does not restore a replaced figure.

use std::collections::BTreeMap;

use super::values::Located;
use crate::fix::office::formula::moved;
use crate::fix::ooxml::edit::{Edits, escaped};
use crate::read::office::address::{Area, Cell};
use crate::read::ooxml::sheet::cursor::ValueType;
use crate::read::xml::Element;
use crate::report::Reason;

/// Most bytes of formulas that are written out for one sheet.
const EXPANDED_BYTES_MAX: usize = 32 << 20;

/// How a formula extends to other cells.
#[derive(Default)]
pub(super) enum Group {
    #[default]
    Single,
    /// The group's index. Only its first cell has the formula's text.
    Shared(String),
    /// An array formula or a data table. Its other cells have only values.
    Array(Area),
}

impl Group {
    pub(super) fn of(formula: &Element<'_>) -> Self {
        match (formula.get("si"), formula.get("ref").and_then(|range| Area::parse(&range))) {
            (Some(index), _) => Self::Shared(index.to_string()),
            (None, Some(area)) => Self::Array(area),
            (None, None) => Self::Single,
        }
    }
}

struct Array {
    area: Area,
    cell: usize,
    formula: usize,
    /// The first cell's result, as a formula element.
    constant: String,
}

/// The groups of one sheet, up to the current cell.
#[derive(Default)]
pub(super) struct Groups {
    /// Shared formulas that lost their first cell, by index.
    orphaned: BTreeMap<String, (Cell, String)>,
    /// The latest array that starts in each column. Arrays do not overlap.
    arrays: BTreeMap<u32, Array>,
    expanded_bytes: usize,
}

impl Groups {
    /// Called for every cell. One whose shared formula lost its first cell gets a formula of its own.
    pub(super) fn visit(&mut self, cell: &Located, edits: &mut Edits) {
        let (Some(formula), cursor) = (cell.formula, &cell.cursor) else { return };
        match &cell.group {
            Group::Shared(index) if self.expanded_bytes <= EXPANDED_BYTES_MAX => {
                if let Some((origin, text)) = self.orphaned.get(index) {
                    self.expanded_bytes += text.len();
                    edits.replace(formula, element(cell, &moved(text, *origin, cursor.at)));
                }
            }
            Group::Array(area) => {
                let is_number = cursor.value_type == ValueType::Number && !cursor.value.is_empty();
                let result = if is_number { cursor.value.clone() } else { quoted(&cursor.value) };
                let constant = element(cell, &result);
                let array = Array { area: *area, cell: cell.element, formula, constant };
                self.arrays.insert(area.columns.0, array);
            }
            _ => {}
        }
    }

    /// Makes a cell's result a constant. It stays a formula, because the calculation chain lists the cell.
    pub(super) fn freeze(&mut self, cell: &Located, constant: &str, edits: &mut Edits) {
        let at = cell.cursor.at;
        self.arrays.retain(|_, array| {
            if array.area.holds(at) {
                edits.replace(array.formula, std::mem::take(&mut array.constant));
                edits.attribute(array.cell, "cm", None);
            }
            !array.area.holds(at) && array.area.rows.1 >= at.0
        });
        let Some(formula) = cell.formula else { return };
        edits.replace(formula, element(cell, constant));
        if let Group::Shared(index) = &cell.group
            && !cell.cursor.formula.trim().is_empty()
        {
            self.orphaned.insert(index.clone(), (at, cell.cursor.formula.clone()));
        }
    }

    pub(super) fn finish(self) -> Result<(), Reason> {
        (self.expanded_bytes <= EXPANDED_BYTES_MAX).then_some(()).ok_or(Reason::TooLarge)
    }
}

/// A text as a formula spells it.
pub(super) fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}

fn element(cell: &Located, formula: &str) -> String {
    format!("<{0}f>{1}</{0}f>", cell.prefix, escaped(formula))
}
