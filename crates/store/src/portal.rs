//! The portal port: service accounts, the drafts that they prepare, and the events about those drafts.

use std::ops::Range;

use attestry_proof::{hash::Hash, size::LeafIndex};
use uuid::Uuid;

use crate::{confidential::Answer, notifications::outbox::NewMessage};

/// A service account.
#[derive(Clone, Debug)]
pub struct AccountRecord {
    /// Random ID, whose key encrypts its external IDs and its webhook.
    pub id: Uuid,
    /// Its program.
    pub program: String,
    /// Its name, unique in the program.
    pub name: String,
    /// Its scopes, separated by spaces.
    pub scopes: String,
    /// Digest of its token; `None` once revoked.
    pub token_digest: Option<Hash>,
    /// Unix seconds.
    pub created_at: i64,
}

/// The status of a draft, and of the submission that it became.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DraftStatus {
    /// The contractor has not signed.
    Waiting,
    /// Signed, and not cleared yet.
    Submitted,
    /// A reviewer sent it back.
    SentBack,
    /// Cleared for at least one purpose.
    Cleared,
    /// It was cleared, and is not now.
    Suspended,
    /// The contractor withdrew all consent.
    Withdrawn,
    /// The draft or the submission was erased.
    Erased,
}

impl DraftStatus {
    /// Its name in the database and the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Submitted => "submitted",
            Self::SentBack => "sent_back",
            Self::Cleared => "cleared",
            Self::Suspended => "suspended",
            Self::Withdrawn => "withdrawn",
            Self::Erased => "erased",
        }
    }

    pub(crate) fn parse(name: &str) -> Option<Self> {
        use DraftStatus::{Cleared, Erased, SentBack, Submitted, Suspended, Waiting, Withdrawn};
        let all = [Waiting, Submitted, SentBack, Cleared, Suspended, Withdrawn, Erased];
        all.into_iter().find(|status| status.as_str() == name)
    }
}

/// A draft that a service account prepared.
#[derive(Clone, Debug)]
pub struct PortalDraft {
    /// Its ID, and that of its submission.
    pub id: Uuid,
    /// The service account.
    pub account: Uuid,
    /// The account's program.
    pub program: String,
    /// The external ID, encrypted.
    pub external_id: Vec<u8>,
    /// The contractor; `None` once erased.
    pub person: Option<Uuid>,
    /// The ID under which its original files are stored.
    pub vault_id: Uuid,
    /// Title, file list and return URL, encrypted; `None` once destroyed.
    pub content: Option<Vec<u8>>,
    /// The status of its last event.
    pub reported: DraftStatus,
    /// Unix seconds.
    pub created_at: i64,
    /// Whether a legal hold covers it.
    pub is_held: bool,
    /// Whether its erasure was ordered, or its contractor was erased.
    pub is_erased: bool,
}

/// Which drafts to list.
#[derive(Clone, Copy, Debug)]
pub enum Drafts<'a> {
    /// Those of a service account.
    OfAccount(Uuid),
    /// Those of a program.
    InProgram(&'a str),
    /// Those for a contractor.
    OfPerson(Uuid),
    /// Those that wait for a contractor's signature.
    WaitingFor(Uuid),
    /// Those that no longer wait, still have their original files, and are not held.
    Finished,
}

/// A change of a draft's status.
#[derive(Clone, Debug)]
pub struct EventRecord {
    /// Increases with each event.
    pub id: i64,
    /// The draft.
    pub draft: Uuid,
    /// Its external ID, encrypted.
    pub external_id: Vec<u8>,
    /// Its new status.
    pub status: DraftStatus,
    /// Unix seconds.
    pub at: i64,
}

/// An event to record.
#[derive(Debug)]
pub struct NewEvent {
    /// Its ID.
    pub id: i64,
    /// The draft.
    pub draft: Uuid,
    /// Its status before and after.
    pub change: (DraftStatus, DraftStatus),
    /// Unix seconds.
    pub at: i64,
    /// The webhook delivery, if the account has a webhook.
    pub call: Option<NewMessage>,
}

/// What the database must do for portals.
pub trait Portal: Send + Sync {
    /// Stores an account, or gives its token and scopes to the one that has its name. `log_size` is the log's size now.
    fn put_account<'a>(
        &'a self,
        account: &'a AccountRecord,
        issued_by: attestry_proof::key::Thumbprint,
        log_size: u64,
    ) -> Answer<'a, ()>;

    /// The accounts of a program, by name.
    fn accounts_in<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<AccountRecord>>;

    /// The account whose token has this digest.
    fn account_with(&self, token_digest: Hash) -> Answer<'_, Option<AccountRecord>>;

    /// Revokes the token of one account, or of all.
    fn revoke_accounts(&self, only: Option<Uuid>) -> Answer<'_, ()>;

    /// The key that issued an account's token, and how many of its invitations to the account's program are open at `now`.
    fn inviter_for(
        &self,
        account: Uuid,
        now: i64,
    ) -> Answer<'_, (attestry_proof::key::Thumbprint, u64)>;

    /// The key that issued an account's token, unless the token is older than that record.
    fn issuer_of(&self, account: Uuid) -> Answer<'_, Option<attestry_proof::key::Thumbprint>>;

    /// The code digests of a person's unused invitations.
    fn invitations_to(&self, person: Uuid) -> Answer<'_, Vec<Hash>>;

    /// Stores a draft unless one has its ID; returns whether it did.
    fn add_draft<'a>(&'a self, draft: &'a PortalDraft) -> Answer<'a, bool>;

    /// Replaces the contractor and the content of a draft that is waiting and not held; returns whether it did.
    fn change_draft<'a>(&'a self, id: Uuid, person: Uuid, content: &'a [u8]) -> Answer<'a, bool>;

    /// The draft with this ID or this vault ID.
    fn portal_draft(&self, id: Uuid) -> Answer<'_, Option<PortalDraft>>;

    /// At most `limit` drafts, in the order of their IDs, after the ID `after`.
    fn drafts<'a>(
        &'a self,
        which: Drafts<'a>,
        after: Option<Uuid>,
        limit: u32,
    ) -> Answer<'a, Vec<PortalDraft>>;

    /// The IDs of the drafts whose submission, files or contractor these log entries are about.
    fn drafts_touched(&self, entries: Range<LeafIndex>) -> Answer<'_, Vec<Uuid>>;

    /// Deletes a draft's encrypted content, and its link to a contractor who was erased.
    fn clear_content(&self, id: Uuid) -> Answer<'_, ()>;

    /// The ID of the last event or 0, and a log position before which no event is missing; `None` without any account.
    fn event_position(&self) -> Answer<'_, Option<(i64, LeafIndex)>>;

    /// Records events and queues their deliveries in one transaction. An event is skipped unless its draft has the earlier
    /// status. All log entries before `from` have had their events.
    fn add_events<'a>(&'a self, events: &'a [NewEvent], from: LeafIndex) -> Answer<'a, ()>;

    /// At most `limit` events of an account after the ID `after`, oldest first.
    fn events(&self, account: Uuid, after: i64, limit: u32) -> Answer<'_, Vec<EventRecord>>;
}
