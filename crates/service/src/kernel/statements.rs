//! Reading the statements about one submission.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_lifecycle::Facts;
use attestry_policy::{
    clauses::Day,
    clearance::{AttestationKind, ScanFact},
    words,
};
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    manifest::Role as ManifestRole,
    payload::{
        Payload, StatementKind,
        case::CaseState,
        clearance_facts::Recorded,
        effort::Effort,
        envelope::ManifestCommitment,
        erasure::ErasureScope,
        fields::Date,
        flags::Flag,
        redaction_check::RedactionCheck,
        review::Review,
        scan::Scan,
        text::Line,
        withdrawal::{Erasure, Purpose, Scope},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{PurposeSet, SubmissionRecord},
    legal::CaseRecord,
};
use uuid::Uuid;

use super::{Kernel, read::Kinds};
use crate::{ServiceError, boxed};

/// Every statement about a submission whose payload is still there.
pub(crate) struct StatementsAbout {
    leaves: HashMap<Hash, StatementKind>,
    /// Leaf hash and commitment of every list of files, in the order of the log.
    lists: Vec<(Hash, Hash)>,
    /// Position and commitment of every list of files, in the same order.
    pub(crate) listed: Vec<(LeafIndex, Hash)>,
    pub(crate) newest: BTreeMap<AttestationKind, Told>,
    /// Purposes taken back one by one, with the position.
    taken_back: Vec<(LeafIndex, PurposeSet)>,
    pub(crate) review: Option<Told>,
    scan: Option<Told>,
    /// Purposes that clearance was given for, with the day.
    pub(crate) clearances: Vec<(words::Purpose, Day)>,
    /// The same, with the position.
    granted: Vec<(Purpose, LeafIndex)>,
    /// The newest waiver of each flag, with its position and reason.
    waivers: HashMap<Flag, (LeafIndex, String)>,
    /// Flags that any attestation raised, superseded ones included.
    ever_flagged: BTreeSet<Flag>,
    /// The employers and clients that any attestation named, superseded ones included.
    pub(crate) ever_declared: BTreeSet<String>,
    /// The position of the last refusal and the rules that made it, unless a review came after it.
    last_refusal: Option<(LeafIndex, Vec<Line>)>,
    /// The newest withdrawal that requests erasure.
    pub(crate) erasure_requested: Option<LeafIndex>,
    /// Files whose erasure was ordered while the rest stayed.
    pub(crate) erased_files: BTreeSet<Hash>,
    /// The newest review that a logged decision found to be by another person than the contractor.
    pub(crate) independent_review: Option<u64>,
}

/// What a submission's contractor still consents to.
pub(crate) struct Consent {
    pub(crate) purposes: PurposeSet,
    /// The newest withdrawal that requests erasure.
    pub(crate) erasure_requested: Option<LeafIndex>,
    /// Whether withdrawals of single purposes have left none.
    has_no_purpose: bool,
}

impl StatementsAbout {
    pub(crate) fn consent(&self) -> Consent {
        Consent {
            purposes: self.consented(),
            erasure_requested: self.erasure_requested,
            has_no_purpose: self.last_purpose_withdrawn().is_some(),
        }
    }

    /// The reason for which a flag was waived at this position or later.
    pub(crate) fn waiver_of(&self, flag: Flag, since: LeafIndex) -> Option<&str> {
        let (at, reason) = self.waivers.get(&flag)?;
        (*at >= since).then_some(reason)
    }

    pub(crate) fn ever_flagged(&self) -> impl Iterator<Item = Flag> {
        self.ever_flagged.iter().copied()
    }

    pub(crate) fn last_refusal(&self) -> Option<&[Line]> {
        self.last_refusal.as_ref().map(|(_, rules)| &rules[..])
    }

    /// Takes a decision that is in a typed record into account for [`Self::last_refusal`].
    pub(crate) fn add_recorded_decision(&mut self, index: LeafIndex, payload: &Payload) {
        let refused = self.last_refusal.as_ref().map(|(at, _)| *at);
        let newest = refused.max(self.review.as_ref().map(|it| it.index));
        if let Payload::Clearance(said) = payload
            && !said.body().granted
            && newest < Some(index)
        {
            self.last_refusal = Some((index, said.body().deciding.clone()));
        }
    }

    /// Whether the current attestations were ever cleared for a purpose.
    pub(crate) fn was_cleared(&self, purpose: Purpose) -> bool {
        let attested = self.newest.values().map(|told| told.index).max();
        self.granted.iter().any(|(granted, at)| *granted == purpose && Some(*at) > attested)
    }

