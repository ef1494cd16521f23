//! From findings to the rows of a plan: what each value is, and which values are forms of another.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};
use std::net::IpAddr;

use super::forms::{self, Form, Pattern, split};
use super::guard::Guard;
use super::plan::{Action, EntityKind, Row};
use super::stand_in;
use super::vocabulary::{self, Vocabulary, Word, capitalized, is_upper};
use crate::detect::deny_list::name_words;
use crate::finding::{Category, Finding, Severity};
use crate::fold::{self, Spelling, folded};
use crate::rules::Notice;

pub(super) const ORDINARY_WORD: &str = "Also an ordinary word";

/// Rules whose findings say something about a person, and identify nobody.
const DESCRIPTIVE: [&str; 7] =
    ["age", "age-shape", "date", "nationality", "post-code", "post-code-form", "post-code-shape"];

/// Values that were seen, before they are merged into rows.
pub(super) struct Entities<'l> {
    vocabulary: Vocabulary<'l>,
    /// By kind and value.
    seen: BTreeMap<(EntityKind, String), Sighting>,
}

#[derive(Clone, Copy)]
struct Sighting {
    count: u64,
    is_listed: bool,
    /// Why it is kept unless the user decides otherwise.
    keep: Option<&'static str>,
}

impl<'l> Entities<'l> {
    pub(super) const fn new(vocabulary: Vocabulary<'l>) -> Self {
        Self { vocabulary, seen: BTreeMap::new() }
    }

    fn see(
        &mut self,
        kind: EntityKind,
        value: &str,
        keep: Option<&'static str>,
    ) -> Option<&mut Sighting> {
        Row::new(kind, value).check().ok()?;
        let new = Sighting { count: 0, is_listed: false, keep };
        let sighting = self.seen.entry((kind, value.to_owned())).or_insert(new);
        sighting.count += 1;
        sighting.keep = sighting.keep.and(keep);
        Some(sighting)
    }

    pub(super) fn add_finding(&mut self, finding: &Finding, value: &str) {
        let value = value.trim();
        let rule = finding.rule.split_once('.').map_or("", |(_, name)| name);
        let is_guess = finding.severity == Severity::Low;
        let (kind, keep) = match finding.category {
            _ if finding.rule == Notice::GitIdentity.id() => return self.add_identity(value),
            _ if finding.rule == stand_in::RULE || DESCRIPTIVE.contains(&rule) => return,
            Category::Secret => (EntityKind::Secret, None),
            Category::PersonalData => match rule {
                "name" | "person" => return self.add_name(EntityKind::Person, value),
                "organisation" | "organization" => {
                    return self.add_name(EntityKind::Organization, value);
                }
                "place" => (EntityKind::Place, Some("A place alone rarely identifies anyone")),
                "email-reserved" | "swift" => return,
                "url" => return self.add_url(value),
                "number" => (EntityKind::Identifier, Some("May be an amount")),
                _ if rule.contains("email") => {
                    return self.add_email(&crate::read::escapes::unescaped(value));
                }
                _ if rule.contains("phone") => {
                    let is_dialled = value.contains(['(', '+'])
                        || value.starts_with('0')
                        || value.matches(['-', '.']).count() == 2;
                    (EntityKind::Phone, (is_guess && !is_dialled).then_some("May be an amount"))
                }
                _ if rule.contains("address") && !rule.contains("mac") => {
                    (EntityKind::Address, None)
                }
                _ if rule.ends_with("birth-date") => (EntityKind::BirthDate, None),
                _ => {
                    let is_private = matches!(value.parse(), Ok(IpAddr::V4(it)) if it.is_private() || it.is_documentation());
                    (EntityKind::Identifier, is_private.then_some("A private network address"))
                }
            },
            _ => return,
        };
        self.see(kind, value, keep);
    }

