//! Uploads, file lists, scans and the search index.

#[doc(hidden)]
pub mod anonymize;
pub(crate) mod banned;
pub mod beforehand;
#[doc(hidden)]
pub mod browser_module;
mod copies;
pub(crate) mod draft_content;
pub mod drafts;
#[doc(hidden)]
pub mod example;
mod facade;
mod grouped;
pub(crate) mod index;
mod leaks;
pub mod manifests;
pub mod names;
mod reads;
mod recent;
mod recent_manifests;
pub mod scan;
mod similar;
#[doc(hidden)]
pub mod sketch;
#[doc(hidden)]
pub mod task;
pub(crate) mod texts;
mod unscanned;
mod versions;
pub(crate) mod words;
mod workers;

#[doc(hidden)]
pub use attestry_drafting::{common, removals};

use std::sync::{Arc, Weak, atomic::AtomicBool};

use attestry_platform::opaque::Opaque;
use attestry_scrub::{ocr::Ocr, recognize::Recognizer};

use crate::kernel::{Kernel, sync::Slot};

/// The intake domain: the domains that it depends on, then its own state.
pub(crate) struct IntakeService {
    pub(crate) kernel: Opaque<Arc<Kernel>>,
    /// Reads the text in images.
    pub(crate) pictures: Slot<Arc<dyn Ocr>>,
    /// Finds names that the rules miss.
    pub(crate) name_model: Slot<Arc<dyn Recognizer>>,
    pub(crate) browser_module: Slot<Arc<browser_module::BrowserModule>>,
    /// Whether the scan job runs.
    pub(crate) is_scanning: AtomicBool,
    pub(crate) lists: manifests::ListBudget,
    scan_queue: beforehand::ScanQueue,
    index: index::Index,
    recent_manifests: recent_manifests::RecentManifests,
    reads: tokio::sync::Mutex<reads::Reads>,
    workers: workers::Workers,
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
            is_scanning: AtomicBool::new(false),
            lists: manifests::ListBudget::new(),
            scan_queue: beforehand::ScanQueue::new(),
            index: index::Index::default(),
            recent_manifests: recent_manifests::RecentManifests::default(),
            reads: tokio::sync::Mutex::default(),
            workers: workers::Workers::new(),
            this: Weak::clone(this),
        })
    }
}
