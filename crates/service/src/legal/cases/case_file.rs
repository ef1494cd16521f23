//! A case's file: its owner, the claimant's address and deadline, the officers' words about each item, the cover letter, and
//! what was sent. Typed records are its only store.

use std::collections::{BTreeMap, BTreeSet};

use attestry_api::legal::case_file::{DispatchInfo, ItemEdit};
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::fields::{Date, KeyId},
    record::{
        Content,
        case::{CaseChange, CaseEntry, Dispatch},
    },
    size::LeafIndex,
};
use attestry_store::{ledger::KeyRecord, legal::CaseRecord};
use uuid::Uuid;

use crate::{ServiceError, kernel::genesis::timestamp, legal::LegalService};

/// Most bytes of the changes in one record, which leaves room for its other fields.
const RECORD_BYTES_MAX: usize = 48 << 10;

/// What officers wrote about a submission. Each text is empty unless they did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ItemText {
    /// What the claimant is told it is.
    pub description: String,
    /// The claimant's exhibit that it corresponds to.
    pub exhibit: String,
    /// A private note.
    pub note: String,
    pub(super) noted_at: i64,
}

impl ItemText {
    /// What the claimant reads.
    pub(super) fn caption(&self) -> String {
        let exhibit =
            (!self.exhibit.is_empty()).then(|| format!("Corresponds to: {}", self.exhibit));
        Vec::from_iter(std::iter::once(self.description.clone()).chain(exhibit))
            .join("\n")
            .trim()
            .to_owned()
    }
}

/// A package for the claimant that an officer has downloaded.
#[derive(Clone, Copy, Debug)]
pub struct ExportedPackage {
    /// Its hash.
    pub sha256: Hash,
    /// The officer's key.
    pub by: Thumbprint,
    /// When, in Unix seconds.
    pub at: i64,
    /// How many steps the case had.
    pub(super) steps: usize,
}

/// The present state of a case's file.
#[derive(Clone, Debug, Default)]
pub struct CaseFile {
    /// `None` until an officer has assigned the case, or has left it without an owner.
    pub(super) owner: Option<Option<Thumbprint>>,
    /// The claimant's address.
    pub address: String,
    /// The last day that the claimant allows for a reply.
    pub deadline: Option<Date>,
    /// Each day that has been the latest deadline so far, with the number of messages that were on record by then.
    periods: BTreeMap<Date, usize>,
    /// Counts the changes to what the reply's form shows.
    pub revision: usize,
    /// The officers' words, by submission.
    pub items: BTreeMap<Uuid, ItemText>,
    /// Whether each recipient's name is withheld, with the position of that decision.
    names: BTreeMap<Thumbprint, (bool, LeafIndex)>,
    /// The text, and the hash of the facts that it was written for.
    pub(super) cover_letter: Option<(String, Hash)>,
    /// The packages, oldest first.
    pub packages: Vec<ExportedPackage>,
    /// The messages to the claimant, each with the Unix second at which it was recorded.
    pub sent: Vec<(Dispatch, i64)>,
}

impl CaseFile {
    pub(super) fn apply(
        &mut self,
        change: CaseChange,
        (index, by, at): (LeafIndex, Thumbprint, i64),
    ) {
        use CaseChange as C;
        self.revision += usize::from(!matches!(
            change,
            C::Owner(_) | C::Note { .. } | C::PackageExported { .. } | C::Sent(_)
        ));
        match change {
            CaseChange::Owner(owner) => self.owner = Some(owner.map(|it| it.0)),
            CaseChange::Address(address) => self.address = address,
            CaseChange::Deadline(day) => {
                self.deadline = day;
                if let Some(day) = day.filter(|day| self.periods.range(day..).next().is_none()) {
                    self.periods
                        .insert(day, if self.periods.is_empty() { 0 } else { self.sent.len() });
                }
            }
            CaseChange::Description { submission, text } => {
                self.items.entry(submission.0).or_default().description = text;
            }
            CaseChange::Exhibit { submission, text } => {
                self.items.entry(submission.0).or_default().exhibit = text;
            }
            CaseChange::Note { submission, text } => {
                let item = self.items.entry(submission.0).or_default();
                (item.note, item.noted_at) = (text, at);
            }
            CaseChange::RecipientName { recipient, is_withheld } => {
                self.names.insert(recipient.0, (is_withheld, index));
            }
            CaseChange::CoverLetter { text, facts } => {
                self.cover_letter = (!text.is_empty()).then_some((text, facts.0));
            }
            CaseChange::PackageExported { sha256, steps } => {
                self.packages.push(ExportedPackage { sha256: sha256.0, by, at, steps });
            }
            CaseChange::Sent(dispatch) => self.sent.push((dispatch, at)),
        }
    }

