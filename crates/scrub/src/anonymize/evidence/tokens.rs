//! Collects every word, phrase and number of a text that may not be ordinary vocabulary. `remaining` judges them once all
//! files are read.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;
use whatlang::Lang;

use super::mentions::pattern;
use super::{Reading, WORDS_MAX, phrases};
use crate::anonymize::group::Group;
use crate::anonymize::{code, stand_in};
use crate::fold;

/// Most words of a phrase, and most bytes of any token.
const PHRASE_WORDS_MAX: usize = 6;
const TOKEN_BYTES_MAX: usize = 64;

/// How a token was used.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::anonymize) struct Usage {
    pub(in crate::anonymize) count: u32,
    /// Whether it stood where only a name would be capitalized, or where only an identifier would stand.
    pub(in crate::anonymize) is_mid_sentence: bool,
    /// Whether it stood in text that is surely English, and in text that is surely not.
    pub(in crate::anonymize) is_in_english: bool,
    pub(in crate::anonymize) is_in_other: bool,
}

/// Tokens by the group that their shape suggests. Capitalized phrases are under [`Group::Phrase`].
#[derive(Debug, Default)]
pub(in crate::anonymize) struct Tokens(pub(in crate::anonymize) BTreeMap<(Group, String), Usage>);

impl Tokens {
    fn add(&mut self, key: (Group, String), more: Usage) {
        // Figures must leave room for names.
        let room = if matches!(key.0, Group::Number | Group::Amount | Group::Date) {
            WORDS_MAX / 2
        } else {
            WORDS_MAX
        };
        if self.0.len() < room || self.0.contains_key(&key) {
            let usage = self.0.entry(key).or_default();
            usage.count = usage.count.saturating_add(more.count);
            usage.is_mid_sentence |= more.is_mid_sentence;
            usage.is_in_english |= more.is_in_english;
            usage.is_in_other |= more.is_in_other;
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        other.0.into_iter().for_each(|(key, usage)| self.add(key, usage));
    }
}

const NUMBER: &str = r"[0-9]+(?:[.,'’][0-9]+)*";
const MONTHS: &str = "Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mär|Mai|Okt|Dez|janv|févr|mars|avril|mai|juin|juillet|août|sept|oct|nov|déc";

static AMOUNT: LazyLock<Regex> = LazyLock::new(|| {
    let scale = r"(?: ?(?:million|billion|thousand|Mio|Mrd|bn|[mkMK])\b)?";
    let unit = r"(?:%|€|°[CF]|(?:percent|pence|euros?|dollars|EUR|USD|GBP|CHF|kg|tonnes|tons|MW|jobs|employees)\b)";
    pattern(&format!(
        r"(?:[$£€¥]|\b(?:EUR|USD|GBP|CHF) ?){NUMBER}{scale}|\b{NUMBER}{scale} ?{unit}"
    ))
});
fn month() -> String {
    format!(
        r"(?:{MONTHS})(?:uary|ruary|ch|il|e|y|ust|t|tember|ober|ember|uar|ruar|z|i|ier|embre|obre)?\b"
    )
}

static MONTH: LazyLock<Regex> = LazyLock::new(|| pattern(&format!("(?i)^{}$", month())));
static DATE: LazyLock<Regex> = LazyLock::new(|| {
    let month = month();
    let day = r"[0-9]{1,2}(?:st|nd|rd|th|\.)?";
    pattern(&format!(
        r"\b(?:{day} {month}(?: [12][0-9]{{3}})?|{month} [0-9]{{1,2}}(?:st|nd|rd|th)?(?:, [12][0-9]{{3}})?\b|[12][0-9]{{3}}-[01][0-9]-[0-3][0-9]\b|[0-3]?[0-9][./][0-3]?[0-9][./][12][0-9]{{3}}\b)"
    ))
});

/// Whether a range is the name of a month beside a day or a year.
pub(in crate::anonymize) fn is_month_of_date(text: &str, range: &Range<usize>) -> bool {
    let (before, after) = (text[..range.start].trim_end_matches(' '), &text[range.end..]);
    let day = ["st", "nd", "rd", "th", ".", "-"].iter().find_map(|it| before.strip_suffix(it));
    let is_digit = |c: char| c.is_ascii_digit();
    (day.unwrap_or(before).ends_with(is_digit)
        || after.trim_start_matches([' ', '-']).starts_with(is_digit))
        && MONTH.is_match(&text[range.clone()])
}

/// Whether a letter belongs to a script without capitals, in which a name looks like any other word.
fn is_caseless(c: char) -> bool {
    c.is_alphabetic() && c > '\u{58f}' && !c.is_lowercase() && !c.is_uppercase()
}

/// The shape of a token with digits, if it may be a reference number or a product code.
fn of_number(token: &str) -> Option<Group> {
    let digits = token.matches(char::is_numeric).count();
    let capitals = token.matches(char::is_uppercase).count();
    let letters = token.matches(char::is_alphabetic).count();
    let is_period = ["Q", "FY", "H", "CY"]
        .contains(&token.trim_matches(|c: char| !c.is_alphabetic()))
        || token
            .split(['-', '.'])
            .all(|it| it.len() <= 2 || it.len() == 4 && it.starts_with(['1', '2']))
            && letters == 0;
    match letters {
        _ if is_period => None,
        0 if token.contains('.') => {
            (digits >= 9 && token.matches('.').count() > 1).then_some(Group::Number)
        }
        0 => (digits >= 5 && (token.contains('-') || !token.ends_with("000")))
            .then_some(Group::Number),
        _ if digits >= 8 => Some(Group::Number),
        // A commit's hash leads to its repository. A color has six or eight digits.
        _ if (token.len() == 7 || token.len() > 8)
            && token.chars().all(|c| c.is_ascii_hexdigit()) =>
        {
            Some(Group::Number)
        }
        // Such as `2i2c`, but not a color or a short hash.
        _ if token.len() <= 5
            && token
                .as_bytes()
                .chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit())
                .count()
                > 3
            && !token.chars().all(|c| c.is_ascii_hexdigit() || c == '-') =>
        {
            Some(Group::Name)
        }
        _ if capitals >= 2 && digits >= 2 || digits >= 5 && (capitals > 0 || letters > 3) => {
            Some(Group::Number)
        }
        _ if capitals > 0 && letters >= 3 => Some(Group::Phrase),
        _ => (letters >= 4 && token.starts_with(char::is_alphabetic) || letters >= 5)
            .then_some(Group::Handle),
    }
}

