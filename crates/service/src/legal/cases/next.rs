//! Steps that an officer can take next, with what each of them asks for.

use attestry_policy::takedown::Need;
use attestry_proof::payload::case::CaseState;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{rules_of, said::StepTold, state_of, step::roles, unruled};
use crate::{ServiceError, legal::LegalService};

/// A step, as the takedown rules have it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextStep {
    /// Where it leads.
    pub to: CaseState,
    /// Codes of reasons for it, and what they mean.
    pub reasons: Vec<(String, String)>,
    /// What must be there.
    pub needs: Vec<Need>,
}

impl LegalService {
    /// What officers wrote in a case for those who have a part in it, in order.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    pub(in crate::legal) async fn told_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<StepTold>, ServiceError> {
        self.case_for(caller, case).await?;
        let policies = self.kernel.policies();
        self.steps_told(case, rules_of(&policies)?).await
    }

    /// The steps that the rules have for the caller where a case is now. What has to be there for them
    /// may be missing.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    pub(in crate::legal) async fn next_steps(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<NextStep>, ServiceError> {
        let record = self.case_for(caller, case).await?;
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let roles = roles(caller);
        let from = Some(state_of(record.state)?);
        let own = rules.next(from, ground).filter(|transition| transition.is_for(roles, ground));
        own.map(|transition| {
            let reasons = rules.reasons_for(transition, ground);
            let word = transition.to.as_str();
            Ok(NextStep {
                to: CaseState::parse(word).ok_or_else(|| unruled(word))?,
                reasons: reasons.map(|it| (it.code.to_string(), it.title.to_string())).collect(),
                needs: transition.needs.clone(),
            })
        })
        .collect()
    }
}
