//! Files on which the reader failed, so that no search or keyword hold has seen their text.

use attestry_proof::payload::access::{AccessAct, AccessObject};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::find::UNREAD_LISTED;
use crate::{
    ServiceError,
    intake::reread::{FailedFile, Reread},
    kernel::access::Stated,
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
    pub(in crate::legal) async fn reader_failures(
        &self,
        officer: &KeyRecord,
        program: Option<&str>,
        stated: &Stated,
    ) -> Result<Vec<ReaderFailure>, ServiceError> {
        let Some(texts) = self.intake.texts() else { return Ok(Vec::new()) };
        let mut found = Vec::new();
        for (id, _) in texts.unread(program, UNREAD_LISTED).await?.newest {
            found.push((None, id, id, self.intake.failed_files_for(officer, id).await?));
        }
        let mut listed = 0;
        for record in self.unreadable_items(program).await? {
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
    pub(in crate::legal) async fn reread(
        &self,
        caller: &KeyRecord,
        id: Uuid,
    ) -> Result<Reread, ServiceError> {
        let unknown = match self.intake.reread(caller, id).await {
            Err(unknown @ ServiceError::NotFound { .. }) => unknown,
            answer => return answer,
        };
        let Some(record) = self.item_records().await?.into_iter().find(|it| it.id == id) else {
            return Err(unknown);
        };
        if !self.may_read_item(caller, &record).await? {
            return Err(unknown);
        }
        let item = self.open_item(record).await?;
        let files = self.intake.failed_among(item.record.vault_id, item.files).await?;
        if !files.is_empty() {
            self.intake.forget_reads(&[item.record.vault_id]).await?;
            self.index_again(&item.record).await?;
        }
        Ok(Reread { is_queued: !files.is_empty(), files })
    }
}
