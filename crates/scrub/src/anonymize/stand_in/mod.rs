//! Invents stand-ins, and recognizes them so that they do not block the next scan.
//!
//! Stand-ins are given out in the order of the plan, so one says nothing about its value but the shape and length.

mod names;
mod numbers;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::net::IpAddr;
use std::ops::Range;

use self::names::{Pool, Series};
use super::forms::{REDACTED, acronym, has_marker, split};
use super::group::Group;
use super::plan::{Action, EntityKind, Row};
use super::vocabulary::{self, Vocabulary, Word, cased, core, is_upper};
use crate::finding::{Category, Severity};
use crate::fold::{self, Spelling, folded};
use crate::rules::Rule;

/// The rule id of a finding that is a stand-in.
pub(crate) const RULE: &str = "personal.stand-in";

const SECRET: &str = "ExampleSecret";
/// What replaces a passage that has no other wording.
const OMITTED: &str = "[omitted]";

/// Most words of an organization's stand-in, besides its legal form.
const WORDS_MAX: usize = 3;

/// How far from its postal code a town may stand, in bytes.
const TOWN_BYTES: usize = 24;

/// Whether a word is an invented name that no list has as a real one.
pub(super) fn is_invented(vocabulary: Vocabulary<'_>, word: &str) -> bool {
    names::is_invented(word)
        && !vocabulary.is_given_name(word)
        && !vocabulary.is_surname(word)
        && !vocabulary.is_place(word)
}

/// Whether it is one of the ordinary words that fill up a company's stand-in.
pub(super) fn is_neutral(word: &str) -> bool {
    names::is_neutral(word)
}

