//! Sorts what the readers found into sections and items.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;

use super::marks::{Mark, Marker, Span, Subject, within};
use super::page::Page;
use super::parts::Links;
use super::sources::Source;
use super::{Item, Section, SectionKind};
use crate::block::{Anchor, Block, Place, Shape};
use crate::finding::Channel;
use crate::gather::{is_overlooked, is_read};
use crate::read::office::words::is_part_name;

/// A longer text is split into several items, so that a chunk stays small.
const ITEM_BYTES_MAX: usize = 4 << 10;
/// Attributes that hold alternative text.
const DESCRIPTIONS: [&str; 3] = ["descr", "title", "tooltip"];

/// Identifies a section within its file.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Key(SectionKind, u32, String);

impl Key {
    const fn of(kind: SectionKind) -> Self {
        Self(kind, 0, String::new())
    }
}

struct Layout<'s> {
    marker: Marker<'s>,
    sections: Vec<Section>,
    positions: HashMap<(Vec<String>, Key), usize>,
    /// By path, each with whether the text has shown it.
    images: BTreeMap<Vec<String>, (Item, bool)>,
    links: HashMap<Vec<String>, Links>,
    /// Texts that a section shows only once.
    listed: HashSet<(usize, String)>,
}

pub(super) fn arrange(
    sources: Vec<(Vec<String>, Source)>,
    mut marker: Marker<'_>,
) -> (Vec<Section>, Vec<Mark>) {
    let (mut images, mut files) = (BTreeMap::new(), HashMap::from([(Vec::new(), 0)]));
    for (path, source) in &sources {
        let next = files.len();
        files.entry(path.clone()).or_insert(next);
        if let Source::Image { id, is_editable, .. } = source {
            let (image, mark) = (Some(id.as_str().into()), marker.image(id));
            let item = Item { image, mark, is_editable: *is_editable, ..Item::default() };
            images.insert(path.clone(), (item, false));
        }
    }
    let (sections, positions, links, listed) = Default::default();
    let mut layout = Layout { marker, sections, positions, images, links, listed };
    let mut pdfs = HashMap::new();
    for (path, source) in sources {
        match source {
            Source::Block(block) => layout.block(&path, &block.rejoined().unwrap_or(block)),
            Source::Lines(text) => layout.lines(&path, &text),
            Source::Page(page) => {
                layout.page(&path, pdfs.get(&path).cloned().unwrap_or_default(), page)
            }
            Source::Pdf { id, .. } => drop(pdfs.insert(path, id)),
            Source::Links(links) => drop(layout.links.insert(path, links)),
            Source::Image { .. } => {}
        }
    }
    layout.other_images();
    let Layout { mut sections, marker, .. } = layout;
    sections.retain(|section| !section.items.is_empty() || section.page.is_some());
    sections.sort_by_key(|Section { kind, path, number, .. }| {
        (*kind == SectionKind::Details, files.get(path).copied(), *number == 0, *number, *kind)
    });
    (sections, marker.marks)
}

/// Appends a range of a text as one item like `like`, or as several if it is long.
fn push(items: &mut Vec<Item>, like: Item, text: &str, range: Range<usize>, spans: &[Span]) {
    let mut start = range.start;
    loop {
        let mut end = text.floor_char_boundary(range.end.min(start + ITEM_BYTES_MAX));
        if end < range.end {
            end = text[start..end].rfind([' ', '\n']).map_or(end, |at| start + at + 1);
        }
        let offset = |at: usize| text[start..at.clamp(start, end)].encode_utf16().count() as u32;
        let marks = within(spans, &(start..end)).iter();
        items.push(Item {
            text: text[start..end].to_owned(),
            marks: marks
                .map(|it| [offset(it.range.start), offset(it.range.end), it.mark])
                .collect(),
            continues: like.continues || start > range.start,
            ..like.clone()
        });
        start = end;
        if start >= range.end {
            return;
        }
    }
}

/// An empty item at a place.
fn item_at(place: Place) -> Item {
    match place.shape {
        Shape::Cell(table, row, column) => {
            Item { table, cell: (row.into(), column.into()), ..Item::default() }
        }
        Shape::Heading(heading) => Item { heading, ..Item::default() },
        Shape::Plain | Shape::Formula => Item { cell: place.cell, ..Item::default() },
    }
}

