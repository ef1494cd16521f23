//! What a word of a name is, by the scanner's word lists.

use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use attestry_vocabulary::legal_forms::{EVIDENCE, SUFFIX, used_for};

use super::forms::split;
use crate::detect::legal_forms::without_legal_form;
use crate::detect::people::{Lexicon, class};
use crate::english;
use crate::fold::folded;

/// Names that are also months, days or holidays.
#[rustfmt::skip]
const CALENDAR: [&str; 25] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september",
    "october", "november", "december", "jan", "mar", "jun", "dec", "monday", "tuesday",
    "wednesday", "thursday", "friday", "saturday", "sunday", "christmas", "easter",
];

/// Words of names that identify nobody, besides legal forms and institutions.
#[rustfmt::skip]
const FILLERS: [&str; 18] = [
    "the", "and", "of", "for", "und", "et", "jr", "sr", "ii", "iii", "iv", "phd", "esq", "sohne",
    "soehne", "operative", "project", "projekt",
];

/// Words that say what kind of organization one is, as a legal form does.
#[rustfmt::skip]
pub(super) const INSTITUTIONS: &str = "Academy Alliance Association Bank Church Clinic College Consortium Cooperative Council Federation \
    Foundation Hospital Institute Laboratories Museum School Society Trust University Associates Partners Holdings Group Technologies \
    Universität Hochschule Stiftung Verein Université Fondation Universidad Fundación Asociación Associação Associazione Università Universiteit Stichting Vereniging \
    Fondazione Fundação Fundacja Stowarzyszenie Stiftelsen Föreningen Foreningen";

static FORMS: LazyLock<HashSet<String>> = LazyLock::new(|| {
    used_for(EVIDENCE)
        .chain(INSTITUTIONS.split_whitespace())
        .chain(FILLERS)
        .chain(["company"])
        .map(folded)
        .collect()
});

/// Folded, and whether it is only a vendor.
static PUBLIC: LazyLock<HashMap<String, bool>> = LazyLock::new(|| {
    let names = include_str!("public.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
        .flat_map(|line| line.split(','));
    names
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .map(|name| (folded(name), name.starts_with('?')))
        .collect()
});

#[rustfmt::skip]
const CURRENCIES: [&str; 24] = [
    "AED", "AUD", "BRL", "CAD", "CHF", "CNY", "CZK", "DKK", "EUR", "GBP", "HKD", "HUF", "ILS", "INR",
    "JPY", "KRW", "MXN", "NOK", "NZD", "PLN", "SEK", "SGD", "USD", "ZAR",
];

/// Mailbox and account names that belong to nobody in particular.
#[rustfmt::skip]
const ROLES: [&str; 30] = [
    "accounts", "admin", "administrator", "billing", "bot", "contact", "dev", "finance", "git",
    "hello", "help", "hr", "info", "jobs", "legal", "mail", "no", "noreply", "office", "orders",
    "postmaster", "press", "reply", "root", "sales", "service", "support", "team", "test", "user",
];

/// Passwords that are also names of programs and accounts.
#[rustfmt::skip]
const DEFAULT_PASSWORDS: [&str; 14] = [
    "admin", "changeme", "docker", "elastic", "grafana", "guest", "minioadmin", "mongodb", "mysql",
    "oracle", "password", "postgres", "rabbitmq", "secret",
];

/// Mail providers, whose domains identify nobody.
#[rustfmt::skip]
const MAIL_PROVIDERS: [&str; 18] = [
    "aol", "fastmail", "github", "gmail", "gmx", "googlemail", "hotmail", "icloud", "live", "mail",
    "me", "msn", "outlook", "proton", "protonmail", "web", "yahoo", "yandex",
];

/// How much a word says about who is meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Word {
    /// A legal form, particle or conjunction.
    Filler,
    /// An ordinary word, which may be a name too.
    Common,
    /// A listed given name, surname or place.
    Listed,
    /// In no list, so probably a rare name.
    Unknown,
}

