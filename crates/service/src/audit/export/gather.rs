//! What a pack is made of, read from the stores.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry},
    num::NonZeroUsize,
    sync::Arc,
};

use attestry_export::{Dossier, TimeStamp, shows_file_lists, shows_payload};
use attestry_log::Snapshot;
use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_policy::takedown::Rules;
use attestry_proof::{
    cose::{SignedStatement, Subject},
    custody::{CustodyEvent, CustodyRecord, PayloadState},
    format::{Feature, FormatVersion},
    hash::Hash,
    key::Thumbprint,
    manifest::Manifest,
    pack::{Evidence, MAX_PACK_FILES, PACK_SCHEMA, PAYLOADS, PackIndex, Reader, statement_path},
    payload::{
        Payload,
        fields::{Digest, SubmissionId, Timestamp},
    },
    record::{PACK_DIRECTORY, TypedRecord},
    size::{LeafIndex, TreeSize},
};
use attestry_store::{
    identity::people::PolicyRecord, ledger::EntryRecord, sets::regroup,
    transparency::timestamps::TimestampRecord,
};
use attestry_vault::VaultError;
use lru::LruCache;
use uuid::Uuid;

use super::{PackContent, PackRequest, ServiceError, people::Downloads};
use crate::{
    audit::{AuditService, custody::logged_at},
    intake::manifests::ListsTurn,
    kernel::{statements::EVENTS_PER_QUESTION, sync::Mutex},
    transparency::timestamps::time_bound,
};

/// Digests asked about in one question to the file tables.
const DIGESTS_PER_QUESTION: usize = 8192;
/// Most files that go along: half of what a pack may name.
const NATIVES_MAX: usize = MAX_PACK_FILES / 2;
/// Keys whose history one export keeps.
const KEYS_CACHED: NonZeroUsize = NonZeroUsize::new(1024).unwrap();
/// About what a statement takes with its proofs, without its payload.
const STATEMENT_BYTES: usize = 3 << 10;

/// An entry that goes into the pack, with its payload if that is there and shown.
#[derive(Clone)]
struct Gathered {
    entry: EntryRecord,
    statement: SignedStatement,
    payload: Result<(Vec<u8>, Payload), PayloadState>,
    logged_at: Timestamp,
    /// With receipt, proof and key, if several packs share it.
    transparent: Option<Vec<u8>>,
}

impl Gathered {
    /// The key of whoever was given something.
    fn received_by(&self) -> Option<Thumbprint> {
        match &self.payload {
            Ok((_, Payload::Access(said))) => Some(said.body().by.0),
            _ => None,
        }
    }
}

/// What was found so far, by position.
type Found = BTreeMap<u64, Gathered>;

/// What the packs of one request share.
pub(super) struct Gathering {
    pub(super) request: PackRequest,
    format: FormatVersion,
    pub(super) snapshot: Snapshot,
    pub(super) origin: String,
    pub(super) as_of: Timestamp,
    /// In a claimant's package: their case. Holds and other cases leave no trace in it.
    pub(super) only_case: Option<Uuid>,
    /// The members whose files are left out, although the request asks for files.
    pub(super) without_files: BTreeSet<Uuid>,
    /// The takedown rules at that size, for a reader from whom some cases are withheld.
    rules: Option<Rules>,
    /// The policy bundles that were read, by digest.
    bundles: tokio::sync::Mutex<HashMap<Hash, PolicyFiles>>,
    /// The policy versions, in log order.
    versions: Vec<PolicyRecord>,
    /// Genesis, successions and policy statements, which every pack has.
    common: Found,
    /// The history of each key, and of the keys before it.
    keys: Mutex<LruCache<Thumbprint, Arc<Found>>>,
    pub(super) downloads: Downloads,
}

impl Gathering {
    /// Whether the pack is for a review platform: files for a reader from whom nothing is withheld.
    pub(super) fn is_production(&self) -> bool {
        self.request.natives
            && self.request.reader.is_shown_all()
            && self.format.supports(Feature::Productions)
    }
}