    /// Adds a term of the deny-list. Call it after the findings, which may tell that it is a person.
    pub(super) fn add_term(&mut self, term: &str) {
        let words = split(term);
        let is_person = |words: Vec<&str>| {
            let is_name = |word: &&str| self.vocabulary.word(word) != Word::Filler;
            let (given, surname) = (words[0], words[words.len() - 1]);
            words.iter().all(is_name)
                && (self.vocabulary.is_given_name(given)
                    || self.vocabulary.is_surname(surname)
                        && self.vocabulary.word(surname) != Word::Common
                    || self.seen.contains_key(&(EntityKind::Person, term.to_owned())))
        };
        let kind = match term {
            _ if term.contains('@') && words.len() > 2 => EntityKind::Email,
            _ if is_host(term) => EntityKind::Domain,
            _ if !term.contains(char::is_alphabetic) => EntityKind::Identifier,
            _ if name_words(term).is_some_and(is_person) => EntityKind::Person,
            _ if words.len() <= 6 && !term.contains(char::is_numeric) => EntityKind::Organization,
            _ => EntityKind::Term,
        };
        if let Some(sighting) = self.see(kind, term, None) {
            sighting.is_listed = true;
        }
    }

    /// A git author: `Name <address>`, or either of them.
    fn add_identity(&mut self, identity: &str) {
        let (name, address) = identity.split_once('<').unwrap_or((identity, ""));
        for part in [name.trim(), address.trim_end_matches('>')] {
            if part.contains('@') {
                self.add_email(part);
            } else if !vocabulary::is_role(part) && !part.ends_with("[bot]") {
                self.add_name(EntityKind::Person, part);
            }
        }
    }

    fn add_name(&mut self, kind: EntityKind, value: &str) {
        let value =
            ["'s", "’s"].iter().fold(value, |value, end| value.strip_suffix(end).unwrap_or(value));
        let mut words = fold::words(value);
        let is_titled = words.len() > 1 && fold::is_title(&value[words[0].clone()]);
        while words.len() > 1 && {
            let first = &value[words[0].clone()];
            let is_greeting = ["Hi", "Hello", "Hey", "Hallo", "Thanks"].contains(&first);
            kind == EntityKind::Person && (fold::is_title(first) || is_greeting)
                || first.eq_ignore_ascii_case("the")
        } {
            words.remove(0);
        }
        let (Some(first), Some(last)) = (words.first(), words.last()) else { return };
        let name = value[first.start..last.end].split_whitespace().collect::<Vec<_>>().join(" ");
        let name = match name.split_once(", ") {
            Some((surname, given))
                if kind == EntityKind::Person && self.vocabulary.word(given) != Word::Filler =>
            {
                format!("{given} {surname}")
            }
            _ => name,
        };
        let is_prose = words.len() > 4
            || words
                .windows(2)
                .any(|two| two[0].len() > 3 && value[two[0].end..].starts_with(". "));
        if kind == EntityKind::Person && is_prose {
            self.see(kind, &name, Some("Probably no name"));
            return;
        }
        let is_listed_name = (self.vocabulary.is_given_name(&name)
            || self.vocabulary.is_surname(&name))
            && !vocabulary::is_calendar(&name);
        let is_ordinary = words.len() == 1
            && matches!(self.vocabulary.word(&name), Word::Filler | Word::Common)
            && !(kind == EntityKind::Person && (is_titled || is_listed_name));
        let keep = match vocabulary::is_public(&name) {
            true => Some("A public body, standard or tool"),
            false => is_ordinary.then_some(ORDINARY_WORD),
        };
        self.see(kind, &name, keep);
    }

