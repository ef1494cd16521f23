//! The text of a file for people who want to read it: paragraphs, headings and tables in their order,
//! and apart from them what is easily overlooked.

use std::collections::{BTreeMap, BTreeSet};

use crate::block::{Block, Place, Shape, column_name};
use crate::finding::Channel;
use crate::sheets::Cells;
use crate::transcript::Transcript;

/// Most columns of a table.
const COLUMNS_MAX: usize = 50;

/// Most cells of a table with the empty ones: a few that are far apart would make very many.
const CELLS_MAX: usize = 20_000;

/// Part of a workbook that names its sheets.
pub(crate) const WORKBOOK: &str = "xl/workbook.xml";

/// The text of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Shown {
    /// What a reader of the file sees, in its order.
    pub passages: Vec<Passage>,
    /// What is in it and easily overlooked: comments, notes, what was deleted, hidden or covered.
    pub overlooked: String,
    /// Whether there is more than was asked for.
    pub is_cut: bool,
}

impl Shown {
    /// Whether there is nothing to read.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.passages.is_empty() && self.overlooked.trim().is_empty()
    }
}

/// A piece of a text.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Passage {
    /// Lines as they stand.
    Lines(String),
    /// A paragraph.
    Paragraph(String),
    /// A heading and its level, from 1 on.
    Heading(u8, String),
    /// What follows is on the page of this number.
    Page(u32),
    /// What follows is on the slide of this number.
    Slide(u32),
    /// What follows is on the sheet of this name.
    Sheet(String),
    /// Cells in their rows.
    Table(Table),
}

/// Cells of a sheet, or of a table within a text.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Table {
    /// Letters of the columns in which something stands; none for a table within a text.
    pub columns: Vec<String>,
    /// Rows in which something stands: the number of each, and a cell for each of the columns.
    pub rows: Vec<(u32, Vec<String>)>,
}

impl Passage {
    /// Cuts off what there is no room for; answers whether all of it stays.
    fn fit(&mut self, room: &mut usize) -> bool {
        let text = match self {
            Self::Lines(text)
            | Self::Paragraph(text)
            | Self::Heading(_, text)
            | Self::Sheet(text) => text,
            Self::Page(_) | Self::Slide(_) => return true,
            Self::Table(table) => return table.fit(room),
        };
        let end = text.floor_char_boundary(*room);
        let is_whole = end == text.len();
        text.truncate(end);
        *room -= end;
        is_whole
    }
}

impl Table {
    /// The table of some cells by row and column, and whether any had to be left out.
    fn of(cells: BTreeMap<(u32, u32), String>, is_sheet: bool) -> (Self, bool) {
        let used: BTreeSet<u32> = cells.keys().map(|(_, column)| *column).collect();
        let mut is_cut = used.len() > COLUMNS_MAX;
        let used: Vec<u32> = used.into_iter().take(COLUMNS_MAX).collect();
        let mut rows: Vec<(u32, Vec<String>)> = Vec::new();
        for ((row, column), text) in cells {
            let Ok(at) = used.binary_search(&column) else { continue };
            if rows.last().is_none_or(|(last, _)| *last != row) {
                if (rows.len() + 1) * used.len() > CELLS_MAX {
                    is_cut = true;
                    break;
                }
                rows.push((row, vec![String::new(); used.len()]));
            }
            if let Some((_, cells)) = rows.last_mut() {
                cells[at] = text;
            }
        }
        let columns =
            if is_sheet { used.into_iter().map(column_name).collect() } else { Vec::new() };
        (Self { columns, rows }, is_cut)
    }

    fn fit(&mut self, room: &mut usize) -> bool {
        let rows = self.rows.len();
        let fitting = self.rows.iter().take_while(|(_, cells)| {
            let left = room.checked_sub(cells.iter().map(String::len).sum());
            *room = left.unwrap_or(0);
            left.is_some()
        });
        let fitting = fitting.count();
        self.rows.truncate(fitting);
        fitting == rows
    }
}

/// Which cells are being gathered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Grid {
    Sheet,
    /// A table within a text, by its number.
    Table(u16),
}

/// What a scan has gathered for somebody who wants to read the file.
#[derive(Clone, Debug)]
pub(crate) struct Gathering {
    shown: Shown,
    bytes_max: usize,
    /// Bytes of the passages so far.
    bytes: usize,
    /// Page and slide that the last passage is on.
    page: u32,
    slide: u32,
    /// Row of the last cell, where there is no sheet: those of one row stand side by side.
    row: u32,
    grid: Option<Grid>,
    cells: BTreeMap<(u32, u32), String>,
    /// Set to gather all cells of all sheets, and nothing else.
    sheets: Option<Cells>,
    /// Set to gather all text at every depth, without its layout.
    transcript: Option<Transcript>,
    /// Whether that transcript is to have the text as a recipient reads it.
    pub(crate) is_received: bool,
}

