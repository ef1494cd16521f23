//! Names in one text, each with what its surroundings say of it.

use std::collections::HashSet;
use std::ops::Range;
use std::sync::LazyLock;

use attestry_vocabulary::legal_forms::EVIDENCE;
use regex::Regex;
use whatlang::Lang;

use super::{Mention, Reading, phrases, sign};
use crate::anonymize::forms::split;
use crate::anonymize::stand_in;
use crate::anonymize::vocabulary::{
    INSTITUTIONS, core, is_document_title, is_institution, is_upper,
};
use crate::detect::generic::is_generic;
use crate::detect::legal_forms::form_patterns;
use crate::detect::people::Entity;
use crate::finding::Category;
use crate::recognize::Label;
use crate::rules::Trigger;
use crate::search::What;
use crate::{english, fold};

/// After a name, these make it that of a law, a method or a thing.
#[rustfmt::skip]
const EPONYMS: &str = "act acts algorithm amendment award code convention directive distribution doctrine effect equation filter \
    formula index law license licence method model principle prize protocol ratio regulation rule scale test \
    theorem transform treaty";

/// Roles that contracts give their parties.
#[rustfmt::skip]
const ROLES: &str = "advisor agency borrower buyer client company consultant contractor contributor customer developer distributor \
    employee employer executive foundation grantee guarantor investor landlord lender lessee lessor licensee licensor \
    organization organisation owner partner project provider purchaser recipient seller sponsor supplier tenant vendor";

pub(in crate::anonymize) fn is_role(word: &str) -> bool {
    ROLES.split_whitespace().any(|role| role.eq_ignore_ascii_case(word))
}

#[expect(clippy::expect_used, reason = "the patterns are constants, and tests compile each")]
pub(in crate::anonymize) fn pattern(source: &str) -> Regex {
    // Every pattern is a constant.
    Regex::new(&source.replace(r"\b", r"(?-u:\b)")).expect("a valid pattern")
}

static LEGAL_FORM: LazyLock<Regex> = LazyLock::new(|| {
    let forms = form_patterns(EVIDENCE).join("|");
    // A fund's number may be `I`, which is otherwise a pronoun.
    pattern(&format!(r"(?: I)?(?:,?[ \u{{a0}}](?:& )?(?:{forms})\b\.?|-(?:AG|GmbH)\b)+"))
});
static INSTITUTION: LazyLock<Regex> = LazyLock::new(|| {
    let spellings =
        INSTITUTIONS.split_whitespace().flat_map(|word| [word.to_owned(), word.to_uppercase()]);
    pattern(&format!(r"\b(?:{})(?:\b|[ \n])", spellings.collect::<Vec<_>>().join("|")))
});
static TITLE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"(?:\b(?:Mrs?|Ms|Mx|Miss|Dr|Prof|Professor|Herrn?|Frau|Mme|Monsieur|Madame|[Dd]hr|[Mm]evr|Sra|Dott|Dña|Shri|Smt)\.? )+",
    )
});
/// In French, `M.` is Monsieur. Elsewhere it is an initial.
static MONSIEUR: LazyLock<Regex> = LazyLock::new(|| pattern(r"\bMM?\. "));
static TICKER: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"\((?:NYSE|NASDAQ|Nasdaq|AMEX|OTC[A-Z]*|LSE|AIM|TSX(?:-?V)?|ASX|XETRA|FWB|HKEX|NSE|BSE|SIX|Euronext)(?: [A-Za-z]+)? ?: ?(?P<symbol>[A-Z][A-Z0-9.]{1,6})\b",
    )
});
/// A company or a person under a label, or a company with its legal form, in Chinese, Japanese or Korean.
static EAST_ASIAN: LazyLock<Regex> = LazyLock::new(|| {
    let letter = r"[\p{Han}\p{Katakana}\p{Hangul}ー]";
    pattern(&format!(
        r"(?:担当者?|氏名|お名前|代表者|姓名|联系人|聯絡人|负责人|담당자|성명) ?[:：] ?(?P<person>{letter}{{1,6}}(?:[ 　][\p{{Hiragana}}{letter}]{{1,6}})?)|(?:会社名|社名|貴社名|公司名称|公司名稱|회사명) ?[:：] ?(?P<labelled>{letter}{{2,24}})|(?:株式会社|有限会社|合同会社|주식회사) ?{letter}{{2,12}}|{letter}{{2,12}}(?:株式会社|有限会社|合同会社|有限公司|주식회사)"
    ))
});
static SUFFIX: LazyLock<Regex> =
    LazyLock::new(|| pattern(r", (?:Esq|Ph\.?D|CPA|CFA|MBA|M\.D|P\.E|Jr)\b"));
