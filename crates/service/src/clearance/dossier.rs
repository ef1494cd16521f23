//! What the statements about a submission come to, when it is asked whether it may be used.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use attestry_policy::{
    access::KeyId,
    clauses::{ClauseAnswer, Day, Signed, Use},
    clearance::{AttestationFact, AttestationKind, ClearanceFacts, ReviewFact},
    words::{self, Verdict},
};
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    manifest::Role as ManifestRole,
    payload::{
        Payload,
        envelope::{Answer, Envelope},
        review::ReviewVerdict,
        withdrawal::Purpose,
    },
    size::LeafIndex,
};
use attestry_store::{
    identity::people::ProgramRecord,
    ledger::{KeyRecord, SubmissionRecord},
    legal::MattersOn,
};
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError,
    kernel::{
        policies::Policies,
        statements::{StatementsAbout, Told, purpose_word},
    },
};

impl ClearanceService {
    /// The facts that a decision about one purpose rests on.
    pub(super) async fn clearance_facts(
        &self,
        (record, owner, program): (&SubmissionRecord, &KeyRecord, &ProgramRecord),
        (about, matters): (&StatementsAbout, MattersOn),
        policies: &Policies,
        purpose: Purpose,
    ) -> Result<ClearanceFacts, ServiceError> {
        let asked = purpose_word(purpose);
        let today = Day::parse(&self.kernel.clock.now().format("%Y-%m-%d").to_string());
        let today = today.ok_or(ServiceError::Malformed {
            what: "time",
            reason: "the clock is outside the years 1 to 9999".into(),
        })?;
        let mut attestations = BTreeMap::new();
        for (kind, told) in &about.newest {
            let used = Use { purpose: asked, on: today, clearances: &about.clearances };
            let purposes = match kind {
                AttestationKind::OwnWork => about.consented().iter().map(purpose_word).collect(),
                _ => BTreeSet::new(),
            };
            let fact = AttestationFact {
                position: told.index.0,
                current: about_current_files(about, told)
                    && text_stands(policies, told, &used)
                    && !self.lists_erased_file(record, about, told).await?,
                withdrawn: record.lifecycle().is_withdrawn(),
                key_valid: self.key_was_valid(told.issuer, told.index).await?,
                purposes,
                refusals: refusals(told),
                declared_risk: declared_risk(told),
            };
            attestations.insert(*kind, fact);
        }
        let review = match &about.review {
            Some(told) => Some(self.review_fact(told, owner, about).await?),
            None => None,
        };
        Ok(ClearanceFacts {
            purpose: asked,
            clearance_policy: program.clearance_policy.clone(),
            allowed_risk: program.allowed_risk,
            attestations,
            withdrawn: record.lifecycle().is_withdrawn(),
            scan: about.scan_fact(),
            review,
            // Holds that only preserve do not count.
            holds: Some(if record.lifecycle().is_suspended_by_hold() {
                matters.holds.max(1)
            } else {
                0
            }),
            open_cases: Some(matters.open_cases),
        })
    }

    /// Whether this is a manifest that lists an erased file. The contractor has to amend the submission then.
    async fn lists_erased_file(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
        told: &Told,
    ) -> Result<bool, ServiceError> {
        let (Payload::Manifest(said), false) = (&told.payload, about.erased_files.is_empty())
        else {
            return Ok(false);
        };
        self.lists_any(record.id, said.body().commitment.0, &about.erased_files).await
    }

    /// Whether the manifest with this commitment lists any of these files. An erased one, and that of a lost release, may list any.
    pub(crate) async fn lists_any(
        &self,
        submission: Uuid,
        commitment: Hash,
        files: &BTreeSet<Hash>,
    ) -> Result<bool, ServiceError> {
        let stored = self.kernel.ledger.manifest(submission, commitment).await?;
        let Some(stored) = stored else {
            return Ok(commitment == attestry_store::releases::lost::UNKNOWN_FILES);
        };
        let list = self.list_if_stored(submission, stored.openings).await?;
        Ok(list.is_none_or(|list| list.files().iter().any(|file| files.contains(&file.sha256))))
    }