    /// The messages that can meet the claimant's deadline. A later deadline than any before asks for a new reply, while a
    /// corrected one does not.
    pub(super) fn sent_in_period(&self) -> &[(Dispatch, i64)] {
        let period = self.deadline.and_then(|day| self.periods.range(day..).next());
        &self.sent[period.map_or(0, |(_, earlier)| *earlier)..]
    }

    /// The saved cover letter; empty if there is none.
    #[must_use]
    pub fn letter(&self) -> &str {
        self.cover_letter.as_ref().map_or("", |(text, _)| text)
    }

    /// The words about a submission.
    #[must_use]
    pub fn item(&self, submission: Uuid) -> ItemText {
        self.items.get(&submission).cloned().unwrap_or_default()
    }

    /// Whether a cover letter is saved.
    #[must_use]
    pub const fn has_cover_letter(&self) -> bool {
        self.cover_letter.is_some()
    }

    pub(super) fn item_infos(&self) -> Vec<ItemEdit> {
        let filled = |text: &String| Some(text.clone()).filter(|it| !it.is_empty());
        let infos = self.items.iter().map(|(submission, item)| ItemEdit {
            submission: *submission,
            description: filled(&item.description),
            exhibit: filled(&item.exhibit),
            note: filled(&item.note),
        });
        infos
            .filter(|it| *it != ItemEdit { submission: it.submission, ..ItemEdit::default() })
            .collect()
    }

    pub(super) fn dispatch_infos(&self) -> Vec<DispatchInfo> {
        let info = |(dispatch, _): &(Dispatch, i64)| DispatchInfo {
            what: dispatch.kind.as_str().to_owned(),
            on: dispatch.on.to_string(),
            means: dispatch.means.as_str().to_owned(),
            to: dispatch.to.clone(),
            package: dispatch.package.map(|it| it.0.to_hex()),
        };
        self.sent.iter().map(info).collect()
    }
}

impl LegalService {
    pub(super) async fn case_file(&self, case: Uuid) -> Result<CaseFile, ServiceError> {
        let mut file = CaseFile::default();
        for open in Box::pin(self.kernel.open_records(case)).await? {
            let Some(entry) = open.record.case_entry() else { continue };
            for change in &entry.changes {
                file.apply(change.clone(), (open.index, entry.by.0, entry.at.unix_seconds()));
            }
        }
        Ok(file)
    }

    /// Logs changes in one transaction.
    pub(super) async fn log_changes(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        changes: Vec<CaseChange>,
    ) -> Result<(), ServiceError> {
        let (mut groups, mut bytes) = (Vec::<Vec<CaseChange>>::new(), 0);
        for change in changes {
            let size = serde_json::json!(change).to_string().len();
            match groups.last_mut() {
                Some(group) if bytes + size <= RECORD_BYTES_MAX => group.push(change),
                _ => {
                    groups.push(vec![change]);
                    bytes = 0;
                }
            }
            bytes += size;
        }
        let (by, at) = (KeyId(officer.key.thumbprint()), timestamp(self.kernel.clock.now())?);
        let mut entries = Vec::new();
        for changes in groups {
            let content = Content::Case(CaseEntry { by, at, changes });
            entries.push((
                self.kernel.typed_record(Some(case), content, (vec![], vec![])).await?,
                None,
            ));
        }
        if !entries.is_empty() {
            self.kernel.append_all(entries).await?;
        }
        Ok(())
    }

    /// Those of these recipients whom the claimant is not told of by name. A restore may have lost such a decision, so every
    /// name in an older case is then withheld until an officer decides again.
    pub(super) async fn withheld_among(
        &self,
        record: &CaseRecord,
        file: &CaseFile,
        labs: BTreeSet<Thumbprint>,
    ) -> Result<BTreeSet<Thumbprint>, ServiceError> {
        let mut decisions = Vec::from_iter(&file.names);
        decisions.sort_by_key(|(_, (_, index))| *index);
        let mut by_newest_key = BTreeMap::new();
        for (key, (is_withheld, index)) in decisions {
            by_newest_key
                .insert(self.newest_key(*key).await?, *is_withheld || self.precedes_loss(*index));
        }
        let by_default = self.precedes_loss(record.opened);
        let mut names = BTreeSet::new();
        for (key, _) in by_newest_key.iter().filter(|(_, is_withheld)| **is_withheld) {
            names.extend(self.name_of(*key).await?.map(|name| name.to_lowercase()));
        }
        let mut withheld = BTreeSet::new();
        for lab in labs {
            let is_withheld = match by_newest_key.get(&lab) {
                Some(is_withheld) => *is_withheld,
                // Another account under a withheld name would give that name away.
                None => {
                    by_default
                        || self
                            .name_of(lab)
                            .await?
                            .is_some_and(|name| names.contains(&name.to_lowercase()))
                }
            };
            withheld.extend(is_withheld.then_some(lab));
        }
        Ok(withheld)
    }
}
