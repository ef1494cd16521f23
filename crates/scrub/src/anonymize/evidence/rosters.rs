//! Names that the layout of their line identifies: lists of people, job titles, a contract's parties, and the employers in a CV.

use std::collections::HashSet;
use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::mentions::{is_role, pattern};
use super::{Reading, phrases, sign};
use crate::anonymize::forms::split;
use crate::anonymize::vocabulary::{is_form, is_public};
use crate::recognize::Label;

static DISPLAY_NAME: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#""(?P<name>[^"\n<>@]{3,60})" <[^@\s<>]+@"#));
static ATTENDEES: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"(?mi)^\W{0,3}(?:attendees|attendance|attending|present|participants|apologies|absent|regrets|directors|guests|minute taker|scribe",
        r"|anwesende?|teilnehmer|teilnehmende|entschuldigt|protokoll|aanwezig|afwezig|deelnemers|présents|excusés|absents",
        r"|asistencia|asistentes|participantes|presentes|presenti|assenti|närvarande) ?:\s{0,3}(?P<list>(?:[^\n:]{2,400}, ?\n){0,4}[^\n:]{2,400})$",
    ))
});
static SEPARATOR: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\([^()]*\)|[,;\n\t]| (?:and|und|en|et|y|e|och|&) "));
/// `Developer: Ann Zyx - Zyx Web Design`.
static PARTY: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"(?m)^(?P<role>[A-Za-z]{5,12}):[ \t]+(?P<first>[^\n\t:,–]{3,50}?)(?:(?: [-–]|,) (?P<second>[^\n\t:,]{3,60}))? *$",
    )
});
static EMPLOYER: LazyLock<Regex> = LazyLock::new(|| {
    pattern(r"(?m)(?:^|\t)(?P<name>[^\n\t:,.]{3,50}?) [-–] (?P<town>\p{Lu}\p{Ll}+) *$")
});
/// What follows a signatory's or an officer's name.
static JOB_TITLE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"(?:, | ?\(| [-–|] | *\r?\n *)(?:C[EFOT]O|M\.D\.|(?i-u:(?:(?:co-?|managing|executive|vice|general|senior|project|authori[sz]ed) ?)?",
        r"(?:founder|director|president|chair(?:man|person|woman)?|secretary|treasurer|partner|proprietor|manager|counsel|signatory))\b)",
    ))
});
/// What precedes an officer's name.
static OFFICE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"\b(?:C[EFOT]O|President|Superintendent|Director|Chair(?:man|person|woman)?|Secretary|Treasurer|Manager|Mayor|Councill?or",
        r"|Commissioner|Trustee|Principal|Governor|Senator|Minister|Officer|Inspector|Attorney|Founder) ",
    ))
});
static CAPITALIZED_PAIR: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?P<given>\p{Lu}\p{Ll}{2,}) \p{Lu}\p{Ll}{2,}(?:-\p{Lu}\p{Ll}+)?"));

/// In languages that capitalize nouns, these show a word to be one.
#[rustfmt::skip]
const ARTICLES: &str = "das dem den der des die ein eine einem einen einer eines im am vom zum zur beim kein keine";
const NOUN_ENDINGS: [&str; 6] = ["heit", "keit", "schaft", "tion", "ung", "ungen"];

/// Fewest lines with a known name that make a list of people.
const LISTED_FROM: usize = 3;

