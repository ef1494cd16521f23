//! The certificate of erasure or of a lasting quarantine, for the claimant, the contractor and the officers of a case.
//!
//! Its proof has no statement or key of the contractor, and no text that anyone wrote in the case.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_api::legal::matters::Activity;
use attestry_export::erasure::{Approval, Certificate, Erasure, Findings};

use attestry_proof::{
    cose::{ContentType, SignedStatement},
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        case::CaseState,
        erasure::ErasureScope,
        fields::{SubmissionId, Timestamp},
    },
    size::LeafIndex,
};
use attestry_store::sets::try_in_sets;
use attestry_store::{
    ledger::{EntryRecord, KeyRecord, Role},
    legal::CaseRecord,
};
use chrono::DateTime;
use uuid::Uuid;

use super::{exposure::Exposure, findings::count_copies_taken, restored::is_repeated};
use crate::{
    ServiceError, boxed,
    kernel::{access::is_export_of_records, genesis::timestamp},
    legal::LegalService,
};

/// Most submissions in one certificate.
const SUBMISSIONS_MAX: usize = 1_000;

/// The entries of the proof by position, each with its payload if that is disclosed.
type Proof = BTreeMap<LeafIndex, Option<Vec<u8>>>;

/// One submission's part of a certificate.
struct Erased {
    erasures: Vec<Erasure>,
    proof: Proof,
    /// The leaf hashes that the orders rest on, each with whether it is the decision.
    signed: Vec<(Hash, bool)>,
    findings: Findings,
}

impl Erased {
    fn add_to(
        self,
        proof: &mut Proof,
        signed: &mut HashMap<Hash, bool>,
        findings: &mut Findings,
    ) -> Vec<Erasure> {
        proof.extend(self.proof);
        signed.extend(self.signed);
        findings.erased_elsewhere.extend(self.findings.erased_elsewhere);
        findings.downloads += self.findings.downloads;
        findings.exports += self.findings.exports;
        self.erasures
    }
}

impl LegalService {
    /// The certificate for whoever has the case link.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], also if nothing was erased, or a failing store or vault.
    #[boxed]
    pub async fn checked_certificate_by_link(
        &self,
        secret: &str,
    ) -> Result<(Certificate, Findings), ServiceError> {
        self.certificate(&self.linked(secret).await?, None).await
    }

    /// The claimant's certificate, for an officer of the case to pass on.
    ///
    /// # Errors
    /// As [`Self::checked_certificate_by_link`].
    #[boxed]
    pub async fn checked_certificate_of_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<(Certificate, Findings), ServiceError> {
        let record = self.case_for(caller, case).await?;
        let (certificate, mut findings) = self.certificate(&record, None).await?;
        if self.is_about(caller, &record, &self.concerned_by(case).await?).await? {
            findings.claimant = None;
            findings.organization = None;
            findings.descriptions.clear();
        }
        Ok((certificate, findings))
    }

    /// The certificate for one of the caller's own submissions.
    ///
    /// # Errors
    /// As [`Self::checked_certificate_by_link`], or [`ServiceError::Forbidden`].
    #[boxed]
    pub async fn checked_certificate_of_submission(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        case: Uuid,
    ) -> Result<(Certificate, Findings), ServiceError> {
        // This leaves out cases on a silent ground.
        let cases = self.cases_about(caller, submission).await?;
        if cases.iter().all(|own| own.id != case) {
            return Err(nothing_erased(case));
        }
        self.certificate(&self.kernel.case_record(case).await?, Some(submission)).await
    }

    /// The submissions that a case has erased or keeps in quarantine for good, for whoever has its link.
    #[boxed]
    pub async fn removed_by_link(&self, secret: &str) -> Result<Vec<Uuid>, ServiceError> {
        let record = self.linked(secret).await?;
        if !is_remedied(&record) || !self.certifies_erasure(&record).await? {
            return self.lasting_quarantine(&record).await;
        }
        let listed = Vec::from_iter(
            self.concerned_by(record.id)
                .await?
                .iter()
                .take(SUBMISSIONS_MAX)
                .map(|it| it.submission),
        );
        Ok(self
            .kernel
            .records_of(&listed)
            .await?
            .iter()
            .filter(|it| !it.lifecycle().has_content() || it.lifecycle().is_quarantined())
            .map(|it| it.id)
            .collect())
    }

