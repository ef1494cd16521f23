//! The directory port: everyone who is invited to a program or enrolled in it, read and written in bulk.

use attestry_proof::{hash::Hash, key::Thumbprint};
use uuid::Uuid;

use super::people::PersonRecord;
use crate::{
    confidential::{Answer, Claim},
    ledger::{Invitation, Roles},
    notifications::outbox::NewMessage,
};

/// The occasion of invitation e-mails. They are sent after all other mail that is due.
pub const INVITATION_MAIL: &str = "invitation";

/// The ID of an invitation's e-mail.
#[must_use]
pub fn invitation_message(code_digest: Hash) -> Uuid {
    let mut id = [0; 16];
    id.copy_from_slice(&code_digest.0[..16]);
    Uuid::from_bytes(id)
}

/// A key of a program.
#[derive(Clone, Debug)]
pub struct ListedKey {
    /// Its ID.
    pub thumbprint: Thumbprint,
    /// Its holder, if known.
    pub person: Option<Uuid>,
    /// Its roles.
    pub roles: Roles,
    /// Whether it was revoked, rotated or replaced.
    pub is_revoked: bool,
    /// When it was enrolled, Unix seconds.
    pub enrolled_at: i64,
}

/// An invitation that an administrator made and no one has used. It may have expired.
#[derive(Clone, Debug)]
pub struct UnusedInvitation {
    /// The invitation.
    pub invitation: Invitation,
    /// Whether it lapsed with the inviter's key.
    pub has_lapsed: bool,
    /// Whether its e-mail was given up.
    pub is_undelivered: bool,
}

impl UnusedInvitation {
    /// Whether its link works at this time.
    #[must_use]
    pub const fn is_open(&self, at: i64) -> bool {
        !self.has_lapsed && self.invitation.expires_at > at
    }
}

/// A person's encrypted details.
#[derive(Clone, Debug)]
pub struct SealedPerson {
    /// The person, whose key encrypts them.
    pub id: Uuid,
    /// Name and address.
    pub profile: Vec<u8>,
    /// The ID in the operator's own systems.
    pub external_id: Option<Vec<u8>>,
}

/// How many of some submissions have reached each stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stages {
    /// Fully attested.
    pub submitted: u32,
    /// Reviewed at least once.
    pub reviewed: u32,
    /// Cleared now, or released.
    pub cleared: u32,
    /// Part of a release.
    pub released: u32,
}

/// The submissions of a program that have one status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backlog {
    /// The status.
    pub state: String,
    /// How many there are, apart from released ones that are still cleared.
    pub count: u32,
    /// How many of those have had no statement by a person since the given time.
    pub idle: u32,
}

/// The invitation with which a key was enrolled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UsedInvitation {
    /// Who issued it; `None` for single sign-on, and for the first administrator.
    pub inviter: Option<Thumbprint>,
    /// When the mail server accepted its e-mail, in Unix seconds.
    pub emailed_at: Option<i64>,
}

/// What the database must do for the directory. Slices hold a few hundred items at most.
pub trait Directory: Send + Sync {
    /// The encrypted profiles of these people. The caller looks up those that are left out.
    fn profiles_among<'a>(&'a self, persons: &'a [Uuid]) -> Answer<'a, Vec<SealedPerson>>;

    /// The keys that own these submissions.
    fn owners_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Thumbprint>>;

    /// Every key of a program, in order of enrollment.
    fn keys<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<ListedKey>>;

    /// Every unused invitation to a program, the earliest to expire first.
    fn unused_invitations<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<UnusedInvitation>>;

    /// The invitation that enrolled a key. Giving the key's holder speeds up the lookup.
    fn used_invitation(
        &self,
        key: Thumbprint,
        holder: Option<Uuid>,
    ) -> Answer<'_, Option<UsedInvitation>>;

    /// Everyone with such a key or invitation whose details are not erased.
    fn persons<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<SealedPerson>>;

    /// The persons whose addresses have these aliases, as far as there are any.
    fn persons_at<'a>(&'a self, aliases: &'a [Hash]) -> Answer<'a, Vec<(Hash, Uuid)>>;

    /// Appends claims to addresses, in one transaction.
    fn add_claims<'a>(&'a self, claims: &'a [Claim]) -> Answer<'a, ()>;

    /// Stores the persons whose addresses are not taken, in one transaction.
    fn add_persons<'a>(&'a self, persons: &'a [PersonRecord]) -> Answer<'a, ()>;

    /// Sets the encrypted external IDs of persons who are not erased.
    fn set_external_ids<'a>(&'a self, ids: &'a [(Uuid, Vec<u8>)]) -> Answer<'a, ()>;

    /// Stores invitations for distinct persons and queues their e-mails, atomically. Each replaces the person's unused
    /// invitations. Returns the persons who were skipped: erased ones, those with a valid key, and, if `keep_open_at`
    /// is given, those whose invitation is open at that time.
    fn invite_all<'a>(
        &'a self,
        program: &'a str,
        invitations: &'a [(Invitation, Option<NewMessage>)],
        keep_open_at: Option<i64>,
    ) -> Answer<'a, Vec<Uuid>>;

    /// The stages of a program's submissions, by the key that owns them.
    fn stages<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<(Thumbprint, Stages)>>;

    /// A program's submissions by status; `idle_since` is in Unix seconds.
    fn backlog<'a>(&'a self, program: &'a str, idle_since: i64) -> Answer<'a, Vec<Backlog>>;
}
