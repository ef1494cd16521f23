//! `attestry demo`: the main workflow, end to end, on the built-in samples.
//!
//! Nothing is simulated: a real service on loopback, real keys, real files, and the same offline
//! verifier that consumers use. It exits with 0 only if all steps pass.

#![forbid(unsafe_code)]

mod custody;
mod links;
mod members;
mod packs;
mod playground;
mod populate;
mod release;
mod review;
mod samples;
mod scan;
mod steps;
mod takedown;
mod unredacted;
mod work;

use std::{
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_app::{
    Application, StartError,
    config::{Identity, Listen, Storage},
    start_failure,
};
use attestry_client::{failure::Failure, write};
use attestry_connectors::webhook::Reach;
use attestry_http::EntriesAccess;
use attestry_service::{identity::enroll::Invited, intake::browser_module::BrowserModule};
use attestry_terminal::{Output, block_on, shell_word, stop_signal};
use attestry_web::demo::Demo;
use tokio::{sync::oneshot, task::JoinHandle};

/// Demo options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Empty directory for the demo's files. Default: a new temporary directory.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Loopback address to listen on. Port 0 picks a free port.
    #[arg(long, value_name = "ADDR", default_value = "127.0.0.1:0")]
    listen: SocketAddr,
    /// Add more sample data and serve it until Ctrl-C, with a page and commands for each role. With the
    /// directory of an earlier demo, serve that demo again.
    #[arg(long)]
    keep: bool,
    /// Print the details of each step.
    #[arg(long)]
    verbose: bool,
}

/// Origin of the demo's log.
const ORIGIN: &str = "demo.attestry.example/log";

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    check_address(&arguments, output)?;
    // JSON mode prints no lines.
    let details = &if arguments.verbose { *output } else { Output::new(true) };
    let data = match arguments.data {
        Some(data) => data,
        None => {
            let created = tempfile::Builder::new().prefix("attestry-demo-").tempdir();
            created
                .map_err(|error| {
                    Failure::usage(format!("cannot create a temporary directory: {error}"))
                })?
                .keep()
        }
    };
    let installation =
        Installation { storage: Storage::new(data.clone(), None), listen: arguments.listen };
    let earlier = if arguments.keep { installation.earlier_summary() } else { None };
    if earlier.is_none() {
        require_empty(&data)?;
    }
    block_on(async {
        let summary = match earlier {
            Some(summary) => summary,
            None => run_steps(&installation, output, details).await?,
        };
        if !arguments.keep {
            output.line(format_args!(
                "  explore it in a browser or a terminal: {} demo --keep --data {}",
                playground::program_name(),
                shell_word(&data)
            ));
            output.json(&summary);
            return Ok(());
        }
        let out_dir = installation.out_dir();
        let running = installation.start_with(Some(links::entry_page(&out_dir, &summary)?)).await?;
        installation.populate(&running, output).await?;
        playground::prepare(&running.url, &data, &out_dir)?;
        let stop = stop_signal()?;
        details.heading("Direct links");
        let links = links::show(&running.url, &out_dir, &summary, details)?;
        let (url, page) = (&running.url, format!("{}/demo", running.url));
        output.heading(format_args!("Open {page} and choose a role."));
        playground::show(&data, output);
        output.line("\nThe demo is running. Press Ctrl-C to stop.");
        output.json(
            &serde_json::json!({ "demo": summary, "url": url, "page": page, "doors": links }),
        );
        stop.await;
        running.stop().await
    })?;
    Ok(ExitCode::SUCCESS)
}

/// The entry page gives out private keys, so no other computer may reach it.
fn check_address(arguments: &Arguments, output: &Output) -> Result<(), Failure> {
    let ip = arguments.listen.ip();
    if !ip.is_loopback() {
        return Err(Failure::usage(format!(
            "the demo lets anyone sign in as any member, so it listens only on loopback; use \
             --listen 127.0.0.1:{}",
            arguments.listen.port()
        )));
    }
    if arguments.keep && ip.is_ipv4() && ip != Ipv4Addr::LOCALHOST {
        output.caution("the demo's sign-in links work only on 127.0.0.1 and [::1]");
    }
    Ok(())
}

