//! The legal port: holds, takedown cases, orders to erase and what became of them.
//!
//! Every change that a statement makes is an [`super::ledger::Effect`] and commits with its entry;
//! what is here reads, and does the steps of an erasure that no entry makes.

pub mod coverage;
pub mod custodians;
#[doc(hidden)]
pub mod inventory;
pub mod parties;
#[doc(hidden)]
pub mod persons;
pub mod recipients;
pub mod retention;
#[doc(hidden)]
pub mod scope;
pub mod search;

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::case::{CaseChannel, CaseState},
    size::LeafIndex,
};
use futures_util::future::BoxFuture;
use uuid::Uuid;

use self::parties::ExtensionRecord;
use super::error::StoreError;
use crate::clearance::duplicates::Duplicates;

/// What a hold is on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Held {
    /// These submissions.
    Submissions(Vec<Uuid>),
    /// Whatever the holder of the key owns, under any of their keys.
    Contractor(Thumbprint),
    /// Whatever is in the program.
    Program,
    /// The members of a release.
    Release(Uuid),
}

/// A hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldRecord {
    /// Its id; what is said of it is under this id's key.
    pub id: Uuid,
    /// The program whose content it is on.
    pub program: String,
    /// Position of the statement that placed it.
    pub placed: LeafIndex,
    /// Position of the statement that released it.
    pub released: Option<LeafIndex>,
}

/// A case that is not closed, with what its times depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenCase {
    /// Where it stands.
    pub record: CaseRecord,
    /// The states that it came to, in order, with Unix seconds.
    pub history: Vec<(CaseState, i64)>,
    /// When whoever submitted the content objected last, in Unix seconds.
    pub countered: Option<i64>,
    /// Times that officers made longer, in order.
    pub extensions: Vec<ExtensionRecord>,
}

/// Where a case stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseRecord {
    /// Its id; what is said in it is under this id's key.
    pub id: Uuid,
    /// The program that handles it.
    pub program: String,
    /// Its ground, by the name in the takedown rules.
    pub ground: String,
    /// How it came.
    pub channel: CaseChannel,
    /// Where it is.
    pub state: CaseState,
    /// Leaf hash of the statement that brought it there.
    pub step_leaf: Hash,
    /// Position of that statement.
    pub step: LeafIndex,
    /// Position of the first statement.
    pub opened: LeafIndex,
    /// SHA-256 of the list of what it concerns.
    pub concerned: Option<Hash>,
    /// Position of what a party said, if the service has yet to follow it.
    pub pending: Option<LeafIndex>,
}

/// What became of a case so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseOutcome {
    /// Position of the first statement.
    pub opened: LeafIndex,
    /// Its ground, by the name in the takedown rules.
    pub ground: String,
    /// When it came, Unix seconds.
    pub received_at: i64,
    /// The last decision: upheld, partly upheld or rejected.
    pub decision: Option<CaseState>,
    /// When it was decided first, Unix seconds.
    pub decided_at: Option<i64>,
    /// Whether whoever submitted the content objected.
    pub countered: bool,
    /// Whether content was returned.
    pub restored: bool,
    /// Orders to erase that were carried out.
    pub erased: u64,
}

/// What stands against a submission.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MattersOn {
    /// Holds in place.
    pub holds: u32,
    /// Cases that are not over: neither closed nor waiting to be, with the content returned.
    pub open_cases: u32,
}

/// A submission that a case concerns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ConcernedSubmission {
    /// Which one.
    pub submission: Uuid,
    /// Which of its files, in ascending order; `None` for all of it.
    pub files: Option<Vec<Hash>>,
}

impl ConcernedSubmission {
    /// As people read it: the submission, or a line for each of its files.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let id = self.submission;
        match &self.files {
            None => vec![id.to_string()],
            Some(files) if files.is_empty() => vec![format!("{id} (files, erased)")],
            Some(files) => files.iter().map(|file| format!("{id} {file}")).collect(),
        }
    }
}

