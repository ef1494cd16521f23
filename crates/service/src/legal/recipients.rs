//! Recipients: whoever took a release along is told what a case takes down in it, until they confirm
//! that no copy is left, or an officer has somebody else deal with them.

use attestry_policy::letters::Occasion;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        access::{AccessAct, AccessObject},
        case::MovedBecause,
        fields::Date,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::KeyRecord,
    legal::recipients::{RecipientRecord, RecipientState},
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::LegalService;
use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
    kernel::setback,
    notifications::outbox::open_beside,
};

/// Recipients written to in one round, and entries read at once.
const PAGE: u32 = 100;
/// Most recipients of a case, or requests to one of them, in an answer.
pub const RECIPIENTS_MAX: u32 = 1_000;
/// Most submissions of one release that are named to a recipient; the log names them all.
pub const NAMED_MAX: u32 = 1_000;

/// Most characters of a reason.
const REASON_CHARS_MAX: usize = 4_000;
/// Most characters of whom an officer wrote to.
const NAME_CHARS_MAX: usize = 200;
/// Most that officers note about one recipient of a case.
const NOTED_MAX: usize = 50;
/// Why recipients are left to the officers once their time is over.
pub(crate) const LATE: &str = "they did not confirm in time";

/// Somebody with a copy, for the officers of the case.
#[derive(Clone, Debug)]
pub struct RecipientTold {
    /// How far they are.
    pub record: RecipientRecord,
    /// What remains there, in their words.
    pub remains: Vec<String>,
    /// What officers did about it, the newest first.
    pub escalations: Vec<Escalation>,
}

impl RecipientTold {
    /// Whether their time was over before they confirmed, and no officer has done anything since.
    #[must_use]
    pub fn is_late(&self) -> bool {
        self.record.problem.as_deref() == Some(LATE)
    }
}

/// That somebody else deals with a recipient.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Escalation {
    /// Key of the officer.
    pub officer: String,
    /// Why, and what was done.
    pub reason: String,
    /// Whom the officer wrote to, if they say so.
    #[serde(default)]
    pub wrote_to: Option<String>,
    /// On which day.
    #[serde(default)]
    pub wrote_on: Option<Date>,
    /// What was noted before, the newest first.
    #[serde(default)]
    earlier: Vec<Escalation>,
}

/// What an officer did about a recipient who does not confirm.
#[derive(Clone, Copy, Debug, Default)]
pub struct SeenTo<'a> {
    /// What was done, and why.
    pub reason: &'a str,
    /// Whom they wrote to.
    pub wrote_to: Option<&'a str>,
    /// On which day.
    pub wrote_on: Option<Date>,
}

/// What a recipient is asked to remove from a release.
#[derive(Clone, Debug)]
pub struct Removal {
    /// By which case, from which release, and how far they are.
    pub record: RecipientRecord,
    /// Submissions, the first of them.
    pub submissions: Vec<Uuid>,
}

impl LegalService {
    /// Who has copies of what a case takes down, for its officers.
    pub(super) async fn recipients_told(
        &self,
        case: Uuid,
    ) -> Result<Vec<RecipientTold>, ServiceError> {
        let records = self.kernel.ledger.recipients().of_case(case, RECIPIENTS_MAX).await?;
        let mut told = Vec::with_capacity(records.len());
        for record in records {
            let escalations = self.escalations_in(&record).await?;
            let remains = self.remains_told(&record).await?;
            told.push(RecipientTold { record, remains, escalations });
        }
        Ok(told)
    }

    /// What officers did about a recipient, the newest first.
    async fn escalations_in(
        &self,
        record: &RecipientRecord,
    ) -> Result<Vec<Escalation>, ServiceError> {
        let Some(sealed) = &record.escalation else { return Ok(Vec::new()) };
        let key = self.kernel.vault.existing_key(record.case).await?;
        let bound = escalation_bound(record.recipient);
        let mut newest: Escalation = open_beside(&key, record.case, &bound, sealed)?;
        let earlier = std::mem::take(&mut newest.earlier);
        Ok(std::iter::once(newest).chain(earlier).collect())
    }

    /// What a recipient says to be left of what they had to remove.
    async fn remains_told(&self, record: &RecipientRecord) -> Result<Vec<String>, ServiceError> {
        let Some(index) = record.remains else { return Ok(Vec::new()) };
        let Some((bytes, sealed)) = self.kernel.payload_of(record.release.id, index).await? else {
            return Ok(Vec::new());
        };
        let Payload::PurgeConfirmed(said) = Payload::parse(&bytes, sealed)? else {
            return Ok(Vec::new());
        };
        let told = said.body().remaining().map(|(place, remains)| format!("{place}: {remains}"));
        Ok(told.collect())
    }