    /// Whether a case has a certificate of erasure: it has erased something, or it is upheld and its content is gone.
    #[boxed]
    pub async fn certifies_erasure(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        if self.kernel.ledger.legal().erasures_of(record.id).await?.1 > 0 {
            return Ok(true);
        }
        if !self.stands_upheld(record).await? || !self.lasting_quarantine(record).await?.is_empty()
        {
            return Ok(false);
        }
        let listed = self.concerned_by(record.id).await?;
        let listed = Vec::from_iter(listed.iter().take(SUBMISSIONS_MAX).map(|it| it.submission));
        let records = self.kernel.records_of(&listed).await?;
        Ok(records.iter().any(|it| it.state() == attestry_policy::words::State::Erased))
    }

    /// Whether a case is upheld, unless a restore may have lost a later decision.
    async fn stands_upheld(&self, record: &CaseRecord) -> Result<bool, ServiceError> {
        let may_be_outdated = self.precedes_loss(record.step) && !is_remedied(record);
        Ok(!may_be_outdated && self.clearance.is_upheld(record.id).await?)
    }

    /// As [`Self::certifies_erasure`], for whoever has the case link.
    #[boxed]
    pub async fn certifies_erasure_by_link(&self, secret: &str) -> Result<bool, ServiceError> {
        self.certifies_erasure(&self.linked(secret).await?).await
    }

    /// The submissions that a case keeps in quarantine as its remedy, and that are in fact out of use.
    #[boxed]
    pub async fn lasting_quarantine(&self, record: &CaseRecord) -> Result<Vec<Uuid>, ServiceError> {
        if !is_remedied(record) {
            return Ok(Vec::new());
        }
        let locked = self
            .kernel
            .records_of(&self.kernel.ledger.parties().locked_by(record.id).await?)
            .await?;
        Ok(locked
            .iter()
            .filter(|it| {
                it.state() == attestry_policy::words::State::Quarantined && it.cleared.is_empty()
            })
            .map(|it| it.id)
            .collect())
    }

    /// Adds what a certificate of quarantine rests on: the officer's step, the public statuses, and the exposure.
    async fn add_quarantine(
        &self,
        case: Uuid,
        proof: &mut Proof,
        signed: &mut HashMap<Hash, bool>,
        findings: &mut Findings,
    ) -> Result<Exposure, ServiceError> {
        signed.extend(self.decisive_steps(case).await?.into_iter().flatten());
        let statuses = findings.quarantined.iter().map(|id| self.last_status(*id));
        proof.extend(try_in_sets(statuses).await?.into_iter().flatten());
        let mut targets = self.concerned_by(case).await?;
        targets.retain(|it| findings.quarantined.contains(&it.submission));
        findings.quarantined_files =
            targets.iter().filter_map(|it| Some((it.submission, it.files.clone()?))).collect();
        let exposure = self.add_leftovers(case, &targets, findings).await?;
        findings.downloads = exposure.count(Activity::Downloaded);
        findings.exports = exposure.count(Activity::Exported);
        Ok(exposure)
    }

    /// A submission's latest public status, as an entry of the proof.
    #[boxed]
    async fn last_status(
        &self,
        submission: Uuid,
    ) -> Result<Option<(LeafIndex, Option<Vec<u8>>)>, ServiceError> {
        Box::pin(self.publish_status(submission)).await?;
        let entries = self.kernel.all_entries_about(submission).await?;
        let status = entries.iter().rfind(|it| it.content_type == ContentType::Status.as_str());
        let Some(status) = status else { return Ok(None) };
        let digest = SignedStatement::parse_entry(&status.entry)?.payload_digest();
        Ok(Some((status.index, Some(self.kernel.public_payload(digest).await?))))
    }

    /// The leaf hashes of a case's latest steps that upheld it and that began notifying recipients.
    async fn decisive_steps(&self, case: Uuid) -> Result<[Option<(Hash, bool)>; 2], ServiceError> {
        let (mut decision, mut remedy) = (None, None);
        self.kernel
            .visit_payloads(case, |entry, payload, _| {
                let Payload::CaseStep(step) = payload else { return };
                match step.body().to {
                    CaseState::Upheld | CaseState::PartlyUpheld => {
                        decision = Some((entry.leaf_hash, true))
                    }
                    CaseState::Propagating => remedy = Some((entry.leaf_hash, false)),
                    _ => {}
                }
            })
            .await?;
        Ok([decision, remedy])
    }

