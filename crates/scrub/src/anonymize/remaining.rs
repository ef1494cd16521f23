//! Lists whatever is not ordinary vocabulary, for the contractor to skim: rare words, capitalized phrases, other scripts,
//! hosts, handles and long numbers. Amounts and dates follow.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};

use unicode_normalization::UnicodeNormalization as _;

use super::evidence::{Seen, Usage, is_opener};
use super::group::Group;
use super::plan::{EntityKind, Row};
use super::replacer::Replacer;
use super::stand_in;
use super::vocabulary::{self, Vocabulary, is_upper};
use crate::detect::generic::is_generic;
use crate::{english, fold, frequency};

/// Most items of one group. The survey reports how many more there are.
const ITEMS_MAX: usize = 5_000;
/// Most amounts, and most dates. They are examples of what to look at.
const FACTS_MAX: usize = 100;
/// An English word up to this rank is capitalized for emphasis more often than as a name.
const EVERYDAY_RANK: u16 = 5_000;

/// A word that is capitalized this often, and never written in lower case, is used as a name.
const TOPIC_MENTIONS: u32 = 3;

/// The rows of the list.
pub(super) struct Remaining {
    /// By group, the rarest first.
    pub(super) rows: Vec<Row>,
    /// Items for which their group had no room.
    pub(super) unlisted: usize,
}

struct Lister<'s> {
    seen: &'s Seen,
    vocabulary: Vocabulary<'s>,
    going: &'s Replacer,
    /// The words that the files write in lower case.
    lower_case: HashSet<&'s str>,
    /// The people who are replaced, and are known by one word.
    single_names: HashSet<&'s str>,
    /// The kind of each item, and how often it occurs.
    items: BTreeMap<(Group, String), (EntityKind, u32)>,
}

/// `going` finds the values that are replaced anyway.
pub(super) fn list(seen: &Seen, vocabulary: Vocabulary<'_>, going: &Replacer) -> Remaining {
    let tokens = &seen.tokens.0;
    let words = tokens.keys().filter(|(group, _)| *group == Group::Word);
    let lower_case = words.map(|(_, word)| word.as_str()).collect();
    let people =
        going.rows.iter().filter(|row| row.kind == EntityKind::Person && !row.value.contains(' '));
    let single_names = people.map(|row| row.value.as_str()).collect();
    let mut lister =
        Lister { seen, vocabulary, going, lower_case, single_names, items: BTreeMap::new() };
    for ((group, token), usage) in tokens {
        lister.token(*group, token, *usage);
    }
    for domain in seen.sites.iter() {
        let label = vocabulary::registered(domain).1;
        if !vocabulary::is_public(label) && !vocabulary::is_mail_provider(domain) {
            lister.add(Group::Host, EntityKind::Domain, domain, 1);
        }
    }
    for (account, _) in &seen.accounts {
        if !vocabulary.is_ordinary(account) && !vocabulary::is_public(account) {
            lister.add(Group::Handle, EntityKind::Identifier, account, 1);
        }
    }
    // A repository's name leads back to its account.
    for (account, repository) in &seen.accounts {
        if !repository.is_empty()
            && (going.first_in(account).is_some() || !seen.accounts_in_code.contains(account))
            && !vocabulary::is_public(repository)
            && going.first_in(repository).is_none()
            && !vocabulary.is_ordinary(repository)
        {
            lister.add(Group::Handle, EntityKind::Term, repository, 1);
        }
    }
    let mut items = Vec::from_iter(lister.items);
    items.sort_by_cached_key(|((group, value), (_, count))| {
        (*group, Reverse((rarity(value), *count)))
    });
    let mut remaining = Remaining { rows: Vec::new(), unlisted: 0 };
    for own in items.chunk_by(|one, other| one.0.0 == other.0.0) {
        let is_fact = own[0].0.0.is_fact();
        remaining.unlisted += if is_fact { 0 } else { own.len().saturating_sub(ITEMS_MAX) };
        let listed = own.iter().take(if is_fact { FACTS_MAX } else { ITEMS_MAX });
        remaining.rows.extend(
            listed.map(|((group, value), (kind, _))| {
                Row::new(*kind, value.as_str()).listed_in(*group)
            }),
        );
    }
    remaining
}