pub(super) fn is_given_name(word: &str) -> bool {
    names::GIVEN.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// Whether a name consists of stand-ins. A given name alone is one if `text` also has it before an invented surname.
pub(crate) fn is_name(vocabulary: Vocabulary<'_>, name: &str, text: &str) -> bool {
    if is_given_name(name) {
        let next = |(at, _): (usize, &str)| {
            text[at + name.len()..].split(|c: char| !c.is_alphabetic()).nth(1)
        };
        return text.match_indices(name).take(64).filter_map(next).any(names::is_invented);
    }
    let words = || name.split(|c: char| !c.is_alphabetic());
    let is_real = |word: &str| {
        word.len() > 2
            && !is_given_name(word)
            && !is_invented(vocabulary, word)
            && !vocabulary::is_form(word)
            && !fold::is_title(word)
            && !vocabulary.is_common(word)
            && (vocabulary.may_be_name(word) || !crate::english::is_word(word))
            && !names::is_neutral(word)
            && !has_marker(word)
            && !vocabulary.is_particle(word)
    };
    words().any(|word| is_invented(vocabulary, word) || has_marker(word)) && !words().any(is_real)
}

/// Where a text has invented names, each with the given name before it.
pub(crate) fn names_in(vocabulary: Vocabulary<'_>, text: &str) -> Vec<Range<usize>> {
    let words = text.split(|c: char| !c.is_alphabetic());
    let invented = words.filter(|word| word.len() > 4 && is_invented(vocabulary, word));
    let range = |word: &str| {
        let start = word.as_ptr().addr() - text.as_ptr().addr();
        let given = Some(fold::last_word(&text[..start])).filter(|it| is_given_name(it));
        given.map_or(start, |it| it.as_ptr().addr() - text.as_ptr().addr())..start + word.len()
    };
    invented.map(range).collect()
}

/// Whether an address, a number or a handle is a stand-in.
pub(super) fn is_value(vocabulary: Vocabulary<'_>, value: &str) -> bool {
    let is_user = value
        .trim_start_matches('@')
        .strip_prefix("user")
        .is_some_and(|it| it.len() >= 3 && it.parse::<u32>().is_ok());
    is_user
        || numbers::is_identifier(value)
        || numbers::is_phone(value)
        || value.starts_with(SECRET)
        || value.split(|c: char| !c.is_alphabetic()).any(|word| is_invented(vocabulary, word))
            && value.contains(char::is_numeric)
}

/// Whether a rule matched a stand-in, or a part of one.
pub(crate) fn covers(
    vocabulary: Vocabulary<'_>,
    rule: &Rule,
    text: &str,
    range: Range<usize>,
) -> bool {
    let value = &text[range.clone()];
    match rule.category {
        Category::PersonalData if rule.id.contains("phone") && numbers::is_phone(value) => true,
        Category::PersonalData if rule.id.ends_with(".url") => {
            value.split('/').any(|it| it.ends_with(".example"))
        }
        Category::PersonalData if rule.id.contains("post-code") => {
            let near = [
                &text[text.floor_char_boundary(range.start.saturating_sub(TOWN_BYTES))..range.end],
                &text[range.start..text.floor_char_boundary(range.end + TOWN_BYTES)],
            ];
            near.into_iter().flat_map(split).any(names::is_town)
        }
        Category::PersonalData if rule.severity < Severity::High => {
            is_name(vocabulary, value, text)
                || !rule.id.contains("email") && value.len() > 4 && is_value(vocabulary, value)
        }
        _ if rule.severity < Severity::High => false,
        Category::Secret => {
            let number = value.split_once(SECRET).map(|(_, number)| number);
            number.is_some_and(|it| it.starts_with(char::is_numeric))
                || REDACTED.contains(value) && value.len() > 6
        }
        // The password and host of a connection string look like an e-mail address.
        Category::PersonalData if value.starts_with(SECRET) => true,
        // The user may have chosen a stand-in with letters that the rule for reserved domains does not match.
        Category::PersonalData if rule.id.ends_with("email-intl") => value.ends_with(".example"),
        Category::PersonalData if rule.id.ends_with("birth-date") => numbers::is_birth_date(value),
        Category::PersonalData if rule.id.contains("address") => {
            split(value).into_iter().any(names::is_invented)
        }
        Category::PersonalData => {
            numbers::is_identifier(value) || numbers::is_identifier(numbers::around(text, range))
        }
        _ => false,
    }
}

/// Whether a host belongs to nobody (RFC 2606).
pub(super) fn is_reserved_host(host: &str) -> bool {
    let is_top = ["example", "test", "invalid", "localhost"]
        .contains(&host.rsplit('.').next().unwrap_or(host));
    is_top || vocabulary::registered(host).1 == "example"
}

/// Gives each word of a name one stand-in, in whichever rows it occurs.
pub(super) struct StandIns<'l> {
    vocabulary: Vocabulary<'l>,
    /// By folded word.
    words: HashMap<String, String>,
    /// The initial of a stand-in, by the folded initial and surname of the person.
    initials: HashMap<(String, String), String>,
    /// Folded words and values that a new stand-in must not equal.
    taken: HashSet<String>,
    counters: HashMap<&'static str, usize>,
    series: HashMap<Pool, Series>,
    /// The last few words that were given out, which the next should not resemble.
    recent: String,
    /// The stand-ins of the organizations that parties are named after.
    organizations: HashMap<String, String>,
}

impl<'l> StandIns<'l> {
    /// `present` are the words of stand-ins that the files already have. Stand-ins that no longer fit their party are emptied.
    pub(super) fn new(
        rows: &mut [Row],
        vocabulary: Vocabulary<'l>,
        present: &BTreeSet<String>,
    ) -> Self {
        let (words, initials, counters, series, recent, organizations) = Default::default();
        let taken = present.iter().map(|word| folded(word)).collect();
        let mut this =
            Self { vocabulary, words, initials, taken, counters, series, recent, organizations };
        forget_outdated(rows);
        for row in rows.iter() {
            for text in [&row.value, &row.stand_in] {
                this.taken.insert(folded(text));
                this.taken.extend(split(text).into_iter().map(folded));
            }
        }
        // People first: a firm may bear a person's name, but a mailbox follows the person.
        let mut chosen: Vec<&Row> =
            rows.iter().filter(|row| row.action == Action::Replace).collect();
        chosen.sort_by_key(|row| row.kind);
        for row in chosen {
            match row.kind {
                EntityKind::Domain | EntityKind::Email => this.learn_domain(row),
                kind if kind.is_name() => this.learn(row),
                _ => {}
            }
        }
        this
    }

