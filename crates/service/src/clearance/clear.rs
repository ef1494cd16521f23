//! Deciding whether a submission may be used for a purpose. Each decision is a statement that names
//! the rules and the facts, so that it can be made again.

use std::{
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

use attestry_log::{LogError, Logged};
use attestry_policy::clearance::{ClearanceDecision, RecordedFacts};
use attestry_proof::{
    cose::Subject,
    payload::{
        Payload, Record,
        clearance::Clearance,
        fields::{Digest, Salt, SubmissionId},
        flags::FlagFacts,
        text::{Line, Name},
        withdrawal::Purpose,
    },
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition, PurposeSet, SubmissionRecord},
    legal::MattersOn,
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use super::{ClearanceService, duplicates::Compared, flags, status::left_for_later};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::Action,
        genesis::{engine, timestamp},
        read::no_submission,
        refusal::Refusal,
        statements::StatementsAbout,
    },
};

/// Longest wait for a pending scan, well within the time that a request has.
const SCAN_WAIT_MAX: Duration = Duration::from_secs(20);
const SCAN_POLL: Duration = Duration::from_millis(100);

/// One decision, as it was logged.
#[derive(Clone, Debug)]
pub struct Decided {
    /// The purpose.
    pub purpose: Purpose,
    /// What the rules said.
    pub decision: ClearanceDecision,
    /// Where it was logged.
    pub logged: Logged,
}

/// When a decision compares a submission's files with other submissions and with the bans.
#[derive(Clone, Copy)]
enum Comparison {
    Always,
    UnlessSuspended,
}

/// What is decided about: read once, for all purposes.
struct Matter {
    /// Version of the rules in force.
    policy_version: u64,
    record: SubmissionRecord,
    /// Holds and cases.
    matters: MattersOn,
    about: StatementsAbout,
    flags: FlagFacts,
    /// Other submissions whose flags changed because of this one.
    affected: Vec<Uuid>,
    /// Whether its text could not be compared with other submissions yet.
    is_partial: bool,
    /// Why its file lists cannot be read.
    damage: Option<ServiceError>,
    /// Whether it was done for an excluded organization.
    is_excluded: bool,
    /// Whether its program wants a legal officer to approve it first.
    awaits_approval: bool,
    /// Whether its erasure is requested, and the case for that is not open yet.
    awaits_case: bool,
}

impl ClearanceService {
    /// Decides about these purposes, or about all that the contractor consents to; publishes what
    /// comes of it.
    ///
    /// # Errors
    /// Those of [`crate::Service::submission_for`], or a failing store, vault or log.
    #[boxed]
    pub async fn clear(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        purposes: Option<PurposeSet>,
    ) -> Result<Vec<Decided>, ServiceError> {
        self.kernel.submission_for(caller, Action::Clear, submission).await?;
        self.await_scan(submission).await?;
        let decide = async {
            let matter = self.matter(submission, Comparison::Always).await?;
            let decided = match purposes {
                Some(purposes) => self.decide_all(&matter, purposes).await,
                None => self.decide_consented(&matter).await,
            };
            let decided = if matter.is_excluded {
                decided.and(Err(self.exclusion_refusal()))
            } else if matter.awaits_approval && decided.as_ref().is_ok_and(Vec::is_empty) {
                Err(self.approval_refusal())
            } else if matter.awaits_case {
                decided.and(Err(ServiceError::Busy))
            } else {
                decided
            };
            Ok((matter.damage.map_or(decided, Err), matter.affected))
        };
        let (decided, affected) = self.in_turn(submission, Box::pin(decide)).await?;
        self.decide_again(affected).await;
        decided
    }

    fn exclusion_refusal(&self) -> ServiceError {
        ServiceError::Forbidden(Box::new(Refusal {
            action: Action::Clear,
            bundle: self.kernel.policies().digest(),
            rules: vec![flags::EXCLUSION_RULE.to_owned()],
            says: flags::EXCLUSION_REASON.to_owned(),
        }))
    }

    /// Gives a pending scan a moment to finish, so that work which was just submitted is not refused for lack of one.
    async fn await_scan(&self, submission: Uuid) -> Result<(), ServiceError> {
        if !self.intake.is_scanning.load(Ordering::Relaxed)
            || !self.kernel.policies().has_scan_rules()
        {
            return Ok(());
        }
        let is_pending = |it: SubmissionRecord| {
            it.attested.is_complete() && !it.lifecycle().is_final() && it.scan < it.last_attested
        };
        let end = Instant::now() + SCAN_WAIT_MAX;
        while Instant::now() < end
            && self.kernel.ledger.submission(submission).await?.is_some_and(is_pending)
        {
            tokio::time::sleep(SCAN_POLL).await;
        }
        Ok(())
    }

    /// Decides what is due after a review, or under new rules.
    pub(crate) async fn decide_due(&self, submission: Uuid) -> Result<(), ServiceError> {
        // Whoever reviewed waits for it, and so does the round that looks for what is due: once is enough.
        let decide = self.decide_if_due(submission, Comparison::UnlessSuspended);
        let affected = self.in_turn(submission, Box::pin(decide)).await?;
        self.decide_again(affected).await;
        Ok(())
    }

