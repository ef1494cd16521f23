//! Text of one part of a document, gathered from its pieces, with the place of each.

use std::collections::{BTreeMap, HashMap};

use crate::finding::{Channel, Location};

/// Most images of one part that the view shows in place.
const ANCHORS_MAX: usize = 2_000;

/// Where a piece of text stands within its part. Zero means: does not apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub channel: Channel,
    pub slide: u32,
    pub page: u32,
    pub paragraph: u32,
    /// Row and column of a cell, counted from 1.
    pub cell: (u32, u32),
    /// Field, as an index into the block's names plus 1.
    pub field: u32,
    pub shape: Shape,
}

/// What a piece of a text is to whoever reads the text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Shape {
    #[default]
    Plain,
    /// A heading of this level, from 1 on.
    Heading(u8),
    /// In a cell of a table: numbers of the table, the row and the column.
    Cell(u16, u16, u16),
    /// The formula of a sheet's cell. Its result follows it.
    Formula,
}

impl Place {
    pub const fn of(channel: Channel) -> Self {
        let shape = Shape::Plain;
        Self { channel, slide: 0, page: 0, paragraph: 0, cell: (0, 0), field: 0, shape }
    }
}

#[derive(Clone, Copy, Debug)]
struct Piece {
    start: usize,
    place: Place,
}

/// Where a part shows an image.
#[derive(Clone, Debug)]
pub struct Anchor {
    /// Bytes of the text before it.
    pub offset: usize,
    pub place: Place,
    /// The relationship ID.
    pub link: String,
    /// Whether the image is only the fallback for an SVG file.
    pub has_vector: bool,
}

/// Text of one part.
#[derive(Clone, Debug, Default)]
pub struct Block {
    part: Option<String>,
    sheet: Option<String>,
    fields: Vec<String>,
    /// Positions in `fields`; only ever asked by name, so its order does not matter.
    field_index: HashMap<String, u32>,
    pieces: Vec<Piece>,
    text: String,
    anchors: Vec<Anchor>,
    /// Numbers as their cells display them, by row and column.
    displayed: BTreeMap<(u32, u32), String>,
}

impl Block {
    pub fn new(part: &str) -> Self {
        Self { part: Some(part.to_owned()), ..Self::default() }
    }

    pub fn whole() -> Self {
        Self::default()
    }

    pub fn with_sheet(mut self, sheet: &str) -> Self {
        self.sheet = Some(sheet.to_owned());
        self
    }

    /// Adds a piece; nothing is found across two pieces unless it may span lines.
    pub fn push(&mut self, place: Place, text: &str) {
        if text.trim().is_empty() {
            return;
        }
        self.pieces.push(Piece { start: self.text.len(), place });
        self.text.push_str(text);
        self.text.push('\n');
    }

    /// Adds the value of a named field.
    pub fn field(&mut self, mut place: Place, name: &str, value: &str) {
        place.field = self.number_of(name);
        self.push(place, value);
    }

    fn number_of(&mut self, name: &str) -> u32 {
        self.field_index.get(name).copied().unwrap_or_else(|| {
            self.fields.push(name.to_owned());
            // More fields than that are no document; they have no name then.
            let at = u32::try_from(self.fields.len()).unwrap_or(0);
            self.field_index.insert(name.to_owned(), at);
            at
        })
    }

    /// Adds what another block of the same part holds.
    pub fn append(&mut self, other: &Self) {
        let numbers: Vec<u32> = other.fields.iter().map(|name| self.number_of(name)).collect();
        let start = self.text.len();
        self.pieces.extend(other.pieces.iter().map(|piece| {
            let field = (piece.place.field as usize).checked_sub(1);
            let field = field.and_then(|at| numbers.get(at)).copied().unwrap_or(0);
            Piece { start: start + piece.start, place: Place { field, ..piece.place } }
        }));
        self.text.push_str(&other.text);
        self.displayed.extend(other.displayed.clone());
    }

