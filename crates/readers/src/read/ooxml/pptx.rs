//! PowerPoint presentations: text by slide, notes, comments with their authors, hidden slides,
//! shapes outside the slide.

use std::collections::BTreeSet;

use super::alternate::Alternate;
use super::package::{Package, number_of};
use super::parts::{anchor, finish};
use super::tables::Tables;
use super::unseen::{Deck, Unseen, is_shape};
use crate::block::{Block, Place, Shape};
use crate::finding::Channel;
use crate::notice::Notice;
use crate::read::rest::Rest;
use crate::read::xml::{Element, Node, is_on, walk};
use crate::scan::{Scan, Site};

/// Text smaller than this, in hundredths of a point, cannot be read.
const TINY_HUNDREDTHS: i64 = 400;

const MAIN: &str = "ppt/presentation.xml";
const SLIDES: &str = "ppt/slides/";

/// Parts with text, and the channel of that text.
const STORIES: [(&str, Channel); 8] = [
    (SLIDES, Channel::Visible),
    ("ppt/notesSlides/", Channel::Notes),
    ("ppt/slideLayouts/", Channel::OtherPart),
    ("ppt/slideMasters/", Channel::OtherPart),
    ("ppt/notesMasters/", Channel::OtherPart),
    ("ppt/handoutMasters/", Channel::OtherPart),
    ("ppt/comments/", Channel::Comment),
    ("ppt/diagrams/data", Channel::Visible),
];

pub(super) fn read(scan: &mut Scan<'_>, site: &Site, package: &mut Package) {
    let deck = Deck::of(&*package, MAIN);
    if let Some(text) = package.take(MAIN) {
        super::parts::generic(scan, site, MAIN, &text, Channel::OtherPart);
    }
    for (begin, channel) in STORIES {
        let parts = package.take_all(begin);
        let read = |scan: &mut Scan<'_>, (name, text): &(String, String)| {
            let unseen = if begin == SLIDES {
                deck.unseen(&*package, name, text)
            } else {
                Unseen::default()
            };
            story(scan, site, name, text, channel, &unseen);
        };
        scan.side_by_side(&parts, read, |_| {});
    }
    for begin in ["ppt/commentAuthors", "ppt/authors"] {
        for name in package.names(begin, ".xml") {
            if let Some(text) = package.take(&name) {
                authors(scan, site, &name, &text);
            }
        }
    }
}

fn number(element: &Element<'_>, name: &str) -> Option<i64> {
    element.get(name).and_then(|value| value.parse().ok())
}

/// What is known while a slide is read.
struct Story<'s> {
    unseen: &'s Unseen,
    /// Numbers of the shapes that are open, and of the elements that have begun.
    shapes: Vec<usize>,
    elements: usize,
    /// What hides the pending text.
    hiding: Option<Notice>,
    alternate: Alternate,
    block: Block,
    base: Channel,
    slide: u32,
    paragraph: u32,
    is_tiny: bool,
    /// The number and the text of the text element that is open.
    text: Option<(usize, String)>,
    pending: String,
    found: Vec<(Notice, Place, String)>,
    rest: Rest,
    /// Followed only for a view.
    tables: Option<Tables>,
    is_title: bool,
}

