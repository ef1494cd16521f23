//! Registering a statement: parse, judge, seal, append. The signature on the statement is the
//! authentication.

use std::{ops::RangeInclusive, time::Duration};

use attestry_lifecycle::Obstacle;
use attestry_log::{LogError, Logged, Stopped};
use attestry_platform::limits::ISSUED_AT_AHEAD_MAX_S;
use attestry_proof::{
    cose::statement::{SignedStatement, Subject},
    hash::Hash,
    key::Thumbprint,
    payload::{Payload, PayloadError, case::CaseState},
    release::JointVerifier,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::parties::PartyChange,
};
use uuid::Uuid;

use super::{
    RegistrationService,
    judge::{Judged, Received},
};
use crate::{
    Rejection, ServiceError, boxed,
    clearance::status::left_for_later,
    kernel::{authorize::Action, read::needs_recovery},
};

/// Oldest accepted claim of time: a contractor signs, then uploads large files.
pub const ISSUED_AT_AGE_MAX_S: i64 = 24 * 3600;

/// How long it takes from logging new rules to deciding by them.
const POLICY_CHANGE: Duration = Duration::from_millis(200);

impl RegistrationService {
    /// Registers one statement, given as `application/cose` with its payload attached or staged
    /// before.
    ///
    /// # Errors
    /// A [`ServiceError`] for whatever is wrong with it. A statement that is logged already is
    /// never refused: it gets a receipt again, whatever became of its key or the policy since.
    #[boxed]
    pub async fn register(&self, bytes: &[u8]) -> Result<Logged, Rejection> {
        let received = Received::parse(bytes)?;
        match self.admit(&received).await {
            Err(refusal) => self.logged_before(&received.statement).await?.ok_or(refusal),
            logged => logged,
        }
    }

    /// A new receipt, if the log has the statement.
    pub(super) async fn logged_before(
        &self,
        statement: &SignedStatement,
    ) -> Result<Option<Logged>, ServiceError> {
        let found =
            self.kernel.ledger.find_statement(statement.header().issued_at, statement.leaf_hash());
        let Some(index) = found.await? else { return Ok(None) };
        let receipt = Box::pin(self.kernel.log.receipt(index)).await?;
        Ok(Some(Logged { index, receipt, appended: false }))
    }

    async fn admit(&self, received: &Received) -> Result<Logged, Rejection> {
        let verified = self.verify(received).await?;
        let judged = self.judge(received, verified, &mut JointVerifier::default()).await?;
        let candidate = &judged.candidate;
        let is_never_refused = |effect: &Effect| {
            matches!(
                effect,
                Effect::Withdraw { .. } | Effect::PlaceHold { .. } | Effect::ReleaseHold(_)
            )
        };
        if !candidate.effects.iter().any(is_never_refused) {
            self.count_against_quota(candidate.issuer).await?;
        }
        let is_waiver = |fact: &Precondition| match fact {
            // Only a waiver rests on what was said last and changes nothing itself.
            Precondition::LastSaid { submission, .. } => Some(FollowUp::Waived(*submission)),
            _ => None,
        };
        let follows = candidate.effects.iter().find_map(needs_follow_up);
        let follows = follows.or_else(|| candidate.preconditions.iter().find_map(is_waiver));
        let mut logged = match self.append(vec![judged]).await {
            Err(LogError::Stale(changed)) => Box::pin(self.judge_again(changed, received)).await?,
            result => result?,
        };
        let logged = logged.pop().ok_or(LogError::Stopped(Stopped::Sequencer))?;
        // A statement that was logged before had its consequences; whoever has its bytes may send it.
        if let Some(follow_up) = follows.filter(|_| logged.appended) {
            Box::pin(self.follow_up(follow_up)).await;
        }
        Ok(logged)
    }

    pub(super) async fn count_against_quota(&self, issuer: Thumbprint) -> Result<(), ServiceError> {
        if self.kernel.quotas().requests_per_second.is_some() {
            let signer = self.kernel.key(issuer).await?;
            Box::pin(self.clearance.identity.admit_statement(&signer)).await?;
        }
        Ok(())
    }

