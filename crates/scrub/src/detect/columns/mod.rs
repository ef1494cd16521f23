//! Tables: a header says what the cells below it are, and a label what the cell beside it is. Text
//! files, spreadsheets and tables in documents all come here as rows of cells.

pub(crate) mod label;
mod values;

use std::collections::BTreeMap;
use std::ops::Range;

use self::label::{Meaning, is_wordy, meaning, spoken};
use self::values::Column;
use super::pattern::is_cue;
use super::people::Entity;
use crate::block::{Block, Place, Shape};
use crate::finding::{Category, Channel, Severity};
use crate::rules::{Rule, Trigger};
use crate::scan::Scanner;
use crate::search::{Hit, What};

/// Most columns of a table whose headers count.
pub(crate) const COLUMNS_MAX: usize = 512;

/// Rows of titles and remarks that may precede a header.
pub(crate) const TITLE_ROWS_MAX: usize = 32;

/// Earlier hits that may overlap a hit.
const NEAR: usize = 8;

/// A cell that is not empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cell {
    pub(crate) column: u32,
    /// Its bytes in the text, without surrounding white space.
    pub(crate) range: Range<usize>,
}

/// What separates a row from the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Break {
    None,
    /// Empty rows. A new header may follow, or more of the same table.
    Gap,
    /// The start of a table.
    Table,
}

/// A row with at least one cell.
#[derive(Debug)]
pub(crate) struct Row {
    pub(crate) cells: Vec<Cell>,
    pub(crate) after: Break,
    /// The number of fields of a delimited record, empty ones included; 0 in other tables.
    pub(crate) width: usize,
}

/// Collects the values under each header.
pub(crate) struct Grid<'t> {
    scanner: &'t Scanner,
    text: &'t str,
    columns: Vec<Column>,
    /// The headers in force that say something, as indexes into `columns`.
    headers: BTreeMap<u32, usize>,
    width: usize,
    /// Rows since the last break.
    rows: usize,
    /// Whether the previous row belonged to the table.
    is_attached: bool,
    /// Whether the previous row was a label with its value.
    is_in_form: bool,
}

impl<'t> Grid<'t> {
    pub(crate) fn new(scanner: &'t Scanner, text: &'t str) -> Self {
        let (columns, headers) = (Vec::new(), BTreeMap::new());
        let (is_attached, is_in_form) = (false, false);
        Self { scanner, text, columns, headers, width: 0, rows: 0, is_attached, is_in_form }
    }

    /// Replaces the headers in force.
    pub(crate) fn set_headers<'a>(
        &mut self,
        labels: impl Iterator<Item = (u32, &'a str)>,
        width: usize,
    ) {
        let labels: Vec<_> = labels.take(COLUMNS_MAX).map(|it| (it, meaning(it.1))).collect();
        let is_about_people = labels.iter().filter_map(|it| it.1).any(Meaning::implies_people);
        self.headers.clear();
        (self.width, self.is_attached) = (width, true);
        for ((column, label), meaning) in labels {
            let label = spoken(label);
            let is_cue = is_wordy(&label) && is_cue(&self.scanner.rules.rules, &label);
            if is_cue || meaning.is_some_and(Meaning::decides) {
                self.headers.insert(column, self.columns.len());
                let values = Vec::new();
                self.columns.push(Column { label, meaning, is_about_people, is_cue, values });
            }
        }
    }

    /// What the headers and labels of the rows reveal, in no order.
    pub(crate) fn hits(mut self, rows: impl Iterator<Item = Row>) -> Vec<Hit> {
        let mut rows = rows.peekable();
        while let Some(row) = rows.next() {
            self.row(&row, rows.peek().filter(|next| next.after != Break::Table));
        }
        values::hits(self.scanner, self.text, &self.columns)
    }

