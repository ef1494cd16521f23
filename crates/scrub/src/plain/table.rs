//! Delimited text (RFC 4180), with commas, semicolons, tabs or bars between the fields.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use crate::anonymize::Columns;
use crate::detect::columns::label::{self, meaning, spoken};
use crate::detect::columns::{self, Break, COLUMNS_MAX, Cell, Grid, Row, TITLE_ROWS_MAX};
use crate::scan::Scanner;
use crate::search::Hit;

const DELIMITERS: [u8; 4] = *b",;\t|";

/// Records after a header that have to fit it.
const RECORDS_TO_TELL: usize = 3;

/// Most bytes of a quoted field. A quotation mark that is not closed by then is an ordinary character.
const QUOTED_BYTES_MAX: usize = 8 << 10;

/// How a table is laid out.
#[derive(Clone, Debug)]
pub(super) struct Table {
    delimiter: u8,
    headers: Vec<String>,
}

/// The cells in a window of a table, in order. Those of title rows have no column.
pub(super) struct Cells(Vec<(Range<usize>, Option<u32>)>);

impl Table {
    /// Recognizes a table by its first lines. Titles, empty lines and Excel's `sep=` line may precede
    /// the header.
    pub(super) fn of(head: &str) -> Option<Self> {
        let head = with_line_feeds(head);
        let head = head.trim_start_matches('\u{feff}');
        let declared = declared_delimiter(head);
        let (mut start, mut first) = (0, None);
        for (index, line) in head.split_inclusive('\n').take(TITLE_ROWS_MAX).enumerate() {
            let count = |delimiter: &u8| memchr::memchr_iter(*delimiter, line.as_bytes()).count();
            let delimiter = declared.or_else(|| DELIMITERS.into_iter().max_by_key(count))?;
            let is_top = index == usize::from(declared.is_some());
            let may_be = count(&delimiter) > 0 && (is_top || !line.starts_with("  "));
            match may_be.then(|| Self::at(&head[start..], delimiter)).flatten() {
                Some((table, 2..)) => return Some(table),
                Some((table, known)) if first.is_none() && (is_top || known == 1) => {
                    first = Some(table);
                }
                _ => {}
            }
            start += line.len();
        }
        first
    }

    /// The table whose header starts a text, with the number of its well-known headers.
    fn at(text: &str, delimiter: u8) -> Option<(Self, usize)> {
        let mut rows = Rows { text, next: 0, end: text.len(), delimiter };
        let header = rows.next().filter(|row| row.cells.len() >= 2 && row.width <= COLUMNS_MAX)?;
        let labels = || header.cells.iter().map(|cell| &text[cell.range.clone()]);
        let known = labels().filter(|label| meaning(label).is_some()).count();
        let is_label =
            |text: &str| text.chars().count() <= label::CHARS_MAX && label::is_wordy(text);
        if known < 2 && !labels().all(is_label) {
            return None;
        }
        let mut rest = rows.take(RECORDS_TO_TELL);
        let fits = |row: &Row| row.width == header.width || known >= 2 && row.width >= 2;
        // One record that fits well-known headers is enough: other text may follow it.
        let is_table = rest.next().is_some_and(|first| {
            known >= 2 && first.width == header.width || fits(&first) && rest.all(|row| fits(&row))
        });
        let mut headers = vec![String::new(); header.width];
        for cell in &header.cells {
            headers[cell.column as usize] = text[cell.range.clone()].to_owned();
        }
        is_table.then_some((Self { delimiter, headers }, known))
    }

