//! Conversions between the service's records and API types: parties.

use attestry_api::{
    legal::{
        cases::{ClockInfo, ExtensionInfo},
        notices::CaseStateInfo,
        parties::{
            AskedFieldInfo, CounterFormInfo, CounterNoticeInfo, FollowedCaseInfo, OwnCaseInfo,
            QuestionInfo, ReasonsInfo, SaidInfo,
        },
    },
    server::format::time,
};
use attestry_proof::payload::case::AnswerSays;

use crate::legal::cases::{CounterForm, CounterTold, FollowedCase, OwnCase, Question, StepTold};

impl From<StepTold> for ReasonsInfo {
    fn from(step: StepTold) -> Self {
        Self {
            state: step.to.as_str().to_owned(),
            at: time(step.at),
            reason: step.reason,
            means: step.means,
            statement: step.statement,
        }
    }
}

impl From<Question> for QuestionInfo {
    fn from(question: Question) -> Self {
        let fields = question.fields.into_iter().map(AskedFieldInfo::from).collect();
        Self { step: question.step.into(), fields }
    }
}

impl From<CounterTold> for CounterNoticeInfo {
    fn from(told: CounterTold) -> Self {
        let evidence = told.evidence.iter().map(|digest| digest.to_hex()).collect();
        Self { at: time(told.record.at), form: told.form, fields: told.fields, evidence }
    }
}

impl From<FollowedCase> for FollowedCaseInfo {
    fn from(told: FollowedCase) -> Self {
        let said = |(says, at): (AnswerSays, i64)| SaidInfo {
            says: says.as_str().to_owned(),
            at: time(at),
        };
        Self {
            case: told.case.into(),
            question: told.question.map(QuestionInfo::from),
            reasons: told.reasons.into_iter().map(ReasonsInfo::from).collect(),
            clocks: told.clocks.into_iter().map(ClockInfo::from).collect(),
            extensions: told.extensions.into_iter().map(ExtensionInfo::from).collect(),
            said: told.answers.into_iter().map(said).collect(),
            may_say: told.may_say.iter().map(|says| says.as_str().to_owned()).collect(),
            may_attach: told.may_attach,
            counter_notices: told
                .counter_notices
                .into_iter()
                .map(CounterNoticeInfo::from)
                .collect(),
            same_as: told.same_as,
        }
    }
}

impl From<CounterForm> for CounterFormInfo {
    fn from(form: CounterForm) -> Self {
        let fields = form.fields.into_iter().map(AskedFieldInfo::from).collect();
        Self { id: form.id, title: form.title, source: form.source, fields }
    }
}

impl From<OwnCase> for OwnCaseInfo {
    fn from(case: OwnCase) -> Self {
        let history = case
            .history
            .iter()
            .map(|(state, at)| CaseStateInfo { state: state.as_str().to_owned(), at: time(*at) });
        Self {
            id: case.id,
            class: case.class,
            ground: case.ground,
            source: case.source,
            state: case.state.as_str().to_owned(),
            history: history.collect(),
            concerned: case.is_concerned,
            locked: case.is_locked,
            reasons: case.reasons.into_iter().map(ReasonsInfo::from).collect(),
            clocks: case.clocks.into_iter().map(ClockInfo::from).collect(),
            objected: case.objected.into_iter().map(time).collect(),
            form: case.form.map(CounterFormInfo::from),
        }
    }
}
