//! What is known of a log that was followed (`attestry sync`), for judging members as of then.

use std::io;

use attestry_proof::hash::Hash;
use attestry_proof::log::trust::TrustPolicy;
use attestry_proof::size::{LeafIndex, TreeSize};

use crate::follow::{FollowError, Follower};

/// Most bytes of such a file: a few hundred for each submission that something was published about.
const MAX_STATUS_BYTES: u64 = 2 << 30;

/// Why members cannot be judged by what was followed of a log.
#[derive(Debug, thiserror::Error)]
pub enum StatusError {
    /// It is damaged, or not what the log's checkpoint says.
    #[error(transparent)]
    Follow(#[from] FollowError),
    /// More was logged by the size asked about.
    #[error("the state file reaches size {found}, but {required} is required; run `attestry sync`")]
    Older {
        /// How far it was followed.
        found: TreeSize,
        /// How far it has to be.
        required: TreeSize,
    },
    /// It has something else where the release was made.
    #[error(
        "the synced log {origin:?} does not have this release at entry {index}: the release is \
         from another log, or from another history of this one"
    )]
    OtherHistory {
        /// Name of the log that was followed.
        origin: String,
        /// Where the release says to be.
        index: LeafIndex,
    },
}

/// Reads what was kept; the checkpoint that it leads to has to meet the policy, and to be that far.
pub(crate) fn read_status(
    from: impl io::Read,
    policy: &TrustPolicy,
    as_of: Option<u64>,
) -> Result<Follower, StatusError> {
    let followed = Follower::read(from.take(MAX_STATUS_BYTES))?;
    let found = followed.proven(policy)?.checkpoint().size();
    match as_of.map(TreeSize).filter(|required| *required > found) {
        Some(required) => Err(StatusError::Older { found, required }),
        None => Ok(followed),
    }
}

/// The log that was followed is the one that made the release, and made it by then.
pub(super) fn require_release(
    followed: &Follower,
    (index, leaf): (LeafIndex, Hash),
) -> Result<(), StatusError> {
    let found = followed.size();
    if index.0 >= found.0 {
        return Err(StatusError::Older { found, required: TreeSize(index.0 + 1) });
    }
    match followed.has_release(index, leaf) {
        true => Ok(()),
        false => Err(StatusError::OtherHistory { origin: followed.origin().to_owned(), index }),
    }
}
