//! The composition root: alone in naming concrete stores, keys, clocks and randomness.

pub mod database;
pub mod fsck;
pub mod reload;
mod stores;

use std::{
    path::{Path, PathBuf},
    sync::{Arc, LazyLock},
    time::Duration,
};

use attestry_connectors::{
    mail::{Courier, MailSetupError, settings::MailSettingsError},
    ocr,
    raster::{OfficeError, OfficeProgram, PageDrawer},
    timestamp::{Authority, settings::TimestampSettingsError},
    webhook::Caller,
    witness::{Witness, settings::WitnessSettingsError},
};
use attestry_http::{
    self as http, AppState, EntriesAccess,
    limits::Limits,
    oidc::{Oidc, OidcSetupError, settings::SettingsError},
    server::{ListenError, Listener},
};
use attestry_log::{
    Open, OpenError,
    guard::{self, FileGuard, Guard as _, GuardError, lock_directory},
};
use attestry_platform::{
    clock::{Clock, SystemClock},
    disk::Disk,
    entropy::{Entropy, OsEntropy},
    keys::{LogSigners, file::KeyFileError},
};
use attestry_proof::size::TreeSize;
use attestry_service::{
    Service, ServiceError,
    identity::enroll::Invited,
    jobs::{Job, Runner, Tick},
    kernel::{genesis, policies::Policies},
};
use attestry_store::{
    keyring::KeyringError,
    ledger::{Ledger, StoreError},
    postgres::{Contents, Database},
};
use attestry_vault::{
    FileKek, KekError, KeysError, Vault, VaultParts, local_objects, remove_unfinished,
};
use attestry_web as web;

use self::stores::Stores;
use crate::{
    assets,
    config::{DEFAULT_ORIGIN, Identity, Listen, Storage},
};

/// Time that running jobs have to finish once the service closes.
const JOBS_END_WITHIN: Duration = Duration::from_secs(10);

