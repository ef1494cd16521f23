//! When two texts name the same organization. A name's key is the name without its legal form, case, accents, punctuation and
//! spaces. The submit page's `names.js` computes the same keys, but not those of bare names.

use std::{collections::BTreeSet, sync::LazyLock};

use attestry_proof::{hash::Hash, payload::codes::Country};
use attestry_scrub::{bare_name, spellings};
pub use attestry_vocabulary::legal_forms::UNSPACED_FORMS;
use attestry_vocabulary::legal_forms::{AMBIGUOUS, KEY, PREFIX, SUFFIX, used_for};
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

/// The legal forms that a key leaves out, without case, punctuation and spaces.
pub static LEGAL_FORMS: LazyLock<BTreeSet<String>> =
    LazyLock::new(|| used_for(KEY).map(plain).collect());
/// The legal forms that a key keeps before a name, and those that it keeps after one.
static PREFIXES: LazyLock<BTreeSet<String>> =
    LazyLock::new(|| used_for(PREFIX | AMBIGUOUS).map(plain).collect());
static KEPT_SUFFIXES: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    used_for(SUFFIX).map(plain).filter(|form| !LEGAL_FORMS.contains(form)).collect()
});
/// What stands between two names in an answer, or before one.
pub const SEPARATORS: &str = "/|-|–|—|for|via|through|at|formerly|now|owned by|on behalf of|seconded to|part of|office of|branch of|\
    division of|unit of|team of|department of|subsidiary of|für|bei|über|im auftrag von|; a|; an";
/// Qualifiers other than countries.
const DIVISIONS: &str = "africa america americas apac asia benelux dach emea europe global group groupe grupo gruppe headquarters holding \
    holdings hq international latam nordic nordics northamerica subsidiary uk us usa worldwide";
/// Words that stand for `&`.
const CONJUNCTIONS: [&str; 3] = ["and", "und", "et"];
/// Long legal forms and their abbreviations, the longest first.
const FORM_SPELLINGS: [(&str, &str); 10] = [
    ("limitedliabilitypartnership", "llp"),
    ("limitedliabilitycompany", "llc"),
    ("publiclimitedcompany", "plc"),
    ("limitedpartnership", "lp"),
    ("aktiengesellschaft", "ag"),
    ("incorporated", "inc"),
    ("corporation", "corp"),
    ("company", "co"),
    ("limited", "ltd"),
    ("private", "pvt"),
];
/// Most words of a legal form, as in `S.A. de C.V.`
const FORM_WORDS_MAX: usize = 5;
/// A longer text is no name.
const WORDS_MAX: usize = 20;
/// Fewest consonants of a name that is still recognizable without one of them, and most that are compared.
const SKELETON_LETTERS: std::ops::RangeInclusive<usize> = 4..=16;

/// A name, split into the words that identify the organization and those of its legal form.
#[derive(Clone, Debug)]
pub struct OrganizationName {
    pub words: Vec<String>,
    pub legal_form: Vec<String>,
}

fn plain(text: &str) -> String {
    let [plain, _] = spellings(text);
    plain
}

fn keys_of(words: &[String]) -> impl Iterator<Item = String> + use<> {
    spellings(&words.concat()).into_iter().filter(|key| !key.is_empty())
}