/// The statements of a combined pack that belong to no member.
pub(super) struct OwnEvidence {
    pub(super) files: BTreeMap<String, Vec<u8>>,
    /// The events of its case, hold or release, with their signers.
    pub(super) events: Vec<(CustodyEvent, Thumbprint)>,
}

/// Policy files with their hashes, by path in a pack's directory of policies.
pub(super) type PolicyFiles = BTreeMap<Arc<str>, (Arc<[u8]>, Hash)>;

impl AuditService {
    pub(super) async fn begin_gathering(
        &self,
        request: PackRequest,
        format: Option<FormatVersion>,
        snapshot: Snapshot,
    ) -> Result<Gathering, ServiceError> {
        let (size, log) = (snapshot.head.size, &self.kernel.log);
        // What authorities and witnesses sign from now on is for packs of later positions.
        self.kernel.ledger.timestamps().settle_packs(size).await?;
        let snapshot = self.transparency.cosigned_for_packs(snapshot).await?;
        let mut versions = self.kernel.ledger.people().policies(u32::MAX).await?;
        versions.retain(|version| version.index.0 < size.0);
        versions.sort_by_key(|version| version.index);
        let (mut indices, mut common) = (self.kernel.introductions(size), Found::new());
        indices.extend(versions.iter().map(|version| version.index));
        self.add_public(&indices, &mut common).await?;
        self.prove(&mut common, &snapshot).await?;
        Ok(Gathering {
            request,
            format: format.unwrap_or(self.kernel.format().await?),
            snapshot,
            versions,
            common,
            keys: Mutex::new(LruCache::new(KEYS_CACHED)),
            downloads: Downloads::default(),
            origin: log.lineage().origin_at(log.origin(), size.0).to_owned(),
            as_of: self.logged_at(LeafIndex(size.0.saturating_sub(1))).await?,
            rules: match request.reader.is_shown_all() {
                true => None,
                false => self.kernel.takedown_rules_at(size).await?,
            },
            bundles: Default::default(),
            only_case: None,
            without_files: BTreeSet::new(),
        })
    }

    /// Genesis, the statements about a case, hold or release, and the history of their signers and of `keys`.
    pub(super) async fn gather_own(
        &self,
        matter: Option<Uuid>,
        keys: &[Thumbprint],
        gathering @ Gathering { request, snapshot, .. }: &Gathering,
    ) -> Result<OwnEvidence, ServiceError> {
        let (size, mut found, mut events) = (snapshot.head.size, Found::new(), Vec::new());
        if let Some(id) = matter {
            self.add_about(id, (size, *request, usize::MAX), &mut found).await?;
            let all: Vec<u64> = found.keys().copied().collect();
            let signers = found.values().map(|it| it.statement.header().issuer);
            events.extend(custody_of(id, size, &all, &found).events.into_iter().zip(signers));
        }
        self.add_keys(gathering, keys, &mut found).await?;
        self.add_public(&self.kernel.introductions(size), &mut found).await?;
        let statements = self.transparent(&mut found, snapshot).await?.into_iter();
        let mut files: BTreeMap<_, _> =
            statements.map(|(at, bytes)| (statement_path(at), bytes)).collect();
        for (bytes, _) in found.into_values().filter_map(|it| it.payload.ok()) {
            files.insert(format!("{PAYLOADS}{}.json", Hash::of(&bytes)), bytes);
        }
        Ok(OwnEvidence { files, events })
    }

    pub(super) async fn gather(
        &self,
        submission: Uuid,
        gathering: &Gathering,
    ) -> Result<PackContent, ServiceError> {
        let mut content = Box::pin(self.gather_within(submission, gathering, usize::MAX)).await?;
        content.dossier.policies = content
            .policies
            .iter()
            .map(|(path, (bytes, _))| (path.to_string(), bytes.to_vec()))
            .collect();
        Ok(content)
    }

