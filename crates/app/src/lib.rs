//! The composition root: only it names concrete stores, keys, clocks and entropy.
//!
//! This crate is internal. Its stable items are re-exported as `attestry::app` and `attestry::config`.

#![forbid(unsafe_code)]

pub mod admin_recovery;
pub mod backends;
pub mod backup;
pub mod config;
pub mod database;
mod error;
mod first_start;
pub mod fsck;
#[doc(hidden)]
pub mod inspect;
#[doc(hidden)]
pub mod maintenance;
mod pairing;
mod presence;
pub mod reload;
pub mod relocate;
#[doc(hidden)]
pub mod replica;
pub mod restore;
#[doc(hidden)]
pub mod signing_keys;
mod sqlite_files;
mod stores;
mod upkeep;

use std::{
    path::Path,
    sync::{Arc, LazyLock},
    time::Duration,
};

use attestry_assets as assets;
use attestry_connectors::{
    mail::Courier,
    ocr,
    raster::{OfficeProgram, PageDrawer},
    timestamp::Authority,
    webhook::Caller,
    witness::Witness,
};
use attestry_http::{
    self as http, AppState, EntriesAccess,
    limits::Limits,
    oidc::Oidc,
    server::{ListenError, Listener},
};
use attestry_log::{Open, guard::DirectoryLock, lineage};
use attestry_platform::{
    clock::{Clock, SystemClock},
    disk::Disk,
    entropy::{Entropy, OsEntropy},
    keys::LogSigners,
};
use attestry_service::{
    Service, ServiceError,
    identity::enroll::Invited,
    jobs::{Job, Runner, Tick},
    kernel::{genesis, policies::Policies},
};
use attestry_store::{full::FullLedger, ledger::Ledger};
use attestry_vault::{Vault, VaultError, VaultParts, remove_unfinished};
use attestry_web as web;

use self::{backends::Backends, error::start_error, stores::Stores};
use crate::config::{DEFAULT_ORIGIN, Identity, Listen, Storage};

pub use self::error::{StartError, start_failure};

/// What a directory may hold and still count as empty.
const HARMLESS: [&str; 2] = ["lock", "lost+found"];

/// Grace period for running jobs at shutdown.
const JOBS_END_WITHIN: Duration = Duration::from_secs(10);

/// Binds the socket and then opens everything, so that a service that cannot listen leaves no new log behind.
///
/// # Errors
/// See [`StartError`].
pub async fn start(
    storage: &Storage,
    identity: Identity,
    listen: &Listen,
) -> Result<Listening, StartError> {
    start_on(storage, Backends::default(), identity, listen, Tick::default()).await
}

/// As [`start`], with the stores and the tick that drives background jobs.
pub async fn start_on(
    storage: &Storage,
    backends: Backends,
    identity: Identity,
    listen: &Listen,
    tick: Tick,
) -> Result<Listening, StartError> {
    let listener = bind(listen).await?;
    Application::open_on(storage, backends, identity, tick).await?.on(listener, listen)
}

async fn bind(listen: &Listen) -> Result<Listener, ListenError> {
    require_public_url(listen)?;
    Listener::bind(listen.address, listen.tls.as_ref(), listen.trusted_proxy).await
}

fn require_public_url(listen: &Listen) -> Result<(), ListenError> {
    let address = listen.address;
    if listen.public_url.is_none() && (listen.trusted_proxy || address.ip().is_unspecified()) {
        return Err(match &listen.tls {
            None if !listen.trusted_proxy => ListenError::PlainBeyondLoopback { address },
            _ => ListenError::NoPublicUrl { address },
        });
    }
    Ok(())
}

/// A running service, without a socket. Its background jobs end when it is closed or dropped.
pub struct Application {
    service: Arc<Service>,
    stores: Stores,
    identity: Identity,
    jobs: Runner,
    courier: Option<Box<Courier>>,
    /// Held so that no second process uses the data directory.
    _lock: DirectoryLock,
}

