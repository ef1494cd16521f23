//! Judging a statement: who says it, what it says, and whether the rules allow it. What the
//! judgement rests on becomes preconditions, which the transaction checks again.

use std::{borrow::Cow, sync::Arc};

use attestry_proof::{
    cose::{
        content_type::ContentType,
        statement::{SignedStatement, Subject},
    },
    format::Feature,
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload, Speaker, StatementKind,
        key_approval::KeyApproval,
        redaction_check::Originals,
        review::{Review, ReviewVerdict},
    },
    release::{FactsAttachments, JointVerifier},
};
use attestry_store::ledger::{
    AttestationSet, Candidate, Effect, KeyRecord, Precondition, StoredPayload,
};
use attestry_vault::{open_payload, seal_signed_payload};
use uuid::Uuid;

use super::RegistrationService;
use crate::{
    Rejection, ServiceError, boxed,
    clearance::{flags::require_read, review::current_lists},
    kernel::{
        authorize::{Action, Thing},
        judgement::Judgement,
        own_ids::require_submission_id,
        sealing::{sealed_under, sealing_id},
        statements::attestation_kind,
    },
    releases::facts::verify_facts,
};

/// A statement as it was sent.
pub(super) struct Received {
    pub(super) statement: SignedStatement,
    payload: Option<Vec<u8>>,
    facts: FactsAttachments,
}

impl Received {
    pub(super) fn parse(bytes: &[u8]) -> Result<Self, ServiceError> {
        let (statement, attachments) = SignedStatement::parse(bytes)?;
        Ok(Self { statement, payload: attachments.payload, facts: FactsAttachments::of(bytes)? })
    }
}

/// The signer and the payload of a statement whose signature is valid.
pub(super) struct Verified<'a> {
    pub(super) payload: Box<Payload>,
    bytes: Cow<'a, [u8]>,
    key: Arc<KeyRecord>,
    policy: Precondition,
}

/// An entry to append.
pub(super) struct Judged {
    pub(super) candidate: Candidate,
    /// The submission that it amends.
    pub(super) amended: Option<Uuid>,
    /// An attestation's payload and encoded size, for the search index.
    pub(super) indexed: Option<(Box<Payload>, usize)>,
}