    /// Leaves the policy files out of the dossier, and gives up once the evidence exceeds `bytes_max`.
    pub(super) async fn gather_within(
        &self,
        submission: Uuid,
        gathering: &Gathering,
        bytes_max: usize,
    ) -> Result<PackContent, ServiceError> {
        let is_production = gathering.is_production();
        let Gathering { request, format, snapshot, origin, as_of, rules, only_case, .. } =
            gathering;
        let natives = request.natives && !gathering.without_files.contains(&submission);
        let (request, size) = (PackRequest { natives, ..*request }, snapshot.head.size);
        let mut found = Found::new();
        self.add_about(submission, (size, request, bytes_max), &mut found).await?;
        let Some(first) = found.keys().next().copied() else {
            return Err(ServiceError::NoSuchPosition { size });
        };
        regroup().await;
        self.add_matters(submission, (size, request, first, bytes_max), rules.as_ref(), &mut found)
            .await?;
        if let Some(case) = *only_case {
            found.retain(|_, it| {
                [submission, case].map(Subject::Submission).contains(&it.statement.header().subject)
            });
        }
        let events: Vec<u64> = found.keys().copied().collect();
        regroup().await;
        self.add_keys(gathering, &[], &mut found).await?;
        found.extend(gathering.common.clone());
        let policies = self.policy_files(&events, gathering, &found).await?;
        regroup().await;
        let (first_size, earlier, consistency) =
            self.kernel.log.first_checkpoint(LeafIndex(first), snapshot).await?;
        regroup().await;
        let earlier = self.transparency.note_for_packs(first_size, &earlier).await?;
        let (openings, turn) =
            self.file_lists(submission, request, *format, (&found, bytes_max)).await?;
        regroup().await;
        let index = PackIndex {
            schema: PACK_SCHEMA.to_owned(),
            origin: origin.clone(),
            subject: SubmissionId(submission),
            size: size.0,
            root: Digest(snapshot.head.root),
            first_size: first_size.0,
            reader: request.reader,
            natives: request.natives && !openings.is_empty(),
            erased_files: self.erased_files(submission, request, &openings).await?,
            files: Vec::new(),
        };
        let custody = custody_of(submission, size, &events, &found);
        let statements = self.transparent(&mut found, snapshot).await?;
        let digests = policies.iter().map(|(path, (_, digest))| (path.to_string(), *digest));
        let mut evidence = Evidence { policies: digests.collect(), ..Evidence::default() };
        let mut payloads = BTreeMap::new();
        for (at, it) in found {
            evidence.statements.insert(at, it.statement);
            if let Ok((bytes, payload)) = it.payload {
                evidence.payloads.insert(at, payload);
                payloads.insert(at, bytes);
            }
        }
        evidence.manifests = openings.iter().map(|(manifest, _)| manifest.clone()).collect();
        regroup().await;
        let dossier = Dossier {
            index,
            as_of: *as_of,
            checkpoints: [snapshot.note.clone(), earlier],
            consistency,
            timestamps: self.timestamps(&events, size).await?,
            statements,
            payloads,
            openings,
            policies: BTreeMap::new(),
            evidence,
            custody,
        };
        regroup().await;
        let mut records = Vec::new();
        if request.reader.is_shown_all() || request.reader == Reader::Contractor {
            for (entry, payload) in self.kernel.records_about(submission, size).await? {
                let record = TypedRecord::read(
                    &payload,
                    SignedStatement::parse_entry(&entry.entry)?.header(),
                );
                let is_approval = record.as_ref().is_some_and(|it| it.approval().is_some());
                // A contractor gets the records of their own consent and answers.
                if !request.reader.is_shown_all()
                    && record
                        .is_none_or(|it| it.second_reading().is_none() && it.end_client().is_none())
                {
                    continue;
                }
                let statement =
                    self.releases.transparent_entry(&entry, snapshot, Some(payload), true).await?;
                // Released verifiers refuse a record of a kind that they do not know, in any folder, but ignore text.
                records.push(match is_approval {
                    true => (
                        format!("approvals/{:08}.hex", entry.index.0),
                        hex::encode(statement).into_bytes(),
                    ),
                    false => (format!("{PACK_DIRECTORY}{:08}.cose", entry.index.0), statement),
                });
            }
        }
        let is_production = is_production && dossier.index.natives;
        Ok(PackContent { dossier, records, policies, is_production, turn })
    }

