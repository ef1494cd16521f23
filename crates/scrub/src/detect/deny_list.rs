//! Terms that must not occur anywhere, however they are spelled: case, accents, spaces and punctuation do not
//! matter, and a person's name also matches as `Berg, Anna`, `A. Berg` and `Ms Berg`.

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use std::sync::LazyLock;

use aho_corasick::AhoCorasick;
use attestry_vocabulary::legal_forms::{AMBIGUOUS, DENY_LIST, SUFFIX, used_for};
use sha2::{Digest as _, Sha256};

use super::legal_forms::{bare_name, folded_forms};
use crate::fold::{self, Spelling, folded};
use crate::frequency::is_ordinary_word;

/// Domain tag that starts the bytes hashed into the digest of a deny-list.
const TAG: &[u8] = b"attestry/scrub-deny-list/v1";

/// Most terms of a list.
pub const MAX_TERMS: usize = 10_000;

/// Most characters of a term, and least letters or digits.
const TERM_CHARS: (usize, usize) = (2, 128);

/// From this many letters on, a term also counts inside a longer word.
pub(crate) const INSIDE_FROM: usize = 7;

/// Whether a folded word belongs to the name before it: a legal form, `Jr` or `Sr`.
fn is_name_suffix(word: &str) -> bool {
    static FORMS: LazyLock<HashSet<String>> = LazyLock::new(|| folded_forms(DENY_LIST));
    FORMS.contains(word) || matches!(word, "jr" | "sr")
}

/// Whether the text after a comma is only the rest of the name before it. `SpA` and `S.p.A.` are, but `Spa` and `SAS` may be names.
fn continues_name(text: &str) -> bool {
    let is_spelled_as_form = |word: &str| {
        let word = word.trim_matches(|c| "\"“”.".contains(c));
        !word.chars().all(char::is_uppercase)
            && used_for(SUFFIX | AMBIGUOUS).any(|form| form == word)
    };
    let is_form = |word: &str| is_name_suffix(&folded(word)) || is_spelled_as_form(word);
    is_name_suffix(&folded(text))
        || text.split_whitespace().all(|word| word == "&" || is_form(word))
}

/// Why a deny-list is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DenyListError {
    /// It has too many terms.
    #[error("the deny list has {found} terms; the limit is {limit}")]
    TooMany {
        /// Terms found.
        found: usize,
        /// Most terms allowed.
        limit: usize,
    },
    /// A term is too short or too long to be looked for.
    #[error("term {at} of the deny list has {found} letters and digits; 2 to 128 are allowed")]
    Length {
        /// Position of the term, counted from 0.
        at: usize,
        /// Letters and digits of it.
        found: usize,
    },
}

/// What the contractor said that a term is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Client,
    OtherSide,
    People,
    /// Products and code names.
    Products,
    /// Ticker symbols and domains.
    Marks,
}

impl Role {
    /// The role of the names after a heading such as `[people]`, and the rest of its line.
    fn of_heading(line: &str) -> Option<(Self, &str)> {
        let line = line.trim_start_matches([',', ';', '"', '\t']);
        let (heading, rest) = line.strip_prefix('[')?.split_once(']')?;
        let role = match folded(heading).as_str() {
            "client" | "clients" => Self::Client,
            "otherside" | "opponent" | "counterparty" => Self::OtherSide,
            "people" | "person" | "persons" => Self::People,
            "product" | "products" | "codenames" | "productsandcodenames" => Self::Products,
            "ticker" | "domain" | "domains" | "tickeranddomains" => Self::Marks,
            _ => return None,
        };
        // A spreadsheet quotes the whole cell.
        Some((role, rest.strip_prefix('"').unwrap_or(rest).trim_start_matches([':', ' '])))
    }

