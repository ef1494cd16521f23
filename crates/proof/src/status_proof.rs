//! The service's signed claim about a submission's present status.
//!
//! A Merkle log cannot prove that an entry is absent. The claim is therefore the service's word, in a form that a single entry
//! of the log refutes.

use serde::{Deserialize, Serialize};

use crate::{
    cose::{ContentType, Header, SignedStatement, Subject},
    payload::fields::{Digest, SubmissionId, Timestamp},
};

/// The `schema` of a claim.
pub const SCHEMA: &str = "attestry/status-proof/v1";
/// Most entries that a claim lists.
pub const ENTRIES_MAX: usize = 4_000;
/// How much older than a claim a status may be without being in it: it may have been on its way into the log, from another node.
const TOLERANCE_S: i64 = 300;

/// What the service asserts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StatusClaim {
    /// [`SCHEMA`].
    pub schema: String,
    /// The log.
    pub origin: String,
    /// The submission.
    pub subject: SubmissionId,
    /// When the log had no other entry about it.
    pub as_of: Timestamp,
    /// The checkpoint's size.
    pub size: u64,
    /// The checkpoint's root.
    pub root: Digest,
    /// The position from which `entries` is complete: 0, unless there are more than [`ENTRIES_MAX`].
    pub from: u64,
    /// The positions of the entries about the submission, in ascending order.
    pub entries: Vec<u64>,
    /// The position of its newest status, if it has one.
    pub status_entry: Option<u64>,
}

/// How an entry of the log refutes a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refutation {
    /// It is about the submission, and is not listed.
    #[error("it omits entry {0}, which is about the submission")]
    Omitted(u64),
    /// It is listed, and is about something else.
    #[error("it lists entry {0}, which is not about the submission")]
    Unrelated(u64),
    /// It is a newer status than the one claimed.
    #[error("entry {0} had already changed the status")]
    Outdated(u64),
}

impl StatusClaim {
    /// The claim that is attached to a statement, with its bytes and the statement. Nothing is verified.
    #[must_use]
    pub fn in_statement(bytes: &[u8]) -> Option<(Self, Vec<u8>, SignedStatement)> {
        let (statement, attached) = SignedStatement::parse(bytes).ok()?;
        let payload =
            attached.payload.filter(|_| statement.header().content_type == ContentType::Pack)?;
        let claim: Self = serde_json::from_slice(&payload).ok()?;
        let is_within =
            claim.entries.iter().chain(&claim.status_entry).all(|index| *index < claim.size);
        (claim.schema == SCHEMA && is_within && claim.entries.is_sorted())
            .then_some((claim, payload, statement))
    }

    /// Whether the list is wrong about this position, given whether its entry is about the submission.
    #[must_use]
    pub fn check_listing(&self, index: u64, is_about_it: bool) -> Option<Refutation> {
        match (is_about_it, self.entries.binary_search(&index).is_ok()) {
            (true, false) if (self.from..self.size).contains(&index) => {
                Some(Refutation::Omitted(index))
            }
            (false, true) => Some(Refutation::Unrelated(index)),
            _ => None,
        }
    }

    /// How the entry with this header and position refutes the claim, if it does.
    #[must_use]
    pub fn refuted_by(&self, index: u64, header: &Header) -> Option<Refutation> {
        let is_about_it = header.subject == Subject::Submission(self.subject.0);
        let is_newer_status = is_about_it
            && header.content_type == ContentType::Status
            && Some(index) > self.status_entry;
        let existed =
            index < self.size || header.issued_at < self.as_of.unix_seconds() - TOLERANCE_S;
        if is_newer_status && existed {
            return Some(Refutation::Outdated(index));
        }
        self.check_listing(index, is_about_it)
    }
}
