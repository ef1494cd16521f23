//! `attestry bench submissions`: whole submissions, from their first statement until they are searchable.

use std::{
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use attestry_service::intake::drafts::DRAFTS_MAX;
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;

use super::{
    append::{Driver, STRICT_TIME, address_of},
    child::{ServiceOptions, ServiceProcess},
    declaration::Declaration,
    load::RequestMode,
    machine::{Machine, StrictVerification},
    members::Enroller,
    receipts::Signatures,
    search::wait_for_index,
};

/// Uploads in flight before the clock starts.
const UPLOAD_CONCURRENCY: usize = 8;
/// Approximate signed bytes per statement.
const SIGNED_BYTES: usize = 300;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions, each with seven statements.
    #[arg(long, default_value_t = 4_000, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
    /// Number of keep-alive connections, each with one submission in flight.
    #[arg(long, default_value_t = 128, value_parser = clap::value_parser!(u16).range(1..))]
    connections: u16,
    /// Send each statement in a request of its own and sign its facts separately, as clients of
    /// earlier releases do.
    #[arg(long)]
    one_by_one: bool,
    #[command(flatten)]
    pub(super) subject: ServiceOptions,
}

#[derive(Debug, Serialize)]
pub(super) struct Report {
    submissions: u32,
    pub entries: usize,
    connections: u16,
    one_by_one: bool,
    pub entries_per_second: f64,
    searchable_entries_per_second: f64,
    /// Of the strict signature verifications per second of all cores.
    searchable_share_of_bound: f64,
    /// From a submission's first statement to its last receipt.
    latency_ms_p50: f64,
    latency_ms_p99: f64,
    /// Indexing included.
    service_processor_us_per_entry: Option<f64>,
    pub memory_peak_bytes: Option<u64>,
    strict_verify_per_second_per_core: f64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start, refuses a statement or returns a receipt that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = arguments.subject.start_with(&directory.path().join("data"), &["--no-scan"])?;
    let report = block_on(measure(arguments, &service, &directory.path().join("trust.policy")))?;
    service.stop()?;
    output.heading(format_args!(
        "{} submissions, {} entries, {} connections",
        report.submissions, report.entries, report.connections
    ));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("entries per second", report.entries_per_second, 0);
    output.row("the same, until searchable", report.searchable_entries_per_second, 0);
    output.row("share of strict verification × cores", report.searchable_share_of_bound, 3);
    output.row("latency of a submission p50, ms", report.latency_ms_p50, 1);
    output.row("latency of a submission p99, ms", report.latency_ms_p99, 1);
    if let Some(microseconds) = report.service_processor_us_per_entry {
        output.row("service CPU time, µs per entry", microseconds, 0);
    }
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes >> 20, 0);
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

pub(super) async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    trust: &Path,
) -> Result<Report, Failure> {
    let Arguments { submissions, connections, one_by_one, .. } = *arguments;
    let (enroller, admin) = Enroller::first(service, trust).await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let mut contractors = Vec::new();
    for number in 0..submissions.div_ceil(DRAFTS_MAX) {
        contractors.push(enroller.member(&admin, "contractor", &format!("cara{number}")).await?);
    }
    let declaration = Declaration::of(&admin).await?;
    let uploads = stream::iter((0..submissions).zip(contractors.iter().cycle()));
    let uploads = uploads
        .map(|(number, contractor)| declaration.upload_and_sign(contractor, number, one_by_one));
    let statements = uploads.buffered(UPLOAD_CONCURRENCY).try_concat().await?;
    let (entries, about) = (statements.len(), admin.about().await?);
    let each = entries / submissions as usize;
    let shape = if one_by_one { RequestMode::Serial(each) } else { RequestMode::Atomic(each) };
    let driver = Driver {
        address: address_of(service.url())?,
        about: &about,
        connections: connections.into(),
        shape,
    };

    wait_for_index(&officer, Duration::MAX).await?;
    let strict = StrictVerification::of(SIGNED_BYTES)?;
    let (bound_before, processor) =
        (strict.per_second(1, STRICT_TIME)?, service.processor_seconds());
    let timings = driver.run(statements, Signatures::Shared).await?;
    let logged = Instant::now();
    wait_for_index(&officer, Duration::MAX).await?;
    let searchable = entries as f64 / (timings.elapsed + logged.elapsed()).as_secs_f64();
    let processor = service.processor_seconds().zip(processor);
    // Background work can only lower a measurement of the bound, which would flatter the share.
    let bound = strict.per_second(1, STRICT_TIME)?.max(bound_before);
    let ([latency_ms_p50, latency_ms_p99], machine) =
        (timings.latencies.percentiles_ms([500, 990]), Machine::this());
    Ok(Report {
        submissions,
        entries,
        connections,
        one_by_one,
        entries_per_second: entries as f64 / timings.elapsed.as_secs_f64(),
        searchable_entries_per_second: searchable,
        searchable_share_of_bound: searchable / bound / machine.cores as f64,
        latency_ms_p50,
        latency_ms_p99,
        service_processor_us_per_entry: processor
            .map(|(after, before)| (after - before) * 1e6 / entries as f64),
        memory_peak_bytes: service.memory_peak_bytes(),
        strict_verify_per_second_per_core: bound,
        machine,
    })
}
