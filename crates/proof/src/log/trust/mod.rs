//! Trust policies: which logs are believed, and how many witnesses must have seen a checkpoint
//! (C2SP tlog-policy).
//!
//! A policy judges checkpoints, nothing else. Names of witnesses and groups are octets that mean
//! something in the policy only. Logs sign with Ed25519 notes (type 0x01), witnesses with Ed25519
//! cosignatures (type 0x04) or ML-DSA-44 cosignatures (type 0x06). Other types are refused when the policy is read.

mod error;
mod evaluate;
mod parse;
mod saved;

use std::fmt;

pub use error::{LineError, PolicyError, TrustError};
pub use evaluate::{Cosigner, QuorumMet, TrustedCheckpoint};

use crate::log::note::VerifierKey;
use crate::payload::succession::{Lineage, Succession};

/// Begins the comment line that holds a succession as JSON, so that other programs still read the file.
const SUCCESSION_COMMENT: &[u8] = b"#attestry-succession";

/// Largest policy file.
pub const MAX_POLICY_BYTES: usize = 256 * 1024;

/// Most logs, most witnesses and most groups of one policy; the specification asks for 32 of each.
pub const MAX_POLICY_ITEMS: usize = 256;

/// Name of a witness or a group: octets without white space, compared as they are.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PolicyName(Vec<u8>);

impl PolicyName {
    /// The octets.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }
}

/// As UTF-8; octets that are not become replacement characters.
impl fmt::Display for PolicyName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from_utf8_lossy(&self.0))
    }
}

impl fmt::Debug for PolicyName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PolicyName({self})")
    }
}

/// A log the policy believes, named by its origin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustedLog {
    key: VerifierKey,
    url: Option<Vec<u8>>,
}

impl TrustedLog {
    /// The log's note key; its name is the origin.
    #[must_use]
    pub const fn key(&self) -> &VerifierKey {
        &self.key
    }

    /// Where the log is, in octets the policy does not interpret.
    #[must_use]
    pub fn url(&self) -> Option<&[u8]> {
        self.url.as_deref()
    }
}

/// A witness the policy knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    name: PolicyName,
    key: VerifierKey,
    url: Option<Vec<u8>>,
}

impl Witness {
    /// Name within the policy.
    #[must_use]
    pub const fn name(&self) -> &PolicyName {
        &self.name
    }

    /// The witness's cosignature key.
    #[must_use]
    pub const fn key(&self) -> &VerifierKey {
        &self.key
    }

    /// Where the witness is, in octets the policy does not interpret.
    #[must_use]
    pub fn url(&self) -> Option<&[u8]> {
        self.url.as_deref()
    }
}

/// What a group or the quorum refers to: a place in one of the policy's lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Member {
    Witness(usize),
    Group(usize),
}

/// At least `threshold` of the members; groups among them come earlier in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Group {
    name: PolicyName,
    threshold: usize,
    members: Vec<Member>,
}

/// A policy whose every rule has been checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustPolicy {
    logs: Vec<TrustedLog>,
    witnesses: Vec<Witness>,
    groups: Vec<Group>,
    quorum: Option<Member>,
    lineage: Lineage,
}

impl TrustPolicy {
    /// A policy that believes one log and asks for no witness.
    ///
    /// # Errors
    /// [`PolicyError::Url`] if the URL is empty, has white space or control characters;
    /// [`PolicyError::Line`] if the key is not a log's or its name cannot stand in a policy.
    pub fn of_log(key: &VerifierKey, url: Option<&str>) -> Result<Self, PolicyError> {
        if url.is_some_and(|url| url.is_empty() || !url.bytes().all(|octet| octet > b' ')) {
            return Err(PolicyError::Url);
        }
        Self::parse(format!("log {key} {}\nquorum none\n", url.unwrap_or_default()).as_bytes())
    }

    /// The logs it believes.
    #[must_use]
    pub fn logs(&self) -> &[TrustedLog] {
        &self.logs
    }

