//! E-mail and webhooks.

mod facade;
pub(crate) mod notices;
pub mod outbox;
pub mod webhooks;

use std::sync::{Arc, atomic::AtomicBool};

use crate::{identity::IdentityService, kernel::Kernel};

/// The notifications domain: the domains that it depends on, then its own state.
pub(crate) struct NotificationsService {
    kernel: Arc<Kernel>,
    identity: Arc<IdentityService>,
    /// Whether a mail server is configured.
    pub(crate) has_mail_server: AtomicBool,
}

impl NotificationsService {
    pub(crate) fn new(kernel: &Arc<Kernel>, identity: &Arc<IdentityService>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Arc::clone(kernel),
            identity: Arc::clone(identity),
            has_mail_server: AtomicBool::new(false),
        })
    }
}
