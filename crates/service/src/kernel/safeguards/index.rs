//! What requests need to know from the safeguards journal, because a restore or an erasure took it from the ledger.
//!
//! Each lookup first reads the records that any node has appended since the last one. So the index is never stale, and a
//! process parses each record only once. Only a cancelled attempt, which takes an outage, makes it start over.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use attestry_log::journal::Journal;
use attestry_proof::{
    cose::{ContentType, Subject},
    hash::Hash,
    key::Thumbprint,
    payload::Payload,
    size::LeafIndex,
};
use attestry_store::clearance::duplicates::TextBan;
use tokio::sync::{Mutex, MutexGuard};
use uuid::Uuid;

use super::record::{Banned, Safeguard, decode};
use crate::ServiceError;

#[derive(Default)]
pub(crate) struct JournalIndex(Mutex<JournalFacts>);

#[derive(Default)]
pub(crate) struct JournalFacts {
    /// Where the next read of the journal starts.
    position: u64,
    /// The leaf hashes of each key's revocations, except those that the log refused.
    revocations: HashMap<Thumbprint, BTreeSet<Hash>>,
    /// For each key that replaced another or was rotated to, that other key.
    predecessors: HashMap<Thumbprint, Thumbprint>,
    /// By the fingerprint of each banned file.
    submitters: HashMap<Hash, Submitters>,
    /// By case and submission, until the files are banned.
    erased_claims: BTreeMap<(Uuid, Uuid), Arc<ErasedClaim>>,
    /// By case and submission: the submissions that had a copy when it was claimed or erased.
    copies: HashMap<Uuid, HashMap<Uuid, BTreeSet<Uuid>>>,
}

/// What recognizes the content of a claim after another case has erased it.
#[derive(Clone)]
pub(crate) struct ErasedClaim {
    pub case: Uuid,
    pub submission: Uuid,
    /// The position of the other case's order.
    pub erasure: LeafIndex,
    /// Keyed fingerprints of the files.
    pub files: BTreeSet<Hash>,
    pub texts: Vec<TextBan>,
    /// The submissions that had a copy at the time of the erasure.
    pub copies: BTreeSet<Uuid>,
}

/// The keys that submitted a banned file.
#[derive(Clone, Default)]
pub(crate) struct Submitters {
    /// Those whose submission a case was about.
    pub originals: BTreeSet<Thumbprint>,
    /// Those that had submitted a copy by then.
    pub copies: BTreeSet<Thumbprint>,
    /// Those whose submission a case has erased since the ban was last lifted.
    pub erased: BTreeSet<Thumbprint>,
}

impl JournalIndex {
    /// Adds the journal's new records. After an error, the next call adds the same records again, which is harmless.
    pub(crate) async fn current(
        &self,
        journal: &dyn Journal,
    ) -> Result<MutexGuard<'_, JournalFacts>, ServiceError> {
        let mut facts = self.0.lock().await;
        let (mut records, mut next) = journal.safeguards_from(facts.position)?;
        if facts.position > 0 && !Safeguard::cancelled_by(&records).is_empty() {
            *facts = JournalFacts::default();
            (records, next) = journal.safeguards_from(0)?;
        }
        for record in Safeguard::in_force(records) {
            facts.add(record?)?;
        }
        facts.position = next;
        Ok(facts)
    }
}

