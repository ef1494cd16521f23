//! A legal officer moves a case on.

use std::collections::{BTreeMap, BTreeSet};

use attestry_platform::cause::Cause;
use attestry_policy::takedown::{
    ActorFacts, Ground, Need, Refusal, Rules, State, Step, StepRefused,
};
use attestry_proof::{
    key::Thumbprint,
    payload::{
        case::{AnswerSays, CaseChannel, CaseState, CaseStep},
        fields::Date,
    },
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{CaseRecord, ConcernedSubmission, parties::PartyChange},
};
use chrono::{DateTime, Utc};
use uuid::{Uuid, fmt::Hyphenated};

use super::{CONCERNED_PAGE, NextStep, Obstacle, rules_of, state_of, submitter::Outcome, unruled};
use crate::{
    Rejection, ServiceError,
    kernel::{authorize::roles, judgement::Judgement},
    legal::LegalService,
};

/// Reason of a step that names another case.
pub(crate) const DUPLICATE: &str = "duplicate";
/// Reason of a step for which nothing came by the case link.
const NO_ANSWER: &str = "no-answer";
/// What a step may have to wait for.
const AWAITED: [Need; 5] = [
    Need::SecondOfficer,
    Need::NoHold,
    Need::WaitingTimeOver,
    Need::RecipientsSettled,
    Need::ContentKept,
];

/// The takedown rules' refusal of a step, with its cause.
fn step_refused(record: &CaseRecord, refused: &StepRefused) -> Rejection {
    let cause = match &refused.why {
        Refusal::Party => Cause::OfficerIsParty,
        Refusal::Missing { needs } => {
            Cause::UnmetConditions { needs: needs.iter().map(Need::to_string).collect() }
        }
        why => Cause::StepRefused { reason: why.to_string() },
    };
    ServiceError::CaseStep { case: record.id, state: record.state, reason: refused.to_string() }
        .because(cause)
}

/// States and times in the words of the rules.
pub(super) fn times_of(
    history: Vec<(CaseState, i64)>,
) -> Result<Vec<(State, DateTime<Utc>)>, ServiceError> {
    let known = history.into_iter().map(|(state, at)| {
        let at = DateTime::from_timestamp(at, 0).unwrap_or_default();
        Ok((state_of(state)?, at))
    });
    known.collect()
}

