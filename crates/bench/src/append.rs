//! `attestry bench append`: statements registered one per request, receipts verified, nothing
//! skipped.

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_api::transparency::log::About;
use attestry_client::{Client, failure::Failure};
use attestry_http::routes::registration::statements::BULK_STATEMENTS_MAX;
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::LocalSigner,
};
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::{ServiceOptions, ServiceProcess},
    fill::fill,
    load::{self, Load, RequestMode, Timings},
    machine::{self, Machine, StrictVerification, median},
    members::Enroller,
    receipts::{ReceiptVerifier, Signatures},
    search::wait_for_index,
    statements::{self, Batch, Prepared},
};

/// Contractors, who sign round-robin.
const CONTRACTORS: usize = 8;
/// Duration of each strict-verification baseline.
pub(super) const STRICT_TIME: Duration = Duration::from_millis(700);
const KEY_SET_PATH: &str = "/.well-known/scitt-keys";

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of statements. They are sent twice: verifying each receipt's signature, then
    /// verifying once per tree root.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..))]
    entries: u32,
    /// Number of keep-alive connections, each with one request in flight.
    #[arg(long, default_value_t = 64, value_parser = clap::value_parser!(u16).range(1..))]
    connections: u16,
    /// Statements per request. Default: one, as in SCRAPI.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=BULK_STATEMENTS_MAX as i64))]
    bulk: Option<u16>,
    /// New data directory to use and keep. Default: a temporary one.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Consecutive statements that are about one submission.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    per_submission: u16,
    /// Entries to fill the log with before measuring.
    #[arg(long, value_name = "N", default_value_t = 0)]
    prefill: u32,
    #[command(flatten)]
    subject: ServiceOptions,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    entries: usize,
    connections: usize,
    statements_per_request: usize,
    requests: usize,
    payload_bytes: usize,
    statement_bytes: usize,
    /// With the signature of every receipt verified by the client.
    entries_per_second: f64,
    latency_ms_p50: f64,
    latency_ms_p99: f64,
    latency_ms_max: f64,
    /// With each distinct root signature verified once.
    entries_per_second_shared_roots: f64,
    latency_ms_p50_shared_roots: f64,
    latency_ms_p99_shared_roots: f64,
    /// The same, including search indexing.
    entries_per_second_indexed: f64,
    /// Measured only on SQLite.
    bytes_per_entry: Option<f64>,
    memory_peak_bytes: Option<u64>,
    service_processor_us_per_entry: Option<f64>,
    strict_verify_per_second_per_core: f64,
    ratio_to_strict_times_cores: f64,
    ratio_to_strict_times_cores_shared_roots: f64,
    ratio_to_strict_times_cores_indexed: f64,
    fdatasync_ms: f64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// The service fails to start, rejects a statement or returns an invalid receipt.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let temporary = tempfile::tempdir().map_err(Failure::service)?;
    let data = arguments.data.clone().unwrap_or_else(|| temporary.path().join("data"));
    let report = block_on(measure(arguments, &data, &temporary.path().join("trust.policy")))?;
    print(&report, output);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(arguments: &Arguments, data: &Path, trust: &Path) -> Result<Report, Failure> {
    let per_submission = usize::from(arguments.per_submission);
    let entries = (arguments.entries as usize).next_multiple_of(per_submission);
    let connections = usize::from(arguments.connections);
    let shape = arguments.bulk.map_or(RequestMode::Single, |bulk| RequestMode::Bulk(bulk.into()));
    let service = arguments.subject.start(data)?;
    let (about, contractors, officer) = set_up(&service, trust, arguments.prefill).await?;
    let size = (2 * entries, per_submission);
    let batch = statements::prepare(size, &contractors, &about.origin, &about.clause_sets)?;
    let Batch { mut statements, payload_bytes, signed_bytes } = batch;
    let statement_bytes = statements.iter().map(|one| one.bytes.len()).max().unwrap_or_default();
    let fdatasync_ms = machine::fdatasync_ms(data)?;
    let strict = StrictVerification::of(signed_bytes)?;
    let strict = || strict.per_second(1, STRICT_TIME);

    let driver = Driver { address: address_of(service.url())?, about: &about, connections, shape };
    let shared = statements.split_off(entries);
    // Indexing is part of the cost, and would slow the measurement of the bound.
    let indexed = async || {
        let started = Instant::now();
        wait_for_index(&officer, Duration::MAX).await.map(|_| started.elapsed())
    };
    indexed().await?;
    let strict_before = strict()?;
    let processor_before = service.processor_seconds();
    let each = driver.run(statements, Signatures::Each).await?;
    indexed().await?;
    let processor = service.processor_seconds().zip(processor_before);
    let strict_between = strict()?;
    let shared = driver.run(shared, Signatures::Shared).await?;
    let indexed_rate = entries as f64 / (shared.elapsed + indexed().await?).as_secs_f64();
    let strict_after = strict()?;
    let memory_peak_bytes = service.memory_peak_bytes();
    service.stop()?;

    let stored = arguments.subject.database.is_none().then(|| stored_bytes(data)).transpose()?;
    let machine = Machine::this();
    let per_second = |timings: &Timings| entries as f64 / timings.elapsed.as_secs_f64();
    let (each_rate, shared_rate) = (per_second(&each), per_second(&shared));
    let requests = each.latencies.count();
    let [p50, p99, max] = each.latencies.percentiles_ms([500, 990, 1000]);
    let [shared_p50, shared_p99] = shared.latencies.percentiles_ms([500, 990]);
    // Machine speed drifts, so each rate uses its adjacent baselines.
    let ratio =
        |rate: f64, strict: [f64; 2]| rate * 2.0 / (strict[0] + strict[1]) / machine.cores as f64;
    Ok(Report {
        entries,
        connections,
        requests,
        statements_per_request: arguments.bulk.map_or(1, usize::from),
        payload_bytes,
        statement_bytes,
        entries_per_second: each_rate,
        latency_ms_p50: p50,
        latency_ms_p99: p99,
        latency_ms_max: max,
        entries_per_second_shared_roots: shared_rate,
        latency_ms_p50_shared_roots: shared_p50,
        latency_ms_p99_shared_roots: shared_p99,
        entries_per_second_indexed: indexed_rate,
        bytes_per_entry: stored
            .map(|bytes| bytes as f64 / (2 * entries + arguments.prefill as usize) as f64),
        memory_peak_bytes,
        service_processor_us_per_entry: processor
            .map(|(after, before)| (after - before) * 1e6 / entries as f64),
        strict_verify_per_second_per_core: median(vec![
            strict_before,
            strict_between,
            strict_after,
        ]),
        ratio_to_strict_times_cores: ratio(each_rate, [strict_before, strict_between]),
        ratio_to_strict_times_cores_shared_roots: ratio(
            shared_rate,
            [strict_between, strict_after],
        ),
        ratio_to_strict_times_cores_indexed: ratio(indexed_rate, [strict_between, strict_after]),
        fdatasync_ms,
        machine,
    })
}

