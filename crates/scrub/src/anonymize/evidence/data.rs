//! Text that is data and not prose: columns of like values, strings in formulas, commands and dates. A guess at a name never
//! edits it. A column's suggestions are also listed together.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::{Reading, Seen, WORDS_MAX, pattern};
use crate::anonymize::forms::split;
use crate::block::{Block, Shape, column_name};
use crate::detect::columns::position;
use crate::fold::folded;

/// A column has like values if it has this many cells with text, and four in five of them are no longer than this.
const CELLS_MIN: usize = 5;
const VALUE_BYTES_MAX: usize = 60;

/// Code in Markdown, and a line after a shell's prompt.
static COMMAND: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?ms)^ *```.*?^ *```|`[^`\n]+`|^ *\$ [^\n]+"));

/// The cells of a text's tables.
#[derive(Default)]
pub(crate) struct Columns {
    /// The cells of each column in order, by the column's name.
    cells: BTreeMap<String, Vec<Range<usize>>>,
    /// The strings in formulas.
    strings: Vec<Range<usize>>,
}

impl Columns {
    pub(crate) fn add(&mut self, name: String, cells: impl IntoIterator<Item = Range<usize>>) {
        self.cells.entry(name).or_default().extend(cells);
    }

    pub(super) fn of(block: &Block) -> Self {
        let (mut all, mut offset) = (Self::default(), 0);
        let (mut columns, mut widths) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, usize>::new());
        for (place, text) in block.each() {
            let range = offset..offset + text.len();
            // Each piece is followed by a line feed.
            offset = range.end + 1;
            if place.shape == Shape::Formula {
                all.strings.push(range);
            } else if let Some((table, row, column)) = position(place) {
                columns.entry((table, column)).or_default().push((row, range));
                *widths.entry((table, row)).or_default() += 1;
            }
        }
        let widest = widths.values().max().copied().unwrap_or(0);
        for ((table, column), cells) in columns {
            // Titles and notes above a heading have few cells in their rows.
            let heading = cells.iter().find(|(row, _)| 2 * widths[&(table, *row)] >= widest);
            let heading = &block.text()[heading.unwrap_or(&cells[0]).1.clone()];
            let heading = split(&heading[..heading.floor_char_boundary(VALUE_BYTES_MAX)]).join(" ");
            let name = match block.sheet().filter(|_| table == 0) {
                Some(sheet) => format!("{heading} ({sheet}, column {})", column_name(column)),
                None => format!("{heading} (table {table})"),
            };
            all.add(name, cells.into_iter().map(|(_, range)| range));
        }
        all
    }
}

impl Reading<'_> {
    /// Notes where the text has cells and data.
    pub(super) fn data(&mut self, columns: Columns) {
        let text = self.text;
        if !self.is_source && text.contains(['`', '$']) {
            self.data.extend(COMMAND.find_iter(text).map(|it| it.range()));
        }
        self.cells.extend(columns.strings.iter().cloned());
        let mut values = columns.strings;
        for (name, mut cells) in columns.cells {
            self.cells.extend(cells.iter().cloned());
            for cell in cells.iter().map(|it| &text[it.clone()]) {
                self.seen.in_column(&name, cell);
            }
            cells.retain(|it| text[it.clone()].contains(char::is_alphabetic));
            let short = cells.iter().filter(|it| it.len() <= VALUE_BYTES_MAX).count();
            if cells.len() >= CELLS_MIN && 5 * short >= 4 * cells.len() {
                values.extend(cells);
            }
        }
        let keys = values.iter().map(|it| folded(&text[it.clone()]));
        self.seen.data.extend(keys.take(WORDS_MAX));
        self.data.extend(values);
        self.data.sort_unstable_by_key(|it| it.start);
        self.cells.sort_unstable_by_key(|it| it.start);
    }

    /// The end of the cell in which a range begins.
    pub(super) fn cell_end(&self, range: &Range<usize>) -> Option<usize> {
        containing(&self.cells, range.start).map(|cell| cell.end)
    }

    /// Whether a range is in a cell that also has other text.
    pub(super) fn is_part_of_cell(&self, range: &Range<usize>) -> bool {
        containing(&self.cells, range.start)
            .is_some_and(|cell| self.text[cell.clone()].trim().len() > range.len())
    }

    pub(super) fn is_in_data(&self, range: &Range<usize>) -> bool {
        // A single word may end a longer name, as in "United States of America".
        let before = self.text[..range.start].strip_suffix(" of ").map(crate::fold::last_word);
        let is_ending = before.is_some_and(|it| it.starts_with(char::is_uppercase))
            && !self.text[range.clone()].contains(' ');
        is_ending
            || containing(&self.data, range.start).is_some()
            || super::tokens::is_month_of_date(self.text, range)
    }
}

fn containing(sorted: &[Range<usize>], at: usize) -> Option<&Range<usize>> {
    sorted[..sorted.partition_point(|it| it.start <= at)].last().filter(|it| at < it.end)
}

impl Seen {
    fn in_column(&mut self, column: &str, cell: &str) {
        let is_amount =
            cell.len() < 5 || !cell.contains(char::is_alphabetic) && cell.contains(['.', ',']);
        if is_amount && !cell.contains(char::is_alphabetic) || self.columns.len() >= WORDS_MAX {
            return;
        }
        let words = cell.split(|c: char| !c.is_alphanumeric()).filter(|it| it.len() > 1);
        for key in words.chain((cell.len() <= VALUE_BYTES_MAX).then_some(cell.trim())) {
            if !self.columns.contains_key(key) {
                self.columns.insert(key.to_owned(), column.to_owned());
            }
        }
    }

    /// The name of a column that has a value: as a whole cell, or else its longest word.
    pub(in crate::anonymize) fn column_of(&self, value: &str) -> Option<&str> {
        let longest = || value.split(|c: char| !c.is_alphanumeric()).max_by_key(|it| it.len());
        self.columns.get(value).or_else(|| self.columns.get(longest()?)).map(String::as_str)
    }
}