/// An officer's agreement that content is destroyed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CaseApprovalRecord {
    /// The officer's key.
    pub officer: Thumbprint,
    /// Leaf hash of the decision agreed to.
    pub approves: Hash,
    /// Leaf hash of the statement.
    pub leaf: Hash,
}

/// An order to erase that is not carried out in full.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ErasureRecord {
    /// Position of the order.
    pub ordered: LeafIndex,
    /// Leaf hash of the order.
    pub leaf: Hash,
    /// The case.
    pub case: Uuid,
    /// What is to be erased.
    pub target: ConcernedSubmission,
    /// Whether the journal has it.
    pub journalled: bool,
    /// What there was to destroy, once counted.
    pub counted: Option<ErasureCounts>,
}

/// What there is to destroy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ErasureCounts {
    /// Keys of submission and files.
    pub keys: u64,
    /// Sealed objects.
    pub objects: u64,
    /// Payloads of statements.
    pub payloads: u64,
}

/// What the database must do for holds, cases and erasure.
pub trait Legal: Send + Sync {
    /// Duplicates and bans. With `None`, the default, no duplicate is found and no ban can be lifted.
    fn duplicates(&self) -> Option<&dyn Duplicates> {
        None
    }

    /// The stores that only the built-in ledger has. See [`crate::full`].
    #[doc(hidden)]
    fn built_in(&self) -> Option<&dyn crate::full::BuiltIn> {
        None
    }

    /// What holds cover. With `None`, the default, a hold by search covers only the submissions that it names.
    fn coverage(&self) -> Option<&dyn coverage::Coverage> {
        None
    }

    /// A hold by id.
    fn hold(&self, id: Uuid) -> BoxFuture<'_, Result<Option<HoldRecord>, StoreError>>;

    /// What stands against a submission now.
    fn matters_on(&self, submission: Uuid) -> BoxFuture<'_, Result<MattersOn, StoreError>>;