    fn learn_domain(&mut self, row: &Row) {
        let [host, with] =
            [&row.value, &row.stand_in].map(|it| it.rsplit('@').next().unwrap_or(it));
        if vocabulary::is_host(host)
            && vocabulary::is_host(with)
            && !vocabulary::is_mail_provider(host)
        {
            let key = format!("@{}", vocabulary::registered(host).0.to_lowercase());
            self.words.entry(key).or_insert_with(|| with.to_owned());
        }
    }

    /// Takes over the words of a stand-in that is already chosen.
    fn learn(&mut self, row: &Row) {
        let (words, others) = (core(&row.value), core(&row.stand_in));
        if row.kind == EntityKind::Organization && !others.is_empty() {
            self.organizations.insert(row.value.clone(), row.stand_in.clone());
        }
        if let ([given, .., surname], Some(other)) = (words.as_slice(), others.first()) {
            let first = |word: &str| word.chars().take(1).collect::<String>();
            self.initials.insert((folded(&first(given)), folded(surname)), first(other));
        }
        if words.len() != others.len() {
            return;
        }
        for (word, other) in words.into_iter().zip(others) {
            let is_distinct = row.kind == EntityKind::Person || self.is_distinct(word);
            if word != other && is_distinct && word.chars().count() > 1 {
                for spelling in [Spelling::Plain, Spelling::Expanded] {
                    self.words.entry(spelling.fold(word)).or_insert_with(|| other.to_owned());
                }
            }
        }
    }

    /// Fills in the empty stand-ins. `is_planned` tells whether a text contains a value that has to go.
    pub(super) fn fill(mut self, rows: &mut [Row], is_planned: impl Fn(&str) -> bool) {
        let mut order: Vec<usize> = (0..rows.len()).collect();
        order.sort_by_key(|at| (rows[*at].kind, !rows[*at].is_main()));
        let main: HashMap<String, usize> =
            rows.iter().enumerate().rev().map(|(at, row)| (row.value.clone(), at)).collect();
        for at in order {
            let party = main
                .get(&rows[at].party)
                .filter(|main| **main != at)
                .map(|main| rows[*main].clone());
            let row = &mut rows[at];
            // A later file may name a real person like an earlier stand-in.
            if !row.is_passage()
                && split(&row.stand_in).into_iter().any(names::is_invented)
                && is_planned(&row.stand_in)
            {
                self.words.retain(|_, with| !is_planned(with));
                row.stand_in.clear();
            }
            if row.action != Action::Replace
                || !row.stand_in.trim().is_empty()
                || row.kind.is_graphic()
            {
                continue;
            }
            row.stand_in =
                party.and_then(|party| self.alias(row, &party)).unwrap_or_else(|| self.of(row));
            if row.stand_in == row.value || row.check().is_err() || is_planned(&row.stand_in) {
                let word = self.next_word(Pool::Invented, &row.value);
                row.stand_in = match row.kind {
                    EntityKind::Email => format!("{}@example.com", word.to_lowercase()),
                    EntityKind::Domain => format!("{}.example", word.to_lowercase()),
                    _ => word,
                };
            }
            self.taken.insert(folded(&row.stand_in));
            if row.kind.is_name() {
                self.learn(row);
            }
        }
    }