impl JournalFacts {
    fn add(&mut self, record: Option<Safeguard>) -> Result<(), ServiceError> {
        match record {
            Some(Safeguard::Statement(record)) => {
                let statement = record.parse_entry()?;
                let header = statement.header();
                if header.content_type == ContentType::KeyRevoked
                    && let Subject::Key(key) = header.subject
                {
                    self.revocations.entry(key).or_default().insert(record.leaf.0);
                }
                if matches!(header.content_type, ContentType::KeyEnrolled | ContentType::KeyRotated)
                    && record.under.is_none()
                {
                    let (key, previous) = match Payload::parse(&decode(&record.payload)?, false) {
                        Ok(Payload::KeyEnrolled(it)) => {
                            (it.body().key.thumbprint, it.body().replaces)
                        }
                        Ok(Payload::KeyRotated(it)) => {
                            (it.body().key.thumbprint, Some(it.body().previous))
                        }
                        _ => return Ok(()),
                    };
                    self.predecessors.extend(previous.map(|previous| (key.0, previous.0)));
                }
            }
            Some(Safeguard::Refused(refused)) => {
                for leaves in self.revocations.values_mut() {
                    leaves.remove(&refused.leaf.0);
                }
            }
            Some(Safeguard::Banned(ban)) => {
                self.note_erased_claim(&ban);
                if !ban.copies.is_empty() {
                    let copies = self
                        .copies
                        .entry(ban.case.0)
                        .or_default()
                        .entry(ban.submission.0)
                        .or_default();
                    copies.extend(ban.copies.iter().map(|copy| copy.0));
                }
                let Banned { owner, claim, files, copy_owners, .. } = ban;
                for file in files {
                    let submitters = self.submitters.entry(file.0).or_default();
                    submitters.originals.extend(owner.map(|it| it.0));
                    submitters.copies.extend(copy_owners.iter().map(|it| it.0));
                    submitters.erased.extend(owner.filter(|_| claim.is_none()).map(|it| it.0));
                }
            }
            Some(Safeguard::Lifted(lifted)) => {
                self.submitters.entry(lifted.file.0).and_modify(|it| it.erased.clear());
            }
            _ => {}
        }
        Ok(())
    }

    fn note_erased_claim(&mut self, ban: &Banned) {
        let (case, submission) = (ban.case.0, ban.submission.0);
        if ban.claim.is_none() {
            self.erased_claims.remove(&(case, submission));
        }
        let Some(erasure) = ban.erasure.map(LeafIndex) else { return };
        let known = self.erased_claims.entry((case, submission)).or_insert_with(|| {
            let (files, texts, copies) = Default::default();
            Arc::new(ErasedClaim { case, submission, erasure, files, texts, copies })
        });
        let known = Arc::make_mut(known);
        known.files.extend(ban.files.iter().map(|file| file.0));
        known.copies.extend(ban.copies.iter().map(|copy| copy.0));
        for (file, marks) in &ban.texts {
            let text = TextBan { fingerprint: file.0, submission, marks: marks.clone() };
            if !known.texts.contains(&text) {
                known.texts.push(text);
            }
        }
    }

    /// The claims whose content another case has erased, and that have banned nothing yet. Some may have failed.
    pub(crate) fn erased_claims(&self) -> Vec<Arc<ErasedClaim>> {
        self.erased_claims.values().cloned().collect()
    }

    /// For each submission of a case, those that had a copy when it was claimed or erased.
    pub(crate) fn copies_in(&self, case: Uuid) -> HashMap<Uuid, BTreeSet<Uuid>> {
        self.copies.get(&case).cloned().unwrap_or_default()
    }

    /// Whether the journal has a revocation of this key, which a restore may have been unable to log again.
    pub(crate) fn is_revoked(&self, key: Thumbprint) -> bool {
        self.revocations.get(&key).is_some_and(|leaves| !leaves.is_empty())
    }

    /// The keys that a key's holder had before it, newest first.
    pub(crate) fn predecessors_of(&self, key: Thumbprint) -> Vec<Thumbprint> {
        let earlier = |key: &Thumbprint| self.predecessors.get(key).copied();
        std::iter::successors(earlier(&key), earlier).take(self.predecessors.len()).collect()
    }

