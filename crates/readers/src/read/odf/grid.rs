//! Follows the sheets, rows and cells of an OpenDocument spreadsheet. Tables of charts inside it do not count.

use super::story::repeats;
use crate::read::office::address::Area;
use crate::read::xml::Element;

/// What an element is in its sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Sheet,
    Columns,
    Rows,
    Cells,
}

#[derive(Default)]
pub struct Grid {
    /// The open sheet, counted from 0.
    pub sheet: Option<usize>,
    /// What the last element spans, since one may be repeated.
    pub area: Area,
    is_spreadsheet: bool,
    sheets: usize,
    tables: usize,
}

impl Grid {
    pub fn open(&mut self, element: &Element<'_>) -> Option<Part> {
        let name = element.name();
        self.is_spreadsheet |= name == "spreadsheet" && self.tables == 0;
        self.tables += usize::from(name == "table");
        if !self.is_spreadsheet || self.tables != 1 {
            return None;
        }
        let after = |(_, last): (u32, u32), count: &str| {
            (last.saturating_add(1), last.saturating_add(repeats(element, count).max(1)))
        };
        match name {
            "table" => {
                (self.sheet, self.area) = (Some(self.sheets), Area::default());
                self.sheets += 1;
                Some(Part::Sheet)
            }
            "table-row" => {
                self.area =
                    Area { rows: after(self.area.rows, "number-rows-repeated"), columns: (0, 0) };
                Some(Part::Rows)
            }
            "table-column" | "table-cell" | "covered-table-cell" => {
                self.area.columns = after(self.area.columns, "number-columns-repeated");
                Some(if name == "table-column" { Part::Columns } else { Part::Cells })
            }
            _ => None,
        }
    }

    /// Returns whether a sheet ends.
    pub fn close(&mut self, name: &str) -> bool {
        self.is_spreadsheet &= name != "spreadsheet" || self.tables > 0;
        if name != "table" {
            return false;
        }
        self.tables = self.tables.saturating_sub(1);
        self.tables == 0 && self.sheet.take().is_some()
    }
}
