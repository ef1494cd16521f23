//! Journals what a restore must not undo: withdrawals, legal holds, key changes, quarantines, amendments, bans, exclusions, downloads
//! and the members of downloaded releases.
//!
//! A record is durable before its entry is committed, because from then on any node may acknowledge the entry. If the
//! entry is refused, a second record says so. Payloads are encrypted as in the ledger, under keys that backups have.

mod attempt;
pub(crate) mod check;
pub(super) mod index;
pub(crate) mod record;

use attestry_log::{LogError, Logged};
use attestry_proof::{
    hash::Hash,
    payload::fields::{Digest, SubmissionId},
    size::LeafIndex,
};
use attestry_store::ledger::{Candidate, Effect, StoredPayload};
use attestry_vault::open_payload;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use tokio::sync::MutexGuard;
use uuid::Uuid;

use self::{attempt::not_journaled, index::JournalFacts};
pub(crate) use self::{index::ErasedClaim, record::Safeguard};
use super::{Kernel, own_ids::REFUSED_FILES, security::Event};
use crate::ServiceError;

/// Submissions in one record.
const SUBMISSIONS_MAX: u32 = 10_000;

fn quarantine(candidate: &Candidate, case: Uuid, submissions: &[Uuid]) -> Safeguard {
    Safeguard::Quarantine(record::Quarantine {
        leaf: Digest(candidate.leaf_hash),
        issued_at: candidate.issued_at,
        case: SubmissionId(case),
        submissions: submissions.iter().copied().map(SubmissionId).collect(),
    })
}

/// Whether the effect can change what a restore must keep.
const fn is_safeguarded(effect: &Effect) -> bool {
    is_restated(effect)
        || matches!(
            effect,
            Effect::OpenCase { lock: true, .. }
                | Effect::MoveCase { lock: Some(_), .. }
                | Effect::MoveCase { concerned: Some(_), .. }
                | Effect::Reviewed { accepted: false, .. }
        )
}

/// Whether a restore would allow more if it applied this effect although the log never had it.
const fn lifts_a_restriction(effect: &Effect) -> bool {
    matches!(effect, Effect::ReleaseHold(_) | Effect::MoveCase { lock: Some(false), .. })
}

/// Whether it records an administrative act, which a restore logs again: dual control is irreversible.
fn is_event(candidate: &Candidate) -> bool {
    candidate.effects.is_empty()
        && candidate.content_type == attestry_proof::cose::ContentType::Policy.as_str()
}

/// Whether a restore logs the same statement again.
const fn is_restated(effect: &Effect) -> bool {
    matches!(
        effect,
        Effect::Withdraw { .. }
            | Effect::PlaceHold { .. }
            | Effect::ReleaseHold(_)
            | Effect::EnrolKey { .. }
            | Effect::RevokeKey(_)
            | Effect::Consumer(attestry_store::releases::uses::ConsumerChange::TookAlong { .. })
    )
}

