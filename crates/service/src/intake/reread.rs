//! Another attempt at the files on which the reader failed.

use std::collections::HashMap;

use attestry_proof::hash::Hash;
use attestry_scrub::report::READER_FAILED;
use attestry_store::{
    ledger::{KeyRecord, SubmissionRecord},
    legal::search::Term,
};
use attestry_vault::VaultError;
use attestry_worker::Failure;
use uuid::Uuid;

use super::{IntakeService, scan::REPORT_BYTES_MAX, texts::ListedFile};
use crate::{
    ServiceError, boxed,
    kernel::{authorize::Action, setback},
};

/// A file on which this node's reader failed.
#[derive(Clone, Debug)]
pub struct FailedFile {
    /// Its path.
    pub path: String,
    /// Its SHA-256.
    pub sha256: Hash,
    /// Why it was not read.
    pub failure: Failure,
}

/// What a request to read again has found.
pub struct Reread {
    /// The files on which the reader had failed.
    pub files: Vec<FailedFile>,
    /// Whether anything is read again.
    pub is_queued: bool,
}

impl IntakeService {
    /// Forgets the reader's failures on a submission, and indexes and scans it again in the background.
    pub(crate) async fn reread(&self, record: &SubmissionRecord) -> Result<Reread, ServiceError> {
        let submission = record.id;
        let files = self.failed_files(submission).await?;
        let must_scan = self.needs_new_scan(record).await?;
        let reread = Reread { is_queued: must_scan || !files.is_empty(), files };
        if !reread.is_queued {
            return Ok(reread);
        }
        // Each scan can keep a worker busy for minutes.
        let mut turn = None;
        if must_scan {
            turn = Some(self.rereads.acquire().await.ok_or(ServiceError::Busy)?);
        }
        self.index_again(submission).await?;
        if let Some(this) = self.this.upgrade().filter(|_| must_scan) {
            self.spawn(async move {
                let _turn = turn;
                let scan = async {
                    let record = this.kernel.ledger.submission(submission).await?;
                    let Some(record) = record.filter(|it| !it.lifecycle().is_final()) else {
                        return Ok(());
                    };
                    this.scan(&record, true).await
                };
                if let Err(error) =
                    this.kernel.unless_taken(&format!("scan:{submission}"), Box::pin(scan)).await
                {
                    setback::note(
                        format_args!("the scan of submission {submission} failed"),
                        &error,
                    );
                }
            });
        }
        Ok(reread)
    }

    /// Forgets the reader's failures on a submission, and queues its files for the index.
    pub(crate) async fn index_again(&self, submission: Uuid) -> Result<(), ServiceError> {
        self.forget_reads(&[submission]).await?;
        self.kernel.ledger.texts().note_due(submission).await?;
        self.note_late(submission).await
    }

    /// Has a submission compared with the others once it is indexed, because they were decided without its text.
    pub(super) async fn note_late(&self, submission: Uuid) -> Result<(), ServiceError> {
        Ok(self.kernel.ledger.attempts().note_late(submission).await?)
    }

    /// Whether the reader failed during the last scan of a submission that can still be scanned.
    #[boxed]
    pub async fn needs_new_scan(&self, record: &SubmissionRecord) -> Result<bool, ServiceError> {
        Ok(!record.lifecycle().is_final()
            && record.scan.is_some()
            && self.has_failed_scan(record.id).await?
            && self.has_files_to_scan(record.id).await?)
    }

    /// Every file on which the reader failed, with the ID that it is stored under.
    pub(crate) async fn all_failed(&self) -> Result<Vec<(Uuid, Term)>, ServiceError> {
        Ok(self.kernel.ledger.attempts().all_failed().await?)
    }

    /// The failed files of a submission, or none if the caller may not read it. The caller's access is not logged here.
    #[boxed]
    pub async fn failed_files_for(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<FailedFile>, ServiceError> {
        if !self.has_failures(submission).await? {
            return Ok(Vec::new());
        }
        match self.kernel.submission_for(caller, Action::ReadContent, submission).await {
            Ok((record, _)) if record.lifecycle().has_content() => {
                self.failed_files(submission).await
            }
            Ok(_) | Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => {
                Ok(Vec::new())
            }
            Err(error) => Err(error),
        }
    }

    pub(crate) async fn has_failures(&self, owner: Uuid) -> Result<bool, ServiceError> {
        Ok(!self.kernel.ledger.attempts().failures(owner).await?.is_empty())
    }

    async fn failed_files(&self, submission: Uuid) -> Result<Vec<FailedFile>, ServiceError> {
        self.failed_among(submission, self.listed_files(submission).await?).await
    }

    /// Those of the files stored under `owner` on which the reader failed.
    pub(crate) async fn failed_among(
        &self,
        owner: Uuid,
        files: Vec<ListedFile>,
    ) -> Result<Vec<FailedFile>, ServiceError> {
        let (failures, mut failed) = (
            HashMap::<_, _>::from_iter(self.kernel.ledger.attempts().failures(owner).await?),
            Vec::new(),
        );
        if failures.is_empty() {
            return Ok(failed);
        }
        for ListedFile { path, sha256, .. } in files {
            if let Some(code) = failures.get(&self.attempt_term(owner, sha256).await?) {
                failed.push(FailedFile { path, sha256, failure: Failure::from_code(code) });
            }
        }
        Ok(failed)
    }

    /// Whether the last report has a failure of the reader. Another node may have made it.
    async fn has_failed_scan(&self, submission: Uuid) -> Result<bool, ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let Some((scan, _)) = about.last_scan().filter(|(scan, _)| scan.not_read > 0) else {
            return Ok(false);
        };
        let report = self.kernel.vault.open_file(submission, scan.report_sha256.0, None).await?;
        if report.size > REPORT_BYTES_MAX {
            return Ok(false);
        }
        // In canonical JSON, no text can contain these bytes.
        let finding = format!(r#""rule":"{READER_FAILED}""#);
        Ok(String::from_utf8_lossy(&report.into_bytes().await.map_err(VaultError::from)?)
            .contains(&finding))
    }
}
