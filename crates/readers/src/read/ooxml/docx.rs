//! Word documents: text by paragraph with the channel that it stands in, tracked changes and
//! comments with their authors, hidden text, headers, settings.

use std::collections::BTreeSet;

use super::alternate::Alternate;
use super::far_box::FarBoxes;
use super::package::Package;
use super::parts::{anchor, finish};
use super::styles::{Look, Styles};
use super::tables::Tables;
use super::unseen::{Stories, Unseen};
use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::notice::Notice;
use crate::read::rest::Rest;
use crate::read::xml::{Element, Node, walk};
use crate::scan::{Scan, Site};

/// Bytes of a marked text from which no more of it is kept to be shown.
const SHOWN_BYTES: usize = 512;

const SETTINGS: &str = "word/settings.xml";

/// Parts with text, by how their names begin, and the channel of that text.
const STORIES: [(&str, Channel, Option<Notice>); 8] = [
    ("word/document", Channel::Visible, None),
    ("word/header", Channel::HeaderFooter, Some(Notice::HeaderFooter)),
    ("word/footer", Channel::HeaderFooter, Some(Notice::HeaderFooter)),
    ("word/footnotes", Channel::Visible, None),
    ("word/endnotes", Channel::Visible, None),
    ("word/comments.", Channel::Comment, None),
    ("word/glossary/document", Channel::OtherPart, None),
    ("word/commentsExtended", Channel::OtherPart, None),
];

/// A part with text.
struct Text {
    name: String,
    xml: String,
    base: Channel,
    notice: Option<Notice>,
    unseen: Unseen,
}

/// What is read here of a package.
pub(super) struct Parts {
    styles: Styles,
    stories: Vec<Text>,
    settings: Option<String>,
    people: Vec<(String, String)>,
}

/// Takes it out of the package.
pub(super) fn take(package: &mut Package) -> Parts {
    let shared = Stories::of(&*package, "word/document.xml");
    let mut stories = Vec::new();
    for (begin, base, notice) in STORIES {
        for (name, xml) in package.take_all(begin) {
            // Building blocks get their background where they are inserted.
            let unseen = if base == Channel::OtherPart {
                Unseen::default()
            } else {
                shared.unseen(&*package, &name, &xml)
            };
            stories.push(Text { name, xml, base, notice, unseen });
        }
    }
    let styles = shared.styles;
    let settings = package.take(SETTINGS);
    Parts { styles, stories, settings, people: package.take_all("word/people") }
}

pub(super) fn read(scan: &mut Scan<'_>, site: &Site, parts: &Parts) {
    let read = |scan: &mut Scan<'_>, text: &Text| story(scan, site, text, &parts.styles);
    scan.side_by_side(&parts.stories, read, |_| {});
    if let Some(text) = &parts.settings {
        settings(scan, site, SETTINGS, text);
    }
    for (name, text) in &parts.people {
        people(scan, site, name, text);
    }
}

/// A tracked change or comment that is open.
struct Mark {
    element: String,
    notice: Notice,
    author: String,
    text: String,
}

/// What is known while a story is read.
struct Story<'s> {
    styles: &'s Styles,
    block: Block,
    base: Channel,
    paragraph: u32,
    look: Look,
    run_style: Option<String>,
    paragraph_style: Option<String>,
    unseen: &'s Unseen,
    /// Elements that have begun.
    elements: usize,
    /// The number and the text of the `t` that is open.
    visible_text: Option<(usize, String)>,
    marks: Vec<Mark>,
    /// The channel of the `delText` or `instrText` that is open.
    text_element: Option<Channel>,
    in_run_properties: bool,
    pending: String,
    pending_channel: Channel,
    found: Vec<(Notice, Place, String)>,
    authors: BTreeSet<String>,
    rest: Rest,
    alternate: Alternate,
    far: FarBoxes,
    tables: Tables,
}

impl<'s> Story<'s> {
    fn new(part: &str, base: Channel, styles: &'s Styles, unseen: &'s Unseen) -> Self {
        Self {
            styles,
            run_style: None,
            paragraph_style: None,
            unseen,
            elements: 0,
            visible_text: None,
            block: Block::new(part),
            base,
            paragraph: 0,
            look: Look::default(),
            marks: Vec::new(),
            text_element: None,
            in_run_properties: false,
            pending: String::new(),
            pending_channel: base,
            found: Vec::new(),
            authors: BTreeSet::new(),
            rest: Rest::default(),
            alternate: Alternate::default(),
            far: FarBoxes::default(),
            tables: Tables::default(),
        }
    }

