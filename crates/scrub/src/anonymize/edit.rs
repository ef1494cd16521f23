//! One replacement in a text.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use crate::mapped::Mapped;

/// Replaces a range of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    /// Bytes of the text.
    pub(crate) range: Range<usize>,
    /// The stand-in, or the redaction mark. Plain text, not escaped for any format.
    pub(crate) with: String,
    /// Whether the value is redacted: pages and images draw a bar.
    pub(crate) is_redaction: bool,
    /// Whether it is a further part of the previous edit's value, as on the next line.
    pub(crate) is_continuation: bool,
    /// Its row in the plan.
    pub(crate) row: usize,
}

impl Edit {
    /// A text with edits made. They are in order and disjoint.
    pub(crate) fn apply<'t>(text: &'t str, edits: &[Self]) -> Cow<'t, str> {
        if edits.is_empty() {
            return Cow::Borrowed(text);
        }
        let (mut edited, mut at) = (String::with_capacity(text.len()), 0);
        for edit in edits {
            edited.push_str(&text[at..edit.range.start]);
            edited.push_str(&edit.with);
            at = edit.range.end;
        }
        edited.push_str(&text[at..]);
        Cow::Owned(edited)
    }

    /// The edits in order. Of those that overlap, the longest counts, and then the first.
    pub(crate) fn disjoint(mut all: Vec<Self>) -> Vec<Self> {
        all.sort_by_key(|edit| Reverse(edit.range.len()));
        let mut chosen: BTreeMap<usize, Self> = BTreeMap::new();
        for edit in all {
            let before = chosen.range(..edit.range.end).next_back();
            if before.is_none_or(|(_, other)| other.range.end <= edit.range.start) {
                chosen.insert(edit.range.start, edit);
            }
        }
        chosen.into_values().collect()
    }

    /// An edit of a decoded view as one of its source.
    pub(crate) fn placed(mut self, view: &Mapped, source: &str) -> Self {
        self.range = view.place(self.range);
        let original = &source[self.range.clone()];
        if original.contains("%25") && !original.contains(' ') {
            self.with = self.with.replace(' ', "%2520");
        } else if original.contains("%20") || original.contains('%') && !original.contains(' ') {
            self.with = self.with.replace(' ', "%20");
        }
        self
    }

    /// Drops the characters that the name of a file, sheet or range cannot have.
    pub(crate) fn fit_name(&mut self, name: &str) {
        let original = &name[self.range.clone()];
        let fits = |c: char| c.is_alphanumeric() || "-_.@ %".contains(c) && original.contains(c);
        self.with.retain(fits);
        if self.with.is_empty() {
            self.with.push('X');
        }
    }
}
