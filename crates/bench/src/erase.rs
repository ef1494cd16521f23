//! `attestry bench erase`: the time to erase one submission, in a log that is first small and then large.

use std::{path::Path, process::ExitCode};

use attestry_client::failure::Failure;
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    append::contractors,
    child::ServiceProcess,
    corpus::WORDS,
    declaration::Declaration,
    fill::fill,
    machine::{Machine, median},
    members::Enroller,
    takedown::Officers,
};

/// The minimum job interval. With the default, waiting for the next run would dominate the result.
const JOB_INTERVAL_MS: &str = "10";

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions in the large log.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(2..))]
    entries: u32,
    /// Number of submissions in the small log.
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..))]
    baseline: u32,
    /// Number of erasures at each size. The median counts.
    #[arg(long, default_value_t = 15, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Empty PostgreSQL database to fill instead of SQLite. Its password is read from ATTESTRY_DATABASE_PASSWORD.
    #[arg(long, value_name = "URL")]
    database: Option<String>,
}

/// Times are from the step that orders an erasure until its case is closed.
#[derive(Debug, Serialize)]
struct Report {
    baseline: u32,
    entries: u32,
    erase_ms_baseline: f64,
    erase_ms: f64,
    ratio: f64,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// Inconsistent sizes, or a service that does not start or refuses.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { entries, baseline, rounds, database } = arguments;
    if rounds > baseline || entries.saturating_sub(*baseline) < *rounds {
        return Err(Failure::usage(
            "--baseline must be at least --rounds, and --entries at least --rounds more than that",
        ));
    }
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let (data, flags) = (directory.path().join("data"), ["--job-interval", JOB_INTERVAL_MS]);
    let service = ServiceProcess::start_with(&data, database.as_deref(), &flags)?;
    let report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    output.heading(format_args!("one submission erased, median of {rounds}"));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row(&format!("among {baseline}, ms"), report.erase_ms_baseline, 1);
    output.row(&format!("among {entries}, ms"), report.erase_ms, 1);
    output.row("ratio", report.ratio, 2);
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes as f64 / f64::from(1 << 20), 1);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let officers = Officers::join(&enroller, &admin, directory).await?;
    let (declaration, mut numbers) = (Declaration::of(&admin).await?.with_words(WORDS), 0..);
    let mut medians = [0.0; 2];
    let added = [arguments.baseline, arguments.entries - arguments.baseline];
    for (added, median_ms) in added.into_iter().zip(&mut medians) {
        let signers = contractors(&admin, service.url()).await?;
        let author =
            enroller.member(&admin, "contractor", &format!("author{}", numbers.start)).await?;
        let mut erased = Vec::new();
        // Spread over the log, between submissions that have only one statement.
        for (round, number) in (0..arguments.rounds).zip(&mut numbers) {
            erased.push(declaration.submit(&author, number).await?);
            fill(((added + round) / arguments.rounds - 1) as usize, &admin, &signers).await?;
        }
        officers.await_index().await?;
        let mut times = Vec::with_capacity(erased.len());
        for id in erased {
            let (elapsed, count) = officers.erase(&[id]).await?;
            if count != 1 {
                return Err(Failure::refused(format!("{id} was not erased")));
            }
            times.push(elapsed.as_secs_f64() * 1e3);
        }
        *median_ms = median(times);
    }
    let [erase_ms_baseline, erase_ms] = medians;
    Ok(Report {
        baseline: arguments.baseline,
        entries: arguments.entries,
        erase_ms_baseline,
        erase_ms,
        ratio: erase_ms / erase_ms_baseline,
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}
