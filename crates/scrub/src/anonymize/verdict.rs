//! Whether the evidence for a name is strong enough to replace it.

use std::collections::{BTreeMap, HashSet};

use super::evidence::{Mention, Seen, sign};
use super::forms::split;
use super::group::Group;
use super::plan::EntityKind;
use super::vocabulary::{self, Vocabulary, core, is_upper};
use crate::detect::deny_list::{Role, name_words};
use crate::detect::generic::is_generic;
use crate::english;
use crate::fold::folded;
use crate::recognize::Label;

/// Words that make a name that of a public body.
#[rustfmt::skip]
const AUTHORITIES: [&str; 16] = [
    "agency", "authority", "bureau", "city", "commission", "council", "county", "court", "department", "federal", "government", "ministry",
    "national", "office", "police", "state",
];

/// More names like `A. Zyx` than this make a list of references.
const CITED_FROM: usize = 12;

fn is_cited(name: &str) -> bool {
    name.chars().nth(1) == Some('.')
}

/// In the order in which a plan lists them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    Party,
    Suggested(Reason),
    Stays(Reason),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    Person,
    Organization,
    Ordinary,
    Public,
    Place,
    Cited,
    Login,
}

impl Reason {
    pub(super) const fn text(self) -> &'static str {
        match self {
            Self::Person => Group::Person.reason(),
            Self::Organization => Group::Name.reason(),
            Self::Ordinary => "Ordinary words or an abbreviation",
            Self::Public => "A public body, standard or tool",
            Self::Place => "A place in general use",
            Self::Cited => "The author of a cited work",
            Self::Login => "A standard account of a server",
        }
    }
}

/// Whether a row is kept for one of these reasons, and so without anyone's decision.
pub(super) fn is_default(reason: &str) -> bool {
    [Reason::Ordinary, Reason::Public, Reason::Place, Reason::Cited, Reason::Login]
        .iter()
        .any(|it| it.text() == reason)
}

pub(super) struct Judge<'s> {
    pub(super) seen: &'s Seen,
    pub(super) vocabulary: Vocabulary<'s>,
    terms: Vec<(&'s str, Option<Role>)>,
    listed: HashSet<String>,
    /// Folded names of files, folders and packages.
    own: HashSet<String>,
    /// The first labels of domains that have mailboxes.
    mail_domains: HashSet<String>,
    /// Whether the model found several people by their given names alone.
    uses_given_names: bool,
    /// Whether many people go by an initial and a surname, as in a list of references.
    cites: bool,
}

