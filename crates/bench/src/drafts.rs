//! `attestry bench drafts`: importing an existing collection as drafts, and importing it again.

use std::{fs, path::Path, process::ExitCode};

use attestry_api::{
    identity::keys::PersonRequest,
    portal::{ServiceAccountInfo, ServiceAccountRequest},
};
use attestry_client::{Client, failure::Failure, write};
use attestry_terminal::{Output, block_on};
use reqwest::Method;
use serde::Serialize;

use super::{child::ServiceProcess, machine::Machine, members::Enroller};
use crate::child::run_command;

const CONTRACTORS: u32 = 100;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of drafts, each with a request of 2 KB and a deliverable.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    drafts: u32,
    /// Size of each deliverable.
    #[arg(long, value_name = "BYTES", default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(16..))]
    size: u32,
}

#[derive(Serialize)]
struct Report {
    drafts: usize,
    import_seconds: f64,
    repeat_seconds: f64,
    client_memory_peak_bytes: Option<u64>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a repeated import that changes anything.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    write_collection(arguments, directory.path()).map_err(Failure::service)?;
    let service = ServiceProcess::start(&directory.path().join("data"))?;
    let report = block_on(measure(arguments.drafts, &service, directory.path()))?;
    service.stop()?;
    output.heading(format_args!("{} drafts", report.drafts));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("import, s", report.import_seconds, 1);
    output.row("the same again, s", report.repeat_seconds, 1);
    for (name, bytes) in [
        ("peak memory of the command, MiB", report.client_memory_peak_bytes),
        ("peak memory of the service, MiB", report.memory_peak_bytes),
    ] {
        if let Some(bytes) = bytes {
            output.row(name, bytes >> 20, 0);
        }
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

fn write_collection(arguments: &Arguments, directory: &Path) -> std::io::Result<()> {
    let mut list = String::from("External ID,Email,Title,Request,Deliverable\n");
    for number in 0..arguments.drafts {
        fs::create_dir(directory.join(number.to_string()))?;
        for (name, size) in [("request.txt", 2_000), ("work.txt", arguments.size as usize)] {
            let line = format!("{number:>15}\n");
            fs::write(directory.join(format!("{number}/{name}")), line.repeat(size / line.len()))?;
        }
        let email = email(number % CONTRACTORS);
        list +=
            &format!("job-{number},{email},Job {number},{number}/request.txt,{number}/work.txt\n");
    }
    fs::write(directory.join("drafts.csv"), list)
}

fn email(contractor: u32) -> String {
    format!("contractor{contractor}@example.org")
}

async fn measure(
    drafts: u32,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (_, admin) = Enroller::first(service, &trust).await?;
    for number in 0..CONTRACTORS.min(drafts) {
        let person = PersonRequest { name: format!("Contractor {number}"), email: email(number) };
        admin.invite(&["contractor".to_owned()], "main", Some(person)).await?;
    }
    let scopes = vec!["create".to_owned(), "read".to_owned()];
    let request = ServiceAccountRequest { scopes, webhook_url: None };
    let path = "/api/v1/programs/main/service-accounts/bench";
    let account: ServiceAccountInfo = admin.send_json(Method::PUT, path, &request).await?;
    let token = account.token.unwrap_or_default();
    write(&directory.join("token"), token.as_bytes())?;
    let import = |outcome: &str| {
        let arguments =
            ["draft", "import", "drafts.csv", "--token-file", "token", "--server", service.url()];
        let run = run_command(directory, &arguments)?;
        let totals = &run.result["totals"];
        if totals[outcome] != drafts {
            return Err(Failure::refused(format!("not every row was {outcome}: {totals}")));
        }
        Ok(run)
    };
    let (first, repeated) = (import("created")?, import("unchanged")?);
    Ok(Report {
        drafts: Client::for_service_account(service.url(), &token)?.drafts().await?.len(),
        import_seconds: first.seconds,
        repeat_seconds: repeated.seconds,
        client_memory_peak_bytes: first.memory_peak_bytes.max(repeated.memory_peak_bytes),
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}
