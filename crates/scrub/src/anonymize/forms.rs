//! The forms in which a planned value may occur, each with what replaces it.

use super::group::DEPENDENCY;
use super::guard::Guard;
use super::plan::{Action, EntityKind, Row};
use super::vocabulary::{Vocabulary, Word, core, is_calendar, is_upper, is_vendor};
use crate::detect::deny_list::name_words;
use crate::english;
use crate::fold::{self, folded};

/// What stands in the place of a redacted value.
pub(super) const REDACTED: &str = "[REDACTED]";

/// Whether a text has [`REDACTED`] in it, with or without its brackets.
pub(super) fn has_marker(text: &str) -> bool {
    text.contains(REDACTED.trim_matches(['[', ']']))
}

/// Initials that are common abbreviations.
#[rustfmt::skip]
const ABBREVIATIONS: [&str; 26] = [
    "ad", "ag", "ai", "am", "ba", "bc", "bv", "cc", "dc", "eg", "eu", "fy", "hr", "id", "ie", "it",
    "lp", "md", "na", "nb", "pm", "po", "ps", "sa", "uk", "us",
];

pub(super) fn is_common_abbreviation(letters: &str) -> bool {
    ABBREVIATIONS.contains(&folded(letters).as_str())
}

/// Letters and digits below which a number or secret occurs by chance.
pub(super) const DISTINCT_FROM: usize = 6;

/// Bytes from which a secret matches inside other text.
const UNIQUE_FROM: usize = 16;

/// One way in which a value is written.
#[derive(Clone, Debug)]
pub(super) struct Form {
    pub(super) pattern: Pattern,
    pub(super) guard: Guard,
    /// Whether it is the value itself, and not derived from it.
    pub(super) is_whole: bool,
}

#[derive(Clone, Debug)]
pub(super) enum Pattern {
    /// Words, each with its replacement. What separates them in the text stays.
    Words(Vec<(String, String)>),
    /// Words, replaced together.
    Phrase(Vec<String>, String),
    /// A number, whatever separates its digits.
    Number(String, String),
    /// Exactly this text.
    Exact(String, String),
}

/// The forms of a row, the value itself first. A `listed` value is on the deny-list, and matches as it does there.
pub(super) fn of(row: &Row, is_listed: bool, vocabulary: Vocabulary<'_>) -> Vec<Form> {
    let with = match row.action {
        Action::Replace => row.stand_in.as_str(),
        Action::Redact => REDACTED,
        Action::Keep => row.value.as_str(),
    };
    let is_figure = row.is_figure() && !is_listed;
    let is_listed = is_listed || row.kind == EntityKind::Term;
    let mut forms = Forms::new(row, with, vocabulary);
    match row.kind {
        _ if is_figure => forms.figure(),
        _ if row.action == Action::Keep && row.reason == DEPENDENCY => forms.as_written(),
        EntityKind::Term if row.quoted_as().is_some() => {
            forms.as_written();
            forms.whole_name(is_listed);
        }
        EntityKind::Person | EntityKind::Organization | EntityKind::Place | EntityKind::Term => {
            forms.whole_name(is_listed);
        }
        EntityKind::Address => forms.address(),
        EntityKind::Image | EntityKind::Area | EntityKind::Passage => {}
        _ => forms.value(is_listed),
    }
    if row.action != Action::Keep {
        let is_name = is_listed && name_words(&row.value).is_some();
        match row.kind {
            EntityKind::Person => forms.person(),
            EntityKind::Organization => forms.organization(is_listed),
            EntityKind::Term if is_name && row.quoted_as().is_none() => forms.surname_forms(),
            _ => {}
        }
    }
    forms.forms
}

pub(super) fn split(text: &str) -> Vec<&str> {
    fold::words(text).into_iter().map(|word| &text[word]).collect()
}

/// A percentage as a cell stores it: `0.375` for `37.5%`.
fn fraction(percentage: &str) -> Option<String> {
    let number = percentage.strip_suffix('%')?.trim().replace(',', ".");
    Some(format!("{number}e-2").parse::<f64>().ok()?.to_string())
}

fn initial(word: &str) -> String {
    word.chars().take(1).flat_map(char::to_uppercase).collect()
}

/// So many capitals from a name: its initials, and after the first of them as many consonants as are missing.
pub(super) fn acronym(name: &str, length: usize) -> String {
    let words: Vec<&str> = split(name)
        .into_iter()
        .filter(|word| word.starts_with(char::is_uppercase))
        .take(length)
        .collect();
    let consonants = name
        .chars()
        .filter(|c| c.is_lowercase() && !"aeiou".contains(*c))
        .chain(std::iter::repeat('x'));
    let mut letters: Vec<String> = words.iter().map(|word| initial(word)).collect();
    let first = letters.len().min(1);
    letters.splice(
        first..first,
        consonants.take(length - words.len()).map(|c| c.to_uppercase().collect()),
    );
    letters.concat()
}

