//! The table of legal forms, prepared for matching.

use std::{
    cmp::Reverse,
    collections::{HashMap, HashSet},
    ops::Range,
    sync::LazyLock,
};

use attestry_vocabulary::legal_forms::{
    AMBIGUOUS, KEPT_UNSPACED_FORMS, PREFIX, SUFFIX, UNSPACED_FORMS, used_for,
};

use crate::fold::{self, folded};
use crate::frequency::is_ordinary_word;

/// Most words of a form, as in `S. A. P. I. de C. V.`
const FORM_WORDS_MAX: usize = 7;

/// On which sides of a name each folded form can stand.
static SIDES: LazyLock<HashMap<String, u8>> = LazyLock::new(|| {
    let mut sides = HashMap::new();
    for side in [PREFIX, SUFFIX, AMBIGUOUS] {
        used_for(side).for_each(|form| *sides.entry(folded(form)).or_default() |= side);
    }
    sides
});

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

/// A name without a form that is joined to it, if it has one.
pub(crate) fn without_unspaced_form(name: &str) -> Option<&str> {
    let forms = UNSPACED_FORMS.split(' ').chain(KEPT_UNSPACED_FORMS.split(' '));
    let rests =
        forms.filter_map(|form| name.strip_prefix(form).or_else(|| name.strip_suffix(form)));
    rests.min_by_key(|rest| rest.len()).map(str::trim).filter(|rest| rest.chars().count() > 1)
}

/// A name without the words before and after it that are surely legal forms.
pub(crate) fn without_legal_form(name: &str) -> &str {
    without_forms(name.trim_end_matches('.'), PREFIX | SUFFIX)
}

/// A company's name without `The` and without any legal form. Deny lists, exclusions, searches and holds all compare this.
#[must_use]
pub fn bare_name(name: &str) -> &str {
    let name = name.trim();
    let name = match name.split_once(' ') {
        Some((article, rest)) if article.eq_ignore_ascii_case("the") => rest,
        _ => name,
    };
    without_forms(without_unspaced_form(name).unwrap_or(name), PREFIX | SUFFIX | AMBIGUOUS)
}

/// Removes the forms that have these uses from both ends of a name. At least one word remains.
fn without_forms(name: &str, uses: u8) -> &str {
    let words = fold::words(name);
    let keys = Vec::from_iter(words.iter().map(|word| folded(&name[word.clone()])));
    let is_letter = |at: usize| name[words[at].clone()].chars().count() == 1;
    // The last letters of `B.A.S.E.` are no legal form.
    if (0..words.len()).all(is_letter) {
        return name;
    }
    // `PT.Astra` has a form, but `SNC-Lavalin` and `acme.co` have none.
    let is_boundary = |at: usize| match &name[words[at - 1].end..words[at].start] {
        "." => {
            name[words[at].start..].starts_with(char::is_uppercase)
                && !(is_letter(at - 1) && is_letter(at))
        }
        gap => gap.contains(|c: char| c.is_whitespace() || ",()（）«»\"“”„".contains(c)),
    };
    let is_form = |form: Range<usize>, side: u8| {
        form.len() <= FORM_WORDS_MAX
            && SIDES.get(&keys[form].concat()).is_some_and(|sides| sides & side & uses != 0)
    };
    // `NV Energy` is not `Energy`.
    let is_name = |rest: &Range<usize>, side: u8| {
        side != AMBIGUOUS || rest.len() > 1 || !is_ordinary_word(&keys[rest.start])
    };
    let without_first = |Range { start, end }: Range<usize>, side: u8| {
        let at = (start + 1..end).rfind(|at| is_form(start..*at, side) && is_boundary(*at))?;
        Some(at..end).filter(|rest| is_name(rest, side))
    };
    let without_last = |Range { start, end }: Range<usize>, side: u8| {
        let at = (start + 1..end).find(|at| is_form(*at..end, side) && is_boundary(*at))?;
        let is_joined =
            at > start + 1 && ["and", "und", "et", "y"].contains(&&name[words[at - 1].clone()]);
        Some(start..at - usize::from(is_joined)).filter(|rest| is_name(rest, side))
    };
    let mut kept = 0..words.len();
    while let Some(rest) = without_first(kept.clone(), PREFIX)
        .or_else(|| without_last(kept.clone(), SUFFIX))
        .or_else(|| without_last(kept.clone(), AMBIGUOUS))
        .or_else(|| without_first(kept.clone(), AMBIGUOUS))
    {
        kept = rest;
    }
    if kept.len() == words.len() {
        return name;
    }
    let start = if kept.start == 0 { 0 } else { words[kept.start].start };
    let end = words.get(kept.end).map_or(name.len(), |form| form.start);
    name[start..end].trim_matches(|c: char| c.is_whitespace() || ",&-(（«»\"“”„".contains(c))
}
