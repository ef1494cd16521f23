//! How people shorten and misspell a name.

use std::ops::{Range, RangeInclusive};

use super::vocabulary::Vocabulary;
use crate::detect::legal_forms::without_legal_form;
use crate::{english, frequency};

/// Letters that remain of a shortened word, as of `Laboratory` in `Lab`.
const CLIPPED_LETTERS: RangeInclusive<usize> = 3..=6;
/// Letters of a word that is still recognizable with a typing error.
const MISSPELLED_LETTERS: RangeInclusive<usize> = 6..=20;

/// Letters of an abbreviation.
const ABBREVIATED_LETTERS: RangeInclusive<usize> = 3..=5;

/// The runs of capitals in a file's name that may abbreviate one of the parties, as `JNJ` and `MSFT` do: they begin as its name
/// does, and it has their letters in that order. An `N` may stand for `and`.
pub(super) fn abbreviations_in(file: &str, parties: &[&str]) -> Vec<Range<usize>> {
    let stem = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
    let is_short_for = |word: &str, party: &&str| {
        let party = party.strip_prefix("The ").unwrap_or(party).to_uppercase().replace('&', "N");
        let mut letters = party.chars();
        party.starts_with(&word[..1]) && word.chars().all(|c| letters.any(|it| it == c))
    };
    let is_abbreviation = |word: &&str| {
        ABBREVIATED_LETTERS.contains(&word.len())
            && word.bytes().all(|it| it.is_ascii_uppercase())
            && !english::is_word(word)
            && parties.iter().any(|party| is_short_for(word, party))
    };
    let range = |word: &str| {
        let start = word.as_ptr().addr() - file.as_ptr().addr();
        start..start + word.len()
    };
    stem.split(|c: char| !c.is_alphabetic()).filter(is_abbreviation).map(range).collect()
}

/// `head` before each beginning of `word`.
fn clipped(head: &str, word: &str) -> Vec<String> {
    let ends = CLIPPED_LETTERS.filter_map(|letters| word.char_indices().nth(letters));
    ends.map(|(end, _)| format!("{head} {}", &word[..end])).collect()
}

/// The initials of three words, with the first syllable in place of one of them, as in `OSGeo` and `FINOS`.
fn contracted(words: [&str; 3]) -> Vec<String> {
    let with = |long: usize| {
        let parts = words.iter().enumerate();
        String::from_iter(
            parts.flat_map(|(at, word)| word.chars().take(if at == long { 3 } else { 1 })),
        )
    };
    (0..words.len()).map(with).collect()
}

/// The word with one letter after the first left out, doubled, or swapped with the next.
fn misspelled(word: &str) -> Vec<String> {
    let letters = Vec::from_iter(word.chars());
    let mut all = Vec::new();
    for at in 1..letters.len() {
        let (before, after) = (&letters[..at], &letters[at + 1..]);
        all.push([before, after].concat());
        all.push([&letters[..=at], &letters[at..]].concat());
        all.extend(
            after.split_first().map(|(next, rest)| [before, &[*next, letters[at]], rest].concat()),
        );
    }
    all.into_iter().map(String::from_iter).filter(|it| it != word).collect()
}

/// The variants of a name that are no words themselves.
pub(super) fn of(name: &str, vocabulary: Vocabulary<'_>) -> Vec<String> {
    let is_word =
        |text: &str| english::is_word(text) || frequency::is_common_abroad(&text.to_lowercase());
    let mut words = super::forms::split(without_legal_form(name));
    words.retain(|word| word.starts_with(char::is_uppercase) && *word != "The");
    let mut all = Vec::new();
    if let [first, second, ..] = words[..] {
        all.extend(clipped(first, second));
        // Accounts and hosts are often named by the first word and a letter or two of the next.
        let ends = second.char_indices().skip(1).take(*CLIPPED_LETTERS.start() - 1);
        all.extend(
            ends.filter(|_| first.len() > 3).map(|(end, _)| format!("{first}{}", &second[..end])),
        );
    }
    if let [leading @ .., last] = &words[..]
        && leading.len() > 2
    {
        let initials = String::from_iter(leading.iter().filter_map(|word| word.chars().next()));
        all.extend(clipped(&initials, last));
        all.push(format!("{initials} {last}"));
    }
    if let [first, second, third, ..] = words[..] {
        all.extend(contracted([first, second, third]));
    }
    if let Some(first) = words.first()
        && MISSPELLED_LETTERS.contains(&first.chars().count())
        && !is_word(first)
        && !vocabulary.is_given_name(first)
    {
        all.extend(misspelled(first));
    }
    all.retain(|it| !is_word(&it.replace(' ', "")));
    all
}