struct Forms<'r> {
    row: &'r Row,
    with: &'r str,
    vocabulary: Vocabulary<'r>,
    /// The value's words, each with its replacement.
    pairs: Vec<(String, String)>,
    /// Whether the stand-in has a word for each of the value's.
    is_aligned: bool,
    forms: Vec<Form>,
}

impl<'r> Forms<'r> {
    fn new(row: &'r Row, with: &'r str, vocabulary: Vocabulary<'r>) -> Self {
        let (words, others) = (split(&row.value), split(with));
        let separators =
            |text: &str| text.replace(|c: char| c.is_alphanumeric() || "'’ ".contains(c), "");
        let is_aligned = row.action != Action::Redact
            && row.quoted_as().is_none()
            && words.len() == others.len()
            && separators(with).chars().all(|c| row.value.contains(c));
        let other = |at: usize| match row.action {
            Action::Redact => with,
            _ if is_aligned => others[at],
            _ if at == 0 => others.first().copied().unwrap_or(with),
            _ => others.last().copied().unwrap_or(with),
        };
        let pairs =
            words.iter().enumerate().map(|(at, word)| ((*word).to_owned(), other(at).to_owned()));
        Self { row, with, vocabulary, pairs: pairs.collect(), is_aligned, forms: Vec::new() }
    }

    fn add(&mut self, pattern: Pattern, guard: Guard) {
        self.forms.push(Form { pattern, guard, is_whole: self.forms.is_empty() });
    }

    /// Adds a derived form, unless it would stay as it is.
    fn add_words(&mut self, pairs: Vec<(String, String)>, guard: Guard) {
        if pairs.iter().all(|(word, with)| word == with) {
            return;
        }
        let pattern = match self.row.action {
            Action::Redact => {
                Pattern::Phrase(pairs.into_iter().map(|(word, _)| word).collect(), REDACTED.into())
            }
            _ => Pattern::Words(pairs),
        };
        self.add(pattern, guard);
    }

    fn add_whole(&mut self, guard: Guard) {
        let pattern = if self.is_aligned {
            Pattern::Words(self.pairs.clone())
        } else {
            let words = self.pairs.iter().map(|(word, _)| word.clone()).collect();
            Pattern::Phrase(words, self.with.to_owned())
        };
        self.add(pattern, guard);
    }

    /// The guard of a word that stands for the whole name.
    fn guard_alone(&self, word: &str) -> Guard {
        match self.vocabulary.word(word) {
            _ if is_calendar(word) => Guard::Titled,
            Word::Filler | Word::Common => Guard::InSentence,
            Word::Unknown if is_upper(word) && word.len() <= 4 => Guard::Acronym,
            Word::Unknown if word.len() >= 4 => Guard::Rare,
            Word::Listed if english::is_word(word) => Guard::Capitalized,
            Word::Unknown | Word::Listed => Guard::Listed,
        }
    }

    fn whole_name(&mut self, is_listed: bool) {
        let is_distinct = |(word, _): &(String, String)| {
            matches!(self.vocabulary.word(word), Word::Listed | Word::Unknown)
        };
        // Whoever accepts a suggestion means it wherever it is capitalized.
        let is_person = self.row.kind == EntityKind::Person && !self.row.is_accepted();
        let guard = match self.pairs.as_slice() {
            _ if is_listed => Guard::Term,
            [(word, _)] if !word.starts_with(char::is_uppercase) => Guard::Value,
            [(word, _)] => match self.guard_alone(word) {
                Guard::Titled | Guard::InSentence if is_upper(word) => Guard::Acronym,
                Guard::Titled if is_person => Guard::Titled,
                Guard::InSentence if is_person => Guard::Surname,
                Guard::Titled | Guard::InSentence => Guard::Capitalized,
                guard => guard,
            },
            pairs if pairs.iter().any(is_distinct) => Guard::Rare,
            _ => Guard::Proper,
        };
        self.add_whole(guard);
    }

    /// The words of a person's name without particles, suffixes and initials.
    fn names(&self) -> Vec<(String, String)> {
        let is_name = |(word, _): &&(String, String)| {
            let is_filler = self.vocabulary.word(word) == Word::Filler;
            (word.chars().count() > 1 || !word.is_ascii())
                && (!is_filler
                    || self.vocabulary.is_surname(word) && word.starts_with(char::is_uppercase))
        };
        self.pairs.iter().filter(is_name).cloned().collect()
    }

