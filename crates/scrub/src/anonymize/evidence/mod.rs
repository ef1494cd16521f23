//! What the files say about names and values. The readers hand each text here with its hits; `parties` then weighs
//! what all files said together.

mod contacts;
mod data;
mod mentions;
mod phrases;
mod references;
mod rosters;
mod tokens;
mod values;

pub(crate) use self::data::Columns;
pub(super) use self::mentions::{is_role, pattern};
pub(super) use self::phrases::is_opener;
pub(super) use self::tokens::{Usage, is_month_of_date};

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use super::code;
use super::named::PartyNames;
use super::plan::EntityKind;
use super::vocabulary::Vocabulary;
use crate::block::Block;
use crate::finding::Channel;
use crate::recognize::Label;
use crate::scan::Scanner;
use crate::search::{Hit, What};

/// Most distinct words that are counted.
const WORDS_MAX: usize = 200_000;
/// How far before a value its owner may be named, in bytes.
const OWNER_BYTES: usize = 300;

/// Reasons to believe that a phrase names a party, as bits.
pub(super) mod sign {
    /// It is on the deny list.
    pub(crate) const LISTED: u16 = 1;
    /// It ends in `Ltd` or the like.
    pub(crate) const LEGAL_FORM: u16 = 1 << 1;
    /// It has `University` or the like in it.
    pub(crate) const INSTITUTION: u16 = 1 << 2;
    /// It follows `Ms`, or is an author, or stands under a header such as `Employee`.
    pub(crate) const DECLARED: u16 = 1 << 3;
    /// A contract gives it a short name or a role.
    pub(crate) const DEFINED: u16 = 1 << 4;
    /// It follows words such as `Prepared for` or `Dear`.
    pub(crate) const CUE: u16 = 1 << 5;
    /// The model found it.
    pub(crate) const MODEL: u16 = 1 << 6;
    /// The word lists found it.
    pub(crate) const RULE: u16 = 1 << 7;
    /// It is part of an e-mail address.
    pub(crate) const MAILBOX: u16 = 1 << 8;
    /// It occurs in English prose, where a capital and the dictionary mean something.
    pub(crate) const ENGLISH: u16 = 1 << 9;
    /// That prose is long enough to tell its language.
    pub(crate) const PROSE: u16 = 1 << 10;
    /// It occurs in a date, a column of like values, a formula or a command.
    pub(crate) const DATA: u16 = 1 << 11;
}

/// Everything that was seen of one phrase.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Mention {
    pub(super) count: u32,
    /// For a person, an organization and a place.
    votes: [u32; 3],
    pub(super) signs: u16,
}

impl Mention {
    pub(super) const fn has(self, signs: u16) -> bool {
        self.signs & signs != 0
    }

    pub(super) const fn label(self) -> Label {
        match self.votes {
            [person, other, place] if person >= other && person >= place => Label::Person,
            [_, other, place] if other >= place => Label::Organization,
            _ => Label::Place,
        }
    }

    /// Whether it was only ever taken for one sort of name.
    pub(super) fn is_unanimous(self) -> bool {
        self.votes.iter().filter(|votes| **votes > 0).count() == 1
    }

    pub(super) fn add(&mut self, other: Self) {
        self.count = self.count.saturating_add(other.count);
        self.signs |= other.signs;
        for (own, more) in self.votes.iter_mut().zip(other.votes) {
            *own = own.saturating_add(more);
        }
    }

    pub(super) fn of(label: Label, signs: u16) -> Self {
        let weight = match signs {
            sign::RULE => 2,
            sign::MODEL => 3,
            sign::CUE | sign::DEFINED | sign::MAILBOX => 1,
            _ => 100,
        };
        let votes = [Label::Person, Label::Organization, Label::Place];
        Self { count: 1, votes: votes.map(|it| if it == label { weight } else { 0 }), signs }
    }
}

