//! The outbox port: messages to people, written in the transaction of the step that causes them, and
//! what became of each.
//!
//! Recipient and text are sealed under the key of the case or hold, and go once they are not needed.

use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::error::StoreError;

/// How long an e-mail that was given up can be sent again.
pub(crate) const FAILED_KEPT_S: i64 = 30 * 24 * 3600;

/// How a message goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Channel {
    /// By a mail server.
    Mail,
    /// By a call to the address that its recipient registered.
    Webhook,
}

impl Channel {
    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Mail => "mail",
            Self::Webhook => "webhook",
        }
    }

    /// Reads the word back.
    #[must_use]
    pub fn parse(word: &str) -> Option<Self> {
        [Self::Mail, Self::Webhook].into_iter().find(|channel| channel.as_str() == word)
    }
}

/// A message to be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewMessage {
    /// Its id, and what its Message-ID is made of: the same message again is known by it.
    pub id: Uuid,
    /// The case or hold.
    pub about: Uuid,
    /// Why it is written, a word of the letters.
    pub occasion: String,
    /// How it goes.
    pub channel: Channel,
    /// Recipient, subject and text, sealed under the key of the case or hold.
    pub sealed: Vec<u8>,
    /// When it was written, Unix seconds.
    pub at: i64,
}

/// What commits with the entry of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OutboxChange {
    /// A message is to be sent.
    Queue(Box<NewMessage>),
    /// The link that whoever sent the notice follows the case by is kept for letters.
    KeepLink {
        /// Which case.
        case: Uuid,
        /// The link, sealed under the case's key.
        sealed: Vec<u8>,
    },
    /// It is not needed any more.
    ForgetLink(Uuid),
}

/// Where a message is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageState {
    /// It is to be sent.
    Due,
    /// A server took it over.
    Sent,
    /// Nothing more is tried.
    Failed,
}

impl MessageState {
    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Due => "due",
            Self::Sent => "sent",
            Self::Failed => "failed",
        }
    }

    /// Reads the word back.
    #[must_use]
    pub fn parse(word: &str) -> Option<Self> {
        [Self::Due, Self::Sent, Self::Failed].into_iter().find(|state| state.as_str() == word)
    }
}

/// A message, without what is sealed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageRecord {
    /// Its id.
    pub id: Uuid,
    /// The case or hold.
    pub about: Uuid,
    /// Why it is written.
    pub occasion: String,
    /// How it goes.
    pub channel: Channel,
    /// Where it is.
    pub state: MessageState,
    /// When it was written, Unix seconds.
    pub queued_at: i64,
    /// How often it was tried.
    pub attempts: u32,
    /// When it is tried next, Unix seconds.
    pub next_try: i64,
    /// What the last attempt met.
    pub problem: Option<String>,
    /// When it was sent or given up, Unix seconds.
    pub settled_at: Option<i64>,
}

/// A message, and what is sealed of it.
pub type SealedMessage = (MessageRecord, Vec<u8>);

/// How an attempt ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// A server took it over.
    Sent,
    /// It is tried again.
    Again {
        /// Not before, Unix seconds.
        next_try: i64,
        /// What was met.
        problem: String,
    },
    /// It is given up.
    Failed {
        /// What was met.
        problem: String,
    },
}

/// What the database must do for messages.
pub trait Outbox: Send + Sync {
    /// Messages of a channel whose time has come, with what is sealed, the longest waiting first, at most
    /// `limit`. Invitations come last, so that thousands of them delay nothing else.
    fn due(
        &self,
        channel: Channel,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SealedMessage>, StoreError>>;

    /// Queues messages that no log entry causes, a few hundred at most. One whose ID was ever queued is skipped.
    fn queue<'a>(&'a self, _messages: &'a [NewMessage]) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async { Ok(()) })
    }

    /// Notes how an attempt ended at `at`. What is sealed goes with a message that is not tried again, but
    /// may be kept for [`Outbox::resend`].
    fn tried<'a>(
        &'a self,
        id: Uuid,
        at: i64,
        attempt: &'a Attempt,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Messages about a case or hold, oldest first, at most `limit`.
    fn about(
        &self,
        about: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<MessageRecord>, StoreError>>;

    /// The messages about a case or hold that have one of these occasions, oldest first.
    #[doc(hidden)]
    fn about_on<'a>(
        &'a self,
        about: Uuid,
        occasions: &'a [&'a str],
    ) -> BoxFuture<'a, Result<Vec<MessageRecord>, StoreError>> {
        Box::pin(async move {
            let mut messages = self.about(about, u32::MAX).await?;
            messages.retain(|it| occasions.contains(&it.occasion.as_str()));
            Ok(messages)
        })
    }

    /// E-mails that were given up and can still be sent again, with what is sealed.
    fn failed_mail(&self) -> BoxFuture<'_, Result<Vec<SealedMessage>, StoreError>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    /// Queues one of those again, as if it were written at `at`; `false` if it is not among them.
    fn resend(&self, _id: Uuid, _at: i64) -> BoxFuture<'_, Result<bool, StoreError>> {
        Box::pin(async { Ok(false) })
    }

    /// Deletes what is sealed of one of those.
    fn discard_failed(&self, _id: Uuid) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async { Ok(()) })
    }

    /// The sealed case link, while the case is open.
    fn case_link(&self, case: Uuid) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_of_messages_read_back() {
        for state in [MessageState::Due, MessageState::Sent, MessageState::Failed] {
            assert_eq!(MessageState::parse(state.as_str()), Some(state));
        }
        assert_eq!(MessageState::parse("acknowledged"), None);
    }
}
