//! Names, enrollments, recipients and questions for the report of a pack. A legal officer gets all names, and a contractor their own; others get none.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};
use std::sync::Arc;

use attestry_export::{
    Dossier,
    people::{
        Appointment, Asked, Enrollment, Holder, People, Released, attestations, attesting_keys,
        custodian_keys,
    },
};
use attestry_policy::questions::Further;
use attestry_proof::{
    key::Thumbprint,
    pack::{KeyChange, Reader},
    payload::{
        Payload,
        key_event::{EnrolmentBasis, MemberRole},
    },
    size::LeafIndex,
};
use attestry_store::{releases::ReleaseRecord, sets::regroup};
use uuid::Uuid;

use crate::{
    ServiceError,
    audit::AuditService,
    registration::{
        envelopes::DEFAULT_LOCALE,
        interview::{questions::Interview, recall::replies_of, wording::Wording},
    },
    releases::{availability::Availability, history::ReleaseHistory},
};

/// Most releases that a report names.
const RELEASES_MAX: u32 = 1000;
/// How long after an e-mail was delivered that may be recorded, in seconds.
const RECORDING_DELAY_S: i64 = 60;

/// The history of each release that was looked up.
pub(super) type Downloads = tokio::sync::Mutex<BTreeMap<Uuid, Arc<ReleaseHistory>>>;

impl AuditService {
    pub(super) async fn people_of(&self, dossier: &Dossier) -> Result<People, ServiceError> {
        let (questions, appointments) =
            (self.questions_of(dossier), self.appointments_in(dossier).await?);
        let (index, mut recorded_decisions) = (&dossier.index, Vec::new());
        if index.reader.is_shown_all() {
            let recorded = self.kernel.recorded_decisions(index.subject.0).await?.into_iter();
            recorded_decisions
                .extend(recorded.map(|(at, it)| (at.0, it)).filter(|(at, _)| *at < index.size));
        }
        let (mut second_readings, mut approvals) = (Vec::new(), Vec::new());
        if index.reader.is_shown_all() || index.reader == attestry_proof::pack::Reader::Contractor {
            let records = Box::pin(self.kernel.open_records(index.subject.0)).await?;
            let readings = records
                .iter()
                .filter_map(|it| Some((it.index.0, it.record.second_reading()?.clone())));
            second_readings.extend(readings.filter(|(at, _)| *at < index.size));
            let given =
                records.iter().filter_map(|it| Some((it.index.0, it.record.approval()?.clone())));
            approvals
                .extend(given.filter(|(at, _)| *at < index.size && index.reader.is_shown_all()));
        }
        let mut end_clients = Vec::new();
        if matches!(index.reader, Reader::Legal | Reader::Contractor) {
            let answers = self.intake.end_clients(index.subject.0).await?.into_iter();
            end_clients.extend(
                answers.map(|(at, answer)| (at.0, answer)).filter(|(at, _)| *at < index.size),
            );
        }
        Ok(People {
            graders: self.graders_of(dossier).await?,
            second_readings,
            approvals,
            end_clients,
            questions,
            appointments,
            recorded_decisions,
            ..self.parties_of(dossier, &Downloads::default()).await?
        })
    }

    /// Who appointed the reviewers and legal officers whose statements this reader gets.
    async fn appointments_in(
        &self,
        dossier: &Dossier,
    ) -> Result<Vec<(String, Appointment)>, ServiceError> {
        let (evidence, mut seen, mut found) = (&dossier.evidence, BTreeSet::new(), Vec::new());
        for (index, payload) in &evidence.payloads {
            let capacity = payload.official_envelope().map(|envelope| envelope.capacity);
            let Some(key) = evidence.statements.get(index).map(|it| it.header().issuer) else {
                continue;
            };
            if matches!(capacity, Some(MemberRole::Reviewer | MemberRole::Legal))
                && seen.insert(key)
            {
                let appointment =
                    self.identity.appointment(key, dossier.index.reader == Reader::Legal).await?;
                found.extend(appointment.map(|it| (key.to_string(), it)));
            }
        }
        Ok(found)
    }