fn is_alone(text: &str, token: &Range<usize>) -> bool {
    let separators = ['\n', '\r', '\t', ',', ';'];
    let (before, after) = (text[..token.start].trim_end_matches('-'), &text[token.end..]);
    (before.is_empty() || before.ends_with(separators))
        && (after.is_empty() || after.starts_with(separators))
}

impl Reading<'_> {
    pub(super) fn tokens(&mut self) {
        let text = self.text;
        if self.is_source {
            return code::literals(text).into_iter().for_each(|range| self.tokens_in(range));
        }
        self.tokens_in(0..text.len());
        if text.contains(|c: char| c.is_ascii_digit()) {
            AMOUNT.find_iter(text).for_each(|it| self.token(Group::Amount, it.as_str(), false));
            DATE.find_iter(text).for_each(|it| self.token(Group::Date, it.as_str(), false));
        }
    }

    fn token(&mut self, group: Group, text: &str, is_mid_sentence: bool) {
        if text.len() <= TOKEN_BYTES_MAX * if group == Group::Phrase { 2 } else { 1 } {
            // German capitalizes every noun.
            let is_mid_sentence =
                is_mid_sentence && (group == Group::Handle || self.language != Some(Lang::Deu));
            let (is_in_english, is_in_other) = (self.is_prose, self.language.is_some());
            let usage = Usage { count: 1, is_mid_sentence, is_in_english, is_in_other };
            self.seen.tokens.add((group, text.to_owned()), usage);
        }
    }

    fn tokens_in(&mut self, within: Range<usize>) {
        let text = self.text;
        for (group, reference) in
            super::references::references(&text[within.clone()], self.is_source)
        {
            self.token(group, reference, true);
        }
        let mut words = std::collections::HashSet::new();
        // The capitalized words so far, their number, and whether a sentence leads up to them.
        let mut phrase: Option<(Range<usize>, usize, bool)> = None;
        let mut previous = within.start..within.start;
        for range in spans(text, within) {
            let (token, gap) = (&text[range.clone()], &text[previous.end..range.start]);
            let last = &text[std::mem::replace(&mut previous, range.clone())];
            let shape = match token {
                _ if token.starts_with(is_caseless) => Some(Group::Script),
                // `nodeType` is code even in a comment or a string, but `eBay` is a name.
                _ if self.is_source
                    && !token.contains('-')
                    && token.find(char::is_uppercase).is_some_and(|at| at > 1) =>
                {
                    None
                }
                _ if gap.ends_with('@') || token.contains('_') => Some(Group::Handle),
                // A cell or a line with fewer than eight digits is an amount.
                _ if token.len() < 8
                    && token.parse::<u32>().is_ok()
                    && !token.starts_with('0')
                    && !self.is_source
                    && is_alone(text, &range) =>
                {
                    None
                }
                _ if token.contains(char::is_numeric) => {
                    of_number(token).filter(|_| !gap.ends_with(['$', '£', '€', '.', ',']))
                }
                _ if token.contains(char::is_uppercase) => Some(Group::Phrase),
                _ => Some(Group::Word),
            };
            // `Trail of Bits` is one name.
            if token == "of"
                && gap == " "
                && phrase.is_some()
                && text[range.end..]
                    .strip_prefix(' ')
                    .is_some_and(|it| it.starts_with(char::is_uppercase))
            {
                continue;
            }
            if let Some((open, count, _)) = &mut phrase
                && shape == Some(Group::Phrase)
                && *count < PHRASE_WORDS_MAX
                && matches!(&text[open.end..range.start], " " | "\u{a0}" | " & " | " of ")
            {
                (open.end, *count) = (range.end, *count + 1);
                continue;
            }
            if let Some((open, _, is_mid_sentence)) = phrase.take() {
                self.token(Group::Phrase, &text[open], is_mid_sentence);
            }
            match shape {
                Some(Group::Phrase) => {
                    let follows_word = (last.starts_with(char::is_lowercase)
                        || gap == ", " && last.ends_with(char::is_numeric))
                        && matches!(gap, " " | ", " | " (" | " “" | " \"" | "\n");
                    phrase = Some((
                        range,
                        1,
                        follows_word && gap != "\n"
                            || follows_word && self.is_prose && phrases::is_opener(last),
                    ));
                }
                Some(Group::Word) if token.len() > 2 => _ = words.insert(token),
                Some(Group::Word) | None => {}
                Some(Group::Script) => self.script(token),
                Some(Group::Handle) if self.is_source => {}
                Some(Group::Number) if self.is_in_invented_address(&range) => {}
                Some(group) => self.token(group, token, false),
            }
        }
        if let Some((open, _, is_mid_sentence)) = phrase {
            self.token(Group::Phrase, &text[open], is_mid_sentence);
        }
        // In code, most rare words in lower case are technical.
        let is_mid_sentence = !self.is_source;
        words.into_iter().for_each(|word| self.token(Group::Word, word, is_mid_sentence));
    }

    /// Whether a number is the postal code of a stand-in.
    fn is_in_invented_address(&self, number: &Range<usize>) -> bool {
        const TOWN_BYTES: usize = 24;
        let (start, end) = (number.start.saturating_sub(TOWN_BYTES), number.end + TOWN_BYTES);
        let near =
            &self.text[self.text.floor_char_boundary(start)..self.text.floor_char_boundary(end)];
        !stand_in::names_in(self.vocabulary, near).is_empty()
    }

    fn script(&mut self, run: &str) {
        if self.language.is_none()
            && self.seen.languages.len() < 2
            && let Some(found) = whatlang::detect(run).filter(|_| run.chars().count() > 2)
        {
            // Chinese characters alone do not tell the language.
            let is_han = found.script() == whatlang::Script::Mandarin;
            let language = if is_han { "Chinese or Japanese" } else { found.lang().eng_name() };
            // Another script leaves no doubt, however short the text is.
            self.seen.languages.insert(language, usize::MAX);
        }
        self.token(Group::Script, &run[..run.floor_char_boundary(TOKEN_BYTES_MAX)], false);
    }
}

