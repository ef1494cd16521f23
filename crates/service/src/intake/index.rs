//! Reads the log after it was written and notes by what each submission can be found.
//!
//! The index is local to a process and in no backup, so an erasure can overwrite its terms.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, Instant},
};

use attestry_proof::{
    cose::ContentType,
    hash::Hash,
    manifest::Manifest,
    payload::Payload,
    size::{LeafIndex, TreeSize},
};
use attestry_store::{
    ledger::{EntryRecord, ManifestRecord, StoredPayload},
    legal::search::{Progress, Term},
};
use attestry_vault::{KeysError, SubmissionKey, VaultError, open_payload};
use foldhash::HashMap;
use futures_util::future::join_all;
use uuid::Uuid;

use super::{
    IntakeService,
    damaged::{report_damaged, skip_damaged},
    party_index::Declarations,
    phrases::text_terms,
    reader::malformed,
    recent::RecentPayloads,
    recent_manifests::TERMS_MAX,
    terms::{TERMS, file_term},
};
use crate::ServiceError;

/// Entries of one round.
const PAGE: u32 = 512;
/// The same if their payloads are in memory already.
const PAGE_FROM_MEMORY: u32 = 2_048;
/// Time after which a search begins no other page of what came last; it waits for one twice as long at most.
const NEWEST_WITHIN: Duration = Duration::from_secs(2);
/// Terms of one transaction.
const TERMS_AT_ONCE: usize = 32_768;
/// Payloads are read in groups of about this many bytes.
const BYTES_AT_ONCE: usize = 512 << 10;
/// Short file lists are fetched concurrently, since each takes several round trips.
const LISTS_AT_ONCE: usize = 8;
const SHORT_LIST_BYTES_MAX: u64 = 16 << 10;
/// Lines of a summary that are random numbers: their parts are no words, and each would be a row of its own.
const RANDOM: [&str; 2] = ["Submission", "Salt"];
/// The state of the index in this process.
#[derive(Default)]
pub(super) struct Index {
    /// Held while the index changes.
    changing: tokio::sync::Mutex<()>,
    /// The first entry that was not read, as last seen.
    next: AtomicU64,
    recent: RecentPayloads,
}

/// What was said about a submission, under its own key.
struct Sealed {
    submission: Uuid,
    index: LeafIndex,
    content: Content,
    bytes: usize,
    key: SubmissionKey,
}

enum Content {
    /// As this process registered it.
    Parsed(Box<Payload>),
    /// The digest and the ciphertext.
    Stored(Hash, Vec<u8>),
}

/// The file list that a manifest statement commits to.
#[derive(Clone, Copy)]
struct Listed {
    submission: Uuid,
    index: LeafIndex,
    commitment: Hash,
}

enum Fetched {
    Absent,
    Short(Manifest),
    /// The hash of its openings. Only one long list is in memory at a time.
    Long(Hash),
}

/// Terms of submissions, as they are collected.
struct Collected {
    key: SubmissionKey,
    terms: Vec<(Term, Uuid)>,
    /// The terms of each text among them, and the last submission that has them. Statements repeat most of their lines.
    known: HashMap<String, (Vec<Term>, Option<Uuid>)>,
    declarations: Declarations,
}

impl IntakeService {
    /// Saves the index from reading back an attestation that has just been logged.
    pub(crate) fn offer_to_index(&self, index: LeafIndex, payload: Box<Payload>, bytes: usize) {
        self.index.recent.offer(index, payload, bytes);
    }

    /// Saves admission and the index from reading back a short manifest that has just been stored.
    pub(super) async fn offer_manifest(&self, record: &ManifestRecord, manifest: &Manifest) {
        if manifest.files().len() > TERMS_MAX {
            return;
        }
        let Ok(key) = self.kernel.vault.existing_key(TERMS).await else { return };
        let mut terms =
            Vec::from_iter(manifest.files().iter().flat_map(|file| text_terms(&key, &file.path)));
        terms.sort_unstable();
        terms.dedup();
        terms.extend(manifest.files().iter().map(|file| file_term(&key, &file.sha256)));
        self.recent_manifests.offer(record, terms);
    }

