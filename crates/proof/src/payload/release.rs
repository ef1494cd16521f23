//! `release`: the service lists cleared submissions for consumers, by one commitment.

use serde::{Deserialize, Serialize};

use super::{
    error::{FieldProblem, PayloadError},
    fields::{Digest, MatterId, Timestamp},
    kind::StatementKind,
    statement::PublicBody,
    summary::Summary,
    text::{Line, Name},
    withdrawal::Purpose,
};
use crate::release::MAX_MEMBERS;

/// A version of what a program gives out for one purpose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Release {
    /// Its random id; equals the subject of the statement's header.
    pub release: MatterId,
    /// The program whose submissions it lists.
    pub program: Name,
    /// What it is called.
    pub name: Line,
    /// Its version, used once in a program.
    pub version: Name,
    /// What its members are cleared for.
    pub purpose: Purpose,
    /// Leaf hash of the release before it of this program and purpose.
    pub previous: Option<Digest>,
    /// Number of members, at least 1.
    pub count: u64,
    /// Commitment over the members ([`crate::release`]).
    pub commitment: Digest,
    /// Size of the log as of which members were judged to be cleared.
    pub judged_at: u64,
    /// When it was made, by the service's clock.
    pub created_at: Timestamp,
}

impl PublicBody for Release {
    const KIND: StatementKind = StatementKind::Release;

    fn validate(&self) -> Result<(), PayloadError> {
        let max = MAX_MEMBERS as u64;
        if !(1..=max).contains(&self.count) {
            let problem = FieldProblem::Range { found: self.count, min: 1, max };
            return Err(PayloadError::field("body.count", problem));
        }
        Ok(())
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Release", self.release);
        summary.add("Program", &self.program);
        summary.add("Name", &self.name);
        summary.add("Version", &self.version);
        summary.add("Cleared for", self.purpose);
        summary.add_some("Previous release", self.previous.as_ref());
        summary.add("Members", self.count);
        summary.add("Commitment", self.commitment);
        summary.add("Evaluated as of log size", self.judged_at);
        summary.add("Created at", self.created_at);
    }
}
