//! The terms of the search index, which are keyed fingerprints of words and facts.

use attestry_proof::hash::Hash;
use attestry_store::legal::search::Term;
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use crate::kernel::own_ids::own_id;

/// The reserved ID whose encryption key makes the fingerprints.
pub(crate) const TERMS: Uuid = own_id(*b"attestry-termsv1");

/// Half of a fingerprint is more than enough to tell terms apart, and halves the table.
pub(crate) fn short(fingerprint: Hash) -> Term {
    let mut term = Term::default();
    term.copy_from_slice(&fingerprint.0[..16]);
    term
}

pub(super) fn word_term(key: &SubmissionKey, word: &str) -> Term {
    word_terms(key)(word)
}

/// [`word_term`] for many words.
pub(super) fn word_terms(key: &SubmissionKey) -> impl Fn(&str) -> Term + use<> {
    let fingerprint = key.fingerprints("attestry/search-word/v1");
    move |word| short(fingerprint(word))
}

pub(super) fn pair_term(key: &SubmissionKey, pair: u64) -> Term {
    short(key.fingerprint("attestry/search-pair/v1", &pair.to_string()))
}

pub(super) fn file_term(key: &SubmissionKey, file: &Hash) -> Term {
    short(key.fingerprint("attestry/search-file/v1", &file.to_hex()))
}
