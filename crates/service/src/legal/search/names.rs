//! What keywords match: their own words and phrases, and the organization that they may name.

use std::collections::BTreeSet;

use attestry_drafting::organizations::{OrganizationName, keys};
use attestry_scrub::{bare_name, is_ordinary_word};

use crate::{
    ServiceError,
    intake::{patterns::Pattern, phrases::pairs, words::words},
    kernel::case_access::OPERATIONS,
    legal::LegalService,
};

/// Most pairs of a phrase that are looked up.
const PAIRS_MAX: usize = 64;
/// Fewest letters of a name that is also looked for without its spaces.
const JOINED_LETTERS_MIN: usize = 5;

fn text<'t>(all: &str, phrases: impl IntoIterator<Item = &'t str>) -> Option<Pattern> {
    let phrases =
        phrases.into_iter().map(|phrase| Vec::from_iter(pairs(phrase).into_iter().take(PAIRS_MAX)));
    let mut words = words(all);
    // The text may have `&` in its place.
    words.retain(|word| word != "and" || !all.contains(' '));
    (!words.is_empty())
        .then(|| Pattern::Text { words, phrases: phrases.filter(|it| !it.is_empty()).collect() })
}

/// An alternative as a name, unless it combines a phrase with anything but a legal form, as in `ООО "Ромашка"`.
pub(super) fn as_name(alternative: &str) -> Option<&str> {
    Some(alternative.trim_matches('"')).filter(|name| !bare_name(name).contains('"'))
}

/// How an organization is found by one of its names.
fn patterns_of_name(written: &str) -> Vec<Pattern> {
    let name = OrganizationName::parse(written);
    let mut patterns = patterns_of_spelling(written, &name);
    let bare = OrganizationName::parse(bare_name(written));
    if bare.words != name.words {
        // In a file, an ordinary word needs its legal form.
        let is_word = bare.words.len() == 1 && bare.keys().iter().any(|key| is_ordinary_word(key));
        let more = patterns_of_spelling(written, &bare).into_iter();
        patterns.extend(more.filter(|it| !is_word || matches!(it, Pattern::Party(_))));
    }
    patterns
}

fn patterns_of_spelling(written: &str, name: &OrganizationName) -> Vec<Pattern> {
    let keys = Vec::from_iter(name.keys().into_iter().filter(|key| key.chars().count() > 1));
    let is_initialism =
        name.words.len() == 2 && (written.contains('&') || written.contains(" and "));
    let short = name.words.join(if is_initialism { " & " } else { " " });
    // `Target Corporation` must not find every text with a target.
    let needs_form = name.words.len() == 1 && keys.iter().any(|key| is_ordinary_word(key));
    let phrase =
        if needs_form { format!("{short} {}", name.legal_form.join(" ")) } else { short.clone() };
    let joined = keys
        .iter()
        .filter(|key| key.len() >= JOINED_LETTERS_MIN && key.is_ascii() && !is_ordinary_word(key));
    let mut patterns = Vec::from_iter(joined.filter_map(|key| text(key, [])));
    patterns.extend(text(&short, [phrase.as_str()]));
    patterns.extend(keys.into_iter().map(Pattern::Party));
    patterns
}

/// The patterns of one alternative, without those of recorded organizations.
pub(super) fn patterns_of(alternative: &str) -> Vec<Pattern> {
    let phrases =
        alternative.split('"').skip(1).step_by(2).take(alternative.matches('"').count() / 2);
    // The loose words of `Johnson & Johnson` or `Senior plc` are in many unrelated texts.
    let name = OrganizationName::parse(alternative);
    let is_doubled = matches!(&name.words[..], [one, other] if one == other);
    let is_company = !name.legal_form.is_empty()
        && (name.words.len() == 1 || name.words.iter().all(|it| it.contains(char::is_uppercase)))
        && !name
            .legal_form
            .iter()
            .all(|it| is_ordinary_word(it) && !it.contains(char::is_uppercase));
    text(alternative, phrases)
        .filter(|_| !(is_doubled || is_company) || alternative.trim_matches('"').contains('"'))
        .into_iter()
        .chain(as_name(alternative).into_iter().flat_map(patterns_of_name))
        .collect()
}

/// The words that a snippet should show, which a legal form is not.
pub(super) fn snippet_words(names: &[String]) -> Vec<String> {
    let forms = Vec::from_iter(names.iter().flat_map(|it| OrganizationName::parse(it).legal_form));
    let forms = words(&forms.join(" "));
    words(&names.join(" ")).into_iter().filter(|word| !forms.contains(word)).collect()
}

/// Whether everything that one pattern matches is matched by another.
fn is_covered(narrow: &Pattern, wide: &Pattern) -> bool {
    let (Pattern::Text { words, phrases }, Pattern::Text { words: fewer, phrases: fewer_phrases }) =
        (narrow, wide)
    else {
        return false;
    };
    (fewer.len(), fewer_phrases.len()) < (words.len(), phrases.len())
        && fewer.iter().all(|word| words.contains(word))
        && fewer_phrases.iter().all(|phrase| phrases.contains(phrase))
}

impl LegalService {
    /// The further names of the recorded organizations that these alternatives name, in one program or in all.
    pub(super) async fn other_names(
        &self,
        program: Option<&str>,
        alternatives: &[String],
    ) -> Result<Vec<String>, ServiceError> {
        let registry = self.intake.registry().await?;
        let typed = || alternatives.iter().filter_map(|it| as_name(it));
        let typed_keys = BTreeSet::from_iter(typed().flat_map(keys));
        let names = registry.names_of(program.unwrap_or(OPERATIONS), typed()).into_iter();
        Ok(names.filter(|name| !keys(name).is_subset(&typed_keys)).map(str::to_owned).collect())
    }

    /// Everything by which these alternatives match.
    pub(super) async fn patterns(
        &self,
        program: Option<&str>,
        alternatives: &[String],
    ) -> Result<BTreeSet<Pattern>, ServiceError> {
        let others = self.other_names(program, alternatives).await?;
        let typed = Vec::from_iter(alternatives.iter().flat_map(|it| patterns_of(it)));
        let all =
            typed.iter().cloned().chain(others.iter().flat_map(|name| patterns_of_name(name)));
        Ok(all.filter(|it| !typed.iter().any(|wide| is_covered(it, wide))).collect())
    }
}
