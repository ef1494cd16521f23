//! Search in drafts and notice attachments.
//!
//! They change without a log entry, so the index has their terms under an ID for each revision, and is reconciled with
//! the inventory before it is used. The terms have a namespace of their own and never match a query for submissions.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_proof::{
    hash::Hash,
    payload::access::{AccessAct, AccessObject},
};
use attestry_scrub::Transcript;
use attestry_store::{ledger::KeyRecord, legal::search::Term};
use attestry_vault::SubmissionKey;
use attestry_worker::Lane;
use futures_util::future::try_join_all;
use uuid::Uuid;

use super::{LookedFor, excerpt::Excerpt, item_reads::Started, query::alternatives};
use crate::{
    Rejection, ServiceError,
    intake::{
        IntakeService,
        patterns::Pattern,
        phrases::pairs,
        sketch::Sketch,
        terms::{TERMS, short},
        texts::{FILE_BYTES_MAX, FileText, unless_damaged},
        words::words,
    },
    kernel::{access::Stated, own_ids::own_id},
    legal::{
        LegalService,
        inventory::{Item, ItemKind, ItemRecord},
    },
};

/// Most items in one answer.
const FOUND_MAX: usize = 100;
/// Most items whose files are read again to confirm an excerpt or a resemblance.
const READ_MAX: usize = 200;
/// Terms of an item past which its phrases are not kept.
const TERMS_MAX: usize = 20_000;
/// How long a search waits for new items to be read.
const NEWEST_WITHIN: Duration = Duration::from_secs(2);

/// An item that a search found.
#[derive(Clone, Debug)]
pub struct FoundItem {
    /// Which one.
    pub record: ItemRecord,
    /// The title of a draft.
    pub title: Option<String>,
    /// The paths of its files. Like the title, they are only for officers who may read it.
    pub paths: Vec<String>,
}

/// What a search found besides submissions.
#[derive(Clone, Debug, Default)]
pub struct FoundItems {
    /// The newest matches.
    pub found: Vec<FoundItem>,
    /// How many there are in all.
    pub total: u64,
    /// How many items could not be read in full, or not yet, and so may match too.
    pub unread: u64,
}

/// What an item is found by.
#[derive(Clone, Copy)]
enum By<'a> {
    /// Every revision that was read.
    Indexed,
    Unreadable,
    Word(&'a str),
    Pair(u64),
    /// It has too many pairs to keep, so it matches a phrase by having its words.
    AnyPhrase,
    File(Hash),
    Mark(u64),
}

fn term(key: &SubmissionKey, by: By<'_>) -> Term {
    let text = match by {
        By::Indexed => "indexed".to_owned(),
        By::Unreadable => "unreadable".to_owned(),
        By::Word(word) => format!("word {word}"),
        By::AnyPhrase => "any phrase".to_owned(),
        By::Pair(pair) => format!("pair {pair}"),
        By::File(sha256) => format!("file {sha256}"),
        By::Mark(hash) => format!("mark {hash}"),
    };
    short(key.fingerprint("attestry/search-item/v1", &text))
}

fn revision_id(item: &ItemRecord) -> Uuid {
    let parts: [&[u8]; 3] =
        [b"attestry/item-revision/v2", item.vault_id.as_bytes(), &item.revision];
    let digest = Hash::of_parts(&parts);
    own_id(std::array::from_fn(|at| digest.0[at]))
}

/// The inventory's items by revision ID, as far as the index has them.
pub(in crate::legal) struct ItemIndex {
    key: SubmissionKey,
    items: HashMap<Uuid, ItemRecord>,
    /// Those that are still to be read.
    due: Vec<Uuid>,
}

impl LegalService {
    /// Overwrites the terms of what was changed or destroyed, and waits at most about `within` for new items to be read.
    pub(in crate::legal) async fn index_items(
        &self,
        within: Duration,
    ) -> Result<ItemIndex, ServiceError> {
        self.index_items_of(&[ItemKind::Draft, ItemKind::Attachments], within).await
    }

