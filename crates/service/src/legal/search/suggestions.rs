//! What a search by keywords says besides its results: similar names, and how much work has an unknown end client.

use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap, HashSet},
};

use attestry_api::legal::organizations::NameHints;
use attestry_drafting::organizations::{
    OrganizationName, declared_keys, have_different_forms, keys,
};
use attestry_scrub::is_ordinary_word;
use uuid::Uuid;

use super::names::as_name;
use crate::{
    ServiceError,
    intake::{
        organizations::Registry,
        party_index::{Fact, name_words},
        terms::TERMS,
        texts::unless_damaged,
        words::words,
    },
    kernel::case_access::OPERATIONS,
    legal::LegalService,
};

const SUGGESTIONS_MAX: usize = 8;
/// Submissions that are considered for each near key.
const CANDIDATES_MAX: u32 = 256;
/// Submissions whose names are decrypted for one alternative.
const OPENED_MAX: usize = 12;
/// Submissions with an excluded name that are opened to find its other legal forms.
const FORMS_OPENED_MAX: u32 = 50;
/// What a shared distinctive word adds to a candidate's score, which otherwise counts the letters of shared near keys.
const DISTINCTIVE_WORD_SCORE: usize = 32;

/// A name's distance from the typed one, the name, and a submission that declared it.
type Suggestion = (usize, String, Option<Uuid>);

/// Recorded names that are similar, the parent companies, and the names that single programs have on record, which a search of
/// all programs does not use.
pub(super) fn recorded(registry: &Registry, program: Option<&str>, typed: &str) -> Vec<Suggestion> {
    let name = OrganizationName::parse(typed);
    let mut found = Vec::new();
    for (own, directory) in &registry.programs {
        if program.is_some_and(|program| program != own && own != OPERATIONS) {
            continue;
        }
        found.extend(
            registry
                .names_of(own, [typed].into_iter())
                .into_iter()
                .map(|it| (0, it.to_owned(), None)),
        );
        for organization in directory.all() {
            let distance = organization
                .all_names()
                .filter_map(|it| name.distance(&OrganizationName::parse(it)))
                .min();
            found.extend(distance.map(|distance| (distance, organization.name.clone(), None)));
        }
    }
    found
}

/// Whether two names share a distinctive word, or one has all words of the other.
fn share_core(one: &[String], other: &[String]) -> bool {
    let shared = Vec::from_iter(one.iter().filter(|word| other.contains(word)));
    let is_contained = !shared.is_empty() && shared.len() == one.len().min(other.len());
    is_contained || shared.iter().any(|word| !is_ordinary_word(word))
}

impl LegalService {
    /// The hints for a search that was authorized for one program or for all. They come with the submissions that suggestions are from,
    /// and the caller must log an access to each of those before it shows them.
    pub(super) async fn name_hints(
        &self,

        program: Option<&str>,
        alternatives: &[String],
    ) -> Result<(NameHints, Vec<Uuid>), ServiceError> {
        let also_searched = self.other_names(program, alternatives).await?;
        let typed = Vec::from_iter(alternatives.iter().filter_map(|it| as_name(it)));
        let mut searched = BTreeSet::from_iter(
            typed.iter().copied().chain(also_searched.iter().map(String::as_str)).flat_map(keys),
        );
        let registry = self.intake.registry().await?;
        let mut found = Vec::new();
        for name in typed {
            found.extend(recorded(&registry, program, name));
            let sought = words(name);
            for suggestion in self.declared_near(program, name).await? {
                let has = words(&suggestion.1);
                let is_found = !sought.is_empty() && sought.iter().all(|word| has.contains(word));
                found.extend((!is_found).then_some(suggestion));
            }
        }
        found.retain(|(_, name, _)| declared_keys(name).is_disjoint(&searched));
        found.sort_unstable();
        found.retain(|(_, name, _)| keys(name).into_iter().all(|key| searched.insert(key)));
        found.truncate(SUGGESTIONS_MAX);
        let sources = found.iter().filter_map(|it| it.2).collect();
        Ok((
            NameHints {
                also_searched,
                suggestions: found.into_iter().map(|(_, name, _)| name).collect(),
                undisclosed: self
                    .intake
                    .count_with(program, Fact::EndClientUndisclosed, Fact::EndClientNamed)
                    .await?,
                unanswered: self.intake.count_with(program, Fact::HasParty, Fact::Answered).await?,
            },
            sources,
        ))
    }

