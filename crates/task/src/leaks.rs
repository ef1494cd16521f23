//! Whether an answer has leaked: what an agent is given contains a file of the deliverable, or most of that file's text.
//!
//! `submit`, the review and the scoring harness share this definition, and choose only which files they read.

use std::{
    collections::BTreeSet,
    hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher},
};

use crate::words::each_token;

const SEQUENCE_WORDS: usize = 6;
/// A text is contained in another that has this share of its sequences, in percent.
const CONTAINED_PERCENT: usize = 80;
/// Fewest sequences of a leaked text. A shorter one, such as a title, may just repeat the request.
const LEAKED_SEQUENCES_MIN: usize = 3;
/// Fewest sequences of a copied text. Two authors may well write the same short answer.
const COPIED_SEQUENCES_MIN: usize = 20;

/// The distinct sequences of consecutive words in a text, as sorted hashes.
#[derive(Debug)]
pub struct Sequences(Vec<u64>);

impl Sequences {
    /// Case, accents, punctuation and layout do not matter.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        let mut words = Vec::new();
        each_token(text, |word| words.push(hasher.hash_one(word)));
        let mut hashes =
            Vec::from_iter(words.windows(SEQUENCE_WORDS).map(|it| hasher.hash_one(it)));
        hashes.sort_unstable();
        hashes.dedup();
        Self(hashes)
    }

    /// Whether what an agent is `given` contains most of this text.
    #[must_use]
    pub fn is_leaked_in(&self, given: &Self) -> bool {
        self.0.len() >= LEAKED_SEQUENCES_MIN && given.has_most_of(&self.0)
    }

    /// Whether what an agent `delivered` contains most of this text, apart from what the agent was `given`.
    #[must_use]
    pub fn is_copied_in(&self, delivered: &Self, given: &Self) -> bool {
        let own = Vec::from_iter(self.0.iter().copied().filter(|hash| !given.has(*hash)));
        own.len() >= COPIED_SEQUENCES_MIN && delivered.has_most_of(&own)
    }

    fn has(&self, hash: u64) -> bool {
        self.0.binary_search(&hash).is_ok()
    }

    fn has_most_of(&self, hashes: &[u64]) -> bool {
        let shared = hashes.iter().filter(|hash| self.has(**hash)).count();
        shared * 100 >= hashes.len() * CONTAINED_PERCENT
    }
}

/// What is known of a deliverable's files.
#[derive(Debug)]
pub struct Deliverable {
    /// Their SHA-256 hashes.
    pub hashes: BTreeSet<[u8; 32]>,
    /// The text of each one that was read.
    pub texts: Vec<Sequences>,
}

impl Deliverable {
    /// Whether a given file leaks it through its text, or through the files that it encloses, such as attachments.
    #[must_use]
    pub fn is_leaked_in(&self, text: &Sequences, enclosed: &[[u8; 32]]) -> bool {
        enclosed.iter().any(|hash| self.hashes.contains(hash))
            || self.texts.iter().any(|own| own.is_leaked_in(text))
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use super::*;

    fn numbered(words: Range<u32>) -> Sequences {
        Sequences::of(&words.map(|number| format!("w{number} ")).collect::<String>())
    }

    fn is_leaked(answer: &str, given: &str) -> bool {
        Sequences::of(answer).is_leaked_in(&Sequences::of(given))
    }

    #[test]
    fn four_fifths_of_a_text_are_a_leak() {
        let answer = numbered(0..105);
        assert!(answer.is_leaked_in(&numbered(20..500)));
        assert!(!answer.is_leaked_in(&numbered(21..500)));
    }

    #[test]
    fn a_short_answer_leaks_and_a_title_does_not() {
        let given = "> MOVE the paint store\n> to the east annexe, José said.";
        assert!(is_leaked("Move the paint store to the east annexe. Jose", given));
        assert!(!is_leaked("Move the paint store to the east", given));
        assert!(!is_leaked("", given));
        assert!(is_leaked(
            "倉庫を東の別館に移してください",
            "回答は倉庫を東の別館に移してくださいです"
        ));
    }

    #[test]
    fn a_blank_form_does_not_leak_the_completed_one() {
        let blank =
            "Rate the site. Access: Lighting: Drainage: Fencing: Signage: Parking: Storage:";
        assert!(!is_leaked(&blank.replace(':', ": 4"), blank));
    }

    #[test]
    fn an_enclosed_file_leaks_without_any_text() {
        let deliverable = Deliverable { hashes: BTreeSet::from([[1; 32]]), texts: Vec::new() };
        assert!(deliverable.is_leaked_in(&Sequences::of(""), &[[2; 32], [1; 32]]));
        assert!(!deliverable.is_leaked_in(&Sequences::of(""), &[[2; 32]]));
    }

    #[test]
    fn repeating_what_was_given_is_no_copy() {
        let (answer, delivered) = (numbered(0..100), numbered(0..200));
        assert!(answer.is_copied_in(&delivered, &numbered(0..50)));
        assert!(!answer.is_copied_in(&delivered, &numbered(0..90)));
    }
}