impl Gathering {
    pub(crate) const fn new(bytes_max: usize) -> Self {
        let shown = Shown { passages: Vec::new(), overlooked: String::new(), is_cut: false };
        let cells = BTreeMap::new();
        Self {
            shown,
            bytes_max,
            bytes: 0,
            page: 0,
            slide: 0,
            row: 0,
            grid: None,
            cells,
            sheets: None,
            transcript: None,
            is_received: false,
        }
    }

    pub(crate) fn of_cells(bytes_max: usize) -> Self {
        Self { sheets: Some(Cells::new(bytes_max)), ..Self::new(bytes_max) }
    }

    pub(crate) fn into_cells(self) -> Option<Cells> {
        self.sheets
    }

    pub(crate) fn of_transcript(bytes_max: usize) -> Self {
        Self { transcript: Some(Transcript::default()), ..Self::new(bytes_max) }
    }

    pub(crate) const fn is_transcript(&self) -> bool {
        self.transcript.is_some()
    }

    pub(crate) fn transcribe(&mut self, text: &str) {
        if let Some(transcript) = &mut self.transcript {
            transcript.write(text, self.bytes_max);
        }
    }

    pub(crate) fn transcribe_markup(&mut self, html: &str) {
        if let Some(transcript) = &mut self.transcript {
            crate::read::html::markup(html, |text| {
                let is_link = text.starts_with("http") && !text.contains(char::is_whitespace);
                match self.is_received && is_link {
                    true => transcript.write(&format!("{text}\n"), self.bytes_max),
                    false => transcript.note(text, self.bytes_max),
                }
            });
        }
    }

    pub(crate) const fn transcript(&mut self) -> Option<&mut Transcript> {
        self.transcript.as_mut()
    }

    pub(crate) fn into_transcript(self) -> Option<Transcript> {
        self.transcript
    }

    /// An empty one for a scan that works beside this one.
    pub(crate) fn beside(&self) -> Self {
        match self.sheets {
            None if self.is_transcript() => {
                Self { is_received: self.is_received, ..Self::of_transcript(self.bytes_max) }
            }
            Some(_) => Self::of_cells(self.bytes_max),
            None => Self::new(self.bytes_max),
        }
    }

    /// Adds the text of a part.
    pub(crate) fn add(&mut self, block: &Block) {
        if let Some(sheets) = &mut self.sheets {
            return sheets.add(block);
        }
        if let Some(transcript) = &mut self.transcript {
            return match self.is_received {
                true => {
                    transcript.receive(block.rejoined().as_ref().unwrap_or(block), self.bytes_max)
                }
                false => transcript.add(block, self.bytes_max),
            };
        }
        let is_sheet = block.sheet().is_some();
        // What has a name there is a setting, or the name of a sheet, and no cell.
        let has_settings = is_sheet || block.part() == WORKBOOK;
        // Said together with the first thing that is on it.
        let mut sheet = block.sheet();
        for (place, text) in block.each() {
            match place.channel {
                Channel::FileName => {}
                channel if is_overlooked(channel) => self.overlook(text),
                Channel::Visible if has_settings && place.field > 0 => {}
                channel if !is_seen(channel) => {}
                _ if self.bytes >= self.bytes_max => self.shown.is_cut = true,
                _ => {
                    let sheet = sheet.take().map(|name| Passage::Sheet(name.to_owned()));
                    self.shown.passages.extend(sheet);
                    self.bytes += text.len();
                    self.see(is_sheet, place, text);
                }
            }
        }
        self.close_grid();
        self.row = 0;
    }

    /// Adds what was gathered beside it.
    pub(crate) fn append(&mut self, more: Self) {
        if let (Some(sheets), Some(more)) = (&mut self.sheets, more.sheets) {
            return sheets.append(more);
        }
        if let (Some(transcript), Some(more)) = (&mut self.transcript, &more.transcript) {
            return transcript.append(more, self.bytes_max);
        }
        let Shown { passages, overlooked, is_cut } = more.shown;
        if self.bytes < self.bytes_max {
            self.shown.passages.extend(passages);
            self.bytes = self.bytes.saturating_add(more.bytes);
            (self.page, self.slide) = (more.page, more.slide);
        } else {
            self.shown.is_cut |= !passages.is_empty();
        }
        if !overlooked.is_empty() {
            self.overlook(overlooked.trim_end_matches('\n'));
        }
        self.shown.is_cut |= is_cut;
    }

