//! Reviews, clearance decisions and published statuses.

pub mod clear;
pub mod compare;
pub(crate) mod documents;
pub(crate) mod dossier;
pub mod duplicates;
mod facade;
pub mod flags;
mod queue;
pub(crate) mod recall;
mod recognition;
mod retries;
pub mod review;
pub mod show;
pub mod status;
mod view;

use std::sync::Arc;

use attestry_connectors::raster::PageDrawer;
use attestry_platform::opaque::Opaque;
use lru::LruCache;

use crate::{
    identity::IdentityService,
    intake::IntakeService,
    kernel::{
        Kernel,
        limiter::Limiter,
        sync::{Mutex, Slot},
    },
    notifications::NotificationsService,
};

/// The clearance domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct ClearanceService {
    kernel: Opaque<Arc<Kernel>>,
    pub(crate) identity: Opaque<Arc<IdentityService>>,
    pub(crate) notifications: Opaque<Arc<NotificationsService>>,
    intake: Opaque<Arc<IntakeService>>,
    /// Held while a due decision is made; submissions are sharded over the locks.
    deciding: Box<[tokio::sync::Mutex<()>]>,
    /// Held while the copies of claimed content are flagged.
    followed_claims: tokio::sync::Mutex<duplicates::Followed>,
    /// Decisions that could not be made.
    failed_decisions: retries::Retries,
    /// Statuses that could not be published.
    failed_statuses: retries::Retries,
    /// Renders pages of PDF files.
    pub(crate) drawer: Slot<Arc<PageDrawer>>,
    /// Converts Office documents to PDF, and caches the result.
    pub(crate) documents: Slot<Arc<documents::Documents>>,
    /// Who opened which file, and when (Unix seconds).
    looks: Mutex<LruCache<show::Look, i64>>,
    /// Comparisons of two versions of a submission: long file lists take much memory.
    comparisons: Limiter,
    /// Conversions of Office documents: each takes a core and much memory.
    conversions: Limiter,
    /// Scan reports being parsed: in memory one is several times its size.
    report_reads: Limiter,
    /// Text extractions.
    text_reads: Limiter,
    /// Image decodes: one takes as much memory as many texts.
    image_reads: Limiter,
    /// Processes that render pages.
    page_renders: Limiter,
}

impl ClearanceService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        identity: &Arc<IdentityService>,
        notifications: &Arc<NotificationsService>,
        intake: &Arc<IntakeService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            identity: Opaque::new(Arc::clone(identity)),
            notifications: Opaque::new(Arc::clone(notifications)),
            intake: Opaque::new(Arc::clone(intake)),
            // So many that the members of one set rarely wait for each other.
            deciding: (0..8192).map(|_| tokio::sync::Mutex::new(())).collect(),
            followed_claims: tokio::sync::Mutex::default(),
            failed_decisions: retries::Retries::new(),
            failed_statuses: retries::Retries::new(),
            drawer: Slot::new(),
            documents: Slot::new(),
            looks: Mutex::new(LruCache::new(show::LOOKS_MAX)),
            comparisons: Limiter::new(1),
            conversions: Limiter::new(1),
            report_reads: Limiter::new(1),
            text_reads: Limiter::new(2),
            image_reads: Limiter::new(1),
            page_renders: Limiter::new(2),
        })
    }
}
