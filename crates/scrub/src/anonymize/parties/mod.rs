//! From evidence to the rows of a plan: which names are parties, what belongs to each, and what is only suggested.

mod variants;

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap, HashSet};

use super::evidence::{Mention, Seen, sign};
use super::forms::{self, Form, Pattern, split};
use super::group::Group;
use super::guard::Guard;
use super::plan::{Action, EntityKind, Row};
use super::remaining;
use super::verdict::{Judge, Reason, Verdict};
use super::vocabulary::{self, Vocabulary, core, is_upper};
use crate::fold::{Spelling, folded};

/// With more values than this, files hold a list of other people's.
const LETTERHEAD_VALUES_MAX: usize = 16;

/// What organizations add to their name when it is taken as a domain or an account.
const HANDLE_ENDINGS: [&str; 12] =
    ["app", "co", "coop", "corp", "dev", "group", "hq", "inc", "io", "labs", "official", "org"];

/// Builds the rows that a plan lacks.
pub(super) struct Parties<'s> {
    judge: &'s Judge<'s>,
    vocabulary: Vocabulary<'s>,
    seen: &'s Seen,
    rows: Vec<Row>,
    /// Names with weak evidence.
    guesses: Vec<Row>,
    /// The forms that are planned already, each with its party.
    covered: HashMap<String, String>,
    /// Parties by the folded words, initials and handles that point to them.
    people: HashMap<String, String>,
    organizations: HashMap<String, String>,
    /// Folded words of stand-ins, which are never planned themselves.
    stand_ins: HashSet<String>,
}

impl<'s> Parties<'s> {
    /// Plans the parties, each with its rows together, and then the values of no party.
    pub(super) fn new(judge: &'s Judge<'s>, known: &[Row]) -> Self {
        let (seen, vocabulary) = (judge.seen, judge.vocabulary);
        let stand_ins = known
            .iter()
            .filter(|row| row.kind.is_name() && row.action == Action::Replace)
            .flat_map(|row| core(&row.stand_in))
            .filter(|word| !super::stand_in::is_neutral(word));
        // The initials of a stand-in are one too.
        let is_invented = |name: &str| split(name).iter().any(|it| seen.stand_ins.contains(*it));
        let defined =
            seen.aliases.iter().filter(|(short, full)| is_upper(short) && is_invented(full));
        let planned = known.iter().filter(|row| row.kind.is_name() && is_invented(&row.stand_in));
        let acronyms = planned.flat_map(|row| (3..=5).map(|n| forms::acronym(&row.stand_in, n)));
        let stand_ins = stand_ins
            .chain(seen.stand_ins.iter().chain(defined.map(|(short, _)| short)).map(String::as_str))
            .map(folded)
            .chain(acronyms.filter(|it| vocabulary.is_rare(it)).map(|it| folded(&it)))
            .collect();
        let (covered, people, organizations) = Default::default();
        let mut this = Self {
            judge,
            vocabulary,
            seen,
            rows: Vec::new(),
            guesses: Vec::new(),
            covered,
            people,
            organizations,
            stand_ins,
        };
        for row in known.iter().filter(|row| !row.is_suggestion) {
            this.register(row, false);
        }
        this.guesses = this.names();
        this.variants(known);
        this.sites();
        this.values();
        this.paths(known);
        this.order();
        this
    }

    pub(super) fn rows(&self) -> &[Row] {
        &self.rows
    }

    pub(super) fn into_rows(self) -> Vec<Row> {
        self.rows
    }

