//! Tells whether a pivot cache holds more than the cells of its workbook.

use std::collections::HashSet;

use super::Resources;
use super::cursor::Cursor;
use crate::read::xml::{Element, Node, walk};

/// What stands in a cache for an item that was removed.
pub const REMOVED: &str = "(removed)";

/// The values of cells, compared as pivot tables do: without regard to case, and numbers by value.
#[derive(Default)]
pub struct Values(HashSet<String>);

impl Values {
    pub fn add(&mut self, resources: &Resources, cell: &Cursor) {
        let stored = if cell.value.is_empty() { &cell.inline } else { &cell.value };
        self.0.insert(key(resources.string_of(cell).map_or(stored, |at| &resources.strings[at])));
    }

    /// Whether an element of a cache is a text or number that no cell has.
    pub fn lacks(&self, item: &Element<'_>) -> bool {
        let value = item.get("v").filter(|value| !value.is_empty() && !value.starts_with(REMOVED));
        matches!(item.name(), "s" | "n")
            && value.is_some_and(|value| !self.0.contains(&key(&value)))
    }

    /// Whether a cache part holds such a value. Labels of groups are not data.
    pub fn is_stale(&self, cache: &str) -> bool {
        let (mut is_stale, mut is_group) = (false, false);
        let is_whole = walk(cache, |node| match node {
            Node::Open(element) if element.name() == "groupItems" => is_group = true,
            Node::Close("groupItems") => is_group = false,
            Node::Open(element) => is_stale |= !is_group && self.lacks(&element),
            _ => {}
        });
        is_stale || !is_whole
    }
}

fn key(value: &str) -> String {
    value
        .trim()
        .parse::<f64>()
        .map_or_else(|_| value.to_lowercase(), |number| format!("{number:.12e}"))
}
