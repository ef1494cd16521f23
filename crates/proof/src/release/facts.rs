//! What consumers learn of a contractor's attestation: facts without names or free text.
//!
//! A release ships the signed envelope of an attestation without its payload. In its place travel the
//! [`Facts`] that follow from the payload, with a signature that ties them to that one entry of the log: the
//! contractor's if their client made one, and otherwise the service's.

use serde::{Deserialize, Serialize};

use crate::{
    cose::{
        SignedStatement, cbor,
        item::Item,
        message::{Fields, Sign1},
        statement::MAX_STATEMENT_BYTES,
    },
    hash::Hash,
    key::SIGNATURE_BYTES,
    payload::{
        Payload, StatementKind,
        effort::{EffortBasis, OccupationCode, OnTheJob, Seniority},
        envelope::ManifestCommitment,
        manifest::Manifest,
        own_work::PurposeConsent,
        summary::{Lines, Summary},
    },
};

/// Label in the unprotected header of a statement.
const LABEL: &str = "attestry-facts";
/// What a signed message begins with; no COSE structure and no token does.
const DOMAIN: &[u8] = b"attestry/facts/v1";
/// Longest document, in bytes.
const MAX_FACTS_BYTES: usize = 1024;

/// The part of an attestation that consumers receive. Every value is a number, a digest or a fixed word.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum Facts {
    /// The commitment to the files of one side.
    Manifest(Manifest),
    /// What the files may be used for.
    OwnWork {
        /// Consent, purpose by purpose.
        consent: PurposeConsent,
        /// The files that it is given for.
        manifests: Vec<ManifestCommitment>,
    },
    /// Occupation and time spent.
    Effort {
        /// O*NET-SOC or ISCO-08 code; its shape tells which.
        occupation: OccupationCode,
        /// Seniority in that occupation.
        seniority: Seniority,
        /// Time spent, in minutes.
        minutes: u32,
        /// How the time is known.
        basis: EffortBasis,
        /// Whether the work was done on the job.
        on_the_job: OnTheJob,
    },
}

impl Facts {
    /// The facts of a payload; `None` for kinds of which consumers receive nothing.
    #[must_use]
    pub fn of(payload: &Payload) -> Option<Self> {
        match payload {
            Payload::Manifest(said) => Some(Self::Manifest(said.body().clone())),
            Payload::OwnWork(said) => Some(Self::OwnWork {
                consent: said.body().consent,
                manifests: said.envelope().manifests.clone(),
            }),
            Payload::Effort(said) => {
                let effort = said.body();
                Some(Self::Effort {
                    occupation: effort.occupation.code,
                    seniority: effort.seniority,
                    minutes: effort.minutes,
                    basis: effort.basis,
                    on_the_job: effort.on_the_job,
                })
            }
            _ => None,
        }
    }

    /// The kind of attestation that they come from.
    #[must_use]
    pub const fn kind(&self) -> StatementKind {
        match self {
            Self::Manifest(_) => StatementKind::Manifest,
            Self::OwnWork { .. } => StatementKind::OwnWork,
            Self::Effort { .. } => StatementKind::Effort,
        }
    }

    /// Their one encoding: compact JSON, members in the order of the declarations.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        // Strings, integers and lists are always JSON.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Reads exactly what [`Facts::to_bytes`] writes.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let bytes = Some(bytes).filter(|bytes| bytes.len() <= MAX_FACTS_BYTES)?;
        serde_json::from_slice::<Self>(bytes).ok().filter(|facts| facts.to_bytes() == bytes)
    }

    /// The message that ties them to the entry with this leaf hash.
    #[must_use]
    pub fn to_be_signed(&self, leaf: Hash) -> Vec<u8> {
        [DOMAIN, leaf.as_bytes(), &self.to_bytes()].concat()
    }

    /// All of them as labels and values, for the person who signs.
    #[must_use]
    pub fn summary(&self) -> Lines {
        let mut summary = Summary::default();
        match self {
            Self::Manifest(Manifest { role, count, total_size, commitment }) => {
                let files = format!("{}, files: {count}, bytes: {total_size}", role.as_str());
                summary.add("Files", format_args!("{files}, commitment {commitment}"));
            }
            Self::OwnWork { consent, manifests } => {
                summary.add("Consent to training", consent.training);
                summary.add("Consent to evaluation", consent.evaluation);
                summary.add("Consent to redistribution", consent.redistribution);
                summary.add_each("Consent covers", manifests);
            }
            Self::Effort { occupation, seniority, minutes, basis, on_the_job } => {
                let scheme = occupation.scheme();
                summary.add("Occupation code", format_args!("{scheme} {occupation}"));
                summary.add("Seniority", seniority);
                summary.add("Minutes spent", minutes);
                summary.add("Basis of the time estimate", basis);
                summary.add("Done on the job", on_the_job);
            }
        }
        summary.into_lines()
    }
}

