//! Finds quotes in a text, whatever their spaces, quotation marks and case.

use std::ops::Range;

use crate::fold::{self, folded};

/// Most characters of a quote, a reason or a wording.
const TEXT_CHARS_MAX: usize = 240;

/// A text on one line, cut after a word if it is too long.
pub(crate) fn one_line(text: &str) -> String {
    let words =
        text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|it| !it.is_empty());
    let mut line = Vec::from_iter(words).join(" ");
    if let Some((end, _)) = line.char_indices().nth(TEXT_CHARS_MAX) {
        line.truncate(line[..end].rfind(' ').unwrap_or(end));
    }
    line
}

/// Whether a range of a text begins and ends with a word.
pub(super) fn is_whole(text: &str, range: &Range<usize>) -> bool {
    let is_cut = |c: char| c.is_lowercase() || c.is_uppercase() || c.is_ascii_digit();
    let own = &text[range.clone()];
    !(text[..range.start].ends_with(is_cut) && own.starts_with(is_cut)
        || text[range.end..].starts_with(is_cut) && own.ends_with(is_cut))
}

/// A match of a quote's letters, with the signs at the quote's ends that the text has too, such as `$` and `%`.
pub(super) fn with_signs(text: &str, mut range: Range<usize>, quote: &str) -> Range<usize> {
    let is_sign = |c: &char| !c.is_alphanumeric();
    for sign in Vec::from_iter(quote.trim().chars().take_while(is_sign)).into_iter().rev() {
        if text[..range.start].ends_with(sign) {
            range.start -= sign.len_utf8();
        }
    }
    for sign in Vec::from_iter(quote.trim().chars().rev().take_while(is_sign)).into_iter().rev() {
        if text[range.end..].starts_with(sign) {
            range.end += sign.len_utf8();
        }
    }
    range
}

/// Where each quote occurs, in order.
pub(crate) fn occurrences(quotes: &[&str], text: &str) -> Vec<Vec<Range<usize>>> {
    let keys = quotes.iter().map(|quote| folded(quote)).enumerate();
    let (numbers, keys): (Vec<usize>, Vec<String>) =
        keys.filter(|(_, key)| key.chars().count() > 1).unzip();
    let mut found = vec![Vec::<Range<usize>>::new(); quotes.len()];
    if let Some(automaton) = fold::automaton(keys.iter().map(String::as_str)) {
        fold::search(&automaton, text, |key, range| {
            let own = &mut found[numbers[key]];
            if is_whole(text, &range) && own.last().is_none_or(|last| last.end <= range.start) {
                own.push(with_signs(text, range, quotes[numbers[key]]));
            }
        });
    }
    found
}

/// Each quote as the text has it.
#[must_use]
pub fn located_all(quotes: &[&str], text: &str) -> Vec<Option<String>> {
    let written = |(found, quote): (Vec<Range<usize>>, &&str)| {
        let first = &text[found.into_iter().next()?];
        Some(one_line(Some(quote.trim()).filter(|it| text.contains(it)).unwrap_or(first)))
    };
    occurrences(quotes, text).into_iter().zip(quotes).map(written).collect()
}

/// What an edit left of a passage, if the quote is that.
pub(crate) fn remainder(quote: &str) -> Option<&str> {
    quote.strip_prefix("… ")?.strip_suffix(" …")
}

/// As [`located_all`], for a text that may have been edited. If most words of a quote remain, its longest remaining run is
/// given between ellipses.
#[must_use]
pub fn remaining_all(quotes: &[&str], text: &str) -> Vec<Option<String>> {
    const RUN_WORDS: usize = 3;
    let words = Vec::from_iter(quotes.iter().map(|quote| fold::words(quote)));
    let span = |at: usize, first: usize, count: usize| {
        &quotes[at][words[at][first].start..words[at][first + count - 1].end]
    };
    let starts = |at: usize| 0..(words[at].len() + 1).saturating_sub(RUN_WORDS);
    let runs = Vec::from_iter(
        (0..quotes.len()).flat_map(|at| starts(at).map(move |first| span(at, first, RUN_WORDS))),
    );
    let mut are_there = located_all(&runs, text).into_iter().map(|it| it.is_some());
    let longest = Vec::from_iter((0..quotes.len()).map(|at| {
        let found = Vec::from_iter(starts(at).filter(|_| are_there.next() == Some(true)));
        let runs = || {
            found
                .chunk_by(|one, next| one + 1 == *next)
                .map(|run| (run.len() + RUN_WORDS - 1, run[0]))
        };
        let remains = 2 * runs().map(|(count, _)| count).sum::<usize>() >= words[at].len();
        runs().max().filter(|_| remains).map_or("", |(count, first)| span(at, first, count))
    }));
    let found = located_all(quotes, text).into_iter().zip(located_all(&longest, text)).zip(quotes);
    found
        .map(|((whole, part), quote)| {
            whole.filter(|_| remainder(quote).is_none()).or(part.map(|it| format!("… {it} …")))
        })
        .collect()
}
