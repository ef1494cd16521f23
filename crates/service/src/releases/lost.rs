//! A release whose statement a restore lost cannot be checked against the log, so it is recalled as a whole. If it was
//! downloaded, the journal has its members, and the service keeps track of those copies.

use std::collections::BTreeMap;

use attestry_proof::payload::{
    Announcement, Payload,
    fields::{Digest, KeyId, SubmissionId},
};
use attestry_store::releases::ReleaseRecord;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use uuid::Uuid;

use super::{MEMBERS_PER_PAGE, ReleaseTold, ReleasesService};
use crate::{
    ServiceError, boxed,
    kernel::safeguards::{Safeguard, record},
};

impl ReleasesService {
    /// The payload of a release's statement, if a restore lost that.
    pub(super) async fn lost_payload(
        &self,
        release: Uuid,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        if self.kernel.log.lineage().successions().is_empty() {
            return Ok(None);
        }
        Ok(self.kernel.ledger.lost_releases().payload(release).await?)
    }

    #[boxed]
    pub async fn is_lost(&self, release: Uuid) -> Result<bool, ServiceError> {
        Ok(self.lost_payload(release).await?.is_some())
    }

    /// Refuses to deliver a lost release.
    pub(super) async fn require_logged(&self, release: &ReleaseRecord) -> Result<(), ServiceError> {
        if !self.is_lost(release.id).await? {
            return Ok(());
        }
        let reason = format!(
            "{} {} was lost in a restore, and is recalled; run `attestry purge` on your copies, and ask an \
             administrator for a new release",
            release.program, release.version
        );
        Err(ServiceError::Malformed { what: "release", reason })
    }

    /// Journals the members of a release before its first download.
    pub(super) async fn journal_members(&self, release: &ReleaseTold) -> Result<(), ServiceError> {
        let (id, stated) = (release.record.id, Digest(release.record.leaf));
        if self.kernel.ledger.lost_releases().is_downloaded(id).await? {
            return Ok(());
        }
        let payload =
            STANDARD.encode(Payload::from(Announcement::new(release.said.clone())?).to_bytes());
        let mut after = None;
        loop {
            let page = self.members_after(id, after, MEMBERS_PER_PAGE).await?;
            let ids = Vec::from_iter(page.iter().map(|it| it.member.submission));
            let Some(last) = ids.last() else { return Ok(()) };
            after = Some(*last);
            let mut owners = BTreeMap::<_, Vec<SubmissionId>>::new();
            for record in self.records_of(&ids).await? {
                // A restore does not enroll a replacement key again, but it has the key that was replaced.
                let owner = self.kernel.key(record.owner).await?.replaces.unwrap_or(record.owner);
                owners.entry(owner).or_default().push(SubmissionId(record.id));
            }
            let members = owners.into_iter().map(|(owner, ids)| (KeyId(owner), ids)).collect();
            let record = Safeguard::Released(record::Released {
                release: SubmissionId(id),
                stated,
                payload: payload.clone(),
                members,
            });
            Safeguard::append_to(self.kernel.log.journal(), &[record])?;
        }
    }
}