    /// This policy's logs with the witnesses, groups and quorum of another.
    #[must_use]
    pub fn with_witnesses_of(self, other: Self) -> Self {
        Self { logs: self.logs, lineage: self.lineage, ..other }
    }

    /// Its witnesses, whether the quorum needs them or not.
    #[must_use]
    pub fn witnesses(&self) -> &[Witness] {
        &self.witnesses
    }

    /// Whether any witness has to have cosigned.
    #[must_use]
    pub const fn asks_for_witnesses(&self) -> bool {
        self.quorum.is_some()
    }

    /// The policy in a plain form, which [`TrustPolicy::parse`] reads back to an equal one;
    /// comments and the order between logs and witnesses are gone.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        let mut line = |words: &[&[u8]]| {
            bytes.extend_from_slice(&words.join(&b' '));
            bytes.push(b'\n');
        };
        for log in &self.logs {
            let key = log.key.to_string();
            let words = [b"log", key.as_bytes()].into_iter().chain(log.url.as_deref());
            line(&words.collect::<Vec<_>>());
        }
        for witness in &self.witnesses {
            let (name, key) = (witness.name.as_bytes(), witness.key.to_string());
            let words = [b"witness", name, key.as_bytes()].into_iter();
            line(&words.chain(witness.url.as_deref()).collect::<Vec<_>>());
        }
        for group in &self.groups {
            let threshold = group.threshold.to_string();
            let words = [b"group", group.name.as_bytes(), threshold.as_bytes()].into_iter();
            let members = group.members.iter().map(|member| self.name_of(*member).as_bytes());
            line(&words.chain(members).collect::<Vec<_>>());
        }
        line(&[b"quorum", self.quorum.map_or(b"none", |member| self.name_of(member).as_bytes())]);
        for succession in self.lineage.successions() {
            bytes.extend(Self::succession_line(succession));
        }
        bytes
    }

    /// The line that makes a policy file follow a succession.
    #[must_use]
    pub fn succession_line(succession: &Succession) -> Vec<u8> {
        // Serializing fails only for maps with keys that are not strings.
        let json = serde_json::to_vec(succession).unwrap_or_default();
        [SUCCESSION_COMMENT, b" ", &json, b"\n"].concat()
    }

    /// Also trusts the origins that these successions connect to a trusted log, in either direction. A succession with
    /// new keys is followed only back from the new key, and no succession is followed forward on a replaced key's word.
    /// Other successions are ignored.
    #[must_use]
    pub fn following(mut self, successions: &[Succession]) -> Self {
        let mut left: Vec<(&Succession, Lineage)> =
            successions.iter().map(|it| (it, Lineage::from_iter([it.clone()]))).collect();
        while let Some(place) = left.iter().position(|(succession, alone)| {
            let mut known =
                alone.keys().iter().filter(|key| self.log_keys().any(|known| known == *key));
            known.any(|key| {
                let is_current = succession.new_keys().is_none()
                    && self.lineage.retired_at(key.public_key()).is_none();
                is_current || key.to_string() == succession.successor
            })
        }) {
            self.lineage.add(left.swap_remove(place).0.clone());
        }
        self
    }

    /// The successions that it follows.
    #[must_use]
    pub const fn lineage(&self) -> &Lineage {
        &self.lineage
    }

    /// The keys of the listed logs, then those of their successors and predecessors.
    pub fn log_keys(&self) -> impl Iterator<Item = &VerifierKey> {
        let listed = self.logs.iter().map(TrustedLog::key);
        let is_listed = |key: &&VerifierKey| self.logs.iter().any(|log| log.key == **key);
        listed.chain(self.lineage.keys().iter().filter(move |key| !is_listed(key)))
    }

    fn name_of(&self, member: Member) -> &PolicyName {
        match member {
            Member::Witness(place) => &self.witnesses[place].name,
            Member::Group(place) => &self.groups[place].name,
        }
    }
}