/// What precedes a person, an organization, or either.
static CUE: LazyLock<Regex> = LazyLock::new(|| {
    pattern(concat!(
        r"(?i-u:\b(?P<person>(?:dear|hi|hello|hey|hallo|thanks|attn|attention|signed by|written by|approved by|reviewed by)[:,.]? ",
        r#"|name":\s*""#,
        r"|(?:regards|sincerely|faithfully|cheers),?\s+|(?:contact(?: person)?|from|to|cc|by|signed|chair|presenter|speaker|owner|maintainer)s?:[ \t]*)",
        r"|\b(?P<other>(?:prepared for|submitted to|on behalf of|bill(?:ed)? to|invoice to|trading as|d/b/a|counsel to|engaged by):?\s+",
        r"|(?:(?:ceo|cfo|coo|cto|founder) (?:of|at)|(?:analyst|consultant|designer|developer|director|engineer|intern|manager|scientist) at) ",
        r"|(?:client|customer|employer|company|organi[sz]ation|vendor|supplier|kunde|firma|auftraggeber|opdrachtgever)(?: name)?:\s*",
        r"|(?:name of (?:the |proposed |lead )?(?:project|company|organi[sz]ation|institution)|project name):?\s+)",
        r#"|\b(?:prepared by|submitted by|presented by|created by|name:|authors?"?(?:__)?\s*[:=])\s*["']?)"#,
        r"|(?P<signed>/s/ ?)|(?:©|\([cC]\)|Copyright|COPYRIGHT)(?:[ ,©\-–]|\([cC]\)|[0-9]{4}|present|by )+",
    ))
});
static ENGAGED: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r" (?:(?:was|were|has been|is) (?:[a-z]+ly )?(?:engaged|retained|commissioned|contracted|hired|founded)|hereby|is pleased to|announce[ds]|(?:Confidential|Proprietary)\b)",
    )
});
/// A bracket that defines a term, or gives a short name, an employer or another script.
static BRACKET: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r#"[(（](?P<lead>(?:(?:hereinafter|hereafter|herein|referred to as|called|collectively|together|nachfolgend|im Folgenden|ci-après|hierna|the|The)[ ,:\n]+)*)(?P<quote>["“„«'‘])?(?P<term>[^()（）"“”„«»ˮ\n]{2,40}?)["”“»'’ˮ]?[)）]"#,
    )
});