    fn value(&self, cell: &Cell) -> &'t str {
        &self.text[cell.range.clone()]
    }

    fn row(&mut self, row: &Row, next: Option<&Row>) {
        if row.after == Break::Table {
            self.headers.clear();
            self.is_in_form = false;
        }
        if row.after != Break::None {
            (self.rows, self.is_attached) = (0, false);
        }
        self.rows += 1;
        self.is_in_form = self.form_row(row, next);
        if self.is_in_form {
            return;
        }
        if self.is_header(row, next) {
            let text = self.text;
            let labels = row.cells.iter().map(|cell| (cell.column, &text[cell.range.clone()]));
            return self.set_headers(labels, row.width);
        }
        // Records may omit trailing fields or end with a delimiter; other widths are other text.
        self.is_attached = row.width == self.width
            || self.is_attached && (2..=self.width + 1).contains(&row.width);
        if self.is_attached {
            for cell in &row.cells {
                if let Some(index) = self.headers.get(&cell.column) {
                    self.columns[*index].values.push(cell.range.clone());
                }
            }
        }
    }

    /// Takes a row of labels with their values beside them, and says whether it was one.
    fn form_row(&mut self, row: &Row, next: Option<&Row>) -> bool {
        let mut is_form = false;
        for (label, value) in row.cells.iter().zip(row.cells.iter().skip(1)) {
            let (name, content) = (self.value(label), self.value(value));
            let is_candidate = (row.cells.len() == 2 || name.ends_with(':'))
                && !content.ends_with(':')
                && !self.headers.contains_key(&value.column);
            let known = is_candidate.then(|| meaning(name)).flatten();
            if known.is_none() || meaning(content).is_some() {
                continue;
            }
            // Otherwise the two cells are the header of a table with two columns.
            let is_label_below = |next: &Row| {
                let first = next.cells.first().filter(|cell| cell.column == label.column);
                first.is_some_and(|cell| meaning(self.value(cell)).is_some())
            };
            let is_pair = name.ends_with(':')
                || self.is_in_form
                || !is_wordy(content)
                || name.starts_with(char::is_uppercase) && content.starts_with(char::is_lowercase)
                || next.is_none_or(is_label_below)
                || next.is_some_and(|next| next.after == Break::Gap) && self.is_name(content)
                || matches!(known, Some(Meaning::Party | Meaning::Entity(Entity::Organisation)))
                    && self.is_name(content);
            if is_pair && known.is_some_and(Meaning::decides) {
                self.columns.push(Column {
                    label: String::new(),
                    meaning: known,
                    is_about_people: false,
                    is_cue: false,
                    values: Vec::from([value.range.clone()]),
                });
            }
            is_form |= is_pair;
        }
        is_form
    }

    /// Whether a cell starts with a name, which a header does not.
    fn is_name(&self, cell: &str) -> bool {
        let first = cell.split(' ').next().unwrap_or_default();
        let is_word = first.len() > 3
            && first.chars().all(char::is_alphabetic)
            && first.contains(char::is_lowercase);
        is_word
            && self.scanner.rules.detector.lexicon().classes(first) == 0
            && !crate::english::is_word(first)
    }

    fn is_header(&self, row: &Row, next: Option<&Row>) -> bool {
        let texts = || row.cells.iter().take(COLUMNS_MAX).map(|cell| self.value(cell));
        let is_first = self.headers.is_empty() && self.rows <= TITLE_ROWS_MAX;
        let may_start = is_first || row.after != Break::None;
        if let [only] = row.cells.as_slice() {
            let is_alone =
                |next: &Row| matches!(next.cells.as_slice(), [cell] if cell.column == only.column);
            return may_start
                && row.width == 0
                && next.is_some_and(is_alone)
                && meaning(self.value(only)).is_some_and(Meaning::decides);
        }
        // Most rows are data, and fail here at their first cells.
        if !is_first && !texts().all(is_wordy) {
            return false;
        }
        let (count, known) = (texts().count(), texts().filter(|it| meaning(it).is_some()).count());
        if is_first {
            let has_cue = || texts().any(|text| is_cue(&self.scanner.rules.rules, &spoken(text)));
            let is_mostly_words = texts().filter(|text| is_wordy(text)).count() * 2 > count;
            return known >= 2 || is_mostly_words && (known == 1 || has_cue());
        }
        // Data has words such as "Owner" and "Server" too, so it takes more to end a table.
        let lower = texts().filter(|text| text.starts_with(char::is_lowercase)).count();
        let is_uniform = lower == 0 || lower == count;
        known >= 2 && (known * 2 > count || self.headers.is_empty())
            || may_start && known >= 1 && is_uniform
    }
}

