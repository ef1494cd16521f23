//! Releases that were downloaded, and whose statement a restore then lost.

use attestry_proof::{hash::Hash, release::Member};
use uuid::Uuid;

use super::ReleaseDraft;
use crate::confidential::Answer;

/// The commitment of every member of a lost release. It matches no version, so nothing is delivered again.
pub const UNKNOWN_FILES: Hash = Hash([0; 32]);

/// What the database must do so that cases, holds and recalls reach the copies of a lost release.
pub trait LostReleases: Send + Sync {
    /// Whether anyone has downloaded a release.
    fn is_downloaded(&self, release: Uuid) -> Answer<'_, bool>;

    /// Stores a lost release as a draft, with its statement's leaf hash and payload, replacing an earlier attempt.
    fn prepare<'a>(
        &'a self,
        draft: &'a ReleaseDraft,
        statement: (Hash, &'a [u8]),
        members: &'a [Uuid],
    ) -> Answer<'a, ()>;

    /// The payload of a release's statement, if that is lost.
    fn payload(&self, release: Uuid) -> Answer<'_, Option<Vec<u8>>>;
}

/// A member of a lost release.
#[must_use]
pub const fn member(submission: Uuid) -> Member {
    Member {
        submission,
        request: UNKNOWN_FILES,
        deliverable: UNKNOWN_FILES,
        clearance: UNKNOWN_FILES,
    }
}
