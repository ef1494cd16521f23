//! `counter-notice`: a contractor objects to what a case did to a submission of theirs.
//!
//! The header names the submission, not the case: the log does not show whom a case is about. The
//! payload is sealed under the case's key, as the notice that it answers is.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{
    cose::Subject,
    payload::{
        error::{FieldProblem, PayloadError},
        fields::{Digest, MatterId, SubmissionId, count, distinct},
        kind::StatementKind,
        statement::{MAX_LIST, OfficialBody},
        summary::Summary,
        text::{Name, Passage},
    },
};

/// Most fields of a form that is filled in.
pub const MAX_FORM_FIELDS: usize = 40;

/// An objection to an objection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CounterNotice {
    /// The signer's submission; equals the subject of the statement's header.
    pub subject: SubmissionId,
    /// The case.
    pub case: MatterId,
    /// The form that is filled in, by its name in the takedown rules.
    pub form: Name,
    /// Its fields, in ascending order of their names, each once.
    pub fields: Vec<FormField>,
    /// SHA-256 of what supports it and is kept elsewhere, each once.
    pub evidence: Vec<Digest>,
}

/// A field of a form and what is written in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct FormField {
    /// The field, by its name in the takedown rules.
    pub name: Name,
    /// What is written in it.
    pub text: Passage,
}

impl OfficialBody for CounterNotice {
    const KIND: StatementKind = StatementKind::CounterNotice;

    fn subject(&self) -> Subject {
        Subject::Submission(self.subject.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        count("body.fields", self.fields.len(), 1, MAX_FORM_FIELDS)?;
        if !self.fields.is_sorted_by(|a, b| a.name < b.name) {
            return Err(PayloadError::field("body.fields", FieldProblem::Unsorted));
        }
        count("body.evidence", self.evidence.len(), 0, MAX_LIST)?;
        distinct("body.evidence", &self.evidence)
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Submission", self.subject);
        summary.add("Case", self.case);
        summary.add("Form", &self.form);
        summary.add_each("Field", &self.fields);
        summary.add_each("Evidence SHA-256", &self.evidence);
    }
}

impl fmt::Display for FormField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.name, self.text)
    }
}