impl OrganizationName {
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let text = match text.is_ascii() {
            true => text.to_owned(),
            false => UNSPACED_FORMS
                .split(' ')
                .fold(text.nfc().collect(), |text: String, form| text.replace(form, " ")),
        };
        let words = text
            .split(|c: char| !c.is_alphanumeric() && !is_combining_mark(c))
            .filter(|word| !word.is_empty());
        let mut words = Vec::from_iter(words.take(WORDS_MAX).map(str::to_owned));
        if words.len() > 1 && plain(&words[0]) == "the" {
            words.remove(0);
        }
        let mut is_first = true;
        words.retain(|word| {
            std::mem::take(&mut is_first) || !CONJUNCTIONS.contains(&plain(word).as_str())
        });
        let is_form = |words: &[String]| LEGAL_FORMS.contains(&plain(&words.concat()));
        // The last letters of `B.A.S.E.` are no legal form.
        let is_letter = |word: &String| word.chars().count() == 1;
        let mut end = words.len();
        while !words[..end].iter().all(is_letter)
            && let Some(start) = (end.saturating_sub(FORM_WORDS_MAX).max(1)..end)
                .find(|start| is_form(&words[*start..end]))
        {
            end = start;
        }
        let legal_form = words.split_off(end);
        Self { words, legal_form }
    }

    /// Its key, twice if it has an umlaut, which may also be written with an `e`.
    #[must_use]
    pub fn keys(&self) -> BTreeSet<String> {
        keys_of(&self.words).collect()
    }

    /// Its legal form, spelled the same way for an abbreviation and its long form. `& Co.` before another form is left out.
    fn form(&self) -> String {
        let form = plain(&self.legal_form.concat());
        let form =
            FORM_SPELLINGS.iter().fold(form, |form, (long, short)| form.replace(long, short));
        form.strip_prefix("co")
            .filter(|rest| LEGAL_FORMS.contains(*rest))
            .map_or_else(|| form.clone(), str::to_owned)
    }

    /// Its first word, its first two words, and all of them.
    fn beginnings(&self) -> BTreeSet<String> {
        let count = self.words.len();
        [1, 2, count]
            .into_iter()
            .map(|words| plain(&self.words[..words.min(count)].concat()))
            .collect()
    }

    /// Texts of which a misspelling of the name shares at least one, if at most one consonant is wrong.
    #[must_use]
    pub fn near_keys(&self) -> BTreeSet<String> {
        let mut keys = BTreeSet::new();
        for beginning in self.beginnings() {
            let mut letters = Vec::from_iter(beginning.chars().filter(|c| !"aeiouy".contains(*c)));
            letters.dedup();
            letters.truncate(*SKELETON_LETTERS.end());
            keys.insert(String::from_iter(&letters));
            if !SKELETON_LETTERS.contains(&letters.len()) {
                letters = beginning.chars().collect();
            }
            if SKELETON_LETTERS.contains(&letters.len()) {
                keys.extend(
                    (0..letters.len()).map(|at| {
                        String::from_iter(letters[..at].iter().chain(&letters[at + 1..]))
                    }),
                );
            }
        }
        keys.retain(|key| !key.is_empty());
        keys
    }

    /// How many typing errors lie between the two names, or between one and the beginning of the other, which counts as
    /// one more. `None` if they are not similar.
    #[must_use]
    pub fn distance(&self, other: &Self) -> Option<usize> {
        let against = |whole: &Self, longer: &Self| {
            let key = plain(&whole.words.concat());
            let allowed = match key.chars().count() {
                0..4 => 0,
                4..8 => 1,
                8..14 => 2,
                _ => 3,
            };
            let count = longer.words.len();
            let errors = (1..=count).map(|words| {
                (strsim::osa_distance(&key, &plain(&longer.words[..words].concat())), words)
            });
            errors
                .filter(|(errors, _)| *errors <= allowed)
                .map(|(errors, words)| errors + usize::from(words < count))
                .min()
        };
        against(self, other).into_iter().chain(against(other, self)).min()
    }
}

/// The keys of a name.
#[must_use]
pub fn keys(name: &str) -> BTreeSet<String> {
    OrganizationName::parse(name).keys()
}

/// Whether two names have the same key and the same legal form, or none.
#[must_use]
pub fn is_same_spelling(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(OrganizationName::parse);
    one.form() == other.form() && !one.keys().is_disjoint(&other.keys())
}

/// An answer without those of its parts that are one of these names. It is returned as it is if it has none of them.
#[must_use]
pub fn without_names<'a>(answer: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let names = Vec::from_iter(names);
    if names.is_empty() {
        return answer.to_owned();
    }
    let is_listed = |part: &str| names.iter().any(|name| is_same_spelling(name, part));
    if is_listed(answer) {
        return String::new();
    }
    let mut parts: Vec<String> = Vec::new();
    for piece in answer.split([',', ';', ':', '(', ')', '，', '：', '（', '）']) {
        // The comma in `Merck & Co., Inc.` separates nothing.
        match parts.last_mut().filter(|it| keys(&format!("{it} {piece}")) == keys(it)) {
            Some(name) => name.push_str(&format!(" {piece}")),
            None => parts.push(piece.to_owned()),
        }
    }
    let count = parts.len();
    parts.retain(|part| !is_listed(part));
    if parts.len() == count { answer.to_owned() } else { parts.join("; ") }
}

/// Whether each name has a legal form, and the two differ. `Merck KGaA` and `Merck & Co., Inc.` may be two companies.
#[must_use]
pub fn have_different_forms(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| OrganizationName::parse(name).form());
    !one.is_empty() && !other.is_empty() && one != other
}

/// The keys of a name, and those of its [`bare_name`], which it has in common with the same name in any other legal form.
///
/// A key keeps a form that precedes the name, and many that follow it. Stored keys cannot change, so the bare keys are added.
#[must_use]
pub fn keys_with_any_form(name: &str) -> BTreeSet<String> {
    &keys(name) | &keys(bare_name(name))
}

