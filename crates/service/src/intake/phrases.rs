//! A text has a phrase if it has each pair of adjacent words of that phrase. A file has too many pairs for a row each, so the
//! index keeps one Bloom filter for each submission. Like the terms, it says nothing without the key.

use attestry_store::legal::search::Term;
use attestry_vault::SubmissionKey;
use siphasher::sip::SipHasher24;

use super::{
    sketch::{fnv, mix},
    terms::{pair_term, word_term},
    words::{each_token, words},
};

/// Distinct pairs of one submission.
pub(super) const PAIRS_MAX: usize = 1_000_000;
/// With these, a filter seems to have about one in 2,000 of the pairs that it lacks.
const BYTES_PER_PAIR: usize = 2;
const BITS_SET: u64 = 10;

/// Turns the tokens of a text into the hashes of its pairs.
#[derive(Default)]
pub(super) struct Pairing(Option<u64>);

impl Pairing {
    pub(super) fn push(&mut self, token: &str) -> Option<u64> {
        let token = fnv(match token {
            // `&` is no token either.
            "and" => return None,
            "limited" => "ltd",
            "corporation" => "corp",
            "incorporated" => "inc",
            "company" => "co",
            other => other,
        });
        self.0.replace(token).map(|before| mix(mix(before) ^ token))
    }
}

/// The pairs of a text, in order.
pub(crate) fn pairs(text: &str) -> Vec<u64> {
    let (mut pairing, mut pairs) = (Pairing::default(), Vec::new());
    each_token(text, |token| pairs.extend(pairing.push(token)));
    pairs
}

/// Makes and tests filters.
pub(super) struct PhraseKey(SipHasher24);

impl PhraseKey {
    pub(super) fn of(key: &SubmissionKey) -> Self {
        Self(SipHasher24::new_with_key(&super::terms::short(
            key.fingerprint("attestry/search-phrase/v1", ""),
        )))
    }

    /// The byte and the mask of each bit of a pair.
    fn bits(&self, pair: u64, bytes: usize) -> impl Iterator<Item = (usize, u8)> + use<> {
        let hash = self.0.hash(&pair.to_le_bytes());
        (0..BITS_SET).map(move |round| {
            let bit = mix(hash.wrapping_add(round));
            (((bit >> 3) % bytes as u64) as usize, 1 << (bit & 7))
        })
    }

    pub(super) fn filter(&self, pairs: impl ExactSizeIterator<Item = u64>) -> Vec<u8> {
        // Rounding up hides the exact length of the text.
        let mut filter = vec![0; (pairs.len() * BYTES_PER_PAIR).next_multiple_of(256)];
        for pair in pairs {
            self.bits(pair, filter.len()).for_each(|(byte, mask)| filter[byte] |= mask);
        }
        filter
    }

    pub(super) fn has_all(&self, filter: &[u8], pairs: &[u64]) -> bool {
        !filter.is_empty()
            && pairs
                .iter()
                .flat_map(|pair| self.bits(*pair, filter.len()))
                .all(|(byte, mask)| filter[byte] & mask != 0)
    }
}

/// The terms of the words and the phrases of an answer or a file name.
pub(super) fn text_terms(key: &SubmissionKey, text: &str) -> Vec<Term> {
    let pairs = pairs(text).into_iter().map(|pair| pair_term(key, pair));
    words(text).iter().map(|word| word_term(key, word)).chain(pairs).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filter_has_all_of_its_pairs_and_hardly_any_others() {
        let key = PhraseKey(SipHasher24::new_with_keys(1, 2));
        let filter = key.filter((0..12_800_u32).map(u64::from));
        assert!(key.has_all(&filter, &Vec::from_iter(0..12_800)));
        let others = (20_000..60_000).filter(|pair| key.has_all(&filter, &[*pair])).count();
        assert!(others < 40, "{others} of 40,000");
        assert!(!key.has_all(&[], &[1]));
    }

    #[test]
    fn order_and_single_letters_count_but_punctuation_does_not() {
        assert_eq!(pairs("Quill &\nMere, Ltd."), pairs("quill and mere limited"));
        assert_ne!(pairs("Project X"), pairs("Project Y"));
        assert_ne!(pairs("blue project"), pairs("project blue"));
    }
}
