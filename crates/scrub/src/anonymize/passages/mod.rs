//! Decisions that have a place. A passage is quoted from a copy, so it may contain stand-ins, and it is replaced in that
//! copy once the names are. Its place is the original's name and the words on both sides: `memo.txt | it sells | to farms`.

mod check;
pub(crate) mod quotes;
mod spots;

use std::borrow::Cow;
use std::ops::Range;

pub use self::check::DecisionCheck;
pub(crate) use self::spots::Spots;
use super::plan::{EntityKind, Row};
use crate::fold::{self, folded};

/// Words on each side that tell one occurrence from another, and most bytes of them.
const CONTEXT_WORDS: usize = 3;
const CONTEXT_BYTES_MAX: usize = 64;
/// How far from a passage those words may be, in bytes.
const NEAR_BYTES: usize = 200;

/// Whether a quote is long enough not to recur by chance.
fn is_long(quote: &str) -> bool {
    fold::words(quote).len() >= 3 || folded(quote).len() >= 24
}

/// The text just before and just after a range.
fn near<'t>(text: &'t str, range: &Range<usize>) -> [&'t str; 2] {
    let from = text.ceil_char_boundary(range.start.saturating_sub(NEAR_BYTES));
    [&text[from..range.start], &text[range.end..text.floor_char_boundary(range.end + NEAR_BYTES)]]
}

/// The words before and after a range.
pub(crate) fn around(text: &str, range: &Range<usize>) -> [String; 2] {
    let [before, after] = near(text, range).map(super::forms::split);
    let before = before[before.len().saturating_sub(CONTEXT_WORDS)..].join(" ");
    let after = after[..after.len().min(CONTEXT_WORDS)].join(" ");
    let from = before.ceil_char_boundary(before.len().saturating_sub(CONTEXT_BYTES_MAX));
    [&before[from..], &after[..after.floor_char_boundary(CONTEXT_BYTES_MAX)]].map(str::to_owned)
}

/// Where a passage was quoted. What is empty is not restricted.
pub(crate) struct Place<'r> {
    file: &'r str,
    /// Folded.
    around: [String; 2],
}

impl Place<'_> {
    /// Whether it may be in the original of this name.
    pub(crate) fn is_in(&self, original: &str) -> bool {
        self.file.is_empty() || self.file == original.trim()
    }

    /// On how many sides an occurrence has this place's words, and on how many it lacks them.
    fn fit(&self, text: &str, range: &Range<usize>) -> (usize, usize) {
        let ([before, after], [first, second]) = (near(text, range).map(folded), &self.around);
        let sides = [(first, before.ends_with(first)), (second, after.starts_with(second))];
        let count = |fits: bool| sides.iter().filter(|it| !it.0.is_empty() && it.1 == fits).count();
        (count(true), count(false))
    }

    /// Whether the words of one of its sides are a few words from a range.
    fn is_near(&self, text: &str, range: &Range<usize>) -> bool {
        const LETTERS_MAX: usize = 48;
        let ([before, after], [first, second]) = (near(text, range).map(folded), &self.around);
        !first.is_empty()
            && before
                .rfind(first.as_str())
                .is_some_and(|at| before.len() - at - first.len() <= LETTERS_MAX)
            || !second.is_empty() && after.find(second.as_str()).is_some_and(|at| at <= LETTERS_MAX)
    }

    /// Those of a quote's occurrences that are meant. Other decisions may have changed the words around them.
    pub(crate) fn choose(&self, text: &str, mut found: Vec<Range<usize>>) -> Vec<Range<usize>> {
        if matches!(found.as_slice(), [only] if is_long(&text[only.clone()]))
            || self.around.iter().all(String::is_empty)
        {
            return found;
        }
        let best = found.iter().map(|it| self.fit(text, it).0).max().unwrap_or(0);
        found.retain(|it| best > 0 && self.fit(text, it).0 == best);
        found
    }
}

impl Row {
    /// A passage of the copy of `original`, which may be empty if it is not known.
    pub(crate) fn passage(quote: &str, original: &str, [before, after]: &[String; 2]) -> Self {
        let place = match original {
            "" => String::new(),
            _ => format!("{original} | {before} | {after}").trim().to_owned(),
        };
        let context = format!("{before} {quote} {after}").trim().to_owned();
        Self { place, context, count: 1, ..Self::new(EntityKind::Passage, quote) }
    }

    pub(crate) fn place(&self) -> Place<'_> {
        match Vec::from_iter(self.place.rsplitn(3, '|'))[..] {
            [after, before, file] => {
                Place { file: file.trim(), around: [before, after].map(folded) }
            }
            _ => Place { file: self.place.trim(), around: Default::default() },
        }
    }

    /// What tells it from the plan's other rows: its value, and for a passage a line break and its place.
    #[doc(hidden)]
    #[must_use]
    pub fn id(&self) -> Cow<'_, str> {
        match self.kind {
            EntityKind::Passage => format!("{}\n{}", self.value, self.place).into(),
            _ => self.value.as_str().into(),
        }
    }
}
