//! The members of a release as its page describes them: the facts that consumers receive, and the number and type of
//! the files. File names and contents are left to the download, which is logged.

use std::collections::BTreeMap;

use attestry_export::card::kind_of;
use attestry_proof::payload::{codes::ListedOccupation, withdrawal::Purpose};
use attestry_store::sets::try_in_sets;
use attestry_store::{
    ledger::KeyRecord,
    releases::{ReleaseRecord, overview::Delivery},
};
use uuid::Uuid;

use super::{
    MEMBERS_PER_PAGE, RELEASES_MAX, ReleaseTold, ReleasesService, restriction::Restriction,
};
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
};

/// An occupation under its classification's title, never the contractor's own.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Occupation {
    /// The title, or that of the major group for an unlisted code.
    pub title: &'static str,
    /// O*NET-SOC or ISCO-08 code.
    pub code: String,
}

/// A member of a release. A suspended or recalled one has only its ID and disposition.
#[derive(Clone, Debug, Default)]
pub struct MemberSummary {
    /// Its ID.
    pub submission: Uuid,
    /// `None` if it may be used.
    pub disposition: Option<Restriction>,
    /// The occupation and the minutes of work.
    pub effort: Option<(Occupation, u32)>,
    /// What it is cleared for.
    pub purposes: Vec<Purpose>,
    /// The number of files and their bytes, by type.
    pub files: BTreeMap<&'static str, (u64, u64)>,
}

/// How many members of a release are in each state.
#[derive(Clone, Copy, Debug, Default)]
pub struct Availability {
    /// They may be used.
    pub usable: u64,
    /// They must be preserved, and not used.
    pub suspended: u64,
}

impl ReleasesService {
    /// Up to `limit` members of a release that the caller was shown, in ascending order.
    #[boxed]
    pub async fn release_contents(
        &self,
        release: &ReleaseTold,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<MemberSummary>, ServiceError> {
        let mut summaries = Vec::new();
        for record in self.members_after(release.record.id, after, limit).await? {
            let submission = record.member.submission;
            let mut summary = MemberSummary { submission, ..MemberSummary::default() };
            if record.current {
                summary.effort = self.effort_of(submission).await?;
                if let Some(stored) = self.kernel.ledger.submission(submission).await? {
                    summary.purposes = stored.cleared.iter().collect();
                }
                let (lists, _turn) = self.openings_of(&record.member, false).await?;
                for file in lists.request.files().iter().chain(lists.deliverable.files()) {
                    let (files, bytes) =
                        summary.files.entry(kind_of(&file.media_type).0).or_default();
                    (*files, *bytes) = (*files + 1, *bytes + file.size);
                }
            } else {
                summary.disposition = Some(self.disposition_of(submission, release).await?);
            }
            summaries.push(summary);
        }
        Ok(summaries)
    }

    /// Counts the members of a release that the caller was shown.
    #[boxed]
    pub async fn release_availability(
        &self,
        release: &ReleaseTold,
    ) -> Result<Availability, ServiceError> {
        let (mut counts, mut after) = (Availability::default(), None);
        loop {
            let page = self.members_after(release.record.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(counts) };
            after = Some(last.member.submission);
            for record in &page {
                if record.current {
                    counts.usable += 1;
                } else if self.disposition_of(record.member.submission, release).await?
                    == Restriction::Suspended
                {
                    counts.suspended += 1;
                }
            }
        }
    }

    /// The next suspended members of a release that the caller was shown.
    #[boxed]
    pub async fn suspended_members(
        &self,
        release: &ReleaseTold,
        after: Option<Uuid>,
    ) -> Result<Vec<Uuid>, ServiceError> {
        self.restricted_members(release, Restriction::Suspended, after).await
    }

    /// The next members with a restriction, of a release that the caller was shown, in ascending order; none at the end.
    #[boxed]
    pub async fn restricted_members(
        &self,
        release: &ReleaseTold,
        restriction: Restriction,
        mut after: Option<Uuid>,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut found = Vec::new();
        while found.is_empty() {
            let page = self.members_after(release.record.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.member.submission);
            let absent =
                Vec::from_iter(page.iter().filter(|it| !it.current).map(|it| it.member.submission));
            let restrictions =
                try_in_sets(absent.iter().map(|id| self.disposition_of(*id, release))).await?;
            let restricted =
                absent.into_iter().zip(restrictions).filter(|(_, it)| *it == restriction);
            found.extend(restricted.map(|(id, _)| id));
        }
        Ok(found)
    }

    /// Whether any member of a release that the caller was shown may still be used.
    #[boxed]
    pub async fn has_usable_member(&self, release: &ReleaseRecord) -> Result<bool, ServiceError> {
        // The first member nearly always decides it.
        let mut page = self.members_after(release.id, None, 1).await?;
        while let Some(last) = page.last().map(|record| record.member.submission) {
            if page.iter().any(|record| record.current) {
                return Ok(true);
            }
            page = self.members_after(release.id, Some(last), MEMBERS_PER_PAGE).await?;
        }
        Ok(false)
    }

    /// The releases that the caller has downloaded, newest first.
    #[boxed]
    pub async fn deliveries(&self, caller: &KeyRecord) -> Result<Vec<Delivery>, ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::ReadReleases,
            Thing::Program(&caller.program),
        )?;
        Ok(self.kernel.ledger.overview().deliveries(caller.key.thumbprint(), RELEASES_MAX).await?)
    }

    /// A member that is no longer delivered is suspended, unless it is recalled or superseded.
    async fn disposition_of(
        &self,
        submission: Uuid,
        release: &ReleaseTold,
    ) -> Result<Restriction, ServiceError> {
        Ok(self.restriction(submission, &release.record).await?.unwrap_or(Restriction::Suspended))
    }

    pub(super) async fn effort_of(
        &self,
        submission: Uuid,
    ) -> Result<Option<(Occupation, u32)>, ServiceError> {
        Ok(self.kernel.statements_about(submission).await?.effort().map(|effort| {
            let code = effort.occupation.code;
            let title = ListedOccupation::of(&code).map_or(code.major_group(), |it| it.title);
            (Occupation { title, code: code.as_str().to_owned() }, effort.minutes)
        }))
    }
}
