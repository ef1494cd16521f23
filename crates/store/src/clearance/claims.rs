//! The review claims port: which reviewer is working on a submission.

use attestry_proof::{key::Thumbprint, size::LeafIndex};
use uuid::Uuid;

use crate::confidential::Answer;

/// A reviewer's lease on a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReviewClaim {
    /// The reviewer's key.
    pub reviewer: Thumbprint,
    /// Unix seconds.
    pub expires_at: i64,
}

/// What the database must do for review claims.
pub trait ReviewClaims: Send + Sync {
    /// Takes or renews a claim, atomically, unless another reviewer's lasts beyond `yield_after`. Returns the claim that
    /// holds afterwards.
    fn claim_review(
        &self,
        submission: Uuid,
        claim: ReviewClaim,
        yield_after: i64,
    ) -> Answer<'_, ReviewClaim>;

    /// Drops the reviewer's claim on a submission, and every claim that has expired at `at`.
    fn release_review(&self, submission: Uuid, reviewer: Thumbprint, at: i64) -> Answer<'_, ()>;

    /// Submissions that await review, were opened at `from` or later, and that no other reviewer has claimed at `at`:
    /// the oldest `limit`, with their opening positions. Held work, which reviewers cannot open, is left out.
    fn unclaimed<'a>(
        &'a self,
        program: &'a str,
        reviewer: Thumbprint,
        at: i64,
        from: LeafIndex,
        limit: u32,
    ) -> Answer<'a, Vec<(Uuid, LeafIndex)>>;

    /// The claims that hold at `at`.
    fn review_claims(&self, at: i64) -> Answer<'_, Vec<(Uuid, Thumbprint)>>;
}
