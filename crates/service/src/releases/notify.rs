//! Tells consumers, by e-mail and webhook, when members of a release that they downloaded are suspended, recalled or
//! cleared again. No notice gives a reason.
//!
//! Notices follow the published `status` statements, many at a time, so that a hold on a whole program is one e-mail.
//! Recalls that a case or a withdrawal announces by itself are not announced again.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_proof::{
    cose::{ContentType, Subject},
    key::Thumbprint,
    payload::{recall::Disposition, status::SubmissionStatus},
    size::LeafIndex,
};
use attestry_store::sets::try_in_sets;
use attestry_store::{notifications::outbox::NewMessage, releases::ReleaseRecord};
use uuid::Uuid;

use super::{ReleasesService, narrowed::COPIES_MAX, restriction::Restriction};
use crate::{
    ServiceError,
    clearance::recall::disposition_in,
    notifications::{
        instruction::Act,
        members::link_in,
        notices::{named, release_link},
        outbox::Recipient,
    },
};

/// Most `status` statements that one round of notices covers.
const STATUSES_MAX: u32 = 10_000;

/// What became of members.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    /// `None` if they are cleared again.
    restriction: Option<Restriction>,
    /// Whether their deletion has to wait.
    is_deferred: bool,
}

/// The members of each notice, by release, recipient and change.
type Notices = BTreeMap<(Uuid, Thumbprint, Change), (ReleaseRecord, Vec<Uuid>)>;

/// The submissions of the deletion requests that went out before an entry, by release, recipient and entry.
type EarlierRequests = tokio::sync::Mutex<BTreeMap<(Uuid, Thumbprint, LeafIndex), BTreeSet<Uuid>>>;

/// Occasion, subject and instructions.
const fn wording(change: Change) -> (&'static str, &'static str, &'static str) {
    match change.restriction {
        Some(Restriction::Suspended) => (
            "release-suspended",
            "Suspended: stop using these submissions and preserve your copies",
            "They are suspended. Stop using them now, and keep every copy: do not delete or change them. You will be\n\
             told if they are cleared again or recalled.",
        ),
        Some(Restriction::Recalled) if change.is_deferred => (
            "release-recalled",
            "Recalled: do not use these submissions, but preserve your copies for now",
            "They are recalled, and may no longer be used. Keep every copy while the page of the release shows\n\
             them as suspended, whatever an earlier e-mail said. You will be told when to delete them.",
        ),
        Some(Restriction::Recalled) => (
            "release-recalled",
            "Recalled: delete your copies of these submissions",
            "They are recalled. Delete every copy that you have or shared, but keep suspended submissions.",
        ),
        // Webhooks follow the public status, which is `cleared`.
        Some(Restriction::Superseded) if change.is_deferred => (
            "release-reinstated",
            "Superseded: do not use these submissions, but preserve your copies for now",
            "They were amended, and the versions in this release may no longer be used. Keep every copy while the\n\
             page of the release shows them as suspended, whatever an earlier e-mail said. You will be told when to delete them.\n\
             Only a later release can have the amended files.",
        ),
        Some(Restriction::Superseded) => (
            "release-reinstated",
            "Superseded: delete your copies of these submissions",
            "They were amended, and the versions in this release may no longer be used. Delete your copies, unless\n\
             a legal hold notice tells you to preserve them. Only a later release can have the amended files.",
        ),
        None => (
            "release-reinstated",
            "Suspension lifted: these submissions are cleared again",
            "They are cleared again, with the same files. Download the release again and verify it\n\
             before you use them.",
        ),
    }
}