    /// How many holds in force cover each of these submissions. Those without one are left out.
    fn holds_among<'a>(
        &'a self,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<std::collections::HashMap<Uuid, u32>, StoreError>> {
        Box::pin(async move {
            let mut held = std::collections::HashMap::new();
            for id in submissions {
                held.insert(*id, self.matters_on(*id).await?.holds);
            }
            held.retain(|_, holds| *holds > 0);
            Ok(held)
        })
    }

    /// Whether a hold is on the holder of a key as a contractor, or on anything that the key submitted.
    fn is_holder_held(&self, key: Thumbprint) -> BoxFuture<'_, Result<bool, StoreError>>;

    /// Holds of a program, newest first, at most `limit` placed before `before`.
    fn holds_in<'a>(
        &'a self,
        program: &'a str,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<HoldRecord>, StoreError>>;

    /// A case by id.
    fn case(&self, id: Uuid) -> BoxFuture<'_, Result<Option<CaseRecord>, StoreError>>;

    /// The case whose link has this secret, by its SHA-256.
    fn case_by_link(&self, link: Hash) -> BoxFuture<'_, Result<Option<CaseRecord>, StoreError>>;

    /// Cases, newest first, at most `limit` opened before `before`; of one program, or of all.
    fn cases<'a>(
        &'a self,
        program: Option<&'a str>,
        before: LeafIndex,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<CaseRecord>, StoreError>>;

    /// Cases that are not closed and whose state is this one, oldest first, at most `limit` opened after
    /// `after`.
    fn cases_at(
        &self,
        state: CaseState,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CaseRecord>, StoreError>>;

    /// Cases that are not closed, of a program or of all, in no order.
    fn open_cases<'a>(
        &'a self,
        program: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Vec<OpenCase>, StoreError>>;

    /// What became of cases, oldest first, at most `limit` opened after `after`.
    fn case_outcomes(
        &self,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<CaseOutcome>, StoreError>>;

    /// The states that a case came to, in order, with Unix seconds.
    fn case_history(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<(CaseState, i64)>, StoreError>>;

    /// What a case concerns, in order, at most `limit` after `after`.
    fn concerned(
        &self,
        case: Uuid,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ConcernedSubmission>, StoreError>>;

    /// Every hold on a submission, those that ended too.
    fn holds_about(&self, submission: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Every hold on any submission that a case lists, including released holds. A hold may appear more than once.
    #[doc(hidden)]
    fn holds_about_case(&self, case: Uuid) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>> {
        Box::pin(async move {
            let mut holds = Vec::new();
            for listed in self.concerned(case, None, u32::MAX).await? {
                holds.extend(self.holds_about(listed.submission).await?);
            }
            Ok(holds)
        })
    }

    /// What a case concerns and is not erased as a whole, in order, at most `limit` after `after`; with
    /// `free`, only what no hold is on and no order waits for.
    fn left_in(
        &self,
        case: Uuid,
        free: bool,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ConcernedSubmission>, StoreError>>;

    /// Submissions with a withdrawal that may still need a case, at most `limit`.
    fn withdrawn_without_case(&self, limit: u32) -> BoxFuture<'_, Result<Vec<Uuid>, StoreError>>;

    /// Agreements in a case, in order.
    fn approvals_in(
        &self,
        case: Uuid,
    ) -> BoxFuture<'_, Result<Vec<CaseApprovalRecord>, StoreError>>;

    /// Orders that are not carried out in full, oldest first, at most `limit` after position `after`.
    fn erasures_pending(
        &self,
        after: Option<LeafIndex>,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<ErasureRecord>, StoreError>>;

    /// How many orders of a case there are, and how many of them are carried out.
    fn erasures_of(&self, case: Uuid) -> BoxFuture<'_, Result<(u64, u64), StoreError>>;

    /// How many orders are in the journal by this database.
    fn erasures_journalled(&self) -> BoxFuture<'_, Result<u64, StoreError>>;

    /// Leaf hashes of the orders that are in the journal by this database, at most `limit` after
    /// position `after`, with their positions.
    fn journalled_after(
        &self,
        after: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<(LeafIndex, Hash)>, StoreError>>;

    /// Notes that the journal has these orders.
    fn note_journalled<'a>(
        &'a self,
        orders: &'a [LeafIndex],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Notes what there is to destroy, unless it was noted before.
    fn note_counted<'a>(
        &'a self,
        counts: &'a [(LeafIndex, ErasureCounts)],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// How many payloads about each of these submissions are under its own key, in their order.
    fn payloads_under<'a>(
        &'a self,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<Vec<u64>, StoreError>>;

    /// Keeps fingerprints of files that must not come back.
    fn refuse_files<'a>(
        &'a self,
        fingerprints: &'a [Hash],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Which of these fingerprints are refused.
    fn refused<'a>(
        &'a self,
        fingerprints: &'a [Hash],
    ) -> BoxFuture<'a, Result<Vec<Hash>, StoreError>>;

    /// Deletes every payload under the keys of these submissions, their manifests and what was sent
    /// ahead for them. What is deleted is overwritten once [`Legal::settle`] has run.
    fn forget_content<'a>(
        &'a self,
        submissions: &'a [Uuid],
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Makes sure that nothing deleted is left in the database's files.
    fn settle(&self) -> BoxFuture<'_, Result<(), StoreError>>;

    /// The erasure orders that are neither carried out nor suspended by a legal hold on their submission: how many, and
    /// the position of the oldest.
    #[doc(hidden)]
    fn erasure_backlog(&self) -> BoxFuture<'_, Result<(u64, Option<LeafIndex>), StoreError>> {
        Box::pin(async {
            let orders = self.erasures_pending(None, u32::MAX).await?;
            Ok((orders.len() as u64, orders.first().map(|order| order.ordered)))
        })
    }
}