    /// Adds every statement about the holds on a submission, and the cases that concern it.
    async fn add_matters(
        &self,
        submission: Uuid,
        (size, request, first, bytes_max): (TreeSize, PackRequest, u64, usize),
        rules: Option<&Rules>,
        found: &mut Found,
    ) -> Result<(), ServiceError> {
        // What began and ended before there was anything about the submission was never on it.
        for hold in self.kernel.ledger.legal().holds_about(submission).await? {
            // A hold by search covers a later match from the record of that match on.
            let matched = self.kernel.ledger.coverage().matched_at(hold, submission).await?;
            if matched.is_some_and(|at| at.0 >= size.0) {
                continue;
            }
            let record = self.kernel.ledger.legal().hold(hold).await?;
            let released = record.and_then(|hold| hold.released);
            if released.is_none_or(|released| released.0 > first) {
                self.add_about(hold, (size, request, bytes_max), found).await?;
            }
        }
        // The record of a match is logged just before the hold lists the submission.
        let matched = |it: &Gathered| match &it.payload {
            Ok((_, Payload::Access(said))) => {
                said.body().matched_hold(it.statement.header().issuer)
            }
            _ => None,
        };
        for hold in found.values().filter_map(matched).collect::<BTreeSet<Uuid>>() {
            self.add_about(hold, (size, request, bytes_max), found).await?;
        }
        regroup().await;
        // A case is here as far as it had the submission in its list by then, and as the rules of then
        // have it: whatever became of that later, the same position has the same pack.
        let reads_all = matches!(request.reader, Reader::Legal | Reader::Auditor);
        for span in self.kernel.ledger.parties().cases_until(submission, size).await? {
            if !reads_all {
                let case = self.kernel.ledger.legal().case(span.case).await?;
                let ground = case.and_then(|case| rules?.ground(&case.ground));
                if ground.is_none_or(|ground| ground.is_silent) {
                    continue;
                }
            }
            let until = span.until.map_or(size, |until| TreeSize(until.0 + 1));
            self.add_about(span.case, (until, request, bytes_max), found).await?;
        }
        Ok(())
    }

    /// Adds every statement about a submission, hold or case.
    async fn add_about(
        &self,
        id: Uuid,
        (size, request, bytes_max): (TreeSize, PackRequest, usize),
        found: &mut Found,
    ) -> Result<(), ServiceError> {
        let mut from = LeafIndex(0);
        loop {
            let subject = Subject::Submission(id);
            let entries =
                self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
            let Some(last) = entries.last() else { return Ok(()) };
            from = LeafIndex(last.index.0 + 1);
            let is_last = entries.len() < CUSTODY_EVENTS_MAX as usize;
            let entries: Vec<EntryRecord> =
                entries.into_iter().filter(|entry| entry.index.0 < size.0).collect();
            for page in entries.chunks(EVENTS_PER_QUESTION) {
                require_room(found, entries.len() * STATEMENT_BYTES, bytes_max)?;
                let indices: Vec<LeafIndex> = page.iter().map(|entry| entry.index).collect();
                let payloads = self.kernel.payloads_of(id, &indices).await?;
                let times = self.kernel.ledger.committed_at(&indices).await?;
                for ((entry, payload), time) in page.iter().zip(payloads).zip(times) {
                    let payload = match payload {
                        None => Err(PayloadState::Erased),
                        Some((bytes, sealed)) => {
                            let payload = Payload::parse(&bytes, sealed)?;
                            match shows_payload(request.reader, &payload) {
                                true => Ok((bytes, payload)),
                                false => Err(PayloadState::Withheld),
                            }
                        }
                    };
                    add((entry.clone(), logged_at(time)?), payload, found)?;
                }
            }
            if is_last {
                return Ok(());
            }
        }
    }

