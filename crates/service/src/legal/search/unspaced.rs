//! The organizations that a Chinese, Japanese or Korean letter mentions. Nothing marks where a name begins or ends there, so
//! every short stretch of letters is looked up.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_drafting::organizations::{OrganizationName, keys};
use attestry_proof::record::Organization;
use attestry_store::legal::search::Term;

use super::mentions::{Mention, Resemblance};
use crate::{
    ServiceError,
    intake::{party_index::Fact, terms::TERMS},
    kernel::case_access::OPERATIONS,
    legal::LegalService,
};

/// The lengths of a name without its legal form.
const NAME_LETTERS: std::ops::RangeInclusive<usize> = 2..=12;
/// Most letters of these scripts that are read.
const LETTERS_MAX: usize = 10_000;
/// Most pairs of letters for which the declared names that contain them are read.
const BEGINNINGS_MAX: usize = 24;

/// Korean has spaces, but joins its particles to a name.
const fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{3005}' | '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7a3}' | '\u{20000}'..='\u{3ffff}')
}

/// The stretches that may be names, and whether the whole text was read. A line break may fall inside a name.
fn stretches(text: &str) -> (BTreeSet<String>, bool) {
    let (text, mut found, mut count) = (text.replace(['\r', '\n'], ""), BTreeSet::new(), 0);
    for run in text.split(|letter| !is_unspaced(letter)) {
        let letters = Vec::from_iter(run.chars().take(LETTERS_MAX.saturating_sub(count)));
        count += run.chars().count();
        found
            .extend(NAME_LETTERS.flat_map(|length| letters.windows(length).map(String::from_iter)));
    }
    (found, count <= LETTERS_MAX)
}

impl LegalService {
    /// As [`Self::mentions_in`], for the names in these scripts.
    pub(super) async fn unspaced_mentions(
        &self,
        program: Option<&str>,
        text: &str,
    ) -> Result<(Vec<Mention>, bool), ServiceError> {
        let (stretches, is_whole) = stretches(text);
        if stretches.is_empty() {
            return Ok((Vec::new(), is_whole));
        }
        let (key, search) =
            (self.kernel.vault.submission_key(TERMS).await?, self.kernel.ledger.search());
        let (mut by_key, mut by_term) = (HashMap::new(), HashMap::<Term, (bool, &String)>::new());
        for stretch in &stretches {
            // A stretch with a legal form, or part of one, has the key of a shorter one.
            for name in keys(stretch).into_iter().filter(|it| it.chars().count() > 1) {
                by_term.entry(Fact::Name(&name).term(&key)).or_insert((true, stretch));
                by_key.entry(name).or_insert(stretch);
            }
            if stretch.chars().count() == *NAME_LETTERS.start() {
                by_term.insert(Fact::Word(stretch).term(&key), (false, stretch));
            }
        }
        let hits = search.having_any(&Vec::from_iter(by_term.keys().copied())).await?;
        let ids = Vec::from_iter(BTreeSet::from_iter(hits.iter().map(|(_, id)| *id)));
        let visible =
            BTreeSet::from_iter(search.stated_among(&[Fact::In(program).term(&key)], &ids).await?);
        let (mut same, mut pairs) = (BTreeSet::new(), BTreeMap::<&String, usize>::new());
        for (term, _) in hits.iter().filter(|(_, id)| visible.contains(id)) {
            match by_term[term] {
                (true, stretch) => drop(same.insert(stretch)),
                (false, pair) => *pairs.entry(pair).or_default() += 1,
            }
        }
        let registry = self.intake.registry().await?;
        let directories = registry
            .programs
            .iter()
            .filter(|(own, _)| program.is_none_or(|it| it == *own || *own == OPERATIONS));
        for name in directories.flat_map(|(_, it)| it.all()).flat_map(Organization::all_names) {
            same.extend(keys(name).iter().filter_map(|key| by_key.get(key).copied()));
        }
        let mention = |name: &&String| Mention {
            resemblance: Resemblance::Same,
            name: (*name).clone(),
            spelled: (*name).clone(),
            declared_in: None,
        };
        let mut found = Vec::from_iter(same.iter().map(mention));
        // The letter may have only the short form of a declared name. The rarest pairs are the most distinctive.
        let mut pairs = Vec::from_iter(
            pairs
                .into_iter()
                .filter(|(pair, _)| !same.iter().any(|name| name.contains(pair.as_str()))),
        );
        pairs.sort_by_key(|(_, count)| *count);
        for (pair, _) in pairs.into_iter().take(BEGINNINGS_MAX) {
            for (_, name, declared_in) in Box::pin(self.declared_similar(program, pair)).await? {
                if OrganizationName::parse(&name).words.concat().starts_with(pair.as_str()) {
                    found.push(Mention {
                        resemblance: Resemblance::Partial,
                        name,
                        spelled: pair.clone(),
                        declared_in,
                    });
                }
            }
        }
        Ok((found, is_whole))
    }
}
