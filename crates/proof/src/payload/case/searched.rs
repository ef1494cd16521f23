//! `case-searched`: the service records what an officer looked for in a case, and what was found.

use serde::{Deserialize, Serialize};

use super::Concerned;
use crate::{
    cose::Subject,
    payload::{
        error::{FieldProblem, PayloadError},
        fields::{Digest, KeyId, MatterId, Timestamp},
        kind::StatementKind,
        statement::RecordBody,
        summary::Summary,
        text::{Name, Passage},
    },
};

/// One search for what a case is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CaseSearched {
    /// The case; equals the subject of the statement's header.
    pub case: MatterId,
    /// The key of the officer.
    pub by: KeyId,
    /// The program that was searched; `None` for every one.
    pub program: Option<Name>,
    /// Words that are all in what was stated, or in names of files.
    pub words: Option<Passage>,
    /// A file that is part of it.
    pub file: Option<Digest>,
    /// Words that stand so in a file.
    pub excerpt: Option<Passage>,
    /// Where it stands, by its word in the rules; `None` for anywhere.
    pub state: Option<Name>,
    /// When it may have been handed in at the earliest.
    pub begun_from: Option<Timestamp>,
    /// When it may have been handed in at the latest.
    pub begun_until: Option<Timestamp>,
    /// How many submissions an excerpt was looked for in; 0 where none was.
    pub read: u64,
    /// What was found, by its list; `None` for nothing.
    pub found: Option<Concerned>,
    /// When, by the service's clock.
    pub searched_at: Timestamp,
}

impl RecordBody for CaseSearched {
    const KIND: StatementKind = StatementKind::CaseSearched;

    fn subject(&self) -> Subject {
        Subject::Submission(self.case.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        let is_by_content = self.words.is_some() || self.file.is_some() || self.excerpt.is_some();
        let is_by_time = self.begun_from.is_some() || self.begun_until.is_some();
        if !is_by_content && !is_by_time && self.state.is_none() {
            return Err(PayloadError::field("body.words", FieldProblem::Missing));
        }
        if self.excerpt.is_none() && self.read > 0 {
            return Err(PayloadError::field("body.read", FieldProblem::Unexpected));
        }
        self.found.as_ref().map_or(Ok(()), |found| found.validate("body.found"))
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Case", self.case);
        summary.add("Searched by the key", self.by);
        summary.add_some("In the program", self.program.as_ref());
        summary.add_some("Keywords", self.words.as_ref());
        summary.add_some("File SHA-256", self.file.as_ref());
        summary.add_some("Excerpt", self.excerpt.as_ref());
        summary.add_some("Status filter", self.state.as_ref());
        summary.add_some("Submitted at or after", self.begun_from.as_ref());
        summary.add_some("Submitted at or before", self.begun_until.as_ref());
        summary.add("Submissions whose files were read", self.read);
        match &self.found {
            Some(found) => summary.add("Found", found),
            None => summary.add("Found", "nothing"),
        }
        summary.add("Searched at", self.searched_at);
    }
}
