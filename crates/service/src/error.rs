//! Why a use case refused: one variant for each cause a caller can act on.

use attestry_log::{LogError, journal::JournalError};
use attestry_platform::keys::SignError;
use attestry_policy::clauses::ClauseError;
use attestry_proof::{
    cose::statement::StatementError,
    hash::Hash,
    key::{PublicKeyError, Thumbprint},
    payload::{PayloadError, case::CaseState, withdrawal::Purpose},
    release::ListError,
    size::{LeafIndex, TreeSize},
};
use attestry_store::{
    files::FilesError,
    full::MissingStore,
    ledger::{Precondition, StoreError},
};
use attestry_vault::{KeysError, VaultError};
use uuid::Uuid;

use crate::kernel::refusal::Refusal;

/// A refusal, or a failure underneath.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The bytes are not a statement, or its signature does not verify.
    #[error("{0}")]
    Statement(#[from] StatementError),
    /// The statement is for another log.
    #[error(
        "the statement is addressed to the log {found:?}, but this log is {required:?}; sign it \
         again for this log"
    )]
    WrongAudience {
        /// Audience in the statement.
        found: String,
        /// This log's origin.
        required: String,
    },
    /// Nobody enrolled the key.
    #[error(
        "the key {thumbprint} is not enrolled here; ask for an invitation and run: attestry enroll"
    )]
    UnknownKey {
        /// Which key.
        thumbprint: Thumbprint,
    },
    /// The key was revoked.
    #[error(
        "the key {thumbprint} was revoked in entry {at}; sign with the key that replaced it, or ask an administrator to recover your access"
    )]
    RevokedKey {
        /// Which key.
        thumbprint: Thumbprint,
        /// The entry that revoked it.
        at: LeafIndex,
    },
    /// The claimed time is too far from the service's.
    #[error(
        "the statement's issue time is {found} (Unix seconds), outside the accepted range \
         {earliest} to {latest}; check your clock and sign again"
    )]
    StaleIssuedAt {
        /// Claimed time.
        found: i64,
        /// Earliest accepted.
        earliest: i64,
        /// Latest accepted.
        latest: i64,
    },
    /// Only the service itself makes statements of this type.
    #[error("only the service can issue statements of type {found}")]
    ReservedContentType {
        /// The type.
        found: &'static str,
    },
    /// The statement's payload was neither attached nor staged.
    #[error(
        "the payload with SHA-256 {digest} is missing; attach it under \"attestry-payload\", or stage it first with \
         PUT /api/v1/submissions/{{id}}/payloads/{{sha256}}"
    )]
    PayloadMissing {
        /// Digest in the statement.
        digest: Hash,
    },
    /// Bytes do not have the digest they were announced with.
    #[error("the content has SHA-256 {found}, but {required} was declared")]
    DigestMismatch {
        /// Digest of the bytes.
        found: Hash,
        /// Digest announced.
        required: Hash,
    },
    /// The payload does not fit its schema.
    #[error("the payload is invalid: {0}")]
    Payload(#[from] PayloadError),
    /// The payload answers other clauses than it should.
    #[error("the clauses do not match: {0}")]
    Clauses(#[from] ClauseError),
    /// A newer text is in force.
    #[error(
        "the current version of the clause set {set:?} is {newest}; read and sign that version"
    )]
    TextSuperseded {
        /// Clause set.
        set: String,
        /// Version to sign.
        newest: String,
    },
    /// No batch of entries ended at this size, or nothing was said of the submission until then.
    #[error(
        "log size {size} is not a valid export position for this submission; omit the position, \
         or use the one in the index of an earlier audit pack"
    )]
    NoSuchPosition {
        /// The size asked for.
        size: TreeSize,
    },
    /// What a pack would hold does not verify.
    #[error(
        "the audit pack was not exported because it would fail verification: {fault}; run: \
         attestry fsck"
    )]
    PackIncomplete {
        /// The first thing that is wrong.
        fault: attestry_proof::pack::PackFault,
    },
    /// There is a release of this version, for another purpose, of another selection or with another name.
    #[error(
        "release version {version} already exists with a different purpose, selection or name, or was lost in a restore; \
         choose another version"
    )]
    VersionTaken {
        /// The version.
        version: String,
    },
    /// A run cannot be stated as well as what was stated of it before.
    #[error(
        "this run is already recorded in entry {at}, for this release or with a different model, \
         kind or results; use a new run ID for a new run"
    )]
    RunStated {
        /// Position of that statement.
        at: LeafIndex,
    },
    /// The program's agreement has to be accepted first.
    #[error(
        "you must accept the data use agreement of the program {program} (version {version}, \
         SHA-256 {sha256}) to download its releases; run: attestry release accept {program}"
    )]
    AgreementNotAccepted {
        /// The program.
        program: String,
        /// Version of the agreement.
        version: u32,
        /// SHA-256 of its text.
        sha256: Hash,
    },
    /// A link to a release is over.
    #[error("this link has expired; its owner can create a new one with: attestry release link")]
    LinkExpired,
    /// Nothing in the program can be released.
    #[error(
        "no submission in the program {program} is cleared for {purpose} and free of legal holds \
         and open cases; a submission is cleared a few seconds after a reviewer accepts it"
    )]
    NothingToRelease {
        /// The program.
        program: String,
        /// The purpose.
        purpose: Purpose,
    },
    /// Members cannot be listed.
    #[error("the member list of the release is invalid: {0}")]
    Members(#[from] ListError),
    /// A manifest was stated before all of its files were stored.
    #[error(
        "the manifest {commitment} of submission {submission} is not stored; upload its files \
         and openings first, then PUT /api/v1/submissions/{{id}}/manifests/{{commitment}}"
    )]
    ManifestNotStored {
        /// Of which submission.
        submission: Uuid,
        /// Commitment in the statement.
        commitment: Hash,
    },
    /// The statement and the stored manifest differ.
    #[error(
        "the manifest statement does not match the role, count and size of the stored manifest \
         {commitment}"
    )]
    ManifestDiffers {
        /// The commitment they share.
        commitment: Hash,
    },
    /// Files of a manifest are not stored.
    #[error(
        "{missing} of the manifest's files are not stored (the first is {first}); upload them \
         and try again"
    )]
    FilesMissing {
        /// How many.
        missing: u64,
        /// SHA-256 of the first.
        first: Hash,
    },
    /// The openings are not those of the manifest.
    #[error("the openings are invalid: {reason}")]
    Openings {
        /// What is wrong with them.
        reason: String,
    },
    /// The submission belongs to another key.
    #[error("submission {submission} belongs to another key")]
    NotYours {
        /// Which submission.
        submission: Uuid,
    },
    /// The submission was withdrawn.
    #[error("submission {submission} was withdrawn; start a new one")]
    Withdrawn {
        /// Which submission.
        submission: Uuid,
    },
    /// A case locks the submission.
    #[error("submission {submission} is quarantined by a takedown case; start a new one")]
    Locked {
        /// Which submission.
        submission: Uuid,
    },
    /// The file was erased, and is not taken again.
    #[error("the file {sha256} is banned by a takedown and cannot be submitted again")]
    FileErased {
        /// SHA-256 of the file.
        sha256: Hash,
    },
    /// Content is, or will be, erased.
    #[error("submission {submission} has been erased or is being erased; this cannot be undone")]
    Erased {
        /// Which submission.
        submission: Uuid,
    },
    /// Others have what there is only once, for too long.
    #[error("the service is busy; try again in a moment")]
    Busy,
    /// A hold keeps content from being destroyed.
    #[error(
        "submission {submission} is on legal hold; a legal officer must release the hold first"
    )]
    OnHold {
        /// Which submission.
        submission: Uuid,
    },
    /// A legal hold or an open case needs to know who someone is.
    #[error(
        "this person or their work is part of a legal hold or an open case, so their identity \
         cannot be erased; a legal officer must release the hold or close the case first"
    )]
    OwnerOnHold,
    /// A step of a case is not possible.
    #[error("case {case} is in the state {state}; {reason}")]
    CaseStep {
        /// Which case.
        case: Uuid,
        /// Where it is.
        state: CaseState,
        /// Why not, and what is possible.
        reason: String,
    },
    /// A step was signed about a state of the case that is not the present one.
    #[error("case {case} has since moved to the state {state}; reload it and sign again")]
    CaseMovedOn {
        /// Which case.
        case: Uuid,
        /// Where it is.
        state: CaseState,
    },
    /// The list that a statement names is not there, or not as it says.
    #[error("the list {sha256} cannot be used: {reason}")]
    ConcernedList {
        /// SHA-256 that the statement names.
        sha256: Hash,
        /// What is wrong.
        reason: String,
    },
    /// The erasure journal cannot be used.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The submission was begun, left without a statement, and deleted.
    #[error(
        "submission {submission} expired because no statement was registered in time, and its \
         uploads were deleted; start a new one"
    )]
    Abandoned {
        /// Which submission.
        submission: Uuid,
    },
    /// The key prepares too many submissions at once.
    #[error(
        "this key has {limit} unfinished submissions (uploads without a statement); finish one \
         of them first, or ask the operator to raise the limit. Each is deleted after 7 idle days"
    )]
    TooManyOpen {
        /// Most allowed.
        limit: u32,
    },
    /// Enough was said in a case.
    #[error(
        "this case has reached its limit of {limit} answers; contact the legal officers directly"
    )]
    TooManyAnswers {
        /// Most allowed.
        limit: usize,
    },
    /// The same notice is handled already.
    #[error(
        "an identical notice was already received as case {case}; follow it with the link you \
         were given, or add new information"
    )]
    NoticeRepeated {
        /// Which case.
        case: Uuid,
    },
    /// Nobody could invite any more.
    #[error(
        "{thumbprint} is the only administrator key; enroll another administrator before you \
         revoke it"
    )]
    LastAdmin {
        /// Which key.
        thumbprint: Thumbprint,
    },
    /// The rules do not allow it.
    #[error("{0}")]
    Forbidden(Box<Refusal>),
    /// The request carries no acceptable credentials.
    #[error("{reason}")]
    Unauthenticated {
        /// What is wrong with them.
        reason: String,
    },
    /// The groups that a provider vouches for give nothing here.
    #[error(
        "none of your groups at the identity provider grants a role here{}; ask to be added to a \
         group that does, then sign in again; to withdraw work of your own, sign in with your key",
        program.as_ref().map(|name| format!(" in the program {name:?}")).unwrap_or_default()
    )]
    NothingGranted {
        /// Where somebody wanted to go.
        program: Option<String>,
    },
    /// The key may do more than the groups give.
    #[error(
        "your key in the program {program:?} has the roles {roles}, but your groups at the \
         identity provider do not grant all of them; ask for the missing group, or sign in with \
         the key to see whether it is suspended"
    )]
    RolesNotGranted {
        /// In which program.
        program: String,
        /// Roles of the key.
        roles: String,
    },
    /// What the groups would give is for people whom an administrator invited.
    #[error(
        "legal officers of the program {program:?} must be invited by an administrator, \
         regardless of their groups; enroll a key with that invitation, sign in with it, then \
         sign in through the identity provider in the same browser"
    )]
    InvitedOnly {
        /// In which program.
        program: String,
    },
    /// The groups give roles in several programs.
    #[error("your groups grant roles in several programs; open /api/v1/oidc/login?program=NAME with \
         one of: {}", programs.join(", "))]
    ProgramUnclear {
        /// Which programs.
        programs: Vec<String>,
    },
    /// The identity is linked to another person than the one signed in.
    #[error(
        "this account at the identity provider and the key you are signed in with belong to \
         different people; sign out first"
    )]
    IdentityTaken,
    /// Somebody is known under the address, and it is not shown that they are the same.
    #[error(
        "a member with your e-mail address already exists; sign in with your key first, then \
         through the identity provider in the same browser"
    )]
    AddressKnown,
    /// The invitation does not exist, was used or has expired.
    #[error(
        "the invitation code is unknown, used or expired; check that you copied all of it, or ask for a new one"
    )]
    InvitationInvalid,
    /// The key is enrolled already.
    #[error("the key {thumbprint} is already enrolled; each program needs its own key")]
    KeyEnrolled {
        /// Which key.
        thumbprint: Thumbprint,
    },
    /// A statement takes the place of something else than it could.
    #[error(
        "the statement supersedes {leaf}, which is not a statement of the same type about this \
         submission"
    )]
    SupersedesNothing {
        /// Leaf hash named.
        leaf: Hash,
    },
    /// A review names a statement that is not about the submission.
    #[error("the review refers to {leaf}, which is not a statement about this submission")]
    ReviewOfNothing {
        /// Leaf hash named.
        leaf: Hash,
    },
    /// A review leaves out a statement that counts now.
    #[error(
        "the review of {submission} does not cover the current statement {unread}; read it and \
         review again"
    )]
    ReviewOutdated {
        /// Which submission.
        submission: Uuid,
        /// Leaf hash left out.
        unread: Hash,
    },
    /// Two officers have not approved it.
    #[error(
        "two officers must first approve replacing the key {lost} with {replacement}: attestry \
         key approve"
    )]
    NotApproved {
        /// The lost key.
        lost: Thumbprint,
        /// The key that wants its place.
        replacement: Thumbprint,
    },
    /// Somebody else's sealed content is opened without saying why.
    #[error(
        "state the purpose of your access with ?purpose=review, legal, audit, support or case; \
         every access is logged with its purpose"
    )]
    PurposeMissing,
    /// The person has a key in this program.
    #[error(
        "this person already has an active key in the program {program:?}; rotate that key \
         instead of sending another invitation, or revoke it before a lost or suspended key is replaced"
    )]
    HasKey {
        /// Which program.
        program: String,
    },
    /// The bytes are no acceptable public key.
    #[error("{0}")]
    PublicKey(#[from] PublicKeyError),
    /// There is no such thing, or not for this caller.
    #[error("there is no {what} {id}")]
    NotFound {
        /// What was asked for.
        what: &'static str,
        /// Which one.
        id: String,
    },
    /// A request value is malformed.
    #[error("{what} is invalid: {reason}")]
    Malformed {
        /// Which value.
        what: &'static str,
        /// What it should be.
        reason: String,
    },
    /// Something sent is larger than accepted.
    #[error("{what} has {found} bytes; the limit is {limit}")]
    TooLarge {
        /// What it is.
        what: &'static str,
        /// Its size.
        found: u64,
        /// Largest accepted.
        limit: u64,
    },
    /// A position is beyond the log.
    #[error("position {index} is beyond the log's {size} entries")]
    Beyond {
        /// Position asked for.
        index: LeafIndex,
        /// Entries there are.
        size: TreeSize,
    },
    /// The log refused or stopped.
    #[error(transparent)]
    Log(LogError),
    /// The ledger failed.
    #[error(transparent)]
    Store(StoreError),
    /// The file tables failed.
    #[error(transparent)]
    Files(#[from] FilesError),
    /// The vault refused or failed.
    #[error(transparent)]
    Vault(#[from] VaultError),
    /// A sealed payload cannot be sealed or opened.
    #[error("an encrypted payload cannot be read: {0}")]
    SealedPayload(attestry_vault::PayloadError),
    /// The service could not sign.
    #[error(transparent)]
    Sign(#[from] SignError),
}

impl From<StoreError> for ServiceError {
    fn from(error: StoreError) -> Self {
        match MissingStore::behind(&error) {
            Some(missing) => Self::Malformed { what: "ledger", reason: missing.to_string() },
            None => Self::Store(error),
        }
    }
}

impl ServiceError {
    /// Whether a bucket or the key service could not be used, so that the same call may succeed later.
    #[must_use]
    pub fn is_unreachable(&self) -> bool {
        Self::is_outage(self)
    }

    /// Whether a store or the key service failed, rather than something being gone or damaged. Work that meets such an
    /// error must be repeated, never skipped.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Store(error) => matches!(error, StoreError::Engine(_)),
            Self::Files(error) => matches!(error, FilesError::Engine(_)),
            Self::Vault(error) => error.is_transient(),
            Self::Log(error) => matches!(error, LogError::NotCommitted(_) | LogError::Stopped(_)),
            error => matches!(error, Self::Journal(_) | Self::Sign(_)),
        }
    }

    /// Whether reading one submission failed because of what is stored for it, so that others may still be readable.
    pub(crate) fn is_damage(&self) -> bool {
        match self {
            Self::Busy | Self::Log(_) | Self::Erased { .. } | Self::TooLarge { .. } => false,
            Self::Vault(error) if Self::is_outage(error) => false,
            _ => !self.is_transient(),
        }
    }

    /// As [`Self::is_unreachable`], for any error: such a store fails with an I/O error of kind `NotConnected` as the cause.
    #[doc(hidden)]
    #[must_use]
    pub fn is_outage(error: &(dyn std::error::Error + 'static)) -> bool {
        attestry_api::server::dependency::is_outage(error)
    }
}

impl From<KeysError> for ServiceError {
    fn from(error: KeysError) -> Self {
        Self::Vault(error.into())
    }
}

impl From<attestry_vault::PayloadError> for ServiceError {
    fn from(error: attestry_vault::PayloadError) -> Self {
        Self::SealedPayload(error)
    }
}

impl From<LogError> for ServiceError {
    fn from(error: LogError) -> Self {
        match error {
            LogError::Stale(Precondition::KeyUnknown(thumbprint)) => {
                Self::KeyEnrolled { thumbprint }
            }
            LogError::Stale(Precondition::OnlyKey { program, .. }) => Self::HasKey { program },
            LogError::Beyond { index, size } => Self::Beyond { index, size },
            LogError::Store(error) => Self::Store(error),
            LogError::Sign(error) => Self::Sign(error),
            other => Self::Log(other),
        }
    }
}