    pub(super) async fn certificate(
        &self,
        record: &CaseRecord,
        only: Option<Uuid>,
    ) -> Result<(Certificate, Findings), ServiceError> {
        let case = record.id;
        let (_, erased_in_case) = self.kernel.ledger.legal().erasures_of(case).await?;
        let mut quarantined = Vec::new();
        if erased_in_case == 0 {
            quarantined = self.lasting_quarantine(record).await?;
            quarantined.retain(|id| only.is_none_or(|only| only == *id));
        }
        let has_more_quarantined = quarantined.len() > SUBMISSIONS_MAX;
        quarantined.truncate(SUBMISSIONS_MAX);
        let is_upheld = self.stands_upheld(record).await?;
        let submissions: Vec<Uuid> = match only {
            _ if erased_in_case == 0 && !(is_upheld && quarantined.is_empty()) => Vec::new(),
            Some(submission) => vec![submission],
            None => self.concerned_by(case).await?.iter().map(|it| it.submission).collect(),
        };
        let (mut proof, mut signed) = (Proof::new(), HashMap::new());
        let (mut erasures, mut not_erased, mut findings) = (Vec::new(), 0, Findings::default());
        let certified = submissions.iter().take(SUBMISSIONS_MAX);
        for found in try_in_sets(certified.map(|id| self.erasures_in(case, *id, is_upheld))).await?
        {
            let found = found.add_to(&mut proof, &mut signed, &mut findings);
            not_erased += usize::from(found.is_empty());
            erasures.extend(found);
        }
        if erasures.is_empty() && quarantined.is_empty() {
            return Err(nothing_erased(case));
        }
        findings.quarantined = quarantined;
        findings.is_unfinished = record.state == CaseState::Remediating;
        let mut exposure = None;
        if erasures.is_empty() {
            exposure = Some(
                Box::pin(self.add_quarantine(case, &mut proof, &mut signed, &mut findings)).await?,
            );
        }
        if erased_in_case == 0 || !findings.erased_elsewhere.is_empty() {
            let [decision, _] = self.decisive_steps(case).await?;
            signed.extend(decision);
        }
        findings.operator.clone_from(&self.kernel.operator.lock());
        let history = self.kernel.ledger.legal().case_history(case).await?;
        findings.decision = decision_in(&history, is_upheld)?;
        if only.is_none() {
            findings.claimant = self.notice_line(record, "claimant").await?;
            findings.organization = self.notice_line(record, "employer").await?;
        }
        let drafts = match only {
            None => self.kernel.ledger.inventory().draft_erasures(case).await?,
            Some(_) => Vec::new(),
        };
        for (draft, vault_id, _) in drafts.iter().take(SUBMISSIONS_MAX) {
            let found = self.erasures_in(case, *vault_id, false).await?;
            let found = found.add_to(&mut proof, &mut signed, &mut findings);
            erasures.extend(found.into_iter().map(|it| Erasure { draft: Some(*draft), ..it }));
        }
        // A reopened case may no longer list what it erased before.
        let own = erasures.len() - findings.erased_elsewhere.len();
        let is_partial = only.is_none() && (own as u64) < erased_in_case;
        let approvals = self.approvals_among(case, &signed).await?;
        proof.extend(approvals.iter().map(|approval| (LeafIndex(approval.index), None)));
        let exposure = match exposure {
            Some(of_quarantine) => of_quarantine,
            None => Box::pin(self.check_erasures(case, &erasures, &mut findings)).await?,
        };
        if only.is_some() {
            findings.descriptions.clear();
        }
        // Otherwise the procedure that erased the content asked the recipients, and this case may never do so.
        let has_asked =
            erased_in_case > 0 || history.iter().any(|(state, _)| *state == CaseState::Propagating);
        let (mut recipients, has_more) =
            self.recipients_certified(case, &exposure, has_asked, &mut findings).await?;
        if findings.is_unfinished {
            recipients.clear();
        }
        proof.extend(recipients.iter().filter_map(|it| Some((LeafIndex(it.index?), None))));
        let (proof, checkpoint) = self.prove(proof).await?;
        let erased = erasures.iter().map(|it| it.erased.subject.0);
        let originals =
            erased.chain(submissions.iter().chain(&findings.quarantined).copied()).collect();
        let copies = self.stored_copies(&originals).await?;
        findings.copies = copies.len();
        findings.copies_cleared = copies.iter().filter(|it| !it.cleared.is_empty()).count();
        let certificate = Certificate {
            case: SubmissionId(case),
            ground: self.ground_of_case(record),
            origin: self.kernel.log.origin().to_owned(),
            checkpoint,
            issued_at: timestamp(self.kernel.clock.now())?,
            erasures,
            not_erased,
            drafts_not_erased: drafts.iter().filter(|(.., is_done)| !is_done).count(),
            is_shortened: is_partial
                || has_more
                || has_more_quarantined
                || submissions.len() > SUBMISSIONS_MAX,
            approvals,
            recipients,
            proof,
        };
        Ok((certificate, findings))
    }

