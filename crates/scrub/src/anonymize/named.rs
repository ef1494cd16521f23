//! A plain search for the parties that the contractor has named. It has none of the matcher's guards, so it can check the
//! matcher's result.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use aho_corasick::AhoCorasick;
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD};

use super::group::Group;
use super::guard::{Around, crosses_cells};
use super::plan::{Action, EntityKind, Plan, Row};
use super::probe::Probe;
use super::replacer::Replacer;
use super::vocabulary::{self, Vocabulary, Word, core};
use crate::detect::deny_list::{Role, company_name, name_words};
use crate::detect::generic::is_generic;
use crate::detect::legal_forms::{without_legal_form, without_unspaced_form};
use crate::fold::{self, Spelling, folded};
use crate::read::escapes;
use crate::scan::Scanner;
use crate::transcript::Transcript;
use crate::{english, frequency, received};

/// Most text of one copy that is searched.
const TEXT_BYTES_MAX: usize = 64 << 20;
/// A longer run of letters and digits is encoded data.
const RUN_BYTES_MAX: usize = 40;
/// Fewest letters of a name that is found at the edge of a longer word, and in its middle.
const AT_EDGE_FROM: usize = 4;
const INSIDE_FROM: usize = 6;
/// A short name in lower case is not asked about if it is an English word up to this rank, such as `on`.
const EVERYDAY_RANK: u16 = 300;
/// Only so many names of a list have their variants searched for, since each has dozens.
const WITH_VARIANTS_MAX: usize = 100;

/// The names of some parties, with and without their legal forms, and their distinctive words.
#[derive(Debug)]
pub struct PartyNames {
    automaton: Option<AhoCorasick>,
    keys: Vec<Key>,
}

#[derive(Clone, Debug)]
pub(super) struct Key {
    /// The name as it was listed.
    pub(super) party: String,
    /// The part of it that is searched for.
    pub(super) text: String,
    letters: usize,
    spelling: Spelling,
    strength: Strength,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Strength {
    /// It means the party wherever it stands.
    Distinctive,
    /// It means the party unless it is written like ordinary words: `Oracle`, but not `oracle`.
    Ordinary,
    /// The ordinary first word or last words of a longer name, or its singular, which may mean the party if it is capitalized.
    Beginning,
    /// Its initials, which may mean the party in any case.
    Initials,
    /// A shortened or misspelled form, which may mean the party unless it is written like ordinary words.
    Variant,
}

impl Strength {
    const fn is_doubtful(self) -> bool {
        matches!(self, Self::Beginning | Self::Initials | Self::Variant)
    }
}

/// An occurrence.
pub(super) struct Named<'k> {
    pub(super) key: &'k Key,
    /// The whole word, if the name is inside a longer one.
    pub(super) range: Range<usize>,
    pub(super) is_inside: bool,
    /// Whether it can be replaced without asking.
    pub(super) is_certain: bool,
}

impl PartyNames {
    fn new<'t>(
        terms: impl Iterator<Item = (&'t str, Option<Role>)>,
        vocabulary: Vocabulary<'_>,
    ) -> Self {
        let mut keys: BTreeMap<String, Key> = BTreeMap::new();
        for (number, (party, role)) in terms.enumerate() {
            let variants = if number < WITH_VARIANTS_MAX {
                super::variants::of(party, vocabulary)
            } else {
                Vec::new()
            };
            for (text, strength) in parts_of(party, vocabulary)
                .into_iter()
                .chain(personal_names(party, role, vocabulary))
                .chain(variants.into_iter().map(|it| (it, Strength::Variant)))
            {
                for spelling in Spelling::ALL {
                    let spelled = spelling.fold(&text);
                    let (party, text, letters) =
                        (party.to_owned(), text.clone(), spelled.chars().count());
                    let key = Key { party, text, letters, spelling, strength };
                    let known = keys.get(&spelled).map(|it| it.strength);
                    if letters > 1
                        && known.is_none_or(|it| it.is_doubtful() && !strength.is_doubtful())
                    {
                        keys.insert(spelled, key);
                    }
                }
            }
        }
        let automaton = fold::automaton(keys.keys().map(String::as_str));
        Self { automaton, keys: keys.into_values().collect() }
    }

