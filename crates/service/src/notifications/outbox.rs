//! Messages to people: written as letters of the policies in force, sealed, and sent afterwards.
//!
//! A message is sent at least once: if the service ends after a server took it and before that is
//! noted, it goes again under the same Message-ID, by which mail programs know it.

use std::sync::atomic::Ordering;

use attestry_connectors::mail::{Courier, Delivery, Outgoing};
use attestry_platform::entropy::random_uuid;
use attestry_policy::letters::{Blank, Occasion};
use attestry_proof::hash::Hash;
use attestry_store::{
    ledger::Effect,
    notifications::outbox::{
        Attempt, Channel, MessageRecord, NewMessage, OutboxChange, SealedMessage,
    },
};
use attestry_vault::{SubmissionKey, open_payload};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{
    NotificationsService,
    instruction::{Instruction, PAUSED},
};
use crate::{ServiceError, boxed, identity::profile::PersonProfile};

/// Stands for the service's URL in a queued e-mail. Jobs can queue e-mail before the URL is known.
pub(super) const SITE: &str = "\u{1}site\u{1}";

/// Messages of one round.
const PAGE: u32 = 20;

/// Seconds from the first attempt to the second; each wait after that is twice as long.
const FIRST_WAIT_S: i64 = 60;
/// Longest wait between attempts: within what RFC 5321 §4.5.4.1 calls usual.
const LONGEST_WAIT_S: i64 = 3_600;
/// Time after which a message is given up (RFC 5321 §4.5.4.1: at least 4 to 5 days).
pub const GIVE_UP_AFTER_S: i64 = 5 * 24 * 3_600;

/// First byte of a message that is sealed under its recipient's key; the person's ID follows. No envelope begins with it.
const TO_PERSON: u8 = 0x81;

/// What is sealed of a message.
#[derive(Debug, Serialize, Deserialize)]
struct Written {
    to: String,
    name: Option<String>,
    subject: String,
    body: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    instruction: Option<Instruction>,
}

/// Somebody to write to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Addressee {
    /// Their address.
    pub address: String,
    /// Their name, as they wrote it.
    pub name: Option<String>,
}

/// An addressee, the person that they are if they can be erased, and what they are told to do with their copies.
pub(crate) struct Recipient {
    to: Addressee,
    person: Option<Uuid>,
    instruction: Option<Instruction>,
}

impl Recipient {
    /// A member. The message is sealed under their key, so that no old copy of it outlives their erasure.
    pub(crate) fn person(person: Uuid, profile: PersonProfile) -> Self {
        let to = Addressee { address: profile.email, name: Some(profile.name) };
        Self { to, person: Some(person), instruction: None }
    }

    pub(crate) fn instructed(self, instruction: Option<Instruction>) -> Self {
        Self { instruction, ..self }
    }

    /// Someone whose address is part of a case.
    pub(crate) const fn outsider(to: Addressee) -> Self {
        Self { to, person: None, instruction: None }
    }
}

/// How a round ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Round {
    /// What was due was tried.
    Done,
    /// There was no server to talk to.
    NoServer,
}

impl NotificationsService {
    /// The letter for an occasion, as what commits with the step that causes it; `None` if the
    /// policies in force write none.
    pub(crate) async fn letter(
        &self,
        about: Uuid,
        occasion: Occasion,
        to: Recipient,
        value: impl Fn(Blank) -> String,
    ) -> Result<Option<Effect>, ServiceError> {
        let message = self.message(about, occasion, to, value).await?;
        Ok(message.map(|message| Effect::Outbox(OutboxChange::Queue(Box::new(message)))))
    }

    /// The same as a message that is not queued yet.
    pub(crate) async fn message(
        &self,
        about: Uuid,
        occasion: Occasion,
        to: Recipient,
        value: impl Fn(Blank) -> String,
    ) -> Result<Option<NewMessage>, ServiceError> {
        let policies = self.kernel.policies();
        let letter = policies.letters().and_then(|letters| letters.get(occasion));
        let Some(letter) = letter else { return Ok(None) };
        self.message_of(about, occasion.as_str(), to, letter.fill(value)).await.map(Some)
    }

    /// A message with this subject and body.
    pub(crate) async fn message_of(
        &self,
        about: Uuid,
        occasion: &str,
        to: Recipient,
        text: (String, String),
    ) -> Result<NewMessage, ServiceError> {
        self.message_with(random_uuid(&*self.kernel.entropy), about, occasion, to, text).await
    }