    /// `BRWL` of `NASDAQ: BRWL`, and `acme.com` of `https://www.acme.com/about`.
    fn bare(self, term: &str) -> &str {
        if self != Self::Marks {
            return term;
        }
        let host =
            term.split_once("://").map_or(term, |(_, rest)| rest).split('/').next().unwrap_or(term);
        host.rsplit([':', '@', '$']).next().unwrap_or(host).trim().trim_start_matches("www.")
    }
}

/// Words that must not occur: client, project, colleagues.
#[derive(Clone, Debug)]
pub struct DenyList {
    automaton: AhoCorasick,
    /// How each key of the automaton has to stand in a text.
    forms: Vec<(Form, Spelling)>,
    /// The terms as they were given, by their folded form.
    terms: BTreeMap<String, String>,
    /// By folded term.
    roles: BTreeMap<String, Role>,
    digest: [u8; 32],
}

#[derive(Clone, Copy, Debug)]
enum Form {
    /// The term itself, with the length of its key.
    Whole { letters: usize, words: usize },
    /// `Berg, Anna`.
    Reversed,
    /// The last word, after a title or after this initial.
    Surname(char),
}

impl DenyList {
    /// Makes a list of terms. One of two or three words also matches in the forms of a person's name.
    ///
    /// # Errors
    /// See [`DenyListError`].
    pub fn new<'a>(terms: impl IntoIterator<Item = &'a str>) -> Result<Self, DenyListError> {
        Self::build(terms, true)
    }

    /// Like [`Self::new`], for phrases: only a whole term matches.
    ///
    /// # Errors
    /// See [`DenyListError`].
    pub fn of_phrases<'a>(terms: impl IntoIterator<Item = &'a str>) -> Result<Self, DenyListError> {
        Self::build(terms, false)
    }

    /// Reads a file in any encoding. Line breaks, commas, semicolons and tabs separate terms, except inside
    /// quotation marks; a line that starts with `#` is a comment. The headings `[client]`, `[other side]`, `[people]`,
    /// `[products]` and `[ticker and domains]` say what the terms below them are.
    ///
    /// # Errors
    /// See [`DenyListError`].
    pub fn parse(bytes: &[u8]) -> Result<Self, DenyListError> {
        let (text, _) = crate::text::decode(bytes);
        let lines = text.split(['\n', '\r', '\u{feff}', '\u{2028}']).map(str::trim);
        let lines = lines.filter(|line| !line.starts_with('#') && !line.starts_with("sep="));
        let (mut terms, mut role) = (Vec::new(), None);
        for line in lines {
            let (heading, names) =
                Role::of_heading(line).map_or((None, line), |(it, rest)| (Some(it), rest));
            role = heading.or(role);
            terms.extend(
                terms_of(names)
                    .into_iter()
                    .map(|term| (role.map_or(term, |it| it.bare(term)), role)),
            );
        }
        Self::with_roles(terms)
    }

    pub(crate) fn with_roles(terms: Vec<(&str, Option<Role>)>) -> Result<Self, DenyListError> {
        let list = Self::new(terms.iter().map(|(term, _)| *term))?;
        let roles = terms.into_iter().filter_map(|(term, role)| Some((folded(term), role?)));
        Ok(Self { roles: roles.collect(), ..list })
    }

    pub(crate) fn terms_with_roles(&self) -> impl Iterator<Item = (&str, Option<Role>)> {
        self.terms.iter().map(|(key, term)| (term.as_str(), self.roles.get(key).copied()))
    }

    fn build<'a>(
        given: impl IntoIterator<Item = &'a str>,
        has_names: bool,
    ) -> Result<Self, DenyListError> {
        let mut terms = BTreeMap::new();
        let mut keys: Vec<(String, Form, Spelling)> = Vec::new();
        for (at, term) in given.into_iter().enumerate() {
            let key = folded(term);
            let found = key.chars().count();
            if !(TERM_CHARS.0..=TERM_CHARS.1).contains(&found) {
                return Err(DenyListError::Length { at, found });
            }
            terms.entry(key).or_insert_with(|| term.to_owned());
            if terms.len() <= MAX_TERMS {
                keys.extend(keys_of(term, has_names));
                let company = company_name(term).filter(|_| has_names);
                keys.extend(company.into_iter().flat_map(|name| keys_of(name, false)));
            }
        }
        let too_many = DenyListError::TooMany { found: terms.len(), limit: MAX_TERMS };
        if terms.len() > MAX_TERMS {
            return Err(too_many);
        }
        let mut hasher = Sha256::new_with_prefix(TAG);
        for term in terms.keys() {
            hasher.update((term.len() as u64).to_be_bytes());
            hasher.update(term.as_bytes());
        }
        Ok(Self {
            automaton: fold::automaton(keys.iter().map(|(key, ..)| key.as_str()))
                .ok_or(too_many)?,
            forms: keys.iter().map(|(_, form, spelling)| (*form, *spelling)).collect(),
            terms,
            roles: BTreeMap::new(),
            digest: hasher.finalize().into(),
        })
    }

    /// SHA-256 over the folded terms in order, so that the order given does not matter.
    #[must_use]
    pub const fn digest(&self) -> [u8; 32] {
        self.digest
    }

    /// The distinct terms.
    pub fn terms(&self) -> impl ExactSizeIterator<Item = &str> {
        self.terms.values().map(String::as_str)
    }

    pub(crate) fn contains(&self, term: &str) -> bool {
        self.terms.contains_key(&folded(term))
    }

    /// Byte ranges of the text at which a term stands, in order; of overlapping ones the longest.
    pub(crate) fn search(&self, text: &str) -> Vec<(usize, usize)> {
        let mut found = Vec::new();
        fold::search(&self.automaton, text, |key, range| {
            let (form, spelling) = self.forms[key];
            if spelling.allows(&text[range.clone()]) && form.matches(text, range.clone()) {
                found.push((range.start, range.end));
            }
        });
        found.sort_unstable_by_key(|(start, end)| (*start, std::cmp::Reverse(*end)));
        let mut kept: Vec<(usize, usize)> = Vec::new();
        for range in found {
            if kept.last().is_none_or(|last| range.0 >= last.1) {
                kept.push(range);
            }
        }
        kept
    }
}