    /// Appends all entries or none, and hands their payloads to the search index.
    pub(super) async fn append(&self, judged: Vec<Judged>) -> Result<Vec<Logged>, LogError> {
        let places_hold = judged
            .iter()
            .flat_map(|it| &it.candidate.effects)
            .any(|it| matches!(it, Effect::PlaceHold { .. }));
        let (entries, indexed): (_, Vec<_>) =
            judged.into_iter().map(|it| ((it.candidate, it.amended), it.indexed)).unzip();
        let logged = if places_hold {
            let appended = Box::pin(async { Ok(self.kernel.append_all(entries).await) });
            Box::pin(self.kernel.apart_from_holds(appended)).await.map_err(|error| {
                tracing::warn!(%error, "this node lost the database while it placed a legal hold");
                // Like a timeout, this leaves open whether the hold was logged.
                attestry_store::ledger::StoreError::timed_out()
            })??
        } else {
            self.kernel.append_all(entries).await?
        };
        for (entry, indexed) in logged.iter().zip(indexed) {
            if let Some((payload, bytes)) = indexed.filter(|_| entry.appended) {
                self.intake.offer_to_index(entry.index, payload, bytes);
            }
        }
        Ok(logged)
    }

    /// Something changed between judgement and transaction: judges once more, on what holds now.
    async fn judge_again(
        &self,
        changed: Precondition,
        received: &Received,
    ) -> Result<Vec<Logged>, Rejection> {
        self.reload_after(&changed, received.statement.header().issuer).await?;
        let verified = self.verify(received).await?;
        let judged = self.judge(received, verified, &mut JointVerifier::default()).await?;
        match self.append(vec![judged]).await {
            Err(LogError::Stale(precondition)) => Err(self.explain(precondition).await?.into()),
            result => Ok(result?),
        }
    }

    /// Reloads the cached key and policies after a precondition has failed.
    pub(super) async fn reload_after(
        &self,
        precondition: &Precondition,
        issuer: Thumbprint,
    ) -> Result<(), ServiceError> {
        self.kernel.forget_key(issuer);
        if let Precondition::Policy { .. } = precondition {
            // The new rules are logged, and in force in a moment.
            tokio::time::sleep(POLICY_CHANGE).await;
        }
        tracing::debug!(?precondition, "a precondition changed; evaluating again");
        self.kernel.refresh().await
    }

    pub(super) fn refuse_stale(&self, issued_at: i64) -> Result<(), ServiceError> {
        let accepted = self.accepted_issued_at();
        if accepted.contains(&issued_at) {
            return Ok(());
        }
        let (earliest, latest) = accepted.into_inner();
        Err(ServiceError::StaleIssuedAt { found: issued_at, earliest, latest })
    }

    fn accepted_issued_at(&self) -> RangeInclusive<i64> {
        let now = self.kernel.now();
        now - ISSUED_AT_AGE_MAX_S..=now + ISSUED_AT_AHEAD_MAX_S
    }

    /// Keeps a payload, sealed, until its statement is registered.
    ///
    /// # Errors
    /// [`ServiceError::DigestMismatch`], [`ServiceError::Payload`], a failing store, and those of
    /// [`crate::Service::prepare_submission`].
    #[boxed]
    pub async fn stage_payload(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        digest: Hash,
        bytes: &[u8],
    ) -> Result<(), ServiceError> {
        let found = Hash::of(bytes);
        if found != digest {
            return Err(ServiceError::DigestMismatch { found, required: digest });
        }
        let subject = Payload::parse(bytes, true)?.subject();
        if subject != Some(Subject::Submission(submission)) {
            return Err(PayloadError::SubjectMismatch.into());
        }
        self.intake.prepare_submission(caller, Action::StagePayload, submission).await?;
        let key = self.kernel.vault.submission_key(submission).await?;
        let sealed = self.kernel.vault.seal_payload(&key, submission, &digest, bytes)?;
        Ok(self.kernel.ledger.stage_payload(submission, digest, &sealed, self.kernel.now()).await?)
    }

