//! Manifests that this process has just stored. Their statements usually follow within seconds, and then neither admission
//! nor the search index has to read them back.
//!
//! A stored manifest never changes. It is deleted only with its submission or draft, and the append transaction refuses
//! statements about those. File names and digests are kept only as keyed search terms.

use std::{
    num::NonZeroUsize,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use attestry_store::{ledger::ManifestRecord, legal::search::Term};
use lru::LruCache;
use uuid::Uuid;

use crate::kernel::sync::Mutex;

// With `TERMS_MAX`, this bounds the terms to 16 MiB.
const MANIFESTS_MAX: NonZeroUsize = NonZeroUsize::new(16_384).unwrap();
/// A manifest with more search terms is not kept.
pub(super) const TERMS_MAX: usize = 64;
const KEPT_FOR: Duration = Duration::from_secs(300);

pub(super) struct RecentManifests(Mutex<LruCache<(Uuid, Hash), Recent>>);

struct Recent {
    record: ManifestRecord,
    terms: Box<[Term]>,
    stored_at: Instant,
}

impl Default for RecentManifests {
    fn default() -> Self {
        Self(Mutex::new(LruCache::new(MANIFESTS_MAX)))
    }
}

impl RecentManifests {
    pub(super) fn offer(&self, record: &ManifestRecord, terms: Vec<Term>) {
        if terms.len() <= TERMS_MAX {
            let recent = Recent { record: *record, terms: terms.into(), stored_at: Instant::now() };
            self.0.lock().put((record.submission, record.commitment), recent);
        }
    }

    pub(super) fn record(&self, submission: Uuid, commitment: Hash) -> Option<ManifestRecord> {
        self.0.lock().peek(&(submission, commitment)).map(|recent| recent.record)
    }

    /// Removes a manifest, and returns its search terms.
    pub(super) fn take_terms(&self, submission: Uuid, commitment: Hash) -> Option<Box<[Term]>> {
        self.0.lock().pop(&(submission, commitment)).map(|recent| recent.terms)
    }

    /// Drops the manifests whose statements did not come in time.
    pub(super) fn expire(&self, now: Instant) {
        let mut manifests = self.0.lock();
        while manifests.peek_lru().is_some_and(|(_, it)| now >= it.stored_at + KEPT_FOR) {
            manifests.pop_lru();
        }
    }

    pub(super) fn clear(&self) {
        self.0.lock().clear();
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::manifest::Role;

    use super::*;

    #[test]
    fn a_manifest_is_kept_for_its_submission_until_it_is_indexed_or_expires() {
        let (submission, commitment) = (Uuid::from_u128(1), Hash::of(b"files"));
        let record = ManifestRecord {
            submission,
            commitment,
            role: Role::Request,
            files: 1,
            bytes: 1,
            openings: commitment,
        };
        let recent = RecentManifests::default();
        let is_kept = || recent.record(submission, commitment).is_some();
        recent.offer(&record, vec![[7; 16]; TERMS_MAX + 1]);
        assert!(!is_kept());
        recent.offer(&record, vec![[7; 16]]);
        recent.expire(Instant::now());
        assert!(is_kept() && recent.record(Uuid::nil(), commitment).is_none());
        assert_eq!(*recent.take_terms(submission, commitment).unwrap(), [[7; 16]]);
        assert!(!is_kept());
        recent.offer(&record, Vec::new());
        recent.expire(Instant::now() + KEPT_FOR);
        assert!(!is_kept());
    }
}
