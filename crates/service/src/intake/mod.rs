//! Uploads, file lists and scans.

pub(crate) mod banned;
pub mod beforehand;
pub mod common;
pub mod drafts;
mod facade;
pub mod manifests;
pub mod scan;

use std::sync::{Arc, atomic::AtomicBool};

use attestry_scrub::ocr::Ocr;

use crate::kernel::{Kernel, sync::Slot};

/// The intake domain: the domains that it depends on, then its own state.
pub(crate) struct IntakeService {
    pub(crate) kernel: Arc<Kernel>,
    /// Reads the text in images.
    pub(crate) pictures: Slot<Arc<dyn Ocr>>,
    /// Whether the scan job runs.
    pub(crate) is_scanning: AtomicBool,
    pub(crate) lists: manifests::ListBudget,
    scan_queue: beforehand::ScanQueue,
}

impl IntakeService {
    pub(crate) fn new(kernel: &Arc<Kernel>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Arc::clone(kernel),
            pictures: Slot::new(),
            is_scanning: AtomicBool::new(false),
            lists: manifests::ListBudget::new(),
            scan_queue: beforehand::ScanQueue::new(),
        })
    }
}
