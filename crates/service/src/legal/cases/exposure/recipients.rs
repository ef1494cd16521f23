//! Who received a case's content in a release, and what they reported about it.

use std::collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry};

use attestry_api::{
    legal::matters::{Activity, Basis, Deletion},
    releases::uses::{Inclusion, names_grader, run_of},
};
use attestry_proof::payload::{
    Payload,
    consumer::{Removed, RunKind},
};
use attestry_store::sets::try_in_sets;
use attestry_store::{
    legal::{
        ConcernedSubmission,
        recipients::{RecipientRecord, RecipientState},
    },
    releases::ReleaseRecord,
};
use uuid::Uuid;

use super::{Exposure, Party, RecipientStatement, RowKey};
use crate::{
    ServiceError,
    legal::LegalService,
    releases::{
        availability::Availability,
        history::Report,
        inclusion::{Run, admits_recalled},
        prompts::previewed,
        uses::UseTold,
    },
};

/// The members of one release that have the content.
struct Members<'a> {
    release: &'a ReleaseRecord,
    ids: &'a [Uuid],
    is_copy: bool,
}

impl Members<'_> {
    fn row(&self, activity: Activity, party: Party) -> RowKey {
        let release = Some(format!("{} {}", self.release.program, self.release.version));
        RowKey { release, is_copy: self.is_copy, ..RowKey::new(activity, party) }
    }

    /// Adds a row for each basis that `judge` gives a member. Returns whether there is any.
    fn add(
        &self,
        exposure: &mut Exposure,
        key: &RowKey,
        period: (i64, i64),
        judge: impl Fn(Uuid, &Availability) -> Option<Basis>,
    ) -> bool {
        let mut by_basis: BTreeMap<Basis, Vec<Uuid>> = BTreeMap::new();
        for &id in self.ids {
            if let Some(basis) = judge(id, &exposure.statuses[&id]) {
                by_basis.entry(basis).or_default().push(id);
            }
        }
        let has_any = !by_basis.is_empty();
        for (basis, ids) in by_basis {
            exposure.add(RowKey { basis, ..key.clone() }, ids, period);
        }
        has_any
    }

    /// Adds a preview or a run. Returns whether the report is about these members, and then whether the claimant may read it.
    /// For a run, `included` says whether it had each member.
    fn add_report(
        &self,
        exposure: &mut Exposure,
        report: &Report,
        included: &[Inclusion],
    ) -> Option<bool> {
        let Report { index, lab, payload, .. } = report;
        match payload {
            Payload::Access(access) => {
                let (range, at) =
                    (previewed(access.body())?, access.body().accessed_at.unix_seconds());
                let key = self.row(Activity::Previewed, Party::Member(*lab));
                self.add(exposure, &key, (at, at), |id, statuses| {
                    let was_shown =
                        range.contains(&id) && statuses.permits(self.release.purpose, *index);
                    was_shown.then_some(Basis::Logged)
                });
                None
            }
            Payload::Use(run) => {
                let (said, party) = (run.body(), Party::Member(*lab));
                let (name, model) = (said.run.as_str(), said.model.as_str());
                let key = if names_grader(said.kind.as_str(), name, model) {
                    let grader = self.row(Activity::Graded, Party::Grader(model.to_owned(), *lab));
                    RowKey { run: Some(run_of(name).to_owned()), ..grader }
                } else {
                    let is_training = said.kind == RunKind::Training;
                    RowKey {
                        model: Some(model.to_owned()),
                        run: Some(name.strip_suffix("/started").unwrap_or(name).to_owned()),
                        ..self.row(
                            if is_training { Activity::Trained } else { Activity::Evaluated },
                            party,
                        )
                    }
                };
                let included = HashMap::<_, _>::from_iter(self.ids.iter().zip(included));
                let used = |id, _: &_| match included[&id] {
                    Inclusion::Reported => Some(Basis::Reported),
                    // The lab still had the work, and its record covers only the recalls that it knew of.
                    Inclusion::Possible | Inclusion::LeftOut => Some(Basis::Possible),
                    Inclusion::RuledOut => None,
                };
                let at = said.used_at.unix_seconds();
                self.add(exposure, &key, (at, at), used).then_some(false)
            }
            Payload::PurgeConfirmed(deletion) => {
                let Removed::Submissions(named) = &deletion.body().removed else { return None };
                let ours = BTreeSet::from_iter(self.ids);
                let covered = named.iter().filter(|it| ours.contains(&it.0)).count();
                let has_text = payload
                    .clauses()
                    .is_some_and(|(_, answers)| answers.iter().any(|it| it.text.is_some()));
                let is_all = deletion.body().remaining().next().is_none();
                (covered > 0).then_some(is_all && !has_text && covered == named.len())
            }
            _ => None,
        }
    }
}

impl LegalService {
    /// Adds the releases of the listed submissions.
    pub(super) async fn add_releases(
        &self,
        case: Uuid,
        concerned: &[ConcernedSubmission],
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let (mut releases, mut spared) = (BTreeMap::new(), HashMap::new());
        let uses = self.kernel.ledger.uses();
        let without = try_in_sets(concerned.iter().map(|it| self.releases_without(it))).await?;
        spared.extend(concerned.iter().map(|it| it.submission).zip(without));
        for listing in
            try_in_sets(concerned.iter().map(|it| uses.releases_with(it.submission, u32::MAX)))
                .await?
        {
            releases.extend(listing.into_iter().map(|release| (release.id, release)));
        }
        let store = self.kernel.ledger.recipients();
        let requests = store.of_case(case, u32::MAX).await?;
        releases.extend(requests.iter().map(|it| (it.release.id, it.release.clone())));
        for release in releases.values() {
            let mut members = store.concerned_in(case, release.id, u32::MAX).await?;
            members.retain(|id| spared.get(id).is_some_and(|spared| !spared.contains(&release.id)));
            self.add_release(release, &members, Some(&requests), exposure).await?;
        }
        Ok(())
    }

