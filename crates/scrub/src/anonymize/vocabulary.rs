//! What a word of a name is, by the scanner's word lists.

use crate::detect::people::{Lexicon, class};
use crate::fold::folded;

/// Names that are also months, days or holidays.
#[rustfmt::skip]
const CALENDAR: [&str; 25] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september",
    "october", "november", "december", "jan", "mar", "jun", "dec", "monday", "tuesday",
    "wednesday", "thursday", "friday", "saturday", "sunday", "christmas", "easter",
];

/// Words of names that identify nobody, besides the lists' legal forms and institutions.
#[rustfmt::skip]
const FILLERS: [&str; 17] = [
    "the", "and", "of", "for", "und", "et", "jr", "sr", "ii", "iii", "iv", "phd", "esq", "sohne",
    "soehne", "project", "projekt",
];

/// Authorities, standards and tools that work refers to without being about them.
#[rustfmt::skip]
const PUBLIC: [&str; 62] = [
    "adobe", "android", "apache", "api", "asc", "aws", "azure", "calibri", "cambria", "ceo", "cfo",
    "chrome", "congress", "crm", "csv", "docker", "ebit", "ebitda", "ecb", "erp", "eu",
    "europeanunion", "excel", "fasb", "fda", "federalreserve", "gaap", "gdpr", "git", "github",
    "hipaa", "hmrc", "html", "ifrs", "internalrevenueservice", "irs", "iso", "java", "javascript",
    "json", "kpi", "kubernetes", "libreoffice", "linux", "microsoftexcel", "microsoftoffice",
    "microsoftword", "mysql", "openoffice", "pdf", "postgresql", "powerpoint", "python", "roi",
    "sec", "securitiesandexchangecommission", "sql", "un", "usd", "vat", "windows", "xml",
];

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
pub(super) struct Vocabulary<'l>(pub(super) &'l Lexicon);

impl Vocabulary<'_> {
    pub(super) fn word(self, word: &str) -> Word {
        let (classes, key) = (self.0.classes(word), folded(word));
        let is_particle = classes & class::PARTICLE != 0 && !word.starts_with(char::is_uppercase);
        let is_short = word.is_ascii() && key.len() <= 2;
        if classes & (class::LEGAL | class::INSTITUTION) != 0
            || is_particle
            || FILLERS.contains(&key.as_str())
        {
            Word::Filler
        } else if classes & (class::COMMON | class::TITLE | class::NATION | class::STREET) != 0
            || self.0.classes(&key) & class::COMMON != 0
            || is_short
            || is_calendar(word)
            || is_public(word)
            || !word.contains(char::is_alphabetic)
        {
            Word::Common
        } else if classes == 0 {
            Word::Unknown
        } else {
            Word::Listed
        }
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
            || self.0.of(value) & class::COMMON != 0
    }
}

pub(super) fn is_calendar(word: &str) -> bool {
    CALENDAR.iter().any(|known| word.eq_ignore_ascii_case(known))
}

/// The English name of a month, counted from 1.
pub(super) fn month(number: u32) -> &'static str {
    CALENDAR[(number as usize).clamp(1, 12) - 1]
}

pub(super) fn is_public(name: &str) -> bool {
    // An amount's unit may have a prefix, as in `MNOK` and `kEUR`.
    let unit = name.strip_prefix(['k', 'K', 'M', 'T', 'B']).filter(|unit| unit.len() == 3);
    CURRENCIES.contains(&unit.unwrap_or(name)) || PUBLIC.contains(&folded(name).as_str())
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
