//! Uploads, file lists, scans and the search index.

#[doc(hidden)]
pub mod anonymize;
pub(crate) mod banned;
pub mod beforehand;
#[doc(hidden)]
pub mod browser_module;
mod copies;
pub(crate) mod damaged;
#[doc(hidden)]
pub mod decisions;
pub(crate) mod draft_content;
pub mod drafts;
mod end_client;
#[doc(hidden)]
pub mod example;
mod facade;
mod grouped;
mod images;
pub(crate) mod index;
mod leaks;
pub mod manifests;
pub mod names;
pub(crate) mod organizations;
mod parties;
pub(crate) mod party_index;
pub(crate) mod patterns;
pub(crate) mod phrases;
pub(crate) mod reader;
mod reads;
mod recent;
mod recent_manifests;
#[doc(hidden)]
pub mod reread;
pub mod scan;
pub(crate) mod scan_files;
#[doc(hidden)]
pub mod second_reader;
mod shared_reads;
mod similar;
#[doc(hidden)]
pub mod sketch;
#[doc(hidden)]
pub mod task;
pub(crate) mod terms;
pub(crate) mod texts;
pub(crate) mod turns;
mod unscanned;
mod versions;
pub(crate) mod words;

#[doc(hidden)]
pub use attestry_drafting::{common, removals};

use std::sync::{Arc, OnceLock, Weak, atomic::AtomicBool};

use attestry_platform::opaque::Opaque;
use attestry_scrub::{ocr::Ocr, recognize::Recognizer};
use uuid::Uuid;

use crate::kernel::{
    Kernel,
    limiter::Limiter,
    sync::{Mutex, Slot},
};

/// The intake domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct IntakeService {
    pub(crate) kernel: Opaque<Arc<Kernel>>,
    /// Reads the text in images.
    pub(crate) pictures: Slot<Arc<dyn Ocr>>,
    /// Finds names that the rules miss.
    pub(crate) name_model: Slot<Arc<dyn Recognizer>>,
    pub(crate) browser_module: Slot<Arc<browser_module::BrowserModule>>,
    second_reader: Slot<Arc<second_reader::SecondReaderSetup>>,
    /// Whether the scan job runs.
    pub(crate) is_scanning: AtomicBool,
    pub(crate) lists: manifests::ListBudget,
    scan_queue: turns::ScanQueue,
    index: index::Index,
    organizations: tokio::sync::Mutex<Arc<organizations::Registry>>,
    recent_manifests: recent_manifests::RecentManifests,
    reads: tokio::sync::Mutex<reads::Reads>,
    /// Threads of this process, unless others were set before the first read.
    pub(crate) workers: OnceLock<attestry_worker::Workers>,
    images: images::ImageTexts,
    shared_reads: shared_reads::SharedReads,
    rereads: Limiter,
    /// Tells this run of the service from earlier ones in the record of attempts.
    run: i64,
    /// Reads that no request waits for.
    tasks: Mutex<tokio::task::JoinSet<()>>,
    /// For work that outlasts the request that began it.
    this: Weak<Self>,
}

impl IntakeService {
    pub(crate) fn new(kernel: &Arc<Kernel>) -> Arc<Self> {
        Arc::new_cyclic(|this| Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            pictures: Slot::new(),
            name_model: Slot::new(),
            browser_module: Slot::new(),
            second_reader: Slot::new(),
            is_scanning: AtomicBool::new(false),
            lists: manifests::ListBudget::new(),
            scan_queue: turns::ScanQueue::new(),
            index: index::Index::default(),
            organizations: tokio::sync::Mutex::default(),
            recent_manifests: recent_manifests::RecentManifests::default(),
            reads: tokio::sync::Mutex::default(),
            workers: OnceLock::new(),
            images: images::ImageTexts::new(),
            shared_reads: shared_reads::SharedReads::new(),
            rereads: Limiter::new(2),
            run: Uuid::new_v4().as_u64_pair().0.cast_signed(),
            tasks: Mutex::new(tokio::task::JoinSet::new()),
            this: Weak::clone(this),
        })
    }

    /// Runs a read in the background, until it ends or the service closes.
    pub(crate) fn spawn(&self, read: impl Future<Output = ()> + Send + 'static) {
        let (mut tasks, closing) = (self.tasks.lock(), self.kernel.closing.clone());
        while tasks.try_join_next().is_some() {}
        tasks.spawn(async move { closing.run_until_cancelled(Box::pin(read)).await.unwrap_or(()) });
    }
}
