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

    /// How many entries in a row, from `first` and up to `limit`, have their payloads here.
    pub(super) fn consecutive_from(&self, first: LeafIndex, limit: u32) -> u32 {
        let waiting = self.lock();
        let offsets = waiting.payloads.range(first..).map(|(index, _)| index.0 - first.0);
        (0..limit)
            .zip(offsets)
            .take_while(|(count, offset)| u64::from(*count) == *offset)
            .last()
            .map_or(0, |(count, _)| count + 1)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_waits_beyond_the_limit_the_index_or_an_erasure() {
        let json = include_bytes!("../../../../tests/fuzz/corpus/payload/effort.json");
        let payload = Payload::parse(json, true).unwrap();
        let recent = RecentPayloads::default();
        let offer = |indices: [u64; 3]| {
            indices.map(|it| recent.offer(LeafIndex(it), Box::new(payload.clone()), BYTES_MAX / 2))
        };
        let take = |next| Vec::from_iter(recent.take_before(LeafIndex(next)).keys().map(|it| it.0));
        offer([1, 5, 2]);
        assert_eq!(take(4), [1]);
        offer([3, 6, 7]);
        recent.forget(&[Uuid::nil()]);
        assert_eq!([4, 5, 6].map(|first| recent.consecutive_from(LeafIndex(first), 9)), [0, 2, 1]);
        assert_eq!(take(8), [5, 6]);
        offer([8, 9, 10]);
        recent.forget(&[payload.envelope().unwrap().subject.0]);
        offer([11, 12, 13]);
        assert_eq!(take(14), [11, 12]);
    }
}