    fn person(&mut self) {
        if self.pairs.len() < 2 {
            return;
        }
        let names = self.names();
        if let [given, .., surname] = names.as_slice() {
            let short = |(word, with): &(String, String)| (initial(word), initial(with));
            self.add_words(vec![given.clone(), surname.clone()], Guard::Proper);
            self.add_words(vec![given.clone(), short(surname)], Guard::InitialLast);
            self.add_words(vec![surname.clone(), short(given)], Guard::InitialLast);
            self.surname_forms();
            let initials = vec![short(given), short(surname)];
            if !is_common_abbreviation(&format!("{}{}", initials[0].0, initials[1].0)) {
                self.add_words(initials, Guard::Initials);
            }
        }
        for pair in names {
            let guard = self.guard_alone(&pair.0);
            if guard == Guard::Capitalized {
                self.add_words(vec![pair.clone()], Guard::InIdentifier);
            }
            self.add_words(vec![pair], guard);
        }
    }

    /// The forms that a deny-list reports too.
    fn surname_forms(&mut self) {
        let names = self.names();
        let [given, .., surname] = names.as_slice() else { return };
        let may_join = surname.0.len() >= 4
            && matches!(self.vocabulary.word(&surname.0), Word::Listed | Word::Unknown)
            && self.vocabulary.word(&format!("{}{}", initial(&given.0), surname.0.to_lowercase()))
                == Word::Unknown;
        let short = (initial(&given.0), initial(&given.1));
        self.add_words(vec![surname.clone(), given.clone()], Guard::Proper);
        self.add_words(vec![short, surname.clone()], Guard::InitialFirst { may_join });
        self.add_words(vec![surname.clone()], Guard::Titled);
    }

    /// The name without its legal form, its distinctive words alone, and its initials.
    fn organization(&mut self, is_listed: bool) {
        if self.pairs.len() < 2 {
            let is_short_name = !self.row.party.is_empty() && !self.row.is_main();
            if is_short_name && self.row.value.len() > 3 {
                self.add_words(self.pairs.clone(), Guard::InLink);
            }
            return;
        }
        let (words, others) = (core(&self.row.value), core(self.with));
        let replacement = |at: usize| match self.row.action {
            Action::Redact => REDACTED.to_owned(),
            _ => others.get(at).or(others.last()).map_or(self.with, |it| it).to_owned(),
        };
        let replacements: Vec<String> = (0..words.len()).map(replacement).collect();
        let is_distinct =
            |word: &str| matches!(self.vocabulary.word(word), Word::Listed | Word::Unknown);
        let distinct: Vec<bool> = words.iter().map(|word| is_distinct(word)).collect();
        let span = self.pairs.iter().position(|(word, _)| Some(&word.as_str()) == words.first());
        let end = self.pairs.iter().rposition(|(word, _)| Some(&word.as_str()) == words.last());
        if let Some(short) = span.zip(end).map(|(first, last)| self.pairs[first..=last].to_vec())
            && (2..self.pairs.len()).contains(&short.len())
        {
            // Without its form, a name of ordinary words may be an ordinary phrase.
            let guard = if distinct.contains(&true) || is_listed || short.len() > 2 {
                Guard::Proper
            } else {
                Guard::InSentence
            };
            if self.is_aligned || self.row.action == Action::Redact {
                self.add_words(short, guard);
            } else {
                self.add(
                    Pattern::Phrase(
                        short.into_iter().map(|(word, _)| word).collect(),
                        others.join(" "),
                    ),
                    guard,
                );
            }
        }
        for (at, (word, with)) in words.iter().zip(replacements).enumerate() {
            if is_listed && at == 0 && !distinct[at] && is_vendor(word) {
                self.add_words(vec![((*word).to_owned(), with.clone())], Guard::InLink);
            }
            let is_only = distinct.iter().filter(|it| **it).count() == 1;
            let guard = match self.vocabulary.word(word) {
                _ if self.vocabulary.is_place(word)
                    && !is_listed
                    && !self.vocabulary.is_rare(word)
                    && (at > 0 || self.vocabulary.is_only_a_place(word)) =>
                {
                    continue;
                }
                _ if word.chars().count() == 1 && word.is_ascii() => continue,
                _ if words.len() == 1 && !distinct[at] && self.row.value.starts_with(word) => {
                    Guard::InSentence
                }
                _ if !distinct[at] || at > 0 && english::is_word(word) => continue,
                _ if at == 0 || is_only => self.guard_alone(word),
                Word::Listed => Guard::Capitalized,
                _ => continue,
            };
            self.add_words(vec![((*word).to_owned(), with.clone())], guard);
            if is_listed && at == 0 && word.len() >= 3 {
                self.add_words(vec![((*word).to_owned(), with)], Guard::InLink);
            }
        }
        let capitals = |words: Vec<&str>| {
            words
                .into_iter()
                .filter(|it| it.starts_with(char::is_uppercase))
                .map(initial)
                .collect::<String>()
        };
        for short in [capitals(split(&self.row.value)), capitals(words)] {
            if short.len() >= 3 && self.vocabulary.word(&short) == Word::Unknown {
                self.add_words(
                    vec![(short.clone(), acronym(self.with, short.chars().count()))],
                    Guard::Acronym,
                );
            }
        }
        if is_listed && name_words(&self.row.value).is_some() {
            self.surname_forms();
        }
    }

