//! Conversions between the service's records and API types: retention.

use attestry_api::{
    legal::retention::{DueInfo, RetentionInfo},
    server::format::time,
};

use crate::legal::retention::RetentionTold;

impl From<RetentionTold> for RetentionInfo {
    fn from(told: RetentionTold) -> Self {
        let due = told.due.into_iter().map(|(kept, due)| DueInfo {
            submission: kept.submission,
            due: time(due),
            held: kept.held,
            case: kept.case,
        });
        Self {
            program: told.program.name,
            days: told.program.retention_days,
            until: time(told.until),
            due: due.collect(),
        }
    }
}
