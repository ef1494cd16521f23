//! The totals behind a lab's training-data summary: which submissions a model or a release has, and what was declared about them.

mod counting;
mod groups;

use std::collections::{BTreeMap, HashMap, HashSet};

use attestry_drafting::uses::check_date;
use attestry_platform::limits::USES_MAX;
use attestry_proof::{
    payload::{
        consumer::{RunKind, UsedMembers},
        fields::{SubmissionId, Timestamp},
        withdrawal::Purpose,
    },
    size::LeafIndex,
    totals::{Bounds, Dataset, SCHEMA, Totals, topic},
};
use attestry_store::{
    ledger::KeyRecord,
    releases::{ReleaseRecord, uses::UsesOf},
    sets::try_in_sets,
};
use uuid::Uuid;

use self::groups::Group;
use super::{
    MEMBERS_PER_PAGE, ReleaseTold, ReleasesService, restriction::Restriction, uses::UseTold,
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// The subject of a summary.
#[derive(Clone, Copy, Debug)]
pub enum TotalsOf<'a> {
    /// A model in the caller's own usage records.
    Model(&'a str),
    /// The version of a release of the caller's program.
    Release(&'a str),
}

/// Which members of one release are meant.
struct Selection {
    release: ReleaseTold,
    /// Every member, whatever its status.
    is_all: bool,
    /// The times and positions of records of the whole release, which leave out what was restricted by then.
    whole_uses: Vec<(Timestamp, LeafIndex)>,
    named: HashSet<Uuid>,
}

/// The submissions of one dataset.
#[derive(Default)]
struct Members {
    /// Each with its restriction in the newest of its releases.
    used: HashMap<Uuid, Option<Restriction>>,
    removed_before_use: HashSet<Uuid>,
}

impl ReleasesService {
    /// The totals, and the position of the newest release in them.
    #[boxed]
    pub(crate) async fn totals<'a>(
        &'a self,
        caller: &KeyRecord,
        of: TotalsOf<'a>,
    ) -> Result<(Totals, LeafIndex), ServiceError> {
        let program = &caller.program;
        self.kernel.authorize(Some(caller), Action::ReadReleases, Thing::Program(program))?;
        let as_of = timestamp(self.kernel.clock.now())?;
        let (mut parts, mut model) = (Vec::new(), None);
        match of {
            TotalsOf::Release(version) => {
                let release = self.release(caller, program, version.trim()).await?;
                let uses =
                    self.own_uses(caller, UsesOf::Release(release.record.id), &|_| true).await?;
                let all = Selection {
                    release,
                    is_all: true,
                    whole_uses: Vec::new(),
                    named: HashSet::new(),
                };
                parts.push((all.release.said.purpose, vec![all], uses));
            }
            TotalsOf::Model(name) => {
                let wanted = name.trim().to_lowercase();
                let is_wanted = |it: &UseTold| it.said.model.as_str().to_lowercase() == wanted;
                let uses = self.own_uses(caller, UsesOf::Program(program), &is_wanted).await?;
                model = uses.first().map(|it| it.said.model.to_string());
                let (training, evaluation): (Vec<_>, Vec<_>) =
                    uses.into_iter().partition(|it| it.said.kind == RunKind::Training);
                for (purpose, uses) in
                    [(Purpose::Training, training), (Purpose::Evaluation, evaluation)]
                {
                    if !uses.is_empty() {
                        parts.push((purpose, self.selections(&uses).await?, uses));
                    }
                }
            }
        }
        let releases =
            parts.iter().flat_map(|(_, selections, _)| selections).map(|it| &it.release.record);
        // Another lab's model gets the same answer as an unknown one.
        let unknown = || ServiceError::NotFound {
            what: "model",
            id: "of that name among your usage records".to_owned(),
        };
        let newest = releases.max_by_key(|it| it.index).ok_or_else(unknown)?;
        while self.count_next_release(Some(program)).await? {}
        let (groups, mut datasets) = (self.groups(program).await?, Vec::new());
        for (purpose, selections, uses) in &parts {
            let mut members = Members::default();
            for selection in selections {
                self.add_members(selection, &mut members).await?;
            }
            let mut dataset = count(*purpose, &members, &groups);
            add_uses(&mut dataset, selections, uses, as_of);
            datasets.push(dataset);
        }
        let (origin, subject) = (self.kernel.log.origin().to_owned(), SubmissionId(newest.id));
        let totals = Totals {
            schema: SCHEMA.to_owned(),
            origin,
            program: program.clone(),
            model,
            subject,
            as_of,
            datasets,
        };
        Ok((totals, newest.index))
    }

    /// The caller's records of runs, newest first. Those that name a grader are none.
    async fn own_uses(
        &self,
        caller: &KeyRecord,
        of: UsesOf<'_>,
        is_wanted: &(dyn Fn(&UseTold) -> bool + Sync),
    ) -> Result<Vec<UseTold>, ServiceError> {
        let (mut found, mut before) = (Vec::new(), LeafIndex(u64::MAX));
        loop {
            let page = self
                .kernel
                .ledger
                .uses()
                .uses(of, Some(caller.key.thumbprint()), before, USES_MAX)
                .await?;
            let Some(last) = page.last() else { return Ok(found) };
            before = last.index;
            found.extend(
                self.tell_uses(page)
                    .await?
                    .into_iter()
                    .filter(|it| !it.names_grader() && is_wanted(it)),
            );
        }
    }

    /// What these records say about each of their releases, oldest release first.
    async fn selections(&self, uses: &[UseTold]) -> Result<Vec<Selection>, ServiceError> {
        let mut by_release: BTreeMap<LeafIndex, Vec<&UseTold>> = BTreeMap::new();
        for record in uses {
            by_release.entry(record.release.index).or_default().push(record);
        }
        let mut selections = Vec::new();
        for records in by_release.into_values() {
            let release = self.tell_release(records[0].release.clone()).await?;
            let named =
                records.iter().flat_map(|it| it.said.members.named()).map(|id| id.0).collect();
            let mut selection = Selection { release, is_all: false, whole_uses: Vec::new(), named };
            for record in records {
                if record.said.members == UsedMembers::All {
                    selection.is_all |=
                        self.included_recalled(record.release.id, record.index).await?;
                    selection.whole_uses.push((record.said.used_at, record.index));
                }
            }
            selections.push(selection);
        }
        Ok(selections)
    }

    async fn add_members(
        &self,
        selection: &Selection,
        members: &mut Members,
    ) -> Result<(), ServiceError> {
        let (release, mut after) = (&selection.release.record, None);
        let first_use = selection.whole_uses.iter().min().copied();
        loop {
            let page = self.members_after(release.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.member.submission);
            let mut restricted = Vec::new();
            for record in &page {
                let id = record.member.submission;
                let is_certain = selection.is_all || selection.named.contains(&id);
                if !is_certain && first_use.is_none() {
                    continue;
                }
                if record.current {
                    members.used.insert(id, None);
                } else {
                    restricted.push(self.restriction_since(
                        id,
                        release,
                        first_use.filter(|_| !is_certain),
                    ));
                }
            }
            for (id, restriction) in try_in_sets(restricted).await? {
                if restriction.is_some() {
                    members.used.insert(id, restriction);
                } else {
                    members.removed_before_use.insert(id);
                }
            }
        }
    }

    /// The restriction on a member that is no longer delivered; `None` if it already had one at the first use.
    async fn restriction_since(
        &self,
        id: Uuid,
        release: &ReleaseRecord,
        first_use: Option<(Timestamp, LeafIndex)>,
    ) -> Result<(Uuid, Option<Restriction>), ServiceError> {
        if let Some((at, index)) = first_use
            && self.was_restricted(id, release, at, index).await?
        {
            return Ok((id, None));
        }
        Ok((id, self.restriction(id, release).await?.or(Some(Restriction::Suspended))))
    }
}

/// Derives a dataset's totals from the counts of the groups that its submissions are in.
fn count(purpose: Purpose, members: &Members, groups: &[Group]) -> Dataset {
    let submissions = members.used.len() as u64;
    let mut dataset = Dataset {
        purpose,
        releases: Vec::new(),
        usage_records: 0,
        first_used: None,
        last_used: None,
        submissions,
        removed_before_use: members
            .removed_before_use
            .iter()
            .filter(|id| !members.used.contains_key(id))
            .count() as u64,
        uncounted: submissions,
        files: Bounds::default(),
        bytes: Bounds::default(),
        collected: None,
        counts: topic::CONFIDENTIAL
            .iter()
            .chain([&topic::ON_THE_JOB])
            .map(|it| ((*it).to_owned(), Bounds::default()))
            .collect(),
        restricted: BTreeMap::new(),
    };
    for group in groups {
        let used = group.members.iter().filter(|id| members.used.contains_key(id)).count() as u64;
        if used == 0 {
            continue;
        }
        dataset.uncounted = dataset.uncounted.saturating_sub(used);
        dataset.files += group.share_of(used, group.files);
        dataset.bytes += group.share_of(used, group.bytes);
        let ((first, last), (start, end)) =
            (group.collected, dataset.collected.unwrap_or(group.collected));
        dataset.collected = Some((start.min(first), end.max(last)));
        for (topic, count) in &group.counts {
            *dataset.counts.entry(topic.clone()).or_default() += group.among(used, *count);
        }
    }
    dataset.counts.values_mut().for_each(|it| it.at_most += dataset.uncounted);
    for restriction in members.used.values().flatten() {
        *dataset.restricted.entry(restriction.as_str().to_owned()).or_default() += 1;
    }
    dataset
}

/// Adds the releases, and what the lab's records say about when it used them.
fn add_uses(dataset: &mut Dataset, selections: &[Selection], uses: &[UseTold], now: Timestamp) {
    dataset.releases = selections.iter().map(|it| it.release.record.version.clone()).collect();
    dataset.usage_records = uses.len() as u64;
    // Clients of earlier releases signed any date.
    let is_possible = |record: &&UseTold| {
        let selection = selections.iter().find(|it| it.release.record.id == record.release.id);
        selection.is_some_and(|it| {
            check_date(record.said.used_at, it.release.said.created_at, now).is_ok()
        })
    };
    let dates = || uses.iter().filter(is_possible).map(|it| it.said.used_at);
    dataset.first_used = dates().min();
    dataset.last_used = dates().max();
}