    /// What follows from a statement by a person: a decision about clearance, the public word. The
    /// statement is logged whatever becomes of these; what is left undone is found by the service's
    /// own rounds.
    async fn follow_up(&self, follow_up: FollowUp) {
        match follow_up {
            FollowUp::Decide(submission) => {
                left_for_later(submission, self.clearance.decide_due(submission).await);
            }
            FollowUp::Waived(submission) => self.clearance.decide_again(vec![submission]).await,
            FollowUp::Publish(submission) => {
                left_for_later(submission, self.clearance.publish_status(submission).await);
            }
            FollowUp::Withdrawn(submission) => {
                left_for_later(submission, self.clearance.answer_withdrawal(submission).await);
            }
            FollowUp::HoldChanged(hold) => {
                left_for_later(
                    hold,
                    Box::pin(self.clearance.check_statuses(Some(hold))).await.map(drop),
                );
            }
            FollowUp::MoveCase(case) => {
                left_for_later(case, self.legal.follow_said_in(case).await);
            }
            FollowUp::Claims(case) => {
                left_for_later(case, Box::pin(self.clearance.follow_claims()).await);
            }
            FollowUp::Recall(case) => {
                let published = Box::pin(self.legal.publish_recalls(case, RECALLS_AT_ONCE));
                left_for_later(case, published.await);
            }
        }
    }

    /// Why a precondition failed twice in a row.
    pub(super) async fn explain(&self, failed: Precondition) -> Result<ServiceError, ServiceError> {
        Ok(match failed {
            Precondition::SubmissionOf { submission, owner, .. } => {
                match self.kernel.ledger.submission(submission).await? {
                    Some(record) if record.owner == owner => {
                        match record.lifecycle().obstacle_to_change() {
                            Some(Obstacle::Erased) => ServiceError::Erased { submission },
                            Some(Obstacle::Withdrawn) => ServiceError::Withdrawn { submission },
                            Some(Obstacle::Quarantined) => ServiceError::Locked { submission },
                            None => ServiceError::Log(LogError::Stale(failed)),
                        }
                    }
                    Some(record) => {
                        let (caller, owner) =
                            (self.kernel.key(owner), self.kernel.key(record.owner));
                        needs_recovery(&*caller.await?, &*owner.await?, submission)
                            .unwrap_or(ServiceError::NotYours { submission })
                    }
                    None => match self.kernel.ledger.draft(submission).await? {
                        Some(draft) if draft.owner == owner => {
                            ServiceError::Abandoned { submission }
                        }
                        _ => ServiceError::NotYours { submission },
                    },
                }
            }
            Precondition::NotHeld { submission } => ServiceError::OnHold { submission },
            Precondition::NotOrdered { submission } => ServiceError::Erased { submission },
            Precondition::Case { case, .. }
            | Precondition::Extensions { case, .. }
            | Precondition::Answers { case, .. } => {
                match self.kernel.ledger.legal().case(case).await? {
                    Some(record) => ServiceError::CaseMovedOn { case, state: record.state },
                    None => ServiceError::NotFound { what: "case", id: case.to_string() },
                }
            }
            other => ServiceError::Log(LogError::Stale(other)),
        })
    }
}

/// What the service does after a statement.
enum FollowUp {
    /// Decide about clearance, which publishes what comes of it.
    Decide(Uuid),
    /// Decide again, if a review waits for that.
    Waived(Uuid),
    /// Publish what the statement changed.
    Publish(Uuid),
    /// Publish a status, even if the withdrawal changed nothing.
    Withdrawn(Uuid),
    /// Publish a first page of the statuses that change when a hold begins or ends, so that a purge right after it obeys them.
    HoldChanged(Uuid),
    /// Move a case on because of what was said in it.
    MoveCase(Uuid),
    /// Publish the recalls of a case that now asks recipients to delete its content.
    Recall(Uuid),
    /// Copies of what a case quarantines are flagged, or released.
    Claims(Uuid),
}

/// Recalls that are published before an officer's step is acknowledged; the rest follow in the background.
const RECALLS_AT_ONCE: u32 = 500;

fn needs_follow_up(effect: &Effect) -> Option<FollowUp> {
    match effect {
        Effect::Reviewed { submission, accepted: true, .. } => Some(FollowUp::Decide(*submission)),
        Effect::Reviewed { submission, accepted: false, .. } => {
            Some(FollowUp::Publish(*submission))
        }
        Effect::Withdraw { submission, .. } => Some(FollowUp::Withdrawn(*submission)),
        Effect::PlaceHold { hold, .. } | Effect::ReleaseHold(hold) => {
            Some(FollowUp::HoldChanged(*hold))
        }
        Effect::Party(PartyChange::Counter { case, moves: true, .. }) => {
            Some(FollowUp::MoveCase(*case))
        }
        Effect::MoveCase { case, to: CaseState::Propagating, .. } => Some(FollowUp::Recall(*case)),
        Effect::MoveCase { case, .. } => Some(FollowUp::Claims(*case)),
        _ => None,
    }
}
