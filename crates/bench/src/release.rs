//! `attestry bench release`: release verification, compared with `sha256sum -c` on the same files.

use std::{
    fs,
    process::{Command, ExitCode, Stdio},
    thread,
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use attestry_terminal::Output;
use attestry_verify::digest::ContentHasher;
use serde::Serialize;

use super::{
    child::peak_of,
    machine::{Machine, median},
    synthetic::{self, Shape},
};

/// Poll interval for a child process.
const POLL: Duration = Duration::from_millis(5);
/// Duration of the hashing baseline in each round.
const RATE_TIME: Duration = Duration::from_millis(500);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    shape: Shape,
    /// Number of interleaved rounds. The median is reported.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Write the release and its trust policy into this new folder, and keep them.
    #[arg(long, value_name = "DIR")]
    keep: Option<std::path::PathBuf>,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    #[serde(flatten)]
    shape: Shape,
    verify_seconds: f64,
    without_attestations_seconds: f64,
    sha256sum_seconds: f64,
    ratio_to_sha256sum: f64,
    megabytes_per_second: f64,
    ratio_to_machine: f64,
    memory_peak_bytes: u64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A directory that cannot be written, or a release that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let folder = tempfile::tempdir().map_err(Failure::service)?;
    let folder = arguments.keep.as_deref().unwrap_or(folder.path());
    let (trust, release) = (folder.join("trust.policy"), folder.join("release"));
    let shape = arguments.shape;
    synthetic::write(shape, &release, &trust).map_err(Failure::service)?;
    let program = std::env::current_exe().map_err(Failure::service)?;
    let verify = |options: &[&str]| {
        let mut own = Command::new(&program);
        own.args(["--json", "verify", "--trust"]).arg(&trust).arg(&release).args(options);
        timed(own)
    };
    let (mut rounds, mut peak) = (Vec::new(), 0);
    for _ in 0..arguments.rounds {
        let mut sum = Command::new("sha256sum");
        sum.args(["--check", "--quiet", "SHA256SUMS"]).current_dir(&release);
        let ((summed, _), (verified, memory)) = (timed(sum)?, verify(&[])?);
        rounds.push([summed, verified, machine_rate(), verify(&["--no-attestations"])?.0]);
        peak = peak.max(memory);
    }
    let [sha256sum_seconds, verify_seconds, rate, without_attestations_seconds] =
        std::array::from_fn(|at| median(rounds.iter().map(|round| round[at]).collect()));
    let files = u64::from(shape.members) * u64::from(shape.files_each);
    let megabytes = files as f64 * shape.file_bytes as f64 / 1e6;
    let report = Report {
        shape,
        verify_seconds,
        without_attestations_seconds,
        sha256sum_seconds,
        ratio_to_sha256sum: sha256sum_seconds / verify_seconds,
        megabytes_per_second: megabytes / verify_seconds,
        ratio_to_machine: megabytes / verify_seconds / rate,
        memory_peak_bytes: peak,
        machine: Machine::this(),
    };
    output.heading(format_args!("{files} files of {} bytes, warm cache", shape.file_bytes));
    output.row("verify the release, s", verify_seconds, 3);
    output.row("with --no-attestations, s", without_attestations_seconds, 3);
    output.row("sha256sum --check, s", sha256sum_seconds, 3);
    output.row("speedup", report.ratio_to_sha256sum, 2);
    output.row("megabytes per second", report.megabytes_per_second, 0);
    output.row("share of all-core hashing speed", report.ratio_to_machine, 2);
    output.row("peak memory, MiB", peak >> 20, 0);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

/// Runs a command that must succeed; returns its seconds and observed peak memory.
fn timed(mut command: Command) -> Result<(f64, u64), Failure> {
    let started = Instant::now();
    let mut child = command.stdout(Stdio::null()).spawn().map_err(Failure::service)?;
    let mut peak = 0;
    loop {
        let status = fs::read_to_string(format!("/proc/{}/status", child.id()));
        peak = peak.max(status.ok().and_then(|status| peak_of(&status)).unwrap_or_default());
        match child.try_wait().map_err(Failure::service)? {
            Some(status) if status.success() => return Ok((started.elapsed().as_secs_f64(), peak)),
            Some(status) => return Err(Failure::refused(format!("{command:?}: {status}"))),
            None => thread::sleep(POLL),
        }
    }
}

/// Hashing throughput of all cores in MB/s, on data in the CPU cache.
fn machine_rate() -> f64 {
    let hash = || {
        let (piece, mut hasher) = (vec![7; 16 << 10], ContentHasher::default());
        let (started, mut bytes) = (Instant::now(), 0);
        while started.elapsed() < RATE_TIME {
            hasher.update(&piece);
            bytes += piece.len();
        }
        std::hint::black_box(hasher.finish());
        bytes as f64 / 1e6 / started.elapsed().as_secs_f64()
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(hash)).collect();
        threads.into_iter().map(|it| it.join().unwrap_or(f64::NAN)).sum()
    })
}