    /// The same with this ID. The outbox takes each ID once.
    pub(super) async fn message_with(
        &self,
        id: Uuid,
        about: Uuid,
        occasion: &str,
        to: Recipient,
        (subject, body): (String, String),
    ) -> Result<NewMessage, ServiceError> {
        let Recipient { to, person, instruction } = to;
        let written = Written { to: to.address, name: to.name, subject, body, instruction };
        let under = person.unwrap_or(about);
        let mut sealed = self.seal_beside(under, &message_digest(id), &written).await?;
        if let Some(person) = person {
            sealed = [&[TO_PERSON][..], &person.as_bytes()[..], &sealed[..]].concat();
        }
        let (occasion, at) = (occasion.to_owned(), self.kernel.now());
        Ok(NewMessage { id, about, occasion, channel: Channel::Mail, sealed, at })
    }

    /// Seals what stands beside a case or hold under its key.
    pub(crate) async fn seal_beside(
        &self,
        about: Uuid,
        bound: &Hash,
        what: &impl Serialize,
    ) -> Result<Vec<u8>, ServiceError> {
        let bytes = serde_json::to_vec(what).map_err(|error| unreadable(&error))?;
        let key = self.kernel.vault.submission_key(about).await?;
        Ok(self.kernel.vault.seal_payload(&key, about, bound, &bytes)?)
    }

    /// Tries the messages whose time has come. One that cannot be sent keeps no other from it.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn send_due(&self, mut courier: Option<&mut Courier>) -> Result<Round, ServiceError> {
        register_counters(Channel::Mail);
        let due = self.kernel.ledger.outbox().due(Channel::Mail, self.kernel.now(), PAGE).await?;
        let mut round = Round::Done;
        for (record, sealed) in due {
            let now = self.kernel.now();
            let attempt = if self.is_too_old(&record, now) {
                let last = record.problem.as_deref().unwrap_or("no mail server is configured");
                Attempt::Failed { problem: format!("gave up: {last}") }
            } else {
                let Some(courier) = courier.as_deref_mut() else { continue };
                let delivery = match self.outgoing(&record, &sealed).await {
                    Ok((mut outgoing, instruction)) => {
                        let Some(outdated) =
                            Box::pin(self.outdated_part(instruction.as_ref())).await?
                        else {
                            let paused = attempt_of(&record, now, Delivery::Later(PAUSED.into()));
                            self.kernel.ledger.outbox().tried(record.id, now, &paused).await?;
                            continue;
                        };
                        outgoing.body = outdated.remove_from_mail(&outgoing.body);
                        self.kernel.replicated().await?;
                        courier.deliver(&outgoing).await
                    }
                    Err(error) if error.is_transient() => return Err(error),
                    Err(error) => {
                        tracing::warn!(id = %record.id, %error, "a message cannot be decrypted");
                        Delivery::Never("it cannot be decrypted".into())
                    }
                };
                if matches!(delivery, Delivery::NoServer(_)) {
                    round = Round::NoServer;
                }
                self.is_unreachable.store(round == Round::NoServer, Ordering::Relaxed);
                attempt_of(&record, now, delivery)
            };
            noted(&record, &attempt);
            self.kernel.ledger.outbox().tried(record.id, now, &attempt).await?;
            if round == Round::NoServer {
                break;
            }
        }
        if let Some(courier) = courier {
            courier.close().await;
        }
        Ok(round)
    }

    /// Whether it is time to give a message up.
    pub(super) fn is_too_old(&self, record: &MessageRecord, now: i64) -> bool {
        now >= record.queued_at.saturating_add(GIVE_UP_AFTER_S) && !self.kernel.clock.has_jumped()
    }

    /// Whether e-mail is waiting that could be sent now.
    pub(crate) async fn has_mail_due(&self) -> Result<bool, ServiceError> {
        let due = self.kernel.ledger.outbox().due(Channel::Mail, self.kernel.now(), 1).await?;
        Ok(!due.is_empty())
    }

    /// E-mails to a person's address that are not sent yet.
    pub(crate) async fn unsent_to(&self, person: Uuid) -> Result<Vec<MessageRecord>, ServiceError> {
        let due = self.kernel.ledger.outbox().due(Channel::Mail, i64::MAX, u32::MAX).await?;
        self.addressed_to(person, due).await
    }

    /// E-mails to a person's address that were given up and are still kept.
    pub(crate) async fn failed_to(&self, person: Uuid) -> Result<Vec<MessageRecord>, ServiceError> {
        self.addressed_to(person, self.kernel.ledger.outbox().failed_mail().await?).await
    }

    async fn addressed_to(
        &self,
        person: Uuid,
        messages: Vec<SealedMessage>,
    ) -> Result<Vec<MessageRecord>, ServiceError> {
        let Some(profile) = self.identity.profile(person).await? else { return Ok(Vec::new()) };
        let (address, mut unsent) = (profile.email.trim().to_lowercase(), Vec::new());
        for (record, sealed) in messages {
            // One that cannot be opened tells no address.
            let outgoing = self.outgoing(&record, &sealed).await;
            if outgoing.is_ok_and(|(it, _)| it.to.trim().to_lowercase() == address) {
                unsent.push(record);
            }
        }
        Ok(unsent)
    }

    async fn outgoing(
        &self,
        record: &MessageRecord,
        sealed: &[u8],
    ) -> Result<(Outgoing, Option<Instruction>), ServiceError> {
        let to_person = sealed.strip_prefix(&[TO_PERSON]).and_then(<[u8]>::split_first_chunk::<16>);
        let (under, sealed) = match to_person {
            Some((person, sealed)) => (Uuid::from_bytes(*person), sealed),
            None => (record.about, sealed),
        };
        let key = self.kernel.vault.existing_key(under).await?;
        let written = open_beside(&key, under, &message_digest(record.id), sealed)?;
        let Written { to, name, subject, body, instruction } = written;
        let site = self.public_url.get().unwrap_or_default();
        let (subject, body) = (subject.replace(SITE, &site), body.replace(SITE, &site));
        Ok((Outgoing { id: record.id, at: record.queued_at, to, name, subject, body }, instruction))
    }
}

