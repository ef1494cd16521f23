//! Releases: cleared submissions that go to consumers together, under one signed commitment.

pub mod agreements;
mod ahead;
mod announce;
pub(crate) mod availability;
#[doc(hidden)]
pub mod contents;
mod create;
mod delivery;
mod evidence;
mod facade;
pub(crate) mod facts;
pub(crate) mod history;
pub(crate) mod inclusion;
mod links;
mod lost;
mod misuse;
mod narrowed;
mod notify;
#[doc(hidden)]
pub mod preview;
pub(crate) mod prompts;
#[doc(hidden)]
pub mod restriction;
mod select;
mod stream;
#[doc(hidden)]
pub mod totals;
pub mod uses;
pub mod withdrawals;
#[doc(hidden)]
pub mod zip;

use std::sync::Arc;

use attestry_platform::opaque::Opaque;
use attestry_proof::{
    payload::{Payload, release::Release},
    release::Member,
    size::LeafIndex,
};
use attestry_store::{
    ledger::{KeyRecord, StoredPayload},
    releases::ReleaseRecord,
};
use uuid::Uuid;

use super::ServiceError;
use crate::{
    boxed,
    clearance::ClearanceService,
    identity::IdentityService,
    intake::IntakeService,
    kernel::{
        Kernel,
        authorize::{Action, Thing},
    },
    notifications::NotificationsService,
    transparency::TransparencyService,
};

pub use self::create::NewRelease;
pub use self::evidence::{Begun, Download};
pub use self::links::{LINK_SECONDS, LINK_SECONDS_MAX, OpenedLink, ReleaseLink};
pub use self::select::{Selection, SelectionError};

/// Releases in one answer.
pub const RELEASES_MAX: u32 = 200;
/// Members read at once.
pub const MEMBERS_PER_PAGE: u32 = 4096;

/// Largest release whose files are counted when somebody looks at it; its data card counts them all.
const COUNTED_MAX: u64 = 20_000;

/// A release, and what its statement says.
#[derive(Clone, Debug)]
pub struct ReleaseTold {
    /// Where it is.
    pub record: ReleaseRecord,
    /// What was said.
    pub said: Release,
}

/// The releases domain: the domains that it depends on, then its own state.
#[doc(hidden)]
pub struct ReleasesService {
    kernel: Opaque<Arc<Kernel>>,
    transparency: Opaque<Arc<TransparencyService>>,
    identity: Opaque<Arc<IdentityService>>,
    notifications: Opaque<Arc<NotificationsService>>,
    intake: Opaque<Arc<IntakeService>>,
    clearance: Opaque<Arc<ClearanceService>>,
    /// The state of the legal holds of which recipients were last notified.
    holds_notified: tokio::sync::Mutex<Option<(i64, i64)>>,
    /// Held while a release's answers are counted, so that this node does not count them twice at once.
    counting: tokio::sync::Mutex<()>,
    /// Members in which a download broke off for a reason other than its recipient.
    suspects: Opaque<crate::kernel::sync::Mutex<std::collections::HashSet<Uuid>>>,
}

impl ReleasesService {
    pub(crate) fn new(
        kernel: &Arc<Kernel>,
        transparency: &Arc<TransparencyService>,
        identity: &Arc<IdentityService>,
        notifications: &Arc<NotificationsService>,
        intake: &Arc<IntakeService>,
        clearance: &Arc<ClearanceService>,
    ) -> Arc<Self> {
        Arc::new(Self {
            kernel: Opaque::new(Arc::clone(kernel)),
            transparency: Opaque::new(Arc::clone(transparency)),
            identity: Opaque::new(Arc::clone(identity)),
            notifications: Opaque::new(Arc::clone(notifications)),
            intake: Opaque::new(Arc::clone(intake)),
            clearance: Opaque::new(Arc::clone(clearance)),
            holds_notified: tokio::sync::Mutex::default(),
            counting: tokio::sync::Mutex::default(),
            suspects: Opaque::new(
                crate::kernel::sync::Mutex::new(std::collections::HashSet::new()),
            ),
        })
    }
}

impl ReleasesService {
    /// Releases of a program, newest first: a page of those before `before`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn releases(
        &self,
        caller: &KeyRecord,
        program: &str,
        before: LeafIndex,
    ) -> Result<Vec<ReleaseTold>, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ReadReleases, Thing::Program(program))?;
        let before =
            self.kernel.restrictions.suspended_at(caller).map_or(before, |at| at.min(before));
        let records = self.kernel.ledger.releases().releases(program, before, RELEASES_MAX).await?;
        let mut told = Vec::with_capacity(records.len());
        for record in records {
            told.push(self.tell_release(record).await?);
        }
        Ok(told)
    }

    /// One release.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn release(
        &self,
        caller: &KeyRecord,
        program: &str,
        version: &str,
    ) -> Result<ReleaseTold, ServiceError> {
        self.kernel.authorize(Some(caller), Action::ReadReleases, Thing::Program(program))?;
        let record = self.kernel.ledger.releases().release(program, version).await?;
        let record = record.ok_or_else(|| no_release(program, version))?;
        // A suspended consumer still has to follow the recalls of earlier releases.
        if self.kernel.restrictions.suspended_at(caller).is_some_and(|at| at < record.index) {
            let suspended = crate::kernel::restrictions::Restriction::Suspended;
            return Err(self.kernel.restricted(suspended, Action::ReadReleases));
        }
        self.tell_release(record).await
    }

    /// Members of a release that the caller was shown, in ascending order, a page after `after`.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn members_of_release(
        &self,
        release: &ReleaseTold,
        after: Option<Uuid>,
    ) -> Result<Vec<Member>, ServiceError> {
        self.require_logged(&release.record).await?;
        let id = release.record.id;
        let members =
            self.kernel.ledger.releases().release_members(id, after, MEMBERS_PER_PAGE).await?;
        Ok(members.into_iter().map(|record| record.member).collect())
    }

    /// Files of a release that the caller was shown, and their bytes; `None` where counting takes too long.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn size_of_release(
        &self,
        release: &ReleaseTold,
    ) -> Result<Option<(u64, u64)>, ServiceError> {
        if release.said.count > COUNTED_MAX {
            return Ok(None);
        }
        Ok(Some(self.kernel.ledger.releases().release_size(release.record.id).await?))
    }

    async fn tell_release(&self, record: ReleaseRecord) -> Result<ReleaseTold, ServiceError> {
        let unreadable = || no_release(&record.program, &record.version);
        let bytes = match self.kernel.ledger.payload(record.index).await? {
            Some((_, StoredPayload::Public(bytes))) => bytes,
            _ => self.lost_payload(record.id).await?.ok_or_else(unreadable)?,
        };
        match Payload::parse(&bytes, false)? {
            Payload::Release(said) => Ok(ReleaseTold { said: said.body().clone(), record }),
            _ => Err(unreadable()),
        }
    }
}

pub(super) fn no_release(program: &str, version: &str) -> ServiceError {
    ServiceError::NotFound { what: "release", id: format!("{version} of the program {program}") }
}