    /// What a case erased of one submission; for an upheld case, also another procedure's erasure of all of it.
    #[boxed]
    async fn erasures_in(
        &self,
        case: Uuid,
        submission: Uuid,
        is_upheld: bool,
    ) -> Result<Erased, ServiceError> {
        let (mut proof, mut signed, mut findings) = (Proof::new(), Vec::new(), Findings::default());
        let mut is_closed = false;
        let (mut orders, mut found, mut opened) = (HashMap::new(), Vec::new(), Vec::new());
        self.kernel
            .visit_payloads(submission, |entry, payload, bytes| match payload {
                Payload::ErasureOrdered(order)
                    if order.body().case.0 == case
                        || is_repeated(order.body())
                        || (is_upheld && order.body().scope == ErasureScope::Everything) =>
                {
                    is_closed |=
                        super::findings::order_ends_access(submission, &order.body().scope);
                    orders.insert(entry.leaf_hash, (entry.index, bytes, order.body().clone()));
                }
                Payload::Erased(erased) => {
                    let erased = erased.body().clone();
                    let Some((at, text, order)) = orders.remove(&erased.order.0) else {
                        return;
                    };
                    let mut entries = [(at, Some(text)), (entry.index, Some(bytes))];
                    if order.case.0 != case && !is_repeated(&order) {
                        // Both payloads name the other case.
                        entries = [(at, None), (entry.index, None)];
                        findings.erased_elsewhere.insert(submission);
                    }
                    signed.extend([(order.decision.0, true), (order.approval.0, false)]);
                    let (scope, index) = (order.scope, entry.index.0);
                    found.push((
                        order.case.0 == case,
                        Erasure { scope, erased, index, draft: None },
                        entries,
                    ));
                }
                Payload::Access(access) if !is_closed && !is_export_of_records(access.body()) => {
                    opened.push((entry.index.0, access.body().act, access.body().object));
                }
                _ => {}
            })
            .await?;
        // A restore may have carried out the case's erasure already, which leaves nothing to the case's own order.
        let files_of = |erasure: &Erasure| match &erasure.scope {
            ErasureScope::Everything => Vec::new(),
            ErasureScope::Files(files) => files.clone(),
        };
        let [own, repeated] = [true, false].map(|is_own| {
            Vec::from_iter(found.iter().filter(|it| it.0 == is_own).flat_map(|it| files_of(&it.1)))
        });
        let mut erasures = Vec::new();
        for (is_own, erasure, entries) in found {
            let files = files_of(&erasure);
            let is_shown = match is_own {
                true => files.is_empty() || !files.iter().all(|it| repeated.contains(it)),
                false => files.is_empty() || files.iter().any(|it| own.contains(it)),
            };
            if is_shown {
                proof.extend(entries);
                erasures.push(erasure);
            }
        }
        if findings.erased_elsewhere.contains(&submission) {
            proof.extend(self.last_status(submission).await?);
        }
        count_copies_taken(&mut findings, &erasures, &opened);
        Ok(Erased { erasures, proof, signed, findings })
    }