impl Reading<'_> {
    pub(super) fn mentions(&mut self) {
        self.words();
        for hit in self.hits {
            let (label, signs) = match hit.what {
                What::Model(label) => (label, sign::MODEL),
                What::Rule(at) => match self.scanner.rules.rules[at].trigger {
                    Trigger::Entity(Entity::Person) => (Label::Person, sign::RULE),
                    Trigger::Entity(Entity::Organisation) => (Label::Organization, sign::RULE),
                    Trigger::Entity(Entity::Place) => (Label::Place, sign::RULE),
                    _ => continue,
                },
                _ => continue,
            };
            for range in phrases::columns(self.text, hit.start..hit.end) {
                self.guess(range, label, signs);
            }
        }
        self.organizations();
        self.titles();
        self.cues();
        self.brackets();
        self.tickers();
        self.east_asian_names();
    }

    /// A symbol in brackets goes with the company before it.
    fn tickers(&mut self) {
        for ticker in TICKER.captures_iter(self.text) {
            if let Some(company) = phrases::before(self.text, ticker.get_match().start()) {
                let symbol = ticker["symbol"].trim_end_matches('.').to_owned();
                self.seen.aliases.insert((symbol, self.text[company].to_owned()));
            }
        }
    }

    fn east_asian_names(&mut self) {
        if !self.text.contains(|c: char| c > '\u{2e80}' && c.is_alphabetic()) {
            return;
        }
        for found in EAST_ASIAN.captures_iter(self.text) {
            match (found.name("person"), found.name("labelled")) {
                (Some(person), _) => self.mention(person.range(), Label::Person, sign::DECLARED),
                (_, name) => self.mention(
                    name.unwrap_or(found.get_match()).range(),
                    Label::Organization,
                    sign::LEGAL_FORM,
                ),
            }
        }
    }

    /// Adds the surname to given names at the end of a line, if the next line begins with it.
    fn across_lines(&self, name: Range<usize>) -> Range<usize> {
        let (text, vocabulary) = (self.text, self.vocabulary);
        let next = text[name.end..].strip_prefix("\r\n").or(text[name.end..].strip_prefix('\n'));
        let next = next.and_then(|rest| phrases::after(text, text.len() - rest.len()));
        let is_surname = |word: &Range<usize>| {
            !text[word.clone()].contains(' ')
                && vocabulary.is_rare(&text[word.clone()])
                && !crate::frequency::is_common_abroad(&text[word.clone()].to_lowercase())
                && text[word.end..].starts_with([' ', ','])
        };
        let is_unfinished =
            || split(&text[name.clone()]).iter().all(|it| vocabulary.is_given_name(it));
        next.filter(|it| is_surname(it) && is_unfinished())
            .map_or(name.clone(), |it| name.start..it.end)
    }

    /// Counts ordinary and rare words, and notes earlier stand-ins.
    fn words(&mut self) {
        let (mut known, mut previous) = (HashSet::new(), "");
        for token in self.text.split_whitespace() {
            let word = &token[phrases::trimmed(token, 0..token.len())];
            if word.len() < 3 || !word.chars().all(char::is_alphabetic) {
                // An address or an identifier says nothing about how a word is used.
            } else if !word.contains(char::is_uppercase) {
                if known.insert(word)
                    && (english::is_word(word) || self.vocabulary.is_given_name(word))
                {
                    self.seen.lower_case.insert(word.to_owned());
                }
            } else if stand_in::is_invented(self.vocabulary, word) {
                let given = Some(previous).filter(|it| stand_in::is_given_name(it));
                self.seen.stand_ins.extend(given.into_iter().chain([word]).map(str::to_owned));
            } else if self.is_english
                && (4..=24).contains(&word.len())
                && self.vocabulary.is_rare(word)
            {
                *self.seen.rare.entry(word.to_owned()).or_default() += 1;
            }
            // An initial may stand between a given name and a surname.
            if word.len() != 1 {
                previous = word;
            }
        }
        let is_name = |word: &str| {
            word.len() > 2
                && word.starts_with(char::is_uppercase)
                && word.chars().skip(1).all(char::is_lowercase)
                && !fold::is_title(word)
                && !english::is_word(word)
                && self.vocabulary.may_be_name(word)
        };
        for line in self.text.split(['\n', '\t']).filter(|_| self.is_english) {
            let seconds =
                line.split(' ').skip(1).map(|it| it.trim_end_matches(|c: char| !c.is_alphabetic()));
            let pairs = line.split(' ').map(|it| it.trim_start_matches('"')).zip(seconds).filter(
                |(first, second)| {
                    second.starts_with(char::is_uppercase) && is_name(first) && is_name(second)
                },
            );
            self.seen
                .pairs
                .extend(pairs.map(|(first, second)| (first.to_owned(), second.to_owned())));
        }
    }

    pub(super) fn mention(&mut self, mut range: Range<usize>, label: Label, signs: u16) {
        if label == Label::Person {
            if self.language == Some(Lang::Fra) && self.text[range.clone()].starts_with("M. ") {
                range.start += "M. ".len();
            }
            if self.cell_end(&range).is_none() {
                range = self.across_lines(range);
            }
        }
        if self.cell_end(&range).is_some_and(|end| end < range.end) {
            return;
        }
        let title = self.text[range.clone()].split_once(' ');
        if let Some((_, rest)) = title.filter(|it| is_document_title(it.0)) {
            let is_own = |word: &&str| !crate::frequency::is_common_abroad(&word.to_lowercase());
            let Some(first) = core(rest).into_iter().find(is_own) else { return };
            range.start = first.as_ptr().addr() - self.text.as_ptr().addr();
        }
        let near = self.hits.partition_point(|hit| hit.start <= range.start);
        let is_in_value = self.hits[near.saturating_sub(4)..near].iter().any(|hit| {
            let What::Rule(at) = hit.what else { return false };
            let rule = &self.scanner.rules.rules[at];
            let is_value = rule.category == Category::Secret
                || rule.id.contains("address")
                || rule.id.contains("email");
            is_value && range.end <= hit.end
        });
        let name = &self.text[range.clone()];
        let is_contraction = name.starts_with("I'") || name.starts_with("I’");
        if name.chars().count() > 1
            && !is_contraction
            && !name.contains('\\')
            && !is_in_value
            && !is_generic(name)
        {
            let mention = Mention::of(label, signs);
            let english = if self.is_english { sign::ENGLISH } else { 0 }
                | if self.is_prose { sign::PROSE } else { 0 };
            let data = if self.is_in_data(&range) { sign::DATA } else { 0 };
            self.seen.name(name, Mention { signs: signs | english | data, ..mention });
            self.names.push(range);
        }
    }

    /// A name that the model or the word lists found, with its edges corrected.
    fn guess(&mut self, mut range: Range<usize>, label: Label, signs: u16) {
        let (text, vocabulary) = (self.text, self.vocabulary);
        let words = fold::words(&text[range.clone()]);
        let is_lead =
            |word: &str| fold::is_title(word) || phrases::is_opener(word) && word.len() > 1;
        let Some(first) = words.iter().find(|it| !is_lead(&text[range.clone()][(*it).clone()]))
        else {
            return;
        };
        let word = |at: usize| &text[range.clone()][words[at].clone()];
        let article = (1..words.len()).find(|at| phrases::is_article(word(at - 1), word(*at)));
        let end = article.map_or(range.end, |at| range.start + words[at - 1].end);
        range = range.start + first.start..end;
        if range.is_empty() {
            return;
        }
        if label == Label::Person && !text[range.clone()].contains(char::is_whitespace) {
            // Often only one half of a name is known.
            let is_half =
                |word: &str| !word.contains(' ') && !is_upper(word) && vocabulary.may_be_name(word);
            let next = phrases::after(text, range.end)
                .filter(|it| it.start == range.end + 1 && is_half(&text[it.clone()]));
            let previous = phrases::before(text, range.start)
                .filter(|it| it.end + 1 == range.start && is_half(&text[it.clone()]));
            match (previous, next) {
                (_, Some(next)) if vocabulary.is_given_name(&text[range.clone()]) => {
                    range.end = next.end
                }
                (Some(previous), _) if !fold::is_title(&text[previous.clone()]) => {
                    range.start = previous.start
                }
                _ => {}
            }
        }
        let rest = &text[range.end..];
        let next = rest
            .strip_prefix([' ', '\n'])
            .and_then(|it| it.split(|c: char| !c.is_alphabetic()).next());
        let is_eponym =
            |word: &str| EPONYMS.split_whitespace().any(|it| it.eq_ignore_ascii_case(word));
        let last = split(&text[range.clone()])
            .pop()
            .filter(|it| !vocabulary.is_surname(it) || label != Label::Person);
        if next.is_some_and(is_eponym) || last.is_some_and(is_eponym) {
            return;
        }
        // `Cook Islands` is no person.
        let is_island = |word: &str| word.to_lowercase().trim_end_matches('s') == "island";
        let is_place = next.is_some_and(is_island) || last.is_some_and(is_island);
        self.mention(range, if is_place { Label::Place } else { label }, signs);
    }

    fn organizations(&mut self) {
        let (text, vocabulary) = (self.text, self.vocabulary);
        for form in LEGAL_FORM.find_iter(text) {
            let Some(name) = phrases::before(text, form.start()) else { continue };
            let (written, rest) =
                (form.as_str().trim_matches([',', ' ', '.', '-', '\u{a0}']), &text[form.end()..]);
            let words = split(&text[name.clone()]);
            let has_own_word =
                words.iter().any(|word| vocabulary.may_be_name(word) && !is_upper(word));
            let goes_on = !form.as_str().ends_with('.')
                && (rest.starts_with('-') || phrases::after(text, form.end()).is_some());
            // `AS`, `SE` and `Limited` are also words and abbreviations.
            let is_ambiguous = written.len() <= 2 && !form.as_str().starts_with('-')
                || english::is_word(written) && written.len() > 3
                || written == "SAS";
            let is_state = written == "CO" && form.as_str().starts_with(',');
            let is_shouted =
                is_upper(written) && !words.iter().any(|word| vocabulary.is_rare(word));
            if is_state
                || is_ambiguous
                    && (goes_on
                        || is_shouted
                        || written.len() <= 3 && (!has_own_word || self.is_source))
            {
                continue;
            }
            let skipped = words
                .windows(2)
                .take_while(|two| is_generic(two[0]) && vocabulary.is_rare(two[1]))
                .count();
            // German nouns have capitals: `Mitglied von Zyx e.V.`
            let owner = words.iter().rposition(|word| *word == "von").filter(|_| !self.is_english);
            let skipped = owner.map_or(skipped, |at| (at + 1).min(words.len() - 1));
            let start = words[skipped].as_ptr().addr() - text.as_ptr().addr();
            if !is_generic(&text[start..name.end]) {
                self.mention(
                    phrases::trimmed(text, start..form.end()),
                    Label::Organization,
                    sign::LEGAL_FORM,
                );
            }
        }
        for word in INSTITUTION.find_iter(text) {
            let end = word.start() + word.as_str().trim_end().len();
            let start = phrases::before(text, end).map_or(word.start(), |it| it.start);
            let is_continued = start == word.start()
                || [" of ", " for ", " de ", " für "].iter().any(|it| text[end..].starts_with(it));
            let end = phrases::after(text, word.start())
                .filter(|_| is_continued)
                .map_or(end, |it| it.end);
            let words = split(&text[start..end]);
            // `College Education` is a heading.
            let is_heading = start == word.start()
                && words
                    .iter()
                    .skip(1)
                    .all(|it| phrases::is_capitalized(it) && !vocabulary.may_be_name(it));
            if words.len() > 1 && !is_heading {
                self.mention(start..end, Label::Organization, sign::INSTITUTION);
            }
        }
    }

    /// The first words of a range that can be a person's name.
    fn person(&self, range: Range<usize>) -> Range<usize> {
        let name = &self.text[range.clone()];
        let words = fold::words(name);
        let is_given = self.vocabulary.is_given_name(&name[words[0].clone()]);
        let is_part = |(at, word): &(usize, &Range<usize>)| {
            let word = &name[(*word).clone()];
            *at == 0
                || *at == 1 && is_given && !is_generic(word)
                || word.len() <= 3
                || self.vocabulary.may_be_name(word)
        };
        let last = words
            .iter()
            .enumerate()
            .take(4)
            .take_while(is_part)
            .filter(|(_, it)| phrases::is_capitalized(&name[(*it).clone()]))
            .last();
        range.start..range.start + last.map_or(name.len(), |(_, word)| word.end)
    }

    fn titles(&mut self) {
        let french =
            MONSIEUR.find_iter(if self.language == Some(Lang::Fra) { self.text } else { "" });
        for title in TITLE.find_iter(self.text).chain(french) {
            let Some(name) = phrases::after(self.text, title.end()).filter(|it| !it.is_empty())
            else {
                continue;
            };
            let name = self.person(name);
            let is_office = ["Chair", "Chairman", "Speaker", "Mayor", "Emeritus"]
                .contains(&&self.text[name.clone()]);
            // `Professor` and `Dr` also end job titles and streets.
            let is_sure = !title.as_str().starts_with(['P', 'D'])
                || self.vocabulary.may_be_name(split(&self.text[name.clone()])[0]);
            if is_sure && !is_office {
                self.mention(name, Label::Person, sign::DECLARED);
            }
        }
        for suffix in SUFFIX.find_iter(self.text) {
            let name = phrases::before(self.text, suffix.start());
            let is_person = |words: Vec<&str>| {
                (2..=4).contains(&words.len()) && self.vocabulary.may_be_name(words[0])
            };
            if let Some(name) = name.filter(|it| is_person(split(&self.text[it.clone()]))) {
                self.mention(name, Label::Person, sign::DECLARED);
            }
        }
    }

    fn cues(&mut self) {
        for cue in CUE.captures_iter(self.text) {
            let Some(name) =
                phrases::after(self.text, cue.get_match().end()).filter(|it| !it.is_empty())
            else {
                continue;
            };
            let words = split(&self.text[name.clone()]);
            // In a blank form, the next label follows where the name would.
            let is_label = self.text[..name.start].ends_with(['\n', '\t'])
                && self.text[name.end..].starts_with(':');
            // In code, `(c)` is more often an argument.
            let is_argument = self.is_source && cue[0].starts_with('(') && !cue[0].contains(' ');
            if fold::is_title(words[0]) || is_label || is_argument {
                continue;
            }
            let is_person = cue.name("signed").is_some()
                || words.len() > 1 && self.vocabulary.is_given_name(words[0]);
            if cue[0].starts_with("name:") && !is_person {
                // A key of a configuration file.
            } else if cue.name("person").is_some() || cue.name("other").is_none() && is_person {
                self.mention(self.person(name), Label::Person, sign::CUE);
            } else {
                self.mention(name, Label::Organization, sign::CUE);
            }
        }
        for cue in ENGAGED.find_iter(self.text) {
            if let Some(name) = phrases::before(self.text, cue.start()) {
                self.mention(name, Label::Organization, sign::CUE);
            }
        }
    }

    fn brackets(&mut self) {
        let (text, vocabulary) = (self.text, self.vocabulary);
        for bracket in BRACKET.captures_iter(text).filter(|_| !self.is_source).collect::<Vec<_>>() {
            let Some(term) = bracket.name("term") else { continue };
            let open =
                text[..bracket.get_match().start()].trim_end_matches([' ', '\n', '\u{a0}']).len();
            let is_script = |c: char| {
                c.is_alphabetic() && c > '\u{36f}' && !('\u{1e00}'..='\u{1eff}').contains(&c)
            };
            let head = text[..open].trim_end_matches(is_script).len();
            if head < open && open - head <= 60 && phrases::is_capitalized(term.as_str()) {
                self.seen.aliases.insert((text[head..open].to_owned(), term.as_str().to_owned()));
                continue;
            }
            // The words of a name need not have capitals where its initials follow.
            let earlier = &text[text.floor_char_boundary(open.saturating_sub(160))..open];
            if is_upper(term.as_str())
                && let Some(full) = phrases::spelled_out(earlier, term.as_str())
            {
                self.seen.aliases.insert((term.as_str().to_owned(), full));
            }
            let with_form = self
                .names
                .iter()
                .rev()
                .take(200)
                .filter(|it| open.checked_sub(it.end).is_some_and(|gap| gap <= 1));
            let Some(name) = with_form
                .max_by_key(|it| it.len())
                .cloned()
                .or_else(|| phrases::before(text, open))
            else {
                continue;
            };
            let (full, short) = (&text[name.clone()], term.as_str());
            let words = split(full);
            let is_person = (2..=4).contains(&words.len())
                && !is_upper(full)
                && (words.len() == 2 && vocabulary.is_given_name(words[0]) && !self.is_english
                    || words.iter().all(|word| {
                        vocabulary.may_be_name(word) || !phrases::is_capitalized(word)
                    }));
            let is_defined = bracket.name("quote").is_some() || !bracket["lead"].is_empty();
            if is_role(short) {
                let label = if is_person && vocabulary.is_given_name(words[0]) {
                    Label::Person
                } else {
                    Label::Organization
                };
                if is_defined {
                    self.mention(name, label, sign::DEFINED);
                }
            } else if short.chars().all(|c| is_script(c) || c == ' ')
                || is_short_for(short, full)
                || (is_defined || is_ticker_of(short, full)) && vocabulary.is_rare(short)
            {
                self.seen.aliases.insert((short.to_owned(), words.join(" ")));
                // A text that gives an organization a short name is about it.
                if is_defined
                    && words.len() > 2
                    && words.last().is_some_and(|it| is_institution(it) && *it != "Council")
                {
                    self.mention(name, Label::Organization, sign::DECLARED);
                }
            } else if is_person
                && phrases::after(text, term.start()).is_some_and(|it| it.end == term.end())
            {
                // A list of participants: `Ann Zyx (Acme)`.
                let is_listed = vocabulary.is_given_name(words[0])
                    || text[bracket.get_match().end()..].starts_with(',')
                        && text[..name.start].ends_with("), ");
                if is_listed {
                    self.mention(name, Label::Person, sign::CUE);
                    // It may be a job title, which only the English dictionary tells.
                    if self.is_prose || is_upper(short) {
                        self.mention(term.range(), Label::Organization, sign::CUE);
                    }
                }
            }
        }
    }
}

/// Whether a term is a few capitals that begin as a name does, and that the name has too.
fn is_ticker_of(short: &str, full: &str) -> bool {
    let full = full.to_uppercase();
    (3..=5).contains(&short.len())
        && short.chars().all(|c| c.is_ascii_uppercase() && full.contains(c))
        && full.starts_with(&short[..1])
}

/// Whether a term is made of a name's initials, or is its beginning.
fn is_short_for(short: &str, full: &str) -> bool {
    let mut initials =
        split(full).into_iter().filter_map(|word| word.chars().next()).flat_map(char::to_uppercase);
    let letters = || short.chars().filter(|c| c.is_alphanumeric());
    let is_acronym = is_upper(short)
        && letters().next() == initials.clone().next()
        && letters().all(|c| initials.any(|it| it == c));
    is_acronym || short != full && full.starts_with(short) && !is_generic(short)
}
