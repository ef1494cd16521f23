//! Reads a submission's earlier attestations, for an amendment or a withdrawal.

use attestry_policy::words::State;
use attestry_proof::payload::{
    Payload, envelope::Envelope, redaction_check::Originals, review::SendBackReason,
};
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::Uuid;

use crate::{
    ServiceError, boxed, clearance::review::Sides, kernel::authorize::Action,
    registration::RegistrationService,
};

/// A contractor's newest submissions that are searched for an envelope.
const OTHERS_MAX: u32 = 200;

pub use attestry_drafting::interview::earlier::{Newest, answers_of};

/// What a contractor said about a submission, as far as they may still read it.
#[derive(Debug, Default)]
pub struct Before {
    /// Their newest statement of each kind.
    pub said: Vec<Payload>,
    /// The files of each side.
    pub sides: Sides,
    /// Why a reviewer sent it back; nothing once it stands otherwise.
    pub reasons: Vec<SendBackReason>,
}

impl RegistrationService {
    /// A submission that the caller may state anew: their own, and neither taken back nor locked.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`], [`ServiceError::Locked`].
    #[boxed]
    pub async fn amendable(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<SubmissionRecord, ServiceError> {
        let (record, _) = self.kernel.submission_for(caller, Action::Attest, submission).await?;
        match record.lifecycle().is_quarantined() {
            true => Err(ServiceError::Locked { submission }),
            false => Ok(record),
        }
    }

    /// Whether a portal prepared this submission for the caller. Every such draft lists original files.
    pub(in crate::registration) async fn is_from_portal(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<bool, ServiceError> {
        let draft = self.kernel.ledger.portal().portal_draft(submission).await?;
        Ok(draft.is_some_and(|draft| draft.person == caller.person))
    }

    /// What the caller's next statements about a submission take the place of; nothing if it is new.
    ///
    /// # Errors
    /// Those of [`Self::amendable`], and of [`crate::Service::writable_submission`] for a new one.
    #[boxed]
    pub async fn newest_about(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Newest, ServiceError> {
        let mut newest = Newest::about(submission);
        if self.is_from_portal(caller, submission).await? {
            newest.set_originals(Some(Originals::Uploaded));
        }
        if self.kernel.ledger.submission(submission).await?.is_none() {
            self.intake.writable_submission(caller, Action::Attest, submission).await?;
            return Ok(newest);
        }
        self.amendable(caller, submission).await?;
        let about = self.kernel.statements_about(submission).await?;
        for (_, leaf, payload) in about.newest() {
            let side = match payload {
                Payload::Manifest(said) => Some(said.body().role),
                _ => None,
            };
            newest.add(payload.kind(), side, leaf);
            newest.set_originals(newest.originals().or(payload.originals()));
        }
        Ok(newest)
    }

    /// What the caller said about a submission that they state anew; nothing while a hold keeps it from
    /// them.
    ///
    /// # Errors
    /// Those of [`Self::amendable`], [`ServiceError::Busy`], or a failing vault.
    #[boxed]
    pub async fn said_before(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Before, ServiceError> {
        let record = self.amendable(caller, submission).await?;
        match self.kernel.submission_for(caller, Action::ReadContent, submission).await {
            Err(ServiceError::Forbidden(_)) => return Ok(Before::default()),
            read => drop(read?),
        }
        let about = self.kernel.statements_about(submission).await?;
        let review = about.last_review().filter(|_| record.state() == State::SentBack);
        let sides = self.clearance.current_sides(submission, &about).await?;
        // That took a while, in which it may have been locked.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(Before {
            reasons: review.map_or_else(Vec::new, |review| review.reasons.clone()),
            said: about.newest().into_iter().map(|(_, _, payload)| payload.clone()).collect(),
            sides,
        })
    }

    /// Who signed and under which law, as it was said last about a submission that the caller may take back; `None`
    /// if nothing of that is left. Nothing else is read: not for whoever lost the key that said it, nor during a hold.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`], or a failing vault.
    #[boxed]
    pub async fn signed_last(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Option<Envelope>, ServiceError> {
        Ok(self.last_envelope(caller, submission).await?.map(|(envelope, _)| envelope))
    }

    /// As [`Self::signed_last`], with the members of the envelope that hold placeholders.
    #[boxed]
    pub async fn last_envelope(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Option<(Envelope, Vec<&'static str>)>, ServiceError> {
        let (record, _) = self.kernel.submission_for(caller, Action::Withdraw, submission).await?;
        if !record.lifecycle().is_lost() {
            return self.newest_envelope(submission).await;
        }
        // The contractor's answers about themselves are the same in their other work.
        for other in self
            .kernel
            .ledger
            .submissions_of(record.owner, attestry_proof::size::LeafIndex(u64::MAX), OTHERS_MAX)
            .await?
        {
            if let Some((envelope, omitted)) = self.newest_envelope(other.id).await? {
                let subject = attestry_proof::payload::fields::SubmissionId(submission);
                return Ok(Some((
                    Envelope { subject, manifests: Vec::new(), work_period: None, ..envelope },
                    omitted,
                )));
            }
        }
        let reason = "a restore lost it, so the service has none of its files and has recalled it from every release; nothing is \
                      left to withdraw or erase";
        Err(ServiceError::Malformed { what: "the submission", reason: reason.into() })
    }

    async fn newest_envelope(
        &self,
        submission: Uuid,
    ) -> Result<Option<(Envelope, Vec<&'static str>)>, ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let mut newest = about.newest().into_iter().rev();
        Ok(newest.find_map(|(_, _, payload)| {
            let omitted = payload.unanswered().filter(|field| field.starts_with("envelope."));
            Some((payload.envelope()?.clone(), omitted.collect()))
        }))
    }
}
