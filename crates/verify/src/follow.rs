//! Following a log from one checkpoint to the next: every entry in between is read, so whoever serves the
//! log cannot leave out a word that it logged.
//!
//! Whoever calls fetches; nothing here opens a socket. What was learnt counts only once [`Follower::settle`]
//! found the root of a trusted checkpoint.

#[doc(hidden)]
pub mod export;
mod lost;
mod records;
mod subjects;
mod word;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{self, BufReader, BufWriter, Write as _};

use attestry_proof::cose::{ContentType, Header, SignedStatement, StatementError, Subject};
use attestry_proof::hash::{Hash, leaf_hash};
use attestry_proof::key::PublicKey;
use attestry_proof::log::edge::Edge;
use attestry_proof::log::tile::EntryBundleId;
use attestry_proof::log::trust::{TrustError, TrustPolicy, TrustedCheckpoint};
use attestry_proof::payload::Payload;
use attestry_proof::payload::fields::{Digest, KeyBytes, KeyId};
use attestry_proof::payload::recall::{Disposition, Recall};
use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::succession::{Lineage, Succession};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::size::{LeafIndex, TreeSize};
use serde::de::{DeserializeOwned, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

#[doc(hidden)]
pub use self::lost::RetainedStatus;
pub(crate) use self::subjects::Listed;
use self::subjects::Subjects;
pub use self::word::Word;

/// Entries of a full bundle.
const BUNDLE_ENTRIES: u64 = 256;

/// Precedes the time of the last sync, after the checkpoint. Earlier versions refuse a state file with a new member, but pass over
/// this line as the signature of an unknown key.
const CURRENT_AT: &str = "\u{2014} attestry/current-at ";
/// Published statements that say something which is kept.
const HEARD: [ContentType; 4] =
    [ContentType::Genesis, ContentType::Status, ContentType::KeyRotated, ContentType::KeyRevoked];

/// Why a log is not followed any further.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FollowError {
    /// What was kept is damaged.
    #[error("the state file is damaged; delete it and start again")]
    State,
    /// What was kept cannot be read now.
    #[error("{reason}")]
    Unreadable {
        /// What the system says.
        reason: String,
    },
    /// What was kept is about another log.
    #[error("the state file is for the log {found:?}, but the checkpoint is from {required:?}")]
    OtherLog {
        /// The log that was followed.
        found: String,
        /// The log that the checkpoint is of.
        required: String,
    },
    /// The log is shorter than it was.
    #[error(
        "the log has {found} entries, but had {required}: it was truncated, or this is an old \
         copy of it"
    )]
    Shorter {
        /// Its size now.
        found: TreeSize,
        /// Its size before.
        required: TreeSize,
    },
    /// The entries do not give the root of the checkpoint.
    #[error(
        "the entries served do not connect the saved state to the checkpoint at size {size}: \
         some were changed or omitted, or there are two histories"
    )]
    OtherRoot {
        /// The size of the checkpoint.
        size: TreeSize,
    },
    /// What was kept was not held against a checkpoint yet.
    #[error("the state file has no checkpoint; run `attestry sync` again")]
    NotSettled,
    /// The checkpoint that was kept does not meet the policy.
    #[error("the checkpoint in the state file: {0}")]
    NotTrusted(#[from] TrustError),
    /// An entry is none.
    #[error("entry {index} is not a statement")]
    Entry {
        /// Its position.
        index: LeafIndex,
    },
    /// A published statement is not the service's, or its payload is another.
    #[error("entry {index} was not published by the log's service")]
    Payload {
        /// Its position.
        index: LeafIndex,
    },
}

/// A published statement whose payload is still to be fetched.
#[derive(Clone, Debug)]
pub struct Published {
    /// Its position.
    pub index: LeafIndex,
    statement: SignedStatement,
}

impl Published {
    /// SHA-256 of the payload.
    #[must_use]
    pub fn payload_digest(&self) -> Hash {
        self.statement.payload_digest()
    }
}