    /// The stand-in of a party's other name, unless that shares a word with the main one.
    fn alias(&self, row: &Row, main: &Row) -> Option<String> {
        let (words, own) = (core(&row.value), core(&main.stand_in));
        if row.kind == main.kind
            && !own.is_empty()
            && words == core(&main.value)
            && words == split(&row.value)
        {
            return Some(own.join(" "));
        }
        if let (EntityKind::Term, [word]) = (row.kind, split(&row.value).as_slice())
            && let Some(written) = self.within(word, main)
        {
            return Some(written);
        }
        let is_shared = |word: &&str| self.words.contains_key(&folded(word));
        if !row.kind.is_name() && row.kind != EntityKind::Term
            || !main.kind.is_name()
            || own.is_empty()
            || words.iter().any(is_shared)
        {
            return None;
        }
        Some(match words.as_slice() {
            [word] if is_upper(word) && word.len() <= 5 => {
                acronym(&main.stand_in, word.chars().count())
            }
            [_] if main.kind == EntityKind::Person || own.len() > 1 => own[0].to_owned(),
            _ => own.join(" "),
        })
    }

    /// A word with a stand-in for only the party's name inside it, so that `oldacme` and `newacme` stay distinct.
    fn within(&self, word: &str, main: &Row) -> Option<String> {
        let (lower, names, own) =
            (word.to_ascii_lowercase(), core(&main.value), core(&main.stand_in));
        let whole = (names.concat(), own.concat());
        let parts = names
            .iter()
            .filter_map(|it| Some(((*it).to_owned(), self.words.get(&folded(it))?.clone())));
        let first =
            names.first().zip(own.first()).map(|(it, with)| ((*it).to_owned(), (*with).to_owned()));
        std::iter::once(whole).chain(parts).chain(first).find_map(|(name, with)| {
            let start =
                lower.find(&name.to_ascii_lowercase()).filter(|_| name.len() < word.len())?;
            let end = start + name.len();
            Some(format!(
                "{}{}{}",
                &word[..start],
                cased(&word[start..end], &name, &with),
                &word[end..]
            ))
        })
    }

    /// The stand-in of a word or an organization that has the same letters as a term.
    fn known_name(&self, term: &str) -> Option<String> {
        let key = folded(term);
        let own = self.organizations.iter().filter(|(name, _)| folded(&core(name).concat()) == key);
        self.words.get(&key).cloned().or_else(|| own.map(|(_, with)| core(with).join(" ")).min())
    }

    fn of(&mut self, row: &Row) -> String {
        let value = row.value.as_str();
        match row.kind {
            EntityKind::Image | EntityKind::Area => String::new(),
            EntityKind::Passage => OMITTED.to_owned(),
            _ if row.quoted_as() == Some(Group::Passage) => OMITTED.to_owned(),
            _ if row.quoted_as() == Some(Group::Date) => "[date]".to_owned(),
            _ if row.quoted_as() == Some(Group::Amount) => rewrite(value, |_, word| {
                if word.contains(char::is_numeric) { self.digits(word) } else { word.to_owned() }
            }),
            // `Brine well` also matches `Brinewell`, which must keep its stand-in.
            EntityKind::Term if let Some(known) = self.known_name(value) => known,
            EntityKind::Person => self.person(value),
            EntityKind::Organization | EntityKind::Place | EntityKind::Term => {
                self.organization(value)
            }
            EntityKind::Address => self.address(value),
            EntityKind::Domain => self.domain(value, &row.party),
            EntityKind::Email => self.email(value),
            EntityKind::BirthDate => numbers::birth_date(value),
            EntityKind::Secret => self.next("secret", |n| format!("{SECRET}{:03}", n + 1)),
            EntityKind::Phone => self.next("phone", |n| numbers::phone(value, n)),
            EntityKind::Identifier => match value.parse::<IpAddr>() {
                Ok(address) => self.next("host", |n| numbers::ip_address(address, n)),
                Err(_)
                    if value.contains(char::is_lowercase)
                        && !value.contains(':')
                        && value.matches(char::is_numeric).count() < 12 =>
                {
                    let at = if value.starts_with('@') { "@" } else { "" };
                    self.next("user", |n| format!("{at}user{}", n + 101))
                }
                Err(_) => {
                    let count = value.chars().filter(char::is_ascii_digit).count();
                    numbers::pin(value).unwrap_or_else(|| {
                        self.next(numbers::counter(count), |n| numbers::identifier(value, n))
                    })
                }
            },
        }
    }