#[derive(Clone, Copy)]
pub(crate) struct Vocabulary<'l>(pub(crate) &'l Lexicon);

impl Vocabulary<'_> {
    pub(super) fn word(self, word: &str) -> Word {
        let (classes, key) = (self.0.classes(word), folded(word));
        let is_short = word.is_ascii() && key.len() <= 2;
        if is_form(word) || self.is_particle(word) {
            Word::Filler
        } else if classes & (class::COMMON | class::TITLE | class::NATION | class::STREET) != 0
            || self.0.classes(&key) & class::COMMON != 0
            || is_short
            || is_calendar(word)
            || is_public(word)
            || !word.contains(char::is_alphabetic)
            || classes & (class::GIVEN | class::SURNAME) == 0 && english::is_word(word)
            || classes & (class::LEGAL | class::INSTITUTION) != 0
        {
            Word::Common
        } else if classes == 0 {
            Word::Unknown
        } else {
            Word::Listed
        }
    }

    pub(super) fn is_particle(self, word: &str) -> bool {
        self.0.of(word) & class::PARTICLE != 0 && !word.starts_with(char::is_uppercase)
    }

    /// Whether it is among the few thousand words that every text uses.
    pub(super) fn is_common(self, word: &str) -> bool {
        self.0.of(word) & class::COMMON != 0
    }

    /// Whether no list has it, as is usual for the names of companies and products.
    pub(super) fn is_rare(self, word: &str) -> bool {
        self.word(word) == Word::Unknown
    }

    /// Whether it is a listed name, or no ordinary word.
    pub(super) fn may_be_name(self, word: &str) -> bool {
        let is_listed = self.0.classes(word) & (class::GIVEN | class::SURNAME) != 0;
        is_listed || matches!(self.word(word), Word::Listed | Word::Unknown)
    }

    pub(super) fn is_place(self, word: &str) -> bool {
        self.0.of(word) & class::PLACE != 0
    }

    pub(super) fn is_given_name(self, word: &str) -> bool {
        self.0.classes(word) & class::GIVEN != 0
    }

    pub(super) fn is_surname(self, word: &str) -> bool {
        self.0.classes(word) & class::SURNAME != 0
    }

    pub(super) fn is_street(self, word: &str) -> bool {
        self.0.of(word) & class::STREET != 0
    }

    /// Whether a word is a place and nobody's name.
    pub(super) fn is_only_a_place(self, word: &str) -> bool {
        self.0.of(word) & (class::PLACE | class::GIVEN | class::SURNAME) == class::PLACE
    }

    /// Whether a password or user name is a word that documents and code use otherwise.
    pub(super) fn is_ordinary(self, value: &str) -> bool {
        let lower = value.to_lowercase();
        DEFAULT_PASSWORDS.contains(&lower.as_str())
            || is_role(&lower)
            || self.is_common(value)
            || english::is_word(value)
    }
}

pub(super) fn is_calendar(word: &str) -> bool {
    let is_short =
        |known: &str| known.get(..word.len()).is_some_and(|start| word.eq_ignore_ascii_case(start));
    CALENDAR
        .iter()
        .any(|known| word.eq_ignore_ascii_case(known) || word.len() == 3 && is_short(known))
}

/// The English name of a month, counted from 1.
pub(super) fn month(number: u32) -> &'static str {
    CALENDAR[(number as usize).clamp(1, 12) - 1]
}

pub(super) fn is_public(name: &str) -> bool {
    // An amount's unit may have a prefix, as in `MNOK` and `kEUR`.
    let unit = name.strip_prefix(['k', 'K', 'M', 'T', 'B']).filter(|unit| unit.len() == 3);
    CURRENCIES.contains(&unit.unwrap_or(name)) || PUBLIC.contains_key(&folded(name))
}

/// Whether a public name is that of a company, which can be a party too.
pub(super) fn is_vendor(name: &str) -> bool {
    PUBLIC.get(&folded(name)) == Some(&true)
}