/// How far a log was followed, and what is known from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Follower {
    origin: String,
    edge: Edge,
    service_key: Option<PublicKey>,
    words: BTreeMap<Uuid, Word>,
    /// The `recall` member of the few last words that have one.
    recalls: BTreeMap<Uuid, Vec<Recall>>,
    /// Leaf hashes of the statements that made releases, by position.
    releases: BTreeMap<u64, Digest>,
    /// The signed note of the checkpoint that all of this leads to.
    checkpoint: Option<String>,
    /// When the log had no further entry, in Unix seconds.
    current_at: Option<i64>,
    /// Keys that ended, and where; `None` if entries were read by a version that did not look for them.
    key_ends: Option<Vec<(KeyId, u64)>>,
    lineage: Lineage,
    /// `None` if entries were read without listing them.
    subjects: Option<Subjects>,
    /// Public entries that this version cannot read.
    unread: BTreeSet<u64>,
    /// Verified statuses that a restore lost, and that the successor has not answered.
    lost: BTreeMap<Uuid, Vec<RetainedStatus>>,
    /// Whether it was built from an export of the entries, and not read from a state file.
    is_export: bool,
}

/// The same as it is kept.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Kept<'a, S> {
    origin: String,
    size: u64,
    root: Digest,
    partial_tiles: Vec<Vec<Digest>>,
    service_key: Option<KeyBytes>,
    #[serde(deserialize_with = "words")]
    words: Cow<'a, BTreeMap<Uuid, Word>>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    recalls: BTreeMap<Uuid, Vec<Recall>>,
    releases: BTreeMap<u64, Digest>,
    checkpoint: Option<String>,
    key_ends: Option<Vec<(KeyId, u64)>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    successions: Vec<Succession>,
    #[serde(skip_serializing_if = "Option::is_none")]
    subjects: Option<S>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    unread: BTreeSet<u64>,
    /// Earlier versions refuse a file with this member. If they passed over it, they would clear recalled work.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    lost: BTreeMap<Uuid, Vec<RetainedStatus>>,
}

/// Reads all words before the map is made: one by one, they would leave half of it empty.
fn words<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<Cow<'static, BTreeMap<Uuid, Word>>, D::Error> {
    struct Words;

    impl<'de> Visitor<'de> for Words {
        type Value = BTreeMap<Uuid, Word>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("words by submission")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
            std::iter::from_fn(|| map.next_entry::<Uuid, Word>().transpose()).collect()
        }
    }

    from.deserialize_map(Words).map(Cow::Owned)
}

/// JSON that ends early at a value longer than any that is kept, since the parser would hold it in memory whole.
struct Tokens<R> {
    from: R,
    /// Bytes since the last quotation mark.
    run: usize,
}

impl<R: io::Read> io::Read for Tokens<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        const RUN_BYTES_MAX: usize = 1 << 20;
        if self.run > RUN_BYTES_MAX {
            return Ok(0);
        }
        let read = self.from.read(buffer)?;
        self.run = if buffer[..read].contains(&b'"') { 0 } else { self.run + read };
        Ok(read)
    }
}

impl Follower {
    /// Nothing is known of the log yet.
    #[must_use]
    pub fn new(origin: &str) -> Self {
        Self {
            origin: origin.to_owned(),
            edge: Edge::empty(),
            service_key: None,
            words: BTreeMap::new(),
            recalls: BTreeMap::new(),
            releases: BTreeMap::new(),
            checkpoint: None,
            current_at: None,
            key_ends: Some(Vec::new()),
            lineage: Lineage::default(),
            subjects: Some(Subjects::new()),
            unread: BTreeSet::new(),
            lost: BTreeMap::new(),
            is_export: false,
        }
    }

    /// Stops listing each subject's entries, which only audit packs need.
    #[doc(hidden)]
    #[must_use]
    pub fn without_subjects(self) -> Self {
        Self { subjects: None, ..self }
    }

    /// Whether each subject's entries are listed. Earlier versions did not list them.
    #[doc(hidden)]
    #[must_use]
    pub const fn lists_subjects(&self) -> bool {
        self.subjects.is_some()
    }

    /// Every entry about a subject, in log order; `None` if entries are not listed.
    pub(crate) fn entries_about(&self, subject: Uuid) -> Option<&[Listed]> {
        Some(self.subjects.as_ref()?.get(&subject).map(Vec::as_slice).unwrap_or_default())
    }

