//! Chain of custody, audit packs and operational checks.

pub mod custody;
pub mod export;
mod facade;
pub mod fsck;
pub mod growth;
mod health;
mod status_proof;
pub mod storage;

use std::sync::Arc;

use attestry_platform::{disk::Disk, opaque::Opaque};

use crate::{
    identity::IdentityService,
    intake::IntakeService,
    kernel::{Kernel, sync::Slot},
    legal::LegalService,
    releases::ReleasesService,
    transparency::TransparencyService,
};

/// The audit domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct AuditService {
    kernel: Opaque<Arc<Kernel>>,
    transparency: Opaque<Arc<TransparencyService>>,
    identity: Opaque<Arc<IdentityService>>,
    intake: Opaque<Arc<IntakeService>>,
    releases: Opaque<Arc<ReleasesService>>,
    legal: Opaque<Arc<LegalService>>,
    /// The disk of the data directory.
    pub(crate) disk: Slot<Disk>,
    /// When the restore began that made that directory.
    pub(crate) restored_at: Slot<i64>,
    exports: export::Exports,
    /// Held by the combined pack that prepares its members ahead.
    reading_ahead: tokio::sync::Mutex<()>,
}

impl AuditService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        transparency: &Arc<TransparencyService>,
        identity: &Arc<IdentityService>,
        intake: &Arc<IntakeService>,
        releases: &Arc<ReleasesService>,
        legal: &Arc<LegalService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            transparency: Opaque::new(Arc::clone(transparency)),
            identity: Opaque::new(Arc::clone(identity)),
            intake: Opaque::new(Arc::clone(intake)),
            releases: Opaque::new(Arc::clone(releases)),
            legal: Opaque::new(Arc::clone(legal)),
            disk: Slot::new(),
            restored_at: Slot::new(),
            exports: export::Exports::new(),
            reading_ahead: Default::default(),
        })
    }
}
