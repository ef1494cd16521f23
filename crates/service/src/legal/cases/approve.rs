//! A second officer agrees to a decision.

use attestry_platform::cause::Cause;
use attestry_policy::takedown::Refusal;
use attestry_proof::{
    key::Thumbprint,
    payload::case::{CaseApproval, CaseState},
};
use attestry_store::ledger::{Effect, KeyRecord, Precondition};

use crate::{
    Rejection, ServiceError,
    kernel::{
        authorize::{Action, Thing},
        judgement::Judgement,
    },
    legal::LegalService,
};

impl LegalService {
    /// Whether the approval text in force is an earlier one that says, without exception, that there is no duty to preserve.
    fn approval_denies_holds(&self) -> bool {
        let policies = self.kernel.policies();
        let text = policies
            .clauses()
            .current("case-approval", attestry_drafting::envelopes::DEFAULT_LOCALE);
        text.is_some_and(|it| ["1.0", "2.0"].contains(&it.version()))
    }

    pub(crate) async fn judge_case_approval(
        &self,
        key: &KeyRecord,
        said: &CaseApproval,
    ) -> Result<Judgement, Rejection> {
        let case = said.case.0;
        let record = self.case_for(key, case).await?;
        let office = Thing::Program(self.office_in(key, &record));
        self.kernel.authorize(Some(key), Action::ApproveDestruction, office)?;
        let refused = |reason: &str| ServiceError::CaseStep {
            case,
            state: record.state,
            reason: reason.into(),
        };
        if !matches!(record.state, CaseState::Upheld | CaseState::PartlyUpheld) {
            return Err(refused(
                "an erasure can be approved only while the case is upheld or partly upheld",
            )
            .into());
        }
        if said.approves.0 != record.step_leaf {
            return Err(ServiceError::CaseMovedOn { case, state: record.state }.into());
        }
        if record.concerned != Some(said.concerned.sha256.0) {
            return Err(refused(
                "the approval refers to a different list than the one in the case",
            )
            .into());
        }
        let decided_by = Thumbprint(self.kernel.entry(record.step).await?.issuer);
        let decider = self.kernel.key(decided_by).await?;
        if self.kernel.is_same_person(&decider, key).await? {
            return Err(refused("the officer who made the decision cannot also approve it").into());
        }
        if !self.kernel.are_two_people(&decider, key).await? {
            return Err(refused("the two officers must be on record as different people").into());
        }
        if self.is_party(key, &self.concerned_by(case).await?).await? {
            return Err(refused(&Refusal::Party.to_string()).because(Cause::OfficerIsParty));
        }
        if self.approval_denies_holds()
            && self.any_held(&self.concerned_by(case).await?, false).await?
        {
            return Err(refused(
                "a legal hold covers this content, and the approval text of this service says that you know of no duty to preserve it; \
                 release the hold first, or ask the operator to install version 3.0 of the clause set case-approval",
            )
            .into());
        }
        let unchanged = vec![
            Precondition::Case { case, at: record.step },
            Precondition::Key { thumbprint: decided_by, version: decider.version },
        ];
        let officer = key.key.thumbprint();
        let effect = Effect::ApproveCase { case, officer, approves: record.step_leaf };
        Ok((unchanged, vec![effect]))
    }
}
