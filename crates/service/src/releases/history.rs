//! Where a release went. This module alone decides whether a download had a member, and whether a lab had it for a run.

use std::collections::HashMap;

use attestry_api::legal::matters::Basis;
use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        consumer::{Removed, Use},
        fields::Timestamp,
        withdrawal::Purpose,
    },
    size::LeafIndex,
};
use attestry_store::{legal::scope::Delivery, releases::ReleaseRecord};
use uuid::Uuid;

use super::{ReleasesService, availability::Availability, prompts::previewed};
use crate::ServiceError;

/// A logged download.
pub(crate) struct LoggedDownload {
    pub index: LeafIndex,
    /// The key that made it, and its holder's newest key.
    pub by: Thumbprint,
    pub lab: Thumbprint,
    pub at: Timestamp,
    /// `None` if its members were not recorded, or a restore may have lost part of the record.
    delivery: Option<Delivery>,
}

impl LoggedDownload {
    /// When it began and ended, in Unix seconds. Both are its start if its end is not on record.
    pub(crate) fn period(&self) -> (i64, i64) {
        let began = self.at.unix_seconds();
        (began, self.delivery.as_ref().and_then(|it| it.ended_at).unwrap_or(began).max(began))
    }
}

/// Any other entry about a release.
pub(crate) struct Report {
    pub index: LeafIndex,
    /// The newest key of the member who signed it or is named in it.
    pub lab: Thumbprint,
    pub payload: Payload,
    pub bytes: Vec<u8>,
}

/// A release's downloads, previews, reported runs and reported deletions, each in the log's order.
pub(crate) struct ReleaseHistory {
    purpose: Purpose,
    pub downloads: Vec<LoggedDownload>,
    pub reports: Vec<Report>,
    /// By lab and member: each confirmation that nothing remains, with the time of the deletion.
    deletions: HashMap<(Thumbprint, Uuid), Vec<(LeafIndex, i64)>>,
    /// Whether a restore may have lost downloads.
    has_gaps: bool,
}

impl ReleaseHistory {
    /// How certain it is that a download had a member with these statuses; `None` if the records rule that out.
    pub(crate) fn delivered(
        &self,
        download: &LoggedDownload,
        member: Uuid,
        statuses: &Availability,
    ) -> Option<Basis> {
        match &download.delivery {
            Some(delivery) if !delivery.contains(member) => None,
            Some(delivery) if delivery.is_complete => Some(Basis::Logged),
            Some(_) => Some(Basis::Possible),
            None => statuses
                .may_deliver(self.purpose, download.index, download.at)
                .then_some(Basis::Possible),
        }
    }

    /// Whether a lab's latest confirmed deletion of a member follows all of its downloads of it.
    pub(crate) fn has_deleted(
        &self,
        lab: Thumbprint,
        member: Uuid,
        statuses: &Availability,
    ) -> bool {
        let Some((deleted, _)) = self.deletions.get(&(lab, member)).and_then(|all| all.last())
        else {
            return false;
        };
        let mut later = self.downloads.iter().filter(|it| it.lab == lab && it.index > *deleted);
        later.all(|it| self.delivered(it, member, statuses).is_none())
    }

    /// Whether a lab downloaded the release before a position, and the members of each such download are on record.
    pub(crate) fn lists_downloads(&self, lab: Thumbprint, before: LeafIndex) -> bool {
        let mut own =
            self.downloads.iter().filter(|it| it.lab == lab && it.index < before).peekable();
        own.peek().is_some() && own.all(|it| it.delivery.is_some())
    }

    /// How certain it is that the lab had a member for the run in the entry at `index`; `None` if the records rule that out.
    pub(crate) fn had_for(
        &self,
        (lab, index, run): (Thumbprint, LeafIndex, &Use),
        member: Uuid,
        statuses: &Availability,
    ) -> Option<Basis> {
        let named = run.members.named();
        if !named.is_empty() {
            return named.iter().any(|it| it.0 == member).then_some(Basis::Reported);
        }
        // A run that is reported late may have taken place before the deletion.
        let deletions = self.deletions.get(&(lab, member)).into_iter().flatten();
        let deleted = deletions
            .filter(|(at, time)| *at < index && *time <= run.used_at.unix_seconds())
            .map(|(at, _)| *at)
            .max();
        let earlier = || self.downloads.iter().filter(|it| it.index < index);
        let own = || earlier().filter(|it| it.lab == lab);
        let held = own().filter(|it| Some(it.index) > deleted);
        match held.filter_map(|it| self.delivered(it, member, statuses)).min() {
            Some(Basis::Logged) => Some(Basis::Reported),
            Some(_) => Some(Basis::Possible),
            None if deleted.is_some() => None,
            None if self.has_gaps => Some(Basis::Possible),
            None if own().next().is_some() => None,
            // Whoever never downloaded the release got it from someone who did, and may have kept it longer.
            None => {
                let was_sent = earlier().any(|it| self.delivered(it, member, statuses).is_some());
                (was_sent || self.downloads.is_empty()).then_some(Basis::Possible)
            }
        }
    }
}