    /// As [`Self::people_of`] without the questions, which a row of a table does not need.
    pub(super) async fn parties_of(
        &self,
        dossier: &Dossier,
        known: &Downloads,
    ) -> Result<People, ServiceError> {
        let (submission, reader) = (dossier.index.subject.0, dossier.index.reader);
        let mut people = People::default();
        let mut keys = BTreeSet::new();
        if matches!(reader, Reader::Legal | Reader::Auditor) {
            let uses = self.kernel.ledger.uses();
            let mut listed = uses.releases_with(submission, RELEASES_MAX).await?;
            listed.retain(|release| release.index.0 < dossier.index.size);
            listed.sort_by_key(|release| release.index);
            let mut releases = Vec::new();
            let mut availability = Availability::default();
            for (index, payload) in &dossier.evidence.payloads {
                availability.add(LeafIndex(*index), payload);
            }
            for release in listed {
                let history = self.history_of(known, &release).await?;
                let mut seen = BTreeSet::new();
                let downloads = Vec::from_iter(history.downloads.iter().filter(|it| {
                    it.index.0 < dossier.index.size
                        && history.delivered(it, submission, &availability).is_some()
                        && seen.insert(it.by)
                }));
                keys.extend(seen);
                let downloads = downloads.into_iter().map(|it| (it.by.to_string(), it.at));
                regroup().await;
                let before = submission.as_u128().checked_sub(1).map(Uuid::from_u128);
                let members = self.kernel.ledger.releases().release_members(release.id, before, 1);
                let member = members.await?.pop().map(|it| it.member);
                let member =
                    member.filter(|it| it.request != attestry_store::releases::lost::UNKNOWN_FILES);
                releases.push(Released {
                    delivered: member.map(|member| [member.request, member.deliverable]),
                    version: release.version,
                    purpose: release.purpose.to_string(),
                    downloads: downloads.collect(),
                });
            }
            people.releases = Some(releases);
        }
        regroup().await;
        if !matches!(reader, Reader::Consumer | Reader::Public) {
            for change in attesting_keys(dossier) {
                let found = self.enrollment_of(dossier, &change).await?;
                let Some((key, (how, officers))) = change.key.zip(found) else { continue };
                people.enrollments.insert(key.to_string(), how);
                if reader == Reader::Legal {
                    keys.extend(officers);
                }
            }
        }
        let evidence = &dossier.evidence;
        match reader {
            Reader::Legal => {
                keys.extend(evidence.statements.values().map(|it| it.header().issuer));
                for payload in evidence.payloads.values() {
                    match payload {
                        Payload::Access(said) => keys.extend([said.body().by.0]),
                        Payload::Hold(said) => {
                            keys.extend(custodian_keys(said.body()).map(|key| key.0));
                        }
                        _ => {}
                    }
                }
            }
            Reader::Contractor => {
                let own = evidence.payloads.iter().filter(|(_, it)| it.envelope().is_some());
                let own = own.filter_map(|(index, _)| evidence.statements.get(index));
                keys.extend(own.map(|statement| statement.header().issuer));
            }
            _ => keys.clear(),
        }
        keys.retain(|key| self.kernel.log.service_key(*key).is_none());
        regroup().await;
        people.holders = self.holders(keys).await?;
        Ok(people)
    }

    /// The questions that the attestations answer; none if this reader gets only the manifests.
    fn questions_of(&self, dossier: &Dossier) -> Vec<Asked> {
        let said: Vec<&Payload> = attestations(dossier).into_iter().map(|(_, it)| it).collect();
        if said.iter().all(|payload| matches!(payload, Payload::Manifest(_))) {
            return Vec::new();
        }
        let policies = self.kernel.policies();
        match Interview::new(policies.clauses(), DEFAULT_LOCALE, &Further::ALL.into()) {
            Ok(interview) => Wording::english(&interview).asked(&replies_of(said)),
            Err(_) => Vec::new(),
        }
    }

