//! One sheet of a workbook: its cells with their addresses, the rows and columns that are hidden, and
//! the texts of what else a sheet has, such as checks and conditions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use super::parts::finish;
use super::rows;
use super::sheet::cursor::Cursor;
use super::sheet::surface::Surface;
use super::sheet::{Resources, margins};
use super::xlsx::Sheet;
use crate::block::{Block, Place, Shape, column_name};
use crate::finding::Channel;
use crate::notice::Notice;
use crate::read::rest::Rest;
use crate::read::xml::{Element, Node, Walked, is_on, walk_piece};
use crate::scan::{Scan, Site};

/// Most ranges of hidden columns that are told apart.
const HIDDEN_RANGES_MAX: usize = 64;

/// Columns narrower than this, in characters, and rows lower than this, in points, show nothing.
pub const NARROW: f64 = 0.5;

/// Attributes that hold text, outside the cells.
const TEXTS: [&str; 16] = [
    "hyperlink",
    "dataValidation",
    "inputCells",
    "scenario",
    "customSheetView",
    "protectedRange",
    "webPublishItem",
    "dataRef",
    "filter",
    "customFilter",
    "cfRule",
    "customPr",
    "control",
    "oleObject",
    "controlPr",
    "objectPr",
];

/// What the cells of a sheet are read with.
#[derive(Clone, Copy)]
pub(super) struct Common<'w> {
    pub(super) resources: &'w Resources,
    pub(super) surface: &'w Surface,
    /// Which of the strings some cell shows.
    pub(super) used: &'w [AtomicBool],
}

/// What is known while a sheet is read.
#[derive(Default)]
pub(super) struct Cells {
    cursor: Cursor,
    is_row_hidden: bool,
    hidden_columns: Vec<(u32, u32)>,
    /// Element outside the cells that is open.
    element: String,
    /// The header or footer that is open.
    margin: String,
    /// Hidden rows and columns that have content; empty ones hide nothing.
    filled_rows: Vec<u32>,
    filled_columns: BTreeSet<u32>,
    /// First cell and number of the cells that their format hides.
    unseen: BTreeMap<Channel, ((u32, u32), u64)>,
    /// Shared strings that cells show, most of them once.
    shown: Vec<usize>,
    /// Whether something was told by the rows or cells before it.
    is_bound: bool,
    rest: Rest,
}

/// Whether a row or column is hidden or too small to show anything.
pub fn is_unseen(element: &Element<'_>) -> bool {
    let mut size = None;
    for (name, value) in element.attributes() {
        match name {
            "hidden" if is_on(Some(&value)) => return true,
            "width" | "ht" => size = value.parse::<f64>().ok(),
            _ => {}
        }
    }
    size.is_some_and(|size| size < NARROW)
}

impl Cells {
    /// Takes note of a cell that has content.
    fn fill(&mut self, channel: Channel) {
        let (row, column) = self.cursor.at;
        match channel {
            Channel::HiddenRow if self.filled_rows.last() != Some(&row) => {
                self.filled_rows.push(row);
            }
            Channel::HiddenColumn => drop(self.filled_columns.insert(column)),
            Channel::Visible | Channel::HiddenRow => {}
            _ => self.unseen.entry(channel).or_insert(((row, column), 0)).1 += 1,
        }
    }

    fn open(&mut self, element: &Element<'_>, resources: &Resources) {
        self.cursor.open(element, &resources.colours, |name, value| self.rest.value(name, value));
        match element.name() {
            // No row begins before it.
            "c" => self.is_bound |= self.cursor.at.0 == 0,
            "row" => {
                self.is_bound |= element.get("r").is_none_or(|row| row.parse::<u32>().is_err());
                self.is_row_hidden = is_unseen(element);
            }
            "col" if is_unseen(element) => {
                let number = |name: &str| element.get(name).and_then(|v| v.parse::<u32>().ok());
                let min = number("min").unwrap_or(1);
                self.hide_columns(min, number("max").unwrap_or(min).max(min));
            }
            name if !self.cursor.is_in_cell => {
                self.element.clear();
                self.element.push_str(name);
            }
            _ => {}
        }
    }

    fn text(&mut self, text: &str, block: &mut Block) {
        if self.cursor.is_in_cell {
            if !self.cursor.text(text) {
                self.rest.text(text);
            }
        } else if margins::ELEMENTS.contains(&self.element.as_str()) {
            self.margin.push_str(text);
        } else {
            block.field(Place::of(Channel::OtherPart), &self.element, text);
        }
    }