impl RegistrationService {
    /// Checks the header and the signature, and parses the payload.
    pub(super) async fn verify<'a>(
        &self,
        Received { statement, payload, .. }: &'a Received,
    ) -> Result<Verified<'a>, ServiceError> {
        let header = statement.header();
        if header.audience != self.kernel.log.origin() {
            let (found, required) = (header.audience.clone(), self.kernel.log.origin().to_owned());
            return Err(ServiceError::WrongAudience { found, required });
        }
        if header.content_type != ContentType::Sealed {
            return Err(ServiceError::ReservedContentType { found: header.content_type.as_str() });
        }
        let policy = self.kernel.policy_unchanged();
        let key = self.kernel.acting_key(header.issuer).await?;
        statement.verify(&key.key)?;
        self.refuse_stale(header.issued_at)?;

        // The digest of an attached payload was checked while parsing.
        let bytes = match payload {
            Some(attached) => Cow::Borrowed(attached.as_slice()),
            None => self
                .staged_payload(sealed_under(header.subject), statement.payload_digest())
                .await?
                .into(),
        };
        let payload = Box::new(Payload::parse(&bytes, true)?);
        payload.check(header)?;
        Ok(Verified { payload, bytes, key, policy })
    }

    /// Applies the rules, and encrypts the payload.
    pub(super) async fn judge(
        &self,
        received: &Received,
        Verified { payload, bytes, key, policy }: Verified<'_>,
        joint_verifier: &mut JointVerifier,
    ) -> Result<Judged, Rejection> {
        let statement = &received.statement;
        let (header, digest, leaf_hash) =
            (statement.header(), statement.payload_digest(), statement.leaf_hash());
        let (mut preconditions, mut effects) =
            self.judge_content(&key, header.subject, &payload).await?;
        self.kernel.check_clauses(&payload)?;
        let facts = verify_facts(&received.facts, &payload, leaf_hash, &key.key, joint_verifier)?;
        if let Payload::Use(report) = &*payload {
            effects.extend(Box::pin(self.releases.misuse_notices(report)).await?);
        }
        if let Payload::Hold(said) = &*payload {
            effects.extend(Box::pin(self.legal.name_custodians(&key, said.body())).await?);
            Box::pin(self.legal.note_effect_of_hold(&payload, leaf_hash)).await?;
        }

        let valid = Precondition::Key { thumbprint: header.issuer, version: key.version };
        preconditions.splice(0..0, [valid, policy]);
        if received.payload.is_none() {
            effects.push(Effect::Unstage { submission: sealed_under(header.subject), digest });
        }
        let under = sealing_id(header.subject, &payload);
        let seal_key = self.kernel.vault.submission_key(under).await?;
        let body = match facts {
            Some(signature) => seal_signed_payload(
                &seal_key,
                &*self.kernel.entropy,
                (under, &digest),
                (&bytes, &signature),
            )?,
            None => self.kernel.vault.seal_payload(&seal_key, under, &digest, &bytes)?,
        };
        let supersedes = payload.envelope().is_some_and(|envelope| envelope.supersedes.is_some());
        let amended = match (payload.kind().speaker(), header.subject) {
            (Speaker::Contractor, Subject::Submission(submission)) if supersedes => {
                Some(submission)
            }
            _ => None,
        };
        let candidate = Candidate {
            entry: statement.entry_bytes(),
            leaf_hash,
            issued_at: header.issued_at,
            subject: header.subject,
            issuer: header.issuer,
            content_type: header.content_type.as_str(),
            payload_digest: digest,
            payload: StoredPayload::Sealed { under: Some(under), body },
            preconditions,
            effects,
        };
        let indexed = attestation_kind(&payload).map(|_| (payload, bytes.len()));
        Ok(Judged { candidate, amended, indexed })
    }

    /// Whether what somebody is about to sign would be taken if it came now, so that a page can say so
    /// before. Nothing is changed by asking, and the answer binds nobody.
    ///
    /// # Errors
    /// What registering the statement would answer.
    #[boxed]
    pub async fn would_take(&self, key: &KeyRecord, payload: &Payload) -> Result<(), Rejection> {
        let subject = payload
            .subject()
            .ok_or(ServiceError::ReservedContentType { found: payload.kind().as_str() })?;
        self.judge_content(key, subject, payload).await?;
        Ok(self.kernel.check_clauses(payload)?)
    }

    async fn judge_content(
        &self,
        key: &KeyRecord,
        subject: Subject,
        payload: &Payload,
    ) -> Result<Judgement, Rejection> {
        self.kernel.format().await?.admit(payload)?;
        let kind = payload.kind();
        // The rules would refuse too, but some of them answer "not found".
        if let Some(restriction) = self.kernel.restrictions.of(key)
            && !matches!(
                kind.speaker(),
                Speaker::Contractor | Speaker::Custodian | Speaker::Consumer
            )
        {
            return Err(self.kernel.restricted(restriction, Action::StagePayload).into());
        }
        // Holds, cases and releases have ids of the service's kind.
        let is_about_work =
            !matches!(kind.speaker(), Speaker::Legal | Speaker::Custodian | Speaker::Consumer);
        if let Subject::Submission(id) = subject
            && is_about_work
        {
            require_submission_id(id)?;
        }
        match (kind.speaker(), subject) {
            (Speaker::Contractor, Subject::Submission(submission))
                if kind != StatementKind::CounterNotice =>
            {
                self.judge_owner(key, submission, payload).await
            }
            // Boxed, so that the many attestations have a small future.
            _ => Box::pin(self.judge_official(key, subject, payload)).await,
        }
    }

    async fn judge_official(
        &self,
        key: &KeyRecord,
        subject: Subject,
        payload: &Payload,
    ) -> Result<Judgement, Rejection> {
        let kind = payload.kind();
        match (kind.speaker(), subject, payload) {
            (_, _, Payload::CounterNotice(said)) => {
                let judgement = self.legal.judge_counter_notice(key, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, Subject::Submission(submission), Payload::Review(said)) => {
                let judgement = match payload.waiver() {
                    Some(waiver) => self.clearance.judge_waiver(key, submission, waiver).await?,
                    None => self.judge_review(key, submission, said.body()).await?,
                };
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, Subject::Key(lost), Payload::KeyApproval(said)) => {
                let judgement = self.judge_approval(key, lost, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, _, Payload::Hold(said)) => {
                let judgement = self.legal.judge_hold(key, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, _, Payload::HoldRelease(said)) => {
                let judgement = self.legal.judge_hold_release(key, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, _, Payload::HoldAcknowledged(said)) => {
                let judgement = self.legal.judge_hold_acknowledged(key, said.body()).await?;
                // A custodian answers in the role that they were enrolled with, even while they cannot use it.
                let enrolled = self.kernel.key(key.key.thumbprint()).await?;
                require_capacity(&enrolled, payload).map(|()| judgement)
            }
            (_, _, Payload::CaseStep(said)) => {
                let judgement =
                    self.legal.judge_case_step(key, said.body(), said.arrived_on()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, _, Payload::CaseApproval(said)) => {
                let judgement = self.legal.judge_case_approval(key, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (_, _, Payload::CaseExtension(said)) => {
                let judgement = self.legal.judge_case_extension(key, said.body()).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            (Speaker::Consumer, Subject::Submission(release), _) => {
                let judgement = self.releases.judge_consumer(key, release, payload).await?;
                require_capacity(key, payload).map(|()| judgement)
            }
            _ => Err(ServiceError::ReservedContentType { found: kind.as_str() }.into()),
        }
    }

    /// A contractor about a submission of their own. The facts assumed here (new or one's own, not
    /// withdrawn) are what the precondition demands, so no row is read for them.
    async fn judge_owner(
        &self,
        key: &KeyRecord,
        submission: Uuid,
        payload: &Payload,
    ) -> Result<Judgement, Rejection> {
        let withdrawal = payload.kind() == StatementKind::Withdrawal;
        let owner = if withdrawal {
            Box::pin(self.withdrawing_owner(key, submission)).await?
        } else {
            self.kernel.authorize(Some(key), Action::Attest, Thing::OwnSubmission(submission))?;
            if let Some(lost) = key.replaces {
                Box::pin(self.admit_replacement(lost, submission)).await?;
            }
            key.key.thumbprint()
        };
        self.check_answers(key, payload)?;
        self.intake.check_manifest(submission, payload).await?;
        self.check_superseded(submission, payload).await?;
        if payload.originals() == Some(Originals::NotUploaded)
            && Box::pin(self.is_from_portal(key, submission)).await?
        {
            let reason = "it says that the original files were not uploaded, but they came from a \
                          portal; sign the draft through its signing link";
            return Err(
                ServiceError::Malformed { what: "the attestation", reason: reason.into() }.into()
            );
        }
        if let Payload::RedactionCheck(said) = payload {
            Box::pin(self.intake.require_decided(
                &key.program,
                submission,
                &said.envelope().manifests,
            ))
            .await?;
        }
        let effects = match payload {
            Payload::Withdrawal(said) => {
                Box::pin(self.releases.effects_of_withdrawal(submission, said.body())).await?
            }
            _ => {
                Vec::from_iter(attested(payload).map(|kind| Effect::Attested { submission, kind }))
            }
        };
        let program = key.program.clone();
        let owned =
            Precondition::SubmissionOf { submission, owner, program, may_be_withdrawn: withdrawal };
        Ok((vec![owned], effects))
    }

    /// Refuses an attestation about work from before a key was lost, unless the format version allows that.
    async fn admit_replacement(
        &self,
        lost: Thumbprint,
        submission: Uuid,
    ) -> Result<(), ServiceError> {
        let Err(unsupported) = self.kernel.format().await?.require(Feature::ReplacementAttests)
        else {
            return Ok(());
        };
        let ended = self.kernel.key(lost).await?.revoked;
        match self.kernel.ledger.submission(submission).await? {
            Some(record) if ended.is_none_or(|at| record.opened < at) => Err(unsupported.into()),
            _ => Ok(()),
        }
    }

    /// What a statement takes the place of must be a statement of its kind about the submission.
    async fn check_superseded(
        &self,
        submission: Uuid,
        payload: &Payload,
    ) -> Result<(), ServiceError> {
        let earlier = payload.envelope().and_then(|envelope| envelope.supersedes);
        let Some(earlier) = earlier.map(|digest| digest.0) else { return Ok(()) };
        let found = Box::pin(self.kernel.statements_about(submission)).await?.kind_of(earlier);
        match found == Some(payload.kind()) {
            true => Ok(()),
            false => Err(ServiceError::SupersedesNothing { leaf: earlier }),
        }
    }

    /// The key that must own the submission for this one to withdraw it: itself, or the lost key it
    /// was enrolled for.
    async fn withdrawing_owner(
        &self,
        key: &KeyRecord,
        submission: Uuid,
    ) -> Result<Thumbprint, ServiceError> {
        if key.replaces.is_some()
            && let Some(record) = self.kernel.ledger.submission(submission).await?
        {
            let lost = record.owner;
            let heir = self.kernel.as_heir_of(key, lost).await?;
            if heir.replaces == Some(lost) {
                let owner = self.kernel.key(lost).await?;
                self.kernel.authorize(
                    Some(&heir),
                    Action::Withdraw,
                    Thing::Submission(&record, &owner),
                )?;
                return Ok(lost);
            }
        }
        let owner = key.key.thumbprint();
        self.kernel.authorize(Some(key), Action::Withdraw, Thing::OwnSubmission(submission))?;
        // Who may not submit begins nothing by taking it back.
        if self
            .kernel
            .authorize(Some(key), Action::Attest, Thing::OwnSubmission(submission))
            .is_err()
            && self.kernel.ledger.submission(submission).await?.is_none_or(|it| it.owner != owner)
        {
            return Err(ServiceError::NotYours { submission });
        }
        Ok(owner)
    }

    async fn judge_review(
        &self,
        key: &KeyRecord,
        submission: Uuid,
        said: &Review,
    ) -> Result<Judgement, ServiceError> {
        let accepted = said.verdict == ReviewVerdict::Accepted;
        let action = if accepted { Action::Review } else { Action::SendBack };
        let (record, owner) = self.kernel.submission_for(key, action, submission).await?;
        self.kernel.require_other_mailbox(key, &owner, action).await?;
        let about = self.kernel.statements_about(submission).await?;
        match require_read(submission, &about, said) {
            // Its reviewer could not have read the statements.
            Err(ServiceError::ReviewOutdated { .. })
                if record.lifecycle().is_suspended_by_hold() =>
            {
                return Err(ServiceError::Forbidden(Box::new(crate::kernel::refusal::Refusal {
                    action,
                    bundle: self.kernel.policies().digest(),
                    rules: vec!["review-paused".to_owned()],
                    says: "the review of this submission is paused until a legal hold on it is released".into(),
                })));
            }
            read => read?,
        }
        // A review page that was open during the erasure still shows the file.
        for list in
            current_lists(&about).into_iter().filter(|_| accepted && !about.erased_files.is_empty())
        {
            if self.clearance.lists_any(submission, list, &about.erased_files).await? {
                let reason = "a file of this submission was erased, so it cannot be accepted; send it back for an amendment";
                return Err(ServiceError::Malformed { what: "the review", reason: reason.into() });
            }
        }
        if accepted {
            Box::pin(self.intake.require_decided_for_review(&record.program, submission, &about))
                .await?;
        }
        let owner_valid = Precondition::Key { thumbprint: record.owner, version: owner.version };
        let nothing_since = Precondition::LastSaid { submission, at: record.said };
        let reviewer = key.key.thumbprint();
        let mut effects = vec![Effect::Reviewed { submission, accepted, reviewer }];
        if !accepted {
            effects.extend(self.clearance.notifications.sent_back_mail(&record).await?);
        }
        Ok((vec![owner_valid, nothing_since], effects))
    }

    async fn judge_approval(
        &self,
        key: &KeyRecord,
        lost: Thumbprint,
        said: &KeyApproval,
    ) -> Result<Judgement, ServiceError> {
        let record = self.kernel.key(lost).await?;
        let mut allowed = self.kernel.authorize(Some(key), Action::ApproveKey, Thing::Key(&record));
        if let Err(ServiceError::Forbidden(refusal)) = &mut allowed
            && record.person.is_none()
            && self.kernel.authorize(Some(key), Action::ForgetPerson, Thing::Key(&record)).is_ok()
        {
            refusal.says = "this key cannot be replaced, because its holder's identity was erased or never recorded; \
                to have their work taken down, they can send a notice to the legal officers"
                .into();
        }
        allowed?;
        self.identity.require_latest(lost).await?;
        if said.program.as_str() != record.program {
            return Err(ServiceError::Malformed {
                what: "program",
                reason: format!("the lost key belongs to the program {:?}", record.program),
            });
        }
        let unchanged = Precondition::Key { thumbprint: lost, version: record.version };
        let effect = Effect::ApproveKey {
            lost,
            replacement: said.replacement.0,
            officer: key.key.thumbprint(),
        };
        Ok((vec![unchanged], vec![effect]))
    }

    async fn staged_payload(&self, subject: Uuid, digest: Hash) -> Result<Vec<u8>, ServiceError> {
        let missing = ServiceError::PayloadMissing { digest };
        let sealed = self.kernel.ledger.staged_payload(subject, digest).await?.ok_or(missing)?;
        let key = self.kernel.vault.existing_key(subject).await?;
        Ok(open_payload(&key, subject, &digest, &sealed)?.to_vec())
    }
}

/// Whoever speaks in an office must hold it.
fn require_capacity(key: &KeyRecord, payload: &Payload) -> Result<(), Rejection> {
    match payload.official_envelope().map(|envelope| envelope.capacity) {
        Some(capacity) if !key.roles.contains(capacity) => Err(ServiceError::Malformed {
            what: "capacity",
            reason: format!("this key does not have the role {capacity}"),
        }
        .into()),
        _ => Ok(()),
    }
}

fn attested(payload: &Payload) -> Option<AttestationSet> {
    attestation_kind(payload).map(AttestationSet::of)
}
