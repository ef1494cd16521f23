//! Conversions between the service's records and API types: recipients.

use attestry_api::legal::recipients::{AskedInfo, EscalationInfo, RecipientInfo, RemovalInfo};

use crate::legal::recipients::{RecipientTold, Removal};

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