    /// Adds entries whose payloads are public.
    async fn add_public(
        &self,
        indices: &[LeafIndex],
        found: &mut Found,
    ) -> Result<(), ServiceError> {
        for index in indices {
            if found.contains_key(&index.0) {
                continue;
            }
            let entry = self.kernel.entry(*index).await?;
            let statement = SignedStatement::parse_entry(&entry.entry)?;
            let bytes = self.kernel.public_payload(statement.payload_digest()).await?;
            let payload = Payload::parse(&bytes, false)?;
            let logged_at = self.logged_at(entry.index).await?;
            add((entry, logged_at), Ok((bytes, payload)), found)?;
        }
        Ok(())
    }

    async fn logged_at(&self, index: LeafIndex) -> Result<Timestamp, ServiceError> {
        logged_at(self.kernel.ledger.committed_at(&[index]).await?.first().copied().flatten())
    }

    /// Adds how each key that spoke or was given something came into the log and left it, and the keys
    /// before it: so it can be told in which roles.
    async fn add_keys(
        &self,
        gathering: &Gathering,
        also: &[Thumbprint],
        found: &mut Found,
    ) -> Result<(), ServiceError> {
        let mut keys: BTreeSet<Thumbprint> =
            found.values().map(|it| it.statement.header().issuer).collect();
        keys.extend(found.values().filter_map(Gathered::received_by));
        keys.extend(also);
        for key in keys {
            let cached = gathering.keys.lock().get(&key).cloned();
            let history = match cached {
                Some(history) => history,
                None => {
                    let mut history = Found::new();
                    self.add_key_history(key, gathering.snapshot.head.size, &mut history).await?;
                    self.prove(&mut history, &gathering.snapshot).await?;
                    Arc::clone(gathering.keys.lock().get_or_insert(key, || Arc::new(history)))
                }
            };
            found.extend(Found::clone(&history));
        }
        Ok(())
    }

    async fn add_key_history(
        &self,
        key: Thumbprint,
        size: TreeSize,
        found: &mut Found,
    ) -> Result<(), ServiceError> {
        let mut due = BTreeSet::from([key]);
        let mut done = BTreeSet::from_iter(self.kernel.service_keys());
        while let Some(key) = due.pop_first() {
            if !done.insert(key) {
                continue;
            }
            let record = self.kernel.key(key).await?;
            due.extend(record.replaces);
            let subject = Subject::Key(key);
            let about =
                self.kernel.ledger.entries_about(subject, LeafIndex(0), CUSTODY_EVENTS_MAX).await?;
            let mut indices: Vec<LeafIndex> = about.iter().map(|entry| entry.index).collect();
            indices.push(record.enrolled);
            // An approval of a lost key is about that key and sealed; it is no part of this.
            indices.retain(|index| index.0 < size.0);
            for index in indices {
                let entry = self.kernel.entry(index).await?;
                let statement = SignedStatement::parse_entry(&entry.entry)?;
                if statement.header().content_type.is_sealed() {
                    continue;
                }
                self.add_public(&[index], found).await?;
                // A key that came by rotation: the one before it is the subject.
                if let Subject::Key(before) = statement.header().subject {
                    due.insert(before);
                }
            }
        }
        Ok(())
    }

    /// The files of the bundles that were in force at these events.
    async fn policy_files(
        &self,
        events: &[u64],
        Gathering { versions, bundles, .. }: &Gathering,
        found: &Found,
    ) -> Result<PolicyFiles, ServiceError> {
        let bundles = &mut *bundles.lock().await;
        let mut files = PolicyFiles::new();
        for version in in_force(versions, events) {
            self.add_bundle(version, bundles, &mut files).await?;
        }
        // A text may be signed for a while after another one came into force.
        for text in named_texts(found) {
            for version in versions.iter().rev() {
                if files.values().any(|(_, digest)| *digest == text) {
                    break;
                }
                self.add_bundle(version, bundles, &mut files).await?;
            }
        }
        Ok(files)
    }

