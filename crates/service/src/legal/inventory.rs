//! The inventory of stored content. Search, holds, packs, access requests, erasure and certificates enumerate it here.
//!
//! A submission's files are those of every version ([`crate::intake::IntakeService::listed_files`]). Everything else is
//! an [`Item`]: a new [`ItemKind`] does not compile until this module can list its files and say who may see it.

use std::collections::{BTreeSet, HashSet};

use attestry_proof::{hash::Hash, key::Thumbprint, payload::case::AnswerSays};
pub use attestry_store::legal::inventory::{ItemKind, ItemRecord};
use attestry_store::{ledger::KeyRecord, legal::HoldRecord};
use uuid::Uuid;

use super::{LegalService, cases::Answer, holds::programs_of};
use crate::{
    ServiceError, boxed,
    intake::{draft_content::Content, texts::ListedFile},
    kernel::authorize::{Action, Thing},
    releases::no_release,
};

/// Most submissions that a [`Listing`] names: as many as one case can concern.
const LISTED_MAX: u32 = 100_000;

/// Stored content that is not a submission, with its files.
pub(crate) struct Item {
    pub record: ItemRecord,
    pub title: Option<String>,
    /// The files that are stored, by path.
    pub files: Vec<ListedFile>,
}

/// Which items to list.
#[derive(Clone, Copy)]
pub(crate) enum Items<'a> {
    /// The drafts for a person.
    OfPerson(Uuid),
    /// The drafts that a hold covers.
    Under(&'a HoldRecord),
    /// The attachments of a case, and the originals of the submissions that it concerns.
    InCase(Uuid, &'a BTreeSet<Uuid>),
    /// The originals of these submissions.
    OriginalsOf(&'a BTreeSet<Uuid>),
}

/// What part of a program to list.
#[derive(Clone, Copy, Debug)]
pub enum Within<'a> {
    /// All of it.
    Program,
    /// The work of a key's holder, under any of their keys.
    Person(Thumbprint),
    /// The release with this name.
    Release(&'a str),
}

/// What a scope contains now.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    /// How many submissions.
    pub count: u64,
    /// Their IDs; none for a whole program.
    pub submissions: Vec<Uuid>,
    /// How many portal drafts.
    pub drafts: u64,
}

impl Listing {
    /// Whether the scope contains nothing.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.count == 0 && self.drafts == 0
    }
}

/// The word for a kind in the API and in packs.
#[must_use]
pub const fn kind_name(kind: ItemKind) -> &'static str {
    match kind {
        ItemKind::Draft => "draft",
        ItemKind::Attachments => "attachment",
    }
}

impl LegalService {
    /// Every item of every program.
    pub(super) async fn item_records(&self) -> Result<Vec<ItemRecord>, ServiceError> {
        Ok(self.kernel.ledger.inventory().items().await?)
    }

    /// Reads the list of an item's files. Destroyed content has none.
    pub(crate) async fn open_item(&self, record: ItemRecord) -> Result<Item, ServiceError> {
        let (title, mut files) = match record.kind {
            ItemKind::Draft => self.draft_files(record.id).await?,
            ItemKind::Attachments => (None, self.attached_files(record.id).await?),
        };
        let digests: Vec<Hash> = files.iter().map(|file| file.sha256).collect();
        if !digests.is_empty() {
            let stored = self.kernel.vault.stored(record.vault_id, &digests).await?;
            files.retain(|file| stored.contains(&file.sha256));
        }
        Ok(Item { record, title, files })
    }

    async fn draft_files(
        &self,
        id: Uuid,
    ) -> Result<(Option<String>, Vec<ListedFile>), ServiceError> {
        let content = match self.kernel.destroyer().portal_draft(id).await? {
            Some(draft) => Content::of(&self.kernel, &draft).await?,
            None => None,
        };
        let Some(Content { title, files, .. }) = content else { return Ok((None, Vec::new())) };
        let listed = files.into_iter().map(|file| ListedFile {
            sha256: file.sha256.0,
            path: format!("{}/{}", file.part.as_str(), file.path),
            size: file.size,
        });
        Ok((title, listed.collect()))
    }

    /// Each is in a numbered folder, because two can have the same name.
    async fn attached_files(&self, case: Uuid) -> Result<Vec<ListedFile>, ServiceError> {
        let mut files = Vec::new();
        let answers = self.kernel.ledger.parties().answers(case).await?;
        for said in answers.iter().filter(|it| it.says == AnswerSays::FileSent) {
            let written = self.small(case, said.sha256).await?.unwrap_or_default();
            let Ok(answer) = serde_json::from_slice::<Answer>(&written) else { continue };
            for sha256 in answer.files.iter().filter_map(|hex| Hash::from_hex(hex)) {
                if let Some(stored) = self.kernel.vault.file_record(case, sha256).await? {
                    let path = format!("{}/{}", files.len() + 1, answer.text);
                    files.push(ListedFile { sha256, path, size: stored.size });
                }
            }
        }
        Ok(files)
    }

