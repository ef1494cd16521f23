//! The totals behind a lab's training-data summary: which submissions a model or a release has, and what was declared about them.

mod counting;
mod groups;
mod members;

use std::collections::{BTreeMap, HashSet};

use attestry_drafting::uses::check_date;
use attestry_platform::limits::USES_MAX;
use attestry_proof::{
    payload::{
        consumer::RunKind,
        fields::{SubmissionId, Timestamp},
        withdrawal::Purpose,
    },
    size::LeafIndex,
    totals::{Bounds, Dataset, SCHEMA, Totals, topic},
};
use attestry_store::{ledger::KeyRecord, releases::uses::UsesOf};
use uuid::Uuid;

use self::{
    groups::Group,
    members::{Members, Record},
};
use super::{ReleaseTold, ReleasesService, uses::UseTold};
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

/// A release, and the caller's records of it.
struct Selection {
    release: ReleaseTold,
    records: Vec<Record>,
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
                let records =
                    self.own_records(caller, UsesOf::Release(release.record.id), &|_| true).await?;
                parts.push((release.said.purpose, vec![Selection { release, records }]));
            }
            TotalsOf::Model(name) => {
                let wanted = name.trim().to_lowercase();
                let is_wanted = |it: &UseTold| it.said.model.as_str().to_lowercase() == wanted;
                let records =
                    self.own_records(caller, UsesOf::Program(program), &is_wanted).await?;
                model = records.first().map(|it| it.told.said.model.to_string());
                let (training, evaluation): (Vec<_>, Vec<_>) =
                    records.into_iter().partition(|it| it.told.said.kind == RunKind::Training);
                for (purpose, records) in
                    [(Purpose::Training, training), (Purpose::Evaluation, evaluation)]
                {
                    if !records.is_empty() {
                        parts.push((purpose, self.selections(records).await?));
                    }
                }
            }
        }
        let releases =
            parts.iter().flat_map(|(_, selections)| selections).map(|it| &it.release.record);
        // Another lab's model gets the same answer as an unknown one.
        let unknown = || ServiceError::NotFound {
            what: "model",
            id: "of that name among your usage records".to_owned(),
        };
        let newest = releases.max_by_key(|it| it.index).ok_or_else(unknown)?;
        while self.count_next_release(Some(program)).await? {}
        let (groups, mut datasets) = (self.groups(program).await?, Vec::new());
        for (purpose, selections) in &parts {
            let mut members = Members::default();
            for Selection { release, records } in selections {
                let used_by = model.is_some().then_some(&records[..]);
                self.add_members(&release.record, used_by, &mut members).await?;
            }
            let mut dataset = count(*purpose, &members, &groups);
            add_uses(&mut dataset, selections, as_of);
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
    async fn own_records(
        &self,
        caller: &KeyRecord,
        of: UsesOf<'_>,
        is_wanted: &(dyn Fn(&UseTold) -> bool + Sync),
    ) -> Result<Vec<Record>, ServiceError> {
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
            for told in self.tell_uses(page).await? {
                if !told.names_grader() && is_wanted(&told) {
                    let included_recalled =
                        self.included_recalled(told.release.id, told.index).await?;
                    found.push(Record { told, included_recalled });
                }
            }
        }
    }

    /// Sorts records by their release, oldest release first.
    async fn selections(&self, records: Vec<Record>) -> Result<Vec<Selection>, ServiceError> {
        let mut by_release: BTreeMap<LeafIndex, Vec<Record>> = BTreeMap::new();
        for record in records {
            by_release.entry(record.told.release.index).or_default().push(record);
        }
        let mut selections = Vec::new();
        for records in by_release.into_values() {
            let release = self.tell_release(records[0].told.release.clone()).await?;
            selections.push(Selection { release, records });
        }
        Ok(selections)
    }
}

/// Derives a dataset's totals from the counts of the groups that its submissions are in.
fn count(purpose: Purpose, members: &Members, groups: &[Group]) -> Dataset {
    let submissions = members.used.len() as u64;
    let mut dataset = Dataset {
        purpose,
        releases: Vec::new(),
        usage_records: 0,
        records_against_purpose: 0,
        records_with_recalled: 0,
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
    let amended = groups.iter().filter(|it| it.is_amended);
    let amended: HashSet<_> =
        amended.flat_map(|it| it.members.iter().map(|id| (it.release, *id))).collect();
    for group in groups {
        let has_used_version = |id: &&Uuid| match members
            .used
            .get(*id)
            .filter(|it| !it.is_amended_since)
            .map(|it| it.release)
        {
            Some(release) if group.is_amended => release == group.release,
            Some(release) => release >= group.release && !amended.contains(&(release, **id)),
            None => false,
        };
        let used = group.members.iter().filter(has_used_version).count() as u64;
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
    for restriction in members.used.values().filter_map(|it| it.restriction) {
        *dataset.restricted.entry(restriction.as_str().to_owned()).or_default() += 1;
    }
    dataset
}

/// Adds the releases, and what the lab's records say about when it used them.
fn add_uses(dataset: &mut Dataset, selections: &[Selection], now: Timestamp) {
    let mut dates = Vec::new();
    for Selection { release, records } in selections {
        dataset.releases.push(release.record.version.clone());
        for Record { told: UseTold { said, .. }, included_recalled } in records {
            dataset.usage_records += 1;
            dataset.records_against_purpose +=
                u64::from(said.kind.as_str() != release.said.purpose.as_str());
            dataset.records_with_recalled += u64::from(*included_recalled);
            // Clients of earlier releases signed any date.
            if check_date(said.used_at, release.said.created_at, now).is_ok() {
                dates.push(said.used_at);
            }
        }
    }
    dataset.first_used = dates.iter().min().copied();
    dataset.last_used = dates.iter().max().copied();
}
