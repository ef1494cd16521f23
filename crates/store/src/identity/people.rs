//! The people port: programs, persons, who holds which key, and the rules in force.
//!
//! Names and addresses are sealed before they come here. A person is a random number that the keys
//! of one human being share.

use std::ops::Range;

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_vocabulary::{ResidualRisk, State};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::{
    error::StoreError,
    legal::MattersOn,
    records::{KeyRecord, SubmissionRecord},
};

/// One data collection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramRecord {
    /// Its name, which the log shows.
    pub name: String,
    /// Random id; what is sealed about it is under this id's key.
    pub id: Uuid,
    /// Which rules decide about clearance.
    pub clearance_policy: String,
    /// Most risk that may be left in files.
    pub allowed_risk: ResidualRisk,
    /// Days for which it keeps content; `None` if no time is set.
    pub retention_days: Option<u32>,
    /// Sealed title and client; `None` if nothing was said.
    pub profile: Option<Vec<u8>>,
    /// Unix seconds.
    pub opened_at: i64,
}

/// A human being.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PersonRecord {
    /// Random id; the profile is sealed under this id's key.
    pub id: Uuid,
    /// Keyed fingerprint of the e-mail address, so that one address is one person.
    pub address: Hash,
    /// Sealed name and address; `None` once erased.
    pub profile: Option<Vec<u8>>,
}

/// An officer's word that one key may take the place of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApprovalRecord {
    /// Position of the statement.
    pub index: LeafIndex,
    /// The key that is to replace the lost one.
    pub replacement: Thumbprint,
    /// The officer's key.
    pub officer: Thumbprint,
}

/// A policy bundle that was in force.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyRecord {
    /// Position of the `policy` statement.
    pub index: LeafIndex,
    /// Digest of the bundle.
    pub digest: Hash,
    /// Counted from 1.
    pub version: u64,
}

/// Which submissions of a program to list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkFilter {
    /// All of them.
    All,
    /// Those that wait for a review: attested in full, not withdrawn, without a current review.
    Waiting,
    /// Those sent back and not attested again.
    SentBack,
    /// Those cleared for some purpose.
    Cleared,
}

