//! Defined terms and headings, told from names by how their text uses the same words elsewhere.

use std::collections::HashSet;

use crate::detect::generic::is_generic;
use crate::detect::people::Lexicon;
use crate::detect::people::class::{COMMON, GIVEN, INSTITUTION, LEGAL, PLACE, SURNAME};

/// The words that a text writes in lower case, without a plural `s`.
pub(super) struct LowerCase<'t>(HashSet<&'t str>);

impl<'t> LowerCase<'t> {
    pub(super) fn of(text: &'t str) -> Self {
        let words = text.split_ascii_whitespace().map(|it| it.trim_end_matches([',', '.', ';']));
        let words = words.filter(|word| word.bytes().all(|byte| byte.is_ascii_lowercase()));
        Self(words.map(|word| word.trim_end_matches('s')).collect())
    }

    /// Whether every word of a phrase is generic or also occurs in lower case, as in "Power of
    /// Attorney". A single unlisted word never is, since people write names in lower case too.
    pub(super) fn is_term(&self, lexicon: &Lexicon, phrase: &str) -> bool {
        let words = phrase.split(|c: char| !c.is_alphabetic()).filter(|word| word.len() > 1);
        let words: Vec<String> = words.map(str::to_lowercase).collect();
        let is_ordinary = |word: &String| {
            let class = lexicon.classes(word);
            let may_be = class & COMMON != 0
                || lexicon.is_derived(word)
                || words.len() > 1 && class & SURNAME == 0;
            is_generic(word)
                || may_be
                    && class & (GIVEN | PLACE | LEGAL | INSTITUTION) == 0
                    && self.0.contains(word.trim_end_matches('s'))
        };
        !words.is_empty() && lexicon.of(phrase) & PLACE == 0 && words.iter().all(is_ordinary)
    }
}

/// The words in capitals that a text calls as spreadsheet functions, as in `MMULT(A1:B2`.
pub(super) fn functions(text: &str) -> HashSet<&str> {
    let called = |(at, _): (usize, &str)| {
        let start = text[..at].trim_end_matches(|c: char| c.is_ascii_uppercase()).len();
        let argument = text[at + 1..].trim_start_matches(|c: char| c.is_ascii_uppercase());
        let is_call = argument.starts_with(|c: char| c.is_ascii_digit() || "${\"".contains(c));
        is_call.then_some(start..at)
    };
    text.match_indices('(').filter_map(called).map(|range| &text[range]).collect()
}