    /// The positions of those entries.
    #[doc(hidden)]
    #[must_use]
    pub fn positions_about(&self, subject: Uuid) -> Option<Vec<u64>> {
        Some(self.entries_about(subject)?.iter().map(|entry| entry.index).collect())
    }

    /// Whether everything in it was just checked against the log's checkpoint, because it comes from an export.
    #[doc(hidden)]
    #[must_use]
    pub const fn is_export(&self) -> bool {
        self.is_export
    }

    pub(crate) const fn current_at(&self) -> Option<i64> {
        self.current_at
    }

    /// Notes a time, in Unix seconds, at which the log had no entry beyond those that were read.
    #[doc(hidden)]
    pub const fn set_current_at(&mut self, at: i64) {
        self.current_at = Some(at);
    }

    /// Whether the entry at this position is about the subject, and has this leaf hash.
    #[doc(hidden)]
    #[must_use]
    pub fn has_entry(&self, subject: Uuid, index: u64, leaf: Hash) -> bool {
        self.entries_about(subject)
            .is_some_and(|entries| entries.contains(&Listed::new(index, leaf)))
    }

    /// The successions that were followed.
    #[doc(hidden)]
    #[must_use]
    pub const fn lineage(&self) -> &Lineage {
        &self.lineage
    }

    /// Follows the log into its successors. If entries were read that a restore lost, it begins again at entry 0.
    /// The recalls and suspensions among them stay in force: see [`Follower::disposition`].
    #[must_use]
    pub fn continued_in(mut self, lineage: &Lineage) -> Self {
        let origin = lineage.current(&self.origin).to_owned();
        let last = self.size().0.checked_sub(1);
        let is_lost = last.is_some_and(|last| lineage.is_lost(&self.origin, last));
        if is_lost {
            self.retain_lost_statuses(lineage);
            self = self.restarted();
        }
        Self { origin, lineage: lineage.clone(), ..self }
    }

    /// Reads what [`Follower::write`] wrote.
    ///
    /// # Errors
    /// [`FollowError::State`] or [`FollowError::Unreadable`].
    pub fn read(from: impl io::Read) -> Result<Self, FollowError> {
        Self::read_with::<Subjects>(from, Some)
    }

    /// As [`Follower::read`], but skips the subjects' entries, which take most of the memory.
    pub(crate) fn read_without_subjects(from: impl io::Read) -> Result<Self, FollowError> {
        Self::read_with::<IgnoredAny>(from, |_| None)
    }