    /// Why a case can be closed without an officer; `None` while somebody has not confirmed.
    pub(super) async fn closes_because(
        &self,
        case: Uuid,
    ) -> Result<Option<MovedBecause>, ServiceError> {
        let states = self.kernel.ledger.recipients().count_in(case).await?;
        Ok(match states[..] {
            [] => Some(MovedBecause::NoRecipients),
            [(RecipientState::PurgeConfirmed, _)] => Some(MovedBecause::RecipientsConfirmed),
            _ => None,
        })
    }

    /// Whether everybody who has a copy confirmed, or somebody else deals with them.
    pub(super) async fn recipients_settled(&self, case: Uuid) -> Result<bool, ServiceError> {
        let states = self.kernel.ledger.recipients().count_in(case).await?;
        Ok(states.iter().all(|(state, _)| state.is_settled()))
    }

    /// Notes that somebody else deals with a recipient, in an officer's words, beside what was noted before.
    ///
    /// # Errors
    /// As [`crate::Service::case`]; [`ServiceError::NotFound`] if the case asks nothing of them, and
    /// [`ServiceError::CaseStep`] for somebody who has a part in it.
    #[boxed]
    pub async fn escalate_recipient<'a>(
        &'a self,
        caller: &KeyRecord,
        (case, recipient): (Uuid, Thumbprint),
        seen_to: &SeenTo<'a>,
    ) -> Result<Vec<RecipientTold>, ServiceError> {
        let record = self.case_for(caller, case).await?;
        let malformed = |reason: String| ServiceError::Malformed { what: "reason", reason };
        let reason = seen_to.reason.trim();
        if reason.is_empty() || reason.chars().count() > REASON_CHARS_MAX {
            let most = REASON_CHARS_MAX;
            return Err(malformed(format!("describe what was done, in at most {most} characters")));
        }
        if seen_to.wrote_to.is_some_and(|name| name.chars().count() > NAME_CHARS_MAX) {
            let most = NAME_CHARS_MAX;
            return Err(malformed(format!(
                "the name of the contact can have at most {most} characters"
            )));
        }
        let officer = caller.key.thumbprint();
        let concerned = self.concerned_by(case).await?;
        if officer == recipient || self.is_party(caller, &concerned).await? {
            let reason = "whoever has a part in it takes no step in it".to_owned();
            return Err(ServiceError::CaseStep { case, state: record.state, reason });
        }
        let of = (case, recipient);
        // Nobody notes anything else meanwhile.
        let _alone = self.escalating.lock().await;
        let escalate = async {
            let mut earlier = Vec::new();
            for asked in self.kernel.ledger.recipients().asked_in(of).await? {
                let noted = self.escalations_in(&asked).await?;
                // What was noted while they had confirmed for one release is missing there.
                if noted.len() > earlier.len() {
                    earlier = noted;
                }
            }
            if earlier.len() >= NOTED_MAX {
                return Err(malformed(format!(
                    "the limit of {NOTED_MAX} notes for one recipient has been reached"
                )));
            }
            let said = Escalation {
                officer: officer.to_string(),
                reason: reason.to_owned(),
                wrote_to: seen_to.wrote_to.map(str::to_owned),
                wrote_on: seen_to.wrote_on,
                earlier,
            };
            let sealed =
                self.notifications.seal_beside(case, &escalation_bound(recipient), &said).await?;
            if !self.kernel.ledger.recipients().escalate(of, self.kernel.now(), &sealed).await? {
                return Err(nothing_asked(of));
            }
            Ok(())
        };
        self.kernel.exclusive("escalation", escalate).await?;
        let mut told = self.recipients_told(case).await?;
        told.retain(|it| it.record.recipient == recipient);
        Ok(told)
    }

    /// What the caller is asked to remove from releases that they took along.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn removals(&self, caller: &KeyRecord) -> Result<Vec<Removal>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::AnswerRemoval, Thing::Key(caller))?;
        let key = caller.key.thumbprint();
        self.removals_of(self.kernel.ledger.recipients().asked_of(key, RECIPIENTS_MAX).await?).await
    }

    /// Notes that the caller read what a case asks them to remove.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] if it asks nothing of them, or a failing
    /// store.
    #[boxed]
    pub async fn acknowledge_removal(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<Removal>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::AnswerRemoval, Thing::Key(caller))?;
        let of = (case, caller.key.thumbprint());
        // Again, or after they confirmed, it changes nothing.
        self.kernel.ledger.recipients().acknowledge(of, self.kernel.now()).await?;
        let asked = self.kernel.ledger.recipients().asked_in(of).await?;
        if asked.is_empty() {
            return Err(nothing_asked(of));
        }
        self.removals_of(asked).await
    }

    /// Whether legal holds cover all of a deletion request that the caller was shown.
    #[boxed]
    pub async fn is_deletion_paused(
        &self,
        request: &RecipientRecord,
    ) -> Result<bool, ServiceError> {
        Ok(self.removals_of(vec![request.clone()]).await?.is_empty())
    }

    async fn removals_of(
        &self,
        records: Vec<RecipientRecord>,
    ) -> Result<Vec<Removal>, ServiceError> {
        let mut removals = Vec::with_capacity(records.len());
        for record in records {
            let mut submissions =
                self.kernel.ledger.overview().requested(&record, NAMED_MAX).await?;
            // Nobody is asked to delete what is under a legal hold, until it is released.
            let (destroyer, open) = (
                self.kernel.destroyer(),
                submissions.iter().filter(|_| record.confirmed.is_none()),
            );
            let are_held = attestry_store::sets::try_in_sets(Vec::from_iter(
                open.map(|id| destroyer.is_held(*id)),
            ))
            .await?;
            let held =
                submissions.iter().zip(are_held).filter_map(|(id, is_held)| is_held.then_some(*id));
            let held = std::collections::HashSet::<Uuid>::from_iter(held);
            submissions.retain(|id| !held.contains(id));
            if held.is_empty() || !submissions.is_empty() {
                removals.push(Removal { record, submissions });
            }
        }
        Ok(removals)
    }

    /// Writes to recipients who were not told yet; the service calls this every second.
    ///
    /// # Errors
    /// A failing store. What cannot be written to one keeps no other waiting.
    pub(super) async fn write_to_recipients(&self) -> Result<(), ServiceError> {
        let mut after = None;
        loop {
            let due = self.kernel.ledger.recipients().unwritten(after, PAGE).await?;
            let Some(last) = due.last() else { return Ok(()) };
            after = Some(*last);
            for (case, recipient) in due {
                if let Err(error) = self.write_to(case, recipient).await {
                    setback::note(
                        format_args!("{recipient} could not be notified of case {case}"),
                        &error,
                    );
                }
            }
        }
    }

    async fn write_to(&self, case: Uuid, recipient: Thumbprint) -> Result<(), ServiceError> {
        let asked = self.kernel.ledger.recipients().asked_in((case, recipient)).await?;
        let removals = self.removals_of(asked).await?;
        if removals.is_empty() {
            return Ok(());
        }
        let copies: Vec<_> =
            removals.iter().map(|it| (&it.record.release, &it.submissions[..])).collect();
        let notices = self
            .notifications
            .notices((case, Occasion::RecipientAsked), recipient, &copies)
            .await?;
        let written = match notices.is_empty() {
            true => Err("no e-mail address or webhook is on record"),
            false => Ok(&notices[..]),
        };
        Ok(self
            .kernel
            .ledger
            .recipients()
            .note_written((case, recipient), self.kernel.now(), written)
            .await?)
    }

    /// Records who took releases along before that was done with each download.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn record_downloads(&self) -> Result<(), ServiceError> {
        while let Some(release) = self.kernel.ledger.recipients().downloads_due().await? {
            let (mut downloads, mut from) = (Vec::new(), LeafIndex(0));
            loop {
                let about = Subject::Submission(release);
                let page = self.kernel.ledger.entries_about(about, from, PAGE).await?;
                let Some(last) = page.last() else { break };
                from = LeafIndex(last.index.0 + 1);
                for entry in &page {
                    match self.download_at(release, entry.index).await {
                        Ok(Some(by)) => downloads.push((by, entry.index)),
                        Ok(None) => {}
                        Err(error) if error.is_transient() => return Err(error),
                        // `fsck` names it; nobody else need wait for it.
                        Err(error) => {
                            tracing::error!(%release, index = %entry.index, %error, "unreadable");
                        }
                    }
                }
            }
            self.kernel
                .ledger
                .recipients()
                .note_downloads(release, self.kernel.now(), &downloads)
                .await?;
        }
        Ok(())
    }

    /// Who took a release along by the entry at a position; `None` if it says another thing.
    async fn download_at(
        &self,
        release: Uuid,
        index: LeafIndex,
    ) -> Result<Option<Thumbprint>, ServiceError> {
        let Some((bytes, sealed)) = self.kernel.payload_of(release, index).await? else {
            return Ok(None);
        };
        let Payload::Access(said) = Payload::parse(&bytes, sealed)? else { return Ok(None) };
        let said = said.body();
        match (said.act, said.object) {
            (AccessAct::Download, AccessObject::Release(_)) => {
                Ok(Some(self.identity.latest_key(said.by.0).await?.key.thumbprint()))
            }
            _ => Ok(None),
        }
    }
}

fn nothing_asked((case, recipient): (Uuid, Thumbprint)) -> ServiceError {
    ServiceError::NotFound {
        what: "open deletion request",
        id: format!("to {recipient} in case {case}"),
    }
}

fn escalation_bound(recipient: Thumbprint) -> Hash {
    Hash::of_parts(&[b"attestry/escalation/v1", recipient.0.as_bytes()])
}
