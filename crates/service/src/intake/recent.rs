//! Parsed payloads on their way from registration to the search index, which otherwise has to decrypt and parse them again.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

use attestry_proof::{cose::Subject, payload::Payload, size::LeafIndex};
use uuid::Uuid;

/// Most bytes of payloads that wait. The index reads any others from the log.
const BYTES_MAX: usize = 16 << 20;

#[derive(Default)]
pub(super) struct RecentPayloads(Mutex<Waiting>);

#[derive(Default)]
struct Waiting {
    /// Each with its encoded size.
    payloads: BTreeMap<LeafIndex, (Box<Payload>, usize)>,
    bytes: usize,
    /// The index has taken all entries before this one.
    next: u64,
}

impl RecentPayloads {
    pub(super) fn offer(&self, index: LeafIndex, payload: Box<Payload>, bytes: usize) {
        let mut waiting = self.lock();
        if index.0 >= waiting.next && waiting.bytes + bytes <= BYTES_MAX {
            waiting.bytes += bytes;
            waiting.payloads.insert(index, (payload, bytes));
        }
    }

    /// Removes and returns the payloads of the entries before `next`.
    pub(super) fn take_before(
        &self,
        next: LeafIndex,
    ) -> BTreeMap<LeafIndex, (Box<Payload>, usize)> {
        let mut waiting = self.lock();
        let later = waiting.payloads.split_off(&next);
        let taken = std::mem::replace(&mut waiting.payloads, later);
        waiting.bytes -= taken.values().map(|(_, bytes)| bytes).sum::<usize>();
        waiting.next = next.0;
        taken
    }

    pub(super) fn forget(&self, submissions: &[Uuid]) {
        let mut waiting = self.lock();
        waiting.payloads.retain(|_, (payload, _)| !matches!(payload.subject(), Some(Subject::Submission(id)) if submissions.contains(&id)));
        waiting.bytes = waiting.payloads.values().map(|(_, bytes)| bytes).sum();
    }

    fn lock(&self) -> MutexGuard<'_, Waiting> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
