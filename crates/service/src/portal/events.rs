//! Events about drafts, derived from the log by a job, and delivered by feed and by webhook.

use attestry_lifecycle::{Facts, Lifecycle, Status};
use attestry_policy::words::{State, Verdict};
use attestry_proof::{cose::Subject, payload::Payload, size::LeafIndex};
use attestry_store::{
    ledger::SubmissionRecord,
    portal::{AccountRecord, DraftStatus, Drafts, NewEvent, Portal, PortalDraft},
};
use chrono::{DateTime, SecondsFormat};
use serde_json::json;
use uuid::Uuid;

use super::{PortalService, Scope, accounts::recipient};
use crate::{ServiceError, boxed};

/// Log entries that are examined at a time.
const ENTRIES: u64 = 5_000;
/// How long the job waits for the search index before it leaves a draft's originals for its next run.
const INDEX_WITHIN: std::time::Duration = std::time::Duration::from_millis(500);

/// How far this process has followed the log.
pub(super) struct Followed {
    /// The position up to which events are recorded.
    pub until: LeafIndex,
    /// Whether originals are left to destroy once the search index has their submissions.
    pub awaits_index: bool,
}
/// Drafts in one transaction.
const PAGE: u32 = 200;
/// Event IDs start from the time, so that they keep increasing after a restore.
const IDS_PER_SECOND: i64 = 1_000_000;

/// A change of a draft's status.
#[derive(Clone, Debug)]
pub struct Event {
    /// Increases with each event.
    pub id: i64,
    /// The draft, and its submission.
    pub draft: Uuid,
    /// Its ID in the portal.
    pub external_id: String,
    /// Its new status.
    pub status: DraftStatus,
    /// Unix seconds.
    pub at: i64,
}

impl Event {
    /// The event's type, such as `draft.submitted`.
    #[must_use]
    pub fn kind(&self) -> String {
        format!("draft.{}", self.status.as_str())
    }

    /// The same JSON as in the feed.
    fn body(&self) -> String {
        let at = DateTime::from_timestamp(self.at, 0).unwrap_or_default();
        let data = json!({
            "draft": self.draft, "external_id": self.external_id, "status": self.status.as_str(),
        });
        let timestamp = at.to_rfc3339_opts(SecondsFormat::Secs, true);
        json!({ "id": self.id, "type": self.kind(), "timestamp": timestamp, "data": data })
            .to_string()
    }
}

/// The status of a signed draft. `facts` are those of its submission.
fn signed_status(draft: &PortalDraft, lifecycle: Lifecycle, facts: Facts) -> DraftStatus {
    let was_cleared = [DraftStatus::Cleared, DraftStatus::Suspended].contains(&draft.reported);
    match facts.status() {
        Status::Erasing if lifecycle.is_withdrawn() => DraftStatus::Withdrawn,
        Status::Is(State::Erased) => DraftStatus::Erased,
        Status::Is(State::Withdrawn) => DraftStatus::Withdrawn,
        Status::Is(State::Cleared) => DraftStatus::Cleared,
        // A portal does not learn of quarantines and holds.
        _ if facts.review == Some(Verdict::SentBack) => DraftStatus::SentBack,
        _ if was_cleared => DraftStatus::Suspended,
        _ => DraftStatus::Submitted,
    }
}

/// The statuses to report, in order, up to the current one. A signature and a withdrawal are reported even if more has
/// happened since.
fn steps(
    draft: &PortalDraft,
    submission: Option<&SubmissionRecord>,
    current: DraftStatus,
) -> Vec<DraftStatus> {
    let mut steps = vec![draft.reported];
    if let Some(signed) = submission.filter(|it| it.attested.is_complete()) {
        if draft.reported == DraftStatus::Waiting {
            steps.push(DraftStatus::Submitted);
        }
        if signed.lifecycle().is_withdrawn() && draft.reported != DraftStatus::Erased {
            steps.push(DraftStatus::Withdrawn);
        }
    }
    steps.push(current);
    steps.dedup();
    steps
}

impl PortalService {
    pub(super) async fn status(&self, draft: &PortalDraft) -> Result<DraftStatus, ServiceError> {
        let submission = self.kernel.ledger.submission(draft.id).await?;
        if self.is_erasing_unsigned(draft, submission.as_ref()).await? {
            return Ok(DraftStatus::Suspended);
        }
        self.status_of(draft, submission.as_ref()).await
    }

    /// The status of a draft that is not being erased. It counts as signed once its submission has every attestation.
    async fn status_of(
        &self,
        draft: &PortalDraft,
        submission: Option<&SubmissionRecord>,
    ) -> Result<DraftStatus, ServiceError> {
        let Some(signed) = submission.filter(|it| it.attested.is_complete()) else {
            let is_erased =
                draft.is_erased || submission.is_some_and(|it| it.lifecycle().is_erased());
            return Ok(if is_erased { DraftStatus::Erased } else { DraftStatus::Waiting });
        };
        Ok(signed_status(draft, signed.lifecycle(), Box::pin(self.kernel.facts_of(signed)).await?))
    }

    /// Whether the erasure of an unsigned draft, or of the part that was signed, is ordered but not complete.
    async fn is_erasing_unsigned(
        &self,
        draft: &PortalDraft,
        submission: Option<&SubmissionRecord>,
    ) -> Result<bool, ServiceError> {
        match submission {
            Some(it) if it.attested.is_complete() => Ok(false),
            Some(it) if it.lifecycle().is_erasing() => Ok(true),
            _ if !draft.is_erased || draft.reported == DraftStatus::Erased => Ok(false),
            _ => self.legal.is_pending(|order| order.target.submission == draft.vault_id).await,
        }
    }

