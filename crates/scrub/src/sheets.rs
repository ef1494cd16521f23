//! The cells of a spreadsheet or of delimited text, for callers that import lists.

use std::collections::BTreeMap;

use crate::block::Block;
use crate::finding::Channel;
use crate::gather::Gathering;
use crate::kind::Kind;
use crate::plain::table::records;
use crate::scan::{Scan, Scanner, Sink as _, Site};
use crate::text::decode;

/// What a cell is counted as, besides its text.
const CELL_BYTES: usize = 64;

/// A visible sheet. Rows and columns are counted from 1, and empty ones are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Sheet {
    /// Its name; empty for delimited text.
    pub name: String,
    /// Its rows, by number.
    pub rows: BTreeMap<u32, SheetRow>,
}

/// A row of a [`Sheet`].
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct SheetRow {
    /// The values of its cells, by column.
    pub cells: BTreeMap<u32, String>,
    /// Whether it is hidden or filtered out.
    pub is_hidden: bool,
}

/// Why a file's cells cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SheetsError {
    /// It is neither a spreadsheet nor text.
    NotATable,
    /// It is damaged or encrypted, or past the scanner's limits.
    Unreadable,
    /// Its cells take more memory than allowed.
    TooLarge,
}

/// The cells that have been read, within a budget of bytes.
#[derive(Clone, Debug)]
pub(crate) struct Cells {
    sheets: Vec<Sheet>,
    /// `None` once the budget is exceeded.
    room: Option<usize>,
}

impl Cells {
    pub(crate) const fn new(bytes_max: usize) -> Self {
        Self { sheets: Vec::new(), room: Some(bytes_max) }
    }

    pub(crate) fn add(&mut self, block: &Block) {
        let Some(sheet) = block.sheet() else { return };
        for (place, text) in block.each() {
            let is_value = matches!(
                place.channel,
                Channel::Visible
                    | Channel::HiddenRow
                    | Channel::HiddenColumn
                    | Channel::WhiteText
                    | Channel::TinyText
                    | Channel::CoveredText
            );
            // A formula comes first, and is replaced by its result.
            if is_value && place.field == 0 && place.cell.0 > 0 {
                self.set(sheet, place.cell, text, place.channel == Channel::HiddenRow);
            }
        }
    }

    pub(crate) fn append(&mut self, more: Self) {
        self.room = more.room.and(self.room);
        for sheet in more.sheets {
            for (number, row) in sheet.rows {
                for (column, text) in row.cells {
                    self.set(&sheet.name, (number, column), &text, row.is_hidden);
                }
            }
        }
    }

    fn set(&mut self, sheet: &str, (row, column): (u32, u32), text: &str, is_hidden: bool) {
        self.room = self.room.and_then(|room| room.checked_sub(text.len() + CELL_BYTES));
        if self.room.is_none() {
            return;
        }
        let at = self.sheets.iter().rposition(|known| known.name == sheet).unwrap_or_else(|| {
            self.sheets.push(Sheet { name: sheet.to_owned(), rows: BTreeMap::new() });
            self.sheets.len() - 1
        });
        let row = self.sheets[at].rows.entry(row).or_default();
        row.is_hidden |= is_hidden;
        row.cells.insert(column, text.trim().to_owned());
    }

    fn finish(self) -> Result<Vec<Sheet>, SheetsError> {
        self.room.map(|_| self.sheets).ok_or(SheetsError::TooLarge)
    }
}

impl Scanner {
    /// The visible sheets of a workbook, or the one sheet of delimited text in any encoding. Their cells may take about
    /// `bytes_max` in memory.
    ///
    /// # Errors
    /// See [`SheetsError`]. A file is never read in part.
    pub fn sheets(
        &self,
        name: &str,
        bytes: &[u8],
        bytes_max: usize,
    ) -> Result<Vec<Sheet>, SheetsError> {
        match Kind::of(bytes) {
            Kind::Empty | Kind::Text | Kind::Eml => delimited(bytes, bytes_max),
            // The reader finds out whether a container is a workbook.
            Kind::Zip | Kind::Xlsx | Kind::OpenDocument | Kind::Ole => {
                let mut scan = Scan::new(self);
                scan.shown = Some(Gathering::of_cells(bytes_max));
                scan.file(&Site::outermost(name), bytes);
                if scan.lacks_content() {
                    return Err(SheetsError::Unreadable);
                }
                scan.shown.and_then(Gathering::into_cells).map_or(Ok(Vec::new()), Cells::finish)
            }
            _ => Err(SheetsError::NotATable),
        }
    }
}

fn delimited(bytes: &[u8], bytes_max: usize) -> Result<Vec<Sheet>, SheetsError> {
    let mut cells = Cells::new(bytes_max);
    records(&decode(bytes).0, |place, text| {
        cells.set("", place, text, false);
        cells.room.is_some()
    });
    cells.finish()
}
