//! `attestry serve`: the service, until it is told to stop.

pub(super) mod doctor;
mod second_reader;

use std::{
    net::SocketAddr,
    num::NonZeroU32,
    path::PathBuf,
    process::ExitCode,
    sync::{Arc, Weak},
    time::Duration,
};

use attestry_app as app;
use attestry_app::{
    Listening, StartError,
    backends::Backends,
    config::{Identity, Listen, Storage},
    reload::Reloader,
    start_failure,
};
use attestry_connectors::{
    mail::Courier, timestamp::settings::TimestampSettings, webhook::Reach,
    witness::settings::WitnessSettings,
};
use attestry_http::{EntriesAccess, oidc::settings::OidcSettings, server::TlsFiles};
use attestry_proof::format::FormatVersion;
use attestry_service::{
    Service,
    installation::Replication,
    intake::browser_module::{BrowserModule, ModuleError},
    jobs::Tick,
    kernel::quotas::Quotas,
};
use attestry_terminal::stop_signal;

use super::{
    block_on,
    output::{Failure, Output},
    storage::StorageArguments,
};

/// Settings of the service.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// Address to listen on. Port 0 picks a free port.
    #[arg(long, value_name = "ADDR", default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// Serve /metrics only on this address, without TLS or credentials. By default, anyone who reaches --listen can read it.
    #[arg(long, value_name = "ADDR")]
    metrics_listen: Option<SocketAddr>,
    /// File to append security events to, as lines of JSON in the OCSF schema. Default: standard error.
    #[arg(long, value_name = "FILE")]
    security_events: Option<PathBuf>,
    /// Name of a new log, such as log.example.com/attestry.
    #[arg(long, value_name = "NAME")]
    origin: Option<String>,
    /// Format version of a new log, for members whose tools are older. Default: the latest.
    #[arg(long, value_name = "VERSION")]
    format_version: Option<FormatVersion>,
    /// Fail instead of creating a log, as when the data's disk is not mounted.
    #[arg(long)]
    no_new_log: bool,
    /// Who may read entry bundles.
    #[arg(long, value_enum, default_value = "members")]
    entries: EntriesAccess,
    /// Folder of policies and clause texts to use instead of the built-in ones.
    #[arg(long, value_name = "DIR")]
    policies: Option<PathBuf>,
    /// Do not scan submissions. Programs that require a scan then cannot clear new submissions.
    #[arg(long)]
    no_scan: bool,
    /// Memory limit of each worker process that reads documents.
    #[arg(long, value_name = "MIB", default_value_t = 2048, value_parser = clap::value_parser!(u32).range(256..))]
    worker_memory_mib: u32,
    /// Processor time for reading one small file. Each MiB adds a twelfth, and attachments of notices get a quarter.
    #[arg(long, value_name = "SECONDS", default_value_t = 120, value_parser = clap::value_parser!(u32).range(1..=86_400))]
    worker_cpu_seconds: u32,
    /// Path to LibreOffice's soffice, or a script that sandboxes it. Enables page previews of
    /// Office files for reviewers.
    #[arg(long, value_name = "FILE")]
    office_program: Option<PathBuf>,
    /// Folder of the browser module, with which contractors anonymize on their own devices.
    /// Default: "browser" beside this program, or one level up.
    #[arg(long, value_name = "DIR")]
    browser_module: Option<PathBuf>,
    /// Do not serve the browser module, even if it is present.
    #[arg(long)]
    no_browser_module: bool,
    #[command(flatten)]
    second_reader: second_reader::Flags,
    /// TLS certificate chain, PEM.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// TLS private key, PEM.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Allow plain HTTP beyond loopback, because a reverse proxy terminates TLS.
    #[arg(long)]
    trusted_proxy: bool,
    /// URL that clients use, if it differs from the listen address.
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// TOML file that configures sign-in through an identity provider.
    #[arg(long, value_name = "FILE")]
    oidc: Option<PathBuf>,
    /// Treat the provider's e-mail addresses as verified unless it says otherwise. Use only if its
    /// users cannot choose their own address.
    #[arg(long, requires = "oidc")]
    oidc_trust_email: bool,
    /// Audiences that ID tokens may name besides the client ID, separated by commas.
    #[arg(long, value_name = "LIST", requires = "oidc", value_delimiter = ',')]
    oidc_audiences: Vec<String>,
    /// TOML file that configures the mail server. Without it, no e-mail is sent.
    #[arg(long, value_name = "FILE")]
    mail: Option<PathBuf>,
    /// Milliseconds between runs of the background jobs (scans, clearance decisions, e-mail, erasure).
    #[arg(long, value_name = "MS", default_value_t = 1000, value_parser = clap::value_parser!(u64).range(10..=60_000))]
    job_interval: u64,
    /// Seconds to keep serving after SIGTERM or SIGINT while /health/ready fails, so that a load
    /// balancer can stop sending requests. A second signal ends the delay.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, value_parser = clap::value_parser!(u64).range(0..=300))]
    shutdown_delay: u64,
    /// Allow webhooks on this machine, including plain http. For testing and development only.
    #[arg(long)]
    webhooks_to_loopback: bool,
    /// URL of an RFC 3161 timestamp authority that timestamps checkpoints as the log grows.
    #[arg(long, value_name = "URL", requires = "timestamp_trust")]
    timestamp_url: Option<String>,
    /// Trusted certificates (PEM) for the timestamp authority: its own or its issuer's.
    #[arg(long, value_name = "FILE", requires = "timestamp_url")]
    timestamp_trust: Option<PathBuf>,
    /// Minimum interval between timestamps, in seconds.
    #[arg(long, value_name = "SECONDS", default_value = "3600")]
    timestamp_every: NonZeroU32,
    /// Trust policy with the URLs of witnesses that cosign checkpoints as the log grows.
    #[arg(long, value_name = "FILE")]
    witnesses: Option<PathBuf>,
    /// Minimum interval between checkpoints sent to witnesses, in seconds.
    #[arg(long, value_name = "SECONDS", default_value = "60")]
    witnesses_every: NonZeroU32,
    /// Requests and statements per second for each person and service account, with bursts of ten seconds' worth.
    /// Withdrawals and legal holds are never refused. 0 is no limit.
    #[arg(long, value_name = "COUNT", default_value_t = 500)]
    max_requests_per_second: u32,
    /// MiB of files that each person may store in a program, and each service account in its drafts. 0 is no limit.
    #[arg(long, value_name = "MIB", default_value_t = 262_144)]
    max_stored_mib: u64,
    /// Submissions that each contractor may have begun and not signed.
    #[arg(long, value_name = "COUNT", default_value_t = Quotas::default().drafts, value_parser = clap::value_parser!(u32).range(1..))]
    max_drafts: u32,
    /// Legal name of the organization that runs this service. Every page and certificate shows it.
    #[arg(long, value_name = "NAME")]
    operator: Option<attestry_proof::payload::text::Line>,
    /// Storage for the attachments of all notices that no officer has taken up yet.
    #[arg(long, value_name = "MIB", default_value_t = 2048)]
    max_attachments_mib: u32,
    /// Unsigned drafts that each service account may have. 0 is no limit.
    #[arg(long, value_name = "COUNT", default_value_t = 100_000)]
    max_portal_drafts: u64,
}