    pub(super) fn search(&self, text: &str) -> Vec<Named<'_>> {
        let mut found = Vec::new();
        if let Some(automaton) = &self.automaton {
            fold::search(automaton, text, |key, range| {
                found.extend(self.keys[key].at(text, range))
            });
        }
        found.sort_by_key(|it| (it.range.start, std::cmp::Reverse(it.range.end), !it.is_certain));
        found.dedup_by(|later, earlier| {
            earlier.is_certain >= later.is_certain && later.range.end <= earlier.range.end
        });
        found
    }

    /// Calls `found` with each occurrence in a file, and the text that it is in.
    fn search_file(&self, name: &str, file: &Transcript, mut found: impl FnMut(&str, Named<'_>)) {
        // A received text begins with the file's name.
        let name = if file.body.starts_with(received::OPEN) { "" } else { name };
        for text in [name, &file.body, &file.rest] {
            let decoded = [escapes::address_view(text), escapes::view(text)];
            let decoded = decoded.iter().flatten().map(|view| view.text.as_str());
            for (number, view) in [text].into_iter().chain(decoded).enumerate() {
                let is_new =
                    |it: &Named<'_>| number == 0 || !text.contains(&view[it.range.clone()]);
                self.search(view).into_iter().filter(is_new).for_each(|it| found(view, it));
            }
            self.in_base64(text).for_each(|it| found(text, it));
        }
    }

    /// The short runs of base64 that decode to a text with a name.
    fn in_base64<'t>(&'t self, text: &'t str) -> impl Iterator<Item = Named<'t>> {
        const RUN_BYTES: std::ops::RangeInclusive<usize> = 12..=240;
        let runs = text.split(|c: char| !c.is_ascii_alphanumeric() && !"+/-_".contains(c));
        runs.filter(|run| RUN_BYTES.contains(&run.len())).filter_map(move |run| {
            let bytes =
                STANDARD_NO_PAD.decode(run).or_else(|_| URL_SAFE_NO_PAD.decode(run)).ok()?;
            let key = self
                .search(std::str::from_utf8(&bytes).ok()?)
                .into_iter()
                .find(|it| it.is_certain)?
                .key;
            let start = run.as_ptr().addr() - text.as_ptr().addr();
            Some(Named { key, range: start..start + run.len(), is_inside: true, is_certain: false })
        })
    }

    /// Whether a file's name or text surely names one of the parties.
    #[must_use]
    pub fn are_in(&self, name: &str, file: &Transcript) -> bool {
        let mut is_named = false;
        self.search_file(name, file, |_, named| is_named |= named.is_certain);
        is_named
    }
}

/// The given name and the surname of a person, however ordinary or short they are.
fn personal_names(
    party: &str,
    role: Option<Role>,
    vocabulary: Vocabulary<'_>,
) -> Vec<(String, Strength)> {
    let looks_like_one = |words: Vec<&str>| {
        !vocabulary::has_form(party)
            && (vocabulary.is_given_name(words[0]) || vocabulary.is_surname(words[words.len() - 1]))
    };
    if role != Some(Role::People) && !name_words(party).is_some_and(looks_like_one) {
        return Vec::new();
    }
    let words = super::forms::split(party)
        .into_iter()
        .filter(|word| !fold::is_title(word) && !vocabulary.is_particle(word));
    words
        .filter(|word| !vocabulary::is_form(word) || vocabulary.is_surname(word))
        .map(|word| (word.to_owned(), Strength::Beginning))
        .collect()
}