/// What the database must do for people and programs.
pub trait People: Send + Sync {
    /// A program by name.
    fn program<'a>(
        &'a self,
        name: &'a str,
    ) -> BoxFuture<'a, Result<Option<ProgramRecord>, StoreError>>;

    /// Every program, by name, at most `limit` after `after`.
    fn programs<'a>(
        &'a self,
        after: &'a str,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<ProgramRecord>, StoreError>>;

    /// Opens a program; `false` if there is one with this name.
    fn open_program<'a>(
        &'a self,
        program: &'a ProgramRecord,
    ) -> BoxFuture<'a, Result<bool, StoreError>>;

    /// Whether a program allows uploading original files. It does until that is forbidden.
    fn allows_originals<'a>(
        &'a self,
        _program: &'a str,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async { Ok(true) })
    }

    /// Allows or forbids uploading original files; returns whether the setting was stored.
    fn set_allows_originals<'a>(
        &'a self,
        _program: &'a str,
        _allowed: bool,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async { Ok(false) })
    }

    /// Replaces a program's encrypted title and client; returns whether they were stored.
    fn set_program_profile<'a>(
        &'a self,
        _program: &'a str,
        _profile: &'a [u8],
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async { Ok(false) })
    }

    /// How many submissions of a program have a status, or any, and were opened within a range of the log, and where the
    /// oldest of them was opened.
    fn count_submissions<'a>(
        &'a self,
        program: &'a str,
        state: Option<State>,
        opened: Range<LeafIndex>,
    ) -> BoxFuture<'a, Result<(u32, Option<LeafIndex>), StoreError>> {
        Box::pin(async move {
            let (mut count, mut oldest) = (0, None);
            loop {
                let before = oldest.unwrap_or(opened.end);
                let page = self.submissions_at(program, state, opened.start..before, 1_000).await?;
                for record in &page {
                    (count, oldest) = (count + 1, Some(record.opened));
                }
                if page.is_empty() {
                    return Ok((count, oldest));
                }
            }
        })
    }

    /// A person by id.
    fn person(&self, id: Uuid) -> BoxFuture<'_, Result<Option<PersonRecord>, StoreError>>;

    /// The person whose address has this fingerprint.
    fn person_by_address(&self, address: Hash) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>>;

    /// Keeps a person, and answers with the id under which the address is known: another one than
    /// given if it was known before.
    fn add_person<'a>(
        &'a self,
        person: &'a PersonRecord,
    ) -> BoxFuture<'a, Result<Uuid, StoreError>>;

    /// Gives a sealed name and address to a person who has none and is not erased. Their keys count as
    /// theirs from then on, so reviewed work that they own or reviewed is decided again.
    fn add_profile<'a>(
        &'a self,
        _person: Uuid,
        _profile: &'a [u8],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async { Ok(()) })
    }

    /// The person that a key was enrolled for. Unlike [`KeyRecord::person`], this includes a person without
    /// an address, who must not count as different from anyone.
    fn holder(&self, _key: Thumbprint) -> BoxFuture<'_, Result<Option<Uuid>, StoreError>> {
        Box::pin(async { Ok(None) })
    }

    /// Forgets name, address and which keys a person held.
    fn forget_person(&self, id: Uuid) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Keys of a program in order of enrolment, at most `limit` enrolled at `from` or later.
    fn keys_in<'a>(
        &'a self,
        program: &'a str,
        from: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<KeyRecord>, StoreError>>;

    /// Keys of a person, in order of enrolment.
    fn keys_of(&self, person: Uuid) -> BoxFuture<'_, Result<Vec<KeyRecord>, StoreError>>;

    /// Approvals to replace this key, in order.
    fn approvals(&self, lost: Thumbprint)
    -> BoxFuture<'_, Result<Vec<ApprovalRecord>, StoreError>>;

    /// Submissions of a program, newest first, at most `limit` opened before `before`.
    fn submissions_in<'a>(
        &'a self,
        program: &'a str,
        filter: WorkFilter,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>>;

    /// Submissions of a program that stand somewhere and were opened within a range of the log, newest
    /// first, at most `limit`.
    fn submissions_at<'a>(
        &'a self,
        program: &'a str,
        state: Option<State>,
        opened: Range<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>>;

    /// Those of these submissions that there are, in this order; a few hundred at most.
    fn submissions_among<'a>(
        &'a self,
        ids: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<SubmissionRecord>, StoreError>>;

    /// Submissions whose public word is not the one that was published, at most `limit`.
    fn submissions_due(
        &self,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SubmissionRecord>, StoreError>>;

    /// Submissions that wait for a decision about clearance, at most `limit`.
    fn submissions_undecided(&self, limit: u32) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Whether a submission waits for a decision about clearance.
    fn is_undecided(&self, submission: Uuid) -> BoxFuture<'_, Result<bool, StoreError>>;

    /// Complete submissions that the service has not searched since their contractor last attested to
    /// them, at most `limit`.
    fn submissions_unscanned(
        &self,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<SubmissionRecord>, StoreError>>;

    /// Notes that everything was decided about a submission, if the last a person said about it is
    /// at `said`, the last scan is the one given, just these holds and cases stand against it, and the
    /// rules in force are still those of `policy_version`.
    fn note_decided(
        &self,
        about: (Uuid, LeafIndex, Option<LeafIndex>),
        matters: MattersOn,
        policy_version: u64,
    ) -> BoxFuture<'_, Result<(), StoreError>>;

    /// Keeps policy files by their SHA-256; again is no error.
    fn keep_policy_files<'a>(
        &'a self,
        files: &'a [(Hash, &'a [u8])],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// A policy file by its SHA-256.
    fn policy_file(&self, sha256: Hash) -> BoxFuture<'_, Result<Option<Vec<u8>>, StoreError>>;

    /// Bundles that were in force, newest first.
    fn policies(&self, limit: u32) -> BoxFuture<'_, Result<Vec<PolicyRecord>, StoreError>>;
}
