//! Files on which the reader failed, so that no search or keyword hold has seen their text.

use std::collections::{HashMap, HashSet};

use attestry_proof::payload::access::{AccessAct, AccessObject};
use attestry_store::{ledger::KeyRecord, legal::search::Term};
use uuid::Uuid;

use super::find::UNREAD_LISTED;
use crate::{
    ServiceError, boxed,
    intake::reread::{FailedFile, Reread},
    kernel::{access::Stated, authorize::Action},
    legal::{LegalService, inventory::ItemKind},
};

/// Most files that are named for one submission, draft or case.
const FILES_LISTED: usize = 20;

/// A file that was not read, and where it is.
#[derive(Clone, Debug)]
pub struct ReaderFailure {
    /// `None` in a submission.
    pub item: Option<ItemKind>,
    /// The submission, draft or case.
    pub id: Uuid,
    /// The file.
    pub file: FailedFile,
}

impl LegalService {
    /// The newest failed files that the officer may read, in one program or in all. Their names are content, so each
    /// submission and draft among them is logged as viewed.
    #[boxed]
    pub async fn reader_failures(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        stated: &Stated,
    ) -> Result<Vec<ReaderFailure>, ServiceError> {
        let mut found = Vec::new();
        for (id, _) in self.kernel.ledger.texts().unread(program, UNREAD_LISTED).await?.newest {
            found.push((None, id, id, self.intake.failed_files_for(officer, id).await?));
        }
        let mut listed = 0;
        for record in self.unreadable_items(officer, program).await? {
            let (kind, id, owner) = (record.kind, record.id, record.vault_id);
            if listed < UNREAD_LISTED
                && self.intake.has_failures(owner).await?
                && self.may_read_item(officer, &record).await?
            {
                let files = self.open_item(record).await?.files;
                found.push((Some(kind), id, owner, self.intake.failed_among(owner, files).await?));
                listed += 1;
            }
        }
        let mut failures = Vec::new();
        for (item, id, owner, files) in found {
            if !files.is_empty() && item != Some(ItemKind::Attachments) {
                let viewed = (AccessAct::View, AccessObject::Record);
                self.kernel.note_access(officer, owner, viewed, stated).await?;
            }
            let files = files.into_iter().take(FILES_LISTED);
            failures.extend(files.map(|file| ReaderFailure { item, id, file }));
        }
        Ok(failures)
    }

    /// Forgets the reader's failures on a submission, a draft or the attachments of a case, which are then read again.
    /// Officers of `operations` may do so for whatever their searches find, but learn only of files that they may read.
    #[boxed]
    pub async fn reread(&self, caller: &KeyRecord, id: Uuid) -> Result<Reread, ServiceError> {
        let without_files = |reread| Reread { files: Vec::new(), ..reread };
        let unknown = match self.kernel.submission_for(caller, Action::ReadContent, id).await {
            Ok((record, _)) => return self.intake.reread(&record).await,
            Err(unknown @ ServiceError::NotFound { .. }) => unknown,
            Err(error) => return Err(error),
        };
        if self.kernel.handles_all_programs(caller)
            && let Some(record) = self.kernel.ledger.submission(id).await?
        {
            return self.intake.reread(&record).await.map(without_files);
        }
        let Some(record) = self.item_records().await?.into_iter().find(|it| it.id == id) else {
            return Err(unknown);
        };
        if !self.may_see_item(caller, &record).await? {
            return Err(unknown);
        }
        let may_read = self.may_read_item(caller, &record).await?;
        let item = self.open_item(record).await?;
        let files = self.intake.failed_among(item.record.vault_id, item.files).await?;
        if !files.is_empty() {
            self.index_again(&item.record).await?;
        }
        let reread = Reread { is_queued: !files.is_empty(), files };
        Ok(if may_read { reread } else { without_files(reread) })
    }

    /// Queues the failed files of these submissions and drafts for a last attempt before they are destroyed. A failure
    /// may have been the worker's and not the file's, and only text that was read can match a hold or be banned.
    ///
    /// Each file gets this attempt once in a run of the service, so that it cannot put off its destruction for good.
    pub(in crate::legal) async fn retry_before_destruction(
        &self,
        ids: &[Uuid],
    ) -> Result<(), ServiceError> {
        if ids.is_empty() {
            return Ok(());
        }
        let mut retried = self.last_attempts.lock().await;
        let mut failed: HashMap<Uuid, Vec<Term>> = HashMap::new();
        for (owner, file) in self.intake.all_failed().await? {
            failed.entry(owner).or_default().push(file);
        }
        failed.retain(|_, files| !files.iter().all(|file| retried.contains(file)));
        if failed.is_empty() {
            return Ok(());
        }
        let ids: HashSet<&Uuid> = ids.iter().collect();
        for draft in self.item_records().await?.iter().filter(|it| ids.contains(&it.id)) {
            if let Some(files) = failed.remove(&draft.vault_id) {
                self.index_again(draft).await?;
                retried.extend(files);
            }
        }
        for (submission, files) in failed.into_iter().filter(|(id, _)| ids.contains(id)) {
            self.intake.index_again(submission).await?;
            retried.extend(files);
        }
        Ok(())
    }
}