impl ReleasesService {
    /// Queues the notices for what was published since the last ones.
    pub(crate) async fn notify_consumers(&self) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.recalls();
        let Some((range, submissions)) = store.unnotified(STATUSES_MAX).await? else {
            return Box::pin(self.notify_of_deferrals()).await;
        };
        let (mut notices, earlier) = (Notices::new(), EarlierRequests::default());
        let due = try_in_sets(submissions.iter().map(|id| self.notices_due(*id, range, &earlier)))
            .await?;
        for (submission, due) in submissions.iter().zip(due) {
            for (release, recipient, change) in due {
                let notice = notices.entry((release.id, recipient, change));
                notice.or_insert_with(|| (release, Vec::new())).1.push(*submission);
            }
        }
        let messages = self.write_notices(&notices).await?;
        let deferred = notices.iter().filter(|((.., change), _)| change.is_deferred);
        let deferred =
            deferred.flat_map(|(_, (release, ids))| ids.iter().map(|id| (*id, release.id)));
        let deferred = Vec::from_iter(deferred);
        if !deferred.is_empty() {
            self.kernel.ledger.deferrals().note_deferred(&deferred, &[], &[]).await?;
        }
        store.note_notified(range, &messages).await?;
        Box::pin(self.notify_of_deferrals()).await
    }

    /// Tells the recipients of old versions when a hold that only preserves begins or ends.
    async fn notify_of_deferrals(&self) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.deferrals();
        let mut notified = self.holds_notified.lock().await;
        let changes = Some(store.hold_changes().await?);
        if changes == *notified {
            return Ok(());
        }
        let held = BTreeSet::from_iter(store.held_versions().await?);
        let told = BTreeSet::from_iter(store.deferred().await?);
        let (mut notices, mut begun) = (Notices::new(), Vec::new());
        for version @ (submission, release_id) in held.symmetric_difference(&told) {
            let is_deferred = held.contains(version);
            let mut copies =
                self.kernel.ledger.recipients().with_copies(*submission, COPIES_MAX).await?;
            copies.retain(|(release, _)| release.id == *release_id);
            let Some((release, _)) = copies.first() else { continue };
            let now = self.published_for(*submission, release).await?;
            let restriction = self.restriction_given(now, *submission, release).await?;
            // Otherwise the work has lost its clearance meanwhile, and its status tells the recipients.
            let is_held = self.is_deferred(restriction, *submission).await?;
            if !restriction.is_some_and(Restriction::deletes) || is_held != is_deferred {
                continue;
            }
            begun.extend(is_deferred.then_some(*version));
            for (release, recipient) in copies {
                let notice =
                    notices.entry((release.id, recipient, Change { restriction, is_deferred }));
                notice.or_insert_with(|| (release, Vec::new())).1.push(*submission);
            }
        }
        let ended = Vec::from_iter(told.difference(&held).copied());
        if !begun.is_empty() || !ended.is_empty() {
            store.note_deferred(&begun, &ended, &self.write_notices(&notices).await?).await?;
        }
        *notified = changes;
        Ok(())
    }

    /// Tells the recipients of a release that a restore lost what to do with each member.
    pub(crate) async fn notify_of_loss(
        &self,
        release: &ReleaseRecord,
        members: &[Uuid],
    ) -> Result<(), ServiceError> {
        let Some(first) = members.first() else { return Ok(()) };
        let mut copies = self.kernel.ledger.recipients().with_copies(*first, u32::MAX).await?;
        copies.retain(|(of, _)| of.id == release.id);
        let mut notices = Notices::new();
        for submission in members.iter().copied() {
            let published = self.published_for(submission, release).await?;
            let restriction = self.restriction_given(published, submission, release).await?;
            let change = Change {
                restriction,
                is_deferred: self.is_deferred(restriction, submission).await?,
            };
            for (_, recipient) in &copies {
                let notice = notices.entry((release.id, *recipient, change));
                notice.or_insert_with(|| (release.clone(), Vec::new())).1.push(submission);
            }
        }
        Ok(self.kernel.ledger.outbox().queue(&self.write_notices(&notices).await?).await?)
    }

    async fn write_notices(&self, notices: &Notices) -> Result<Vec<NewMessage>, ServiceError> {
        let mut messages = Vec::new();
        for ((_, recipient, change), (release, submissions)) in notices {
            match self.consumer_notices(*change, *recipient, (release, submissions)).await {
                Ok(written) => messages.extend(written),
                Err(error) if error.is_transient() => return Err(error),
                Err(error) => {
                    tracing::error!(%recipient, %error, "a consumer could not be notified")
                }
            }
        }
        Ok(messages)
    }

    /// What each recipient of a submission is told about its statuses in this range.
    #[crate::boxed]
    async fn notices_due(
        &self,
        submission: Uuid,
        range: (LeafIndex, LeafIndex),
        earlier: &EarlierRequests,
    ) -> Result<Vec<(ReleaseRecord, Thumbprint, Change)>, ServiceError> {
        let ((from, until), mut due) = (range, Vec::new());
        let copies = self.kernel.ledger.recipients().with_copies(submission, COPIES_MAX).await?;
        if copies.is_empty() {
            return Ok(due);
        }
        let Some(now) = self.clearance.status_before(submission, until).await? else {
            return Ok(due);
        };
        let before = self.clearance.status_before(submission, from).await?;
        // An amendment may have been made and cleared between two rounds.
        let record = self.kernel.ledger.submission(submission).await?;
        let amended =
            record.and_then(|it| it.last_attested).filter(|at| (from..until).contains(at));
        for (release, recipient) in copies {
            let is_amended = amended.is_some_and(|at| at > release.index);
            // It was cleared when the release was made.
            let before = before.as_ref().filter(|_| release.index < from);
            let was = before.and_then(|said| disposition_in(said, &release));
            let change = disposition_in(&now, &release).filter(|_| release.index < until);
            let is_recall = change == Some(Disposition::Recalled);
            let before = (was, before.map(|said| said.body().status));
            if (change == was && (change.is_some() || !is_amended))
                || (is_recall
                    && self.is_announced(submission, &release, before).await?
                    && !self.was_recalled(submission, &release, from).await?
                    && !self.was_left_out(submission, (&release, recipient), earlier).await?)
            {
                continue;
            }
            let restriction = self.restriction_given(change, submission, &release).await?;
            let is_spared = is_recall && restriction == Some(Restriction::Suspended);
            if was.is_none() && restriction.is_none() || is_spared && was.is_some() {
                continue;
            }
            let change = Change {
                restriction,
                is_deferred: self.is_deferred(restriction, submission).await?,
            };
            due.push((release, recipient, change));
        }
        Ok(due)
    }

    /// Whether a deletion request went out without this submission, because it was under a hold at the time.
    async fn was_left_out(
        &self,
        submission: Uuid,
        (release, recipient): (&ReleaseRecord, Thumbprint),
        earlier: &EarlierRequests,
    ) -> Result<bool, ServiceError> {
        let Some(freed) = self.clearance.last_hold_release(submission).await? else {
            return Ok(false);
        };
        let mut earlier = earlier.lock().await;
        let unknown = match earlier.entry((release.id, recipient, freed)) {
            Entry::Occupied(known) => return Ok(known.get().contains(&submission)),
            Entry::Vacant(unknown) => unknown,
        };
        let (store, mut requested) = (self.kernel.ledger.recipients(), BTreeSet::new());
        let mut requests = store.asked_of(recipient, u32::MAX).await?;
        requests.retain(|it| it.release.id == release.id && it.confirmed.is_none());
        for request in requests {
            let concerned = self.kernel.ledger.overview().requested(&request, u32::MAX).await?;
            for id in &concerned {
                if self.was_recalled(*id, release, freed).await? {
                    requested.extend(&concerned);
                    break;
                }
            }
        }
        Ok(unknown.insert(requested).contains(&submission))
    }

    /// Whether a status before `until` recalled the member. A case announces only the first recall.
    async fn was_recalled(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
        until: LeafIndex,
    ) -> Result<bool, ServiceError> {
        let (subject, mut from) = (Subject::Submission(submission), release.index);
        while from < until {
            let page = self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
            if page.is_empty() {
                break;
            }
            for entry in page {
                from = LeafIndex(entry.index.0 + 1);
                if entry.index < until
                    && entry.content_type == ContentType::Status.as_str()
                    && let Some(status) = self.clearance.status_before(submission, from).await?
                    && disposition_in(&status, release) == Some(Disposition::Recalled)
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Whether a case or the withdrawal of a purpose tells recipients of this recall.
    async fn is_announced(
        &self,
        submission: Uuid,
        release: &ReleaseRecord,
        (was, status): (Option<Disposition>, Option<SubmissionStatus>),
    ) -> Result<bool, ServiceError> {
        let Some(record) = self.kernel.ledger.submission(submission).await? else {
            return Ok(true);
        };
        let has_case = self.has_open_case(submission).await?;
        // A hold has suspended what was recalled before, and its case is long closed.
        let resumes = status.is_some_and(SubmissionStatus::is_final);
        if has_case || (record.lifecycle().is_final() && !resumes) {
            return Ok(true);
        }
        if record.lifecycle().is_final() && was.is_some() {
            return Ok(false);
        }
        let about = self.kernel.statements_about(submission).await?;
        Ok((was.is_none() && about.is_taken_back_since(release.purpose, release.index))
            || self.kernel.awaits_erasure_case(submission, about.erasure_requested).await?
            // That case may have opened meanwhile.
            || self.has_open_case(submission).await?)
    }

    async fn has_open_case(&self, submission: Uuid) -> Result<bool, ServiceError> {
        Ok(self.kernel.ledger.legal().matters_on(submission).await?.open_cases > 0)
    }

    async fn consumer_notices(
        &self,
        change: Change,
        recipient: Thumbprint,
        (release, submissions): (&ReleaseRecord, &[Uuid]),
    ) -> Result<Vec<NewMessage>, ServiceError> {
        let ((occasion, subject, instructions), copies) =
            (wording(change), [(release, submissions)]);
        let act = match change.restriction {
            None => Some(Act::Use),
            Some(restriction) => {
                (restriction.deletes() && !change.is_deferred).then_some(Act::Delete)
            }
        };
        let call =
            self.notifications.call_about((release.id, occasion), recipient, &copies, act).await?;
        let mut messages = Vec::from_iter(call);
        if let Some(person) = self.kernel.key(recipient).await?.person
            && let Some(profile) = self.identity.profile(person).await?
        {
            let is_lost = self.is_lost(release.id).await?;
            let request = if change.restriction == Some(Restriction::Recalled)
                && !change.is_deferred
                && !is_lost
            {
                let link = link_in(&release.program, "/removals");
                format!(
                    "\n\nIf a deletion request for them was paused, it is open again. Confirm it here:\n\n{link}"
                )
            } else {
                String::new()
            };
            let loss = match is_lost {
                true => {
                    "The service was restored from a backup that does not have this release, so none of it may be used.\n"
                }
                false => "",
            };
            let body = format!(
                "This is about submissions in a release that you downloaded from {}:\n\n{}\n\n{loss}{instructions}{request}\n\n\
                 See the full list on the page of the release:\n\n{}\n\n\
                 This e-mail was sent automatically to everyone who downloaded the release.\n",
                self.kernel.log.origin(),
                named(&copies),
                release_link(release)
            );
            let to = Recipient::person(person, profile).instructed(act.map(|it| it.on(&copies)));
            messages.push(
                self.notifications
                    .message_of(release.id, occasion, to, (subject.to_owned(), body))
                    .await?,
            );
        }
        Ok(messages)
    }
}