    /// All of it, up to the length that was asked for.
    pub(crate) fn finish(self) -> Shown {
        let Self { mut shown, bytes_max: mut room, .. } = self;
        let mut kept = 0;
        let mut is_whole = true;
        for passage in &mut shown.passages {
            if room == 0 || !is_whole {
                break;
            }
            is_whole = passage.fit(&mut room);
            kept += 1;
        }
        shown.is_cut |= !is_whole || kept < shown.passages.len();
        shown.passages.truncate(kept);
        shown
    }

    fn see(&mut self, is_sheet: bool, place: Place, text: &str) {
        let is_same_row = place.cell.0 > 0 && place.cell.0 == self.row;
        self.row = place.cell.0;
        match place.shape {
            _ if is_sheet && place.cell.0 > 0 => {
                // A value comes after the formula that it is of.
                self.cell(Grid::Sheet, place.cell).replace_range(.., text);
                return;
            }
            Shape::Cell(table, row, column) => {
                let cell = self.cell(Grid::Table(table), (row.into(), column.into()));
                if !cell.is_empty() {
                    cell.push('\n');
                }
                cell.push_str(text);
                return;
            }
            _ => self.close_grid(),
        }
        self.turn_to(place);
        let is_paragraph = place.paragraph > 0 && place.page == 0 && place.cell.0 == 0;
        match place.shape {
            Shape::Heading(level) => {
                self.shown.passages.push(Passage::Heading(level, text.to_owned()));
            }
            _ if is_paragraph && place.field == 0 => {
                self.shown.passages.push(Passage::Paragraph(text.to_owned()));
            }
            _ => self.line(is_same_row, text),
        }
    }

    /// Says where the next passage is, if it is elsewhere than the last one.
    fn turn_to(&mut self, place: Place) {
        if place.page > 0 && place.page != self.page {
            self.page = place.page;
            self.shown.passages.push(Passage::Page(place.page));
        }
        if place.slide > 0 && place.slide != self.slide {
            self.slide = place.slide;
            self.shown.passages.push(Passage::Slide(place.slide));
        }
    }

    fn line(&mut self, is_same_row: bool, text: &str) {
        if !matches!(self.shown.passages.last(), Some(Passage::Lines(_))) {
            self.shown.passages.push(Passage::Lines(String::new()));
        }
        let Some(Passage::Lines(lines)) = self.shown.passages.last_mut() else { return };
        if is_same_row && lines.ends_with('\n') {
            lines.pop();
            lines.push('\t');
        }
        lines.push_str(text);
        lines.push('\n');
    }

    /// The text of a cell, after the cells of other tables are put away.
    fn cell(&mut self, grid: Grid, at: (u32, u32)) -> &mut String {
        if self.grid != Some(grid) {
            self.close_grid();
            self.grid = Some(grid);
        }
        self.cells.entry(at).or_default()
    }

    fn close_grid(&mut self) {
        let Some(grid) = self.grid.take() else { return };
        let cells = std::mem::take(&mut self.cells);
        let (table, is_cut) = Table::of(cells, grid == Grid::Sheet);
        self.shown.is_cut |= is_cut;
        self.shown.passages.push(Passage::Table(table));
    }

    fn overlook(&mut self, text: &str) {
        let Shown { overlooked, is_cut, .. } = &mut self.shown;
        let end = text.floor_char_boundary(self.bytes_max.saturating_sub(overlooked.len()));
        *is_cut |= end < text.len();
        overlooked.push_str(&text[..end]);
        if end > 0 {
            overlooked.push('\n');
        }
    }
}

/// Whether text of a channel was written for people to read.
pub(crate) const fn is_read(channel: Channel) -> bool {
    is_seen(channel) || is_overlooked(channel)
}

const fn is_seen(channel: Channel) -> bool {
    matches!(channel, Channel::Visible | Channel::HeaderFooter | Channel::Output | Channel::Form)
}

