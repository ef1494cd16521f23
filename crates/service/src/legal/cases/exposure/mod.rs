//! Who read, received or used the content of a case, and who has confirmed its deletion.

mod readers;
mod recipients;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_api::{
    legal::matters::{Activity, Basis, Deletion, ExposureRow},
    releases::uses::run_of,
};
use attestry_export::erasure::Findings;
use attestry_proof::{key::Thumbprint, size::LeafIndex};
use attestry_store::sets::try_in_sets;
use attestry_store::{ledger::KeyRecord, legal::ConcernedSubmission};
use uuid::Uuid;

use super::copies::Programs;
use crate::{ServiceError, boxed, legal::LegalService, releases::availability::Availability};

/// What the claimant reads in place of a model of a recipient whose name is withheld.
const WITHHELD_MODEL: &str = "(name withheld)";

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
    basis: Basis,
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
    pub lab: Thumbprint,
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
    statuses: HashMap<Uuid, Availability>,
}

impl RowKey {
    const fn new(activity: Activity, party: Party) -> Self {
        let basis = Basis::Logged;
        Self { activity, party, release: None, is_copy: false, model: None, run: None, basis }
    }

    fn release_name(&self) -> Option<String> {
        let suffix = if self.is_copy { " (a copy in another submission)" } else { "" };
        self.release.as_ref().map(|name| format!("{name}{suffix}"))
    }

    /// The recipient of a release that the row is about.
    fn lab(&self) -> Option<Thumbprint> {
        match self.party {
            Party::Member(key) | Party::Grader(_, key) if self.release.is_some() => Some(key),
            _ => None,
        }
    }
}

impl Exposure {
    fn add(&mut self, key: RowKey, submissions: Vec<Uuid>, (began, ended): (i64, i64)) {
        if submissions.is_empty() {
            return;
        }
        let contacts = self.rows.entry(key).or_default();
        contacts.submissions.extend(submissions);
        contacts.count += 1;
        let (first, last) = contacts.period.unwrap_or((began, ended));
        contacts.period = Some((first.min(began), last.max(ended)));
    }

    /// Takes out of each row that is only possible what another row has for certain.
    fn prefer_certain(&mut self) {
        let certain = self.rows.iter().filter(|(key, _)| key.basis != Basis::Possible);
        let possible = |key: &RowKey| RowKey { basis: Basis::Possible, ..key.clone() };
        let certain =
            Vec::from_iter(certain.map(|(key, it)| (possible(key), it.submissions.clone())));
        for (key, submissions) in certain {
            if let Some(contacts) = self.rows.get_mut(&key) {
                contacts.submissions = &contacts.submissions - &submissions;
            }
        }
        self.rows.retain(|_, contacts| !contacts.submissions.is_empty());
    }

    fn keys_of(&self, activity: Activity) -> impl Iterator<Item = &RowKey> {
        self.rows.keys().filter(move |key| key.activity == activity)
    }

    /// The recipients of releases, by their newest keys.
    pub fn labs(&self) -> BTreeSet<Thumbprint> {
        self.rows.keys().filter_map(RowKey::lab).collect()
    }

    /// Adds what a certificate says about runs, and about the recipients of copies.
    pub fn add_to(&self, found: &mut Findings) {
        // A model counts once, whatever the number of its runs, releases and copies.
        let mut models: BTreeMap<_, BTreeMap<Basis, BTreeSet<String>>> = BTreeMap::new();
        for key in self.keys_of(Activity::Trained) {
            if let Some((model, release)) = key.model.clone().zip(key.release_name()) {
                models
                    .entry((model, key.lab()))
                    .or_default()
                    .entry(key.basis)
                    .or_default()
                    .insert(release);
            }
        }
        for ((model, lab), mut by_basis) in models {
            let Some((basis, releases)) = by_basis.pop_first() else { continue };
            let is_withheld = lab.is_some_and(|lab| found.withheld_names.contains(&lab));
            let model = if is_withheld { WITHHELD_MODEL.to_owned() } else { model };
            let list = if basis == Basis::Possible {
                &mut found.possible_models
            } else {
                &mut found.trained_models
            };
            list.push((model, Vec::from_iter(releases).join("; ")));
        }
        let runs = self
            .keys_of(Activity::Evaluated)
            .map(|key| (&key.party, &key.release, &key.model, key.run.as_deref().map(run_of)));
        found.evaluations = BTreeSet::from_iter(runs).len();
        found.graders =
            BTreeSet::from_iter(self.keys_of(Activity::Graded).map(|key| &key.party)).len();
        let of_copies = self.keys_of(Activity::Received).filter(|key| key.is_copy);
        found.recipients_of_copies = BTreeSet::from_iter(of_copies.map(|key| &key.party)).len();
    }