impl Arguments {
    fn module(&self) -> Result<Option<BrowserModule>, ModuleError> {
        let folder = self.browser_module.clone().or_else(BrowserModule::default_folder);
        folder.filter(|_| !self.no_browser_module).as_deref().map(BrowserModule::read).transpose()
    }

    fn identity(&self) -> Identity {
        Identity {
            origin: self.origin.clone(),
            entries: self.entries,
            policies: self.policies.clone(),
            scan: !self.no_scan,
            office_program: self.office_program.clone(),
        }
    }

    fn check_public_url(&self) -> Result<(), Failure> {
        let is_base = |url: reqwest::Url| {
            matches!(url.scheme(), "http" | "https")
                && url.query().is_none()
                && url.fragment().is_none()
        };
        if self
            .public_url
            .as_deref()
            .is_none_or(|it| it.contains("://") && reqwest::Url::parse(it).is_ok_and(is_base))
        {
            return Ok(());
        }
        Err(Failure::usage(
            "--public-url must be a URL like https://log.example.com, or no link or signed request works",
        ))
    }

    /// Mail is not among these settings, because they cannot hold an OAuth login.
    fn listen(&self) -> Result<Listen, StartError> {
        let seconds = |count: NonZeroU32| Duration::from_secs(count.get().into());
        let authority = self.timestamp_url.as_deref().zip(self.timestamp_trust.as_deref());
        let authority = authority
            .map(|(url, trust)| TimestampSettings::read(url, trust, seconds(self.timestamp_every)));
        let witnesses = self
            .witnesses
            .as_deref()
            .map(|file| WitnessSettings::read(file, seconds(self.witnesses_every)));
        let tls = self.tls_cert.clone().zip(self.tls_key.clone());
        Ok(Listen {
            address: self.listen,
            tls: tls.map(|(certificate, key)| TlsFiles { certificate, key }),
            trusted_proxy: self.trusted_proxy,
            public_url: self.public_url.clone(),
            oidc: self.oidc.as_deref().map(OidcSettings::read).transpose()?,
            mail: None,
            webhooks: if self.webhooks_to_loopback { Reach::Loopback } else { Reach::Public },
            timestamp: authority.transpose()?,
            witnesses: witnesses.transpose()?,
        })
    }

