//! The parts of one document while it is read. Binary parts are handed on at once, so that only the
//! XML and the images are kept.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::block::{Block, Place};
use crate::finding::Channel;
use crate::kind::Kind;
use crate::notice::Notice;
use crate::read::office::words::PART_NAME;
use crate::read::xml::{Node, walk};
use crate::scan::{Scan, Site};

/// Shorter runs of characters among the settings of a printer are numbers.
const PRINTER_CHARS_MIN: usize = 4;

/// Bytes of images that are kept to be compared with the shapes over them.
const PICTURE_BYTES_MAX: usize = 256 << 20;

/// XML parts that wait for their reader, by name.
#[derive(Default)]
pub(super) struct Package {
    parts: BTreeMap<String, String>,
    /// Empty for an image that there was no room for.
    pictures: BTreeMap<String, Vec<u8>>,
    picture_bytes: usize,
}

/// Access to a document's parts, for the analyses that the reader and the fixer share.
pub trait Parts {
    fn xml(&self, name: &str) -> Option<Cow<'_, str>>;

    fn media(&self, name: &str) -> Option<&[u8]>;

    /// The relationships of a part to other parts, with resolved targets.
    fn links(&self, part: &str) -> Vec<Relation> {
        let mut all = self.xml(&rels_name(part)).map_or_else(Vec::new, |text| relations(&text));
        all.retain(|relation| !relation.is_external);
        all.iter_mut().for_each(|relation| relation.target = resolve(part, &relation.target));
        all
    }

    /// The first part of a kind that a part refers to.
    fn linked(&self, part: &str, kind: &str) -> Option<String> {
        self.links(part).into_iter().find(|relation| relation.kind == kind).map(|it| it.target)
    }
}

impl Parts for Package {
    fn xml(&self, name: &str) -> Option<Cow<'_, str>> {
        self.peek(name).map(Cow::Borrowed)
    }

    fn media(&self, name: &str) -> Option<&[u8]> {
        self.picture(name)
    }
}

/// Name of the part that holds the relationships of a part.
pub fn rels_name(part: &str) -> String {
    let (folder, base) = part.rsplit_once('/').unwrap_or(("", part));
    format!("{folder}/_rels/{base}.rels").trim_start_matches('/').to_owned()
}

/// A legacy drawing without the markers of its conditional sections, such as `<![endif]>`, which are not XML.
pub fn without_conditions(text: &str) -> String {
    let mut pieces = text.split("<![");
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece
            .split_once("]>")
            .filter(|_| piece.starts_with("if ") || piece.starts_with("endif"))
        {
            Some((_, rest)) => plain.push_str(rest),
            None => plain.extend(["<![", piece]),
        }
    }
    plain
}

/// A relation of a part to something.
pub struct Relation {
    pub id: String,
    /// Last word of the type, such as `hyperlink`.
    pub kind: String,
    pub target: String,
    pub is_external: bool,
}

impl Package {
    /// Takes a part: keeps it if it is XML, else deals with it.
    pub(super) fn add(&mut self, scan: &mut Scan<'_>, site: &Site, name: &str, content: Vec<u8>) {
        let lower = name.to_ascii_lowercase();
        let is_xml = lower.ends_with(".xml") || lower.ends_with(".rels") || lower.ends_with(".vml");
        if is_xml {
            let text = crate::text::decoded(content);
            let text = if lower.ends_with(".vml") { without_conditions(&text) } else { text };
            self.parts.insert(name.to_owned(), text);
            return;
        }
        // Embedded fonts are obfuscated or compressed, and hold only glyphs.
        let is_font = lower.ends_with(".odttf") || lower.ends_with(".fntdata");
        // Google Docs embeds them as they are.
        let is_plain_font = lower.starts_with("word/fonts/") && Kind::of(&content) == Kind::Font;
        if is_plain_font
            || is_font && matches!(Kind::of(&content), Kind::Unknown | Kind::Font | Kind::Empty)
        {
            return;
        }
        if lower.contains("printersettings") {
            return printer(scan, site, name, &content);
        }
        if lower.contains("customproperty") && Kind::of(&content) == Kind::Unknown {
            return scan.block(site, &wide_words(name, &content));
        }
        if lower.starts_with("[trash]/") && content.iter().all(|byte| matches!(byte, 0 | 0xff)) {
            return;
        }
        if lower.contains("thumbnail") {
            scan.notice_part(site, name, Notice::Thumbnail, "", 1);
            scan.file(&site.inner(name), &content);
        } else if lower.contains("vbaproject") || lower.contains("vbadata") {
            let before = scan.noted(Notice::Macro);
            scan.file(&site.inner(name), &content);
            // Its reader says so too, if it can be read.
            if scan.noted(Notice::Macro) == before {
                scan.notice_part(site, name, Notice::Macro, "", 1);
            }
        } else {
            if lower.contains("/embeddings/") || lower.contains("/activex/") {
                scan.notice_part(site, name, Notice::Embedded, "", 1);
            }
            scan.file(&site.inner(name), &content);
            if lower.contains("media/") && Kind::of(&content) != Kind::Media {
                let has_room = self.picture_bytes + content.len() <= PICTURE_BYTES_MAX;
                let kept = if has_room { content } else { Vec::new() };
                self.picture_bytes += kept.len();
                self.pictures.insert(name.to_owned(), kept);
            }
        }
    }

