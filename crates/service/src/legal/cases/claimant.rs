//! Whoever sent a notice: what they see by the case link, and what they say afterwards.

use std::collections::BTreeMap;

use attestry_log::LogError;
use attestry_policy::takedown::{Field, FieldText, Form, Ground, Rules};
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        case::{AnswerSays, CaseAnswer, CaseState, MovedBecause},
        fields::{Digest, Salt, SubmissionId},
    },
};
use attestry_store::{
    ledger::{Effect, Precondition},
    legal::{
        CaseRecord,
        parties::{AnswerRecord, MarkKind, PartyChange},
    },
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{
    counter::CounterTold,
    extend::ExtensionTold,
    notice::{Notice, lent, link_digest, problem_in, problem_in_files},
    rules_of,
    said::StepTold,
    state_of,
    tell::{CaseClock, PublicCase},
    unruled,
};
use crate::{ServiceError, boxed, kernel::genesis::timestamp, legal::LegalService};

/// Most answers by one case link, besides files.
pub const ANSWERS_MAX: usize = 20;
/// Most bytes of the text of an answer.
pub const ANSWER_BYTES_MAX: usize = 16_000;
/// Reason of a step that whoever objects must ask for by going to court.
const ACTION_FILED: &str = "action-filed";

/// What somebody says by the case link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Answer {
    /// What it comes to.
    pub says: AnswerSays,
    /// In their words.
    #[serde(default)]
    pub text: String,
    /// Fields of the notice's form that were missing or have changed, by name.
    #[serde(default)]
    pub fields: BTreeMap<String, String>,
    /// SHA-256 of more files, in hex.
    #[serde(default)]
    pub files: Vec<String>,
}

/// What is asked of whoever sent the notice.
#[derive(Clone, Debug)]
pub struct Question {
    /// The step that asks.
    pub step: StepTold,
    /// What can be filled in, and whether the form requires it.
    pub fields: Vec<(FieldText, bool)>,
}

/// A case as whoever sent the notice sees it.
#[derive(Clone, Debug)]
pub struct FollowedCase {
    /// What everybody sees.
    pub case: PublicCase,
    /// What is asked, while it is.
    pub question: Option<Question>,
    /// Decisions with their reasons.
    pub reasons: Vec<StepTold>,
    /// Times that run or ran.
    pub clocks: Vec<CaseClock>,
    /// Those that were made longer.
    pub extensions: Vec<ExtensionTold>,
    /// What came by the link, and when, in Unix seconds.
    pub answers: Vec<(AnswerSays, i64)>,
    /// What can be said now.
    pub may_say: Vec<AnswerSays>,
    /// Whether a file can be sent.
    pub may_attach: bool,
    /// Counter-notices of which the law gives them a copy.
    pub counter_notices: Vec<CounterTold>,
    /// The case that this one repeats.
    pub same_as: Option<Uuid>,
}

/// Most files by one case link.
pub const ATTACHED_MAX: usize = 10;

/// How many files came.
pub(super) fn attached(said: &[AnswerRecord]) -> usize {
    said.iter().filter(|it| it.says == AnswerSays::FileSent).count()
}

/// Whether one more can be sent.
pub(super) fn may_attach(state: CaseState, said: &[AnswerRecord]) -> bool {
    state != CaseState::Closed && attached(said) < ATTACHED_MAX
}

