//! Text without case, accents, spaces and punctuation, so that a name matches however it is spelled.

use std::ops::Range;

use aho_corasick::{AhoCorasick, AhoCorasickKind, MatchKind};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

/// Text folded at a time, and how much of it is folded again with the next piece.
pub(crate) const PIECE_BYTES: usize = 1 << 20;
const OVERLAP_BYTES: usize = 4096;

/// Forms of address that a surname follows.
const TITLES: [&str; 24] = [
    "mr",
    "mrs",
    "ms",
    "miss",
    "mx",
    "dr",
    "prof",
    "professor",
    "sir",
    "dame",
    "lady",
    "lord",
    "rev",
    "judge",
    "herr",
    "herrn",
    "frau",
    "monsieur",
    "madame",
    "mme",
    "sr",
    "sra",
    "dear",
    "messrs",
];

/// A character without case and accents; nothing for what is neither letter nor digit.
pub(crate) fn fold(c: char) -> impl Iterator<Item = char> {
    let spelled: &[char] = match c {
        'ß' | 'ẞ' => &['s', 's'],
        'ø' | 'Ø' => &['o'],
        'ł' | 'Ł' => &['l'],
        'đ' | 'Đ' => &['d'],
        'æ' | 'Æ' => &['a', 'e'],
        'œ' | 'Œ' => &['o', 'e'],
        'ı' => &['i'],
        _ => &[],
    };
    let plain = spelled.is_empty().then(|| std::iter::once(c).nfkd().flat_map(char::to_lowercase));
    let plain = plain.into_iter().flatten();
    spelled.iter().copied().chain(plain).filter(|c| c.is_alphanumeric())
}

pub(crate) fn folded(text: &str) -> String {
    text.chars().flat_map(fold).collect()
}

/// A text without case, accents, spaces and punctuation: first with `ü` as `u`, then with `ü` as `ue`.
#[must_use]
pub fn spellings(text: &str) -> [String; 2] {
    if text.is_ascii() {
        let mut plain = text.to_ascii_lowercase();
        plain.retain(|c| c.is_ascii_alphanumeric());
        return [plain.clone(), plain];
    }
    [Spelling::Plain, Spelling::Expanded].map(|spelling| spelling.fold(text))
}

/// How a word with an umlaut may be written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Spelling {
    /// `Müller` as `muller`.
    Plain,
    /// `Müller` as `mueller`.
    Expanded,
    /// `Mueller` as `muller`. It matches only text that has accents, since `Jo` is not `Joe`.
    Contracted,
}

impl Spelling {
    pub(crate) const ALL: [Self; 3] = [Self::Plain, Self::Expanded, Self::Contracted];

    pub(crate) fn fold(self, word: &str) -> String {
        match self {
            Self::Plain => folded(word),
            Self::Expanded => {
                let lower = word.nfc().collect::<String>().to_lowercase();
                let pairs = [('ä', "ae"), ('ö', "oe"), ('ø', "oe"), ('ü', "ue"), ('å', "aa")];
                folded(&pairs.iter().fold(lower, |word, (from, to)| word.replace(*from, to)))
            }
            Self::Contracted => {
                let pairs = [("ae", "a"), ("oe", "o"), ("ue", "u")];
                pairs.iter().fold(folded(word), |word, (from, to)| word.replace(from, to))
            }
        }
    }

    pub(crate) fn allows(self, matched: &str) -> bool {
        self != Self::Contracted || !matched.is_ascii()
    }
}

/// An automaton for [`search`]; `None` if the keys are too many.
pub(crate) fn automaton<'k>(keys: impl Iterator<Item = &'k str>) -> Option<AhoCorasick> {
    let builder = &mut AhoCorasick::builder();
    builder.match_kind(MatchKind::Standard).kind(Some(AhoCorasickKind::ContiguousNFA));
    builder.build(keys).ok()
}

/// Calls `found` with the number and the bytes of every folded key in a text. A match may be reported twice.
pub(crate) fn search(keys: &AhoCorasick, text: &str, mut found: impl FnMut(usize, Range<usize>)) {
    let mut start = 0;
    while keys.patterns_len() > 0 {
        let end = text.ceil_char_boundary((start + PIECE_BYTES).min(text.len()));
        let (folded, places) = fold_all(&text[start..end]);
        for hit in keys.find_overlapping_iter(&folded) {
            let (first, last) = (places[hit.start()], places[hit.end() - 1]);
            let (first, last) = (first as usize + start, last as usize + start);
            let mut after = text[last..].char_indices().skip(1);
            let length = after.find(|(_, c)| !is_combining_mark(*c)).map(|(at, _)| at);
            found(hit.pattern().as_usize(), first..length.map_or(text.len(), |it| last + it));
        }
        if end == text.len() {
            break;
        }
        start = text.floor_char_boundary(end - OVERLAP_BYTES);
    }
}

/// A folded text, and for each of its bytes the offset of the character that it comes from.
fn fold_all(text: &str) -> (String, Vec<u32>) {
    let mut folded = String::with_capacity(text.len());
    let mut places = Vec::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        // A piece is far shorter than 4 GiB.
        let at = at as u32;
        if c.is_ascii() {
            if c.is_ascii_alphanumeric() {
                folded.push(c.to_ascii_lowercase());
                places.push(at);
            }
            continue;
        }
        for c in fold(c) {
            folded.push(c);
            places.extend(std::iter::repeat_n(at, c.len_utf8()));
        }
    }
    (folded, places)
}

/// Whether a character belongs to the word around it without being a letter: an accent, or something invisible.
pub(crate) fn is_inside_word(c: char) -> bool {
    is_combining_mark(c) || matches!(c, '\u{ad}' | '\u{200b}'..='\u{200d}' | '\u{2060}')
}

/// The words of a name. An apostrophe between letters is part of its word.
pub(crate) fn words(text: &str) -> Vec<Range<usize>> {
    let mut words: Vec<Range<usize>> = Vec::new();
    for (at, c) in text.char_indices() {
        let (end, is_letter) = (at + c.len_utf8(), fold(c).next().is_some());
        match words.last_mut() {
            Some(word) if word.end == at && (is_letter || is_inside_word(c)) => word.end = end,
            Some(word) if is_letter && matches!(&text[word.end..at], "'" | "’") => word.end = end,
            _ if is_letter => words.push(at..end),
            _ => {}
        }
    }
    words
}

/// The last word of a text, if only spaces or a full stop follow it.
pub(crate) fn last_word(before: &str) -> &str {
    let near = &before[before.ceil_char_boundary(before.len().saturating_sub(40))..];
    let near = near.trim_end_matches([' ', '\u{a0}']);
    let near = near.strip_suffix('.').unwrap_or(near);
    &near[near.trim_end_matches(char::is_alphanumeric).len()..]
}

/// Whether a word is a form of address, such as `Ms` or `Dr`.
pub(crate) fn is_title(word: &str) -> bool {
    word.starts_with(char::is_uppercase) && TITLES.iter().any(|it| word.eq_ignore_ascii_case(it))
}
