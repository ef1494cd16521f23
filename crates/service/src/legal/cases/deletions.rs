//! A recipient's deletion requests, with their deadlines and without what must be preserved.

use std::collections::HashSet;

use attestry_policy::takedown::State;
use attestry_proof::{key::Thumbprint, payload::recall::Disposition, size::LeafIndex};
use attestry_store::{
    ledger::KeyRecord,
    legal::{CaseRecord, recipients::RecipientRecord},
};
use chrono::{DateTime, Utc};
use uuid::Uuid;

use super::{rules_of, unruled};
use crate::{
    ServiceError, boxed,
    legal::{
        LegalService,
        holds::Holds,
        recipients::{LATE, NAMED_MAX, Removal},
    },
};

/// Most unconfirmed submissions of one request that are examined.
const EXAMINED_MAX: u32 = 20_000;
/// Seconds between checks of an overdue case in which a hold excuses a recipient.
const RECHECK_S: i64 = 600;

/// What one case asks a recipient to delete from one release.
#[derive(Clone, Debug)]
pub struct DeletionRequest {
    /// The case, the release and the recipient's progress.
    pub record: RecipientRecord,
    /// What to delete next, or what was deleted; as many as one statement can name, in ascending order.
    pub submissions: Vec<Uuid>,
    /// The deadline of an open request, in Unix seconds.
    pub due: Option<i64>,
    /// Whether the recipient is a custodian of an active legal hold.
    pub is_custodian: bool,
}

impl LegalService {
    /// The caller's requests, open ones first and by deadline. One with nothing to delete at present is left out.
    #[boxed]
    pub async fn deletion_requests(
        &self,
        caller: &KeyRecord,
    ) -> Result<Vec<DeletionRequest>, ServiceError> {
        let removals = self.removals(caller).await?;
        if removals.is_empty() {
            return Ok(Vec::new());
        }
        let holds = self.holds(caller, Holds::NamingCaller, LeafIndex(u64::MAX)).await?;
        let is_custodian = holds.iter().any(|hold| hold.record.released.is_none());
        let mut requests = Vec::new();
        for Removal { record, mut submissions } in removals {
            let mut due = None;
            if record.confirmed.is_none() {
                submissions = self.deletable(&record).await?;
                due = self.deletion_deadline(record.case, &submissions).await?;
            }
            if !submissions.is_empty() {
                requests.push(DeletionRequest { record, submissions, due, is_custodian });
            }
        }
        requests.sort_by_key(|it| (it.record.confirmed.is_some(), it.due.unwrap_or(i64::MAX)));
        Ok(requests)
    }

    /// The submissions whose deletion a recipient has yet to confirm. Their copies may be the only ones left.
    pub(in crate::legal) async fn undeleted_by(
        &self,
        recipient: Thumbprint,
    ) -> Result<HashSet<Uuid>, ServiceError> {
        let mut undeleted = HashSet::new();
        for request in self.kernel.ledger.recipients().asked_of(recipient, u32::MAX).await? {
            if request.confirmed.is_none() {
                undeleted.extend(self.unconfirmed(&request).await?);
            }
        }
        Ok(undeleted)
    }

    async fn unconfirmed(&self, request: &RecipientRecord) -> Result<Vec<Uuid>, ServiceError> {
        Ok(self.kernel.ledger.overview().unconfirmed(request, EXAMINED_MAX).await?)
    }

    async fn deletable(&self, request: &RecipientRecord) -> Result<Vec<Uuid>, ServiceError> {
        let mut deletable = Vec::new();
        for id in self.unconfirmed(request).await? {
            let now = self
                .clearance
                .disposition_now(id, &request.release, Disposition::Suspended)
                .await?;
            if now != Some(Disposition::Suspended) && !self.kernel.destroyer().is_held(id).await? {
                deletable.push(id);
            }
            if deletable.len() == NAMED_MAX as usize {
                break;
            }
        }
        Ok(deletable)
    }

