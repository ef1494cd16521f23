//! People, keys, programs and sessions.

pub mod enroll;
mod facade;
pub(crate) mod fingerprint;
pub mod members;
pub mod programs;
pub mod revoke;
pub mod rotate;
pub mod sessions;
pub mod sign_in;
mod succession;
pub mod tickets;

use std::sync::Arc;

use attestry_proof::key::Thumbprint;

use crate::kernel::Kernel;

/// The identity domain: the domains that it depends on, then its own state.
pub(crate) struct IdentityService {
    kernel: Arc<Kernel>,
    claims: fingerprint::Claims,
    /// Sign-in challenges that await an answer.
    challenges: tickets::Tickets<Thumbprint>,
}

impl IdentityService {
    pub(crate) fn new(kernel: &Arc<Kernel>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Arc::clone(kernel),
            claims: fingerprint::Claims::default(),
            challenges: sessions::challenges(),
        })
    }
}
