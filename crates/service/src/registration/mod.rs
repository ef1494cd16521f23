//! Preparing, validating and logging signed statements.

pub mod attestations;
mod facade;
pub mod interview;
pub mod judge;
pub mod register;

use std::sync::Arc;

pub use attestry_drafting::envelopes;
use attestry_platform::opaque::Opaque;

use crate::{
    clearance::ClearanceService, identity::IdentityService, intake::IntakeService, kernel::Kernel,
    legal::LegalService, releases::ReleasesService,
};

/// The registration domain: the domains that it depends on.
#[doc(hidden)]
pub struct RegistrationService {
    kernel: Opaque<Arc<Kernel>>,
    identity: Opaque<Arc<IdentityService>>,
    intake: Opaque<Arc<IntakeService>>,
    clearance: Opaque<Arc<ClearanceService>>,
    releases: Opaque<Arc<ReleasesService>>,
    legal: Opaque<Arc<LegalService>>,
}

impl RegistrationService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        identity: &Arc<IdentityService>,
        intake: &Arc<IntakeService>,
        clearance: &Arc<ClearanceService>,
        releases: &Arc<ReleasesService>,
        legal: &Arc<LegalService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            identity: Opaque::new(Arc::clone(identity)),
            intake: Opaque::new(Arc::clone(intake)),
            clearance: Opaque::new(Arc::clone(clearance)),
            releases: Opaque::new(Arc::clone(releases)),
            legal: Opaque::new(Arc::clone(legal)),
        })
    }
}