    /// Whether consent to this one purpose was withdrawn after a position.
    pub(crate) fn is_taken_back_since(&self, purpose: Purpose, since: LeafIndex) -> bool {
        self.taken_back.iter().any(|(at, purposes)| *at > since && purposes.contains(purpose))
    }

    /// Whether the leaf is a statement about the submission.
    pub(crate) fn contains(&self, leaf: Hash) -> bool {
        self.leaves.contains_key(&leaf)
    }

    /// What kind of statement the leaf is; `None` if it is none about the submission.
    pub(crate) fn kind_of(&self, leaf: Hash) -> Option<StatementKind> {
        self.leaves.get(&leaf).copied()
    }

    /// Leaf hashes of the newest statement of each kind.
    pub(crate) fn newest_leaves(&self) -> impl Iterator<Item = Hash> {
        self.newest.values().map(|told| told.leaf)
    }

    /// The newest statement of each kind with its position and leaf hash, in the order of the log.
    pub(crate) fn newest(&self) -> Vec<(LeafIndex, Hash, &Payload)> {
        let told = self.newest.values().map(|told| (told.index, told.leaf, &told.payload));
        let mut newest: Vec<_> = told.collect();
        newest.sort_unstable_by_key(|(index, ..)| *index);
        newest
    }

    /// The last scan, and whether it is about what counts now.
    pub(crate) fn last_scan(&self) -> Option<(&Scan, bool)> {
        match &self.scan.as_ref()?.payload {
            Payload::Scan(said) => Some((said.body(), self.scan_fact().is_some())),
            _ => None,
        }
    }

    /// The last review.
    pub(crate) fn last_review(&self) -> Option<&Review> {
        match &self.review.as_ref()?.payload {
            Payload::Review(said) => Some(said.body()),
            _ => None,
        }
    }

    /// Commitments of the lists of files that the last review rests on; `None` if nobody reviewed any.
    pub(crate) fn reviewed_lists(&self) -> Option<Vec<Hash>> {
        let read = &self.last_review()?.rests_on;
        let was_read = |leaf: Hash| read.iter().any(|digest| digest.0 == leaf);
        let lists = self.lists.iter().filter(|(leaf, _)| was_read(*leaf));
        let reviewed: Vec<Hash> = lists.map(|(_, commitment)| *commitment).collect();
        (!reviewed.is_empty()).then_some(reviewed)
    }

    /// Position and issuer of the newest statement of each of these kinds, in the order of the log.
    pub(crate) fn positions(&self, kinds: &[AttestationKind]) -> Vec<(LeafIndex, Thumbprint)> {
        let told = kinds.iter().filter_map(|kind| self.newest.get(kind));
        let mut positions: Vec<_> = told.map(|told| (told.index, told.issuer)).collect();
        positions.sort_unstable_by_key(|(index, _)| *index);
        positions
    }

    /// Purposes that the newest own-work statement consents to, less those taken back since.
    pub(crate) fn consented(&self) -> PurposeSet {
        let Some(told) = self.newest.get(&AttestationKind::OwnWork) else {
            return PurposeSet::default();
        };
        let Payload::OwnWork(said) = &told.payload else { return PurposeSet::default() };
        let consented: PurposeSet = said.body().consent.granted().collect();
        let back = self.taken_back.iter().filter(|(index, _)| *index > told.index);
        back.fold(consented, |left, (_, purposes)| left.without(*purposes))
    }

    /// The withdrawal of single purposes that left none.
    pub(crate) fn last_purpose_withdrawn(&self) -> Option<LeafIndex> {
        let told = self.newest.get(&AttestationKind::OwnWork)?;
        let Payload::OwnWork(said) = &told.payload else { return None };
        let mut left: PurposeSet = said.body().consent.granted().collect();
        let mut since = self.taken_back.iter().filter(|(index, _)| *index > told.index);
        let last = since.find(|(_, purposes)| {
            left = left.without(*purposes);
            left.is_empty()
        });
        last.map(|(index, _)| *index)
    }

    /// The newest statement about effort.
    pub(crate) fn effort(&self) -> Option<&Effort> {
        match &self.newest.get(&AttestationKind::Effort)?.payload {
            Payload::Effort(said) => Some(said.body()),
            _ => None,
        }
    }

    /// The day on which its contractor stated something last, by their clock.
    pub(crate) fn stated_last(&self) -> Option<Date> {
        let envelopes = self.newest.values().filter_map(|told| told.payload.envelope());
        let last = envelopes.map(|envelope| envelope.stated_at).max()?;
        last.to_string().get(..10)?.parse().ok()
    }