/// Runs all steps and saves the summary.
async fn run_steps(
    installation: &Installation,
    output: &Output,
    details: &Output,
) -> Result<serde_json::Value, Failure> {
    let summary = steps::run_steps(installation, output, details).await?;
    let facts = serde_json::to_value(summary).map_err(Failure::service)?;
    write(&installation.summary_path(), format!("{facts:#}\n").as_bytes())?;
    output.heading("All steps passed.");
    details.line(format_args!("  the demo's files are in {}", installation.out_dir().display()));
    Ok(facts)
}

/// The demo needs empty data and guard directories.
fn require_empty(data: &Path) -> Result<(), Failure> {
    let storage = Storage::new(data.to_path_buf(), None);
    for path in [&storage.data, &storage.guard] {
        let used = std::fs::read_dir(path).is_ok_and(|mut entries| entries.next().is_some())
            || path.is_file();
        if used {
            let path = path.display();
            return Err(Failure::usage(format!(
                "{path} is not empty; run the demo in a new directory: --data DIR"
            )));
        }
    }
    Ok(())
}

/// Storage and address of the demo's service.
struct Installation {
    storage: Storage,
    listen: SocketAddr,
}

/// A service that runs in this process.
struct RunningService {
    url: String,
    invitation: Option<Invited>,
    stop: oneshot::Sender<()>,
    task: JoinHandle<Result<(), StartError>>,
}

impl Installation {
    /// Folder for members' files: statements, payloads, keys, the trust policy.
    fn out_dir(&self) -> PathBuf {
        self.storage.data.join("demo")
    }

    /// Path of the saved summary.
    fn summary_path(&self) -> PathBuf {
        self.storage.data.join("demo.json")
    }

    /// The summary of an earlier demo in this directory; `None` if none ran to completion.
    fn earlier_summary(&self) -> Option<serde_json::Value> {
        serde_json::from_slice(&std::fs::read(self.summary_path()).ok()?).ok()
    }

    /// Adds the data for visitors, once.
    async fn populate(&self, running: &RunningService, output: &Output) -> Result<(), Failure> {
        const DONE: &[u8] = b"done\n";
        let (marker, out_dir) = (self.storage.data.join("demo.populated"), self.out_dir());
        let has_members = steps::key_path(&out_dir, members::SECOND_COUNSEL).exists();
        match std::fs::read(&marker) {
            Ok(state) if state == DONE => {}
            Err(_) if has_members => {
                output.heading("Adding submissions, cases and releases to explore");
                // After an interruption, a second attempt would submit duplicates.
                write(&marker, b"started\n")?;
                populate::populate(running, &out_dir).await?;
                write(&marker, DONE)?;
            }
            _ => output.caution(
                "this demo was interrupted or is from an earlier version, so it lacks some sample \
                 data; for all of it, run `attestry demo --keep` without --data",
            ),
        }
        Ok(())
    }

    async fn start(&self) -> Result<RunningService, Failure> {
        self.start_with(None).await
    }

    async fn start_with(&self, entry_page: Option<Demo>) -> Result<RunningService, Failure> {
        let identity = Identity {
            origin: Some(ORIGIN.to_owned()),
            entries: EntriesAccess::Public,
            policies: None,
            scan: true,
            office_program: None,
        };
        let listen = Listen {
            address: self.listen,
            tls: None,
            trusted_proxy: false,
            public_url: None,
            oidc: None,
            mail: None,
            webhooks: Reach::Public,
            timestamp: None,
            witnesses: None,
        };
        let application =
            Application::open(&self.storage, identity).await.map_err(start_failure)?;
        let listening = application.listen(&listen).await.map_err(start_failure)?;
        if let Some(Ok(module)) = BrowserModule::default_folder().map(|it| BrowserModule::read(&it))
        {
            listening.service().set_browser_module(module);
        }
        let invitation = listening.first_invitation().await.map_err(start_failure)?;
        let url = listening.base_url().to_owned();
        let (stop, stopped) = oneshot::channel();
        let stopped = async {
            let _asked = stopped.await;
        };
        let task = match entry_page {
            Some(page) => tokio::spawn(listening.serve_demo(page, stopped)),
            None => tokio::spawn(listening.serve(stopped)),
        };
        Ok(RunningService { url, invitation: invitation.map(|(invited, _)| invited), stop, task })
    }
}

impl RunningService {
    async fn stop(self) -> Result<(), Failure> {
        let _already_gone = self.stop.send(());
        let served = self.task.await.map_err(Failure::service)?;
        served.map_err(start_failure)
    }
}