/// The rank of the rarest word. Words that only the dictionary has come after the ranked ones, and unknown ones last.
pub(super) fn rarity(text: &str) -> u16 {
    let of = |word: &str| {
        let unranked = || u16::MAX - u16::from(english::is_word(word));
        frequency::in_english(&word.to_lowercase()).unwrap_or_else(unranked)
    };
    text.split(|c: char| !c.is_alphabetic()).filter(|it| it.len() > 1).map(of).max().unwrap_or(0)
}

impl Lister<'_> {
    fn add(&mut self, group: Group, kind: EntityKind, value: &str, count: u32) {
        if !stand_in::is_value(self.vocabulary, value) && !self.seen.taken.contains(value) {
            let known = self.items.entry((group, value.to_owned())).or_insert((kind, 0));
            known.1 = known.1.saturating_add(count);
        }
    }

    fn token(&mut self, group: Group, token: &str, usage: Usage) {
        let is_foreign =
            usage.is_in_other || !usage.is_in_english && !self.seen.is_mostly_english();
        let parts = || token.split(|c: char| !c.is_alphabetic());
        match group {
            Group::Phrase => {
                let mut start = 0;
                let mut going = self.going.matches(token);
                going.retain(|it| !it.guard.is_weak());
                for found in &going {
                    self.phrase(&token[start..found.range.start], usage, is_foreign);
                    start = found.range.end;
                }
                self.phrase(&token[start..], usage, is_foreign);
                self.surnames(token, is_foreign);
            }
            // The other languages' lists are too short to tell a rare word from an unusual one.
            Group::Word if is_foreign || !usage.is_mid_sentence => {}
            Group::Word => {
                for word in parts()
                    .filter(|it| it.len() > 4 && !self.is_known(it, true))
                    .collect::<Vec<_>>()
                {
                    self.add(group, EntityKind::Term, word, usage.count);
                }
            }
            Group::Script => {
                for part in self
                    .going
                    .rest_of(token)
                    .into_iter()
                    .filter(|part| *part == token || part.chars().count() > 1)
                {
                    self.add(group, EntityKind::Term, part, usage.count);
                }
            }
            Group::Host => self.add(group, EntityKind::Domain, token, usage.count),
            Group::Handle
                if usage.is_mid_sentence
                    && !self.vocabulary.is_common(token)
                    && !vocabulary::is_public(token) =>
            {
                self.add(group, EntityKind::Term, token, usage.count);
            }
            Group::Handle if parts().all(|it| it.len() < 4 || self.is_known(it, is_foreign)) => {}
            // A short identifier would match only after a label.
            Group::Handle | Group::Number if fold::folded(token).len() > 5 => {
                self.add(group, EntityKind::Identifier, token, usage.count)
            }
            _ => self.add(group, EntityKind::Term, token, usage.count),
        }
    }

    /// Lists the word after a given name that is replaced alone, however ordinary it is.
    fn surnames(&mut self, phrase: &str, is_foreign: bool) {
        for (given, word) in phrase.split(' ').zip(phrase.split(' ').skip(1)) {
            if self.single_names.contains(given)
                && !is_foreign
                && word.len() > 2
                && !is_opener(word)
                && self.going.first_in(word).is_none()
            {
                self.add(Group::Person, EntityKind::Person, word, 1);
            }
        }
    }

    /// Whether a word is in a dictionary or a frequency list, or says nothing about who is meant.
    fn is_known(&self, word: &str, is_foreign: bool) -> bool {
        // PDF files have ligatures.
        let word: &str = &word.nfkc().collect::<String>();
        let lower = word.to_lowercase();
        word.chars().count() <= 2
            || frequency::in_english(&lower).is_some()
            || english::is_word(word)
            || self.vocabulary.is_common(word)
            || self.vocabulary.0.is_derived(word)
            || is_generic(word)
            || fold::is_title(word)
            || vocabulary::is_form(word)
            || vocabulary::is_calendar(word)
            || vocabulary::is_public(word)
            || word
                .strip_suffix('s')
                .is_some_and(|it| is_upper(it) && (is_generic(it) || vocabulary::is_public(it)))
            || word.chars().all(|c| "IVX".contains(c))
            || stand_in::is_invented(self.vocabulary, word)
            || self.seen.stand_ins.contains(word)
            || super::forms::has_marker(word)
            || is_foreign && frequency::is_common_abroad(&lower)
    }

    fn is_used_as_word(&self, word: &str) -> bool {
        let lower = word.to_lowercase();
        let singular = lower.strip_suffix('s').unwrap_or(&lower);
        self.lower_case.contains(singular)
            || self.lower_case.contains(format!("{singular}s").as_str())
    }

    fn is_rare(&self, word: &str, is_foreign: bool) -> bool {
        let is_known = |part: &str| {
            self.is_known(part, is_foreign) || is_foreign && self.is_used_as_word(part)
        };
        let is_given_name = self.vocabulary.is_given_name(word)
            && word.len() > 2
            && !self.is_used_as_word(word)
            && !vocabulary::is_calendar(word)
            && !self.seen.stand_ins.contains(word)
            && !is_opener(word)
            && !(is_foreign && frequency::is_common_abroad(&word.to_lowercase()));
        let is_place = self.vocabulary.is_place(word)
            && (self.vocabulary.is_only_a_place(word) || !english::is_word(word))
            && !self.vocabulary.is_common(word)
            && !self.is_used_as_word(word);
        let is_abbreviation = word.len() == 2
            && is_upper(word)
            && !super::forms::is_common_abbreviation(word)
            && !is_generic(word)
            && !vocabulary::is_form(word)
            && !is_opener(word)
            && frequency::in_english(&word.to_lowercase()).is_none_or(|it| it > EVERYDAY_RANK);
        let is_code = self.seen.identifiers.contains(word) || vocabulary::is_public(word);
        !is_code
            && (is_given_name
                || is_place
                || is_abbreviation
                || !word.split(|c: char| !c.is_alphabetic()).all(is_known))
    }

    fn phrase(&mut self, phrase: &str, usage: Usage, is_foreign: bool) {
        let vocabulary = self.vocabulary;
        let words = phrase.split([' ', '\u{a0}']).map(|it| it.trim_matches(['-', '_']));
        let words = words.filter(|it| !it.is_empty());
        let words: Vec<&str> =
            words.skip_while(|it| is_opener(it) || fold::is_title(it) || *it == "&").collect();
        let rare: Vec<bool> = words.iter().map(|word| self.is_rare(word, is_foreign)).collect();
        // A famous company is as often a member, a sponsor or a customer as the maker of a tool.
        // A well-known product or body that a text keeps returning to may be what the work was for.
        let is_topic = usage.count >= TOPIC_MENTIONS
            && usage.is_mid_sentence
            && vocabulary::is_public(&words.join(" "))
            && !words.iter().all(|it| is_upper(it));
        if (is_topic || vocabulary::is_vendor(&words.join(" ")))
            && !words.iter().all(|word| self.is_used_as_word(word))
        {
            self.add(Group::Name, EntityKind::Organization, &words.join(" "), usage.count);
        }
        if words.is_empty() || vocabulary::is_public(&words.join(" ")) {
            return;
        }
        if !rare.contains(&true) {
            return self.ordinary_phrase(&words, usage, is_foreign);
        }
        // A surname may be an ordinary word.
        let is_surname = |at: usize| {
            at > 0
                && rare[at - 1]
                && vocabulary.is_given_name(words[at - 1])
                && !is_generic(words[at])
                && !self.is_used_as_word(words[at])
        };
        let is_given =
            |at: usize| rare.get(at + 1) == Some(&true) && vocabulary.is_given_name(words[at]);
        let marked = Vec::from_iter(
            words
                .iter()
                .enumerate()
                .map(|(at, word)| (*word, rare[at] || is_surname(at) || is_given(at))),
        );
        for rest in marked.split(|(_, is_marked)| *is_marked).filter(|rest| rest.len() > 1) {
            self.ordinary_phrase(
                &Vec::from_iter(
                    rest.iter().map(|(word, _)| *word).skip_while(|it| is_opener(it) || *it == "&"),
                ),
                usage,
                is_foreign,
            );
        }
        for run in marked.split(|(_, is_marked)| !is_marked).filter(|run| !run.is_empty()) {
            let name = Vec::from_iter(run.iter().map(|(word, _)| *word)).join(" ");
            let (group, kind) = match run[0].0 {
                first if vocabulary.is_given_name(first) && !is_upper(first) => {
                    (Group::Person, EntityKind::Person)
                }
                _ if run.iter().all(|(word, _)| vocabulary.is_place(word)) => {
                    (Group::Place, EntityKind::Place)
                }
                _ => (Group::Name, EntityKind::Organization),
            };
            self.add(group, kind, &name, usage.count);
        }
    }

    /// Ordinary words are a name only if they are capitalized, and the files do not use them otherwise.
    fn ordinary_phrase(&mut self, words: &[&str], usage: Usage, is_foreign: bool) {
        // What is left of `Sales of Acme` without the name.
        let words = words.strip_suffix(&["of"]).unwrap_or(words);
        let is_plain = |word: &&str| {
            let rank = frequency::in_english(&word.to_lowercase());
            word.len() <= 2
                || !word.starts_with(char::is_uppercase)
                || (words.len() == 1 || !usage.is_mid_sentence) && self.is_used_as_word(word)
                || is_generic(word)
                || vocabulary::is_form(word)
                || vocabulary::is_calendar(word)
                || vocabulary::is_public(word)
                || self.seen.identifiers.contains(*word)
                || self.seen.stand_ins.contains(*word)
                || stand_in::is_neutral(word)
                || stand_in::is_invented(self.vocabulary, word)
                || super::forms::has_marker(word)
                || words.len() == 1
                    && (rank.is_some_and(|it| it < EVERYDAY_RANK) && usage.count < TOPIC_MENTIONS
                        || is_foreign && frequency::is_common_abroad(&word.to_lowercase()))
        };
        let is_organization = words.len() > 1 && vocabulary::has_form(&words.join(" "));
        let is_place = words.len() == 1 && self.vocabulary.is_only_a_place(words[0]);
        // A heading or the start of a sentence is capitalized anyway, so there it takes an unusual word.
        let is_unusual = |word: &&str| {
            !is_foreign
                && !is_plain(word)
                && frequency::in_english(&word.to_lowercase()).is_none()
                && !self.vocabulary.is_common(word)
        };
        // A heading occurs once, but the name of an event or a product again and again.
        let is_repeated = usage.count > 1
            && (2..=4).contains(&words.len())
            && !is_foreign
            && !words.iter().all(|it| is_upper(it));
        // A name in a list or a cell looks like a heading, but a heading's words recur in the text.
        let is_apart = (2..=4).contains(&words.len())
            && !is_foreign
            && words.iter().all(|it| {
                *it == "of" || !is_upper(it) && !self.is_used_as_word(it) && !is_generic(it)
            });
        if (usage.is_mid_sentence || is_organization || is_repeated || is_apart)
            && !words.iter().all(is_plain)
            || words.len() <= 3 && words.iter().any(is_unusual)
        {
            let (group, kind) = if is_place {
                (Group::Place, EntityKind::Place)
            } else {
                (Group::Phrase, EntityKind::Organization)
            };
            self.add(group, kind, &words.join(" "), usage.count);
        }
    }
}
