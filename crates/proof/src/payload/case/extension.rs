//! `case-extension`: a legal officer gives a takedown case more time, where the law lets them.

use serde::{Deserialize, Serialize};

use crate::{
    cose::Subject,
    payload::{
        error::PayloadError,
        fields::{Digest, MatterId, Timestamp},
        kind::StatementKind,
        statement::OfficialBody,
        summary::Summary,
        text::{Name, Passage},
    },
};

/// A time of a case that is made longer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CaseExtension {
    /// The case; equals the subject of the statement's header.
    pub case: MatterId,
    /// Leaf hash of the statement that brought the case to where it is.
    pub after: Digest,
    /// Which time, by its name in the takedown rules.
    pub deadline: Name,
    /// Before which it has to happen from now on.
    pub due: Timestamp,
    /// Why it is necessary, for whoever sent the notice.
    pub reason: Passage,
}

impl OfficialBody for CaseExtension {
    const KIND: StatementKind = StatementKind::CaseExtension;

    fn subject(&self) -> Subject {
        Subject::Submission(self.case.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        Ok(())
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Case", self.case);
        summary.add("After the statement", self.after);
        summary.add("Extended deadline", &self.deadline);
        summary.add("Due before", self.due);
        summary.add("Reason", &self.reason);
    }
}