impl Application {
    /// Opens everything in the data directory, creating what is missing.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn open(storage: &Storage, identity: Identity) -> Result<Self, StartError> {
        Self::open_with_tick(storage, identity, Tick::default()).await
    }

    /// As [`Application::open`], with the tick that drives background jobs.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn open_with_tick(
        storage: &Storage,
        identity: Identity,
        tick: Tick,
    ) -> Result<Self, StartError> {
        Self::open_on(storage, Backends::default(), identity, tick).await
    }

    /// As [`Application::open_with_tick`], on these stores.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn open_on(
        storage: &Storage,
        mut backends: Backends,
        identity: Identity,
        tick: Tick,
    ) -> Result<Self, StartError> {
        restore::refuse_unfinished(storage)?;
        let is_empty = !backends.has_ledger(storage);
        let paired = backends.check_locations(storage, !is_empty);
        paired.map_err(|error| pairing::unusable(storage, error))?;
        backends.replica.check(storage, backends.database().is_none()).map_err(start_error)?;
        if is_empty {
            first_start::require_allowed(storage, &backends)?;
            first_start::refuse_second_log(storage, &backends, identity.origin.as_deref())?;
            Box::pin(first_start::refuse_used_replica(storage, &backends)).await?;
        }
        make_private(&storage.data)?;
        let lock = DirectoryLock::acquire(&storage.data)?;
        let policies = load_policies(&identity)?;
        let office = identity.office_program.as_deref();
        let office =
            office.map(|program| OfficeProgram::open(program, &storage.data)).transpose()?;
        let database = backends.database().map(|database| database.name().to_owned());
        if is_empty {
            Box::pin(backends.adopt_signing_keys(storage)).await.map_err(start_error)?;
            record(storage, &backends, database.as_deref())?;
            backends.claim(storage).await?;
        }
        let mut stores = Stores::open(storage, backends.take_database()).await?;
        let service = Self::service_on(&mut stores, storage, &backends, &identity, policies).await;
        // An additional node's directory is paired only after the stores are known to match.
        match service.and_then(|it| record(storage, &backends, database.as_deref()).map(|()| it)) {
            Ok(service) => {
                let service = Arc::new(service.with_office_program(office));
                Self {
                    service,
                    stores,
                    identity,
                    jobs: Runner::new(tick),
                    courier: backends.courier.take(),
                    _lock: lock,
                }
                .prepared([upkeep::job(&backends), presence::job(&backends)])
                .await
            }
            Err(error) => {
                // Closing removes the write-ahead log, which would mask a ledger that is copied here afterwards.
                stores.close().await;
                Err(error)
            }
        }
    }

    async fn service_on(
        stores: &mut Stores,
        storage: &Storage,
        backends: &Backends,
        identity: &Identity,
        policies: Arc<Policies>,
    ) -> Result<Service, StartError> {
        let ledger = stores.ledger();
        let full = FullLedger::new(Arc::clone(&ledger));
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let entropy: Arc<dyn Entropy> = Arc::new(OsEntropy);
        let origin = origin(&*ledger, identity.origin.as_deref()).await?;
        require_local_vault(storage, backends, stores).await?;
        let signers = match ledger.head().await? {
            Some(_) => LogSigners::read(&storage.log_keys())?,
            None => {
                first_start::require_allowed(storage, backends)?;
                LogSigners::create(&storage.log_keys(), &*entropy)?
            }
        };
        if Box::pin(backends.check_signers(&signers)).await.map_err(start_error)? {
            tracing::warn!("the log's signing keys can be exported from the key service");
        }
        let signers = backends.connect_signers(signers).map_err(start_error)?;
        let guard = backends.guard(storage, &origin)?;
        if ledger.head().await?.is_none() {
            first_start::begin(storage, &*guard)?;
            if let Some(version) = backends.new_log_format {
                full.formats().set_format_version(version).await?;
            }
        }
        let guard = Box::pin(stores.replicate(storage, backends, &signers, guard)).await?;
        let policies = policies.for_format(full.formats().format_version().await?);
        let log = Open {
            origin: origin.clone(),
            ledger: Arc::clone(&ledger),
            guard,
            signers: signers.clone(),
            clock: Arc::clone(&clock),
            entropy: Arc::clone(&entropy),
        };
        let first = genesis::genesis(&signers, &origin, policies.files(), clock.now())?;
        let log = log.run(|| first).await?;
        // Only now is the data known to be current.
        if matches!(backends.replica, replica::Setting::Off) {
            Box::pin(replica::end(storage, backends, &signers)).await.map_err(start_error)?;
        }
        if !backends.has_remote_guard() {
            presence::mark_guard(&storage.guard);
        }
        let vault = open_vault(storage, backends, stores, &entropy).await?;
        let public_entries = identity.entries == EntriesAccess::Public;
        let service = Service::new(log, ledger, vault, policies, clock, entropy, public_entries);
        if let Some(file) = backends.security_events.clone() {
            let name = file.clone().unwrap_or_default();
            service.write_security_events(file).map_err(|error| {
                let text = format!("cannot write security events to {}: {error}", name.display());
                start_error(attestry_client::failure::Failure::usage(text))
            })?;
        }
        let service = service.with_picture_reader(ocr::engine()).with_disk(Disk::of(&storage.data));
        Ok(service
            .with_workers(backends.workers.clone())
            .with_page_drawer(PageDrawer::of_this_program()))
    }

    /// Runs start-up work before serving. On failure, closes every file, so that the next start
    /// finds nothing locked.
    async fn prepared(mut self, for_stores: [Option<Job>; 2]) -> Result<Self, StartError> {
        if let Err(error) = self.service.prepare().await {
            self.close().await;
            return Err(error.into());
        }
        self.jobs.start(&self.service, Job::catch_up());
        self.jobs.start(&self.service, Job::clean_up());
        self.jobs.start(&self.service, Job::index());
        self.jobs.start(&self.service, Job::count_answers());
        if self.identity.scan {
            self.jobs.start(&self.service, Job::scan());
        }
        if self.service.is_node() {
            self.jobs.start(&self.service, Job::purge());
        }
        for job in for_stores.into_iter().flatten() {
            self.jobs.start(&self.service, job);
        }
        Ok(self)
    }

    /// The use cases.
    #[must_use]
    pub fn service(&self) -> &Arc<Service> {
        &self.service
    }

    /// Binds the socket and attaches the router.
    ///
    /// # Errors
    /// [`StartError::Listen`] or [`StartError::Metrics`].
    pub async fn listen(self, listen: &Listen) -> Result<Listening, StartError> {
        let listener = bind(listen).await?;
        self.on(listener, listen)
    }

    fn on(mut self, listener: Listener, listen: &Listen) -> Result<Listening, StartError> {
        let base_url: Arc<str> = match &listen.public_url {
            Some(url) => url.trim_end_matches('/').into(),
            None => listener.base_url().into(),
        };
        self.service.set_public_url(&base_url);
        let courier = listen.mail.clone().map(Courier::new).transpose()?;
        let courier = courier.or(self.courier.take().map(|boxed| *boxed));
        self.jobs.start(&self.service, Job::mail(courier));
        let caller = Caller::new(listen.webhooks).map_err(StartError::Webhooks)?;
        self.jobs.start(&self.service, Job::webhooks(caller));
        let metrics = http::metrics::install()?;
        if let Some(settings) = listen.timestamp.clone() {
            let authority = Authority::new(settings).map_err(StartError::Timestamp)?;
            self.jobs.start(&self.service, Job::timestamps(authority));
        }
        if let Some(settings) = listen.witnesses.clone() {
            let witnesses = Witness::all(settings).map_err(StartError::Witnesses)?;
            for witness in self.service.with_witnesses(witnesses) {
                self.jobs.start(&self.service, Job::cosign(Arc::clone(witness)));
            }
        }
        let oidc =
            listen.oidc.clone().map(|settings| Oidc::new(settings, &base_url)).transpose()?;
        if let Some(settings) = &listen.oidc {
            let groups = settings.grants.iter().map(|grant| grant.group.clone()).collect();
            self.service.set_managed_roles(settings.granted(&groups));
        }
        let state = AppState {
            service: Arc::clone(&self.service),
            entries: self.identity.entries,
            base_url: Arc::clone(&base_url),
            metrics,
            oidc: oidc.map(Arc::new),
            webhooks: listen.webhooks,
            notices: Arc::default(),
            links: Arc::default(),
        };
        // Behind a proxy, all callers come from its address.
        let per_peer_max =
            if listen.trusted_proxy { usize::MAX } else { Limits::default().per_peer_max };
        let limits = Limits { per_peer_max, ..Limits::default() };
        Ok(Listening {
            application: self,
            listener,
            base_url,
            state,
            limits,
            metrics_listener: None,
        })
    }

    /// Drains queued work and closes every file.
    pub async fn close(self) {
        let Self { service, stores, jobs, .. } = self;
        service.end_rounds();
        jobs.join_within(JOBS_END_WITHIN).await;
        service.flush_security_events();
        if let Ok(service) = Arc::try_unwrap(service) {
            service.close().await;
        }
        stores.close().await;
    }
}

