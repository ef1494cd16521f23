//! `attestry format`: shows the log's format version and the client versions in use, and raises the version.

use std::process::ExitCode;

use attestry_app::maintenance::{failure, with_service};
use attestry_proof::{format::FormatVersion, payload::fields::Timestamp};
use attestry_service::Service;
use serde::Serialize;

use super::{
    block_on,
    output::{Failure, Output},
    register::ask,
    storage::StorageArguments,
};

/// Which log, and what to do.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// Raise the format version to this one. It cannot be lowered again.
    #[arg(long, value_name = "VERSION")]
    raise: Option<FormatVersion>,
    /// Raise it without prompting.
    #[arg(long, requires = "raise")]
    yes: bool,
}

#[derive(Serialize)]
struct Client {
    client: String,
    last_seen: Option<Timestamp>,
}

#[derive(Serialize)]
struct Report {
    format_version: FormatVersion,
    latest: FormatVersion,
    clients: Vec<Client>,
    /// The entry that records the raise.
    entry: Option<u64>,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let report = block_on(async {
        let (storage, backends) = arguments.storage.connect().await?;
        with_service(&storage, backends, async |service| {
            show_and_raise(service, arguments, output).await
        })
        .await
    })?;
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn show_and_raise(
    service: &Service,
    arguments: &Arguments,
    output: &Output,
) -> Result<Report, Failure> {
    let clients = service.recent_clients().await.map_err(failure)?.into_iter();
    let clients =
        clients.map(|(client, at)| Client { client, last_seen: Timestamp::from_unix_seconds(at) });
    let (current, latest) =
        (service.format_version().await.map_err(failure)?, FormatVersion::LATEST);
    let mut report =
        Report { format_version: current, latest, clients: clients.collect(), entry: None };
    output.heading(format_args!("format version {current}; the latest is {latest}"));
    if current < latest {
        output.line(listed(&report.clients));
    }
    let Some(to) = arguments.raise.filter(|to| *to != current) else { return Ok(report) };
    if to < current {
        return Err(Failure::refused(format!(
            "the log is at format version {current}, which cannot be lowered"
        )));
    }
    let warning = format!(
        "Once the log has entries of version {to}, the tools of version {current} stop working with it, including sync and \
         purge. This cannot be undone."
    );
    if !arguments.yes {
        match ask(&format!("{warning} Raise it?")) {
            Some(true) => {}
            Some(false) => return Err(Failure::refused("nothing was changed")),
            None => {
                // With --json, the list has not been printed.
                let clients =
                    if output.is_json() { listed(&report.clients) + "\n" } else { String::new() };
                return Err(Failure::usage(format!("{clients}{warning} To raise it, add --yes")));
            }
        }
    }
    report.entry = service.raise_format(to).await.map_err(failure)?.map(|index| index.0);
    report.format_version = service.format_version().await.map_err(failure)?;
    if let Some(entry) = report.entry {
        output.good(format_args!(
            "raised to format version {}, and logged that as entry {entry}",
            report.format_version
        ));
    }
    Ok(report)
}

fn listed(clients: &[Client]) -> String {
    let mut text = "Clients that members used since the upgrade, in the last 90 days:".to_owned();
    for Client { client, last_seen } in clients {
        text +=
            &format!("\n  {}  {client}", last_seen.map(|at| at.to_string()).unwrap_or_default());
    }
    if clients.is_empty() {
        text += "\n  none";
    }
    text + "\nOffline verifiers are never seen, so ask the recipients of audit packs and releases."
}
