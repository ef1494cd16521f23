//! The facts that consumers get in place of a contractor's attestation: the contractor's signature over them is kept
//! with the sealed payload, and where there is none the service signs them when a release is downloaded.

use std::collections::HashSet;

use attestry_log::Snapshot;
use attestry_policy::clearance::AttestationKind;
use attestry_proof::{
    hash::Hash,
    key::{PublicKey, Thumbprint},
    payload::{Payload, StatementKind as Kind},
    release::{
        Facts, FactsAttachments, FactsMalformed, JointSignature, JointVerifier, SignedFacts,
    },
};
use attestry_store::ledger::{EntryRecord, PurposeSet, StoredPayload};
use attestry_vault::{KeysError, open_signed_payload};
use uuid::Uuid;

use super::ReleasesService;
use crate::{
    ServiceError,
    kernel::statements::{EVENTS_PER_QUESTION, attestation_kind},
};

/// The attestations that have facts for consumers.
const SHOWN: [AttestationKind; 4] = [
    AttestationKind::RequestManifest,
    AttestationKind::DeliverableManifest,
    AttestationKind::OwnWork,
    AttestationKind::Effort,
];

/// An attestation, with the contractor's signature over its facts if there is one.
struct Shown {
    entry: EntryRecord,
    payload: Payload,
    signature: Option<Vec<u8>>,
}

/// What consumers get of the attestations about a member.
#[derive(Default)]
pub(super) struct Attestations {
    /// Each signed envelope with its receipt and facts, and never its payload.
    pub(super) statements: Vec<Vec<u8>>,
    pub(super) signers: HashSet<Thumbprint>,
    /// The purposes that they consent to.
    pub(super) consent: PurposeSet,
}

fn consent_in(shown: &[Shown]) -> PurposeSet {
    let consent = shown.iter().find_map(|it| match &it.payload {
        Payload::OwnWork(said) => Some(said.body().consent.granted().collect()),
        _ => None,
    });
    consent.unwrap_or_default()
}

impl From<FactsMalformed> for ServiceError {
    fn from(error: FactsMalformed) -> Self {
        malformed(&error.to_string())
    }
}

fn malformed(reason: &str) -> ServiceError {
    ServiceError::Malformed { what: "facts", reason: reason.to_owned() }
}

/// Checks that the statement's issuer signed the payload's facts, and returns the signature to store, if one is attached.
pub(crate) fn verify_facts(
    attached: &FactsAttachments,
    payload: &Payload,
    leaf_hash: Hash,
    issuer: &PublicKey,
    joint_verifier: &mut JointVerifier,
) -> Result<Option<Vec<u8>>, ServiceError> {
    if attached.facts.is_none() && attached.joint.is_none() {
        return Ok(None);
    }
    let stated = attached.facts.as_ref();
    let facts = Facts::of(payload).filter(|facts| stated.is_none_or(|it| it.facts == *facts));
    let facts = facts.ok_or_else(|| malformed("they are not those of the payload"))?;
    let signature = match (&attached.joint, stated.and_then(|it| it.by_contractor)) {
        (Some(joint), _) => {
            joint_verifier.verifies(joint, issuer, leaf_hash, &facts).then(|| joint.to_bytes())
        }
        (None, single) => single
            .filter(|it| issuer.verify(&facts.to_be_signed(leaf_hash), it).is_ok())
            .map(Vec::from),
    };
    signature
        .map(Some)
        .ok_or_else(|| malformed("they are not signed by the issuer of the statement"))
}

impl ReleasesService {
    pub(super) async fn released_attestations(
        &self,
        submission: Uuid,
        snapshot: &Snapshot,
    ) -> Result<Attestations, ServiceError> {
        let newest = self.newest_shown(submission).await?;
        let signers = newest.iter().map(|it| Thumbprint(it.entry.issuer)).collect();
        let (consent, mut unsigned) = (consent_in(&newest), Vec::new());
        for Shown { entry, payload, signature } in newest {
            let facts = Facts::of(&payload).filter(|_| entry.index.0 < snapshot.head.size.0);
            let Some(facts) = facts else { continue };
            let joint = signature.as_deref().and_then(JointSignature::from_bytes);
            let by_contractor: Option<[u8; 64]> = signature.and_then(|it| it.try_into().ok());
            let (statement, attachments) = self.proofs_of(&entry, snapshot, false).await?;
            unsigned.push(async move {
                // Verifiers of earlier releases do not know joint signatures, and rely on this one.
                let mut by_service = None;
                if by_contractor.is_none() {
                    let message = facts.to_be_signed(statement.leaf_hash());
                    by_service =
                        Some(self.kernel.log.signers().service.sign_async(&message).await?);
                }
                let facts = Some(SignedFacts { facts, by_contractor, by_service });
                Ok::<_, ServiceError>(
                    FactsAttachments { facts, joint }.encode_with(&statement, &attachments)?,
                )
            });
        }
        let sequence = futures_util::future::try_join_all(unsigned).await?;
        Ok(Attestations { statements: sequence, signers, consent })
    }

    /// The newest attestation of each kind in [`SHOWN`], in log order. The service's own statements are not decrypted.
    async fn newest_shown(&self, submission: Uuid) -> Result<Vec<Shown>, ServiceError> {
        let mut entries = self.kernel.all_entries_about(submission).await?;
        entries.retain(|it| self.kernel.log.service_key(Thumbprint(it.issuer)).is_none());
        let (mut missing, mut found) = (SHOWN.to_vec(), Vec::new());
        while !missing.is_empty() && !entries.is_empty() {
            let page = entries.split_off(entries.len().saturating_sub(EVENTS_PER_QUESTION));
            let indices = Vec::from_iter(page.iter().map(|entry| entry.index));
            let stored = self.kernel.ledger.payloads(&indices).await?;
            for (entry, stored) in page.into_iter().zip(stored).rev() {
                let Some((digest, StoredPayload::Sealed { under, body })) = stored else {
                    continue;
                };
                let under = under.unwrap_or(submission);
                let key = match self.kernel.vault.existing_key(under).await {
                    Err(KeysError::Destroyed { .. }) => continue,
                    key => key?,
                };
                let (payload, signature) = open_signed_payload(&key, under, &digest, &body)?;
                if !matches!(
                    Payload::leading_kind(&payload),
                    None | Some(Kind::Manifest | Kind::OwnWork | Kind::Effort)
                ) {
                    continue;
                }
                let payload = Payload::parse_stored(&payload, true)?;
                if let Some(at) =
                    missing.iter().position(|it| Some(*it) == attestation_kind(&payload))
                {
                    missing.swap_remove(at);
                    found.insert(0, Shown { entry, payload, signature });
                }
            }
        }
        Ok(found)
    }
}