/// What was seen. Merging is commutative, so the order in which files are read does not matter.
#[derive(Debug, Default)]
pub(super) struct Seen {
    pub(super) names: BTreeMap<String, Mention>,
    /// Short names and names in other scripts, each with the name that a text pairs it with.
    pub(super) aliases: BTreeSet<(String, String)>,
    /// Values other than names, and whether the evidence is strong.
    pub(super) values: BTreeMap<(EntityKind, String), bool>,
    /// Values, each with the names that precede it, and the least distance.
    pub(super) owners: BTreeMap<String, BTreeMap<String, usize>>,
    /// Domains of links.
    pub(super) sites: BTreeSet<String>,
    /// Accounts on code hosts, each with a repository.
    pub(super) accounts: BTreeSet<(String, String)>,
    /// Those of them that source code refers to.
    pub(super) accounts_in_code: BTreeSet<String>,
    /// Those with a link to a change or an issue.
    pub(super) accounts_with_work: BTreeSet<String>,
    /// Segments of links' paths that are no ordinary words, each after its domain.
    pub(super) paths: BTreeSet<(String, String)>,
    /// Forms of the listed names, each with its kind and the name as it was listed.
    pub(super) named: BTreeSet<(String, EntityKind, String)>,
    pub(super) tokens: tokens::Tokens,
    /// The name of a column, by each of its cells and their words.
    columns: BTreeMap<String, String>,
    /// The cells of columns of like values and the strings of formulas, folded.
    pub(super) data: BTreeSet<String>,
    /// Standard accounts of servers, each with its `@`.
    pub(super) logins: BTreeSet<String>,
    /// Bytes of text in each other language, by its English name.
    languages: BTreeMap<&'static str, usize>,
    /// Dictionary words that occur in lower case.
    pub(super) lower_case: BTreeSet<String>,
    /// Capitalized words of English prose that no list has.
    pub(super) rare: BTreeMap<String, u32>,
    /// Neighboring words of English text that can only be names.
    pub(super) pairs: BTreeSet<(String, String)>,
    /// The same of mailboxes, where no list has either word.
    pub(super) mailbox_pairs: BTreeSet<(String, String)>,
    /// What code imports, and the names under which it is published.
    pub(super) imports: BTreeSet<String>,
    pub(super) packages: BTreeSet<String>,
    /// Names that code defines or calls.
    pub(super) identifiers: BTreeSet<String>,
    /// Words of stand-ins that the files already have.
    pub(super) stand_ins: BTreeSet<String>,
    /// Numbers and addresses that are stand-ins, and their words.
    pub(super) taken: BTreeSet<String>,
    /// Outermost files and repositories that may have pictures.
    pub(super) illustrated: BTreeSet<String>,
    /// Bytes of text that is surely English, and surely not.
    english: usize,
    foreign: usize,
}

impl Seen {
    pub(super) fn name(&mut self, name: &str, mention: Mention) {
        let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
        self.names.entry(name).or_default().add(mention);
    }

    pub(super) fn value(&mut self, kind: EntityKind, value: &str, is_strong: bool) {
        // A house number in a column of its own is no address, and would match any such number.
        if kind == EntityKind::Address
            && value.trim().len() < 5
            && !value.contains(char::is_alphabetic)
        {
            return;
        }
        *self.values.entry((kind, value.trim().to_owned())).or_default() |= is_strong;
    }

    pub(super) fn merge(&mut self, mut other: Self) {
        for (name, mention) in other.names {
            self.names.entry(name).or_default().add(mention);
        }
        for (value, is_strong) in other.values {
            *self.values.entry(value).or_default() |= is_strong;
        }
        for (value, owners) in other.owners {
            let known = self.owners.entry(value).or_default();
            for (owner, distance) in owners {
                let least = known.entry(owner).or_insert(distance);
                *least = distance.min(*least);
            }
        }
        self.sites.extend(other.sites);
        if self.rare.len() > WORDS_MAX {
            other.rare.retain(|word, _| self.rare.contains_key(word));
        }
        for (word, count) in other.rare {
            *self.rare.entry(word).or_default() += count;
        }
        self.tokens.merge(other.tokens);
        self.named.extend(other.named);
        for (value, column) in other.columns {
            let is_full = self.columns.len() >= WORDS_MAX;
            match self.columns.get_mut(&value) {
                Some(known) if column < *known => *known = column,
                None if !is_full => _ = self.columns.insert(value, column),
                _ => {}
            }
        }
        if self.data.len() < WORDS_MAX {
            self.data.extend(other.data);
        }
        self.logins.extend(other.logins);
        self.mailbox_pairs.extend(other.mailbox_pairs);
        for (language, bytes) in other.languages {
            let known = self.languages.entry(language).or_default();
            *known = known.saturating_add(bytes);
        }
        self.accounts_in_code.extend(other.accounts_in_code);
        self.accounts_with_work.extend(other.accounts_with_work);
        if self.paths.len() < WORDS_MAX {
            self.paths.extend(other.paths);
        }
        self.aliases.extend(other.aliases);
        self.accounts.extend(other.accounts);
        self.lower_case.extend(other.lower_case);
        self.imports.extend(other.imports);
        self.packages.extend(other.packages);
        if self.identifiers.len() < WORDS_MAX {
            self.identifiers.extend(other.identifiers);
        }
        if self.pairs.len() < WORDS_MAX {
            self.pairs.extend(other.pairs);
        }
        self.stand_ins.extend(other.stand_ins);
        self.taken.extend(other.taken);
        self.english += other.english;
        self.foreign += other.foreign;
    }