impl LegalService {
    pub(crate) async fn judge_case_step(
        &self,
        key: &KeyRecord,
        said: &CaseStep,
        arrived_on: Option<Date>,
    ) -> Result<Judgement, Rejection> {
        let case = said.case.0;
        let record = self.case_for(key, case).await?;
        if said.after.0 != record.step_leaf || said.from != record.state {
            return Err(ServiceError::CaseMovedOn { case, state: record.state }.into());
        }
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        if said.ground.as_str() != record.ground {
            let reason = format!("the ground of this case is {:?}", record.ground);
            return Err(ServiceError::Malformed { what: "ground", reason }.into());
        }
        let new_list = match said.concerned {
            Some(named) => Some(self.list(key, &record, named).await?),
            None => None,
        };
        if new_list.is_some() && !self.is_about_content(&record) {
            let reason = "a case on this ground removes nothing, so it lists no content".to_owned();
            return Err(ServiceError::CaseStep { case, state: record.state, reason }.into());
        }
        // Whoever is a party stays one when a new list leaves them out, and what was ordered stays so.
        let before = self.concerned_by(record.id).await?;
        let concerned = new_list.clone().unwrap_or_else(|| before.clone());
        let ever: Vec<ConcernedSubmission> = before.into_iter().chain(concerned.clone()).collect();
        let to = state_of(said.to)?;
        let facts =
            StepFacts { record: &record, concerned: &concerned, ever: &ever, rules, ground, to };
        let given = self.given(said, &facts).await?;
        let actor = ActorFacts {
            roles: roles(key),
            is_service: false,
            is_party: self.is_party(key, &ever).await? || self.is_accused(key, &record).await?,
            is_second_officer: false,
        };
        let from = Some(state_of(record.state)?);
        let reason = Some(said.reason.as_str());
        let step = Step { from, to, ground, actor, given: &given, reason };
        let transition = rules.step(&step).map_err(|refused| step_refused(&record, &refused))?;
        self.require_all_countered(&record, said.to, &ever).await?;
        self.require_requesters_erased(&record, said.to).await?;
        let heard = self.require_heard(&record, said).await?;
        if said.to == CaseState::Remediating {
            if said.statement.is_none() && self.precedes_loss(record.step) {
                let reason = "the log was restored from a backup after this decision, so a counter-notice or a later decision may be lost; \
                  check your own records, and confirm in a statement of reasons (--because) that the decision still stands";
                return Err(ServiceError::CaseStep {
                    case,
                    state: record.state,
                    reason: reason.into(),
                }
                .into());
            }
            // An earlier release accepted any hash in a list.
            self.require_files(self.office_in(key, &record), &concerned).await?;
        }
        if (record.state, said.to) == (CaseState::Upheld, CaseState::Closed)
            && !self.is_about_content(&record)
        {
            self.require_reply(&record).await?;
        }
        if said.to == CaseState::Propagating && new_list.is_none() {
            self.spare_releases((record.id, record.concerned), &concerned).await?;
        }
        let mut preconditions = vec![Precondition::Case { case, at: record.step }];
        preconditions.extend(heard);
        // A hold that comes just before a restoration still applies by itself.
        if transition.needs.contains(&Need::NoHold) && said.to != CaseState::Restored {
            let free =
                |it: &ConcernedSubmission| Precondition::NotHeld { submission: it.submission };
            preconditions.extend(concerned.iter().map(free));
        }
        let needs_lock = transition.needs.contains(&Need::Locked)
            || (ground.locks_on_receipt() && is_known(said.to, new_list.is_some()));
        let lock = lock_after(record.state, said.to, needs_lock);
        let at = match arrived_on {
            Some(day) => {
                self.counter_arrival(&self.kernel.ledger.legal().case_history(case).await?, day)?
            }
            None => self.kernel.now(),
        };
        let effect = Effect::MoveCase {
            case,
            to: said.to,
            concerned: said.concerned.zip(new_list).map(|(named, list)| (named.sha256.0, list)),
            lock,
            at,
        };
        if record.state == CaseState::Closed && record.channel == CaseChannel::Officer {
            self.kernel.ledger.scope().set_unanswered(case, true).await?;
        }
        let statement = said.statement.as_ref().map(|text| text.as_str());
        let outcome = Outcome { to: said.to, statement, concerned: &concerned, lock };
        let mut effects = self.letters_of(&record, &outcome).await?;
        effects.insert(0, effect);
        effects.extend(self.same_as(&record, said).await?);
        Ok((preconditions, effects))
    }

    /// Where some objected for their own, what others submitted does not come back with it.
    async fn require_all_countered(
        &self,
        record: &CaseRecord,
        to: CaseState,
        ever: &[ConcernedSubmission],
    ) -> Result<(), ServiceError> {
        if (record.state, to) != (CaseState::Countered, CaseState::Restored) {
            return Ok(());
        }
        let others = self.uncountered(record, ever).await?;
        let Some(first) = others.first() else { return Ok(()) };
        Err(ServiceError::CaseStep {
            case: record.id,
            state: record.state,
            reason: format!(
                "no counter-notice was filed for {first}{}; return the case to review \
                 (quarantined, then reviewing) and uphold it for the content that stays \
                 quarantined",
                match others.len() {
                    1 => String::new(),
                    all => format!(" and {} more", all - 1),
                }
            ),
        })
    }

