//! The organizations that a letter mentions, under the names that contractors declared or officers recorded.

use std::collections::{BTreeSet, HashMap, HashSet};

use attestry_drafting::organizations::{OrganizationName, keys};
use attestry_scrub::is_ordinary_word;
use uuid::Uuid;

use super::suggestions::recorded;
use crate::{
    ServiceError,
    intake::{party_index::Fact, terms::TERMS},
    legal::LegalService,
};

/// Most words of a name.
const WORDS_MAX: usize = 6;
/// Most distinct places at which a name may begin.
const STARTS_MAX: usize = 1_000;
const CONNECTORS: [&str; 9] = ["&", "+", "and", "of", "for", "de", "und", "van", "von"];
/// Words that are capitalized before a name because they begin a heading or a sentence.
const OPENERS: &str = "To From Dear Re Attn Cc Also Although And As Because Before Both But By For Further However If Moreover Neither \
    Nor Or Since That Then Therefore Unless When Whereas While With";
/// Words after which `for` belongs to a name. After any other, it names a client.
const INSTITUTIONS: &str = "Academy Agency Alliance Association Campaign Center Centre College Commission Council Federation Foundation Fund \
    Institute Network Office Organisation Organization Partnership School Society Trust";

/// How a name relates to the letter, from the most certain to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::legal) enum Resemblance {
    Same,
    Misspelled,
    /// It ends in a legal form, and is not known.
    Unknown,
    /// The letter has only its first words.
    Partial,
}

#[derive(Debug)]
pub(in crate::legal) struct Mention {
    pub resemblance: Resemblance,
    pub name: String,
    /// The letter's own words.
    pub spelled: String,
    /// The submission from which the name was read.
    pub declared_in: Option<Uuid>,
}

fn has_form(text: &str) -> bool {
    !OrganizationName::parse(text).legal_form.is_empty()
}

/// The runs of capitalized words. A run continues across a line break, and across a comma before a legal form.
fn runs(text: &str) -> Vec<Vec<&str>> {
    let (mut runs, mut run): (Vec<Vec<&str>>, Vec<&str>) = (Vec::new(), Vec::new());
    let mut pause = None;
    for token in text.split_whitespace() {
        let word = token.trim_matches(|c: char| !c.is_alphanumeric() && c != '&' && c != '+');
        let word =
            word.strip_suffix("'s").or_else(|| word.strip_suffix("\u{2019}s")).unwrap_or(word);
        let is_name = word.contains(|c: char| c.is_alphabetic() && !c.is_lowercase());
        let is_form = !run.is_empty()
            && (is_name || !is_ordinary_word(word))
            && has_form(&format!("Name {word}"));
        let follows_abbreviation = pause == Some('.')
            && run.last().is_some_and(|last| last.len() <= 3 && !has_form(&run.join(" ")));
        let continues = token.starts_with(word)
            && (pause.is_none() || follows_abbreviation || (is_form && pause == Some(',')));
        if !continues || !(is_name || is_form || CONNECTORS.contains(&word)) {
            runs.push(std::mem::take(&mut run));
        }
        if is_name || (!run.is_empty() && continues) {
            run.push(word);
        }
        pause = token.chars().next_back().filter(|_| !token.ends_with(word));
    }
    runs.push(run);
    runs.retain(|run| !run.is_empty());
    runs
}

/// Whether these words can be told from ordinary text, such as the first word of a sentence.
fn is_distinctive(name: &OrganizationName) -> bool {
    name.words.len() > 1
        || !name.legal_form.is_empty()
        || name.keys().iter().all(|key| key.chars().count() > 1 && !is_ordinary_word(key))
}

