//! Conversions between the service's records and API types: explained.

use attestry_policy::{
    access::Decision,
    engine::{Effect, PolicyId, engine_version},
    explain::{Explanation, Outcome},
};
use attestry_proof::hash::Hash;
use attestry_service::kernel::explain::{Holder, Situation, Target, Work};

use crate::policies::explained::{
    ExplainAnswer, HolderInfo, RequestInfo, RuleInfo, TargetInfo, WorkInfo,
};

impl ExplainAnswer {
    /// Puts an explanation into words.
    #[must_use]
    pub fn new(policy: Hash, explanation: &Explanation, situation: Situation) -> Self {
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
            request: situation.without_names().into(),
        }
    }
}

impl From<Situation> for RequestInfo {
    fn from(situation: Situation) -> Self {
        let Situation { who, action, what, second_officer } = situation;
        let what = match what {
            Target::Log { public_entries } => TargetInfo::Log { public_entries },
            Target::Program(name) => TargetInfo::Program { name },
            Target::Member(holder) => TargetInfo::Member(holder.into()),
            Target::Submission(work) => TargetInfo::Submission(work.into()),
        };
        let (who, second_officer) = (who.map(Into::into), second_officer.map(Into::into));
        Self { who, action, what, second_officer }
    }
}

impl From<Holder> for HolderInfo {
    fn from(holder: Holder) -> Self {
        let Holder { key, roles, program, revoked, person, replaces } = holder;
        Self { key, roles: roles.iter().collect(), program, revoked, person, replaces }
    }
}

impl From<Work> for WorkInfo {
    fn from(work: Work) -> Self {
        let Work { id, owner, owner_person, program, withdrawn, held, state } = work;
        Self { id, owner, owner_person, program, withdrawn, held, state }
    }
}

impl From<RequestInfo> for Situation {
    fn from(request: RequestInfo) -> Self {
        let RequestInfo { who, action, what, second_officer } = request;
        let what = match what {
            TargetInfo::Log { public_entries } => Target::Log { public_entries },
            TargetInfo::Program { name } => Target::Program(name),
            TargetInfo::Member(holder) => Target::Member(holder.into()),
            TargetInfo::Submission(work) => Target::Submission(work.into()),
        };
        let (who, second_officer) = (who.map(Into::into), second_officer.map(Into::into));
        Self { who, action, what, second_officer }
    }
}

impl From<HolderInfo> for Holder {
    fn from(holder: HolderInfo) -> Self {
        let HolderInfo { key, roles, program, revoked, person, replaces } = holder;
        Self { key, roles: roles.into_iter().collect(), program, revoked, person, replaces }
    }
}

impl From<WorkInfo> for Work {
    fn from(work: WorkInfo) -> Self {
        let WorkInfo { id, owner, owner_person, program, withdrawn, held, state } = work;
        Self { id, owner, owner_person, program, withdrawn, held, state }
    }
}
