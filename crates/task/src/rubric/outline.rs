//! The structure of a rubric's text: its list items, and what its headings say about them.

use super::points::{self, hints_at_penalty, is_heading_for, is_penalty_label};

const NOTES: [&str; 6] = ["note", "notes", "instructions", "guidance", "hinweis", "hinweise"];

/// A line without its bullet or number.
pub(super) struct Item {
    pub text: String,
    /// 0 outside a list.
    pub depth: usize,
}

/// The kind of a bullet, or of a number such as `3.`, `2.1.`, `b)` or `(iv)`.
fn marker(word: &str) -> Option<String> {
    if ["-", "*", "•", "–", "◦", "▪", "☐"].contains(&word) {
        return Some(word.to_owned());
    }
    let kind = |it: &str| match () {
        () if it.parse::<u8>().is_ok() && !it.starts_with('+') => Some('1'),
        () if it.len() != 1 && (it.is_empty() || !it.chars().all(|it| "ivxIVX".contains(it))) => {
            None
        }
        () if it.starts_with(char::is_uppercase) => Some('A'),
        () => it.starts_with(char::is_lowercase).then_some('a'),
    };
    word.strip_suffix(['.', ')'])?.trim_start_matches('(').split('.').map(kind).collect()
}

/// The lines, with wrapped ones joined. A new indentation or kind of marker begins a deeper level.
pub(super) fn items(text: &str) -> Vec<Item> {
    let (mut items, mut levels) = (Vec::<Item>::new(), Vec::new());
    let text = text.replace("**", "").replace('\u{a0}', " ");
    let is_row = |it: &str| it.contains(['|', '\t']);
    for row in text.split(['\n', '\r']).filter(|line| line.contains(char::is_alphanumeric)) {
        let line = row.trim();
        let continues = |last: &str| {
            line.starts_with(char::is_lowercase)
                && !is_row(line)
                && !is_row(last)
                && !last.ends_with(':')
                && !is_penalty_label(line)
                && points::trailing(last).is_none()
        };
        if let Some((first, rest)) = line.split_once([' ', '\t'])
            && let Some(kind) = marker(first).filter(|_| !is_row(rest))
        {
            // Numbers may be aligned by one space.
            let style =
                (row[..row.len() - row.trim_start().len()].replace('\t', "  ").len() / 2, kind);
            levels.truncate(levels.iter().position(|it| *it == style).unwrap_or(levels.len()));
            levels.push(style);
            items.push(Item {
                text: rest.trim().trim_start_matches("[ ] ").to_owned(),
                depth: levels.len(),
            });
        } else if let Some(last) = items.last_mut().filter(|it| continues(&it.text)) {
            last.text.extend([" ", line]);
        } else {
            levels.clear();
            items.push(Item { text: if is_row(line) { row } else { line }.to_owned(), depth: 0 });
        }
    }
    items
}

/// What the headings above a line say about it.
#[derive(Default)]
pub(super) struct Section {
    /// The rank of the heading for penalties; lower is further out.
    penalty: Option<usize>,
    /// Whether a heading of no lower rank followed that one at once, so that the section's end cannot be told.
    has_subheading: bool,
    /// A line that may turn the following points into penalties.
    pub unclear: Option<String>,
    pub has_criteria: bool,
    pub is_notes: bool,
}

impl Section {
    const PLAIN_RANK: usize = 10;

    pub const fn is_penalty(&self) -> bool {
        self.penalty.is_some()
    }

    /// A heading within a list ends with its own items.
    pub fn reach(&mut self, depth: usize) {
        self.penalty.take_if(|rank| {
            self.has_criteria
                && *rank > Self::PLAIN_RANK
                && Self::PLAIN_RANK + depth <= *rank
                && !self.has_subheading
        });
        self.has_subheading |=
            !self.has_criteria && depth > 0 && self.penalty == Some(Self::PLAIN_RANK + depth);
    }

    /// Takes in a line that is no criterion.
    pub fn enter(&mut self, text: &str, depth: usize) {
        let rank = Some(text.len() - text.trim_start_matches('#').len())
            .filter(|it| *it > 0)
            .unwrap_or(Self::PLAIN_RANK + depth);
        let is_sentence = text.ends_with('.');
        if self.has_criteria && !is_sentence {
            self.unclear = None;
        }
        match self.penalty {
            Some(outer) if rank > outer || is_sentence => {}
            _ if is_penalty_label(text) => {
                (self.penalty, self.has_subheading) = (Some(rank), false)
            }
            Some(_) if !self.has_criteria => self.has_subheading = true,
            outer => {
                if hints_at_penalty(text) || outer == Some(rank) && self.has_subheading {
                    self.unclear = Some(text.to_owned());
                }
                self.penalty = None;
            }
        }
        if !is_sentence {
            (self.has_criteria, self.is_notes) = (false, is_heading_for(text, &NOTES));
        }
    }
}