impl Form {
    fn matches(self, text: &str, Range { start, end }: Range<usize>) -> bool {
        let matched = &text[start..end];
        match self {
            Self::Whole { letters, words } => {
                stands(text, (start, end), letters) && !is_across_words(text, start..end, words)
            }
            Self::Reversed => {
                matched.contains(',') && !matched.contains('\n') && stands(text, (start, end), 0)
            }
            Self::Surname(initial) => {
                let before = fold::last_word(&text[..start]);
                let is_initial = before.starts_with(char::is_uppercase)
                    && folded(before).chars().eq([initial])
                    && (initial != 'a' && initial != 'i'
                        || text[..start].trim_end().ends_with('.'));
                (is_initial || fold::is_title(before))
                    && matched.starts_with(char::is_uppercase)
                    && fold::words(matched).len() == 1
                    && stands(text, (start, end), 0)
            }
        }
    }
}

/// The words of a term that could be a person's name.
pub(crate) fn name_words(term: &str) -> Option<Vec<&str>> {
    let words: Vec<&str> = fold::words(term).into_iter().map(|word| &term[word]).collect();
    let last = folded(words.last()?);
    let is_name = (2..=3).contains(&words.len())
        && !term.contains(|c: char| c.is_numeric() || "&@/,".contains(c))
        && term.contains(char::is_whitespace)
        && last.len() >= 2
        && !is_name_suffix(&last);
    is_name.then_some(words)
}

/// A company's name without its legal forms, unless only ordinary words are left, as of `Target Corporation`.
pub(crate) fn company_name(term: &str) -> Option<&str> {
    let name = bare_name(term);
    let is_distinct =
        |word: Range<usize>| word.len() > 3 && !is_ordinary_word(&folded(&name[word]));
    let has_form = folded(name) != folded(term);
    (has_form && fold::words(name).into_iter().any(is_distinct)).then_some(name)
}

