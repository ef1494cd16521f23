//! What a submission's public statuses say about a download whose members were not recorded.

use attestry_proof::{
    payload::{Payload, fields::Timestamp, withdrawal::Purpose},
    size::LeafIndex,
};

/// A submission that is cleared again within this time may still have been sent.
const DOWNLOAD_SECONDS_MAX: i64 = 24 * 3600;

/// A submission's public statuses in the log's order: position, time, and what it was then cleared for.
#[derive(Default)]
pub(crate) struct Availability(Vec<(LeafIndex, i64, Vec<Purpose>)>);

impl Availability {
    /// Takes in the submission's next entry.
    pub(crate) fn add(&mut self, index: LeafIndex, payload: &Payload) {
        if let Payload::Status(status) = payload {
            let status = status.body();
            self.0.push((index, status.effective_at.unix_seconds(), status.purposes.clone()));
        }
    }

    /// Whether the submission was cleared for this purpose at this position.
    pub(crate) fn permits(&self, purpose: Purpose, at: LeafIndex) -> bool {
        self.0.iter().rfind(|(index, ..)| *index < at).is_none_or(|(.., it)| it.contains(&purpose))
    }

    /// Whether the submission got a status between two positions.
    pub(super) fn changed_between(&self, after: LeafIndex, before: LeafIndex) -> bool {
        self.0.iter().any(|(index, ..)| after < *index && *index < before)
    }

    /// Whether a download for this purpose that began at this position and time can have had the submission.
    pub(super) fn may_deliver(&self, purpose: Purpose, at: LeafIndex, began: Timestamp) -> bool {
        let until = began.unix_seconds() + DOWNLOAD_SECONDS_MAX;
        let mut since = self.0.iter().filter(|(index, time, _)| *index > at && *time <= until);
        self.permits(purpose, at) || since.any(|(.., it)| it.contains(&purpose))
    }
}