/// Why the service does not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The data directory is in use.
    #[error(transparent)]
    Guard(#[from] GuardError),
    /// The log does not open.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// A key file cannot be used.
    #[error(transparent)]
    KeyFile(#[from] KeyFileError),
    /// The ledger cannot be opened.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The keyring cannot be opened.
    #[error(transparent)]
    Keyring(#[from] KeyringError),
    /// The key-encryption keys cannot be used.
    #[error(transparent)]
    Kek(#[from] KekError),
    /// Keyring and key-encryption keys do not fit.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The vault's directory cannot be used.
    #[error("the vault at {path} cannot be used: {source}")]
    Vault {
        /// Its directory.
        path: PathBuf,
        /// What is wrong.
        source: object_store::Error,
    },
    /// The policies cannot be read.
    #[error("the policies at {path} cannot be used: {reason}")]
    Policies {
        /// Their folder.
        path: PathBuf,
        /// What is wrong.
        reason: String,
    },
    /// The keys belong to a log whose database is gone.
    #[error(
        "the keys in {keys} belong to an existing log, but the database is empty: it was lost, \
         or --data points to the wrong directory. A new log with the same keys would fork the \
         history; restore the database, or start a new log in an empty --data directory"
    )]
    KeysInUse {
        /// Their directory.
        keys: PathBuf,
    },
    /// The data directory belongs to another log.
    #[error(
        "the data directory holds the log {found:?}, not {required:?}; omit --origin, or use \
         another --data"
    )]
    OtherOrigin {
        /// Origin in the data directory.
        found: String,
        /// Origin asked for.
        required: String,
    },
    /// The first statements could not be made.
    #[error(transparent)]
    Service(#[from] ServiceError),
    /// The service cannot listen.
    #[error(transparent)]
    Listen(#[from] ListenError),
    /// The file about the identity provider cannot be used.
    #[error(transparent)]
    OidcSettings(#[from] SettingsError),
    /// Signing in through the identity provider cannot be offered.
    #[error("cannot set up sign-in through the identity provider: {0}")]
    Oidc(#[from] OidcSetupError),
    /// The file about the mail server cannot be used.
    #[error(transparent)]
    MailSettings(#[from] MailSettingsError),
    /// Mail cannot be sent.
    #[error("cannot set up e-mail: {0}")]
    Mail(#[from] MailSetupError),
    /// What is said about the time-stamping authority cannot be used.
    #[error(transparent)]
    TimestampSettings(#[from] TimestampSettingsError),
    /// No time-stamping authority can be asked.
    #[error("cannot set up the timestamp authority: {0}")]
    Timestamp(reqwest::Error),
    /// The file about witnesses cannot be used.
    #[error(transparent)]
    WitnessSettings(#[from] WitnessSettingsError),
    /// No witness can be asked.
    #[error("cannot set up witnesses: {0}")]
    Witnesses(reqwest::Error),
    /// Nobody can be called.
    #[error("cannot set up webhooks: {0}")]
    Webhooks(reqwest::Error),
    /// Documents cannot be made PDF files.
    #[error(transparent)]
    Office(#[from] OfficeError),
    /// Metrics cannot be recorded.
    #[error("metrics cannot be recorded: {0}")]
    Metrics(#[from] metrics_exporter_prometheus::BuildError),
    /// A directory cannot be made.
    #[error("cannot create the directory {path}: {source}")]
    Directory {
        /// Which one.
        path: PathBuf,
        /// What the system reported.
        source: std::io::Error,
    },
}

/// Binds the socket and then opens everything, so that a service that cannot listen leaves no new log behind.
///
/// # Errors
/// See [`StartError`].
pub async fn start(
    storage: &Storage,
    identity: Identity,
    listen: &Listen,
) -> Result<Listening, StartError> {
    start_on(storage, None, identity, listen, Tick::default()).await
}

/// As [`start`], with the database and the tick that drives background jobs.
pub(crate) async fn start_on(
    storage: &Storage,
    database: Option<Database>,
    identity: Identity,
    listen: &Listen,
    tick: Tick,
) -> Result<Listening, StartError> {
    let listener = bind(listen).await?;
    Application::open_on(storage, database, identity, tick).await?.on(listener, listen)
}

async fn bind(listen: &Listen) -> Result<Listener, ListenError> {
    let address = listen.address;
    if listen.public_url.is_none() && (listen.trusted_proxy || address.ip().is_unspecified()) {
        return Err(match &listen.tls {
            None if !listen.trusted_proxy => ListenError::PlainBeyondLoopback { address },
            _ => ListenError::NoPublicUrl { address },
        });
    }
    Listener::bind(listen.address, listen.tls.as_ref(), listen.trusted_proxy).await
}

/// A running service, without a socket. Its background jobs end when it is closed or dropped.
pub struct Application {
    service: Arc<Service>,
    stores: Stores,
    identity: Identity,
    jobs: Runner,
    /// Held so that no second process uses the data directory.
    _lock: std::fs::File,
}

impl Application {
    /// Opens everything under the data directory, making what is missing.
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
        Self::open_on(storage, None, identity, tick).await
    }

    /// As [`Application::open_with_tick`], on the database that [`database::connect`] returned; `None` is SQLite.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn open_on(
        storage: &Storage,
        database: Option<Database>,
        identity: Identity,
        tick: Tick,
    ) -> Result<Self, StartError> {
        let is_empty = match &database {
            Some(database) => database.contents() == Contents::Nothing,
            None => lacks_ledger(storage),
        };
        if is_empty {
            refuse_second_log(storage, identity.origin.as_deref())?;
        }
        make_private(&storage.data)?;
        let lock = lock_directory(&storage.data)?;
        let policies = load_policies(&identity)?;
        let office = identity.office_program.as_deref();
        let office =
            office.map(|program| OfficeProgram::open(program, &storage.data)).transpose()?;
        if let Some(database) = &database
            && is_empty
        {
            database::record(storage, database)?;
        }
        let mut stores = Stores::open(storage, database).await?;
        match Self::service_on(&mut stores, storage, &identity, policies).await {
            Ok(service) => {
                let service = Arc::new(service.with_office_program(office));
                Self { service, stores, identity, jobs: Runner::new(tick), _lock: lock }
                    .prepared()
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
        identity: &Identity,
        policies: Arc<Policies>,
    ) -> Result<Service, StartError> {
        let ledger = stores.ledger();
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let entropy: Arc<dyn Entropy> = Arc::new(OsEntropy);
        let origin = origin(&*ledger, identity.origin.as_deref()).await?;
        let signers = match ledger.head().await? {
            Some(_) => LogSigners::read(&storage.log_keys())?,
            None => LogSigners::create(&storage.log_keys(), &*entropy)?,
        };
        let guard = FileGuard::open(&storage.guard, &origin)?;
        if ledger.head().await?.is_none() {
            begin(storage, &guard)?;
        }
        let log = Open {
            origin: origin.clone(),
            ledger: Arc::clone(&ledger),
            guard: Arc::new(guard),
            signers: signers.clone(),
            clock: Arc::clone(&clock),
            entropy: Arc::clone(&entropy),
        };
        let first = genesis::genesis(&signers, &origin, policies.files(), clock.now())?;
        let log = log.run(|| first).await?;
        let vault = open_vault(storage, stores, &entropy).await?;
        let public_entries = identity.entries == EntriesAccess::Public;
        let service = Service::new(log, ledger, vault, policies, clock, entropy, public_entries);
        let service = service.with_picture_reader(ocr::engine()).with_disk(Disk::of(&storage.data));
        Ok(service.with_page_drawer(PageDrawer::of_this_program()))
    }

    /// Does what comes before anything is served; if it cannot be done, closes every file, so that the
    /// next start finds nothing locked.
    async fn prepared(mut self) -> Result<Self, StartError> {
        if let Err(error) = prepare(&self.service).await {
            self.close().await;
            return Err(error.into());
        }
        self.jobs.start(&self.service, Job::catch_up());
        self.jobs.start(&self.service, Job::index());
        if self.identity.scan {
            self.jobs.start(&self.service, Job::scan());
        }
        Ok(self)
    }

    /// The use cases.
    #[must_use]
    pub fn service(&self) -> &Arc<Service> {
        &self.service
    }

    /// Binds the socket and puts the router on it.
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
        let courier = listen.mail.clone().map(Courier::new).transpose()?;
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
        Ok(Listening { application: self, listener, base_url, state, limits })
    }

    /// Finishes what is queued and closes every file.
    pub async fn close(self) {
        let Self { service, stores, jobs, .. } = self;
        service.end_rounds();
        jobs.join_within(JOBS_END_WITHIN).await;
        if let Ok(service) = Arc::try_unwrap(service) {
            service.close().await;
        }
        stores.close().await;
    }
}

async fn prepare(service: &Service) -> Result<(), ServiceError> {
    // What was erased stays erased.
    service.replay_journal().await?;
    service.destroy_unstated().await?;
    service.record_downloads().await?;
    service.register_policies().await
}

/// A service with a bound socket.
pub struct Listening {
    application: Application,
    listener: Listener,
    base_url: Arc<str>,
    state: AppState,
    limits: Limits,
}

impl Listening {
    /// Address that callers use.
    #[must_use]
    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// The use cases.
    #[must_use]
    pub fn service(&self) -> &Arc<Service> {
        self.application.service()
    }

    /// Counts e-mail addresses from the identity provider as verified unless it says that they are not.
    #[must_use]
    pub fn trusting_provider_addresses(mut self) -> Self {
        // Nothing shares the provider before the service serves.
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
        let served = self.listener.serve(web::router(self.state, self.limits), stop).await;
        self.application.close().await;
        Ok(served?)
    }
}

fn lacks_ledger(storage: &Storage) -> bool {
    match std::fs::metadata(storage.ledger()) {
        Ok(file) => file.len() == 0,
        Err(error) => error.kind() == std::io::ErrorKind::NotFound,
    }
}

/// Refuses to begin a log where there was one, before any file is made.
fn refuse_second_log(storage: &Storage, origin: Option<&str>) -> Result<(), StartError> {
    if let Some(head) = guard::remembered(&storage.guard, origin)? {
        // Another service's guard is in use, not ahead.
        lock_directory(&storage.guard)?;
        return Err(OpenError::Rollback { remembered: head.size, found: TreeSize(0) }.into());
    }
    let keys = storage.log_keys();
    match LogSigners::in_use(&keys) && !storage.guard.exists() {
        true => Err(StartError::KeysInUse { keys }),
        false => Ok(()),
    }
}

/// A new log begins once with its keys. An empty database beside keys that are in use is a lost
/// database, unless the guard shows that the first start was interrupted.
fn begin(storage: &Storage, guard: &FileGuard) -> Result<(), StartError> {
    if guard.read()?.is_some() {
        return Ok(());
    }
    let keys = storage.log_keys();
    if LogSigners::in_use(&keys) && !guard.is_armed() {
        return Err(StartError::KeysInUse { keys });
    }
    guard.arm()?;
    Ok(LogSigners::mark_in_use(&keys)?)
}

async fn open_vault(
    storage: &Storage,
    stores: &mut Stores,
    entropy: &Arc<dyn Entropy>,
) -> Result<Vault, StartError> {
    let keyring = stores.open_keyring(storage).await?;
    let path = storage.vault();
    make_private(&path)?;
    let objects = remove_unfinished(&path).and_then(|()| local_objects(&path));
    let objects = objects.map_err(|source| StartError::Vault { path, source })?;

    let parts = VaultParts {
        keyring,
        files: stores.files(),
        kek: Arc::new(FileKek::open(&storage.key_encryption_keys(), Arc::clone(entropy))?),
        objects,
        entropy: Arc::clone(entropy),
    };
    Ok(Vault::open(parts).await?)
}

/// The bundle in this program, read and checked when it is first asked for.
static BUILT_IN: LazyLock<Result<Arc<Policies>, String>> = LazyLock::new(|| {
    Policies::load(assets::policies()).map(Arc::new).map_err(|error| error.to_string())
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
    // Those built in are tried when they are first used.
    if policies.has_scan_rules() {
        policies.scan_rules().map_err(|error| error.to_string())?;
    }
    Ok(policies)
}

/// The log's name: the one in its genesis, or the one asked for if it is new.
async fn origin(ledger: &dyn Ledger, asked: Option<&str>) -> Result<String, StartError> {
    use attestry_proof::{cose::SignedStatement, size::LeafIndex};
    let genesis = ledger.entries(LeafIndex(0), 1).await?.into_iter().next();
    let Some(genesis) = genesis else { return Ok(asked.unwrap_or(DEFAULT_ORIGIN).to_owned()) };
    let found = SignedStatement::parse_entry(&genesis.entry)
        .map_err(ServiceError::from)?
        .header()
        .audience
        .clone();
    match asked {
        Some(required) if required != found => {
            Err(StartError::OtherOrigin { found, required: required.to_owned() })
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