    /// Adds what is put to the contractor, and then the names that stay.
    pub(super) fn list(&mut self, known: &[Row], remaining: Vec<Row>) {
        for row in known.iter().filter(|row| row.is_suggestion) {
            self.register(row, false);
        }
        let packages = self.seen.packages.iter().filter_map(|name| name.rsplit('/').next());
        let packages = packages.map(|name| {
            Row::new(EntityKind::Term, name).suggested("The name under which the code is published")
        });
        let (mut suggested, staying): (Vec<Row>, Vec<Row>) =
            std::mem::take(&mut self.guesses).into_iter().partition(|row| row.is_suggestion);
        // A name that stays by default would hide a listed word inside it.
        let listed: HashSet<String> =
            remaining.iter().flat_map(|row| split(&row.value)).map(folded).collect();
        let is_listed = |row: &Row| {
            row.reason != Reason::Public.text()
                && core(&row.value).iter().any(|it| listed.contains(&folded(it)))
        };
        let staying = staying.into_iter().filter(|row| !is_listed(row));
        suggested.extend(remaining);
        suggested.sort_by_cached_key(|row| (row.group(), Reverse(remaining::rarity(&row.value))));
        let logins = self.seen.logins.iter().map(|login| Row {
            action: Action::Keep,
            reason: Reason::Login.text().to_owned(),
            ..Row::new(EntityKind::Identifier, login.as_str())
        });
        for row in packages.chain(logins).chain(suggested).chain(staying) {
            self.add(row, false);
        }
    }

    /// Notes the forms of a row; `false` if its value was planned already.
    fn register(&mut self, row: &Row, is_listed: bool) -> bool {
        // The short forms of a name that the user keeps are kept with it.
        let action = if row.action == Action::Keep && row.party.is_empty() {
            Action::Keep
        } else {
            Action::Redact
        };
        let mut forms = forms::of(&Row { action, ..row.clone() }, is_listed, self.vocabulary);
        forms.retain(|it| {
            it.is_whole || !it.guard.is_weak() && !matches!(it.guard, Guard::Titled | Guard::InLink)
        });
        let is_value = |form: &&Form| form.is_whole || matches!(form.pattern, Pattern::Number(..));
        if forms
            .iter()
            .filter(is_value)
            .any(|form| self.covered.contains_key(&spellings(row.kind, &form.pattern)[0]))
        {
            return false;
        }
        for key in forms.iter().flat_map(|form| spellings(row.kind, &form.pattern)) {
            self.covered.entry(key).or_insert_with(|| row.party.clone());
        }
        let party = if row.party.is_empty() { &row.value } else { &row.party };
        let words = core(&row.value);
        let index = match row.kind {
            _ if action == Action::Keep => return true,
            EntityKind::Person => &mut self.people,
            EntityKind::Organization | EntityKind::Term => &mut self.organizations,
            _ => return true,
        };
        let mut keys = vec![folded(&row.value), folded(&words.concat())];
        match (row.kind, words.as_slice()) {
            (EntityKind::Person, [given, .., surname]) => {
                let initial: String = given.chars().take(1).collect();
                keys.extend(
                    [format!("{given}{surname}"), format!("{initial}{surname}")]
                        .map(|it| folded(&it)),
                );
                keys.extend(words.iter().filter(|word| word.len() > 2).map(|word| folded(word)));
                keys.extend(row.value.split_whitespace().filter(|it| it.contains('-')).map(folded));
            }
            (_, [first, ..]) => {
                let is_own = self.vocabulary.may_be_name(first)
                    && (words.len() == 1 || !self.vocabulary.is_place(first));
                keys.extend(is_own.then(|| folded(first)));
                // `nbgc` for `nb Growth Capital`.
                let abbreviated = folded(&format!("{first}{}", initials(&words[1..])));
                keys.extend(
                    Some(abbreviated)
                        .filter(|it| first.len() <= 3 && words.len() > 1 && it.len() > 3),
                );
                keys.extend(
                    [split(&row.value), words]
                        .map(|words| folded(&initials(&words)))
                        .into_iter()
                        .filter(|it| it.len() > 2),
                );
            }
            _ => {}
        }
        for key in keys {
            index.entry(key).or_insert_with(|| party.clone());
        }
        true
    }

    fn add(&mut self, row: Row, is_listed: bool) {
        let is_stand_in = |word: &&str| self.stand_ins.contains(&folded(word));
        let words = core(&row.value);
        let is_name = row.kind.is_name() || row.kind == EntityKind::Term;
        let is_replaced = is_name
            && !is_listed
            && words.iter().any(is_stand_in)
            && (words.iter().all(|it| is_stand_in(it) || !self.vocabulary.may_be_name(it))
                || words.iter().any(|it| super::stand_in::is_invented(self.vocabulary, it)));
        let is_marker = !is_listed && forms::has_marker(&row.value);
        if row.check().is_ok() && !is_replaced && !is_marker && self.register(&row, is_listed) {
            self.rows.push(row);
        }
    }

