//! Who read, received or used the content of a case, and who has confirmed its deletion.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_api::{
    legal::matters::{Activity, Deletion, ExposureRow},
    releases::uses::{names_grader, run_of},
};
use attestry_export::erasure::Findings;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        access::{Access, AccessAct, AccessObject},
        consumer::{Removed, RunKind},
        erasure::ErasureScope,
        flags::Flag,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::KeyRecord,
    legal::{
        ConcernedSubmission,
        recipients::{RecipientRecord, RecipientState},
    },
    releases::ReleaseRecord,
};
use uuid::Uuid;

use super::deliveries::Run;
use crate::{
    ServiceError, boxed,
    kernel::access::is_export_of_records,
    legal::LegalService,
    releases::{availability::Availability, prompts::previewed},
};

/// What tells one row from another.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RowKey {
    activity: Activity,
    party: Party,
    release: Option<String>,
    /// Whether the release had the content in a submission that the case does not list.
    is_copy: bool,
    model: Option<String>,
    run: Option<String>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Party {
    /// By their newest key.
    Member(Thumbprint),
    Provider(String),
    /// A judge or an expert, with the key of the consumer who named them.
    Grader(String, Thumbprint),
}

#[derive(Default)]
struct Contacts {
    submissions: BTreeSet<Uuid>,
    count: usize,
    period: Option<(i64, i64)>,
    deletion: Option<Deletion>,
}

/// A recipient's signed report of a use or a deletion.
pub(super) struct RecipientStatement {
    pub index: LeafIndex,
    pub kind: &'static str,
    pub payload: Vec<u8>,
    /// Whether it has no free text, and names only the case's submissions.
    pub is_for_claimant: bool,
}

/// The exposure while it is collected.
#[derive(Default)]
pub(super) struct Exposure {
    rows: BTreeMap<RowKey, Contacts>,
    pub statements: Vec<RecipientStatement>,
    clearances: HashMap<Uuid, Availability>,
    /// The releases that have none of a submission's listed files.
    spared: HashMap<Uuid, Vec<Uuid>>,
}

impl RowKey {
    const fn new(activity: Activity, party: Party) -> Self {
        Self { activity, party, release: None, is_copy: false, model: None, run: None }
    }

    fn release_name(&self) -> Option<String> {
        let suffix = if self.is_copy { " (a copy in another submission)" } else { "" };
        self.release.as_ref().map(|name| format!("{name}{suffix}"))
    }
}

impl Exposure {
    fn add(&mut self, key: RowKey, submissions: Vec<Uuid>, at: i64) {
        if submissions.is_empty() {
            return;
        }
        let contacts = self.rows.entry(key).or_default();
        contacts.submissions.extend(submissions);
        contacts.count += 1;
        contacts.period =
            Some(contacts.period.map_or((at, at), |(first, last)| (first.min(at), last.max(at))));
    }

    /// Adds what a certificate says about runs, and about the recipients of copies.
    pub fn add_to(&self, found: &mut Findings) {
        let rows = |activity| self.rows.keys().filter(move |key| key.activity == activity);
        let models =
            rows(Activity::Trained).filter_map(|key| key.model.clone().zip(key.release_name()));
        found.trained_models.extend(BTreeSet::from_iter(models));
        let runs = rows(Activity::Evaluated)
            .map(|key| (&key.party, &key.release, &key.model, key.run.as_deref().map(run_of)));
        found.evaluations = BTreeSet::from_iter(runs).len();
        found.graders = BTreeSet::from_iter(rows(Activity::Graded).map(|key| &key.party)).len();
        let of_copies = rows(Activity::Received).filter(|key| key.is_copy);
        found.recipients_of_copies = BTreeSet::from_iter(of_copies.map(|key| &key.party)).len();
    }

    /// Who received the listed submissions: the key, the release, and whether they confirmed deletion.
    pub fn recipients(&self) -> impl Iterator<Item = (Thumbprint, String, bool)> {
        self.rows.iter().filter_map(|(key, contacts)| match key.party {
            Party::Member(lab) if key.activity == Activity::Received && !key.is_copy => {
                let has_deleted = contacts.deletion == Some(Deletion::Confirmed);
                Some((lab, key.release.clone()?, has_deleted))
            }
            _ => None,
        })
    }

    /// How many log entries record an activity.
    pub fn count(&self, activity: Activity) -> usize {
        self.rows.iter().filter(|(key, _)| key.activity == activity).map(|(_, it)| it.count).sum()
    }
}

