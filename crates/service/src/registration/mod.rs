//! Preparing, validating and logging signed statements.

pub mod attestations;
mod facade;
pub mod interview;
pub mod judge;
pub mod register;

use std::sync::Arc;

pub use attestry_drafting::envelopes;

use crate::{
    clearance::ClearanceService, intake::IntakeService, kernel::Kernel, legal::LegalService,
    releases::ReleasesService,
};

/// The registration domain: the domains that it depends on.
pub(crate) struct RegistrationService {
    kernel: Arc<Kernel>,
    intake: Arc<IntakeService>,
    clearance: Arc<ClearanceService>,
    releases: Arc<ReleasesService>,
    legal: Arc<LegalService>,
}

impl RegistrationService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        intake: &Arc<IntakeService>,
        clearance: &Arc<ClearanceService>,
        releases: &Arc<ReleasesService>,
        legal: &Arc<LegalService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Arc::clone(kernel),
            intake: Arc::clone(intake),
            clearance: Arc::clone(clearance),
            releases: Arc::clone(releases),
            legal: Arc::clone(legal),
        })
    }
}
