//! Amendments: finds the attestations to supersede, and recovers the answers behind them.

use std::collections::BTreeMap;

use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::{
    hash::Hash,
    manifest::Role,
    payload::{
        Payload, StatementKind,
        envelope::{ClauseAnswer, Envelope, EsignDisclosures},
        fields::Digest,
        nda_check::{AgreementFinding, AgreementKind, DtsaNotice, NdaCheck},
        redaction_check::{ChannelResult, HiddenChannel, Originals, RedactionCheck},
    },
};
use serde_json::{Map, Value, json};
use uuid::Uuid;

use super::Notice;

/// A submission's newest attestation of each kind, and newest manifest of each side.
#[derive(Clone, Debug)]
pub struct Newest {
    /// The submission.
    pub submission: Uuid,
    leaves: Vec<((StatementKind, Option<Role>), Digest)>,
    originals: Option<Originals>,
}

impl Newest {
    /// An empty history for this submission.
    #[must_use]
    pub const fn about(submission: Uuid) -> Self {
        Self { submission, leaves: Vec::new(), originals: None }
    }

    /// Adds a statement; call it in log order. Ignores kinds that an amendment does not supersede.
    pub fn add(&mut self, kind: StatementKind, side: Option<Role>, leaf: Hash) {
        if kind.is_contractor() && kind != StatementKind::Withdrawal {
            self.leaves.retain(|(known, _)| *known != (kind, side));
            self.leaves.push(((kind, side), Digest(leaf)));
        }
    }

    /// What the newest `redaction-check` says about the original files.
    #[must_use]
    pub const fn originals(&self) -> Option<Originals> {
        self.originals
    }

    /// Records what the newest `redaction-check` says about the original files.
    pub const fn set_originals(&mut self, originals: Option<Originals>) {
        self.originals = originals;
    }

    /// What the next `redaction-check` states, given what is `claimed` for its own files. It covers the earlier versions too:
    /// an upload cannot be undone, and a version that stated nothing may have had one.
    #[must_use]
    pub fn next_originals(&self, claimed: Option<Originals>) -> Option<Originals> {
        match (self.originals, claimed) {
            (Some(Originals::Uploaded), _) => Some(Originals::Uploaded),
            (None, Some(Originals::NotUploaded)) if !self.leaves.is_empty() => None,
            _ => claimed,
        }
    }

    /// All leaf hashes, in log order.
    #[must_use]
    pub fn leaves(&self) -> Vec<Digest> {
        self.leaves.iter().map(|(_, leaf)| *leaf).collect()
    }

    /// The leaf hash of the statement of this kind and, for a manifest, side.
    #[must_use]
    pub fn of(&self, kind: StatementKind, side: Option<Role>) -> Option<Digest> {
        self.leaves.iter().find(|(known, _)| *known == (kind, side)).map(|(_, leaf)| *leaf)
    }
}

/// Recovers the answers that statements record, in the format of [`super::Answers`]. Omits clauses whose text has
/// changed.
#[must_use]
pub fn answers_of(said: &[Payload], catalogue: &ClauseCatalogue) -> Value {
    let mut answers = Map::new();
    let mut clauses = Map::new();
    for payload in said {
        let Some(envelope) = payload.envelope() else { continue };
        let kind = payload.kind().to_string();
        answers.extend(shared(envelope).map(|(name, answer)| (name.to_owned(), answer)));
        if is_current(envelope, catalogue) {
            clauses.insert(kind.clone(), replies(&envelope.answers));
        }
        answers.extend(section(payload).map(|section| (kind, section)));
    }
    answers.insert("clauses".to_owned(), clauses.into());
    answers.into()
}

