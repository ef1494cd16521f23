//! `agreement` and `agreement-accepted`: on which terms a program hands releases over, and who accepted
//! them. The text itself is kept elsewhere; both name it by its SHA-256.

use serde::{Deserialize, Serialize};

use super::{
    error::{FieldProblem, PayloadError},
    fields::{Digest, KeyId, MatterId, Timestamp},
    kind::StatementKind,
    statement::{OfficialBody, RecordBody},
    summary::Summary,
    text::Name,
};
use crate::cose::Subject;

/// The text that consumers of a program accept before they take a release along, from here on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Agreement {
    /// Random number of the program; equals the subject of the statement's header.
    pub subject: MatterId,
    /// Its name.
    pub program: Name,
    /// The how manyth of the program this is, from 1.
    pub version: u32,
    /// Key of the one consumer that it is for, in the place of the program's; `None` for everybody else.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recipient: Option<KeyId>,
    /// SHA-256 of the exact text; `None` if there is none any more: for one recipient, the program's counts again.
    pub text: Option<Digest>,
    /// Key of the administrator who set it.
    pub by: KeyId,
    /// When, by the service's clock.
    pub set_at: Timestamp,
}

/// A consumer accepts the agreement of a program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AgreementAccepted {
    /// Random number of the program; equals the subject of the statement's header.
    pub subject: MatterId,
    /// Its name.
    pub program: Name,
    /// The version of the agreement.
    pub version: u32,
    /// SHA-256 of the exact text that was shown.
    pub text: Digest,
}

impl RecordBody for Agreement {
    const KIND: StatementKind = StatementKind::Agreement;

    fn subject(&self) -> Subject {
        Subject::Submission(self.subject.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        counted(self.version)
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Program ID", self.subject);
        summary.add("Program", &self.program);
        summary.add("Agreement version", self.version);
        if let Some(recipient) = self.recipient {
            summary.add("Only for the key", recipient);
        }
        match (self.text, self.recipient) {
            (Some(text), _) => summary.add("Text SHA-256", text),
            (None, Some(_)) => summary.add("Text SHA-256", "none: the program's agreement applies"),
            (None, None) => summary.add("Text SHA-256", "none: no agreement is required"),
        }
        summary.add("Set by the key", self.by);
        summary.add("Set at", self.set_at);
    }
}

impl OfficialBody for AgreementAccepted {
    const KIND: StatementKind = StatementKind::AgreementAccepted;

    fn subject(&self) -> Subject {
        Subject::Submission(self.subject.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        counted(self.version)
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Program ID", self.subject);
        summary.add("Program", &self.program);
        summary.add("Agreement version", self.version);
        summary.add("Text SHA-256", self.text);
    }
}

/// Versions are counted from 1.
fn counted(version: u32) -> Result<(), PayloadError> {
    if version > 0 {
        return Ok(());
    }
    let problem = FieldProblem::Range { found: 0, min: 1, max: u32::MAX.into() };
    Err(PayloadError::field("body.version", problem))
}
