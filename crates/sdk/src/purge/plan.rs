//! Which of the members that the log took back go, and which stay for now.

use std::collections::BTreeSet;

use attestry_client::{Client, failure::Failure};
use attestry_proof::size::LeafIndex;
use attestry_verify::{Report, Verdict};
use serde::Serialize;
use uuid::Uuid;

use super::staging::Staging;
use crate::Error;

/// Findings about a member that is here and may not be used.
const STILL_HERE: [&str; 5] = ["withdrawn", "quarantined", "erased", "not-cleared", "cleared-anew"];

/// A member whose status has changed since the release. It is serialized as its ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Affected {
    /// The submission's ID.
    pub submission: Uuid,
    /// Log index of the status entry.
    #[serde(skip)]
    pub status_entry: LeafIndex,
}

/// The submissions alone.
pub(super) fn ids(members: &[Affected]) -> Vec<Uuid> {
    members.iter().map(|it| it.submission).collect()
}

/// Members about which the log said that they may not be used, since they were judged.
#[derive(Default)]
pub(super) struct PurgePlan {
    /// Those that are recalled: they go, or are not here any more.
    pub(super) recalled: Vec<Affected>,
    /// Those that are suspended: they stay, and may not be used.
    pub(super) suspended: Vec<Affected>,
    /// Those that are here and may be used again, as after a hold; the files that were cleared may be others.
    pub(super) cleared_again: Vec<Affected>,
    /// Those that may be used again and are not here. Nobody says that they are gone: another directory may have them.
    pub(super) returned: Vec<Affected>,
    /// Those that a hold has the caller keep.
    pub(super) held: Vec<Affected>,
}

impl PurgePlan {
    /// A case may still wait for what is cleared again, with other files. What is gone of that is confirmed. Answers
    /// with one that is here, if there is any: the service's word alone deletes nothing.
    pub(super) async fn apply_cases(
        &mut self,
        client: &Client,
        release: Uuid,
    ) -> Result<Option<Uuid>, Failure> {
        if self.cleared_again.is_empty() && self.returned.is_empty() {
            return Ok(None);
        }
        let removals = client.removals().await?.into_iter();
        let waiting =
            removals.filter(|it| it.asked.release == release && it.asked.confirmed_index.is_none());
        let asked: BTreeSet<Uuid> = waiting.flat_map(|it| it.submissions).collect();
        self.recalled.extend(self.returned.extract_if(.., |it| asked.contains(&it.submission)));
        self.recalled.sort_by_key(|it| it.submission);
        Ok(ids(&self.cleared_again).into_iter().find(|id| asked.contains(id)))
    }

    /// Nothing that an interrupted attempt moved out is deleted once it is suspended.
    pub(super) fn require_none_staged(&self, staging: &Staging) -> Result<(), Failure> {
        let Some(staged) = self.suspended.iter().find(|it| staging.has(it.submission)) else {
            return Ok(());
        };
        Err(Failure::refused(format!(
            "{} is suspended, and an unfinished purge moved it to {}: preserve that folder until the suspension ends; \
             nothing was changed",
            staged.submission,
            staging.path().display()
        )))
    }

    /// A custodian of a hold keeps
    /// what it lists, whatever the log says; and all they have if it has no list, as one on a contractor, whose work they cannot tell.
    pub(super) async fn apply_holds(
        &mut self,
        client: &Client,
        staging: &Staging,
    ) -> Result<(), Error> {
        if self.recalled.is_empty() && self.suspended.is_empty() && !staging.exists() {
            return Ok(());
        }
        for hold in client.holds(true).await?.iter().filter(|hold| hold.released_index.is_none()) {
            let listed: BTreeSet<&Uuid> = hold.submissions.iter().collect();
            if listed.is_empty() || listed.iter().any(|id| staging.has(**id)) {
                return Err(Error::LegalHold { hold: hold.id });
            }
            self.held.extend(self.recalled.extract_if(.., |it| listed.contains(&it.submission)));
            self.held.extend(self.suspended.iter().filter(|it| listed.contains(&it.submission)));
        }
        self.held.sort_by_key(|it| it.submission);
        self.held.dedup();
        Ok(())
    }

    /// Takes out of a report that the members which stay may not be used: that keeps no other from going.
    pub(super) fn drop_expected_findings(&self, report: &mut Report) {
        let staying = (self.cleared_again.len() + self.suspended.len() + self.held.len()) as u64;
        for release in &mut report.releases {
            let found: u64 =
                STILL_HERE.iter().filter_map(|code| release.finding_counts.get(code)).sum();
            if found == 0 || found > staying {
                continue;
            }
            release.findings.retain(|finding| !STILL_HERE.contains(&finding.code));
            release.finding_counts.retain(|code, _| !STILL_HERE.contains(code));
            if release.finding_counts.is_empty() && release.status.proven {
                release.verdict = Verdict::Verified;
            }
        }
        report.decide();
    }
}