impl Story<'_> {
    fn is_off_slide(&self) -> bool {
        self.shapes.iter().any(|at| self.unseen.off_slide.contains(at))
    }

    fn place(&self) -> Place {
        let channel = match (self.base, self.hiding) {
            (Channel::Visible, Some(notice)) => notice.channel(),
            (Channel::Visible, None) if self.is_off_slide() => Channel::OffSlide,
            (base, _) => base,
        };
        let shape = self.tables.as_ref().map_or(Shape::Plain, |it| it.shape(self.is_title.into()));
        Place { slide: self.slide, paragraph: self.paragraph, shape, ..Place::of(channel) }
    }

    fn open(&mut self, element: &Element<'_>) {
        let at = self.elements;
        self.elements += 1;
        self.rest.element(element);
        self.alternate.open(element.name());
        if let Some(tables) = &mut self.tables {
            tables.open(element.name());
        }
        match element.name() {
            "sld" if element.get("show").is_some_and(|show| !is_on(Some(&show))) => {
                self.base = Channel::HiddenSlide;
                self.found.push((Notice::HiddenSlide, self.place(), String::new()));
            }
            name if is_shape(name) => self.shapes.push(at),
            "cNvPr" => {
                for name in ["descr", "title"] {
                    let value = element.get(name).unwrap_or_default();
                    self.block.field(
                        Place { slide: self.slide, ..Place::of(self.base) },
                        name,
                        &value,
                    );
                }
                self.note_shape(&element.get("name").unwrap_or_default());
            }
            "ph" => {
                self.is_title = matches!(element.get("type").as_deref(), Some("title" | "ctrTitle"))
            }
            "blip" | "svgBlip" => {
                let place = self.place();
                anchor(&mut self.block, place, element);
            }
            "r" | "fld" => self.is_tiny = false,
            "p" => self.paragraph += 1,
            "rPr" => {
                self.is_tiny = number(element, "sz").is_some_and(|size| size < TINY_HUNDREDTHS)
            }
            "t" | "text" => {
                self.close_text();
                self.text = Some((at, String::new()));
            }
            "br" => self.pending.push('\n'),
            _ => {}
        }
    }

    /// Notes a shape that is outside the slide or marked as hidden; what lies under something is
    /// noted with its text.
    fn note_shape(&mut self, name: &str) {
        if self.base == Channel::Visible && self.is_off_slide() {
            self.found.push((Notice::OffSlide, self.place(), name.to_owned()));
        }
    }

    fn close(&mut self, name: &str) {
        self.alternate.close(name);
        if let Some(tables) = &mut self.tables {
            tables.close(name);
        }
        self.is_title &= !is_shape(name);
        match name {
            "t" => self.close_text(),
            "p" => self.flush(),
            "text" => {
                self.close_text();
                self.flush();
            }
            name if is_shape(name) => drop(self.shapes.pop()),
            _ => {}
        }
    }

    /// Runs of one paragraph are joined as long as they are seen, or hidden in the same way.
    fn close_text(&mut self) {
        let Some((at, text)) = self.text.take() else { return };
        for (stretch, unseen) in self.unseen.notices(at, &text) {
            let hiding = self.is_tiny.then_some(Notice::TinyText).or(unseen);
            if hiding != self.hiding && !stretch.trim().is_empty() {
                self.flush();
                self.hiding = hiding;
            }
            self.pending.push_str(stretch);
        }
    }

    fn flush(&mut self) {
        let (text, place) = (std::mem::take(&mut self.pending), self.place());
        let hiding = self.hiding.take();
        if self.alternate.repeats(&text) {
            return;
        }
        if !text.trim().is_empty() {
            let notice = match place.channel {
                Channel::TinyText | Channel::WhiteText | Channel::CoveredText => hiding,
                Channel::Comment => Some(Notice::Comment),
                _ => None,
            };
            self.found.extend(notice.map(|notice| (notice, place, text.clone())));
        }
        self.block.push(place, &text);
    }
}

fn story(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str, base: Channel, unseen: &Unseen) {
    let has_number = matches!(base, Channel::Visible | Channel::Notes);
    let slide = if has_number { number_of(part) } else { 0 };
    let mut story = Story {
        block: Block::new(part),
        base,
        slide,
        paragraph: 0,
        unseen,
        shapes: Vec::new(),
        elements: 0,
        hiding: None,
        alternate: Alternate::default(),
        is_tiny: false,
        text: None,
        pending: String::new(),
        found: Vec::new(),
        rest: Rest::default(),
        tables: scan.is_viewing().then(Tables::default),
        is_title: false,
    };
    let is_whole = walk(text, |node| match node {
        Node::Open(element) => story.open(&element),
        Node::Close(name) => story.close(name),
        Node::Text(text) => match &mut story.text {
            Some((_, open)) => open.push_str(&text),
            None => story.rest.text(&text),
        },
        Node::Comment(text) => story.block.field(Place::of(Channel::OtherPart), "comment", &text),
    });
    story.close_text();
    story.flush();
    unseen.report(scan, site, part, slide, is_whole);
    for (notice, place, shown) in &story.found {
        scan.notice_in(site, &story.block, *place, *notice, shown.trim());
    }
    if base == Channel::Notes && !story.block.is_empty() {
        let place = Place { slide, ..Place::of(Channel::Notes) };
        scan.notice_in(site, &story.block, place, Notice::Notes, story.block.text().trim());
    }
    story.rest.hand_on(&mut story.block, Channel::OtherPart);
    finish(scan, site, &story.block, part, is_whole);
}

/// Authors of comments.
fn authors(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str) {
    let (mut block, mut rest) = (Block::new(part), Rest::default());
    let mut names = BTreeSet::new();
    let is_whole = walk(text, |node| {
        let Some(element) = rest.node(node) else { return };
        for (name, value) in element.attributes() {
            block.field(Place::of(Channel::Author), name, &value);
        }
        if matches!(element.name(), "cmAuthor" | "author") {
            names.extend(element.get("name"));
        }
    });
    for name in names {
        scan.notice_part(site, part, Notice::Author, &name, 1);
    }
    rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, part, is_whole);
}