    fn place(&self, channel: Channel) -> Place {
        let level = self.paragraph_style.as_deref().map_or(0, |style| self.styles.level(style));
        let shape = self.tables.shape(level);
        Place { paragraph: self.paragraph, shape, ..Place::of(channel) }
    }

    fn flush(&mut self) {
        let text = std::mem::take(&mut self.pending);
        let channel = self.pending_channel;
        let place = self.place(channel);
        if text.trim().is_empty() || self.alternate.repeats(&text) {
            return;
        }
        let notice = match channel {
            Channel::OffPage => Some(Notice::OffPage),
            // Word puts these around forms that are pasted from web pages.
            Channel::HiddenText if matches!(text.trim(), "Top of Form" | "Bottom of Form") => None,
            Channel::HiddenText => Some(Notice::HiddenText),
            Channel::CoveredText => Some(Notice::CoveredText),
            Channel::WhiteText => Some(Notice::WhiteText),
            Channel::TinyText => Some(Notice::TinyText),
            _ => None,
        };
        if let Some(notice) = notice {
            self.found.push((notice, place, text.clone()));
        }
        self.block.push(place, &text);
    }

    fn channel(&self, unseen: Option<Notice>) -> Channel {
        let mark = self.marks.last().map(|mark| mark.notice.channel());
        let run = self.run_style.as_deref();
        let look = self.styles.look(self.look, run, self.paragraph_style.as_deref());
        match unseen {
            _ if look.is_hidden == Some(true) => Channel::HiddenText,
            Some(notice) => notice.channel(),
            _ if look.is_tiny() => Channel::TinyText,
            _ if self.far.is_open() && self.base == Channel::Visible => Channel::OffPage,
            _ => mark.unwrap_or(self.base),
        }
    }

    fn text(&mut self, text: &str, channel: Channel) {
        if channel != self.pending_channel {
            self.flush();
            self.pending_channel = channel;
        }
        self.pending.push_str(text);
        // Marks may stand inside each other, and only the start of their text is shown.
        for mark in self.marks.iter_mut().filter(|mark| mark.text.len() < SHOWN_BYTES) {
            mark.text.extend(text.chars().take(SHOWN_BYTES));
        }
    }

    fn open(&mut self, element: &Element<'_>) {
        let name = element.name();
        self.elements += 1;
        self.alternate.open(name);
        self.far.open(element);
        self.tables.open(name);
        match name {
            "p" => {
                self.flush();
                self.paragraph += 1;
                self.paragraph_style = None;
            }
            "r" => (self.look, self.run_style) = (Look::default(), None),
            "rPr" => self.in_run_properties = true,
            "rStyle" => self.run_style = element.get("val"),
            "pStyle" => self.paragraph_style = element.get("val"),
            // What a run looked like before a change says nothing of how it looks.
            _ if self.in_run_properties && !self.is_earlier() => self.look.note(element),
            "t" => {
                self.close_text();
                self.visible_text = Some((self.elements - 1, String::new()));
            }
            "delText" | "delInstrText" => self.text_element = Some(Channel::TrackedDeletion),
            "instrText" => self.text_element = Some(Channel::OtherPart),
            "blip" | "svgBlip" | "imagedata" => {
                let place = self.place(self.base);
                anchor(&mut self.block, place, element);
            }
            "tab" => self.text("\t", self.pending_channel),
            "br" | "cr" => self.text("\n", self.pending_channel),
            _ => {}
        }
        self.open_mark(element);
        for (field, value) in element.everything() {
            // Alternative texts, names of fields and links to bookmarks are text as well.
            let is_text = matches!(field, "descr" | "title" | "instr" | "alias" | "tooltip");
            if is_text {
                let place = self.place(Channel::OtherPart);
                self.block.field(place, field, &value);
            } else {
                self.rest.value(field, &value);
            }
        }
    }

    /// Whether these are properties from before a tracked change.
    fn is_earlier(&self) -> bool {
        self.marks.iter().any(|mark| mark.element.ends_with("PrChange"))
    }

    fn close_text(&mut self) {
        let Some((at, text)) = self.visible_text.take() else { return };
        for (stretch, unseen) in self.unseen.notices(at, &text) {
            self.text(stretch, self.channel(unseen));
        }
    }

