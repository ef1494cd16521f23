//! Invents stand-ins, and recognizes them so that they do not block the next scan.
//!
//! Stand-ins are numbered in the order of the plan, so one says nothing about its value but the shape.

mod names;
mod numbers;

use std::collections::{HashMap, HashSet};
use std::net::IpAddr;
use std::ops::Range;

use self::names::Pool;
use super::forms::{REDACTED, split};
use super::plan::{Action, EntityKind, Row};
use super::vocabulary::{self, Vocabulary, Word, cased};
use crate::finding::{Category, Severity};
use crate::fold::{self, Spelling, folded};
use crate::rules::Rule;

/// The rule id of a finding that is a stand-in.
pub(crate) const RULE: &str = "personal.stand-in";

const SECRET: &str = "ExampleSecret";

/// Whether a blocking rule matched a stand-in, or a part of one.
pub(crate) fn covers(rule: &Rule, text: &str, range: Range<usize>) -> bool {
    let value = &text[range.clone()];
    match rule.category {
        _ if rule.severity < Severity::High => false,
        Category::Secret => {
            let number = value.split_once(SECRET).map(|(_, number)| number);
            number.is_some_and(|it| it.starts_with(char::is_numeric))
                || REDACTED.contains(value) && value.len() > 6
        }
        // The password and host of a connection string look like an e-mail address.
        Category::PersonalData if value.starts_with(SECRET) => true,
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
}

impl<'l> StandIns<'l> {
    pub(super) fn new(rows: &[Row], vocabulary: Vocabulary<'l>) -> Self {
        let (words, initials, counters) = (HashMap::new(), HashMap::new(), HashMap::new());
        let mut this = Self { vocabulary, words, initials, taken: HashSet::new(), counters };
        for row in rows {
            for text in [&row.value, &row.stand_in] {
                this.taken.insert(folded(text));
                this.taken.extend(split(text).into_iter().map(folded));
            }
            if row.kind.is_name() && row.action == Action::Replace {
                this.learn(row);
            }
        }
        this
    }

    /// Takes over the words of a stand-in that is already chosen.
    fn learn(&mut self, row: &Row) {
        let (words, others) = (split(&row.value), split(&row.stand_in));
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
        order.sort_by_key(|at| rows[*at].kind);
        for at in order {
            let row = &mut rows[at];
            if row.action != Action::Replace || !row.stand_in.trim().is_empty() {
                continue;
            }
            row.stand_in = self.of(row.kind, &row.value);
            if row.stand_in == row.value || row.check().is_err() || is_planned(&row.stand_in) {
                let word = self.next_word(Pool::Invented);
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

    fn of(&mut self, kind: EntityKind, value: &str) -> String {
        match kind {
            EntityKind::Person => self.person(value),
            EntityKind::Organization | EntityKind::Place | EntityKind::Term => {
                self.organization(value)
            }
            EntityKind::Address => self.address(value),
            EntityKind::Domain => self.domain(value),
            EntityKind::Email => self.email(value),
            EntityKind::BirthDate => numbers::birth_date(value),
            EntityKind::Secret => self.next("secret", |n| format!("{SECRET}{:03}", n + 1)),
            EntityKind::Phone => self.next("phone", |n| numbers::phone(value, n)),
            EntityKind::Identifier => match value.parse::<IpAddr>() {
                Ok(address) => self.next("host", |n| numbers::ip_address(address, n)),
                Err(_) if value.contains(char::is_lowercase) && !value.contains(':') => {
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

    fn next_word(&mut self, pool: Pool) -> String {
        self.next(pool.name(), |n| pool.word(n))
    }

    /// The one stand-in of a word.
    fn word(&mut self, word: &str, pool: Pool) -> String {
        let with = self.words.get(&folded(word)).cloned().unwrap_or_else(|| self.next_word(pool));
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

    /// Replaces the distinct words, or the first one if all are ordinary.
    fn organization(&mut self, value: &str) -> String {
        let words = split(value);
        let is_own = |word: &&str| self.is_distinct(word);
        let ordinary = match words.iter().any(is_own) {
            true => None,
            false => Some(
                words.iter().position(|it| self.vocabulary.word(it) != Word::Filler).unwrap_or(0),
            ),
        };
        rewrite(value, |at, word| match word {
            _ if !word.contains(char::is_alphabetic) => self.digits(word),
            // A word that names somebody in another row goes here too.
            _ if self.words.contains_key(&folded(word)) => self.word(word, Pool::Invented),
            _ if self.is_distinct(word) || words.len() == 1 => self.word(word, Pool::Invented),
            _ if ordinary == Some(at) => cased(word, "", &self.next_word(Pool::Invented)),
            _ => word.to_owned(),
        })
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
                self.words.get(&key).cloned().unwrap_or_else(|| self.next_word(Pool::Street));
            self.words.insert(key, with.clone());
            cased(word, "", &(with + ending))
        });
        // The scanner tells a stand-in by its invented word, which `P.O. Box 12` would lack.
        if has_name {
            written
        } else {
            format!("{} {} Road", self.digits("10"), self.next_word(Pool::Street))
        }
    }

    fn domain(&mut self, host: &str) -> String {
        if vocabulary::is_mail_provider(host) || is_reserved_host(host) {
            return "example.com".to_owned();
        }
        let (domain, label) = vocabulary::registered(host);
        let key = format!("@{}", domain.to_lowercase());
        if let Some(known) = self.words.get(&key) {
            return known.clone();
        }
        let label = self.organization(label).to_lowercase();
        let number = |n: usize| if n == 0 { String::new() } else { (n + 1).to_string() };
        self.counters.remove("domain");
        let with = self.next("domain", |n| format!("{label}{}.example", number(n)));
        self.words.insert(key, with.clone());
        with
    }

    fn email(&mut self, address: &str) -> String {
        let (mailbox, host) = address.rsplit_once('@').unwrap_or((address, "example.com"));
        let surname = split(mailbox).last().copied().unwrap_or_default();
        let mailbox = rewrite(mailbox, |_, part| {
            let word = part.trim_matches(char::is_numeric);
            let rest = word
                .get(1..)
                .filter(|rest| rest.len() > 2 && self.words.contains_key(&folded(rest)));
            match rest {
                _ if word.is_empty() => self.digits(part),
                _ if word.len() == 1 => self.initial(word, surname),
                _ if vocabulary::is_role(word) => word.to_owned(),
                Some(rest) if !self.words.contains_key(&folded(word)) => {
                    self.initial(&word[..1], rest) + &self.word(rest, Pool::Surname)
                }
                _ if self.vocabulary.is_given_name(word) => self.word(word, Pool::Given),
                _ => self.word(word, Pool::Surname),
            }
        });
        let (mailbox, domain) = (mailbox.to_lowercase(), self.domain(host));
        let plain = format!("{mailbox}@{domain}");
        match self.taken.contains(&folded(&plain)) {
            true => self.next("mailbox", |n| format!("{mailbox}{}@{domain}", n + 2)),
            false => plain,
        }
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