    fn add_to(&mut self, party: Option<String>, kind: EntityKind, value: &str) {
        self.add(Row { party: party.unwrap_or_default(), ..Row::new(kind, value) }, false);
    }

    /// The party that a name is another form of.
    fn party_of(&self, kind: EntityKind, name: &str) -> Option<&String> {
        let words = core(name);
        let (first, last) = (words.first()?, words.last()?);
        let whole = folded(&words.concat());
        match kind {
            EntityKind::Person if words.len() > 1 => {
                let is_initial = first.chars().count() == 1;
                self.people
                    .get(&whole)
                    .or_else(|| self.people.get(&folded(&format!("{first}{last}"))))
                    .filter(|_| is_initial || first != last)
                    .or_else(|| {
                        // A part of a longer name, as at a line break.
                        let mut parties = words
                            .iter()
                            .filter(|it| it.chars().count() > 2)
                            .map(|it| self.people.get(&folded(it)));
                        let party = parties.next()??;
                        let mut rest = parties.peekable();
                        (rest.peek().is_some() && rest.all(|other| other == Some(party)))
                            .then_some(party)
                    })
            }
            EntityKind::Person => {
                self.people.get(&whole).or_else(|| self.organizations.get(&whole))
            }
            _ => self
                .organizations
                .get(&whole)
                .or_else(|| {
                    let starts = (2..words.len()).map(|end| words[..end].concat());
                    starts
                        .filter(|it| self.judge.is_listed(it))
                        .find_map(|it| self.organizations.get(&folded(&it)))
                })
                .or_else(|| {
                    // A family's name alone does not make two firms one.
                    self.organizations
                        .get(&folded(first))
                        .filter(|party| self.vocabulary.is_rare(first) || core(party).len() == 1)
                }),
        }
    }

    /// Adds the names with strong evidence, full ones first, and returns the others.
    fn names(&mut self) -> Vec<Row> {
        let mut judged: Vec<(String, EntityKind, Verdict, Mention)> = self.judge.names();
        judged.sort_by_cached_key(|(name, _, verdict, mention)| {
            let full_words =
                core(name).iter().filter(|word| word.chars().count() > 1).count().min(3);
            let is_odd_case = is_upper(name) || !name.starts_with(char::is_uppercase);
            let length = if *verdict == Verdict::Party { full_words } else { 0 };
            // `Müller` covers `Mueller`, but not the other way round.
            (
                !mention.has(sign::LISTED),
                *verdict,
                Reverse(length),
                !mention.has(sign::LEGAL_FORM),
                is_odd_case,
                name.is_ascii(),
                Reverse(mention.count),
            )
        });
        let mut rest = Vec::new();
        for (name, kind, verdict, mention) in judged {
            let (is_listed, party) =
                (mention.has(sign::LISTED), self.party_of(kind, &name).cloned());
            let words = core(&name);
            let is_covered = |word: &&str| {
                word.chars().count() == 1
                    || self.covered.get(&folded(word)).is_some_and(|it| !it.is_empty())
            };
            let is_new_person = kind == EntityKind::Person && party.is_none() && words.len() > 1;
            let row = Row::new(kind, name.as_str());
            match verdict {
                _ if !is_listed && !is_new_person && words.iter().all(is_covered) => {}
                _ if !is_listed
                    && party.is_some()
                    && (kind == EntityKind::Person && words.len() == 1
                        || self.covered.contains_key(&folded(&words.concat()))) => {}
                // Whatever else it is, it has a planned person's name in it, and the rest would give that away.
                Verdict::Suggested(Reason::Person)
                    if words.iter().all(|word| self.vocabulary.may_be_name(word))
                        && let Some(party) =
                            words.last().and_then(|it| self.people.get(&folded(it))).cloned() =>
                {
                    self.add(Row { party, ..row }, false);
                }
                Verdict::Party
                    if kind == EntityKind::Organization
                        && !is_listed
                        && self.is_fragment(&name) => {}
                Verdict::Party => {
                    let party = party.or_else(|| self.judge.owner_of(&name));
                    self.add(Row { party: party.unwrap_or_else(|| name.clone()), ..row }, is_listed)
                }
                Verdict::Suggested(_) | Verdict::Stays(_) if party.is_some() => {}
                Verdict::Suggested(reason) => rest.push(row.suggested(reason.text())),
                Verdict::Stays(reason) => {
                    rest.push(Row { action: Action::Keep, reason: reason.text().to_owned(), ..row })
                }
            }
        }
        rest
    }

