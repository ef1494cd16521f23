//! A recipient's deletion requests, with their deadlines and without what must be preserved. It preserves the same
//! content as `attestry purge`.

use std::collections::HashSet;

use attestry_proof::{payload::recall::Disposition, size::LeafIndex};
use attestry_store::{ledger::KeyRecord, legal::recipients::RecipientRecord};
use uuid::Uuid;

use super::rules_of;
use crate::{
    ServiceError,
    legal::{
        LegalService,
        holds::Holds,
        recipients::{NAMED_MAX, Removal},
    },
};

/// Most unconfirmed submissions of one request that are examined.
const EXAMINED_MAX: u32 = 20_000;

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
    pub(in crate::legal) async fn deletion_requests(
        &self,
        caller: &KeyRecord,
    ) -> Result<Vec<DeletionRequest>, ServiceError> {
        let removals = self.removals(caller).await?;
        if removals.is_empty() {
            return Ok(Vec::new());
        }
        let preserved = self.preserved_by(caller).await?;
        let is_custodian = preserved.as_ref().is_none_or(|listed| !listed.is_empty());
        let mut requests = Vec::new();
        for Removal { record, mut submissions } in removals {
            let mut due = None;
            if record.confirmed.is_none() {
                let Some(preserved) = &preserved else { continue };
                if let Some(store) = self.kernel.ledger.releases().overview() {
                    submissions = store.unconfirmed(&record, EXAMINED_MAX).await?;
                }
                submissions.retain(|id| !preserved.contains(id));
                submissions = self.deletable(&record, submissions).await?;
                due = self.deletion_deadline(record.case).await?;
            }
            if !submissions.is_empty() {
                requests.push(DeletionRequest { record, submissions, due, is_custodian });
            }
        }
        requests.sort_by_key(|it| (it.record.confirmed.is_some(), it.due.unwrap_or(i64::MAX)));
        Ok(requests)
    }

    /// What the caller must preserve as a custodian; `None` for everything, because a hold lists no submissions.
    async fn preserved_by(
        &self,
        caller: &KeyRecord,
    ) -> Result<Option<HashSet<Uuid>>, ServiceError> {
        let holds = self.holds(caller, Holds::NamingCaller, LeafIndex(u64::MAX)).await?;
        let mut preserved = HashSet::new();
        for hold in holds.iter().filter(|hold| hold.record.released.is_none()) {
            let listed =
                hold.said.as_ref().map(|said| said.scope.submissions()).unwrap_or_default();
            if listed.is_empty() {
                return Ok(None);
            }
            preserved.extend(listed.iter().map(|id| id.0));
        }
        Ok(Some(preserved))
    }

    async fn deletable(
        &self,
        request: &RecipientRecord,
        submissions: Vec<Uuid>,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let mut deletable = Vec::new();
        for id in submissions {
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

    async fn deletion_deadline(&self, case: Uuid) -> Result<Option<i64>, ServiceError> {
        let Some(record) = self.kernel.ledger.legal().case(case).await? else { return Ok(None) };
        let (history, policies) = (self.history(&record).await?, self.kernel.policies());
        let (rules, now) = (rules_of(&policies)?, self.kernel.clock.now());
        let due = rules
            .ground(&record.ground)
            .and_then(|ground| rules.recipients_due(ground, &history, now));
        Ok(due.map(|due| due.timestamp()))
    }
}