impl Kernel {
    /// The facts that requests need from the journal. Drop them before the next `await`: they are locked.
    pub(crate) async fn journal_facts(&self) -> Result<MutexGuard<'_, JournalFacts>, ServiceError> {
        self.journal_index.current(self.log.journal()).await
    }

    /// The record of the downloaded files that an order erases. If a restore loses the version that had them, nothing else tells.
    pub(crate) async fn erasing_record(
        &self,
        order: Hash,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<Option<Safeguard>, ServiceError> {
        let is_downloaded = !self.ledger.recipients().with_copies(submission, 1).await?.is_empty();
        if !is_downloaded
            || self
                .ledger
                .submission(submission)
                .await?
                .is_none_or(|it| !it.lifecycle().has_content())
        {
            return Ok(None);
        }
        let digests = Vec::from_iter(files.iter().flat_map(|file| file.0));
        let key = self.vault.existing_key(submission).await?;
        let files = STANDARD.encode(self.vault.seal_payload(&key, submission, &order, &digests)?);
        let record = Safeguard::Erasing(record::Erasing {
            order: Digest(order),
            submission: SubmissionId(submission),
            files,
        });
        Ok(Some(record))
    }

    /// Appends to the log, after journaling the entry if a restore must not undo it.
    pub(crate) async fn append(&self, candidate: Candidate) -> Result<Logged, LogError> {
        Ok(self
            .append_all(vec![(candidate, None)])
            .await?
            .pop()
            .ok_or(attestry_log::Stopped::Sequencer)?)
    }

    /// As [`Self::append`], atomically. Each candidate comes with the submission that it amends, if any.
    pub(crate) async fn append_all(
        &self,
        entries: Vec<(Candidate, Option<Uuid>)>,
    ) -> Result<Vec<Logged>, LogError> {
        self.append_with(entries, Vec::new(), None).await
    }

    /// As [`Self::append`], and reports `event` if the entry is committed, even if an outage then fails the call.
    pub(crate) async fn append_reporting(
        &self,
        candidate: Candidate,
        event: Event,
    ) -> Result<Logged, LogError> {
        let mut logged = self.append_with(vec![(candidate, None)], Vec::new(), Some(event)).await?;
        Ok(logged.pop().ok_or(attestry_log::Stopped::Sequencer)?)
    }

    /// As [`Self::append_all`]. It also journals `records` and reports `event`, which say what the entries change.
    pub(crate) async fn append_with(
        &self,
        entries: Vec<(Candidate, Option<Uuid>)>,
        mut records: Vec<Safeguard>,
        mut event: Option<Event>,
    ) -> Result<Vec<Logged>, LogError> {
        let mut journaled = Vec::new();
        for (candidate, amended) in &entries {
            if amended.is_some()
                || is_event(candidate)
                || candidate.effects.iter().any(is_safeguarded)
            {
                // Boxed, so that the many other statements have a small future.
                let own = Box::pin(self.journal_records(candidate, *amended)).await;
                let own = own.map_err(not_journaled)?;
                journaled.extend((!own.is_empty()).then_some(Digest(candidate.leaf_hash)));
                records.extend(own);
            }
        }
        let attempt = self.begin_attempt(&records).await?;
        drop(records);
        let mut events = Vec::new();
        for (at, (candidate, _)) in entries.iter().enumerate() {
            let given = event.take_if(|_| at + 1 == entries.len());
            let own = Event::of_effects(&candidate.effects).into_iter().chain(given);
            events.extend(own.map(|event| (at, candidate.issued_at, candidate.leaf_hash, event)));
        }
        let is_lifting =
            entries.iter().any(|(candidate, _)| candidate.effects.iter().any(lifts_a_restriction));
        let is_journaled = |it: &Candidate| journaled.is_empty() || journaled[0].0 == it.leaf_hash;
        let first = entries.iter().map(|(candidate, _)| candidate).find(|it| is_journaled(it));
        let first = first.map(|candidate| (candidate.issued_at, candidate.leaf_hash));
        let candidates = entries.into_iter().map(|(candidate, _)| candidate).collect();
        let logged = self.log.append_all(candidates).await;
        for (at, issued_at, leaf, event) in events {
            let index = match &logged {
                Ok(all) => all.get(at).filter(|it| it.appended).map(|it| it.index),
                // An outage can fail the call after the entry is committed.
                Err(_) => self.ledger.find_statement(issued_at, leaf).await.ok().flatten(),
            };
            if index.is_some() {
                self.report(event, index);
            }
        }
        match (&logged, first.filter(|_| attempt.is_some())) {
            (Err(LogError::Stale(_)), _) => {
                let refused = |leaf| Safeguard::Refused(record::Refused { leaf });
                self.journal_refusals(&Vec::from_iter(journaled.into_iter().map(refused)));
            }
            (Err(error), Some((issued_at, leaf))) => {
                let is_refused = match self.ledger.find_statement(issued_at, leaf).await {
                    Ok(Some(_)) => false,
                    Ok(None) if !matches!(error, LogError::Stopped(_)) => true,
                    // The entry may have been committed. In doubt, a restore keeps the restriction.
                    _ => is_lifting,
                };
                self.cancel(attempt.filter(|_| is_refused));
            }
            _ => {}
        }
        logged
    }

    async fn journal_records(
        &self,
        candidate: &Candidate,
        amended: Option<Uuid>,
    ) -> Result<Vec<Safeguard>, ServiceError> {
        // Anyone who has a logged statement can send it again.
        if self.ledger.find_statement(candidate.issued_at, candidate.leaf_hash).await?.is_some() {
            return Ok(Vec::new());
        }
        Ok(if is_event(candidate) || candidate.effects.iter().any(is_restated) {
            let withdrawn = candidate.effects.iter().find_map(|effect| match effect {
                Effect::Withdraw { submission, purposes: None } => {
                    Some(Safeguard::Withdrawn(record::Withdrawn {
                        leaf: Digest(candidate.leaf_hash),
                        submission: SubmissionId(*submission),
                    }))
                }
                _ => None,
            });
            std::iter::once(self.statement_record(candidate).await?).chain(withdrawn).collect()
        } else if let Some(submission) = amended.or(self.no_longer_accepted(candidate).await?) {
            vec![quarantine(candidate, submission, &[submission])]
        } else {
            self.quarantine_records(candidate).await?
        })
    }

    /// The accepted submission that this review sends back, if it does.
    async fn no_longer_accepted(
        &self,
        candidate: &Candidate,
    ) -> Result<Option<Uuid>, ServiceError> {
        for effect in &candidate.effects {
            if let Effect::Reviewed { submission, accepted: false, .. } = *effect
                && let Some(record) = self.ledger.submission(submission).await?
                && record.current_review().is_some_and(|review| review.accepted)
            {
                return Ok(Some(submission));
            }
        }
        Ok(None)
    }

    async fn statement_record(&self, candidate: &Candidate) -> Result<Safeguard, ServiceError> {
        let has_own_key = |it: &Effect| {
            matches!(it, Effect::PlaceHold { .. } | Effect::ReleaseHold(_) | Effect::Consumer(_))
        };
        let digest = candidate.payload_digest;
        let (payload, under) = match &candidate.payload {
            StoredPayload::Public(bytes) => (bytes.clone(), None),
            // The key of a hold or a download may be newer than the backup. This one is made at the first start.
            StoredPayload::Sealed { under: Some(hold), body }
                if candidate.effects.iter().any(has_own_key) =>
            {
                let plain =
                    open_payload(&self.vault.existing_key(*hold).await?, *hold, &digest, body)?;
                let key = self.vault.submission_key(REFUSED_FILES).await?;
                (
                    self.vault.seal_payload(&key, REFUSED_FILES, &digest, &plain)?,
                    Some(REFUSED_FILES),
                )
            }
            // A withdrawal is under its submission's key, so an erasure reaches this copy too.
            StoredPayload::Sealed { under, body } => (body.clone(), *under),
        };
        Ok(Safeguard::Statement(record::Statement {
            leaf: Digest(candidate.leaf_hash),
            entry: STANDARD.encode(&candidate.entry),
            payload: STANDARD.encode(payload),
            under: under.map(SubmissionId),
        }))
    }

    async fn quarantine_records(
        &self,
        candidate: &Candidate,
    ) -> Result<Vec<Safeguard>, ServiceError> {
        let change = candidate.effects.iter().find_map(|effect| match effect {
            Effect::OpenCase { case, concerned, lock, .. } => Some((*case, concerned, Some(*lock))),
            Effect::MoveCase { case, concerned, lock, .. } => Some((*case, concerned, *lock)),
            _ => None,
        });
        let Some((case, new_list, lock)) = change else { return Ok(Vec::new()) };
        let record = |submissions: &[Uuid]| quarantine(candidate, case, submissions);
        let is_locked = match lock {
            Some(false) => return Ok(vec![record(&[])]),
            Some(true) => true,
            None => self.is_quarantining(case).await?,
        };
        let listed = match new_list {
            _ if !is_locked => Vec::new(),
            Some((_, list)) => list.iter().map(|it| it.submission).collect(),
            None => self.listed_in(case).await?,
        };
        Ok(listed.chunks(SUBMISSIONS_MAX as usize).map(record).collect())
    }

    /// A case locks all of its list or none of it.
    async fn is_quarantining(&self, case: Uuid) -> Result<bool, ServiceError> {
        let Some(first) = self.ledger.legal().concerned(case, None, 1).await?.pop() else {
            return Ok(false);
        };
        Ok(self
            .ledger
            .submission(first.submission)
            .await?
            .is_some_and(|it| it.lifecycle().is_quarantined()))
    }

    async fn listed_in(&self, case: Uuid) -> Result<Vec<Uuid>, ServiceError> {
        let mut listed: Vec<Uuid> = Vec::new();
        loop {
            let after = listed.last().copied();
            let page = self.ledger.legal().concerned(case, after, SUBMISSIONS_MAX).await?;
            if page.is_empty() {
                return Ok(listed);
            }
            listed.extend(page.iter().map(|it| it.submission));
        }
    }

    /// Records from which head on the journal is complete. Without such a mark, a restore suspends all work.
    pub(crate) async fn mark_journal(&self) {
        let head = self.log.head();
        let marked = async {
            let first = Digest(self.entry(LeafIndex(0)).await?.leaf_hash);
            let mut key_changes = self.log.lineage().successions().to_vec();
            key_changes.retain(|it| it.new_keys().is_some());
            let mark = Safeguard::Started(record::Started {
                first,
                size: head.size.0,
                root: Digest(head.root),
                key_changes,
            });
            Safeguard::append_to(self.log.journal(), &[mark])?;
            if !self.log.journal().keeps_safeguards()? {
                tracing::warn!(
                    "this journal keeps no withdrawals, holds or revocations, so a restore that loses entries will suspend \
                     all work; implement `Journal::append_safeguards` and `Journal::safeguards`"
                );
            }
            Ok::<(), ServiceError>(())
        };
        if let Err(error) = marked.await {
            tracing::error!(%error, "the journal of withdrawals, holds and revocations cannot be written");
        }
    }
}