    fn workers(&self) -> attestry_worker::Settings {
        attestry_worker::Settings {
            program: Some(this_program()),
            memory_bytes: u64::from(self.worker_memory_mib) << 20,
            cpu_time: Duration::from_secs(self.worker_cpu_seconds.into()),
        }
    }
}

/// Runs the service until SIGINT or SIGTERM. SIGHUP makes it read the policies again.
pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    trace();
    #[cfg(unix)]
    allow_more_files();
    let delay = Duration::from_secs(arguments.shutdown_delay);
    arguments.check_public_url()?;
    // An unusable module stops the start: without it, the page would ask for originals.
    let module = arguments.module().map_err(Failure::usage)?;
    let second_reader = arguments.second_reader.setup()?;
    block_on(async {
        let (storage, backends) = arguments.storage.connect_to_serve().await?;
        let listening = open(arguments, &storage, backends).await.map_err(start_failure)?;
        if let Some(module) = module {
            tracing::info!(sha256 = %module.wasm.sha256, "serving the browser module");
            listening.service().set_browser_module(module);
        }
        listening.service().set_second_reader(second_reader);
        let (stop, reloads) = (stop_signal()?, reloads(listening.reloader())?);
        announce(&listening, output).await?;
        let service = Arc::downgrade(listening.service());
        let stop = async move {
            tokio::select! {
                () = stop => drain(service, delay).await,
                () = reloads => {}
            }
        };
        listening.serve(stop).await.map_err(start_failure)?;
        output.line("stopped; everything acknowledged is on disk");
        Ok(ExitCode::SUCCESS)
    })
}

/// Fails readiness checks, then waits for `delay` or a second signal.
async fn drain(service: Weak<Service>, delay: Duration) {
    // First, so that no signal is missed once readiness fails.
    let Ok(again) = stop_signal() else { return };
    if let Some(service) = service.upgrade() {
        service.announce_shutdown();
    }
    let _elapsed = tokio::time::timeout(delay, again).await;
}

