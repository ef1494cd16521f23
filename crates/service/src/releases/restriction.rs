//! Why a member of a release may not be used. Pages and e-mails share this answer.

pub use attestry_lifecycle::Restriction;
use attestry_lifecycle::Version;
use attestry_proof::{hash::Hash, payload::recall::Disposition, size::LeafIndex};
use attestry_store::releases::ReleaseRecord;
use uuid::Uuid;

use super::ReleasesService;
use crate::{
    ServiceError, boxed,
    clearance::{recall::disposition_in, review::current_lists},
};

impl ReleasesService {
    /// The current restriction on a member of a release that the caller was shown.
    #[boxed]
    pub async fn restriction(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Restriction>, ServiceError> {
        let now = self.published_for(submission, release).await?;
        let is_held = self.kernel.destroyer().is_held(submission).await?;
        self.restriction_if(is_held, now, submission, release).await
    }

    /// What the newest status means for a member. One that was cleared only in a lost part of the log has none.
    pub(super) async fn published_for(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Disposition>, ServiceError> {
        let newest = self.clearance.status_before(submission, LeafIndex(u64::MAX)).await?;
        Ok(match newest {
            Some(status) => disposition_in(&status, release),
            None => (!self.is_lost(release.id).await?).then_some(Disposition::Suspended),
        })
    }

    /// Whether a legal hold defers a deletion. A hold covers every version, and one that only preserves may publish no
    /// status.
    pub(super) async fn is_deferred(
        &self,
        restriction: Option<Restriction>,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        Ok(restriction.is_some_and(Restriction::deletes)
            && self.kernel.destroyer().is_held(submission).await?)
    }

    /// The restriction on a member with this published disposition, if no hold defers it.
    pub(super) async fn restriction_given(
        &self,
        published: Option<Disposition>,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Restriction>, ServiceError> {
        self.restriction_if(false, published, submission, release).await
    }

    async fn restriction_if(
        &self,
        is_held: bool,
        published: Option<Disposition>,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Restriction>, ServiceError> {
        let exact = self.clearance.exact_disposition(published, submission, release).await?;
        let version = self.version_in(release, submission, exact).await?;
        Ok(attestry_lifecycle::restriction(exact, version, is_held))
    }

    /// The version matters only if no disposition is published.
    async fn version_in(
        &self,
        release: &ReleaseRecord,
        submission: Uuid,
        published: Option<Disposition>,
    ) -> Result<Version, ServiceError> {
        if published.is_some() {
            return Ok(Version::Current);
        }
        if self.is_lost(release.id).await? {
            return Ok(Version::Lost);
        }
        let previous = submission.as_u128().checked_sub(1).map(Uuid::from_u128);
        let found = self.members_after(release.id, previous, 1).await?.pop();
        let Some(found) = found.filter(|it| it.member.submission == submission && !it.current)
        else {
            return Ok(Version::Current);
        };
        // An amendment ends the clearance before its status is published.
        let stored = self.kernel.ledger.submission(submission).await?;
        if !stored.is_some_and(|it| it.cleared.contains(release.purpose)) {
            return Ok(Version::Current);
        }
        let released: [Hash; 2] = [found.member.request, found.member.deliverable];
        let current = current_lists(&self.kernel.statements_about(submission).await?);
        Ok(if current.iter().all(|it| released.contains(it)) {
            Version::Current
        } else if self.intake.list_same_files(submission, &released, &current).await? {
            Version::Relisted
        } else {
            Version::Replaced
        })
    }
}
