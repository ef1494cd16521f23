//! Names with weak evidence of their own that are another form of a party's name.

use std::collections::HashSet;

use super::{Parties, initials};
use crate::anonymize::evidence::sign;
use crate::anonymize::forms::split;
use crate::anonymize::group::Group;
use crate::anonymize::plan::{EntityKind, Row};
use crate::anonymize::vocabulary::{self, core, is_form, is_upper};
use crate::fold::folded;

/// Fewest letters of a name in which one typing error leaves it recognizable.
const MISSPELLED_FROM: usize = 6;

impl Parties<'_> {
    pub(super) fn variants(&mut self, known: &[Row]) {
        self.listed_forms(known);
        self.short_names();
        self.long_names();
        self.first_words();
        self.two_initials();
        self.beginnings();
        self.misspellings();
    }

    /// What the plain search found of the listed names, however famous or ordinary they are.
    fn listed_forms(&mut self, known: &[Row]) {
        for (form, kind, listed) in
            self.seen.named.iter().filter(|(form, _, listed)| form != listed)
        {
            let person =
                self.party_of(EntityKind::Person, listed).filter(|_| self.judge.is_person(listed));
            // A person's forms follow from their row, and a surname may be an ordinary word.
            if person.is_none() || *kind == EntityKind::Term {
                let party = person.or_else(|| self.party_of(EntityKind::Organization, listed));
                let row = Row {
                    party: party.unwrap_or(listed).clone(),
                    ..Row::new(*kind, form.as_str())
                };
                // As a term, it matches in more places than the same form of its party's name.
                if *kind == EntityKind::Term
                    && known.iter().chain(&self.rows).all(|it| folded(&it.value) != folded(form))
                {
                    self.covered.remove(&folded(form));
                }
                self.add(row, false);
            }
        }
    }

    /// Two capitals are too common to be replaced unasked, even if they are a party's initials.
    fn two_initials(&mut self) {
        let phrases = self.seen.tokens.0.keys().filter(|(group, _)| *group == Group::Phrase);
        let used: HashSet<&str> =
            phrases.flat_map(|(_, it)| it.split(' ')).filter(|it| it.len() == 2).collect();
        for row in self.rows.iter().filter(|row| row.kind.is_name()) {
            let letters = initials(&core(&row.value));
            if used.contains(letters.as_str()) && !is_form(&letters) {
                let (group, reason) = match row.kind {
                    EntityKind::Person => (Group::Person, "'s initials"),
                    _ => (Group::Name, "; these are a party's initials"),
                };
                self.guesses.push(
                    Row::new(row.kind, letters).suggested(&format!("{}{reason}", group.reason())),
                );
            }
        }
    }

    /// What a text gives in brackets after a party's name, and the initials of a registered name.
    fn short_names(&mut self) {
        let registered =
            self.seen.names.iter().filter(|(_, mention)| mention.has(sign::LEGAL_FORM));
        let acronyms = registered.map(|(name, _)| (initials(&split(name)), name.clone()));
        let acronyms: Vec<_> = acronyms
            .filter(|(short, _)| short.len() > 2 && self.vocabulary.is_rare(short))
            .collect();
        for (short, full) in self.seen.aliases.iter().chain(&acronyms) {
            let found = [EntityKind::Organization, EntityKind::Person]
                .into_iter()
                .find_map(|kind| Some((kind, self.party_of(kind, full)?.clone())));
            // `Acme Technical Project (ATP)` is something of the party's, and not the party.
            let is_party =
                |party: &str| core(full).len() <= core(party).len() || vocabulary::has_form(full);
            if let Some((kind, party)) = found.filter(|(kind, party)| {
                (*kind == EntityKind::Person || is_party(party))
                    && !vocabulary::is_public(short)
                    && !is_form(short)
            }) {
                self.add_to(Some(party), kind, short);
            }
        }
    }

    /// What an acronym on the deny list stands for.
    fn long_names(&mut self) {
        let spelled = self.seen.names.keys().map(|name| (initials(&split(name)), name.clone()));
        let spelled: Vec<_> = spelled.filter(|(short, _)| short.len() > 3).collect();
        for (short, full) in self.seen.aliases.iter().chain(&spelled) {
            if is_upper(short) && self.judge.is_listed(short) {
                let party = self.party_of(EntityKind::Organization, short).cloned();
                self.add_to(party, EntityKind::Organization, full);
            }
        }
    }

    /// `Duo` for `Duo Security`: a dictionary word that the files use by itself as a name.
    fn first_words(&mut self) {
        let organizations = self.rows.iter().filter(|row| row.kind == EntityKind::Organization);
        let found: Vec<(String, String)> = organizations
            .filter(|row| self.judge.is_listed(&row.value) || vocabulary::has_form(&row.value))
            .filter_map(|row| {
                let first = *core(&row.value).first().filter(|it| row.value.starts_with(**it))?;
                let is_name = self.seen.names.get(first)?.has(sign::MODEL | sign::CUE)
                    && first.len() > 2
                    && !self.vocabulary.is_common(first)
                    && !self.vocabulary.is_place(first)
                    && !vocabulary::is_public(first)
                    && !self.judge.is_used_as_word(first);
                is_name.then(|| (row.party.clone(), first.to_owned()))
            })
            .collect();
        for (party, word) in found {
            self.add_to(Some(party), EntityKind::Organization, &word);
        }
    }

    /// `Bench Mark` for a listed `Bench Mark Trading`.
    fn beginnings(&mut self) {
        let listed = self
            .rows
            .iter()
            .filter(|row| row.kind == EntityKind::Organization && self.judge.is_listed(&row.value));
        let found: Vec<(String, String)> = listed
            .filter_map(|row| Some((row.party.clone(), row.value.rsplit_once(' ')?.0.to_owned())))
            .filter(|(_, start)| start.contains(' ') && self.seen.names.contains_key(start))
            .collect();
        for (party, start) in found {
            self.add_to(Some(party), EntityKind::Organization, &start);
        }
    }

    /// Rare words that one typing error separates from a word on the deny list.
    fn misspellings(&mut self) {
        let listed = self.rows.iter().filter(|row| self.judge.is_listed(&row.value));
        let words = listed.filter(|row| row.kind.is_name()).take(200).flat_map(|row| {
            let is_distinct =
                |word: &&str| word.len() >= MISSPELLED_FROM && self.vocabulary.is_rare(word);
            core(&row.value).into_iter().filter(is_distinct).map(move |word| (row, folded(word)))
        });
        let mut found = Vec::new();
        for (row, word) in words {
            let first: String = word.chars().take(1).flat_map(char::to_uppercase).collect();
            let rare = self.seen.rare.range(first.clone()..).map(|(other, _)| other);
            let is_near = |other: &&String| {
                other.len() >= MISSPELLED_FROM
                    && other.len().abs_diff(word.len()) <= 1
                    && strsim::osa_distance(&folded(other), &word) == 1
            };
            let near = rare.take_while(|other| other.starts_with(&first)).filter(is_near);
            found.extend(near.map(|other| (row.party.clone(), row.kind, other.clone())));
        }
        for (party, kind, word) in found {
            self.add_to(Some(party), kind, &word);
        }
    }
}