    /// What whoever sent the notice said since the last step is not passed over: content does not come
    /// back once a court was asked, and is not destroyed for an objection that was taken back; nor does a file
    /// count as no answer. Answers with what must still be so when the step is logged.
    async fn require_heard(
        &self,
        record: &CaseRecord,
        said: &CaseStep,
    ) -> Result<Option<Precondition>, ServiceError> {
        let (says, way_on) = match (record.state, said.to) {
            (CaseState::Countered, CaseState::Restored) => (
                AnswerSays::ActionFiled,
                "the claimant has filed a court action; keep the content restricted \
                 (propagating, action-filed) or return the case to review (quarantined)",
            ),
            (_, CaseState::Remediating) if said.statement.is_none() => (
                AnswerSays::ObjectionWithdrawn,
                "the claimant withdrew the notice; choose another step, or explain in a \
                 statement of reasons why the content must still be erased",
            ),
            (CaseState::NeedsInfo, CaseState::Rejected) if said.reason.as_str() == NO_ANSWER => (
                AnswerSays::FileSent,
                "the claimant attached a file after the request for information; review it and \
                 give a different reason",
            ),
            _ => return Ok(None),
        };
        let answers = self.kernel.ledger.parties().answers(record.id).await?;
        let found = u32::try_from(answers.len()).unwrap_or(u32::MAX);
        if !self
            .by_claimant(record.id, answers)
            .await?
            .iter()
            .any(|it| it.says == says && it.index > record.step)
        {
            return Ok(Some(Precondition::Answers { case: record.id, found }));
        }
        let reason = way_on.to_owned();
        Err(ServiceError::CaseStep { case: record.id, state: record.state, reason })
    }

    /// The case that a rejected one repeats, which its statement of reasons names.
    async fn same_as(
        &self,
        record: &CaseRecord,
        said: &CaseStep,
    ) -> Result<Option<Effect>, ServiceError> {
        if said.reason.as_str() != DUPLICATE {
            return Ok(None);
        }
        let statement = said.statement.as_ref().map_or("", |text| text.as_str());
        for id in ids_in(statement).filter(|id| *id != record.id) {
            if self.kernel.ledger.legal().case(id).await?.is_some() {
                let change = PartyChange::Duplicate { case: record.id, same_as: id };
                return Ok(Some(Effect::Party(change)));
            }
        }
        Err(ServiceError::CaseStep {
            case: record.id,
            state: record.state,
            reason: "the statement of reasons must include the ID of the other case".into(),
        })
    }

    /// Everything that the case concerns.
    pub(in crate::legal) async fn concerned_by(
        &self,
        case: uuid::Uuid,
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let (mut all, mut after) = (Vec::new(), None);
        loop {
            let page = self.kernel.ledger.legal().concerned(case, after, CONCERNED_PAGE).await?;
            let Some(last) = page.last() else { return Ok(all) };
            after = Some(last.submission);
            all.extend(page);
        }
    }

    /// Which of what the rules may ask for is there.
    async fn given(
        &self,
        said: &CaseStep,
        facts: &StepFacts<'_>,
    ) -> Result<BTreeSet<Need>, ServiceError> {
        let mut given = self.found(facts, said.concerned.is_none()).await?;
        // The officer who signs states the ground, and the step itself locks what it needs locked. A
        // notice was complete when it was taken; where the ground has no form there is none.
        given.extend([Need::Ground, Need::Notice, Need::Locked]);
        if said.statement.is_some() {
            given.extend([Need::StatementOfReasons, Need::Question, Need::Answer]);
        }
        if !said.evidence.is_empty() {
            given.extend([Need::Evidence, Need::Acknowledgement]);
        }
        if said.statement.is_some() && !said.evidence.is_empty() {
            given.insert(Need::CounterNotice);
        }
        if !facts.concerned.is_empty() {
            given.insert(Need::Concerned);
        }
        Ok(given)
    }

    /// What a step waits for, and when its waiting period ends if it is one of these.
    pub(super) async fn blocks(
        &self,
        record: &CaseRecord,
        step: &NextStep,
    ) -> Result<(Vec<Need>, Option<DateTime<Utc>>), ServiceError> {
        let mut unmet: Vec<Need> =
            AWAITED.into_iter().filter(|need| step.needs.contains(need)).collect();
        if unmet.is_empty() {
            return Ok((unmet, None));
        }
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let (concerned, to) = (self.concerned_by(record.id).await?, state_of(step.to)?);
        let facts =
            StepFacts { record, concerned: &concerned, ever: &concerned, rules, ground, to };
        let found = self.found(&facts, true).await?;
        unmet.retain(|need| !found.contains(need));
        if !unmet.contains(&Need::WaitingTimeOver) {
            return Ok((unmet, None));
        }
        let running = self.clocks_of(record).await?.into_iter().filter(|it| it.met.is_none());
        Ok((unmet, running.filter_map(|clock| clock.due_earliest).max()))
    }

