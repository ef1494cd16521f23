//! How far an export has come, for the page that began it: a page cannot watch its own download.

use std::{num::NonZeroUsize, sync::Arc};

use attestry_proof::key::Thumbprint;
use lru::LruCache;
use serde::Serialize;
use uuid::Uuid;

use super::CombinedPack;
use crate::kernel::sync::Mutex;

/// Evaluated at compile time, so it cannot panic.
const EXPORTS_KEPT: NonZeroUsize = NonZeroUsize::new(256).unwrap();

/// The state of one export.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ExportProgress {
    pub(super) is_running: bool,
    pub(super) is_aborted: bool,
    pub(super) total: usize,
    pub(super) written: usize,
    /// The submissions that were left out because they cannot be read.
    pub(super) failed: Vec<Uuid>,
}

pub(super) type Shared = Arc<Mutex<ExportProgress>>;

/// This process's recent exports, by their officer and a ticket that the page chose.
pub(in crate::audit) struct Exports(Mutex<LruCache<(Thumbprint, Uuid), Shared>>);

impl Exports {
    pub(in crate::audit) fn new() -> Self {
        Self(Mutex::new(LruCache::new(EXPORTS_KEPT)))
    }

    pub(in crate::audit) fn watch(&self, pack: &CombinedPack, ticket: Uuid) {
        self.0.lock().put((pack.officer.key.thumbprint(), ticket), Arc::clone(&pack.progress));
    }

    pub(in crate::audit) fn get(
        &self,
        officer: Thumbprint,
        ticket: Uuid,
    ) -> Option<ExportProgress> {
        self.0.lock().get(&(officer, ticket)).map(|it| it.lock().clone())
    }
}
