//! A compact, read-only tree over the text of an XML part. Elements are numbered in the order in which they begin, as
//! the streaming readers and the editor number them.

use std::ops::Range;

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use crate::read::xml::{self, Element, is_on, walk_piece};

/// Most elements of one part.
const ELEMENTS_MAX: usize = 12_000_000;

/// Elements around one that are looked at.
const ANCESTORS_MAX: usize = 64;

pub struct Tree<'t> {
    source: &'t str,
    entries: Vec<Entry>,
}

/// Ranges are bytes of the source.
struct Entry {
    /// The name and the attributes.
    tag: Range<u32>,
    local_name: Range<u32>,
    content: Range<u32>,
    parent: u32,
    /// The number of the first element that is not inside it.
    end: u32,
}

#[derive(Clone, Copy)]
pub struct Node<'t> {
    tree: &'t Tree<'t>,
    pub at: usize,
}

impl<'t> Tree<'t> {
    /// Reads a part up to its first error; `None` if it is too large.
    pub fn parse(text: &'t str) -> Option<Self> {
        let source = text.trim_start_matches('\u{feff}');
        u32::try_from(source.len()).ok()?;
        let mut reader = Reader::from_str(source);
        let config = reader.config_mut();
        config.check_end_names = false;
        config.allow_unmatched_ends = true;
        config.allow_dangling_amp = true;
        let (mut entries, mut open) = (Vec::<Entry>::new(), Vec::<u32>::new());
        while entries.len() < ELEMENTS_MAX {
            let start = reader.buffer_position() as u32;
            let event = reader.read_event();
            let (after, count) = (reader.buffer_position() as u32, entries.len() as u32);
            let is_start = matches!(event, Ok(Event::Start(_)));
            match event {
                Ok(Event::Start(tag) | Event::Empty(tag)) => {
                    let (name, local) = (tag.name().into_inner(), tag.local_name().into_inner());
                    let name_end = start + 1 + name.len() as u32;
                    entries.push(Entry {
                        tag: start + 1..start + 1 + tag.len() as u32,
                        local_name: name_end - local.len() as u32..name_end,
                        content: after..after,
                        parent: open.last().copied().unwrap_or(u32::MAX),
                        end: count + 1,
                    });
                    // Legacy drawings hold HTML line breaks, which have no end tag.
                    open.extend((is_start && name != "br").then_some(count));
                }
                Ok(Event::End(tag)) if tag.name().into_inner() != "br" => {
                    if let Some(entry) = open.pop().and_then(|at| entries.get_mut(at as usize)) {
                        (entry.content.end, entry.end) = (start, count);
                    }
                }
                Ok(Event::Eof) | Err(_) => {
                    open.into_iter().for_each(|at| entries[at as usize].end = count);
                    return Some(Self { source, entries });
                }
                Ok(_) => {}
            }
        }
        None
    }

    pub fn node(&self, at: usize) -> Option<Node<'_>> {
        (at < self.entries.len()).then_some(Node { tree: self, at })
    }

    pub fn root(&self) -> Option<Node<'_>> {
        self.node(0)
    }
}

impl<'t> Node<'t> {
    fn entry(self) -> &'t Entry {
        &self.tree.entries[self.at]
    }

    fn source(self, range: &Range<u32>) -> &'t str {
        self.tree.source.get(range.start as usize..range.end as usize).unwrap_or_default()
    }

    /// Without its prefix.
    pub fn name(self) -> &'t str {
        self.source(&self.entry().local_name)
    }

    pub fn full_name(self) -> &'t str {
        self.source(&(self.entry().tag.start..self.entry().local_name.end))
    }

    pub fn element<T>(self, read: impl FnOnce(&Element<'_>) -> T) -> T {
        let tag = self.source(&self.entry().tag);
        let start = BytesStart::from_content(tag, self.full_name().len().min(tag.len()));
        read(&Element::new(&start))
    }

    pub fn get(self, attribute: &str) -> Option<String> {
        self.element(|element| element.get(attribute))
    }

    pub fn is(self, attribute: &str, value: &str) -> bool {
        self.get(attribute).as_deref() == Some(value)
    }

    /// Whether a Boolean attribute is present and true.
    pub(crate) fn has_flag(self, attribute: &str) -> bool {
        self.get(attribute).is_some_and(|value| is_on(Some(&value)))
    }

    pub fn number(self, attribute: &str) -> Option<f64> {
        self.get(attribute)?.trim().parse().ok().filter(|number: &f64| number.is_finite())
    }

    /// The decoded text inside it.
    pub fn text(self) -> String {
        let mut text = String::new();
        if self.descendants().next().is_none() {
            // The parser would drop a leading byte order mark.
            let content = self.source(&self.entry().content);
            let rest = content.trim_start_matches('\u{feff}');
            text.push_str(&content[..content.len() - rest.len()]);
            walk_piece(rest, 0, |node| {
                if let xml::Node::Text(piece) = node {
                    text.push_str(&piece);
                }
            });
        }
        text
    }

    pub fn parent(self) -> Option<Self> {
        self.tree.node(self.entry().parent as usize)
    }

    /// The nearest first.
    pub fn ancestors(self) -> impl Iterator<Item = Self> {
        std::iter::successors(self.parent(), |node| node.parent()).take(ANCESTORS_MAX)
    }

    pub fn children(self) -> impl Iterator<Item = Self> {
        let end = self.entry().end as usize;
        let within = move |at: usize| (at < end).then_some(Self { tree: self.tree, at });
        std::iter::successors(within(self.at + 1), move |node| within(node.entry().end as usize))
    }

    pub fn descendants(self) -> impl Iterator<Item = Self> {
        (self.at + 1..self.entry().end as usize).map(move |at| Self { tree: self.tree, at })
    }

    pub fn child(self, name: &str) -> Option<Self> {
        self.children().find(|child| child.name() == name)
    }

    /// A child of a child, and so on.
    pub fn path(self, names: &[&str]) -> Option<Self> {
        names.iter().try_fold(self, |node, name| node.child(name))
    }

    /// The first descendant of a name.
    pub fn find(self, name: &str) -> Option<Self> {
        self.descendants().find(|node| node.name() == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elements_know_their_number_attributes_and_text() {
        let tree =
            Tree::parse("<?xml version='1.0'?><w:a><b w:n='2' /><c><w:d>x &amp; y</w:d></c><e>")
                .unwrap();
        let root = tree.root().unwrap();
        assert_eq!(root.children().map(Node::name).collect::<Vec<_>>(), ["b", "c", "e"]);
        assert_eq!(root.child("b").unwrap().number("n"), Some(2.0));
        let inner = root.path(&["c", "d"]).unwrap();
        assert_eq!((inner.at, inner.full_name(), inner.text().as_str()), (3, "w:d", "x & y"));
        assert_eq!(inner.ancestors().map(|node| node.at).collect::<Vec<_>>(), [2, 0]);
    }
}
