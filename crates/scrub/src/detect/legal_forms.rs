//! The table of legal forms, prepared for matching.

use std::{cmp::Reverse, collections::HashSet, sync::LazyLock};

use attestry_vocabulary::legal_forms::{SUFFIX, used_for};

use crate::fold::folded;

/// The forms that have this use, without case and punctuation.
pub(crate) fn folded_forms(uses: u8) -> HashSet<String> {
    used_for(uses).map(folded).collect()
}

/// A regular expression for each form that has this use, as it is spelled and in capitals. Longer ones come first, so
/// that `S.A` does not match the start of `S.A.S`.
pub(crate) fn form_patterns(uses: u8) -> Vec<String> {
    let mut spellings =
        Vec::from_iter(used_for(uses).flat_map(|form| [form.to_owned(), form.to_uppercase()]));
    spellings.dedup();
    spellings.sort_by_key(|spelling| Reverse(spelling.len()));
    spellings.iter().map(|spelling| regex::escape(spelling)).collect()
}

/// A name without the legal form that it ends in.
pub(crate) fn without_legal_form(name: &str) -> &str {
    /// Most words of a form, as in `S. A. de C. V.`
    const FORM_WORDS_MAX: usize = 5;
    static SUFFIXES: LazyLock<HashSet<String>> = LazyLock::new(|| folded_forms(SUFFIX));
    let name = name.trim_end_matches('.');
    let spaces = name.rmatch_indices(char::is_whitespace).take(FORM_WORDS_MAX).map(|(at, _)| at);
    let start = spaces.filter(|at| SUFFIXES.contains(&folded(&name[*at..]))).min();
    start.map_or(name, |at| name[..at].trim_end_matches([',', ' ']))
}
