//! The records of the safeguards journal. Their JSON is a stored format, so names and the order of fields never change.

use std::collections::BTreeSet;

use attestry_log::journal::{GAP, Journal, JournalError};
use attestry_proof::{
    cose::SignedStatement,
    hash::Hash,
    payload::{
        fields::{Digest, KeyId, MatterId, SubmissionId},
        succession::Succession,
    },
    record::AccessChange,
};
use attestry_store::{
    identity::accounts::WrappedKeyRecord, notifications::webhooks::WebhookRecord,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};

use crate::ServiceError;

/// One record of the journal. `recovery::journal::Sorted` assigns each kind to the code that replays it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub(crate) enum Safeguard {
    Started(Started),
    Statement(Statement),
    Quarantine(Quarantine),
    Released(Released),
    Banned(Banned),
    Erasing(Erasing),
    Withdrawn(Withdrawn),
    Lifted(Lifted),
    Organizations(Organizations),
    Access(Access),
    Setting(Setting),
    Retired(Retired),
    Refused(Refused),
    Cancelled(Cancelled),
    Restored(Restored),
}

/// A service started at this head, so the journal has everything after it. `first` is the leaf hash of entry 0.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Started {
    pub first: Digest,
    pub size: u64,
    pub root: Digest,
    /// The log's successions with new keys, oldest first. Every start repeats them, so a journal also learns of those
    /// that an earlier release logged.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_changes: Vec<Succession>,
}

/// An entry and its payload, in base64. The payload is encrypted under the key of `under`, or is public.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Statement {
    pub leaf: Digest,
    pub entry: String,
    pub payload: String,
    pub under: Option<SubmissionId>,
}

/// Submissions that a case quarantines from this entry on; none if the entry ends the quarantine. An entry
/// that amends a submission or reverses its acceptance has that submission as its case: losing it suspends the work too.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Quarantine {
    pub leaf: Digest,
    pub issued_at: i64,
    pub case: MatterId,
    pub submissions: Vec<SubmissionId>,
}

/// Some members of a release, by owner, written before its first download. `stated` and `payload` are the leaf hash and
/// the base64 payload of the release's statement.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Released {
    pub release: SubmissionId,
    pub stated: Digest,
    pub payload: String,
    pub members: Vec<(KeyId, Vec<SubmissionId>)>,
}

/// A case is about to erase files of a submission, or a claim on the ground `claim` quarantines them. `files` are keyed fingerprints,
/// `texts` recognize edited copies, and `copies` are the submissions that had a copy at the time.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Banned {
    pub case: MatterId,
    pub submission: SubmissionId,
    pub owner: Option<KeyId>,
    pub claim: Option<String>,
    pub files: Vec<Digest>,
    pub texts: Vec<(Digest, Vec<i64>)>,
    pub copies: Vec<SubmissionId>,
    /// The keys that submitted the copies, which a restore may lose.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub copy_owners: Vec<KeyId>,
    /// For a claim: the position of another case's order that erases the files before the claim has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub erasure: Option<u64>,
}

/// The entry `order` erases files of a submission that recipients have. `files` are their digests, in base64, encrypted
/// under the submission's key.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Erasing {
    pub order: Digest,
    pub submission: SubmissionId,
    pub files: String,
}

/// The entry withdraws the whole submission. This is readable even if a restore loses the key of the entry's payload.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Withdrawn {
    pub leaf: Digest,
    pub submission: SubmissionId,
}

/// An officer lifted the ban on the file with this fingerprint.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Lifted {
    pub file: Digest,
}

/// A change to organizations. `changes` is its JSON in base64, encrypted under the key of the bans and bound to `nonce`.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Organizations {
    pub nonce: Digest,
    pub changes: String,
}

/// A key was suspended or reinstated, or a program's sign-in requirement changed.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Access {
    pub change: AccessChange,
}

/// An administrator is about to change a program's setting. No entry records that, so even a backup that has every entry may
/// lack it.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Setting {
    pub program: String,
    pub rule: Rule,
    pub is_on: bool,
}

/// A restriction that a program can turn on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Rule {
    OriginalsForbidden,
    DecisionsRequired,
    ApprovalRequired,
}

/// A member is about to remove or replace a passkey, a passphrase or a webhook. No entry records that either.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Retired {
    /// Identifies the stored version that ends.
    pub version: Digest,
}

impl Retired {
    pub(crate) const fn record(version: Hash) -> Safeguard {
        Safeguard::Retired(Self { version: Digest(version) })
    }

    /// A passkey's record is sealed again when the service learns its public key, so its ciphertext is left out.
    pub(crate) fn version_of_wrapped_key(record: &WrappedKeyRecord) -> Hash {
        let sealed: &[u8] = if record.is_passkey { &[] } else { &record.sealed };
        let created_at = record.created_at.to_be_bytes();
        Hash::of_parts(&[b"attestry/retired-key/v1", record.id.as_bytes(), &created_at, sealed])
    }

    pub(crate) fn version_of_webhook(record: &WebhookRecord) -> Hash {
        Hash::of_parts(&[b"attestry/retired-webhook/v1", &record.sealed])
    }
}

/// The log refused the entry with this leaf hash, which cancels the earlier records about it.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Refused {
    pub leaf: Digest,
}

/// The change whose records have this `attempt` failed, so they count for nothing.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Cancelled {
    pub cancels: u64,
}

/// A record, and the attempt that wrote it.
#[derive(Serialize)]
struct Attempted<'a> {
    #[serde(flatten)]
    record: &'a Safeguard,
    attempt: u64,
}

#[derive(Deserialize)]
struct AttemptOf {
    attempt: Option<u64>,
}

/// A restore applied all earlier records, and the log continued from this head under this origin.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Restored {
    pub origin: String,
    pub size: u64,
    pub root: Digest,
}