    /// The same, but only items of these kinds are read and waited for. Reads go on after that time.
    pub(in crate::legal) async fn index_items_of(
        &self,
        kinds: &[ItemKind],
        within: Duration,
    ) -> Result<ItemIndex, ServiceError> {
        let (started, search) = (Instant::now(), self.kernel.ledger.search());
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let mut index = {
            let mut revisions = self.item_reads.revisions.lock().await;
            let records = self.item_records().await?.into_iter();
            let items: HashMap<_, _> = records.map(|it| (revision_id(&it), it)).collect();
            let known = search.find_stated(&[term(&key, By::Indexed)], None, u32::MAX).await?;
            let (known, stale): (Vec<Uuid>, Vec<Uuid>) =
                known.into_iter().partition(|id| items.contains_key(id));
            let known: HashSet<Uuid> = known.into_iter().collect();
            *revisions = items.keys().map(|id| (*id, known.contains(id))).collect();
            if !stale.is_empty() {
                search.forget(&stale).await?;
                self.intake.workers().retire_all();
            }
            let due = items.keys().filter(|id| !known.contains(id)).copied().collect();
            ItemIndex { key, items, due }
        };
        let mut waiting = Vec::from_iter(
            index.due.iter().copied().filter(|id| kinds.contains(&index.items[id].kind)),
        );
        while !waiting.is_empty() && started.elapsed() < within {
            let ended = self.item_reads.ended.notified();
            for id in &waiting {
                if let Some(read) = self.item_reads.start(*id, index.items[id].kind).await {
                    self.read_item(&index.key, index.items[id].clone(), read).await?;
                }
            }
            self.item_reads.retain_due(&mut waiting).await;
            if !waiting.is_empty() {
                let left = within.saturating_sub(started.elapsed()).min(NEWEST_WITHIN);
                let _or_look_again = tokio::time::timeout(left, ended).await;
                self.item_reads.retain_due(&mut waiting).await;
                self.item_reads.require_no_outage(&waiting)?;
            }
        }
        self.item_reads.retain_due(&mut index.due).await;
        Ok(index)
    }

    /// Keeps the index close to the inventory, so that searches find little left to read.
    pub(crate) async fn follow_items(&self) -> Result<bool, ServiceError> {
        // The same job indexes submissions, which must not wait for a slow attachment.
        Ok(!Box::pin(self.index_items(Duration::from_millis(200))).await?.due.is_empty())
    }

    /// Begins to read an item in the background. No lock is held meanwhile.
    async fn read_item(
        &self,
        key: &SubmissionKey,
        record: ItemRecord,
        read: Started,
    ) -> Result<(), ServiceError> {
        let item = unless_damaged(record.vault_id, self.open_item(record).await)?;
        let (intake, key) = (Arc::clone(&self.intake), key.clone());
        self.intake.spawn(async move {
            let terms = item_terms(&intake, &key, item).await;
            read.finish(intake.kernel.ledger.search(), terms).await;
        });
        Ok(())
    }

    /// The revisions that have all of these.
    async fn having(
        &self,
        index: &ItemIndex,
        all: impl IntoIterator<Item = By<'_>>,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let all = all.into_iter().chain([By::Indexed]);
        let terms: Vec<Term> = all.map(|by| term(&index.key, by)).collect();
        Ok(self
            .kernel
            .ledger
            .search()
            .find_stated(&terms, None, u32::MAX)
            .await?
            .into_iter()
            .collect())
    }

