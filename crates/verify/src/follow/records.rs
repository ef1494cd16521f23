//! Exact statuses in typed records. Format version 1 has no `recall` member, so the service logs the exact status as a record
//! directly before the public one that approximates it.

use attestry_proof::{
    cose::SignedStatement,
    hash::Hash,
    record::{TypedRecord, subject_for},
    size::LeafIndex,
};
use uuid::Uuid;

use super::{Follower, Listed};

impl Follower {
    /// The positions of the records that may hold the exact form of a submission's newest status.
    #[doc(hidden)]
    #[must_use]
    pub fn unread_records(&self) -> Vec<LeafIndex> {
        let inexact = self.words.keys().filter(|id| !self.recalls.contains_key(id));
        inexact.filter_map(|id| Some(LeafIndex(self.record_before_status(*id)?.index))).collect()
    }

    /// Learns the exact status from a transparent statement with its payload. Returns false, and changes nothing, unless
    /// the statement is the service's record of a submission's newest status.
    #[doc(hidden)]
    pub fn apply_record(&mut self, transparent_statement: &[u8]) -> bool {
        self.try_record(transparent_statement).is_some()
    }

    fn try_record(&mut self, bytes: &[u8]) -> Option<()> {
        let (statement, attachments) = SignedStatement::parse(bytes).ok()?;
        let payload =
            attachments.payload.filter(|it| Hash::of(it) == statement.payload_digest())?;
        statement.verify(self.service_key_with(statement.header().issuer)?).ok()?;
        let exact = TypedRecord::read(&payload, statement.header())?.status()?;
        let (submission, recall) = (exact.body().subject.0, exact.recall()?);
        let logged = self.record_before_status(submission)?;
        if logged != Listed::new(logged.index, statement.leaf_hash()) {
            return None;
        }
        self.words.get_mut(&submission)?.status = exact.body().status;
        self.recalls.insert(submission, recall.to_vec());
        Some(())
    }

    fn record_before_status(&self, submission: Uuid) -> Option<Listed> {
        let status = self.words.get(&submission).filter(|it| !self.unread.contains(&it.index))?;
        let records = self.entries_about(subject_for(submission))?;
        records.iter().rev().find(|it| it.index + 1 == status.index).copied()
    }
}