    /// The languages that make up a good part of the text. A slide or a table of abbreviations can look like any.
    pub(super) fn other_languages(&self) -> Vec<&'static str> {
        let is_substantial =
            |bytes: usize| bytes > 2_000 || bytes.saturating_mul(4) > self.english + self.foreign;
        self.languages
            .iter()
            .filter(|(_, bytes)| is_substantial(**bytes))
            .map(|(name, _)| *name)
            .collect()
    }

    pub(super) const fn is_mostly_english(&self) -> bool {
        self.foreign <= self.english
    }

    /// Headings and cells are too short to tell their language. They have that of most of the text.
    pub(super) fn settle_language(&mut self) {
        if !self.is_mostly_english() {
            self.rare.clear();
            self.pairs.clear();
            self.names
                .values_mut()
                .filter(|it| !it.has(sign::PROSE))
                .for_each(|it| it.signs &= !sign::ENGLISH);
        }
    }
}

/// Collects for all threads of a scan.
#[derive(Debug)]
pub(crate) struct Evidence(Mutex<Seen>, PartyNames);

impl Evidence {
    pub(super) fn new(listed: PartyNames) -> Self {
        Self(Mutex::default(), listed)
    }

    fn with(&self, change: impl FnOnce(&mut Seen)) {
        change(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner));
    }

    pub(super) fn take(&self) -> Seen {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn may_have_pictures(&self, outermost: &str) {
        self.with(|seen| seen.illustrated.extend([outermost.to_owned()]));
    }
}

/// One text while it is read.
struct Reading<'t> {
    scanner: &'t Scanner,
    vocabulary: Vocabulary<'t>,
    text: &'t str,
    hits: &'t [Hit],
    is_source: bool,
    /// Whether a reader of the copy would see it.
    is_copied: bool,
    is_english: bool,
    is_prose: bool,
    /// Set if it is surely not English.
    language: Option<whatlang::Lang>,
    seen: Seen,
    /// Where names and values stand.
    names: Vec<Range<usize>>,
    values: Vec<Range<usize>>,
    /// Where cells and data stand, in order.
    cells: Vec<Range<usize>>,
    data: Vec<Range<usize>>,
}

impl<'t> Reading<'t> {
    fn new(scanner: &'t Scanner, text: &'t str, hits: &'t [Hit]) -> Self {
        let (vocabulary, seen) = (Vocabulary(scanner.rules.detector.lexicon()), Seen::default());
        let (names, values, cells, data) = Default::default();
        Self {
            scanner,
            vocabulary,
            text,
            hits,
            is_source: false,
            is_copied: true,
            is_english: false,
            is_prose: false,
            language: None,
            seen,
            names,
            values,
            cells,
            data,
        }
    }

    /// Notes the forms in which the listed names surely occur.
    fn listed_names(&mut self) {
        let Some(evidence) = &self.scanner.evidence else { return };
        for named in evidence.1.search(self.text).into_iter().filter(|it| it.is_certain) {
            let (written, key) = (&self.text[named.range.clone()], named.key.text.as_str());
            // The row of an organization would leave `Acme network` for ordinary words.
            let is_lowered = key.contains(' ')
                && written != key
                && written.contains(' ')
                && written.split(' ').any(|word| word.starts_with(char::is_lowercase));
            // It would also leave `Acme Net work`, which OCR may have read.
            let is_broken = super::forms::split(written).len() > super::forms::split(key).len();
            let (kind, form) = match named.is_inside {
                true => (EntityKind::Term, written),
                false if is_lowered || is_broken || named.key.needs_term() => {
                    (EntityKind::Term, key)
                }
                false => (EntityKind::Organization, key),
            };
            self.seen.named.insert((form.to_owned(), kind, named.key.party.clone()));
        }
    }

