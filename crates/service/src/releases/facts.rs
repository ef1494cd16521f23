//! The facts that consumers get in place of a contractor's attestation: the contractor's signature over them is kept
//! with the sealed payload, and where there is none the service signs them when a release is downloaded.

use std::collections::HashSet;

use attestry_log::Snapshot;
use attestry_policy::clearance::AttestationKind;
use attestry_proof::{
    cose::SignedStatement,
    hash::Hash,
    key::{PublicKey, SIGNATURE_BYTES, Thumbprint},
    payload::Payload,
    release::{Facts, FactsMalformed, SignedFacts},
};
use attestry_store::ledger::StoredPayload;
use attestry_vault::open_signed_payload;
use uuid::Uuid;

use super::ReleasesService;
use crate::ServiceError;

/// The attestations that have facts for consumers.
const SHOWN: [AttestationKind; 4] = [
    AttestationKind::RequestManifest,
    AttestationKind::DeliverableManifest,
    AttestationKind::OwnWork,
    AttestationKind::Effort,
];

impl From<FactsMalformed> for ServiceError {
    fn from(error: FactsMalformed) -> Self {
        malformed(&error.to_string())
    }
}

fn malformed(reason: &str) -> ServiceError {
    ServiceError::Malformed { what: "facts", reason: reason.to_owned() }
}

/// Returns the contractor's signature over the facts, if they are those of the payload and the statement's issuer signed them.
pub(crate) fn verify_facts(
    signed: &SignedFacts,
    payload: &Payload,
    leaf_hash: Hash,
    issuer: &PublicKey,
) -> Result<[u8; SIGNATURE_BYTES], ServiceError> {
    if Facts::of(payload).as_ref() != Some(&signed.facts) {
        return Err(malformed("they are not those of the payload"));
    }
    let message = signed.facts.to_be_signed(leaf_hash);
    let signature = signed.by_contractor.filter(|it| issuer.verify(&message, it).is_ok());
    signature.ok_or_else(|| malformed("they are not signed by the issuer of the statement"))
}

impl ReleasesService {
    /// What consumers get of the attestations about a member, one after the other: each signed envelope with its
    /// receipt and facts, and never its payload. Also answers with the keys that signed them.
    pub(super) async fn released_attestations(
        &self,
        submission: Uuid,
        snapshot: &Snapshot,
    ) -> Result<(Vec<u8>, HashSet<Thumbprint>), ServiceError> {
        let positions = self.kernel.statements_about(submission).await?.positions(&SHOWN);
        let mut sequence = Vec::new();
        for (index, _) in positions.iter().filter(|(index, _)| index.0 < snapshot.head.size.0) {
            let Some((digest, StoredPayload::Sealed { under, body })) =
                self.kernel.ledger.payload(*index).await?
            else {
                return Err(ServiceError::Erased { submission });
            };
            let under = under.unwrap_or(submission);
            let key = self.kernel.vault.existing_key(under).await?;
            let (payload, by_contractor) = open_signed_payload(&key, under, &digest, &body)?;
            let Some(facts) = Facts::of(&Payload::parse(&payload, true)?) else { continue };
            let entry = self.kernel.entry(*index).await?;
            let message =
                facts.to_be_signed(SignedStatement::parse_entry(&entry.entry)?.leaf_hash());
            let by_service = by_contractor
                .is_none()
                .then(|| self.kernel.log.signers().service.sign(&message))
                .transpose()?;
            let envelope = self.transparent_entry(&entry, snapshot, None, false).await?;
            sequence.extend(SignedFacts { facts, by_contractor, by_service }.attach_to(&envelope)?);
        }
        Ok((sequence, positions.into_iter().map(|(_, issuer)| issuer).collect()))
    }
}
