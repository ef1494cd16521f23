//! Chain of custody, audit packs and operational checks.

pub mod custody;
pub mod export;
mod facade;
pub mod fsck;
pub mod growth;
mod health;
pub mod storage;

use std::sync::Arc;

use attestry_platform::disk::Disk;

use crate::{
    identity::IdentityService,
    intake::IntakeService,
    kernel::{Kernel, sync::Slot},
    legal::LegalService,
    releases::ReleasesService,
    transparency::TransparencyService,
};

/// The audit domain: the domains that it depends on, then its own state.
pub(crate) struct AuditService {
    kernel: Arc<Kernel>,
    transparency: Arc<TransparencyService>,
    identity: Arc<IdentityService>,
    intake: Arc<IntakeService>,
    releases: Arc<ReleasesService>,
    legal: Arc<LegalService>,
    /// The disk of the data directory.
    pub(crate) disk: Slot<Disk>,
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
            kernel: Arc::clone(kernel),
            transparency: Arc::clone(transparency),
            identity: Arc::clone(identity),
            intake: Arc::clone(intake),
            releases: Arc::clone(releases),
            legal: Arc::clone(legal),
            disk: Slot::new(),
        })
    }
}