    /// The items of one program or of all that match keywords, or whose contractor these name.
    pub(in crate::legal) async fn items_matching<'a>(
        &self,
        index: &'a ItemIndex,
        (officer, program): (&KeyRecord, Option<&str>),
        alternatives: &[String],
    ) -> Result<Vec<&'a ItemRecord>, ServiceError> {
        let (mut found, mut people) = (HashSet::new(), HashSet::new());
        if index.items.is_empty() {
            return Ok(Vec::new());
        }
        for pattern in self.patterns(program, alternatives).await? {
            let Pattern::Text { words, phrases } = pattern else { continue };
            let words: Vec<By<'_>> = words.iter().map(|word| By::Word(word)).collect();
            let pairs: Vec<By<'_>> = phrases.concat().into_iter().map(By::Pair).collect();
            if !pairs.is_empty() {
                found.extend(self.having(index, [&words[..], &[By::AnyPhrase]].concat()).await?);
            }
            found.extend(self.having(index, [words, pairs].concat()).await?);
        }
        let has_people = index.items.values().any(|it| it.person.is_some());
        for alternative in if has_people { alternatives } else { &[] } {
            let named = self.people_named(officer, program, alternative).await?;
            people.extend(named.into_iter().map(|person| person.id));
        }
        let is_match = |id, item: &ItemRecord| {
            is_searched(item, officer, program)
                && (found.contains(id) || item.person.is_some_and(|it| people.contains(&it)))
        };
        Ok(index.items.iter().filter(|(id, item)| is_match(*id, item)).map(|it| it.1).collect())
    }

    /// The items of one program, or of all, with files that cannot be read in full, newest first.
    pub(in crate::legal) async fn unreadable_items(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
    ) -> Result<Vec<ItemRecord>, ServiceError> {
        let mut index = self.index_items_of(&[ItemKind::Draft], NEWEST_WITHIN).await?;
        let unread = self.having(&index, [By::Unreadable]).await?;
        let mut items = Vec::from_iter(unread.iter().filter_map(|id| index.items.remove(id)));
        items.retain(|it| is_searched(it, officer, program));
        items.sort_unstable_by_key(|it| std::cmp::Reverse((it.stored_at, it.id)));
        Ok(items)
    }

    /// Forgets the reader's failures on an item and removes its terms, so that it is due again.
    pub(super) async fn index_again(&self, item: &ItemRecord) -> Result<(), ServiceError> {
        self.intake.forget_reads(&[item.vault_id]).await?;
        let (id, mut revisions) = (revision_id(item), self.item_reads.revisions.lock().await);
        self.kernel.ledger.search().forget(&[id]).await?;
        revisions.entry(id).and_modify(|is_indexed| *is_indexed = false);
        Ok(())
    }

    /// The items that fit a search which was authorized for one program or for all. Each draft among them is logged as
    /// viewed. Items have no status, so a search by status finds none.
    pub(super) async fn search_items(
        &self,
        (officer, program): (&KeyRecord, Option<&str>),
        (looked_for, example): (&LookedFor, Option<&Sketch>),
        stated: &Stated,
    ) -> Result<FoundItems, Rejection> {
        let mut answer = FoundItems::default();
        let index = self.index_items(NEWEST_WITHIN).await?;
        if looked_for.state.is_some() || index.items.is_empty() {
            return Ok(answer);
        }
        let mut left = self.items_in_scope(&index, (officer, program), looked_for).await?;
        if looked_for.words.is_some() || looked_for.excerpt.is_some() || example.is_some() {
            let mut unread = self.having(&index, [By::Unreadable]).await?;
            unread.extend(&index.due);
            for (id, item) in &left {
                answer.unread +=
                    u64::from(unread.contains(id) && self.may_see_item(officer, item).await?);
            }
        }
        if let Some(query) = &looked_for.words {
            let alternatives = alternatives(query)?;
            let matching = self.items_matching(&index, (officer, program), &alternatives).await?;
            let matching: HashSet<Uuid> = matching.iter().map(|it| it.id).collect();
            left.retain(|(_, item)| matching.contains(&item.id));
        }
        let mut copies = HashSet::new();
        if let Some(sha256) = looked_for.file {
            copies = self.having(&index, [By::File(sha256)]).await?;
            let hashes = example.iter().flat_map(|example| example.hashes());
            let marks: Vec<Term> = hashes.map(|hash| term(&index.key, By::Mark(hash))).collect();
            let alike = self.kernel.ledger.search().having_any(&marks).await?;
            let alike: HashSet<Uuid> = alike.into_iter().map(|(_, id)| id).collect();
            left.retain(|(id, _)| copies.contains(id) || alike.contains(id));
        }
        let not_yet_read: HashSet<&Uuid> = index.due.iter().collect();
        let (excerpt, mut read) = (looked_for.excerpt.as_deref().map(Excerpt::new).transpose()?, 0);
        for (id, record) in left {
            // Asked only of matches, because it takes long for the attachments of a large case.
            if !self.may_see_item(officer, record).await? {
                continue;
            }
            let example = example.filter(|_| !copies.contains(&id));
            let is_read = excerpt.is_some() || example.is_some();
            // It is counted as unread, and its reader may be stuck.
            if is_read && record.kind == ItemKind::Attachments && not_yet_read.contains(&id) {
                continue;
            }
            read += usize::from(is_read);
            if is_read && read > READ_MAX {
                answer.unread += 1;
                continue;
            }
            if !is_read && answer.found.len() == FOUND_MAX {
                answer.total += 1;
                continue;
            }
            let item = self.open_item(record.clone()).await?;
            let is_gone = item.files.is_empty() && item.title.is_none();
            if !is_gone && self.item_has(&item, excerpt.as_ref(), example).await? {
                answer.total += 1;
                let mut found = FoundItem { record: item.record, title: None, paths: Vec::new() };
                if record.kind == ItemKind::Attachments
                    || self.may_read_item(officer, record).await?
                {
                    found.title = item.title;
                    found.paths.extend(item.files.into_iter().map(|file| file.path));
                }
                answer.found.push(found);
            }
        }
        answer.found.truncate(FOUND_MAX);
        let (mut noting, opened) = (Vec::new(), (AccessAct::View, AccessObject::Record));
        for it in answer.found.iter().filter(|it| it.record.kind == ItemKind::Draft) {
            noting.push(self.kernel.note_access(officer, it.record.vault_id, opened, stated));
        }
        try_join_all(noting).await?;
        Ok(answer)
    }

    /// The revisions that the officer may see and that fit the program, the dates and the custodian, newest first.
    async fn items_in_scope<'a>(
        &self,
        index: &'a ItemIndex,
        (officer, program): (&KeyRecord, Option<&str>),
        looked_for: &LookedFor,
    ) -> Result<Vec<(Uuid, &'a ItemRecord)>, ServiceError> {
        let keeper = match looked_for.kept_by {
            Some(key) => Some(self.identity.latest_key(key).await?.person),
            None => None,
        };
        let (from, until) = looked_for.begun;
        let dates = from.unwrap_or(i64::MIN)..=until.unwrap_or(i64::MAX);
        let mut left = Vec::new();
        for (id, item) in &index.items {
            if is_searched(item, officer, program)
                && keeper.is_none_or(|person| person.is_some() && person == item.person)
                && dates.contains(&item.stored_at)
            {
                left.push((*id, item));
            }
        }
        left.sort_unstable_by_key(|(_, item)| std::cmp::Reverse((item.stored_at, item.id)));
        Ok(left)
    }

    async fn item_has(
        &self,
        item: &Item,
        excerpt: Option<&Excerpt>,
        example: Option<&Sketch>,
    ) -> Result<bool, ServiceError> {
        let (id, lane) = (item.record.vault_id, lane_of(item, Lane::Request));
        if let Some(excerpt) = excerpt {
            let files = item.files.iter().map(|file| (file.path.clone(), file.sha256)).collect();
            // An item with a failed file is counted as unread already.
            if self.files_have_excerpt((id, lane), files, excerpt).await? != Some(true) {
                return Ok(false);
            }
        }
        let Some(example) = example else { return Ok(true) };
        let reader = self.intake.text_reader(lane)?.with_ocr(self.intake.pictures.get());
        for file in item.files.iter().filter(|file| file.size <= FILE_BYTES_MAX) {
            let example = example.clone();
            let is_like = move |text: Transcript| example.finds(&Sketch::for_search(&text.body));
            if self.intake.with_transcript(id, file, &reader, is_like).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Whether a search of one program, or of all, includes an item. Attachments belong to `operations`, but a program's own
/// officers handle some notices too; callers check who may see the case.
fn is_searched(item: &ItemRecord, officer: &KeyRecord, program: Option<&str>) -> bool {
    program.is_none_or(|program| {
        program == item.program
            || (item.kind == ItemKind::Attachments && program == officer.program)
    })
}

/// Anyone can attach files to a notice.
fn lane_of(item: &Item, otherwise: Lane) -> Lane {
    if item.record.kind == ItemKind::Attachments { Lane::Anonymous } else { otherwise }
}

/// The terms of an item; of `None`, those of one that cannot be opened.
async fn item_terms(
    intake: &IntakeService,
    key: &SubmissionKey,
    item: Option<Item>,
) -> Result<BTreeSet<Term>, ServiceError> {
    let mut terms = BTreeSet::from([term(key, By::Indexed)]);
    let Some(item) = item else {
        terms.insert(term(key, By::Unreadable));
        return Ok(terms);
    };
    let names = item.files.iter().filter_map(|file| Some(file.path.split_once('/')?.1));
    for name in names.chain(item.title.as_deref()) {
        terms.extend(words(name).iter().map(|word| term(key, By::Word(word))));
        terms.extend(pairs(name).into_iter().map(|pair| term(key, By::Pair(pair))));
    }
    let (id, reader) = (
        item.record.vault_id,
        intake.text_reader(lane_of(&item, Lane::Background))?.with_ocr(intake.pictures.get()),
    );
    for file in &item.files {
        terms.insert(term(key, By::File(file.sha256)));
        let read = intake.with_transcript(id, file, &reader, FileText::of);
        let text = if file.size > FILE_BYTES_MAX { None } else { unless_damaged(id, read.await)? };
        if text.as_ref().is_none_or(|text| text.is_partial) {
            terms.insert(term(key, By::Unreadable));
        }
        let Some(text) = text else { continue };
        terms.extend(text.words.iter().map(|word| term(key, By::Word(word))));
        if terms.len() + text.pairs.len() > TERMS_MAX {
            terms.insert(term(key, By::AnyPhrase));
        } else {
            terms.extend(text.pairs.iter().map(|pair| term(key, By::Pair(*pair))));
        }
        terms.extend(text.sketch.hashes().map(|hash| term(key, By::Mark(hash))));
    }
    Ok(terms)
}

impl ItemIndex {
    /// The drafts for a person.
    pub(in crate::legal) fn drafts_of(&self, person: Uuid) -> impl Iterator<Item = &ItemRecord> {
        self.items.values().filter(move |item| item.person == Some(person))
    }
}
