//! Why a member of a release may not be used. Pages and e-mails share this answer.

use attestry_proof::payload::{Payload, recall::Disposition};
use attestry_store::releases::ReleaseRecord;
use uuid::Uuid;

use super::ReleasesService;
use crate::ServiceError;

/// A [`Disposition`], or the one restriction that a public status cannot express.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Restriction {
    /// Copies must be preserved.
    Suspended,
    /// Copies must be deleted.
    Recalled,
    /// The submission is cleared with other files than the release has.
    Superseded,
}

impl Restriction {
    /// Its name.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Suspended => "suspended",
            Self::Recalled => "recalled",
            Self::Superseded => "superseded",
        }
    }
}

impl From<Disposition> for Restriction {
    fn from(disposition: Disposition) -> Self {
        match disposition {
            Disposition::Suspended => Self::Suspended,
            Disposition::Recalled => Self::Recalled,
        }
    }
}

impl ReleasesService {
    /// The current restriction on a member of a release that the caller was shown.
    pub(super) async fn restriction(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Restriction>, ServiceError> {
        let now =
            self.clearance.disposition_now(submission, release, Disposition::Suspended).await?;
        let restriction = self.restriction_given(now, submission, release).await?;
        let is_deferred = self.is_deferred(restriction, submission).await?;
        Ok(if is_deferred { Some(Restriction::Suspended) } else { restriction })
    }

    /// Whether a superseded version must be kept for now. A hold covers every version, and one that only preserves
    /// publishes no status.
    pub(super) async fn is_deferred(
        &self,
        restriction: Option<Restriction>,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        Ok(restriction == Some(Restriction::Superseded)
            && self.kernel.destroyer().is_held(submission).await?)
    }

    /// The restriction on a member with this published disposition.
    pub(super) async fn restriction_given(
        &self,
        published: Option<Disposition>,
        submission: Uuid,
        release: &ReleaseRecord,
    ) -> Result<Option<Restriction>, ServiceError> {
        if let Some(disposition) = published {
            return Ok(Some(disposition.into()));
        }
        let previous = submission.as_u128().checked_sub(1).map(Uuid::from_u128);
        let found = self.members_after(release.id, previous, 1).await?.pop();
        let Some(found) = found.filter(|it| it.member.submission == submission && !it.current)
        else {
            return Ok(None);
        };
        // An amendment ends the clearance before its status is published.
        let stored = self.kernel.ledger.submission(submission).await?;
        if !stored.is_some_and(|it| it.cleared.contains(release.purpose)) {
            return Ok(None);
        }
        let released = [found.member.request, found.member.deliverable];
        let about = self.kernel.statements_about(submission).await?;
        let differs = about.newest().into_iter().any(|(.., payload)| {
            matches!(payload, Payload::Manifest(list) if !released.contains(&list.body().commitment.0))
        });
        Ok(differs.then_some(Restriction::Superseded))
    }
}