/// What is searched for in place of a name.
fn parts_of(party: &str, vocabulary: Vocabulary<'_>) -> Vec<(String, Strength)> {
    let is_distinctive = |word: &str| match vocabulary.word(word) {
        Word::Unknown => !frequency::is_common_abroad(&word.to_lowercase()),
        Word::Listed => !english::is_word(word) && !vocabulary.is_place(word),
        Word::Filler | Word::Common => false,
    };
    let strength =
        |words: &[&str]| match words.iter().any(|word| word.len() > 3 && is_distinctive(word)) {
            true => Strength::Distinctive,
            false => Strength::Ordinary,
        };
    let words = core(party);
    let is_address = party.contains('@') || vocabulary::is_host(party);
    if is_address || words.is_empty() || !party.contains(char::is_alphabetic) {
        return vec![(party.to_owned(), Strength::Distinctive)];
    }
    let offset = |word: &str| word.as_ptr().addr() - party.as_ptr().addr();
    let (first, last) = (words[0], words[words.len() - 1]);
    let short = &party[offset(first)..offset(last) + last.len()];
    // A word that is rare outside the dictionary, such as `Mollie`, is the party's also in lower case.
    let is_unusual = first.len() >= AT_EDGE_FROM
        && frequency::in_english(&first.to_lowercase()).is_none()
        && !frequency::is_common_abroad(&first.to_lowercase())
        && !(vocabulary.is_common(first)
            || vocabulary.is_place(first)
            || vocabulary::is_public(first)
            || is_generic(first));
    let whole = if is_unusual { Strength::Distinctive } else { strength(&words) };
    let mut parts = vec![(party.to_owned(), whole)];
    parts.push((without_legal_form(party).to_owned(), whole));
    let singular = short.strip_suffix("ies").map(|stem| format!("{stem}y"));
    let singular = singular.or_else(|| short.strip_suffix('s').map(str::to_owned));
    parts.extend(singular.filter(|it| it.len() > AT_EDGE_FROM).map(|it| (it, Strength::Beginning)));
    // `America` is not short for `Bank of America`.
    let is_vague = words.len() == 1
        && (vocabulary.is_place(first) && offset(first) > 0 && !vocabulary.is_rare(first)
            || is_generic(first));
    parts.retain(|(text, _)| text == party || text != short);
    parts.push((short.to_owned(), if is_vague { Strength::Beginning } else { whole }));
    for word in words.iter().filter(|word| words.len() > 1 && word.len() > 2) {
        let is_first = offset(word) == offset(first);
        if is_distinctive(word) || is_first && vocabulary::is_vendor(word) {
            parts.push(((*word).to_owned(), strength(&[word])));
        } else if is_first && !is_generic(word) && word.starts_with(char::is_uppercase) {
            let strength = if is_unusual { Strength::Ordinary } else { Strength::Beginning };
            parts.push(((*word).to_owned(), strength));
        }
    }
    let long = super::forms::split(without_legal_form(party));
    if let [_, .., before_last, last] = long[..]
        && [before_last, last]
            .iter()
            .all(|it| it.starts_with(char::is_uppercase) && !vocabulary::is_form(it))
    {
        parts.push((format!("{before_last} {last}"), Strength::Beginning));
    }
    let capitals = long
        .iter()
        .filter(|word| !word.eq_ignore_ascii_case("the"))
        .filter_map(|word| word.chars().next());
    let initials: String = capitals.filter(|c| c.is_uppercase()).collect();
    let lower = initials.to_lowercase();
    if initials.chars().count() > 2
        && !(english::is_word(&lower)
            || frequency::is_common_abroad(&lower)
            || vocabulary::is_public(&initials)
            || is_generic(&initials))
    {
        parts.push((initials, Strength::Initials));
    }
    let unspaced = without_unspaced_form(party);
    parts.extend(unspaced.map(|name| (name.to_owned(), Strength::Distinctive)));
    // Whatever the deny list finds must be replaced.
    parts.extend(company_name(party).map(|name| (name.to_owned(), whole)));
    // Such a name begins with its brand, which usually has two characters, and goes on with its trade.
    let is_han = |c: char| ('\u{3400}'..='\u{9fff}').contains(&c);
    let brand: String = unspaced.unwrap_or(party).trim().chars().take(2).collect();
    if party.chars().count() > 3 && brand.chars().all(is_han) {
        parts.push((brand, Strength::Beginning));
    }
    parts
}

impl Key {
    /// Whether it has to go where the row of a name would leave it: a dictionary word in lower case, or inside text
    /// without spaces.
    pub(super) fn needs_term(&self) -> bool {
        let is_caseless =
            self.text.chars().all(|c| c.is_alphabetic() && !c.is_lowercase() && !c.is_uppercase());
        self.strength == Strength::Distinctive && (is_caseless || english::is_word(&self.text))
    }