    fn open_mark(&mut self, element: &Element<'_>) {
        let name = element.name();
        let notice = match name {
            "del" => Notice::TrackedDeletion,
            "ins" => Notice::TrackedInsertion,
            "moveFrom" | "moveTo" | "cellIns" | "cellDel" | "cellMerge" | "numberingChange" => {
                Notice::TrackedChange
            }
            "comment" => Notice::Comment,
            _ if name.ends_with("PrChange") => Notice::TrackedChange,
            _ => return,
        };
        let author = element.get("author").unwrap_or_default();
        for (field, value) in
            [("author", &author), ("initials", &element.get("initials").unwrap_or_default())]
        {
            let place = self.place(Channel::Author);
            self.block.field(place, field, value);
        }
        if !author.is_empty() {
            self.authors.insert(author.clone());
        }
        self.marks.push(Mark { element: name.to_owned(), notice, author, text: String::new() });
    }

    fn close(&mut self, name: &str) {
        match name {
            "p" | "anchor" | "pict" => self.flush(),
            "rPr" => self.in_run_properties = false,
            "t" => self.close_text(),
            "delText" | "instrText" | "delInstrText" => self.text_element = None,
            _ => {}
        }
        self.alternate.close(name);
        self.far.close(name);
        self.tables.close(name);
        if self.marks.last().is_some_and(|mark| mark.element == name)
            && let Some(mark) = self.marks.pop()
        {
            self.flush();
            let place = self.place(mark.notice.channel());
            let shown = if mark.text.trim().is_empty() { mark.author } else { mark.text };
            self.found.push((mark.notice, place, shown));
        }
    }
}

fn story(scan: &mut Scan<'_>, site: &Site, source: &Text, styles: &Styles) {
    let (part, text, notice) = (source.name.as_str(), source.xml.as_str(), source.notice);
    let mut story = Story::new(part, source.base, styles, &source.unseen);
    let is_whole = walk(text, |node| match node {
        Node::Open(element) => story.open(&element),
        Node::Close(name) => story.close(name),
        Node::Text(text) if story.far.text(&text) => {}
        Node::Text(text) => match (&mut story.visible_text, story.text_element) {
            (Some((_, visible)), _) => visible.push_str(&text),
            (None, Some(channel)) => story.text(&text, channel),
            (None, None) => story.rest.text(&text),
        },
        Node::Comment(text) => {
            let place = story.place(Channel::OtherPart);
            story.block.field(place, "comment", &text);
        }
    });
    story.close_text();
    story.flush();
    source.unseen.report(scan, site, part, 0, is_whole);
    for (notice, place, shown) in &story.found {
        scan.notice_in(site, &story.block, *place, *notice, shown);
    }
    for author in &story.authors {
        scan.notice_part(site, part, Notice::Author, author, 1);
    }
    if let Some(notice) = notice.filter(|_| !story.block.is_empty()) {
        scan.notice_part(site, part, notice, story.block.text().trim(), 1);
    }
    story.rest.hand_on(&mut story.block, Channel::OtherPart);
    finish(scan, site, &story.block, part, is_whole);
}

/// Ids of editing sessions, variables of the document, mail merge sources.
fn settings(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str) {
    let (mut block, mut rest) = (Block::new(part), Rest::default());
    let mut sessions = 0;
    let is_whole = walk(text, |node| {
        let Some(element) = rest.node(node) else { return };
        match element.name() {
            "rsid" => sessions += 1,
            "docVar" => {
                let name = element.get("name").unwrap_or_default();
                let value = element.get("val").unwrap_or_default();
                block.field(Place::of(Channel::Property), &name, &value);
            }
            "connectString" | "query" | "udl" => {
                let value = element.get("val").unwrap_or_default();
                block.field(Place::of(Channel::Connection), element.name(), &value);
            }
            _ => {}
        }
    });
    if sessions > 0 {
        scan.notice_part(site, part, Notice::RevisionId, "", sessions);
    }
    if !block.is_empty() {
        scan.notice_part(site, part, Notice::Property, block.text().trim(), 1);
    }
    rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, part, is_whole);
}

/// People who wrote or commented.
fn people(scan: &mut Scan<'_>, site: &Site, part: &str, text: &str) {
    let (mut block, mut rest) = (Block::new(part), Rest::default());
    let mut authors = BTreeSet::new();
    let is_whole = walk(text, |node| {
        let Some(element) = rest.node(node) else { return };
        for (name, value) in element.attributes() {
            block.field(Place::of(Channel::Author), name, &value);
            if name == "author" {
                authors.insert(value.into_owned());
            }
        }
    });
    for author in authors {
        scan.notice_part(site, part, Notice::Author, &author, 1);
    }
    rest.hand_on(&mut block, Channel::OtherPart);
    finish(scan, site, &block, part, is_whole);
}
