//! Counter-notices: whoever submitted content objects to what a case did to it, in a statement of their
//! own. The service checks the form, and moves the case on because of it.
//!
//! Where a case concerns the work of several, each objects for their own. The first objection moves the
//! case; later ones are added to it, each with a clock of its own. Content is restored together, once the
//! waiting period of the last has ended.

use std::collections::{BTreeMap, BTreeSet};

use attestry_platform::cause::Cause;
use attestry_policy::takedown::{ActorFacts, Form, Need, Step};
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        case::{CaseState, CounterNotice, MovedBecause},
        fields::Date,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{
        CaseRecord, ConcernedSubmission,
        parties::{CounterRecord, PartyChange},
    },
};
use chrono::{NaiveTime, TimeDelta};
use uuid::Uuid;

use super::{forms::in_words, rules_of, state_of, unruled};
use crate::{
    Rejection, ServiceError,
    kernel::{authorize::Action, case_access::no_case, judgement::Judgement},
    legal::LegalService,
};

/// Most counter-notices about one submission in one case.
pub const COUNTER_NOTICES_MAX: usize = 3;

/// Local dates are at most this far from UTC.
const TIME_ZONES: TimeDelta = TimeDelta::hours(14);

/// A counter-notice, opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterTold {
    /// Which submission, and when.
    pub record: CounterRecord,
    /// Form.
    pub form: String,
    /// Fields and what is written in them.
    pub fields: BTreeMap<String, String>,
    /// The same for people: titles, and what was agreed to.
    pub in_words: Vec<(String, String)>,
    /// SHA-256 of what supports it.
    pub evidence: Vec<Hash>,
}

impl LegalService {
    pub(crate) async fn judge_counter_notice(
        &self,
        key: &KeyRecord,
        said: &CounterNotice,
    ) -> Result<Judgement, ServiceError> {
        let (case, submission) = (said.case.0, said.subject.0);
        self.kernel.submission_for(key, Action::Counter, submission).await?;
        let spans = self
            .kernel
            .ledger
            .parties()
            .cases_until(submission, self.kernel.log.head().size)
            .await?;
        if !spans.iter().any(|span| span.case == case && span.until.is_none()) {
            return Err(no_case(case));
        }
        let record = self.kernel.case_record(case).await?;
        if self.is_silent(&record.ground)? {
            return Err(no_case(case));
        }
        let refused = |reason: &str| ServiceError::CaseStep {
            case,
            state: record.state,
            reason: reason.into(),
        };
        let form = self.counter_form_of(&record)?;
        let form = form.ok_or_else(|| refused("its ground does not allow a counter-notice"))?;
        self.require_counter_form(&form, said)?;
        let counters = self.kernel.ledger.parties().counters(case).await?;
        let own = || counters.iter().filter(|it| it.submission == submission);
        if own().count() >= COUNTER_NOTICES_MAX {
            return Err(ServiceError::TooManyAnswers { limit: COUNTER_NOTICES_MAX });
        }
        let moves = record.state != CaseState::Countered;
        let since = self.heard_since(&record, &counters).await?;
        if moves {
            let given = self.given_to_counter(&record, submission).await?;
            self.require_step(&record, CaseState::Countered, MovedBecause::CounterNotice, &given)?;
        } else if own().any(|it| it.index >= since) {
            return Err(refused("you have already filed a counter-notice"));
        }
        let owner = key.key.thumbprint();
        let owned = Precondition::SubmissionOf {
            submission,
            owner,
            program: key.program.clone(),
            may_be_withdrawn: true,
        };
        let unchanged = Precondition::Case { case, at: record.step };
        let at = self.kernel.now();
        let counter = PartyChange::Counter { case, submission, owner, moves, at };
        let mut effects = vec![Effect::Party(counter)];
        if !moves {
            effects.extend(self.letters(&record, CaseState::Countered, None).await?);
        }
        Ok((vec![owned, unchanged], effects))
    }

    /// From when the clock of a counter-notice runs that arrived on this day, in Unix seconds: noon UTC, as for a
    /// notice that an officer enters.
    pub(in crate::legal) fn counter_arrival(
        &self,
        history: &[(CaseState, i64)],
        day: Date,
    ) -> Result<i64, Rejection> {
        let malformed = |reason: &str| ServiceError::Malformed {
            what: "counter-notice",
            reason: reason.into(),
        };
        let now = self.kernel.clock.now();
        if day.0 > (now + TIME_ZONES).date_naive() {
            return Err(malformed("the date of receipt is in the future")
                .because(Cause::InvalidReceiptDate));
        }
        let noon = day.0.and_time(NaiveTime::MIN).and_utc() + TimeDelta::hours(12);
        let opened = history.first().map_or(0, |(_, at)| *at);
        if (noon + TimeDelta::hours(12) + TIME_ZONES).timestamp() < opened {
            let reason = "the date of receipt is before the case began; check the date on the \
                          counter-notice";
            return Err(malformed(reason).because(Cause::InvalidReceiptDate));
        }
        Ok(noon.min(now).timestamp().max(opened))
    }

