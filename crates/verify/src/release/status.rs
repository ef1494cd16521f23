//! What is known of a log that was followed (`attestry sync`), for judging members as of then.

use std::io::{self, BufReader, Read as _};

use attestry_proof::hash::Hash;
use attestry_proof::log::trust::TrustPolicy;
use attestry_proof::size::{LeafIndex, TreeSize};

use crate::follow::{FollowError, Follower, export};
use crate::verdict::{Event, Finding, IssuerFact, StatementVerdict};

/// Most bytes of a state file: about a thousand for each submission.
const MAX_STATUS_BYTES: u64 = 8 << 30;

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
         from another log, or from another history of this one. If a restore lost it, it is recalled: run \
         `attestry purge`"
    )]
    OtherHistory {
        /// Name of the log that was followed.
        origin: String,
        /// Where the release says to be.
        index: LeafIndex,
    },
}

/// Reads a state file or an export of the log's entries. Its checkpoint must meet the policy and reach `as_of`.
///
/// # Errors
/// See [`StatusError`].
pub fn read_status(
    mut from: impl io::Read,
    policy: &TrustPolicy,
    as_of: Option<u64>,
    needs_subjects: bool,
) -> Result<Follower, StatusError> {
    let mut start = Vec::new();
    let read = from.by_ref().take(export::HEADER.len() as u64).read_to_end(&mut start);
    read.map_err(|error| FollowError::Unreadable { reason: error.to_string() })?;
    let followed = if start == export::HEADER {
        export::read(BufReader::new(from), policy)?
    } else {
        let state = start.as_slice().chain(from).take(MAX_STATUS_BYTES);
        match needs_subjects {
            true => Follower::read(state)?,
            false => Follower::read_without_subjects(state)?,
        }
    };
    let found = followed.proven(policy)?.checkpoint().size();
    match as_of.map(TreeSize).filter(|required| *required > found) {
        Some(required) => Err(StatusError::Older { found, required }),
        None => Ok(followed),
    }
}

/// The log that was followed is the one that made the release, and made it by then.
pub(super) fn require_release(
    followed: &Follower,
    (origin, index, leaf): (&str, LeafIndex, Hash),
) -> Result<(), StatusError> {
    let found = followed.size();
    if index.0 >= found.0 && !followed.lineage().is_lost(origin, index.0) {
        return Err(StatusError::Older { found, required: TreeSize(index.0 + 1) });
    }
    match followed.has_release(index, leaf) {
        true => Ok(()),
        false => Err(StatusError::OtherHistory { origin: followed.origin().to_owned(), index }),
    }
}

/// The positions of proven statuses that a state reaches past, but for which it has only an earlier status or none.
pub(crate) fn omitted_statuses<'v>(
    state: &Follower,
    verdicts: impl Iterator<Item = &'v StatementVerdict>,
) -> Vec<u64> {
    let omitted = |verdict: &StatementVerdict| {
        let (Finding::Proven(anchor), Some(Event::Status(status, _)), IssuerFact::Service) =
            (&verdict.finding, &verdict.event, &verdict.standing.issuer)
        else {
            return None;
        };
        let (origin, index) = (anchor.checkpoint.checkpoint().origin(), anchor.index.0);
        let is_covered = state.admits(origin)
            && !state.lineage().is_lost(origin, index)
            && index < state.size().0;
        (is_covered && state.words().get(&status.subject.0).is_none_or(|it| it.index < index))
            .then_some(index)
    };
    verdicts.filter_map(omitted).collect()
}