    /// Decides about submissions whose flags changed. What fails stays due.
    pub(crate) async fn decide_again(&self, mut submissions: Vec<Uuid>) {
        while let Some(submission) = submissions.pop() {
            let decide = async {
                // Made due during its turn: a decision that began before the change would mark it as done.
                self.kernel.ledger.duplicates().decide_again(submission).await?;
                self.decide_if_due(submission, Comparison::Always).await
            };
            let more = self.in_turn(submission, Box::pin(decide)).await;
            left_for_later(submission, more.map(|more| submissions.extend(more)));
        }
    }

    /// Runs `decide` while nothing else, on any node, decides about the submission.
    async fn in_turn<T: Send>(
        &self,
        submission: Uuid,
        decide: BoxFuture<'_, Result<T, ServiceError>>,
    ) -> Result<T, ServiceError> {
        let shard = usize::from(submission.as_u128() as u16) % self.deciding.len();
        let _turn = self.deciding[shard].lock().await;
        let lease = format!("decide:{submission}");
        self.kernel.exclusive(&lease, decide).await
    }

    /// Returns the other submissions whose flags changed.
    async fn decide_if_due(
        &self,
        submission: Uuid,
        comparison: Comparison,
    ) -> Result<Vec<Uuid>, ServiceError> {
        if !self.kernel.ledger.people().is_undecided(submission).await? {
            return Ok(Vec::new());
        }
        let matter = self.matter(submission, comparison).await?;
        let decided = self.decide_consented(&matter).await;
        matter.damage.map_or(decided, Err).map(|_| matter.affected)
    }

    async fn matter(
        &self,
        submission: Uuid,
        comparison: Comparison,
    ) -> Result<Matter, ServiceError> {
        // Before the facts, so that what they rest on is never newer than they are.
        let policy_version = self.kernel.policy_version();
        // Before the record, so that a hold which the record misses makes the decision stale.
        let matters = self.kernel.ledger.legal().matters_on(submission).await?;
        let record = self.kernel.ledger.submission(submission).await?;
        let record = record.ok_or_else(|| no_submission(submission))?;
        let about = self.kernel.statements_about(submission).await?;
        let stored = match comparison {
            Comparison::Always => None,
            Comparison::UnlessSuspended => {
                Box::pin(self.flags_if_suspended(&record, &about, matters)).await?
            }
        };
        let compared = match stored {
            Some(stored) => stored,
            None => Box::pin(self.compare_with_others(&record, &about)).await?,
        };
        let flags = flags::facts(&self.raised(&record, &about, &compared).await?);
        let (affected, is_partial) = (compared.affected, compared.is_partial);
        let is_excluded = Box::pin(self.is_excluded(&record, &about)).await?;
        let awaits_approval = Box::pin(self.awaits_approval(&record, &about)).await?;
        let awaits_case =
            self.kernel.awaits_erasure_case(submission, about.erasure_requested).await?;
        Ok(Matter {
            policy_version,
            record,
            matters,
            about,
            flags,
            affected,
            is_partial,
            damage: compared.damage,
            is_excluded,
            awaits_approval,
            awaits_case,
        })
    }

    /// The stored flags of cleared work that a legal hold or a case now suspends for every purpose. It was compared when it was
    /// cleared, and is compared again before it is cleared again.
    async fn flags_if_suspended(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
        matters: MattersOn,
    ) -> Result<Option<Compared>, ServiceError> {
        let is_in_matter = matters.open_cases > 0 || record.lifecycle().is_suspended_by_hold();
        if record.cleared.is_empty() || !is_in_matter {
            return Ok(None);
        }
        let Some(stored) = self.stored_flags(record.id, about).await? else { return Ok(None) };
        let flags = weighed(&flags::facts(&self.raised(record, about, &stored).await?));
        let (owner, policies) = (self.kernel.key(record.owner).await?, self.kernel.policies());
        let program = self.identity.program(&record.program).await?;
        // An operator's rules may clear it even so.
        for purpose in about.consented().union(record.cleared).iter() {
            let whose = (record, &*owner, &program);
            let facts = self.clearance_facts(whose, (about, matters), &policies, purpose).await?;
            if policies.engine().clear_flagged(&facts, &flags).cleared {
                return Ok(None);
            }
        }
        Ok(Some(stored))
    }

    /// Decides about every purpose that the contractor consents to, or that is cleared now.
    async fn decide_consented(&self, matter: &Matter) -> Result<Vec<Decided>, ServiceError> {
        let Matter { policy_version, record, matters, about, .. } = matter;
        let purposes = about.consented().union(record.cleared);
        let decided = self.decide_all(matter, purposes).await?;
        self.kernel
            .ledger
            .people()
            .note_decided((record.id, record.said, record.scan), *matters, *policy_version)
            .await?;
        Ok(decided)
    }