    /// The next of a series that is neither a planned value nor used.
    fn next(&mut self, series: &'static str, make: impl Fn(usize) -> String) -> String {
        let counter = self.counters.entry(series).or_default();
        // A series that repeats itself would never end.
        for _ in 0..self.taken.len() {
            let made = make(*counter);
            *counter += 1;
            if self.taken.insert(folded(&made)) {
                return made;
            }
        }
        make(*counter)
    }

    /// A new word that is about as long as `like`.
    fn next_word(&mut self, pool: Pool, like: &str) -> String {
        let series = self.series.entry(pool).or_insert_with(|| Series::new(pool));
        loop {
            let word = series.next(like.chars().count(), &self.recent);
            if self.taken.insert(folded(&word)) {
                self.recent.insert_str(0, &word[..3]);
                self.recent.truncate(15);
                return word;
            }
        }
    }

    /// The one stand-in of a word.
    fn word(&mut self, word: &str, pool: Pool) -> String {
        let with =
            self.words.get(&folded(word)).cloned().unwrap_or_else(|| self.next_word(pool, word));
        self.words.entry(folded(word)).or_insert_with(|| with.clone());
        cased(word, "", &with)
    }

    fn is_distinct(&self, word: &str) -> bool {
        matches!(self.vocabulary.word(word), Word::Listed | Word::Unknown)
    }

    fn initial(&self, letter: &str, surname: &str) -> String {
        let known = self.initials.get(&(folded(letter), folded(surname)));
        let other = if letter.eq_ignore_ascii_case("j") { "K" } else { "J" };
        cased(letter, "", known.map_or(other, String::as_str))
    }

    fn person(&mut self, value: &str) -> String {
        let words = split(value);
        let vocabulary = self.vocabulary;
        let is_filler = |word: &str| {
            vocabulary.word(word) == Word::Filler
                && !(vocabulary.is_surname(word) && word.starts_with(char::is_uppercase))
        };
        let last = words.iter().rposition(|word| !is_filler(word)).unwrap_or(0);
        rewrite(value, |at, word| match word {
            _ if word.len() == 1 => self.initial(word, words[last]),
            _ if is_filler(word) => word.to_owned(),
            _ if at < last || words.len() == 1 && vocabulary.is_given_name(word) => {
                self.word(word, Pool::Given)
            }
            _ => self.word(word, Pool::Surname),
        })
    }

    /// Replaces all words but the legal form. A long name gets fewer.
    fn organization(&mut self, value: &str) -> String {
        let own = core(value);
        let is_own =
            |word: &str| own.is_empty() || own.iter().any(|it| it.as_ptr() == word.as_ptr());
        let mut left = if own.len() > WORDS_MAX { WORDS_MAX - 1 } else { usize::MAX };
        let mut has_invented = false;
        let written = rewrite(value, |_, word| match word {
            _ if !is_own(word) && (left > 0 || word.starts_with(char::is_uppercase)) => {
                word.to_owned()
            }
            _ if left == 0 => String::new(),
            _ if !word.contains(char::is_alphabetic) => self.digits(word),
            _ if has_invented && self.vocabulary.is_particle(word) => word.to_owned(),
            // Another letter would leave `Q Consortium` recognizable.
            _ if own.len() == 1 && word.len() == 1 => self.next_word(Pool::Invented, word),
            _ if word.len() <= 3 && (is_upper(word) || word.len() <= 2) => self.letters(word),
            _ => {
                left -= 1;
                // A word that names somebody in another row gets the same stand-in here.
                let is_name = self.words.contains_key(&folded(word))
                    || self.is_distinct(word)
                    || own.len() <= 1;
                let is_last =
                    own.last().is_some_and(|it| it.as_ptr() == word.as_ptr()) || left == 0;
                let neutral = names::neutral(word, is_last, value).filter(|_| has_invented);
                has_invented = true;
                if is_name {
                    self.word(word, Pool::Invented)
                } else if let Some(neutral) = neutral {
                    cased(word, "", neutral)
                } else {
                    cased(word, "", &self.next_word(Pool::Invented, word))
                }
            }
        });
        if own.len() > WORDS_MAX { split(&written).join(" ") } else { written }
    }