    /// Who received listed submissions in which release: how certain that is, and whether they confirmed deletion.
    pub fn recipients(&self) -> BTreeMap<(Thumbprint, String), (Basis, bool)> {
        let mut found = BTreeMap::new();
        for key in self.keys_of(Activity::Received).filter(|key| !key.is_copy) {
            let Some(receipt) = key.lab().zip(key.release.clone()) else { continue };
            let (basis, has_deleted) = found.entry(receipt).or_insert((key.basis, true));
            *basis = key.basis.min(*basis);
            *has_deleted &= self.rows[key].deletion == Some(Deletion::Confirmed);
        }
        found
    }

    /// How many log entries record an activity.
    pub fn count(&self, activity: Activity) -> usize {
        self.keys_of(activity).map(|key| self.rows[key].count).sum()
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
        let concerned = self.concerned_by(case).await?;
        let exposure =
            Box::pin(self.exposure(case, &concerned, self.programs_for(officer))).await?;
        self.exposure_rows(&exposure).await
    }

    /// The exposure of some or all of a case's content, with that of its copies in `programs`.
    pub(super) async fn exposure(
        &self,
        case: Uuid,
        concerned: &[ConcernedSubmission],
        programs: Programs,
    ) -> Result<Exposure, ServiceError> {
        let mut exposure = Exposure::default();
        let readers = try_in_sets(concerned.iter().map(|it| self.readers_of(case, it))).await?;
        for (target, readers) in concerned.iter().zip(readers) {
            exposure.statuses.insert(target.submission, readers.statuses);
            for (key, at) in readers.rows {
                exposure.add(key, vec![target.submission], (at, at));
            }
        }
        Box::pin(self.add_releases(case, concerned, &mut exposure)).await?;
        if self.kernel.case_record(case).await?.is_claim() {
            let copies = Box::pin(self.known_copies(case, concerned, programs)).await?;
            Box::pin(self.add_releases_of_copies(&copies, &mut exposure)).await?;
        }
        exposure.prefer_certain();
        Ok(exposure)
    }

    pub(super) async fn exposure_rows(
        &self,
        exposure: &Exposure,
    ) -> Result<Vec<ExposureRow>, ServiceError> {
        let mut rows = Vec::new();
        for (key, contacts) in &exposure.rows {
            let RowKey { activity, party, model, run, basis, .. } = key.clone();
            let (who, roles) = match party {
                Party::Provider(name) => (name, Vec::new()),
                Party::Grader(name, key) => {
                    let lab = self.recipient_name(key).await?;
                    (format!("{name}, for {}", lab.as_deref().unwrap_or("a recipient")), Vec::new())
                }
                Party::Member(key) => {
                    let record = self.kernel.key(key).await?;
                    let roles = record.roles.as_slice().iter().map(|role| role.as_str().to_owned());
                    (self.name_of(key).await?.unwrap_or_else(|| key.to_string()), roles.collect())
                }
            };
            let Contacts { count, period, deletion, .. } = *contacts;
            rows.push(ExposureRow {
                activity,
                basis,
                who,
                roles,
                recipient: key.lab().map(|lab| lab.to_string()),
                release: key.release_name(),
                model,
                run,
                submissions: contacts.submissions.iter().copied().collect(),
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

    pub(super) async fn newest_key(&self, key: Thumbprint) -> Result<Thumbprint, ServiceError> {
        Ok(self.identity.latest_key(key).await?.key.thumbprint())
    }
}