    /// Whether a name is the end of a planned one, cut off by a line break, or a listed one with other words before it.
    fn is_fragment(&self, name: &str) -> bool {
        let end = format!(" {name}");
        let words = core(name);
        let is_cut = !words.iter().any(|word| self.vocabulary.is_rare(word))
            && self.rows.iter().rev().take(500).any(|row| row.value.ends_with(&end));
        let is_listed = |words: Vec<&str>| {
            (1..words.len()).any(|at| self.judge.is_listed(&words[at..].concat()))
        };
        is_cut || is_listed(words) || is_listed(split(name))
    }

    /// The party whose name a domain, mailbox or handle is made of.
    fn named_in(&self, label: &str, index: &HashMap<String, String>) -> Option<String> {
        let key = folded(label.trim_end_matches(char::is_numeric));
        let parts = split(label).into_iter().map(folded).filter(|part| part.len() > 3);
        let starts = (4..key.len())
            .rev()
            .filter_map(|end| key.split_at_checked(end))
            .filter(|(start, rest)| {
                !crate::english::is_word(start)
                    || self.judge.is_listed(start) && HANDLE_ENDINGS.contains(rest)
            })
            .map(|(start, _)| start.to_owned());
        [key.clone()].into_iter().chain(parts).chain(starts).find_map(|it| index.get(&it).cloned())
    }

    /// The party that is named last before a value.
    fn owner(&self, value: &str, kinds: &[EntityKind]) -> Option<String> {
        let mut owners: Vec<(&usize, &String)> = self
            .seen
            .owners
            .get(&value.to_lowercase())?
            .iter()
            .map(|(name, distance)| (distance, name))
            .collect();
        owners.sort_unstable();
        owners
            .into_iter()
            .find_map(|(_, name)| kinds.iter().find_map(|kind| self.party_of(*kind, name).cloned()))
    }

    /// A party's own sites and accounts. Links to other sites stay.
    fn sites(&mut self) {
        for domain in &self.seen.sites {
            let label = vocabulary::registered(domain).1;
            let party = self
                .named_in(label, &self.organizations)
                .or_else(|| self.named_in(label, &self.people));
            let is_named = |(form, ..): &(String, _, _)| folded(form) == folded(label);
            if party.is_some()
                && (!vocabulary::is_public(label) || self.seen.named.iter().any(is_named))
            {
                self.add_to(party, EntityKind::Domain, domain);
            }
        }
        for (account, repository) in &self.seen.accounts {
            let party = self
                .named_in(account, &self.organizations)
                .or_else(|| self.named_in(account, &self.people));
            let is_own = repository.is_empty() || self.judge.is_own(repository);
            // Code needs the accounts of its dependencies, and its documentation links to them.
            let is_needed =
                self.seen.accounts_in_code.contains(account) || !self.seen.imports.is_empty();
            // Other links to repositories are mostly to tools, and so is one whose account has its name.
            let is_worked_on = self.seen.accounts_with_work.contains(account)
                && !folded(account).starts_with(&folded(repository));
            if (party.is_some()
                || is_own
                || is_worked_on && !is_needed && !vocabulary::is_public(account))
                && !self.covered.contains_key(&folded(account))
                && !self.vocabulary.is_ordinary(account)
            {
                self.add_to(party, EntityKind::Identifier, account);
            }
        }
    }