/// Words after a name that say which part of the organization is meant, as keys.
pub static QUALIFIERS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let countries = Country::all().flat_map(|it| [it.english, it.german]);
    DIVISIONS.split(' ').chain(countries).flat_map(keys).collect()
});

/// The keys of a name's beginnings. A single word counts only before a legal form or a qualifier, since `Delta Dental` is not
/// `Delta`.
fn beginning_keys(name: &str) -> BTreeSet<String> {
    let OrganizationName { words, legal_form } = OrganizationName::parse(name);
    let is_letter = |at: usize| words.get(at).is_some_and(|word| word.chars().count() == 1);
    let is_name = |count: &usize| match count {
        1 if words.len() == 1 => !legal_form.is_empty(),
        1 => (2..=words.len()).any(|end| QUALIFIERS.contains(&plain(&words[1..end].concat()))),
        _ => !(is_letter(count - 1) && is_letter(*count)),
    };
    (1..=words.len()).filter(is_name).flat_map(|count| keys(&words[..count].join(" "))).collect()
}

/// Divides a list at each `and` that has a legal form before or after it. `Marks and Spencer plc` and `GmbH & Co. KG` stay whole.
fn listed_names(text: &str) -> Vec<String> {
    let mut words = Vec::from_iter(text.split_whitespace());
    for at in 1..words.len().saturating_sub(1) {
        let [before, word, after] = [at - 1, at, at + 1].map(|at| plain(words[at]));
        let ends_name = LEGAL_FORMS.contains(&before) || KEPT_SUFFIXES.contains(&before);
        let begins_name = PREFIXES.contains(&after) && at + 2 < words.len();
        if (words[at] == "&" || CONJUNCTIONS.contains(&word.as_str()))
            && (begins_name || ends_name && !LEGAL_FORMS.contains(&after))
        {
            words[at] = ";";
        }
    }
    words.join(" ").split(';').map(str::to_owned).collect()
}

/// The keys of the organizations that a contractor's answer may mean. It can have several names, a division after a name, or
/// words such as `on behalf of` before it.
#[must_use]
pub fn declared_keys(answer: &str) -> BTreeSet<String> {
    let spaced = answer.replace([';', ':', '(', ')', '：', '（', '）'], " ; ");
    let spaced = format!(" {} ", Vec::from_iter(spaced.split_whitespace()).join(" "));
    let divided = SEPARATORS
        .split('|')
        .fold(spaced.to_lowercase(), |text, it| text.replace(&format!(" {it} "), " ; "));
    // A separator can also be part of a name.
    let listed = listed_names(&divided);
    let parts =
        spaced.split(';').chain(divided.split(';')).chain(listed.iter().map(String::as_str));
    let parts = BTreeSet::from_iter(parts);
    let mut all = keys_with_any_form(answer);
    for part in parts {
        all.extend(keys(part));
        for name in part.split(',').chain([part]) {
            all.extend(beginning_keys(name));
            let bare = bare_name(name);
            if bare != name.trim() {
                all.extend(keys(bare).into_iter().chain(beginning_keys(bare)));
            }
        }
    }
    all
}

