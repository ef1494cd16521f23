//! `attestry bench replica`: what a replica costs, and how fast it is restored.

use std::{
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::{ServiceProcess, run_command},
    declaration::Declaration,
    latency::Latencies,
    machine::Machine,
    members::Enroller,
    relay::Relay,
    submissions,
};

const ENDPOINT: &str = "AWS_ENDPOINT_URL";
/// Submissions that are timed one after the other.
const SINGLE_SUBMISSIONS: u32 = 21;

/// Options.
#[derive(clap::Args)]
#[group(skip)]
pub struct Arguments {
    #[command(flatten)]
    load: submissions::Arguments,
    /// Empty s3://BUCKET/PREFIX with which to time single submissions too. AWS_ENDPOINT_URL must name its server, over
    /// plain HTTP.
    #[arg(long, value_name = "URL")]
    bucket: Option<String>,
    /// Delay that a relay adds to each request to that server.
    #[arg(long, value_name = "MS", default_value_t = 20)]
    delay_ms: u64,
}

#[derive(Serialize)]
struct Report {
    without_replica: submissions::Report,
    with_replica: submissions::Report,
    /// From the backup to the last receipt, so with the uploads.
    written_seconds: f64,
    restored_entries: u64,
    restore_seconds: f64,
    restore_memory_peak_bytes: Option<u64>,
    /// The median for the upload and registration of one submission, with only the guard in the bucket and with the replica too.
    single_submission_ms: Option<[f64; 2]>,
}

/// Measures and prints.
///
/// # Errors
/// A service or a command fails, or the restore loses entries.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let home = tempfile::tempdir().map_err(Failure::service)?;
    let (home, load) = (home.path(), &arguments.load);
    let service = load.subject.start_with(&home.join("plain"), &["--no-scan"])?;
    let without_replica =
        block_on(submissions::measure(load, &service, &home.join("plain.policy")))?;
    service.stop()?;

    let replica = home.join("replica").display().to_string();
    let service =
        load.subject.start_with(&home.join("data"), &["--no-scan", "--replica", &replica])?;
    back_up(home, "data", &[])?;
    let started = Instant::now();
    let with_replica = block_on(submissions::measure(load, &service, &home.join("data.policy")))?;
    let written_seconds = started.elapsed().as_secs_f64();
    drop(service);
    let source = ["--from", "data-backups", "--keys-from", "data-keys", "--replica", &replica];
    let restored = run_command(home, &[&["restore", "--data", "restored"], &source[..]].concat())?;
    let restored_entries = restored.result["replica"]["entries"].as_u64().unwrap_or(0);
    if restored_entries < with_replica.entries as u64 {
        return Err(Failure::refused("the restore lost entries"));
    }

    let single =
        arguments.bucket.as_deref().map(|bucket| single_submissions(arguments, home, bucket));
    let report = Report {
        without_replica,
        with_replica,
        written_seconds,
        restored_entries,
        restore_seconds: restored.seconds,
        restore_memory_peak_bytes: restored.memory_peak_bytes,
        single_submission_ms: single.transpose()?,
    };
    print(&report, output);
    Ok(ExitCode::SUCCESS)
}

/// A replica records nothing before the first backup.
fn back_up(home: &Path, data: &str, more: &[&str]) -> Result<(), Failure> {
    let [to, keys_to] = ["backups", "keys"].map(|name| format!("{data}-{name}"));
    let backup = ["backup", "--data", data, "--to", &to, "--keys-to", &keys_to];
    run_command(home, &[&backup, more].concat()).map(drop)
}

fn single_submissions(
    arguments: &Arguments,
    home: &Path,
    bucket: &str,
) -> Result<[f64; 2], Failure> {
    let endpoint = std::env::var(ENDPOINT);
    let mut endpoint =
        endpoint.map_err(|_| Failure::usage(format!("--bucket needs {ENDPOINT}")))?;
    let _relay = Relay::before(&mut endpoint, Duration::from_millis(arguments.delay_ms))?;
    let subject = arguments.load.subject.with_variable(ENDPOINT, endpoint);
    let median = |name: &str, has_replica: bool| {
        let [guard, replica] = ["guard", "replica"].map(|role| format!("{bucket}/{name}-{role}"));
        let mut flags = vec!["--no-scan", "--guard", &guard];
        if has_replica {
            flags.extend(["--replica", &replica]);
        }
        let service = subject.start_with(&home.join(name), &flags)?;
        back_up(home, name, &["--guard", &guard])?;
        let median = block_on(time_submissions(&service, &home.join(format!("{name}.policy"))))?;
        service.stop().map(|()| median)
    };
    Ok([median("guarded", false)?, median("replicated", true)?])
}

async fn time_submissions(service: &ServiceProcess, trust: &Path) -> Result<f64, Failure> {
    let (enroller, admin) = Enroller::first(service, trust).await?;
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let (declaration, mut latencies) = (Declaration::of(&admin).await?, Latencies::default());
    for number in 0..SINGLE_SUBMISSIONS {
        let started = Instant::now();
        let prepared = declaration.upload_and_sign(&contractor, number, false).await?;
        let statements = Vec::from_iter(prepared.into_iter().map(|it| it.bytes.to_vec()));
        contractor.register_attestations(&statements).await?;
        latencies.add(started.elapsed());
    }
    Ok(latencies.percentiles_ms([500])[0])
}

fn print(report: &Report, output: &Output) {
    let (without, with) = (&report.without_replica, &report.with_replica);
    output.heading(format_args!(
        "{} entries, with a replica in a directory and without",
        with.entries
    ));
    output.line(format_args!("  {}, client and service together", Machine::this()));
    output.row("entries per second without", without.entries_per_second, 0);
    output.row("entries per second with", with.entries_per_second, 0);
    output.row("ratio", with.entries_per_second / without.entries_per_second, 2);
    output.row("seconds to upload and write", report.written_seconds, 1);
    output.row("seconds to restore", report.restore_seconds, 1);
    for (name, bytes) in [
        ("service peak memory, MiB", with.memory_peak_bytes),
        ("restore peak memory, MiB", report.restore_memory_peak_bytes),
    ] {
        bytes.inspect(|bytes| output.row(name, bytes >> 20, 0));
    }
    if let Some([guarded, replicated]) = report.single_submission_ms {
        output.row("one submission, guard in the bucket, ms", guarded, 0);
        output.row("the same with the replica there, ms", replicated, 0);
    }
    output.json(report);
}
