//! The port for recipients: who took releases along, who of them has a copy of what a case takes down,
//! and whether it is gone there too.
//!
//! Downloads and confirmations are statements: what they change is a [`crate::releases::uses::ConsumerChange`]. From
//! them, and from what a case concerns, follows who is asked to remove something.

use attestry_proof::{key::Thumbprint, size::LeafIndex};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{error::StoreError, notifications::outbox::NewMessage, releases::ReleaseRecord};

/// How far somebody is who has a copy of what a case takes down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecipientState {
    /// A notice is to be sent.
    Due,
    /// It was sent.
    Sent,
    /// The recipient says to have read it.
    Acknowledged,
    /// The recipient says that every copy is gone.
    PurgeConfirmed,
    /// It did not reach them.
    Failed,
    /// They did not confirm, or not all of it: an officer decides what follows.
    Escalated,
}

impl RecipientState {
    /// Every state.
    pub const ALL: [Self; 6] = [
        Self::Due,
        Self::Sent,
        Self::Acknowledged,
        Self::PurgeConfirmed,
        Self::Failed,
        Self::Escalated,
    ];

    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Due => "due",
            Self::Sent => "sent",
            Self::Acknowledged => "acknowledged",
            Self::PurgeConfirmed => "purge-confirmed",
            Self::Failed => "failed",
            Self::Escalated => "escalated",
        }
    }

    /// Reads the word back.
    #[must_use]
    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|state| state.as_str() == word)
    }

    /// Whether it can be followed by that. Whoever learns of it by the log itself need not wait for a
    /// notice; a confirmation is final, and an escalation ends when one comes after all.
    #[must_use]
    pub const fn may_become(self, next: Self) -> bool {
        match next {
            Self::Due => false,
            Self::Sent => matches!(self, Self::Due | Self::Failed),
            Self::Acknowledged => {
                matches!(self, Self::Due | Self::Sent | Self::Failed | Self::Escalated)
            }
            Self::PurgeConfirmed => !matches!(self, Self::PurgeConfirmed),
            Self::Failed => matches!(self, Self::Due),
            Self::Escalated => !matches!(self, Self::PurgeConfirmed | Self::Escalated),
        }
    }

    /// Whether a case can be closed with it: see `recipients-settled` in the takedown rules.
    #[must_use]
    pub const fn is_settled(self) -> bool {
        matches!(self, Self::PurgeConfirmed | Self::Escalated)
    }
}

/// Somebody who is asked to remove what a case takes down from a release that they took along.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecipientRecord {
    /// The case.
    pub case: Uuid,
    /// The release.
    pub release: ReleaseRecord,
    /// Their key.
    pub recipient: Thumbprint,
    /// How far they are.
    pub state: RecipientState,
    /// Since when, Unix seconds.
    pub changed_at: i64,
    /// Why a notice failed or an officer has to see to it, without names.
    pub problem: Option<String>,
    /// Position of the statement by which they say that something remains.
    pub remains: Option<LeafIndex>,
    /// Position of the statement by which they confirmed.
    pub confirmed: Option<LeafIndex>,
    /// By whom and why it was escalated, sealed under the case's key.
    pub escalation: Option<Vec<u8>>,
}

/// What the database must do for recipients.
pub trait Recipients: Send + Sync {
    /// Who is asked to remove what a case takes down, those first who are not settled; at most `limit`.
    fn of_case(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>>;

    /// How many are in which state.
    fn count_in(&self, case: Uuid)
    -> BoxFuture<'_, Result<Vec<(RecipientState, u64)>, StoreError>>;

    /// Programs and versions of releases with something that a case keeps locked or had erased as a
    /// whole, at most `limit`: that much is published of submissions too.
    fn releases_affected(
        &self,
        case: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(String, String)>, StoreError>>;

    /// What somebody is asked to remove, or was, what they did not confirm first; at most `limit`.
    fn asked_of(
        &self,
        recipient: Thumbprint,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>>;

    /// What one case asks of somebody, by release.
    fn asked_in(
        &self,
        of: (Uuid, Thumbprint),
    ) -> BoxFuture<'_, Result<Vec<RecipientRecord>, StoreError>>;

    /// Who took which release with this submission along, at most `limit` pairs.
    fn with_copies(
        &self,
        submission: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(ReleaseRecord, Thumbprint)>, StoreError>>;

    /// What a case concerns among the members of a release, in order, at most `limit`.
    fn concerned_in(
        &self,
        case: Uuid,
        release: Uuid,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Cases and recipients for whom no notice is made yet, in order after one of them, at most `limit`.
    fn unwritten(
        &self,
        after: Option<(Uuid, Thumbprint)>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(Uuid, Thumbprint)>, StoreError>>;

    /// Queues the notices to a recipient of a case; without any, they are not reached, for this reason.
    fn note_written<'a>(
        &'a self,
        of: (Uuid, Thumbprint),
        at: i64,
        notices: Result<&'a [NewMessage], &'a str>,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Notes that a recipient read what a case asks; `false` if nothing is asked any more.
    fn acknowledge(
        &self,
        of: (Uuid, Thumbprint),
        at: i64,
    ) -> BoxFuture<'_, Result<bool, StoreError>>;

    /// Notes that somebody else deals with a recipient, also where that was so before; `false` if nothing
    /// is asked any more.
    fn escalate<'a>(
        &'a self,
        of: (Uuid, Thumbprint),
        at: i64,
        escalation: &'a [u8],
    ) -> BoxFuture<'a, Result<bool, StoreError>>;

    /// Leaves everybody who did not confirm to the officers of the case, for this reason.
    fn escalate_rest<'a>(
        &'a self,
        case: Uuid,
        at: i64,
        problem: &'a str,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// As [`Self::escalate_rest`], for one request. By default, it is left to an officer to escalate.
    #[doc(hidden)]
    fn escalate_request<'a>(
        &'a self,
        _request: &'a RecipientRecord,
        _at: i64,
        _problem: &'a str,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async { Ok(()) })
    }

    /// A release whose downloads are only in the log, and not recorded.
    fn downloads_due(&self) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>>;

    /// Records downloads of such a release, by key and position, and who is asked because of them.
    fn note_downloads<'a>(
        &'a self,
        release: Uuid,
        at: i64,
        downloads: &'a [(Thumbprint, LeafIndex)],
    ) -> BoxFuture<'a, Result<(), StoreError>>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_recipient_is_settled_for_good_only_by_confirming() {
        for state in RecipientState::ALL {
            let next: Vec<&str> = RecipientState::ALL
                .into_iter()
                .filter(|next| state.may_become(*next))
                .map(RecipientState::as_str)
                .collect();
            let expected: &[&str] = match state {
                RecipientState::Due => {
                    &["sent", "acknowledged", "purge-confirmed", "failed", "escalated"]
                }
                RecipientState::Sent => &["acknowledged", "purge-confirmed", "escalated"],
                RecipientState::Acknowledged => &["purge-confirmed", "escalated"],
                RecipientState::PurgeConfirmed => &[],
                RecipientState::Failed => &["sent", "acknowledged", "purge-confirmed", "escalated"],
                RecipientState::Escalated => &["acknowledged", "purge-confirmed"],
            };
            assert_eq!(next, expected, "{}", state.as_str());
            assert_eq!(
                state.is_settled(),
                matches!(state.as_str(), "purge-confirmed" | "escalated")
            );
            assert_eq!(RecipientState::parse(state.as_str()), Some(state));
        }
        assert_eq!(RecipientState::parse("read"), None);
    }
}
