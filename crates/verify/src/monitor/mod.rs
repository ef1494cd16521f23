//! Monitoring a log: every signature, and whether each key was entitled when it signed.
//!
//! The caller fetches; nothing here opens a socket. A member sees only the headers of encrypted statements, so those are
//! judged by signer and subject. What was found counts only once the entries have led to a trusted checkpoint.

pub mod conflict;
mod finding;
mod members;

use std::collections::{BTreeMap, HashMap};
use std::num::NonZeroUsize;

use attestry_proof::cose::{SignedStatement, Subject};
use attestry_proof::hash::Hash;
use attestry_proof::key::{PublicKey, Thumbprint};
use attestry_proof::payload::Payload;
use attestry_proof::payload::fields::KeyBytes;
use attestry_proof::payload::governance::is_officer;
use attestry_proof::payload::key_event::MemberRole;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub use self::finding::{Finding, Findings, Kind, Severity};
use self::members::Members;
use crate::follow::Follower;
use crate::pool;

/// What a monitor knows of a log's keys and submissions.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Monitor {
    /// Every key that a genesis entry gave the service.
    service_keys: Vec<KeyBytes>,
    members: Members,
    /// For each submission that a contractor began: where their first key was enrolled.
    owners: BTreeMap<Uuid, u64>,
    /// The owner's last entry about a cleared submission, until a status follows it.
    unanswered: BTreeMap<Uuid, u64>,
}

impl Monitor {
    /// Judges consecutive entries from position `first` on. `payloads` has the public ones by digest, and `known` has
    /// already taken the entries.
    pub fn examine(
        &mut self,
        first: u64,
        entries: &[SignedStatement],
        payloads: &HashMap<Hash, Vec<u8>>,
        known: &Follower,
        findings: &mut Findings,
    ) {
        let mut signed: Vec<(u64, &SignedStatement, PublicKey)> = Vec::with_capacity(entries.len());
        for (index, statement) in (first..).zip(entries) {
            let header = statement.header();
            if !known.admits(&header.audience) {
                findings.problem(index, Kind::NotEntitled, "it is addressed to another log".into());
            }
            let key = if header.content_type.is_sealed() {
                self.encrypted(index, statement, findings)
            } else {
                let payload = payloads.get(&statement.payload_digest()).map(Vec::as_slice);
                self.public(index, statement, payload.unwrap_or_default(), known, findings)
            };
            signed.extend(key.map(|key| (index, statement, key)));
        }
        let jobs = std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
        let valid = pool::map(jobs, &signed, |(_, statement, key)| statement.verify(key).is_ok());
        for ((index, _, key), _) in signed.iter().zip(valid).filter(|(_, is_valid)| !is_valid) {
            let text = format!("its signature is not that of key {}", key.thumbprint());
            findings.problem(*index, Kind::BadSignature, text);
        }
        self.unanswered.retain(|id, index| {
            known.words().get(id).is_some_and(|status| status.allows(None) && status.index < *index)
        });
    }

    /// Whether a contractor has signed something about cleared work, and no status has followed yet.
    #[must_use]
    pub fn awaits_status(&self) -> bool {
        !self.unanswered.is_empty()
    }

    /// Reports each such entry, once.
    pub fn report_unanswered(&mut self, findings: &mut Findings) {
        for (submission, index) in std::mem::take(&mut self.unanswered) {
            let text = format!(
                "the contractor signed a statement about submission {submission} after its clearance, and no status \
                 followed; it may be a withdrawal that the service has not published"
            );
            findings.add(Severity::Warning, index, Kind::StatusMissing, text);
        }
    }

    /// How many keys were ever enrolled, and the programs under dual control.
    #[must_use]
    pub fn summary(&self) -> (usize, Vec<&str>) {
        self.members.summary()
    }

    fn service_key(&self, issuer: Thumbprint) -> Option<PublicKey> {
        self.service_keys.iter().map(|key| key.0).find(|key| key.thumbprint() == issuer)
    }

