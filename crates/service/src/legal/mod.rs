//! Takedown cases, legal holds, retention, search and erasure.

pub mod cases;
pub(crate) mod custodian_status;
pub mod custodians;
mod drafts;
pub mod erase;
mod erasure_preparation;
mod erasure_statements;
mod facade;
pub mod holds;
#[doc(hidden)]
pub mod inventory;
mod matches;
#[doc(hidden)]
pub mod organizations;
pub(crate) mod persons;
mod purge;
pub mod recipients;
mod resend;
pub mod retention;
pub mod search;

use std::{collections::HashMap, sync::Arc};

use attestry_platform::opaque::Opaque;
use attestry_proof::size::LeafIndex;

use crate::{
    clearance::ClearanceService,
    identity::IdentityService,
    intake::IntakeService,
    kernel::{Kernel, limiter::Limiter, sync::Mutex},
    notifications::NotificationsService,
    releases::ReleasesService,
};

/// The legal domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct LegalService {
    kernel: Opaque<Arc<Kernel>>,
    identity: Opaque<Arc<IdentityService>>,
    notifications: Opaque<Arc<NotificationsService>>,
    intake: Opaque<Arc<IntakeService>>,
    clearance: Opaque<Arc<ClearanceService>>,
    releases: Opaque<Arc<ReleasesService>>,
    /// Erasure orders that failed, and the Unix second of the next attempt.
    stuck_orders: Mutex<HashMap<LeafIndex, erase::StuckOrder>>,
    /// Cases that failed to open on this node, and whose files could not be deleted yet.
    unopened_cases: Mutex<Vec<uuid::Uuid>>,
    /// Held while erasure orders are carried out, or one about a person is given.
    erasing: tokio::sync::Mutex<()>,
    /// Held while an escalation about a recipient is recorded.
    escalating: tokio::sync::Mutex<()>,
    /// Overdue cases in which a hold excuses a recipient, and the Unix second of the next check.
    excused_cases: tokio::sync::Mutex<HashMap<uuid::Uuid, i64>>,
    /// Cached public counts of cases.
    counted_cases: tokio::sync::Mutex<cases::Counted>,
    /// Searches inside submissions that have many files.
    excerpt_scans: Limiter,
    /// Held while later matches are put under their holds.
    hold_watch: tokio::sync::Mutex<matches::Watch>,
    /// The failed files that were tried again before a destruction. Held while more are queued.
    last_attempts:
        tokio::sync::Mutex<std::collections::HashSet<attestry_store::legal::search::Term>>,
    /// The storage that the attachments of new notices share.
    pub(crate) attachment_bytes_max: std::sync::atomic::AtomicU64,
    item_reads: Arc<search::item_reads::ItemReads>,
    /// Held while organizations are changed.
    changing_organizations: tokio::sync::Mutex<()>,
    /// Held while revocations are acted on.
    following_revocations: tokio::sync::Mutex<()>,
}

impl LegalService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        identity: &Arc<IdentityService>,
        notifications: &Arc<NotificationsService>,
        intake: &Arc<IntakeService>,
        clearance: &Arc<ClearanceService>,
        releases: &Arc<ReleasesService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            identity: Opaque::new(Arc::clone(identity)),
            notifications: Opaque::new(Arc::clone(notifications)),
            intake: Opaque::new(Arc::clone(intake)),
            clearance: Opaque::new(Arc::clone(clearance)),
            releases: Opaque::new(Arc::clone(releases)),
            stuck_orders: Mutex::new(HashMap::new()),
            unopened_cases: Mutex::new(Vec::new()),
            erasing: tokio::sync::Mutex::new(()),
            escalating: tokio::sync::Mutex::new(()),
            excused_cases: tokio::sync::Mutex::default(),
            counted_cases: tokio::sync::Mutex::default(),
            excerpt_scans: Limiter::new(1),
            hold_watch: tokio::sync::Mutex::default(),
            last_attempts: tokio::sync::Mutex::default(),
            attachment_bytes_max: u64::MAX.into(),
            item_reads: search::item_reads::ItemReads::new(),
            changing_organizations: tokio::sync::Mutex::default(),
            following_revocations: tokio::sync::Mutex::default(),
        })
    }
}