    /// The user names and other unusual segments in links to a domain that goes.
    fn paths(&mut self, known: &[Row]) {
        let domains = known.iter().chain(&self.rows).filter(|row| row.kind == EntityKind::Domain);
        let going = domains.filter(|row| row.action != Action::Keep);
        let parties: HashMap<String, String> =
            going.map(|row| (row.value.clone(), row.party.clone())).collect();
        for (domain, segment) in &self.seen.paths {
            let is_known = |word: &str| self.covered.contains_key(&folded(word));
            let is_planned = is_known(segment)
                || split(segment).iter().all(|it| is_known(it) || crate::english::is_word(it));
            if let Some(party) = parties.get(domain).filter(|_| !is_planned) {
                // A word that the text also uses is the subject of a page, and no account.
                let word = vocabulary::capitalized(segment);
                match self.seen.rare.contains_key(&word) || self.seen.names.contains_key(&word) {
                    true => self
                        .guesses
                        .push(Row::new(EntityKind::Identifier, segment).listed_in(Group::Handle)),
                    false => self.add_to(Some(party.clone()), EntityKind::Identifier, segment),
                }
            }
        }
    }

    fn values(&mut self) {
        use EntityKind::{Domain, Email, Organization, Person};
        // Longer ones first, so that an address covers its lines.
        let mut values: Vec<_> = self.seen.values.iter().collect();
        values.sort_by_key(|((kind, value), is_strong)| {
            (
                !**is_strong,
                *kind,
                Reverse(if *kind == EntityKind::Address { value.len() } else { 0 }),
            )
        });
        let issuer = self
            .rows
            .first()
            .filter(|row| values.len() <= LETTERHEAD_VALUES_MAX && self.judge.is_listed(&row.value))
            .map(|row| row.party.clone());
        let mut domains: HashMap<&str, String> = HashMap::new();
        for ((kind, value), is_strong) in values {
            let party = match kind {
                EntityKind::Identifier
                    if value.contains(char::is_lowercase)
                        && (self.covered.contains_key(&folded(value))
                            || self.seen.imports.contains(value)) =>
                {
                    continue;
                }
                _ if !is_strong => {
                    self.add(
                        Row::new(*kind, value.as_str()).listed_in(
                            match value.contains(char::is_alphabetic) {
                                true if *kind == EntityKind::Address => Group::Other,
                                true => Group::Handle,
                                false => Group::Number,
                            },
                        ),
                        false,
                    );
                    continue;
                }
                Domain => {
                    let party = self.named_in(vocabulary::registered(value).1, &self.organizations);
                    domains
                        .entry(value)
                        .or_insert(party.unwrap_or_else(|| value.clone()))
                        .clone()
                        .into()
                }
                Email => value.rsplit_once('@').and_then(|(mailbox, host)| {
                    let employer = || domains.get(vocabulary::registered(host).0).cloned();
                    self.named_in(mailbox, &self.people)
                        .or_else(employer)
                        .or_else(|| self.owner(value, &[Person]))
                }),
                EntityKind::Secret => None,
                EntityKind::BirthDate => self.owner(value, &[Person]),
                _ if value.contains(char::is_lowercase) && *kind == EntityKind::Identifier => self
                    .named_in(value, &self.people)
                    .or_else(|| self.owner(value, &[Person, Organization])),
                // In a letterhead or a footer, the owner is often named only by a logo.
                _ => self.owner(value, &[Organization, Person]).or_else(|| issuer.clone()),
            };
            self.add_to(party, *kind, value);
        }
    }

    /// Puts each party's rows together, in the order in which the parties were added.
    fn order(&mut self) {
        let mut first: BTreeMap<String, usize> = BTreeMap::new();
        for (at, row) in self.rows.iter().enumerate().filter(|(_, row)| !row.party.is_empty()) {
            first.entry(row.party.clone()).or_insert(at);
        }
        self.rows.sort_by_cached_key(|row| {
            (
                row.is_suggestion,
                first.get(&row.party).copied().unwrap_or(usize::MAX),
                row.value != row.party,
                row.kind,
            )
        });
    }
}

fn initials(words: &[&str]) -> String {
    words.iter().filter_map(|word| word.chars().next()).filter(|c| c.is_uppercase()).collect()
}

/// The keys under which a form counts as planned, its plain spelling first.
fn spellings(kind: EntityKind, pattern: &Pattern) -> Vec<String> {
    match pattern {
        Pattern::Exact(text, _) if kind == EntityKind::Secret => vec![format!("={text}")],
        Pattern::Exact(text, _) => vec![format!("={}", text.to_lowercase())],
        _ => [Spelling::Plain, Spelling::Expanded].map(|it| pattern.key(it).0).to_vec(),
    }
}
