//! What an officer is told before acting in a case: waiting periods, the case's own holds, files, and whom to exclude.

use std::collections::{BTreeMap, BTreeSet};

use attestry_drafting::organizations::{OrganizationName, keys};
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        access::{AccessAct, AccessObject},
        case::{AnswerSays, CaseState},
        hold::HoldScope,
    },
};
use attestry_store::{ledger::KeyRecord, legal::CaseRecord};
use chrono::{DateTime, Utc};
use uuid::Uuid;

use super::{CaseTold, ids_in, rules_of, state_of};
use crate::{
    ServiceError, boxed,
    intake::{party_index::Fact, terms::TERMS},
    kernel::{access::Stated, authorize::Action},
    legal::{LegalService, holds::HoldTold},
};

/// The newest searches of a case whose keywords are offered for exclusion.
const SEARCHES_MAX: usize = 20;

/// Whether `start` has the first words of `name`, and not all of them.
fn begins(name: &str, start: &str) -> bool {
    let [name, start] = [name, start].map(|it| OrganizationName::parse(it).words);
    name.len() > start.len() && name.starts_with(&start)
}

impl LegalService {
    /// When the waiting period ends that a step to this state would start at `at`, if it starts one.
    pub(in crate::legal) fn waiting_period(
        &self,
        record: &CaseRecord,
        to: CaseState,
        at: DateTime<Utc>,
    ) -> Option<DateTime<Utc>> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies).ok()?;
        let clocks =
            rules.clocks(rules.ground(&record.ground)?, &[(state_of(to).ok()?, at)], &[], at);
        clocks.iter().filter_map(|clock| clock.due_earliest).max()
    }

    /// The holds that block a case's erasure, if all of them were placed for this case and cover nothing else. Otherwise none:
    /// releasing them would not allow the erasure, or would leave other work unprotected.
    #[boxed]
    pub async fn holds_to_release(
        &self,
        officer: &KeyRecord,
        case: &CaseTold,
    ) -> Result<Vec<HoldTold>, ServiceError> {
        let record = &case.record;
        if case
            .answers
            .iter()
            .any(|(it, _)| it.says == AnswerSays::ObjectionWithdrawn && it.index > record.step)
        {
            return Ok(Vec::new());
        }
        let mut covering = BTreeMap::from_iter(case.concerned.iter().map(|it| (it.submission, 0)));
        let mut holds = self.holds_in_case(officer, record.id).await?;
        holds.retain(|hold| {
            let Some(said) = &hold.said else { return false };
            let is_within = matches!(&said.scope, HoldScope::Submissions(held) if held.iter().all(|id| covering.contains_key(&id.0)));
            is_within && ids_in(said.authority.as_str()).any(|id| id == record.id)
        });
        for id in holds
            .iter()
            .filter_map(|hold| hold.said.as_ref())
            .flat_map(|said| said.scope.submissions())
        {
            *covering.entry(id.0).or_default() += 1;
        }
        let all = self
            .kernel
            .ledger
            .legal()
            .holds_among(&Vec::from_iter(covering.keys().copied()))
            .await?;
        if all.iter().any(|(submission, count)| *count > covering[submission]) {
            return Ok(Vec::new());
        }
        Ok(holds)
    }

    /// The submissions outside a claim, in its own programs, that store a copy of its content.
    #[boxed]
    pub async fn unlisted_copies(&self, case: &CaseTold) -> Result<Vec<Uuid>, ServiceError> {
        if !case.record.is_claim() {
            return Ok(Vec::new());
        }
        let copies =
            self.stored_copies(&case.concerned.iter().map(|it| it.submission).collect()).await?;
        Ok(copies.iter().map(|it| it.id).collect())
    }

    /// The stored files of every version of a submission, with their paths. The access is logged.
    #[boxed]
    pub async fn files_to_choose(
        &self,
        officer: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Vec<(Hash, String)>, ServiceError> {
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(officer, Action::ReadContent, submission, opened, stated).await?;
        Ok(self
            .intake
            .listed_files(submission)
            .await?
            .into_iter()
            .map(|file| (file.sha256, file.path))
            .collect())
    }

    /// The organizations that a case's searches found its work under, each with whether the officer's program excludes it.
    #[boxed]
    pub async fn organizations_in_case(
        &self,
        officer: &KeyRecord,
        case: &CaseTold,
    ) -> Result<Vec<(String, bool)>, ServiceError> {
        let mut searched = Vec::new();
        let note = |_: &_, payload, _| {
            if let Payload::CaseSearched(search) = payload
                && let (Some(words), Some(_)) = (&search.body().words, search.body().found)
            {
                searched.push(words.to_string());
            }
        };
        // A contractor who is also an officer gets no notice, and must not learn who objects.
        if case.notice.is_some() {
            self.kernel.visit_payloads(case.record.id, note).await?;
        }
        let (registry, key) =
            (self.intake.registry().await?, self.kernel.vault.submission_key(TERMS).await?);
        let ids = Vec::from_iter(case.concerned.iter().map(|it| it.submission));
        let (mut seen, mut found) = (BTreeSet::new(), Vec::new());
        for words in searched.iter().rev() {
            let name = words.trim_matches('"');
            if name.contains('"')
                || name.contains(" OR ")
                || seen.len() >= SEARCHES_MAX
                || !seen.insert(keys(name))
            {
                continue;
            }
            let is_excluded = registry.excludes(&officer.program, name);

            let mut is_party = is_excluded;
            let names = registry.names_of(&officer.program, [name].into_iter());
            for known in BTreeSet::from_iter(names.iter().copied().chain([name]).flat_map(keys)) {
                is_party = is_party
                    || !self
                        .kernel
                        .ledger
                        .search()
                        .stated_among(&[Fact::Name(&known).term(&key)], &ids)
                        .await?
                        .is_empty();
            }
            // Erased work has left the index, so a name that was searched as such is then offered, unless it only begins another.
            let was_party = case.erasures.0 > 0
                && words.starts_with('"')
                && !searched.iter().any(|other| begins(other.trim_matches('"'), name));
            found.extend((is_party || was_party).then(|| (name.to_owned(), is_excluded)));
        }
        Ok(found)
    }
}
