//! Whether a download of a release included a submission. A release delivers only what is cleared at that time.

use attestry_proof::{
    payload::{Payload, withdrawal::Purpose},
    size::LeafIndex,
};

/// A submission's public statuses in the log's order: position, and what it was then cleared for.
#[derive(Default)]
pub(crate) struct Availability(Vec<(LeafIndex, Vec<Purpose>)>);

impl Availability {
    /// Takes in the submission's next entry.
    pub(crate) fn add(&mut self, index: LeafIndex, payload: &Payload) {
        if let Payload::Status(status) = payload {
            self.0.push((index, status.body().purposes.clone()));
        }
    }

    /// Whether a release for this purpose delivered the submission at this position.
    pub(crate) fn delivers(&self, purpose: Purpose, at: LeafIndex) -> bool {
        self.0
            .iter()
            .rfind(|(index, _)| *index < at)
            .is_none_or(|(_, purposes)| purposes.contains(&purpose))
    }
}
