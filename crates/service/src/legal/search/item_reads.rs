//! The reads of drafts and notice attachments that are under way.

use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_store::legal::search::{Search, Term};
use tokio::sync::Notify;
use uuid::Uuid;

use crate::{
    ServiceError,
    kernel::{setback, sync::Mutex},
    legal::inventory::ItemKind,
};

/// How long an outage in a read is reported before the item is tried again.
const AFTER_OUTAGE: Duration = Duration::from_secs(1);

pub(in crate::legal) struct ItemReads {
    /// The inventory's revisions as last seen, and whether each is indexed. It is held while terms change, so that nothing is
    /// indexed after its erasure, and never while a file is read.
    pub(super) revisions: tokio::sync::Mutex<HashMap<Uuid, bool>>,
    running: Mutex<HashMap<Uuid, ItemKind>>,
    /// The revisions whose last read met an outage, and when.
    failed: Mutex<HashMap<Uuid, Instant>>,
    pub(super) ended: Notify,
}

impl ItemReads {
    pub(in crate::legal) fn new() -> Arc<Self> {
        let (running, failed) = (Mutex::new(HashMap::new()), Mutex::new(HashMap::new()));
        Arc::new(Self {
            revisions: tokio::sync::Mutex::default(),
            running,
            failed,
            ended: Notify::new(),
        })
    }

    /// The right to read a revision, unless that is done or under way, or its kind has no room.
    pub(super) async fn start(self: &Arc<Self>, revision: Uuid, kind: ItemKind) -> Option<Started> {
        let revisions = self.revisions.lock().await;
        let (mut running, room) =
            (self.running.lock(), if kind == ItemKind::Draft { 4 } else { 2 });
        let may_start = revisions.get(&revision) == Some(&false)
            && !running.contains_key(&revision)
            && running.values().filter(|it| **it == kind).count() < room;
        may_start.then(|| {
            running.insert(revision, kind);
            self.failed.lock().remove(&revision);
            Started { reads: Arc::clone(self), revision }
        })
    }

    /// Keeps those that are still to be read.
    pub(super) async fn retain_due(&self, revisions: &mut Vec<Uuid>) {
        let known = self.revisions.lock().await;
        revisions.retain(|id| known.get(id) == Some(&false));
    }

    /// Fails if the read of one of these has just met an outage.
    pub(super) fn require_no_outage(&self, revisions: &[Uuid]) -> Result<(), ServiceError> {
        let mut failed = self.failed.lock();
        failed.retain(|_, at| at.elapsed() < AFTER_OUTAGE);
        if revisions.iter().any(|id| failed.contains_key(id)) {
            Err(ServiceError::Busy)
        } else {
            Ok(())
        }
    }
}

/// One read. Dropping it makes room for another.
pub(super) struct Started {
    reads: Arc<ItemReads>,
    revision: Uuid,
}

impl Started {
    /// Stores the terms, unless the revision has gone meanwhile.
    pub(super) async fn finish(
        self,
        search: &dyn Search,
        terms: Result<BTreeSet<Term>, ServiceError>,
    ) {
        let keep = async {
            let terms = Vec::from_iter(terms?.into_iter().map(|term| (term, self.revision)));
            if let Some(is_indexed) = self.reads.revisions.lock().await.get_mut(&self.revision) {
                search.keep(&terms).await?;
                *is_indexed = true;
            }
            Ok::<_, ServiceError>(())
        };
        if let Err(error) = keep.await {
            setback::note("a draft or an attachment could not be indexed", &error);
            self.reads.failed.lock().insert(self.revision, Instant::now());
        }
    }
}

impl Drop for Started {
    fn drop(&mut self) {
        self.reads.running.lock().remove(&self.revision);
        self.reads.ended.notify_waiters();
    }
}
