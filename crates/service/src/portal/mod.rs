//! Portal hand-off: service accounts prepare drafts, contractors sign them, and events report what became of them.
//!
//! A service account has a token and no key in the log, so it can sign nothing.

mod accounts;
mod contractors;
mod drafts;
mod events;
mod facade;
pub mod list;

use std::sync::Arc;

use attestry_platform::opaque::Opaque;
use attestry_proof::size::LeafIndex;
use attestry_store::{ledger::KeyRecord, portal::AccountRecord};

pub(crate) use self::accounts::revoke_all_accounts;
pub use self::{
    accounts::{Credentials, Scope, TOKEN_PREFIX},
    contractors::Onboarding,
    drafts::{Draft, NewDraft, Put},
    events::Event,
};
pub use crate::intake::draft_content::{
    Content, DRAFT_BYTES_MAX, DRAFT_FILES_MAX, DraftFile, Part,
};
use crate::{
    identity::IdentityService, intake::IntakeService, kernel::Kernel, legal::LegalService,
    notifications::NotificationsService,
};

/// Who asks about a draft.
#[derive(Clone, Debug)]
pub enum Actor {
    /// A service account.
    Account(AccountRecord),
    /// The contractor, or a legal officer.
    Member(Arc<KeyRecord>),
}

/// The portal domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct PortalService {
    kernel: Opaque<Arc<Kernel>>,
    identity: Opaque<Arc<IdentityService>>,
    notifications: Opaque<Arc<NotificationsService>>,
    intake: Opaque<Arc<IntakeService>>,
    legal: Opaque<Arc<LegalService>>,
    followed: tokio::sync::Mutex<events::Followed>,
}

impl PortalService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        identity: &Arc<IdentityService>,
        notifications: &Arc<NotificationsService>,
        intake: &Arc<IntakeService>,
        legal: &Arc<LegalService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            identity: Opaque::new(Arc::clone(identity)),
            notifications: Opaque::new(Arc::clone(notifications)),
            intake: Opaque::new(Arc::clone(intake)),
            legal: Opaque::new(Arc::clone(legal)),
            followed: events::Followed { until: LeafIndex(0), awaits_index: false }.into(),
        })
    }
}