    /// Whether a legal officer may know of an item.
    pub(super) async fn may_see_item(
        &self,
        officer: &KeyRecord,
        item: &ItemRecord,
    ) -> Result<bool, ServiceError> {
        match item.kind {
            ItemKind::Draft => Ok(self.kernel.handles_cases_of(officer, &item.program)
                || self.kernel.handles_all_programs(officer)),
            ItemKind::Attachments => match self.case_for_outsider(officer, item.id).await {
                Ok(_) => Ok(true),
                Err(ServiceError::NotFound { .. }) => Ok(false),
                Err(error) => Err(error),
            },
        }
    }

    /// Whether the officer may also read its title and the names of its files. Officers of `operations` find every draft, but
    /// read only those of their cases and holds.
    pub(super) async fn may_read_item(
        &self,
        officer: &KeyRecord,
        item: &ItemRecord,
    ) -> Result<bool, ServiceError> {
        let is_visiting =
            item.kind == ItemKind::Draft && !self.kernel.handles_cases_of(officer, &item.program);
        Ok(self.may_see_item(officer, item).await?
            && (!is_visiting || self.kernel.is_draft_open_to_operations(item.id).await?))
    }

    /// The items that have files and that the officer may see, oldest first.
    pub(crate) async fn items(
        &self,
        officer: &KeyRecord,
        which: Items<'_>,
    ) -> Result<Vec<Item>, ServiceError> {
        let held: HashSet<Uuid> = match which {
            Items::Under(hold) => {
                self.hold_matching_drafts().await?;
                self.kernel.ledger.inventory().drafts_under(hold.id).await?.into_iter().collect()
            }
            _ => HashSet::new(),
        };
        let mut records = self.item_records().await?;
        records.retain(|it| match (it.kind, which) {
            (ItemKind::Draft, Items::OfPerson(person)) => it.person == Some(person),
            (ItemKind::Draft, Items::Under(_)) => held.contains(&it.id),
            (ItemKind::Draft, Items::InCase(_, ids) | Items::OriginalsOf(ids)) => {
                ids.contains(&it.id)
            }
            (ItemKind::Attachments, Items::InCase(case, _)) => it.id == case,
            (ItemKind::Attachments, _) => false,
        });
        records.sort_unstable_by_key(|it| (it.kind, it.stored_at, it.id));
        let mut items = Vec::new();
        for record in records {
            if self.may_see_item(officer, &record).await? {
                items.extend(Some(self.open_item(record).await?).filter(|it| !it.files.is_empty()));
            }
        }
        Ok(items)
    }

    /// What a legal hold of this program would cover now. For `operations`, that spans all programs.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::UnknownKey`] or a failing store.
    #[boxed]
    pub async fn list_inventory<'a>(
        &'a self,
        officer: &KeyRecord,
        program: &str,
        within: Within<'a>,
    ) -> Result<Listing, ServiceError> {
        self.kernel.authorize(Some(officer), Action::PlaceHold, Thing::Program(program))?;
        let only = programs_of(program);
        let (inventory, persons) = (self.kernel.ledger.inventory(), self.kernel.ledger.persons());
        let mut drafts = inventory.items().await?;
        drafts
            .retain(|it| it.kind == ItemKind::Draft && only.is_none_or(|only| only == it.program));
        let submissions = match within {
            Within::Program => {
                let count = inventory.count_submissions(only).await?;
                return Ok(Listing { count, drafts: drafts.len() as u64, ..Listing::default() });
            }
            Within::Person(key) => {
                let key = self.key_to_hold(officer, program, key).await?;
                let elsewhere = match only {
                    None => self.in_other_programs(key.key.thumbprint()).await?,
                    Some(_) => Vec::new(),
                };
                let ids: Vec<Uuid> = elsewhere.iter().map(|it| it.id).chain(key.person).collect();
                drafts.retain(|it| it.person.is_some_and(|person| ids.contains(&person)));
                let mut work = persons.work_of(key.key.thumbprint(), only, LISTED_MAX).await?;
                for key in elsewhere.iter().filter_map(|it| it.keys.last()) {
                    work.extend(persons.work_of(*key, None, LISTED_MAX).await?);
                }
                work
            }
            Within::Release(name) => {
                let releases = self.kernel.ledger.releases();
                let release = releases.release(program, name).await?;
                let release = release.ok_or_else(|| no_release(program, name))?;
                drafts.clear();
                let members = releases.release_members(release.id, None, LISTED_MAX).await?;
                members.iter().map(|it| it.member.submission).collect()
            }
        };
        Ok(Listing { count: submissions.len() as u64, submissions, drafts: drafts.len() as u64 })
    }
}