    /// Which of [`AWAITED`] is there.
    async fn found(
        &self,
        facts: &StepFacts<'_>,
        same_list: bool,
    ) -> Result<BTreeSet<Need>, ServiceError> {
        let StepFacts { record, concerned, ever, rules, ground, to } = facts;
        let mut given = BTreeSet::new();
        if self.recipients_settled(record.id).await? {
            given.insert(Need::RecipientsSettled);
        }
        // Asked only where it counts, because it may have to wait for the search index.
        let counts = rules
            .next(Some(state_of(record.state)?), ground)
            .any(|step| step.to == *to && step.needs.contains(&Need::NoHold));
        if counts && !self.any_held(concerned, *to == State::Restored).await? {
            given.insert(Need::NoHold);
        }
        if self.kernel.ledger.legal().erasures_of(record.id).await?.0 == 0
            && !self.any_ordered(ever).await?
        {
            given.insert(Need::ContentKept);
        }
        if self.second_officer(record, same_list).await? {
            given.insert(Need::SecondOfficer);
        }
        let history = self.history(record).await?;
        let now = self.kernel.clock.now();
        if rules.waiting_time_is_over(ground, *to, &history, now)
            && !self.awaits_later_counter(record).await?
        {
            given.insert(Need::WaitingTimeOver);
        }
        Ok(given)
    }

    pub(super) async fn history(
        &self,
        record: &CaseRecord,
    ) -> Result<Vec<(State, DateTime<Utc>)>, ServiceError> {
        times_of(self.kernel.ledger.legal().case_history(record.id).await?)
    }

    /// The claimant has the whole waiting period for every counter-notice.
    async fn awaits_later_counter(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        if record.state != CaseState::Countered {
            return Ok(false);
        }
        let (clocks, now) = (self.clocks_of(record).await?, self.kernel.clock.now());
        Ok(clocks.iter().any(|it| it.met.is_none() && it.due_earliest.is_some_and(|at| now < at)))
    }

    /// What the parties did or failed to do that keeps the content of a countered case from being restored.
    pub(super) async fn obstacles_to(
        &self,
        record: &CaseRecord,
        to: CaseState,
    ) -> Result<Vec<Obstacle>, ServiceError> {
        let mut obstacles = Vec::new();
        if (record.state, to) != (CaseState::Countered, CaseState::Restored) {
            return Ok(obstacles);
        }
        let answers = self.kernel.ledger.parties().answers(record.id).await?;
        if answers.iter().any(|it| it.says == AnswerSays::ActionFiled && it.index > record.step) {
            obstacles.push(Obstacle::ActionFiled);
        }
        if !self.uncountered(record, &self.concerned_by(record.id).await?).await?.is_empty() {
            obstacles.push(Obstacle::NotAllCountered);
        }
        Ok(obstacles)
    }

