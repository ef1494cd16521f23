//! Finds the submissions that match any of several patterns, a page at a time. Searches and legal holds both use it.

use std::collections::{BTreeSet, HashSet};

use attestry_proof::hash::Hash;
use attestry_store::legal::search::Term;
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{
    IntakeService,
    party_index::Fact,
    phrases::PhraseKey,
    terms::{TERMS, file_term, pair_term, word_term},
};
use crate::ServiceError;

/// Submissions that are tested for a phrase at once.
const CANDIDATES_AT_ONCE: u32 = 256;

/// One way to match.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Pattern {
    /// All of these words, and all pairs of each phrase.
    Text { words: Vec<String>, phrases: Vec<Vec<u64>> },
    /// An employer, client or end client whose name has this key.
    Party(String),
}

/// A search in progress.
pub(crate) struct Matches {
    key: SubmissionKey,
    /// The patterns that may have further matches, each with its terms.
    open: Vec<(Pattern, Vec<Term>)>,
    /// Matches that are known without those.
    pub(crate) known: Vec<Uuid>,
}

impl IntakeService {
    /// Begins a search for what has one of the patterns, and the file if one is given.
    pub(crate) async fn matches(
        &self,
        mut patterns: BTreeSet<Pattern>,
        file: Option<Hash>,
    ) -> Result<Matches, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        if patterns.is_empty() && file.is_some() {
            patterns.insert(Pattern::Text { words: Vec::new(), phrases: Vec::new() });
        }
        let with_terms = |pattern: Pattern| {
            let mut terms = match &pattern {
                Pattern::Text { words, .. } => {
                    Vec::from_iter(words.iter().map(|word| word_term(&key, word)))
                }
                Pattern::Party(name) => vec![Fact::Name(name).term(&key)],
            };
            terms.extend(file.map(|file| file_term(&key, &file)));
            (pattern, terms)
        };
        let open = patterns.into_iter().map(with_terms).collect();
        Ok(Matches { key, open, known: Vec::new() })
    }

    /// The next `limit` matches, with those of other programs. `after` must not go backwards from one call to the next.
    pub(crate) async fn next_matches(
        &self,
        matches: &mut Matches,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let texts = self.kernel.ledger.texts();
        // Pages can be merged only if they have the order of the result.
        let (from, most) =
            if texts.has_order_of_search() { (after, limit) } else { (None, u32::MAX) };
        let mut found = Vec::new();
        for (pattern, terms) in std::mem::take(&mut matches.open) {
            let page = self.page_of(&matches.key, &pattern, &terms, from, most).await?;
            if page.len() < most as usize {
                matches.known.extend(page);
            } else {
                found.extend(page);
                matches.open.push((pattern, terms));
            }
        }
        found.extend(&matches.known);
        if after.is_none() && limit == u32::MAX {
            return Ok(Vec::from_iter(BTreeSet::from_iter(found)));
        }
        Ok(texts.find_with(&[], &found, after, limit).await?)
    }

    /// At least `limit` matches of one pattern, unless it has no more.
    async fn page_of(
        &self,
        key: &SubmissionKey,
        pattern: &Pattern,
        terms: &[Term],
        mut after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let search = self.kernel.ledger.search();
        let phrases = match pattern {
            Pattern::Party(_) => return Ok(search.find_stated(terms, after, limit).await?),
            Pattern::Text { phrases, .. } if phrases.is_empty() => {
                return Ok(search.find(terms, after, limit).await?);
            }
            Pattern::Text { phrases, .. } => phrases,
        };
        // Most candidates for a name have the phrase, so the first page is small.
        let (mut found, mut size) =
            (Vec::new(), limit.saturating_mul(2).clamp(1, CANDIDATES_AT_ONCE));
        loop {
            let mut page = search.find(terms, after, size).await?;
            let is_last = page.len() < size as usize;
            size = CANDIDATES_AT_ONCE;
            after = page.last().copied();
            for pairs in phrases {
                let having = self.with_phrase(key, pairs, &page).await?;
                page.retain(|id| having.contains(id));
            }
            found.extend(page);
            if is_last || found.len() >= limit as usize {
                return Ok(found);
            }
        }
    }

    /// Those of these submissions whose files are known to have none of these words.
    pub(crate) async fn without_words(
        &self,
        submissions: &[Uuid],
        words: &[String],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        Ok(self
            .kernel
            .ledger
            .texts()
            .without_words(
                submissions,
                &Vec::from_iter(words.iter().map(|word| word_term(&key, word))),
            )
            .await?)
    }

    /// Those of these submissions that have a phrase in their answers and file names, or in their files.
    async fn with_phrase(
        &self,
        key: &SubmissionKey,
        pairs: &[u64],
        submissions: &[Uuid],
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let terms = Vec::from_iter(pairs.iter().map(|pair| pair_term(key, *pair)));
        let mut found = HashSet::from_iter(
            self.kernel.ledger.search().stated_among(&terms, submissions).await?,
        );

        let others = Vec::from_iter(submissions.iter().copied().filter(|id| !found.contains(id)));
        let key = PhraseKey::of(key);
        let test = |filter: &[u8]| key.has_all(filter, pairs);
        found.extend(self.kernel.ledger.texts().with_phrase(&others, &test).await?);
        Ok(found)
    }
}
