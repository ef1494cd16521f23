//! The service's signed, dated claims, with the public entries that are needed to verify them: status proofs, and totals.
//!
//! A status proof has positions and public statuses only, so it tells nothing that the log's entries do not.

use attestry_log::Snapshot;
use attestry_proof::{
    cose::{Attachments, ContentType, SignedStatement},
    hash::Hash,
    payload::fields::{Digest, SubmissionId, Timestamp},
    size::LeafIndex,
    status_proof::{ENTRIES_MAX, SCHEMA, StatusClaim},
    totals::Totals,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::AuditService;
use crate::{
    ServiceError, boxed,
    kernel::{genesis::timestamp, read::no_submission},
    releases::totals::TotalsOf,
};

impl AuditService {
    /// The proof, as a CBOR sequence. The caller has checked that its reader may read the log's entries.
    #[boxed]
    pub async fn status_proof(&self, submission: Uuid) -> Result<Vec<u8>, ServiceError> {
        let as_of = timestamp(self.kernel.clock.now())?;
        self.kernel
            .ledger
            .submission(submission)
            .await?
            .ok_or_else(|| no_submission(submission))?;
        Box::pin(self.legal.publish_status(submission)).await?;
        let known = self.kernel.all_entries_about(submission).await?;
        let last = known.last().ok_or_else(|| no_submission(submission))?;
        let snapshot = self.releases.snapshot_with(last.index).await?;
        // The checkpoint may be newer than that list.
        let mut entries = self.kernel.all_entries_about(submission).await?;
        entries.retain(|entry| entry.index.0 < snapshot.head.size.0);
        let status = entries
            .iter()
            .rfind(|entry| entry.content_type == ContentType::Status.as_str())
            .map(|entry| entry.index);
        let (unlisted, listed) = entries.split_at(entries.len().saturating_sub(ENTRIES_MAX));
        let claim = StatusClaim {
            schema: SCHEMA.to_owned(),
            origin: self.kernel.log.origin().to_owned(),
            subject: SubmissionId(submission),
            as_of,
            size: snapshot.head.size.0,
            root: Digest(snapshot.head.root),
            from: unlisted.last().map_or(0, |entry| entry.index.0 + 1),
            entries: listed.iter().map(|entry| entry.index.0).collect(),
            status_entry: status.map(|index| index.0),
        };
        self.signed_claim(&claim, claim.subject, as_of, status, &snapshot).await
    }

    /// The totals for a training-data summary, and their proof as a CBOR sequence.
    #[boxed]
    pub async fn signed_totals<'a>(
        &'a self,
        caller: &KeyRecord,
        of: TotalsOf<'a>,
    ) -> Result<(Totals, Vec<u8>), ServiceError> {
        let (totals, release) = self.releases.totals(caller, of).await?;
        let snapshot = self.releases.snapshot_with(release).await?;
        let proof =
            self.signed_claim(&totals, totals.subject, totals.as_of, None, &snapshot).await?;
        Ok((totals, proof))
    }

    /// Signs a claim, and appends the entry that it names and those that introduce the log's keys.
    async fn signed_claim(
        &self,
        claim: &(impl serde::Serialize + Sync),
        subject: SubmissionId,
        as_of: Timestamp,
        entry: Option<LeafIndex>,
        snapshot: &Snapshot,
    ) -> Result<Vec<u8>, ServiceError> {
        let payload = serde_json::to_vec(claim).map_err(|error| ServiceError::Malformed {
            what: "signed claim",
            reason: error.to_string(),
        })?;
        let signed = (self.kernel.log.origin(), subject, Hash::of(&payload));
        let signature = self.sign_digest(signed, as_of.unix_seconds()).await?;
        let mut proof = Attachments { payload: Some(payload), ..Attachments::default() }
            .encode(&SignedStatement::parse_entry(&signature)?)?;
        for index in entry.into_iter().chain(self.kernel.introductions(snapshot.head.size)) {
            let (statement, attached) = SignedStatement::parse(
                &self.releases.public_statement(index, snapshot).await?.bytes,
            )?;
            // A receipt would repeat the inclusion proof.
            proof.extend(Attachments { receipts: Vec::new(), ..attached }.encode(&statement)?);
        }
        Ok(proof)
    }

    /// The same for a claimant, about a submission that the certificate of their case names.
    #[boxed]
    pub async fn status_proof_by_link(
        &self,
        secret: &str,
        submission: Uuid,
    ) -> Result<Vec<u8>, ServiceError> {
        if !self.legal.removed_by_link(secret).await?.contains(&submission) {
            return Err(no_submission(submission));
        }
        self.status_proof(submission).await
    }
}
