//! `case-answer`: the service records what whoever sent a notice says afterwards, by the case link.

use serde::{Deserialize, Serialize};

use crate::{
    cose::Subject,
    payload::{
        error::PayloadError,
        fields::{Digest, MatterId, Timestamp},
        kind::StatementKind,
        statement::RecordBody,
        summary::Summary,
        words::words,
    },
};

/// Something came by the case link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CaseAnswer {
    /// The case; equals the subject of the statement's header.
    pub case: MatterId,
    /// What it comes to.
    pub says: AnswerSays,
    /// SHA-256 of what was sent, byte for byte as the service keeps it under the case's key.
    pub answer_sha256: Digest,
    /// When it came, by the service's clock.
    pub received_at: Timestamp,
}

words! {
    /// What somebody says by the case link.
    AnswerSays {
        /// What was asked for.
        Answer = "answer",
        /// They take the objection back.
        ObjectionWithdrawn = "objection-withdrawn",
        /// They asked a court for an order against the use.
        ActionFiled = "action-filed",
        /// They attach a file.
        FileSent = "file-sent",
    }
}

impl RecordBody for CaseAnswer {
    const KIND: StatementKind = StatementKind::CaseAnswer;

    fn subject(&self) -> Subject {
        Subject::Submission(self.case.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        Ok(())
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Case", self.case);
        summary.add("Response type", self.says);
        summary.add("Answer SHA-256", self.answer_sha256);
        summary.add("Received at", self.received_at);
    }
}