    /// A page of an account's events after the ID `after`, oldest first.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn draft_events(
        &self,
        account: &AccountRecord,
        after: i64,
        limit: u32,
    ) -> Result<Vec<Event>, ServiceError> {
        self.require_scope(account, Scope::Read)?;
        let mut events = Vec::new();
        for it in self.kernel.ledger.portal().events(account.id, after, limit).await? {
            let external_id = self.external_id(account.id, it.draft, &it.external_id).await?;
            events.push(Event {
                id: it.id,
                draft: it.draft,
                external_id,
                status: it.status,
                at: it.at,
            });
        }
        Ok(events)
    }

    /// Records the events that new log entries cause, and destroys the originals of finished drafts. Idempotent.
    pub(crate) async fn follow_drafts(&self) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.portal();
        let mut followed = self.followed.lock().await;
        let end = LeafIndex(self.kernel.log.head().size.0);
        if followed.until >= end && !followed.awaits_index {
            return Ok(());
        }
        if let Some((mut last, from)) = store.event_position().await? {
            let mut from = from.max(followed.until);
            while from < end {
                let until = end.min(LeafIndex(from.0 + ENTRIES));
                for page in store.drafts_touched(from..until).await?.chunks(PAGE as usize) {
                    self.record_events(store, page, from, &mut last).await?;
                }
                from = until;
            }
            followed.awaits_index = Box::pin(self.destroy_originals(store)).await?;
        } else {
            followed.awaits_index = false;
        }
        followed.until = end;
        Ok(())
    }

    async fn record_events(
        &self,
        store: &dyn Portal,
        drafts: &[Uuid],
        from: LeafIndex,
        last: &mut i64,
    ) -> Result<(), ServiceError> {
        let (now, mut events) = (self.kernel.now(), Vec::new());
        for id in drafts {
            let Some(draft) = store.portal_draft(*id).await? else { continue };
            let submission = self.kernel.ledger.submission(*id).await?;
            if self.is_erasing_unsigned(&draft, submission.as_ref()).await? {
                // The entry that completes the erasure causes the event.
                continue;
            }
            let current = self.status_of(&draft, submission.as_ref()).await?;
            let steps = steps(&draft, submission.as_ref(), current);
            let mut changes = Vec::from_iter(steps.windows(2).map(|pair| (pair[0], pair[1], now)));
            if steps == [DraftStatus::Waiting] {
                let erased = self.file_erased_at(&draft, from).await?;
                changes.extend(erased.map(|at| (DraftStatus::Waiting, DraftStatus::Waiting, at)));
            }
            for (old, status, at) in changes {
                *last = (*last + 1).max(now * IDS_PER_SECOND);
                let external_id = self.external_id(draft.account, *id, &draft.external_id).await?;
                let event = Event { id: *last, draft: *id, external_id, status, at };
                let (about, to) = ((draft.account, "draft-event"), recipient(draft.account));
                // A token also ends with its issuer's key, which leaves the webhook stored.
                let accounts = store.accounts_in(&draft.program).await?;
                let is_active =
                    accounts.iter().any(|it| it.id == draft.account && it.token_digest.is_some());
                let call = if is_active {
                    self.notifications.call_with(about, to, event.body(), None).await?
                } else {
                    None
                };
                events.push(NewEvent { id: *last, draft: *id, change: (old, status), at, call });
            }
            if draft.is_erased && draft.content.is_none() {
                // The contractor was erased after the originals.
                store.clear_content(*id).await?;
            }
        }
        if !events.is_empty() {
            store.add_events(&events, from).await?;
        }
        Ok(())
    }

    /// When a case last erased a file of a draft, if it did at a position or later.
    async fn file_erased_at(
        &self,
        draft: &PortalDraft,
        mut from: LeafIndex,
    ) -> Result<Option<i64>, ServiceError> {
        let (subject, mut erased) = (Subject::Submission(draft.vault_id), None);
        loop {
            let page = self.kernel.ledger.entries_about(subject, from, PAGE).await?;
            let Some(last) = page.last() else { return Ok(erased) };
            from = LeafIndex(last.index.0 + 1);
            let indices = Vec::from_iter(page.iter().map(|entry| entry.index));
            for (bytes, sealed) in
                self.kernel.payloads_of(draft.vault_id, &indices).await?.into_iter().flatten()
            {
                if let Payload::Erased(record) = Payload::parse(&bytes, sealed)? {
                    erased = Some(record.body().erased_at.unix_seconds());
                }
            }
        }
    }

    /// A submission has only the anonymized copies, so the originals are not kept beside it. Returns whether some are
    /// kept until their submission is indexed, since it may match a legal hold.
    async fn destroy_originals(&self, store: &dyn Portal) -> Result<bool, ServiceError> {
        let (mut after, mut awaits_index, mut result) = (None, false, Ok(()));
        loop {
            let page = store.drafts(Drafts::Finished, after, PAGE).await?;
            let Some(last) = page.last() else { return result.map(|()| awaits_index) };
            after = Some(last.id);
            let ids: Vec<Uuid> = page.iter().map(|draft| draft.id).collect();
            let unindexed = self.legal.hold_matches_among(&ids, INDEX_WITHIN).await?;
            awaits_index |= !unindexed.is_empty();
            for id in ids.into_iter().filter(|id| !unindexed.contains(id)) {
                match self.kernel.destroyer().finished_originals(id).await {
                    Ok(()) => store.clear_content(id).await?,
                    Err(ServiceError::OnHold { .. }) => {}
                    Err(error) => result = Err(error),
                }
            }
        }
    }
}