pub(crate) const fn is_overlooked(channel: Channel) -> bool {
    matches!(
        channel,
        Channel::TrackedDeletion
            | Channel::TrackedInsertion
            | Channel::TrackedChange
            | Channel::Comment
            | Channel::HiddenText
            | Channel::WhiteText
            | Channel::TinyText
            | Channel::HiddenSheet
            | Channel::VeryHiddenSheet
            | Channel::HiddenRow
            | Channel::HiddenColumn
            | Channel::HiddenSlide
            | Channel::Notes
            | Channel::OffSlide
            | Channel::CoveredText
            | Channel::InvisibleText
            | Channel::OffPage
            | Channel::Layer
            | Channel::EarlierRevision
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell(row: u32, column: u32, channel: Channel) -> Place {
        Place { cell: (row, column), ..Place::of(channel) }
    }

    fn shown(block: &Block, bytes_max: usize) -> Shown {
        let mut gathering = Gathering::new(bytes_max);
        gathering.add(block);
        let mut all = gathering.beside();
        all.append(gathering);
        all.finish()
    }

    #[test]
    fn a_sheet_is_a_table_and_what_is_hidden_stands_apart() {
        let mut block = Block::new("p").with_sheet("Costs");
        block.push(cell(2, 3, Channel::Visible), "SUM(C1)");
        block.push(cell(2, 3, Channel::Visible), "7");
        block.push(cell(1, 1, Channel::Visible), "Rent");
        block.push(cell(2, 4, Channel::HiddenColumn), "secret");
        block.field(Place::of(Channel::Visible), "ref", "A1");
        block.push(Place::of(Channel::Property), "author");
        let table = Table {
            columns: vec!["A".into(), "C".into()],
            rows: vec![
                (1, vec!["Rent".into(), String::new()]),
                (2, vec![String::new(), "7".into()]),
            ],
        };
        let seen = shown(&block, 100);
        assert_eq!(seen.passages, [Passage::Sheet("Costs".into()), Passage::Table(table)]);
        assert_eq!((seen.overlooked.as_str(), seen.is_cut), ("secret\n", false));
    }

    #[test]
    fn cells_of_no_sheet_stand_side_by_side() {
        let mut block = Block::whole();
        for (at, text) in [((1, 1), "a"), ((1, 2), "b"), ((2, 1), "c")] {
            block.push(cell(at.0, at.1, Channel::Visible), text);
        }
        assert_eq!(shown(&block, 100).passages, [Passage::Lines("a\tb\nc\n".into())]);
    }

    #[test]
    fn a_text_has_headings_paragraphs_and_tables() {
        let mut block = Block::whole();
        let place = |paragraph, shape| Place { paragraph, shape, ..Place::of(Channel::Visible) };
        block.push(place(1, Shape::Heading(2)), "Why");
        block.push(place(2, Shape::Plain), "Because.");
        block.push(place(3, Shape::Cell(1, 1, 1)), "one");
        block.push(place(4, Shape::Cell(1, 1, 1)), "more");
        block.push(place(5, Shape::Cell(1, 1, 2)), "two");
        block.push(place(6, Shape::Cell(2, 1, 1)), "another table");
        let row = |cells: &[&str]| {
            let cells = cells.iter().map(|&cell| cell.to_owned()).collect();
            Passage::Table(Table { columns: Vec::new(), rows: vec![(1, cells)] })
        };
        let expected = [
            Passage::Heading(2, "Why".into()),
            Passage::Paragraph("Because.".into()),
            row(&["one\nmore", "two"]),
            row(&["another table"]),
        ];
        assert_eq!(shown(&block, 100).passages, expected);
    }

    #[test]
    fn pages_and_slides_are_named_once() {
        let mut block = Block::whole();
        let on = |page, slide| Place { page, slide, ..Place::of(Channel::Visible) };
        for (place, text) in [(on(1, 0), "a"), (on(1, 0), "b"), (on(2, 0), "c"), (on(0, 4), "d")] {
            block.push(place, text);
        }
        let lines = |text: &str| Passage::Lines(text.into());
        let expected = [
            Passage::Page(1),
            lines("a\nb\n"),
            Passage::Page(2),
            lines("c\n"),
            Passage::Slide(4),
            lines("d\n"),
        ];
        assert_eq!(shown(&block, 100).passages, expected);
    }

    #[test]
    fn no_more_is_shown_than_was_asked_for() {
        let mut block = Block::whole();
        for paragraph in 1..9 {
            block.push(Place { paragraph, ..Place::of(Channel::Visible) }, "äöü");
        }
        let short = shown(&block, 9);
        let expected = [Passage::Paragraph("äöü".into()), Passage::Paragraph("ä".into())];
        assert_eq!((short.passages.as_slice(), short.is_cut), (&expected[..], true));
        assert!(!shown(&block, 48).is_cut);
    }

    #[test]
    fn cells_far_apart_make_no_large_table() {
        let cells = (1..10_000).map(|at| ((at, at), "x".to_owned())).collect();
        let (table, is_cut) = Table::of(cells, true);
        assert_eq!(
            (table.columns.len(), table.rows.len(), is_cut),
            (COLUMNS_MAX, COLUMNS_MAX, true)
        );
        let cells = (1..10_000).flat_map(|row| (1..9).map(move |at| ((row, at), "x".to_owned())));
        let (table, is_cut) = Table::of(cells.collect(), true);
        assert_eq!((table.rows.len(), is_cut), (CELLS_MAX / 8, true));
    }
}