    /// Reads the records that begin in `core`, and adds what their headers reveal to the sorted
    /// `hits`. The first window of a file holds the header itself.
    pub(super) fn read(
        &self,
        scanner: &Scanner,
        text: &str,
        core: &Range<usize>,
        is_first: bool,
        hits: &mut Vec<Hit>,
    ) -> Cells {
        let text = with_line_feeds(text);
        let text: &str = &text;
        let mut grid = Grid::new(scanner, text);
        if !is_first {
            grid.set_headers(
                (0..).zip(self.headers.iter().map(String::as_str)),
                self.headers.len(),
            );
        }
        let next = text.len() - text[core.start..].trim_start_matches('\u{feff}').len();
        let mut cells = Vec::new();
        let rows = Rows { text, next, end: core.end, delimiter: self.delimiter }.inspect(|row| {
            let column = |cell: &Cell| (row.width == self.headers.len()).then_some(cell.column);
            let own = row.cells.iter().filter(|cell| cell.range.start < core.end);
            cells.extend(own.map(|cell| (cell.range.clone(), column(cell))));
        });
        let mut more = grid.hits(rows);
        more.retain(|hit| core.contains(&hit.start));
        columns::merge(scanner, hits, more);
        Cells(cells)
    }

    /// The cells of a window by their columns. `file` is the name of the table.
    pub(super) fn columns(&self, cells: &Cells, file: &str) -> Columns {
        let mut own = vec![Vec::new(); self.headers.len()];
        for (range, column) in &cells.0 {
            if let Some(column) = column.and_then(|at| own.get_mut(at as usize)) {
                column.push(range.clone());
            }
        }
        let mut columns = Columns::default();
        for (header, cells) in self.headers.iter().zip(own) {
            columns.add(format!("{header} ({file})"), cells);
        }
        columns
    }

    /// The header of the column that a byte of the window is in.
    pub(super) fn header(&self, cells: &Cells, at: usize) -> Option<String> {
        let index = cells.0.partition_point(|(range, _)| range.start <= at).checked_sub(1)?;
        let (range, column) = &cells.0[index];
        let header = self.headers.get(column.filter(|_| at < range.end)? as usize)?;
        (!header.is_empty()).then(|| spoken(header))
    }
}

impl Cells {
    /// The text with tabs in place of everything between the cells, so that offsets stay the same.
    pub(super) fn separated(&self, text: &str) -> String {
        let mut separated = String::with_capacity(text.len());
        for (range, _) in &self.0 {
            separated.extend(std::iter::repeat_n('\t', range.start - separated.len()));
            separated.push_str(&text[range.clone()]);
        }
        separated
    }
}

/// The delimiter that Excel's `sep=` line names.
fn declared_delimiter(text: &str) -> Option<u8> {
    match text.lines().next()?.trim_matches('"').as_bytes() {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', delimiter] => Some(*delimiter),
        _ => None,
    }
}

/// Passes each cell that is not empty to `take`, with its row and column, until `take` returns false.
pub(crate) fn records(text: &str, mut take: impl FnMut((u32, u32), &str) -> bool) {
    let text = with_line_feeds(text);
    let text = text.trim_start_matches('\u{feff}');
    let declared = declared_delimiter(text);
    let delimiter = declared.unwrap_or_else(|| likely_delimiter(text));
    let next = declared.map_or(0, |_| text.find('\n').map_or(text.len(), |end| end + 1));
    let (mut number, mut end) = (1_u32, 0);
    for row in (Rows { text, next, end: text.len(), delimiter }) {
        for Cell { column, range } in row.cells {
            // A line break within a cell does not start a row.
            let breaks = memchr::memchr_iter(b'\n', &text.as_bytes()[end..range.start]).count();
            number = number.saturating_add(u32::try_from(breaks).unwrap_or(u32::MAX));
            end = range.end;
            if !take((number, column + 1), &text[range].replace("\"\"", "\"")) {
                return;
            }
        }
    }
}

/// The delimiter that splits most of the first records into the same number of fields.
fn likely_delimiter(text: &str) -> u8 {
    let text = &text[..text.floor_char_boundary(64 << 10)];
    let fit = |delimiter: &u8| {
        let mut widths: BTreeMap<usize, usize> = BTreeMap::new();
        let rows = Rows { text, next: 0, end: text.len(), delimiter: *delimiter };
        for row in rows.filter(|row| row.width > 1) {
            *widths.entry(row.width).or_default() += 1;
        }
        // Of equal ones the last counts: names contain commas more often than the others.
        widths.into_values().max()
    };
    DELIMITERS.into_iter().max_by_key(fit).unwrap_or(b',')
}

