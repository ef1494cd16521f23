//! The use cases, grouped by domain. HTTP, the pages and the command line call the same ones, through [`Service`].
//!
//! Each domain is a struct that owns its state and holds the domains that it depends on, so dependencies cannot form a
//! cycle. [`Service::new`] builds them in dependency order.

#![forbid(unsafe_code)]

/// Forwards released methods of [`Service`] to a domain. A new operation needs no entry.
macro_rules! delegate {
    (
        to $domain:ident;
        $($(#[$attribute:meta])* async fn $name:ident(&$life:lifetime self $(, $argument:ident: $type:ty)* $(,)?) -> $output:ty;)+
    ) => {
        impl Service {
            $(
                #[doc = concat!("See `", stringify!($name), "` in the ", stringify!($domain), " domain.")]
                $(#[$attribute])*
                pub fn $name<$life>(&$life self $(, $argument: $type)*) -> futures_util::future::BoxFuture<$life, $output> {
                    self.$domain.$name($($argument),*)
                }
            )+
        }
    };
}

/// As `delegate!`, for operations that fail with a [`Rejection`]. [`Detailed`] returns it whole, and [`Service`] its error.
macro_rules! delegate_detailed {
    (
        to $domain:ident;
        $($(#[$attribute:meta])* async fn $name:ident(&$life:lifetime self $(, $argument:ident: $type:ty)* $(,)?) -> $output:ty;)+
    ) => {$(
        impl<$life> crate::Detailed<$life> {
            #[doc = concat!("See `", stringify!($name), "` in the ", stringify!($domain), " domain.")]
            $(#[$attribute])*
            pub fn $name(self $(, $argument: $type)*) -> futures_util::future::BoxFuture<$life, Result<$output, crate::Rejection>> {
                self.0.$domain.$name($($argument),*)
            }
        }

        impl Service {
            #[doc = concat!("See `", stringify!($name), "` in the ", stringify!($domain), " domain.")]
            $(#[$attribute])*
            pub fn $name<$life>(&$life self $(, $argument: $type)*) -> futures_util::future::BoxFuture<$life, Result<$output, ServiceError>> {
                Box::pin(futures_util::TryFutureExt::map_err(self.detailed().$name($($argument),*), |it| it.error))
            }
        }
    )+};
}

#[doc(hidden)]
pub mod admin_recovery;
mod api;
pub mod audit;
pub mod clearance;
mod cluster;
pub mod error;
#[doc(hidden)]
pub mod governance;
pub mod identity;
#[doc(hidden)]
pub mod installation;
pub mod intake;
pub mod jobs;
pub mod kernel;
pub mod legal;
pub mod notifications;
#[doc(hidden)]
pub mod portal;
#[doc(hidden)]
pub mod recovery;
pub mod registration;
mod rejection;
pub mod releases;
#[doc(hidden)]
pub mod setup;
mod startup;
pub mod transparency;
#[doc(hidden)]
pub mod upgrade;

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use attestry_connectors::raster::{OfficeProgram, PageDrawer};
use attestry_log::Log;
use attestry_macros::boxed;
use attestry_platform::{clock::Clock, disk::Disk, entropy::Entropy, opaque::Opaque};
use attestry_scrub::{ocr::Ocr, recognize::Recognizer};
use attestry_store::{full::FullLedger, ledger::Ledger};
use attestry_vault::Vault;

use self::{
    audit::AuditService,
    clearance::ClearanceService,
    clearance::documents::Documents,
    identity::IdentityService,
    intake::IntakeService,
    jobs::{Runner, Tick},
    kernel::Kernel,
    kernel::policies::Policies,
    legal::LegalService,
    notifications::NotificationsService,
    portal::PortalService,
    registration::RegistrationService,
    releases::ReleasesService,
    transparency::TransparencyService,
};
pub use self::{error::ServiceError, rejection::Rejection};

/// The service. Its methods are the released interface; pages and routes call the domains through its fields.
pub struct Service {
    #[doc(hidden)]
    pub kernel: Opaque<Arc<Kernel>>,
    #[doc(hidden)]
    pub transparency: Opaque<Arc<TransparencyService>>,
    #[doc(hidden)]
    pub identity: Opaque<Arc<IdentityService>>,
    #[doc(hidden)]
    pub notifications: Opaque<Arc<NotificationsService>>,
    #[doc(hidden)]
    pub intake: Opaque<Arc<IntakeService>>,
    #[doc(hidden)]
    pub clearance: Opaque<Arc<ClearanceService>>,
    #[doc(hidden)]
    pub releases: Opaque<Arc<ReleasesService>>,
    #[doc(hidden)]
    pub legal: Opaque<Arc<LegalService>>,
    #[doc(hidden)]
    pub audit: Opaque<Arc<AuditService>>,
    #[doc(hidden)]
    pub registration: Opaque<Arc<RegistrationService>>,
    #[doc(hidden)]
    pub portal: Opaque<Arc<PortalService>>,
    /// Runs the jobs that need no configuration: deleting abandoned drafts, a node's heartbeat, checking a shared guard,
    /// and indexing the journal.
    sweeper: Runner,
    is_shutting_down: AtomicBool,
    confinement: tokio::sync::OnceCell<installation::Finding>,
}

/// The operations of a [`Service`] whose refusals have a finer cause than their [`ServiceError`].
#[derive(Clone, Copy)]
pub struct Detailed<'a>(&'a Service);

impl Service {
    /// The same operations, failing with a [`Rejection`].
    #[must_use]
    pub const fn detailed(&self) -> Detailed<'_> {
        Detailed(self)
    }

    /// Builds a service; `public_entries` says whether anyone may read log entries. Must run inside a tokio runtime.
    #[must_use]
    pub fn new(
        log: Log,
        ledger: Arc<dyn Ledger>,
        vault: Vault,
        policies: Arc<Policies>,
        clock: Arc<dyn Clock>,
        entropy: Arc<dyn Entropy>,
        public_entries: bool,
    ) -> Self {
        let ledger = FullLedger::new(ledger);
        upgrade::encrypt_columns(&ledger, &vault);
        let kernel = Kernel::new(log, ledger, vault, policies, clock, entropy, public_entries);
        let transparency = TransparencyService::new(&kernel);
        let identity = IdentityService::new(&kernel);
        let notifications = NotificationsService::new(&kernel, &identity);
        let intake = IntakeService::new(&kernel);
        let clearance = ClearanceService::new(&kernel, &identity, &notifications, &intake);
        let releases = ReleasesService::new(
            &kernel,
            &transparency,
            &identity,
            &notifications,
            &intake,
            &clearance,
        );
        let legal =
            LegalService::new(&kernel, &identity, &notifications, &intake, &clearance, &releases);
        let audit =
            AuditService::new(&kernel, &transparency, &identity, &intake, &releases, &legal);
        let registration =
            RegistrationService::new(&kernel, &identity, &intake, &clearance, &releases, &legal);
        let portal = PortalService::new(&kernel, &identity, &notifications, &intake, &legal);
        let mut sweeper = Runner::new(Tick::default());
        sweeper.spawn(&intake, Box::new(jobs::Sweep));
        if kernel.ledger.nodes().is_some() {
            sweeper.spawn(&kernel, Box::new(jobs::Heartbeat));
        }
        if kernel.log.may_lag() {
            sweeper.spawn(&kernel, Box::new(jobs::Reconcile));
        }
        // Requests consult the journal only about what a restore lost.
        if !kernel.log.lineage().successions().is_empty() {
            sweeper.spawn(&kernel, Box::new(jobs::IndexJournal));
        }
        Self {
            kernel: Opaque::new(kernel),
            transparency: Opaque::new(transparency),
            identity: Opaque::new(identity),
            notifications: Opaque::new(notifications),
            intake: Opaque::new(intake),
            clearance: Opaque::new(clearance),
            releases: Opaque::new(releases),
            legal: Opaque::new(legal),
            audit: Opaque::new(audit),
            registration: Opaque::new(registration),
            portal: Opaque::new(portal),
            sweeper,
            confinement: tokio::sync::OnceCell::new(),
            is_shutting_down: AtomicBool::new(false),
        }
    }

    /// Sets what reads the text in images.
    #[must_use]
    pub fn with_picture_reader(self, reader: Option<Arc<dyn Ocr>>) -> Self {
        self.intake.pictures.set(reader);
        self
    }

    /// Sets the model that finds names for contractors and reviewers. Logged scans do not use it.
    pub fn set_name_model(&self, model: Option<Arc<dyn Recognizer>>) {
        self.intake.name_model.set(model);
    }

    /// Whether there is a model that finds names.
    #[must_use]
    pub fn has_name_model(&self) -> bool {
        self.intake.name_model.get().is_some()
    }

    /// Sets what renders pages of PDF files.
    #[must_use]
    pub fn with_page_drawer(self, drawer: Option<PageDrawer>) -> Self {
        self.clearance.drawer.set(drawer.map(Arc::new));
        self
    }

    /// Sets what converts Office documents to PDF.
    #[must_use]
    pub fn with_office_program(self, program: Option<OfficeProgram>) -> Self {
        self.clearance.documents.set(program.map(Documents::new).map(Arc::new));
        self
    }

    /// Sets the disk whose free space is watched.
    #[must_use]
    pub fn with_disk(self, disk: Disk) -> Self {
        self.audit.restored_at.set(disk.restored_at());
        self.audit.disk.set(Some(disk));
        self
    }

    /// Whether a request token of this time may have been used before a restore, which lost the record of that.
    #[doc(hidden)]
    #[must_use]
    pub fn predates_restore(&self, issued_at: i64) -> bool {
        self.audit.restored_at.get().is_some_and(|at| issued_at < at && at <= self.now())
    }

    /// The log.
    #[must_use]
    pub fn log(&self) -> &Log {
        &self.kernel.log
    }

    /// The vault.
    #[must_use]
    pub fn vault(&self) -> &Vault {
        &self.kernel.vault
    }

    /// The ledger.
    #[must_use]
    pub fn ledger(&self) -> &dyn Ledger {
        &*self.kernel.ledger
    }

    /// The ledger, with the stores that it may lack.
    #[doc(hidden)]
    #[must_use]
    pub fn full_ledger(&self) -> &FullLedger {
        &self.kernel.ledger
    }

    /// Unix seconds.
    #[must_use]
    pub fn now(&self) -> i64 {
        self.kernel.now()
    }

    /// Fresh random bytes.
    #[doc(hidden)]
    #[must_use]
    pub fn random<const N: usize>(&self) -> [u8; N] {
        self.kernel.random()
    }

    /// Makes readiness checks fail from now on. Requests and jobs continue.
    #[doc(hidden)]
    pub fn announce_shutdown(&self) {
        self.is_shutting_down.store(true, Ordering::Relaxed);
    }

    /// Whether a shutdown was announced or has begun.
    #[doc(hidden)]
    #[must_use]
    pub fn is_shutting_down(&self) -> bool {
        self.is_shutting_down.load(Ordering::Relaxed) || self.kernel.is_closing()
    }

    /// Lets no further job run begin. Runs under way finish by themselves, with nothing half done.
    pub fn end_rounds(&self) {
        self.kernel.closing.cancel();
    }

    /// Finishes what is queued and releases the log.
    pub async fn close(self) {
        self.end_rounds();
        self.intake.stop_reading().await;
        let (sweeper, kernel) = self.dismantle();
        sweeper.join_within(std::time::Duration::ZERO).await;
        if let Some(kernel) = Arc::into_inner(kernel) {
            kernel.log.close().await;
        }
    }

    /// Drops the domains, and with them their references to the kernel.
    fn dismantle(self) -> (Runner, Arc<Kernel>) {
        (self.sweeper, Arc::clone(&self.kernel))
    }
}

#[cfg(test)]
mod tests {
    /// The policy bundle that ships with the program.
    pub(crate) fn policies() -> Vec<(String, Vec<u8>)> {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies");
        attestry_platform::disk::read_folder(folder.as_ref()).unwrap()
    }
}