/// What every statement repeats.
fn shared(envelope: &Envelope) -> [(&'static str, Value); 6] {
    let signature = &envelope.electronic_signature;
    let esign = notice(matches!(signature.esign, EsignDisclosures::Shown(_)));
    let signature = json!({
        "esign": esign,
        "ueta_intent": signature.ueta_intent,
        "eidas_level": signature.eidas_level,
    });
    [
        ("locale", json!(envelope.clauses.locale)),
        ("knowledge", json!(envelope.knowledge)),
        ("duty-to-update", json!(envelope.duty_to_update)),
        ("signer", json!(envelope.signer)),
        ("work-period", json!(envelope.work_period)),
        ("electronic-signature", signature),
    ]
}

const fn notice(is_shown: bool) -> Notice {
    if is_shown { Notice::Shown } else { Notice::NotApplicable }
}

/// Whether the answered clause text is still current.
fn is_current(envelope: &Envelope, catalogue: &ClauseCatalogue) -> bool {
    let answered = &envelope.clauses;
    let text = catalogue.current(answered.set.as_str(), answered.locale.as_str());
    text.is_some_and(|text| *text.sha256() == answered.text_sha256.0.0)
}

fn replies(answers: &[ClauseAnswer]) -> Value {
    let reply = |said: &ClauseAnswer| match &said.text {
        Some(text) => json!({ "answer": said.answer, "text": text }),
        None => json!(said.answer),
    };
    answers.iter().map(|said| (said.clause.to_string(), reply(said))).collect()
}

/// The answers specific to one kind.
fn section(payload: &Payload) -> Option<Value> {
    Some(match payload {
        Payload::OwnWork(said) => json!(said.body()),
        Payload::NdaCheck(said) => nda_check(said.body()),
        Payload::RedactionCheck(said) => redaction_check(said.body()),
        Payload::TaskAuthority(said) => json!(said.body()),
        Payload::Effort(said) => json!(said.body()),
        _ => return None,
    })
}

fn nda_check(said: &NdaCheck) -> Value {
    let agreements: BTreeMap<AgreementKind, &AgreementFinding> =
        said.agreements.iter().map(|agreement| (agreement.kind, &agreement.finding)).collect();
    json!({
        "done_for": said.done_for,
        "agreements": agreements,
        "exclusions": said.exclusions,
        "permission": said.permission,
        "mnpi": said.mnpi,
        "regulated_sectors": said.regulated_sectors,
        "counsel": said.counsel,
        "dtsa_notice": notice(matches!(said.dtsa_notice, DtsaNotice::Shown(_))),
    })
}

fn redaction_check(said: &RedactionCheck) -> Value {
    let channels: BTreeMap<HiddenChannel, ChannelResult> =
        said.hidden_channels.iter().map(|check| (check.channel, check.result)).collect();
    json!({
        "removed": said.removed,
        "hidden_channels": channels,
        "accepted_findings": said.accepted_findings,
        "residual_risk": said.residual_risk,
        "residual_risk_note": said.residual_risk_note,
        "substance": said.substance,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::interview::{
        Answers,
        tests::{attested, catalogue, commitments, samples},
    };

    #[test]
    fn the_newest_statement_of_each_kind_and_side_is_kept() {
        let mut newest = Newest::about(Uuid::from_u128(7));
        let leaf = |number: u8| Hash::of(&[number]);
        newest.add(StatementKind::Manifest, Some(Role::Request), leaf(1));
        newest.add(StatementKind::Manifest, Some(Role::Deliverable), leaf(2));
        newest.add(StatementKind::Effort, None, leaf(3));
        newest.add(StatementKind::Review, None, leaf(4));
        newest.add(StatementKind::Withdrawal, None, leaf(5));
        newest.add(StatementKind::Manifest, Some(Role::Request), leaf(6));
        assert_eq!(newest.leaves(), [2, 3, 6].map(|number| Digest(leaf(number))));
        let of = |kind, side| newest.of(kind, side);
        assert_eq!(of(StatementKind::Manifest, Some(Role::Request)), Some(Digest(leaf(6))));
        assert_eq!(of(StatementKind::Manifest, Some(Role::Deliverable)), Some(Digest(leaf(2))));
        assert_eq!(of(StatementKind::OwnWork, None), None);
        assert_eq!(of(StatementKind::Review, None), None);
    }

    #[test]
    fn answers_round_trip_through_statements() {
        for (name, text) in samples() {
            let answers: Answers = toml::from_str(&text).unwrap();
            let said = attested(&answers, &commitments()).unwrap();
            let read: Answers = serde_json::from_value(answers_of(&said, &catalogue())).unwrap();
            assert_eq!(attested(&read, &commitments()).unwrap(), said, "{name}");
        }
    }

    #[test]
    fn answers_to_changed_clauses_are_dropped() {
        let (_, text) = samples().remove(0);
        let answers: Answers = toml::from_str(&text).unwrap();
        let mut said = attested(&answers, &commitments()).unwrap();
        let signed = String::from_utf8(said[0].to_bytes()).unwrap();
        let text = said[0].envelope().unwrap().clauses.text_sha256.to_string();
        let other = signed.replace(&text, &Hash::of(b"another text").to_hex());
        said[0] = Payload::parse(other.as_bytes(), true).unwrap();
        let read = answers_of(&said, &catalogue());
        assert!(read["clauses"].get("own-work").is_none(), "{read}");
        assert!(read["clauses"].get("effort").is_some(), "{read}");
        assert!(read["own-work"].is_object(), "{read}");
    }
}