fn keys_of(term: &str, has_names: bool) -> Vec<(String, Form, Spelling)> {
    let mut keys: Vec<(String, Form, Spelling)> = Vec::new();
    for spelling in Spelling::ALL {
        let whole = spelling.fold(term);
        if keys.iter().any(|(key, ..)| *key == whole) {
            continue;
        }
        let letters = whole.len();
        keys.push((whole, Form::Whole { letters, words: fold::words(term).len() }, spelling));
        if let Some([given, .., surname]) = name_words(term).filter(|_| has_names).as_deref() {
            let (given, surname) = (spelling.fold(given), spelling.fold(surname));
            keys.push((format!("{surname}{given}"), Form::Reversed, spelling));
            keys.extend(given.chars().next().map(|it| (surname, Form::Surname(it), spelling)));
        }
    }
    keys
}

/// The terms of a line.
fn terms_of(line: &str) -> Vec<&str> {
    let (mut terms, mut start, mut is_quoted) = (Vec::<Range<usize>>::new(), 0, false);
    for (at, c) in line.char_indices().chain([(line.len(), '\n')]) {
        is_quoted ^= matches!(c, '"' | '“' | '”');
        if c == '\n' || !is_quoted && matches!(c, ',' | ';' | '\t') {
            let key = folded(&line[start..at]);
            let is_tail = key.chars().count() == 1
                || continues_name(&line[start..at])
                || line[start..].starts_with(char::is_numeric)
                    && line[..start].trim_end_matches(',').ends_with(char::is_numeric);
            match terms.last_mut() {
                _ if key.is_empty() => {}
                Some(term) if is_tail => term.end = at,
                _ => terms.push(start..at),
            }
            start = at + 1;
        }
    }
    let is_around = |c: char| c.is_whitespace() || "\"“”•*-".contains(c);
    let mut terms =
        Vec::from_iter(terms.into_iter().map(|term| line[term].trim_matches(is_around)));
    // `Smith, Jones & Brown LLP` may also be one name.
    let has_form =
        |term: &&str| is_name_suffix(&folded(term.rsplit(' ').next().unwrap_or_default()));
    if let [others @ .., last] = &terms[..]
        && !others.is_empty()
        && !others.iter().any(has_form)
        && has_form(last)
        && last.split(' ').any(|word| ["and", "&"].contains(&word))
        && !line.contains([';', '\t', '"', '“'])
        && folded(line).chars().count() <= TERM_CHARS.1
    {
        terms.push(line.trim_matches(|c| c == ',' || is_around(c)));
    }
    terms
}

/// Whether a match is a figure with its scale, after a currency: `3M` in `$3M` or `EUR 1.3M`.
pub(crate) fn is_in_amount(before: &str, matched: &str) -> bool {
    let scale = matched.trim_start_matches(|c: char| c.is_ascii_digit());
    if scale.len() == matched.len()
        || !["k", "m", "b", "bn", "mm"].iter().any(|it| scale.trim_start().eq_ignore_ascii_case(it))
    {
        return false;
    }
    let before = before.trim_end_matches(|c: char| c.is_ascii_digit() || ".,".contains(c));
    let before = before.strip_suffix([' ', '\u{a0}']).unwrap_or(before);
    before.ends_with(['$', '€', '£', '¥'])
        || ["USD", "EUR", "GBP", "CHF"].iter().any(|it| before.ends_with(it))
}