    async fn add_bundle(
        &self,
        version: &PolicyRecord,
        bundles: &mut HashMap<Hash, PolicyFiles>,
        files: &mut PolicyFiles,
    ) -> Result<(), ServiceError> {
        let bundle = match bundles.entry(version.digest) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                // A bundle that is not archived is missed by the check that follows, where it matters.
                let archived = self.kernel.archived_policies(version.digest).await?;
                let file = |(path, bytes): (String, Vec<u8>)| {
                    let digest = Hash::of(&bytes);
                    (format!("{}/{path}", version.digest).into(), (bytes.into(), digest))
                };
                new.insert(archived.into_iter().flatten().map(file).collect())
            }
        };
        files.extend(bundle.clone());
        Ok(())
    }

    /// The time stamps that first cover these events.
    async fn timestamps(
        &self,
        events: &[u64],
        size: TreeSize,
    ) -> Result<Vec<TimeStamp>, ServiceError> {
        let mut stamps = Vec::new();
        for record in self.transparency.first_timestamps(events, size).await? {
            let consistency = self.kernel.log.consistency(record.size, size).await?;
            let bound = time_bound(&record)?;
            let TimestampRecord { checkpoint, token, .. } = record;
            stamps.push(TimeStamp { bound, checkpoint, token, consistency });
        }
        Ok(stamps)
    }

    /// The newest manifest of each side, then the earlier ones for a reader who may have every version.
    async fn file_lists(
        &self,
        submission: Uuid,
        request: PackRequest,
        format: FormatVersion,
        (found, bytes_max): (&Found, usize),
    ) -> Result<(Vec<(Manifest, Vec<u8>)>, ListsTurn), ServiceError> {
        let mut lists = Vec::new();
        if !shows_file_lists(request.reader) {
            return Ok((lists, ListsTurn::default()));
        }
        // Each side's commitments, in the order in which they were first stated, and its newest.
        let mut sides: BTreeMap<&str, (Vec<Hash>, Hash)> = BTreeMap::new();
        for it in found.values() {
            if let Ok((_, Payload::Manifest(said))) = &it.payload {
                let commitment = said.body().commitment.0;
                let (all, newest) =
                    sides.entry(said.body().role.as_str()).or_insert((Vec::new(), commitment));
                all.extend((!all.contains(&commitment)).then_some(commitment));
                *newest = commitment;
            }
        }
        let mut commitments: Vec<Hash> = sides.values().map(|(_, newest)| *newest).collect();
        if matches!(request.reader, Reader::Legal | Reader::Auditor | Reader::Contractor)
            && format.supports(Feature::EarlierVersions)
        {
            for (all, newest) in sides.values() {
                commitments.extend(all.iter().filter(|it| *it != newest));
            }
        }
        let (records, mut files) = (self.kernel.ledger.manifests_of(submission).await?, Vec::new());
        for commitment in commitments {
            if let Some(record) = records.iter().find(|it| it.commitment == commitment) {
                files.push(self.kernel.vault.open_file(submission, record.openings, None).await?);
            }
        }
        let bytes: u64 = files.iter().map(|it| it.size).sum();
        require_room(found, bytes as usize, bytes_max)?;
        let turn = self.intake.lists.to_send(bytes, false).await?;
        for file in files {
            let bytes = file.into_bytes().await.map_err(VaultError::from)?;
            let manifest = Manifest::parse_openings(&bytes)
                .map_err(|error| ServiceError::Openings { reason: error.to_string() })?;
            lists.push((manifest, bytes.to_vec()));
        }
        Ok((lists, turn))
    }

    /// Files of the lists that were erased; asked for only where the files go along.
    async fn erased_files(
        &self,
        submission: Uuid,
        request: PackRequest,
        openings: &[(Manifest, Vec<u8>)],
    ) -> Result<Vec<Digest>, ServiceError> {
        if !request.natives {
            return Ok(Vec::new());
        }
        let listed = openings.iter().flat_map(|(manifest, _)| manifest.files());
        let mut gone: BTreeSet<Hash> = listed.map(|file| file.sha256).collect();
        let found: u64 = openings.iter().map(|(manifest, _)| manifest.count()).sum();
        let limit = NATIVES_MAX as u64;
        if found > limit {
            return Err(ServiceError::TooLarge { what: "the number of files", found, limit });
        }
        let listed: Vec<Hash> = gone.iter().copied().collect();
        for some in listed.chunks(DIGESTS_PER_QUESTION) {
            for stored in self.kernel.vault.stored(submission, some).await? {
                gone.remove(&stored);
            }
        }
        Ok(gone.into_iter().map(Digest).collect())
    }

    /// Every statement with receipt, proof and key.
    async fn transparent(
        &self,
        found: &mut Found,
        snapshot: &Snapshot,
    ) -> Result<BTreeMap<u64, Vec<u8>>, ServiceError> {
        self.prove(found, snapshot).await?;
        Ok(found.iter_mut().filter_map(|(at, it)| Some((*at, it.transparent.take()?))).collect())
    }

    async fn prove(&self, found: &mut Found, snapshot: &Snapshot) -> Result<(), ServiceError> {
        for it in found.values_mut() {
            if it.transparent.is_none() {
                it.transparent =
                    Some(self.releases.transparent_entry(&it.entry, snapshot, None, true).await?);
            }
        }
        Ok(())
    }
}