    /// The same with each paragraph in one piece, as a copy has it; `None` if all are. Readers split a paragraph where its
    /// text becomes hard to see, even inside a word.
    pub fn rejoined(&self) -> Option<Self> {
        let stays = |it: Place| {
            matches!(it.channel, Channel::Visible | Channel::WhiteText | Channel::TinyText)
        };
        let continues = |one: Place, next: Place| {
            one.channel != next.channel
                && stays(one)
                && stays(next)
                && one.paragraph > 0
                && one.page == 0
                && one == Place { channel: one.channel, ..next }
        };
        if !self.pieces.windows(2).any(|two| continues(two[0].place, two[1].place)) {
            return None;
        }
        let mut joined = Self { pieces: Vec::new(), text: String::new(), ..self.clone() };
        let mut last = None;
        for (place, text) in self.each() {
            if last.replace(place).is_some_and(|last| continues(last, place)) {
                joined.text.insert_str(joined.text.len() - 1, text);
            } else {
                joined.push(place, text);
            }
        }
        Some(joined)
    }

    /// A block of the same part, without pieces.
    pub fn emptied(&self) -> Self {
        let (part, sheet, fields) = (self.part.clone(), self.sheet.clone(), self.fields.clone());
        Self { part, sheet, fields, ..Self::default() }
    }

    /// The place and the bytes of the piece at an offset.
    pub fn piece_at(&self, offset: usize) -> Option<(Place, std::ops::Range<usize>)> {
        let next = self.pieces.partition_point(|piece| piece.start <= offset);
        let Piece { start, place } = self.pieces[next.checked_sub(1)?];
        Some((place, start..self.pieces.get(next).map_or(self.text.len(), |it| it.start) - 1))
    }

    /// Notes an image after the text so far. A vector image belongs to the image before it.
    pub fn anchor(&mut self, place: Place, link: String, is_vector: bool) {
        if let Some(last) = self.anchors.last_mut() {
            last.has_vector |= is_vector;
        }
        if self.anchors.len() < ANCHORS_MAX {
            self.anchors.push(Anchor { offset: self.text.len(), place, link, has_vector: false });
        }
    }

    pub fn anchors(&self) -> &[Anchor] {
        &self.anchors
    }

    /// A copy of its first pieces.
    pub fn first(&self, count: usize) -> Self {
        let end = self.pieces.get(count).map_or(self.text.len(), |piece| piece.start);
        Self {
            part: self.part.clone(),
            sheet: self.sheet.clone(),
            fields: self.fields.clone(),
            field_index: HashMap::new(),
            pieces: self.pieces.iter().take(count).copied().collect(),
            text: self.text[..end].to_owned(),
            anchors: self.anchors.clone(),
            displayed: self.displayed.clone(),
        }
    }

    pub fn set_displayed(&mut self, cell: (u32, u32), text: String) {
        self.displayed.insert(cell, text);
    }

    pub fn displayed(&self, cell: (u32, u32)) -> Option<&str> {
        self.displayed.get(&cell).map(String::as_str)
    }

    pub fn field_name(&self, place: Place) -> Option<&str> {
        self.fields.get((place.field as usize).checked_sub(1)?).map(String::as_str)
    }