    /// How a key was enrolled and by whose keys, where the records say more than the log.
    async fn enrollment_of(
        &self,
        dossier: &Dossier,
        change: &KeyChange,
    ) -> Result<Option<(Enrollment, Vec<Thumbprint>)>, ServiceError> {
        let Some(Payload::KeyEnrolled(said)) = dossier.evidence.payloads.get(&change.index) else {
            return Ok(None);
        };
        let (said, ledger) = (said.body(), &self.kernel.ledger);
        let key = said.key.thumbprint.0;
        if let Some(lost) = said.replaces {
            let mut officers = Vec::new();
            for approval in ledger.people().approvals(lost.0).await? {
                let counts = approval.replacement == key && approval.index.0 < change.index;
                if counts && !officers.contains(&approval.officer) {
                    officers.push(approval.officer);
                }
            }
            let how = Enrollment::Recovered(officers.iter().map(ToString::to_string).collect());
            return Ok((!officers.is_empty()).then_some((how, officers)));
        }
        if said.basis != EnrolmentBasis::Invitation {
            return Ok(None);
        }
        let holder = self.kernel.key(key).await?.person;
        let used = ledger.directory().used_invitation(key, holder).await?;
        let Some(used) = used else { return Ok(None) };
        let Some(by) = used.inviter else {
            return Ok(Some((Enrollment::SingleSignOn, Vec::new())));
        };
        // An e-mail that was sent after the enrollment did not deliver the link.
        let latest = said.valid_from.unix_seconds() + RECORDING_DELAY_S;
        let how = match used.emailed_at.is_some_and(|at| at <= latest) {
            true => Enrollment::Emailed(by.to_string()),
            false => Enrollment::ByAdministrator(by.to_string()),
        };
        Ok(Some((how, vec![by])))
    }

    async fn holders(
        &self,
        keys: BTreeSet<Thumbprint>,
    ) -> Result<BTreeMap<String, Holder>, ServiceError> {
        let mut holders = BTreeMap::new();
        for key in keys {
            let record = match self.kernel.key(key).await {
                Err(ServiceError::UnknownKey { .. }) => continue,
                record => record?,
            };
            let holder = match record.person {
                None => Holder::Unidentified,
                Some(person) => match self.identity.profile(person).await? {
                    Some(profile) => Holder::Named { name: profile.name, email: profile.email },
                    None => Holder::Erased,
                },
            };
            holders.insert(key.to_string(), holder);
        }
        Ok(holders)
    }

    /// The judges and experts that consumers named as recipients, for the readers who may see reported uses.
    async fn graders_of(
        &self,
        Dossier { index, .. }: &Dossier,
    ) -> Result<BTreeMap<String, u64>, ServiceError> {
        let (mut graders, mut before) = (BTreeMap::new(), LeafIndex(index.size));
        if !matches!(index.reader, Reader::Legal | Reader::Auditor) {
            return Ok(graders);
        }
        loop {
            let of = attestry_store::releases::uses::UsesOf::Submission(index.subject.0);
            let page = self
                .kernel
                .ledger
                .uses()
                .uses(of, None, before, attestry_platform::limits::USES_MAX)
                .await?;
            let Some(last) = page.last() else { return Ok(graders) };
            before = last.index;
            for used in self.releases.tell_uses(page).await?.iter().filter(|it| it.names_grader()) {
                graders.insert(
                    format!("{}, for release {}", used.said.model, used.release.version),
                    used.index.0,
                );
            }
        }
    }

    pub(super) async fn history_of(
        &self,
        known: &Downloads,
        release: &ReleaseRecord,
    ) -> Result<Arc<ReleaseHistory>, ServiceError> {
        Ok(Arc::clone(match known.lock().await.entry(release.id) {
            Entry::Occupied(history) => history.into_mut(),
            Entry::Vacant(new) => new.insert(Arc::new(self.releases.history(release).await?)),
        }))
    }
}