impl<'s> Judge<'s> {
    pub(super) fn new(
        seen: &'s Seen,
        vocabulary: Vocabulary<'s>,
        terms: Vec<(&'s str, Option<Role>)>,
        files: &[String],
    ) -> Self {
        let label = |domain: &str| folded(vocabulary::registered(domain).1);
        let mail_domains = seen
            .values
            .keys()
            .filter(|(kind, _)| *kind == EntityKind::Domain)
            .map(|(_, it)| label(it))
            .collect();
        let parts =
            files.iter().flat_map(|path| path.split('/')).filter_map(|name| name.split('.').next());
        let packages = seen
            .packages
            .iter()
            .flat_map(|name| [name.as_str(), name.rsplit('/').next().unwrap_or(name)]);
        let is_given_alone = |(name, mention): &(&String, &Mention)| {
            mention.has(sign::MODEL)
                && mention.label() == Label::Person
                && vocabulary.is_given_name(name)
                && !english::is_word(name)
        };
        Self {
            seen,
            vocabulary,
            listed: terms.iter().map(|(term, _)| folded(term)).collect(),
            terms,
            own: parts.chain(packages).map(folded).collect(),
            mail_domains,
            cites: seen
                .names
                .iter()
                .filter(|(name, it)| it.label() == Label::Person && is_cited(name))
                .nth(CITED_FROM)
                .is_some(),
            uses_given_names: seen.names.iter().filter(is_given_alone).nth(1).is_some(),
        }
    }

    /// Whether a package or a repository is the one that the files make up.
    pub(super) fn is_own(&self, name: &str) -> bool {
        self.own.contains(&folded(name))
    }

    pub(super) fn is_listed(&self, name: &str) -> bool {
        self.listed.contains(&folded(name))
    }

    /// Every name that was seen or is on the deny list.
    pub(super) fn names(&self) -> Vec<(String, EntityKind, Verdict, Mention)> {
        let mut names: BTreeMap<String, Mention> = BTreeMap::new();
        for (name, mention) in &self.seen.names {
            let name = match name.split_once(", ") {
                Some((surname, given))
                    if mention.label() == Label::Person && !vocabulary::is_form(given) =>
                {
                    format!("{given} {surname}")
                }
                _ => name.clone(),
            };
            names.entry(name).or_default().add(*mention);
        }
        // A mailbox or a title may give only one half of a name.
        for (given, surname) in &self.seen.pairs {
            let is_known = |half: &String| {
                names.get(half).is_some_and(|it| {
                    it.label() == Label::Person && it.has(sign::MAILBOX | sign::DECLARED)
                })
            };
            let is_mailbox = |one: &String, other: &String| {
                self.seen.mailbox_pairs.contains(&(one.clone(), other.clone()))
            };
            if is_known(surname)
                || is_known(given) && self.vocabulary.is_given_name(given)
                || is_mailbox(given, surname)
                || is_mailbox(surname, given)
            {
                names
                    .entry(format!("{given} {surname}"))
                    .or_default()
                    .add(Mention::of(Label::Person, sign::DECLARED));
            }
        }
        for name in self.domain_names() {
            names.entry(name).or_default().add(Mention::of(Label::Organization, sign::DECLARED));
        }
        let listed = self.terms.iter().map(|(term, role)| {
            let mention = Mention::of(Label::Organization, sign::LISTED);
            ((*term).to_owned(), self.kind_of_term(term, *role), Verdict::Party, mention)
        });
        let judged =
            names.into_iter().filter(|(name, _)| !core(name).is_empty()).map(|(name, mention)| {
                let (kind, verdict) = match mention.label() {
                    Label::Person => (EntityKind::Person, self.person(&name, mention)),
                    Label::Organization => {
                        (EntityKind::Organization, self.organization(&name, mention))
                    }
                    Label::Place
                        if self.is_mail_domain(&name)
                            || mention.has(sign::DEFINED | sign::MAILBOX) =>
                    {
                        (EntityKind::Organization, Verdict::Party)
                    }
                    Label::Place if mention.has(sign::CUE) && self.vocabulary.is_rare(&name) => {
                        (EntityKind::Organization, self.organization(&name, mention))
                    }
                    _ if split(&name).iter().any(|word| self.vocabulary.is_place(word)) => {
                        (EntityKind::Place, Verdict::Stays(Reason::Place))
                    }
                    _ => (EntityKind::Place, Verdict::Stays(Reason::Ordinary)),
                };
                let verdict = match kind {
                    _ if verdict != Verdict::Party || !self.would_edit_data(&name, mention) => {
                        verdict
                    }
                    EntityKind::Person => Verdict::Suggested(Reason::Person),
                    _ => Verdict::Suggested(Reason::Organization),
                };
                (name, kind, verdict, mention)
            });
        listed.chain(judged).collect()
    }

    /// Whether a name is only a guess, and it or one of its words is a value of the files' data.
    fn would_edit_data(&self, name: &str, mention: Mention) -> bool {
        let is_value = |text: &str| self.seen.data.contains(&folded(text));
        !mention.has(sign::LEGAL_FORM | sign::DECLARED | sign::DEFINED | sign::MAILBOX)
            && !self.is_mail_domain(name)
            && (mention.has(sign::DATA)
                || is_value(name)
                || core(name).into_iter().any(|word| {
                    word.len() > 2 && !self.vocabulary.is_common(word) && is_value(word)
                }))
    }

    /// `Acme Freight` for mail to `acmefreight.com`, where the files use one of the two words as a name.
    fn domain_names(&self) -> Vec<String> {
        let words = self.seen.names.keys().flat_map(|name| split(name));
        let words: HashSet<String> =
            words.chain(self.seen.rare.keys().map(String::as_str)).map(folded).collect();
        let is_part =
            |part: &str| part.len() > 2 && (words.contains(part) || english::is_word(part));
        let spaced = |label: &String| {
            let halves = (0..label.len()).filter_map(|at| label.split_at_checked(at));
            let (first, second) = halves
                .filter(|(first, second)| is_part(first) && is_part(second))
                .find(|(first, second)| words.contains(*first) || words.contains(*second))?;
            let first = vocabulary::capitalized(first);
            (!english::is_word(label) && !self.vocabulary.is_given_name(&first))
                .then(|| format!("{first} {}", vocabulary::capitalized(second)))
        };
        self.mail_domains.iter().filter_map(spaced).collect()
    }

    /// Whether a listed term is a person's name.
    pub(super) fn is_person(&self, term: &str) -> bool {
        let mut own = self.terms.iter().filter(|(listed, _)| *listed == term);
        own.any(|(term, role)| self.kind_of_term(term, *role) == EntityKind::Person)
    }

    /// The client, if a listed term is a ticker symbol or a domain and only one client is listed.
    pub(super) fn owner_of(&self, term: &str) -> Option<String> {
        let of = |role| self.terms.iter().filter(move |it| it.1 == Some(role)).map(|it| it.0);
        let clients = Vec::from_iter(of(Role::Client));
        (clients.len() == 1 && of(Role::Marks).any(|it| it == term)).then(|| clients[0].to_owned())
    }

    fn kind_of_term(&self, term: &str, role: Option<Role>) -> EntityKind {
        let words = split(term);
        let is_person = |words: Vec<&str>| {
            let (given, surname) = (words[0], words[words.len() - 1]);
            let is_seen = [term, surname].iter().any(|name| {
                self.seen.names.get(*name).is_some_and(|it| it.label() == Label::Person)
            }) && !words.iter().all(|word| english::is_word(word));
            !words.iter().any(|word| {
                vocabulary::is_form(word)
                    || vocabulary::is_public(word) && !self.vocabulary.is_given_name(word)
            }) && (is_seen
                || self.vocabulary.is_given_name(given)
                    && (self.vocabulary.may_be_name(surname)
                        || surname.len() <= 2
                        || words.len() == 3 && words[1].len() == 1)
                || self.vocabulary.is_surname(surname) && !english::is_word(surname))
        };
        match term {
            _ if term.contains('@') && words.len() > 2 => EntityKind::Email,
            _ if vocabulary::is_host(term) && !term.contains(char::is_uppercase) => {
                EntityKind::Domain
            }
            _ if !term.contains(char::is_alphabetic) => EntityKind::Identifier,
            _ if term.contains("'s ") || term.contains("’s ") => EntityKind::Organization,
            _ if role == Some(Role::People) => EntityKind::Person,
            _ if role != Some(Role::Products) && name_words(term).is_some_and(is_person) => {
                EntityKind::Person
            }
            _ if words.len() <= 8
                && words.iter().all(|word| word.contains(char::is_alphabetic)) =>
            {
                EntityKind::Organization
            }
            _ => EntityKind::Term,
        }
    }

    fn is_mail_domain(&self, name: &str) -> bool {
        let is_word = !name.contains(' ') && english::is_word(name);
        !is_word
            && [folded(name), folded(&core(name).concat())]
                .iter()
                .any(|key| self.mail_domains.contains(key))
    }

    /// Whether the files also write a word in lower case.
    pub(super) fn is_used_as_word(&self, word: &str) -> bool {
        let word = word.to_lowercase();
        let singular = word.strip_suffix('s').unwrap_or(&word);
        [singular.to_owned(), format!("{singular}s")]
            .iter()
            .any(|it| self.seen.lower_case.contains(it))
    }

    /// Whether a weak mention is worth a look. In other languages, and in code, most capitalized words are not.
    fn is_guess(&self, name: &str, mention: Mention) -> bool {
        mention.has(sign::ENGLISH)
            && !split(name).iter().any(|word| self.seen.identifiers.contains(*word))
    }

    fn person(&self, name: &str, mention: Mention) -> Verdict {
        let vocabulary = self.vocabulary;
        let words: Vec<&str> =
            core(name).into_iter().filter(|word| !vocabulary.is_particle(word)).collect();
        let is_initial = |word: &str| word.chars().count() == 1;
        let fits = |word: &&str| is_initial(word) || vocabulary.may_be_name(word);
        let is_plain = |word: &&str| {
            self.is_used_as_word(word) && (english::is_word(word) || !mention.has(sign::ENGLISH))
                || is_generic(word)
        };
        let is_clear = |word: &&str| {
            !is_initial(word)
                && vocabulary.may_be_name(word)
                && !vocabulary.is_common(word)
                && !is_plain(word)
        };
        if vocabulary::is_public(name) {
            return Verdict::Stays(Reason::Public);
        } else if self.cites && is_cited(name) && !mention.has(sign::DECLARED | sign::MAILBOX) {
            return Verdict::Stays(Reason::Cited);
        } else if super::evidence::is_role(name) {
            return Verdict::Stays(Reason::Ordinary);
        }
        let is_strong = match words.as_slice() {
            _ if words.len() > 5
                || name.contains(char::is_numeric) && !mention.has(sign::DECLARED) =>
            {
                false
            }
            _ if mention.has(sign::DECLARED | sign::DEFINED) => true,
            _ if mention.has(sign::MAILBOX) => words.iter().any(is_clear),
            [] => false,
            [word]
                if word.chars().nth(1).is_some_and(char::is_uppercase)
                    || !word.starts_with(char::is_uppercase)
                    || vocabulary::is_calendar(word)
                    || is_plain(word) =>
            {
                false
            }
            [word] if vocabulary.is_given_name(word) => {
                mention.has(sign::CUE) && !vocabulary::is_role(word)
                    || mention.has(sign::MODEL)
                        && self.uses_given_names
                        && !vocabulary.is_common(word)
                        && !vocabulary.is_only_a_place(word)
            }
            [word] => {
                mention.has(sign::CUE) && mention.has(sign::MODEL | sign::RULE) && vocabulary.may_be_name(word)
                    // Where colleagues go by their given names, the lists lack some of those.
                    || mention.has(sign::MODEL) && mention.is_unanimous() && self.uses_given_names && vocabulary.is_rare(word)
                        && word.len() > 4 && mention.count < 10 && !self.seen.identifiers.contains(*word)
            }
            [first, .., last] => {
                let is_given = vocabulary.is_given_name(first) && !vocabulary::is_calendar(first);
                // `TFLs` is the plural of an abbreviation.
                let is_plural =
                    |word: &&str| word.len() > 2 && word.strip_suffix('s').is_some_and(is_upper);
                let has_shape = words.iter().all(fits)
                    && !words.iter().any(is_plural)
                    && !words
                        .iter()
                        .any(|word| vocabulary::is_public(word) && !vocabulary.is_given_name(word));
                let is_model = mention.has(sign::MODEL | sign::CUE);
                has_shape
                    && words.iter().any(is_clear)
                    && words.iter().all(|word| !word.starts_with(char::is_lowercase))
                    && (is_given
                        && (is_model
                            || !english::is_word(first)
                            || vocabulary.is_surname(last) && !english::is_word(last)
                            || mention.has(sign::PROSE)
                                && vocabulary.is_rare(last)
                                && *last == vocabulary::capitalized(last))
                        || is_initial(first) && vocabulary.is_surname(last)
                        || is_model && !english::is_word(first) && !is_upper(first))
                    || is_given
                        && is_model
                        && !words.iter().any(|it| is_plain(it) || is_plural(it))
                        && words.len() == 2
            }
        };
        match words.iter().any(is_clear) {
            _ if is_strong => Verdict::Party,
            _ if !name.contains(char::is_uppercase) && words.len() == 1 => {
                Verdict::Stays(Reason::Ordinary)
            }
            true if self.is_guess(name, mention)
                || words
                    .iter()
                    .any(|word| vocabulary.is_given_name(word) && !self.is_used_as_word(word)) =>
            {
                Verdict::Suggested(Reason::Person)
            }
            _ => Verdict::Stays(Reason::Ordinary),
        }
    }

    fn organization(&self, name: &str, mention: Mention) -> Verdict {
        let (vocabulary, words) = (self.vocabulary, core(name));
        let short = words.join(" ");
        let is_vendor = vocabulary::is_vendor(&short);
        let is_public = vocabulary::is_public(name)
            || !mention.has(sign::INSTITUTION) && vocabulary::is_public(&short);
        if is_public && mention.has(sign::DEFINED)
            || is_vendor && (mention.has(sign::LEGAL_FORM) || self.is_mail_domain(name))
        {
            return Verdict::Party;
        } else if is_public || vocabulary::is_public(&name.replace(", Inc", "")) {
            return Verdict::Stays(Reason::Public);
        }
        let is_abbreviation =
            |word: &str| is_upper(word) && word.chars().count() <= 3 || word.chars().count() <= 2;
        let has_rare_word =
            words.iter().any(|word| vocabulary.is_rare(word) && !is_abbreviation(word));
        let has_name = has_rare_word
            || words.iter().any(|word| {
                vocabulary.may_be_name(word) && !english::is_word(word) && !is_abbreviation(word)
            });
        let has = |list: &[&str]| {
            split(name).iter().any(|word| list.contains(&word.to_lowercase().as_str()))
        };
        let is_authority = has(&AUTHORITIES) && !has(&["college", "hospital", "university"]);
        let is_phrase = words.iter().all(|word| {
            self.is_used_as_word(word) || is_generic(word) || vocabulary::is_public(word)
        });
        let is_model = mention.has(sign::MODEL);
        let is_proper = has_name || is_model && !is_phrase && words.len() > 1;
        let initials: String = split(name)
            .iter()
            .filter_map(|it| it.chars().next())
            .filter(|c| c.is_uppercase())
            .collect();
        let is_strong = mention.has(sign::LEGAL_FORM)
            || self.is_mail_domain(name)
            || initials.len() > 2 && self.mail_domains.contains(&folded(&initials))
            || mention.has(sign::MAILBOX | sign::DECLARED) && (has_name || !is_phrase)
            || mention.has(sign::DEFINED) && is_proper
            || !is_authority
                && mention.has(sign::INSTITUTION)
                // A `Committer Group` consists of `Committers`.
                && !words.iter().any(|word| self.seen.rare.contains_key(&format!("{word}s")))
                && (has_name
                    || is_model
                        && !is_generic(&short)
                        && !has(&["associates", "group", "partners"]))
            || !is_authority && mention.has(sign::CUE) && is_proper && words.len() <= 4;
        match () {
            () if is_strong => Verdict::Party,
            () if is_authority && !has_rare_word => Verdict::Stays(Reason::Public),
            () if is_proper && self.is_guess(name, mention)
                || mention.has(sign::INSTITUTION | sign::CUE) && has_name =>
            {
                Verdict::Suggested(Reason::Organization)
            }
            () => Verdict::Stays(Reason::Ordinary),
        }
    }
}