    pub(crate) fn submitters_of(&self, fingerprint: Hash) -> Submitters {
        self.submitters.get(&fingerprint).cloned().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use std::{
        path::Path,
        sync::atomic::{AtomicUsize, Ordering},
    };

    use attestry_log::journal::{GAP, JournalError, JournalRecord};
    use attestry_proof::{
        cose::{Header, UnsignedStatement, statement::Algorithm},
        key::SIGNATURE_BYTES,
        payload::fields::{Digest, KeyId, SubmissionId},
    };
    use base64::{Engine as _, engine::general_purpose::STANDARD};

    use super::*;
    use crate::kernel::safeguards::record::{Cancelled, Refused, Statement};

    const FILE: Hash = Hash([9; 32]);

    /// A journal in memory that counts the records that it hands out.
    #[derive(Default)]
    struct Counting {
        stored: std::sync::Mutex<Vec<Vec<u8>>>,
        records_read: AtomicUsize,
    }

    impl Journal for Counting {
        fn records(&self) -> Result<Vec<JournalRecord>, JournalError> {
            Ok(Vec::new())
        }

        fn append(&self, _: &[JournalRecord]) -> Result<(), JournalError> {
            Ok(())
        }

        fn is_replaying(&self) -> bool {
            false
        }

        fn note_replaying(&self, _: bool) -> Result<(), JournalError> {
            Ok(())
        }

        fn path(&self) -> &Path {
            Path::new("memory")
        }

        fn append_safeguards(&self, records: &[Vec<u8>]) -> Result<(), JournalError> {
            self.stored.lock().unwrap().extend_from_slice(records);
            Ok(())
        }

        fn safeguards_from(&self, position: u64) -> Result<(Vec<Vec<u8>>, u64), JournalError> {
            let stored = self.stored.lock().unwrap();
            let new = stored[position as usize..].to_vec();
            self.records_read.fetch_add(new.len(), Ordering::SeqCst);
            Ok((new, stored.len() as u64))
        }
    }

    fn key(byte: u8) -> Thumbprint {
        Thumbprint(Hash([byte; 32]))
    }

    fn ban(owner: Thumbprint) -> Safeguard {
        let id = SubmissionId(uuid::Uuid::nil());
        Safeguard::Banned(Banned {
            case: id,
            submission: id,
            owner: Some(KeyId(owner)),
            claim: None,
            files: vec![Digest(FILE)],
            texts: Vec::new(),
            copies: Vec::new(),
            copy_owners: Vec::new(),
            erasure: None,
        })
    }

    /// The record of a statement about a key, with `leaf` as each byte of its leaf hash.
    fn statement(content_type: ContentType, about: Thumbprint, leaf: u8) -> Safeguard {
        let header = Header {
            algorithm: Algorithm::EdDsa,
            issuer: key(0),
            subject: Subject::Key(about),
            audience: "log.example/first".to_owned(),
            issued_at: 1_700_000_000,
            content_type,
        };
        let signed = UnsignedStatement::new(header, FILE).unwrap().attach([1; SIGNATURE_BYTES]);
        Safeguard::Statement(Statement {
            leaf: Digest(Hash([leaf; 32])),
            entry: STANDARD.encode(signed.entry_bytes()),
            payload: String::new(),
            under: None,
        })
    }

    #[tokio::test]
    async fn cancelling_an_attempt_leaves_a_concurrent_retry_in_force() {
        let (journal, index) = (Counting::default(), JournalIndex::default());
        let revocation = [statement(ContentType::KeyRevoked, key(1), 1)];
        for attempt in [1, 2] {
            Safeguard::append_attempt(&journal, attempt, &revocation).unwrap();
        }
        for (cancels, is_revoked) in [(3, true), (1, true), (2, false)] {
            Safeguard::append_to(&journal, &[Safeguard::Cancelled(Cancelled { cancels })]).unwrap();
            assert_eq!(index.current(&journal).await.unwrap().is_revoked(key(1)), is_revoked);
        }
    }

    #[tokio::test]
    async fn repeated_lookups_read_each_record_once() {
        let journal = Counting::default();
        let index = JournalIndex::default();
        let append = |record: Safeguard| Safeguard::append_to(&journal, &[record]).unwrap();
        append(ban(key(1)));
        journal.append_safeguards(&[GAP.to_vec()]).unwrap();
        append(statement(ContentType::KeyRevoked, key(1), 1));
        append(statement(ContentType::KeyEnrolled, key(2), 2));
        for _ in 0..10 {
            let facts = index.current(&journal).await.unwrap();
            assert!(facts.is_revoked(key(1)) && !facts.is_revoked(key(2)));
            assert_eq!(facts.submitters_of(FILE).originals, BTreeSet::from([key(1)]));
            assert!(facts.submitters_of(Hash([8; 32])).originals.is_empty());
        }
        assert_eq!(journal.records_read.load(Ordering::SeqCst), 4);

        // The index learns of these only from the journal, as it does of another node's records.
        append(ban(key(2)));
        append(Safeguard::Refused(Refused { leaf: Digest(Hash([1; 32])) }));
        let facts = index.current(&journal).await.unwrap();
        assert!(!facts.is_revoked(key(1)));
        assert_eq!(facts.submitters_of(FILE).originals, BTreeSet::from([key(1), key(2)]));
        assert_eq!(journal.records_read.load(Ordering::SeqCst), 6);
    }
}
