//! Which submissions a summary counts.

use std::collections::{HashMap, HashSet};

use attestry_proof::{payload::StatementKind, size::LeafIndex};
use attestry_store::{releases::ReleaseRecord, sets::try_in_sets};
use uuid::Uuid;

use crate::{
    ServiceError,
    kernel::read::Kinds,
    releases::{
        MEMBERS_PER_PAGE, ReleasesService, availability::Availability, inclusion::Run,
        restriction::Restriction, uses::UseTold,
    },
};

/// The contractor's statements whose answers are counted.
const ANSWERS: [StatementKind; 4] = [
    StatementKind::OwnWork,
    StatementKind::TaskAuthority,
    StatementKind::RedactionCheck,
    StatementKind::Effort,
];

/// One of the lab's usage records.
pub(super) struct Record {
    pub(super) told: UseTold,
    pub(super) included_recalled: bool,
}

/// A submission in the newest of the releases in which it was used.
pub(super) struct Used {
    /// That release's position.
    pub(super) release: u64,
    pub(super) restriction: Option<Restriction>,
    /// If its files stayed the same, that release may have delivered either version of its answers.
    pub(super) is_amended_since: bool,
}

/// The submissions of one dataset.
#[derive(Default)]
pub(super) struct Members {
    pub(super) used: HashMap<Uuid, Used>,
    pub(super) removed_before_use: HashSet<Uuid>,
}

impl ReleasesService {
    /// Adds the members of a release that these records used, or all. A record of the whole release used those that the lab
    /// can have had, without any that were restricted at its time, unless it says otherwise.
    pub(super) async fn add_members(
        &self,
        release: &ReleaseRecord,
        used_by: Option<&[Record]>,
        members: &mut Members,
    ) -> Result<(), ServiceError> {
        let records = used_by.unwrap_or_default();
        let named: HashSet<Uuid> =
            records.iter().flat_map(|it| it.told.said.members.named()).map(|id| id.0).collect();
        let whole: Vec<&Record> =
            records.iter().filter(|it| it.told.said.members.named().is_empty()).collect();
        let last_use = whole.iter().map(|it| it.told.index).max().unwrap_or(release.index);
        let changed = self.with_new_status(release, last_use).await?;
        let (history, no_statuses) = (self.history(release).await?, Availability::default());
        // Only recorded downloads rule a member out: a lab may also record a run before it downloads anything.
        let whole: Vec<_> = whole
            .into_iter()
            .map(|it| (it, history.lists_downloads(it.told.by, it.told.index)))
            .collect();
        let mut after = None;
        loop {
            let page = self.members_after(release.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.member.submission);
            let mut each = Vec::new();
            for member in &page {
                let id = member.member.submission;
                let mut is_certain = used_by.is_none() || named.contains(&id);
                let mut runs = Vec::new();
                for (Record { told, included_recalled }, follows_download) in &whole {
                    let run = (told.by, told.index, &told.said);
                    if !is_certain
                        && (!follows_download || history.had_for(run, id, &no_statuses).is_some())
                    {
                        is_certain = member.current && !changed.contains(&id);
                        runs.push(Run::of(told, *included_recalled));
                    }
                }
                if is_certain || !runs.is_empty() {
                    each.push(self.use_of(
                        id,
                        release,
                        member.current,
                        (!is_certain).then_some(runs),
                    ));
                } else if !whole.is_empty() {
                    members.removed_before_use.insert(id);
                }
            }
            for (id, used) in try_in_sets(each).await? {
                if let Some(used) = used {
                    members.used.insert(id, used);
                } else {
                    members.removed_before_use.insert(id);
                }
            }
            let ids = Vec::from_iter(page.iter().map(|it| it.member.submission));
            let restated =
                self.records_of(&ids).await?.into_iter().filter(|it| it.said > release.index);
            let restated: Vec<_> =
                restated.map(|it| self.if_amended(it.id, release.index)).collect();
            for id in try_in_sets(restated).await?.into_iter().flatten() {
                if let Some(used) =
                    members.used.get_mut(&id).filter(|it| it.release == release.index.0)
                {
                    used.is_amended_since = true;
                }
            }
        }
    }

    /// The submission, unless its last answers are known to precede a position. Erased answers may not.
    async fn if_amended(&self, id: Uuid, after: LeafIndex) -> Result<Option<Uuid>, ServiceError> {
        let mut last = None;
        self.kernel
            .visit_payloads_among(id, Kinds::Only(&ANSWERS), |entry, _, _| last = Some(entry.index))
            .await?;
        Ok(last.is_none_or(|it| it > after).then_some(id))
    }

    /// The submissions that got a status between a release and a later position.
    async fn with_new_status(
        &self,
        release: &ReleaseRecord,
        before: LeafIndex,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let (store, mut found, mut from) =
            (self.kernel.ledger.releases(), HashSet::new(), release.index);
        loop {
            let page = store.words(&release.program, (from, before), MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(found) };
            from = LeafIndex(last.index.0 + 1);
            found.extend(page.iter().map(|it| it.submission));
        }
    }

    /// `None` if all the runs that may have used the member left it out.
    async fn use_of(
        &self,
        id: Uuid,
        release: &ReleaseRecord,
        is_current: bool,
        runs: Option<Vec<Run<'_>>>,
    ) -> Result<(Uuid, Option<Used>), ServiceError> {
        if let Some(runs) = runs
            && self.is_left_out(id, release, &runs).await?
        {
            return Ok((id, None));
        }
        let restriction = if is_current {
            None
        } else {
            self.restriction(id, release).await?.or(Some(Restriction::Suspended))
        };
        Ok((id, Some(Used { release: release.index.0, restriction, is_amended_since: false })))
    }
}