    async fn approvals_among(
        &self,
        case: Uuid,
        signed: &HashMap<Hash, bool>,
    ) -> Result<Vec<Approval>, ServiceError> {
        let mut approvals = Vec::new();
        for entry in self.kernel.all_entries_about(case).await? {
            let Some(is_decision) = signed.get(&entry.leaf_hash).copied() else { continue };
            let key = issuer(&entry)?;
            let name = self.name_of(key).await?;
            let times = self.kernel.ledger.committed_at(&[entry.index]).await?;
            let at = time(times.first().copied().flatten().unwrap_or_default() / 1000)?;
            let appointment = self.identity.appointment(key, true).await?;
            approvals.push(Approval {
                is_decision,
                name,
                key,
                at,
                index: entry.index.0,
                appointment,
            });
        }
        Ok(approvals)
    }

    /// A recipient who is also a contractor is not named: they may have submitted the content.
    pub(super) async fn recipient_name(
        &self,
        key: Thumbprint,
    ) -> Result<Option<String>, ServiceError> {
        let Some(person) = self.kernel.key(key).await?.person else { return Ok(None) };
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        if keys.iter().any(|key| key.roles.contains(Role::Contractor)) {
            return Ok(None);
        }
        Ok(self.identity.profile(person).await?.map(|profile| profile.name))
    }

    /// The entries as transparent statements, then their signers' enrollments and genesis; and the checkpoint.
    pub(super) async fn prove(&self, proof: Proof) -> Result<(Vec<u8>, (u64, Hash)), ServiceError> {
        let last = proof.keys().next_back().copied().unwrap_or(LeafIndex(0));
        let snapshot = self.releases.snapshot_with(last).await?;
        let (mut sequence, mut signers) = (Vec::new(), BTreeSet::new());
        let prove = |(index, payload)| {
            let snapshot = &snapshot;
            async move {
                let entry = self.kernel.entry(index).await?;
                let proven =
                    self.releases.transparent_entry(&entry, snapshot, payload, true).await?;
                Ok::<_, ServiceError>((issuer(&entry)?, proven))
            }
        };
        for (signer, proven) in try_in_sets(Vec::from_iter(proof.into_iter().map(prove))).await? {
            signers.insert(signer);
            sequence.extend(proven);
        }
        signers.retain(|key| self.kernel.log.service_key(*key).is_none());
        let mut public = BTreeSet::new();
        for key in signers {
            let history = self.releases.key_evidence(key, &snapshot).await?;
            public.extend(history.into_iter().map(|proven| proven.bytes));
        }
        for index in self.kernel.introductions(snapshot.head.size) {
            public.insert(self.releases.public_statement(index, &snapshot).await?.bytes);
        }
        sequence.extend(public.into_iter().flatten());
        Ok((sequence, (snapshot.head.size.0, snapshot.head.root)))
    }
}

const fn is_remedied(record: &CaseRecord) -> bool {
    matches!(record.state, CaseState::Propagating | CaseState::Closed)
}

/// The decision in force if it upholds the case, or else the one that the latest remedy rests on, with its time.
fn decision_in(
    history: &[(CaseState, i64)],
    is_upheld: bool,
) -> Result<Option<(CaseState, Timestamp)>, ServiceError> {
    let before_remedy = history.iter().rev().skip_while(|(state, _)| {
        !is_upheld && !matches!(state, CaseState::Remediating | CaseState::Propagating)
    });
    let mut decisions = before_remedy
        .filter(|(state, _)| matches!(state, CaseState::Upheld | CaseState::PartlyUpheld));
    decisions.next().map(|(state, at)| Ok((*state, time(*at)?))).transpose()
}

fn issuer(entry: &EntryRecord) -> Result<Thumbprint, ServiceError> {
    Ok(SignedStatement::parse_entry(&entry.entry)?.header().issuer)
}

pub(super) fn time(seconds: i64) -> Result<Timestamp, ServiceError> {
    timestamp(DateTime::from_timestamp(seconds, 0).unwrap_or_default())
}

fn nothing_erased(case: Uuid) -> ServiceError {
    ServiceError::NotFound { what: "erasure or lasting quarantine", id: format!("in case {case}") }
}