    fn at(&self, text: &str, range: Range<usize>) -> Option<Named<'_>> {
        let matched = &text[range.clone()];
        let is_cased = |c: char| c.is_lowercase() || c.is_uppercase();
        let is_part = |c: char| is_cased(c) || !matched.contains(is_cased) && c.is_ascii_digit();
        let near = text.floor_char_boundary(range.start.saturating_sub(RUN_BYTES_MAX));
        let far = text.ceil_char_boundary((range.end + RUN_BYTES_MAX).min(text.len()));
        let (before, after) = (&text[near..range.start], &text[range.end..far]);
        let start = near + before.trim_end_matches(is_part).len();
        let end = far - after.trim_start_matches(is_part).len();
        let is_scattered = matched.chars().count() > 2 * self.letters + 24
            || (self.letters <= AT_EDGE_FROM || self.strength == Strength::Variant)
                && !self.text.contains(' ')
                && matched.contains(char::is_whitespace);
        if is_scattered
            || !self.spelling.allows(matched)
            || Around::of(text, range.clone()).is_encoded()
            || Around::of(text, range.clone()).is_in_amount()
        {
            return None;
        }
        let is_unspaced_script =
            !matched.contains(is_cased) && matched.contains(char::is_alphabetic);
        // `setAcmeUrl` has the name as a word of its own.
        let is_camel_case = self.strength == Strength::Distinctive
            && (start == range.start
                || before.ends_with(char::is_lowercase) && matched.starts_with(char::is_uppercase))
            && (end == range.end
                || matched.ends_with(char::is_lowercase) && after.starts_with(char::is_uppercase));
        if (start..end) == range || is_unspaced_script || is_camel_case {
            // In the name of a file, case means nothing.
            let is_name = !matched.starts_with(char::is_lowercase)
                || matched == self.text
                || self.letters >= AT_EDGE_FROM && received::is_in_name(text, range.start);
            let is_joined = self.text.contains(' ') && !matched.contains(char::is_whitespace);
            let is_certain = match self.strength {
                Strength::Distinctive => true,
                Strength::Ordinary if self.letters < AT_EDGE_FROM && !is_name => {
                    let is_everyday =
                        frequency::in_english(matched).is_some_and(|rank| rank < EVERYDAY_RANK);
                    if is_everyday && !Around::of(text, range.clone()).is_in_identifier() {
                        return None;
                    }
                    false
                }
                Strength::Ordinary => {
                    is_name || is_joined || Around::of(text, range.clone()).is_in_link()
                }
                Strength::Initials if matched.contains(['.', '-', '/', ',', '_']) && !is_name => {
                    return None;
                }
                Strength::Initials => false,
                Strength::Beginning if is_name => false,
                Strength::Variant if is_name || !matched.contains(char::is_whitespace) => false,
                Strength::Beginning | Strength::Variant => return None,
            };
            let is_certain = is_certain && !crosses_cells(matched, &self.text);
            return Some(Named { key: self, range, is_inside: false, is_certain });
        }
        let (word, is_at_edge) = (&text[start..end], start == range.start || end == range.end);
        let is_found = !self.strength.is_doubtful()
            && self.letters >= if is_at_edge { AT_EDGE_FROM } else { INSIDE_FROM }
            && word.len() <= RUN_BYTES_MAX
            && !matched.contains(char::is_whitespace)
            && !english::is_word(word)
            && !frequency::is_common_abroad(&word.to_lowercase());
        let is_certain = self.strength == Strength::Distinctive && self.letters > AT_EDGE_FROM;
        is_found.then_some(Named { key: self, range: start..end, is_inside: true, is_certain })
    }
}

