//! Conversions between the service's records and API types: recipients.

use attestry_service::legal::recipients::{RecipientTold, Removal};
use attestry_store::legal::recipients::RecipientRecord;

use crate::{
    legal::recipients::{AskedInfo, EscalationInfo, RecipientInfo, RemovalInfo},
    server::format::time,
};

impl From<&RecipientRecord> for AskedInfo {
    fn from(record: &RecipientRecord) -> Self {
        Self {
            program: record.release.program.clone(),
            version: record.release.version.clone(),
            release: record.release.id,
            state: record.state.as_str().to_owned(),
            since: time(record.changed_at),
            confirmed_index: record.confirmed.map(|index| index.0),
        }
    }
}

impl From<RecipientTold> for RecipientInfo {
    fn from(RecipientTold { record, remains, escalations }: RecipientTold) -> Self {
        let newest = escalations.into_iter().next();
        let escalation = newest.map(|it| EscalationInfo { officer: it.officer, reason: it.reason });
        Self {
            key: record.recipient.to_string(),
            asked: AskedInfo::from(&record),
            problem: record.problem,
            remains,
            escalation,
        }
    }
}

impl From<Removal> for RemovalInfo {
    fn from(Removal { record, submissions }: Removal) -> Self {
        Self { case: record.case, asked: AskedInfo::from(&record), submissions }
    }
}
