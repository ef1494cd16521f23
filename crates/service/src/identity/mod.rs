//! People, keys, programs and sessions.

pub(crate) mod account_links;
pub(crate) mod approvals;
#[doc(hidden)]
pub mod directory;
pub mod enroll;
mod facade;
pub(crate) mod fingerprint;
#[doc(hidden)]
pub mod invitee;
#[doc(hidden)]
pub mod labels;
pub mod members;
mod originals;
#[doc(hidden)]
pub mod passkeys;
mod personal_data;
#[doc(hidden)]
pub mod placeholder;
pub(crate) mod profile;
pub mod programs;
#[doc(hidden)]
pub mod progress;
mod provenance;
mod provider_links;
pub(crate) mod quotas;
pub(crate) mod replace;
pub mod revoke;
#[doc(hidden)]
pub mod roster;
pub mod rotate;
pub mod sessions;
pub mod sign_in;
mod succession;
mod suspension;
pub mod tickets;
mod undecided;
#[doc(hidden)]
pub mod unlocking;
#[doc(hidden)]
pub mod workload;
#[doc(hidden)]
pub mod wrapped_keys;

use std::sync::Arc;

use attestry_platform::opaque::Opaque;
use attestry_proof::key::Thumbprint;

use crate::kernel::Kernel;

/// The identity domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct IdentityService {
    kernel: Opaque<Arc<Kernel>>,
    claims: fingerprint::Claims,
    /// Sign-in challenges that await an answer.
    challenges: tickets::Tickets<Thumbprint>,
    /// WebAuthn ceremonies that await an assertion.
    ceremonies: tickets::Tickets<Vec<u8>>,
}

impl IdentityService {
    pub(crate) fn new(kernel: &Arc<Kernel>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            claims: fingerprint::Claims::default(),
            challenges: sessions::challenges(),
            ceremonies: passkeys::challenges(),
        })
    }
}