/// The beginning of `words` that is closest to a known name.
fn compare(words: &[&str], known: &str) -> Option<(Resemblance, String)> {
    let known = OrganizationName::parse(known);
    let judged = (1..=words.len()).filter_map(|count| {
        let spelled = words[..count].join(" ");
        let name = OrganizationName::parse(&spelled);
        let distance = name.distance(&known).filter(|_| is_distinctive(&name))?;
        let resemblance = match name.words.len().cmp(&known.words.len()) {
            _ if !name.keys().is_disjoint(&known.keys()) => Resemblance::Same,
            std::cmp::Ordering::Equal => Resemblance::Misspelled,
            std::cmp::Ordering::Less => Resemblance::Partial,
            std::cmp::Ordering::Greater => return None,
        };
        Some((resemblance, distance, spelled))
    });
    judged.min().map(|(resemblance, _, spelled)| (resemblance, spelled))
}

/// The names that end in a legal form. Each begins on the line on which it ends, since addresses have no punctuation.
fn with_legal_forms(text: &str) -> Vec<String> {
    let named = text.lines().flat_map(runs).flat_map(|run| names_in(&run));
    named.take(STARTS_MAX).collect()
}

/// The names with a legal form in one run, such as `Orr LLP for Acme Ltd and Corvane Inc`.
fn names_in(mut run: &[&str]) -> Vec<String> {
    let is_among = |list: &str, word: &str| list.split(' ').any(|it| it == word);
    let mut names = Vec::new();
    loop {
        let is_named = |end: usize| {
            end <= run.len() && has_form(&run[end.saturating_sub(WORDS_MAX)..end].join(" "))
        };
        let Some(mut end) = (2..=run.len()).find(|end| is_named(*end)) else { return names };
        // A form can have several words, as in `GmbH & Co KG`.
        while let Some(more) = [1, 2]
            .into_iter()
            .find(|more| is_named(end + more) && CONNECTORS.contains(&run[end]) == (*more == 2))
        {
            end += more;
        }
        let client = (1..end.saturating_sub(2))
            .rfind(|at| run[*at] == "for" && !is_among(INSTITUTIONS, run[at - 1]));
        let name = &run[client.unwrap_or(0).max(end.saturating_sub(WORDS_MAX))..end];
        let is_before = |word: &&&str| CONNECTORS.contains(word) || is_among(OPENERS, word);
        let start = name.iter().take(name.len() - 2).take_while(is_before).count();
        names.push(name[start..].join(" "));
        run = &run[end..];
    }
}

