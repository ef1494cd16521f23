//! Steps that an officer can take next, with what each of them asks for.

use attestry_policy::takedown::Need;
use attestry_proof::payload::case::CaseState;
use attestry_store::{ledger::KeyRecord, legal::CaseRecord};
use chrono::{DateTime, Utc};
use uuid::Uuid;

use super::{rules_of, said::StepTold, state_of, unruled};
use crate::{ServiceError, boxed, kernel::authorize::roles, legal::LegalService};

/// Steps that decide nothing, in the order in which a case takes them.
const ROUTINE: [CaseState; 3] = [CaseState::Triaged, CaseState::Quarantined, CaseState::Reviewing];
/// Steps that are offered together with the routine steps before them.
const COMBINED: [CaseState; 2] = [CaseState::Quarantined, CaseState::Upheld];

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

impl NextStep {
    /// Whether the rules leave the officer nothing to choose or write.
    fn is_routine(&self) -> bool {
        let given = [Need::ReasonCode, Need::Ground, Need::Notice, Need::Concerned, Need::Locked];
        self.reasons.len() == 1 && self.needs.iter().all(|need| given.contains(need))
    }
}

/// What an officer can do in a case with one confirmation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CaseAction {
    /// Steps that are signed before it, each with a single reason.
    pub routine: Vec<NextStep>,
    /// The step itself.
    pub step: NextStep,
    /// What it waits for; the officer cannot supply any of this in a form.
    pub unmet: Vec<Need>,
    /// When its waiting period ends, if it is still running.
    pub earliest: Option<DateTime<Utc>>,
    /// What else rules it out.
    pub obstacles: Vec<Obstacle>,
}

/// What rules out a step, besides the needs in the takedown rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The claimant has reported a court action.
    ActionFiled,
    /// Only some of the contractors have filed a counter-notice.
    NotAllCountered,
}

impl CaseAction {
    fn new(routine: Vec<NextStep>, step: NextStep) -> Self {
        Self { routine, step, unmet: Vec::new(), earliest: None, obstacles: Vec::new() }
    }
}

impl LegalService {
    /// What officers wrote in a case for those who have a part in it, in order.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn told_in_case(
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
    #[boxed]
    pub async fn next_steps(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<NextStep>, ServiceError> {
        let record = self.case_for(caller, case).await?;
        self.steps_from(caller, &record, record.state)
    }

    /// The next steps, each with what blocks it; then those that only routine steps separate from the case.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn case_actions(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<CaseAction>, ServiceError> {
        let record = self.case_for(caller, case).await?;
        let mut steps = self.steps_from(caller, &record, record.state)?;
        let mut actions = Vec::new();
        for step in &steps {
            let (unmet, earliest) = self.blocks(&record, step).await?;
            let obstacles = self.obstacles_to(&record, step.to).await?;
            let action = CaseAction::new(Vec::new(), step.clone());
            actions.push(CaseAction { unmet, earliest, obstacles, ..action });
        }
        // Returning to review is a decision of its own, but a further counter-notice is recorded by way of it.
        if record.state == CaseState::Countered {
            let back = CaseState::Quarantined;
            let mut then = self.steps_from(caller, &record, back)?.into_iter();
            let is_in_court =
                actions.iter().any(|it| it.obstacles.contains(&Obstacle::ActionFiled));
            if !is_in_court
                && let Some(back) = steps.iter().find(|it| it.to == back && it.is_routine())
                && let Some(step) = then.find(|it| it.to == CaseState::Countered)
            {
                actions.push(CaseAction::new(vec![back.clone()], step));
            }
            return Ok(actions);
        }
        let mut routine = Vec::new();
        for state in ROUTINE {
            let Some(step) = steps.iter().find(|it| it.to == state && it.is_routine()) else {
                continue;
            };
            routine.push(step.clone());
            steps = self.steps_from(caller, &record, state)?;
            for step in steps.iter().filter(|it| COMBINED.contains(&it.to)) {
                if !actions.iter().any(|known| known.step.to == step.to) {
                    actions.push(CaseAction::new(routine.clone(), step.clone()));
                }
            }
        }
        Ok(actions)
    }

    fn steps_from(
        &self,
        caller: &KeyRecord,
        record: &CaseRecord,
        from: CaseState,
    ) -> Result<Vec<NextStep>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let roles = roles(caller);
        let from = Some(state_of(from)?);
        let own = rules.next(from, ground).filter(|transition| transition.is_for(roles, ground));
        own.map(|transition| {
            let reasons = rules.reasons_for(transition, ground);
            let word = transition.to.as_str();
            let is_doubtful =
                word == CaseState::Remediating.as_str() && self.precedes_loss(record.step);
            Ok(NextStep {
                to: CaseState::parse(word).ok_or_else(|| unruled(word))?,
                reasons: reasons.map(|it| (it.code.to_string(), it.title.to_string())).collect(),
                needs: transition
                    .needs
                    .iter()
                    .copied()
                    .chain(is_doubtful.then_some(Need::StatementOfReasons))
                    .collect(),
            })
        })
        .collect()
    }
}