    /// Whether a range stays within one cell or paragraph, as a value must that a copy replaces.
    pub fn is_in_one_piece(&self, range: &std::ops::Range<usize>) -> bool {
        let next = self.pieces.partition_point(|piece| piece.start <= range.start);
        self.pieces.get(next).is_none_or(|piece| range.end <= piece.start)
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether a range of the text names a spreadsheet function, as `MAX` does in `MAX(A1:A9)`.
    pub fn is_function_name(&self, range: std::ops::Range<usize>) -> bool {
        (self.sheet.is_some() || self.part() == "xl/workbook.xml")
            && self.text[range.end..].starts_with('(')
            && self.text[range].bytes().all(|byte| byte.is_ascii_uppercase())
    }

    /// Name of the part; empty for a whole file.
    pub fn part(&self) -> &str {
        self.part.as_deref().unwrap_or_default()
    }

    /// Name of the sheet that it is of.
    pub fn sheet(&self) -> Option<&str> {
        self.sheet.as_deref()
    }

    /// Values of the named fields.
    pub fn values(&self) -> impl Iterator<Item = &str> {
        self.each().filter(|(place, _)| place.field > 0).map(|(_, text)| text)
    }

    /// Each piece with its place.
    pub fn each(&self) -> impl Iterator<Item = (Place, &str)> {
        let ends = self.pieces.iter().skip(1).map(|piece| piece.start).chain([self.text.len()]);
        // Each piece ends with a line feed of its own.
        self.pieces.iter().zip(ends).filter_map(|(piece, end)| {
            Some((piece.place, self.text.get(piece.start..end.saturating_sub(1))?))
        })
    }

    pub const fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// The location of a place of this part.
    pub fn locate(&self, path: &[String], place: Place) -> Location {
        let some = |number: u32| (number > 0).then_some(number);
        let field = (place.field as usize).checked_sub(1).and_then(|at| self.fields.get(at));
        Location {
            path: path.to_vec(),
            part: self.part.clone(),
            channel: place.channel,
            commit: None,
            sheet: self.sheet.clone(),
            cell: cell_name(place.cell),
            slide: some(place.slide),
            page: some(place.page),
            paragraph: some(place.paragraph),
            field: field.cloned(),
            line: None,
            bytes: None,
        }
    }

    /// The location of a range of the text, with its bytes counted from the start of its piece.
    pub fn locate_range(&self, path: &[String], start: usize, end: usize) -> Location {
        let at = self.pieces.partition_point(|piece| piece.start <= start).saturating_sub(1);
        let Some(piece) = self.pieces.get(at) else { return Location::default() };
        let mut location = self.locate(path, piece.place);
        let offset = |at: usize| (at - piece.start.min(at)) as u64;
        location.bytes = Some(crate::finding::ByteRange { start: offset(start), end: offset(end) });
        location
    }
}

/// Name of a cell: `(2, 3)` is `C2`.
fn cell_name((row, column): (u32, u32)) -> Option<String> {
    if row == 0 || column == 0 {
        return None;
    }
    Some(format!("{}{row}", column_name(column)))
}

/// Letters of a column, counted from 1.
pub fn column_name(mut column: u32) -> String {
    let mut letters = Vec::new();
    while column > 0 {
        column -= 1;
        letters.push(char::from(b'A' + (column % 26) as u8));
        column /= 26;
    }
    letters.iter().rev().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_is_located_in_its_piece() {
        let mut block = Block::new("p").with_sheet("S");
        block.push(Place { cell: (2, 28), ..Place::of(Channel::Visible) }, "first");
        block.push(Place::of(Channel::Notes), "  ");
        block.field(Place::of(Channel::Property), "title", "second");
        let first = block.locate_range(&[], 1, 3);
        assert_eq!(block.values().collect::<Vec<_>>(), ["second"]);
        assert_eq!((first.cell.as_deref(), first.sheet.as_deref()), (Some("AB2"), Some("S")));
        let second = block.locate_range(&[], 6, 8);
        assert_eq!((second.field.as_deref(), second.channel), (Some("title"), Channel::Property));
        assert_eq!(second.bytes, Some(crate::finding::ByteRange { start: 0, end: 2 }));
        let mut joined = Block::new("p").with_sheet("S");
        joined.field(Place::of(Channel::Property), "other", "x");
        joined.append(&block);
        assert_eq!(joined.text(), "x\nfirst\nsecond\n");
        assert_eq!(joined.locate_range(&[], 8, 10), second);
        assert_eq!(joined.locate_range(&[], 3, 5), first);
    }

    #[test]
    fn columns_have_letters() {
        for (column, name) in [(1, "A"), (26, "Z"), (27, "AA"), (702, "ZZ"), (703, "AAA")] {
            assert_eq!(column_name(column), name);
        }
    }
}
