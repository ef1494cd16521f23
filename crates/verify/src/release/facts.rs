//! Facts that stand in for the payload of a contractor's attestation, and whose word they are.

use std::sync::atomic::{AtomicU64, Ordering};

use attestry_proof::key::{PublicKey, SIGNATURE_BYTES};
use attestry_proof::release::{Facts, FactsAttachments, JointVerifier};
use serde::Serialize;

use crate::verdict::{Event, PayloadFact, StatementVerdict};
use crate::verifier::Verifier;

/// Whose signature the consent, occupation and effort of the members of one release rest on.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct FactsReport {
    /// The directory of the release.
    pub directory: String,
    /// Members whose facts were all signed by their contractor.
    pub signed_by_contractor: u64,
    /// Members with a fact that only the service signed.
    pub vouched_by_service: u64,
}

/// Whose word the content of an attestation is, from the stronger to the weaker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Basis {
    Contractor,
    Service,
}

/// Members by the weakest basis among their attestations.
#[derive(Debug, Default)]
pub(super) struct BasisCounts([AtomicU64; 2]);

impl BasisCounts {
    pub(super) fn add(&self, basis: Basis) {
        self.0[basis as usize].fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn report(&self, directory: String) -> FactsReport {
        let count = |basis: Basis| self.0[basis as usize].load(Ordering::Relaxed);
        FactsReport {
            directory,
            signed_by_contractor: count(Basis::Contractor),
            vouched_by_service: count(Basis::Service),
        }
    }
}

/// A contractor's statement with its attachments parsed, for both the check of its task and its own.
pub(super) struct Attested<'a> {
    pub(super) statement: &'a [u8],
    /// `None` if they are malformed.
    pub(super) attached: Option<FactsAttachments>,
}

impl<'a> Attested<'a> {
    pub(super) fn new(statement: &'a [u8]) -> Self {
        Self { statement, attached: FactsAttachments::of(statement).ok() }
    }
}

/// Verifies a statement of a release, with the attached facts in place of a missing payload. `None` if those are malformed or a
/// signature over them does not verify.
///
/// A joint signature covers both the entry and its facts. Unless `is_strict`, it is therefore the only one that is checked.
pub(super) fn verify_with_facts(
    verifier: &Verifier,
    Attested { statement, attached }: &Attested<'_>,
    is_strict: bool,
    joint_verifier: &mut JointVerifier,
) -> Option<(StatementVerdict, Basis)> {
    let mut is_jointly_signed = false;
    let mut verdict = verifier.verify_endorsed(statement, &mut |key, leaf| {
        if let Some(FactsAttachments { facts: Some(signed), joint: Some(joint) }) = attached {
            is_jointly_signed = joint_verifier.verifies(joint, key, leaf, &signed.facts);
        }
        is_jointly_signed && !is_strict
    });
    let (PayloadFact::Missing, Some(described)) = (&verdict.payload, &verdict.described) else {
        return Some((verdict, Basis::Contractor));
    };
    // Without payload and facts it attests nothing, which is found later.
    let FactsAttachments { facts: Some(signed), joint } = attached.as_ref()? else {
        return Some((verdict, Basis::Contractor));
    };
    let is_by_contractor = is_jointly_signed || signed.by_contractor.is_some();
    if joint.is_some() && !is_jointly_signed || !is_by_contractor && signed.by_service.is_none() {
        return None;
    }
    let verify = |key: PublicKey, signature: [u8; SIGNATURE_BYTES]| {
        key.verify(&signed.facts.to_be_signed(described.leaf), &signature).ok()
    };
    if let Some(signature) = signed.by_service.filter(|_| is_strict || !is_jointly_signed) {
        verifier
            .service_keys(&described.header.audience)
            .find_map(|key| verify(*key, signature))?;
    }
    if let Some(signature) = signed.by_contractor {
        verify(verifier.key_of(&described.header.issuer, statement)?, signature)?;
    }
    verdict.kind_by_facts = Some(signed.facts.kind());
    verdict.event = match signed.facts.clone() {
        Facts::Manifest(manifest) => Some(Event::Manifest(manifest)),
        Facts::OwnWork { consent, manifests } => Some(Event::Consented(consent, manifests)),
        _ => None,
    };
    Some((verdict, if is_by_contractor { Basis::Contractor } else { Basis::Service }))
}