    /// Hands on the header or footer that ends, if there is one.
    fn close_margin(&mut self, block: &mut Block) {
        if self.margin.is_empty() {
            return;
        }
        let mut text = String::new();
        for (code, literal) in margins::pieces(&std::mem::take(&mut self.margin)) {
            self.rest.text(code);
            text.push_str(literal);
        }
        block.field(Place::of(Channel::HeaderFooter), &self.element, text.trim());
    }

    /// Adds a range of hidden columns, merged with the last one where they meet. Where there are too
    /// many ranges to keep, what lies between them counts as hidden too.
    fn hide_columns(&mut self, min: u32, max: u32) {
        let is_full = self.hidden_columns.len() >= HIDDEN_RANGES_MAX;
        match self.hidden_columns.last_mut() {
            Some(last) if is_full || (last.0 <= min && min <= last.1.saturating_add(1)) => {
                *last = (last.0.min(min), last.1.max(max));
            }
            _ => self.hidden_columns.push((min, max)),
        }
    }

    /// What hides the current cell within its sheet.
    fn channel(&self, common: Common<'_>) -> Channel {
        let is_hidden = |(min, max): &(u32, u32)| (*min..=*max).contains(&self.cursor.at.1);
        if self.is_row_hidden {
            return Channel::HiddenRow;
        }
        if self.hidden_columns.iter().any(is_hidden) {
            return Channel::HiddenColumn;
        }
        let concealment = common.surface.conceals(&self.cursor, common.resources);
        concealment.map_or(Channel::Visible, |concealment| concealment.channel)
    }

    /// Hands on the texts of the cell that ends; its value comes last.
    fn close_cell(&mut self, sheet: Channel, common: Common<'_>, block: &mut Block) {
        let channel = self.channel(common);
        self.fill(channel);
        let channel = if sheet == Channel::Visible { channel } else { sheet };
        let cell = &self.cursor;
        let place = Place { cell: cell.at, ..Place::of(channel) };
        block.push(Place { shape: Shape::Formula, ..place }, &cell.formula);
        if !cell.value.is_empty() {
            block.push(place, &cell.inline);
        }
        block.push(place, &common.resources.shown(cell));
        if let Some(text) = common.resources.displayed(cell) {
            block.set_displayed(cell.at, text);
        }
        let string = common.resources.string_of(cell).filter(|at| self.shown.last() != Some(at));
        self.shown.extend(string);
    }
}

/// What a piece of a sheet holds, or all of it.
pub(super) struct Part {
    pub(super) block: Block,
    pub(super) cells: Cells,
    pub(super) walked: Walked,
}

impl Part {
    /// Reads a piece that so many elements are around, where some columns are hidden already.
    pub(super) fn of(
        sheet: &Sheet,
        common: Common<'_>,
        text: &str,
        around: usize,
        hidden_columns: &[(u32, u32)],
    ) -> Self {
        let mut block = Block::new(&sheet.part).with_sheet(&sheet.name);
        let mut cells = Cells { hidden_columns: hidden_columns.to_vec(), ..Cells::default() };
        let walked = walk_piece(text, around, |node| match node {
            Node::Open(element) => {
                cells.close_margin(&mut block);
                cells.open(&element, common.resources);
                if !cells.cursor.is_in_cell && TEXTS.contains(&element.name()) {
                    for (name, value) in element.attributes() {
                        block.field(Place::of(sheet.channel), name, &value);
                    }
                } else if element.name() != "c" {
                    cells.rest.element(&element);
                }
            }
            Node::Close(name) => {
                cells.is_bound |= name == "c" && !cells.cursor.is_in_cell;
                if cells.cursor.close(name) {
                    cells.close_cell(sheet.channel, common, &mut block);
                }
                cells.close_margin(&mut block);
                cells.element.clear();
            }
            Node::Text(text) => cells.text(&text, &mut block),
            Node::Comment(text) => block.field(Place::of(Channel::OtherPart), "comment", &text),
        });
        cells.close_margin(&mut block);
        Self { block, cells, walked }
    }