/// The words and numbers of a text, without those of links and e-mail addresses, which are values of their own.
fn spans(text: &str, within: Range<usize>) -> Vec<Range<usize>> {
    let mut spans = Vec::new();
    for chunk in text[within].split(|c: char| c.is_whitespace() || "\"()[]<>,|".contains(c)) {
        let is_address = chunk.contains("://")
            || chunk.contains("www.")
            || chunk
                .split_once('@')
                .is_some_and(|(_, host)| host.trim_end_matches('.').contains('.'));
        if is_address || chunk.len() > 4 * TOKEN_BYTES_MAX && chunk.is_ascii() {
            continue;
        }
        let offset = chunk.as_ptr().addr() - text.as_ptr().addr();
        let mut open: Option<Range<usize>> = None;
        for (at, c) in
            chunk.char_indices().filter(|(_, c)| c.is_alphanumeric() || fold::is_inside_word(*c))
        {
            let end = at + c.len_utf8();
            let continues = |word: &Range<usize>| {
                let (so_far, gap) = (&chunk[word.clone()], &chunk[word.end..at]);
                so_far.starts_with(is_caseless) == is_caseless(c)
                    && (matches!(gap, "" | "-" | "_" | "&")
                        || gap == "." && c.is_ascii_digit() && so_far.ends_with(char::is_numeric))
                    || fold::is_inside_word(c)
                    || matches!(gap, "'" | "’") && matches!(so_far, "O" | "D") && c.is_uppercase()
            };
            match &mut open {
                Some(word) if continues(word) => word.end = end,
                None if fold::is_inside_word(c) => {}
                _ => {
                    spans.extend(open.replace(at..end).map(|it| offset + it.start..offset + it.end))
                }
            }
        }
        spans.extend(open.map(|it| offset + it.start..offset + it.end));
    }
    spans
}
