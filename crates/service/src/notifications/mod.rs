//! E-mail and webhooks.

mod accounts;
mod approvals;
mod facade;
pub(crate) mod instruction;
mod invitation_text;
#[doc(hidden)]
pub mod invitations;
pub(crate) mod members;
pub(crate) mod notices;
pub mod outbox;
#[doc(hidden)]
pub mod test_mail;
pub mod webhooks;

use std::sync::{Arc, atomic::AtomicBool};

use attestry_connectors::mail::Courier;
use attestry_platform::opaque::Opaque;

use crate::{
    identity::IdentityService,
    kernel::{Kernel, sync::Slot},
};

/// The notifications domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct NotificationsService {
    kernel: Opaque<Arc<Kernel>>,
    identity: Opaque<Arc<IdentityService>>,
    /// Whether a mail server is configured.
    pub(crate) has_mail_server: AtomicBool,
    /// Whether this process failed to reach it at the last attempt.
    is_unreachable: AtomicBool,
    /// What links in e-mails begin with.
    public_url: Slot<String>,
    /// Sends test e-mails, one at a time.
    pub(crate) test_courier: Slot<Arc<tokio::sync::Mutex<Courier>>>,
}

impl NotificationsService {
    pub(crate) fn new(kernel: &Arc<Kernel>, identity: &Arc<IdentityService>) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            identity: Opaque::new(Arc::clone(identity)),
            has_mail_server: AtomicBool::new(false),
            is_unreachable: AtomicBool::new(false),
            public_url: Slot::new(),
            test_courier: Slot::new(),
        })
    }
}
