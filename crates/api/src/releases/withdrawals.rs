//! Request and response bodies: withdrawals.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use super::uses::ReleaseName;

/// A released submission that is no longer cleared for the release's purpose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WithdrawalInfo {
    /// Position of the `status` statement.
    pub index: u64,
    /// The submission.
    pub submission: Uuid,
    /// Its status: `uncleared`, `withdrawn`, `quarantined`, `erased`, or `cleared` for other
    /// purposes.
    pub status: String,
    /// The purposes it is still cleared for.
    pub purposes: Vec<String>,
    /// When this took effect.
    pub effective_at: String,
    /// The affected releases, newest first, at most 200.
    pub releases: Vec<ReleaseName>,
}

/// Released submissions that are no longer cleared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WithdrawalsInfo {
    /// In log order.
    pub withdrawals: Vec<WithdrawalInfo>,
    /// The cursor for the next page. Keep requesting until it stops advancing.
    pub next: u64,
}
