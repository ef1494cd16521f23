//! Typed records: encrypted entries that the tools of every format version pass over.
//!
//! The subject of a submission's records is the ID of the key that also encrypts its reviews and decisions. Like those, they
//! outlive an erasure, so they must hold no content.

use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_proof::{
    cose::{ContentType, Subject},
    key::Thumbprint,
    payload::fields::Salt,
    record::{Content, TypedRecord},
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{Candidate, EntryRecord};
use uuid::Uuid;

use super::{Kernel, own_ids::own_id, sealing::record_id, state::Changes};
use crate::ServiceError;

/// The subject of the records about a submission, or about the log itself.
pub(crate) fn subject_of(submission: Option<Uuid>) -> Uuid {
    submission.map_or(own_id(*b"attestry/records"), record_id)
}

impl Kernel {
    /// Signs and encrypts a record.
    pub(crate) async fn typed_record(
        &self,
        submission: Option<Uuid>,
        content: Content,
        changes: Changes,
    ) -> Result<Candidate, ServiceError> {
        let id = subject_of(submission);
        let bytes = TypedRecord::new(Salt(self.random()), id, submission, content).to_bytes();
        self.sealed_entry(Subject::Submission(id), id, &bytes, changes).await
    }

    /// The records about a submission in a log of this size, each with its payload.
    pub(crate) async fn records_about(
        &self,
        submission: Uuid,
        size: TreeSize,
    ) -> Result<Vec<(EntryRecord, Vec<u8>)>, ServiceError> {
        let (id, mut from, mut records) = (subject_of(Some(submission)), LeafIndex(0), Vec::new());
        loop {
            let page = self
                .ledger
                .entries_about(Subject::Submission(id), from, CUSTODY_EVENTS_MAX)
                .await?;
            let Some(last) = page.last() else { return Ok(records) };
            from = LeafIndex(last.index.0 + 1);
            for entry in page.into_iter().filter(|it| it.index.0 < size.0) {
                // A member may have chosen the same ID for a legal hold.
                let is_record = entry.content_type == ContentType::Sealed.as_str()
                    && self.log.service_key(Thumbprint(entry.issuer)).is_some();
                if is_record && let Some((bytes, _)) = self.payload_of(id, entry.index).await? {
                    records.push((entry, bytes));
                }
            }
        }
    }
}