impl LegalService {
    /// The table, for an officer of the case.
    #[boxed]
    pub async fn case_exposure(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<ExposureRow>, ServiceError> {
        self.case_for_outsider(officer, case).await?;
        let exposure = Box::pin(self.exposure(case, &self.concerned_by(case).await?)).await?;
        self.exposure_rows(&exposure).await
    }

    pub(super) async fn exposure(
        &self,
        case: Uuid,
        concerned: &[ConcernedSubmission],
    ) -> Result<Exposure, ServiceError> {
        let (mut exposure, mut releases) = (Exposure::default(), BTreeMap::new());
        for target in concerned {
            self.add_readers(case, target, &mut exposure).await?;
            exposure
                .spared
                .insert(target.submission, Box::pin(self.releases_without(target)).await?);
            let listing =
                self.kernel.ledger.uses().releases_with(target.submission, u32::MAX).await?;
            releases.extend(listing.into_iter().map(|release| (release.id, release)));
        }
        let requests = self.kernel.ledger.recipients().of_case(case, u32::MAX).await?;
        releases.extend(requests.iter().map(|it| (it.release.id, it.release.clone())));
        for release in releases.values() {
            let store = self.kernel.ledger.recipients();
            let mut members = store.concerned_in(case, release.id, u32::MAX).await?;
            members.retain(|id| {
                exposure.spared.get(id).is_some_and(|spared| !spared.contains(&release.id))
            });
            self.add_recipients(release, &members, Some(&requests), &mut exposure).await?;
        }
        if self.kernel.case_record(case).await?.is_claim() {
            Box::pin(self.add_copies(case, concerned, &mut exposure)).await?;
        }
        Ok(exposure)
    }

    /// Adds the releases that delivered the same content in other submissions of the same program.
    async fn add_copies(
        &self,
        case: Uuid,
        concerned: &[ConcernedSubmission],
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let mut copies: BTreeMap<Uuid, Vec<Hash>> = BTreeMap::new();
        let flagged = attestry_store::sets::try_in_sets(
            concerned.iter().map(|it| self.intake.flagged_for(it.submission)),
        )
        .await?;
        for (target, flagged) in concerned.iter().zip(flagged) {
            // A duplicate may share only files that the case does not list.
            for file in
                flagged.iter().filter(|it| it.flag != Flag::Duplicate || target.files.is_none())
            {
                copies.entry(file.submission).or_default().push(file.sha256);
            }
        }
        if copies.is_empty() {
            return Ok(());
        }
        let listed = Vec::from_iter(self.concerned_by(case).await?.iter().map(|it| it.submission));
        for id in &listed {
            copies.remove(id);
        }
        let programs = BTreeSet::from_iter(
            self.kernel.records_of(&listed).await?.into_iter().map(|it| it.program),
        );
        let mut releases: BTreeMap<Uuid, (ReleaseRecord, Vec<Uuid>)> = BTreeMap::new();
        for (submission, files) in copies {
            let spared = self
                .releases_without(&ConcernedSubmission { submission, files: Some(files) })
                .await?;
            exposure.clearances.insert(submission, self.statuses_of(submission).await?);
            for release in self.kernel.ledger.uses().releases_with(submission, u32::MAX).await? {
                if programs.contains(&release.program) && !spared.contains(&release.id) {
                    releases.entry(release.id).or_insert((release, Vec::new())).1.push(submission);
                }
            }
        }
        for (release, members) in releases.values() {
            self.add_recipients(release, members, None, exposure).await?;
        }
        Ok(())
    }

    pub(super) async fn exposure_rows(
        &self,
        exposure: &Exposure,
    ) -> Result<Vec<ExposureRow>, ServiceError> {
        let mut rows = Vec::new();
        for (key, contacts) in &exposure.rows {
            let RowKey { activity, party, model, run, .. } = key.clone();
            let release = key.release_name();
            let (who, roles) = match party {
                Party::Provider(name) => (name, Vec::new()),
                Party::Grader(name, key) => (
                    format!(
                        "{name}, for {}",
                        self.recipient_name(key).await?.unwrap_or_else(|| "a recipient".to_owned())
                    ),
                    Vec::new(),
                ),
                Party::Member(key) => {
                    let roles = self
                        .kernel
                        .key(key)
                        .await?
                        .roles
                        .as_slice()
                        .iter()
                        .map(|role| role.as_str().to_owned())
                        .collect();
                    (self.name_of(key).await?.unwrap_or_else(|| key.to_string()), roles)
                }
            };
            let Contacts { count, period, deletion, .. } = *contacts;
            let submissions = contacts.submissions.iter().copied().collect();
            rows.push(ExposureRow {
                activity,
                who,
                roles,
                release,
                model,
                run,
                submissions,
                count,
                period,
                deletion,
            });
        }
        rows.sort_by_key(|row| (row.activity, row.period));
        Ok(rows)
    }

    pub(super) async fn name_of(&self, key: Thumbprint) -> Result<Option<String>, ServiceError> {
        let Some(person) = self.kernel.key(key).await?.person else { return Ok(None) };
        Ok(self.identity.profile(person).await?.map(|profile| profile.name))
    }

    async fn member(&self, key: Thumbprint) -> Result<Party, ServiceError> {
        Ok(Party::Member(self.newest_key(key).await?))
    }

    /// Adds the accesses up to the erasure, and the second reader.
    async fn add_readers(
        &self,
        case: Uuid,
        target: &ConcernedSubmission,
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let id = target.submission;
        let mut files = target.files.clone();
        let mut accesses: Vec<Access> = Vec::new();
        let (mut is_erased, mut gone, mut last_order) = (false, BTreeSet::new(), None);
        let statuses = exposure.clearances.entry(id).or_default();
        self.kernel
            .visit_payloads(id, |entry, payload, _| match payload {
                Payload::Access(access) if !is_erased => accesses.push(access.body().clone()),
                Payload::Erased(erased) => is_erased |= last_order == Some(erased.body().order.0),
                Payload::Status(_) => statuses.add(entry.index, &payload),
                Payload::ErasureOrdered(order) => match (&order.body().scope, &mut files) {
                    (scope, _) if super::findings::order_ends_access(id, scope) => is_erased = true,
                    (ErasureScope::Everything, _) => {
                        last_order.get_or_insert(entry.leaf_hash);
                    }
                    // A case forgets the hashes of the files that it has erased.
                    (ErasureScope::Files(erased), Some(files)) => {
                        gone.extend(erased.iter().map(|it| it.0));
                        if order.body().case.0 == case {
                            files.extend(erased.iter().map(|it| it.0));
                        }
                        if !files.is_empty() && files.iter().all(|it| gone.contains(it)) {
                            last_order.get_or_insert(entry.leaf_hash);
                        }
                    }
                    _ => {}
                },
                _ => {}
            })
            .await?;
        for access in accesses {
            let activity = match (access.act, access.object) {
                _ if self.kernel.log.service_key(access.by.0).is_some() => continue,
                (_, AccessObject::File(file))
                    if files.as_ref().is_some_and(|listed| !listed.contains(&file.0)) =>
                {
                    continue;
                }
                _ if is_export_of_records(&access) => Activity::ExportedRecords,
                (AccessAct::Export, _) => Activity::Exported,
                (AccessAct::Download, AccessObject::File(_)) => Activity::Downloaded,
                (AccessAct::View, AccessObject::File(_)) => Activity::Read,
                _ => Activity::Opened,
            };
            exposure.add(
                RowKey::new(activity, self.member(access.by.0).await?),
                vec![id],
                access.accessed_at.unix_seconds(),
            );
        }
        for open in Box::pin(self.kernel.open_records(id)).await? {
            let Some(reading) = open.record.second_reading() else { continue };
            let key =
                RowKey::new(Activity::SecondReader, Party::Provider(reading.provider.clone()));
            exposure.add(
                RowKey { model: Some(reading.model.clone()), ..key },
                vec![id],
                self.kernel.entry(open.index).await?.issued_at,
            );
        }
        Ok(())
    }

    /// Adds the downloads, uses and deletions of these members of a release. `requests` are the case's deletion requests, or
    /// `None` if the members are copies outside the case.
    async fn add_recipients(
        &self,
        release: &ReleaseRecord,
        members: &[Uuid],
        requests: Option<&[RecipientRecord]>,
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let Some(first) = members.first().copied() else { return Ok(()) };
        let store = self.kernel.ledger.recipients();
        let (is_copy, requests) = (requests.is_none(), requests.unwrap_or_default());
        let deliveries = self.deliveries(release).await?;
        let those = |test: &dyn Fn(Uuid) -> bool| {
            Vec::from_iter(members.iter().copied().filter(|id| test(*id)))
        };
        let row = |activity, party| RowKey {
            release: Some(format!("{} {}", release.program, release.version)),
            is_copy,
            ..RowKey::new(activity, party)
        };
        let mut entries = Vec::new();
        self.kernel
            .visit_payloads(release.id, |entry, payload, bytes| {
                entries.push((entry.index, Thumbprint(entry.issuer), payload, bytes))
            })
            .await?;
        let (mut on_record, mut deleted) = (BTreeSet::new(), BTreeMap::new());
        for (index, issuer, payload, bytes) in entries {
            // One statement can cover both a listed submission and a copy.
            let is_new = !is_copy || exposure.statements.iter().all(|it| it.index != index);
            let statement = |is_for_claimant: bool| RecipientStatement {
                index,
                kind: payload.kind().as_str(),
                payload: bytes,
                is_for_claimant: is_for_claimant && !is_copy,
            };
            match &payload {
                Payload::Access(access) => {
                    let (access, range) = (access.body(), previewed(access.body()));
                    let party = self.member(access.by.0).await?;
                    let activity =
                        if range.is_some() { Activity::Previewed } else { Activity::Received };
                    let had = those(&|id| {
                        exposure.clearances[&id].delivers(release.purpose, index)
                            && range.as_ref().is_none_or(|it| it.contains(&id))
                    });
                    if activity == Activity::Received {
                        on_record.insert(party.clone());
                        deleted.retain(|(by, id): &(Party, Uuid), _| {
                            *by != party || !had.contains(id)
                        });
                    }
                    exposure.add(row(activity, party), had, access.accessed_at.unix_seconds());
                }
                Payload::Use(report) => {
                    let report = report.body();
                    let run = Run { lab: self.newest_key(issuer).await?, index, report };
                    let used =
                        those(&|id| deliveries.may_have_used(run, id, &exposure.clearances[&id]));
                    let activity = if report.kind == RunKind::Training {
                        Activity::Trained
                    } else {
                        Activity::Evaluated
                    };
                    let (party, run, model) =
                        (self.member(issuer).await?, report.run.as_str(), report.model.as_str());
                    let key = match names_grader(report.kind.as_str(), run, model) {
                        true => RowKey {
                            run: Some(run_of(run).to_owned()),
                            ..row(
                                Activity::Graded,
                                Party::Grader(model.to_owned(), self.newest_key(issuer).await?),
                            )
                        },
                        false => RowKey {
                            model: Some(model.to_owned()),
                            run: Some(run.strip_suffix("/started").unwrap_or(run).to_owned()),
                            ..row(activity, party)
                        },
                    };
                    exposure
                        .statements
                        .extend((is_new && !used.is_empty()).then(|| statement(false)));
                    exposure.add(key, used, report.used_at.unix_seconds());
                }
                Payload::PurgeConfirmed(report) => {
                    let Removed::Submissions(named) = &report.body().removed else { continue };
                    let (party, is_all) =
                        (self.member(issuer).await?, report.body().remaining().next().is_none());
                    let covered = those(&|id| named.iter().any(|it| it.0 == id));
                    let has_text = payload
                        .clauses()
                        .is_some_and(|(_, answers)| answers.iter().any(|it| it.text.is_some()));
                    exposure.statements.extend(
                        (is_new && !covered.is_empty()).then(|| {
                            statement(is_all && !has_text && covered.len() == named.len())
                        }),
                    );
                    deleted.extend(covered.into_iter().map(|id| ((party.clone(), id), is_all)));
                }
                _ => {}
            }
        }
        for (_, recipient) in Vec::from_iter(
            store
                .with_copies(first, u32::MAX)
                .await?
                .into_iter()
                .filter(|(it, _)| it.id == release.id),
        ) {
            let party = self.member(recipient).await?;
            let key = row(Activity::Received, party.clone());
            // A restore keeps the fact of a download whose entry it loses.
            if !on_record.contains(&party) {
                exposure.rows.entry(key.clone()).or_default().submissions.extend(members);
            }
            let Some(contacts) = exposure.rows.get_mut(&key) else { continue };
            let is_deleted = contacts
                .submissions
                .iter()
                .all(|id| deleted.get(&(party.clone(), *id)) == Some(&true));
            contacts.deletion = Some(
                match requests
                    .iter()
                    .find(|it| it.release.id == release.id && it.recipient == recipient)
                {
                    None if is_deleted => Deletion::Confirmed,
                    None => Deletion::NotRequested,
                    Some(request) if request.state == RecipientState::PurgeConfirmed => {
                        Deletion::Confirmed
                    }
                    Some(request) if request.remains.is_some() => Deletion::Remains,
                    Some(request) if self.is_deletion_paused(request).await? => Deletion::Paused,
                    Some(_) => Deletion::Outstanding,
                },
            );
        }
        Ok(())
    }
}
