//! Who read, received or used the content of a case, and who has confirmed its deletion.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_api::{
    legal::matters::{Activity, Deletion, ExposureRow},
    releases::uses::{names_grader, run_of},
};
use attestry_proof::{
    key::Thumbprint,
    payload::{
        Payload,
        access::{Access, AccessAct, AccessObject},
        consumer::{Removed, RunKind},
        erasure::ErasureScope,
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
        Self { activity, party, release: None, model: None, run: None }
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
            self.add_recipients(case, release, &requests, &mut exposure).await?;
        }
        Ok(exposure)
    }

    pub(super) async fn exposure_rows(
        &self,
        exposure: &Exposure,
    ) -> Result<Vec<ExposureRow>, ServiceError> {
        let mut rows = Vec::new();
        for (key, contacts) in &exposure.rows {
            let RowKey { activity, party, release, model, run } = key.clone();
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
        Ok(Party::Member(self.identity.latest_key(key).await?.key.thumbprint()))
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

    /// Adds the downloads, uses and deletions of one release.
    async fn add_recipients(
        &self,
        case: Uuid,
        release: &ReleaseRecord,
        requests: &[RecipientRecord],
        exposure: &mut Exposure,
    ) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.recipients();
        let mut members = store.concerned_in(case, release.id, u32::MAX).await?;
        members.retain(|id| {
            exposure.spared.get(id).is_some_and(|spared| !spared.contains(&release.id))
        });
        let Some(first) = members.first().copied() else { return Ok(()) };
        let those = |test: &dyn Fn(Uuid) -> bool| {
            Vec::from_iter(members.iter().copied().filter(|id| test(*id)))
        };
        let row = |activity, party| RowKey {
            release: Some(format!("{} {}", release.program, release.version)),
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
            let statement = |is_for_claimant| RecipientStatement {
                index,
                kind: payload.kind().as_str(),
                payload: bytes,
                is_for_claimant,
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
                    let (report, named) = (report.body(), report.body().members.named());
                    let used = those(&|id| named.is_empty() || named.iter().any(|it| it.0 == id));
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
                            ..row(Activity::Graded, Party::Grader(model.to_owned(), issuer))
                        },
                        false => RowKey {
                            model: Some(model.to_owned()),
                            run: Some(run.strip_suffix("/started").unwrap_or(run).to_owned()),
                            ..row(activity, party)
                        },
                    };
                    exposure.statements.extend((!used.is_empty()).then(|| statement(false)));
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
                        (!covered.is_empty()).then(|| {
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
                exposure.rows.entry(key.clone()).or_default().submissions.extend(&members);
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