/// Adds what the headers of a sheet's or document's tables reveal. `hits` is and stays sorted.
pub(crate) fn add_to(scanner: &Scanner, block: &Block, hits: &mut Vec<Hit>) {
    if let Some(date) = scanner.rules.detector.rule_for(Entity::Date)
        && block.sheet().is_some()
    {
        // A cell formatted as a date is a number, and a sheet may have thousands.
        let text = block.text();
        hits.retain(|hit| hit.what != What::Rule(date) || !is_date_cell(text, hit));
    }
    let more = Grid::new(scanner, block.text()).hits(rows(block));
    merge(scanner, hits, more);
}

fn is_date_cell(text: &str, hit: &Hit) -> bool {
    matches!(&text.as_bytes()[hit.start..hit.end], [_, _, _, _, b'-', _, _, b'-', _, _])
        && (hit.start == 0 || text[..hit.start].ends_with('\n'))
        && text[hit.end..].starts_with('\n')
}

/// The table, row and column of a piece. Sheets are table 0.
pub(crate) fn position(place: Place) -> Option<(u32, u32, u32)> {
    match (place.shape, place.cell) {
        _ if place.field != 0 || place.channel == Channel::Comment => None,
        (Shape::Cell(table, row, column), _) => Some((table.into(), row.into(), column.into())),
        (_, (0, _) | (_, 0)) => None,
        (_, (row, column)) => Some((0, row, column)),
    }
}

fn rows(block: &Block) -> impl Iterator<Item = Row> {
    let mut offset = 0;
    let cells = block.each().filter_map(move |(place, text)| {
        let start = offset + text.len() - text.trim_start().len();
        // Each piece is followed by a line feed.
        offset += text.len() + 1;
        let (table, row, column) = position(place)?;
        Some(((table, row), Cell { column, range: start..start + text.trim().len() }))
    });
    let (mut cells, mut previous) = (cells.peekable(), None::<(u32, u32)>);
    std::iter::from_fn(move || {
        let (key, first) = cells.next()?;
        let mut row = vec![first];
        while let Some((_, cell)) = cells.next_if(|(next, _)| *next == key) {
            // In a sheet, a cell's value follows its formula.
            row.pop_if(|last| key.0 == 0 && last.column == cell.column);
            row.push(cell);
        }
        let after = match previous.replace(key) {
            Some((table, above)) if table == key.0 && above < key.1 => {
                if key.1 - above == 1 {
                    Break::None
                } else {
                    Break::Gap
                }
            }
            _ => Break::Table,
        };
        Some(Row { cells: row, after, width: 0 })
    })
}

/// Adds hits by header to the sorted hits of the plain search. Of two about one value the more
/// severe stays, and a header overrules a guess from the words.
pub(crate) fn merge(scanner: &Scanner, hits: &mut Vec<Hit>, mut more: Vec<Hit>) {
    if more.is_empty() {
        return;
    }
    let rule = |hit: &Hit| match hit.what {
        What::Rule(index) => Some(&scanner.rules.rules[index]),
        _ => None,
    };
    let is_by_words = |rule: &Rule| matches!(rule.trigger, Trigger::Entity(_));
    let mut is_replaced = vec![false; hits.len()];
    more.retain(|new| {
        let Some(own) = rule(new) else { return false };
        let end = hits.partition_point(|known| known.start < new.end);
        let near = (end.saturating_sub(NEAR)..end).filter(|index| new.start < hits[*index].end);
        let is_outranked = near.clone().map(|index| &hits[index]).any(|known| {
            let covers = known.start <= new.start && new.end <= known.end;
            let Some(other) = rule(known) else { return covers && known.what == What::StandIn };
            matches!(other.category, Category::PersonalData | Category::Secret)
                && other.severity >= own.severity
                && (!is_by_words(other) || other.severity >= Severity::High)
                && (covers || is_by_words(own) && !is_by_words(other))
        });
        for index in near.filter(|_| !is_outranked) {
            let known = &hits[index];
            is_replaced[index] |= new.start <= known.start
                && known.end <= new.end
                && rule(known).is_some_and(|other| {
                    other.category == Category::PersonalData
                        && (other.severity <= own.severity
                            || is_by_words(other) && other.severity < Severity::High)
                });
        }
        !is_outranked
    });
    let mut is_replaced = is_replaced.into_iter();
    hits.retain(|_| is_replaced.next() != Some(true));
    hits.append(&mut more);
    hits.sort_unstable();
}
