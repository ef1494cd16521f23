//! What contractors keep of a submission: their own statements, with words and proofs. No pack, which would tell them of
//! holds.

use attestry_policy::clearance::AttestationKind;
use attestry_proof::size::LeafIndex;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{ServiceError, audit::AuditService, boxed};

impl AuditService {
    /// The caller's attestations about a submission that count now, then the history of their keys and genesis: a CBOR
    /// sequence (RFC 8742) of transparent statements that verifies by itself.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`]; [`ServiceError::NotFound`] for whoever did not hand it in.
    #[boxed]
    pub async fn own_statements(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<u8>, ServiceError> {
        let record = self.kernel.attestations_for(caller, submission).await?;
        if !self.kernel.is_theirs(caller, &record).await? {
            return Err(ServiceError::NotFound {
                what: "submission of yours",
                id: submission.to_string(),
            });
        }
        let snapshot = self.releases.snapshot_with(record.said).await?;
        let (mut sequence, keys) =
            self.releases.attestations(submission, AttestationKind::ALL, (&snapshot, true)).await?;
        for key in keys {
            let history = self.releases.key_evidence(key, &snapshot).await?;
            sequence.extend(history.into_iter().flat_map(|proven| proven.bytes));
        }
        sequence.extend(self.releases.public_statement(LeafIndex(0), &snapshot).await?.bytes);
        Ok(sequence)
    }
}