/// A text whose lines end in carriage returns, with line feeds in their place. Offsets stay the same.
fn with_line_feeds(text: &str) -> Cow<'_, str> {
    let count = |byte: u8| memchr::memchr_iter(byte, text.as_bytes()).count();
    let has_only_returns = count(b'\r') > 2 * count(b'\n');
    if has_only_returns { Cow::Owned(text.replace('\r', "\n")) } else { Cow::Borrowed(text) }
}

/// The records that begin before `end` and are not empty.
struct Rows<'t> {
    text: &'t str,
    next: usize,
    end: usize,
    delimiter: u8,
}

impl Iterator for Rows<'_> {
    type Item = Row;

    fn next(&mut self) -> Option<Row> {
        let mut row = Row { cells: Vec::new(), after: Break::None, width: 0 };
        while self.next < self.end {
            loop {
                let (range, end) = self.quoted().unwrap_or_else(|| self.plain());
                let field = &self.text[range.clone()];
                let start = range.end - field.trim_start().len();
                let range = start..start + field.trim().len();
                if !range.is_empty() {
                    // A window has far fewer than 2^32 fields.
                    row.cells.push(Cell { column: row.width as u32, range });
                }
                row.width += 1;
                self.next = end + 1;
                if self.text.as_bytes().get(end) != Some(&self.delimiter) {
                    break;
                }
            }
            if !row.cells.is_empty() {
                return Some(row);
            }
            (row.after, row.width) = (Break::Gap, 0);
        }
        None
    }
}

impl Rows<'_> {
    /// The next field's content, and the position of the delimiter or line feed that ends it.
    fn plain(&self) -> (Range<usize>, usize) {
        let rest = &self.text.as_bytes()[self.next..];
        let end = self.next + memchr::memchr2(self.delimiter, b'\n', rest).unwrap_or(rest.len());
        (self.next..end, end)
    }

    /// As [`Self::plain`], if the field is in quotation marks. It may then span lines.
    fn quoted(&self) -> Option<(Range<usize>, usize)> {
        let bytes = self.text.as_bytes();
        let skip = |from: usize| {
            let is_blank = |byte: &&u8| matches!(**byte, b' ' | b'\r') && **byte != self.delimiter;
            from + bytes[from..].iter().take_while(is_blank).count()
        };
        let opening = skip(self.next);
        if bytes.get(opening) != Some(&b'"') {
            return None;
        }
        let limit = bytes.len().min(opening + QUOTED_BYTES_MAX);
        let mut closing = opening + 1;
        loop {
            closing += memchr::memchr(b'"', bytes.get(closing..limit)?)?;
            if bytes.get(closing + 1) != Some(&b'"') {
                break;
            }
            closing += 2;
        }
        let end = skip(closing + 1);
        let is_end = bytes.get(end).is_none_or(|byte| [self.delimiter, b'\n'].contains(byte));
        is_end.then_some((opening + 1..closing, end))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn records(text: &str) -> Vec<Vec<&str>> {
        let rows = Rows { text, next: 0, end: text.len(), delimiter: b',' };
        rows.map(|row| row.cells.into_iter().map(|cell| &text[cell.range]).collect()).collect()
    }

    #[test]
    fn quoted_fields_hold_delimiters_and_line_breaks() {
        assert_eq!(records("a,\"b, c\" , ,d,"), [["a", "b, c", "d"]]);
        assert_eq!(records("\"a\n\"\"b\",c\r\n \n,\nd,e"), [["a\n\"\"b", "c"], ["d", "e"]]);
        assert_eq!(records("\"a,5\" disk\nb,c"), [["\"a", "5\" disk"], ["b", "c"]]);
    }

    #[test]
    fn the_header_is_found_below_titles() {
        for top in ["", "Payees, March\n\n", "sep=;\n", "  \n", "Payees;March;\n;;\n"] {
            let table = Table::of(&format!("{top}name;account;note\nA;1;x\n")).unwrap();
            assert_eq!(table.headers, ["name", "account", "note"], "{top:?}");
        }
        for text in ["Hello, world\nand goodbye\n", "f(\n    user, password,\n    a, b,\n)\n", ""] {
            assert!(Table::of(text).is_none(), "{text:?}");
        }
    }
}