    /// The one stand-in of an abbreviation.
    fn letters(&mut self, word: &str) -> String {
        const CONSONANTS: &[u8] = b"VKZLMRNWJX";
        let letter = |n: usize, at: usize| {
            char::from(CONSONANTS[(n / 10_usize.pow(at as u32) + n * at + 3 * at) % 10])
        };
        let known = self.words.get(&folded(word)).cloned();
        let with = known.unwrap_or_else(|| {
            self.next("letters", |n| {
                (0..word.len().max(n.to_string().len())).map(|at| letter(n, at)).collect()
            })
        });
        self.words.insert(folded(word), with.clone());
        cased(word, "", &with)
    }

    /// Other digits in place of each.
    fn digits(&mut self, word: &str) -> String {
        let counter = self.counters.entry("digits").or_default();
        *counter += 1;
        numbers::house_number(word, *counter)
    }

    fn address(&mut self, value: &str) -> String {
        let vocabulary = self.vocabulary;
        // The first word of a line is replaced even if it names a kind of street, as in `Park Road`.
        let mut has_name = false;
        let written = rewrite(value, |_, word| {
            let is_generic = vocabulary.is_street(word)
                && (has_name || !word.starts_with(char::is_uppercase))
                || word.len() <= 2
                || ["suite", "floor", "apt", "box", "via", "calle"]
                    .contains(&folded(word).as_str());
            if word.contains(char::is_numeric) {
                return self.digits(word);
            }
            if is_generic {
                return word.to_owned();
            }
            has_name = true;
            let lower = word.to_lowercase();
            let mut endings =
                ["straße", "strasse", "str", "weg", "platz", "allee", "gasse", "straat", "gatan"]
                    .into_iter();
            let ending = endings
                .find(|it| lower.ends_with(it) && lower.len() > it.len())
                .unwrap_or_default();
            // Apart from the names, since a town in an address is not the person of that name.
            let key = format!(" {}", folded(word));
            let with =
                self.words.get(&key).cloned().unwrap_or_else(|| self.next_word(Pool::Street, word));
            self.words.insert(key, with.clone());
            cased(word, "", &(with + ending))
        });
        // The scanner tells a stand-in by its invented word, which `P.O. Box 12` would lack.
        if has_name {
            written
        } else {
            format!("{} {} Road", self.digits("10"), self.next_word(Pool::Street, ""))
        }
    }

    fn domain(&mut self, host: &str, party: &str) -> String {
        if vocabulary::is_mail_provider(host) || is_reserved_host(host) {
            return "example.com".to_owned();
        }
        let (domain, label) = vocabulary::registered(host);
        let key = format!("@{}", domain.to_lowercase());
        if let Some(known) = self.words.get(&key) {
            return known.clone();
        }
        let own = self
            .organizations
            .get(party)
            .and_then(|name| core(name).first().map(|word| folded(word)));
        let label = own.unwrap_or_else(|| {
            // Without the legal form, which the stand-in of an organization keeps.
            let name = self.organization(label);
            let words = Some(core(&name)).filter(|it| !it.is_empty());
            words.unwrap_or_else(|| split(&name)).join("-").to_lowercase()
        });
        let number = |n: usize| if n == 0 { String::new() } else { (n + 1).to_string() };
        self.counters.remove("domain");
        let with = self.next("domain", |n| format!("{label}{}.example", number(n)));
        self.words.insert(key, with.clone());
        with
    }

