//! A rough layout of paragraphs and tables. A file does not say where its words are, and that depends on the fonts of
//! the machine, so they are placed several times with different assumptions. Lengths are points, with y downwards.

use std::ops::Range;

use super::MARK;
use crate::read::pdf::geometry::{Point, Rect};
use crate::read::pdf::metrics::text_width;
use crate::read::pdf::state::Colour;

/// Width of letters relative to Helvetica, and height of a line relative to the size: from Calibri to Verdana.
pub(super) const ESTIMATES: [(f64, f64); 7] =
    [(0.95, 1.18), (0.86, 1.22), (0.88, 1.13), (1.0, 1.14), (1.0, 1.22), (1.09, 1.16), (1.17, 1.2)];

/// Width of a redaction mark relative to the size.
pub const MARK_WIDTH: f64 = 0.71;

/// Distance of the default tab stops.
const TAB: f64 = 36.0;

/// Distance between pages, so that nothing on one reaches the next.
const PAGE_GAP: f64 = 1000.0;

/// Space between the edge of a cell and its text.
const CELL_PADDING: f64 = 6.0;

pub(crate) fn is_monospaced(font: &str) -> bool {
    let font = font.to_ascii_lowercase();
    ["courier", "mono", "consol"].iter().any(|part| font.contains(part))
}

/// The width of a text relative to its size, in a standard font.
pub fn measure(font: &str, text: &str) -> f64 {
    let extra = |letter: char| match letter {
        MARK => MARK_WIDTH - 0.556,
        _ if is_ideograph(letter) => 1.0 - 0.556,
        _ => 0.0,
    };
    text_width(font, text) / 1000.0 + text.chars().map(extra).sum::<f64>()
}

