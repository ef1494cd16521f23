//! Which members of a release a reported run can have used: those that its lab had received, and had not deleted.

use std::collections::{HashMap, hash_map::Entry};

use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        consumer::{Removed, Use},
        withdrawal::Purpose,
    },
    size::LeafIndex,
};
use attestry_store::releases::ReleaseRecord;
use uuid::Uuid;

use crate::{
    ServiceError,
    legal::LegalService,
    releases::{availability::Availability, prompts::previewed, uses::UseTold},
};

/// The downloads and confirmed deletions of one release. A lab is known by its newest key.
pub(super) struct Deliveries {
    purpose: Purpose,
    /// Each lab's downloads, in the log's order.
    downloads: HashMap<Thumbprint, Vec<LeafIndex>>,
    /// By lab and member: each confirmation that nothing remains, with the time of the deletion.
    deletions: HashMap<(Thumbprint, Uuid), Vec<(LeafIndex, i64)>>,
    /// Whether a restore may have lost downloads.
    has_gaps: bool,
}

/// A report of a use.
#[derive(Clone, Copy)]
pub(super) struct Run<'a> {
    pub lab: Thumbprint,
    pub index: LeafIndex,
    pub report: &'a Use,
}

impl Deliveries {
    /// Whether a run counts for a member with these statuses. It does unless the records rule that out.
    pub(super) fn may_have_used(
        &self,
        run: Run<'_>,
        member: Uuid,
        statuses: &Availability,
    ) -> bool {
        let named = run.report.members.named();
        if !named.is_empty() {
            return named.iter().any(|it| it.0 == member);
        }
        let downloads = |lab| {
            self.downloads.get(&lab).into_iter().flatten().copied().filter(|at| *at < run.index)
        };
        let received = |lab| downloads(lab).rfind(|at| statuses.delivers(self.purpose, *at));
        // A run that is reported late may have taken place before the deletion.
        let has_deleted = |lab| {
            let (since, used_at) = (received(lab), run.report.used_at.unix_seconds());
            let mut deletions = self.deletions.get(&(lab, member)).into_iter().flatten();
            deletions.any(|(at, time)| since < Some(*at) && *at < run.index && *time <= used_at)
        };
        if has_deleted(run.lab) {
            return false;
        }
        if self.has_gaps {
            return true;
        }
        if downloads(run.lab).next().is_some() {
            return received(run.lab).is_some();
        }
        // Whoever never downloaded the release got it from someone who did, and may have kept it longer.
        self.downloads.is_empty() || self.downloads.keys().any(|lab| received(*lab).is_some())
    }
}

impl LegalService {
    pub(super) async fn deliveries(
        &self,
        release: &ReleaseRecord,
    ) -> Result<Deliveries, ServiceError> {
        let (mut downloads, mut deletions) = (Vec::new(), Vec::new());
        self.kernel
            .visit_payloads(release.id, |entry, payload, _| match payload {
                Payload::Access(access) if previewed(access.body()).is_none() => {
                    downloads.push((access.body().by.0, entry.index));
                }
                Payload::PurgeConfirmed(report) if report.body().remaining().next().is_none() => {
                    if let Removed::Submissions(members) = &report.body().removed {
                        let deletion = (entry.index, report.body().purged_at.unix_seconds());
                        deletions.push((Thumbprint(entry.issuer), members.clone(), deletion));
                    }
                }
                _ => {}
            })
            .await?;
        let mut deliveries = Deliveries {
            purpose: release.purpose,
            downloads: HashMap::new(),
            deletions: HashMap::new(),
            has_gaps: self.precedes_loss(release.index),
        };
        for (key, index) in downloads {
            deliveries.downloads.entry(self.newest_key(key).await?).or_default().push(index);
        }
        for (key, members, deletion) in deletions {
            let lab = self.newest_key(key).await?;
            for member in members {
                deliveries.deletions.entry((lab, member.0)).or_default().push(deletion);
            }
        }
        Ok(deliveries)
    }

    pub(super) async fn newest_key(&self, key: Thumbprint) -> Result<Thumbprint, ServiceError> {
        Ok(self.identity.latest_key(key).await?.key.thumbprint())
    }

    /// Those of these runs that count for something that a case lists.
    pub(super) async fn runs_on_content(
        &self,
        case: Uuid,
        runs: Vec<UseTold>,
    ) -> Result<Vec<UseTold>, ServiceError> {
        let (mut releases, mut statuses, mut kept) = (HashMap::new(), HashMap::new(), Vec::new());
        for told in runs {
            let (deliveries, members) = match releases.entry(told.release.id) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    let store = self.kernel.ledger.recipients();
                    let members = store.concerned_in(case, told.release.id, u32::MAX).await?;
                    new.insert((self.deliveries(&told.release).await?, members))
                }
            };
            let run = Run { lab: told.by, index: told.index, report: &told.said };
            let named = told.said.members.named();
            let mut counts = members.iter().any(|id| named.iter().any(|it| it.0 == *id));
            for &member in members.iter().filter(|_| named.is_empty()) {
                let statuses = match statuses.entry(member) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(new) => new.insert(self.statuses_of(member).await?),
                };
                counts = deliveries.may_have_used(run, member, statuses);
                if counts {
                    break;
                }
            }
            kept.extend(counts.then_some(told));
        }
        Ok(kept)
    }

    pub(super) async fn statuses_of(&self, submission: Uuid) -> Result<Availability, ServiceError> {
        let mut statuses = Availability::default();
        self.kernel
            .visit_payloads(submission, |entry, payload, _| statuses.add(entry.index, &payload))
            .await?;
        Ok(statuses)
    }
}