async fn open(
    arguments: Arguments,
    storage: &Storage,
    backends: Backends,
) -> Result<Listening, StartError> {
    let listen = arguments.listen()?;
    let metrics = match arguments.metrics_listen {
        Some(address) => Some(attestry_http::server::Listener::bind(address, None, true).await?),
        None => None,
    };
    let tick = Tick::every(Duration::from_millis(arguments.job_interval));
    let backends = backends
        .with_new_log_format(arguments.format_version)
        .refusing_new_log(arguments.no_new_log)
        .with_courier(arguments.mail.as_deref().map(Courier::from_file).transpose()?)
        .with_security_events(arguments.security_events.clone())
        .with_workers(arguments.workers());
    let listening = app::start_on(storage, backends, arguments.identity(), &listen, tick).await?;
    let format = listening.service().format_version().await?;
    if arguments.format_version.is_some_and(|asked| asked != format) {
        tracing::warn!(
            "--format-version applies only to a new log, and this one stays at version {format}; see: attestry format --help"
        );
    }
    listening.service().set_operator(arguments.operator.as_ref().map(ToString::to_string));
    listening.service().set_attachment_bytes_max(u64::from(arguments.max_attachments_mib) << 20);
    listening.service().set_quotas(Quotas {
        requests_per_second: NonZeroU32::new(arguments.max_requests_per_second),
        stored_bytes: Some(arguments.max_stored_mib.saturating_mul(1 << 20))
            .filter(|bytes| *bytes > 0),
        drafts: arguments.max_drafts,
        portal_drafts: Some(arguments.max_portal_drafts).filter(|count| *count > 0),
    });
    if let Some(model) = attestry_connectors::names::Model::find() {
        tracing::info!(model = model.name(), "using the name model");
        listening.service().set_name_model(Some(std::sync::Arc::new(model.without_cache())));
    }
    let listening = listening
        .with_metrics_listener(metrics)
        .trusting_provider_audiences(arguments.oidc_audiences);
    Ok(if arguments.oidc_trust_email { listening.trusting_provider_addresses() } else { listening })
}

/// On Linux, it stays this version after an update has replaced the file.
fn this_program() -> PathBuf {
    let running = PathBuf::from("/proc/self/exe");
    if running.exists() {
        running
    } else {
        std::env::current_exe().unwrap_or_else(|_| "attestry".into())
    }
}

async fn announce(listening: &Listening, output: &Output) -> Result<(), Failure> {
    let log = listening.service().log();
    let head = log.head();
    let confinement = listening.service().worker_confinement().await;
    let workers = &confinement.detail;
    if !confinement.is_ok() {
        tracing::warn!("workers: {workers}");
    }
    let invitation = listening.first_invitation().await.map_err(start_failure)?;
    output.line(format_args!("attestry is serving {} at {}", log.origin(), listening.base_url()));
    output.line(format_args!("  entries      {}", head.size));
    let format = listening.service().format_version().await.map_err(Failure::service)?;
    let advice = if format < FormatVersion::LATEST {
        "; some features need a later one, see: attestry format --help"
    } else {
        ""
    };
    output.line(format_args!("  format       version {format}{advice}"));
    output.line(format_args!("  log key      {}", log.verifier_key()));
    output.line(format_args!("  fingerprint  {}", super::trust::fingerprint(log.verifier_key())));
    output.line(format_args!("  API          {}/docs", listening.base_url()));
    if let Some(url) = listening.metrics_url() {
        output.line(format_args!("  metrics      {url}"));
    }
    output.line(format_args!("  workers      {workers}"));
    let replication = listening.service().audit.replication().await.map_err(Failure::service)?;
    let replication = replication.map(|(state, _)| state);
    if let Some(state) = replication {
        let advice = if state == Replication::Current { "" } else { "; run: attestry doctor" };
        output.line(format_args!("  replica      {}{advice}", state.finding().detail));
    }
    if listening.service().browser_module().is_none() {
        output.line("  module       none, so the browser uploads contractors' originals; run: attestry doctor");
    }
    if !listening.service().has_name_model() {
        output.line("  name model   none, so scans may miss names; run: attestry model install");
    }
    if let Some(provider) = listening.service().second_reader_provider() {
        output.line(format_args!(
            "  reader       {provider} reads the copies of contractors who agree"
        ));
    }
    if listening.service().is_node() {
        output.line("  mode         node; other nodes may serve the same log");
    }
    if let Some((_, link)) = &invitation {
        output.line(
            "\nNo one is enrolled yet. Open this link in a browser to set up the service, or run the command below it. It works \
             once and expires in a week:",
        );
        output.line(format_args!("  {link}"));
        output.line(format_args!("  attestry enroll '{link}' --as admin"));
    }
    output.json(&serde_json::json!({
        "origin": log.origin(),
        "url": listening.base_url(),
        "metrics_url": listening.metrics_url(),
        "entries": head.size.0,
        "format_version": format,
        "workers": workers,
        "replica": replication.map(Replication::label),
        "node": listening.service().is_node(),
        "log_key": log.verifier_key().to_string(),
        "fingerprint": super::trust::fingerprint(log.verifier_key()),
        "admin_link": invitation.map(|(_, link)| link),
    }));
    Ok(())
}