/// What a contractor's device is told of an excluded key.
#[must_use]
pub fn exclusion_digest(salt: &str, key: &str) -> String {
    Hash::of(format!("{salt}{key}").as_bytes()).to_hex()[..16].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_means_an_organization_however_it_is_written() {
        for line in include_str!("organizations.tsv").lines() {
            let [name, answer, expected] = line.split('\t').collect::<Vec<_>>()[..] else {
                panic!("{line}")
            };
            assert_eq!(
                !keys(name).is_disjoint(&declared_keys(answer)),
                expected == "same",
                "{line}"
            );
        }
        assert!(keys(" - & ").is_empty());
    }

    #[test]
    fn an_exclusion_covers_a_name_with_any_legal_form_on_either_side() {
        let covers = |name, answer| !keys_with_any_form(name).is_disjoint(&declared_keys(answer));
        let names = [
            "Lumivert",
            "Lumivert SARL",
            "SARL Lumivert",
            "S.A.R.L. Lumivert",
            "N.V. Lumivert",
            "Lumivert, NV",
            "SAS Lumivert",
            "PT Lumivert",
            "PT Lumivert Tbk",
            "OOO «Lumivert»",
            "Lumivert BVBA",
            "Lumivert V.O.F.",
            "Lumivert Ltée",
            "Oy Lumivert Ab",
        ];
        for name in names {
            for answer in names {
                assert!(covers(name, answer), "{name} and {answer}");
            }
        }
        for answer in [
            "Otherco Ltd and Lumivert",
            "Otherco Ltd & SARL Lumivert",
            "Otherco and SARL Lumivert",
            "Lumivert GmbH & Co. KG und Otherco",
            "Marketing team of SARL Lumivert",
            "Lumivert d.o.o.",
            "Otherco (client: Lumivert)",
            "Otherco（客户：Lumivert）",
        ] {
            assert!(covers("Lumivert", answer), "{answer}");
        }
        assert!(
            !covers("Spencer", "Marks and Spencer plc") && !covers("Institute", "SAS Institute")
        );
        assert!(covers("Orv", "SARL Orv") && covers("NV Energy", "NV Energy, Inc."));
        for (name, answer) in [
            ("Turn", "Saturn"),
            ("NV Energy", "Energy Ltd"),
            ("SAS", "SARL"),
            ("Lumivert", "SARL Corvane"),
        ] {
            assert!(!covers(name, answer), "{name} and {answer}");
        }
    }

    #[test]
    fn an_exclusion_follows_the_shared_table_of_pairs() {
        let covers = |name, answer| !keys_with_any_form(name).is_disjoint(&declared_keys(answer));
        for line in include_str!("../../vocabulary/src/legal_forms.tsv").lines() {
            let [one, other, expected] = line.split('\t').collect::<Vec<_>>()[..] else {
                panic!("{line}")
            };
            assert_eq!([covers(one, other), covers(other, one)], [expected == "same"; 2], "{line}");
        }
    }

    #[test]
    fn every_form_of_the_table_is_left_out_of_a_bare_name() {
        for form in used_for(SUFFIX | AMBIGUOUS) {
            assert_eq!(bare_name(&format!("Lumivert {form}")), "Lumivert", "{form}");
        }
        for form in used_for(PREFIX | AMBIGUOUS) {
            assert_eq!(bare_name(&format!("{form} Lumivert")), "Lumivert", "{form}");
        }
        for name in ["", "SARL", "B.A.S.E.", "SNC-Lavalin", "lumivert.co", "NV Energy", "Me Too"] {
            assert_eq!(bare_name(name), name);
        }
    }

    /// The forms that release 0.1.3 (b1bc309) leaves out of keys, copied from its source.
    const RELEASED_FORMS: &str = "ab ag aisbl aktiengesellschaft aps as asa asbl bhd bv cic cie co company corp corporation eg ev gbr ggmbh gmbh \
        inc incorporated kft kg kgaa kk lda limited limitedliabilitycompany limitedliabilitypartnership limitedpartnership llc llp lp ltd ltda \
        mbh nv ohg oy oyj pbc plc pllc privatelimited pte pty publiclimitedcompany pvt sa sadecv sarl sas sdn se sl spa spzoo srl sro ug";

    #[test]
    fn keys_are_those_that_earlier_releases_stored() {
        let released = Vec::from_iter(RELEASED_FORMS.split(' '));
        assert_eq!(Vec::from_iter(LEGAL_FORMS.iter().map(String::as_str)), released);
        // Of a longer form that keys keep, such as `FZ-LLC`, they may still leave out the end.
        let single = used_for(u8::MAX).filter(|form| form.chars().all(|c| c.is_ascii_alphabetic()));
        for form in used_for(KEY).chain(single) {
            let is_left_out = released.contains(&plain(form).as_str());
            let key = if is_left_out { "acme".to_owned() } else { format!("acme{}", plain(form)) };
            assert_eq!(keys(&format!("Acme {form}.")), BTreeSet::from([key]), "{form}");
        }
        for form in
            "株式会社 有限会社 合同会社 股份有限公司 有限责任公司 有限公司 주식회사".split(' ')
        {
            assert_eq!(keys(&format!("Acme{form}")), keys("Acme"), "{form}");
        }
    }

    #[test]
    fn a_misspelled_name_is_near() {
        let is_near = |one, other| {
            let [one, other] = [one, other].map(OrganizationName::parse);
            !one.near_keys().is_disjoint(&other.near_keys()) && one.distance(&other).is_some()
        };
        for typed in [
            "Halverson Frieght",
            "Halvorsen Fright Limited",
            "Halvorsem",
            "Alvorsen Freight",
            "Halvorsen Freight Norway AS",
        ] {
            assert!(is_near(typed, "Halvorsen Freight Ltd"), "{typed}");
        }
        assert!(
            is_near("Akme Inc", "Acme") && is_near("Proctor and Gamble", "Procter & Gamble Co.")
        );
        assert!(!is_near("Corvane Freight", "Halvorsen Freight") && !is_near("ABB", "ABC"));
    }
}
