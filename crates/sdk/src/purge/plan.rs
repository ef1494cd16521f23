//! Decides which members a purge deletes and which it preserves.

use std::collections::BTreeSet;

use attestry_client::{Client, failure::Failure};
use attestry_proof::size::LeafIndex;
use attestry_verify::follow::Follower;
use serde::Serialize;
use uuid::Uuid;

use super::{folder::ReleaseFolder, staging::Staging};
use crate::Error;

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

/// The submission IDs.
pub(super) fn ids(members: &[Affected]) -> Vec<Uuid> {
    members.iter().map(|it| it.submission).collect()
}

/// Members that lost clearance after the release was evaluated.
#[derive(Default)]
pub(super) struct PurgePlan {
    /// To be deleted, or already deleted.
    pub(super) recalled: Vec<Affected>,
    /// To be preserved, but not used.
    pub(super) suspended: Vec<Affected>,
    /// Cleared with other files; on disk, staged or deleted. [`Self::decide_versions`] empties it.
    pub(super) superseded: Vec<Affected>,
    /// On disk and cleared again, as after a legal hold, possibly with other files.
    pub(super) cleared_again: Vec<Affected>,
    /// Cleared again but absent. Their deletion is not confirmed, since another directory may have them.
    pub(super) returned: Vec<Affected>,
    /// Still cleared for this release, by a later status that may allow fewer other purposes.
    pub(super) restated: Vec<Affected>,
    /// To be preserved under a legal hold.
    pub(super) held: Vec<Affected>,
}

/// The members of a release whose deletion the service awaits.
async fn requested(client: &Client, release: Uuid) -> Result<BTreeSet<Uuid>, Failure> {
    let removals = client.removals().await?.into_iter();
    let open =
        removals.filter(|it| it.asked.release == release && it.asked.confirmed_index.is_none());
    Ok(open.flat_map(|it| it.submissions).collect())
}

impl PurgePlan {
    /// Old and recalled versions are deleted, unless the service says to preserve them, which a status cannot express.
    /// Only a withdrawal or an erasure leaves no such exception.
    pub(super) async fn decide_versions(
        &mut self,
        client: &Client,
        (program, version): (&str, &str),
        is_final: impl Fn(Uuid) -> bool,
    ) -> Result<(), Failure> {
        self.superseded.extend(self.recalled.extract_if(.., |it| !is_final(it.submission)));
        if self.superseded.is_empty() {
            return Ok(());
        }
        let kept = BTreeSet::from_iter(client.suspended_members(program, version).await?);
        self.suspended.extend(self.superseded.extract_if(.., |it| kept.contains(&it.submission)));
        self.recalled.append(&mut self.superseded);
        self.suspended.sort_by_key(|it| it.submission);
        self.recalled.sort_by_key(|it| it.submission);
        Ok(())
    }

    /// The members that are cleared again, but with other files according to the service, or for fewer purposes. They leave
    /// the list of tasks until an export shows what they are.
    ///
    /// Also returns the newest status of each member that the directory would otherwise show as still suspended.
    pub(super) async fn replaced(
        &self,
        client: &Client,
        folder: &ReleaseFolder,
        known: &Follower,
    ) -> Result<[Vec<Affected>; 2], Failure> {
        let (program, version) = folder.name();
        if self.cleared_again.is_empty() {
            return Ok(Default::default());
        }
        let mut unusable = BTreeSet::from_iter(client.superseded_members(program, version).await?);
        unusable.extend(folder.overstated(known));
        let suspended = BTreeSet::from_iter(client.suspended_members(program, version).await?);
        let (mut replaced, mut later) = (Vec::new(), Vec::new());
        for &Affected { submission, status_entry } in &self.cleared_again {
            let is_suspended = suspended.contains(&submission);
            let is_replaced = is_suspended || unusable.contains(&submission);
            replaced.extend(is_replaced.then_some(Affected { submission, status_entry }));
            if !is_suspended && (is_replaced || folder.status_path(status_entry).exists()) {
                let newest = known.words().get(&submission).map(|it| LeafIndex(it.index));
                later.extend(newest.map(|status_entry| Affected { submission, status_entry }));
            }
        }
        Ok([replaced, later])
    }

    /// A case may await the deletion of members since cleared with other files. Absent ones count as recalled. Returns
    /// one that is on disk, if any: the service's request alone deletes nothing.
    pub(super) async fn apply_cases(
        &mut self,
        client: &Client,
        release: Uuid,
    ) -> Result<Option<Uuid>, Failure> {
        if self.cleared_again.is_empty() && self.returned.is_empty() {
            return Ok(None);
        }
        let asked = requested(client, release).await?;
        self.recalled.extend(self.returned.extract_if(.., |it| asked.contains(&it.submission)));
        self.recalled.sort_by_key(|it| it.submission);
        Ok(ids(&self.cleared_again).into_iter().find(|id| asked.contains(id)))
    }

    /// Refuses if an interrupted purge staged a member that is now suspended.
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

    /// A custodian preserves what a legal hold lists, whatever the log says. Under a hold without a list, they
    /// delete only what the service still requests, which is never held.
    pub(super) async fn apply_holds(
        &mut self,
        client: &Client,
        release: Uuid,
        staging: &Staging,
    ) -> Result<(), Error> {
        if self.recalled.is_empty() && self.suspended.is_empty() && !staging.exists() {
            return Ok(());
        }
        for hold in client.holds(true).await?.iter().filter(|hold| hold.released_index.is_none()) {
            let mut listed: BTreeSet<Uuid> = hold.submissions.iter().copied().collect();
            if listed.is_empty() {
                let (requested, recalled) =
                    (requested(client, release).await?, ids(&self.recalled));
                if !recalled.iter().any(|id| requested.contains(id)) {
                    return Err(Error::LegalHold { hold: hold.id });
                }
                listed.extend(recalled.into_iter().filter(|id| !requested.contains(id)));
            }
            if listed.iter().any(|id| staging.has(*id)) {
                return Err(Error::LegalHold { hold: hold.id });
            }
            self.held.extend(self.recalled.extract_if(.., |it| listed.contains(&it.submission)));
            self.held.extend(self.suspended.iter().filter(|it| listed.contains(&it.submission)));
        }
        self.held.sort_by_key(|it| it.submission);
        self.held.dedup();
        Ok(())
    }
}