    /// An address, and each of its lines that has a number.
    fn address(&mut self) {
        self.add_whole(Guard::Value);
        let mut first = 0;
        for line in self.row.value.split([',', '\n']) {
            let count = split(line).len();
            let is_distinct =
                count > 1 && line.contains(char::is_numeric) && line.contains(char::is_alphabetic);
            let pairs = self.pairs.get(first..first + count).filter(|_| count < self.pairs.len());
            match pairs.map(<[_]>::to_vec).filter(|_| is_distinct) {
                _ if self.row.action == Action::Keep => {}
                Some(pairs) if self.is_aligned => self.add_words(pairs, Guard::Value),
                Some(pairs) => {
                    let words = pairs.into_iter().map(|(word, _)| word).collect();
                    self.add(Pattern::Phrase(words, self.with.to_owned()), Guard::Value);
                }
                None => {}
            }
            first += count;
        }
    }

    fn as_written(&mut self) {
        self.add(Pattern::Exact(self.row.value.clone(), self.with.to_owned()), Guard::Value);
    }

    /// Matches only as it is written, since `4.2%` is not `42`. An amount in thousands also matches as a cell stores it.
    fn figure(&mut self) {
        let (value, with) = (&self.row.value, self.with);
        let bare = |text: &str| text.trim_matches(|c: char| !c.is_alphanumeric()).to_owned();
        self.as_written();
        if let Some(stored) = fraction(value) {
            let with = fraction(with).unwrap_or_else(|| with.to_owned());
            self.add(Pattern::Exact(stored, with), Guard::Labelled);
        }
        let groups = split(value);
        if groups.len() > 1 && groups[1..].iter().all(|group| group.len() == 3) {
            let digits =
                if with.contains(char::is_alphabetic) { with.to_owned() } else { folded(with) };
            self.add(Pattern::Exact(bare(value), bare(with)), Guard::Value);
            self.add(Pattern::Exact(groups.concat(), digits), Guard::Value);
        }
        if folded(value).len() > DISTINCT_FROM {
            self.add(Pattern::Number(value.clone(), with.to_owned()), Guard::Value);
        }
    }

    fn value(&mut self, is_listed: bool) {
        let (value, with) = (self.row.value.clone(), self.with.to_owned());
        let key = folded(&value);
        let is_handle = self.row.kind == EntityKind::Identifier
            && key.len() >= 4
            && key.matches(char::is_alphabetic).count() >= 2;
        let is_short =
            key.chars().count() < DISTINCT_FROM && !is_handle && !value.contains(['@', '.', ':']);
        let guard = match self.row.kind {
            _ if !is_listed && (is_short || self.vocabulary.is_ordinary(&value)) => Guard::Labelled,
            EntityKind::Secret if value.len() >= UNIQUE_FROM => Guard::Anywhere,
            _ => Guard::Value,
        };
        self.add(Pattern::Exact(value.clone(), with.clone()), guard);
        if self.row.action == Action::Keep {
            return;
        }
        // An exact pattern ignores the case of ASCII letters only.
        if matches!(self.row.kind, EntityKind::Domain | EntityKind::Email) && !value.is_ascii() {
            let words = value.split_inclusive(|c: char| !c.is_alphanumeric());
            let capitalized = words.map(super::vocabulary::capitalized).collect();
            for spelling in [value.to_uppercase(), capitalized] {
                self.add(Pattern::Exact(spelling, with.clone()), guard);
            }
        }
        let is_number = matches!(self.row.kind, EntityKind::Phone | EntityKind::Identifier)
            && key.bytes().filter(u8::is_ascii_digit).count() > DISTINCT_FROM
            && !value.contains(':')
            && value.parse::<std::net::IpAddr>().is_err();
        if is_number {
            self.add(Pattern::Number(value.clone(), with.clone()), Guard::Value);
        }
        if is_listed {
            let words = self.pairs.iter().map(|(word, _)| word.clone()).collect();
            self.add(Pattern::Phrase(words, with.clone()), Guard::Term);
        }
        // A key in a document is one paragraph for each line, and in code its line breaks are escapes.
        if value.contains('\n') {
            let lines = value.lines().map(str::trim).filter(|line| line.len() >= UNIQUE_FROM);
            for (at, line) in lines.enumerate() {
                let with = if at == 0 { with.clone() } else { String::new() };
                self.add(Pattern::Exact(line.to_owned(), with), Guard::Anywhere);
            }
        }
    }
}