/// Opens what [`Self::seal_beside`] sealed.
pub(crate) fn open_beside<T: for<'de> Deserialize<'de>>(
    key: &SubmissionKey,
    about: Uuid,
    bound: &Hash,
    sealed: &[u8],
) -> Result<T, ServiceError> {
    let bytes = open_payload(key, about, bound, sealed)?;
    serde_json::from_slice(&bytes).map_err(|error| unreadable(&error))
}

fn unreadable(error: &serde_json::Error) -> ServiceError {
    ServiceError::Malformed { what: "message", reason: error.to_string() }
}

fn message_digest(id: Uuid) -> Hash {
    Hash::of_parts(&[b"attestry/outbox/v1", id.as_bytes()])
}

fn attempt_of(record: &MessageRecord, now: i64, delivery: Delivery) -> Attempt {
    match delivery {
        Delivery::Taken => Attempt::Sent,
        Delivery::Never(problem) => Attempt::Failed { problem },
        Delivery::Later(problem) | Delivery::NoServer(problem) => {
            Attempt::Again { next_try: now.saturating_add(wait(record.attempts)), problem }
        }
    }
}

/// Seconds until the next attempt, after so many before this one.
pub(crate) fn wait(attempts: u32) -> i64 {
    // Six doublings are past the longest wait.
    (FIRST_WAIT_S << attempts.min(6)).min(LONGEST_WAIT_S)
}

fn counter(channel: Channel, outcome: &'static str) -> metrics::Counter {
    metrics::counter!("attestry_messages_total", "channel" => channel.as_str(), "outcome" => outcome)
}

/// Exports the counters at zero, so that an alert sees the first failure as an increase.
pub(crate) fn register_counters(channel: Channel) {
    for outcome in ["sent", "deferred", "failed"] {
        counter(channel, outcome).increment(0);
    }
}

/// Logs and counts an attempt.
pub(crate) fn noted(record: &MessageRecord, attempt: &Attempt) {
    let (id, occasion) = (record.id, record.occasion.as_str());
    let outcome = match attempt {
        Attempt::Sent => {
            tracing::info!(%id, occasion, "message sent");
            "sent"
        }
        Attempt::Again { problem, .. } => {
            tracing::warn!(%id, occasion, problem, "message not sent; will retry");
            "deferred"
        }
        Attempt::Failed { problem } => {
            tracing::error!(%id, occasion, problem, "message not sent; giving up");
            "failed"
        }
    };
    counter(record.channel, outcome).increment(1);
}

/// Occasions of messages to the staff, as the outbox names them.
pub(crate) const ALERTS: [&str; 2] = [TO_OFFICER, TO_ADMINISTRATOR];

pub(crate) const TO_OFFICER: &str = "notice-to-handle";

pub(crate) const TO_ADMINISTRATOR: &str = "notice-unhandled";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_grow_to_an_hour() {
        let waits: Vec<i64> = (0..9).map(wait).collect();
        assert_eq!(waits, [60, 120, 240, 480, 960, 1_920, 3_600, 3_600, 3_600]);
        assert_eq!(wait(u32::MAX), 3_600);
    }
}