    /// Adds the releases that delivered the same content in other submissions.
    pub(super) async fn add_releases_of_copies(
        &self,
        copies: &[ConcernedSubmission],
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let mut releases: BTreeMap<Uuid, (ReleaseRecord, Vec<Uuid>)> = BTreeMap::new();
        for copy in copies {
            let (id, spared) = (copy.submission, self.releases_without(copy).await?);
            exposure.statuses.insert(id, self.releases.statuses_of(id).await?);
            for release in self.kernel.ledger.uses().releases_with(id, u32::MAX).await? {
                if !spared.contains(&release.id) {
                    releases.entry(release.id).or_insert((release, Vec::new())).1.push(id);
                }
            }
        }
        for (release, members) in releases.values() {
            self.add_release(release, members, None, exposure).await?;
        }
        Ok(())
    }

    /// `requests` are the case's deletion requests, or `None` if the members are copies outside the case.
    async fn add_release(
        &self,
        release: &ReleaseRecord,
        ids: &[Uuid],
        requests: Option<&[RecipientRecord]>,
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let Some(&first) = ids.first() else { return Ok(()) };
        let history = &self.releases.history(release).await?;
        let members = Members { release, ids, is_copy: requests.is_none() };
        for download in &history.downloads {
            let key = members.row(Activity::Received, Party::Member(download.lab));
            let delivered = |id, statuses: &_| history.delivered(download, id, statuses);
            members.add(exposure, &key, download.period(), delivered);
        }
        for report in &history.reports {
            let mut included = Vec::new();
            if let Payload::Use(record) = &report.payload {
                let (said, included_recalled) = (record.body(), admits_recalled(record));
                let run = Run { lab: report.lab, index: report.index, said, included_recalled };
                included = self
                    .releases
                    .inclusions((release, history), run, ids, &exposure.statuses)
                    .await?;
            }
            let Some(is_plain) = members.add_report(exposure, report, &included) else { continue };
            // One statement can cover both a listed submission and a copy.
            if !members.is_copy || exposure.statements.iter().all(|it| it.index != report.index) {
                exposure.statements.push(RecipientStatement {
                    index: report.index,
                    lab: report.lab,
                    kind: report.payload.kind().as_str(),
                    payload: report.bytes.clone(),
                    is_for_claimant: is_plain && !members.is_copy,
                });
            }
        }
        let mut holders = self.kernel.ledger.recipients().with_copies(first, u32::MAX).await?;
        holders.retain(|(it, _)| it.id == release.id);
        for (_, recipient) in holders {
            let lab = self.newest_key(recipient).await?;
            let row =
                |basis| RowKey { basis, ..members.row(Activity::Received, Party::Member(lab)) };
            // A restore keeps the fact of a download whose entry it loses.
            if history.downloads.iter().all(|it| it.lab != lab) {
                exposure.rows.entry(row(Basis::Possible)).or_default().submissions.extend(ids);
            }
            let mut requests = requests.into_iter().flatten();
            let requested = match requests
                .find(|it| it.release.id == release.id && it.recipient == recipient)
            {
                Some(request) => Some(self.deletion_under(request).await?),
                None => None,
            };
            for basis in [Basis::Logged, Basis::Possible] {
                let Some(contacts) = exposure.rows.get_mut(&row(basis)) else { continue };
                let has_deleted = |id: &Uuid| history.has_deleted(lab, *id, &exposure.statuses[id]);
                let is_deleted = contacts.submissions.iter().all(has_deleted);
                let otherwise =
                    if is_deleted { Deletion::Confirmed } else { Deletion::NotRequested };
                contacts.deletion = Some(requested.unwrap_or(otherwise));
            }
        }
        Ok(())
    }

    async fn deletion_under(&self, request: &RecipientRecord) -> Result<Deletion, ServiceError> {
        Ok(match request.state {
            RecipientState::PurgeConfirmed => Deletion::Confirmed,
            _ if request.remains.is_some() => Deletion::Remains,
            _ if self.is_deletion_paused(request).await? => Deletion::Paused,
            _ => Deletion::Outstanding,
        })
    }

    /// Those of these runs that count for something that a case lists.
    pub(in crate::legal::cases) async fn runs_on_content(
        &self,
        case: Uuid,
        runs: Vec<UseTold>,
    ) -> Result<Vec<UseTold>, ServiceError> {
        let (mut releases, mut statuses, mut kept) = (HashMap::new(), HashMap::new(), Vec::new());
        for told in runs {
            let (history, members) = match releases.entry(told.release.id) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    let store = self.kernel.ledger.recipients();
                    let members = store.concerned_in(case, told.release.id, u32::MAX).await?;
                    new.insert((self.releases.history(&told.release).await?, members))
                }
            };
            let named = told.said.members.named();
            let mut counts = members.iter().any(|id| named.iter().any(|it| it.0 == *id));
            for &member in members.iter().filter(|_| named.is_empty()) {
                let statuses = match statuses.entry(member) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(new) => new.insert(self.releases.statuses_of(member).await?),
                };
                counts =
                    history.had_for((told.by, told.index, &told.said), member, statuses).is_some();
                if counts {
                    break;
                }
            }
            kept.extend(counts.then_some(told));
        }
        Ok(kept)
    }
}