    /// Whether it is a dictionary word that is no planned or listed name, such as `directors`.
    fn is_plain(&self, word: &str) -> bool {
        crate::english::is_word(word)
            && !self.vocabulary.may_be_name(word)
            && !self.words.contains_key(&folded(word))
    }

    fn email(&mut self, address: &str) -> String {
        let (mailbox, host) = address.rsplit_once('@').unwrap_or((address, "example.com"));
        let surname = split(mailbox).last().copied().unwrap_or_default();
        // Beside a name, a dictionary word is probably the rest of that name.
        let is_impersonal = split(mailbox)
            .iter()
            .map(|part| part.trim_matches(char::is_numeric))
            .all(|word| word.is_empty() || vocabulary::is_role(word) || self.is_plain(word));
        let mailbox = rewrite(mailbox, |_, part| {
            let word = part.trim_matches(char::is_numeric);
            let rest = word
                .get(1..)
                .filter(|rest| rest.len() > 2 && self.words.contains_key(&folded(rest)));
            match rest {
                _ if word.is_empty() => self.digits(part),
                _ if word.len() == 1 => self.initial(word, surname),
                _ if vocabulary::is_role(word) || is_impersonal => word.to_owned(),
                Some(rest) if !self.words.contains_key(&folded(word)) => {
                    self.initial(&word[..1], rest) + &self.word(rest, Pool::Surname)
                }
                _ if self.vocabulary.is_given_name(word) => self.word(word, Pool::Given),
                _ => self.word(word, Pool::Surname),
            }
        });
        let (mailbox, domain) = (mailbox.to_lowercase(), self.domain(host, ""));
        let plain = format!("{mailbox}@{domain}");
        match self.taken.contains(&folded(&plain)) {
            true => self.next("mailbox", |n| format!("{mailbox}{}@{domain}", n + 2)),
            false => plain,
        }
    }
}

/// Empties the invented stand-ins that a merge, a split or a changed main stand-in has left behind.
fn forget_outdated(rows: &mut [Row]) {
    let is_invented = |row: &Row| {
        row.action == Action::Replace && split(&row.stand_in).into_iter().any(names::is_invented)
    };
    let first_words = |row: &Row| core(&row.stand_in).into_iter().map(folded).collect::<Vec<_>>();
    let main: HashMap<String, Row> = rows
        .iter()
        .rev()
        .filter(|row| row.kind.is_name() && row.action == Action::Replace)
        .map(|row| (row.value.clone(), row.clone()))
        .collect();
    let mut owners: HashMap<String, String> = HashMap::new();
    let mut has_changed = false;
    for row in rows
        .iter_mut()
        .filter(|row| is_invented(row) && (row.kind.is_name() || row.kind == EntityKind::Domain))
    {
        let is_outdated = match main.get(&row.party).filter(|main| main.value != row.value) {
            Some(main) if row.kind == EntityKind::Domain && main.kind == EntityKind::Person => {
                false
            }
            Some(main) => {
                !first_words(main).iter().any(|word| folded(&row.stand_in).contains(word))
            }
            // Two parties with one stand-in were one before.
            None => {
                row.is_main()
                    && *owners.entry(first_words(row).concat()).or_insert_with(|| row.party.clone())
                        != row.party
            }
        };
        if is_outdated {
            row.stand_in.clear();
            has_changed = true;
        }
    }
    for row in rows
        .iter_mut()
        .filter(|row| has_changed && row.kind == EntityKind::Email && is_invented(row))
    {
        row.stand_in.clear();
    }
}

/// A text with each word replaced, on one line.
fn rewrite(text: &str, mut replace: impl FnMut(usize, &str) -> String) -> String {
    let (mut written, mut end) = (String::new(), 0);
    for (at, word) in fold::words(text).into_iter().enumerate() {
        written.push_str(&text[end..word.start]);
        written.push_str(&replace(at, &text[word.clone()]));
        end = word.end;
    }
    written.push_str(&text[end..]);
    written.split_whitespace().collect::<Vec<_>>().join(" ")
}