impl LegalService {
    /// The case of a link, for whoever has it.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn case_by_link(&self, secret: &str) -> Result<FollowedCase, ServiceError> {
        let record = self.linked(secret).await?;
        self.followed(&record).await
    }

    /// Whether a case has this link.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn require_link(&self, secret: &str) -> Result<(), ServiceError> {
        self.linked(secret).await.map(drop)
    }

    /// Takes what whoever has the link says, and moves the case on if that was asked for.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], [`ServiceError::Malformed`], [`ServiceError::CaseStep`] if it cannot
    /// be said now, [`ServiceError::TooManyAnswers`], or a failing store, vault or log.
    #[boxed]
    pub async fn answer_by_link(
        &self,
        secret: &str,
        answer: &Answer,
    ) -> Result<FollowedCase, ServiceError> {
        let record = self.linked(secret).await?;
        let malformed = |reason: String| ServiceError::Malformed { what: "answer", reason };
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        if let Some(reason) = problem_with(answer, rules, ground) {
            return Err(malformed(reason));
        }
        let bytes = serde_json::to_vec(answer).map_err(|error| malformed(error.to_string()))?;
        let sha256 = Hash::of(&bytes);
        let said = self.kernel.ledger.parties().answers(record.id).await?;
        // An answer whose receipt got lost comes again.
        if said.iter().any(|it| it.sha256 == sha256) {
            return self.followed(&record).await;
        }
        if said.len() - attached(&said) >= ANSWERS_MAX {
            return Err(ServiceError::TooManyAnswers { limit: ANSWERS_MAX });
        }
        if !may_say(&record, &said, rules, ground)?.contains(&answer.says) {
            let reason = format!(
                "an answer of type {:?} is not accepted at this stage",
                answer.says.as_str()
            );
            return Err(ServiceError::CaseStep { case: record.id, state: record.state, reason });
        }
        self.store_unstated(record.id, sha256, bytes).await?;
        self.record_answer(&record, answer, sha256).await?;
        self.note_stated(record.id, &[sha256]).await;
        let record = self.kernel.case_record(record.id).await?;
        self.follow_party(&record).await?;
        self.followed(&self.kernel.case_record(record.id).await?).await
    }

    async fn record_answer(
        &self,
        record: &CaseRecord,
        answer: &Answer,
        sha256: Hash,
    ) -> Result<(), ServiceError> {
        let (case, at) = (record.id, record.step);
        let moves = answer.says == AnswerSays::Answer;
        let unchanged = moves.then_some(Precondition::Case { case, at }).into_iter().collect();
        match self.state_answer(record, answer, sha256, unchanged).await {
            Err(ServiceError::Log(LogError::Stale(_))) => {
                let said = self.kernel.ledger.parties().answers(case).await?;
                // It was sent twice at once, and the other one came first.
                if said.iter().any(|it| it.sha256 == sha256) {
                    return Ok(());
                }
                let state = self.kernel.case_record(case).await?.state;
                Err(ServiceError::CaseMovedOn { case, state })
            }
            stated => stated,
        }
    }

    /// States that something came by the case link, if these facts still hold when it is logged.
    pub(super) async fn state_answer(
        &self,
        record: &CaseRecord,
        answer: &Answer,
        sha256: Hash,
        unchanged: Vec<Precondition>,
    ) -> Result<(), ServiceError> {
        let (case, now) = (record.id, self.kernel.clock.now());
        let (says, at) = (answer.says, now.timestamp());
        let body = CaseAnswer {
            case: SubmissionId(case),
            says,
            answer_sha256: Digest(sha256),
            received_at: timestamp(now)?,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let moves = says == AnswerSays::Answer;
        let notice = Notice {
            ground: record.ground.clone(),
            fields: answer.fields.clone(),
            files: answer.files.clone(),
        };
        let mut marks = self.marks_of(&notice).await?;
        // An answer is no notice: those without fields are all the same.
        marks.retain(|mark| mark.kind != MarkKind::Notice);
        let effects = vec![
            Effect::Party(PartyChange::Answer { case, says, sha256, moves, at }),
            Effect::Party(PartyChange::Mark { case, marks, at }),
        ];
        let about = Subject::Submission(case);
        self.kernel.state_sealed(about, &payload, (unchanged, effects)).await.map(drop)
    }

    pub(super) async fn linked(&self, secret: &str) -> Result<CaseRecord, ServiceError> {
        let found = self.kernel.ledger.legal().case_by_link(link_digest(secret)).await?;
        // The secret is not repeated.
        found.ok_or_else(|| ServiceError::NotFound { what: "case", id: "with this link".into() })
    }

    async fn followed(&self, record: &CaseRecord) -> Result<FollowedCase, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let ground = rules.ground(&record.ground).ok_or_else(|| unruled(&record.ground))?;
        let answers = self.kernel.ledger.parties().answers(record.id).await?;
        let answers = self.by_claimant(record.id, answers).await?;
        let steps = self.steps_told(record.id, rules).await?;
        let asks = steps.last().filter(|_| record.state == CaseState::NeedsInfo).cloned();
        let fields = rules.form(ground).map(|form| fields_of(rules, form)).unwrap_or_default();
        let copied = rules.counter_form(ground).is_some_and(|form| form.is_copied);
        let mut clocks = self.clocks_of(record).await?;
        clocks.retain(|clock| clock.name != super::REPLY_DEADLINE);
        Ok(FollowedCase {
            case: self.show(record).await?,
            question: asks.map(|step| Question { step, fields }),
            reasons: steps.into_iter().filter(StepTold::is_for_both).collect(),
            clocks,
            extensions: self.extensions_told(record, rules).await?,
            may_say: may_say(record, &answers, rules, ground)?,
            may_attach: may_attach(record.state, &answers),
            answers: answers.iter().map(|it| (it.says, it.at)).collect(),
            counter_notices: if copied { self.counters_told(record.id).await? } else { vec![] },
            same_as: self.kernel.ledger.parties().duplicates(record.id).await?.same_as,
        })
    }

    /// The notice with what was sent since, if somebody sent one.
    pub(super) async fn notice_now(
        &self,
        record: &CaseRecord,
    ) -> Result<Option<Notice>, ServiceError> {
        let Some(bytes) = self.notice_of(record).await? else { return Ok(None) };
        // What is stored was checked when it came; what an officer entered as text is none.
        let Ok(mut notice) = serde_json::from_slice::<Notice>(&bytes) else { return Ok(None) };
        for said in self.kernel.ledger.parties().answers(record.id).await? {
            let bytes = self.small(record.id, said.sha256).await?.unwrap_or_default();
            if let Ok(answer) = serde_json::from_slice::<Answer>(&bytes) {
                if answer.says != AnswerSays::FileSent {
                    notice.fields.extend(answer.fields);
                }
                notice.files.extend(answer.files);
            }
        }
        Ok(Some(notice))
    }
}