/// Enrolls the contractors and a legal officer, and fills the log.
async fn set_up(
    service: &ServiceProcess,
    trust: &Path,
    prefill: u32,
) -> Result<(About, Vec<LocalSigner>, Client), Failure> {
    let (enroller, admin) = Enroller::first(service, trust).await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let contractors = contractors(&admin, service.url()).await?;
    fill(prefill as usize, &admin, &contractors).await?;
    Ok((admin.about().await?, contractors, officer))
}

/// Invites and enrolls the contractors.
///
/// # Errors
/// The service refuses.
pub async fn contractors(admin: &Client, url: &str) -> Result<Vec<LocalSigner>, Failure> {
    let mut contractors = Vec::with_capacity(CONTRACTORS);
    for _ in 0..CONTRACTORS {
        let invitation = admin.invite(&["contractor".to_owned()], "main", None).await?;
        let seed = random_bytes::<32>(&OsEntropy);
        let signer = || LocalSigner::from_seed(&seed).map_err(Failure::service);
        Client::with_key(url, signer()?).await?.enroll(&invitation.code).await?;
        contractors.push(signer()?);
    }
    Ok(contractors)
}

/// Sends statements over several connections and verifies the receipts.
pub struct Driver<'a> {
    /// The service.
    pub address: SocketAddr,
    /// The log's metadata.
    pub about: &'a About,
    /// Connections.
    pub connections: usize,
    /// Statements in each request.
    pub shape: RequestMode,
}