impl Reading<'_> {
    pub(super) fn rosters(&mut self) {
        self.labelled_lines();
        self.lists();
        self.job_titles();
        if !self.is_english {
            self.foreign_names();
        }
    }

    /// In a list whose lines are mostly people with known given names, the other lines are people too.
    fn lists(&mut self) {
        let text = self.text;
        let line_of = |line: &str| {
            let start = line.as_ptr().addr() - text.as_ptr().addr();
            let range =
                phrases::trimmed(text, start..start + line.find(['<', '(']).unwrap_or(line.len()));
            let is_short = range.len() < 50 && text[range.clone()].contains(' ');
            let is_plain = |word: &&str| word.len() > 1 && crate::english::is_word(word);
            let is_person = is_short
                && self.is_person(&range)
                && !split(&text[range.clone()]).iter().all(is_plain);
            (range, is_person)
        };
        let lines: Vec<(Range<usize>, bool)> = text.lines().map(line_of).collect();
        let mut people = Vec::new();
        // A single word, such as an account's name, does not end a list.
        for list in
            lines.split(|(range, is_person)| !is_person && text[range.clone()].contains(' '))
        {
            let names = || list.iter().filter(|(_, is_person)| *is_person).map(|(range, _)| range);
            let is_known = |range: &&Range<usize>| {
                self.vocabulary.is_given_name(split(&text[(*range).clone()])[0])
            };
            let known = names().filter(is_known).count();
            if known >= LISTED_FROM && known * 2 > names().count() {
                people.extend(names().cloned());
            }
        }
        people.into_iter().for_each(|range| self.mention(range, Label::Person, sign::DECLARED));
    }

    fn job_titles(&mut self) {
        let text = self.text;
        let before =
            JOB_TITLE.find_iter(text).filter_map(|title| phrases::before(text, title.start()));
        let after = OFFICE.find_iter(text).filter_map(|title| phrases::after(text, title.end()));
        for name in before.chain(after).filter(|name| !name.is_empty()) {
            let words = split(&self.text[name.clone()]);
            let vocabulary = self.vocabulary;
            // The dictionary has many surnames that the lists of names lack.
            let is_part = |word: &&str| {
                !vocabulary.is_only_a_place(word)
                    && (vocabulary.may_be_name(word)
                        || !vocabulary.is_common(word) && !is_form(word) && !is_public(word))
            };
            let is_clear = |word: &&str| word.len() > 3 && !crate::english::is_word(word);
            if (2..=3).contains(&words.len())
                && vocabulary.may_be_name(words[0])
                && words.iter().all(is_part)
                && words.iter().any(is_clear)
            {
                self.mention(name, Label::Person, sign::DECLARED);
            }
        }
    }

    /// A given name and the capitalized word after it, unless the text uses either as a noun.
    fn foreign_names(&mut self) {
        let text = self.text;
        let words =
            || text.split_whitespace().map(|it| it.trim_matches(|c: char| !c.is_alphabetic()));
        let is_article = |word: &str| ARTICLES.split(' ').any(|it| it.eq_ignore_ascii_case(word));
        let nouns: HashSet<&str> = words()
            .zip(words().skip(1))
            .filter(|(first, _)| is_article(first))
            .map(|(_, it)| it)
            .collect();
        let mut at = 0;
        while let Some(pair) = CAPITALIZED_PAIR.captures_at(text, at) {
            let (given, name) = (&pair["given"], pair.get_match());
            at = name.start() + given.len();
            let is_noun = |word: &str| {
                nouns.contains(word)
                    || self.vocabulary.is_common(word)
                    || NOUN_ENDINGS.iter().any(|end| word.ends_with(end))
            };
            if self.vocabulary.is_given_name(given)
                && !self.vocabulary.is_place(given)
                && !text[..name.start()].ends_with(char::is_alphabetic)
                && !name.as_str().split(' ').any(is_noun)
            {
                self.mention(name.range(), Label::Person, sign::CUE);
            }
        }
    }

    fn labelled_lines(&mut self) {
        let text = self.text;
        for name in DISPLAY_NAME.captures_iter(text).filter_map(|it| it.name("name")) {
            if name.as_str().contains(' ') && self.is_person(&name.range()) {
                self.mention(name.range(), Label::Person, sign::CUE);
            }
        }
        for list in ATTENDEES.captures_iter(text).filter_map(|it| it.name("list")) {
            for item in SEPARATOR.split(list.as_str()) {
                let start = item.as_ptr().addr() - text.as_ptr().addr();
                let range = phrases::trimmed(text, start..start + item.len());
                if self.is_person(&range) {
                    self.mention(range, Label::Person, sign::DECLARED);
                }
            }
        }
        for line in PARTY.captures_iter(text).filter(|it| is_role(&it["role"])) {
            let Some(first) = line.name("first").map(|it| it.range()).filter(|it| self.is_name(it))
            else {
                continue;
            };
            let first_word = split(&text[first.clone()])[0];
            if crate::fold::is_title(first_word) {
                // The title has marked a person.
            } else if self.vocabulary.is_given_name(first_word) && self.is_person(&first) {
                self.mention(first, Label::Person, sign::DECLARED);
                if let Some(firm) = line
                    .name("second")
                    .filter(|it| self.is_name(&it.range()) && it.as_str().contains(' '))
                {
                    // After a comma it is as often a job title.
                    let is_firm = !text[..firm.start()].ends_with(", ");
                    self.mention(
                        firm.range(),
                        Label::Organization,
                        if is_firm { sign::DECLARED } else { sign::CUE },
                    );
                }
            } else {
                self.mention(first, Label::Organization, sign::CUE);
            }
        }
        let is_employer = |line: &regex::Captures<'_>| {
            self.vocabulary.is_place(&line["town"])
                && !self.vocabulary.is_common(&line["town"])
                && !self.vocabulary.is_place(&line["name"])
        };
        let employers = EMPLOYER
            .captures_iter(text)
            .filter(is_employer)
            .filter_map(|it| Some(it.name("name")?.range()));
        let employers: Vec<Range<usize>> = employers.filter(|it| self.is_name(it)).collect();
        if employers.len() > 2 {
            employers
                .into_iter()
                .for_each(|range| self.mention(range, Label::Organization, sign::CUE));
        }
    }

    /// Whether a range is one capitalized phrase.
    fn is_name(&self, range: &Range<usize>) -> bool {
        !range.is_empty()
            && phrases::after(self.text, range.start)
                .is_some_and(|it| it.start == range.start && it.end >= range.end)
    }

    fn is_person(&self, range: &Range<usize>) -> bool {
        let words = split(&self.text[range.clone()]);
        let fits = |word: &&str| {
            !phrases::is_capitalized(word)
                || word.len() == 1
                || self.vocabulary.may_be_name(word) && word.contains(char::is_lowercase)
        };
        self.is_name(range) && words.len() <= 4 && words.iter().all(fits)
    }
}