    /// An address also names its domain, and often a company and a person.
    fn add_email(&mut self, address: &str) {
        let Some((mailbox, host)) = address.rsplit_once('@') else {
            // It was found inside base64 or hexadecimal text.
            self.see(EntityKind::Secret, address, None);
            return;
        };
        self.see(EntityKind::Email, &address.to_lowercase(), None);
        let is_name = |word: &&str| {
            word.len() > 2
                && word.chars().all(char::is_alphabetic)
                && !vocabulary::is_role(word)
                && matches!(self.vocabulary.word(word), Word::Listed | Word::Unknown)
        };
        let parts = split(mailbox);
        let names: Vec<String> = parts.iter().copied().filter(is_name).map(capitalized).collect();
        let host = host.to_lowercase();
        let (domain, label) = vocabulary::registered(&host);
        let company = split(label).first().copied().filter(is_name).map(capitalized);
        if (2..=3).contains(&parts.len()) && !names.is_empty() {
            self.see(EntityKind::Person, &names.join(" "), None);
        }
        if is_host(&host)
            && !vocabulary::is_mail_provider(&host)
            && !stand_in::is_reserved_host(&host)
        {
            self.see(EntityKind::Domain, domain, None);
            if let Some(company) = company.filter(|company| company.len() > 3) {
                self.see(EntityKind::Organization, &company, None);
            }
        }
    }

    fn add_url(&mut self, url: &str) {
        let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
        let host = rest.split(['/', ':', '?', '#']).next().unwrap_or_default().to_lowercase();
        if is_host(&host) && !stand_in::is_reserved_host(&host) {
            let (domain, _) = vocabulary::registered(&host);
            self.see(EntityKind::Domain, domain, Some("A web site that the work refers to"));
        }
    }

    /// One row for each entity that `known` does not cover. Full names come first, and cover their shorter forms.
    pub(super) fn rows(self, known: &[Row]) -> Vec<Row> {
        let Self { vocabulary, seen } = self;
        let mut covered: HashSet<String> = HashSet::new();
        let mut add = |row: &Row, is_listed: bool| {
            let mut forms = forms::of(row, is_listed, vocabulary);
            forms.retain(|it| it.is_whole || !it.guard.is_weak() && it.guard != Guard::Titled);
            let is_value =
                |form: &&Form| form.is_whole || matches!(form.pattern, Pattern::Number(..));
            let keys = |form: &Form| spellings(row.kind, &form.pattern);
            let is_new =
                forms.iter().filter(is_value).all(|form| !covered.contains(&keys(form)[0]));
            if is_new {
                covered.extend(forms.iter().flat_map(keys));
            }
            is_new
        };
        for row in known {
            // The short forms of a kept name are kept with it.
            add(&Row { action: Action::Redact, ..row.clone() }, false);
        }
        let mut seen: Vec<_> = seen.into_iter().collect();
        seen.sort_by_cached_key(|((kind, value), it)| {
            let full_words = split(value).iter().filter(|word| word.chars().count() > 1).count();
            let is_odd_case = is_upper(value) || !value.starts_with(char::is_uppercase);
            // `Müller` covers `Mueller`, but not the other way round.
            (
                !it.is_listed,
                it.keep.is_some(),
                Reverse(full_words),
                is_odd_case,
                value.is_ascii(),
                Reverse(it.count),
                *kind,
            )
        });
        let mut rows = Vec::new();
        for ((kind, value), sighting) in seen {
            let mut row = Row::new(kind, value);
            if let Some(reason) = sighting.keep {
                (row.action, row.reason) = (Action::Keep, reason.to_owned());
            }
            if add(&row, sighting.is_listed) {
                rows.push(row);
            }
        }
        rows.sort_by_cached_key(|row| (row.kind, folded(&row.value)));
        rows
    }
}

/// The keys under which a form counts as planned, its plain spelling first.
fn spellings(kind: EntityKind, pattern: &Pattern) -> Vec<String> {
    match pattern {
        Pattern::Exact(text, _) if kind == EntityKind::Secret => vec![format!("={text}")],
        Pattern::Exact(text, _) => vec![format!("={}", text.to_lowercase())],
        _ => [Spelling::Plain, Spelling::Expanded].map(|it| pattern.key(it).0).to_vec(),
    }
}

fn is_host(text: &str) -> bool {
    let is_label =
        |label: &str| !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || c == '-');
    let top = text.rsplit_once('.').map_or("", |(_, top)| top);
    top.len() >= 2 && top.chars().all(char::is_lowercase) && text.split('.').all(is_label)
}
