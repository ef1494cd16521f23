//! Whether the notice of a legal hold has reached a custodian.

use std::collections::HashMap;

use attestry_policy::letters::Occasion;
use attestry_proof::{key::Thumbprint, size::LeafIndex};
use attestry_store::{
    legal::custodians::CustodianRecord,
    notifications::outbox::{MessageRecord, MessageState},
};
use uuid::Uuid;

/// The status of a custodian's hold notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reached {
    /// No notice was sent, because the custodian has no known address.
    NoAddress,
    /// No notice was sent, because the policies have no template for it.
    NoLetter,
    /// The notice is queued.
    Waiting,
    /// Every delivery failed.
    NotDelivered,
    /// A mail server accepted the notice.
    Told,
    /// The reminders ended without an acknowledgment.
    Unanswered,
    /// The custodian acknowledged the hold.
    Acknowledged,
}

impl Reached {
    /// The value in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NoAddress => "no-address",
            Self::NoLetter => "no-letter",
            Self::Waiting => "waiting",
            Self::NotDelivered => "not-delivered",
            Self::Told => "told",
            Self::Unanswered => "unanswered",
            Self::Acknowledged => "acknowledged",
        }
    }
}

/// A custodian of a hold, with the status of their notice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CustodianTold {
    /// Their key.
    pub key: Thumbprint,
    /// The status of their notice.
    pub reached: Reached,
    /// When a mail server accepted the first notice, in Unix seconds.
    pub told_at: Option<i64>,
    /// How many reminders were sent.
    pub reminded: u32,
    /// When the next reminder is due, in Unix seconds.
    pub next_reminder: Option<i64>,
    /// When the reminders ended without an acknowledgment, in Unix seconds.
    pub unanswered_at: Option<i64>,
    /// The position of their acknowledgment, and its time in Unix seconds.
    pub acknowledged: Option<(LeafIndex, i64)>,
}

impl CustodianTold {
    pub(super) fn of(record: &CustodianRecord, messages: &HashMap<Uuid, MessageRecord>) -> Self {
        let letters: Vec<&MessageRecord> =
            record.letters.iter().filter_map(|id| messages.get(id)).collect();
        let in_state = |state| letters.iter().filter(move |letter| letter.state == state);
        let told_at = in_state(MessageState::Sent).filter_map(|letter| letter.settled_at).min();
        let reminder = Occasion::HoldReminder.as_str();
        let reminded = in_state(MessageState::Sent).filter(|it| it.occasion == reminder).count();
        let reached = match told_at {
            _ if record.acknowledged.is_some() => Reached::Acknowledged,
            Some(_) if record.unanswered_at.is_some() => Reached::Unanswered,
            Some(_) => Reached::Told,
            None if in_state(MessageState::Due).next().is_some() => Reached::Waiting,
            None if !letters.is_empty() => Reached::NotDelivered,
            None if record.address_known => Reached::NoLetter,
            None => Reached::NoAddress,
        };
        Self {
            key: record.holder,
            reached,
            told_at,
            reminded: u32::try_from(reminded).unwrap_or(u32::MAX),
            next_reminder: record.next_reminder,
            unanswered_at: record.unanswered_at,
            acknowledged: record.acknowledged,
        }
    }
}
