//! How far a case reaches beyond its list: which copies it blocks, and which releases it spares.

use attestry_proof::{hash::Hash, payload::case::CaseChannel, size::LeafIndex};
use uuid::Uuid;

use super::CaseRecord;
use crate::confidential::Answer;

/// The service suspends work on these grounds by itself, and they say nothing about anyone else's copy.
pub(crate) const OWN_GROUNDS: [&str; 4] = ["withdrawal", "retention", "misuse", "restore"];

impl CaseRecord {
    /// Whether a third party objects to the content.
    #[must_use]
    pub fn is_claim(&self) -> bool {
        !matches!(self.channel, CaseChannel::Withdrawal | CaseChannel::Retention)
            && !OWN_GROUNDS.contains(&self.ground.as_str())
    }
}

/// A submission that is quarantined, in whole or in part, because a third party objects to its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Claim {
    /// The case.
    pub case: Uuid,
    /// SHA-256 of the case's list.
    pub list: Hash,
    /// The submission.
    pub submission: Uuid,
    /// The entry that began the quarantine.
    pub since: LeafIndex,
}

/// What the database must do so that a case reaches as far as it should.
pub trait Scope: Send + Sync {
    /// The claims on submissions that are not erased.
    fn claims(&self) -> Answer<'_, Vec<Claim>>;

    /// The newest entry that opened or moved any case.
    fn last_case_step(&self) -> Answer<'_, Option<LeafIndex>>;

    /// How many submissions a case lists; and of those, how many are ordered, searched for copies, erased, and kept by a hold.
    fn erasure_stages(&self, case: Uuid) -> Answer<'_, [u64; 5]>;

    /// The submissions that are flagged for having a copy of claimed content.
    fn disputed(&self) -> Answer<'_, Vec<Uuid>>;

    /// Those of these submissions that are flagged for having a copy of claimed or erased content.
    fn blocked_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Uuid>>;

    /// The releases that have a submission, each with the commitments of its two file lists there.
    fn released_lists(&self, submission: Uuid) -> Answer<'_, Vec<(Uuid, [Hash; 2])>>;

    /// Notes that these releases have none of the files that the case with this list names in a submission.
    fn spare<'a>(
        &'a self,
        of: (Uuid, Hash),
        submission: Uuid,
        releases: &'a [Uuid],
    ) -> Answer<'a, ()>;

    /// A few submissions whose IDs begin or end like this one.
    fn ids_like(&self, id: Uuid) -> Answer<'_, Vec<Uuid>>;
}