impl ReleasesService {
    /// The newest keys of those who may have held a key that a restore lost: the holder of its predecessor or, if the
    /// journal no longer names one, every recipient of the release.
    async fn holders_of_lost(
        &self,
        lost: Thumbprint,
        release: &ReleaseRecord,
    ) -> Result<Vec<Thumbprint>, ServiceError> {
        let earlier = self.kernel.journal_facts().await?.predecessors_of(lost);
        for key in earlier {
            match self.identity.latest_key(key).await {
                Err(ServiceError::UnknownKey { .. }) => {}
                latest => return Ok(vec![latest?.key.thumbprint()]),
            }
        }
        let (ledger, mut labs) = (&self.kernel.ledger, Vec::new());
        let Some(first) = ledger.releases().release_members(release.id, None, 1).await?.pop()
        else {
            return Ok(labs);
        };
        for (of, holder) in
            ledger.recipients().with_copies(first.member.submission, u32::MAX).await?
        {
            if of.id == release.id {
                labs.push(self.identity.latest_key(holder).await?.key.thumbprint());
            }
        }
        Ok(labs)
    }

    pub(crate) async fn history(
        &self,
        release: &ReleaseRecord,
    ) -> Result<ReleaseHistory, ServiceError> {
        let mut entries = Vec::new();
        self.kernel
            .visit_payloads(release.id, |entry, payload, bytes| {
                let by = match &payload {
                    Payload::Access(access) => access.body().by.0,
                    Payload::Use(_) | Payload::PurgeConfirmed(_) => Thumbprint(entry.issuer),
                    _ => return,
                };
                entries.push((entry.index, by, payload, bytes));
            })
            .await?;
        // After the entries, so that each download's record is at least as new as the log.
        let mut deliveries = self.kernel.ledger.scope().deliveries(release.id).await?;
        let mut history = ReleaseHistory {
            purpose: release.purpose,
            downloads: Vec::new(),
            reports: Vec::new(),
            deletions: HashMap::new(),
            has_gaps: self.kernel.last_loss().is_some_and(|restored| release.index < restored),
        };
        let mut labs = HashMap::new();
        for (index, by, payload, bytes) in entries {
            let lab = match labs.get(&by) {
                Some(lab) => *lab,
                None => match self.identity.latest_key(by).await {
                    Ok(latest) => latest.key.thumbprint(),
                    // A restore logs a download again even if it has lost the key that made it.
                    Err(ServiceError::UnknownKey { .. }) => {
                        let Payload::Access(access) = &payload else { continue };
                        let at = access.body().accessed_at;
                        for lab in Box::pin(self.holders_of_lost(by, release)).await? {
                            history.downloads.push(LoggedDownload {
                                index,
                                by,
                                lab,
                                at,
                                delivery: None,
                            });
                        }
                        continue;
                    }
                    Err(error) => return Err(error),
                },
            };
            labs.insert(by, lab);
            match &payload {
                Payload::Access(access) if previewed(access.body()).is_none() => {
                    let delivery = deliveries.remove(&index);
                    let at = access.body().accessed_at;
                    history.downloads.push(LoggedDownload { index, by, lab, at, delivery });
                    continue;
                }
                Payload::PurgeConfirmed(report) if report.body().remaining().next().is_none() => {
                    if let Removed::Submissions(members) = &report.body().removed {
                        let deletion = (index, report.body().purged_at.unix_seconds());
                        for member in members {
                            history.deletions.entry((lab, member.0)).or_default().push(deletion);
                        }
                    }
                }
                _ => {}
            }
            history.reports.push(Report { index, lab, payload, bytes });
        }
        Ok(history)
    }
}
