//! From which releases a submission is recalled. Whatever else keeps it from being used only suspends it.
//!
//! Recalled are copies for a purpose that the contractor no longer consents to, and copies of files that a takedown
//! or an erasure removed. A legal hold turns a recall into a suspension until it is released, but never makes a recalled
//! copy usable.

use std::collections::BTreeSet;

use attestry_lifecycle::Released;
use attestry_proof::{
    payload::{
        Announcement, Payload,
        recall::{Disposition, Recall},
        status::Status,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Precondition, PurposeSet, SubmissionRecord},
    releases::{
        ReleaseRecord,
        recalls::{ReleasedFor, ReleasedVersion},
    },
};
use uuid::Uuid;

use super::ClearanceService;
use crate::{ServiceError, boxed, kernel::statements::StatementsAbout};

/// The `recall` member that the status of a submission has to have.
#[derive(Default)]
pub(crate) struct RecallDue {
    /// `None` where the status alone says the right thing.
    pub(crate) recall: Option<Vec<Recall>>,
    /// Whether the newest published status has another.
    pub(crate) differs: bool,
    /// That holds and cases are still as they were found.
    pub(crate) rests_on: Option<Precondition>,
}

/// What a published status means for a release that was made before it.
pub(crate) fn disposition_in(
    said: &Announcement<Status>,
    release: &ReleaseRecord,
) -> Option<Disposition> {
    let Status { status, purposes, .. } = said.body();
    let is_cleared = purposes.contains(&release.purpose);
    Disposition::of((*status, said.recall()), is_cleared, (release.purpose, release.index.0))
}

impl ClearanceService {
    pub(super) async fn recall_due(
        &self,
        record: &SubmissionRecord,
        about: Option<&StatementsAbout>,
    ) -> Result<RecallDue, ServiceError> {
        if record.published.is_none() {
            return Ok(RecallDue::default());
        }
        let submission = record.id;
        let released = self.kernel.ledger.recalls().released_for(submission).await?;
        if released.is_empty() {
            return Ok(RecallDue::default());
        }
        let found = self.kernel.ledger.legal().matters_on(submission).await?;
        let released = self.released_now(record, &released, about).await?;
        let recall = record.lifecycle().recalls(found.holds > 0, &released);
        let published = self.status_before(submission, LeafIndex(u64::MAX)).await?;
        // The status itself differs where it stood in for a recorded one, until the format version was raised.
        let is_stand_in = published
            .as_ref()
            .zip(record.published)
            .is_some_and(|(said, word)| said.body().status != word.status);
        let differs =
            is_stand_in || published.as_ref().and_then(Announcement::recall) != recall.as_deref();
        Ok(RecallDue {
            recall,
            differs,
            rests_on: Some(Precondition::Matters { submission, found }),
        })
    }

    /// Adds what has become of the consent, the clearance and the files since these releases.
    async fn released_now(
        &self,
        record: &SubmissionRecord,
        released: &[ReleasedFor],
        known: Option<&StatementsAbout>,
    ) -> Result<Vec<Released>, ServiceError> {
        // Such work is recalled whatever its statements say, and they may be gone already.
        let is_gone = record.lifecycle().is_final();
        let is_all_cleared = released.iter().all(|it| record.cleared.contains(it.purpose));
        let consented = match is_all_cleared || is_gone {
            true => None,
            false => {
                let consent = match known {
                    Some(about) => about.consent(),
                    None => self.kernel.consent_of(record.id).await?,
                };
                // The case of a request for erasure asks every recipient to delete, whichever purposes were withdrawn.
                let is_requested = consent.erasure_requested > record.last_attested
                    && (self
                        .kernel
                        .awaits_erasure_case(record.id, consent.erasure_requested)
                        .await?
                        || self.is_quarantined_now(record.id).await?);
                Some(if is_requested { PurposeSet::default() } else { consent.purposes })
            }
        };
        let affected = match released.iter().any(|it| it.taken_down.is_some()) && !is_gone {
            true => self.releases_with_erased_files(record.id).await?,
            false => None,
        };
        let taken_down = |it: &ReleasedFor| match &affected {
            Some(all) => all.iter().filter(|of| of.purpose == it.purpose).map(|of| of.index).max(),
            None => it.taken_down,
        };
        let now = |it: &ReleasedFor| Released {
            purpose: it.purpose,
            newest: it.newest.0,
            taken_down: taken_down(it).map(|index| index.0),
            is_cleared: record.cleared.contains(it.purpose),
            is_consented: consented.is_none_or(|set| set.contains(it.purpose)),
        };
        Ok(released.iter().map(now).collect())
    }

