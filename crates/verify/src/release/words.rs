//! What the service published about members after they were judged.

use std::collections::HashMap;

use attestry_proof::payload::release::Release;
use attestry_proof::payload::status::{Status, SubmissionStatus};
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::size::{LeafIndex, TreeSize};
use uuid::Uuid;

use super::finding::ReleaseFault;
use crate::follow::Follower;

/// Published words about submissions, as far as they are among the inputs.
#[derive(Debug, Default)]
pub(super) struct Words(HashMap<Uuid, Word>);

#[derive(Debug)]
struct Word {
    /// The last one.
    index: LeafIndex,
    status: SubmissionStatus,
    is_cleared: bool,
    /// Whether one of them took clearance for the purpose back.
    was_taken_back: bool,
}

impl Words {
    /// Adds a word that is proven to be the service's.
    pub(super) fn add(&mut self, purpose: Purpose, said: &Status, index: LeafIndex) {
        let is_cleared = said.purposes.contains(&purpose);
        let (status, was_taken_back) = (said.status, !is_cleared);
        self.merge(said.subject.0, Word { index, status, is_cleared, was_taken_back });
    }

    /// Adds what a log that was followed says of submissions since the release was judged; the release was last
    /// taken along when the log had the size `came_at`.
    pub(super) fn add_followed(
        &mut self,
        release: &Release,
        followed: &Follower,
        came_at: TreeSize,
    ) {
        let is_since = |index: u64| index >= release.judged_at;
        for (submission, word) in followed.words().iter().filter(|(_, word)| is_since(word.index)) {
            let left_out = word.taken_back(release.purpose, LeafIndex(release.judged_at));
            let came_after = word.is_cleared_before(release.purpose, came_at);
            let word = Word {
                index: LeafIndex(word.index),
                status: word.status,
                is_cleared: word.allows(Some(release.purpose)),
                was_taken_back: !came_after && left_out.is_some(),
            };
            self.merge(*submission, word);
        }
    }

    fn merge(&mut self, submission: Uuid, word: Word) {
        let Word { index, status, is_cleared, was_taken_back } = word;
        self.0
            .entry(submission)
            .and_modify(|known| {
                known.was_taken_back |= was_taken_back;
                if index > known.index {
                    (known.index, known.status, known.is_cleared) = (index, status, is_cleared);
                }
            })
            .or_insert(word);
    }

    /// What stands against using a submission for the purpose, if anything is known to.
    pub(super) fn against(&self, submission: Uuid) -> Option<ReleaseFault> {
        let Word { index, status, is_cleared, was_taken_back } = *self.0.get(&submission)?;
        match (is_cleared, was_taken_back) {
            (false, _) => Some(ReleaseFault::NotCurrent { submission, status, index }),
            (true, true) => Some(ReleaseFault::ClearedAnew { submission, index }),
            (true, false) => None,
        }
    }

    /// Whether a member may be missing: its clearance was taken back, even if there is another since,
    /// which may be for other files.
    pub(super) fn was_taken_back(&self, submission: Uuid) -> bool {
        self.0.get(&submission).is_some_and(|word| word.was_taken_back)
    }
}