    /// The earliest deadline for deleting one of these submissions. It starts again when a legal hold ends.
    async fn deletion_deadline(
        &self,
        case: Uuid,
        submissions: &[Uuid],
    ) -> Result<Option<i64>, ServiceError> {
        let Some(record) = self.kernel.ledger.legal().case(case).await? else { return Ok(None) };
        let mut history = self.history(&record).await?;
        if let Some(freed) = self.first_freed(submissions).await?
            && let Some((State::Propagating, started)) = history.last_mut()
        {
            *started = freed.max(*started);
        }
        let policies = self.kernel.policies();
        let (rules, now) = (rules_of(&policies)?, self.kernel.clock.now());
        let ground = rules.ground(&record.ground);
        Ok(ground
            .and_then(|ground| rules.recipients_due(ground, &history, now))
            .map(|due| due.timestamp()))
    }

    /// When the first of these submissions came out of its last hold; `None` if one was never held.
    async fn first_freed(
        &self,
        submissions: &[Uuid],
    ) -> Result<Option<DateTime<Utc>>, ServiceError> {
        let mut releases = Vec::new();
        for id in submissions {
            let Some(released) = self.clearance.last_hold_release(*id).await? else {
                return Ok(None);
            };
            releases.push(released);
        }
        let first = releases.into_iter().min();
        let at = self.kernel.ledger.committed_at(first.as_slice()).await?.pop().flatten();
        Ok(at.and_then(DateTime::from_timestamp_millis))
    }

    /// The names of a case's deadlines for recipients, if legal holds defer every deletion that it still waits for.
    #[boxed]
    pub async fn paused_deadlines(&self, case: &CaseRecord) -> Result<Vec<String>, ServiceError> {
        if case.state != attestry_proof::payload::case::CaseState::Propagating {
            return Ok(Vec::new());
        }
        let mut requests = self.kernel.ledger.recipients().of_case(case.id, u32::MAX).await?;
        requests.retain(|it| it.confirmed.is_none());
        for request in &requests {
            if !self.is_deletion_paused(request).await? {
                return Ok(Vec::new());
            }
        }
        let policies = self.kernel.policies();
        let ground = rules_of(&policies)?.ground(&case.ground).filter(|_| !requests.is_empty());
        let deadlines = ground.into_iter().flat_map(|it| it.deadlines());
        Ok(deadlines.filter(|it| it.concerns_recipients()).map(|it| it.name.to_string()).collect())
    }

    /// Escalates the requests that are past their deadline to the officers, who decide what follows.
    pub(super) async fn escalate_late(&self, case: &CaseRecord) -> Result<(), ServiceError> {
        let (store, now) = (self.kernel.ledger.recipients(), self.kernel.now());
        if self.recipients_settled(case.id).await? {
            return Ok(());
        }
        // Such a case has no deadline, and would otherwise wait unnoticed.
        if rules_of(&self.kernel.policies())?.ground(&case.ground).is_none() {
            return Err(unruled(&case.ground));
        }
        if self.deletion_deadline(case.id, &[]).await?.is_none_or(|due| now < due) {
            return Ok(());
        }
        let mut excused = self.excused_cases.lock().await;
        excused.retain(|_, until| now < *until);
        if excused.contains_key(&case.id) {
            return Ok(());
        }
        let mut requests = store.of_case(case.id, u32::MAX).await?;
        requests.retain(|it| !it.state.is_settled());
        let mut late = Vec::new();
        for request in &requests {
            late.extend(self.is_late(request, now).await?.then_some(request));
        }
        if late.len() == requests.len() {
            return Ok(store.escalate_rest(case.id, now, LATE).await?);
        }
        for request in late {
            store.escalate_request(request, now, LATE).await?;
        }
        excused.insert(case.id, now + RECHECK_S);
        Ok(())
    }

    /// In an overdue case, a recipient is not late with what they must preserve, or had to until recently.
    async fn is_late(&self, request: &RecipientRecord, now: i64) -> Result<bool, ServiceError> {
        let deletable = self.deletable(request).await?;
        if deletable.is_empty() {
            return Ok(self.unconfirmed(request).await?.is_empty());
        }
        Ok(self.deletion_deadline(request.case, &deletable).await?.is_some_and(|due| due <= now))
    }
}