    /// Reads the next page of the log; answers whether there is more.
    ///
    /// # Errors
    /// A failing store or vault.
    pub(crate) async fn follow_log(&self) -> Result<bool, ServiceError> {
        self.follow_page(self.index.changing.lock().await).await
    }

    /// With the lock, nothing that is being erased is noted again meanwhile.
    async fn follow_page(
        &self,
        _alone: tokio::sync::MutexGuard<'_, ()>,
    ) -> Result<bool, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let mut next = self.searched_up_to(&key).await?;
        self.index.next.store(next.0, Ordering::SeqCst);
        self.recent_manifests.expire(Instant::now());
        let page = self.index.recent.consecutive_from(next, PAGE_FROM_MEMORY).max(PAGE);
        let entries = self.kernel.ledger.entries(next, page).await?;
        let Some(last) = entries.last() else { return Ok(false) };
        let last_leaf = Some(last.leaf_hash);
        next = LeafIndex(last.index.0 + 1);
        let more = entries.len() == page as usize;
        let mut collected = Collected {
            key: key.clone(),
            terms: Vec::new(),
            known: HashMap::default(),
            declarations: Declarations::default(),
        };
        let mut said = self.searchable(&entries, next).await?;
        while !said.is_empty() {
            let mut bytes = 0;
            let fits = |it: &&Sealed| {
                bytes += it.bytes;
                bytes <= BYTES_AT_ONCE
            };
            let count = said.iter().take_while(fits).count().max(1);
            let group: Vec<Sealed> = said.drain(..count).collect();
            // This takes tens of milliseconds, for which requests would wait on the runtime's threads.
            let read = move || (collected.add_statements(&group), collected);
            let lists;
            (lists, collected) =
                tokio::task::spawn_blocking(read).await.map_err(|error| malformed(&error))?;
            self.collect_lists(&lists, &mut collected).await?;
            if collected.terms.len() >= TERMS_AT_ONCE {
                self.keep_terms(&mut collected).await?;
            }
        }
        self.keep_terms(&mut collected).await?;
        Box::pin(self.index_parties(&key, &entries, collected.declarations)).await?;
        let progress = Progress { next, last_leaf, made_with: made_with(&key) };
        self.kernel.ledger.search().note_progress(progress).await?;
        self.index.next.store(next.0, Ordering::SeqCst);
        Ok(more)
    }

    /// Returns once the index has every entry that any process had logged when it was called.
    pub(crate) async fn catch_up(&self) -> Result<(), ServiceError> {
        let size = self.kernel.ledger.head().await?.map_or(0, |head| head.size.0);
        let is_behind = || self.index.next.load(Ordering::SeqCst) < size;
        while is_behind() {
            let alone = self.index.changing.lock().await;
            // Whoever had the lock may have read that far.
            if is_behind()
                && !attestry_store::sets::apart(Box::pin(self.follow_page(alone))).await?
            {
                break;
            }
        }
        Ok(())
    }

    /// The terms by which these files are found.
    pub(super) async fn file_terms(&self, files: &[Hash]) -> Result<Vec<Term>, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        Ok(files.iter().map(|file| file_term(&key, file)).collect())
    }

    /// What of these entries is searched. Reviews, decisions, accesses and cases are the record of others, and are not.
    async fn searchable(
        &self,
        entries: &[EntryRecord],
        next: LeafIndex,
    ) -> Result<Vec<Sealed>, ServiceError> {
        let sealed = entries.iter().filter(|it| it.content_type == ContentType::Sealed.as_str());
        let mut recent = self.index.recent.take_before(next);
        let (parsed, sealed): (Vec<_>, Vec<_>) =
            sealed.partition(|it| recent.contains_key(&it.index));
        let indices: Vec<LeafIndex> = sealed.iter().map(|entry| entry.index).collect();
        let stored = self.kernel.ledger.payloads(&indices).await?;
        let said = sealed.into_iter().zip(stored).filter_map(|(entry, stored)| {
            let (digest, StoredPayload::Sealed { under, body }) = stored? else { return None };
            let submission = Uuid::from_slice(&entry.subject).ok()?;
            let is_own =
                under.is_none_or(|under| under == submission) && submission.get_version_num() != 8;
            is_own.then_some((submission, entry.index, body.len(), Content::Stored(digest, body)))
        });
        let parsed = parsed.into_iter().filter_map(|entry| {
            let (payload, bytes) = recent.remove(&entry.index)?;
            Some((
                Uuid::from_slice(&entry.subject).ok()?,
                entry.index,
                bytes,
                Content::Parsed(payload),
            ))
        });
        let mut said: Vec<_> = said.chain(parsed).collect();
        said.sort_by_key(|it| it.1);
        // A parsed payload needs its key too, since an erasure destroys that.
        self.kernel.vault.remember_keys(&said.iter().map(|it| it.0).collect()).await?;
        let mut searchable = Vec::with_capacity(said.len());
        for (submission, index, bytes, content) in said {
            match self.kernel.vault.existing_key(submission).await {
                Ok(key) => searchable.push(Sealed { submission, index, content, bytes, key }),
                // Erased meanwhile.
                Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => {}
                Err(error) => skip_damaged(submission, index, Err(error.into()))?,
            }
        }
        Ok(searchable)
    }

    /// The first entry that was not read. What was made from another log, or with another key, begins
    /// again.
    async fn searched_up_to(&self, key: &SubmissionKey) -> Result<LeafIndex, ServiceError> {
        let Some(progress) = self.kernel.ledger.search().progress().await? else {
            return Ok(LeafIndex(0));
        };
        let before = progress.next.0.checked_sub(1).map(LeafIndex);
        let last = match before {
            Some(before) => self.kernel.ledger.entries(before, 1).await?.pop(),
            None => None,
        };
        let last = last.filter(|entry| Some(entry.index) == before).map(|entry| entry.leaf_hash);
        if last == progress.last_leaf && progress.made_with == made_with(key) {
            return Ok(progress.next);
        }
        tracing::warn!("the search index belongs to another log or key; rebuilding it");
        self.kernel.ledger.search().begin_again().await?;
        Ok(LeafIndex(0))
    }

    /// As [`Self::follow_log_within`], before each search: nobody should miss what was stated a moment ago,
    /// nor wait for long where much came at once.
    pub(crate) async fn follow_newest(&self) -> Result<u64, ServiceError> {
        let following = self.follow_log_within(NEWEST_WITHIN);
        match tokio::time::timeout(NEWEST_WITHIN * 2, following).await {
            Ok(left) => left,
            // A page can have very long lists of files. Whoever reads next begins it again.
            Err(_) => self.entries_unsearched(self.kernel.log.head().size).await,
        }
    }

    /// Makes findable what was stated before now, unless that takes longer than this; answers with how many
    /// entries are left. What comes meanwhile is not waited for: it may never end.
    pub(crate) async fn follow_log_within(&self, most: Duration) -> Result<u64, ServiceError> {
        let (started, size) = (Instant::now(), self.kernel.log.head().size);
        while self.follow_log().await? {
            let left = self.entries_unsearched(size).await?;
            if left == 0 || started.elapsed() >= most {
                return Ok(left);
            }
        }
        Ok(0)
    }

    /// How many entries of a log of this size are not searched yet.
    async fn entries_unsearched(&self, size: TreeSize) -> Result<u64, ServiceError> {
        let next =
            self.kernel.ledger.search().progress().await?.map_or(0, |progress| progress.next.0);
        Ok(size.0.saturating_sub(next))
    }

    /// Adds the names and hashes of the listed files, and queues their contents for indexing.
    async fn collect_lists(
        &self,
        lists: &[Listed],
        collected: &mut Collected,
    ) -> Result<(), ServiceError> {
        let mut submissions = Vec::from_iter(lists.iter().map(|it| it.submission));
        submissions.dedup();
        if !submissions.is_empty() {
            self.kernel.ledger.texts().note_all_due(&submissions).await?;
        }
        let mut stored = Vec::new();
        for list in lists {
            match self.recent_manifests.take_terms(list.submission, list.commitment) {
                Some(terms) => {
                    collected.terms.extend(terms.iter().map(|term| (*term, list.submission)))
                }
                None => stored.push(*list),
            }
        }
        for some in stored.chunks(LISTS_AT_ONCE) {
            let fetched = join_all(some.iter().map(|list| self.fetch_list(list))).await;
            for (&Listed { submission, index, .. }, list) in some.iter().zip(fetched) {
                let added = async { self.collect_files(submission, list?, collected).await };
                skip_damaged(submission, index, added.await)?;
            }
        }
        Ok(())
    }

    async fn fetch_list(&self, list: &Listed) -> Result<Fetched, ServiceError> {
        let Some(record) = self.kernel.ledger.manifest(list.submission, list.commitment).await?
        else {
            return Ok(Fetched::Absent);
        };
        let file = self.kernel.vault.open_file(list.submission, record.openings, None).await?;
        if file.size > SHORT_LIST_BYTES_MAX {
            return Ok(Fetched::Long(record.openings));
        }
        let manifest =
            Manifest::parse_openings(&file.into_bytes().await.map_err(VaultError::from)?);
        manifest
            .map(Fetched::Short)
            .map_err(|error| ServiceError::Openings { reason: error.to_string() })
    }

    async fn collect_files(
        &self,
        submission: Uuid,
        list: Fetched,
        collected: &mut Collected,
    ) -> Result<(), ServiceError> {
        let manifest = match list {
            Fetched::Absent => return Ok(()),
            Fetched::Short(manifest) => manifest,
            Fetched::Long(openings) => self.stored_manifest(submission, openings).await?,
        };
        for file in manifest.files() {
            collected.add_words(submission, file.path.clone());
            collected.terms.push((file_term(&collected.key, &file.sha256), submission));
            if collected.terms.len() >= TERMS_AT_ONCE {
                self.keep_terms(collected).await?;
            }
        }
        Ok(())
    }

    async fn keep_terms(&self, collected: &mut Collected) -> Result<(), ServiceError> {
        let terms = std::mem::take(&mut collected.terms);
        collected.known.clear();
        if terms.is_empty() {
            return Ok(());
        }
        Ok(self.kernel.ledger.search().keep(&terms).await?)
    }

    /// Makes sure that submissions are not found any more.
    pub(crate) async fn forget_terms(&self, submissions: &[Uuid]) -> Result<(), ServiceError> {
        self.forget_reads(submissions).await?;
        self.index.recent.forget(submissions);
        if !submissions.is_empty() {
            self.recent_manifests.clear();
        }
        let _alone = self.index.changing.lock().await;
        Ok(self.kernel.ledger.search().forget(submissions).await?)
    }
}