/// Whether a match of so many words is pieced together from the ends of others, as `Oracle` is from `for a clear`.
pub(crate) fn is_across_words(text: &str, range: Range<usize>, words: usize) -> bool {
    const PIECE_BYTES_MAX: usize = 3;
    let matched = &text[range.clone()];
    let is_cut = |left: &str, right: &str| {
        left.ends_with(char::is_alphabetic) && right.starts_with(char::is_lowercase)
            || left.ends_with(char::is_uppercase) && right.starts_with(char::is_uppercase)
    };
    let (is_start_cut, is_end_cut) =
        (is_cut(&text[..range.start], matched), is_cut(matched, &text[range.end..]));
    // A hyphen at the end of a line does not end a word.
    if !(is_start_cut || is_end_cut) || matched.contains("-\n") || matched.contains("-\r") {
        return false;
    }
    let pieces = fold::words(matched);
    let is_short =
        |piece: Option<&Range<usize>>| piece.is_some_and(|it| it.len() <= PIECE_BYTES_MAX);
    pieces.len() > words
        && (is_start_cut && is_short(pieces.first()) || is_end_cut && is_short(pieces.last()))
}

/// Whether a range stands for itself and is no mere part of a longer word.
fn stands(text: &str, (start, end): (usize, usize), letters: usize) -> bool {
    let (first, last) = (text[start..].chars().next(), text[start..end].chars().next_back());
    let before = text[..start].chars().next_back();
    let after = text[end..].chars().next();
    let is_lower = |c: Option<char>| c.is_some_and(char::is_lowercase);
    let is_upper = |c: Option<char>| c.is_some_and(char::is_uppercase);
    let begins = !before.is_some_and(char::is_alphanumeric) || is_lower(before) && is_upper(first);
    let ends = !after.is_some_and(char::is_alphanumeric) || is_lower(last) && is_upper(after);
    letters >= INSIDE_FROM || begins && ends && !is_in_amount(&text[..start], &text[start..end])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fold::PIECE_BYTES;

    fn hits<'t>(terms: &[&str], text: &'t str) -> Vec<&'t str> {
        let list = DenyList::new(terms.iter().copied()).unwrap();
        list.search(text).into_iter().map(|(start, end)| &text[start..end]).collect()
    }

    #[test]
    fn case_accents_and_spacing_do_not_matter() {
        let terms = ["Müller Straße", "Project X-Ray"];
        assert_eq!(hits(&terms, "at MULLER-STRASSE 5"), ["MULLER-STRASSE"]);
        assert_eq!(hits(&terms, "the m ü l l e r s t r a ß e."), ["m ü l l e r s t r a ß e"]);
        assert_eq!(hits(&terms, "projectxray"), ["projectxray"]);
        assert_eq!(hits(&terms, "Mu\u{308}llerstraße"), ["Mu\u{308}llerstraße"]);
        assert_eq!(hits(&terms, "ＰＲＯＪＥＣＴ Ｘ ＲＡＹ"), ["ＰＲＯＪＥＣＴ Ｘ ＲＡＹ"]);
        assert!(hits(&terms, "Miller Street, project ray").is_empty());
    }

    #[test]
    fn a_short_term_stands_alone_and_a_long_one_anywhere() {
        assert_eq!(hits(&["Acme"], "acme_corp, AcmeCorp, ACME."), ["acme", "Acme", "ACME"]);
        assert!(hits(&["Acme"], "pacmen acmeism").is_empty());
        assert_eq!(hits(&["Globodyne"], "xglobodynes"), ["globodyne"]);
    }

    #[test]
    fn a_name_matches_in_its_usual_forms() {
        let terms = ["Odalys Brennecke", "Grünwald Söhne", "Mueller"];
        let text = "Gruenwald Soehne signed. Ms Brennecke agreed. Brennecke, Odalys was present. \
                    O. Brennecke too. Müller, but not Muller or K. Brennecke.";
        assert_eq!(
            hits(&terms, text),
            ["Gruenwald Soehne", "Brennecke", "Brennecke, Odalys", "Brennecke", "Müller"]
        );
        assert!(DenyList::of_phrases(terms).unwrap().search("Ms Brennecke").is_empty());
    }

    #[test]
    fn a_list_is_read_however_it_was_saved() {
        let terms = |bytes: &[u8]| -> Vec<String> {
            DenyList::parse(bytes).unwrap().terms().map(str::to_owned).collect()
        };
        let expected = ["Acme, Inc.", "Müller Söhne", "Project Kestrel"];
        let text = "# clients\nAcme, Inc.\nMüller Söhne\n\nProject Kestrel";
        let wide: Vec<u8> =
            format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for saved in [
            text.as_bytes(),
            text.replace('\n', "\r").as_bytes(),
            text.replace('\n', "\r\n").as_bytes(),
            "\u{feff}Acme, Inc., Müller Söhne; Project Kestrel,,\n".as_bytes(),
            "\"Acme, Inc.\"\tMüller Söhne\n- Project Kestrel".as_bytes(),
            b"Acme, Inc.\r\nM\xfcller S\xf6hne\r\nProject Kestrel\r\n".as_slice(),
            wide.as_slice(),
        ] {
            assert_eq!(terms(saved), expected, "{saved:?}");
        }
        assert!(terms(b"").is_empty());
    }

    #[test]
    fn a_legal_form_stays_with_its_name_unless_it_is_a_name_too() {
        let terms = |line: &str| DenyList::parse(line.as_bytes()).unwrap().terms().len();
        let required = ["BV", "N.V.", "SARL", "GmbH", "N.A.", "Jr."];
        for form in attestry_vocabulary::legal_forms::used_for(DENY_LIST).chain(required) {
            assert_eq!(terms(&format!("Acme, {form}")), 1, "{form}");
            let (term, text) = (format!("Acme {form}"), format!("Mr {form}"));
            assert!(hits(&[term.as_str()], &text).is_empty(), "{form} is no surname");
        }
        for form in
            ["S.p.A.", "SpA", "S.A.S.", "A/S", "e.V.", "GmbH & Co. KG", "Pty Ltd", "Co., Ltd."]
        {
            assert_eq!(terms(&format!("Acme, {form}")), 1, "{form}");
        }
        for name in ["SAS", "Asa", "Spa", "AB"] {
            assert_eq!(terms(&format!("Acme, {name}")), 2, "{name}");
        }
    }

    #[test]
    fn a_company_is_found_without_its_legal_form() {
        for term in [
            "Lumivert, SARL",
            "Lumivert Ltd.",
            "Lumivert GmbH & Co. KG",
            "N.V. Lumivert",
            "PT Lumivert Tbk",
        ] {
            assert_eq!(hits(&[term], "We advised Lumivert Limited."), ["Lumivert"], "{term}");
        }
        assert!(
            hits(&["Target Corporation", "SAS Institute"], "The institute missed its target.")
                .is_empty()
        );
    }

    #[test]
    fn of_overlapping_terms_the_longest_counts() {
        assert_eq!(hits(&["Acme", "Acme Holding"], "Acme Holding"), ["Acme Holding"]);
    }

    #[test]
    fn a_term_across_two_pieces_is_found_once() {
        for shift in [0, 4, 5000] {
            let text =
                format!("{} Globodyne {}", " ".repeat(PIECE_BYTES - shift), "é".repeat(9000));
            assert_eq!(hits(&["Globodyne"], &text), ["Globodyne"], "{shift}");
        }
    }

    #[test]
    fn bad_terms_are_refused_and_the_digest_ignores_order() {
        assert_eq!(
            DenyList::new(["ab", "-"]).unwrap_err(),
            DenyListError::Length { at: 1, found: 0 }
        );
        let long = "a".repeat(129);
        assert_eq!(
            DenyList::new([long.as_str()]).unwrap_err(),
            DenyListError::Length { at: 0, found: 129 }
        );
        let digest = |terms: &[&str]| DenyList::new(terms.iter().copied()).unwrap().digest();
        assert_eq!(digest(&["Acme", "Über"]), digest(&["uber", "ACME"]));
        assert_ne!(digest(&["Acme"]), digest(&["Acne"]));
        assert!(hits(&[], "anything").is_empty());
    }
}
