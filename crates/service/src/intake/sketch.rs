//! Similarity sketches: a sample of a text's three-word sequences, chosen by their hashes, so that two texts sample
//! the sequences they share alike. The index holds only keyed fingerprints of the hashes.

use std::collections::BTreeSet;

use attestry_scrub::Scanner;

use super::{texts::TEXT_BYTES_MAX, words::each_word};

/// Marks that the index keeps of a file.
const STORED: usize = 32;
/// Of these, how many an example must have for the file to match.
pub(crate) const SHARED_MIN: u32 = 12;
/// Marks of an example. There are more, so that a part of it is found too.
pub const EXAMPLE_MARKS_MAX: usize = 256;
/// A text with fewer distinct sequences resembles too many others, and has no sketch.
const SEQUENCES_MIN: usize = 64;

/// The smallest hashes of a text's sequences, ascending. Each has 47 bits, so JSON holds it exactly.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sketch(Vec<u64>);

impl Sketch {
    /// The sketch of a text; empty if it is too short.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let mut smallest = BTreeSet::new();
        let mut before = [None::<u64>; 2];
        each_word(text, |word| {
            let word = fnv(&word);
            if let [Some(first), Some(second)] = before {
                smallest.insert(mix(mix(mix(first) ^ second) ^ word) >> 17);
                if smallest.len() > EXAMPLE_MARKS_MAX {
                    smallest.pop_last();
                }
            }
            before = [before[1], Some(word)];
        });
        if smallest.len() < SEQUENCES_MIN {
            return Self::default();
        }
        Self(Vec::from_iter(smallest))
    }

    /// The sketch of the text in a file.
    #[must_use]
    pub fn of_file(scanner: &Scanner, name: &str, bytes: &[u8]) -> Self {
        Self::of(&scanner.transcribe(name, bytes, TEXT_BYTES_MAX).body)
    }

    /// A sketch from its [`marks`](Self::marks); `None` if there are too many.
    #[must_use]
    pub fn from_marks(marks: Vec<u64>) -> Option<Self> {
        let is_few = marks.len() <= EXAMPLE_MARKS_MAX;
        is_few.then(|| Self(Vec::from_iter(BTreeSet::from_iter(marks))))
    }

    /// All its marks.
    #[must_use]
    pub fn marks(&self) -> &[u64] {
        &self.0
    }

    /// The marks that the index keeps.
    pub(super) fn stored(&self) -> &[u64] {
        &self.0[..self.0.len().min(STORED)]
    }

    /// Whether this example finds a file with that sketch.
    #[must_use]
    pub fn finds(&self, file: &Self) -> bool {
        let shared = file.stored().iter().filter(|mark| self.0.binary_search(mark).is_ok());
        shared.count() >= SHARED_MIN as usize
    }
}

/// FNV-1a. Clients and the index must agree on it in every version, which rules out the standard hasher.
fn fnv(word: &str) -> u64 {
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    word.bytes().fold(0xcbf2_9ce4_8422_2325, step)
}

/// The finalizer of SplitMix64.
const fn mix(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sketch(words: impl Iterator<Item = u32>, between: &str) -> Sketch {
        Sketch::of(&words.map(|it| format!("w{it}")).collect::<Vec<_>>().join(between))
    }

    #[test]
    fn an_example_finds_edited_copies_and_parts_but_no_other_text() {
        let example = sketch(0..900, " ");
        assert_eq!(sketch(0..900, ",\n"), example, "layout does not count");
        assert!(example.finds(&sketch((0..900).filter(|it| it % 10 != 0), " ")));
        assert!(example.finds(&sketch(300..550, " ")));
        assert!(!example.finds(&sketch((0..900).rev(), " ")));
        assert!(!example.finds(&sketch(870..1_800, " ")));
    }

    #[test]
    fn a_short_text_has_no_sketch() {
        let short = sketch((0..900).map(|it| it % 40), " ");
        assert!(short.marks().is_empty() && !short.finds(&short));
        assert_eq!(Sketch::from_marks(vec![0; EXAMPLE_MARKS_MAX + 1]), None);
    }
}