const fn is_ideograph(letter: char) -> bool {
    matches!(letter, '\u{2e80}'..='\u{d7af}' | '\u{ff00}'..='\u{ff60}')
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Leading {
    Times(f64),
    Exactly(f64),
    AtLeast(f64),
}

#[derive(Clone, Copy)]
pub(super) struct Font {
    pub(super) size: f64,
    pub(super) is_bold: bool,
    pub(super) is_monospaced: bool,
    /// The colour, if nothing but other shapes is behind the text.
    pub(super) bare_ink: Option<Colour>,
}

pub(super) struct Word {
    /// The number of its text element, and its bytes there with the space after it.
    pub(super) text: usize,
    pub(super) range: Range<usize>,
    pub(super) font: Font,
    pub(super) is_mark: bool,
    pub(super) has_letters: bool,
}

pub(super) enum Content {
    Word(Word),
    /// An inline drawing, or the anchor of a floating one.
    Object,
    Tab,
    LineBreak,
    PageBreak,
}

pub(super) struct Piece {
    pub(super) content: Content,
    width: f64,
    height: f64,
}

impl Piece {
    pub(super) const fn word(&self) -> Option<&Word> {
        if let Content::Word(word) = &self.content { Some(word) } else { None }
    }
}

#[derive(Clone, Copy)]
pub(super) struct Paragraph {
    pub(super) before: f64,
    pub(super) after: f64,
    pub(super) left: f64,
    pub(super) first_line: f64,
    pub(super) leading: Leading,
    /// The share of a line's free space that goes before it.
    pub(super) align: f64,
    /// The font size of an empty line.
    pub(super) size: f64,
}

pub(super) enum Step {
    Paragraph(Paragraph, Range<usize>),
    RowStart,
    /// The next cell, with its width.
    Cell(f64),
    /// With the least height of the row.
    RowEnd(f64),
}

#[derive(Default)]
pub(super) struct Flow {
    pub(super) steps: Vec<Step>,
    pub(super) pieces: Vec<Piece>,
}

/// Where a paragraph is.
pub(super) struct Block {
    pub(super) pieces: Range<usize>,
    /// The left edge of its column, and its top.
    pub(super) origin: Point,
    /// Where its last line ends.
    pub(super) end: f64,
    pub(super) page_top: f64,
    pub(super) bounds: Rect,
}

#[derive(Default)]
pub(super) struct Layout {
    /// For each piece; those of words reach from the baseline up by the font size.
    pub(super) places: Vec<Rect>,
    pub(super) blocks: Vec<Block>,
    pub(super) height: f64,
}

impl Layout {
    /// The pieces of the paragraphs around a piece whose words are at the height of an area.
    pub(super) fn level_with(&self, piece: usize, area: &Rect) -> Range<usize> {
        const NEIGHBOURS: usize = 16;
        let own = self.blocks.partition_point(|block| block.pieces.end <= piece);
        let around = self.blocks.iter().skip(own.saturating_sub(NEIGHBOURS)).take(2 * NEIGHBOURS);
        let level = around
            .filter(|it| it.bounds.top.min(area.top) - it.bounds.bottom.max(area.bottom) > 2.0);
        level
            .map(|it| it.pieces.clone())
            .reduce(|all, next| all.start..next.end)
            .unwrap_or_default()
    }

    pub(super) fn block_of(&self, piece: usize) -> Option<&Block> {
        self.blocks.get(self.blocks.partition_point(|block| block.pieces.end <= piece))
    }
}

/// The space that text flows into.
#[derive(Clone, Copy)]
pub(super) struct Column {
    pub(super) width: f64,
    pub(super) wraps: bool,
    pub(super) page_height: f64,
}

/// A row that is being laid out.
struct Row {
    outer: (f64, f64),
    next_cell: f64,
    top: f64,
    bottom: f64,
}

struct Cursor {
    column: Column,
    estimate: (f64, f64),
    left: f64,
    y: f64,
    page_top: f64,
}

impl Cursor {
    fn next_page(&mut self) {
        if self.y > self.page_top && self.column.page_height.is_finite() {
            self.page_top += self.column.page_height + PAGE_GAP;
            self.y = self.page_top;
        }
    }
}

impl Flow {
    pub(super) fn push(&mut self, content: Content, width: f64, height: f64) -> usize {
        self.pieces.push(Piece { content, width, height });
        self.pieces.len() - 1
    }

    /// Adds the words of a text element.
    pub(super) fn add_text(&mut self, at: usize, text: &str, font: Font) {
        let name = match (font.is_monospaced, font.is_bold) {
            (true, _) => "Courier",
            (_, true) => "Helvetica-Bold",
            _ => "Helvetica",
        };
        let mut start = 0;
        for word in
            text.split_inclusive(|letter: char| letter.is_whitespace() || is_ideograph(letter))
        {
            let range = start..start + word.len();
            start = range.end;
            let (is_mark, has_letters) =
                (word.contains(MARK), word.contains(char::is_alphanumeric));
            let content = Content::Word(Word { text: at, range, font, is_mark, has_letters });
            self.push(content, measure(name, word) * font.size, font.size);
        }
    }

    /// Pieces in order, with those of the same paragraph that could be in their place with other fonts and indents. The
    /// error grows along a paragraph, and tab stops can be anywhere.
    pub(super) fn widened(&self, pieces: &[usize]) -> Vec<usize> {
        let mut all: Vec<usize> = Vec::new();
        for step in &self.steps {
            let Step::Paragraph(_, paragraph) = step else { continue };
            let from = |at: usize| pieces.partition_point(|piece| *piece < at);
            let own = &pieces[from(paragraph.start)..from(paragraph.end)];
            let Some((first, last)) = own.first().zip(own.last()) else { continue };
            let has_tabs =
                self.pieces[paragraph.clone()].iter().any(|it| matches!(it.content, Content::Tab));
            let margin =
                |at: usize| if has_tabs { paragraph.len() } else { 2 + (at - paragraph.start) / 5 };
            let start = first.saturating_sub(margin(*first)).max(paragraph.start);
            all.extend(start..(last + 1 + margin(*last)).min(paragraph.end));
        }
        all
    }

    pub(super) fn layout(&self, column: Column, estimate: (f64, f64)) -> Layout {
        let mut layout =
            Layout { places: vec![Rect::NOTHING; self.pieces.len()], ..Layout::default() };
        let mut cursor = Cursor { column, estimate, left: 0.0, y: 0.0, page_top: 0.0 };
        let mut rows: Vec<Row> = Vec::new();
        for step in &self.steps {
            match step {
                Step::Paragraph(paragraph, pieces) => {
                    self.paragraph(paragraph, pieces.clone(), &mut cursor, &mut layout)
                }
                Step::RowStart => {
                    let outer = (cursor.left, cursor.column.width);
                    rows.push(Row {
                        outer,
                        next_cell: cursor.left,
                        top: cursor.y,
                        bottom: cursor.y,
                    });
                }
                Step::Cell(width) => {
                    let Some(row) = rows.last_mut() else { continue };
                    row.bottom = row.bottom.max(cursor.y);
                    (cursor.left, cursor.y) = (row.next_cell + CELL_PADDING, row.top);
                    cursor.column.width = width - 2.0 * CELL_PADDING;
                    row.next_cell += width;
                }
                Step::RowEnd(height) => {
                    let Some(row) = rows.pop() else { continue };
                    cursor.y = cursor.y.max(row.bottom).max(row.top + height);
                    (cursor.left, cursor.column.width) = row.outer;
                }
            }
        }
        layout.height = cursor.y;
        layout
    }

    fn paragraph(
        &self,
        paragraph: &Paragraph,
        pieces: Range<usize>,
        cursor: &mut Cursor,
        layout: &mut Layout,
    ) {
        let (mut next, mut start) = (pieces.start, None);
        let (top, room) = (cursor.y, cursor.column.width - paragraph.left);
        cursor.y += paragraph.before;
        while next < pieces.end || start.is_none() {
            let indent = if start.is_none() { paragraph.first_line } else { 0.0 };
            let (line, used) =
                self.fill_line(next..pieces.end, indent, room, cursor, &mut layout.places);
            next = line.end;
            let (mut size, mut object) = (0.0_f64, 0.0_f64);
            for piece in &self.pieces[line.clone()] {
                let highest =
                    if matches!(piece.content, Content::Object) { &mut object } else { &mut size };
                *highest = highest.max(piece.height);
            }
            let text = if size > 0.0 { size } else { paragraph.size } * cursor.estimate.1;
            let height = match paragraph.leading {
                Leading::Times(times) => (text * times).max(object + 0.2 * text),
                Leading::AtLeast(least) => text.max(least).max(object),
                Leading::Exactly(height) => height,
            };
            let is_break =
                line.len() == 1 && matches!(self.pieces[line.start].content, Content::PageBreak);
            if is_break || cursor.y + height > cursor.page_top + cursor.column.page_height {
                cursor.next_page();
            }
            if is_break && next < pieces.end {
                continue;
            }
            start = start.or(Some((top.max(cursor.page_top), cursor.page_top)));
            let left = cursor.left + paragraph.left + paragraph.align * (room - used);
            let baseline = cursor.y + (0.8 * text.min(height)).max(object);
            for at in line {
                let Rect { left: from, right: to, .. } = layout.places[at];
                layout.places[at] = Rect::between([
                    left + from,
                    baseline - self.pieces[at].height,
                    left + to,
                    baseline,
                ]);
            }
            cursor.y += if is_break { 0.0 } else { height };
        }
        let end = cursor.y;
        cursor.y += paragraph.after;
        let (top, page_top) = start.unwrap_or_default();
        let words = pieces.clone().filter(|at| self.pieces[*at].word().is_some());
        let bounds = words
            .map(|at| layout.places[at])
            .reduce(|all, it| all.join(&it))
            .unwrap_or(Rect::NOTHING);
        layout.blocks.push(Block { pieces, origin: (cursor.left, top), end, page_top, bounds });
    }

    /// Takes pieces until a line is full, and notes where each starts and ends in it. Gives them and their width.
    fn fill_line(
        &self,
        pieces: Range<usize>,
        indent: f64,
        room: f64,
        cursor: &Cursor,
        places: &mut [Rect],
    ) -> (Range<usize>, f64) {
        let mut x = indent;
        for at in pieces.clone() {
            let piece = &self.pieces[at];
            let width = match &piece.content {
                Content::Word(word) if !word.font.is_monospaced => piece.width * cursor.estimate.0,
                Content::Tab => TAB - x.rem_euclid(TAB),
                _ => piece.width,
            };
            let is_page_break = matches!(piece.content, Content::PageBreak);
            let is_full = cursor.column.wraps && width > 0.0 && x > indent && x + width > room;
            if at > pieces.start && (is_full || is_page_break) {
                return (pieces.start..at, x);
            }
            places[at] = Rect::between([x, 0.0, x + width, 0.0]);
            x += width;
            if is_page_break || matches!(piece.content, Content::LineBreak) {
                return (pieces.start..at + 1, x);
            }
        }
        (pieces, x)
    }
}