fn add(
    (entry, logged_at): (EntryRecord, Timestamp),
    payload: Result<(Vec<u8>, Payload), PayloadState>,
    found: &mut Found,
) -> Result<(), ServiceError> {
    let statement = SignedStatement::parse_entry(&entry.entry)?;
    found.insert(
        entry.index.0,
        Gathered { entry, statement, payload, logged_at, transparent: None },
    );
    Ok(())
}

fn require_room(found: &Found, more: usize, limit: usize) -> Result<(), ServiceError> {
    if limit == usize::MAX {
        return Ok(());
    }
    let bytes = more
        + found
            .values()
            .map(|it| STATEMENT_BYTES + it.payload.as_ref().map_or(0, |(bytes, _)| bytes.len()))
            .sum::<usize>();
    match bytes > limit {
        true => Err(ServiceError::TooLarge {
            what: "the evidence",
            found: bytes as u64,
            limit: limit as u64,
        }),
        false => Ok(()),
    }
}

/// The versions in force when these events came; both in ascending order.
fn in_force<'a>(versions: &'a [PolicyRecord], events: &[u64]) -> Vec<&'a PolicyRecord> {
    let mut wanted: BTreeMap<u64, &PolicyRecord> = BTreeMap::new();
    for event in events {
        let before = versions.partition_point(|version| version.index.0 < *event);
        if let Some(version) = before.checked_sub(1).and_then(|place| versions.get(place)) {
            wanted.insert(version.index.0, version);
        }
    }
    wanted.into_values().collect()
}

fn named_texts(found: &Found) -> BTreeSet<Hash> {
    let payloads = found.values().filter_map(|it| it.payload.as_ref().ok());
    payloads.filter_map(|(_, said)| Some(said.clauses()?.0.text_sha256.0)).collect()
}

fn custody_of(submission: Uuid, size: TreeSize, events: &[u64], found: &Found) -> CustodyRecord {
    let mut last: BTreeMap<String, Hash> = BTreeMap::new();
    let mut record = Vec::with_capacity(events.len());
    for it in events.iter().filter_map(|at| found.get(at)) {
        let subject = it.statement.header().subject.uri();
        let previous = last.insert(subject, it.statement.leaf_hash());
        let payload = it.payload.as_ref().map(|(_, payload)| payload).map_err(|state| *state);
        let (at, when) = (it.entry.index, it.logged_at);
        record.push(CustodyEvent::of(&it.statement, at, previous, when, payload));
    }
    CustodyRecord::in_pack(Subject::Submission(submission).uri(), size.0, record)
}