impl Safeguard {
    pub(crate) fn append_to(journal: &dyn Journal, records: &[Self]) -> Result<(), JournalError> {
        append(journal, records.iter())
    }

    /// Appends records that a [`Cancelled`] can name.
    pub(super) fn append_attempt(
        journal: &dyn Journal,
        attempt: u64,
        records: &[Self],
    ) -> Result<(), JournalError> {
        append(journal, records.iter().map(|record| Attempted { record, attempt }))
    }

    /// The attempts that these records cancel.
    pub(super) fn cancelled_by(stored: &[Vec<u8>]) -> BTreeSet<u64> {
        let own = stored.iter().filter(|bytes| bytes.starts_with(br#"{"type":"cancelled""#));
        own.filter_map(|bytes| Some(serde_json::from_slice::<Cancelled>(bytes).ok()?.cancels))
            .collect()
    }

    /// Parses the records that were not cancelled. `None` stands for a gap.
    pub(crate) fn in_force(
        stored: Vec<Vec<u8>>,
    ) -> impl Iterator<Item = Result<Option<Self>, ServiceError>> {
        let cancelled = Self::cancelled_by(&stored);
        let is_in_force = move |bytes: &Vec<u8>| {
            let attempt = || serde_json::from_slice::<AttemptOf>(bytes).ok()?.attempt;
            cancelled.is_empty() || attempt().is_none_or(|it| !cancelled.contains(&it))
        };
        stored.into_iter().filter(is_in_force).map(|bytes| Self::parse(&bytes))
    }

    /// Returns `None` for the marker of a gap.
    fn parse(bytes: &[u8]) -> Result<Option<Self>, ServiceError> {
        if bytes == GAP {
            return Ok(None);
        }
        serde_json::from_slice::<Self>(bytes).map(Some).map_err(|error| {
            malformed(format!("{error}; use the version of Attestry that wrote it"))
        })
    }
}

fn append(
    journal: &dyn Journal,
    records: impl Iterator<Item = impl Serialize>,
) -> Result<(), JournalError> {
    // Serializing fails only for maps with keys that are not strings.
    let encoded = Vec::from_iter(records.map(|it| serde_json::to_vec(&it).unwrap_or_default()));
    if encoded.is_empty() { Ok(()) } else { journal.append_safeguards(&encoded) }
}

impl Statement {
    pub(crate) fn parse_entry(&self) -> Result<SignedStatement, ServiceError> {
        Ok(SignedStatement::parse_entry(&decode(&self.entry)?)?)
    }
}

/// Decodes a field that is stored as base64.
pub(crate) fn decode(text: &str) -> Result<Vec<u8>, ServiceError> {
    STANDARD.decode(text).map_err(malformed)
}

pub(crate) fn malformed(reason: impl ToString) -> ServiceError {
    ServiceError::Malformed { what: "journal of safeguards", reason: reason.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One record of each kind, as released versions store it. `HASH`, `KEY` and `ID` stand for the long values below.
    const STORED: [&str; 15] = [
        r#"{"type":"started","first":"HASH","size":7,"root":"HASH"}"#,
        r#"{"type":"statement","leaf":"HASH","entry":"AQ==","payload":"Ag==","under":null}"#,
        r#"{"type":"quarantine","leaf":"HASH","issued_at":5,"case":"ID","submissions":["ID"]}"#,
        r#"{"type":"released","release":"ID","stated":"HASH","payload":"AQ==","members":[["KEY",["ID"]]]}"#,
        r#"{"type":"banned","case":"ID","submission":"ID","owner":"KEY","claim":null,"files":["HASH"],"texts":[["HASH",[-1,2]]],"copies":["ID"]}"#,
        r#"{"type":"erasing","order":"HASH","submission":"ID","files":"AQ=="}"#,
        r#"{"type":"withdrawn","leaf":"HASH","submission":"ID"}"#,
        r#"{"type":"lifted","file":"HASH"}"#,
        r#"{"type":"organizations","nonce":"HASH","changes":"AQ=="}"#,
        r#"{"type":"access","change":{"key-suspended":{"key":"KEY","missing_roles":["legal"]}}}"#,
        r#"{"type":"setting","program":"pilot","rule":"originals-forbidden","is_on":true}"#,
        r#"{"type":"retired","version":"HASH"}"#,
        r#"{"type":"refused","leaf":"HASH"}"#,
        r#"{"type":"cancelled","cancels":7}"#,
        r#"{"type":"restored","origin":"log.example/second","size":7,"root":"HASH"}"#,
    ];

    #[test]
    fn each_kind_keeps_its_stored_json() {
        for stored in STORED {
            let stored = stored
                .replace("HASH", &"ab".repeat(32))
                .replace("KEY", &"A".repeat(43))
                .replace("ID", "3f2b8c1e-5d4a-4c6b-9e7f-0a1b2c3d4e5f");
            let record = Safeguard::parse(stored.as_bytes()).unwrap().unwrap();
            assert_eq!(serde_json::to_string(&record).unwrap(), stored);
            let attempted = serde_json::to_vec(&Attempted { record: &record, attempt: 3 }).unwrap();
            assert_eq!(
                attempted,
                format!(r#"{},"attempt":3}}"#, &stored[..stored.len() - 1]).as_bytes()
            );
            let record = Safeguard::parse(&attempted).unwrap().unwrap();
            assert_eq!(serde_json::to_string(&record).unwrap(), stored);
        }
    }

    #[test]
    fn a_gap_is_no_record_and_an_unknown_kind_is_refused() {
        assert!(Safeguard::parse(GAP).unwrap().is_none());
        assert!(Safeguard::parse(br#"{"type":"newer"}"#).is_err());
    }
}