/// A service with a bound socket.
pub struct Listening {
    application: Application,
    listener: Listener,
    base_url: Arc<str>,
    state: AppState,
    limits: Limits,
    metrics_listener: Option<Listener>,
}

impl Listening {
    /// The public base URL.
    #[must_use]
    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// The use cases.
    #[must_use]
    pub fn service(&self) -> &Arc<Service> {
        self.application.service()
    }

    /// Treats the identity provider's e-mail addresses as verified unless it marks them unverified.
    #[must_use]
    pub fn trusting_provider_addresses(mut self) -> Self {
        // The `Arc` is not shared until serving starts.
        if let Some(oidc) = self.state.oidc.as_mut().and_then(Arc::get_mut) {
            oidc.trust_addresses();
        }
        self
    }

    /// Accepts ID tokens that name these audiences besides the service's client ID.
    #[must_use]
    pub fn trusting_provider_audiences(mut self, audiences: Vec<String>) -> Self {
        if let Some(oidc) = self.state.oidc.as_mut().and_then(Arc::get_mut) {
            oidc.trust_audiences(audiences);
        }
        self
    }

    /// Serves `/metrics` there, and no longer with the other routes.
    #[doc(hidden)]
    #[must_use]
    pub fn with_metrics_listener(self, metrics_listener: Option<Listener>) -> Self {
        Self { metrics_listener, ..self }
    }

