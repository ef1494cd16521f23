//! Submissions that are being prepared: files and payloads without a statement yet. A key may have a
//! number of them, and those that nobody goes on with are deleted.

use attestry_lifecycle::Obstacle;
use attestry_proof::hash::Hash;
use attestry_store::ledger::{DraftOutcome, KeyRecord};
use attestry_vault::UploadError;
use uuid::Uuid;

use super::IntakeService;
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        destruction::Destroyer,
        own_ids::require_submission_id,
        read::no_submission,
        setback,
    },
};

/// Submissions without statement that one key may have, by default.
pub const DRAFTS_MAX: u32 = crate::kernel::quotas::DRAFTS_DEFAULT;
/// How long a submission without statement, or an upload that does not move, is kept.
pub const ABANDONED_AFTER_S: i64 = 7 * 24 * 3600;
/// How exactly it is known when a draft was last worked on.
const TOUCHED_EVERY_S: i64 = 24 * 3600;

/// Uploads in one question.
const PAGE: u32 = 100;

/// What a submission is to a key that may write to it.
enum Standing {
    /// It has statements.
    Registered,
    /// It is being prepared; when that was last noted.
    Draft { touched_at: i64 },
    /// Nobody began it.
    New,
}

impl IntakeService {
    /// The submission may be written to by the caller: it is new or the caller's own, and neither
    /// withdrawn nor abandoned.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] for somebody else's, in the words that one that does not exist is
    /// answered with to readers; [`ServiceError::Withdrawn`], [`ServiceError::Abandoned`],
    /// [`ServiceError::Forbidden`].
    #[boxed]
    pub async fn writable_submission(
        &self,
        caller: &KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(), ServiceError> {
        self.standing(caller, action, submission).await.map(drop)
    }

    /// As [`Self::writable_submission`], and counts the submission among those the caller is
    /// preparing. To be called before anything is stored for it.
    ///
    /// # Errors
    /// Those, and [`ServiceError::TooManyOpen`].
    #[boxed]
    pub async fn prepare_submission(
        &self,
        caller: &KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<(), ServiceError> {
        let now = self.kernel.now();
        match self.standing(caller, action, submission).await? {
            Standing::Registered => return Ok(()),
            Standing::Draft { touched_at } if now - touched_at < TOUCHED_EVERY_S => return Ok(()),
            Standing::Draft { .. } | Standing::New => {}
        }
        let owner = caller.key.thumbprint();
        let limit = self.kernel.quotas().drafts;
        match self.kernel.ledger.touch_draft(submission, owner, now, limit).await? {
            DraftOutcome::Open => Ok(()),
            DraftOutcome::OfAnotherKey => Err(no_submission(submission)),
            DraftOutcome::Abandoned => Err(ServiceError::Abandoned { submission }),
            DraftOutcome::TooMany => Err(ServiceError::TooManyOpen { limit }),
        }
    }

    async fn standing(
        &self,
        caller: &KeyRecord,
        action: Action,
        submission: Uuid,
    ) -> Result<Standing, ServiceError> {
        require_submission_id(submission)?;
        self.kernel.authorize(Some(caller), action, Thing::OwnSubmission(submission))?;
        if let Some(record) = self.kernel.ledger.submission(submission).await? {
            if record.owner != caller.key.thumbprint() {
                self.kernel.submission_for(caller, action, submission).await?;
            } else if !record.attested.is_complete() {
                self.require_addressee(caller, submission).await?;
            }
            return match record.lifecycle().obstacle_to_change() {
                Some(Obstacle::Erased) => Err(ServiceError::Erased { submission }),
                Some(Obstacle::Withdrawn) => Err(ServiceError::Withdrawn { submission }),
                Some(Obstacle::Quarantined) | None => Ok(Standing::Registered),
            };
        }
        // Only who may attest begins a submission.
        self.kernel.authorize(Some(caller), Action::Attest, Thing::OwnSubmission(submission))?;
        self.require_addressee(caller, submission).await?;
        let caller = caller.key.thumbprint();
        match self.kernel.ledger.draft(submission).await? {
            None => Ok(Standing::New),
            Some(draft) if draft.owner != caller => Err(no_submission(submission)),
            Some(draft) if draft.abandoned => Err(ServiceError::Abandoned { submission }),
            Some(draft) => Ok(Standing::Draft { touched_at: draft.touched_at }),
        }
    }

    /// A portal draft's ID is reserved for the contractor whom it was prepared for.
    async fn require_addressee(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<(), ServiceError> {
        match self.kernel.destroyer().portal_draft(submission).await? {
            Some(draft) if draft.person != caller.person || draft.program != caller.program => {
                Err(no_submission(submission))
            }
            Some(draft) if draft.is_erased => Err(ServiceError::Erased { submission }),
            _ => Ok(()),
        }
    }

    /// Deletes what was left behind; the service does so by itself every hour.
    ///
    /// # Errors
    /// A failing ledger. What the vault could not delete is logged, and found again by the next sweep.
    #[boxed]
    pub async fn sweep(&self) -> Result<Swept, ServiceError> {
        if self.kernel.clock.has_jumped() {
            tracing::warn!(
                "the clock has jumped forward, so nothing expires until it is corrected or a day has passed"
            );
            return Ok(Swept::default());
        }
        let now = self.kernel.clock.now().timestamp();
        let before = now - ABANDONED_AFTER_S;
        let mut swept = Swept::default();
        let mut last = None;
        // One at a time: a hold may come while others are deleted.
        while let Some(draft) = self.kernel.ledger.abandon_draft(before, last).await? {
            last = Some(draft);
            // From here no statement about it is accepted. After a crash or a failure the next sweep
            // finds it again.
            match self.delete_draft(draft.1).await {
                Ok(()) => swept.drafts += 1,
                Err(error) => {
                    setback::note(
                        format_args!("the abandoned draft {} could not be deleted", draft.1),
                        &error,
                    );
                }
            }
        }
        loop {
            let uploads = self.kernel.ledger.idle_uploads(now, before, PAGE).await?;
            let earlier = swept.uploads;
            for (submission, sha256) in &uploads {
                swept.uploads += u64::from(self.abandon_upload(*submission, *sha256).await);
            }
            // Those that stay would be found again and again.
            if swept.uploads == earlier {
                break;
            }
        }
        if let Err(error) = self.kernel.vault.finish_deletions().await {
            setback::note(
                "the deletion of a file could not be finished",
                &ServiceError::from(error),
            );
        }
        self.kernel.ledger.drop_expired(now).await?;
        Ok(swept)
    }

    async fn delete_draft(&self, submission: Uuid) -> Result<(), ServiceError> {
        Destroyer { ledger: &self.kernel.ledger, vault: &self.kernel.vault }
            .abandoned_draft(submission)
            .await?;
        Ok(self.kernel.ledger.clear_draft(submission).await?)
    }

    /// Whether it is gone.
    async fn abandon_upload(&self, submission: Uuid, sha256: Hash) -> bool {
        match self.kernel.vault.abandon_upload(submission, sha256).await {
            // Its sender finished, or gave up, meanwhile.
            Ok(()) | Err(UploadError::NotOpen) => true,
            Err(error) => {
                setback::note(
                    format_args!("an upload of submission {submission} could not be abandoned"),
                    &error,
                );
                false
            }
        }
    }
}

/// What one sweep deleted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Swept {
    /// Submissions that never had a statement, with all their files and keys.
    pub drafts: u64,
    /// Uploads that were begun and not finished.
    pub uploads: u64,
}
