//! The parts of a text that are worth the model's time: prose and cells with a possible name.

use std::ops::Range;

use crate::detect::generic::is_generic;
use crate::detect::people::Lexicon;
use crate::detect::people::class::COMMON;

/// Most bytes of a passage: about 300 tokens of the 512 that a model takes.
const PASSAGE_BYTES: usize = 1200;

/// A line this long that does not end a sentence continues on the next one.
const WRAPPED_BYTES: usize = 50;

/// A passage with fewer words is a heading or a cell, where ordinary words have capitals too.
const SENTENCE_WORDS: usize = 5;

/// Lines that tell source code from prose.
const SAMPLE_LINES: usize = 400;

/// Whether a text file is prose, and not source code, markup or settings.
pub(crate) fn is_prose(head: &str) -> bool {
    let lines = || head.lines().filter(|line| !line.trim().is_empty()).take(SAMPLE_LINES);
    lines().filter(|line| is_code(line)).count() * 4 <= lines().count()
}

/// Whether more than a third of the words of a line have the punctuation of code.
fn is_code(line: &str) -> bool {
    let is_call = |pair: &[u8]| pair[0].is_ascii_alphanumeric() && matches!(pair[1], b'(' | b'_');
    let has_marks = |word: &&str| {
        word.contains(['{', '}', '=', '<', '>', '\\']) && word.bytes().any(|b| b != b'>')
            || word.contains("::")
            || word.contains("\":")
            || word.as_bytes().windows(2).any(is_call) && !word.contains("(s)")
    };
    let words = line.split_ascii_whitespace();
    let (marked, all) = (words.clone().filter(has_marks).count(), words.count());
    marked * 3 > all || marked > 0 && (line.contains(" = ") || line.trim_end().ends_with('{'))
}

/// The passages of a text, in order. Tabs and line feeds separate them, except in wrapped prose.
pub(super) fn passages(lexicon: &Lexicon, text: &str) -> Vec<Range<usize>> {
    let mut paragraphs: Vec<Range<usize>> = Vec::new();
    let (mut start, mut is_open) = (0, false);
    for piece in text.split_inclusive(['\n', '\t']) {
        let (line, from) = (piece.trim(), start + piece.len() - piece.trim_start().len());
        start += piece.len();
        if line.is_empty() || is_code(line) {
            is_open = false;
            continue;
        }
        match paragraphs.last_mut().filter(|_| is_open) {
            Some(paragraph) => paragraph.end = from + line.len(),
            None => paragraphs.push(from..from + line.len()),
        }
        is_open = piece.ends_with('\n')
            && line.len() >= WRAPPED_BYTES
            && !line.ends_with(['.', '!', '?', ':', ';']);
    }
    let mut passages = Vec::new();
    for Range { mut start, end } in paragraphs {
        while start < end {
            let passage = start..start + first_part(&text[start..end]);
            start = passage.end;
            if may_have_name(lexicon, &text[passage.clone()]) {
                passages.push(passage);
            }
        }
    }
    passages
}

/// The length of a paragraph's first passage, which ends after a sentence if possible.
fn first_part(paragraph: &str) -> usize {
    if paragraph.len() <= PASSAGE_BYTES {
        return paragraph.len();
    }
    let head = &paragraph[..paragraph.floor_char_boundary(PASSAGE_BYTES)];
    let is_late = |at: &usize| *at > PASSAGE_BYTES / 3;
    // Initials and abbreviations do not end in four lower-case letters.
    let ends_word = |at: &usize| head.as_bytes()[at - 4..*at].iter().all(u8::is_ascii_lowercase);
    let sentence = head.rmatch_indices(". ").map(|(at, _)| at).take_while(is_late).find(ends_word);
    let word = || head.rfind(' ').filter(is_late).map(|at| at + 1);
    sentence.map(|at| at + 2).or_else(word).unwrap_or(head.len())
}

fn may_have_name(lexicon: &Lexicon, passage: &str) -> bool {
    let is_sentence = passage.split_whitespace().nth(SENTENCE_WORDS - 1).is_some();
    let mut is_opening = true;
    passage.split_whitespace().any(|token| {
        let is_inside = is_sentence && !is_opening;
        is_opening = token.ends_with(['.', '!', '?']);
        let word = token.trim_matches(|c: char| !c.is_alphanumeric());
        word.len() > 1
            && word.contains(char::is_uppercase)
            && !word.contains(|c: char| c.is_ascii_digit() || c == '@')
            && (is_inside || lexicon.classes(word) != COMMON)
            && !is_generic(word)
    })
}

/// A passage as the model reads it: on one line, and with runs of words in capitals in title case,
/// which a cased model understands much better. Offsets stay the same.
pub(super) fn prepared(passage: &str) -> String {
    let is_capitals = |token: &str| {
        token.bytes().any(|byte| byte.is_ascii_uppercase()) && !token.contains(char::is_lowercase)
    };
    let line = passage.replace(|c: char| c.is_ascii_control(), " ");
    let tokens: Vec<&str> = line.split(' ').collect();
    let mut prepared = String::with_capacity(line.len() + 1);
    for (index, token) in tokens.iter().enumerate() {
        let neighbors = [index.checked_sub(1), Some(index + 1)];
        let in_run = is_capitals(token)
            && neighbors
                .iter()
                .flatten()
                .filter_map(|at| tokens.get(*at))
                .any(|it| is_capitals(it));
        let mut is_inside = false;
        for c in token.chars() {
            prepared.push(if in_run && is_inside { c.to_ascii_lowercase() } else { c });
            is_inside = c.is_alphabetic();
        }
        prepared.push(' ');
    }
    prepared.pop();
    prepared
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(text: &str) -> Vec<&str> {
        let mut lexicon = Lexicon::default();
        ["the", "sales"].into_iter().for_each(|word| lexicon.add(word, COMMON));
        passages(&lexicon, text).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn code_numbers_and_ordinary_words_are_skipped() {
        let text = "Zyx\t12.5\tNet Sales\nINV-2024\nSUM(A1:A3)\nlet a = Foo::new();\n  The end is near now.";
        assert_eq!(texts(text), ["Zyx"]);
        assert!(!is_prose("// By Zyx\nuse a::B;\nfn main() {\n}\n"));
        assert!(is_prose("# Plan\n\n> Zyx wrote;\nthe party(s) agree;\n"));
    }

    #[test]
    fn wrapped_lines_are_joined_and_long_ones_cut() {
        let wrapped = "The agreement was signed on the following day by Odalys\nBrennecke.";
        assert_eq!(texts(&format!("{wrapped}\nZyx")), [wrapped, "Zyx"]);
        for piece in ["Zyx met J. Qorp today. ", "Zyx ", "É"] {
            let text = piece.repeat(2000);
            let cut = texts(&text);
            assert_eq!(cut.concat(), text.trim());
            assert!(cut.iter().all(|it| it.len() <= PASSAGE_BYTES && it.starts_with(piece.trim())));
        }
    }

    #[test]
    fn runs_of_capitals_get_title_case() {
        assert_eq!(prepared("IBM and\nSILICON VALLEY, L.P."), "IBM and Silicon Valley, L.P.");
    }
}