    /// The URL of the metrics, if they have an address of their own.
    #[doc(hidden)]
    #[must_use]
    pub fn metrics_url(&self) -> Option<String> {
        self.metrics_listener.as_ref().map(|it| format!("{}/metrics", it.base_url()))
    }

    /// The invitation for the first administrator, while nobody is enrolled.
    ///
    /// # Errors
    /// A failing store.
    pub async fn first_invitation(&self) -> Result<Option<(Invited, String)>, StartError> {
        let invited = self.service().invite_first_admin().await?;
        Ok(invited.map(|invited| {
            let link = attestry_http::routes::identity::keys::enrolment_link(
                &self.base_url,
                &invited.code,
            );
            (invited, link)
        }))
    }

    /// Serves until `stop` resolves, then closes everything.
    ///
    /// # Errors
    /// [`StartError::Listen`].
    pub async fn serve(
        self,
        stop: impl Future<Output = ()> + Send + 'static,
    ) -> Result<(), StartError> {
        let router = web::router(self.state.clone(), self.limits);
        let served = match self.metrics_listener {
            None => {
                drop(self.state);
                self.listener.serve(router, stop).await
            }
            Some(listener) => {
                let [router, metrics] = http::metrics::split_off(router, self.state);
                let (serving, ended) = tokio::sync::oneshot::channel::<()>();
                let main = async {
                    let _until_it_ends = serving;
                    self.listener.serve(router, stop).await
                };
                let metrics = listener.serve(metrics, async { drop(ended.await) });
                let (main, metrics) = tokio::join!(main, metrics);
                main.and(metrics)
            }
        };
        self.application.close().await;
        Ok(served?)
    }

    /// As [`Self::serve`], with the demo's entry page. The caller must listen on loopback only.
    #[doc(hidden)]
    pub async fn serve_demo(
        self,
        demo: web::demo::Demo,
        stop: impl Future<Output = ()> + Send + 'static,
    ) -> Result<(), StartError> {
        let router = web::demo::router(self.state, self.limits, demo);
        let served = self.listener.serve(router, stop).await;
        self.application.close().await;
        Ok(served?)
    }
}