    /// The newest statement about redaction, and its leaf hash.
    pub(crate) fn redaction_check(&self) -> Option<(&RedactionCheck, Hash)> {
        let told = self.newest.get(&AttestationKind::RedactionCheck)?;
        let Payload::RedactionCheck(said) = &told.payload else { return None };
        Some((said.body(), told.leaf))
    }

    /// The position of that statement.
    pub(crate) fn redaction_position(&self) -> Option<LeafIndex> {
        Some(self.newest.get(&AttestationKind::RedactionCheck)?.index)
    }

    /// The commitments to both sides, as they were stated last.
    pub(crate) fn sides(&self) -> Option<Vec<ManifestCommitment>> {
        let side = |kind: AttestationKind| match &self.newest.get(&kind)?.payload {
            Payload::Manifest(said) => {
                let said = said.body();
                let (role, commitment, count) = (said.role, said.commitment, said.count);
                Some(ManifestCommitment { role, commitment, count })
            }
            _ => None,
        };
        let kinds = [AttestationKind::RequestManifest, AttestationKind::DeliverableManifest];
        kinds.into_iter().map(side).collect()
    }

    /// The last scan, if it was of the files that count now and held against what is said of their
    /// redaction now.
    pub(crate) fn scan_fact(&self) -> Option<ScanFact> {
        let told = self.scan.as_ref()?;
        let Payload::Scan(said) = &told.payload else { return None };
        let said = said.body();
        let (_, redaction) = self.redaction_check()?;
        let is_current = said.compared_with.0 == redaction
            && self.sides().is_some_and(|sides| sides == said.manifests);
        let residual_risk = words::ResidualRisk::parse(said.residual_risk.as_str())?;
        is_current.then_some(ScanFact { position: told.index.0, residual_risk })
    }

    fn add(&mut self, index: LeafIndex, leaf: Hash, issuer: Thumbprint, payload: Payload) {
        self.leaves.insert(leaf, payload.kind());
        if let Payload::Manifest(said) = &payload {
            self.lists.push((leaf, said.body().commitment.0));
            self.listed.push((index, said.body().commitment.0));
        }
        if let Some(waiver) = payload.waiver() {
            for waived in &waiver.accepted_findings {
                let flag = Flag::parse(waived.finding.as_str());
                self.waivers.extend(flag.map(|flag| (flag, (index, waived.reason.to_string()))));
            }
            return;
        }
        if let Some(kind) = attestation_kind(&payload) {
            self.ever_flagged.extend(payload.flags());
            self.ever_declared.extend(
                attestry_drafting::parties::declared(&payload).into_iter().map(str::to_owned),
            );
            self.newest.insert(kind, Told { index, leaf, issuer, payload });
            return;
        }
        if let Payload::Clearance(said) = &payload
            && let Recorded::Known(Some(review)) = &said.body().facts.review
            && !review.same_person
        {
            self.independent_review = Some(review.position);
        }
        match &payload {
            Payload::ErasureOrdered(said) => {
                if let ErasureScope::Files(files) = &said.body().scope {
                    self.erased_files.extend(files.iter().map(|file| file.0));
                }
            }
            Payload::Withdrawal(said) => {
                if said.body().erasure == Erasure::Requested {
                    self.erasure_requested = Some(index);
                }
                if let Scope::Purposes(purposes) = &said.body().scope {
                    self.taken_back.push((index, purposes.iter().copied().collect()));
                }
            }
            Payload::Scan(_) => self.scan = Some(Told { index, leaf, issuer, payload }),
            Payload::Review(_) => {
                self.last_refusal = None;
                self.review = Some(Told { index, leaf, issuer, payload });
            }
            Payload::Clearance(said) if !said.body().granted => {
                self.last_refusal = Some((index, said.body().deciding.clone()));
            }
            Payload::Clearance(said) => {
                self.granted.push((said.body().purpose, index));
                let day = said.body().decided_at.to_string();
                let day = day.get(..10).and_then(Day::parse);
                self.clearances.extend(day.map(|day| (purpose_word(said.body().purpose), day)));
            }
            _ => {}
        }
    }
}

impl Kernel {
    /// The only source of the facts that a status is decided from.
    #[boxed]
    pub async fn facts_of(&self, record: &SubmissionRecord) -> Result<Facts, ServiceError> {
        let lifecycle = record.lifecycle();
        // A withdrawal is later than the attestations.
        let may_have_none =
            lifecycle.may_have_no_purpose() && Some(record.said) > record.last_attested;
        if !may_have_none {
            return Ok(lifecycle.with_consent(false));
        }
        let Consent { erasure_requested, has_no_purpose, .. } = self.consent_of(record.id).await?;
        let awaits_case = self.awaits_erasure_case(record.id, erasure_requested).await?;
        Ok(lifecycle.with_erasure_request(awaits_case).with_consent(has_no_purpose))
    }