    async fn review_fact(
        &self,
        told: &Told,
        owner: &KeyRecord,
        about: &StatementsAbout,
    ) -> Result<ReviewFact, ServiceError> {
        let Payload::Review(said) = &told.payload else {
            return Err(ServiceError::Malformed { what: "review", reason: "not a review".into() });
        };
        let read: HashSet<Hash> = said.body().rests_on.iter().map(|digest| digest.0).collect();
        let newest = about.newest.values();
        let current = newest
            .clone()
            .all(|attested| attested.index < told.index && read.contains(&attested.leaf));
        let reviewer = self.kernel.key(told.issuer).await?;
        let other_person = match (reviewer.person, owner.person) {
            (Some(reviewer), Some(owner)) => reviewer != owner,
            // A name was erased since. The decision that followed the review recorded their independence.
            _ => about.independent_review == Some(told.index.0),
        };
        Ok(ReviewFact {
            position: told.index.0,
            reviewer: KeyId(told.issuer.0.0),
            same_person: !other_person || told.issuer == owner.key.thumbprint(),
            current,
            key_valid: self.key_was_valid(told.issuer, told.index).await?,
            verdict: match said.body().verdict {
                ReviewVerdict::Accepted => Verdict::Accepted,
                ReviewVerdict::SentBack => Verdict::SentBack,
            },
        })
    }

    /// Whether the key was enrolled and had not ended at this position.
    async fn key_was_valid(&self, key: Thumbprint, at: LeafIndex) -> Result<bool, ServiceError> {
        let record = match self.kernel.key(key).await {
            Ok(record) => record,
            Err(ServiceError::UnknownKey { .. }) => return Ok(false),
            Err(error) => return Err(error),
        };
        Ok(record.enrolled < at && record.revoked.is_none_or(|end| at < end))
    }
}

/// Whether an attestation is about the files that count now: a manifest is, being the newest of its
/// side; all else must name both sides, as they are now.
fn about_current_files(about: &StatementsAbout, told: &Told) -> bool {
    let Some(envelope) = told.payload.envelope() else { return false };
    if matches!(told.payload, Payload::Manifest(_)) {
        return true;
    }
    let both = [ManifestRole::Request, ManifestRole::Deliverable]
        .iter()
        .all(|role| envelope.manifests.iter().any(|named| named.role == *role));
    both && envelope.manifests.iter().all(|named| {
        let kind = match named.role {
            ManifestRole::Request => AttestationKind::RequestManifest,
            ManifestRole::Deliverable => AttestationKind::DeliverableManifest,
        };
        match about.newest.get(&kind).map(|newest| &newest.payload) {
            Some(Payload::Manifest(newest)) => newest.body().commitment == named.commitment,
            _ => false,
        }
    })
}

/// Whether no decision asks that the clauses be answered again.
fn text_stands(policies: &Policies, told: &Told, used: &Use<'_>) -> bool {
    let Some(Envelope { clauses, answers, .. }) = told.payload.envelope() else { return false };
    let answers: Option<Vec<(&str, ClauseAnswer)>> = answers
        .iter()
        .map(|said| Some((said.clause.as_str(), ClauseAnswer::parse(said.answer.as_str())?)))
        .collect();
    let Some(answers) = answers else { return false };
    let signed =
        Signed { set: clauses.set.as_str(), version: clauses.version.as_str(), answers: &answers };
    policies.clauses().standing(&signed, used).is_some_and(|standing| standing.is_current())
}

/// Clauses that were answered no.
fn refusals(told: &Told) -> u32 {
    let answers = told.payload.envelope().map_or(&[][..], |envelope| &envelope.answers);
    let refused = answers.iter().filter(|said| said.answer == Answer::No).count();
    u32::try_from(refused).unwrap_or(u32::MAX)
}

/// What the contractor says may still be in the files.
fn declared_risk(told: &Told) -> Option<words::ResidualRisk> {
    match &told.payload {
        Payload::RedactionCheck(said) => {
            words::ResidualRisk::parse(said.body().residual_risk.as_str())
        }
        _ => None,
    }
}