/// Every field of a form, and whether it is required.
pub(super) fn fields_of(rules: &Rules, form: &Form) -> Vec<(FieldText, bool)> {
    let text = |field: Field| Some((rules.field(field)?.clone(), form.required.contains(&field)));
    form.fields().filter_map(text).collect()
}

fn problem_with(answer: &Answer, rules: &Rules, ground: &Ground) -> Option<String> {
    let Answer { says, text, fields, files } = answer;
    if text.len() > ANSWER_BYTES_MAX {
        let found = text.len();
        return Some(format!("the text has {found} bytes; the limit is {ANSWER_BYTES_MAX}"));
    }
    if *says == AnswerSays::Answer
        && text.trim().is_empty()
        && fields.is_empty()
        && files.is_empty()
    {
        return Some("it is empty; enter text, fill in the fields or list files".into());
    }
    let in_form = || match rules.form(ground) {
        Some(form) => rules.problem_with(form, &lent(fields), true),
        None => (!fields.is_empty()).then(|| "this answer takes no form fields".into()),
    };
    problem_in(fields).or_else(in_form).or_else(|| problem_in_files(files))
}

fn may_say(
    record: &CaseRecord,
    said: &[AnswerRecord],
    rules: &Rules,
    ground: &Ground,
) -> Result<Vec<AnswerSays>, ServiceError> {
    let from = state_of(record.state)?;
    let heard = |says: AnswerSays, since| said.iter().any(|it| it.says == says && it.index > since);
    let is_possible = |says: &AnswerSays| match says {
        AnswerSays::Answer => {
            let reason = MovedBecause::InformationReceived.as_str();
            record.state == CaseState::NeedsInfo && has_reason(rules, ground, from, reason)
        }
        AnswerSays::ObjectionWithdrawn => {
            let is_over = matches!(record.state, CaseState::Closed | CaseState::Rejected);
            !is_over && !heard(AnswerSays::ObjectionWithdrawn, record.opened)
        }
        AnswerSays::ActionFiled => {
            record.state == CaseState::Countered
                && has_reason(rules, ground, from, ACTION_FILED)
                && !heard(AnswerSays::ActionFiled, record.step)
        }
        // It comes with its file: see `attach_by_link`.
        AnswerSays::FileSent => false,
    };
    let has_room = said.len() - attached(said) < ANSWERS_MAX;
    let all = AnswerSays::ALL.iter().copied();
    Ok(all.filter(|says| has_room && is_possible(says)).collect())
}

/// Whether a step with this reason leads out of a state.
fn has_reason(
    rules: &Rules,
    ground: &Ground,
    from: attestry_policy::takedown::State,
    code: &str,
) -> bool {
    rules
        .next(Some(from), ground)
        .any(|transition| rules.reasons_for(transition, ground).any(|reason| &*reason.code == code))
}