    /// Whether the contractor requested erasure, and a background job has yet to open the case for that.
    #[boxed]
    pub(crate) async fn awaits_erasure_case(
        &self,
        submission: Uuid,
        erasure_requested: Option<LeafIndex>,
    ) -> Result<bool, ServiceError> {
        let Some(requested) = erasure_requested else { return Ok(false) };
        let cases = self.ledger.inventory().withdrawal_cases(submission).await?;
        // A request that an earlier case took up looks unanswered once that case has ended, but is not due.
        Ok(!is_answered(requested, &cases)
            && self.ledger.legal().withdrawn_without_case(u32::MAX).await?.contains(&submission))
    }

    /// Reads every statement about a submission.
    pub(crate) async fn statements_about(
        &self,
        submission: Uuid,
    ) -> Result<StatementsAbout, ServiceError> {
        self.statements_among(submission, Kinds::All).await
    }

    /// As [`StatementsAbout::consent`], but it parses only the statements that this depends on.
    pub(crate) async fn consent_of(&self, submission: Uuid) -> Result<Consent, ServiceError> {
        let kinds = Kinds::Only(&[StatementKind::OwnWork, StatementKind::Withdrawal]);
        Ok(self.statements_among(submission, kinds).await?.consent())
    }

    #[boxed]
    async fn statements_among(
        &self,
        submission: Uuid,
        kinds: Kinds,
    ) -> Result<StatementsAbout, ServiceError> {
        let mut about = StatementsAbout {
            leaves: HashMap::new(),
            lists: Vec::new(),
            listed: Vec::new(),
            newest: BTreeMap::new(),
            taken_back: Vec::new(),
            review: None,
            scan: None,
            clearances: Vec::new(),
            granted: Vec::new(),
            waivers: HashMap::new(),
            ever_flagged: BTreeSet::new(),
            ever_declared: BTreeSet::new(),
            last_refusal: None,
            erasure_requested: None,
            erased_files: BTreeSet::new(),
            independent_review: None,
        };
        // An erased statement is none: what it said counts for nothing any more.
        self.visit_payloads_among(submission, kinds, |entry, payload, _| {
            about.add(entry.index, entry.leaf_hash, Thumbprint(entry.issuer), payload);
        })
        .await?;
        Ok(about)
    }
}

/// Whether one of a submission's withdrawal cases deals with the withdrawal at this position: it was opened later, or
/// its officers will still decide, or are already erasing.
pub(crate) fn is_answered(withdrawal: LeafIndex, cases: &[CaseRecord]) -> bool {
    use CaseState as S;
    cases.iter().any(|case| {
        case.opened > withdrawal
            || matches!(
                case.state,
                S::Received
                    | S::Acknowledged
                    | S::NeedsInfo
                    | S::Triaged
                    | S::Quarantined
                    | S::Reviewing
                    | S::Reopened
                    | S::Remediating
            )
    })
}

/// A statement that counts.
pub(crate) struct Told {
    pub(crate) index: LeafIndex,
    pub(crate) leaf: Hash,
    pub(crate) issuer: Thumbprint,
    pub(crate) payload: Payload,
}

/// The purpose in the words of the rules.
pub(crate) const fn purpose_word(purpose: Purpose) -> words::Purpose {
    match purpose {
        Purpose::Training => words::Purpose::Training,
        Purpose::Evaluation => words::Purpose::Evaluation,
        Purpose::Redistribution => words::Purpose::Redistribution,
    }
}

/// What clearance asks for, among what was said.
pub(crate) const fn attestation_kind(payload: &Payload) -> Option<AttestationKind> {
    Some(match payload {
        Payload::Manifest(said) => match said.body().role {
            ManifestRole::Request => AttestationKind::RequestManifest,
            ManifestRole::Deliverable => AttestationKind::DeliverableManifest,
        },
        Payload::OwnWork(_) => AttestationKind::OwnWork,
        Payload::NdaCheck(_) => AttestationKind::NdaCheck,
        Payload::RedactionCheck(_) => AttestationKind::RedactionCheck,
        Payload::TaskAuthority(_) => AttestationKind::TaskAuthority,
        Payload::Effort(_) => AttestationKind::Effort,
        _ => return None,
    })
}

/// Events whose payloads are read at once: up to 64 KiB each.
pub(crate) const EVENTS_PER_QUESTION: usize = 64;