    /// The bytes of an image.
    pub(super) fn picture(&self, name: &str) -> Option<&[u8]> {
        self.pictures.get(name).map(Vec::as_slice)
    }

    /// Searches the names of the parts that wait.
    pub(super) fn search_names(&self, scan: &mut Scan<'_>, site: &Site) {
        let mut block = Block::whole();
        for name in self.parts.keys() {
            block.field(Place::of(Channel::FileName), PART_NAME, name);
        }
        scan.block(site, &block);
    }

    /// Takes a part out by name.
    pub(super) fn take(&mut self, name: &str) -> Option<String> {
        self.parts.remove(name)
    }

    /// Takes out all parts that begin so, in the order of their numbers.
    pub(super) fn take_all(&mut self, begin: &str) -> Vec<(String, String)> {
        let names = self.names(begin, ".xml").into_iter();
        names.filter_map(|name| self.take(&name).map(|text| (name, text))).collect()
    }

    /// A part that is still there.
    pub(super) fn peek(&self, name: &str) -> Option<&str> {
        self.parts.get(name).map(String::as_str)
    }

    /// Names of the parts still there that begin and end so, in the order of their numbers.
    pub(super) fn names(&self, begin: &str, end: &str) -> Vec<String> {
        let fits = |name: &&String| name.starts_with(begin) && name.ends_with(end);
        let mut names: Vec<String> = self.parts.keys().filter(fits).cloned().collect();
        names.sort_by_key(|name| (number_of(name), name.clone()));
        names
    }

    /// Relations of a part.
    pub(super) fn relations(&self, part: &str) -> Vec<Relation> {
        self.parts.get(&rels_name(part)).map_or_else(Vec::new, |text| relations(text))
    }
}

/// The UTF-16 text among the numbers of a binary part.
fn wide_words(name: &str, content: &[u8]) -> Block {
    let mut block = Block::new(name);
    let units = content.chunks_exact(2).map(|pair| u16::from_le_bytes([pair[0], pair[1]]));
    let text: String = char::decode_utf16(units).map(|unit| unit.unwrap_or('\0')).collect();
    let words = text.split(|c: char| c.is_control() || ('\u{e000}'..='\u{f8ff}').contains(&c));
    for word in words.filter(|word| word.chars().count() >= PRINTER_CHARS_MIN) {
        block.push(Place::of(Channel::Metadata), word);
    }
    block
}

fn printer(scan: &mut Scan<'_>, site: &Site, name: &str, content: &[u8]) {
    let block = wide_words(name, content);
    let first = block.text().lines().next().unwrap_or_default();
    scan.notice_part(site, name, Notice::PrinterSettings, first, 1);
    scan.block(site, &block);
}

/// Relations in the text of their part.
pub fn relations(text: &str) -> Vec<Relation> {
    let mut found = Vec::new();
    walk(text, |node| {
        let Node::Open(element) = node else { return };
        if element.name() != "Relationship" {
            return;
        }
        let get = |name: &str| element.get(name).unwrap_or_default();
        found.push(Relation {
            id: get("Id"),
            kind: get("Type").rsplit('/').next().unwrap_or_default().to_owned(),
            target: get("Target"),
            is_external: get("TargetMode") == "External",
        });
    });
    found
}

/// The last number in the name of a part: 12 of `ppt/slides/slide12.xml`.
pub(super) fn number_of(name: &str) -> u32 {
    let base = name.rsplit('/').next().unwrap_or(name);
    let digits: String = base.chars().filter(char::is_ascii_digit).collect();
    digits.parse().unwrap_or(0)
}

/// A target of a relation, from the folder of the part that has it.
pub fn resolve(part: &str, target: &str) -> String {
    if let Some(absolute) = target.strip_prefix('/') {
        return absolute.to_owned();
    }
    let mut path: Vec<&str> = part.split('/').collect();
    path.pop();
    for step in target.split('/') {
        match step {
            ".." => {
                path.pop();
            }
            "." | "" => {}
            _ => path.push(step),
        }
    }
    path.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_are_resolved_from_the_folder_of_their_part() {
        assert_eq!(resolve("xl/workbook.xml", "worksheets/sheet1.xml"), "xl/worksheets/sheet1.xml");
        assert_eq!(resolve("xl/workbook.xml", "/xl/a.xml"), "xl/a.xml");
        assert_eq!(resolve("ppt/slides/a.xml", "../notes/b.xml"), "ppt/notes/b.xml");
        assert_eq!(resolve("a.xml", "../../b"), "b");
    }

    #[test]
    fn conditional_markers_go_and_their_content_stays() {
        let text = "<![if gte mso 9]><a/><![endif]><![CDATA[b]]>";
        assert_eq!(without_conditions(text), "<a/><![CDATA[b]]>");
    }

    #[test]
    fn relations_tell_what_is_outside() {
        let text = "<Relationships><Relationship Id=\"r1\" Type=\"http://x/hyperlink\" \
            Target=\"file://srv/a\" TargetMode=\"External\"/></Relationships>";
        let found = relations(text);
        assert_eq!(found.len(), 1);
        assert!(found[0].is_external);
        assert_eq!((found[0].kind.as_str(), found[0].id.as_str()), ("hyperlink", "r1"));
        assert!(relations("<broken").is_empty());
        assert_eq!((number_of("ppt/slides/slide12.xml"), number_of("a.xml")), (12, 0));
    }
}