    /// Holds that only preserve do not keep content from being restored.
    pub(super) async fn any_held(
        &self,
        concerned: &[ConcernedSubmission],
        is_restoring: bool,
    ) -> Result<bool, ServiceError> {
        let mut by_program: BTreeMap<String, BTreeSet<Uuid>> = BTreeMap::new();
        let ids = Vec::from_iter(concerned.iter().map(|it| it.submission));
        if !is_restoring && self.kernel.destroyer().is_any_held(&ids).await? {
            return Ok(true);
        }
        for record in self.kernel.records_of(&ids).await? {
            if record.lifecycle().is_suspended_by_hold() {
                return Ok(true);
            }
            if !is_restoring {
                by_program.entry(record.program).or_default().insert(record.id);
            }
        }
        for (program, submissions) in &by_program {
            if self.is_held_by_search(program, submissions).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn any_ordered(&self, concerned: &[ConcernedSubmission]) -> Result<bool, ServiceError> {
        let ids = Vec::from_iter(concerned.iter().map(|it| it.submission));
        Ok(self.kernel.records_of(&ids).await?.iter().any(|it| !it.lifecycle().has_content()))
    }

    /// A case's approvals, without those of its current step whose key has since been revoked or suspended.
    pub(super) async fn counted_approvals(
        &self,
        case: uuid::Uuid,
        step_leaf: attestry_proof::hash::Hash,
    ) -> Result<Vec<attestry_store::legal::CaseApprovalRecord>, ServiceError> {
        let mut counted = Vec::new();
        for approval in self.kernel.ledger.legal().approvals_in(case).await? {
            let officer = self.kernel.key(approval.officer).await?;
            let may_approve =
                officer.revoked.is_none() && !self.kernel.restrictions.is_suspended(&officer);
            if may_approve || approval.approves != step_leaf {
                counted.push(approval);
            }
        }
        Ok(counted)
    }

    /// Whether another officer, who is known to be another person, agreed to the decision that the
    /// case rests on; about the list that it was about.
    async fn second_officer(
        &self,
        record: &CaseRecord,
        same_list: bool,
    ) -> Result<bool, ServiceError> {
        let decided_by = Thumbprint(self.kernel.entry(record.step).await?.issuer);
        let Ok(decider) = self.kernel.key(decided_by).await else { return Ok(false) };
        let approvals = self.counted_approvals(record.id, record.step_leaf).await?;
        for approval in approvals.iter().filter(|it| it.approves == record.step_leaf) {
            let officer = self.kernel.key(approval.officer).await?;
            let other = self.kernel.are_two_people(&officer, &decider).await?;
            if same_list && other {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whoever submitted what is objected to has a part in the case; so may somebody of whom nobody
    /// knows who they are.
    pub(in crate::legal) async fn is_party(
        &self,
        key: &KeyRecord,
        concerned: &[ConcernedSubmission],
    ) -> Result<bool, ServiceError> {
        if key.person.is_none() && !concerned.is_empty() {
            return Ok(true);
        }
        self.owns_any(key, &Vec::from_iter(concerned.iter().map(|it| it.submission))).await
    }

    /// Whether a key's holder submitted any of these, in whichever program and under whichever key.
    pub(in crate::legal) async fn owns_any(
        &self,
        key: &KeyRecord,
        submissions: &[Uuid],
    ) -> Result<bool, ServiceError> {
        let owners = self.kernel.owners_of(submissions).await?;
        self.kernel.is_among(key, owners).await
    }

    /// Whether a key's holder submitted what a notice names, as long as no officer has listed its content.
    pub(super) async fn is_accused(
        &self,
        key: &KeyRecord,
        record: &CaseRecord,
    ) -> Result<bool, ServiceError> {
        if record.concerned.is_some() {
            return Ok(false);
        }
        let named = self.submissions_meant(record).await?;
        self.owns_any(key, &Vec::from_iter(named.iter().map(|it| it.id))).await
    }
}

/// Numbers that a text names.
pub(crate) fn ids_in(text: &str) -> impl Iterator<Item = Uuid> {
    let words = text.split(|letter: char| !letter.is_ascii_hexdigit() && letter != '-');
    words.filter(|word| word.len() == Hyphenated::LENGTH).filter_map(|word| word.parse().ok())
}

/// What a step is judged by.
struct StepFacts<'a> {
    record: &'a CaseRecord,
    concerned: &'a [ConcernedSubmission],
    /// That, and what the case concerned before.
    ever: &'a [ConcernedSubmission],
    rules: &'a Rules,
    ground: &'a Ground,
    to: State,
}

/// Whether a step says what an objection is about that was not decided, or returns to one.
fn is_known(to: CaseState, by_a_list: bool) -> bool {
    match to {
        CaseState::Triaged => true,
        CaseState::Rejected | CaseState::Restored | CaseState::Closed | CaseState::Reopened => {
            false
        }
        _ => by_a_list,
    }
}

/// Whether what is concerned is locked after a step; `None` leaves it as it is.
fn lock_after(from: CaseState, to: CaseState, needs_lock: bool) -> Option<bool> {
    match to {
        CaseState::Restored => Some(false),
        // Nothing was found against it, or nothing follows from it.
        CaseState::Closed
            if matches!(
                from,
                CaseState::Rejected | CaseState::Upheld | CaseState::PartlyUpheld
            ) =>
        {
            Some(false)
        }
        _ if needs_lock => Some(true),
        _ => None,
    }
}