/// Whether text outside the pages was written by a person, and so is shown even without a mark.
fn is_telling(block: &Block, place: Place) -> bool {
    match (place.channel, block.field_name(place)) {
        (Channel::OtherPart | Channel::Visible, Some(field)) => DESCRIPTIONS.contains(&field),
        (Channel::OtherPart, None) => {
            block.part().starts_with("ppt/slideMaster") && place.paragraph > 0
                || block.part().contains("/diagrams/data")
        }
        (Channel::Property, field) => {
            block.part() != "docProps/app.xml" || matches!(field, Some("Company" | "Manager"))
        }
        (channel, _) => matches!(
            channel,
            Channel::Author
                | Channel::ExternalLink
                | Channel::Connection
                | Channel::Template
                | Channel::Position
                | Channel::CommitMessage
        ),
    }
}

/// Whether a piece is the position, the size or a setting of the box around a workbook's comment.
fn is_comment_box(block: &Block, place: Place, piece: &str) -> bool {
    let is_words = piece.contains(' ') && piece.contains(char::is_alphabetic);
    block.part().starts_with("xl/")
        && block.part().ends_with(".vml")
        && (place.field > 0 || !is_words)
}

impl Layout<'_> {
    fn section(&mut self, path: &[String], key: Key) -> usize {
        *self.positions.entry((path.to_vec(), key)).or_insert_with_key(|(path, key)| {
            let Key(kind, number, name) = key.clone();
            self.sections.push(Section {
                kind,
                number,
                name,
                path: path.clone(),
                ..Section::default()
            });
            self.sections.len() - 1
        })
    }

    fn key(&self, path: &[String], block: &Block, place: Place) -> Key {
        let part = block.part();
        let is_chart = part.contains("/charts/chart") && place.field == 0;
        let is_setting = place.field > 0 && (block.sheet().is_some() || part.ends_with(".xml"));
        let slide = match self.links.get(path) {
            Some(links) => links.slides.get(part).copied().unwrap_or(0),
            None => place.slide,
        };
        match block.sheet() {
            _ if is_chart => Key(SectionKind::Charts, slide, String::new()),
            _ if is_setting || !is_read(place.channel) && place.channel != Channel::PictureText => {
                Key::of(SectionKind::Details)
            }
            Some(name) if place.cell.0 > 0 => Key(SectionKind::Sheet, 0, name.to_owned()),
            _ if slide > 0 => Key(SectionKind::Slide, slide, String::new()),
            _ if part.starts_with("word/header") => Key::of(SectionKind::Header),
            _ if place.channel == Channel::HeaderFooter => Key::of(SectionKind::Footer),
            _ => Key(SectionKind::Text, place.page, String::new()),
        }
    }

    fn block(&mut self, path: &[String], block: &Block) {
        let (text, mut start, mut last) = (block.text(), 0, None::<Place>);
        let spans = self.marker.spans(text, Some(block));
        let (mut pieces, mut anchors) =
            (block.each().peekable(), block.anchors().iter().peekable());
        while let Some((place, piece)) = pieces.next() {
            while let Some(anchor) = anchors.next_if(|anchor| anchor.offset <= start) {
                self.anchor(path, block, anchor);
                last = None;
            }
            let range = start..start + piece.len();
            start = range.end + 1;
            let (key, spans) = (self.key(path, block, place), within(&spans, &range));
            let (kind, mut item) = (key.0, item_at(place));
            let is_shown = match kind {
                _ if is_comment_box(block, place, piece) => {
                    spans.iter().any(|span| span.is_certain)
                }
                // A cell's formula comes before its value.
                SectionKind::Sheet if block.part().starts_with("xl/worksheets/") => {
                    !spans.is_empty() || pieces.peek().is_none_or(|(next, _)| *next != place)
                }
                SectionKind::Charts => {
                    piece.contains(char::is_alphabetic)
                        && !piece.contains("!$")
                        && piece != "General"
                }
                // A notes page repeats the number of its slide.
                SectionKind::Slide if place.channel == Channel::Notes => piece != key.1.to_string(),
                SectionKind::Details if is_telling(block, place) => true,
                SectionKind::Details if place.channel == Channel::OtherPart => {
                    spans.iter().any(|span| span.is_certain)
                }
                SectionKind::Details => !spans.is_empty(),
                _ => true,
            };
            if !is_shown {
                continue;
            }
            let is_list = matches!(kind, SectionKind::Details | SectionKind::Charts);
            let section = self.section(if kind == SectionKind::Details { &[] } else { path }, key);
            if is_list {
                if !self.listed.insert((section, piece.to_owned())) {
                    continue;
                }
                item = Item::default();
            } else {
                let is_same = |it: Place| it == Place { channel: it.channel, ..place };
                let has_paragraphs = place.paragraph > 0 && !block.part().is_empty();
                item.continues = last.replace(place).is_some_and(is_same) && has_paragraphs;
            }
            item.displayed =
                block.displayed(place.cell).filter(|_| piece.parse::<f64>().is_ok()).map(Box::from);
            item.label = block.field_name(place).map(Box::from);
            let is_hidden = is_overlooked(place.channel)
                || matches!(place.channel, Channel::Author | Channel::Property | Channel::Position);
            item.mark =
                is_hidden.then(|| self.marker.mark(Subject::Hidden { hidden: place.channel }));
            push(&mut self.sections[section].items, item, text, range, spans);
        }
        anchors.for_each(|anchor| self.anchor(path, block, anchor));
    }

    /// Shows an image where the text refers to it.
    fn anchor(&mut self, path: &[String], block: &Block, anchor: &Anchor) {
        let key = self.key(path, block, anchor.place);
        let link = (block.part().to_owned(), anchor.link.clone());
        let Some(target) = self.links.get(path).and_then(|links| links.images.get(&link)) else {
            return;
        };
        let inner = [path, std::slice::from_ref(target)].concat();
        let Some((image, is_shown)) = self.images.get_mut(&inner) else { return };
        // Office would go on showing the vector version, without the box.
        image.is_editable &= !anchor.has_vector;
        if key.0 == SectionKind::Details {
            return;
        }
        *is_shown = true;
        let Item { cell, table, .. } = item_at(anchor.place);
        let item = Item { cell, table, ..image.clone() };
        let section = self.section(path, key);
        let items = &mut self.sections[section].items;
        if items.last().is_none_or(|last| last.image != item.image) {
            items.push(item);
        }
    }

    fn other_images(&mut self) {
        for (mut path, (mut item, is_shown)) in std::mem::take(&mut self.images) {
            let name = path.pop().unwrap_or_default();
            if is_shown {
                continue;
            }
            if name.starts_with("docProps/thumbnail") || name.starts_with("Thumbnails/") {
                item.mark = Some(self.marker.mark(Subject::Hidden { hidden: Channel::Thumbnail }));
            } else if !name.is_empty() && !is_part_name(&name) {
                item.label = Some(name.into());
            }
            let section = self.section(&path, Key::of(SectionKind::Images));
            self.sections[section].items.push(item);
        }
    }

    fn lines(&mut self, path: &[String], text: &str) {
        let (spans, mut start) = (self.marker.spans(text, None), 0);
        let section = self.section(path, Key::of(SectionKind::Code));
        for (number, line) in (1..).zip(text.split_terminator('\n')) {
            let item = Item { cell: (number, 0), ..Item::default() };
            push(&mut self.sections[section].items, item, text, start..start + line.len(), &spans);
            start += line.len() + 1;
        }
    }

    fn page(&mut self, path: &[String], pdf: String, page: Page) {
        let spans = self.marker.spans(&page.text, None);
        let at = self.section(path, Key(SectionKind::Page, page.number, String::new()));
        let section = &mut self.sections[at];
        section.page = Some((pdf, page.size.0, page.size.1));
        for (id, frame) in page.images {
            if let mark @ Some(_) = self.marker.image(&id) {
                section.items.push(Item {
                    image: Some(id.into()),
                    mark,
                    frame: Some(frame),
                    ..Item::default()
                });
            }
        }
        for (range, frame) in page.words {
            let item = Item { frame: Some(frame), ..Item::default() };
            push(&mut section.items, item, &page.text, range, &spans);
        }
    }
}