impl LegalService {
    /// The mentions in a text, for a search of one program or of all, and whether the whole text was examined.
    pub(in crate::legal) async fn mentions_in(
        &self,
        program: Option<&str>,
        text: &str,
    ) -> Result<(Vec<Mention>, bool), ServiceError> {
        self.intake.follow_newest().await?;
        let (key, search) =
            (self.kernel.vault.submission_key(TERMS).await?, self.kernel.ledger.search());
        let (registry, runs) = (self.intake.registry().await?, runs(text));
        let mut seen = HashSet::new();
        let mut starts = Vec::from_iter(
            runs.iter()
                .flat_map(|run| (0..run.len()).map(|at| &run[at..run.len().min(at + WORDS_MAX)])),
        );
        starts.retain(|words| !CONNECTORS.contains(&words[0]) && seen.insert(*words));
        let (mut found, mut is_declared) = (Vec::new(), HashMap::new());
        for words in starts.iter().take(STARTS_MAX) {
            let typed = words.join(" ");
            let mut known = self.declared_near(program, &typed).await?;
            for (_, name, _) in recorded(&registry, program, &typed) {
                let others = registry.programs.keys().flat_map(|own| {
                    registry.names_of(program.unwrap_or(own), [name.as_str()].into_iter())
                });
                known.extend(others.map(|other| (0, other.to_owned(), None)));
            }
            for count in 1..=words.len() {
                let spelled = words[..count].join(" ");
                for name in keys(&spelled) {
                    if !is_declared.contains_key(&name) {
                        let terms =
                            [Fact::Name(&name), Fact::In(program)].map(|fact| fact.term(&key));
                        is_declared.insert(
                            name.clone(),
                            !search.find_stated(&terms, None, 1).await?.is_empty(),
                        );
                    }
                    known.extend(is_declared[&name].then(|| (0, spelled.clone(), None)));
                }
            }
            for (_, name, declared_in) in known {
                // “Target Corporation” must be searched with its legal form.
                found.extend(compare(words, &name).map(|(resemblance, spelled)| {
                    let name =
                        if resemblance == Resemblance::Same { spelled.clone() } else { name };
                    Mention { resemblance, name, spelled, declared_in }
                }));
            }
        }
        let unknown = with_legal_forms(text).into_iter();
        found.extend(unknown.map(|name| Mention {
            resemblance: Resemblance::Unknown,
            spelled: name.clone(),
            name,
            declared_in: None,
        }));
        // A letter that spells one company's name correctly does not mean a similar one.
        let exact = BTreeSet::from_iter(
            found
                .iter()
                .filter(|it| it.resemblance == Resemblance::Same)
                .flat_map(|it| keys(&it.spelled)),
        );
        for mention in found.iter_mut().filter(|it| {
            it.resemblance == Resemblance::Misspelled && !keys(&it.spelled).is_disjoint(&exact)
        }) {
            mention.resemblance = Resemblance::Partial;
        }
        let (unspaced, is_whole) = Box::pin(self.unspaced_mentions(program, text)).await?;
        found.extend(unspaced);
        Ok((found, is_whole && starts.len() <= STARTS_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heading_is_not_part_of_a_name() {
        assert_eq!(
            with_legal_forms("To Harbor Data Ltd\nDear Acme Inc\nTo Ltd"),
            ["Harbor Data Ltd", "Acme Inc", "To Ltd"]
        );
    }

    #[test]
    fn each_name_of_a_run_is_found_without_the_words_around_it() {
        for (text, names) in [
            ("Vane & Orr for Halvorsen Freight Ltd", &["Halvorsen Freight Ltd"][..]),
            ("J. Smith for Kelvin Boats Ltd", &["Kelvin Boats Ltd"]),
            ("Also Quenby Tools Ltd objects", &["Quenby Tools Ltd"]),
            ("Orr LLP for Acme Ltd and Corvane Inc", &["Orr LLP", "Acme Ltd", "Corvane Inc"]),
            ("the Centre for Freight Studies Ltd", &["Centre for Freight Studies Ltd"]),
            (
                "by Lumivert GmbH & Co KG and Marks and Spencer plc",
                &["Lumivert GmbH & Co KG", "Marks and Spencer plc"],
            ),
            ("Vane & Orr for Halvorsen", &[]),
        ] {
            assert_eq!(with_legal_forms(text), names, "{text}");
        }
    }

    #[test]
    fn a_name_is_one_run_however_the_letter_sets_it() {
        for (text, name) in [
            ("we act for Halvorsen\nFreight, whose", "Halvorsen Freight"),
            ("our client (\u{201c}Procter & Gamble\u{201d}) says", "Procter & Gamble"),
            ("it is Ebbwater\u{2019}s data", "Ebbwater"),
            ("for Acme, Inc. We demand", "Acme Inc"),
            ("for Senior plc as agreed", "Senior plc"),
            ("for St. Jude Medical; it", "St Jude Medical"),
        ] {
            assert_eq!(runs(text)[0].join(" "), name);
        }
    }

    #[test]
    fn ordinary_words_are_no_misspelled_names() {
        let judged =
            |text: &str, known| compare(&Vec::from_iter(text.split(' ')), known).map(|it| it.0);
        assert_eq!(
            judged("Halverson Frieght Ltd", "Halvorsen Freight AS"),
            Some(Resemblance::Misspelled)
        );
        assert_eq!(judged("Halvorsen", "Halvorsen Freight"), Some(Resemblance::Partial));
        assert_eq!(judged("Target Corporation", "Target"), Some(Resemblance::Same));
        assert_eq!(judged("Dear Halvorsen", "Deer"), None);
        assert_eq!(judged("Target", "Target Corporation"), None);
    }
}
