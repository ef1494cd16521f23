//! `retention`: the service records how long a program keeps content, and who said so.

use serde::{Deserialize, Serialize};

use super::{
    error::PayloadError,
    fields::{KeyId, MatterId, Timestamp, count},
    kind::StatementKind,
    statement::RecordBody,
    summary::Summary,
    text::Name,
};
use crate::cose::Subject;

/// Longest time for which content is kept before officers are asked, in days: a hundred years.
pub const MAX_RETENTION_DAYS: u32 = 36_525;

/// The time for which a program keeps content, from here on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Retention {
    /// Random number of the program; equals the subject of the statement's header.
    pub subject: MatterId,
    /// Its name.
    pub program: Name,
    /// Days from the contractor's last attestation, at least one; `None` if no time is set.
    pub days: Option<u32>,
    /// Key of the administrator who set it.
    pub by: KeyId,
    /// When, by the service's clock.
    pub set_at: Timestamp,
}

impl RecordBody for Retention {
    const KIND: StatementKind = StatementKind::Retention;

    fn subject(&self) -> Subject {
        Subject::Submission(self.subject.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        match self.days {
            None => Ok(()),
            Some(days) => count("body.days", days as usize, 1, MAX_RETENTION_DAYS as usize),
        }
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Program ID", self.subject);
        summary.add("Program", &self.program);
        match self.days {
            Some(days) => summary.add("Retention period in days", days),
            None => summary.add("Retention period in days", "no time is set"),
        }
        summary.add("Set by the key", self.by);
        summary.add("Set at", self.set_at);
    }
}
