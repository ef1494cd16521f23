//! What a report says of people besides the statements. The service asserts it; nothing in a pack proves it.

use std::collections::BTreeMap;

pub use crate::appointment::Appointment;
use attestry_proof::{
    cose::Subject,
    custody::CustodyEvent,
    hash::Hash,
    pack::KeyChange,
    payload::{
        Payload, StatementKind,
        fields::{KeyId, Timestamp},
        hold::{Hold, HoldScope},
    },
};

use crate::Dossier;

/// The custodians of a hold: those in its list, and the contractor whose work it covers.
#[doc(hidden)]
pub fn custodian_keys(hold: &Hold) -> impl Iterator<Item = &KeyId> {
    let contractor = match &hold.scope {
        HoldScope::Contractor(key) if !hold.custodians.contains(key) => Some(key),
        _ => None,
    };
    hold.custodians.iter().chain(contractor)
}

/// The people behind the keys of a pack, as far as its reader may know them.
#[derive(Clone, Debug, Default)]
pub struct People {
    /// By key ID. A key whose holder this reader may not know has no entry.
    pub holders: BTreeMap<String, Holder>,
    /// The releases that list the submission; `None` if this reader may not know them.
    pub releases: Option<Vec<Released>>,
    /// How the keys of [`attesting_keys`] were enrolled, by key ID.
    pub enrollments: BTreeMap<String, Enrollment>,
    /// The questions that the newest attestations answer, in the order of the form.
    pub questions: Vec<Asked>,
    /// Who appointed each reviewer and officer who signed, in log order.
    pub appointments: Vec<(String, Appointment)>,
    /// The clearance decisions that are in the pack's typed records, each with its position.
    pub recorded_decisions: Vec<(u64, attestry_proof::payload::Payload)>,
    /// The same for the times that a second reader was given the text.
    pub second_readings: Vec<(u64, attestry_proof::record::SecondReading)>,
    /// The same for approvals of recognized or unread work.
    pub approvals: Vec<(u64, attestry_proof::record::Approval)>,
    /// The judges and experts that consumers named as recipients, each with the first entry that did so.
    pub graders: BTreeMap<String, u64>,
    /// Each answer about the end client, with its position.
    pub end_clients: Vec<(u64, attestry_proof::record::EndClient)>,
}

/// How a key's holder was identified. Other people appear by key ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Enrollment {
    /// This administrator issued an invitation, and the service e-mailed it.
    Emailed(String),
    /// This administrator issued an invitation, and the service did not e-mail it.
    ByAdministrator(String),
    /// An identity provider authenticated the holder.
    SingleSignOn,
    /// These officers approved the key in place of a lost one.
    Recovered(Vec<String>),
}

/// A question of the submission form, with its answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asked {
    /// The question.
    pub question: String,
    /// The help text shown with it.
    pub hint: Option<String>,
    /// The answer: what was typed, or each selected option.
    pub answer: Vec<String>,
    /// The options of a checklist that were not selected.
    pub unselected: Vec<String>,
}

/// The holder of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Holder {
    /// On record.
    Named {
        /// Their name.
        name: String,
        /// Their e-mail address.
        email: String,
    },
    /// Their name and address were erased.
    Erased,
    /// The key was enrolled without a name.
    Unidentified,
}

/// A release that lists the submission.
#[derive(Clone, Debug)]
pub struct Released {
    /// Its version.
    pub version: String,
    /// Its purpose.
    pub purpose: String,
    /// The commitments to the task request and the deliverable that it delivered.
    pub delivered: Option<[Hash; 2]>,
    /// Each key that downloaded it, with the time of its first download.
    pub downloads: Vec<(String, Timestamp)>,
}

/// The newest readable attestation of each kind and side, in the order of the log.
#[must_use]
pub fn attestations(dossier: &Dossier) -> Vec<(&CustodyEvent, &Payload)> {
    let topic = |payload: &Payload| match payload {
        Payload::Manifest(said) => (payload.kind(), Some(said.body().role)),
        _ => (payload.kind(), None),
    };
    let mut newest: Vec<(&CustodyEvent, &Payload)> = Vec::new();
    for (event, payload) in readable(dossier) {
        if payload.envelope().is_some() && payload.kind() != StatementKind::Withdrawal {
            newest.retain(|(_, earlier)| topic(earlier) != topic(payload));
            newest.push((event, payload));
        }
    }
    newest
}

/// The events whose payloads are in the pack.
pub(crate) fn readable(dossier: &Dossier) -> impl Iterator<Item = (&CustodyEvent, &Payload)> {
    let events = dossier.custody.events.iter();
    events.filter_map(|event| Some((event, dossier.evidence.payloads.get(&event.index)?)))
}

/// The newest readable attestation or, if there is none, the first statement about the submission.
pub(crate) fn signature(dossier: &Dossier) -> Option<&CustodyEvent> {
    let own = Subject::Submission(dossier.index.subject.0).uri();
    let first = || dossier.custody.events.iter().find(|event| event.subject == own);
    attestations(dossier)
        .last()
        .map(|(event, _)| *event)
        .or_else(|| first().filter(|_| !is_lost(dossier)))
}

/// Whether a restore lost the contractor's statements, so that the chain begins with a status by the service.
pub(crate) fn is_lost(dossier: &Dossier) -> bool {
    let own = Subject::Submission(dossier.index.subject.0).uri();
    let first = dossier.custody.events.iter().find(|event| event.subject == own);
    let statement = first.and_then(|event| dossier.evidence.statements.get(&event.index));
    statement
        .is_some_and(|it| it.header().content_type == attestry_proof::cose::ContentType::Status)
}

/// How the attesting key entered the log, then each earlier key of its holder.
#[must_use]
pub fn attesting_keys(dossier: &Dossier) -> Vec<KeyChange> {
    let mut wanted = signature(dossier).map(|event| event.signed_by.key.clone());
    let mut chain = Vec::new();
    for change in dossier.evidence.key_history().changes.into_iter().rev() {
        if wanted.is_some() && change.key.map(|key| key.to_string()) == wanted {
            wanted = change.ended.or(change.replaces).map(|key| key.to_string());
            chain.push(change);
        }
    }
    chain
}

impl People {
    /// The name of a key's holder, or why there is none; `None` if this reader may not know.
    pub(crate) fn name(&self, key: &str) -> Option<&str> {
        Some(match self.holders.get(key)? {
            Holder::Named { name, .. } => name,
            Holder::Erased => "name erased",
            Holder::Unidentified => "no name on record",
        })
    }
}