/// Facts as they are attached to a statement. Nothing here verifies the signatures, which are over
/// [`Facts::to_be_signed`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedFacts {
    /// The facts.
    pub facts: Facts,
    /// By the key that signed the statement.
    pub by_contractor: Option<[u8; SIGNATURE_BYTES]>,
    /// By the service key.
    pub by_service: Option<[u8; SIGNATURE_BYTES]>,
}

/// The attachment, or the statement around it, is malformed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the attachment attestry-facts or attestry-joint is malformed")]
pub struct FactsMalformed;

impl SignedFacts {
    /// The facts that are attached to an encoded statement, if any.
    ///
    /// # Errors
    /// [`FactsMalformed`].
    pub fn attached_to(statement: &[u8]) -> Result<Option<Self>, FactsMalformed> {
        Self::take_from(&mut attachments_of(statement)?)
    }

    pub(super) fn take_from(fields: &mut Fields<'_>) -> Result<Option<Self>, FactsMalformed> {
        let Some(item) = fields.take_text(LABEL) else { return Ok(None) };
        let Item::Array(parts) = item else { return Err(FactsMalformed) };
        let [Item::Bytes(facts), by_contractor, by_service] = parts.as_slice() else {
            return Err(FactsMalformed);
        };
        Ok(Some(Self {
            facts: Facts::parse(facts).ok_or(FactsMalformed)?,
            by_contractor: signature(by_contractor)?,
            by_service: signature(by_service)?,
        }))
    }

    /// An encoded statement with these facts added to its attachments.
    ///
    /// # Errors
    /// [`FactsMalformed`] if the bytes are no statement.
    pub fn attach_to(&self, statement: &[u8]) -> Result<Vec<u8>, FactsMalformed> {
        attach(statement, &[self.to_pair()])
    }

    /// The encoded label and value.
    pub(super) fn to_pair(&self) -> Vec<u8> {
        let mut value = Vec::new();
        cbor::put_text(&mut value, LABEL);
        cbor::put_array(&mut value, 3);
        cbor::put_bytes(&mut value, &self.facts.to_bytes());
        for signature in [&self.by_contractor, &self.by_service] {
            match signature {
                Some(signature) => cbor::put_bytes(&mut value, signature),
                None => cbor::put_null(&mut value),
            }
        }
        value
    }
}

pub(super) fn attach(statement: &[u8], pairs: &[Vec<u8>]) -> Result<Vec<u8>, FactsMalformed> {
    let (parsed, attachments) = SignedStatement::parse(statement).or(Err(FactsMalformed))?;
    attachments.encode_with_pairs(&parsed, pairs).or(Err(FactsMalformed))
}

pub(super) fn attachments_of(statement: &[u8]) -> Result<Fields<'_>, FactsMalformed> {
    if statement.len() > MAX_STATEMENT_BYTES {
        return Err(FactsMalformed);
    }
    Sign1::parse(statement).and_then(|it| Fields::of_pairs(it.unprotected)).or(Err(FactsMalformed))
}

fn signature(item: &Item<'_>) -> Result<Option<[u8; SIGNATURE_BYTES]>, FactsMalformed> {
    match item {
        Item::Null => Ok(None),
        Item::Bytes(bytes) => (*bytes).try_into().map(Some).or(Err(FactsMalformed)),
        _ => Err(FactsMalformed),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EFFORT: &str = concat!(
        r#"{"effort":{"occupation":"13-2011.00","seniority":"senior","minutes":90,"#,
        r#""basis":"estimate","on_the_job":"yes"}}"#
    );

    #[test]
    fn facts_have_one_spelling_and_no_room_for_text() {
        let facts = Facts::parse(EFFORT.as_bytes()).unwrap();
        assert_eq!(facts.kind(), StatementKind::Effort);
        for (from, to) in [
            (":90", ": 90"),
            ("13-2011.00", "Accountant"),
            ("\"yes\"}", "\"yes\",\"title\":\"Accountant\"}"),
            ("effort", "withdrawal"),
        ] {
            assert_eq!(Facts::parse(EFFORT.replace(from, to).as_bytes()), None, "{to}");
        }
    }

    #[test]
    fn the_signed_message_names_the_entry() {
        let facts = Facts::parse(EFFORT.as_bytes()).unwrap();
        let required = [&b"attestry/facts/v1"[..], &[7; 32], EFFORT.as_bytes()].concat();
        assert_eq!(facts.to_be_signed(Hash([7; 32])), required);
    }
}