impl Scanner {
    /// The search for these names.
    #[doc(hidden)]
    #[must_use]
    pub fn party_names<'t>(&self, names: impl Iterator<Item = &'t str>) -> PartyNames {
        PartyNames::new(names.map(|name| (name, None)), Vocabulary(self.rules.detector.lexicon()))
    }

    /// The text of a copy as its recipient reads it, without rules and without OCR.
    #[doc(hidden)]
    #[must_use]
    pub fn text_of_copy(&self, name: &str, bytes: &[u8]) -> Transcript {
        let nothing = Replacer::new(Vec::new(), self).map(|it| Probe::verifying(Arc::new(it)));
        let reader = nothing.map_or_else(|_| self.clone(), |probe| self.probing(probe));
        Self { ocr: None, ..reader }.received_text(name, bytes, TEXT_BYTES_MAX)
    }

    /// Prepares to search finished copies for the names on the deny list, except those that the plan keeps.
    #[doc(hidden)]
    #[must_use]
    pub fn name_check(&self, plan: &Plan) -> NameCheck {
        let is_kept = |term: &str| {
            plan.rows.iter().any(|row| {
                row.value == term
                    && !row.is_passage()
                    && row.action == Action::Keep
                    && !row.is_suggestion
                    && !row.stays_by_default()
            })
        };
        let terms = self.deny_list.iter().flat_map(|list| list.terms_with_roles());
        let (kept, others): (Vec<_>, Vec<_>) = terms.partition(|(term, _)| is_kept(term));
        NameCheck {
            names: PartyNames::new(others.into_iter(), Vocabulary(self.rules.detector.lexicon())),
            kept: kept.into_iter().map(|(term, _)| term.to_owned()).collect(),
            found: BTreeMap::new(),
        }
    }
}

/// Collects the forms of listed names that finished copies still have.
#[derive(Debug)]
pub struct NameCheck {
    names: PartyNames,
    /// The listed names that the plan keeps.
    kept: Vec<String>,
    found: BTreeMap<String, Row>,
}

impl NameCheck {
    /// Whether there is any name to search for.
    #[must_use]
    pub fn is_needed(&self) -> bool {
        !self.names.keys.is_empty()
    }

    /// Whether a text names one of the listed parties.
    #[must_use]
    pub fn is_named_in(&self, text: &str) -> bool {
        !self.names.search(text).is_empty()
    }

    /// The values that the contractor has decided to keep although they surely name a listed party.
    #[must_use]
    pub fn kept_names<'p>(&self, plan: &'p Plan) -> Vec<&'p str> {
        let rows = plan
            .rows
            .iter()
            .filter(|row| row.action == Action::Keep && !row.is_suggestion && row.count > 0);
        let is_name = |row: &&Row| {
            self.kept.contains(&row.value)
                || self.names.search(&row.value).iter().any(|it| it.is_certain)
        };
        rows.filter(is_name).map(|row| row.value.as_str()).collect()
    }

    /// Searches one copy.
    pub fn add(&mut self, name: &str, copy: &Transcript) {
        let mut note = |text: &str, range: Range<usize>| {
            let value = text[range.clone()].split_whitespace().collect::<Vec<_>>().join(" ");
            let row = self.found.entry(value).or_insert_with_key(|value| Row {
                context: Around::of(text, range).context(),
                ..Row::new(EntityKind::Term, value.as_str()).listed_in(Group::Named)
            });
            row.count += 1;
        };
        self.names.search_file(name, copy, |text, named| note(text, named.range));
        let parties = BTreeSet::from_iter(self.names.keys.iter().map(|key| key.party.as_str()));
        let parties = Vec::from_iter(parties.into_iter().take(WITH_VARIANTS_MAX));
        for name in received::names(&copy.body) {
            let is_new = |it: &Range<usize>| self.names.search(&name[it.clone()]).is_empty();
            let found = super::variants::abbreviations_in(name, &parties);
            found.into_iter().filter(is_new).for_each(|range| note(name, range));
        }
    }

    /// Adds a suggestion for each form that was found, unless the contractor has decided to keep it.
    pub fn finish(self, plan: &mut Plan) {
        let is_same = |row: &Row, value: &str| {
            row.action == Action::Keep && !row.is_passage() && folded(&row.value) == folded(value)
        };
        for mut found in self.found.into_values() {
            // One value cannot have two actions, so what stays despite its row is listed with its surroundings.
            if plan.rows.iter().any(|row| {
                row.value == found.value && row.action != Action::Keep && !row.is_passage()
            }) {
                found.value = match found.context == found.value {
                    true => format!("{}.", found.value),
                    false => found.context.clone(),
                };
            }
            match plan.rows.iter_mut().find(|row| is_same(row, &found.value)) {
                Some(row)
                    if row.yields()
                        || row.reason.is_empty()
                        || super::verdict::is_default(&row.reason) =>
                {
                    *row = Row {
                        value: row.value.clone(),
                        count: row.count.max(found.count),
                        ..found
                    };
                }
                Some(_) => {}
                None => plan.rows.push(found),
            }
        }
    }
}