impl Driver<'_> {
    /// Sends everything.
    ///
    /// # Errors
    /// The first rejection or invalid receipt.
    pub async fn run(
        &self,
        sent: Vec<Prepared>,
        signatures: Signatures,
    ) -> Result<Timings, Failure> {
        let key_set = load::get(self.address, KEY_SET_PATH).await?;
        let receipts = Arc::new(ReceiptVerifier::new(&key_set, &self.about.origin, signatures)?);
        let count = sent.len();
        let load = Load {
            address: self.address,
            statements: Arc::new(sent),
            connections: self.connections,
            shape: self.shape,
            receipts: Arc::clone(&receipts),
        };
        let timings = load.run().await?;
        receipts.require_distinct(count)?;
        Ok(timings)
    }
}

/// The socket address in a local service's URL.
///
/// # Errors
/// Not `http://IP:PORT`.
pub fn address_of(url: &str) -> Result<SocketAddr, Failure> {
    let address = url.strip_prefix("http://").and_then(|address| address.parse().ok());
    address.ok_or_else(|| Failure::service(format!("{url} is not an address on this machine")))
}

/// Size of both databases, including their write-ahead logs.
fn stored_bytes(data: &Path) -> Result<u64, Failure> {
    let mut bytes = 0;
    for name in ["ledger.db", "keyring.db"] {
        let path = data.join(name);
        bytes += std::fs::metadata(&path)
            .map_err(|error| Failure::service(format!("{}: {error}", path.display())))?
            .len();
        let log = data.join(format!("{name}-wal"));
        bytes += std::fs::metadata(log).map_or(0, |metadata| metadata.len());
    }
    Ok(bytes)
}

fn print(report: &Report, output: &Output) {
    output.heading(format_args!(
        "{} statements × 2, {} connections, {} per request, payload {} bytes",
        report.entries, report.connections, report.statements_per_request, report.payload_bytes
    ));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.heading("each receipt's signature verified");
    output.row("entries per second", report.entries_per_second, 0);
    output.row("share of strict verification × cores", report.ratio_to_strict_times_cores, 2);
    output.row("latency p50, ms", report.latency_ms_p50, 1);
    output.row("latency p99, ms", report.latency_ms_p99, 1);
    output.row("latency max, ms", report.latency_ms_max, 1);
    if let Some(microseconds) = report.service_processor_us_per_entry {
        output.row("service CPU time, µs per entry", microseconds, 0);
    }
    output.heading("each distinct signed root verified once");
    output.row("entries per second", report.entries_per_second_shared_roots, 0);
    let ratio = report.ratio_to_strict_times_cores_shared_roots;
    output.row("share of strict verification × cores", ratio, 2);
    output.row("latency p50, ms", report.latency_ms_p50_shared_roots, 1);
    output.row("latency p99, ms", report.latency_ms_p99_shared_roots, 1);
    output.heading("the same, until searchable");
    output.row("entries per second", report.entries_per_second_indexed, 0);
    let ratio = report.ratio_to_strict_times_cores_indexed;
    output.row("share of strict verification × cores", ratio, 2);
    output.heading("both");
    if let Some(bytes) = report.bytes_per_entry {
        output.row("bytes stored per entry", bytes, 0);
    }
    if let Some(bytes) = report.memory_peak_bytes {
        output.row("service peak memory, MiB", bytes as f64 / f64::from(1 << 20), 1);
    }
    let strict = report.strict_verify_per_second_per_core;
    output.row("strict verifications per second per core", strict, 0);
    output.row("fdatasync of a page, ms", report.fdatasync_ms, 3);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_addresses_are_driven() {
        assert_eq!(address_of("http://127.0.0.1:80").unwrap(), "127.0.0.1:80".parse().unwrap());
        assert!(address_of("https://127.0.0.1:80").is_err());
        assert!(address_of("http://localhost:80").is_err());
    }

    #[test]
    fn databases_are_measured_with_their_logs() {
        let data = tempfile::tempdir().unwrap();
        assert!(stored_bytes(data.path()).is_err());
        for (name, bytes) in [("ledger.db", 100), ("keyring.db", 20), ("ledger.db-wal", 3)] {
            std::fs::write(data.path().join(name), vec![0; bytes]).unwrap();
        }
        assert_eq!(stored_bytes(data.path()).unwrap(), 123);
    }
}