/// Records the other stores' locations in the data directory.
fn record(
    storage: &Storage,
    backends: &Backends,
    database: Option<&str>,
) -> Result<(), StartError> {
    if let Some(name) = database {
        database::record_name(storage, name)?;
    }
    backends.record(storage)
}

/// Refuses a vault directory that has never held a file while the database lists some, as when its disk is not mounted.
/// An erasure would otherwise find nothing to delete, and certify files that still exist.
async fn require_local_vault(
    storage: &Storage,
    backends: &Backends,
    stores: &Stores,
) -> Result<(), StartError> {
    let path = storage.vault();
    let objects = path.join("objects");
    if backends.has_remote_vault() || objects.is_dir() {
        return Ok(());
    }
    let stored =
        stores.files().bytes().await.map_err(VaultError::from).map_err(ServiceError::from)?;
    if stored == 0 {
        return Ok(());
    }
    let reason = "the database lists stored files. Mount the vault's disk, or restore a backup. If the files are \
        lost for good, create that directory to start without them";
    let source = object_store::Error::NotFound {
        path: objects.display().to_string(),
        source: reason.into(),
    };
    Err(StartError::Vault { path, source })
}

/// Opens the vault, either exclusively or as a node whose objects are in a bucket.
async fn open_vault(
    storage: &Storage,
    backends: &Backends,
    stores: &mut Stores,
    entropy: &Arc<dyn Entropy>,
) -> Result<Vault, StartError> {
    let keyring = stores.open_keyring(storage).await?;
    let objects = stores.replicated_objects(backends.objects(storage)?);
    if !backends.has_remote_vault() {
        let path = storage.vault();
        remove_unfinished(&path).map_err(|source| StartError::Vault { path, source })?;
    }
    let (files, kek) = (stores.files(), stores.replicated_kek(backends.kek(storage)?));
    let parts = VaultParts { keyring, files, kek, objects, entropy: Arc::clone(entropy) };
    Ok(Vault::open(parts).await?)
}

/// The built-in policy bundle, loaded on first use.
static BUILT_IN: LazyLock<Result<Arc<Policies>, String>> = LazyLock::new(|| {
    Policies::load_trusted(assets::policies()).map(Arc::new).map_err(|error| error.to_string())
});

fn load_policies(identity: &Identity) -> Result<Arc<Policies>, StartError> {
    let unusable = |path: &Path, reason| StartError::Policies { path: path.to_owned(), reason };
    match &identity.policies {
        None => BUILT_IN.clone().map_err(|reason| unusable(Path::new("(built in)"), reason)),
        Some(folder) => read_policies(folder).map(Arc::new).map_err(|why| unusable(folder, why)),
    }
}

fn read_policies(folder: &Path) -> Result<Policies, String> {
    let files = assets::read_folder(folder).map_err(|error| error.to_string())?;
    let policies = Policies::load(files).map_err(|error| error.to_string())?;
    if policies.has_scan_rules() {
        policies.scan_rules().map_err(|error| error.to_string())?;
    }
    Ok(policies)
}

/// The log's first origin, or `asked` if the log is new. For a successor, `asked` must match the current origin.
async fn origin(ledger: &dyn Ledger, asked: Option<&str>) -> Result<String, StartError> {
    use attestry_proof::{cose::SignedStatement, size::LeafIndex};
    let genesis = ledger.entries(LeafIndex(0), 1).await?.into_iter().next();
    let Some(genesis) = genesis else { return Ok(asked.unwrap_or(DEFAULT_ORIGIN).to_owned()) };
    let found = SignedStatement::parse_entry(&genesis.entry)
        .map_err(ServiceError::from)?
        .header()
        .audience
        .clone();
    let lineage = lineage::read(ledger).await?;
    let current = lineage.current(&found).to_owned();
    match asked {
        Some(required) if required != current => {
            Err(StartError::OtherOrigin { found: current, required: required.to_owned() })
        }
        _ => Ok(found),
    }
}

/// Makes a directory that only its owner can enter.
fn make_private(path: &std::path::Path) -> Result<(), StartError> {
    let mut builder = std::fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(path).map_err(|source| StartError::Directory { path: path.into(), source })
}