/// Reads the policies again at each SIGHUP, for ever. Like the others, the signal is caught from
/// this call on.
#[cfg(unix)]
fn reloads(reloader: Reloader) -> Result<impl Future<Output = ()> + Send, Failure> {
    use tokio::signal::unix::{SignalKind, signal};
    let asked = signal(SignalKind::hangup());
    let mut asked = asked.map_err(|error| Failure::service(format!("signals: {error}")))?;
    Ok(async move {
        while asked.recv().await.is_some() {
            match reloader.reload().await {
                Ok(app::reload::Reloaded::InForce(digest)) => {
                    tracing::info!(%digest, "policies reloaded: a new version is in effect");
                }
                Ok(app::reload::Reloaded::Unchanged(digest)) => {
                    tracing::info!(%digest, "policies reloaded: nothing changed");
                }
                Err(error) => {
                    tracing::error!(%error, "policies not reloaded: the current ones stay in effect")
                }
            }
        }
        std::future::pending().await
    })
}

/// There is no such signal here: the service starts again to read other policies.
#[cfg(not(unix))]
fn reloads(_: Reloader) -> Result<impl Future<Output = ()> + Send, Failure> {
    Ok(std::future::pending())
}

/// Raises the soft limit on open files, often 1,024, toward the hard one: each connection takes one.
#[cfg(unix)]
fn allow_more_files() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    const WANTED: u64 = 32_768;
    let limit = getrlimit(Resource::Nofile);
    let wanted = limit.maximum.map_or(WANTED, |maximum| maximum.min(WANTED));
    if limit.current.is_some_and(|current| current < wanted)
        && let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), ..limit })
    {
        tracing::debug!(%error, "the limit on open files could not be raised");
    }
}

/// The operator's log goes to standard error; `RUST_LOG` sets its detail.
fn trace() {
    use std::io::IsTerminal as _;
    let filter = std::env::var("RUST_LOG")
        .ok()
        .and_then(|asked| tracing_subscriber::EnvFilter::try_new(with_crate_targets(&asked)).ok())
        .unwrap_or_else(|| tracing_subscriber::EnvFilter::new("warn,attestry=info"));
    let _already_set = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(std::io::stderr().is_terminal())
        .with_writer(std::io::stderr)
        .try_init();
}

/// Lets a log filter name a module by its public path (`attestry::http`), although the code lives in another crate.
fn with_crate_targets(filter: &str) -> String {
    const CRATES: [(&str, &str); 10] = [
        ("app", "app"),
        ("export", "export"),
        ("http", "http"),
        ("log", "log"),
        ("service", "service"),
        ("store", "store"),
        ("vault", "vault"),
        ("web", "web"),
        ("mail ocr raster timestamp webhook witness", "connectors"),
        ("clock disk entropy keys settings", "platform"),
    ];
    let directive = |directive: &str| {
        let path = directive.strip_prefix("attestry::")?;
        let module = path.split(|c: char| !c.is_ascii_alphabetic()).next()?;
        let (_, name) =
            CRATES.iter().find(|(modules, _)| modules.split(' ').any(|it| it == module))?;
        Some(if *name == module {
            format!("attestry_{path}")
        } else {
            format!("attestry_{name}::{path}")
        })
    };
    let directives = filter.split(',').map(|it| directive(it).unwrap_or_else(|| it.to_owned()));
    directives.collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    #[test]
    fn log_filters_accept_public_module_paths() {
        assert_eq!(
            super::with_crate_targets(
                "warn,attestry::webhook=debug,attestry::web=trace,attestry::app=info,attestry=info"
            ),
            "warn,attestry_connectors::webhook=debug,attestry_web=trace,attestry_app=info,attestry=info"
        );
    }
}