    /// What can be asked of whoever submitted the content, if the case is where they can object.
    pub(super) async fn may_counter(
        &self,
        record: &CaseRecord,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        let counters = self.kernel.ledger.parties().counters(record.id).await?;
        let own = || counters.iter().filter(|it| it.submission == submission);
        if own().count() >= COUNTER_NOTICES_MAX {
            return Ok(false);
        }
        if record.state == CaseState::Countered {
            let since = self.heard_since(record, &counters).await?;
            return Ok(!own().any(|it| it.index >= since));
        }
        let given = self.given_to_counter(record, submission).await?;
        let (to, because) = (CaseState::Countered, MovedBecause::CounterNotice);
        Ok(self.require_step(record, to, because, &given).is_ok())
    }

    /// What is there for a step to `countered`: a counter-notice, and content that is kept and locked.
    async fn given_to_counter(
        &self,
        record: &CaseRecord,
        submission: Uuid,
    ) -> Result<BTreeSet<Need>, ServiceError> {
        let mut given = BTreeSet::from([Need::CounterNotice]);
        if self.kernel.ledger.parties().locked_by(record.id).await?.contains(&submission) {
            given.insert(Need::Locked);
        }
        let found = self.kernel.ledger.submission(submission).await?;
        let is_kept = found.is_some_and(|found| found.lifecycle().has_content());
        if is_kept && self.kernel.ledger.legal().erasures_of(record.id).await?.0 == 0 {
            given.insert(Need::ContentKept);
        }
        Ok(given)
    }

    /// Whether the rules have a step that the service takes by itself.
    pub(super) fn require_step(
        &self,
        record: &CaseRecord,
        to: CaseState,
        because: MovedBecause,
        given: &BTreeSet<Need>,
    ) -> Result<(), ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let actor = ActorFacts { is_service: true, ..ActorFacts::default() };
        let (from, target) = (Some(state_of(record.state)?), state_of(to)?);
        let reason = Some(because.as_str());
        let step = Step { from, to: target, ground, actor, given, reason };
        let refused = |reason: String| ServiceError::CaseStep {
            case: record.id,
            state: record.state,
            reason,
        };
        rules.step(&step).map(drop).map_err(|why| refused(why.to_string()))
    }

    /// Whether whoever submitted the content must not learn of cases on a ground. One that the rules do
    /// not have any more is kept from them too.
    fn is_silent(&self, ground: &str) -> Result<bool, ServiceError> {
        let policies = self.kernel.policies();
        Ok(rules_of(&policies)?.ground(ground).is_none_or(|ground| ground.is_silent))
    }

    fn counter_form_of(&self, record: &CaseRecord) -> Result<Option<Form>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        Ok(rules.counter_form(ground).filter(|_| !ground.is_silent).cloned())
    }

    fn require_counter_form(&self, form: &Form, said: &CounterNotice) -> Result<(), ServiceError> {
        let malformed = |reason: String| ServiceError::Malformed { what: "counter-notice", reason };
        if said.form.as_str() != form.as_str() {
            return Err(malformed(format!("the required form is {:?}", form.as_str())));
        }
        let policies = self.kernel.policies();
        let fields = said.fields.iter().map(|it| (it.name.as_str(), it.text.as_str())).collect();
        let problem = rules_of(&policies)?.problem_with(form, &fields, false);
        problem.map_or(Ok(()), |reason| Err(malformed(reason)))
    }

    /// Counter-notices in a case, opened.
    pub(super) async fn counters_told(&self, case: Uuid) -> Result<Vec<CounterTold>, ServiceError> {
        let records = self.kernel.ledger.parties().counters(case).await?;
        let mut told = Vec::with_capacity(records.len());
        for record in records {
            let opened = self.kernel.payload_of(record.submission, record.index).await?;
            let Some((bytes, sealed)) = opened else { continue };
            let Payload::CounterNotice(said) = Payload::parse(&bytes, sealed)? else { continue };
            let said = said.body();
            let fields = said.fields.iter().map(|it| (it.name.to_string(), it.text.to_string()));
            let fields: BTreeMap<String, String> = fields.collect();
            told.push(CounterTold {
                record,
                in_words: in_words(self.objection_fields(said.form.as_str())?, fields.clone()),
                form: said.form.to_string(),
                fields,
                evidence: said.evidence.iter().map(|digest| digest.0).collect(),
            });
        }
        Ok(told)
    }

    /// Submissions that would come back although nobody objected for them, while others did.
    pub(super) async fn uncountered(
        &self,
        record: &CaseRecord,
        concerned: &[ConcernedSubmission],
    ) -> Result<Vec<Uuid>, ServiceError> {
        let counters = self.kernel.ledger.parties().counters(record.id).await?;
        let since = self.heard_since(record, &counters).await?;
        let heard: BTreeSet<Uuid> =
            counters.iter().filter(|it| it.index >= since).map(|it| it.submission).collect();
        // An officer entered the objection, and knows for whom.
        if heard.is_empty() {
            return Ok(Vec::new());
        }
        let all: BTreeSet<Uuid> = concerned.iter().map(|it| it.submission).collect();
        Ok(all.difference(&heard).copied().collect())
    }

    /// Position of the first counter-notice that counts where a case is countered: the one that the
    /// service moved it for. Where an officer did, all that came since.
    async fn heard_since(
        &self,
        record: &CaseRecord,
        counters: &[CounterRecord],
    ) -> Result<LeafIndex, ServiceError> {
        let issuer = self.kernel.entry(record.step).await?.issuer;
        let by_service = self.kernel.service_keys().iter().any(|key| key.0 == issuer);
        let before = counters.iter().rev().find(|it| it.index < record.step && by_service);
        Ok(before.map_or(record.step, |it| it.index))
    }
}
