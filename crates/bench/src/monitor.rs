//! `attestry bench monitor`: a monitor's first run over a large log, as a child process.

use std::{path::Path, process::ExitCode, time::Duration};

use attestry_client::failure::Failure;
use attestry_platform::{entropy::OsEntropy, keys::file};
use attestry_proof::payload::withdrawal::{Scope, WithdrawalReason};
use attestry_sdk::{signing::preview::catalogue, statements::draft_withdrawal};
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;

use super::{
    append::contractors,
    child::ServiceProcess,
    fill::{CONNECTIONS, fill},
    machine::{Machine, StrictVerification},
    members::{Enroller, sign_and_register},
};
use crate::child::{CommandRun, run_command};

/// The service counts as idle once it uses less than a tenth of a core for this long.
const QUIET: Duration = Duration::from_millis(500);
/// Approximate signed bytes per statement.
const SIGNED_BYTES: usize = 300;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of attestations, each about a submission of its own.
    #[arg(long, default_value_t = 200_000, value_parser = clap::value_parser!(u32).range(1..))]
    entries: u32,
    /// Number of further submissions that are withdrawn. Each adds a public status, which the monitor fetches.
    #[arg(long, default_value_t = 4_000)]
    withdrawals: u32,
}

#[derive(Serialize)]
struct Report {
    entries: u64,
    entries_per_second: f64,
    /// The bound is strict Ed25519 verifications per second times cores.
    share_of_bound: f64,
    monitor_memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// The service refuses, or the monitor finds a problem.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = ServiceProcess::start(&directory.path().join("data"))?;
    block_on(prepare(arguments, &service, directory.path()))?;
    let mut used = None;
    while let Some(now) = service.processor_seconds()
        && used.replace(now).is_none_or(|before| now - before > QUIET.as_secs_f64() / 10.0)
    {
        std::thread::sleep(QUIET);
    }
    let report = measure(service.url(), directory.path())?;
    service.stop()?;
    output.heading(format_args!("a first run over {} entries", report.entries));
    output.line(format_args!("  {}, monitor and service together", report.machine));
    output.row("entries per second", report.entries_per_second, 0);
    output.row("share of strict verification × cores", report.share_of_bound, 2);
    if let Some(bytes) = report.monitor_memory_peak_bytes {
        output.row("peak memory of the monitor, MiB", bytes >> 20, 0);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn prepare(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<(), Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let lab = enroller.member(&admin, "consumer", "lab").await?;
    file::write(&directory.join("lab.key"), lab.signer()?, None, &OsEntropy)
        .map_err(Failure::service)?;
    fill(arguments.entries as usize, &admin, &contractors(&admin, service.url()).await?).await?;
    let owner = enroller.member(&admin, "contractor", "cara").await?;
    let signers = std::slice::from_ref(owner.signer()?);
    let catalogue = catalogue(&admin).await?;
    let withdrawn = fill(arguments.withdrawals as usize, &admin, signers).await?;
    let withdrawals = stream::iter(withdrawn).map(async |(_, id)| {
        let why = (WithdrawalReason::ChangedMind, false);
        let payload =
            draft_withdrawal(&owner, &catalogue, id, Scope::Everything, why, None).await?;
        sign_and_register(&owner, id, &payload).await
    });
    withdrawals.buffer_unordered(CONNECTIONS).try_collect().await
}

fn measure(url: &str, directory: &Path) -> Result<Report, Failure> {
    let machine = Machine::this();
    let strict = StrictVerification::of(SIGNED_BYTES)?.per_second(1, QUIET)?;
    let files = ["--key", "lab.key", "--trust", "trust.policy", "--state", "monitor.state"];
    let CommandRun { result, seconds, memory_peak_bytes: peak } =
        run_command(directory, &[&["monitor", "--once", "--server", url][..], &files].concat())?;
    let entries = result["size"]
        .as_u64()
        .ok_or_else(|| Failure::refused(format!("the monitor failed: {result}")))?;
    let entries_per_second = entries as f64 / seconds;
    Ok(Report {
        entries,
        entries_per_second,
        share_of_bound: entries_per_second / (strict * machine.cores as f64),
        monitor_memory_peak_bytes: peak,
        machine,
    })
}
