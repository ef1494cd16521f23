//! Similarity sketches: a sample of a text's three-word sequences, chosen by their hashes, so that two texts sample
//! the sequences they share alike. The index holds only keyed fingerprints of the hashes.

use std::collections::{BTreeMap, BTreeSet};

use attestry_scrub::Scanner;
use attestry_store::legal::search::{INDEXED_MARKS, POSITION_BITS};

use super::{example::Example, words::each_word};

/// Text of one file that is read.
pub(crate) const TEXT_BYTES_MAX: usize = 16 << 20;

/// Marks that the index keeps of a file.
pub(super) const STORED: usize = 120;
/// Marks of an example. There are more, so that a part of it is found too.
pub const EXAMPLE_MARKS_MAX: usize = 256;
/// A text with fewer distinct sequences resembles too many others, and has no sketch.
const SEQUENCES_MIN: usize = 64;
/// A shorter sketch serves only an officer's search by example, down to this many sequences.
const SHORT_SEQUENCES_MIN: usize = 8;
/// Anonymizing changes much of a small file, so an example of up to this many marks finds a file that shares this many of
/// them, and this percentage of the larger sketch.
const SMALL_MARKS_MAX: usize = 200;
const SMALL_SHARED_MIN: usize = 4;
const SMALL_PERCENT_MIN: usize = 20;
/// With its position a mark has 53 bits, so JSON holds it exactly.
const HASH_BITS: u32 = 53 - POSITION_BITS;

/// The marks of a text: the smallest hashes of its sequences, smallest first, each with its position in the low bits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sketch(pub(super) Vec<u64>);

impl Sketch {
    /// The sketch of a text; empty if it is too short.
    #[must_use]
    pub fn of(text: &str) -> Self {
        Some(Self::for_search(text)).filter(|it| !it.is_short()).unwrap_or_default()
    }

    /// Whether its text is too short for duplicates and bans.
    pub(super) const fn is_short(&self) -> bool {
        self.0.len() < SEQUENCES_MIN
    }

    /// The sketch of a text, which may be [short](Self::is_short).
    pub(crate) fn for_search(text: &str) -> Self {
        let mut smallest = BTreeMap::new();
        let (mut before, mut words, mut ceiling) = ([None::<u64>; 2], 0_u64, u64::MAX);
        each_word(text, |word| {
            let word = fnv(word);
            if let [Some(first), Some(second)] = before {
                let hash = mix(mix(mix(first) ^ second) ^ word) >> (u64::BITS - HASH_BITS);
                if hash < ceiling {
                    smallest.entry(hash).or_insert(words);
                }
                if smallest.len() > EXAMPLE_MARKS_MAX {
                    ceiling = smallest.pop_last().map_or(ceiling, |(hash, _)| hash);
                }
            }
            before = [before[1], Some(word)];
            words += 1;
        });
        if smallest.len() < SHORT_SEQUENCES_MIN {
            return Self::default();
        }
        // Positions count words; in a long text, groups of them.
        let group = words.div_ceil(1 << POSITION_BITS);
        let mark = |(hash, word): (u64, u64)| (hash << POSITION_BITS) | (word / group);
        Self(smallest.into_iter().map(mark).collect())
    }

    /// The sketch of the text in a file.
    #[must_use]
    pub fn of_file(scanner: &Scanner, name: &str, bytes: &[u8]) -> Self {
        Self::for_search(&scanner.transcribe(name, bytes, TEXT_BYTES_MAX).body)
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

    /// The hashes of its marks, in their order.
    pub fn hashes(&self) -> impl Iterator<Item = u64> {
        self.0.iter().copied().map(hash_of)
    }

    /// The hashes by which the index finds it.
    pub fn indexed(&self) -> impl Iterator<Item = u64> {
        self.hashes().take(INDEXED_MARKS)
    }

    /// The part that the index keeps.
    #[must_use]
    pub fn stored(&self) -> Self {
        Self(self.0.iter().copied().take(STORED).collect())
    }

    /// The same marks in the same order, with each hash replaced.
    pub(super) fn keyed(&self, fingerprint: impl Fn(u64) -> u64) -> Self {
        let keyed = |mark: &u64| (fingerprint(hash_of(*mark)) << POSITION_BITS) | position(*mark);
        Self(self.0.iter().map(keyed).collect())
    }

    /// Whether the two share enough text, boilerplate included.
    #[must_use]
    pub fn finds(&self, file: &Self) -> bool {
        Example::new(self.clone()).finds(&file.stored()) || self.resembles_small(&file.stored())
    }

    pub(super) const fn is_small(&self) -> bool {
        self.0.len() <= SMALL_MARKS_MAX
    }

    /// Whether it is small, and a file with this stored sketch may be its anonymized copy.
    pub(super) fn resembles_small(&self, file: &Self) -> bool {
        let own = BTreeSet::from_iter(self.hashes());
        let shared = file.hashes().filter(|hash| own.contains(hash)).count();
        let larger = self.0.len().min(STORED).max(file.0.len());
        self.is_small() && shared >= SMALL_SHARED_MIN && shared * 100 >= larger * SMALL_PERCENT_MIN
    }
}

pub(super) const fn hash_of(mark: u64) -> u64 {
    mark >> POSITION_BITS
}

pub(super) const fn position(mark: u64) -> u64 {
    mark & ((1 << POSITION_BITS) - 1)
}

/// FNV-1a. Clients and the index must agree on it in every version, which rules out the standard hasher.
pub(super) fn fnv(word: &str) -> u64 {
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    word.bytes().fold(0xcbf2_9ce4_8422_2325, step)
}

/// The finalizer of SplitMix64.
pub(super) const fn mix(value: u64) -> u64 {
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
    fn an_example_finds_edited_copies_parts_and_wholes_but_no_other_text() {
        let example = sketch(0..900, " ");
        assert_eq!(sketch(0..900, ",\n"), example, "layout does not count");
        assert!(example.finds(&sketch((0..900).filter(|it| it % 10 != 0), " ")));
        assert!(example.finds(&sketch(300..550, " ")));
        assert!(example.finds(&sketch(0..3_000, " ")));
        assert!(!example.finds(&sketch((0..900).rev(), " ")));
        assert!(!example.finds(&sketch(780..1_800, " ")));
        assert!(sketch(0..20_000, " ").marks().iter().all(|mark| *mark < 1 << 53));
    }

    #[test]
    fn a_short_text_has_no_sketch() {
        let short = sketch((0..900).map(|it| it % 40), " ");
        assert!(short.marks().is_empty() && !short.finds(&short));
        assert_eq!(Sketch::from_marks(vec![0; EXAMPLE_MARKS_MAX + 1]), None);
    }
}