    /// The declared names that are spelled like this one, or begin alike.
    pub(super) async fn declared_near(
        &self,
        program: Option<&str>,
        typed: &str,
    ) -> Result<Vec<Suggestion>, ServiceError> {
        self.declared_like(program, typed, &[]).await
    }

    /// As [`Self::declared_near`], and also the names that share their core with this one. The other words may be a legal form
    /// that the table lacks.
    pub(in crate::legal) async fn declared_similar(
        &self,
        program: Option<&str>,
        typed: &str,
    ) -> Result<Vec<Suggestion>, ServiceError> {
        self.declared_like(program, typed, &name_words(typed)).await
    }

    /// The declared names that differ from this one only in their legal form. The index has no legal forms, so this opens
    /// a sample of the submissions with the name.
    pub(in crate::legal) async fn declared_in_other_forms(
        &self,
        program: Option<&str>,
        typed: &str,
    ) -> Result<Vec<Suggestion>, ServiceError> {
        let (key, own) = (self.kernel.vault.submission_key(TERMS).await?, keys(typed));
        let searches = Vec::from_iter(own.iter().map(|name| {
            let facts = [Fact::Name(name)].into_iter().chain(program.map(|_| Fact::In(program)));
            Vec::from_iter(facts.map(|it| it.term(&key)))
        }));
        let having =
            self.kernel.ledger.search().find_each_stated(&searches, FORMS_OPENED_MAX).await?;
        let mut found = Vec::new();
        for id in BTreeSet::from_iter(having.into_iter().flatten()) {
            let names = self.names_declared_in(id).await?.into_iter();
            let namesakes =
                names.filter(|it| have_different_forms(it, typed) && !keys(it).is_disjoint(&own));
            found.extend(namesakes.map(|declared| (0, declared, Some(id))));
        }
        Ok(found)
    }

    /// Empty if the submission is erased or damaged.
    async fn names_declared_in(&self, id: Uuid) -> Result<Vec<String>, ServiceError> {
        if self.kernel.ledger.submission(id).await?.is_none_or(|it| !it.lifecycle().has_content()) {
            return Ok(Vec::new());
        }
        match unless_damaged(id, self.kernel.statements_about(id).await)? {
            Some(about) => Ok(self.intake.declared_names(id, &about).await?.into_iter().collect()),
            None => Ok(Vec::new()),
        }
    }

    /// The index holds no name, so one submission is opened for each.
    async fn declared_like(
        &self,
        program: Option<&str>,
        typed: &str,
        core: &[String],
    ) -> Result<Vec<Suggestion>, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let search = self.kernel.ledger.search();
        let name = OrganizationName::parse(typed);
        let mut scores: HashMap<Uuid, usize> = HashMap::new();
        let near_keys = name.near_keys();
        let mut facts = Vec::from_iter(near_keys.iter().map(|near| (Fact::Near(near), near.len())));
        for word in core {
            let score = if is_ordinary_word(word) { 1 } else { DISTINCTIVE_WORD_SCORE };
            facts.push((Fact::Word(word), score));
        }
        let searches = Vec::from_iter(facts.iter().map(|(fact, _)| {
            let facts = [*fact].into_iter().chain(program.map(|_| Fact::In(program)));
            Vec::from_iter(facts.map(|it| it.term(&key)))
        }));
        let having = search.find_each_stated(&searches, CANDIDATES_MAX).await?;
        for ((_, score), found) in facts.into_iter().zip(having) {
            found.into_iter().for_each(|id| *scores.entry(id).or_default() += score);
        }
        let mut candidates = Vec::from_iter(scores.keys().copied());
        candidates.sort_unstable_by_key(|id| (scores[id], Reverse(*id)));
        let mut found = Vec::new();
        let mut seen = name.keys();
        for _ in 0..OPENED_MAX {
            for known in std::mem::take(&mut seen) {
                let same: HashSet<Uuid> = search
                    .stated_among(&[Fact::Name(&known).term(&key)], &candidates)
                    .await?
                    .into_iter()
                    .collect();
                candidates.retain(|id| !same.contains(id));
            }
            let Some(id) = candidates.pop() else { break };
            for declared in self.names_declared_in(id).await? {
                let other = OrganizationName::parse(&declared);
                let has_core = share_core(core, &name_words(&declared));
                // Its other names, such as a common employer, say nothing about the remaining candidates.
                if has_core || !other.near_keys().is_disjoint(&near_keys) {
                    seen.extend(other.keys());
                }
                let distance = name.distance(&other).or(has_core.then_some(usize::MAX));
                found.extend(distance.map(|distance| (distance, declared, Some(id))));
            }
        }
        Ok(found)
    }
}