    fn read_with<S: DeserializeOwned>(
        from: impl io::Read,
        keep: fn(S) -> Option<Subjects>,
    ) -> Result<Self, FollowError> {
        let kept = serde_json::from_reader(BufReader::new(Tokens { from, run: 0 }));
        let kept: Kept<'static, S> = kept.map_err(|error| match error.is_io() {
            true => FollowError::Unreadable { reason: error.to_string() },
            false => FollowError::State,
        })?;
        let tiles = kept.partial_tiles.into_iter();
        let tiles = tiles.map(|tile| tile.into_iter().map(|hash| hash.0).collect()).collect();
        let edge =
            Edge::from_partial_tiles(TreeSize(kept.size), tiles).map_err(|_| FollowError::State)?;
        let service_key = kept.service_key.map(|key| key.0);
        if edge.root() != kept.root.0 || (kept.size > 0) != service_key.is_some() {
            return Err(FollowError::State);
        }
        let subjects = kept.subjects.and_then(keep);
        let Kept {
            origin,
            words,
            recalls,
            releases,
            checkpoint,
            key_ends,
            successions,
            unread,
            lost,
            ..
        } = kept;
        let (words, lineage) = (words.into_owned(), Lineage::from_iter(successions));
        let dated = checkpoint.as_deref().and_then(|note| note.rsplit_once(CURRENT_AT));
        let current_at = dated.and_then(|(_, at)| at.trim_end().parse().ok()).filter(|at| *at > 0);
        let checkpoint = dated.map(|(note, _)| note.to_owned()).or(checkpoint);
        Ok(Self {
            origin,
            edge,
            current_at,
            service_key,
            words,
            recalls,
            releases,
            checkpoint,
            key_ends,
            lineage,
            subjects,
            unread,
            lost,
            is_export: false,
        })
    }

    /// Writes what is to be kept until the next time.
    ///
    /// # Errors
    /// Whatever the writer says.
    pub fn write(&self, to: impl io::Write) -> io::Result<()> {
        let kept = Kept {
            origin: self.origin.clone(),
            size: self.edge.size().0,
            root: Digest(self.edge.root()),
            partial_tiles: self
                .edge
                .levels()
                .iter()
                .map(|tile| tile.iter().copied().map(Digest).collect())
                .collect(),
            service_key: self.service_key.map(KeyBytes),
            words: Cow::Borrowed(&self.words),
            recalls: self.recalls.clone(),
            releases: self.releases.clone(),
            checkpoint: self
                .checkpoint
                .as_ref()
                .map(|note| format!("{note}{CURRENT_AT}{:020}\n", self.current_at.unwrap_or(0))),
            key_ends: self.key_ends.clone(),
            successions: self.lineage.successions().to_vec(),
            subjects: self.subjects.as_ref(),
            unread: self.unread.clone(),
            lost: self.lost.clone(),
        };
        let mut to = BufWriter::new(to);
        serde_json::to_writer(&mut to, &kept)?;
        to.flush()
    }

    /// How many entries were read.
    #[must_use]
    pub const fn size(&self) -> TreeSize {
        self.edge.size()
    }

    /// The key that signs what the service publishes, once entry 0 was read.
    #[must_use]
    pub const fn service_key(&self) -> Option<&PublicKey> {
        self.service_key.as_ref()
    }

    /// The key with this ID, if it is or was the service's.
    #[doc(hidden)]
    #[must_use]
    pub fn service_key_with(&self, id: attestry_proof::key::Thumbprint) -> Option<&PublicKey> {
        self.service_key
            .as_ref()
            .filter(|key| key.thumbprint() == id)
            .or_else(|| self.lineage.service_key(id))
    }

    /// The log's last word on each submission that has one. After a restore, [`Follower::status_in_force`] may allow less.
    #[must_use]
    pub const fn words(&self) -> &BTreeMap<Uuid, Word> {
        &self.words
    }

    /// Whether a submission is suspended in, or recalled from, a release for this purpose that was judged at this
    /// size of the log; `None` if its last word allows the use, or it has none. A verified status that a restore lost
    /// counts too, until the successor repeats the recall, or logs a status after the suspension.
    #[must_use]
    pub fn disposition(
        &self,
        submission: Uuid,
        purpose: Purpose,
        judged_at: u64,
    ) -> Option<Disposition> {
        let lost = self.overriding_status(submission, purpose, judged_at);
        lost.map(|(_, demand)| demand).or(self.logged_disposition(submission, purpose, judged_at))
    }

    /// The same according to the log alone.
    #[doc(hidden)]
    #[must_use]
    pub fn logged_disposition(
        &self,
        submission: Uuid,
        purpose: Purpose,
        judged_at: u64,
    ) -> Option<Disposition> {
        let word = self.words.get(&submission)?;
        let said = (word.status, self.recalls.get(&submission).map(Vec::as_slice));
        Disposition::of(said, word.allows(Some(purpose)), (purpose, judged_at))
    }

    /// The `recall` member of a submission's newest status.
    #[doc(hidden)]
    #[must_use]
    pub fn recalls(&self, submission: Uuid) -> Option<&[Recall]> {
        self.recalls.get(&submission).map(Vec::as_slice)
    }

    /// The position of the last release before an entry.
    #[doc(hidden)]
    #[must_use]
    pub fn last_release_before(&self, index: u64) -> Option<u64> {
        self.releases.range(..index).next_back().map(|(index, _)| *index)
    }

    /// Keys that were revoked or replaced, and the entries that say so. `None` if what was kept is of a version
    /// that did not look for them: only who reads the log from its beginning knows.
    #[must_use]
    pub fn key_ends(&self) -> Option<&[(KeyId, u64)]> {
        self.key_ends.as_deref()
    }

    /// The signed note of the checkpoint that everything read led to.
    #[doc(hidden)]
    #[must_use]
    pub fn checkpoint(&self) -> Option<&str> {
        self.checkpoint.as_deref()
    }

    /// Name of the log.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Whether the log may contain statements addressed to this origin.
    #[must_use]
    pub fn admits(&self, audience: &str) -> bool {
        self.lineage.admits(&self.origin, audience)
    }

    /// Whether a release was made by the statement with this leaf hash at this position.
    #[must_use]
    pub fn has_release(&self, index: LeafIndex, leaf: Hash) -> bool {
        self.releases.get(&index.0) == Some(&Digest(leaf))
    }

    /// Whether the log has a release's statement with this leaf hash, at any position.
    #[doc(hidden)]
    #[must_use]
    pub fn lists_release(&self, leaf: Hash) -> bool {
        self.releases.values().any(|it| it.0 == leaf)
    }

    /// The checkpoint that everything read led to, judged anew. The words themselves rest on whoever can
    /// write what was kept.
    ///
    /// # Errors
    /// [`FollowError::NotSettled`], [`FollowError::NotTrusted`], [`FollowError::OtherLog`],
    /// [`FollowError::OtherRoot`], or that of [`Self::require_all_read`].
    pub fn proven(&self, policy: &TrustPolicy) -> Result<TrustedCheckpoint, FollowError> {
        let note = self.checkpoint.as_ref().ok_or(FollowError::NotSettled)?;
        let policy = policy.clone().following(self.lineage.successions());
        let trusted = policy.evaluate(note.as_bytes())?;
        self.require(&trusted)?;
        self.require_all_read()?;
        Ok(trusted)
    }

    /// The public entries that this version cannot read. A submission whose newest status is among them is suspended.
    #[must_use]
    pub const fn unread(&self) -> &BTreeSet<u64> {
        &self.unread
    }

    /// Fails if an entry could not be read, because it may recall something.
    ///
    /// # Errors
    /// [`FollowError::Unreadable`].
    pub fn require_all_read(&self) -> Result<(), FollowError> {
        self.unread.first().map_or(Ok(()), |first| Err(needs_update(*first)))
    }

    /// The bundles with the entries from here to the checkpoint, in order.
    ///
    /// # Errors
    /// [`FollowError::OtherLog`], [`FollowError::Shorter`], or [`FollowError::OtherRoot`] for another root
    /// at the same size.
    pub fn bundles_to(
        &self,
        to: &TrustedCheckpoint,
    ) -> Result<impl Iterator<Item = EntryBundleId> + use<>, FollowError> {
        let (from, checkpoint) = (self.size(), to.checkpoint());
        let size = checkpoint.size();
        if checkpoint.origin() != self.origin {
            let (found, required) = (self.origin.clone(), checkpoint.origin().to_owned());
            return Err(FollowError::OtherLog { found, required });
        }
        if size < from {
            return Err(FollowError::Shorter { found: size, required: from });
        }
        if size == from && checkpoint.root() != self.edge.root() {
            return Err(FollowError::OtherRoot { size });
        }
        let last = if size == from { from.0 } else { size.0 };
        let bundles = from.0 / BUNDLE_ENTRIES..last.div_ceil(BUNDLE_ENTRIES);
        let wanted = (size > from).then_some(bundles).into_iter().flatten();
        Ok(wanted.filter_map(move |index| EntryBundleId::at(size, index)))
    }

    /// Takes the entries of the next bundle; those that were read before are passed over. Answers with the
    /// published statements among them: [`Follower::hear`] wants each with its payload, in order.
    ///
    /// # Errors
    /// [`FollowError::Entry`].
    pub fn take(
        &mut self,
        bundle: EntryBundleId,
        entries: &[&[u8]],
    ) -> Result<Vec<Published>, FollowError> {
        let first = bundle.index * BUNDLE_ENTRIES;
        let known = usize::try_from(self.size().0.saturating_sub(first)).unwrap_or(usize::MAX);
        let mut leaves = Vec::with_capacity(entries.len());
        let mut published = Vec::new();
        for (place, entry) in entries.iter().enumerate().skip(known) {
            let index = LeafIndex(first + place as u64);
            let statement = match SignedStatement::parse_entry(entry) {
                Ok(statement) => statement,
                Err(StatementError::UnknownContentType) => {
                    leaves.push(leaf_hash(entry));
                    self.unread.insert(index.0);
                    continue;
                }
                Err(_) => return Err(FollowError::Entry { index }),
            };
            let leaf = statement.leaf_hash();
            leaves.push(leaf);
            if let (Some(subjects), Subject::Submission(id)) =
                (&mut self.subjects, statement.header().subject)
            {
                subjects.entry(id).or_default().push(Listed::new(index.0, leaf));
            }
            if statement.header().content_type == ContentType::Release {
                self.releases.insert(index.0, Digest(leaf));
            }
            if HEARD.contains(&statement.header().content_type) {
                published.push(Published { index, statement });
            }
        }
        self.edge = self.edge.grow(&leaves).into_edge();
        Ok(published)
    }

    /// Learns what a published statement says.
    ///
    /// # Errors
    /// [`FollowError::Payload`].
    pub fn hear(&mut self, said: &Published, payload: &[u8]) -> Result<(), FollowError> {
        let index = said.index;
        let refused = FollowError::Payload { index };
        if Hash::of(payload) != said.payload_digest() {
            return Err(refused);
        }
        let (header, payload) = (said.statement.header(), Payload::read(payload, false).ok());
        if payload.as_ref().is_some_and(|it| it.check(header).is_err())
            || !self.admits(&header.audience)
        {
            return Err(refused);
        }
        match (&payload, index) {
            (Some(Payload::Genesis(genesis)), LeafIndex(0)) => {
                self.service_key = Some(genesis.body().service_key.public_key.0);
            }
            (None, LeafIndex(0)) => return Err(needs_update(0)),
            _ => {}
        }
        let key = self.service_key_with(header.issuer).ok_or_else(|| refused.clone())?;
        said.statement.verify(key).map_err(|_| refused)?;
        // The service signed it, so a payload that cannot be read is no forgery.
        if payload.is_none() {
            self.unread.insert(index.0);
        }
        self.apply(header, payload.as_ref(), index);
        Ok(())
    }

    /// Applies an authentic entry. Without its payload, the header gives the safe conclusion.
    fn apply(&mut self, header: &Header, payload: Option<&Payload>, index: LeafIndex) {
        match (header.content_type, header.subject) {
            (ContentType::Status, Subject::Submission(id)) => {
                let (status, purposes, recall) = match payload {
                    Some(Payload::Status(entry)) => {
                        (entry.body().status, entry.body().purposes.as_slice(), entry.recall())
                    }
                    _ => (SubmissionStatus::Uncleared, &[][..], None),
                };
                let word = Word::after(self.words.get(&id).copied(), status, purposes, index);
                self.words.insert(id, word);
                match recall {
                    Some(recall) => self.recalls.insert(id, recall.to_vec()),
                    None => self.recalls.remove(&id),
                };
            }
            (ContentType::KeyRotated | ContentType::KeyRevoked, Subject::Key(ended)) => {
                self.key_ends.iter_mut().for_each(|ends| ends.push((KeyId(ended), index.0)));
            }
            _ => {}
        }
    }

    /// Whether everything taken leads to the checkpoint of this signed note. What was learnt before this says
    /// so may be made up.
    ///
    /// # Errors
    /// [`FollowError::NotTrusted`], [`FollowError::OtherLog`] or [`FollowError::OtherRoot`].
    pub fn settle(&mut self, note: &[u8], policy: &TrustPolicy) -> Result<(), FollowError> {
        self.require(&policy.evaluate(note)?)?;
        self.checkpoint = Some(String::from_utf8_lossy(note).into_owned());
        self.drop_answered_statuses();
        Ok(())
    }

    fn require(&self, to: &TrustedCheckpoint) -> Result<(), FollowError> {
        let checkpoint = to.checkpoint();
        if checkpoint.origin() != self.origin {
            let (found, required) = (self.origin.clone(), checkpoint.origin().to_owned());
            return Err(FollowError::OtherLog { found, required });
        }
        if (self.size(), self.edge.root()) == (checkpoint.size(), checkpoint.root()) {
            return Ok(());
        }
        Err(FollowError::OtherRoot { size: checkpoint.size() })
    }
}

fn needs_update(index: u64) -> FollowError {
    let reason = format!(
        "this version cannot read entry {index} of the log, which may suspend or recall work; update Attestry, and run \
         `attestry sync` again"
    );
    FollowError::Unreadable { reason }
}