impl Collected {
    /// Adds the words of statements; returns the file lists that they name.
    fn add_statements(&mut self, said: &[Sealed]) -> Vec<Listed> {
        let mut lists = Vec::new();
        for sealed @ &Sealed { submission, index, .. } in said {
            match self.add_statement(sealed) {
                Ok(list) => {
                    lists.extend(list.map(|commitment| Listed { submission, index, commitment }));
                }
                Err(error) => report_damaged(submission, index, &error),
            }
        }
        lists
    }

    fn add_statement(&mut self, said: &Sealed) -> Result<Option<Hash>, ServiceError> {
        let payload = match &said.content {
            Content::Parsed(payload) => &**payload,
            Content::Stored(digest, body) => {
                &Payload::parse(&open_payload(&said.key, said.submission, digest, body)?, true)?
            }
        };
        for (_, text) in payload.summary().into_iter().filter(|(label, _)| !RANDOM.contains(label))
        {
            self.add_words(said.submission, text);
        }
        self.declarations.add(said.submission, said.index, payload);
        Ok(match payload {
            Payload::Manifest(manifest) => Some(manifest.body().commitment.0),
            _ => None,
        })
    }

    fn add_words(&mut self, submission: Uuid, text: String) {
        let terms_of = |text: &String| (text_terms(&self.key, text), None);
        let (terms, last) = self.known.entry(text).or_insert_with_key(terms_of);
        if last.replace(submission) != Some(submission) {
            self.terms.extend(terms.iter().map(|term| (*term, submission)));
        }
    }
}

fn made_with(key: &SubmissionKey) -> Hash {
    key.fingerprint("attestry/search/v1", "")
}