/// Whether a word is a legal form, a kind of institution or a conjunction. These stay in a stand-in.
pub(super) fn is_form(word: &str) -> bool {
    FORMS.contains(&folded(word))
}

pub(super) fn is_institution(word: &str) -> bool {
    INSTITUTIONS
        .split_whitespace()
        .chain(["Centre", "Center"])
        .any(|known| known.eq_ignore_ascii_case(word))
}

/// Whether a word names a kind of document, as in the heading `Satzung Zyx e.V.`
pub(super) fn is_document_title(word: &str) -> bool {
    const TITLES: &str = "bylaws minutes satzung protokoll rechnung angebot jahresbericht statuts facture devis \
        estatuto estatutos factura fatura acta ata statuto verbale fattura statuten notulen factuur jaarverslag \
        reglement regulamento reglamento regolamento";
    let word = folded(word);
    word.len() > "ordnung".len() && word.ends_with("ordnung")
        || TITLES.split_whitespace().any(|title| title == word)
}

/// The words of a name without its legal form, kind of institution and conjunctions.
pub(super) fn core(name: &str) -> Vec<&str> {
    let mut words = split(without_legal_form(name));
    words.retain(|word| !is_form(word));
    words
}

/// Whether a name ends in a legal form, or has a word such as `University`.
pub(super) fn has_form(name: &str) -> bool {
    let last = name.split_whitespace().next_back().unwrap_or_default().trim_end_matches('.');
    used_for(SUFFIX).any(|form| form == last) || split(name).into_iter().any(is_institution)
}

pub(super) fn is_host(text: &str) -> bool {
    let is_label =
        |label: &str| !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || c == '-');
    let top = text.rsplit_once('.').map_or("", |(_, top)| top);
    top.len() >= 2 && top.chars().all(char::is_lowercase) && text.split('.').all(is_label)
}

pub(super) fn is_role(word: &str) -> bool {
    ROLES.iter().any(|known| word.eq_ignore_ascii_case(known))
}

/// The domain that a host was registered under, and its first label: `a.acme.co.uk` gives `acme.co.uk` and `acme`.
pub(super) fn registered(host: &str) -> (&str, &str) {
    let labels: Vec<&str> = host.rsplit('.').collect();
    let has_second_level = labels.len() > 2
        && labels[0].len() == 2
        && ["ac", "co", "com", "edu", "gov", "net", "org"].contains(&labels[1]);
    let count = labels.len().min(if has_second_level { 3 } else { 2 });
    let length = labels[..count].iter().map(|label| label.len() + 1).sum::<usize>() - 1;
    (&host[host.len() - length..], labels[count - 1])
}

pub(super) fn is_mail_provider(host: &str) -> bool {
    MAIL_PROVIDERS.iter().any(|known| registered(host).1.eq_ignore_ascii_case(known))
}

/// A word with a capital first letter and small others.
pub(super) fn capitalized(word: &str) -> String {
    let mut letters = word.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters.flat_map(char::to_lowercase)).collect()
}

/// Whether a word has two or more letters, all of them capitals.
pub(super) fn is_upper(word: &str) -> bool {
    !word.contains(char::is_lowercase) && word.chars().filter(|c| c.is_uppercase()).count() > 1
}

/// `with` in the case of `source`, which is an occurrence of `value`.
pub(super) fn cased(source: &str, value: &str, with: &str) -> String {
    let is_lower = |word: &str| !word.contains(char::is_uppercase);
    if source == value || !source.contains(|c: char| c.is_lowercase() || c.is_uppercase()) {
        with.to_owned()
    } else if is_lower(source) {
        with.to_lowercase()
    } else if is_upper(source) {
        with.to_uppercase()
    } else if is_upper(with) && (value.is_empty() || is_upper(value))
        || is_lower(value) && is_lower(with)
    {
        capitalized(with)
    } else {
        with.to_owned()
    }
}