    fn read(mut self, columns: Columns) -> Seen {
        self.data(columns);
        self.language =
            (!self.is_source).then(|| crate::english::other_language(self.text)).flatten();
        self.seen.languages.extend(self.language.map(|it| (it.eng_name(), self.text.len())));
        self.is_english = !self.is_source && self.language.is_none();
        self.is_prose = self.is_english && crate::english::is_english(self.text) == Some(true);
        self.seen.english = if self.is_prose { self.text.len() } else { 0 };
        self.seen.foreign = if self.is_english || self.is_source { 0 } else { self.text.len() };
        self.names.extend(
            self.hits.iter().filter(|hit| hit.what == What::DenyList).map(|hit| hit.start..hit.end),
        );
        self.listed_names();
        if self.is_copied {
            self.tokens();
        }
        self.contacts();
        self.mentions();
        if !self.is_source {
            self.rosters();
        }
        self.names.sort_by_key(|name| (name.start, name.end));
        for value in &self.values {
            let before = &self.names[..self.names.partition_point(|it| it.start < value.start)];
            let near = before.iter().rev().take(6).filter(|it| {
                value.start - it.start < OWNER_BYTES
                    && is_beside(&self.text[it.end.min(value.start)..value.start])
            });
            let owners =
                self.seen.owners.entry(self.text[value.clone()].to_lowercase()).or_default();
            for name in near {
                owners
                    .entry(self.text[name.clone()].to_owned())
                    .or_insert(value.start - name.start);
            }
        }
        self.seen
    }
}

/// Whether only labels and other details lie between a name and a value, as in a letterhead. A wrong owner would keep
/// the value when that party is kept.
fn is_beside(between: &str) -> bool {
    let words: Vec<&str> = between.split_whitespace().collect();
    let is_prose = |word: &str| {
        word.len() > 2 && word.trim_end_matches(['.', ',']).chars().all(char::is_lowercase)
    };
    let ends_sentence = |two: &[&str]| {
        is_prose(two[0]) && two[0].ends_with('.') && two[1].starts_with(char::is_uppercase)
    };
    words.iter().filter(|word| is_prose(word)).count() <= 3 && !words.windows(2).any(ends_sentence)
}

impl Scanner {
    /// Takes a text of the file with this name, if a plan is being made.
    pub(crate) fn observe(&self, file: &str, text: &str, hits: &[Hit], columns: Columns) {
        let Some(evidence) = &self.evidence else { return };
        let mut reading = Reading::new(self, text, hits);
        reading.is_source = code::is_source(file) || text.starts_with("#!/");
        if reading.is_source {
            reading.seen.imports.extend(code::imports(file, text));
            reading.seen.packages.extend(code::package(file, text));
            reading.seen.identifiers.extend(code::identifiers(text));
        }
        let seen = if code::is_lock_file(file) { reading.seen } else { reading.read(columns) };
        evidence.with(|all| all.merge(seen));
    }

    /// Takes the cells under a header such as `Client`, unless most are ordinary words, as the labels of a form are.
    pub(crate) fn observe_column(&self, cells: &[(Label, &str)]) {
        let Some(evidence) = &self.evidence else { return };
        let vocabulary = Vocabulary(self.rules.detector.lexicon());
        let is_name = |(label, cell): &&(Label, &str)| {
            let fits = |word: &str| {
                vocabulary.may_be_name(word)
                    && (*label == Label::Person || !crate::english::is_word(word))
            };
            cell.split_whitespace().any(|word| fits(word) || super::vocabulary::is_form(word))
        };
        if cells.iter().filter(is_name).count() * 3 >= cells.len() {
            evidence.with(|seen| {
                cells
                    .iter()
                    .for_each(|(label, cell)| seen.name(cell, Mention::of(*label, sign::DECLARED)))
            });
        }
    }

    /// The same for a part of a document. Its styles, settings and color profiles name nobody.
    pub(crate) fn observe_block(&self, block: &Block, hits: &[Hit], names: &[Hit]) {
        let Some(evidence) = &self.evidence else { return };
        let is_copied =
            block.each().any(|(place, text)| crate::received::is_shown(block, place, text));
        let is_setting = |channel| matches!(channel, Channel::OtherPart | Channel::Metadata);
        if !is_copied && block.each().all(|(place, _)| is_setting(place.channel)) {
            return;
        }
        let mut hits = [hits, names].concat();
        hits.sort_unstable();
        let mut reading = Reading::new(self, block.text(), &hits);
        reading.is_copied = is_copied;
        let seen = reading.read(Columns::of(block));
        evidence.with(|all| all.merge(seen));
    }
}