    #[cfg(test)]
    pub(super) fn located(&self) -> impl std::fmt::Debug {
        let text = self.block.text();
        let places: Vec<_> =
            (0..text.len()).map(|at| self.block.locate_range(&[], at, at)).collect();
        let Cells { filled_rows, filled_columns, unseen, shown, .. } = &self.cells;
        let shown: BTreeSet<_> = shown.iter().collect();
        let cells = format!("{filled_rows:?} {filled_columns:?} {unseen:?} {shown:?}");
        (text.to_owned(), places, cells, self.walked)
    }

    /// Columns that are hidden from here on.
    pub(super) fn hidden_columns(&self) -> &[(u32, u32)] {
        &self.cells.hidden_columns
    }

    /// Whether it was read to its end, and leaves no cell open there.
    pub(super) const fn is_closed(&self) -> bool {
        self.walked.is_read && !self.cells.cursor.is_in_cell
    }

    /// Whether it reads the same whatever rows stand before it, and tells nothing about later ones.
    pub(super) fn stands_alone(&self, hidden_columns: &[(u32, u32)]) -> bool {
        !self.cells.is_bound && self.cells.hidden_columns == hidden_columns
    }

    /// Adds what a later piece holds.
    pub(super) fn append(&mut self, later: Self) {
        self.block.append(&later.block);
        let (cells, later) = (&mut self.cells, later.cells);
        let is_same = cells.filled_rows.last() == later.filled_rows.first();
        cells.filled_rows.extend(later.filled_rows.into_iter().skip(usize::from(is_same)));
        cells.filled_columns.extend(later.filled_columns);
        for (channel, (cell, count)) in later.unseen {
            cells.unseen.entry(channel).or_insert((cell, 0)).1 += count;
        }
        cells.shown.extend(later.shown);
        cells.rest.append(later.rest);
    }
}

pub(super) fn read(
    scan: &mut Scan<'_>,
    site: &Site,
    sheet: &Sheet,
    text: &str,
    common: Common<'_>,
) {
    let Part { mut block, cells, walked } = rows::read(sheet, common, text);
    for at in &cells.shown {
        common.used[*at].store(true, Relaxed);
    }
    note_sheet(scan, site, sheet, &block, &cells);
    cells.rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, &sheet.part, walked.is_read && walked.open == 0);
}

/// Notes what of a sheet is hidden.
fn note_sheet(scan: &mut Scan<'_>, site: &Site, sheet: &Sheet, block: &Block, cells: &Cells) {
    let hidden_sheet = match sheet.channel {
        Channel::HiddenSheet => Some(Notice::HiddenSheet),
        Channel::VeryHiddenSheet => Some(Notice::VeryHiddenSheet),
        _ => None,
    };
    if let Some(notice) = hidden_sheet {
        scan.notice_in(site, block, Place::default(), notice, &sheet.name);
    }
    let mut note = |notice: Notice, field: String, count: u64| {
        let mut location = block.locate(&site.path, Place::of(notice.channel()));
        location.field = Some(field);
        scan.notice(notice, location, "", count);
    };
    if let Some(first) = cells.filled_rows.first() {
        note(Notice::HiddenRow, first.to_string(), cells.filled_rows.len() as u64);
    }
    if let Some(first) = cells.filled_columns.first() {
        note(Notice::HiddenColumn, column_name(*first), cells.filled_columns.len() as u64);
    }
    for (channel, (cell, count)) in &cells.unseen {
        let notice = match channel {
            Channel::WhiteText => Notice::WhiteText,
            Channel::TinyText => Notice::TinyText,
            Channel::CoveredText => Notice::CoveredText,
            _ => Notice::HiddenText,
        };
        let place = Place { cell: *cell, ..Place::of(*channel) };
        scan.notice(notice, block.locate(&site.path, place), "", *count);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_of_hidden_columns_are_merged_and_bounded() {
        let (resources, surface) = (Resources::default(), Surface::default());
        let common = Common { resources: &resources, surface: &surface, used: &[] };
        let mut cells = Cells::default();
        cells.hide_columns(2, 3);
        cells.hide_columns(4, 5);
        cells.hide_columns(9, 9);
        assert_eq!(cells.hidden_columns, [(2, 5), (9, 9)]);
        (1..1000).for_each(|at| cells.hide_columns(at * 10, at * 10));
        assert_eq!(cells.hidden_columns.len(), HIDDEN_RANGES_MAX);
        cells.cursor.at = (1, 9990);
        assert_eq!(cells.channel(common), Channel::HiddenColumn);
        cells.cursor.at = (1, 7);
        assert_eq!(cells.channel(common), Channel::Visible);
    }
}