    /// Reads the submission again: its case may have opened just now, which must not interrupt the recall.
    async fn is_quarantined_now(&self, submission: Uuid) -> Result<bool, ServiceError> {
        let record = self.kernel.ledger.submission(submission).await?;
        Ok(record.is_some_and(|it| it.lifecycle().is_quarantined()))
    }

    /// The releases that delivered an erased file of a submission; `None` if a takedown concerns more than that.
    async fn releases_with_erased_files(
        &self,
        submission: Uuid,
    ) -> Result<Option<Vec<ReleasedVersion>>, ServiceError> {
        let Some(mut versions) = self.kernel.ledger.recalls().versions_released(submission).await?
        else {
            return Ok(None);
        };
        let erased = self.kernel.statements_about(submission).await?.erased_files;
        let mut affected = BTreeSet::new();
        for commitment in versions.iter().flat_map(|it| it.manifests).collect::<BTreeSet<_>>() {
            if self.lists_any(submission, commitment, &erased).await? {
                affected.insert(commitment);
            }
        }
        versions.retain(|it| it.manifests.iter().any(|manifest| affected.contains(manifest)));
        Ok(Some(versions))
    }

    /// Narrows a published disposition: a status that recalls one release also recalls the earlier ones for its purpose,
    /// even if they never had the files that were taken down.
    pub(crate) async fn exact_disposition(
        &self,
        published: Option<Disposition>,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Disposition>, ServiceError> {
        if published != Some(Disposition::Recalled) {
            return Ok(published);
        }
        let record = self.kernel.ledger.submission(submission).await?;
        let Some(record) = record.filter(|it| !it.lifecycle().is_final()) else {
            return Ok(published);
        };
        let is_spared = self.kernel.ledger.deferrals().is_spared((submission, release.id)).await?
            && self.kernel.consent_of(submission).await?.purposes.contains(release.purpose);
        Ok(attestry_lifecycle::narrowed(
            published,
            is_spared,
            record.cleared.contains(release.purpose),
        ))
    }

    /// What the newest status of a member, which was `earlier` suspended or recalled, means for a release.
    #[boxed]
    pub async fn disposition_now(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
        earlier: Disposition,
    ) -> Result<Option<Disposition>, ServiceError> {
        let newest = self.status_before(submission, LeafIndex(u64::MAX)).await?;
        Ok(newest.map_or(Some(earlier), |said| disposition_in(&said, release)))
    }

    /// The last entry that released a legal hold on a submission.
    pub(crate) async fn last_hold_release(
        &self,
        submission: Uuid,
    ) -> Result<Option<LeafIndex>, ServiceError> {
        let (legal, mut last) = (self.kernel.ledger.legal(), None);
        for hold in legal.holds_about(submission).await? {
            last = last.max(legal.hold(hold).await?.and_then(|it| it.released));
        }
        Ok(last)
    }

    /// The newest status that was published about a submission before a position.
    pub(crate) async fn status_before(
        &self,
        submission: Uuid,
        before: LeafIndex,
    ) -> Result<Option<Announcement<Status>>, ServiceError> {
        let Some(bytes) = self.kernel.ledger.recalls().status_before(submission, before).await?
        else {
            return Ok(None);
        };
        Ok(match Payload::parse(&bytes, false)? {
            Payload::Status(said) => Some(self.kernel.exact_status(said).await?),
            _ => None,
        })
    }
}
