//! Line differences between two texts.

use std::time::Instant;

use similar::TextDiff;
pub use similar::{Change, ChangeTag, DiffTag};

/// Compares texts line by line; past the deadline, the rest counts as changed.
///
/// Callers share this function because each use of `similar`'s generic algorithms adds about a megabyte of code.
#[must_use]
pub fn lines<'a>(old: &'a str, new: &'a str, deadline: Instant) -> TextDiff<'a, 'a, str> {
    TextDiff::configure().deadline(deadline).diff_lines(old, new)
}