    /// Returns the key that must have signed it.
    fn public(
        &mut self,
        index: u64,
        statement: &SignedStatement,
        bytes: &[u8],
        known: &Follower,
        findings: &mut Findings,
    ) -> Option<PublicKey> {
        let header = statement.header();
        let payload = Payload::read(bytes, false).and_then(|it| it.check(header).map(|()| it));
        let payload = match payload {
            Ok(payload) if Hash::of(bytes) == statement.payload_digest() => payload,
            Err(error) if error.is_unknown() && Hash::of(bytes) == statement.payload_digest() => {
                let text = format!("this entry was not checked: {}", error.to_reader());
                findings.problem(index, Kind::UnknownFormat, text);
                return self.service_key(header.issuer);
            }
            invalid => {
                let cause = invalid
                    .err()
                    .filter(|it| !it.is_unknown())
                    .map_or("it is not the signed one".to_owned(), |it| it.to_reader());
                let text = format!(
                    "the payload of this {} entry is invalid: {cause}",
                    header.content_type.as_str()
                );
                findings.problem(index, Kind::InvalidPayload, text);
                return self.service_key(header.issuer);
            }
        };
        if let Payload::Genesis(genesis) = &payload {
            let is_followed = |it: &_| known.lineage().successions().contains(it);
            match genesis.succeeds() {
                None if index == 0 => {}
                Some(succession) if succession.size == index && is_followed(succession) => {
                    findings.add(
                        Severity::Warning,
                        index,
                        Kind::Succession,
                        succession.to_string(),
                    );
                }
                _ => {
                    findings.problem(
                        index,
                        Kind::NotEntitled,
                        "it introduces keys of the log out of place".into(),
                    );
                    return None;
                }
            }
            let key = genesis.body().service_key.public_key;
            if !self.service_keys.contains(&key) {
                self.service_keys.push(key);
            }
        }
        let Some(key) = self.service_key(header.issuer) else {
            let text = format!(
                "only the service may sign a {} entry, but key {} did",
                payload.kind(),
                header.issuer
            );
            findings.problem(index, Kind::NotEntitled, text);
            return None;
        };
        self.members.apply(index, &payload, known, findings);
        Some(key)
    }

    /// Returns the key that must have signed it.
    fn encrypted(
        &mut self,
        index: u64,
        statement: &SignedStatement,
        findings: &mut Findings,
    ) -> Option<PublicKey> {
        let (issuer, subject) = (statement.header().issuer, statement.header().subject);
        if let Some(key) = self.service_key(issuer) {
            if let Subject::Submission(id) = subject {
                self.owners.entry(id).or_insert(NO_OWNER);
            }
            return Some(key);
        }
        let Some(signer) = self.members.get(issuer) else {
            findings.problem(
                index,
                Kind::NotEntitled,
                format!("key {issuer} signed it, but was never enrolled"),
            );
            return None;
        };
        let (key, holder, is_contractor) =
            (signer.key.0, signer.holder, signer.roles == [MemberRole::Contractor]);
        let mut fault = signer.ended.map(|end| format!("had ended at entry {end}"));
        match subject {
            Subject::Key(lost) => {
                let target = self
                    .members
                    .get(lost)
                    .filter(|it| it.program == signer.program && it.holder != holder);
                if target.is_none() || !is_officer(&signer.roles) {
                    fault = Some(format!("may not approve the replacement of key {lost}"));
                } else if fault.is_none() {
                    self.members.note_approval(lost, holder);
                }
            }
            Subject::Submission(id) => {
                let owner =
                    *self.owners.entry(id).or_insert(if is_contractor { holder } else { NO_OWNER });
                if owner == holder {
                    self.unanswered.insert(id, index);
                } else if let Some(owner) = self.members.enrolled_at(owner)
                    && !(signer
                        .roles
                        .iter()
                        .any(|role| matches!(role, MemberRole::Reviewer | MemberRole::Legal))
                        && signer.program == owner.program)
                {
                    fault = Some(format!(
                        "is not the owner of submission {id}, or a reviewer or legal officer of its program"
                    ));
                }
            }
        }
        if let Some(fault) = fault {
            findings.problem(
                index,
                Kind::NotEntitled,
                format!("key {issuer} signed it, but {fault}"),
            );
        }
        Some(key)
    }
}

/// The owner of a hold, a case or a release, and of work whose first signer has several roles. Entry 0 enrolls no one.
const NO_OWNER: u64 = 0;