    async fn decide_all(
        &self,
        matter: &Matter,
        purposes: PurposeSet,
    ) -> Result<Vec<Decided>, ServiceError> {
        // An amendment's end of the clearance is published first, or consumers would not see that the files changed.
        if matter.record.due_word().is_some() {
            self.publish_status_knowing(&matter.record, &matter.about).await?;
        }
        let mut decided = Vec::new();
        for purpose in purposes.iter() {
            decided.extend(self.decide(matter, purpose).await?);
        }
        self.publish_status_knowing(&matter.record, &matter.about).await?;
        // The decision stays due.
        if matter.is_partial { Err(ServiceError::Busy) } else { Ok(decided) }
    }

    /// Until the text is compared, a clearance can only end: any other decision is `None`, and is not logged.
    async fn decide(
        &self,
        matter: &Matter,
        purpose: Purpose,
    ) -> Result<Option<Decided>, ServiceError> {
        let Matter { policy_version, record, matters, about, flags, .. } = matter;
        let submission = record.id;
        let owner = self.kernel.key(record.owner).await?;
        let program = self.identity.program(&record.program).await?;
        let policies = self.kernel.policies();
        let whose = (record, &*owner, &program);
        let facts = self.clearance_facts(whose, (about, *matters), &policies, purpose).await?;
        let decision = policies.engine().clear_flagged(&facts, &weighed(flags));
        if matter.is_partial && (decision.cleared || !record.cleared.contains(purpose)) {
            return Ok(None);
        }
        // Released tools replay each logged decision, and know of no exclusion or approval. So the work waits, without a
        // decision. A clearance that a legal hold or a case only interrupted is not a new one.
        if (matter.is_excluded || matter.awaits_approval)
            && decision.cleared
            && !about.was_cleared(purpose)
        {
            return Ok(None);
        }
        // The rules see a request for erasure only through its case, whose opening makes the decision due again.
        if matter.awaits_case && decision.cleared {
            return Ok(None);
        }
        let now = self.kernel.clock.now();
        let body = Clearance {
            subject: SubmissionId(submission),
            purpose,
            granted: decision.cleared,
            policy_sha256: Digest(policies.digest()),
            engine: engine()?,
            facts: recorded(facts.into())?,
            deciding: decision
                .deciding
                .iter()
                .map(|id| Line::new(id.as_str()).map_err(|error| unstatable(&error)))
                .collect::<Result<_, _>>()?,
            missing: decision
                .missing
                .iter()
                .map(|word| Name::new(word.as_str()).map_err(|error| unstatable(&error)))
                .collect::<Result<_, _>>()?,
            decided_at: timestamp(now)?,
        };
        let payload = Payload::from(
            Record::new(Salt(self.kernel.random()), body)?.with_flags(flags.clone())?,
        );
        // Whoever speaks in between makes the facts stale, and the decision with them; so does a hold
        // or a case that comes or goes.
        let mut preconditions = vec![
            Precondition::LastSaid { submission, at: record.said },
            Precondition::LastScan { submission, at: record.scan },
            Precondition::Matters { submission, found: *matters },
            Precondition::Policy { version: *policy_version },
        ];
        preconditions.extend(self.holders_unchanged(record, &owner).await?);
        let purposes = PurposeSet::default().with(purpose);
        let files = about.sides().and_then(|sides| match sides.as_slice() {
            [request, deliverable] => Some((request.commitment.0, deliverable.commitment.0)),
            _ => None,
        });
        let granted = decision.cleared;
        let effect = Effect::Cleared { submission, purposes, granted, files };
        let subject = Subject::Submission(submission);
        let logged =
            self.kernel.state_sealed(subject, &payload, (preconditions, vec![effect])).await;
        if let Err(ServiceError::Log(LogError::Stale(Precondition::Key { thumbprint, .. }))) =
            &logged
        {
            self.kernel.forget_key(*thumbprint);
        }
        Ok(Some(Decided { purpose, decision, logged: logged? }))
    }

    /// Who holds the keys of owner and reviewer is a fact of the decision.
    async fn holders_unchanged(
        &self,
        record: &SubmissionRecord,
        owner: &KeyRecord,
    ) -> Result<Vec<Precondition>, ServiceError> {
        let mut keys = vec![Precondition::Key { thumbprint: record.owner, version: owner.version }];
        if let Some(review) = record.review {
            let version = self.kernel.key(review.reviewer).await?.version;
            keys.push(Precondition::Key { thumbprint: review.reviewer, version });
        }
        Ok(keys)
    }
}

#[doc(hidden)]
pub use attestry_drafting::flags::policy_flags as weighed;

/// The facts in the form that a statement holds: the same JSON.
fn recorded(
    facts: RecordedFacts,
) -> Result<attestry_proof::payload::clearance_facts::ClearanceFacts, ServiceError> {
    let json = serde_json::to_value(facts).map_err(|error| unstatable(&error))?;
    serde_json::from_value(json).map_err(|error| unstatable(&error))
}

fn unstatable(error: &dyn std::fmt::Display) -> ServiceError {
    ServiceError::Malformed { what: "clearance", reason: error.to_string() }
}
