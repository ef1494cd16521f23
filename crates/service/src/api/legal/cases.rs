//! Conversions between the service's records and API types: cases.

use attestry_api::{
    legal::{
        cases::{
            AlikeInfo, AnswerInfo, CaseDetails, CaseInfo, ClockInfo, ExtensionInfo, ListInfo,
            SubmittersNoticeInfo,
        },
        notices::CaseStateInfo,
        recipients::RecipientInfo,
    },
    releases::uses::UseInfo,
    server::format::{counted, time},
};
use attestry_store::legal::ConcernedSubmission;
use chrono::{DateTime, SecondsFormat, Utc};

use crate::legal::cases::{AlikeCase, CaseClock, CaseTold, CounterTold, ExtensionTold};

impl From<CaseClock> for ClockInfo {
    fn from(clock: CaseClock) -> Self {
        Self {
            name: clock.name,
            title: clock.title,
            source: clock.source,
            started: instant(clock.started),
            due_earliest: clock.due_earliest.map(instant),
            due: instant(clock.due),
            due_if_extended: clock.due_if_extended.map(instant),
            met: clock.met.map(instant),
            overdue: clock.overdue,
        }
    }
}

impl From<ExtensionTold> for ExtensionInfo {
    fn from(told: ExtensionTold) -> Self {
        let (at, due) = (time(told.at), time(told.due));
        Self { at, title: told.title, due, reason: told.reason }
    }
}

impl From<CaseTold> for CaseDetails {
    fn from(told: CaseTold) -> Self {
        let lines = told.concerned.iter().flat_map(ConcernedSubmission::lines);
        let state = |(state, at): &(attestry_proof::payload::case::CaseState, i64)| CaseStateInfo {
            state: state.as_str().to_owned(),
            at: time(*at),
        };
        Self {
            case: CaseInfo::from(&told.record),
            list: told.named.map(|it| ListInfo { count: it.count, sha256: it.sha256.0.to_hex() }),
            concerned: lines.collect(),
            notice: told.notice.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()),
            answers: told.answers.iter().map(AnswerInfo::from).collect(),
            counter_notices: told.counter_notices.into_iter().map(Into::into).collect(),
            alike: told.alike.iter().map(AlikeInfo::from).collect(),
            uses: told.uses.iter().map(UseInfo::from).collect(),
            same_as: told.duplicates.same_as,
            repeated_by: told.duplicates.repeated_by,
            history: told.history.iter().map(state).collect(),
            clocks: told.clocks.into_iter().map(ClockInfo::from).collect(),
            extensions: told.extensions.into_iter().map(ExtensionInfo::from).collect(),
            next: told.next.into_iter().map(str::to_owned).collect(),
            approvals: told
                .approvals
                .iter()
                .map(|it| (it.officer.to_string(), it.approves.to_hex()))
                .collect(),
            ordered: told.erasures.0,
            erased: told.erasures.1,
            recipients: told.recipients.0.into_iter().map(RecipientInfo::from).collect(),
            recipients_in: counted(told.recipients.1),
        }
    }
}

impl From<CounterTold> for SubmittersNoticeInfo {
    fn from(told: CounterTold) -> Self {
        let (submission, index) = (told.record.submission, told.record.index.0);
        Self { submission, index, notice: told.into() }
    }
}

impl From<&AlikeCase> for AlikeInfo {
    fn from(alike: &AlikeCase) -> Self {
        let by = alike.by.iter().map(|word| (*word).to_owned()).collect();
        Self { case: alike.case, by }
    }
}

fn instant(time: DateTime<Utc>) -> String {
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}
