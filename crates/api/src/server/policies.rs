//! Conversions between the policy engine's types and API types.

use attestry_policy::{
    access::Decision,
    clauses::{ClauseCatalogue, ClauseText, ResignDecision},
    engine::{Effect, PolicyId, engine_version},
    explain::{Explanation, Outcome},
};
use attestry_proof::hash::Hash;

use super::bridge::{FromRecord, ParseInto};
use crate::{
    policies::{
        ClauseInfo, ExplainRequest, ResignInfo,
        explained::{ExplainAnswer, RequestInfo, RuleInfo},
    },
    problem::Problem,
};

impl From<&ResignDecision> for ResignInfo {
    fn from(decision: &ResignDecision) -> Self {
        Self {
            version: decision.version.clone(),
            clauses: decision.clauses.clone(),
            answered: decision.answered.iter().map(|word| word.as_str().to_owned()).collect(),
            applies_to: decision.applies_to.as_str().to_owned(),
            decided: decision.decided.to_string(),
            reason: decision.reason.clone(),
        }
    }
}

impl ClauseInfo {
    #[doc(hidden)]
    pub fn new(text: &ClauseText, catalogue: &ClauseCatalogue) -> Self {
        let newest = catalogue.current(text.set(), text.locale()) == Some(text);
        let about = |decision: &&ResignDecision| {
            decision.set == text.set() && decision.from == text.version()
        };
        let sign_again = catalogue.decisions().iter().filter(about).map(ResignInfo::from);
        Self {
            set: text.set().to_owned(),
            version: text.version().to_owned(),
            locale: text.locale().to_owned(),
            sha256: Hash(*text.sha256()).to_hex(),
            effective: text.effective().to_owned(),
            newest,
            clauses: text.clauses().to_vec(),
            sign_again: sign_again.collect(),
        }
    }
}

impl ExplainRequest {
    /// Parses the request into the service's `Question`.
    ///
    /// # Errors
    /// A problem with status 400 for an invalid name.
    pub fn question<'a, Question>(&'a self) -> Result<Question, Problem>
    where
        &'a Self: ParseInto<Question, Error = Problem>,
    {
        self.parse_into()
    }
}

impl ExplainAnswer {
    /// Puts an explanation into words.
    #[must_use]
    pub fn new<Situation>(policy: Hash, explanation: &Explanation, situation: Situation) -> Self
    where
        RequestInfo: FromRecord<Situation>,
    {
        let Explanation { action, decision, rules } = explanation;
        let Decision { allowed, deciding, near, fault, failed: _ } = decision;
        let names = |ids: &[PolicyId]| ids.iter().map(|id| id.as_str().to_owned()).collect();
        let rules = rules.iter().map(|told| RuleInfo {
            id: told.rule.id.as_str().to_owned(),
            effect: match told.rule.effect {
                Effect::Permit => "permit".to_owned(),
                Effect::Forbid => "forbid".to_owned(),
            },
            outcome: match told.outcome {
                Outcome::Applies => "applies",
                Outcome::DoesNotApply => "does-not-apply",
                Outcome::Failed => "failed",
                Outcome::NotAsked => "not-asked",
            }
            .to_owned(),
            decided: deciding.contains(&told.rule.id),
            says: told.rule.says.as_deref().map(str::to_owned),
            file: told.rule.place.file.to_string(),
            line: told.rule.place.line,
        });
        Self {
            policy_sha256: policy.to_hex(),
            engine: engine_version(),
            action: (*action).to_owned(),
            allowed: *allowed,
            deciding: names(deciding),
            near: names(near),
            fault: fault.map(|fault| fault.to_string()),
            rules: rules.collect(),
            request: RequestInfo::from_record(situation),
        }
    }
}
