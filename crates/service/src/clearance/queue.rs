//! Hands out submissions so that no two reviewers work on the same one.
//!
//! A claim is a lease in the ledger, so it holds on every node. It steers the queue and authorizes nothing.

use std::collections::BTreeSet;

use attestry_proof::size::LeafIndex;
use attestry_store::{
    clearance::claims::ReviewClaim,
    ledger::{KeyRecord, Role, SubmissionRecord},
};
use uuid::Uuid;

use super::ClearanceService;
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// How long a claim lasts after the reviewer last opened the submission.
const CLAIM_SECONDS: i64 = 30 * 60;
/// Candidates in one query.
const PAGE: u32 = 50;

impl ClearanceService {
    /// The submissions of a program that were accepted with a key that is now revoked, newest first. Each
    /// leaves this list when it is reviewed again.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn due_second_review(
        &self,
        caller: &KeyRecord,
        program: &str,
        before: LeafIndex,
        limit: u32,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ListSubmissions, Thing::Program(program))?;
        let mut records = Vec::new();
        for page in self
            .kernel
            .ledger
            .persons()
            .accepted_by_revoked(program, before, limit)
            .await?
            .chunks(PAGE as usize)
        {
            records.extend(self.kernel.ledger.people().submissions_among(page).await?);
        }
        Ok(records)
    }

    /// Claims a submission that awaits the caller's review, or renews the claim. If another reviewer has it, and the
    /// caller does not take it over, returns when that claim expires.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or [`ServiceError::NotFound`] if the caller cannot review it, or a failing store.
    #[boxed]
    pub async fn claim_review(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        takes_over: bool,
    ) -> Result<Option<i64>, ServiceError> {
        let (record, _) = self.kernel.submission_for(caller, Action::SendBack, submission).await?;
        if record.current_review().is_some() {
            return Ok(None);
        }
        let (reviewer, now) = (caller.key.thumbprint(), self.kernel.now());
        let claim = ReviewClaim { reviewer, expires_at: now + CLAIM_SECONDS };
        let yield_after = if takes_over { i64::MAX } else { now };
        let held =
            self.kernel.ledger.review_claims().claim_review(submission, claim, yield_after).await?;
        Ok((held.reviewer != reviewer).then_some(held.expires_at))
    }

    /// Gives up the caller's claim on `after`, and claims the next submission that they can review: the oldest one
    /// that is newer than `after`, or else the oldest one.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn claim_next_review(
        &self,
        caller: &KeyRecord,
        after: Option<Uuid>,
    ) -> Result<Option<Uuid>, ServiceError> {
        let program = Thing::Program(&caller.program);
        self.kernel.authorize(Some(caller), Action::ListSubmissions, program)?;
        if !caller.roles.contains(Role::Reviewer) {
            return Ok(None);
        }
        let claims = self.kernel.ledger.review_claims();
        let (reviewer, now) = (caller.key.thumbprint(), self.kernel.now());
        claims.release_review(after.unwrap_or_default(), reviewer, now).await?;
        let mut starts = vec![LeafIndex(0)];
        if let Some(after) = after {
            starts.extend(self.kernel.ledger.submission(after).await?.map(|it| it.opened));
        }
        while let Some(from) = starts.pop() {
            let page = claims.unclaimed(&caller.program, reviewer, now, from, PAGE).await?;
            starts.extend(page.last().map(|(_, opened)| LeafIndex(opened.0 + 1)));
            for (submission, _) in page {
                if Some(submission) == after {
                    continue;
                }
                match self.claim_review(caller, submission, false).await {
                    Ok(None) => return Ok(Some(submission)),
                    // Another reviewer was faster, or it is the caller's own work or quarantined.
                    Ok(Some(_))
                    | Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => {}
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(None)
    }

    /// The submissions that other reviewers are working on.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn claimed_by_others(
        &self,
        caller: &KeyRecord,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let program = Thing::Program(&caller.program);
        self.kernel.authorize(Some(caller), Action::ListSubmissions, program)?;
        let (own, held) = (
            caller.key.thumbprint(),
            self.kernel.ledger.review_claims().review_claims(self.kernel.now()).await?,
        );
        Ok(held.into_iter().filter(|(_, reviewer)| *reviewer != own).map(|(id, _)| id).collect())
    }
}
